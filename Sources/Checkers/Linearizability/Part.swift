import Engine

/// The operations on one object.
struct Part: Sendable {
  let key: Value?
  private(set) var model: any NumberedModel
  /// The steps that can affect the order. Most operations have one. `calls` has the operation of each, as an
  /// index of `History.calls`.
  private(set) var calls: [Int] = []
  private(set) var items: [Item] = []
  /// The operations that may have been on this object, and of which nobody knows what they did.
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

  /// What is certain without a search; nil when nothing is.
  private func proof(_ history: History) -> ValueClusters.Proof? {
    guard unclear.isEmpty else { return nil }
    if object is SetModel || (object as? Register)?.name == .log {
      return Membership(calls, of: history).violation.map { .violation($0) }
    }
    if let register = object as? Register {
      return ValueClusters(calls, of: history, register).proof()
    }
    guard let object = object as? KVAppend else { return nil }
    let chains = AppendChains(calls, of: history, initial: object.initial.text)
    if let violation = chains.violation { return .violation(violation) }
    return ValueClusters(calls, of: history, chains, initial: object.initial).proof()
  }

  /// Looks for a quick proof first, and searches for an order if there is none.
  func report(on history: History, _ options: CheckOptions) -> Report {
    switch options.provesFirst ? proof(history) : nil {
    case nil: return search(history, options)
    case .linearizable: return Report(.ok)
    case .violation(let violation):
      guard options.explaining else { return Report(.notOk) }
      // The verdict is known. The search only adds the order to show, so it gets few steps and little memory.
      var shown = options
      shown.bounds.steps = min(options.mostShown, 4 * items.count + 10_000)
      shown.bounds.memory = min(options.bounds.memory, 128 << 20)
      let report = search(history, shown, proven: violation)
      let findings = report.findings.isEmpty ? [violation.finding(in: history, key: key)] : report.findings
      return Report(.notOk, findings, steps: report.steps)
    }
  }

  private func search(_ history: History, _ options: CheckOptions, proven: RegisterViolation? = nil) -> Report
  {
    var search = Search(items)
    var steps = Steps(model)
    switch search.run(on: &steps, within: options.bounds) {
    case .order: return Report(.ok, steps: search.steps)
    case .unknown(let obstacle): return Report(.unknown, obstacle: obstacle, steps: search.steps)
    case .noOrder:
      if let obstacle = doubt(search.stuck, history) {
        return Report(.unknown, obstacle: obstacle, steps: search.steps)
      }
      guard let stuck = search.stuck, options.explaining else { return Report(.notOk, steps: search.steps) }
      let linearization = StuckLinearization(order: states(along: search.order), stuck: calls[stuck])
      // The proof may be about a later operation than the first impossible one.
      var known = proven?.finding(in: history, key: key)
      if known?.calls.last != calls[stuck] { known = nil }
      var finding = known ?? Finding("not linearizable", key: key, calls: [], "")
      finding.linearization = linearization
      if known == nil || proven?.isSelfExplanatory(among: items.count) == false {
        let reason = Reason(self, steps, stuck: stuck, after: search.steps, within: options.bounds)
        if known == nil || reason.isMinimal {
          let others = Interner(reason.others.map { calls[$0] }).elements.filter { $0 != calls[stuck] }
          finding.calls = others + [calls[stuck]]
          finding.sentence = reason.sentence(history, lastState: linearization.order.last?.state)
        }
      }
      return Report(.notOk, [finding], steps: search.steps)
    }
  }

  /// The reason why a missing order proves nothing: an unclear operation may have made it possible.
  private func doubt(_ stuck: Int?, _ history: History) -> String? {
    let end = stuck.flatMap { items[$0].returned } ?? .max
    guard let call = unclear.first(where: { history.calls[$0].invoked < end }) else { return nil }
    let line = history.calls[call].line.map { " on line \($0)" } ?? ""
    return
      "\(history.calls[call].function) by \(history.processes[history.calls[call].process])\(line) has an "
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

/// Checks all objects of a history as one object.
struct Whole {
  let parts: [Part]
  init(_ parts: [Part]) { self.parts = parts }

  func report(on history: History, _ options: CheckOptions) -> Report {
    var actions: [(part: Int32, action: Int32)] = []
    var calls: [(index: Int, item: Item)] = []
    for (number, part) in parts.enumerated() {
      let first = Int32(actions.count)
      actions += (0..<part.model.actionCount).map { (Int32(number), Int32($0)) }
      for (index, item) in zip(part.calls, part.items) {
        var item = item
        item.action += first
        calls.append((index, item))
      }
    }
    calls.sort { $0.index < $1.index }
    var steps = Steps(ProductAutomaton(parts.map { Steps($0.model) }, actions: actions))
    var search = Search(calls.map(\.item))
    switch search.run(on: &steps, within: options.bounds) {
    case .order: return Report(.ok, steps: search.steps)
    case .unknown(let obstacle): return Report(.unknown, obstacle: obstacle, steps: search.steps)
    case .noOrder:
      let stuck = search.stuck.map { calls[$0].index }
      // The violation lies in one object: its own operations have no valid order up to this point.
      let key = stuck.flatMap { history.calls[$0].key }
      let part = parts.first { $0.key == key } ?? parts[0]
      var report = part.report(on: history, options)
      if report.verdict == .unknown, !part.unclear.isEmpty { return report }
      report.verdict = .notOk
      report.obstacle = nil
      report.steps = search.steps
      return report
    }
  }
}
