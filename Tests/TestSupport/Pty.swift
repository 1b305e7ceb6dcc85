import Platform
import TUI

/// How a process ended.
package enum ExitStatus: Hashable, Sendable {
  case exited(Int32)
  case killed(by: Int32)

  /// From what `waitpid` gives.
  init(_ status: Int32) {
    self = status & 0x7F == 0 ? .exited(status >> 8 & 0xFF) : .killed(by: status & 0x7F)
  }
}

/// What was expected and did not come, with the screen as it was.
package struct PtyFailure: Error, CustomStringConvertible {
  package let description: String
}

/// A program on a terminal of its own, as a person there sees it. Every wait is for something and has an end.
package final class Pty {
  /// What the terminal shows.
  package private(set) var screen: VirtualTerminal
  /// Everything that the program has sent.
  package private(set) var received: [UInt8] = []
  private let program: TerminalProcess
  package var process: pid_t { program.id }
  /// Our end of the terminal, or nil after `hangUp`.
  private var terminal: FileDescriptor?
  private var answered = 0
  private var status: ExitStatus?
  /// What the program needs as long as it runs, such as a folder that is gone with its owner.
  package var needed: AnyObject?

  /// - Parameters:
  ///   - environment: the whole of it; `TERM`, `LANG`, `PATH` have defaults.
  ///   - traits: what the terminal answers when it is asked.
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

  deinit {
    if status == nil {
      // What a shell has started in the foreground has a group of its own.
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

  /// Closes the terminal under the program, as when its window is closed or the connection is lost.
  package func hangUp() {
    try? terminal?.close()
    terminal = nil
  }

  /// Types `text`; control characters are the keys that send them.
  package func send(_ text: String) { send(Array(text.utf8)) }

  package func send(_ bytes: [UInt8]) { _ = try? terminal?.writeAll(bytes) }

  package func signal(_ number: Int32) { kill(process, number) }

  package func resize(_ size: Size) {
    screen.resize(size)
    if terminal != nil { program.resize(columns: size.width, rows: size.height) }
  }

  /// The CPU time that the program has used, in hundredths of a second.
  package func ticks() throws -> Int {
    guard let time = program.cpuTime else { throw PtyFailure(description: "The program has exited.") }
    return Int(time / .milliseconds(10))
  }

  /// The process that the shell is running in the foreground.
  package func child() throws -> pid_t {
    guard let child = try children(of: process).first else {
      throw PtyFailure(description: "The shell has no child process.\n\(shown)")
    }
    return child
  }

  /// The terminal's modes, to be compared before and after a program.
  package var modes: [UInt32] {
    var modes = termios()
    if let terminal { tcgetattr(terminal.rawValue, &modes) }
    let keys = withUnsafeBytes(of: modes.c_cc) { $0.map { UInt32($0) } }
    return [modes.c_iflag, modes.c_oflag, modes.c_cflag, modes.c_lflag].map { UInt32($0) } + keys
  }

  /// Reads what the program sends until the screen is as wanted; half a frame is never looked at where the
  /// terminal holds frames until they are whole.
  ///
  /// - Parameter expectation: what is waited for, in words, for the failure.
  package func wait(
    for expectation: String, seconds: Double = 10, until isDone: (VirtualTerminal) -> Bool
  ) throws {
    let deadline = now() + seconds
    while screen.holdsFrame || !isDone(screen) {
      guard try read(until: deadline) else {
        throw PtyFailure(
          description: "\(expectation): not within \(seconds) s, or the program ended.\n\(shown)")
      }
    }
    // What is waited for may stand in the first half of a frame.
    let end = now() + 0.1
    while now() < end, try read(until: now() + 0.003) {}
  }

  package func wait(forText text: String, seconds: Double = 10) throws {
    try wait(for: "'\(text)' on the screen", seconds: seconds) { $0.text.contains(text) }
  }

  /// Reads until nothing has come for the given time.
  package func settle(seconds: Double = 0.1) throws {
    while try read(until: now() + seconds) {}
  }

  /// Reads until the program has taken all that was sent to it.
  package func settleSent(seconds: Double = 10) throws {
    let deadline = now() + seconds
    while terminal != nil, program.unreadByteCount > 0, now() < deadline {
      _ = try read(until: now() + 0.001)
    }
  }

  /// Reads on to the program's end; or, not reading, lets it run into a full terminal.
  package func exitStatus(seconds: Double = 10, reading: Bool = true) throws -> ExitStatus {
    if let status { return status }
    let deadline = now() + seconds
    while true {
      var value: Int32 = 0
      if waitpid(process, &value, WNOHANG) == process {
        let ended = ExitStatus(value)
        status = ended
        while try read(until: now()) {}
        return ended
      }
      guard now() < deadline else {
        throw PtyFailure(description: "The program has not ended within \(seconds) s.\n\(shown)")
      }
      if reading { _ = try read(until: min(deadline, now() + 0.01)) } else { usleep(1000) }
    }
  }

  /// The screen in a box, for failures.
  package var shown: String {
    let edge = "+" + String(repeating: "-", count: screen.size.width) + "+"
    return ([edge] + screen.rows.map { "|\($0)|" } + [edge]).joined(separator: "\n")
  }

  /// Takes one piece of output; false when none came in time or the other end is closed.
  private func read(until deadline: Double) throws -> Bool {
    let timeout = Duration.seconds(max(0, deadline - now()))
    guard let terminal else {
      sleepThread(for: timeout)
      return false
    }
    guard terminal.isReadable(within: timeout) else { return false }
    guard let bytes = try? terminal.read(upTo: 65_536), !bytes.isEmpty else {
      if now() < deadline { usleep(1000) }  // closed at the other end: let its process be reaped
      return false
    }
    received += bytes
    screen.feed(bytes[...])
    let answers = screen.answers.utf8
    if answers.count > answered { send(Array(answers.dropFirst(answered))) }
    answered = answers.count
    return true
  }
}

/// Seconds of a clock that never goes back.
func now() -> Double {
  var time = timespec()
  clock_gettime(CLOCK_MONOTONIC, &time)
  return Double(time.tv_sec) + Double(time.tv_nsec) / 1e9
}
