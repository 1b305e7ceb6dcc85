import Engine

/// The result of testing one thing that a document claims.
package struct ProofFinding: Equatable, Sendable {
  /// The line in the file that was checked.
  package let line: Int
  /// The part of the document that was checked, such as `goal g1`.
  package let subject: String
  /// The item within the subject, if any: the label of a goal part or watch, or the text of an option.
  package let label: String?
  /// Whether the check passed.
  package let holds: Bool
  /// A one-sentence description of the result.
  package let message: String
  /// A random script that reaches the goal, if the finding is about one.
  package var counterexample: UnexpectedWin?
  /// Measurements over time, one per line, which help an author tune the document.
  package let samples: [String]

  package init(
    line: Int, subject: String, label: String? = nil, holds: Bool, message: String,
    counterexample: UnexpectedWin? = nil, samples: [String] = []
  ) {
    self.line = line
    self.subject = subject
    self.label = label
    self.holds = holds
    self.message = message
    self.counterexample = counterexample
    self.samples = samples
  }

  /// The finding on one line, such as `goal g1, "label": message`.
  package var text: String {
    subject + (label.map { ", " + quotedForMessage($0) } ?? "") + ": " + message
  }
}

/// A randomly generated script that reaches a goal. It either refutes an `impossible under:` line or reveals
/// a solution that the author may not have intended.
package struct UnexpectedWin: Equatable, Sendable {
  /// The seed of the fault plan that produced the script.
  package let seed: UInt64
  /// The script's timed commands, shrunk to those that are needed.
  package let lines: [String]

  package init(seed: UInt64, lines: [String]) {
    self.seed = seed
    self.lines = lines
  }
}
