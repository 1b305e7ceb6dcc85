import Engine

/// Parses and prints histories.
///
/// `read` detects these formats automatically:
/// - Jepsen's `history.edn` and Knossos's files: maps such as
///   `{:process 3, :type :invoke, :f :write, :value 5}`, either at the top level or in a single vector or
///   list, and optionally tagged `#jepsen.history.Op`. `:key`, `:time` and `:index` are optional.
/// - The same maps in JSON: `{"process": 3, "type": "invoke", "f": "write", "value": 5}`.
/// - Jepsen's log file, console output and `history.txt`. See `HistoryLineParser`.
/// - The output of `lines(of:)`.
///
/// Sources: Jepsen's `jepsen.history` and `jepsen.util`, Knossos's `knossos.op`, and Porcupine's test data.
package enum HistoryText {
  /// Parses a history. Empty input or an empty list yields an empty history. Any other input must contain at
  /// least one client operation.
  ///
  /// - Parameters:
  ///   - hasIndependentKeys: Whether every operation's value is a `[key value]` pair, as in Jepsen's
  ///     independent tests. `History.withIndependentKeys` can detect this.
  ///   - detectsTransactions: Whether to treat any operation with a value like `[[:r 1 nil]]` as a `txn`,
  ///     regardless of its `:f`.
  /// - Throws: A `Diagnostic` with the line and column of the first error.
  package static func read(
    _ text: String, hasIndependentKeys: Bool = false,
    detectsTransactions: Bool = false
  ) throws(Diagnostic) -> History {
    var source = SourceText(text)
    guard var start = contentStart(of: source) else { return History() }
    if source.bytes[start].isASCIIDigit {
      let line = source.restOfLine(from: start)
      source.eraseLineNumbers()
      start = source.skipSpaces(from: start, to: line.upperBound)
    }
    var builder = HistoryBuilder(source, detectsTransactions: detectsTransactions)
    let reader = HistoryEventReader(source: source, hasIndependentKeys: hasIndependentKeys)
    if startsElement(source, at: start) {
      let eventCount = try readElements(with: reader, isJSON: isJSON(source, at: start), into: &builder)
      if eventCount == 0 { return History() }
    } else if var parser = HistoryLineParser(reader, from: start) {
      try readLines(with: &parser, from: source, into: &builder)
    } else if HistoryLineParser.isJepsenLog(source) {
      throw source.diagnostic(
        at: start,
        "this Jepsen log has no lines such as jepsen.util: \(HistoryLineParser.example); "
          + "check the history.edn of the same test instead")
    } else {
      throw source.diagnostic(
        at: start,
        "found \(quotedForMessage(source.text(source.restOfLine(from: start)))), which doesn't look like a "
          + "history; expected "
          + (text.hasPrefix("JEPSEN") ? "the history.edn next to this Jepsen file, or " : "")
          + "maps such as {:process 0, :type :invoke, :f :write, :value 5} in EDN or JSON, or lines such as "
          + "\(HistoryLineParser.example), alone or in Jepsen's log")
    }
    let history = builder.build()
    guard !history.calls.isEmpty else {
      throw source.diagnostic(
        at: start, "the file has only nemesis events and no client operations, so there is nothing to check")
    }
    if let (first, second) = history.lookalikeTexts {
      throw source.diagnostic(
        at: start,
        "\(quotedForMessage(first.withCharacterCodes)) and \(quotedForMessage(second.withCharacterCodes)) "
          + "are two encodings of the same text; rename one if your database tells them apart, or else make "
          + "them match")
    }
    return history
  }

  /// Whether the text is Jepsen's log, which also has arbitrary output from other loggers.
  package static func isJepsenLog(_ text: String) -> Bool { HistoryLineParser.isJepsenLog(SourceText(text)) }

  /// Returns the offset of the first byte that isn't whitespace or part of a comment, if there is one.
  private static func contentStart(of source: SourceText) -> Int? {
    var reader = EDNReader(source)
    reader.skipSpacesAndComments()
    return reader.remainingRange.first
  }

  /// Whether an EDN or JSON element starts here, as opposed to a log line such as `[main] INFO`.
  private static func startsElement(_ source: SourceText, at start: Int) -> Bool {
    guard "{[(#".utf8.contains(source.bytes[start]) else { return false }
    // Setting bit 5 lowercases an ASCII letter.
    let next = source.bytes[min(start + 1, source.bytes.count - 1)] | 0x20
    let isFollowedByLetter = (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(next)
    return source.bytes[start] != UInt8(ascii: "[") || !isFollowedByLetter
  }

  /// Whether the input looks like JSON, meaning that the first key of its first map is a string.
  private static func isJSON(_ source: SourceText, at start: Int) -> Bool {
    var reader = EDNReader(source, in: start..<source.bytes.count)
    while reader.take("[") {}
    return reader.take("{") && reader.remainingRange.first.map { source.character(at: $0).isQuote } == true
  }

  /// Parses a history of EDN or JSON maps. Returns the number of events, including nemesis events.
  private static func readElements(
    with reader: HistoryEventReader, isJSON: Bool, into builder: inout HistoryBuilder
  ) throws(Diagnostic) -> Int {
    var elements = EDNReader(reader.source, isJSON: isJSON)
    var count = 0
    while let element = try elements.nextWithAnyNumbers() {
      for map in element.elements ?? [element] {
        count += 1
        guard let event = try reader.parseEvent(map, checksNumbers: elements.hasUnusableNumber) else {
          continue
        }
        try builder.add(event)
      }
    }
    return count
  }

  private static func readLines(
    with parser: inout HistoryLineParser, from source: SourceText, into builder: inout HistoryBuilder
  ) throws(Diagnostic) {
    var start = 0
    var lineNumber = 1
    while start < source.bytes.count {
      let line = source.restOfLine(from: start)
      if let event = try parser.parseLine(line, number: lineNumber) { try builder.add(event) }
      start = line.upperBound + 1
      lineNumber += 1
    }
  }
}
