import Engine
import Sampling
import Testing

@testable import Checkers

/// The definition itself: some order of all calls that ended and any of those that did not keeps the order of
/// time and is one that the object could have served.
private func hasOrder<M: Model>(_ history: History, _ model: M) throws -> Bool {
  let calls = try history.calls.compactMap { call in try model.action(of: call).map { (call, $0) } }
  func extend(_ used: [Int], _ state: Value) -> Bool {
    let isComplete = calls.indices.allSatisfy { used.contains($0) || calls[$0].0.returned == nil }
    if isComplete { return true }
    return calls.indices.contains { next in
      guard !used.contains(next) else { return false }
      let isNext = calls.indices.allSatisfy { other in
        used.contains(other) || !calls[other].0.precedes(calls[next].0)
      }
      guard isNext, let after = model.step(state, calls[next].1) else { return false }
      return extend(used + [next], after)
    }
  }
  return extend([], model.initial)
}

/// The same, event by event.
private func follows<M: Model>(_ history: History, _ model: M) throws -> Verdict {
  var frontier = Frontier(model)
  var ends: [(place: Int, isReturn: Bool, call: Int)] = []
  for (index, call) in history.calls.enumerated() {
    ends.append((call.invoked, false, index))
    if let returned = call.returned { ends.append((returned, true, index)) }
  }
  for end in ends.sorted(by: { ($0.place, $0.isReturn ? 1 : 0) < ($1.place, $1.isReturn ? 1 : 0) }) {
    let call = history.calls[end.call]
    var open = call
    open.outcome = .unknown
    open.output = .none
    open.returned = nil
    if !end.isReturn {
      let action = try model.action(of: open)
      frontier.begin(end.call, action, isKnown: try model.action(of: call) == action)
    } else if call.outcome == .fail, try model.action(of: call) == nil {
      frontier.fail(end.call)
    } else {
      frontier.end(end.call, try model.action(of: call))
    }
  }
  return frontier.verdict
}

/// All histories of up to three operations are compared, and a sample of the larger ones; or all.
private let strides = isSweep ? [1, 1, 1, 1, 1] : [1, 1, 1, 47, 1_999]

private func compare<M: Model>(_ name: ModelName, _ model: M) throws {
  var compared = 0
  var impossible = 0
  func compare(_ history: History) throws {
    compared += 1
    let truth = try hasOrder(history, model) ? Verdict.ok : .notOk
    let report = try Linearizability.check(history, model: name)
    if truth == .notOk { impossible += 1 }
    if report.verdict != truth {
      Issue.record("\(name.rawValue): \(report.verdict), by definition \(truth): \(history)")
    }
    let followed = try follows(history, model)
    if followed != truth {
      Issue.record("\(name.rawValue), followed: \(followed), by definition \(truth): \(history)")
    }
    if truth == .notOk { checkLinearization(report, history, model) }
  }
  for size in 1...5 {
    let all = SmallHistories(actions: SmallHistories.actions(of: name), size: size)
    try all.forEach(stride: strides[size - 1], compare)
  }
  for seed in UInt64(0)..<(isSweep ? 5_000 : 150) { try compare(historyWithTimeouts(name, seed: seed)) }
  #expect(impossible > compared / 20 && impossible < compared)
}

/// Seven overlapping operations, of which about half never complete. The search skips most orders of those.
private func historyWithTimeouts(_ model: ModelName, seed: UInt64) -> History {
  var random = Random(seed: seed, stream: "timeouts")
  let actions = SmallHistories.actions(of: model)
  let calls = (0..<7).map { index in
    var call = actions[Int(random.below(Int64(actions.count)))]
    call.process = index
    call.invoked = 2 * index
    call.returned = 2 * (index + Int(random.below(2))) + 1
    if random.below(2) == 0 {
      call.outcome = .unknown
      call.output = .none
      call.returned = nil
    }
    return call
  }
  return History(calls, processes: calls.indices.map { "c\($0)" })
}

/// The order of a linearization is one that the object could have served, and nothing more can follow it.
private func checkLinearization<M: Model>(_ report: Report, _ history: History, _ model: M) {
  guard let finding = report.findings.first, let linearization = finding.linearization else {
    Issue.record("no reason is given: \(history)")
    return
  }
  var state = model.initial
  for step in linearization.order {
    let action = (try? model.action(of: history.calls[step.call])) ?? nil
    guard let action, let after = model.step(state, action) else {
      Issue.record("\(history.words(of: step.call)) cannot stand in the order: \(history)")
      return
    }
    state = after
    #expect(model.words(state) == step.state)
  }
  let before = history.calls.filter { $0.precedes(history.calls[linearization.stuck]) }
  #expect(before.count <= linearization.order.count + history.calls.count { $0.outcome == .fail })
  #expect(finding.calls.last == linearization.stuck)
}

@Suite struct BruteForceTests {
  @Test(.long, arguments: ModelName.allCases)
  func searchAndFrontierAgreeWithTheDefinitionOnAllSmallHistories(name: ModelName) throws {
    switch name {
    case .register, .casRegister, .etcdRegister, .log: try compare(name, Register(name))
    case .kvAppend: try compare(name, KVAppend())
    case .queue: try compare(name, Queue())
    case .mutex: try compare(name, Mutex())
    case .set: try compare(name, SetModel())
    case .counter: try compare(name, Counter())
    case .fencedLock: try compare(name, FencedLock())
    }
  }
}
