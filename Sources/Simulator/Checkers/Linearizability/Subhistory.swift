import Engine

/// The operations on a single object, prepared for checking.
struct Subhistory: Sendable {
  let key: Value?

  /// The model, with its states and actions numbered for the search.
  private(set) var model: NumberedModel

  /// The call that each element of `actions` belongs to, as an index into `History.calls`.
  private(set) var calls: [Int] = []

  /// The actions that constrain the order.
  private(set) var actions: [TimedOperation] = []

  /// The calls with unknown effects that may have touched this object, as indices into `History.calls`.
  var unknownEffectCalls: [Int] = []

  init(key: Value?, model: Register) {
    self.key = key
    self.model = NumberedModel(model)
  }

  mutating func append(_ call: Call, index: Int) throws(ModelError) {
    guard let actionNumber = try model.action(of: call) else { return }
    calls.append(index)
    actions.append(TimedOperation(actionNumber: actionNumber, invoked: call.invoked, returned: call.returned))
  }

  /// Looks for a direct proof, which is a verdict that needs no search. Returns nil if there is none.
  private func directProof(of calls: [Int], in history: History) -> ValueClusters.Proof? {
    guard unknownEffectCalls.isEmpty, model.register.name != .set else { return nil }
    if model.register.name == .log {
      return MembershipCheck(calls, of: history).violation.map { .violation($0) }
    }
    return ValueClusters(calls, of: history, model.register).proof()
  }

  /// Checks the subhistory, trying a direct proof before searching for a linearization.
  func report(on history: History, _ driver: CheckDriver) -> Report {
    switch driver.triesDirectProof ? directProof(of: calls, in: history) : nil {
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
      // An operation that never returned fits at the end of almost any order, so it shows nothing there.
      var order = search.order
      while let last = order.last, actions[Int(last)].returned == nil { order.removeLast() }
      let linearization = StuckLinearization(order: replay(order), stuckCall: calls[stuckAction])
      // The direct proof may blame a later operation than the one where the search got stuck.
      var provenFinding = violation?.finding(in: history, key: key)
      if provenFinding?.calls.last != calls[stuckAction] { provenFinding = nil }
      var finding = provenFinding ?? Finding("not linearizable", key: key, calls: [], "")
      finding.linearization = linearization
      if provenFinding == nil || violation?.isSelfExplanatory(operationCount: actions.count) == false {
        let explainer = ViolationExplainer(
          self, transitions, stuckCall: stuckAction, searchSteps: search.steps, within: driver.bounds)
        if provenFinding == nil, !explainer.isMinimal, let direct = directFinding(on: stuckAction, history) {
          finding = direct
          finding.linearization = linearization
        } else if provenFinding == nil || explainer.isMinimal {
          finding.calls = (explainer.culprits + [stuckAction]).map { calls[$0] }
          finding.explanation = explainer.explanation(in: history)
        }
      }
      return Report(.notOk, [finding], steps: search.steps)
    }
  }

  /// Looks for a direct proof against one operation, by leaving out the reads that returned after it did.
  private func directFinding(on stuckAction: Int, _ history: History) -> Finding? {
    let stuck = actions[stuckAction]
    let end = stuck.returned ?? .max
    // A proof blames the read that began last, so try it first without those that began after this one.
    for lastStart in [stuck.invoked, end] {
      let kept = zip(calls, actions).filter { _, action in
        guard model.isReadOnly(action.actionNumber) else { return true }
        return action.invoked <= lastStart && action.returned ?? .max <= end
      }
      guard case .violation(let violation)? = directProof(of: kept.map(\.0), in: history) else { continue }
      let finding = violation.finding(in: history, key: key)
      if finding.calls.last == calls[stuckAction] { return finding }
    }
    return nil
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
