import Conditions
import Engine
import Sessions

/// The present value of a condition on the page or in its step, as an author sees it.
package struct LiveCondition: Equatable, Sendable {
  package enum Kind: String, Sendable { case goal, await, watch, hint, branch, truth }
  package let kind: Kind
  /// The label of a goal's part or of a watch, the step of a branch, or the text of an option.
  package let label: String
  /// nil if the condition reads a run that does not exist yet, or a missing value.
  package let holds: Bool?
  /// The values that explain the result, such as `count(ops where acked) is 1`.
  package let measured: String
}

extension ConditionScope {
  /// Creates the scope with the names of all goals, questions and runs in a lesson.
  package init(of lesson: Lesson) {
    self.init(lesson.scenario.system.schema, roster: lesson.scenario.roster)
    for block in lesson.steps.flatMap(\.blocks) {
      switch block.content {
      case .goal(let goal), .stretch(let goal): goals += goal.id.map { [$0] } ?? []
      case .predict(let question), .quiz(let question): questions.append(question.id)
      case .run(let run): runs.append(run.name)
      case .act(let allowed): runs += allowed.reset.map { [$0] } ?? []
      case .contrast(let contrast): runs.append(contrast.name)
      default: break
      }
    }
  }
}

extension LessonRun {
  /// Returns the conditions on this page: those of the task, and of watches, hints and branches.
  package func conditions(in session: Session) -> [LiveCondition] {
    let reading = ConditionReading(
      session: session, evidence: evidence, reachedGoals: reachedGoals,
      scope: ConditionScope(of: lesson))
    var out: [LiveCondition] = []
    switch page.task {
    case .goal(let goal, _):
      out += zip(goal.parts, (session.observer as? LessonObserver)?.parts ?? []).map { part, evaluator in
        reading.live(.goal, part.label, evaluator)
      }
    case .await(let wait): out.append(reading.live(.await, wait.condition.text, Evaluator(wait.condition)))
    case .question(let question, _):
      out += question.options.compactMap { option in
        option.truth.map { truth in
          reading.live(.truth, (option.isRight ? "right: " : "wrong: ") + option.text, Evaluator(truth))
        }
      }
    default: break
    }
    out +=
      (session.observer as? LessonObserver)?.watchers.map { watcher in
        reading.live(.watch, watcher.watch.label, watcher.evaluator)
      } ?? []
    out += page.hints.compactMap { hints in
      hints.condition.map { reading.live(.hint, $0.text, Evaluator($0)) }
    }
    out += step.branches.map { branch in
      reading.live(.branch, "\(branch.step) when \(branch.condition.text)", Evaluator(branch.condition))
    }
    return out
  }
}

/// The data that conditions are evaluated with.
private struct ConditionReading {
  let session: Session
  var evidence: LearnerState
  let scope: ConditionScope
  private let runs: BookmarkedRuns

  init(session: Session, evidence: LearnerState, reachedGoals: [String], scope: ConditionScope) {
    self.session = session
    self.evidence = evidence
    self.scope = scope
    self.evidence.goals = reachedGoals
    runs = BookmarkedRuns(runs: session.bookmarks)
  }

  func live(_ kind: LiveCondition.Kind, _ label: String, _ evaluator: Evaluator) -> LiveCondition {
    let value = evaluator.value(in: session.world, evidence: evidence, runs: runs)
    // Only values that need neither other runs nor earlier events can be evaluated here.
    let measures = Measure.all(of: evaluator.condition, in: scope).filter { measure in
      measure.condition.type != .bool && !measure.condition.asksRuns && !measure.condition.needsTrace
    }
    let measured = measures.map { measure in
      measure.described(Evaluator(measure.condition).value(in: session.world, evidence: evidence))
    }
    return LiveCondition(
      kind: kind, label: label, holds: value == .none ? nil : value == .bool(true),
      measured: measured.joined(separator: ", "))
  }
}
