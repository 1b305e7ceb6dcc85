import Engine

/// Parses the EDN elements that consist of a single token. Throughout, `token` is the token's byte range.
extension SourceText {
  private func isDigit(_ offset: Int, in token: Range<Int>) -> Bool {
    token.contains(offset) && bytes[offset].isASCIIDigit
  }

  private func quote(_ token: Range<Int>) -> String { quotedForMessage(text(token)) }

  /// Parses `nil`, `true`, `false`, a number, a keyword or a symbol.
  func parseAtom(_ token: Range<Int>) throws(Diagnostic) -> EDN.Form {
    let first = bytes[token.lowerBound]
    let isSigned = first == UInt8(ascii: "-") || first == UInt8(ascii: "+")
    if isDigit(isSigned ? token.lowerBound + 1 : token.lowerBound, in: token) {
      return try parseNumber(token)
    }
    if first >= 0x80, character(at: token.lowerBound).isDash {
      let digits = token.lowerBound + scalarLength(at: token.lowerBound)..<token.upperBound
      if let number = Int("-" + text(digits)) { return .int(number) }
    }
    if first == UInt8(ascii: ":") {
      let name = token.lowerBound + 1..<token.upperBound
      guard isName(name) else {
        throw diagnostic(at: token.lowerBound, "\(quote(token)) isn't a valid keyword")
      }
      return .keyword(text(name))
    }
    switch text(token) {
    case "nil": return .null
    case "true": return .bool(true)
    case "false": return .bool(false)
    case let name:
      guard isName(token), isSymbolStart(token) else {
        throw diagnostic(
          at: token.lowerBound,
          "expected an element such as nil, 12, :ok, \"text\" or [1 2], found \(quotedForMessage(name))")
      }
      return .symbol(name)
    }
  }

  /// Whether the token is a valid name for a symbol or keyword. A single slash may separate the namespace
  /// from the name, and a slash on its own is valid too.
  private func isName(_ token: Range<Int>) -> Bool {
    guard let first = token.first, let last = token.last else { return false }
    var slashCount = 0
    for offset in token {
      switch bytes[offset] {
      // Digits, ASCII letters, and anything outside ASCII.
      case 0x30...0x39, 0x41...0x5A, 0x61...0x7A, 0x80...: break
      case UInt8(ascii: "/"):
        slashCount += 1
        guard slashCount == 1, offset > first, offset < last else { return token.count == 1 }
      case let byte:
        guard ".*+!-_?$%&=<>|:#'".utf8.contains(byte) else { return false }
      }
    }
    return bytes[first] != UInt8(ascii: ":") && bytes[first] != UInt8(ascii: "'")
  }

  private func isSymbolStart(_ token: Range<Int>) -> Bool {
    bytes[token.lowerBound] != UInt8(ascii: "#")
      && !(bytes[token.lowerBound] == UInt8(ascii: ".") && isDigit(token.lowerBound + 1, in: token))
  }

  /// Returns the offset just past the run of digits that starts at `offset`.
  private func endOfDigits(from offset: Int, in token: Range<Int>) -> Int {
    var offset = offset
    while isDigit(offset, in: token) { offset += 1 }
    return offset
  }

  /// Whether `offset` is inside the token and the byte there is one of `characters`.
  private func matches(anyOf characters: String, at offset: Int, in token: Range<Int>) -> Bool {
    token.contains(offset) && characters.utf8.contains(bytes[offset])
  }

  /// Parses an integer (`12`, `-3`, `7N`, `0x1F`) or a float (`1.5`, `2e9`, `0.1M`).
  private func parseNumber(_ token: Range<Int>) throws(Diagnostic) -> EDN.Form {
    let start =
      matches(anyOf: "+-", at: token.lowerBound, in: token) ? token.lowerBound + 1 : token.lowerBound
    let integerEnd = endOfDigits(from: start, in: token)
    if integerEnd == start + 1, bytes[start] == UInt8(ascii: "0"),
      matches(anyOf: "xX", at: integerEnd, in: token)
    {
      return try parseInteger(token, digits: integerEnd + 1..<token.upperBound, radix: 16)
    }
    guard integerEnd == start + 1 || bytes[start] != UInt8(ascii: "0") else {
      throw diagnostic(at: token.lowerBound, "\(quote(token)) isn't a valid number: it has a leading zero")
    }
    if integerEnd == token.upperBound {
      return try parseInteger(token, digits: start..<integerEnd, radix: 10)
    }
    if integerEnd + 1 == token.upperBound, matches(anyOf: "N", at: integerEnd, in: token) {
      return try parseInteger(token, digits: start..<integerEnd, radix: 10)
    }
    if matches(anyOf: "/", at: integerEnd, in: token) {
      return .unusableNumber(text(token))
    }
    return .float(try parseFloat(token, integerEnd: integerEnd))
  }

