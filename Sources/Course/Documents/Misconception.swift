/// The misconceptions that lessons set out to correct. The list reflects our guesses about what learners
/// believe, and hasn't been validated by a study.
package enum Misconception {
  private static let texts = [
    "no reply means it didn't happen", "nodes know what I see", "TCP or a retry gives exactly-once",
    "a timeout detects a crash", "retrying is always safe", "enough acknowledgments give certainty",
    "timestamps are comparable across machines", "NTP makes clocks equal",
    "concurrent means at the same time",
    "a lower Lamport timestamp means happened-before", "vector clocks resolve conflicts",
    "atomic clocks remove uncertainty", "up and down are properties of a node",
    "a lock holder knows it still holds the lock", "check-then-act is safe if each step is",
    "replicated means safe, acknowledged means durable", "eventual means soon, or wrong",
    "CAP: pick any two, once and for all", "there is one leader at every instant",
    "FLP makes consensus impractical", "more nodes mean more capacity", "the average describes the user",
    "two-phase commit is consensus", "hash mod N is fine", "durable means available",
    "encrypted means safe", "a log gives a global order", "microservices automatically isolate failures",
    "chaos engineering is breaking things at random",
  ]

  /// The codes `M1`, `M2` and so on, parallel to `texts`.
  package static let codes = texts.indices.map { "M\($0 + 1)" }

  /// Returns the text for a code such as `M4`, or nil if the code is unknown.
  package static func text(_ code: String) -> String? { codes.firstIndex(of: code).map { texts[$0] } }
}
