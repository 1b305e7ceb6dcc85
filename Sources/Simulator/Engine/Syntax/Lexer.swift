/// A token in a line of text, with its location.
public struct Token: Equatable, Sendable {
  public enum Kind: Sendable { case unquoted, quoted, pipe }
  public let kind: Kind

  /// The token's text. For a quoted token, the quotes are removed and escapes are resolved.
  public let text: String

  /// The 1-based column of the token's first character.
  public let column: Int

  /// The token as it would appear in source text, with quotes and escapes.
  public var source: String { kind == .quoted ? quotedText(text) : text }

  /// What to add to an error's message, if the token starts a comment in other languages.
  var commentAdvice: String? { kind == .unquoted && text.hasPrefix("//") ? "; a comment starts with #" : nil }
}

/// Returns `text` in double quotes, with quotes and backslashes escaped.
public func quotedText(_ text: String) -> String {
  var result = "\""
  for character in text {
    if character == "\"" || character == "\\" { result.append("\\") }
    result.append(character)
  }
  return result + "\""
}

/// Splits a line into tokens.
///
/// Spaces and tabs separate tokens, `|` is always its own token, and `"..."` is a string. `#` starts a
/// comment, except inside a string or a message name such as `reply#1`. Typed text is first given its
/// `plainSpelling`.
struct Lexer {
  /// The maximum length of a line, in bytes.
  static let maxLineBytes = 65_536

  private let line: Int
  private let isStored: Bool
  private var column: Int
  private var rest: Substring
  private(set) var tokens: [Token] = []

  /// The column just past the last token.
  private(set) var endColumn: Int

  /// Tokenizes `text`, which starts at the given line and column of its source.
  ///
  /// - Throws: A `Diagnostic` for a forbidden character, a malformed string, or a line longer than 64 KiB.
  init(_ text: String, line: Int, column: Int, isStored: Bool) throws(Diagnostic) {
    self.line = line
    self.isStored = isStored
    self.column = column
    endColumn = column
    let byteCount = text.utf8.count
    guard byteCount <= Lexer.maxLineBytes else {
      throw Diagnostic(
        line: line, column: column, "the line has \(byteCount) bytes; the limit is \(Lexer.maxLineBytes)")
    }
    rest = (isStored ? text : plainSpelling(of: Lexer.withoutCodeMarks(text)).withoutStrayJoiners)[...]
    while try readToken() {}
  }

  /// Blanks the backticks that come along when a line is copied from Markdown.
  private static func withoutCodeMarks(_ text: String) -> String {
    guard text.utf8.first == UInt8(ascii: "`") else { return text }
    if text.hasPrefix("```") { return "" }
    guard let end = text.dropFirst().lastIndex(of: "`"), text[end...].dropFirst().allSatisfy(\.isBlank) else {
      return text
    }
    return " " + text[..<end].dropFirst()
  }

  /// Reads the next token. Returns false at the end of the line or the start of a comment.
  private mutating func readToken() throws(Diagnostic) -> Bool {
    while let first = rest.first, first.isBlank { advance() }
    guard let first = rest.first, first != "#" else { return false }
    switch first {
    case "|":
      tokens.append(Token(kind: .pipe, text: "|", column: column))
      advance()
    case "\"": try readQuoted()
    default: try readUnquoted()
    }
    endColumn = column
    return true
  }

  private mutating func advance() {
    rest = rest.dropFirst()
    column += 1
  }

  private mutating func readUnquoted() throws(Diagnostic) {
    let startColumn = column
    let startIndex = rest.startIndex
    while let next = rest.first, !next.isBlank, next != "|" {
      if next == "#", !hashContinuesName(after: rest.base[startIndex..<rest.startIndex]) { break }
      guard next != "\"" else {
        throw diagnostic(
          "expected a space before the opening quote", found: rest.base[startIndex..<rest.startIndex])
      }
      guard isAllowedUnquoted(next) else {
        throw invalidCharacterDiagnostic(
          next, "unquoted words can only use a-z, A-Z, 0-9 and punctuation; put it in quotes")
      }
      advance()
    }
    tokens.append(
      Token(kind: .unquoted, text: String(rest.base[startIndex..<rest.startIndex]), column: startColumn))
  }

  private func isAllowedUnquoted(_ character: Character) -> Bool {
    if let byte = character.asciiValue { return (0x21...0x7E).contains(byte) }
    // An accent without a letter would fuse with a quote when the word is written back.
    return !isStored && !character.unicodeScalars.contains(where: isForbiddenInText)
      && "\"\(character)\"".count == 3 && !"\"\\ ".utf8.contains(where: character.utf8.contains)
  }

  /// Returns whether the upcoming `#` joins a name to a number, rather than starting a comment.
  private func hashContinuesName(after word: Substring) -> Bool {
    guard isName(word), let next = rest.dropFirst().first else { return false }
    return ("0"..."9").contains(next)
  }

  private mutating func readQuoted() throws(Diagnostic) {
    let startColumn = column
    var text = ""
    advance()
    while let next = rest.first {
      if next == "\"" {
        advance()
        if let following = rest.first, !following.isBlank, following != "|", following != "#" {
          throw diagnostic("expected a space after the closing quote", found: rest.prefix(1))
        }
        tokens.append(Token(kind: .quoted, text: text, column: startColumn))
        return
      }
      if next == "\\" {
        advance()
        guard let escaped = rest.first, escaped == "\"" || escaped == "\\" else {
          throw diagnostic("a backslash must be followed by \\ or \"", found: rest.prefix(1))
        }
      }
      guard let character = rest.first, !character.unicodeScalars.contains(where: isForbiddenInText) else {
        throw invalidCharacterDiagnostic(next, "a string can only contain printable characters")
      }
      text.append(character)
      advance()
    }
    throw Diagnostic(
      line: line, column: startColumn, "expected \" at the end of the string, found the end of the line")
  }

  private func invalidCharacterDiagnostic(_ character: Character, _ rule: String) -> Diagnostic {
    let forbidden = character.unicodeScalars.first(where: isForbiddenInText)
    let name = forbidden.map(scalarName) ?? quotedForMessage(String(character))
    return Diagnostic(line: line, column: column, "found \(name); \(rule)")
  }

  private func diagnostic(_ rule: String, found text: some StringProtocol) -> Diagnostic {
    let found = text.isEmpty ? "the end of the line" : quotedForMessage(text)
    return Diagnostic(line: line, column: column, "\(rule), found \(found)")
  }
}

/// Describes an unprintable scalar by its code point, such as `the character U+001B`.
public func scalarName(_ scalar: Unicode.Scalar) -> String {
  let digits = String(scalar.value, radix: 16, uppercase: true)
  return "the character U+" + String(repeating: "0", count: max(0, 4 - digits.count)) + digits
}
