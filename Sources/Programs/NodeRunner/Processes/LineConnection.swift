import Platform

/// Exchanges lines with a supervisor. Every wait has a deadline and can be interrupted.
struct LineConnection {
  enum Failure: Error, CustomStringConvertible {
    case closed, timedOut, tooMuchOutput
    case unexpected(String)

    var description: String {
      switch self {
      case .closed: "the supervisor exited unexpectedly"
      case .timedOut: "the supervisor stopped responding"
      case .tooMuchOutput: "the supervisor passed on too much output at once"
      case .unexpected(let line): "the supervisor wrote an unexpected line: \(line)"
      }
    }
  }

  /// How long a wait can take to notice an interruption.
  private static let pollInterval = Duration.milliseconds(20)
  private static let newline = UInt8(ascii: "\n")

  let process: Coprocess
  /// The bytes that have been read but not yet returned.
  private var unread: ArraySlice<UInt8> = []

  init(_ process: Coprocess) { self.process = process }

  /// Writes a line and its newline.
  ///
  /// - Throws: `Halt` or `Failure`.
  func write(_ line: String, deadline: ContinuousClock.Instant, token: Interruptions.Token) throws {
    var bytes = ArraySlice(line.utf8)
    bytes.append(Self.newline)
    while true {
      // If the supervisor is gone, what it wrote before it left says why.
      guard let count = try? process.send(bytes) else { return }
      bytes.removeFirst(count)
      if bytes.isEmpty { return }
      try wait(until: deadline, token: token) { process.connection.isWritable(within: Self.pollInterval) }
    }
  }

  /// Returns the next line without its newline, or nil at the end. Invalid UTF-8 is repaired.
  ///
  /// - Throws: `Halt` or `Failure`.
  mutating func readLine(
    maxBytes: Int, deadline: ContinuousClock.Instant, token: Interruptions.Token
  ) throws -> String? {
    var searchedCount = 0
    while true {
      guard searchedCount <= maxBytes else { throw Failure.tooMuchOutput }
      if let end = unread.dropFirst(searchedCount).firstIndex(of: Self.newline) {
        defer { unread = unread[(end + 1)...] }
        return String(decoding: unread[..<end], as: UTF8.self)
      }
      searchedCount = unread.count
      try wait(until: deadline, token: token) { process.connection.isReadable(within: Self.pollInterval) }
      guard let chunk = try? process.connection.read(upTo: 65_536), !chunk.isEmpty else { return nil }
      if unread.isEmpty { unread = chunk[...] } else { unread += chunk }
    }
  }

  private func wait(
    until deadline: ContinuousClock.Instant, token: Interruptions.Token, for isReady: () -> Bool
  )
    throws
  {
    repeat {
      try token.check()
      guard ContinuousClock.now < deadline else { throw Failure.timedOut }
    } while !isReady()
  }
}
