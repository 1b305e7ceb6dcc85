import Platform

/// A program that was run to its end without a terminal.
package struct ProcessRun: Sendable {
  package let output: String
  package let errors: String
  /// Nil when it did not end in time and was killed.
  package let status: ExitStatus?

  /// Runs a program with nothing to read, or with `input`.
  package init(
    _ arguments: [String], environment: [String: String] = [:], input: String = "", seconds: Double = 30
  ) throws {
    let defaults = ["PATH": "/usr/bin:/bin", "LANG": "C.UTF-8", "SWIFT_BACKTRACE": "enable=no"]
    let stdin = try Channel()
    let stdout = try Channel()
    let stderr = try Channel()
    let process = try spawn(
      arguments, environment: defaults.merging(environment) { $1 },
      streams: [stdin.reader, stdout.writer, stderr.writer])
    stdin.closeReader()
    stdout.closeWriter()
    stderr.closeWriter()
    stdin.writeAll(input)
    stdin.closeWriter()
    let deadline = now() + seconds
    Channel.readAll([stdout, stderr], until: deadline)
    status = ProcessRun.wait(for: process, until: deadline)
    output = String(decoding: stdout.bytes, as: UTF8.self)
    errors = String(decoding: stderr.bytes, as: UTF8.self)
  }

  private static func wait(for process: pid_t, until deadline: Double) -> ExitStatus? {
    var value: Int32 = 0
    while waitpid(process, &value, WNOHANG) == 0 {
      guard now() < deadline else {
        kill(process, SIGKILL)
        waitpid(process, &value, 0)
        return nil
      }
      usleep(1000)  // its output is closed, so it is about to end
    }
    return ExitStatus(value)
  }
}

/// One way to or from a process; it closes itself.
///
/// A socket, because that is never inherited by the processes of tests that run at the same time, not even
/// between two calls.
private final class Channel {
  private(set) var reader: Int32
  private(set) var writer: Int32
  private(set) var bytes: [UInt8] = []

  init() throws {
    let ends = try socketPair()
    reader = ends[0]
    writer = ends[1]
  }
  deinit {
    closeReader()
    closeWriter()
  }
  func closeReader() {
    if reader >= 0 { close(reader) }
    reader = -1
  }
  func closeWriter() {
    if writer >= 0 { close(writer) }
    writer = -1
  }
  /// Writes what fits into the buffer (more than 64 kB), which is enough for a test's input.
  func writeAll(_ text: String) {
    Signal.brokenPipe.ignore()  // the program may end without reading
    let bytes = Array(text.utf8)
    if !bytes.isEmpty { _ = write(writer, bytes, bytes.count) }
  }

  /// Reads until all are closed at the other end, or the time is up.
  static func readAll(_ channels: [Channel], until deadline: Double) {
    var buffer = [UInt8](repeating: 0, count: 65_536)
    while now() < deadline, channels.contains(where: { $0.reader >= 0 }) {
      var sources = channels.map { pollfd(fd: $0.reader, events: Int16(POLLIN), revents: 0) }
      guard poll(&sources, nfds_t(sources.count), Int32(max(0, deadline - now()) * 1000) + 1) > 0 else {
        continue
      }
      for (channel, source) in zip(channels, sources) where source.revents != 0 {
        let count = read(channel.reader, &buffer, buffer.count)
        if count > 0 { channel.bytes += buffer[..<count] } else { channel.closeReader() }
      }
    }
  }
}
