import Platform
import TUI

/// How a process ended.
package enum ExitStatus: Hashable, Sendable {
  case exited(Int32)
  case killed(by: Int32)

  /// Decodes a status from `waitpid`.
  init(_ status: Int32) {
    self = status & 0x7F == 0 ? .exited(status >> 8 & 0xFF) : .killed(by: status & 0x7F)
  }
}

/// A failure to run a program or see its expected output. The description often includes a screenshot.
package struct PtyFailure: Error, CustomStringConvertible {
  package let description: String
}

/// A program running on a pseudo-terminal, whose screen a test can inspect. Waits throw when they time out.
package final class Pty {
  /// How many seconds a wait takes to fail. It only has to catch hangs, so it allows for a very busy machine.
  package static let timeout = 60.0

  /// The emulated screen, as of the last read.
  package private(set) var screen: VirtualTerminal
  /// Every byte that the program has written.
  package private(set) var received: [UInt8] = []
  private let program: TerminalProcess
  package var process: pid_t { program.id }
  /// Our end of the terminal, or nil after `hangUp`.
  private var terminal: FileDescriptor?
  /// How many bytes of `screen.responses` have been sent back to the program.
  private var sentResponseBytes = 0
  private var status: ExitStatus?
  /// An object to keep alive while the program runs, such as the owner of a temporary directory.
  package var retainedObject: AnyObject?

  /// Starts a program.
  ///
  /// - Parameters:
  ///   - arguments: The path of the executable, then its arguments.
  ///   - environment: The program's entire environment, except that `TERM`, `LANG`, `PATH` and
  ///     `SWIFT_BACKTRACE` have defaults.
  ///   - size: The size of the terminal.
  ///   - traits: How the terminal responds to queries.
  package init(
    _ arguments: [String], environment: [String: String] = [:], size: Size = Size(80, 24),
    traits: VirtualTerminal.Traits = VirtualTerminal.Traits()
  ) throws {
    let defaults = [
      "TERM": "xterm-256color", "LANG": "C.UTF-8", "PATH": "/usr/bin:/bin", "SWIFT_BACKTRACE": "enable=no",
    ]
    program = try TerminalProcess(
      arguments, environment: defaults.merging(environment) { $1 }, columns: size.width, rows: size.height)
    terminal = program.terminal
    screen = VirtualTerminal(size, traits: traits)
  }

  /// Starts a program and responds to its startup queries in time. It only waits 150 ms for the responses, so
  /// if a busy machine may have held them up, this starts it again.
  package static func respondingInTime(_ start: () throws -> Pty) throws -> Pty {
    let deadline = now() + timeout
    while now() < deadline {
      var lastSilence = now()
      let pty = try start()
      while pty.received.isEmpty, now() < deadline {
        let time = now()
        if try !pty.read(until: time + 0.005) { lastSilence = time }
      }
      if now() - lastSilence < 0.075 { return pty }
    }
    throw PtyFailure(description: "The machine is too busy to respond to the program's queries in time.")
  }

  deinit {
    if status == nil {
      // A shell's foreground job has its own process group.
      if let foreground = terminal.map({ tcgetpgrp($0.rawValue) }), foreground > 1 {
        kill(-foreground, SIGKILL)
      }
      kill(-process, SIGKILL)
      kill(process, SIGKILL)
      // On Darwin, a process can't finish exiting while its terminal has unread output.
      hangUp()
      program.waitUntilExit()
    }
    hangUp()
  }

  /// Closes the terminal, as if its window had been closed or the connection had dropped.
  package func hangUp() {
    try? terminal?.close()
    terminal = nil
  }

  /// Types `text`. Use control characters for the keys that send them.
  package func send(_ text: String) { send(Array(text.utf8)) }

  package func send(_ bytes: [UInt8]) { _ = try? terminal?.writeAll(bytes) }

  package func signal(_ number: Int32) { kill(process, number) }

  package func resize(_ size: Size) {
    screen.resize(size)
    if terminal != nil { program.resize(columns: size.width, rows: size.height) }
  }

  /// The CPU time that the program has used, in hundredths of a second.
  package func cpuTicks() throws -> Int {
    guard let time = program.cpuTime else { throw PtyFailure(description: "The program has exited.") }
    return Int(time / .milliseconds(10))
  }

  /// The process that the shell is running in the foreground.
  package func child() throws -> pid_t {
    guard let child = try children(of: process).first else {
      throw PtyFailure(description: "The shell has no child process.\n\(screenshot)")
    }
    return child
  }

  /// The terminal's termios settings, flattened so that a test can compare them before and after a program.
  package var modes: [UInt32] {
    var modes = termios()
    if let terminal { tcgetattr(terminal.rawValue, &modes) }
    let controlCharacters = withUnsafeBytes(of: modes.c_cc) { $0.map { UInt32($0) } }
    return [modes.c_iflag, modes.c_oflag, modes.c_cflag, modes.c_lflag].map { UInt32($0) } + controlCharacters
  }

  /// Reads the program's output until `isDone` returns true. With synchronized output, the condition never
  /// sees a partial frame.
  ///
  /// - Parameter expectation: What we're waiting for, used in the failure message.
  /// - Throws: `PtyFailure` on timeout, or if the program exits first.
  package func wait(
    for expectation: String, seconds: Double = timeout, until isDone: (VirtualTerminal) -> Bool
  ) throws {
    let deadline = now() + seconds
    while screen.isInSynchronizedUpdate || !isDone(screen) {
      guard try read(until: deadline) else {
        throw PtyFailure(
          description: "\(expectation): not within \(seconds) s, or the program ended.\n\(screenshot)")
      }
    }
    // The condition may have been met partway through a frame.
    try catchUp()
  }

  package func wait(forText text: String, seconds: Double = timeout) throws {
    try wait(for: "'\(text)' on the screen", seconds: seconds) { $0.text.contains(text) }
  }

  /// Reads the output that has already arrived.
  package func readAvailableOutput() throws {
    while try read(until: now()) {}
  }

  /// Reads until the program goes to sleep, which it doesn't do partway through a frame. Gives up after
  /// `seconds`, because an animation on a busy machine may never get to sleep.
  package func catchUp(seconds: Double = 1) throws {
    let deadline = now() + seconds
    while now() < deadline {
      // Look at the program first, so that it can't write something and fall asleep in between.
      let wasAwake = isAwake
      if try !read(until: now() + (wasAwake ? 0.001 : 0)), !wasAwake { return }
    }
  }

  /// Reads until the program is asleep, and has been silent for `seconds` since it caught up with its input.
  ///
  /// - Throws: `PtyFailure` if it keeps writing.
  package func settle(seconds: Double = 0.1) throws {
    let deadline = now() + Self.timeout
    try catchUp(seconds: Self.timeout)
    while now() < deadline {
      let byteCount = received.count
      _ = try read(until: now() + seconds)
      try catchUp(seconds: Self.timeout)
      if received.count == byteCount { return }
    }
    throw PtyFailure(description: "The program never stopped writing.\n\(screenshot)")
  }

  /// Reads until the program has nothing left to do but wait for a key: it has slept for longer than the time
  /// between two frames, without waking up once.
  ///
  /// - Throws: `PtyFailure` on timeout.
  package func waitUntilIdle() throws {
    let deadline = now() + Self.timeout
    while now() < deadline {
      try catchUp()
      let cpuTime = program.cpuTime
      if try !read(until: now() + 0.05), !isAwake, program.cpuTime == cpuTime { return }
    }
    throw PtyFailure(description: "The program never became idle.\n\(screenshot)")
  }

  /// Reads output until the program has consumed all of its input.
  package func waitUntilInputIsRead() throws {
    let deadline = now() + Self.timeout
    deliverInput(to: foregroundProcess)
    while terminal != nil, program.unreadByteCount > 0, now() < deadline {
      _ = try read(until: now() + 0.001)
    }
  }

  /// The program, or the job that it's running if it's a shell.
  private var foregroundProcess: pid_t {
    terminal.map { tcgetpgrp($0.rawValue) }.flatMap { $0 > 1 ? $0 : nil } ?? process
  }

  /// Whether the program has work to do. Silence doesn't tell us, since it may be waiting for a CPU.
  private var isAwake: Bool {
    let process = foregroundProcess
    deliverInput(to: process)
    return isRunnable(process)
  }

  /// Waits for the program to exit.
  ///
  /// - Parameter reading: Whether to keep reading its output. Pass false to simulate a stalled terminal.
  /// - Throws: `PtyFailure` on timeout.
  package func exitStatus(seconds: Double = timeout, reading: Bool = true) throws -> ExitStatus {
    if let status { return status }
    let deadline = now() + seconds
    while true {
      var rawStatus: Int32 = 0
      if waitpid(process, &rawStatus, WNOHANG) == process {
        let result = ExitStatus(rawStatus)
        status = result
        try readAvailableOutput()
        return result
      }
      guard now() < deadline else {
        throw PtyFailure(description: "The program has not ended within \(seconds) s.\n\(screenshot)")
      }
      if reading {
        _ = try read(until: min(deadline, now() + 0.01))
      } else {
        usleep(1000)
      }
    }
  }

  /// The screen's text with a border around it, for failure messages.
  package var screenshot: String {
    let edge = "+" + String(repeating: "-", count: screen.size.width) + "+"
    return ([edge] + screen.rows.map { "|\($0)|" } + [edge]).joined(separator: "\n")
  }

  /// Reads one chunk of output and responds to any queries in it. Returns false on timeout or end of file.
  private func read(until deadline: Double) throws -> Bool {
    let timeout = Duration.seconds(max(0, deadline - now()))
    guard let terminal else {
      sleepThread(for: timeout)
      return false
    }
    guard terminal.isReadable(within: timeout) else { return false }
    guard let bytes = try? terminal.read(upTo: 65_536), !bytes.isEmpty else {
      if now() < deadline { usleep(1000) }  // the other end is closed, so give the process time to exit
      return false
    }
    received += bytes
    screen.feed(bytes[...])
    let responses = screen.responses.utf8
    if responses.count > sentResponseBytes { send(Array(responses.dropFirst(sentResponseBytes))) }
    sentResponseBytes = responses.count
    return true
  }
}

/// The time on a monotonic clock, in seconds.
func now() -> Double {
  var time = timespec()
  clock_gettime(CLOCK_MONOTONIC, &time)
  return Double(time.tv_sec) + Double(time.tv_nsec) / 1e9
}
