import Engine

/// The operations on a single object, prepared for checking.
struct Part: Sendable {
  let key: Value?
  private(set) var model: any NumberedModel

  /// The call that each element of `actions` belongs to, as an index into `History.calls`.
  private(set) var calls: [Int] = []

  /// The actions that constrain the order. Most calls have exactly one.
  private(set) var items: [Item] = []

  /// The calls with unknown effects that may have touched this object, as indices into `History.calls`.
  var unclear: [Int] = []

  private let object: any Model

  init(key: Value?, model: any Model) {
    self.key = key
    object = model
    self.model = model.numbered
  }

  mutating func append(_ call: Call, index: Int) throws(ModelError) {
    for action in try model.actions(of: call) {
      calls.append(index)
      items.append(Item(action: action, invoked: call.invoked, returned: call.returned))
    }
  }

  /// Tries to reach a verdict without searching. Returns nil if that isn't possible.
  private func proof(_ history: History) -> ValueClusters.Proof? {
    guard unclear.isEmpty else { return nil }
    if object is SetModel || (object as? Register)?.name == .log {
      return Membership(calls, of: history).violation.map { .violation($0) }
    }
    if let register = object as? Register {
      return ValueClusters(calls, of: history, register).proof()
    }
    guard let appendModel = object as? KVAppend else { return nil }
    let chains = AppendChains(calls, of: history, initial: appendModel.initial.text)
    if let violation = chains.violation { return .violation(violation) }
    return ValueClusters(calls, of: history, chains, initial: appendModel.initial).proof()
  }

  /// Checks the subhistory, trying a direct proof before searching for a linearization.
  func report(on history: History, _ driver: CheckOptions) -> Report {
    switch driver.provesFirst ? proof(history) : nil {
    case nil: return search(history, driver)
    case .linearizable: return Report(.ok)
    case .violation(let violation):
      guard driver.explaining else { return Report(.notOk) }
      // The verdict is settled. The search only supplies an order to display, so keep its budget small.
      var limitedDriver = driver
      limitedDriver.bounds.steps = min(driver.mostShown, 4 * items.count + 10_000)
      limitedDriver.bounds.memory = min(driver.bounds.memory, 128 << 20)
      let report = search(history, limitedDriver, proven: violation)
      let findings = report.findings.isEmpty ? [violation.finding(in: history, key: key)] : report.findings
      return Report(.notOk, findings, steps: report.steps)
    }
  }

  private func search(_ history: History, _ driver: CheckOptions, proven violation: RegisterViolation? = nil)
    -> Report
  {
    var search = Search(items)
    var transitions = Steps(model)
    switch search.run(on: &transitions, within: driver.bounds) {
    case .order: return Report(.ok, steps: search.steps)
    case .unknown(let reason): return Report(.unknown, obstacle: reason, steps: search.steps)
    case .noOrder:
      if let reason = doubt(search.stuck, history) {
        return Report(.unknown, obstacle: reason, steps: search.steps)
      }
      guard let stuck = search.stuck, driver.explaining else { return Report(.notOk, steps: search.steps) }
      let linearization = StuckLinearization(order: states(along: search.order), stuck: calls[stuck])
      // The direct proof may blame a later operation than the one where the search got stuck.
      var provenFinding = violation?.finding(in: history, key: key)
      if provenFinding?.calls.last != calls[stuck] { provenFinding = nil }
      var finding = provenFinding ?? Finding("not linearizable", key: key, calls: [], "")
      finding.linearization = linearization
      if provenFinding == nil || violation?.isSelfExplanatory(among: items.count) == false {
        let explainer = Reason(self, transitions, stuck: stuck, after: search.steps, within: driver.bounds)
        if provenFinding == nil || explainer.isMinimal {
          let otherCalls = Interner(explainer.others.map { calls[$0] }).elements.filter { $0 != calls[stuck] }
          finding.calls = otherCalls + [calls[stuck]]
          finding.sentence = explainer.sentence(history, lastState: linearization.order.last?.state)
        }
      }
      return Report(.notOk, [finding], steps: search.steps)
    }
  }

  /// Explains why a failed search is inconclusive, if an operation with an unknown effect might have made a
  /// valid order possible. Returns nil if the failure is conclusive.
  private func doubt(_ stuck: Int?, _ history: History) -> String? {
    let stuckPosition = stuck.flatMap { items[$0].returned } ?? .max
    guard let index = unclear.first(where: { history.calls[$0].invoked < stuckPosition }) else { return nil }
    let call = history.calls[index]
    let line = call.line.map { " on line \($0)" } ?? ""
    return "\(call.function) by \(history.processes[call.process])\(line) has an "
      + "unknown effect, and no valid order exists without it"
  }

  private func states(along order: [Int32]) -> [StuckLinearization.Step] {
    var model = model
    var state: Int32 = 0
    return order.map { number in
      state = model.next(state, items[Int(number)].action)
      return StuckLinearization.Step(call: calls[Int(number)], state: model.words(state))
    }
  }
}

/// Checks all the objects in a history together, as a single product automaton.
struct Whole {
  let parts: [Part]

  init(_ subhistories: [Part]) { self.parts = subhistories }

  func report(on history: History, _ driver: CheckOptions) -> Report {
    var actions: [(component: Int32, action: Int32)] = []
    var calls: [(index: Int, item: Item)] = []
    for (number, subhistory) in parts.enumerated() {
      let actionOffset = Int32(actions.count)
      actions += (0..<subhistory.model.actionCount).map { (Int32(number), Int32($0)) }
      for (index, item) in zip(subhistory.calls, subhistory.items) {
        var item = item
        item.action += actionOffset
        calls.append((index, item))
      }
    }
    calls.sort { $0.index < $1.index }
    var transitions = Steps(ProductAutomaton(parts.map { Steps($0.model) }, actions: actions))
    var search = Search(calls.map(\.item))
    switch search.run(on: &transitions, within: driver.bounds) {
    case .order: return Report(.ok, steps: search.steps)
    case .unknown(let reason): return Report(.unknown, obstacle: reason, steps: search.steps)
    case .noOrder:
      let stuck = search.stuck.map { calls[$0].index }
      // The stuck operation's own object has no valid order up to this point, so let it explain why.
      let key = stuck.flatMap { history.calls[$0].key }
      let subhistory = parts.first { $0.key == key } ?? parts[0]
      var report = subhistory.report(on: history, driver)
      if report.verdict == .unknown, !subhistory.unclear.isEmpty { return report }
      report.verdict = .notOk
      report.obstacle = nil
      report.steps = search.steps
      return report
    }
  }
}
