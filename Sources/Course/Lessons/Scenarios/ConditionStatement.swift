import Conditions
import Documents
import Engine
import Sessions

/// A line of a scenario file with a keyword, an optional time, and a condition, which has its own tokens.
struct ConditionStatement {
  static let keywords = ["expect", "caption", "closing"]

  let keyword: String
  private(set) var position: Position?
  /// What follows the keyword and the time.
  let body: String
  /// Where `body` starts.
  let location: SourceLocation
  /// The whole line, without its comment.
  let text: String

  /// Fails if the line starts with another keyword.
  init?(_ source: String, line: Int) throws(Diagnostic) {
    guard Self.keywords.contains(source.firstKeyword) else { return nil }
    let statement = removingComment(from: plainSpelling(of: source, as: .expression))
    let words = statement.split(whereSeparator: \.isWhitespace)
    guard let first = words.first, let last = words.last,
      let keyword = Self.keywords.spelling(of: String(first.prefix { $0 != ":" })),
      first.count <= keyword.count + 1
    else { return nil }
    self.keyword = keyword
    var start = first.endIndex
    var opening = keyword
    if words.count > 1, String(words[1]).spells("at") {
      let hasUnit =
        words.count > 3 && words[2].last?.isNumber == true
        && timeUnit(spelled: String(words[3].prefix(while: \.isLetter))) != nil
      start = words[min(hasUnit ? 3 : 2, words.count - 1)].endIndex
      var reader = try TokenReader(String(statement[..<start]), line: line)
      try reader.expect(word: keyword)
      let position = try reader.position()
      try reader.expectEnd()
      self.position = position
      // A time that's already in our spelling stays in its author's unit.
      let isCanonical = words[2].wholeMatch(of: /\d[\d.]*(us|ms|s|m|h|d)/) != nil
      opening += " at \(isCanonical ? String(words[2]) : position.text)"
    }
    body = String(statement[start..<last.endIndex])
    location = SourceLocation(line, statement[..<start].count + 1)
    text = opening + body
  }
}

/// A file's lines, where each that starts with `and`, `or` or `->` has moved to the end of the statement
/// above it. A blank line takes its place, so the others keep their numbers.
struct JoinedLines {
  private(set) var lines: [String]
  /// Where each continuation starts now, and where it was written.
  private var continuations: [(joined: SourceLocation, written: SourceLocation)] = []

  init(_ written: [String]) {
    lines = written
    var start: Int?
    var length = 0
    for (index, line) in written.enumerated() {
      let indent = line.prefix(while: \.isWhitespace).count
      if line.isBlankOrComment { continue }
      let word = plainSpelling(of: line.firstKeyword, as: .expression)
      if let start, ["and", "or", "->"].contains(word) {
        let text = " " + removingComment(from: plainSpelling(of: line, as: .expression)).trimmed
        continuations.append((SourceLocation(start + 1, length + 2), SourceLocation(index + 1, indent + 1)))
        lines[start] += text
        length += text.count
        lines[index] = ""
      } else {
        start = ConditionStatement.keywords.contains(word) ? index : nil
        if start != nil {
          lines[index] = String(removingComment(from: plainSpelling(of: line, as: .expression)))
        }
        length = lines[index].count
      }
    }
  }

  /// Moves a diagnostic about `lines` to the same place in the file.
  func locating(_ error: Diagnostic) -> Diagnostic {
    let continuation = continuations.last { $0.joined.line == error.line && $0.joined.column <= error.column }
    guard let (joined, written) = continuation else { return error }
    return Diagnostic(
      line: written.line, column: written.column + error.column - joined.column, error.message)
  }
}

extension Scenario {
  var conditionScope: ConditionScope { ConditionScope(system.schema, roster: roster) }

  /// - Throws: A diagnostic about `subject` unless `expression` is a condition on a run of this scenario.
  func check(_ expression: Expression, of subject: String) throws(Diagnostic) {
    guard try ConditionCheck.check(expression, in: conditionScope).readsLearnerState else { return }
    throw Diagnostic(
      line: expression.location.line, column: expression.location.column,
      "\(subject) is about the run; only a lesson can ask what the learner did")
  }
}
