import Checkers
import Engine

/// Parses operations that stand on a line each: `3 :invoke :write 5`, as in Jepsen's `history.txt`, and the
/// same behind the name of their logger, as in Jepsen's log.
///
/// A line may begin with its number. Behind the value may stand an error, which is any text. Text that
/// would be skipped is refused if it looks like an operation, because a verdict without it could be wrong.
struct HistoryLines {
  private let reader: HistoryEventReader
  private var source: SourceText { reader.source }
  /// Whether this is a log, in which other lines say other things.
  private let isLog: Bool
  /// Whether the last operation has an error, which may go on in the next lines.
  private var hasError = false

  static let example = "0 :invoke :write 5"

  /// Returns nil when the text is no log and does not begin with an operation.
  init?(_ reader: HistoryEventReader, from start: Int) {
    self.reader = reader
    let source = reader.source
    isLog = source.hasLine { Self.logged($0, source) != nil }
    if !isLog, Self.operation(in: source.line(at: start), source) == nil { return nil }
  }

  /// Whether the text has a line of one of Jepsen's loggers.
  static func isLogOfJepsen(_ source: SourceText) -> Bool {
    source.hasLine { line in
      let words = source.text(line).split { $0 == " " || $0 == "\t" }
      return words.contains { ["INFO", "WARN", "ERROR", "DEBUG"].contains($0) }
        && words.contains { $0.hasPrefix("jepsen.") }
    }
  }

  /// Parses a line. Returns nil when it has no operation of a client.
  mutating func event(_ line: Range<Int>, _ number: Int) throws(Diagnostic) -> HistoryEvent? {
    let operation = isLog ? Self.logged(line, source) : Self.operation(in: line, source)
    if let operation { return try event(operation: operation, number) }
    let first = source.skipSpaces(from: line.lowerBound, to: line.upperBound)
    if first == line.upperBound || source.bytes[first] == UInt8(ascii: ";") { return nil }
    if isLog || hasError {
      try refuseOperation(in: line)
      return nil
    }
    throw source.diagnostic(
      at: line.lowerBound,
      "expected a process, a type, an operation and its value, such as \(Self.example), found "
        + quotedForMessage(source.text(line)))
  }

  /// Throws if a text that is about to be skipped looks like a client operation.
  private func refuseOperation(in text: Range<Int>) throws(Diagnostic) {
    guard let start = Self.lookalike(in: text, source) else { return }
    let found = quotedForMessage(source.text(start..<text.upperBound))
    throw source.diagnostic(
      at: start,
      "\(found) looks like an operation, but not in a format that netsplit reads; expected one per line, "
        + "such as \(isLog ? "jepsen.util: " : "")\(Self.example)")
  }

  private mutating func event(operation: Range<Int>, _ number: Int) throws(Diagnostic) -> HistoryEvent? {
    var elements = EDNReader(source, in: operation, line: number)
    guard let process = try elements.next() else { return nil }
    // The rest of a nemesis line may be anything.
    if reader.isNemesis(process) { return nil }
    let kind = try elements.next()
    let function = try elements.next()
    let isAnswer = kind?.form == .keyword("invoke") || kind?.form == .keyword("ok")
    var value: EDN?
    // What an operation without a result has as its value may be an error of any form.
    do { value = try elements.next() } catch { if isAnswer { throw error } }
    guard let kind, let function, value != nil || !isAnswer else {
      throw source.diagnostic(
        at: operation.lowerBound,
        "expected a process, a type, an operation and its value, such as \(Self.example), found "
          + quotedForMessage(source.text(operation)))
    }
    var event = try reader.event(
      process, kind, function, value: value, at: EDN(.nothing, offset: process.offset, line: number))
    try refuseOperation(in: elements.rest)
    let error = source.text(elements.rest)
    hasError = error.contains { !$0.isWhitespace }
    let isTimeout = value?.form == .keyword("timed-out") || error.contains(":timed-out")
    if event.kind == .fail, event.function == "read", isTimeout {
      // The result of the read is unknown, but the read has ended, and its process goes on.
      event.kind = .info
      event.hasEnded = true
    }
    return event
  }
}

// MARK: - Finding the operation in a line

extension HistoryLines {
  /// The operation behind the logger `jepsen.util`; nil when the line has none.
  private static func logged(_ line: Range<Int>, _ source: SourceText) -> Range<Int>? {
    message(in: line, source).flatMap { operation(in: $0, source) }
  }

  /// What the logger `jepsen.util` says in a line; nil for other loggers. This skips the separator, which
  /// is `: `, ` - ` or a space, and a timestamp such as `[ 100 ]`.
  private static func message(in line: Range<Int>, _ source: SourceText) -> Range<Int>? {
    guard var start = source.end(of: "jepsen.util", in: line) else { return nil }
    let end = line.upperBound
    if start < end, source.bytes[start] == UInt8(ascii: ":") { start += 1 }
    start = source.skipSpaces(from: start, to: end)
    if start + 1 < end, source.bytes[start] == UInt8(ascii: "-"), source.isSpace(at: start + 1) {
      start = source.skipSpaces(from: start + 1, to: end)
    }
    if start < end, source.bytes[start] == UInt8(ascii: "["),
      let close = source.bytes[start..<end].firstIndex(of: UInt8(ascii: "]")),
      source.bytes[start + 1..<close].allSatisfy(" .0123456789".utf8.contains)
    {
      start = source.skipSpaces(from: close + 1, to: end)
    }
    return start..<end
  }

  /// The offset of something that resembles a client operation; nil when the text has nothing like it.
  ///
  /// That is a type between a process and a keyword, as in `c1 :ok :read`. Jepsen's own analysis prints
  /// `:type :ok`, which doesn't count. In a message of `jepsen.util` that begins with a number or a map, a
  /// type in any spelling is enough.
  private static func lookalike(in text: Range<Int>, _ source: SourceText) -> Int? {
    func isType(_ name: some StringProtocol) -> Bool { HistoryEvent.Kind(rawValue: String(name)) != nil }
    func isKeyword(_ word: Range<Int>) -> Bool { source.bytes[word].first == UInt8(ascii: ":") }
    if let message = message(in: text, source), let first = source.bytes[message].first,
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

  /// The operation that a text begins with, without the number of its line.
  private static func operation(in text: Range<Int>, _ source: SourceText) -> Range<Int>? {
    let first = source.word(from: text.lowerBound, to: text.upperBound)
    let second = source.word(from: first.upperBound, to: text.upperBound)
    guard !first.isEmpty, !second.isEmpty else { return nil }
    func isKeyword(_ word: Range<Int>) -> Bool {
      word.count > 1 && source.bytes[word.lowerBound] == UInt8(ascii: ":")
    }
    let isNumber = source.isNumber(first)
    if isNumber, source.text(second) == ":nemesis" { return second.lowerBound..<text.upperBound }
    if isKeyword(second) {
      // `12:0 :invoke` is what grep -n prints.
      let colon = source.bytes[first].firstIndex(of: UInt8(ascii: ":"))
      if let colon, colon > first.lowerBound, source.isNumber(first.lowerBound..<colon) {
        return colon + 1..<text.upperBound
      }
      return isNumber || source.text(first) == ":nemesis" ? first.lowerBound..<text.upperBound : nil
    }
    let third = source.word(from: second.upperBound, to: text.upperBound)
    return isNumber && source.isNumber(second) && isKeyword(third) ? second.lowerBound..<text.upperBound : nil
  }
}
