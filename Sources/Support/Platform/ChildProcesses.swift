import CPlatform

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// A program running on its own pseudo-terminal, for tests and benchmarks.
package struct TerminalProcess: Sendable {
  package let id: Int32
  /// The parent's end of the pseudo-terminal. Write to it to send key presses, and read from it to get the
  /// program's output. The caller must close it.
  package let terminal: FileDescriptor

  /// Starts a program with default signal handling and no other open files.
  ///
  /// - Parameters:
  ///   - arguments: The path of the executable, then its arguments. If the path is invalid, the child exits
  ///     with status 127.
  ///   - environment: The program's entire environment.
  package init(_ arguments: [String], environment: [String: String], columns: Int, rows: Int) throws {
    var child: pid_t = 0
    let descriptor = try withCStrings(arguments) { argv in
      try withCStrings(environment.map { "\($0)=\($1)" }) { envp in
        try check(platform_pty_spawn(argv[0], argv, envp, Int32(columns), Int32(rows), &child))
      }
    }
    id = child
    terminal = FileDescriptor(rawValue: descriptor)
  }

  /// The CPU time used so far, or nil if the process is gone.
  package var cpuTime: Duration? { Platform.cpuTime(of: id) }

  /// The number of bytes written to the terminal that the program hasn't read yet.
  package var unreadByteCount: Int { max(0, Int(platform_pty_unread_bytes(terminal.rawValue))) }

  package func resize(columns: Int, rows: Int) {
    platform_pty_resize(terminal.rawValue, Int32(columns), Int32(rows))
  }

  package func waitUntilExit() { waitpid(id, nil, 0) }
}

/// Runs a command with `/bin/sh`, and returns its standard output.
///
/// - Throws: `Errno` if the shell can't be started, or its output can't be read.
package func output(ofShellCommand command: String) throws -> String {
  guard let stream = platform_popen(command) else { throw Errno.last }
  defer { platform_pclose(stream) }
  var bytes: [UInt8] = []
  while let byte = UInt8(exactly: fgetc(stream)) { bytes.append(byte) }
  return String(decoding: bytes, as: UTF8.self)
}

/// Calls `body` with a null-terminated array of C strings, which are only valid during the call.
package func withCStrings<Result>(
  _ strings: [String], _ body: ([UnsafeMutablePointer<CChar>?]) throws -> Result
) rethrows -> Result {
  let copies = strings.map { strdup($0) }
  defer { for copy in copies { free(copy) } }
  return try body(copies + [nil])
}