  private func parseInteger(
    _ token: Range<Int>, digits: Range<Int>, radix: Int
  ) throws(Diagnostic) -> EDN.Form {
    let sign = bytes[token.lowerBound] == UInt8(ascii: "-") ? "-" : ""
    if let value = Int(sign + text(digits), radix: radix),
      !matches(anyOf: "+-", at: digits.lowerBound, in: token)
    {
      return .int(value)
    }
    let hasOnlyDigits =
      !digits.isEmpty && digits.allSatisfy { Character(Unicode.Scalar(bytes[$0])).isHexDigit }
    guard hasOnlyDigits else { throw diagnostic(at: token.lowerBound, invalidNumberMessage(token)) }
    return .unusableNumber(text(token))
  }

  /// Throws for the first `unusableNumber` anywhere in an element.
  func rejectUnusableNumbers(in element: EDN) throws(Diagnostic) {
    switch element.form {
    case .tagged("", let number):
      let found = quotedForMessage(number.description)
      throw diagnostic(
        at: element.offset,
        number.description.contains("/")
          ? "\(found) is a ratio, which isn't supported; use a decimal"
          : "the integer \(found) doesn't fit in 64 bits")
    case .tagged(_, let inner): try rejectUnusableNumbers(in: inner)
    case .list(let items), .vector(let items), .set(let items):
      for item in items { try rejectUnusableNumbers(in: item) }
    case .map(let entries):
      for item in entries.flatMap({ [$0.key, $0.value] }) { try rejectUnusableNumbers(in: item) }
    default: break
    }
  }

  private func invalidNumberMessage(_ token: Range<Int>) -> String {
    "expected a number such as 12, -3, 7N or 1.5, found \(quote(token))"
  }

  /// Parses a float whose integer part ends at `integerEnd`.
  private func parseFloat(_ token: Range<Int>, integerEnd: Int) throws(Diagnostic) -> Double {
    var offset = integerEnd
    if matches(anyOf: ".", at: offset, in: token) {
      let fractionEnd = endOfDigits(from: offset + 1, in: token)
      guard fractionEnd > offset + 1 else {
        throw diagnostic(at: token.lowerBound, invalidNumberMessage(token))
      }
      offset = fractionEnd
    }
    if matches(anyOf: "eE", at: offset, in: token) {
      let exponentStart = matches(anyOf: "+-", at: offset + 1, in: token) ? offset + 2 : offset + 1
      let exponentEnd = endOfDigits(from: exponentStart, in: token)
      guard exponentEnd > exponentStart else {
        throw diagnostic(at: token.lowerBound, invalidNumberMessage(token))
      }
      offset = exponentEnd
    }
    let end = matches(anyOf: "M", at: offset, in: token) ? offset + 1 : offset
    guard end == token.upperBound, let value = Double(text(token.lowerBound..<offset)) else {
      throw diagnostic(at: token.lowerBound, invalidNumberMessage(token))
    }
    guard value.isFinite else {
      throw diagnostic(at: token.lowerBound, "the number \(quote(token)) exceeds the maximum, 1.8e308")
    }
    return value
  }

  /// Parses `##Inf` or `##-Inf`. Returns nil if the token doesn't start with `##`.
  func parseInfinity(_ token: Range<Int>) throws(Diagnostic) -> Double? {
    guard matches(anyOf: "#", at: token.lowerBound + 1, in: token) else { return nil }
    switch text(token) {
    case "##Inf": return .infinity
    case "##-Inf": return -.infinity
    case "##NaN":
      throw diagnostic(at: token.lowerBound, "\"##NaN\" isn't supported, because it never equals any value")
    case let other:
      throw diagnostic(at: token.lowerBound, "expected ##Inf or ##-Inf, found \(quotedForMessage(other))")
    }
  }

  /// Parses the tag that follows `#`, such as `inst` or `jepsen.history.Op`.
  func parseTag(_ token: Range<Int>) throws(Diagnostic) -> String {
    let name = token.lowerBound + 1..<token.upperBound
    guard isName(name), let first = text(name).first, first.isLetter else {
      throw diagnostic(
        at: token.lowerBound, "expected {, _ or a tag such as inst after \"#\", found \(quote(name))")
    }
    return text(name)
  }

  /// Parses a character, such as `\a`, `\newline` or `\u0041`.
  func parseCharacter(_ token: Range<Int>) throws(Diagnostic) -> Unicode.Scalar {
    let name = text(token.lowerBound + 1..<token.upperBound)
    if let scalar = name.unicodeScalars.first, name.unicodeScalars.count == 1 { return scalar }
    if let match = EDN.namedCharacters.first(where: { $0.name == name }) { return match.scalar }
    if name.first == "u", name.utf8.count == 5,
      let codeUnit = parseCodeUnit(at: token.lowerBound + 2, to: token.upperBound),
      let scalar = Unicode.Scalar(codeUnit)
    {
      return scalar
    }
    throw diagnostic(
      at: token.lowerBound,
      "expected a character such as \\a, \\newline or \\u0041, found \(quote(token))"
        + didYouMean(name, among: EDN.namedCharacters.map(\.name)))
  }

