import Conditions
import Engine
import Sessions

extension Lesson {
  /// Judges a recorded run again, and returns the verdicts that it could have had.
  ///
  /// That's both if the run alone doesn't settle it, because the goal has been edited since, or asks about
  /// more than the run. It's neither if the step has no goal.
  package func possibleResults(of session: Session, at recorded: StepReference) -> Set<AttemptSummary.Result>
  {
    guard design == nil, let step = step(recorded.step), step.sourceHash == recorded.fingerprint?.text,
      session.scenario.system == scenarios[step.part].system
    else { return [.won, .lost] }
    let pages = Page.pages(of: step).filter { !$0.hasOwnRun || $0.startsRun(named: session.name) }
    let rosters = [scenarios[step.part].roster] + pages.map { scenario(for: $0).roster }
    let original = scenario(resizedIn: session.run) ?? session.scenario
    guard rosters.contains(original.roster) else { return [.won, .lost] }
    return Set(pages.compactMap(\.goal).flatMap { $0.possibleResults(of: session) })
  }
}

extension Lesson {
  /// Does the same with the goal as it is today, for a step that has been edited without changing its runs.
  package func possibleResults(of session: Session, atEdited recorded: StepReference) -> Set<
    AttemptSummary.Result
  > {
    guard let index = steps.firstIndex(where: { $0.id == recorded.step }) else { return [.won, .lost] }
    return possibleResults(of: session, at: stepReference(at: index))
  }
}

extension Goal {
  fileprivate func possibleResults(of recorded: Session) -> [AttemptSummary.Result] {
    let conditions = parts.map(\.condition) + failures.map(\.condition)
    if conditions.contains(where: { $0.readsLearnerState || $0.readsOtherRuns }) { return [.won, .lost] }
    var session = recorded
    session.observeFromStart(with: LessonObserver(goal: self, watches: [], learnerState: LearnerState()))
    var observer = session.observer as? LessonObserver
    observer?.checkGoal(in: session.world)
    return [observer?.isGoalReached == true ? .won : .lost]
  }
}
