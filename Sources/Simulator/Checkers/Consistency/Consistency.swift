import Engine

/// The register consistency models that are weaker than linearizability.
///
/// A history may contain only reads and writes (`read` and `write`, or `get` and `put`). Failed operations
/// had no effect, and reads without a response are ignored. A write without a response is indeterminate: it
/// may take effect at any time after its invocation, even after later operations by the same process, and
/// only a read of its value proves that it did. None of the models depends on real time.
///
/// Each case cites its source. For a comparison, see Viotti & Vukolić, Consistency in Non-Transactional
/// Distributed Storage Systems, ACM Computing Surveys 2016.
package enum Consistency: String, Hashable, Sendable, CaseIterable {
  /// For each process, its reads and everyone's writes fit into an order that respects causality. In that
  /// order, every read returns the latest write to its key. This variant is called causal memory. It's
  /// stronger than weak causal consistency, and incomparable with causal convergence.
  ///
  /// Source: Ahamad, Neiger, Burns, Kohli & Hutto, Causal Memory: Definitions, Implementation, and
  /// Programming, Distributed Computing 1995. Findings are named after the "bad patterns" in Bouajjani, Enea,
  /// Guerraoui & Hamza, On Verifying Causal Consistency, POPL 2017, section 3.
  case causal
  /// A process always reads its own latest write or a newer one.
  ///
  /// Source for all four session guarantees: Terry, Demers, Petersen, Spreitzer, Theimer & Welch, Session
  /// Guarantees for Weakly Consistent Replicated Data, PDIS 1994.
  case readYourWrites = "read-your-writes"
  /// A process never reads a version older than one it has already read.
  case monotonicReads = "monotonic-reads"
  /// A process that has seen a write also sees that writer's earlier writes, in order.
  case monotonicWrites = "monotonic-writes"
  /// A process that has seen a write also sees everything the writer had read beforehand.
  case writesFollowReads = "writes-follow-reads"
}

/// An error indicating that a history can't be checked against a consistency model.
package enum ConsistencyError: Error, Equatable, Sendable, CustomStringConvertible {
  /// The call at this index is neither a read nor a write.
  case unsupportedOperation(function: String, callIndex: Int)

  package var description: String {
    switch self {
    case .unsupportedOperation(let function, let call):
      "operation \(call) is \(quotedForMessage(function)); expected read and write, or get and put, "
        + "the only operations that the weaker consistency models support"
    }
  }
}

extension Consistency {
  /// Checks whether a history of register operations satisfies this consistency model.
  ///
  /// If the same value was written to a key more than once, a read may have seen any of those writes, so the
  /// check tries every combination. The verdict is `unknown` if there are too many, or if the check exceeds
  /// `bounds`.
  ///
  /// - Parameter initial: Returns a key's value before its first write.
  /// - Throws: `ConsistencyError` if an operation is neither a read nor a write.
  package func check(
    _ history: History, initial: (Value?) -> Value = { _ in .none }, within bounds: Bounds = Bounds()
  ) throws(ConsistencyError) -> Report {
    // A write of an unknown value could explain any read. Check the history without such writes, and treat a
    // violation as inconclusive.
    if let unknownWrite = history.calls.firstIndex(where: \.hasUnknownArgument) {
      var reducedHistory = history
      // Mark them as failed instead of removing them, so that call indices stay valid.
      for index in reducedHistory.calls.indices where reducedHistory.calls[index].hasUnknownArgument {
        reducedHistory.calls[index].outcome = .fail
      }
      let report = try check(reducedHistory, initial: initial, within: bounds)
      if report.verdict != .notOk { return report }
      return Report(
        .unknown,
        unknownReason:
          "\(history.summary(of: unknownWrite)) has no value and no response, so what it wrote is unknown, "
          + "and the other results can't be explained without it", steps: report.steps)
    }
    let accesses = try Accesses(history, initial: initial)
    let thinAirReads = accesses.thinAirReads()
    if !thinAirReads.isEmpty { return Report(.notOk, thinAirReads) }
    var budget = Budget(bounds)
    do {
      return try accesses.checkEachReadsFromMapping(&budget) { readsFrom, budget throws(LimitExceeded) in
        self == .causal
          ? try accesses.causalFindings(readsFrom, &budget)
          : try accesses.sessionFindings(of: self, readsFrom, &budget)
      }
    } catch {
      return Report(.unknown, unknownReason: error.description, steps: budget.steps)
    }
  }

  /// The resource limit that a check exceeded.
  enum LimitExceeded: Error, CustomStringConvertible {
    case steps, memory, time

    var description: String {
      switch self {
      case .steps: "the check reached its step limit"
      case .memory: "the check reached its memory limit"
      case .time: "the check timed out"
      }
    }
  }

  /// Counts a check's steps and enforces its resource limits.
  struct Budget {
    private(set) var steps = 0
    let bounds: Bounds

    init(_ bounds: Bounds) { self.bounds = bounds }

    /// Counts one step. Checks the time limit only once every 1,024 steps.
    mutating func countStep() throws(LimitExceeded) {
      if steps >= bounds.steps { throw .steps }
      steps += 1
      if steps & 1023 == 0, bounds.hasTimedOut() { throw .time }
    }

    /// Throws if a data structure of this size would exceed the memory limit.
    func checkMemory(bytes: Int) throws(LimitExceeded) {
      if bytes > bounds.memory { throw .memory }
    }
  }
}
