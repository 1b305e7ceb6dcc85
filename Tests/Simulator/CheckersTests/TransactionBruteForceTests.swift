import Checkers
import Engine
import Sampling
import Testing

/// Searches by brute force for a serial order of the transactions that explains every read.
private struct SerialOrderSearch {
  let history: History
  let kind: Transactions.Kind
  let level: IsolationLevel

  var hasSerialOrder: Bool {
    let calls = history.calls.indices.filter { history.calls[$0].outcome != .fail }
    return extend([:], calls)
  }

  private func mustPrecede(_ one: Int, _ other: Int) -> Bool {
    let one = history.calls[one]
    let other = history.calls[other]
    guard one.outcome == .ok, one.precedes(other) else { return false }
    switch level {
    case .strictSerializable: return true
    case .strongSessionSerializable: return one.process == other.process
    default: return false
    }
  }

  private func extend(_ state: [Value: [Value]], _ remainingCalls: [Int]) -> Bool {
    // The remaining transactions all timed out, so they don't have to take effect.
    if !remainingCalls.contains(where: { history.calls[$0].outcome == .ok }) { return true }
    return remainingCalls.contains { next in
      guard !remainingCalls.contains(where: { mustPrecede($0, next) }), let newState = apply(next, to: state)
      else {
        return false
      }
      return extend(newState, remainingCalls.filter { $0 != next })
    }
  }

  private func apply(_ call: Int, to oldState: [Value: [Value]]) -> [Value: [Value]]? {
    let call = history.calls[call]
    var state = oldState
    guard case .list(let steps) = call.outcome == .ok ? call.output : call.input else { return nil }
    for step in steps {
      guard case .list(let parts) = step else { return nil }
      let list = state[parts[1]] ?? []
      if parts[0] != .text("r") {
        state[parts[1]] = list + [parts[2]]
      } else if call.outcome == .ok {
        let expectedValue = kind == .register ? list.last ?? .none : .list(list)
        if expectedValue != parts[2] { return nil }
      }
    }
    return state
  }
}

/// Returns one step of a transaction, such as `[append x 1]`. Keys 0 and 1 are named x and y.
private func operation(_ name: String, _ key: Int, _ value: Value) -> Value {
  .list([.text(name), .text(["x", "y"][key]), value])
}

/// Generates a few transactions with plausible reads, plus one that reads the final value of every key.
private func smallHistory(_ kind: Transactions.Kind, _ seed: UInt64) -> History {
  var random = Random(seed: seed, stream: "transactions")
  func randomInt(_ bound: Int) -> Int { Int(random.below(Int64(bound))) }
  let count = 2 + randomInt(3)
  let plans = (0..<count).map { _ in
    (0...randomInt(3)).map { _ in (isWrite: randomInt(2) == 0, key: randomInt(2)) }
  }
  let timesOut = (0..<count).map { _ in randomInt(6) == 0 }
  var value = 0
  var lists: [[Int]] = [[], []]
  let writes = plans.indices.map { index in
    let isLost = timesOut[index] && randomInt(2) == 0
    return plans[index].map { step in
      value += 1
      // Usually append in transaction order, so that many of the histories are serializable.
      let list = lists[step.key]
      if step.isWrite, !isLost {
        lists[step.key].insert(value, at: randomInt(4) > 0 ? list.count : randomInt(list.count + 1))
      }
      return value
    }
  }
  func readResult(_ list: [Int]) -> Value {
    kind == .register ? list.last.map(Value.int) ?? .none : .list(list.map(Value.int))
  }
  let writeName = kind == .listAppend ? "append" : "w"
  var calls = plans.indices.map { index in
    var input: [Value] = []
    var output: [Value] = []
    var lengths: [Int: Int] = [:]
    for (step, value) in zip(plans[index], writes[index]) {
      let list = lists[step.key]
      input.append(operation(step.isWrite ? writeName : "r", step.key, step.isWrite ? .int(value) : .none))
      if step.isWrite {
        lengths[step.key] = list.firstIndex(of: value).map { $0 + 1 }
        output.append(input[input.count - 1])
      } else {
        let length =
          randomInt(8) > 0 ? lengths[step.key] ?? randomInt(list.count + 1) : randomInt(list.count + 1)
        lengths[step.key] = length
        output.append(operation("r", step.key, readResult(Array(list.prefix(length)))))
      }
    }
    let start = randomInt(6) + 3 * index
    return Call(
      process: timesOut[index] ? 10 + index : index % 2, "txn", input: .list(input),
      output: timesOut[index] ? .none : .list(output), outcome: timesOut[index] ? .unknown : .ok,
      invoked: start, returned: timesOut[index] ? nil : start + 1 + randomInt(7))
  }
  // A process can have only one pending call, so move overlapping calls to new processes.
  for index in calls.indices.dropFirst(2) where calls[index - 2].returned ?? 0 >= calls[index].invoked {
    calls[index].process = 3 + index
  }
  calls.append(
    Call(
      process: 2, "txn", input: .list([operation("r", 0, .none), operation("r", 1, .none)]),
      output: .list([0, 1].map { operation("r", $0, readResult(lists[$0])) }), invoked: 0, returned: 99))
  return History(calls, processes: (0..<20).map { "c\($0)" })
}

