import Conditions
import Engine
import Sessions

/// Limits that keep an untrusted lesson from exhausting memory or hanging the program. Exceeding one produces
/// an error that names it.
package enum LessonLimits {
  package static let bytes = 1 << 20
  package static let steps = 200

  // Maximum lengths of text, in characters.
  package static let paragraph = 4_000
  static let maxQuestionLength = 600
  static let maxOptionLength = 200
  static let maxReasonLength = 400
  static let maxLabelLength = 76
  static let maxPauseMessageLength = 160

  /// The maximum number of words on a page. Authors should aim for about 120. The recap has no limit.
  package static let words = 140
  /// The maximum number of columns in the runs table.
  package static let columns = 8
  /// The maximum length of a column's name, in characters.
  package static let columnName = 16
  /// The maximum length of a run that a lesson plays, in simulated time.
  package static let runTime = Duration.seconds(86_400)
  /// The maximum number of events in one run, and across all the runs of a proof. A run this long takes about
  /// 100 MB.
  package static let events = 500_000
  /// The maximum number of events across all the random fault scripts tried against one goal.
  package static let scriptEvents = 4_000_000

  /// The limits as `netsplit help lesson` prints them.
  package static let sentences = [
    "a lesson: \(bytes >> 20) MiB, \(steps) steps, \(paragraph) characters in a paragraph, "
      + "\(words) words on a page",
    "a scenario: \(TextLimits.nodes) nodes, \(TextLimits.clients) clients, \(TextLimits.groups) regions and "
      + "racks, \(TextLimits.commands) commands",
    "a run: \(runTime.text) of simulated time, \(events) events",
    "a condition: \(ConditionLimits.size) parts, \(ConditionLimits.depth) levels, "
      + "pairs of the first \(ConditionLimits.pairedEvents) events, "
      + "\(ConditionLimits.combinations) combinations of rows, "
      + "\(ConditionLimits.evaluationSteps) steps",
    "a table of runs: \(columns) columns, \(columnName) characters in a column name",
  ]
}

extension Step {
  /// Returns a diagnostic for each page with more than `LessonLimits.maxWordsPerPage` words.
  ///
  /// - Parameter lines: The line to report for each block, or nil for a block that isn't in the file being
  ///   read.
  func overlongPages(lines: [Int?]) -> [Diagnostic] {
    guard !isRecap else { return [] }
    let paragraphLines = indices { if case .say = $0 { true } else { false } }.map { lines[$0] }
    var remainingLines = paragraphLines[...]
    return Page.pages(of: self).compactMap { page in
      let line = remainingLines.prefix(page.prose.count).compactMap(\.self).last
      remainingLines = remainingLines.dropFirst(page.prose.count)
      let wordCount = page.prose.reduce(0) { $0 + $1.wordCount }
      guard wordCount > LessonLimits.words, let line else { return nil }
      return Diagnostic(
        line: line, column: 1,
        "this page has \(wordCount) words, and the limit is \(LessonLimits.words); "
          + "shorten it or start a new step")
    }
  }
}
