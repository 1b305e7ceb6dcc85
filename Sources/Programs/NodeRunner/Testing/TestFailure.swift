import Engine

/// Why a run didn't pass.
package struct TestFailure: Equatable, Sendable {
  /// What kind of thing went wrong. Shrinking keeps this the same.
  package enum Kind: Hashable, Sendable {
    /// A node broke the protocol, exited or hung.
    case nodeProblem(NodeProblem.Kind)
    /// The workload's checker found an anomaly with this name.
    case anomaly(String)
    /// Messages multiplied until we stopped the run.
    case messageStorm
    case lowAvailability, tooManyMessages, slowConvergence

    /// A name for scripts, which doesn't change with the wording of the explanation.
    package var name: String {
      switch self {
      case .nodeProblem(let kind): kind.rawValue
      case .anomaly(let name): name
      case .messageStorm: "message-storm"
      case .lowAvailability: "low-availability"
      case .tooManyMessages: "too-many-messages"
      case .slowConvergence: "slow-convergence"
      }
    }

    package var isNodeProblem: Bool { if case .nodeProblem = self { true } else { false } }

    var isAnomaly: Bool { if case .anomaly = self { true } else { false } }
  }

  package let kind: Kind
  /// What happened, in plain English. It can quote the program's output, so sanitize it before printing.
  package let explanation: String
  /// The moment to look at, if there is one.
  package let time: Instant?

  init(_ kind: Kind, at time: Instant? = nil, _ explanation: String) {
    self.kind = kind
    self.explanation = explanation
    self.time = time
  }

  /// Returns the same failure with more paragraphs of explanation.
  func adding(_ paragraphs: [String]) -> TestFailure {
    TestFailure(kind, at: time, ([explanation] + paragraphs).joined(separator: "\n"))
  }
}
