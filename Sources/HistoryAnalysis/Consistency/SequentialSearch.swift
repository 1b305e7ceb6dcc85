import Checkers
import Engine

/// Checks sequential consistency.
extension Consistency.Accesses {
  /// Checks whether a single total order explains every operation. First looks for a cycle among the edges
  /// that any valid order must contain. That's fast but misses some violations, so a search for an order
  /// follows.
  func checkSequential(_ budget: inout Consistency.Budget) throws(Consistency.LimitExceeded) -> Report {
    let cycle = try findConstraintCycle(&budget)
    var search = Consistency.SequentialSearch(self)
    if let cycle {
      // The cycle already proves the violation. The search only adds detail to the report, so cap its cost.
      var searchBudget = Consistency.Budget(
        Bounds(
          steps: min(100_000, budget.bounds.steps - budget.steps), memory: budget.bounds.memory,
          hasTimedOut: budget.bounds.hasTimedOut))
      let deadEnd = try? search.run(&searchBudget)
      return Report(
        .notOk, [makeFinding(deadEnd: deadEnd, cycle: cycle)], steps: budget.steps + searchBudget.steps)
    }
    guard let deadEnd = try search.run(&budget) else { return Report(.ok, steps: budget.steps) }
    return Report(.notOk, [makeFinding(deadEnd: deadEnd, cycle: [])], steps: budget.steps)
  }

  /// Returns a cycle among the edges that any valid order must contain, or nil if there is none. Ignores
  /// reads whose source is ambiguous.
  private func findConstraintCycle(
    _ budget: inout Consistency.Budget
  ) throws(Consistency.LimitExceeded) -> [Consistency.Edge]? {
    let sources = candidateSources.map { $0.count == 1 ? $0[0] : nil }
    var order = try Consistency.PartialOrder(self, includesSessionOrder: true, budget)
    try order.insertSessionOrder(&budget)
    for (read, source) in sources.enumerated() {
      guard case .write(let write)? = source else { continue }
      if let cycle = try order.insert(.init(write, read, .readsFrom), &budget) { return cycle }
    }
    return try saturate(&order, reads: all.indices.filter { !all[$0].isWrite }, sources: sources, &budget)
  }

  private func makeFinding(
    deadEnd: Consistency.SequentialSearch.DeadEnd?, cycle: [Consistency.Edge]
  ) -> Finding {
    var clauses: [String] = []
    var involvedAccesses: [Int] = []
    var linearization: StuckLinearization?
    if let deadEnd {
      let replayResult = replay(deadEnd.order)
      linearization = StuckLinearization(
        order: replayResult.steps, stuckCall: all[deadEnd.blockedAccess].call)
      involvedAccesses.append(deadEnd.blockedAccess)
      let access = all[deadEnd.blockedAccess]
      let subject = keys[access.key].map { "\($0) is" } ?? "the register holds"
      clauses.append(
        "\(describe(deadEnd.blockedAccess)) can't be placed: no total order that preserves each "
          + "process's order lets it see \(describeValue(access.value)); after the longest valid order, "
          + "\(subject) \(describeValue(replayResult.values[access.key]))"
      )
    }
    if !cycle.isEmpty {
      clauses.append("the required order has a cycle: \(explain(cycle))")
      involvedAccesses += cycle.map(\.from).filter { !involvedAccesses.contains($0) }
    }
    return Finding(
      "not sequential", key: deadEnd.flatMap { keys[all[$0.blockedAccess].key] },
      calls: callIndices(of: involvedAccesses),
      clauses.joined(separator: "; "), linearization: linearization, cycle: dependencies(cycle))
  }

  /// Replays an order, returning the state after each step and the final value of each key.
  private func replay(_ order: [Int]) -> (steps: [StuckLinearization.Step], values: [Value]) {
    var values = initialValues
    let steps = order.map { access in
      if all[access].isWrite { values[all[access].key] = all[access].value }
      let state = zip(keys, values).map { key, value in
        key.map { "\($0) = \(describeValue(value))" } ?? describeValue(value)
      }
      return StuckLinearization.Step(call: all[access].call, state: state.joined(separator: ", "))
    }
    return (steps, values)
  }
}

extension Consistency {
  /// A depth-first search for a valid total order of all operations on all keys.
  ///
  /// A search state consists of each process's progress, each key's value, and the set of indeterminate
  /// writes that have taken effect. (A write is indeterminate if its outcome is unknown. All other accesses
  /// are definite.) No state is visited twice. A read that matches the current value is scheduled
  /// immediately, because it can't affect any other operation.
  struct SequentialSearch {
    /// The furthest that a failed search got.
    struct DeadEnd {
      /// The valid order with the most definite accesses.
      var order: [Int]
      /// The earliest access that's still unscheduled at the end of that order.
      var blockedAccess: Int
    }

    private let accesses: Accesses
    /// The definite accesses of each process.
    private let sessions: [[Int]]
    /// The indeterminate writes that some read may have seen. Each can take effect once the first
    /// `predecessorCount` definite accesses of its process have been scheduled.
    private let indeterminateWrites: [(write: Int, predecessorCount: Int)]
    /// The interned value of each access.
    private let valueIDs: [UInt32]
    private let totalDefiniteCount: Int
    /// The search state, packed for hashing: each process's position in its session, then each key's interned
    /// value, then a flag for each indeterminate write that's 1 once the write has taken effect.
    private var state: [UInt32]
    /// The accesses scheduled so far.
    private var order: [Int] = []
    private var bestOrder: [Int] = []
    /// The number of definite accesses in `order`.
    private var definiteCount = 0
    private var bestDefiniteCount = -1
    /// Each process's next access at the end of `bestOrder`.
    private var blockedAccesses: [Int] = []

