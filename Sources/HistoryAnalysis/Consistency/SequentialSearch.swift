import Checkers
import Engine

/// The check of sequential consistency.
extension Consistency.Accesses {
  /// Checks whether one order explains all operations. First it looks for a cycle of edges that every order
  /// must have, which is fast but finds only some violations. Then it searches for an order.
  func sequential(_ budget: inout Consistency.Budget) throws(Consistency.Overrun) -> Report {
    let cycle = try forcedCycle(&budget)
    var search = Consistency.SequentialSearch(self)
    var linearization: Consistency.SequentialSearch.Deepest?
    if let cycle {
      // The cycle already proves the violation. The search only adds a linearization to show, so it
      // gets few steps.
      var rest = Consistency.Budget(
        Bounds(
          steps: min(100_000, budget.bounds.steps - budget.steps), memory: budget.bounds.memory,
          isTimeOver: budget.bounds.isTimeOver))
      do {
        linearization = try search.run(&rest)
      } catch {
        linearization = nil
      }
      return Report(.notOk, [finding(linearization, cycle)], steps: budget.steps + rest.steps)
    }
    linearization = try search.run(&budget)
    guard let linearization else { return Report(.ok, steps: budget.steps) }
    return Report(.notOk, [finding(linearization, [])], steps: budget.steps)
  }

  /// Returns a cycle of edges that every valid order must have, or nil. It uses only reads that have a single
  /// possible source.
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
    _ deepest: Consistency.SequentialSearch.Deepest?, _ cycle: [Consistency.Edge]
  ) -> Finding {
    var sentences: [String] = []
    var shown: [Int] = []
    var linearization: StuckLinearization?
    if let deepest {
      let order = states(of: deepest.order)
      linearization = StuckLinearization(order: order.steps, stuck: all[deepest.stuck].call)
      shown.append(deepest.stuck)
      let access = all[deepest.stuck]
      let key = keys[access.key].map { "\($0) is" } ?? "the register holds"
      sentences.append(
        "\(words(deepest.stuck)) can't be placed: no total order that preserves each process's order lets it "
          + "see \(word(access.value)); after the longest valid order, \(key) "
          + "\(word(order.values[access.key]))"
      )
    }
    if !cycle.isEmpty {
      sentences.append(
        "the required order has a cycle: \(reasons(cycle))")
      shown += cycle.map(\.from).filter { !shown.contains($0) }
    }
    return Finding(
      "not sequential", key: deepest.flatMap { keys[all[$0.stuck].key] }, calls: calls(shown),
      sentences.joined(separator: "; "), linearization: linearization, cycle: dependencies(cycle))
  }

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
  /// A depth-first search for one valid order of all operations on all keys.
  ///
  /// A state consists of the progress of each process, the writes without an answer that have happened, and
  /// the value of each key. Each state is visited once. A read that fits the current value is placed at once,
  /// because it changes nothing.
  struct SequentialSearch {
    /// The order that contains the most certain operations, and the first operation that it could not place.
    struct Deepest { var order: [Int], stuck: Int }

    private let accesses: Accesses
    /// The certain accesses of each process.
    private let sessions: [[Int]]
    /// The writes without an answer whose value some read may have returned. Such a write may happen as soon
    /// as `place` certain accesses of its process have happened.
    private let pending: [(write: Int, place: Int)]
    /// The value of each access as a number.
    private let numbers: [UInt32]
    private let total: Int
    /// The position of each process, then the value of each key, then 1 for each pending write
    /// that has happened.
    private var state: [UInt32]
    private var order: [Int] = []
    private var best: [Int] = []
    private var certain = 0
    private var mostCertain = -1
    private var waiting: [Int] = []

    init(_ accesses: Accesses) {
      self.accesses = accesses
      sessions = accesses.sessions.map { $0.filter { accesses.all[$0].isSure } }
      total = sessions.reduce(0) { $0 + $1.count }
      var isSeen = Array(repeating: false, count: accesses.all.count)
      for sources in accesses.candidates {
        for case .write(let write) in sources { isSeen[write] = true }
      }
      pending = accesses.all.indices.filter { !accesses.all[$0].isSure && isSeen[$0] }.map {
        ($0, accesses.before($0).count)
      }
      var values = Interner<Value>()
      let first = accesses.initial.map { UInt32(values.number(of: $0)) }
      numbers = accesses.all.map { UInt32(values.number(of: $0.value)) }
      state = Array(repeating: 0, count: sessions.count) + first + Array(repeating: 0, count: pending.count)
    }

    /// Returns nil if there is a valid order, and otherwise the longest attempt.
    mutating func run(_ budget: inout Budget) throws(Overrun) -> Deepest? {
      var visited = Interner<[UInt32]>()
      var frames: [(state: [UInt32], placed: Int, certain: Int, choices: [Int])] = []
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
        certain = frame.certain
        order.removeLast(order.count - frame.placed)
        try budget.spend()
        place(choice)
        takeReads()
      }
    }

    private func head(_ process: Int) -> Int? {
      let place = Int(state[process])
      return place < sessions[process].count ? sessions[process][place] : nil
    }
    private func held(_ key: Int) -> UInt32 { state[sessions.count + key] }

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

    /// Places the next write of a process, or a pending write. `choice` is the number of the process, or
    /// `sessions.count` plus an index of `pending`.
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

    /// The writes that may come next. Those that a waiting read needs come last, because the search tries the
    /// last one first.
    private func choices() -> [Int] {
      var others: [Int] = []
      var wanted: [Int] = []
      func add(_ choice: Int, _ write: Int) {
        let isWanted = sessions.indices.contains { process in
          guard let read = head(process), !accesses.all[read].isWrite else { return false }
          return accesses.candidates[read].contains(.write(write))
        }
        if isWanted { wanted.append(choice) } else { others.append(choice) }
      }
      for process in sessions.indices {
        if let access = head(process), accesses.all[access].isWrite { add(process, access) }
      }
      for (index, item) in pending.enumerated()
      where state[sessions.count + accesses.keys.count + index] == 0
        && Int(state[accesses.all[item.write].process]) >= item.place
      { add(sessions.count + index, item.write) }
      return others + wanted
    }

    private mutating func note() {
      guard certain > mostCertain else { return }
      (mostCertain, best) = (certain, order)
      waiting = sessions.indices.compactMap { head($0) }
    }
  }
}
