/// Something that could come next on a partial line, for tab completion. It's either a literal word, or a
/// category of names for the caller to look up.
public enum Continuation: Equatable, Sendable {
  case word(String)
  case endpoint, messageInFlight, operation, parameter, run, table, panel
}

/// A cursor over the tokens of one line, for writing recursive-descent parsers.
///
/// Its diagnostics give the line and column, what was expected, and what was found. A method's `expected`
/// argument supplies the description of what was expected, such as `a node`, and its `candidates` are the
/// words to suggest for a typo.
public struct TokenReader: Equatable, Sendable {
  /// The maximum length of the name of a node, client, group, run or parameter, in characters.
  public static let maxNameLength = 32

  public let line: Int

  /// Whether the line is from a recording or a submission. Those are read exactly as we wrote them, so that
  /// `'book'` keeps its quotes. Any other line can be spelled as people type it.
  public let isStored: Bool
  private var tokens: [Token]
  private let endColumn: Int
  private var nextIndex = 0

  /// Everything that the parser would have accepted at the end of the line. Nil if the reader was created
  /// without `collectsContinuations`.
  ///
  /// Recording these as a side effect lets the same code both parse a command and complete it.
  public private(set) var continuations: [Continuation]?

  /// Tokenizes a line.
  ///
  /// - Parameters:
  ///   - text: The line to read.
  ///   - line: The line number to report in diagnostics.
  ///   - column: The column at which `text` starts in its source.
  ///   - collectsContinuations: Whether to record `continuations` for completion.
  /// - Throws: A `Diagnostic` for a forbidden character, a malformed string, or a line longer than 64 KiB.
  public init(
    _ text: String, line: Int = 1, column: Int = 1, collectsContinuations: Bool = false,
    isStored: Bool = false
  ) throws(Diagnostic) {
    continuations = collectsContinuations ? [] : nil
    let lexer = try Lexer(text, line: line, column: column, isStored: isStored)
    self.line = line
    self.isStored = isStored
    tokens = lexer.tokens
    endColumn = lexer.endColumn
  }

  public var isAtEnd: Bool { nextIndex == tokens.count }

  /// The next token, which stays unconsumed, or nil at the end of the line.
  public var peek: Token? { isAtEnd ? nil : tokens[nextIndex] }

  /// The column of the next token, or of the end of the line.
  public var column: Int { peek?.column ?? endColumn }

  /// Consumes and returns the next token, or returns nil at the end of the line.
  public mutating func take() -> Token? {
    guard let token = peek else { return nil }
    nextIndex += 1
    return token
  }

  /// Records a possible continuation if the reader is at the end of the line.
  public mutating func offer(_ continuation: @autoclosure () -> Continuation) {
    if isAtEnd, continuations != nil { continuations?.append(continuation()) }
  }

  public mutating func offer(words: @autoclosure () -> [String]) {
    if isAtEnd, continuations != nil { continuations? += words().map(Continuation.word) }
  }

  /// Returns the one of `words` that `text` is a spelling of.
  public func spelling(of text: String, among words: [String]) -> String? {
    isStored ? words.first { $0 == text } : words.spelling(of: text)
  }

  /// The next token's text if it's unquoted, without the colon or comma that people put after a keyword.
  private var nextWord: String? {
    guard let token = peek, token.kind == .unquoted else { return nil }
    let last = token.text.utf8.last
    let hasPunctuation = !isStored && (last == UInt8(ascii: ":") || last == UInt8(ascii: ","))
    return hasPunctuation ? String(token.text.dropLast()) : token.text
  }

  /// Returns the one of `words` that comes next, without consuming it.
  public func peek(anyOf words: [String]) -> String? { nextWord.flatMap { spelling(of: $0, among: words) } }

  /// Consumes the next token if it's unquoted and spells `word`. Returns whether it did.
  public mutating func take(word: String) -> Bool {
    offer(.word(word))
    guard let next = nextWord, isStored ? next == word : next.spells(word) else { return false }
    nextIndex += 1
    return true
  }

  /// Consumes the next token if it's a `|`. Returns whether it did.
  public mutating func takePipe() -> Bool {
    guard peek?.kind == .pipe else { return false }
    nextIndex += 1
    return true
  }

