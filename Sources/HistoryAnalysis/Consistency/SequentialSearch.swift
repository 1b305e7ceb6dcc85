import Checkers
import Engine

/// Checks sequential consistency.
extension Consistency.Accesses {
  /// Checks whether a single total order explains every operation. First looks for a cycle among the edges
  /// that any valid order must contain, which is fast but misses some violations, then searches for an order.
  func sequential(_ budget: inout Consistency.Budget) throws(Consistency.Overrun) -> Report {
    let cycle = try forcedCycle(&budget)
    var search = Consistency.SequentialSearch(self)
    if let cycle {
      // The cycle already proves the violation. The search only adds detail to the report, so cap its cost.
      var searchBudget = Consistency.Budget(
        Bounds(
          steps: min(100_000, budget.bounds.steps - budget.steps), memory: budget.bounds.memory,
          isTimeOver: budget.bounds.isTimeOver))
      let deadEnd = try? search.run(&searchBudget)
      return Report(.notOk, [finding(deadEnd, cycle)], steps: budget.steps + searchBudget.steps)
    }
    guard let deadEnd = try search.run(&budget) else { return Report(.ok, steps: budget.steps) }
    return Report(.notOk, [finding(deadEnd, [])], steps: budget.steps)
  }

  /// Returns a cycle among the edges that any valid order must contain, or nil if there is none. Ignores
  /// reads whose source is ambiguous.
  private func forcedCycle(
    _ budget: inout Consistency.Budget
  ) throws(Consistency.Overrun) -> [Consistency.Edge]? {
    let sources = candidates.map { $0.count == 1 ? $0[0] : nil }
    var order = try Consistency.PartialOrder(self, keepsSessions: true, budget)
    try order.insertSessions(&budget)
    for (read, source) in sources.enumerated() {
      guard case .write(let write)? = source else { continue }
      if let cycle = try order.insert(.init(write, read, .seen), &budget) { return cycle }
    }
    return try saturate(&order, all.indices.filter { !all[$0].isWrite }, sources, &budget)
  }

  private func finding(
    _ deadEnd: Consistency.SequentialSearch.Deepest?, _ cycle: [Consistency.Edge]
  ) -> Finding {
    var clauses: [String] = []
    var involvedAccesses: [Int] = []
    var linearization: StuckLinearization?
    if let deadEnd {
      let order = states(of: deadEnd.order)
      linearization = StuckLinearization(order: order.steps, stuck: all[deadEnd.stuck].call)
      involvedAccesses.append(deadEnd.stuck)
      let access = all[deadEnd.stuck]
      let subject = keys[access.key].map { "\($0) is" } ?? "the register holds"
      clauses.append(
        "\(words(deadEnd.stuck)) can't be placed: no total order that preserves each "
          + "process's order lets it see \(word(access.value)); after the longest valid order, "
          + "\(subject) \(word(order.values[access.key]))"
      )
    }
    if !cycle.isEmpty {
      clauses.append(
        "the required order has a cycle: \(reasons(cycle))")
      involvedAccesses += cycle.map(\.from).filter { !involvedAccesses.contains($0) }
    }
    return Finding(
      "not sequential", key: deadEnd.flatMap { keys[all[$0.stuck].key] }, calls: calls(involvedAccesses),
      clauses.joined(separator: "; "), linearization: linearization, cycle: dependencies(cycle))
  }

