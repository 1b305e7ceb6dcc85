import Engine

/// The `name=value` fields in a line of a recording. A reader asks only for the ones that it knows, so a
/// later release can add more.
struct RecordingFields {
  private var tokens: [Token] = []
  /// The rest of the line, where a missing field is reported.
  private let rest: TokenReader

  /// Consumes all the fields that come next, which may be none.
  init(_ reader: inout TokenReader) {
    while let token = reader.peek, token.kind == .unquoted, token.text.dropFirst().contains("=") {
      tokens.append(token)
      _ = reader.take()
    }
    rest = reader
  }

  /// Consumes the rest of a line, which must have nothing but fields.
  @discardableResult
  init(ending reader: inout TokenReader) throws(Diagnostic) {
    self.init(&reader)
    try reader.expectEnd()
  }

  subscript(name: String) -> String? { token(name).map { String($0.text.dropFirst(name.count + 1)) } }

  /// Returns a required hash, such as `events=9f3c61d2a07be845`.
  func hash(_ name: String) throws(Diagnostic) -> UInt64 {
    guard let digits = self[name], digits.utf8.count == 16, digits.allSatisfy(\.isHexDigit),
      let bits = UInt64(digits, radix: 16)
    else { throw error(in: name, expected: "16 hex digits") }
    return bits
  }

  /// Returns nil if the field is absent.
  func positiveNumber(_ name: String) throws(Diagnostic) -> Int? {
    guard let digits = self[name] else { return nil }
    guard let number = Int(digits), number >= 1 else { throw error(in: name, expected: "a number from 1 up") }
    return number
  }

  func requiredDigest() throws(Diagnostic) -> RunDigest {
    if let digest = try RunDigest(in: self) { return digest }
    throw error(in: RunDigest.Kind.events.rawValue, expected: "16 hex digits")
  }

  private func token(_ name: String) -> Token? { tokens.first { $0.text.hasPrefix(name + "=") } }

  private func error(in name: String, expected value: String) -> Diagnostic {
    let expected = "\(name)= and \(value)"
    return token(name).map { rest.unexpected(expected, at: $0) } ?? rest.unexpected(expected)
  }
}
