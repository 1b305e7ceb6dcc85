import Engine

/// The result of a check.
package enum Verdict: String, Hashable, Sendable {
  case ok
  case notOk = "not ok"
  /// The checker could not decide: it reached a bound, or the history shows too little.
  case unknown
}

/// A verdict with its reasons. It is plain data, so the screen, the lessons and the command line can each
/// present it in their own way.
package struct Report: Equatable, Sendable {
  package var verdict: Verdict
  /// The violations, then the anomalies that the checked level allows. Only violations make the
  /// verdict `notOk`.
  package var findings: [Finding]
  /// One sentence that says why the verdict is `unknown`; nil for other verdicts.
  package var obstacle: String?
  /// The number of steps that the search took, counted as in `Bounds.steps`.
  package var steps: Int
  /// What the checker counted, such as the lost elements of a set, in the order in which to show it.
  package var counts: [Count] = []

  package struct Count: Equatable, Sendable {
    package let name: String
    package let value: Int
    package init(_ name: String, _ value: Int) {
      self.name = name
      self.value = value
    }
  }

  package init(_ verdict: Verdict, _ findings: [Finding] = [], obstacle: String? = nil, steps: Int = 0) {
    self.verdict = verdict
    self.findings = findings
    self.obstacle = obstacle
    self.steps = steps
  }
}

/// A violation, or an anomaly that is reported although the checked level allows it.
package struct Finding: Equatable, Sendable {
  /// The usual name of the violation: `not linearizable`, `G1c`, `monotonic reads`.
  package var name: String
  package var key: Value?
  /// The operations that show it, as indices of `History.calls`, in the order in which `sentence` names them.
  package var calls: [Int]
  /// An explanation for learners, in one sentence.
  package var sentence: String
  /// The proof that the operations have no valid order, if the checker found one.
  package var linearization: StuckLinearization?
  /// The dependency cycle, if there is one. Each edge begins where the previous one ends.
  package var cycle: [Dependency]
  /// Whether the checked level allows it, so that it does not affect the verdict.
  package var isAllowed = false

  package init(
    _ name: String, key: Value? = nil, calls: [Int], _ sentence: String,
    linearization: StuckLinearization? = nil,
    cycle: [Dependency] = []
  ) {
    self.name = name
    self.key = key
    self.calls = calls
    self.sentence = sentence
    self.linearization = linearization
    self.cycle = cycle
  }
}

/// The longest valid order that a search found, and the operation that cannot follow it.
package struct StuckLinearization: Equatable, Sendable {
  /// The operations of that order as indices of `History.calls`, each with the state after it as text.
  package var order: [Step]
  /// The operation that fits into no valid order: the first one whose result makes the history impossible.
  package var stuck: Int

  package struct Step: Hashable, Sendable {
    package var call: Int
    package var state: String
    package init(call: Int, state: String) {
      self.call = call
      self.state = state
    }
  }
  package init(order: [Step], stuck: Int) {
    self.order = order
    self.stuck = stuck
  }
}

/// A dependency between two operations: `from` comes before `to` in every valid order.
package struct Dependency: Equatable, Sendable {
  package enum Kind: String, Hashable, Sendable {
    /// `ww`: `to` overwrote what `from` wrote. `wr`: `to` read what `from` wrote. `rw`: `to` overwrote
    /// what `from` read.
    case ww, wr, rw
    /// `process`: the same process invoked both, `from` first. `realtime`: `from` had ended
    /// before `to` began.
    case process, realtime
    /// A session guarantee requires that `from` is the older write, because a read returned the
    /// value of `to`.
    case session
  }
  package var from: Int
  package var to: Int
  package var kind: Kind
  /// The reason as a clause: `T2 read the list before T1's append`.
  package var reason: String
  package init(from: Int, to: Int, _ kind: Kind, _ reason: String) {
    self.from = from
    self.to = to
    self.kind = kind
    self.reason = reason
  }
}

/// The limits of a check. When it reaches one, the verdict is `unknown`.
package struct Bounds: Sendable {
  /// The maximum number of steps of a search. A linearizability check takes one step for each state
  /// transition that it tries.
  package var steps: Int
  /// The maximum memory of a search, in bytes.
  package var memory: Int
  /// Returns whether the time limit has passed. The search calls it now and then, because this module
  /// reads no clock.
  package var isTimeOver: @Sendable () -> Bool

  package init(
    steps: Int = .max, memory: Int = 1 << 30, isTimeOver: @escaping @Sendable () -> Bool = { false }
  ) {
    self.steps = steps
    self.memory = memory
    self.isTimeOver = isTimeOver
  }
}

/// Makes the reports of the parts `0..<count` of a check, and returns them in this order. They do not depend
/// on each other, so a caller that has threads can make them side by side. This module has none.
package typealias PartRunner = (_ count: Int, _ report: @Sendable (Int) -> Report) -> [Report]
