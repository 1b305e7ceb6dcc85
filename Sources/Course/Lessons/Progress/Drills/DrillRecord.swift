/// Everything that a learner did in an incident or an interview, which is enough to replay it exactly.
///
/// Its saved form never spells out what caused an incident, so it's safe to look at before the postmortem.
package struct DrillRecord: Codable, Hashable, Sendable {
  /// The raw value is the subcommand that opens this kind of drill.
  package enum Kind: String, CaseIterable, Codable, Sendable {
    case onCall = "on-call"
    case interview
  }

  /// A line that says how an incident was taken. It can be added at any point, and is never removed.
  package enum Flag: String, CaseIterable, Sendable {
    /// The clock doesn't stop.
    case live
    /// The learner has played the same seed in another attempt.
    case repeated
  }

  package let kind: Kind
  /// The id of an alert or a brief, or the path of an author's file.
  package let subject: String
  package let seed: UInt64
  /// What the learner did, in order and in the drill's own syntax.
  package var lines: [String]
  /// A hash that identifies an incident's cause, since the seed picks another one once the alert has more.
  /// It's nil before the incident has begun, and in files from release 1.0.
  package var causeKey: String?
  /// The text of the brief, or of the incident and its alert, to use instead of the installed files. Only
  /// recordings keep these, because work that earns credit can't be allowed to bring its own rules.
  package var documents: [String] = []

  private enum CodingKeys: CodingKey { case kind, subject, seed, lines, causeKey }

  package init(_ kind: Kind, subject: String, seed: UInt64, lines: [String] = []) {
    self.kind = kind
    self.subject = subject
    self.seed = seed
    self.lines = lines
  }

  package var flags: [Flag] { Flag.allCases.filter { lines.contains($0.rawValue) } }

  package func adding(_ new: [Flag]) -> DrillRecord {
    let all = Flag.allCases.filter((flags + new).contains).map(\.rawValue)
    var record = self
    record.lines = all + lines.filter { !all.contains($0) }
    return record
  }

  /// Whether this has everything that the learner did in `earlier`, and possibly more.
  package func continues(_ earlier: DrillRecord) -> Bool {
    guard (kind, subject, seed) == (earlier.kind, earlier.subject, earlier.seed),
      earlier.flags.allSatisfy(flags.contains),
      Self.counters.allSatisfy({ value(of: $0) >= earlier.value(of: $0) })
    else { return false }
    if moves.starts(with: earlier.moves) { return true }
    // An interview rewrites a final `set` when the same choice changes again. Only a further move shows which
    // version came later: without one, each record would seem to continue the other.
    guard let last = earlier.moves.last, last.first == "set", moves.count > earlier.moves.count else {
      return false
    }
    return moves.starts(with: earlier.moves.dropLast())
      && moves[earlier.moves.count - 1].starts(with: last.dropLast())
  }

  var adviceCount: Int { value(of: "advice ") }

  /// The starts of the lines that an incident rewrites with a higher number as it goes on.
  private static let counters = ["reached ", "advice "]

  /// The words of each line that isn't a counter or a flag.
  private var moves: [[Substring]] {
    lines.filter { Flag(rawValue: $0) == nil && !Self.counters.contains(where: $0.hasPrefix) }
      .map { $0.split(separator: " ") }
  }

  private func value(of counter: String) -> Int {
    lines.last { $0.hasPrefix(counter) }.flatMap { Int($0.dropFirst(counter.count)) } ?? 0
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
  /// True if it fails only by a rule that an earlier release didn't have, and otherwise nil.
  package var passesOlderRules: Bool?

  package init(isPassed: Bool, summary: String, score: [Int] = []) {
    self.isPassed = isPassed
    self.summary = summary
    self.score = score
  }

  /// The verdict and the summary.
  package var text: String { "\(isPassed ? "passed" : "not passed"): \(summary)" }
}
