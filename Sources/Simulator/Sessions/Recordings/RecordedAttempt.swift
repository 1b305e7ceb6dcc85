import Engine

/// How one attempt in a sitting went. It starts a line of the recording:
/// ```
/// attempt 2 won "A stolen phone" "1 move" checksum=51c0e2a79b3d4f68 3s/2 events=9f3c61d2a07be845
/// ```
/// The attempt is the recording's current run up to that time, or without a time, its current drill record.
/// The line is repeated as the attempt goes on, and the last one with each number counts. If that's
/// `attempt 2 withdrawn`, the attempt was undone right away, and the next one takes its number.
///
/// A sitting's other segments are runs that the learner only watched: one that tested a prediction, or a
/// rerun of their moves against a fix. Those are numbered along with the attempts, and have `watched=yes`.
package struct AttemptSummary: Equatable, Sendable {
  package enum Result: String, CaseIterable, Sendable {
    case won, lost
    /// It had no goal, or the learner left it before the verdict.
    case played
  }

  static let keyword = "attempt"
  static let withdrawal = "withdrawn"
  /// Starts the line that follows an attempt's with its number and its outcome.
  static let outcomePrefix: String = "+outcome "
  /// The detail of free play that was only watched. It's part of the format, so it can't change.
  package static let noMoves: String = "no moves"

  /// Its place in the sitting, counting from 1.
  package let number: Int
  package let result: Result
  package let title: String
  /// Why it was lost, or what it took, such as `2 moves`.
  package let detail: String
  package let isWatched: Bool
  /// False if it was read without a checksum, as in files from release 1.0, so an edit would go unnoticed.
  package private(set) var hasChecksum = true

  package init(number: Int, result: Result, title: String, detail: String, isWatched: Bool = false) {
    self.isWatched = isWatched
    self.number = number
    self.result = result
    self.title = title
    self.detail = detail
  }

  /// Parses what follows the keyword, up to its fields.
  init(_ reader: inout TokenReader) throws(Diagnostic) {
    number = try reader.wholeNumber()
    result = try reader.choice(of: Result.self)
    title = try reader.quotedString()
    detail = try reader.quotedString()
    var lookahead = reader
    let fields = RecordingFields(&lookahead)
    isWatched = fields["watched"] != nil
    hasChecksum = fields["checksum"] != nil
    guard hasChecksum, try fields.hash("checksum") != checksum(of: [title, detail]) else { return }
    throw reader.diagnostic("attempt \(number)'s result was changed after it was recorded", at: reader.peek)
  }

  private func checksum(of texts: [String]) -> UInt64 { Digest(lines: [result.rawValue] + texts).value }

  /// Returns whether a line of a recording reports an attempt.
  package static func isReported(by line: String) -> Bool { line.hasPrefix(keyword + " ") }

  /// Returns the line that says what has come of the latest attempt, as its last line describes it.
  package static func line(outcome: String, of number: Int) -> String {
    "\(outcomePrefix)\(number) \(RecordingText.quoted(outcome))"
  }

  /// Returns the line that takes back the latest attempt.
  package static func line(withdrawing number: Int) -> String { "\(keyword) \(number) \(withdrawal)" }

  /// Returns the attempt's line in a recording.
  ///
  /// - Parameter modelVersion: For a drill, which has no scenario to say it.
  package func line(
    end: Position?, inheritedCount: Int = 0, modelVersion: Int? = nil, verdictMark: VerdictMark? = nil,
    digest: RunDigest?
  ) -> String {
    assert(verdictMark == nil || result != .played, "Only a verdict has a mark.")
    let words: [String?] = [
      "\(Self.keyword) \(number) \(result.rawValue)", RecordingText.quoted(title),
      RecordingText.quoted(detail),
      "checksum=" + RecordingText.digestText(checksum(of: [title, detail].map(RecordingText.storable))),
      modelVersion.map { "model=\($0)" }, isWatched ? "watched=yes" : nil, verdictMark?.text,
      end?.text, inheritedCount > 0 ? "inherited \(inheritedCount)" : nil, digest?.text,
    ]
    return words.compactMap(\.self).joined(separator: " ")
  }
}

/// An attempt, with everything that it takes to play it again.
package struct RecordedAttempt: Equatable, Sendable {
  package enum Content: Equatable, Sendable {
    case run(Run, step: StepReference?)
    /// The record of an incident or an interview, in the drill's own syntax.
    case drill([String], digest: RunDigest?)
  }

  package let summary: AttemptSummary
  package internal(set) var content: Content
  /// How many of a run's first commands were someone else's, before the learner took over.
  package let inheritedCount: Int
  /// What the learner looked at along the way. Before release 1.4, that left out the opening view.
  package internal(set) var views: [OpenedView] = []
  /// The index of the lesson's page in its step. Releases before 1.4 didn't record it.
  package internal(set) var page: Int?
  /// The version of a drill's model. Releases before 1.2 didn't record it.
  package private(set) var modelVersion: Int?
  /// What the lesson said. Releases up to 1.7 didn't record it.
  package var words: ShownWords?
  /// What came of it, in a sentence or two of its story, if that was told.
  package internal(set) var outcome: String?
  /// What `Recording.resumeNote` was at the time, for someone who takes over.
  package internal(set) var resumeNote: String?
  /// Nil unless the run goes on past its verdict.
  package private(set) var verdictMark: VerdictMark?

  package init(
    _ summary: AttemptSummary, _ content: Content, inheritedCount: Int = 0, opensWith view: OpenedView? = nil
  ) {
    views = view.map { [$0] } ?? []
    self.summary = summary
    self.content = content
    self.inheritedCount = inheritedCount
  }

  /// Parses what follows the keyword, given what the recording has said so far.
  init(_ reader: inout TokenReader, run: Run?, step: StepReference?, drill: [String]) throws(Diagnostic) {
    let summary = try AttemptSummary(&reader)
    let fields = RecordingFields(&reader)
    if var run {
      let end = try reader.position()
      let inheritedCount = reader.take(word: "inherited") ? try reader.wholeNumber() : 0
      run.extend(to: end)
      run = run.copy(upTo: end, named: run.name)
      run.digest = try RecordingFields(&reader).requiredDigest()
      self.init(summary, .run(run, step: step), inheritedCount: inheritedCount)
      verdictMark = VerdictMark(fields, in: run)
    } else {
      self.init(summary, .drill(drill, digest: try RunDigest(in: fields)))
      modelVersion = try fields.positiveNumber("model")
    }
    try reader.expectEnd()
  }

  /// Parses `2 withdrawn`, and returns the number. Returns nil if the line goes on in any other way.
  static func withdrawnNumber(_ reader: TokenReader) -> Int? {
    var reader = reader
    guard let number = try? reader.wholeNumber(), reader.take(word: AttemptSummary.withdrawal) else {
      return nil
    }
    return number
  }

  /// Nil for a drill.
  package var run: Run? { if case .run(let run, _) = content { run } else { nil } }
  /// When its run ends, or nil for a drill.
  package var end: Instant? { run?.end.instant }

  var lineCount: Int {
    switch content {
    case .run(let run, _): run.commands.count
    case .drill(let lines, _): lines.count
    }
  }
}

extension [RecordedAttempt] {
  /// The index of the last one that the learner played, or else of the last that they watched.
  package var lastPlayedIndex: Int { lastIndex { !$0.summary.isWatched } ?? count - 1 }
}
