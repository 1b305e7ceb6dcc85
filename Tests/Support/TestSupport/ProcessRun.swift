import Platform

/// The result of running a program to completion, without a terminal.
package struct ProcessRun: Sendable {
  /// Everything written to standard output.
  package let output: String
  /// Everything written to standard error.
  package let errors: String
  /// The exit status, or nil if the program timed out and was killed.
  package let status: ExitStatus?

  /// Runs a program with `input` as its standard input, and kills it if it takes longer than `seconds`.
  package init(
    _ arguments: [String], environment: [String: String] = [:], input: String = "", seconds: Double = 120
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
    var rawStatus: Int32 = 0
    while waitpid(process, &rawStatus, WNOHANG) == 0 {
      guard now() < deadline else {
        kill(process, SIGKILL)
        waitpid(process, &rawStatus, 0)
        return nil
      }
      usleep(1000)  // it has closed its output, so it should exit soon
    }
    return ExitStatus(rawStatus)
  }
}

/// A one-way connection to or from a child process, closed on deinit.
///
/// It's a socket pair rather than a pipe, because a socket can be created close-on-exec atomically.
/// Otherwise, a process started by a concurrent test could inherit it.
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

  /// Writes `text` in a single call. The socket buffers more than 64 kB, which is enough for any test's
  /// input.
  func writeAll(_ text: String) {
    Signal.brokenPipe.ignore()  // the program may exit without reading
    let bytes = Array(text.utf8)
    if !bytes.isEmpty { _ = write(writer, bytes, bytes.count) }
  }

  /// Reads from every channel until they all reach end of file, or the deadline passes.
  static func readAll(_ channels: [Channel], until deadline: Double) {
    var buffer = [UInt8](repeating: 0, count: 65_536)
    while now() < deadline, channels.contains(where: { $0.reader >= 0 }) {
      var sources = channels.map { pollfd(fd: $0.reader, events: Int16(POLLIN), revents: 0) }
      let milliseconds = Int32(max(0, deadline - now()) * 1000) + 1
      guard poll(&sources, nfds_t(sources.count), milliseconds) > 0 else { continue }
      for (channel, source) in zip(channels, sources) where source.revents != 0 {
        let count = read(channel.reader, &buffer, buffer.count)
        if count > 0 {
          channel.bytes += buffer[..<count]
        } else {
          channel.closeReader()
        }
      }
    }
  }
}
