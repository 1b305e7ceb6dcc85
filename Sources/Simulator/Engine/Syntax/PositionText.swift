extension TokenReader {
  /// Parses a position in a run, optionally preceded by `at`.
  ///
  /// `4s` means after all events at that instant, and `4s/2` means after the first two of them.
  public mutating func position() throws(Diagnostic) -> Position {
    let expected = "a time in the run such as 4s or 4s/2"
    _ = take(word: "at")
    joinUnit()
    let token = try unquotedToken(expected)
    let text = token.text
    // A slash that follows a digit belongs to a fraction, as in `1/2s`.
    guard let slash = text.lastIndex(of: "/"), text[..<slash].last?.isLetter == true else {
      return Position(.zero + (try time(text[...], of: token, expected)))
    }
    let instant = Instant.zero + (try time(text[..<slash], of: token, expected))
    let expectedCount = "\(expected), with an event count from 0 to 1000000000"
    let events = try integer(
      text[text.index(after: slash)...], of: token, expectedCount, in: 0...1_000_000_000)
    return Position(instant, eventCount: events)
  }
}

extension Position {
  /// Parses a position such as `4s`, `4s/2` or `at 4s`.
  public init(parsing text: String, line: Int = 1, column: Int = 1) throws(Diagnostic) {
    var reader = try TokenReader(text, line: line, column: column)
    self = try reader.position()
    try reader.expectEnd()
  }
}
