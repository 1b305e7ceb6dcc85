import Engine

/// A token in a condition.
package enum ConditionToken: Equatable, Sendable {
  case name(String)
  case value(Value)
  case symbol(String)
  /// `->`, which ends the condition.
  case arrow
  case end

  /// A description of the token for error messages.
  var diagnosticName: String {
    switch self {
    case .name(let name): quotedForMessage(name)
    case .value(.text(let text)): "the text \(quotedForMessage(text))"
    case .value(let value): quotedForMessage(value.description)
    case .symbol(let symbol): quotedForMessage(symbol)
    case .arrow: "\"->\""
    case .end: "the end"
    }
  }
}

/// Splits one line of a condition into tokens.
package struct ConditionLexer {
  package let characters: [Character]
  let start: SourceLocation
  /// The index of the next unread character.
  package private(set) var offset = 0

  package init(_ text: some StringProtocol, at start: SourceLocation) {
    characters = Array(plainSpelling(of: String(text), as: .expression))
    self.start = start
  }

  func location(at offset: Int) -> SourceLocation { SourceLocation(start.line, start.column + offset) }

  package func error(_ offset: Int, _ message: String) -> Diagnostic {
    Diagnostic(line: start.line, column: start.column + offset, message)
  }

  private static let twoCharacterSymbols = ["==", "!=", "<=", ">=", "->"]

  private static let oneCharacterSymbols: [Character] = [
    "(", ")", "[", "]", ",", ".", "<", ">", "+", "-", "*", "/", "%",
  ]

  /// Returns the next token and the zero-based character offset where it starts.
  package mutating func next() throws(Diagnostic) -> (token: ConditionToken, offset: Int) {
    while offset < characters.count, characters[offset] == " " || characters[offset] == "\t" { offset += 1 }
    let tokenStart = offset
    guard offset < characters.count, characters[offset] != "#" else { return (.end, tokenStart) }
    let character = characters[offset]
    if character.isIdentifierStart {
      while offset < characters.count, characters[offset].isIdentifierBody { offset += 1 }
      return (.name(String(characters[tokenStart..<offset])), tokenStart)
    }
    if character.isDigit { return (.value(try scanNumber()), tokenStart) }
    if character == "\"" { return (.value(.text(try scanString())), tokenStart) }
    if offset + 1 < characters.count {
      let pair = String(characters[offset...(offset + 1)])
      if Self.twoCharacterSymbols.contains(pair) {
        offset += 2
        return (pair == "->" ? .arrow : .symbol(pair), tokenStart)
      }
    }
    guard Self.oneCharacterSymbols.contains(character) else {
      let corrections: [Character: String] = ["=": "==", "!": "not", "&": "and", "|": "or"]
      let hint = corrections[character].map { "; did you mean \"\($0)\"?" } ?? ""
      throw error(tokenStart, "\(quotedForMessage(String(character))) is not valid in a condition\(hint)")
    }
    offset += 1
    return (.symbol(String(character)), tokenStart)
  }

  private mutating func scanString() throws(Diagnostic) -> String {
    let tokenStart = offset
    var contents = ""
    offset += 1
    while offset < characters.count {
      let character = characters[offset]
      offset += 1
      if character == "\"" { return contents }
      guard character == "\\" else {
        contents.append(character)
        continue
      }
      guard offset < characters.count, characters[offset] == "\"" || characters[offset] == "\\" else {
        throw error(offset - 1, "a \"\\\" in a string can only escape \" or \\")
      }
      contents.append(characters[offset])
      offset += 1
    }
    throw error(tokenStart, "this string has no closing \"")
  }

  private mutating func scanDigits() -> String {
    let tokenStart = offset
    while offset < characters.count, characters[offset].isDigit { offset += 1 }
    return String(characters[tokenStart..<offset])
  }

  /// Reads a time in a spelling that a command would take, such as `2 seconds` or `00:03.000`. Returns nil
  /// for anything else, including our own spelling.
  private mutating func scanTypedTime(from start: Int) -> Duration? {
    func end(from index: Int, of isPart: (Character) -> Bool) -> Int {
      characters[index...].firstIndex { !isPart($0) } ?? characters.count
    }
    let numberEnd = end(from: offset) { $0.isDigit || $0 == "." || $0 == ":" }
    let unitStart = end(from: numberEnd, of: \.isBlank)
    let unitEnd = end(from: unitStart) { $0.isLetter || $0.isDigit || $0 == "_" }
    let unit = String(characters[unitStart..<unitEnd])
    let isStopwatch = characters[start..<numberEnd].contains(":")
    let isTyped =
      unitStart > numberEnd
      ? timeUnit(spelled: unit) != nil : !unit.isEmpty && timeUnit(spelled: unit) != unit
    let timeEnd = isStopwatch ? numberEnd : unitEnd
    guard isStopwatch || isTyped, var reader = try? TokenReader(String(characters[start..<timeEnd])),
      let time = try? reader.time()
    else { return nil }
    offset = timeEnd
    return time
  }

  /// A `%` after a space is the remainder, unless nothing follows it to divide by.
  private mutating func skipSpaceBeforePercentSign() {
    guard let sign = characters[offset...].firstIndex(where: { !$0.isBlank }), characters[sign] == "%" else {
      return
    }
    let next = String(characters[(sign + 1)...].drop(while: \.isBlank).prefix(4)).lowercased()
    let endings: [String] = [")", "]", ",", "#", "=", "!", "<", ">", "->", "and ", "or "]
    if next.isEmpty || endings.contains(where: next.hasPrefix) { offset = sign }
  }

  private mutating func scanNumber() throws(Diagnostic) -> Value {
    let tokenStart = offset
    let integerPart = scanDigits()
    if let time = scanTypedTime(from: tokenStart) { return .time(time) }
    var decimals = ""
    if offset + 1 < characters.count, characters[offset] == ".", characters[offset + 1].isDigit {
      offset += 1
      decimals = scanDigits()
    }
    guard integerPart.count + decimals.count <= 15, decimals.count <= 9,
      let mantissa = Int(integerPart + decimals)
    else {
      throw error(tokenStart, "this number has more than 15 digits or 9 decimals")
    }
    skipSpaceBeforePercentSign()
    let unitStart = offset
    if offset < characters.count, characters[offset] == "%" {
      offset += 1
    } else {
      while offset < characters.count, characters[offset].isIdentifierBody { offset += 1 }
    }
    let unit = String(characters[unitStart..<offset])
    let scale = powerOfTen(decimals.count)
    if unit.isEmpty {
      return decimals.isEmpty ? .int(mantissa) : .number(Double(mantissa) / Double(scale))
    }
    guard let size = Self.units.first(where: { $0.name == unit })?.size else {
      let unitNames = Self.units.map(\.name)
      let list = unitNames.joined(separator: " ")
      throw error(
        unitStart,
        "unknown unit \(quotedForMessage(unit)); units are \(list)\(didYouMean(unit, among: unitNames))")
    }
    let (product, overflow) = mantissa.multipliedReportingOverflow(by: size)
    guard !overflow else { throw error(tokenStart, "this number is too large") }
    guard product % scale == 0 else {
      let resolution = Self.isTimeUnit(unit) ? "1us" : "1ppm"
      throw error(tokenStart, "the smallest supported step is \(resolution)")
    }
    return Self.isTimeUnit(unit) ? .time(.microseconds(product / scale)) : .percent(ppm: product / scale)
  }

  /// The size of each unit, in microseconds for times and in parts per million for ratios.
  private static let units: [(name: String, size: Int)] = [
    ("us", 1), ("ms", 1_000), ("s", 1_000_000), ("m", 60_000_000), ("h", 3_600_000_000),
    ("d", 86_400_000_000), ("%", 10_000), ("ppm", 1),
  ]

  private static func isTimeUnit(_ unit: String) -> Bool { unit != "%" && unit != "ppm" }
}

extension Character {
  fileprivate var isDigit: Bool { utf8.count == 1 && ("0"..."9").contains(self) }
  fileprivate var isIdentifierStart: Bool { asciiValue != nil && isLetter }
  fileprivate var isIdentifierBody: Bool { isIdentifierStart || isDigit || self == "_" }
}

/// Returns 10 to the power of `exponent`, which must be at most 18 to fit in an `Int`.
func powerOfTen(_ exponent: Int) -> Int {
  var result = 1
  for _ in 0..<exponent { result *= 10 }
  return result
}