  /// Replays an order, returning the state after each step and the final value of each key.
  private func states(of order: [Int]) -> (steps: [StuckLinearization.Step], values: [Value]) {
    var values = initial
    let steps = order.map { access in
      if all[access].isWrite { values[all[access].key] = all[access].value }
      let state = zip(keys, values).map { key, value in
        key.map { "\($0) = \(word(value))" } ?? word(value)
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
  /// writes that have taken effect. No state is visited twice. A read that matches the current value is
  /// scheduled immediately, because it can't affect any other operation.
  struct SequentialSearch {
    /// The furthest that a failed search got.
    struct Deepest {
      /// The valid order with the most definite accesses.
      var order: [Int]
      /// The earliest access that's still unscheduled at the end of that order.
      var stuck: Int
    }

    private let accesses: Accesses
    /// The definite accesses of each process.
    private let sessions: [[Int]]
    /// The indeterminate writes that some read may have seen. Each can take effect once the first
    /// `predecessorCount` definite accesses of its process have been scheduled.
    private let pending: [(write: Int, predecessorCount: Int)]
    /// The interned value of each access.
    private let numbers: [UInt32]
    private let total: Int
    /// The search state, packed for hashing: each process's position in its session, then each key's interned
    /// value, then a flag for each indeterminate write that's 1 once the write has taken effect.
    private var state: [UInt32]
    /// The accesses scheduled so far.
    private var order: [Int] = []
    private var best: [Int] = []
    /// The number of definite accesses in `order`.
    private var certain = 0
    private var mostCertain = -1
    /// Each process's next access at the end of `bestOrder`.
    private var waiting: [Int] = []

    init(_ accesses: Accesses) {
      self.accesses = accesses
      sessions = accesses.sessions.map { $0.filter { accesses.all[$0].isSure } }
      total = sessions.reduce(0) { $0 + $1.count }
      var mayHaveBeenRead = Array(repeating: false, count: accesses.all.count)
      for sources in accesses.candidates {
        for case .write(let write) in sources { mayHaveBeenRead[write] = true }
      }
      pending = accesses.all.indices.filter { !accesses.all[$0].isSure && mayHaveBeenRead[$0] }.map {
        ($0, accesses.before($0).count)
      }
      var values = Interner<Value>()
      let initialIDs = accesses.initial.map { UInt32(values.number(of: $0)) }
      numbers = accesses.all.map { UInt32(values.number(of: $0.value)) }
      state =
        Array(repeating: 0, count: sessions.count) + initialIDs + Array(repeating: 0, count: pending.count)
    }

    /// Returns the furthest dead end, or nil if a valid order exists.
    mutating func run(_ budget: inout Budget) throws(Overrun) -> Deepest? {
      var visited = Interner<[UInt32]>()
      var frames: [(state: [UInt32], orderLength: Int, definiteCount: Int, choices: [Int])] = []
      takeReads()
      while true {
        if certain == total { return nil }
        note()
        if visited.insert(state) {
          try budget.fits(bytes: visited.elements.count * (state.count * 4 + 48))
          frames.append((state, order.count, certain, choices()))
        }
        while let last = frames.last, last.choices.isEmpty { frames.removeLast() }
        guard !frames.isEmpty else { return Deepest(order: best, stuck: waiting.min() ?? 0) }
        let choice = frames[frames.count - 1].choices.removeLast()
        let frame = frames[frames.count - 1]
        state = frame.state
        certain = frame.definiteCount
        order.removeLast(order.count - frame.orderLength)
        try budget.spend()
        place(choice)
        takeReads()
      }
    }

    /// Returns the process's next unscheduled access, or nil if it has none left.
    private func head(_ process: Int) -> Int? {
      let position = Int(state[process])
      return position < sessions[process].count ? sessions[process][position] : nil
    }

    private func held(_ key: Int) -> UInt32 { state[sessions.count + key] }

    /// Advances each process past any reads that match the current values.
    private mutating func takeReads() {
      for process in sessions.indices {
        while let access = head(process), !accesses.all[access].isWrite,
          held(accesses.all[access].key) == numbers[access]
        {
          state[process] += 1
          order.append(access)
          certain += 1
        }
      }
    }

    /// Schedules a write. `choice` is either a process, meaning that process's next write, or
    /// `sessions.count` plus an index into `indeterminateWrites`.
    private mutating func place(_ choice: Int) {
      let access: Int
      if choice < sessions.count {
        access = sessions[choice][Int(state[choice])]
        state[choice] += 1
        certain += 1
      } else {
        access = pending[choice - sessions.count].write
        state[choice + accesses.keys.count] = 1
      }
      state[sessions.count + accesses.all[access].key] = numbers[access]
      order.append(access)
    }

    /// Returns the writes that could be scheduled next. Writes that would unblock a read go at the end, where
    /// the search tries them first.
    private func choices() -> [Int] {
      var otherChoices: [Int] = []
      var preferredChoices: [Int] = []
      func add(_ choice: Int, _ write: Int) {
        let unblocksRead = sessions.indices.contains { process in
          guard let read = head(process), !accesses.all[read].isWrite else { return false }
          return accesses.candidates[read].contains(.write(write))
        }
        if unblocksRead {

          preferredChoices.append(choice)
        } else {
          otherChoices.append(choice)
        }
      }
      for process in sessions.indices {
        if let access = head(process), accesses.all[access].isWrite { add(process, access) }
      }
      for (index, candidate) in pending.enumerated()
      where state[sessions.count + accesses.keys.count + index] == 0
        && Int(state[accesses.all[candidate.write].process]) >= candidate.predecessorCount
      {
        add(sessions.count + index, candidate.write)
      }
      return otherChoices + preferredChoices
    }

    private mutating func note() {
      guard certain > mostCertain else { return }
      mostCertain = certain
      best = order
      waiting = sessions.indices.compactMap { head($0) }
    }
  }
}
