import Engine

/// Parses histories with one operation per line, such as `3 :invoke :write 5`. Jepsen uses this format in
/// `history.txt`, and in its log, where each operation follows the logger's name.
///
/// A line may start with a line number, and may end with a free-form error message. Skipping an operation
/// could lead to a wrong verdict, so it's an error if any skipped text looks like an operation.
struct HistoryLineParser {
  private let reader: HistoryEventReader
  private var source: SourceText { reader.source }
  /// Whether the input is a log, in which operations are mixed with unrelated lines.
  private let isLog: Bool
  /// Whether the previous operation's line ended with an error message, which may continue on later lines.
  private var isInErrorMessage = false

  static let example = "0 :invoke :write 5"

  /// Returns nil unless the input is a log of operations, or has an operation at offset `start`.
  init?(_ reader: HistoryEventReader, from start: Int) {
    self.reader = reader
    let source = reader.source
    isLog = source.hasLine { Self.loggedOperation(in: $0, source) != nil }
    if !isLog, Self.operationRange(in: source.restOfLine(from: start), source) == nil { return nil }
  }

  /// Whether any line comes from one of Jepsen's loggers.
  static func isJepsenLog(_ source: SourceText) -> Bool {
    source.hasLine { line in
      let words = source.text(line).split { $0 == " " || $0 == "\t" }
      return words.contains { ["INFO", "WARN", "ERROR", "DEBUG"].contains($0) }
        && words.contains { $0.hasPrefix("jepsen.") }
    }
  }

  /// Parses a line, returning nil if it doesn't contain a client operation.
  mutating func parseLine(_ line: Range<Int>, number lineNumber: Int) throws(Diagnostic) -> HistoryEvent? {
    let operation = isLog ? Self.loggedOperation(in: line, source) : Self.operationRange(in: line, source)
    if let operation { return try parseOperation(operation, lineNumber: lineNumber) }
    let first = source.skipSpaces(from: line.lowerBound, to: line.upperBound)
    if first == line.upperBound || source.bytes[first] == UInt8(ascii: ";") { return nil }
    if !isLog, source.startsComment(at: first) { return nil }
    if isLog || isInErrorMessage {
      try rejectOperationLookalike(in: line)
      return nil
    }
    throw source.diagnostic(
      at: line.lowerBound,
      "expected a process, a type, an operation and its value, such as \(Self.example), found "
        + quotedForMessage(source.text(line)))
  }

  /// Throws if text that we're about to skip looks like a client operation.
  private func rejectOperationLookalike(in text: Range<Int>) throws(Diagnostic) {
    guard let start = Self.findOperationLookalike(in: text, source) else { return }
    let found = quotedForMessage(source.text(start..<text.upperBound))
    throw source.diagnostic(
      at: start,
      "\(found) looks like an operation, but not in a format that netsplit reads; expected one per line, "
        + "such as \(isLog ? "jepsen.util: " : "")\(Self.example)")
  }

  private mutating func parseOperation(_ operation: Range<Int>, lineNumber: Int) throws(Diagnostic)
    -> HistoryEvent?
  {
    var ednReader = EDNReader(source, in: operation, line: lineNumber)
    guard let process = try ednReader.next() else { return nil }
    // Lines from the nemesis, Jepsen's fault injector, are free-form, so stop parsing here.
    if reader.isNemesis(process) {
      try reader.rejectClient(named: process, type: try? ednReader.next(), function: try? ednReader.next())
      return nil
    }
    let type = try ednReader.next()
    let function = try ednReader.next()
    let requiresValue = [":invoke", ":ok"].contains { type?.description.spells($0) == true }
    var value: EDN?
    // In `fail` and `info` events, the value may be an error message that isn't valid EDN.
    do {
      value = try ednReader.next()
    } catch {
      if requiresValue { throw error }
    }
    guard let type, let function, value != nil || !requiresValue else {
      throw source.diagnostic(
        at: operation.lowerBound,
        "expected a process, a type, an operation and its value, such as \(Self.example), found "
          + quotedForMessage(source.text(operation)))
    }
    var event = try reader.parseEvent(
      process, type, function, value: value, at: EDN(.null, offset: process.offset, line: lineNumber))
    try rejectOperationLookalike(in: ednReader.remainingRange)
    let errorMessage = source.text(ednReader.remainingRange)
    var rest: EDNReader = ednReader
    rest.skipSpacesAndComments()
    // Only a completion can have an error message, so this may be a value that follows its key.
    if event.kind == .invoke, !isLog, let extra = rest.remainingRange.first {
      throw source.diagnostic(
        at: extra,
        "found \(quotedForMessage(source.text(rest.remainingRange))) after the value; if the operation has a "
          + "key, write [key value] and pass --independent")
    }
    isInErrorMessage = errorMessage.contains { !$0.isWhitespace }
    let isTimeout = value?.form == .keyword("timed-out") || errorMessage.contains(":timed-out")
    if event.kind == .fail, event.function == "read", isTimeout {
      // A timed-out read has an unknown result, but it's finished and its process can continue.
      event.kind = .info
      event.hasEnded = true
    }
    return event
  }
}

