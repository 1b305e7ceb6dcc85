extension JSON {
  /// Why a text isn't JSON.
  public struct SyntaxError: Error, Equatable, Sendable, CustomStringConvertible {
    /// Where the problem is, in bytes from 1.
    public let column: Int
    /// What should have been there, such as `a colon`.
    public let expected: String

    public var description: String { "expected \(expected) at column \(column)" }
  }

  /// The deepest nesting that parses. Everything that walks a value recurses, so this protects the stack.
  public static let maxDepth = 100

  /// Parses exactly one value, as defined by RFC 8259.
  ///
  /// The last of two equal keys wins, and half of a surrogate pair becomes U+FFFD.
  ///
  /// - Parameter keptLevels: How many levels of arrays and objects to fill in. Deeper ones are still
  ///   checked, but come back empty, which is much faster.
  public init(parsing text: some StringProtocol, keepingLevels keptLevels: Int = maxDepth) throws(SyntaxError)
  {
    var parser = JSONParser(bytes: Array(text.utf8), keptLevels: keptLevels)
    self = try parser.document()
  }
}

/// A recursive descent parser for untrusted text.
private struct JSONParser {
  let bytes: [UInt8]
  let keptLevels: Int
  var index = 0

  mutating func document() throws(JSON.SyntaxError) -> JSON {
    let result = try value(depth: 0)
    skipSpaces()
    guard next == nil else { throw expected("the end of the line") }
    return result
  }

  private mutating func value(depth: Int) throws(JSON.SyntaxError) -> JSON {
    skipSpaces()
    if next == "[" || next == "{", depth == JSON.maxDepth {
      throw expected("at most \(JSON.maxDepth) levels of nesting")
    }
    if take("{") { return try object(depth: depth + 1) }
    if take("[") { return try array(depth: depth + 1) }
    if take("\"") { return .string(try string()) }
    if next == "-" || isAtDigit { return try number(isKept: depth <= keptLevels) }
    if take(word: "true") { return .bool(true) }
    if take(word: "false") { return .bool(false) }
    if take(word: "null") { return .null }
    throw expected(next == "'" ? "double quotes instead of single quotes" : "a JSON value")
  }

  private mutating func object(depth: Int) throws(JSON.SyntaxError) -> JSON {
    var members: [String: JSON] = [:]
    skipSpaces()
    if take("}") { return .object(members) }
    repeat {
      skipSpaces()
      guard take("\"") else { throw expected("a key in double quotes") }
      let key = try string()
      skipSpaces()
      guard take(":") else { throw expected("a colon") }
      let member = try value(depth: depth)
      if depth <= keptLevels { members[key] = member }
      skipSpaces()
    } while take(",")
    guard take("}") else { throw expected("a comma or }") }
    return .object(members)
  }

  private mutating func array(depth: Int) throws(JSON.SyntaxError) -> JSON {
    var elements: [JSON] = []
    skipSpaces()
    if take("]") { return .array(elements) }
    repeat {
      let element = try value(depth: depth)
      if depth <= keptLevels { elements.append(element) }
      skipSpaces()
    } while take(",")
    guard take("]") else { throw expected("a comma or ]") }
    return .array(elements)
  }

  private mutating func number(isKept: Bool) throws(JSON.SyntaxError) -> JSON {
    let start = index
    _ = take("-")
    if !take("0") { try skipDigits() }
    if take(".") { try skipDigits() }
    if take("e") || take("E") {
      _ = take("+") || take("-")
      try skipDigits()
    }
    guard isKept else { return .null }
    let literal = String(decoding: bytes[start..<index], as: UTF8.self)
    return Int(literal).map(JSON.int) ?? .number(literal)
  }

  /// Reads the rest of a string, after its opening quote.
  private mutating func string() throws(JSON.SyntaxError) -> String {
    var content: [UInt8] = []
    while !take("\"") {
      guard let next else { throw expected("a closing quote") }
      guard next >= " " else { throw expected("an escape such as \\n instead of a control character") }
      if self.next == "\\" {
        content += try escape().utf8
      } else {
        content.append(bytes[index])
        index += 1
      }
    }
    return String(decoding: content, as: UTF8.self)
  }

  private static let escapes: [Unicode.Scalar: String] = [
    "\"": "\"", "\\": "\\", "/": "/", "b": "\u{8}", "f": "\u{C}", "n": "\n", "r": "\r", "t": "\t",
  ]

  /// Reads one escape, or a whole run of `\u` escapes so that surrogate pairs stay together.
  private mutating func escape() throws(JSON.SyntaxError) -> String {
    var units: [UInt16] = []
    while take(word: "\\u") {
      let digits = String(decoding: bytes[index...].prefix(4), as: UTF8.self)
      guard digits.count(where: \.isHexDigit) == 4, let unit = UInt16(digits, radix: 16) else {
        throw expected("four hexadecimal digits")
      }
      units.append(unit)
      index += 4
    }
    guard units.isEmpty else { return String(decoding: units, as: UTF16.self) }
    index += 1
    guard let next, let character = Self.escapes[next] else { throw expected("an escape such as \\n") }
    index += 1
    return character
  }

  /// The next byte, as a scalar so that it can be compared with literals.
  private var next: Unicode.Scalar? { index < bytes.count ? Unicode.Scalar(bytes[index]) : nil }

  private var isAtDigit: Bool {
    guard let next else { return false }
    return next >= "0" && next <= "9"
  }

  private mutating func take(_ scalar: Unicode.Scalar) -> Bool {
    guard next == scalar else { return false }
    index += 1
    return true
  }

  private mutating func take(word: String) -> Bool {
    guard bytes[index...].starts(with: word.utf8) else { return false }
    index += word.utf8.count
    return true
  }

  private mutating func skipDigits() throws(JSON.SyntaxError) {
    guard isAtDigit else { throw expected("a digit") }
    while isAtDigit { index += 1 }
  }

  private mutating func skipSpaces() {
    while let next, next == " " || next == "\t" || next == "\r" || next == "\n" { index += 1 }
  }

  private func expected(_ what: String) -> JSON.SyntaxError {
    JSON.SyntaxError(column: index + 1, expected: what)
  }
}
