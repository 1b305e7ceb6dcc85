import Engine
import Sessions

/// What a replay says about how an attempt ended. It vouches for a recorded result only after reaching the
/// same one itself.
package struct CheckedVerdict: Equatable, Sendable {
  package let isConfirmed: Bool
  /// One or more sentences.
  package let text: String
  let kind: NarrationLine.Kind

  /// A viewer has no checklist to watch, so the goal's own sentence doesn't replace the usual one.
  static func text(ofWin sentence: String?) -> String { "Goal reached." + (sentence.map { " \($0)" } ?? "") }

  /// Returns nil if the attempt has no verdict.
  ///
  /// - Parameters:
  ///   - attempt: What the recording says.
  ///   - winSentence: The installed goal's own words for a win, if it has any.
  ///   - claimedSentence: The words for a win that can't be confirmed, which may be the recording's.
  ///   - possibleResults: Judges the attempt again.
  /// - Throws: `ReplayError` if the result is impossible, and no checksum shows that netsplit wrote it. With
  ///   a checksum, it's the rules that have changed, which is no reason to refuse the recording.
  init?(
    of attempt: RecordedAttempt, winSentence: String? = nil, claimedSentence: String? = nil,
    possibleResults: () -> Set<AttemptSummary.Result>
  ) throws(ReplayError) {
    let summary = attempt.summary
    guard summary.result != .played else { return nil }
    let possible = possibleResults()
    guard summary.hasChecksum || possible.contains(summary.result) else { throw .wrongResult(summary.result) }
    let isWon = summary.result == .won
    isConfirmed = possible == [summary.result]
    kind = if !isConfirmed { .event } else if isWon { .success } else { .failure }
    switch (attempt.content, isConfirmed) {
    case (.run, true): text = isWon ? Self.text(ofWin: winSentence) : "Goal missed. \(summary.detail)"
    case (.run, false):
      let reached = "reached." + (claimedSentence.map { " \($0)" } ?? "")
      text = "The recording says that the goal was " + (isWon ? reached : "missed. \(summary.detail)")
    case (.drill, true): text = "\(summary.detail.capitalizedFirst)."
    case (.drill, false): text = "Recorded as \(isWon ? "passed" : "not passed"): \(summary.detail)."
    }
  }
}
