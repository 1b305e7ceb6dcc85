import Checkers
import Engine

/// Parses operations that stand on a line each: `3 :invoke :write 5`, as in Jepsen's `history.txt`, and the
/// same behind the name of their logger, as in Jepsen's log.
///
/// A line may begin with its number. Behind the value may stand an error, which is any text.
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
    if isLog || hasError || first == line.upperBound || source.bytes[first] == UInt8(ascii: ";") {
      return nil
    }
    throw source.diagnostic(
      at: line.lowerBound,
      "expected a process, a type, an operation and its value, such as \(Self.example), found "
        + quotedForMessage(source.text(line)))
  }

  private mutating func event(operation: Range<Int>, _ number: Int) throws(Diagnostic) -> HistoryEvent? {
    var elements = EDNReader(source, in: operation, line: number)
    guard let process = try elements.next() else { return nil }
    // The rest of a nemesis line may be anything.
    if reader.isNemesis(process) { return nil }
    let kind = try elements.next(), function = try elements.next()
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
    let error = source.text(elements.rest)
    hasError = error.contains { !$0.isWhitespace }
    let isTimeout = value?.form == .keyword("timed-out") || error.contains(":timed-out")
    if event.kind == .fail, event.function == "read", isTimeout {
      // The result of the read is unknown, but the read has ended, and its process goes on.
      (event.kind, event.hasEnded) = (.info, true)
    }
    return event
  }
}

// MARK: - Finding the operation in a line

extension HistoryLines {
  /// The operation behind the logger `jepsen.util`; nil when the line has none. Between both stands `: `,
  /// ` - ` or a space.
  private static func logged(_ line: Range<Int>, _ source: SourceText) -> Range<Int>? {
    guard let mark = source.end(of: "jepsen.util", in: line) else { return nil }
    var start = mark
    if start < line.upperBound, source.bytes[start] == UInt8(ascii: ":") { start += 1 }
    start = source.skipSpaces(from: start, to: line.upperBound)
    if start + 1 < line.upperBound, source.bytes[start] == UInt8(ascii: "-"),
      source.isSpace(at: start + 1)
    {
      start = source.skipSpaces(from: start + 1, to: line.upperBound)
    }
    return operation(in: start..<line.upperBound, source)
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
