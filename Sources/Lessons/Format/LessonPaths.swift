import Engine

/// Finds the steps that a learner can reach: by going on, by a branch, or by the timeout of an `await`.
extension LessonReader {
  /// Reports every step that cannot be reached, and every branch that is never taken.
  mutating func checkPaths(_ steps: [Step]) {
    // A part with an error may contain the only way to a step, so the check needs a lesson without errors.
    guard problems.isEmpty, !steps.isEmpty else { return }
    var reached = [0]
    var index = 0
    while index < reached.count {
      for next in followers(of: reached[index], in: steps) where !reached.contains(next) {
        reached.append(next)
      }
      index += 1
    }
    for (index, step) in steps.enumerated() where !reached.contains(index) {
      let before = steps[index - 1].id
      report(
        step.line, 4,
        "nothing leads to the step \"\(step.id)\": \"\(before)\" always branches past it, and no branch "
          + "or timeout names it")
    }
  }

  private mutating func followers(of index: Int, in steps: [Step]) -> [Int] {
    let step = steps[index]
    var names: [String] = []
    for block in step.blocks {
      if case .await(let wait) = block.content { names += wait.timeout.map { [$0.step] } ?? [] }
    }
    var conditions: [String] = []
    var isDecided = false
    for branch in step.branches {
      if isDecided {
        let place = branch.condition.place
        report(place.line, place.column, "this branch is never taken: an earlier one always matches")
        break
      }
      names.append(branch.step)
      let text = branch.condition.text
      isDecided =
        text == "true" || conditions.contains("not \(text)") || conditions.contains { text == "not \($0)" }
      conditions.append(text)
    }
    var next = names.compactMap { name in steps.firstIndex { $0.id == name } }
    if !isDecided, index + 1 < steps.count { next.append(index + 1) }
    return next
  }
}
