import Engine

/// Checks linearizability: each operation must be able to take effect at one instant between its invocation
/// and its response.
///
/// Source: Herlihy & Wing, TOPLAS 1990. A history is linearizable if and only if the history of each object
/// is (section 3, Theorem 1), so each key is checked alone.
package enum Linearizability {
  /// Checks a history against a model.
  ///
  /// The cheapest proof decides: one key without a valid order is the verdict, whatever the others would
  /// take. The report then has the keys that were found to be wrong until then.
  ///
  /// - Parameters:
  ///   - partitioned: check each key alone. Otherwise all keys are one object, which takes far longer and
  ///     gives the same verdict.
  ///   - explaining: give a reason for the verdict `notOk`, which takes many more searches in a part
  ///     of the history.
  ///   - initial: the value of a key before the first write, for the models that `canBegin` with it. nil
  ///     stands for the model's own.
  ///   - runParts: makes the reports of the keys, one after another if the caller has nothing better.
  /// - Throws: `ModelError` for the first operation that the model does not support.
  package static func check(
    _ history: History, model: ModelName, partitioned: Bool = true, explaining: Bool = true,
    within bounds: Bounds = Bounds(), initial: (Value?) -> Value = { _ in .none },
    runParts: PartRunner = { count, report in (0..<count).map(report) }
  ) throws(ModelError) -> Report {
    // Operations that failed or timed out are checked too: they show that the model is the wrong one.
    if let stranger = history.calls.first(where: { !model.supports($0.function) }) {
      throw .unknownFunction(stranger, model: model)
    }
    let options = CheckOptions(partitioned: partitioned, explaining: explaining, bounds: bounds)
    return try options.check(history, runParts) { model.object(initial: initial($0)) }
  }
}

extension ModelName {
  fileprivate func supports(_ function: String) -> Bool {
    switch (self, function) {
    case (.register, "get"), (.casRegister, "get"), (.etcdRegister, "get"): true
    case (.register, "put"), (.casRegister, "put"), (.etcdRegister, "put"): true
    default: functions.contains(function)
    }
  }

  fileprivate func object(initial: Value) -> any Model {
    switch self {
    case .register, .casRegister, .etcdRegister, .log: Register(self, initial: initial)
    case .kvAppend: initial == .none ? KVAppend() : KVAppend(initial: initial)
    case .queue: Queue()
    case .mutex: Mutex()
    case .set: SetModel()
    case .counter: initial == .none ? Counter() : Counter(initial: initial)
    case .fencedLock: FencedLock()
    }
  }

  /// Whether the model can begin with this value.
  package func canBegin(with value: Value) -> Bool {
    switch (self, value) {
    case (.register, _), (.casRegister, _), (.etcdRegister, _), (.kvAppend, .text), (.counter, .int): true
    default: false
    }
  }
}

/// The options of a check.
struct CheckOptions {
  let partitioned: Bool
  let explaining: Bool
  var bounds: Bounds
  /// Whether to look for a proof that needs no search. One look is enough.
  var provesFirst = true
  /// The steps that a search may take to show a violation that is proven already.
  var mostShown = Int.max

  func check(
    _ history: History, _ runParts: PartRunner, _ model: (Value?) -> any Model
  ) throws(ModelError) -> Report {
    var parts: [Part] = []
    var keys = Interner<Value?>()
    // Operations of which nobody knows what they did. One without a key may have been on any key.
    let unclear = history.calls.indices.filter { history.calls[$0].isUnclear }
    let isUnseen = (model(nil) as? Register)?.unseenAppends(in: history)
    for (index, call) in history.calls.enumerated() where !call.isUnclear && isUnseen?[index] != true {
      let number = keys.number(of: call.key)
      if number == parts.count { parts.append(Part(key: call.key, model: model(call.key))) }
      try parts[number].append(call, index: index)
    }
    for index in parts.indices {
      parts[index].unclear = unclear.filter {
        history.calls[$0].key == nil || history.calls[$0].key == parts[index].key
      }
    }
    if !partitioned, parts.count > 1 { return Whole(parts).report(on: history, self) }
    return report(on: parts, of: history, runParts)
  }

  /// The steps that each key gets in the first round with a search, in which most keys are decided.
  private static var firstRound: Int { 1 << 14 }

  /// Checks all parts in rounds. The first looks only for proofs that need no search. In each later round
  /// the parts that are still open begin again with four times as many steps. So a part that is quickly
  /// found to be wrong does not wait for the others, and a third more steps is the most that this costs.
  private func report(on parts: [Part], of history: History, _ runParts: PartRunner) -> Report {
    var whole = Report(.ok)
    var open = Array(parts.indices)
    var round = parts.count == 1 ? bounds.steps : 0
    var options = self
    while !open.isEmpty {
      let left = max(0, bounds.steps - whole.steps)
      options.bounds.steps = min(round, left)
      options.mostShown = left
      let numbers = open
      let limited = options
      let reports = runParts(open.count) { parts[numbers[$0]].report(on: history, limited) }
      open = []
      for (number, report) in zip(numbers, reports) {
        whole.steps += report.steps
        whole.findings += report.findings
        switch report.verdict {
        case .ok: break
        case .notOk: whole.verdict = .notOk
        case .unknown where report.steps >= limited.bounds.steps && round < left: open.append(number)
        case .unknown:
          if whole.verdict == .ok { whole.verdict = .unknown }
          let about = parts[number].key.map { "key \($0): " } ?? ""
          let isOutOfSteps = report.steps >= limited.bounds.steps
          let obstacle = isOutOfSteps ? "\(bounds.steps) steps were not enough" : report.obstacle ?? ""
          whole.obstacle = whole.obstacle ?? about + obstacle
        }
      }
      if whole.verdict == .notOk {
        whole.obstacle = nil
        return whole
      }
      options.provesFirst = false
      round = round == 0 ? Self.firstRound : round > Int.max / 4 ? .max : 4 * round
    }
    return whole
  }
}

extension Call {
  /// Whether nobody knows what the operation did: its argument, or how many elements it took, would have come
  /// with its answer.
  fileprivate var isUnclear: Bool { hasUnknownArgument || outcome == .unknown && function == "drain" }
}