    init(_ accesses: Accesses) {
      self.accesses = accesses
      sessions = accesses.sessions.map { $0.filter { accesses.all[$0].isDefinite } }
      totalDefiniteCount = sessions.reduce(0) { $0 + $1.count }
      var mayHaveBeenRead = Array(repeating: false, count: accesses.all.count)
      for sources in accesses.candidateSources {
        for case .write(let write) in sources { mayHaveBeenRead[write] = true }
      }
      indeterminateWrites = accesses.all.indices.filter {
        !accesses.all[$0].isDefinite && mayHaveBeenRead[$0]
      }.map {
        ($0, accesses.sessionPredecessors(of: $0).count)
      }
      var values = Interner<Value>()
      let initialIDs = accesses.initialValues.map { UInt32(values.intern($0)) }
      valueIDs = accesses.all.map { UInt32(values.intern($0.value)) }
      state =
        Array(repeating: 0, count: sessions.count) + initialIDs
        + Array(repeating: 0, count: indeterminateWrites.count)
    }

    /// Returns the furthest dead end, or nil if a valid order exists.
    mutating func run(_ budget: inout Budget) throws(LimitExceeded) -> DeadEnd? {
      var visited = Interner<[UInt32]>()
      var frames: [(state: [UInt32], orderLength: Int, definiteCount: Int, choices: [Int])] = []
      scheduleMatchingReads()
      while true {
        if definiteCount == totalDefiniteCount { return nil }
        updateBestOrder()
        if visited.insert(state) {
          try budget.checkMemory(bytes: visited.elements.count * (state.count * 4 + 48))
          frames.append((state, order.count, definiteCount, choices()))
        }
        while let last = frames.last, last.choices.isEmpty { frames.removeLast() }
        guard !frames.isEmpty else {
          return DeadEnd(order: bestOrder, blockedAccess: blockedAccesses.min() ?? 0)
        }
        let choice = frames[frames.count - 1].choices.removeLast()
        let frame = frames[frames.count - 1]
        state = frame.state
        definiteCount = frame.definiteCount
        order.removeLast(order.count - frame.orderLength)
        try budget.countStep()
        scheduleWrite(choice)
        scheduleMatchingReads()
      }
    }

    /// Returns the process's next unscheduled access, or nil if it has none left.
    private func nextAccess(of process: Int) -> Int? {
      let position = Int(state[process])
      return position < sessions[process].count ? sessions[process][position] : nil
    }

    private func currentValueID(of key: Int) -> UInt32 { state[sessions.count + key] }

    /// Advances each process past any reads that match the current values.
    private mutating func scheduleMatchingReads() {
      for process in sessions.indices {
        while let access = nextAccess(of: process), !accesses.all[access].isWrite,
          currentValueID(of: accesses.all[access].key) == valueIDs[access]
        {
          state[process] += 1
          order.append(access)
          definiteCount += 1
        }
      }
    }

    /// Schedules a write. A `choice` below `sessions.count` selects that process's next write. Any other
    /// selects `indeterminateWrites[choice - sessions.count]`.
    private mutating func scheduleWrite(_ choice: Int) {
      let access: Int
      if choice < sessions.count {
        access = sessions[choice][Int(state[choice])]
        state[choice] += 1
        definiteCount += 1
      } else {
        access = indeterminateWrites[choice - sessions.count].write
        state[choice + accesses.keys.count] = 1
      }
      state[sessions.count + accesses.all[access].key] = valueIDs[access]
      order.append(access)
    }

    /// Returns the writes that could be scheduled next, encoded as for `scheduleWrite`. Writes that would
    /// unblock a read go at the end, where the search tries them first.
    private func choices() -> [Int] {
      var otherChoices: [Int] = []
      var preferredChoices: [Int] = []
      func add(_ choice: Int, _ write: Int) {
        let unblocksRead = sessions.indices.contains { process in
          guard let read = nextAccess(of: process), !accesses.all[read].isWrite else { return false }
          return accesses.candidateSources[read].contains(.write(write))
        }
        if unblocksRead {
          preferredChoices.append(choice)
        } else {
          otherChoices.append(choice)
        }
      }
      for process in sessions.indices {
        if let access = nextAccess(of: process), accesses.all[access].isWrite { add(process, access) }
      }
      for (index, candidate) in indeterminateWrites.enumerated()
      where state[sessions.count + accesses.keys.count + index] == 0
        && Int(state[accesses.all[candidate.write].process]) >= candidate.predecessorCount
      {
        add(sessions.count + index, candidate.write)
      }
      return otherChoices + preferredChoices
    }

    private mutating func updateBestOrder() {
      guard definiteCount > bestDefiniteCount else { return }
      bestDefiniteCount = definiteCount
      bestOrder = order
      blockedAccesses = sessions.indices.compactMap { nextAccess(of: $0) }
    }
  }
}
