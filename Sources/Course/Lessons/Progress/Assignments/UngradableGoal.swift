import Conditions
import Engine

/// A goal that earns no points in an assignment, although its author didn't say `graded: no`.
package struct UngradableGoal: Equatable, Sendable {
  package let id: String
  /// The line of its first part.
  let line: Int
  private let readsOtherRuns: Bool

  init?(_ entry: LessonOutline.Entry, of lesson: Lesson) {
    guard let goal = entry.page.goal, goal.isGraded, GradedGoal(entry, of: lesson) == nil else { return nil }
    id = goal.id
    line = goal.parts.first?.line ?? 1
    readsOtherRuns = goal.parts.contains(where: \.condition.readsOtherRuns)
  }

  /// Tells an author or a teacher why, and what to do about it.
  package var warning: String {
    let cause: String = readsOtherRuns ? "it uses in_run" : "its do fence has no reset: NAME"
    return "the goal \(id) can't be graded, because \(cause); change that, or give it graded: no"
  }
}

extension Lesson {
  package var ungradableGoals: [UngradableGoal] {
    LessonOutline(self).entries.compactMap { UngradableGoal($0, of: self) }
  }
}

extension Assignment {
  /// A warning for each goal that's left out of a lesson that's worth points.
  package var ungradableGoalWarnings: [String] {
    items.flatMap { (item: AssignedItem) -> [String] in
      guard item.points > 0, case .lesson(let lesson) = item.work else { return [] }
      return lesson.ungradableGoals.map { "in \(item.id), \($0.warning)" }
    }
  }
}