  /// Parses four hexadecimal digits as a UTF-16 code unit. Returns nil if a digit is missing or invalid.
  private func parseCodeUnit(at offset: Int, to end: Int) -> UInt16? {
    guard offset + 4 <= end, !"+-".utf8.contains(bytes[offset]) else { return nil }
    return Int(text(offset..<offset + 4), radix: 16).map { UInt16($0) }
  }

  /// Parses a string literal whose opening quote is at `start`.
  ///
  /// - Returns: The unescaped text, the offset just past the closing quote, and the number of newlines inside
  ///   the literal.
  func parseString(
    from start: Int, to end: Int
  ) throws(Diagnostic) -> (text: String, end: Int, newlineCount: Int) {
    var contents: [UInt8] = []
    var offset = start + scalarLength(at: start)
    var newlineCount = 0
    let isStandard = bytes[start] == UInt8(ascii: "\"")
    while offset < end {
      if isStandard
        ? bytes[offset] == UInt8(ascii: "\"") : closesTypedString(from: start, at: offset, before: end)
      {
        return (String(decoding: contents, as: UTF8.self), offset + scalarLength(at: offset), newlineCount)
      }
      switch bytes[offset] {
      case UInt8(ascii: "\\"):
        let (scalar, next) = try parseEscape(at: offset, to: end)
        contents += Array(String(scalar).utf8)
        offset = next
      case let byte:
        if byte == UInt8(ascii: "\n") { newlineCount += 1 }
        contents.append(byte)
        offset += 1
      }
    }
    throw diagnostic(at: start, "expected \" to close this string, found the end")
  }

  /// Whether a string in single or curly quotes ends here. An apostrophe within a word doesn't end it.
  private func closesTypedString(from start: Int, at offset: Int, before end: Int) -> Bool {
    func isSingle(at position: Int) -> Bool { "'‘’‚‛".contains(character(at: position)) }
    guard character(at: offset).isQuote, isSingle(at: offset) == isSingle(at: start) else { return false }
    let next = offset + scalarLength(at: offset)
    return next >= end || isSpace(at: next) || ",:)]}".utf8.contains(bytes[next])
  }

  /// Parses the escape sequence at `offset`, returning its character and the offset just past it.
  private func parseEscape(at offset: Int, to end: Int) throws(Diagnostic) -> (Unicode.Scalar, next: Int) {
    guard offset + 1 < end else {
      throw diagnostic(at: offset, "expected a character after the backslash, found the end")
    }
    switch bytes[offset + 1] {
    case UInt8(ascii: "n"): return ("\n", offset + 2)
    case UInt8(ascii: "t"): return ("\t", offset + 2)
    case UInt8(ascii: "r"): return ("\r", offset + 2)
    case UInt8(ascii: "b"): return ("\u{8}", offset + 2)
    case UInt8(ascii: "f"): return ("\u{C}", offset + 2)
    case UInt8(ascii: "\""): return ("\"", offset + 2)
    case UInt8(ascii: "\\"): return ("\\", offset + 2)
    // This escape exists only in JSON.
    case UInt8(ascii: "/"): return ("/", offset + 2)
    case UInt8(ascii: "u"): return try parseUnicodeEscape(at: offset, to: end)
    default:
      let found = text(offset..<min(end, offset + 1 + scalarLength(at: offset + 1)))
      throw diagnostic(
        at: offset,
        "expected one of \\n \\t \\r \\b \\f \\\" \\\\ \\u0041 in a string, found \(quotedForMessage(found))")
    }
  }

  /// Parses an escape such as `\u0041`, or a surrogate pair of them for a character beyond U+FFFF.
  private func parseUnicodeEscape(
    at offset: Int, to end: Int
  ) throws(Diagnostic) -> (Unicode.Scalar, next: Int) {
    guard let codeUnit = parseCodeUnit(at: offset + 2, to: end) else {
      let found = text(offset..<min(end, offset + 6))
      throw diagnostic(
        at: offset, "expected four hexadecimal digits after \\u, found \(quotedForMessage(found))")
    }
    if let scalar = Unicode.Scalar(codeUnit) { return (scalar, offset + 6) }
    if UTF16.isLeadSurrogate(codeUnit), offset + 12 <= end, text(offset + 6..<offset + 8) == "\\u",
      let trailSurrogate = parseCodeUnit(at: offset + 8, to: end), UTF16.isTrailSurrogate(trailSurrogate),
      let scalar = Unicode.Scalar(0x10000 + UInt32(codeUnit & 0x3FF) << 10 + UInt32(trailSurrogate & 0x3FF))
    {
      return (scalar, offset + 12)
    }
    throw diagnostic(
      at: offset,
      "\(quotedForMessage(text(offset..<offset + 6))) is an unpaired surrogate")
  }
}

extension EDN.Form {
  /// A ratio, or an integer of more than 64 bits, which is an error only in a field that we read. No file can
  /// have an empty tag.
  fileprivate static func unusableNumber(_ text: String) -> EDN.Form {
    .tagged("", EDN(.symbol(text), offset: 0, line: 0))
  }
}
