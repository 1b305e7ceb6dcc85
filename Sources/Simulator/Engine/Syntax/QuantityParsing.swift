/// The ways in which parsing a number and its unit can fail.
enum QuantityError: Error { case malformed, tooLarge, tooPrecise, dividesByZero }

/// An unsigned number as written in a command, such as `3`, `0.5` or `1/3`, followed by an optional unit.
struct NumberLiteral {
  enum Form { case integer, decimal, ratio }

  /// The maximum length of a number, in characters.
  static let maxLength = 48

  /// The largest accepted integer. It's small enough for a `Double` to represent exactly.
  static let maxInteger: UInt64 = 1_000_000_000_000_000

  let form: Form

  /// The text of the number, without its unit.
  let digits: Substring

  let unit: Substring
  private let integerPart: UInt64

  /// The digits after the decimal point, without trailing zeros. Only meaningful for a decimal.
  private let decimalDigits: Substring

  /// The denominator of a fraction, or 1 for the other forms.
  private let divisor: UInt64

  init(_ text: some StringProtocol) throws(QuantityError) {
    let text = Substring(text)
    let leadingDigits = text.prefix(while: NumberLiteral.isDigit)
    guard !leadingDigits.isEmpty else { throw .malformed }
    var rest = text[leadingDigits.endIndex...]
    var trailingDigits = rest.prefix(0)
    var form = Form.integer
    if let separator = rest.first, separator == "." || separator == "/" {
      form = separator == "." ? .decimal : .ratio
      trailingDigits = rest.dropFirst().prefix(while: NumberLiteral.isDigit)
      guard !trailingDigits.isEmpty else { throw .malformed }
      rest = rest[trailingDigits.endIndex...]
    }
    self.form = form
    unit = rest
    digits = text[..<rest.startIndex]
    guard digits.utf8.count <= NumberLiteral.maxLength else {
      throw form == .decimal && leadingDigits.utf8.count <= 16 ? .tooPrecise : .tooLarge
    }
    integerPart = try NumberLiteral.integer(leadingDigits)
    divisor = form == .ratio ? try NumberLiteral.integer(trailingDigits) : 1
    guard divisor != 0 else { throw .dividesByZero }
    while form == .decimal, trailingDigits.last == "0" { trailingDigits.removeLast() }
    decimalDigits = trailingDigits
  }

  private static func isDigit(_ character: Character) -> Bool {
    guard let byte = character.asciiValue else { return false }
    return (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte)
  }

  private static func integer(_ digits: Substring) throws(QuantityError) -> UInt64 {
    guard let value = UInt64(digits), value <= maxInteger else { throw .tooLarge }
    return value
  }

  /// Returns the exact product of the number and `factor`.
  ///
  /// - Throws: `tooPrecise` if the product isn't an integer, or `tooLarge` if it exceeds `limit`.
  func scaled(by factor: UInt64, limit: UInt64) throws(QuantityError) -> UInt64 {
    let (product, productOverflows) = integerPart.multipliedReportingOverflow(by: factor)
    var total = product
    if form == .ratio {
      let numerator = integerPart.multipliedFullWidth(by: factor)
      guard numerator.high < divisor else { throw .tooLarge }
      let (quotient, remainder) = divisor.dividingFullWidth(numerator)
      guard remainder == 0 else { throw .tooPrecise }
      total = quotient
    } else {
      guard !productOverflows else { throw .tooLarge }
      let (sum, sumOverflows) = total.addingReportingOverflow(try scaledDecimals(by: factor))
      guard !sumOverflows else { throw .tooLarge }
      total = sum
    }
    guard total <= limit else { throw .tooLarge }
    return total
  }

  /// Returns the exact product of `factor` and the part after the decimal point.
  private func scaledDecimals(by factor: UInt64) throws(QuantityError) -> UInt64 {
    guard form == .decimal, !decimalDigits.isEmpty else { return 0 }
    guard decimalDigits.utf8.count <= 18, let value = UInt64(decimalDigits) else { throw .tooPrecise }
    var power: UInt64 = 1
    for _ in 0..<decimalDigits.utf8.count { power *= 10 }
    let (quotient, remainder) = power.dividingFullWidth(value.multipliedFullWidth(by: factor))
    guard remainder == 0 else { throw .tooPrecise }
    return quotient
  }

  /// The value if it's written as an integer, or nil for a decimal or fraction.
  var integer: Int? { form == .integer ? Int(integerPart) : nil }

  /// The nearest `Double`.
  var double: Double {
    form == .ratio ? Double(integerPart) / Double(divisor) : Double(digits) ?? Double(integerPart)
  }
}

extension Duration {
  /// The longest duration that the parser accepts: 1,000 days.
  public static let maxParsable = Duration.microseconds(1_000 * 86_400_000_000)
}

