import HistoryAnalysis
import Checkers
import Engine
import Sampling
import Testing

/// Whether some order of the transactions explains what all of them read: tried one by one.
private struct SerialOrders {
  let history: History
  let kind: Transactions.Kind
  let level: IsolationLevel

  var exist: Bool {
    let calls = history.calls.indices.filter { history.calls[$0].outcome != .fail }
    return extend([:], calls)
  }

  private func comesFirst(_ one: Int, _ other: Int) -> Bool {
    let one = history.calls[one]
    let other = history.calls[other]
    guard one.outcome == .ok, one.precedes(other) else { return false }
    switch level {
    case .strictSerializable: return true
    case .strongSessionSerializable: return one.process == other.process
    default: return false
    }
  }

  private func extend(_ state: [Value: [Value]], _ rest: [Int]) -> Bool {
    // What nobody answered need not have happened.
    if !rest.contains(where: { history.calls[$0].outcome == .ok }) { return true }
    return rest.contains { next in
      guard !rest.contains(where: { comesFirst($0, next) }), let changed = apply(next, to: state) else {
        return false
      }
      return extend(changed, rest.filter { $0 != next })
    }
  }

  private func apply(_ call: Int, to before: [Value: [Value]]) -> [Value: [Value]]? {
    let call = history.calls[call]
    var state = before
    guard case .list(let steps) = call.outcome == .ok ? call.output : call.input else { return nil }
    for step in steps {
      guard case .list(let parts) = step else { return nil }
      let list = state[parts[1]] ?? []
      if parts[0] != .text("r") {
        state[parts[1]] = list + [parts[2]]
      } else if call.outcome == .ok {
        let seen = kind == .register ? list.last ?? .none : .list(list)
        if seen != parts[2] { return nil }
      }
    }
    return state
  }
}

/// A few transactions that read what could be so; the last reads all that is ever in the lists.
private func smallHistory(_ kind: Transactions.Kind, _ seed: UInt64) -> History {
  var random = Random(seed: seed, stream: "transactions")
  func draw(_ bound: Int) -> Int { Int(random.below(Int64(bound))) }
  let count = 2 + draw(3)
  let plans = (0..<count).map { _ in (0...draw(3)).map { _ in (isWrite: draw(2) == 0, key: draw(2)) } }
  let crashed = (0..<count).map { _ in draw(6) == 0 }
  var value = 0
  var lists: [[Int]] = [[], []]
  let writes = plans.indices.map { index in
    let isLost = crashed[index] && draw(2) == 0
    return plans[index].map { step in
      value += 1
      // Mostly in the order of the transactions, so that some order exists often.
      let list = lists[step.key]
      if step.isWrite, !isLost {
        lists[step.key].insert(value, at: draw(4) > 0 ? list.count : draw(list.count + 1))
      }
      return value
    }
  }
  func operation(_ name: String, _ key: Int, _ value: Value) -> Value {
    .list([.text(name), .text(["x", "y"][key]), value])
  }
  func seen(_ list: [Int]) -> Value {
    kind == .register ? list.last.map(Value.int) ?? .none : .list(list.map(Value.int))
  }
  let write = kind == .listAppend ? "append" : "w"
  var calls = plans.indices.map { index in
    var input: [Value] = []
    var output: [Value] = []
    var lengths: [Int: Int] = [:]
    for (step, value) in zip(plans[index], writes[index]) {
      let list = lists[step.key]
      input.append(operation(step.isWrite ? write : "r", step.key, step.isWrite ? .int(value) : .none))
      if step.isWrite {
        lengths[step.key] = list.firstIndex(of: value).map { $0 + 1 }
        output.append(input[input.count - 1])
      } else {
        let length = draw(8) > 0 ? lengths[step.key] ?? draw(list.count + 1) : draw(list.count + 1)
        lengths[step.key] = length
        output.append(operation("r", step.key, seen(Array(list.prefix(length)))))
      }
    }
    let begin = draw(6) + 3 * index
    return Call(
      process: crashed[index] ? 10 + index : index % 2, "txn", input: .list(input),
      output: crashed[index] ? .none : .list(output), outcome: crashed[index] ? .unknown : .ok,
      invoked: begin,
      returned: crashed[index] ? nil : begin + 1 + draw(7))
  }
  // One process has one open call at a time.
  for index in calls.indices.dropFirst(2) where calls[index - 2].returned ?? 0 >= calls[index].invoked {
    calls[index].process = 3 + index
  }
  calls.append(
    Call(
      process: 2, "txn", input: .list([operation("r", 0, .none), operation("r", 1, .none)]),
      output: .list([0, 1].map { operation("r", $0, seen(lists[$0])) }), invoked: 0, returned: 99))
  return History(calls, processes: (0..<20).map { "c\($0)" })
}

@Suite struct TransactionsAgainstAllSerialOrders {
  private static let levels: [IsolationLevel] = [
    .serializable, .strongSessionSerializable, .strictSerializable,
  ]

  @Test(.long) func listsThatAreReadInTheEndAreJudgedAsAllSerialOrdersAre() throws {
    var counts: [Verdict: Int] = [:]
    for seed in 1...UInt64(800) {
      let history = smallHistory(.listAppend, seed)
      for level in Self.levels {
        let report = try Transactions.check(history, as: .listAppend, proscribing: level)
        let exist = SerialOrders(history: history, kind: .listAppend, level: level).exist
        let repeated: Comment = "smallHistory(.listAppend, \(seed)), \(level): \(history.story)"
        #expect((report.verdict == .notOk) == !exist, repeated)
        #expect(report.flaws(in: history) == [], repeated)
        counts[report.verdict, default: 0] += 1
      }
    }
    #expect(counts[.ok] ?? 0 > 300 && counts[.notOk] ?? 0 > 300, "\(counts)")
  }

  @Test(.long) func registersThatAreNotOkHaveNoSerialOrder() throws {
    var found = 0
    var missed = 0
    for seed in 1...UInt64(800) {
      let history = smallHistory(.register, seed)
      for level in Self.levels {
        let report = try Transactions.check(history, as: .register, proscribing: level)
        let exist = SerialOrders(history: history, kind: .register, level: level).exist
        let repeated: Comment = "smallHistory(.register, \(seed)), \(level): \(history.story)"
        #expect(report.verdict != .notOk || !exist, repeated)
        #expect(report.flaws(in: history) == [], repeated)
        if report.verdict == .notOk { found += 1 } else if !exist { missed += 1 }
      }
    }
    // Not every order of a register's versions can be known from its values.
    #expect(found > 300 && missed < found, "\(found) found, \(missed) missed")
  }

  @Test func whatAWeakerLevelProscribesAStrongerOneDoesToo() throws {
    let chain: [IsolationLevel] = [
      .readUncommitted, .readCommitted, .consistentView, .repeatableRead, .serializable,
      .strongSessionSerializable, .strictSerializable,
    ]
    for seed in 1...UInt64(100) {
      for kind in Transactions.Kind.allCases {
        let history = smallHistory(kind, seed)
        let wrong = try chain.map {
          try Transactions.check(history, as: kind, proscribing: $0).verdict == .notOk
        }
        #expect(wrong == wrong.sorted { !$0 && $1 }, "smallHistory(.\(kind), \(seed))")
      }
    }
  }
}
