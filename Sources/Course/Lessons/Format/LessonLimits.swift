import Conditions
import Documents
import Engine
import Sessions

/// Limits that keep an untrusted lesson from exhausting memory or hanging the program. The error for
/// exceeding a limit says which limit it was.
package enum LessonLimits {
  // Maximum lengths of text, in characters.
  static let maxQuestionLength = 600
  static let maxOptionLength = 200
  static let maxReasonLength = 400
  static let maxLabelLength = 76
  static let maxPauseMessageLength = 160
  static let maxCalloutLength = 28

  /// The most words on a page without a warning. Authors should aim for about 120. The recap has no limit.
  package static let maxWordsPerPage = 140
  /// The maximum duration of a run that a lesson plays, in simulated time.
  package static let maxRunDuration = Duration.seconds(86_400)
  /// The event limit for a single run. It also caps the total for the scripted runs, replays and solutions
  /// that `netsplit prove` plays. This many events take about 100 MB.
  package static let maxEvents = 500_000
  /// The maximum number of events across all the random fault scripts tried against one goal.
  package static let maxFaultScriptEvents = 4_000_000
}

extension LessonStep {
  /// Returns a diagnostic for each page with more than `LessonLimits.maxWordsPerPage` words.
  func pageLengthDiagnostics() -> [Diagnostic] {
    guard !isRecap else { return [] }
    let paragraphLines = blocks.compactMap { if case .paragraph = $0.content { $0.line } else { nil } }
    var remainingLines = paragraphLines[...]
    return Page.pages(of: self).compactMap { page in
      let line = remainingLines.prefix(page.prose.count).last
      remainingLines = remainingLines.dropFirst(page.prose.count)
      let wordCount = page.prose.reduce(0) { $0 + $1.wordCount }
      guard wordCount > LessonLimits.maxWordsPerPage, let line else { return nil }
      return Diagnostic(
        line: line, column: 1,
        "this page has \(wordCount) words, and the limit is \(LessonLimits.maxWordsPerPage); "
          + "shorten it or start a new step")
    }
  }
}
