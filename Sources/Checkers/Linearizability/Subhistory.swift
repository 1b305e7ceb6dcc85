import Engine

/// The operations on a single object, prepared for checking.
struct Subhistory: Sendable {
  let key: Value?

  /// The model, with its states and actions numbered for the search.
  private(set) var model: any NumberedModel

  /// The call that each element of `actions` belongs to, as an index into `History.calls`.
  private(set) var calls: [Int] = []

  /// The actions that constrain the order. Most calls have exactly one.
  private(set) var actions: [TimedAction] = []

  /// The calls with unknown effects that may have touched this object, as indices into `History.calls`.
  var unknownEffectCalls: [Int] = []

  /// The original model that `model` wraps. Its type determines which direct proof applies.
  private let originalModel: any Model

  init(key: Value?, model: any Model) {
    self.key = key
    originalModel = model
    self.model = model.numbered
  }

  mutating func append(_ call: Call, index: Int) throws(ModelError) {
    for actionNumber in try model.actions(of: call) {
      calls.append(index)
      actions.append(TimedAction(actionNumber: actionNumber, invoked: call.invoked, returned: call.returned))
    }
  }

  /// Looks for a direct proof, which is a verdict that needs no search. Returns nil if there is none.
  private func directProof(_ history: History) -> ValueClusters.Proof? {
    guard unknownEffectCalls.isEmpty else { return nil }
    if originalModel is SetModel || (originalModel as? Register)?.name == .log {
      return MembershipCheck(calls, of: history).violation.map { .violation($0) }
    }
    if let register = originalModel as? Register {
      return ValueClusters(calls, of: history, register).proof()
    }
    guard let appendModel = originalModel as? KVAppend else { return nil }
    let chains = AppendChains(calls, of: history, initial: appendModel.initial.text)
    if let violation = chains.violation { return .violation(violation) }
    return ValueClusters(calls, of: history, chains, initial: appendModel.initial).proof()
  }

  /// Checks the subhistory, trying a direct proof before searching for a linearization.
  func report(on history: History, _ driver: CheckDriver) -> Report {
    switch driver.triesDirectProof ? directProof(history) : nil {
    case nil: return search(history, driver)
    case .linearizable: return Report(.ok)
    case .violation(let violation):
      guard driver.explainsViolations else { return Report(.notOk) }
      // The verdict is settled. The search only supplies an order to display, so keep its budget small.
      var limitedDriver = driver
      limitedDriver.bounds.steps = min(driver.maxIllustrationSteps, 4 * actions.count + 10_000)
      limitedDriver.bounds.memory = min(driver.bounds.memory, 128 << 20)
      let report = search(history, limitedDriver, proven: violation)
      let findings = report.findings.isEmpty ? [violation.finding(in: history, key: key)] : report.findings
      return Report(.notOk, findings, steps: report.steps)
    }
  }

  private func search(_ history: History, _ driver: CheckDriver, proven violation: DirectViolation? = nil)
    -> Report
  {
    var search = LinearizationSearch(actions)
    var transitions = TransitionCache(model)
    switch search.run(on: &transitions, within: driver.bounds) {
    case .linearizable: return Report(.ok, steps: search.steps)
    case .unknown(let reason): return Report(.unknown, unknownReason: reason, steps: search.steps)
    case .notLinearizable:
      if let reason = inconclusiveReason(search.stuckCall, history) {
        return Report(.unknown, unknownReason: reason, steps: search.steps)
      }
      guard let stuckAction = search.stuckCall, driver.explainsViolations else {
        return Report(.notOk, steps: search.steps)
      }
      let linearization = StuckLinearization(order: replay(search.order), stuckCall: calls[stuckAction])
      // The direct proof may blame a later operation than the one where the search got stuck.
      var provenFinding = violation?.finding(in: history, key: key)
      if provenFinding?.calls.last != calls[stuckAction] { provenFinding = nil }
      var finding = provenFinding ?? Finding("not linearizable", key: key, calls: [], "")
      finding.linearization = linearization
      if provenFinding == nil || violation?.isSelfExplanatory(operationCount: actions.count) == false {
        let explainer = ViolationExplainer(
          self, transitions, stuckCall: stuckAction, searchSteps: search.steps, within: driver.bounds)
        if provenFinding == nil || explainer.isMinimal {
          let otherCalls = Interner(explainer.culprits.map { calls[$0] }).elements.filter {
            $0 != calls[stuckAction]
          }
          finding.calls = otherCalls + [calls[stuckAction]]
          finding.explanation = explainer.explanation(in: history, lastState: linearization.order.last?.state)
        }
      }
      return Report(.notOk, [finding], steps: search.steps)
    }
  }

  /// Explains why a failed search is inconclusive, if an operation with an unknown effect might have made a
  /// valid order possible. Returns nil if the failure is conclusive.
  private func inconclusiveReason(_ stuckAction: Int?, _ history: History) -> String? {
    let stuckPosition = stuckAction.flatMap { actions[$0].returned } ?? .max
    guard let index = unknownEffectCalls.first(where: { history.calls[$0].invoked < stuckPosition }) else {
      return nil
    }
    let call = history.calls[index]
    let line = call.line.map { " on line \($0)" } ?? ""
    return "\(call.function) by \(history.processes[call.process])\(line) has an "
      + "unknown effect, and no valid order exists without it"
  }

  /// Executes the actions at these indices, and describes the state after each one.
  private func replay(_ order: [Int32]) -> [StuckLinearization.Step] {
    var model = model
    var state: Int32 = 0
    return order.map { index in
      state = model.next(state, actions[Int(index)].actionNumber)
      return StuckLinearization.Step(call: calls[Int(index)], state: model.describe(state))
    }
  }
}

/// Checks all the objects in a history together, as a single product automaton.
struct CombinedHistory {
  let subhistories: [Subhistory]

  init(_ subhistories: [Subhistory]) { self.subhistories = subhistories }

  func report(on history: History, _ driver: CheckDriver) -> Report {
    var componentActions: [(component: Int32, action: Int32)] = []
    var calls: [(index: Int, action: TimedAction)] = []
    for (number, subhistory) in subhistories.enumerated() {
      let actionOffset = Int32(componentActions.count)
      componentActions += (0..<subhistory.model.actionCount).map { (Int32(number), Int32($0)) }
      for (index, action) in zip(subhistory.calls, subhistory.actions) {
        var action = action
        action.actionNumber += actionOffset
        calls.append((index, action))
      }
    }
    calls.sort { $0.index < $1.index }
    var transitions = TransitionCache(
      ProductAutomaton(subhistories.map { TransitionCache($0.model) }, actions: componentActions))
    var search = LinearizationSearch(calls.map(\.action))
    switch search.run(on: &transitions, within: driver.bounds) {
    case .linearizable: return Report(.ok, steps: search.steps)
    case .unknown(let reason): return Report(.unknown, unknownReason: reason, steps: search.steps)
    case .notLinearizable:
      let stuckCall = search.stuckCall.map { calls[$0].index }
      // The key that the search got stuck on has no valid order, so check it alone to get an explanation.
      let key = stuckCall.flatMap { history.calls[$0].key }
      let subhistory = subhistories.first { $0.key == key } ?? subhistories[0]
      var report = subhistory.report(on: history, driver)
      if report.verdict == .unknown, !subhistory.unknownEffectCalls.isEmpty { return report }
      report.verdict = .notOk
      report.unknownReason = nil
      report.steps = search.steps
      return report
    }
  }
}
