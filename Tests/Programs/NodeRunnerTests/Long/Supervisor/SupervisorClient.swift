import Foundation
import TestSupport
import Testing

/// Starts `netsplit --supervise` and speaks its line protocol.
final class SupervisorClient {
  /// One line of an answer, such as `out 1500 hello`.
  struct Line: Hashable {
    let kind: String
    /// In microseconds.
    let time: Int
    let text: String

    /// The first word of the text, which is the code of a warning or a failure.
    var code: String { String(text.prefix { $0 != " " }) }
  }

  enum Mode: CaseIterable {
    case virtualTime
    case realTime

    static var available: [Mode] { hasVirtualTime ? allCases : [.realTime] }
  }

  static let pythonPath = "/usr/bin/python3"

  /// Returns the path of a file in `Tests/Fixtures/Nodes/Supervisor`.
  static func file(_ name: String) -> String {
    projectRoot.appending(path: "Tests/Fixtures/Nodes/Supervisor/\(name)")
      .standardized.path(percentEncoded: false)
  }

  /// Returns a command that waits for one line of input and then runs some Python.
  static func python(_ code: String) -> [String] {
    [pythonPath, "-c", "import os, select, signal, sys, threading, time\ninput()\n\(code)"]
  }

  let process: pid_t
  /// Every line that the supervisor has answered with.
  private(set) var lines: [Line] = []
  private let arguments: [String]
  private var commands: [String] = []
  private var connection: Int32
  private var unread: [UInt8] = []

  /// Starts a program and waits for the first answer. `wrapper` is a command that executes netsplit.
  init(
    _ command: [String], mode: Mode = .virtualTime, options: [String] = [], wrapper: [String] = [],
    environment: [String: String] = [:]
  ) throws {
    let modeOptions = mode == .realTime ? ["--real-time"] : []
    let supervisor = [BuiltProgram.path("netsplit"), "--supervise"] + modeOptions + options
    arguments = wrapper + supervisor + ["--"] + command
    let path = "/usr/bin:/bin:\(ProcessInfo.processInfo.environment["PATH"] ?? "")"
    let ends = try socketPair()
    defer { close(ends[1]) }
    connection = ends[0]
    process = try spawn(
      arguments, environment: environment.merging(["PATH": path]) { $1 }, streams: [ends[1], ends[1]])
    try readAnswer()
  }

  deinit {
    hangUp()
    waitpid(process, nil, 0)
  }

  /// A shell command that repeats the conversation so far, followed by how it ended.
  var reproduction: Comment {
    let input = commands.map(Self.quoted).joined(separator: " ")
    let command = arguments.map(Self.quoted).joined(separator: " ")
    let ending = lines.suffix(5).map { "\($0.kind) \($0.time) \($0.text.prefix(200))" }
    return "printf '%s\\n' \(input) | \(command)\n\(ending.joined(separator: "\n"))"
  }

  func texts(_ kind: String) -> [String] { lines.filter { $0.kind == kind }.map(\.text) }

  func codes(_ kind: String) -> [String] { lines.filter { $0.kind == kind }.map(\.code) }

  /// Sends a command without waiting for its answer.
  func post(_ command: String) {
    commands.append(command)
    let bytes = Array("\(command)\n".utf8)
    _ = sendto(connection, bytes, bytes.count, Int32(MSG_NOSIGNAL), nil, 0)
  }

  /// Sends a command and returns the last line of its answer.
  @discardableResult
  func send(_ command: String) throws -> Line {
    post(command)
    return try readAnswer()
  }

  /// Advances in small steps until the program ends or `isDone`, and returns the last line.
  @discardableResult
  func advance(until isDone: () -> Bool = { false }) throws -> Line {
    var last = try #require(lines.last)
    while last.kind == "idle", !isDone() {
      try #require(last.time < 300_000_000, reproduction)
      last = try send("advance \(last.time + 50_000)")
    }
    return last
  }

  /// Closes the connection, as the kernel would if netsplit were killed.
  func hangUp() {
    if connection >= 0 { close(connection) }
    connection = -1
  }

  @discardableResult
  private func readAnswer() throws -> Line {
    while true {
      let text = try readLine()
      let fields = text.split(separator: " ", maxSplits: 2, omittingEmptySubsequences: false)
      guard fields.count == 3, let time = Int(fields[1]), time >= lines.last?.time ?? 0 else {
        throw Failure(description: "Unexpected line \"\(text)\" from: \(reproduction)")
      }
      let line = Line(kind: String(fields[0]), time: time, text: String(fields[2]))
      lines.append(line)
      if ["idle", "exit", "fail"].contains(line.kind) { return line }
    }
  }

  private func readLine() throws -> String {
    while true {
      if let end = unread.firstIndex(of: UInt8(ascii: "\n")) {
        defer { unread.removeSubrange(...end) }
        return String(decoding: unread[..<end], as: UTF8.self)
      }
      var source = pollfd(fd: connection, events: Int16(POLLIN), revents: 0)
      var buffer = [UInt8](repeating: 0, count: 4096)
      // The timeout only catches hangs.
      let count = poll(&source, 1, 600_000) > 0 ? read(connection, &buffer, buffer.count) : 0
      guard count > 0 else { throw Failure(description: "No answer from: \(reproduction)") }
      unread += buffer[..<count]
    }
  }

  private struct Failure: Error, CustomStringConvertible {
    let description: String
  }

  private static func quoted(_ word: String) -> String { "'\(word.replacing("'", with: "'\\''"))'" }
}
