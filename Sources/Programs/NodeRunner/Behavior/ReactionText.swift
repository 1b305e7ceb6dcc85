import Engine

/// Parses and prints the lines of a recording that hold a program's output.
///
/// A line has a history's key in base 36, the sleep in microseconds (or `-`), and then each event after a
/// tab. Inputs aren't stored, because a replay produces them again.
///
///     >1k9x0c2mq7f3a 500000⇥err got init⇥out {"src":"n0","dest":"c0","body":{...}}
///
/// Percent signs and unprintable characters are written in hexadecimal, so a tab is `%9;`.
enum ReactionText {
  static func line(of reaction: Reaction, key: HistoryKey) -> String {
    let head =
      "\(OutputLogCursor.linePrefix)\(String(key, radix: 36)) \(reaction.sleep.map(String.init) ?? "-")"
    return reaction.events.reduce(into: head) { line, event in
      line += "\t\(event.keyword) \(escaped(event.text))"
    }
  }

  /// Parses a line, including its prefix.
  static func read(_ text: String, line: Int) throws(Diagnostic) -> (key: HistoryKey, reaction: Reaction) {
    let fields = text.utf8.dropFirst().split(separator: UInt8(ascii: "\t"), omittingEmptySubsequences: false)
      .map { Substring($0) }
    func unexpected(_ field: Substring, _ expected: String) -> Diagnostic {
      let column = text[..<field.startIndex].count + 1
      return Diagnostic(line: line, column: column, "expected \(expected), found \(quotedForMessage(field))")
    }
    let (keyText, sleepText) = fields[0].splitAtFirstSpace()
    guard let key = HistoryKey(keyText, radix: 36) else { throw unexpected(fields[0], "a key in base 36") }
    var reaction = Reaction(sleep: Int64(sleepText))
    guard sleepText == "-" || (1...Reaction.maxSleep).contains(reaction.sleep ?? 0) else {
      throw unexpected(fields[0], "a key, then a number of microseconds or -")
    }
    for field in fields.dropFirst() {
      guard !reaction.hasEnded else { throw unexpected(field, "nothing after the program's exit") }
      let (keyword, rest) = field.splitAtFirstSpace()
      guard let content = unescaped(rest), let event = Reaction.Event(keyword: keyword, text: content[...])
      else { throw unexpected(field, "a program's output") }
      reaction.events.append(event)
    }
    return (key, reaction)
  }

  private static func escaped(_ text: String) -> String {
    func needsEscape(_ scalar: Unicode.Scalar) -> Bool {
      scalar == "%" || isForbiddenInText(scalar) || !scalar.isASCII && scalar.properties.isJoinControl
    }
    guard text.unicodeScalars.contains(where: needsEscape) else { return text }
    return text.unicodeScalars.map { needsEscape($0) ? "%\(String($0.value, radix: 16));" : String($0) }
      .joined()
  }

  /// Returns nil if an escape is malformed.
  private static func unescaped(_ text: Substring) -> String? {
    let pieces = text.utf8.split(separator: UInt8(ascii: "%"), omittingEmptySubsequences: false)
    var result = String(Substring(pieces[0]))
    for piece in pieces.dropFirst() {
      guard let end = piece.firstIndex(of: UInt8(ascii: ";")),
        let scalar = UInt32(Substring(piece[..<end]), radix: 16).flatMap({ Unicode.Scalar($0) })
      else { return nil }
      result.unicodeScalars.append(scalar)
      result += Substring(piece[end...].dropFirst())
    }
    return result
  }
}
