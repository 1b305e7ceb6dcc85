import Foundation
import TestSupport

/// Something went wrong with the server or with `psql`, as opposed to a transaction that aborted.
struct PostgresFailure: Error, CustomStringConvertible {
  let description: String
}

/// A real PostgreSQL server on a temporary folder, which is stopped and deleted on deinit.
final class PostgresServer {
  private let script: Coprocess
  private let psqlCommand: [String]

  init() throws {
    let scripts = projectRoot.appending(path: "Tests/Scripts")
    script = try Coprocess([scripts.appending(path: "temporary-postgres").path(percentEncoded: false)])
    let program = try script.readLine()
    guard program.hasSuffix("/psql") else { throw PostgresFailure(description: program) }
    let options = ["--no-psqlrc", "--quiet", "--tuples-only", "--no-align", "--username=postgres"]
    psqlCommand = try [program, "--host=" + script.readLine()] + options
  }

  func connect() throws -> Psql { try Psql(Coprocess(psqlCommand)) }

  /// Stops the server, which also ends any statements that are still waiting.
  func stop() { script.finish() }
}

/// One `psql` window.
final class Psql {
  struct Reply {
    /// The rows, or the error message.
    let lines: [String]
    /// The SQLSTATE, which is `00000` after a success.
    let code: String
    let rowCount: Int
  }

  private let process: Coprocess

  /// The process ID of the server's end of the connection.
  private(set) var backend = ""

  fileprivate init(_ process: Coprocess) throws {
    self.process = process
    backend = try query("SELECT pg_backend_pid();").joined()
  }

  /// Whether `reply` has something to read.
  var hasReply: Bool { process.hasOutput(withinMilliseconds: 0) }

  /// Types one line, without waiting for its reply.
  func send(_ sql: String) { process.write("\(sql)\n\\echo :SQLSTATE :ROW_COUNT done\n") }

  func reply() throws -> Reply {
    var lines: [String] = []
    while true {
      let line = try process.readLine()
      let words = line.split(separator: " ")
      if words.count == 3, words[2] == "done", let rowCount = Int(words[1]) {
        return Reply(lines: lines, code: String(words[0]), rowCount: rowCount)
      }
      lines.append(line)
    }
  }

  /// Runs a line that has to succeed, and returns its rows.
  @discardableResult
  func query(_ sql: String) throws -> [String] {
    send(sql)
    let reply = try reply()
    guard reply.code == "00000", !reply.lines.contains(where: { $0.contains("ERROR") }) else {
      throw PostgresFailure(description: "\(sql): \(reply.lines)")
    }
    return reply.lines
  }
}

/// A child process that exits when its input ends, with one socket for all three of its streams.
private final class Coprocess {
  /// This only catches hangs.
  private static let timeoutMilliseconds: Int32 = 600_000

  private let name: String
  private let socket: Int32
  private var process: pid_t?
  private var unread: [UInt8] = []

  init(_ arguments: [String]) throws {
    let ends = try socketPair()
    defer { close(ends[1]) }
    name = arguments[0]
    socket = ends[0]
    let path = ProcessInfo.processInfo.environment["PATH"] ?? "/usr/bin:/bin"
    process = try spawn(arguments, environment: ["PATH": path], streams: [ends[1], ends[1], ends[1]])
  }

  deinit { finish() }

  /// Ends the process's input, and waits for it to exit.
  func finish() {
    guard let process else { return }
    self.process = nil
    close(socket)
    waitpid(process, nil, 0)
  }

  func write(_ text: String) { _ = send(socket, text, text.utf8.count, Int32(MSG_NOSIGNAL)) }

  func hasOutput(withinMilliseconds timeout: Int32) -> Bool {
    guard unread.isEmpty else { return true }
    var source = pollfd(fd: socket, events: Int16(POLLIN), revents: 0)
    var readyCount: Int32
    repeat { readyCount = poll(&source, 1, timeout) } while readyCount < 0 && errno == EINTR
    return readyCount > 0
  }

  func readLine() throws -> String {
    var line: [UInt8] = []
    while true {
      if let end = unread.firstIndex(of: UInt8(ascii: "\n")) {
        defer { unread.removeSubrange(...end) }
        return String(decoding: line + unread[..<end], as: UTF8.self)
      }
      line += unread
      unread = []
      var buffer = [UInt8](repeating: 0, count: 1_024)
      let count = hasOutput(withinMilliseconds: Self.timeoutMilliseconds) ? read(socket, &buffer, 1_024) : 0
      guard count > 0 else { throw PostgresFailure(description: "\(name) has exited or is stuck") }
      unread += buffer[..<count]
    }
  }
}
