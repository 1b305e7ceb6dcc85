import Checkers
import Engine

/// The consistency models for registers that are weaker than linearizability.
///
/// A history has only reads and writes (`read` and `write`, or `get` and `put`). An operation that failed did
/// not happen. A read without an answer says nothing. A write without an answer may have happened at any time
/// after its invocation, so the later operations of its process are not ordered after it. Only a read of its
/// value proves that it happened. No model except `eventual` uses real time.
///
/// Sources: one for each model, below. Viotti & Vukolić, Consistency in Non-Transactional Distributed Storage
/// Systems, ACM Computing Surveys 2016, compare them.
package enum Consistency: String, Hashable, Sendable, CaseIterable {
  /// There is one order of all operations on all keys that keeps the order of each process, and in which each
  /// read returns the last write to its key.
  ///
  /// Source: Lamport, How to Make a Multiprocessor Computer That Correctly Executes Multiprocess Programs,
  /// IEEE Transactions on Computers 1979.
  case sequential
  /// For each process, there is an order of all writes and its own reads that keeps causality, and in which
  /// each read returns the last write to its key. This is causal memory. It is stronger than weak causal
  /// consistency, and neither stronger nor weaker than causal convergence.
  ///
  /// Sources: Ahamad, Neiger, Burns, Kohli & Hutto, Causal Memory: Definitions, Implementation, and
  /// Programming, Distributed Computing 1995. The findings have the names of the bad patterns of Bouajjani,
  /// Enea, Guerraoui & Hamza, On Verifying Causal Consistency, POPL 2017, section 3.
  case causal
  /// A process reads its own last write, or something newer.
  ///
  /// Source of this and the next three: Terry, Demers, Petersen, Spreitzer, Theimer & Welch, Session
  /// Guarantees for Weakly Consistent Replicated Data, PDIS 1994.
  case readYourWrites = "read-your-writes"
  /// A process never reads an older version than it has read before.
  case monotonicReads = "monotonic-reads"
  /// A process that has seen a write also sees the earlier writes of the same writer, and sees them in order.
  case monotonicWrites = "monotonic-writes"
  /// A process that has seen a write also sees what the writer had read before it.
  case writesFollowReads = "writes-follow-reads"
  /// After the writes to a key have ended, all processes come to read the same value, and it is
  /// a written one.
  ///
  /// Source: Vogels, Eventually Consistent, CACM 2009.
  case eventual
}

/// The evidence that the session guarantees use to decide that one version of a key is older than another.
package enum VersionOrder: String, Hashable, Sendable {
  /// Only the order within a process: its own writes to the key, and its reads of the key before such a
  /// write. Nothing else is certain in a system that promises only session guarantees.
  case sessions
  /// Also real time: a write that was acknowledged before another was invoked is older. Use it only for a
  /// system that orders its writes like this, as most systems with one primary do.
  case realtime
}

/// Why a history cannot be checked.
package enum ConsistencyError: Error, Equatable, Sendable, CustomStringConvertible {
  /// The call with this index is neither a read nor a write.
  case notARegister(function: String, call: Int)

  package var description: String {
    switch self {
    case .notARegister(let function, let call):
      "operation \(call) is \(quotedForMessage(function)); expected read and write, or get and put, "
        + "the only operations that the weaker consistency models support"
    }
  }
}

extension Consistency {
  /// Checks whether a history of registers satisfies this consistency model.
  ///
  /// If several writes wrote the same value to a key, a read may have seen any of them. The check then tries
  /// every combination. If there are too many, the verdict is `unknown`.
  ///
  /// - Parameters:
  ///   - initial: the value of a key before the first write to it.
  ///   - settled: for `eventual` only: the check ignores reads that began before this position (a position as
  ///     in `Call.invoked`).
  ///   - versions: the evidence that the session guarantees may use.
  package func check(
    _ history: History, initial: (Value?) -> Value = { _ in .none }, settled: Int = 0,
    versions: VersionOrder = .sessions, within bounds: Bounds = Bounds()
  ) throws(ConsistencyError) -> Report {
    // A write that may have written anything explains whatever the others do not.
    if let unclear = history.calls.firstIndex(where: \.hasUnknownArgument) {
      var rest = history
      // Marking them as failed keeps the indices by which findings and errors name operations.
      for index in rest.calls.indices where rest.calls[index].hasUnknownArgument {
        rest.calls[index].outcome = .fail
      }
      let report = try check(rest, initial: initial, settled: settled, versions: versions, within: bounds)
      if report.verdict != .notOk { return report }
      return Report(
        .unknown,
        obstacle: "\(history.words(of: unclear)) has no value and no response, so what it wrote is unknown, "
          + "and the other results can't be explained without it", steps: report.steps)
    }
    let accesses = try Accesses(history, initial: initial)
    let impossible = accesses.thinAirReads()
    if !impossible.isEmpty { return Report(.notOk, impossible) }
    var budget = Budget(bounds)
    do {
      switch self {
      case .sequential: return try accesses.sequential(&budget)
      case .causal:
        return try accesses.tryingSources(&budget) { sources, budget throws(Overrun) in
          try accesses.causalFindings(sources, &budget)
        }
      case .readYourWrites, .monotonicReads, .monotonicWrites, .writesFollowReads:
        return try accesses.tryingSources(&budget) { sources, budget throws(Overrun) in
          try accesses.sessionFindings(of: self, sources, versions, &budget)
        }
      case .eventual: return accesses.convergence(after: settled)
      }
    } catch {
      return Report(.unknown, obstacle: error.description, steps: budget.steps)
    }
  }

  /// The bound that a check has reached.
  enum Overrun: Error, CustomStringConvertible {
    case steps, memory, time
    var description: String {
      switch self {
      case .steps: "the check reached its step limit"
      case .memory: "the check reached its memory limit"
      case .time: "the check timed out"
      }
    }
  }

  /// The steps that a check has taken, and its bounds.
  struct Budget {
    private(set) var steps = 0
    let bounds: Bounds
    init(_ bounds: Bounds) { self.bounds = bounds }

    mutating func spend() throws(Overrun) {
      if steps >= bounds.steps { throw .steps }
      steps += 1
      if steps & 1023 == 0, bounds.isTimeOver() { throw .time }
    }
    func fits(bytes: Int) throws(Overrun) { if bytes > bounds.memory { throw .memory } }
  }
}
