import Checkers
import Engine

/// A linear-time parser that reads EDN one top-level element at a time.
///
/// Duplicate map keys and set elements are errors. `#_` discards the next element, `;` starts a comment, and
/// commas count as whitespace.
///
/// It can also parse JSON, which needs only three changes: `null` means nil, colons count as whitespace, and
/// 1.0 is the integer 1.
package struct EDNReader {
  /// The maximum nesting depth of collections, tags and discarded elements.
  package static let deepest = 64

  let source: SourceText
  private let end: Int
  /// The offset of the next byte to read.
  private var at: Int
  private var line: Int
  private let isJSON: Bool

  /// The byte range that hasn't been parsed yet.
  var rest: Range<Int> { at..<end }

  package init(_ text: String) { self.init(SourceText(text)) }

  /// Creates a reader for a byte range of the source. `line` is the line number at the start of that range.
  init(_ source: SourceText, in range: Range<Int>? = nil, line: Int = 1, isJSON: Bool = false) {
    let range = range ?? 0..<source.bytes.count
    self.source = source
    at = range.lowerBound
    end = range.upperBound
    self.line = line
    self.isJSON = isJSON
  }

  /// Parses the next element, or returns nil at the end of the input.
  ///
  /// - Throws: A `Diagnostic` with the line and column of a syntax error. Don't use the reader afterward.
  package mutating func next() throws(Diagnostic) -> EDN? {
    try skipBlanks(depth: 1)
    return at < end ? try element(depth: 1) : nil
  }

  /// Parses every top-level element in the text.
  package static func read(_ text: String) throws(Diagnostic) -> [EDN] {
    var reader = EDNReader(text)
    var elements: [EDN] = []
    while let element = try reader.next() { elements.append(element) }
    return elements
  }

  func problem(_ message: String, at offset: Int) -> Diagnostic { source.diagnostic(at: offset, message) }

  private static func isBlank(_ byte: UInt8) -> Bool {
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
    default: isBlank(byte)
    }
  }

  /// Skips whitespace, comments and discarded elements.
  private mutating func skipBlanks(depth: Int) throws(Diagnostic) {
    while at < end {
      let byte = source.bytes[at]
      if byte == UInt8(ascii: ";") {
        while at < end, source.bytes[at] != UInt8(ascii: "\n") { at += 1 }
      } else if Self.isBlank(byte) || isJSON && byte == UInt8(ascii: ":") {
        if byte == UInt8(ascii: "\n") { line += 1 }
        at += 1
      } else if byte == UInt8(ascii: "#"), at + 1 < end, source.bytes[at + 1] == UInt8(ascii: "_") {
        let start = at
        at += 2
        _ = try follower(of: "#_", at: start, depth: depth)
      } else {
        return
      }
    }
  }

  /// Parses the element that must follow `#_` or a tag.
  private mutating func follower(
    of prefix: String, at start: Int, depth: Int
  ) throws(Diagnostic) -> EDN {
    guard depth < Self.deepest else { throw tooDeep(start) }
    try skipBlanks(depth: depth + 1)
    guard at < end else {
      throw problem("expected an element after \(quotedForMessage(prefix)), found the end", at: start)
    }
    return try element(depth: depth + 1)
  }

  private func tooDeep(_ offset: Int) -> Diagnostic {
    problem("elements nest more than \(Self.deepest) levels deep, which is the limit", at: offset)
  }

  private mutating func element(depth: Int) throws(Diagnostic) -> EDN {
    guard depth <= Self.deepest else { throw tooDeep(at) }
    let start = at
    let line = line
    return EDN(try form(depth: depth), offset: start, line: line)
  }

  private mutating func form(depth: Int) throws(Diagnostic) -> EDN.Form {
    let start = at
    switch source.bytes[at] {
    case UInt8(ascii: "("): return .list(try elements(behind: "(", until: ")", depth: depth))
    case UInt8(ascii: "["): return .vector(try elements(behind: "[", until: "]", depth: depth))
    case UInt8(ascii: "{"): return .map(try entries(depth: depth))
    case UInt8(ascii: ")"), UInt8(ascii: "]"), UInt8(ascii: "}"):
      let found = quotedForMessage(source.text(at..<at + 1))
      throw problem("expected an element, found \(found) with no opening bracket", at: at)
    case UInt8(ascii: "\""):
      let literal = try source.quoted(from: at, to: end)
      at = literal.end
      line += literal.newlineCount
      return .text(literal.text)
    case UInt8(ascii: "\\"):
      // Consume the character unconditionally, since it may itself be a delimiter.
      at = at + 1 < end ? at + 1 + source.width(at: at + 1) : end
      return .character(try source.character(token(from: start)))
    case UInt8(ascii: "#"): return try dispatch(depth: depth)
    default:
      let form = try source.atom(token(from: start))
      return isJSON ? form.ofJSON : form
    }
  }

  /// Advances to the next delimiter, and returns the range of the token that began at `start`.
  private mutating func token(from start: Int) -> Range<Int> {
    while at < end, !Self.isDelimiter(source.bytes[at]) { at += 1 }
    return start..<at
  }

  /// Parses a collection, from its opening bracket through its closing one.
  private mutating func elements(
    behind open: String, until close: Character, depth: Int
  ) throws(Diagnostic) -> [EDN] {
    let start = at
    let firstLine = line
    var elements: [EDN] = []
    at += open.utf8.count
    while true {
      try skipBlanks(depth: depth)
      guard at < end else {
        throw problem("expected \"\(close)\" for this \"\(open)\", found the end", at: start)
      }
      let byte = source.bytes[at]
      if byte == close.asciiValue {
        at += 1
        return elements
      }
      if [UInt8(ascii: ")"), UInt8(ascii: "]"), UInt8(ascii: "}")].contains(byte) {
        let found = quotedForMessage(source.text(at..<at + 1))
        throw problem(
          "expected \"\(close)\" for the \"\(open)\" on line \(firstLine), found \(found)", at: at)
      }
      elements.append(try element(depth: depth + 1))
    }
  }

  private mutating func entries(depth: Int) throws(Diagnostic) -> [EDN.Entry] {
    let elements = try elements(behind: "{", until: "}", depth: depth)
    guard elements.count.isMultiple(of: 2) else {
      let key = elements[elements.count - 1]
      throw problem("every map key needs a value, but \(shown(key)) has none", at: key.offset)
    }
    let entries = stride(from: 0, to: elements.count, by: 2).map {
      EDN.Entry(elements[$0], elements[$0 + 1])
    }
    try refuseTwice(entries.map(\.key), "duplicate map key:")
    return entries
  }

  private func refuseTwice(_ elements: [EDN], _ message: String) throws(Diagnostic) {
    var distinctElements = Interner<EDN>()
    for element in elements where !distinctElements.insert(element) {
      let first = elements.first { $0 == element }
      throw problem(
        "\(message) \(shown(element)) already appears on line "
          + "\(first?.line ?? element.line)", at: element.offset)
    }
  }

  private func shown(_ element: EDN) -> String { quotedForMessage(element.description) }

  /// Parses an element that starts with `#`: a set, an infinity or a tagged element.
  private mutating func dispatch(depth: Int) throws(Diagnostic) -> EDN.Form {
    let start = at
    if at + 1 < end, source.bytes[at + 1] == UInt8(ascii: "{") {
      let elements = try elements(behind: "#{", until: "}", depth: depth)
      try refuseTwice(elements, "duplicate set element:")
      return .set(elements)
    }
    at += 1
    let range = token(from: start)
    if let infinity = try source.symbolicNumber(range) { return .float(infinity) }
    let tag = try source.tag(range)
    return .tagged(tag, try follower(of: "#" + tag, at: start, depth: depth))
  }
}

extension EDN.Form {
  /// The form reinterpreted by JSON's rules. JSON has a single number type, so 1.0 is the same as 1.
  fileprivate var ofJSON: EDN.Form {
    switch self {
    case .symbol("null"): .nothing
    case .float(let value): Int(exactly: value).map(EDN.Form.int) ?? self
    default: self
    }
  }
}
