import Engine
import OrderedCollections

/// Checks linearizability: every operation must appear to take effect at a single instant between its
/// invocation and its response.
///
/// A history is linearizable if and only if each object's subhistory is, so keys are checked independently.
///
/// Source: Herlihy & Wing, TOPLAS 1990, section 3, Theorem 1.
package enum Linearizability {
  /// Checks a history against a model.
  ///
  /// The check stops soon after any key turns out not to be linearizable, without finishing the keys that are
  /// expensive to check. The report covers the violations found up to that point.
  ///
  /// - Parameters:
  ///   - explaining: Whether to explain a `notOk` verdict, which takes many additional searches over parts of
  ///     the history.
  ///   - initial: Returns a register's value before the first write. A log always starts out empty.
  ///   - runBatch: Runs the per-key checks. The default runs them sequentially.
  /// - Throws: `ModelError` for the first operation that the model doesn't support.
  package static func check(
    _ history: History, model: ModelName, explaining: Bool = true,
    within bounds: Bounds = Bounds(), initial: (Value?) -> Value = { _ in .none },
    runBatch: BatchRunner = { count, report in (0..<count).map(report) }
  ) throws(ModelError) -> Report {
    // Check failed and timed-out operations too, since they can also show that the user chose the wrong
    // model.
    if let unsupportedCall = history.calls.first(where: { !model.supports($0.function) }) {
      throw .unknownFunction(unsupportedCall, model: model)
    }
    let driver = CheckDriver(explainsViolations: explaining, bounds: bounds)
    return try driver.check(history, runBatch) { Register(model, initial: initial($0)) }
  }
}

extension ModelName {
  fileprivate func supports(_ function: String) -> Bool {
    functions.contains(function) || isRegister && ["get", "put"].contains(function)
  }
}

/// Splits a history by key and checks the resulting subhistories with a given set of options.
struct CheckDriver {
  /// Whether to explain a `notOk` verdict.
  let explainsViolations: Bool

  var bounds: Bounds

  /// Whether to try the proofs that need no search. True only in the first round of iterative deepening.
  var triesDirectProof = true

  /// The maximum number of steps to spend searching for a valid prefix to display, once a direct proof has
  /// already established a violation.
  var maxIllustrationSteps = Int.max

  func check(
    _ history: History, _ runBatch: BatchRunner, _ makeModel: (Value?) -> Register
  ) throws(ModelError) -> Report {
    var subhistories: [Subhistory] = []
    var keys = OrderedSet<Value?>()
    // Set aside operations with unknown effects. One that has no key could have affected any key.
    let unknownEffectCalls = history.calls.indices.filter { history.calls[$0].hasUnknownArgument }
    let isUnobservedAppend = makeModel(nil).unobservedAppends(in: history)
    for (index, call) in history.calls.enumerated()
    where !call.hasUnknownArgument && isUnobservedAppend?[index] != true {
      let number = keys.append(call.key).index
      if number == subhistories.count {
        subhistories.append(Subhistory(key: call.key, model: makeModel(call.key)))
      }
      try subhistories[number].append(call, index: index)
    }
    for index in subhistories.indices {
      subhistories[index].unknownEffectCalls = unknownEffectCalls.filter {
        history.calls[$0].key == nil || history.calls[$0].key == subhistories[index].key
      }
    }
    return report(on: subhistories, of: history, runBatch)
  }

  /// The step budget per key in the first round that searches. It's enough to decide most keys.
  private static var initialStepBudget: Int { 1 << 14 }

  /// Checks the subhistories by iterative deepening.
  ///
  /// With several keys, the first round only tries proofs that need no search. Each later round restarts the
  /// undecided subhistories with a larger step budget, quadrupling it every time. That way an easy violation
  /// never waits behind a hard key, and the repeated work adds at most a third to the total.
  private func report(on subhistories: [Subhistory], of history: History, _ runBatch: BatchRunner) -> Report {
    var combinedReport = Report(.ok)
    var undecided = Array(subhistories.indices)
    var roundSteps = subhistories.count == 1 ? bounds.steps : 0
    var driver = self
    while !undecided.isEmpty {
      let remainingSteps = max(0, bounds.steps - combinedReport.steps)
      driver.bounds.steps = min(roundSteps, remainingSteps)
      driver.maxIllustrationSteps = remainingSteps
      let batch = undecided
      let roundDriver = driver
      let reports = runBatch(undecided.count) { subhistories[batch[$0]].report(on: history, roundDriver) }
      undecided = []
      for (number, report) in zip(batch, reports) {
        combinedReport.steps += report.steps
        combinedReport.findings += report.findings
        switch report.verdict {
        case .ok: break
        case .notOk: combinedReport.verdict = .notOk
        case .unknown where report.steps >= roundDriver.bounds.steps && roundSteps < remainingSteps:
          undecided.append(number)
        case .unknown:
          if combinedReport.verdict == .ok { combinedReport.verdict = .unknown }
          let keyPrefix = subhistories[number].key.map { "key \($0): " } ?? ""
          let isOutOfSteps = report.steps >= roundDriver.bounds.steps
          let reason = isOutOfSteps ? "\(bounds.steps) steps were not enough" : report.unknownReason ?? ""
          combinedReport.unknownReason = combinedReport.unknownReason ?? keyPrefix + reason
        }
      }
      if combinedReport.verdict == .notOk {
        combinedReport.unknownReason = nil
        return combinedReport
      }
      driver.triesDirectProof = false
      roundSteps = Self.stepBudget(after: roundSteps)
    }
    return combinedReport
  }

  private static func stepBudget(after previousBudget: Int) -> Int {
    if previousBudget == 0 { return initialStepBudget }
    return previousBudget > Int.max / 4 ? .max : 4 * previousBudget
  }
}