// MARK: - Finding the operation in a line

extension HistoryLineParser {
  /// Returns the range of the operation that Jepsen logged on this line, if any.
  private static func loggedOperation(in line: Range<Int>, _ source: SourceText) -> Range<Int>? {
    logMessage(in: line, source).flatMap { operationRange(in: $0, source) }
  }

  /// Returns the range of a message from `jepsen.util` or `jepsen.print`, or nil for other loggers. It
  /// excludes the separator (`: `, ` - ` or a space) and any timestamp, such as `[ 100 ]`.
  private static func logMessage(in line: Range<Int>, _ source: SourceText) -> Range<Int>? {
    guard
      var start = source.endOffset(of: "jepsen.util", in: line)
        ?? source.endOffset(of: "jepsen.print", in: line)
    else { return nil }
    let end = line.upperBound
    if start < end, source.bytes[start] == UInt8(ascii: ":") { start += 1 }
    start = source.skipSpaces(from: start, to: end)
    if start < end, source.character(at: start).isDash {
      let next: Int = start + source.scalarLength(at: start)
      if next < end, source.isSpace(at: next) { start = source.skipSpaces(from: next, to: end) }
    }
    if start < end, source.bytes[start] == UInt8(ascii: "["),
      let close = source.bytes[start..<end].firstIndex(of: UInt8(ascii: "]")),
      source.bytes[start + 1..<close].allSatisfy(" .0123456789".utf8.contains)
    {
      start = source.skipSpaces(from: close + 1, to: end)
    }
    return start..<end
  }

  /// Returns the offset of anything that resembles a client operation, or nil if nothing does.
  ///
  /// An operation has an event type between a process and a keyword, as in `c1 :ok :read`.
  /// The `:type :ok` that Jepsen's own analysis prints doesn't count. In a `jepsen.util` message that
  /// starts with a digit, `{`, `[` or `#`, any mention of an event type counts, unless the message also
  /// mentions the nemesis.
  private static func findOperationLookalike(in text: Range<Int>, _ source: SourceText) -> Int? {
    func isType(_ name: some StringProtocol) -> Bool { HistoryEvent.Kind(rawValue: String(name)) != nil }
    func isKeyword(_ word: Range<Int>) -> Bool { source.bytes[word].first == UInt8(ascii: ":") }
    if let message = logMessage(in: text, source), let first = source.bytes[message].first,
      "{#[0123456789".utf8.contains(first)
    {
      let names = source.text(message).split { !$0.isLetter }
      if names.contains(where: isType), !names.contains("nemesis") { return message.lowerBound }
    }
    var process = source.word(from: text.lowerBound, to: text.upperBound)
    var type = source.word(from: process.upperBound, to: text.upperBound)
    while !type.isEmpty {
      let function = source.word(from: type.upperBound, to: text.upperBound)
      if isKeyword(type), isKeyword(function), isType(source.text(type).dropFirst()) {
        let name = source.text(process).split { !$0.isLetter }.last
        if name != "nemesis", name != "type", !isKeyword(process) { return process.lowerBound }
      }
      process = type
      type = function
    }
    return nil
  }

  /// Returns the range of the operation at the start of the text, excluding any line number, or nil if there
  /// is no operation.
  private static func operationRange(in text: Range<Int>, _ source: SourceText) -> Range<Int>? {
    let first = source.word(from: text.lowerBound, to: text.upperBound)
    let second = source.word(from: first.upperBound, to: text.upperBound)
    guard !first.isEmpty, !second.isEmpty else { return nil }
    func isKeyword(_ word: Range<Int>) -> Bool {
      word.count > 1 && source.bytes[word.lowerBound] == UInt8(ascii: ":")
    }
    let startsWithNumber = source.isNumber(first)
    if startsWithNumber, source.text(second) == ":nemesis" { return second.lowerBound..<text.upperBound }
    if isKeyword(second) {
      // `grep -n` joins the line number to the process, as in `12:0 :invoke`.
      let colon = source.bytes[first].firstIndex(of: UInt8(ascii: ":"))
      if let colon, colon > first.lowerBound, source.isNumber(first.lowerBound..<colon) {
        return colon + 1..<text.upperBound
      }
      return startsWithNumber || source.text(first) == ":nemesis" ? first.lowerBound..<text.upperBound : nil
    }
    let third = source.word(from: second.upperBound, to: text.upperBound)
    return startsWithNumber && source.isNumber(second) && isKeyword(third)
      ? second.lowerBound..<text.upperBound : nil
  }
}
