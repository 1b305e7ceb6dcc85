import Engine

/// A linear-time parser that reads EDN, Clojure's data notation, one top-level element at a time.
///
/// Duplicate map keys and set elements are errors. `#_` discards the next element, `;` starts a comment, and
/// commas count as whitespace.
///
/// It can also parse JSON, which needs only three changes: `null` means nil, colons count as whitespace, and
/// 1.0 is the integer 1. For those who type or print a history themselves, it also takes other styles of
/// quotes, spaces and comments, and Python's `None`, `True` and `False`.
package struct EDNReader {
  /// The maximum nesting depth of collections, tags and discarded elements.
  package static let maxDepth = 64

  let source: SourceText
  private let end: Int
  /// The offset of the next byte to read.
  private var cursor: Int
  private var line: Int
  private let isJSON: Bool
  /// Whether any element so far has been an `EDN.Form.unusableNumber`.
  private(set) var hasUnusableNumber: Bool = false

  /// The byte range that hasn't been parsed yet.
  var remainingRange: Range<Int> { cursor..<end }

  package init(_ text: String) { self.init(SourceText(text)) }

  /// Creates a reader for a byte range of the source. `line` is the line number at the start of that range.
  init(_ source: SourceText, in range: Range<Int>? = nil, line: Int = 1, isJSON: Bool = false) {
    let range = range ?? 0..<source.bytes.count
    self.source = source
    cursor = range.lowerBound
    end = range.upperBound
    self.line = line
    self.isJSON = isJSON
  }

  /// Parses the next element, or returns nil at the end of the input.
  ///
  /// - Throws: A `Diagnostic` with the line and column of a syntax error. Don't use the reader afterward.
  package mutating func next() throws(Diagnostic) -> EDN? {
    guard let element = try nextWithAnyNumbers() else { return nil }
    if hasUnusableNumber { try source.rejectUnusableNumbers(in: element) }
    return element
  }

  /// Like `next`, but leaves it to the caller to reject a number that we can't represent.
  mutating func nextWithAnyNumbers() throws(Diagnostic) -> EDN? {
    try skipTrivia(depth: 1)
    return cursor < end ? try parseElement(depth: 1) : nil
  }

  /// Parses every top-level element in the text.
  package static func read(_ text: String) throws(Diagnostic) -> [EDN] {
    var reader = EDNReader(text)
    var elements: [EDN] = []
    while let element = try reader.next() { elements.append(element) }
    return elements
  }

  func diagnostic(_ message: String, at offset: Int) -> Diagnostic { source.diagnostic(at: offset, message) }

  private static func isWhitespace(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: " "), UInt8(ascii: ","), 0x09...0x0D: true
    default: false
    }
  }

  private static func isDelimiter(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "("), UInt8(ascii: ")"), UInt8(ascii: "["), UInt8(ascii: "]"), UInt8(ascii: "{"),
      UInt8(ascii: "}"), UInt8(ascii: "\""), UInt8(ascii: ";"):
      true
    default: isWhitespace(byte)
    }
  }

  private func isUnusualSpace(at offset: Int) -> Bool {
    source.bytes[offset] >= 0x80 && source.isSpace(at: offset)
  }

  mutating func skipSpacesAndComments() {
    while cursor < end {
      let byte = source.bytes[cursor]
      if Self.isWhitespace(byte) || isJSON && byte == UInt8(ascii: ":") || isUnusualSpace(at: cursor) {
        if byte == UInt8(ascii: "\n") { line += 1 }
        cursor += 1
      } else if source.startsComment(at: cursor) {
        while cursor < end, source.bytes[cursor] != UInt8(ascii: "\n") { cursor += 1 }
      } else {
        return
      }
    }
  }

  /// Skips a bracket, and the spaces and comments after it. Returns false if something else comes next.
  mutating func take(_ bracket: Unicode.Scalar) -> Bool {
    guard cursor < end, source.bytes[cursor] == UInt8(ascii: bracket) else { return false }
    cursor += 1
    skipSpacesAndComments()
    return true
  }

  /// Skips whitespace, comments and discarded elements.
  private mutating func skipTrivia(depth: Int) throws(Diagnostic) {
    skipSpacesAndComments()
    while cursor + 1 < end, source.bytes[cursor] == UInt8(ascii: "#"),
      source.bytes[cursor + 1] == UInt8(ascii: "_")
    {
      let start = cursor
      cursor += 2
      _ = try parseElement(after: "#_", at: start, depth: depth)
      skipSpacesAndComments()
    }
  }

  /// Parses the element that must follow `#_` or a tag.
  private mutating func parseElement(
    after prefix: String, at start: Int, depth: Int
  ) throws(Diagnostic) -> EDN {
    guard depth < Self.maxDepth else { throw nestingError(at: start) }
    try skipTrivia(depth: depth + 1)
    guard cursor < end else {
      throw diagnostic("expected an element after \(quotedForMessage(prefix)), found the end", at: start)
    }
    return try parseElement(depth: depth + 1)
  }

  private func nestingError(at offset: Int) -> Diagnostic {
    diagnostic("elements nest more than \(Self.maxDepth) levels deep, which is the limit", at: offset)
  }

  private mutating func parseElement(depth: Int) throws(Diagnostic) -> EDN {
    guard depth <= Self.maxDepth else { throw nestingError(at: cursor) }
    let start = cursor
    let line = line
    return EDN(try parseForm(depth: depth), offset: start, line: line)
  }

  private mutating func parseForm(depth: Int) throws(Diagnostic) -> EDN.Form {
    let start = cursor
    switch source.bytes[cursor] {
    case UInt8(ascii: "("): return .list(try parseElements(open: "(", close: ")", depth: depth))
    case UInt8(ascii: "["): return .vector(try parseElements(open: "[", close: "]", depth: depth))
    case UInt8(ascii: "{"): return .map(try parseMapEntries(depth: depth))
    case UInt8(ascii: ")"), UInt8(ascii: "]"), UInt8(ascii: "}"):
      let found = quotedForMessage(source.text(cursor..<cursor + 1))
      throw diagnostic("expected an element, found \(found) with no opening bracket", at: cursor)
    case UInt8(ascii: "\""), UInt8(ascii: "'"),
      0xC2... where source.character(at: cursor).isQuote:
      let literal = try source.parseString(from: cursor, to: end)
      cursor = literal.end
      line += literal.newlineCount
      return .text(literal.text)
    case UInt8(ascii: "\\"):
      // Consume the character unconditionally, since it may itself be a delimiter.
      cursor = cursor + 1 < end ? cursor + 1 + source.scalarLength(at: cursor + 1) : end
      return .character(try source.parseCharacter(scanToken(from: start)))
    case UInt8(ascii: "#"): return try parseDispatch(depth: depth)
    default:
      let form = try source.parseAtom(scanToken(from: start))
      if case .tagged = form { hasUnusableNumber = true }
      return isJSON ? form.interpretedAsJSON : form
    }
  }

  /// Advances to the next delimiter, and returns the range of the token that began at `start`.
  private mutating func scanToken(from start: Int) -> Range<Int> {
    while cursor < end, !Self.isDelimiter(source.bytes[cursor]), !isUnusualSpace(at: cursor) { cursor += 1 }
    return start..<cursor
  }

  /// Parses a collection, from its opening bracket through its closing one.
  private mutating func parseElements(
    open: String, close: Character, depth: Int
  ) throws(Diagnostic) -> [EDN] {
    let start = cursor
    let firstLine = line
    var elements: [EDN] = []
    cursor += open.utf8.count
    while true {
      try skipTrivia(depth: depth)
      guard cursor < end else {
        throw diagnostic("expected \"\(close)\" for this \"\(open)\", found the end", at: start)
      }
      let byte = source.bytes[cursor]
      if byte == close.asciiValue {
        cursor += 1
        return elements
      }
      if [UInt8(ascii: ")"), UInt8(ascii: "]"), UInt8(ascii: "}")].contains(byte) {
        let found = quotedForMessage(source.text(cursor..<cursor + 1))
        throw diagnostic(
          "expected \"\(close)\" for the \"\(open)\" on line \(firstLine), found \(found)", at: cursor)
      }
      elements.append(try parseElement(depth: depth + 1))
    }
  }

  private mutating func parseMapEntries(depth: Int) throws(Diagnostic) -> [EDN.Entry] {
    let elements = try parseElements(open: "{", close: "}", depth: depth)
    guard elements.count.isMultiple(of: 2) else {
      let key = elements[elements.count - 1]
      throw diagnostic("every map key needs a value, but \(quote(key)) has none", at: key.offset)
    }
    let entries = stride(from: 0, to: elements.count, by: 2).map {
      EDN.Entry(elements[$0], elements[$0 + 1])
    }
    try rejectDuplicates(in: entries.map(\.key), message: "duplicate map key:")
    return entries
  }

  private func rejectDuplicates(in elements: [EDN], message: String) throws(Diagnostic) {
    var distinctElements = Set<EDN>()
    for element in elements where !distinctElements.insert(element).inserted {
      let first = elements.first { $0 == element }
      throw diagnostic(
        "\(message) \(quote(element)) already appears on line "
          + "\(first?.line ?? element.line)", at: element.offset)
    }
  }

  private func quote(_ element: EDN) -> String { quotedForMessage(element.description) }

  /// Parses an element that starts with `#`, which Clojure calls the dispatch character: a set, an infinity
  /// or a tagged element.
  private mutating func parseDispatch(depth: Int) throws(Diagnostic) -> EDN.Form {
    let start = cursor
    if cursor + 1 < end, source.bytes[cursor + 1] == UInt8(ascii: "{") {
      let elements = try parseElements(open: "#{", close: "}", depth: depth)
      try rejectDuplicates(in: elements, message: "duplicate set element:")
      return .set(elements)
    }
    cursor += 1
    let range = scanToken(from: start)
    if let infinity = try source.parseInfinity(range) { return .float(infinity) }
    let tag = try source.parseTag(range)
    return .tagged(tag, try parseElement(after: "#" + tag, at: start, depth: depth))
  }
}

extension EDN.Form {
  /// The form reinterpreted by JSON's rules. JSON has a single number type, so 1.0 is the same as 1.
  fileprivate var interpretedAsJSON: EDN.Form {
    switch self {
    case .symbol(let name) where name.spells("null") || name == "None": .null
    case .symbol(let name) where name.spells("true") || name.spells("false"): .bool(name.spells("true"))
    case .float(let value): Int(exactly: value).map(EDN.Form.int) ?? self
    default: self
    }
  }
}