extension TokenReader {
  /// Parses a duration such as `250ms`. It must be a whole number of microseconds, up to 1,000 days.
  public mutating func time(_ expected: String = "a time such as 250ms") throws(Diagnostic) -> Duration {
    joinUnit()
    let token = try unquotedToken(expected)
    return try time(token.text[...], of: token, expected)
  }

  /// Parses a duration from `text`, which is part of `token`.
  func time(_ text: Substring, of token: Token, _ expected: String) throws(Diagnostic) -> Duration {
    let bounds = "times have 1us resolution and go up to 1000d"
    do throws(QuantityError) {
      let length = isStored ? try microseconds(inCanonical: text) : try microseconds(inTyped: text)
      if let length { return .microseconds(Int64(length)) }
    } catch {
      throw quantityDiagnostic(error, of: token, expected, bounds: bounds)
    }
    let found = quotedForMessage(token.text)
    let rule: String =
      switch text.drop(while: { $0 != "," }).dropFirst().first?.isNumber {
      case true?: "a number has no commas, so write it as in 1.5s or 1500ms"
      case false?: "put a space after the time, in place of the comma"
      case nil: "the unit must be us, ms, s, m, h or d"
      }
    throw diagnostic("expected \(expected), found \(found); \(rule)", at: token)
  }

  /// Parses a percentage and returns it in parts per million, so `0.5%` is 5,000. It must be between 0% and
  /// 100%, with at most four decimal places.
  public mutating func percent() throws(Diagnostic) -> Int {
    joinUnit()
    let token = try unquotedToken("a percentage such as 5%")
    return try percent(of: token)
  }

  func percent(of token: Token) throws(Diagnostic) -> Int {
    let expected = "a percentage such as 5%"
    do throws(QuantityError) {
      let number = try NumberLiteral(token.text)
      guard number.unit == "%" else { throw QuantityError.malformed }
      return Int(try number.scaled(by: 10_000, limit: 1_000_000))
    } catch {
      throw quantityDiagnostic(error, of: token, expected, bounds: "use 0% to 100%, with up to four decimals")
    }
  }

  /// Parses a number such as `0.5` and returns it in millionths.
  ///
  /// - Parameters:
  ///   - expected: What to call the number in error messages.
  ///   - range: The allowed values, in millionths.
  mutating func millionths(_ expected: String, in range: ClosedRange<Int>) throws(Diagnostic) -> Int {
    let bounds = "from \(decimalText(ppm: range.lowerBound)) to \(decimalText(ppm: range.upperBound))"
    let token = try unquotedToken("\(expected) \(bounds)")
    do throws(QuantityError) {
      let number = try NumberLiteral(token.text)
      guard number.unit.isEmpty else { throw QuantityError.malformed }
      let value = Int(try number.scaled(by: 1_000_000, limit: UInt64(range.upperBound)))
      guard value >= range.lowerBound else { throw QuantityError.malformed }
      return value
    } catch {
      let rule = "it must be \(bounds), with up to six decimals"
      throw quantityDiagnostic(error, of: token, "\(expected) \(bounds)", bounds: rule)
    }
  }

  /// Parses a nonnegative integer.
  ///
  /// - Parameters:
  ///   - expected: What to call the number in error messages, such as `a number of tries`.
  ///   - range: The allowed values.
  public mutating func integer(_ expected: String, in range: ClosedRange<Int>) throws(Diagnostic) -> Int {
    let expectedWithRange = "\(expected) from \(range.lowerBound) to \(range.upperBound)"
    let token = try unquotedToken(expectedWithRange)
    return try integer(token.text[...], of: token, expectedWithRange, in: range)
  }

  func integer(
    _ text: Substring, of token: Token, _ expected: String, in range: ClosedRange<Int>
  ) throws(Diagnostic) -> Int {
    guard let number = try? NumberLiteral(text), number.unit.isEmpty, let value = number.integer,
      range.contains(value)
    else { throw unexpected(expected, at: token) }
    return value
  }

  /// Returns the diagnostic for a number that failed to parse.
  ///
  /// `expected` names what the parser wanted, and `bounds` explains the allowed range and precision.
  func quantityDiagnostic(
    _ error: QuantityError, of token: Token, _ expected: String, bounds: String
  ) -> Diagnostic {
    switch error {
    case .malformed: unexpected(expected, at: token)
    case .tooLarge: diagnostic("\(quotedForMessage(token.text)) is too large; \(bounds)", at: token)
    case .tooPrecise: diagnostic("\(quotedForMessage(token.text)) is too precise; \(bounds)", at: token)
    case .dividesByZero: diagnostic("\(quotedForMessage(token.text)) divides by 0", at: token)
    }
  }
}