@Suite struct TransactionBruteForceTests {
  private static let levels: [IsolationLevel] = [
    .serializable, .strongSessionSerializable, .strictSerializable,
  ]

  @Test(.long) func `list-append verdicts match brute force when the final lists are read`() throws {
    var counts: [Verdict: Int] = [:]
    for seed in 1...UInt64(800) {
      let history = smallHistory(.listAppend, seed)
      for level in Self.levels {
        let report = try Transactions.check(history, as: .listAppend, isolation: level)
        let hasSerialOrder = SerialOrderSearch(history: history, kind: .listAppend, level: level)
          .hasSerialOrder
        let context: Comment = "smallHistory(.listAppend, \(seed)), \(level): \(history.transcript)"
        #expect((report.verdict == .notOk) == !hasSerialOrder, context)
        #expect(report.inconsistencies(in: history) == [], context)
        counts[report.verdict, default: 0] += 1
      }
    }
    #expect(counts[.ok] ?? 0 > 300 && counts[.notOk] ?? 0 > 300, "\(counts)")
  }

  @Test(.long) func `a register history that fails the check has no serial order`() throws {
    var detectedCount = 0
    var missedCount = 0
    for seed in 1...UInt64(800) {
      let history = smallHistory(.register, seed)
      for level in Self.levels {
        let report = try Transactions.check(history, as: .register, isolation: level)
        let hasSerialOrder = SerialOrderSearch(history: history, kind: .register, level: level).hasSerialOrder
        let context: Comment = "smallHistory(.register, \(seed)), \(level): \(history.transcript)"
        #expect(report.verdict != .notOk || !hasSerialOrder, context)
        #expect(report.inconsistencies(in: history) == [], context)
        if report.verdict == .notOk { detectedCount += 1 } else if !hasSerialOrder { missedCount += 1 }
      }
    }
    // A register's values don't always reveal its version order, so some violations go undetected.
    #expect(
      detectedCount > 300 && missedCount < detectedCount, "\(detectedCount) found, \(missedCount) missed")
  }

  @Test(.long) func `a history that fails one isolation level fails every stronger one`() throws {
    let levelsByStrength: [IsolationLevel] = [
      .readUncommitted, .readCommitted, .consistentView, .repeatableRead, .serializable,
      .strongSessionSerializable, .strictSerializable,
    ]
    for seed in 1...UInt64(100) {
      for kind in Transactions.Kind.allCases {
        let history = smallHistory(kind, seed)
        let failures = try levelsByStrength.map {
          try Transactions.check(history, as: kind, isolation: $0).verdict == .notOk
        }
        #expect(failures == failures.sorted { !$0 && $1 }, "smallHistory(.\(kind), \(seed))")
      }
    }
  }
}
