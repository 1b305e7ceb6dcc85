import Checkers
import Engine

/// Reads and writes histories as text. `read` recognises these formats by their content:
/// - Jepsen's `history.edn` and Knossos' files: maps `{:process 3, :type :invoke, :f :write, :value 5}`, one
///   after another or in one vector or list, bare or tagged `#jepsen.history.Op{...}`. `:key`, `:time` and
///   `:index` are optional.
/// - Porcupine's kv files: the same with `:key`.
/// - The same maps in JSON: `{"process": 3, "type": "invoke", "f": "write", "value": 5}`.
/// - Jepsen's log, as a file and as it appears on the console, and its `history.txt`; see `HistoryLines`.
/// - The output of `lines(of:)`.
///
/// Sources: Jepsen's `jepsen.history` and `jepsen.util`, Knossos' `knossos.op`, Porcupine's test data.
package enum HistoryText {
  /// Reads a history. An empty text, or an empty list, is a history with no operations. Any other text must
  /// have at least one client operation.
  ///
  /// - Parameters:
  ///   - independent: whether the value of every operation is `[key value]`, as in Jepsen's independent
  ///     tests. `History.withIndependentKeys` finds out whether this is so.
  ///   - transactions: whether a value such as `[[:r 1 nil]]` makes an operation a `txn`, whatever its `:f`.
  /// - Throws: a `Diagnostic` with the line and column of the first error.
  package static func read(
    _ text: String, independent: Bool = false, transactions: Bool = false
  ) throws(Diagnostic) -> History {
    // Some editors put a mark of the byte order at the beginning.
    let isMarked = text.unicodeScalars.first == "\u{FEFF}"
    var source = SourceText(isMarked ? String(text.unicodeScalars.dropFirst()) : text)
    guard var start = beginning(of: source) else { return History() }
    if (0x30...0x39).contains(source.bytes[start]) {
      let line = source.line(at: start)
      source.blankLineNumbers()
      start = source.skipSpaces(from: start, to: line.upperBound)
    }
    var pairing = HistoryPairing(source, transactions: transactions)
    let reader = HistoryEventReader(source, independent: independent)
    if isElement(source, at: start) {
      let count = try readElements(with: reader, isJSON: isJSON(source, at: start), into: &pairing)
      if count == 0 { return History() }
    } else if var lines = HistoryLines(reader, from: start) {
      try read(&lines, of: source, into: &pairing)
    } else if HistoryLines.isLogOfJepsen(source) {
      throw source.diagnostic(
        at: start,
        "this Jepsen log has no lines such as jepsen.util: \(HistoryLines.example); check the history.edn "
          + "of the same test instead")
    } else {
      throw source.diagnostic(
        at: start,
        "found \(quotedForMessage(source.text(source.line(at: start)))), which doesn't look like a "
          + "history; expected "
          + (text.hasPrefix("JEPSEN") ? "the history.edn next to this Jepsen file, or " : "")
          + "maps such as {:process 0, :type :invoke, :f :write, :value 5} in EDN or JSON, or lines such as "
          + "\(HistoryLines.example), alone or in Jepsen's log")
    }
    let history = pairing.finished()
    guard !history.calls.isEmpty else {
      throw source.diagnostic(
        at: start, "the file has only nemesis events and no client operations, so there is nothing to check")
    }
    return history
  }

  /// The offset of the first byte that is neither white space nor part of a comment.
  private static func beginning(of source: SourceText) -> Int? {
    var isComment = false
    return source.bytes.firstIndex { byte in
      if byte == UInt8(ascii: ";") { isComment = true }
      if byte == UInt8(ascii: "\n") { isComment = false }
      return !isComment && !" ,\t\r\n\u{B}\u{C}".utf8.contains(byte)
    }
  }

  /// Whether an element of EDN or JSON begins here, and not a line of a log such as `[main] INFO`.
  private static func isElement(_ source: SourceText, at start: Int) -> Bool {
    guard "{[(#".utf8.contains(source.bytes[start]) else { return false }
    let next = source.bytes[min(start + 1, source.bytes.count - 1)] | 0x20
    return source.bytes[start] != UInt8(ascii: "[") || !(0x61...0x7A).contains(next)
  }

  /// Whether the first map has a text as its first key.
  private static func isJSON(_ source: SourceText, at start: Int) -> Bool {
    var rest = source.bytes[start...].lazy.filter { !" \t\r\n[".utf8.contains($0) }.prefix(2).makeIterator()
    return rest.next() == UInt8(ascii: "{") && rest.next() == UInt8(ascii: "\"")
  }

  /// Returns the number of events, including those of the nemesis.
  private static func readElements(
    with reader: HistoryEventReader, isJSON: Bool, into pairing: inout HistoryPairing
  ) throws(Diagnostic) -> Int {
    var elements = EDNReader(reader.source, isJSON: isJSON)
    var count = 0
    while let element = try elements.next() {
      for map in element.elements ?? [element] {
        count += 1
        if let event = try reader.event(map) { try pairing.add(event) }
      }
    }
    return count
  }

  private static func read(
    _ lines: inout HistoryLines, of source: SourceText, into pairing: inout HistoryPairing
  ) throws(Diagnostic) {
    var start = 0
    var number = 1
    while start < source.bytes.count {
      let line = source.line(at: start)
      if let event = try lines.event(line, number) { try pairing.add(event) }
      start = line.upperBound + 1
      number += 1
    }
  }
}
