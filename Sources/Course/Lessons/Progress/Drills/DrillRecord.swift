/// Everything that a learner did in an incident or an interview, which is enough to replay it exactly.
///
/// It never says what caused an incident, so it's safe to look at, or to share, before the postmortem.
package struct DrillRecord: Codable, Hashable, Sendable {
  /// The raw value is the subcommand that opens this kind of drill.
  package enum Kind: String, CaseIterable, Codable, Sendable {
    case onCall = "on-call"
    case interview
  }

  package let kind: Kind
  /// The id of an alert or a brief, or the path of an author's file.
  package let subject: String
  package let seed: UInt64
  /// What the learner did, in order and in the drill's own syntax.
  package var lines: [String]

  package init(_ kind: Kind, subject: String, seed: UInt64, lines: [String] = []) {
    self.kind = kind
    self.subject = subject
    self.seed = seed
    self.lines = lines
  }
}

/// How a finished drill went.
package struct DrillResult: Codable, Hashable, Sendable {
  package let isPassed: Bool
  /// A few words for the menu or a gradebook, such as `restored in 70 s; 2 of 3 in the diagnosis`.
  package let summary: String
  /// Ranks results of the same drill that have the same verdict. Higher is better, and earlier numbers matter
  /// more.
  package let score: [Int]

  package init(isPassed: Bool, summary: String, score: [Int] = []) {
    self.isPassed = isPassed
    self.summary = summary
    self.score = score
  }

  /// The verdict and the summary.
  package var text: String { "\(isPassed ? "passed" : "not passed"): \(summary)" }
}
