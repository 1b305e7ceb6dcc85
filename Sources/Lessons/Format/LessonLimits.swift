import Conditions
import Engine
import Sessions

/// Limits for lessons. A lesson may come from a stranger, so it must not fill the memory or block the
/// program. Each limit has an error message that names it.
package enum LessonLimits {
  package static let bytes = 1 << 20
  package static let steps = 200
  package static let paragraph = 4_000
  /// The maximum number of words on a page. Authors should aim for about 120. The recap has no limit.
  package static let words = 140
  /// The maximum number of columns in the table of runs, and of characters in the name of a column.
  package static let columns = 8
  package static let columnName = 16
  /// The maximum length of a run that a lesson plays, in simulated time.
  package static let runTime = Duration.seconds(86_400)
  /// The maximum number of events in one run of a lesson, and in all runs of a proof together. A run of that
  /// length takes about 100 MB.
  package static let events = 500_000
  /// The maximum number of events in all random fault scripts against one goal together.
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
  /// Reports each page that has more than `LessonLimits.words` words.
  ///
  /// - Parameter lines: the line to blame for each block; nil for a block that isn't in the file being read.
  func overlongPages(lines: [Int?]) -> [Diagnostic] {
    guard !isRecap else { return [] }
    let paragraphLines = indices { if case .say = $0 { true } else { false } }.map { lines[$0] }
    var remaining = paragraphLines[...]
    return Page.pages(of: self).compactMap { page in
      let line = remaining.prefix(page.prose.count).compactMap(\.self).last
      remaining = remaining.dropFirst(page.prose.count)
      let words = page.prose.reduce(0) { $0 + $1.wordCount }
      guard words > LessonLimits.words, let line else { return nil }
      return Diagnostic(
        line: line, column: 1,
        "this page has \(words) words, and the limit is \(LessonLimits.words); shorten it or start a new step"
      )
    }
  }
}
