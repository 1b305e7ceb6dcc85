import Conditions
import Engine
import Sessions

/// The state of the lesson in the present run: the parts of the goal that hold, alerts, and offers of hints.
extension LessonRun {
  /// Returns the sentence of a watch that has just fired, and removes it from the observer.
  package mutating func takeAlert(in session: inout Session) -> String? {
    var alert: String?
    session.updateObserver { (observer: inout LessonObserver, _) in
      alert = observer.alert
      observer.alert = nil
    }
    pause = alert.map { (sentence: $0, time: session.now) }
    return alert
  }

  /// The sentence of the watch that has paused the run where it is now.
  package func pause(in session: Session) -> String? {
    pause.flatMap { $0.time == session.now ? $0.sentence : nil }
  }

  /// Returns the parts of the page's goal, and whether each holds. All hold once the goal was reached.
  package func marks(in session: Session) -> [(label: String, holds: Bool)] {
    guard let goal else { return [] }
    let marks = (session.observer as? LessonObserver)?.marks(session.world) ?? []
    return goal.parts.enumerated().map { index, part in
      (part.label, stage == .done || (marks.indices.contains(index) && marks[index]))
    }
  }

  /// Whether the page has a hint that the lesson may offer unasked.
  package var mayOfferHint: Bool { stage == .open && hintCount == 0 && !page.hints.isEmpty }
  /// Whether the lesson offers a hint unasked, because the condition of the hint holds.
  package func offersHint(in session: Session) -> Bool {
    stage == .open && hintCount == 0
      && page.hints.contains { hints in
        hints.condition.map { Evaluator($0).holds(in: session.world, evidence: evidence) } ?? false
      }
  }
}
