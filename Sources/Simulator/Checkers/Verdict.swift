import Engine

/// The result of a check.
package enum Verdict: String, Hashable, Sendable {
  case ok
  case notOk = "not ok"

  /// The checker couldn't decide, because it hit a bound or the history has too little information.
  case unknown
}

/// A verdict and the evidence for it. This is plain data, so the UI, lessons and command line can each
/// present it in their own way.
package struct Report: Equatable, Sendable {
  package var verdict: Verdict

  /// The violations, followed by any anomalies that are allowed (by a weak isolation level, for example).
  /// Only violations make the verdict `notOk`.
  package var findings: [Finding]

  /// A sentence explaining why the verdict is `unknown`, or nil for any other verdict.
  package var unknownReason: String?

  /// The number of search steps taken, in the same units as `Bounds.steps`.
  package var steps: Int

  package init(_ verdict: Verdict, _ findings: [Finding] = [], unknownReason: String? = nil, steps: Int = 0) {
    self.verdict = verdict
    self.findings = findings
    self.unknownReason = unknownReason
    self.steps = steps
  }
}

/// A violation, or an anomaly that's worth reporting even though the model or isolation level being checked
/// allows it.
package struct Finding: Equatable, Sendable {
  package static let thinAirReadName = "thin-air read"

  /// The standard name of the anomaly, such as `not linearizable`, `G1c` or `monotonic reads`.
  package var name: String

  package var key: Value?

  /// The operations involved, as indices into `History.calls`.
  package var calls: [Int]

  /// A one-sentence explanation for the learner.
  package var explanation: String

  /// Where the search for a valid order got stuck, if the checker has that information.
  package var linearization: StuckLinearization?

  /// The dependency cycle, or empty if there is none. Each edge starts where the previous one ends.
  package var cycle: [Dependency]

  /// Whether the model or isolation level allows this anomaly, in which case it doesn't affect the verdict.
  package var isAllowed = false

  /// Whether the anomaly is a read of a value that no write could have stored.
  package var isThinAirRead: Bool { name == Self.thinAirReadName }

  package init(
    _ name: String, key: Value? = nil, calls: [Int], _ explanation: String,
    linearization: StuckLinearization? = nil,
    cycle: [Dependency] = []
  ) {
    self.name = name
    self.key = key
    self.calls = calls
    self.explanation = explanation
    self.linearization = linearization
    self.cycle = cycle
  }
}

/// The longest valid order that a search found, and the operation that can't come next.
package struct StuckLinearization: Equatable, Sendable {
  /// The operations that were linearized successfully.
  package var order: [Step]

  /// The first operation whose result rules out every order, as an index into `History.calls`.
  package var stuckCall: Int

  /// An operation, as an index into `History.calls`, and a description of the state it leaves behind.
  package struct Step: Hashable, Sendable {
    package var call: Int
    package var state: String

    package init(call: Int, state: String) {
      self.call = call
      self.state = state
    }
  }

  package init(order: [Step], stuckCall: Int) {
    self.order = order
    self.stuckCall = stuckCall
  }
}

/// An edge in a dependency graph: operation `from` must precede operation `to` in every valid order.
package struct Dependency: Equatable, Sendable {
  /// Why one operation must precede another. `ww`, `wr` and `rw` stand for write-write, write-read and
  /// read-write.
  package enum Kind: String, Hashable, Sendable {
    /// `to` overwrote a value that `from` wrote.
    case ww

    /// `to` read a value that `from` wrote.
    case wr

    /// `to` overwrote a value that `from` read.
    case rw

    /// The same process invoked `from` and then `to`.
    case process

    /// `from` completed before `to` was invoked.
    case realtime

    /// A read returned the value of `to`, so a session guarantee requires `from` to be the older write.
    case session
  }

  package var from: Int
  package var to: Int
  package var kind: Kind

  /// A clause that justifies the edge, such as `T2 read the list before T1's append`.
  package var reason: String

  package init(from: Int, to: Int, _ kind: Kind, _ reason: String) {
    self.from = from
    self.to = to
    self.kind = kind
    self.reason = reason
  }
}

/// Resource limits for a check. Reaching any of them makes the verdict `unknown`.
package struct Bounds: Sendable {
  /// The maximum number of search steps. A linearizability check counts each state transition it tries.
  package var steps: Int

  /// The maximum amount of memory a search may use, in bytes.
  package var memory: Int

  /// Returns whether the time limit has passed. This module has no clock, so searches poll this closure.
  package var hasTimedOut: @Sendable () -> Bool

  package init(
    steps: Int = .max, memory: Int = 1 << 30, hasTimedOut: @escaping @Sendable () -> Bool = { false }
  ) {
    self.steps = steps
    self.memory = memory
    self.hasTimedOut = hasTimedOut
  }
}

/// Calls `report` for each index in `0..<count` and returns the results in index order.
///
/// The calls are independent. This module is single-threaded, but a caller can supply a parallel runner.
package typealias BatchRunner = (_ count: Int, _ report: @Sendable (Int) -> Report) -> [Report]
