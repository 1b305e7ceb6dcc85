import Engine

/// Size limits enforced when parsing scenarios, scripts and recordings.
package enum TextLimits {
  package static let maxNodes = 200
  package static let maxClients = 50
  package static let maxGroups = 100
  /// The maximum length of a name that a lesson defines, such as a step's or a run's.
  package static let maxIdentifierLength = 64
  /// The maximum number of commands in one scenario, script or run.
  package static let maxCommands = 10_000
}

/// Parses timed lines such as `at 4s CMD`, `4s/2 CMD` and `every 500ms until 9s CMD`.
struct TimedLineParser {
  let commandText: CommandText

  /// Returns true if the line starts with a time, `at` or `every`.
  static func isTimedLine(_ reader: TokenReader) -> Bool {
    guard let token = reader.peek, token.kind == .unquoted else { return false }
    return token.text == "at" || startsWithDigit(token.text) || token.text.first == "."
      || reader.peek(anyOf: ["at", "every"]) != nil
  }

  static func startsWithDigit(_ text: String) -> Bool {
    guard let byte = text.utf8.first else { return false }
    return (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte)
  }

  /// Parses one line into timed commands.
  ///
  /// - Throws: A diagnostic if the line is invalid or expands to more than `maxCommands` commands.
  func read(_ reader: inout TokenReader, maxCommands: Int) throws(Diagnostic) -> [Timed<Command>] {
    let lineStart = reader
    let positions = try readPositions(&reader, maxCommands: maxCommands)
    let commands = try readCommands(&reader)
    guard positions.count * commands.count <= maxCommands else { throw Self.tooManyCommands(at: lineStart) }
    return positions.flatMap { position in commands.map { Timed(position, $0) } }
  }

  /// Parses what follows the time. A role, such as `leader`, gets an error that says where roles work.
  func readCommands(_ reader: inout TokenReader) throws(Diagnostic) -> [Command] {
    var rest = reader
    do { return try commandText.parse(&reader) } catch {
      while let token = rest.take() {
        guard token.column == error.column, namesRole(token), error.cause == .unknownNode
        else { continue }
        let advice = "a role works in a scenario file or a typed command, but here you have to name the node"
        throw rest.diagnostic("\(error.message.prefix { $0 != ";" }); \(advice)", at: token)
      }
      throw error
    }
  }

  /// Returns whether a word is a role, or a link with one at either end.
  private func namesRole(_ token: Token) -> Bool {
    guard let roles = commandText.schema?.roles else { return false }
    func isRole(_ word: String) -> Bool { word.spells("leader") || roles.spelling(of: word) != nil }
    // Most words are plain names or numbers, and splitting each would double the time to read a script.
    if isName(token.text) { return isRole(token.text) }
    guard !Self.startsWithDigit(token.text) else { return false }
    return token.text.split(whereSeparator: "<>-,→↔".contains).contains { isRole(String($0)) }
  }

  /// Returns a line's moves if it can't be parsed without knowing who has a role, and otherwise nil.
  ///
  /// - Parameter count: How many ordinary commands precede the line.
  func roleMoves(in line: TokenReader, after count: Int, maxCommands: Int) throws(Diagnostic) -> [RoleMove]? {
    var reader = line
    var tokens: [Token] = []
    while let token = reader.take() { tokens.append(token) }
    guard tokens.contains(where: namesRole) else { return nil }
    reader = line
    let positions = Self.isTimedLine(line) ? try readPositions(&reader, maxCommands: maxCommands) : [.start]
    let command = reader
    guard (try? commandText.parse(&reader)) == nil else { return nil }
    guard positions.count <= maxCommands else { throw Self.tooManyCommands(at: line) }
    return positions.map { RoleMove(command, at: $0, writtenIndex: count) }
  }

  private func readPositions(_ reader: inout TokenReader, maxCommands: Int) throws(Diagnostic) -> [Position] {
    let lineStart = reader
    guard reader.take(word: "every") else { return [try reader.position()] }
    return try readEvery(&reader, lineStart, maxCommands: maxCommands)
  }

  /// Parses `every TIME [from TIME] until TIME`. The first repetition is at the `from` time, or after one
  /// interval if `from` is omitted. The `until` time is inclusive.
  private func readEvery(
    _ reader: inout TokenReader, _ lineStart: TokenReader, maxCommands: Int
  ) throws(Diagnostic) -> [Position] {
    let intervalToken = reader.peek
    let interval = try reader.time("an interval such as 500ms").inMicroseconds
    guard interval > 0 else {
      throw reader.diagnostic("an interval must be longer than 0s", at: intervalToken)
    }
    let firstTime = reader.take(word: "from") ? try reader.time().inMicroseconds : interval
    guard reader.take(word: "until") else {
      throw reader.unexpected(
        "until and a time, so that it doesn't repeat forever", suggesting: ["from", "until"])
    }
    let endToken = reader.peek
    let endTime = try reader.time().inMicroseconds
    guard firstTime <= endTime else {
      throw reader.diagnostic(
        "this ends before it begins, at \(Duration.microseconds(firstTime).text)", at: endToken)
    }
    let repeatCount = (endTime - firstTime) / interval + 1
    guard repeatCount <= Int64(maxCommands) else { throw Self.tooManyCommands(at: lineStart) }
    return (0..<repeatCount).map { Position(Instant(microseconds: firstTime + $0 * interval)) }
  }

  static func tooManyCommands(at reader: TokenReader) -> Diagnostic {
    reader.diagnostic(
      "this line takes the run over its limit of \(TextLimits.maxCommands) commands",
      at: reader.peek)
  }
}

/// Sorts commands by position. The sort is stable, so commands at the same position keep their order.
package func sortedByPosition<Content>(_ commands: [Timed<Content>]) -> [Timed<Content>] {
  commands.sorted { $0.position < $1.position }
}
