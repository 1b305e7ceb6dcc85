/// One token of a line, with its place.
public struct Token: Equatable, Sendable {
  public enum Kind: Sendable { case bare, quoted, bar }
  public let kind: Kind
  /// The text of the token. For a quoted token, it has no quotes and no backslashes before quotes.
  public let text: String
  /// The column of the first character, counted from 1.
  public let column: Int

  /// The token as it has to be written in a line.
  public var source: String { kind == .quoted ? quotedText(text) : text }
}

/// The text between quotes, with a backslash before each quote and backslash.
public func quotedText(_ text: String) -> String {
  var out = "\""
  for character in text {
    if character == "\"" || character == "\\" { out.append("\\") }
    out.append(character)
  }
  return out + "\""
}

/// Splits a line into tokens. Blanks separate tokens, `|` is a token of its own, and `"..."` is a quoted
/// text. `#` begins a comment, except in the name of a message such as `reply#1`.
struct Lexer {
  /// The maximum length of a line, in bytes.
  static let longestLine = 65_536

  private let line: Int
  private var column: Int
  private var rest: Substring
  private(set) var tokens: [Token] = []
  /// The column after the last token.
  private(set) var end: Int

  /// Splits a line into tokens.
  ///
  /// - Throws: `Diagnostic` for a forbidden character, a quoted text without its end, or a line over 64 KiB.
  init(_ text: String, line: Int, column: Int) throws(Diagnostic) {
    self.line = line
    self.column = column
    end = column
    rest = text[...]
    let bytes = text.utf8.count
    guard bytes <= Lexer.longestLine else {
      throw Diagnostic(
        line: line, column: column, "the line has \(bytes) bytes; the limit is \(Lexer.longestLine)")
    }
    while try readToken() {}
  }

  private mutating func readToken() throws(Diagnostic) -> Bool {
    while let first = rest.first, first == " " || first == "\t" { advance() }
    guard let first = rest.first, first != "#" else { return false }
    switch first {
    case "|":
      tokens.append(Token(kind: .bar, text: "|", column: column))
      advance()
    case "\"": try readQuoted()
    default: try readBare()
    }
    end = column
    return true
  }

  private mutating func advance() {
    rest = rest.dropFirst()
    column += 1
  }

  private mutating func readBare() throws(Diagnostic) {
    let start = column
    let from = rest.startIndex
    while let next = rest.first, !" \t|".contains(next) {
      if next == "#", !isNumberSign(after: rest.base[from..<rest.startIndex]) { break }
      guard next != "\"" else {
        throw problem("expected a space before the opening quote", after: rest.base[from..<rest.startIndex])
      }
      guard let byte = next.asciiValue, (0x21...0x7E).contains(byte) else {
        throw stray(next, "unquoted words can only use a-z, A-Z, 0-9 and punctuation; put it in quotes")
      }
      advance()
    }
    tokens.append(Token(kind: .bare, text: String(rest.base[from..<rest.startIndex]), column: start))
  }

  /// Whether the next character, a `#`, stands between a name and a number.
  private func isNumberSign(after word: Substring) -> Bool {
    isName(word) && rest.dropFirst().first.map { ("0"..."9").contains($0) } == true
  }

  private mutating func readQuoted() throws(Diagnostic) {
    let start = column
    var text = ""
    advance()
    while let next = rest.first {
      if next == "\"" {
        advance()
        guard rest.first.map({ " \t|#".contains($0) }) ?? true else {
          throw problem("expected a space after the closing quote", after: rest.prefix(1))
        }
        tokens.append(Token(kind: .quoted, text: text, column: start))
        return
      }
      if next == "\\" {
        advance()
        guard let escaped = rest.first, escaped == "\"" || escaped == "\\" else {
          throw problem("a backslash must be followed by \\ or \"", after: rest.prefix(1))
        }
      }
      guard let kept = rest.first, !kept.unicodeScalars.contains(where: isForbiddenInText) else {
        throw stray(next, "a string can only contain printable characters")
      }
      text.append(kept)
      advance()
    }
    throw Diagnostic(
      line: line, column: start, "expected \" at the end of the string, found the end of the line")
  }

  private func stray(_ character: Character, _ rule: String) -> Diagnostic {
    let forbidden = character.unicodeScalars.first(where: isForbiddenInText)
    let name = forbidden.map(scalarName) ?? quotedForMessage(String(character))
    return Diagnostic(line: line, column: column, "found \(name); \(rule)")
  }
  private func problem(_ rule: String, after text: some StringProtocol) -> Diagnostic {
    let found = text.isEmpty ? "the end of the line" : quotedForMessage(text)
    return Diagnostic(line: line, column: column, "\(rule), found \(found)")
  }
}

/// The name of a scalar that cannot be shown, such as `the character U+001B`.
public func scalarName(_ scalar: Unicode.Scalar) -> String {
  let digits = String(scalar.value, radix: 16, uppercase: true)
  return "the character U+" + String(repeating: "0", count: max(0, 4 - digits.count)) + digits
}
