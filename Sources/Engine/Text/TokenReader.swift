/// What can follow where a line ends: a word of the grammar, or a name that the program knows.
public enum Continuation: Equatable, Sendable {
  case word(String)
  case endpoint, messageInFlight, operation, parameter, run, goal, table, panel
}

/// Reads the tokens of one line from left to right. Its errors say the line and column, what was found, and
/// what was expected.
public struct TokenReader: Sendable {
  /// The maximum length of the name of a node, client, group, run or parameter, in characters.
  public static let longestName = 32

  public let line: Int
  private var tokens: [Token]
  private let endColumn: Int
  private var next = 0
  /// What the grammar has looked for at the end of the line. So the grammar that reads a command also says
  /// what can follow. It is nil unless somebody wants to know.
  public private(set) var continuations: [Continuation]?

  /// - Parameters:
  ///   - column: the column of the first character of `text`.
  ///   - isUnfinished: whether to note what can follow at the end.
  public init(
    _ text: String, line: Int = 1, column: Int = 1, isUnfinished: Bool = false
  ) throws(Diagnostic) {
    continuations = isUnfinished ? [] : nil
    let lexer = try Lexer(text, line: line, column: column)
    self.line = line
    tokens = lexer.tokens
    endColumn = lexer.end
  }

  public var isAtEnd: Bool { next == tokens.count }
  /// The next token, without taking it.
  public var peek: Token? { isAtEnd ? nil : tokens[next] }
  /// The column of the next token, or of the end of the line.
  public var column: Int { peek?.column ?? endColumn }

  public mutating func take() -> Token? {
    guard let token = peek else { return nil }
    next += 1
    return token
  }
  /// Notes what can follow if the line ends here.
  public mutating func offer(_ continuation: @autoclosure () -> Continuation) {
    if isAtEnd, continuations != nil { continuations?.append(continuation()) }
  }
  public mutating func offer(words: @autoclosure () -> [String]) {
    if isAtEnd, continuations != nil { continuations? += words().map(Continuation.word) }
  }

  /// Takes the next token if it is this bare word.
  public mutating func take(word: String) -> Bool {
    offer(.word(word))
    guard let token = peek, token.kind == .bare, token.text == word else { return false }
    next += 1
    return true
  }
  /// Takes the next token if it is a `|`.
  public mutating func takeBar() -> Bool {
    guard peek?.kind == .bar else { return false }
    next += 1
    return true
  }
  /// Takes the next token if it is one of these bare words.
  public mutating func take(anyOf words: [String]) -> String? {
    offer(words: words)
    guard let token = peek, token.kind == .bare, words.contains(token.text) else { return nil }
    next += 1
    return token.text
  }
  /// Takes one of these words. Its error lists them.
  public mutating func choice(of words: [String]) throws(Diagnostic) -> String {
    guard let word = take(anyOf: words) else { throw unexpected(alternatives(words), among: words) }
    return word
  }
  public mutating func choice<Choice: CaseIterable & RawRepresentable<String>>(
    of _: Choice.Type
  ) throws(Diagnostic) -> Choice {
    let word = peek?.kind == .bare ? peek?.text : nil
    if let choice = Choice.allCases.first(where: { $0.rawValue == word }) {
      next += 1
      return choice
    }
    let words = Choice.allCases.map(\.rawValue)
    offer(words: words)
    throw unexpected(alternatives(words), among: words)
  }
  /// Splits the next token in two if it is like `reply#1`: the part before the `#`, and the part after it.
  mutating func splitNumber() {
    guard let token = peek, token.kind == .bare, let sign = token.text.firstIndex(of: "#") else { return }
    let name = token.text[..<sign]
    let number = token.text[sign...].dropFirst()
    let column = token.column + name.count + 1
    tokens.replaceSubrange(
      next...next,
      with: [
        Token(kind: .bare, text: String(name), column: token.column),
        Token(kind: .bare, text: String(number), column: column),
      ])
  }
  public mutating func expect(word: String) throws(Diagnostic) {
    guard take(word: word) else { throw unexpected("\"\(word)\"", among: [word]) }
  }
  public func expectEnd(or options: [String] = []) throws(Diagnostic) {
    if isAtEnd { return }
    let words = (options + ["the end of the line"]).joined(separator: " or ")
    throw unexpected(words, among: options)
  }

  /// An error at the next token or at the end of the line: `expected X, found "Y"; did you mean "Z"?`.
  public func unexpected(_ expected: String, among known: [String] = []) -> Diagnostic {
    unexpected(expected, at: peek, among: known)
  }
  /// The same error for a token that was taken already.
  public func unexpected(_ expected: String, at token: Token?, among known: [String] = []) -> Diagnostic {
    guard let token else {
      return Diagnostic(
        line: line, column: endColumn, "expected \(expected), found the end of the line")
    }
    let found = token.kind == .quoted ? "the string " : ""
    let near = token.kind == .bare ? didYouMean(token.text, among: known) : ""
    return problem("expected \(expected), found \(found)\(quotedForMessage(token.text))\(near)", at: token)
  }
  /// An error with a message of its own, at a token or at the end of the line.
  public func problem(_ message: String, at token: Token?) -> Diagnostic {
    Diagnostic(line: line, column: token?.column ?? endColumn, message)
  }

  /// Takes the next token if it is without quotes.
  public mutating func bare(_ expected: String, among known: [String] = []) throws(Diagnostic) -> Token {
    guard let token = peek, token.kind == .bare else { throw unexpected(expected, among: known) }
    next += 1
    return token
  }

  /// Takes a name: a letter, then letters, digits and `_`, and also `-` if `dashes` is true. It has at most
  /// 32 characters.
  public mutating func name(
    _ expected: String, dashes: Bool = false, among known: [String] = []
  ) throws(Diagnostic) -> Token {
    let token = try bare(expected, among: known)
    guard isName(token.text, dashes: dashes) else {
      let rule =
        dashes
        ? "a letter, then letters, digits, _ and -" : "a letter, then letters, digits and _"
      throw unexpected("\(expected) (\(rule))", at: token, among: known)
    }
    guard token.text.utf8.count <= TokenReader.longestName else {
      let found = quotedForMessage(token.text)
      throw problem("names can have up to \(TokenReader.longestName) characters, found \(found)", at: token)
    }
    return token
  }
}

/// Whether a text is a name: a letter, then letters, digits and `_`, and also `-` if `dashes` is true.
public func isName(_ text: some StringProtocol, dashes: Bool = false) -> Bool {
  var isFirst = true
  for byte in text.utf8 {
    let isLetter = (0x41...0x5A).contains(byte) || (0x61...0x7A).contains(byte)
    let isOther = (0x30...0x39).contains(byte) || byte == 0x5F || (dashes && byte == 0x2D)
    guard isLetter || (isOther && !isFirst) else { return false }
    isFirst = false
  }
  return !isFirst
}

/// Lists words for a message: `step, lesson or all`.
public func alternatives(_ words: [String]) -> String {
  words.count < 2
    ? words.joined() : words.dropLast().joined(separator: ", ") + " or " + words[words.count - 1]
}

/// Lists known names for a message: the first twelve, then `...` if there are more.
public func listed(_ names: [String]) -> String {
  names.prefix(12).joined(separator: ", ") + (names.count > 12 ? ", ..." : "")
}
