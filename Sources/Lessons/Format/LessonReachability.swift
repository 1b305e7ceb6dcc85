import Engine

/// Finds the steps that a learner can reach by advancing, by taking a branch, or when an `await` times out.
extension LessonReader {
  /// Reports unreachable steps, and branches that can never be taken.
  mutating func checkReachability(_ steps: [Step]) {
    // A fence that failed to parse might hold the only path to a step, so skip this check after any error.
    guard problems.isEmpty, !steps.isEmpty else { return }
    var reachableSteps = [0]
    var index = 0
    while index < reachableSteps.count {
      for next in successors(of: reachableSteps[index], in: steps) where !reachableSteps.contains(next) {
        reachableSteps.append(next)
      }
      index += 1
    }
    for (index, step) in steps.enumerated() where !reachableSteps.contains(index) {
      let previousID = steps[index - 1].id
      report(
        step.line, 4,
        "nothing leads to the step \"\(step.id)\": \"\(previousID)\" always branches past it, and no branch "
          + "or timeout names it")
    }
  }

  /// Returns the indices of the steps that can come right after the one at `index`.
  private mutating func successors(of index: Int, in steps: [Step]) -> [Int] {
    let step = steps[index]
    var targetIDs: [String] = []
    for block in step.blocks {
      if case .await(let wait) = block.content, let timeout = wait.timeout {
        targetIDs.append(timeout.stepID)
      }
    }
    var conditions: [String] = []
    // The branches are exhaustive once one of them is `true` or the negation of an earlier one.
    var isExhaustive = false
    for branch in step.branches {
      if isExhaustive {
        let location = branch.condition.location
        report(location.line, location.column, "this branch is never taken: an earlier one always matches")
        break
      }
      targetIDs.append(branch.stepID)
      let text = branch.condition.text
      isExhaustive =
        text == "true" || conditions.contains("not \(text)") || conditions.contains { text == "not \($0)" }
      conditions.append(text)
    }
    var next = targetIDs.compactMap { name in steps.firstIndex { $0.id == name } }
    if !isExhaustive, index + 1 < steps.count { next.append(index + 1) }
    return next
  }
}