  /// Consumes the next token if it's unquoted and spells one of `words`, and returns that one.
  public mutating func take(anyOf words: [String]) -> String? {
    offer(words: words)
    guard let word = peek(anyOf: words) else { return nil }
    nextIndex += 1
    return word
  }

  /// Consumes one of `words`, or throws a diagnostic that lists them.
  public mutating func choice(of words: [String]) throws(Diagnostic) -> String {
    guard let word = take(anyOf: words) else { throw unexpected(alternatives(words), suggesting: words) }
    return word
  }

  /// Consumes the raw value of one of an enum's cases, or throws a diagnostic that lists them.
  public mutating func choice<Choice: CaseIterable & RawRepresentable<String>>(
    of _: Choice.Type
  ) throws(Diagnostic) -> Choice {
    let words = Choice.allCases.map(\.rawValue)
    guard let choice = take(anyOf: words).flatMap(Choice.init) else {
      throw unexpected(alternatives(words), suggesting: words)
    }
    return choice
  }

  /// Treats the commas in the rest of the line as spaces, and so too the `and` of `n1, n2 and n3`.
  public mutating func separateList() {
    separate(at: ",")
    guard !isStored, tokens.count > nextIndex + 2 else { return }
    let inner = (nextIndex + 1..<tokens.count - 1).reversed()
    for index in inner where tokens[index].kind == .unquoted && tokens[index].text.spells("and") {
      tokens.remove(at: index)
    }
  }

  /// Treats a mark as a space in the rest of the line, except in a string or in a number such as `1,5`.
  public mutating func separate(at mark: Unicode.Scalar) {
    func hasMark(_ token: Token) -> Bool {
      token.kind == .unquoted && token.text.unicodeScalars.contains(mark)
    }
    guard !isStored, tokens[nextIndex...].contains(where: hasMark) else { return }
    let rest = tokens[nextIndex...].flatMap { token -> [Token] in
      guard hasMark(token) else { return [token] }
      let characters = Array(token.text)
      let words = characters.indices.split { index in
        let isInNumber =
          index > 0 && index + 1 < characters.count && characters[index - 1].isNumber
          && characters[index + 1].isNumber
        return characters[index] == Character(mark) && !(isInNumber && mark == ",")
      }
      return words.map {
        Token(kind: .unquoted, text: String(characters[$0]), column: token.column + $0.lowerBound)
      }
    }
    tokens.replaceSubrange(nextIndex..., with: rest)
  }

  /// If a number and its unit come next, as in `1.5 s` or `5 %`, makes them one token.
  public mutating func joinUnit() {
    guard !isStored, let number = peek, number.text.utf8.allSatisfy("0123456789+-./,".utf8.contains),
      nextIndex + 1 < tokens.count
    else { return }
    let unit = String(tokens[nextIndex + 1].text.prefix { !"/:,".contains($0) })
    if timeUnit(spelled: unit) != nil || unit == "%" || unit.spells("ppm") { join(2) }
  }

  /// If a link comes next, as in `n1 -> n2` or `n1 - n2`, makes it one token with `>` or `-` in the middle.
  public mutating func joinLink() {
    let arrows = [("<->", "-"), ("↔", "-"), ("-->", ">"), ("->", ">"), ("→", ">")]
    guard !isStored else { return }
    if nextIndex + 2 < tokens.count,
      arrows.contains(where: { [$0, $1].contains(tokens[nextIndex + 1].text) })
    {
      join(3)
    }
    guard let token = peek, token.kind == .unquoted, token.text.contains(where: "-↔→".contains) else {
      return
    }
    let text = arrows.reduce(token.text) { $0.replacing($1.0, with: $1.1) }
    tokens[nextIndex] = Token(kind: .unquoted, text: text, column: token.column)
  }

  private mutating func join(_ count: Int) {
    let parts = tokens[nextIndex..<nextIndex + count]
    guard parts.allSatisfy({ $0.kind == .unquoted }) else { return }
    let joined = Token(kind: .unquoted, text: parts.map(\.text).joined(), column: column)
    tokens.replaceSubrange(parts.indices, with: [joined])
  }

