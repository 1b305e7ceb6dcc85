import Engine
import Sampling
import Testing

@testable import Checkers

/// Checks linearizability straight from the definition: some order of all completed calls, plus any of the
/// incomplete ones, respects real time and is legal for the model.
private func isLinearizable(_ history: History, _ model: Register) throws -> Bool {
  let calls = try history.calls.compactMap { call in
    try model.action(of: call).map { (call: call, action: $0) }
  }
  func extend(_ order: [Int], _ state: Value) -> Bool {
    let isComplete = calls.indices.allSatisfy { order.contains($0) || calls[$0].call.returned == nil }
    if isComplete { return true }
    return calls.indices.contains { next in
      guard !order.contains(next) else { return false }
      let canGoNext = calls.indices.allSatisfy { other in
        order.contains(other) || !calls[other].call.precedes(calls[next].call)
      }
      guard canGoNext, let newState = model.step(state, calls[next].action) else { return false }
      return extend(order + [next], newState)
    }
  }
  return extend([], model.initial)
}

/// Checks linearizability by feeding the history to a `Frontier`, one event at a time.
private func frontierVerdict(_ history: History, _ model: Register) throws -> Verdict {
  var frontier = Frontier(model)
  var events: [(position: Int, isResponse: Bool, call: Int)] = []
  for (index, call) in history.calls.enumerated() {
    events.append((call.invoked, false, index))
    if let returned = call.returned { events.append((returned, true, index)) }
  }
  for event in events.sorted(by: {
    ($0.position, $0.isResponse ? 1 : 0) < ($1.position, $1.isResponse ? 1 : 0)
  }) {
    let call = history.calls[event.call]
    var pendingCall = call
    pendingCall.outcome = .unknown
    pendingCall.output = .none
    pendingCall.returned = nil
    if !event.isResponse {
      let action = try model.action(of: pendingCall)
      frontier.recordInvocation(event.call, action, isResultKnown: try model.action(of: call) == action)
    } else if call.outcome == .fail, try model.action(of: call) == nil {
      frontier.recordFailure(event.call)
    } else {
      frontier.recordResponse(event.call, try model.action(of: call))
    }
  }
  return frontier.verdict
}

/// The sampling stride for each history size. Sizes above three are exhaustive only in a full run.
private let strides = Sample.depth([1, 1, 1, 47, 1_999], full: [1, 1, 1, 1, 1])

/// Checks that the offline and online checkers agree with the definition on small histories.
private func compare(_ name: ModelName) throws {
  let model = Register(name)
  var historyCount = 0
  var violationCount = 0
  func compare(_ history: History) throws {
    historyCount += 1
    let expectedVerdict = try isLinearizable(history, model) ? Verdict.ok : .notOk
    let report = try Linearizability.check(history, model: name)
    if expectedVerdict == .notOk { violationCount += 1 }
    if report.verdict != expectedVerdict {
      Issue.record("\(name.rawValue): \(report.verdict), by definition \(expectedVerdict): \(history)")
    }
    let onlineVerdict = try frontierVerdict(history, model)
    if onlineVerdict != expectedVerdict {
      Issue.record("\(name.rawValue), online: \(onlineVerdict), by definition \(expectedVerdict): \(history)")
    }
    if expectedVerdict == .notOk { checkLinearization(report, history, model) }
  }
  for size in 1...5 {
    let histories = SmallHistories(actions: SmallHistories.actions(of: name), size: size)
    try histories.forEach(stride: strides[size - 1], compare)
  }
  for seed in UInt64(0)..<Sample.count(150, full: 5_000) {
    try compare(historyWithTimeouts(name, seed: seed))
  }
  #expect(violationCount > historyCount / 20 && violationCount < historyCount)
}

/// Generates seven overlapping operations, about half of which time out, to exercise the search's pruning.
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

/// Checks that the reported partial order is legal for the model and gets as far as the stuck operation.
private func checkLinearization(_ report: Report, _ history: History, _ model: Register) {
  guard let finding = report.findings.first, let linearization = finding.linearization else {
    Issue.record("the report has no linearization: \(history)")
    return
  }
  var state = model.initial
  for step in linearization.order {
    let action = (try? model.action(of: history.calls[step.call])) ?? nil
    guard let action, let newState = model.step(state, action) else {
      Issue.record("\(history.summary(of: step.call)) is illegal at its position in the order: \(history)")
      return
    }
    state = newState
    #expect(model.describe(state) == step.state)
  }
  let predecessors = history.calls.filter { $0.precedes(history.calls[linearization.stuckCall]) }
  #expect(predecessors.count <= linearization.order.count + history.calls.count { $0.outcome == .fail })
  #expect(finding.calls.last == linearization.stuckCall)
}

@Suite struct BruteForceTests {
  @Test(.long, arguments: ModelName.allCases)
  func `the search and the frontier agree with the definition on small histories`(name: ModelName) throws {
    try compare(name)
  }
}
