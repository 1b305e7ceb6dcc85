import Engine

/// Whether the replies in a run were right, and if not, why.
package struct WorkloadVerdict: Equatable, Sendable {
  package enum Outcome: String, Sendable { case valid, invalid, unknown }

  /// One way in which the run went wrong, with the first or clearest example.
  package struct Failure: Equatable, Sendable {
    /// A name that stays the same from run to run, such as `lost-element` or `G1c`.
    package let kind: String
    /// What happened and why it can't be right. It has a few short paragraphs, one per line.
    package let explanation: String
    /// When a client saw the problem.
    package let time: Instant
    /// The numbers of the operations that the explanation mentions.
    package let operations: [Int]
    /// The value that didn't arrive, if that's what went wrong.
    package let missing: MissingValue?
  }

  /// A count that describes the run, such as how many elements were lost.
  package struct Statistic: Equatable, Sendable {
    package let name: String
    package let value: Int
  }

  /// At most one failure of each kind, with the most telling first.
  package internal(set) var failures: [Failure] = []
  /// Why the run proves nothing either way, in a sentence. It's nil unless the outcome is `unknown`.
  package internal(set) var unknownReason: String?
  /// Whether the checker gave up on some of the history, and so may have missed a wrong answer.
  package internal(set) var isIncomplete = false
  package internal(set) var statistics: [Statistic] = []
  /// For `broadcast` and `g-set`, how long each value took to show up in every read, in ascending order.
  package internal(set) var stableLatencies: [Duration] = []

  package var outcome: Outcome {
    guard failures.isEmpty else { return .invalid }
    return unknownReason == nil ? .valid : .unknown
  }

  /// Adds a failure, unless there's already one of this kind.
  ///
  /// The explanation consists of the headline, then the story of each exchange, and then the reason. If
  /// the last exchange involved a stale read from a service, that comes at the end.
  ///
  /// - Parameters:
  ///   - evidence: The exchanges that show the problem, ending with the one that gave it away.
  ///   - mayBeStale: False if no stale read could have caused it. One can only bring back what was once true.
  mutating func fail(
    _ kind: String, _ headline: @autoclosure () -> String, evidence: [Exchange], missing: MissingValue? = nil,
    mayBeStale: Bool = true, because reason: @autoclosure () -> String
  ) {
    guard !failures.contains(where: { $0.kind == kind }) else { return }
    let stories = evidence.sorted { $0.operation.number < $1.operation.number }.map(\.story)
    let cause = evidence.suffix(mayBeStale ? 1 : 0).compactMap {
      $0.staleRead?.explanation(readerName: $0.node)
    }
    let explanation = ([headline()] + stories + [reason()] + cause).joined(separator: "\n")
    failures.append(
      Failure(
        kind: kind, explanation: explanation, time: evidence.last?.endTime ?? .zero,
        operations: evidence.map(\.operation.number), missing: missing))
  }

  mutating func giveUp(because reason: String) {
    unknownReason = reason
    isIncomplete = true
  }

  mutating func count(_ name: String, _ value: Int) { statistics.append(Statistic(name: name, value: value)) }
}