  /// If the next token has the form `reply#1`, splits it into the tokens `reply` and `1`.
  mutating func splitAtNumberSign() {
    guard let token = peek, token.kind == .unquoted, let sign = token.text.firstIndex(of: "#") else { return }
    let name = token.text[..<sign]
    let number = token.text[sign...].dropFirst()
    let column = token.column + name.count + 1
    tokens.replaceSubrange(
      nextIndex...nextIndex,
      with: [
        Token(kind: .unquoted, text: String(name), column: token.column),
        Token(kind: .unquoted, text: String(number), column: column),
      ])
  }

  public mutating func expect(word: String) throws(Diagnostic) {
    guard take(word: word) else { throw unexpected("\"\(word)\"", suggesting: [word]) }
  }

  /// Throws unless the line has ended. The diagnostic also lists `options`, the words that could have come
  /// next.
  public func expectEnd(or options: [String] = []) throws(Diagnostic) {
    if isAtEnd { return }
    let expected = alternatives(options + ["the end of the line"])
    throw unexpected(expected, suggesting: options)
  }

  /// Returns a diagnostic for the next token or the end of the line, in the form
  /// `expected X, found "Y"; did you mean "Z"?`.
  public func unexpected(_ expected: String, suggesting candidates: [String] = []) -> Diagnostic {
    unexpected(expected, at: peek, suggesting: candidates)
  }

  /// Returns an `expected X, found "Y"` diagnostic for `token`, or for the end of the line if it's nil.
  public func unexpected(_ expected: String, at token: Token?, suggesting candidates: [String] = [])
    -> Diagnostic
  {
    guard let token else {
      return Diagnostic(
        line: line, column: endColumn, "expected \(expected), found the end of the line")
    }
    let prefix = token.kind == .quoted ? "the string " : ""
    let suggestion =
      token.kind == .unquoted ? token.commentAdvice ?? didYouMean(token.text, among: candidates) : ""
    return diagnostic(
      "expected \(expected), found \(prefix)\(quotedForMessage(token.text))\(suggestion)", at: token)
  }

  /// Returns a diagnostic with a custom message at `token`, or at the end of the line if it's nil.
  public func diagnostic(_ message: String, at token: Token?) -> Diagnostic {
    Diagnostic(line: line, column: token?.column ?? endColumn, message)
  }

  /// Consumes and returns the next token, or throws if it isn't an unquoted word.
  public mutating func unquotedToken(_ expected: String, suggesting candidates: [String] = [])
    throws(Diagnostic)
    -> Token
  {
    guard let token = peek, token.kind == .unquoted else {
      throw unexpected(expected, suggesting: candidates)
    }
    nextIndex += 1
    return token
  }

  /// Consumes a name of at most `maxNameLength` characters. See `isName` for the syntax.
  ///
  /// If it spells one of the `candidates`, the result has that one's text.
  public mutating func name(
    _ expected: String, dashes: Bool = false, suggesting candidates: [String] = []
  ) throws(Diagnostic) -> Token {
    let spelled = peek(anyOf: candidates)
    let written = try unquotedToken(expected, suggesting: candidates)
    let token = Token(kind: .unquoted, text: spelled ?? written.text, column: written.column)
    guard isName(token.text, dashes: dashes) else {
      let rule =
        dashes
        ? "a letter, then letters, digits, _ and -" : "a letter, then letters, digits and _"
      throw unexpected("\(expected) (\(rule))", at: token, suggesting: candidates)
    }
    guard token.text.utf8.count <= TokenReader.maxNameLength else {
      let found = quotedForMessage(token.text)
      throw diagnostic(
        "names can have up to \(TokenReader.maxNameLength) characters, found \(found)", at: token)
    }
    return token
  }
}

/// Returns whether `text` is a name: an ASCII letter followed by letters, digits and `_`, plus `-` if
/// `dashes` is true.
public func isName(_ text: some StringProtocol, dashes: Bool = false) -> Bool {
  var isFirst = true
  for byte in text.utf8 {
    let isLetter =
      (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(byte)
      || (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte)
    let isDigit = (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte)
    let isSeparator = byte == UInt8(ascii: "_") || (dashes && byte == UInt8(ascii: "-"))
    guard isLetter || (!isFirst && (isDigit || isSeparator)) else { return false }
    isFirst = false
  }
  return !isFirst
}
