import Lessons

/// The lessons, and any free play, that the learner has set aside to visit something else, just as they were.
struct WaitingLessons {
  /// The latest comes last.
  private var launches: [Launch] = []

  /// What a finished lesson offers next, if `pop()` has something to return to.
  var wayBack: (request: Request, title: String)? {
    guard let play = launches.last?.play else { return nil }
    return (.leave, play.lesson.map { "Back to \"\($0.lesson.header.title)\"" } ?? "Back to free play")
  }

  /// Returns whether `pop()` would return to this step.
  func isLatest(_ id: String, step: String) -> Bool {
    launches.last?.play.lesson.map { $0.lesson.header.id == id && $0.step.id == step } == true
  }

  mutating func push(_ launch: Launch) { launches.append(launch) }
  mutating func pop() -> Launch? { launches.popLast() }

  /// Forgets an older visit to a lesson, and returns whether there was one. Once the new visit has the
  /// learner's place, going back would take it away again.
  mutating func dropVisit(replacedBy run: LessonRun) -> Bool {
    !run.isLooking && pop(to: run.lesson.header.id) != nil
  }

  /// Returns the lesson with this ID, and forgets the ones that were left after it. It's nil if that lesson
  /// isn't waiting.
  mutating func pop(to id: String) -> Launch? {
    guard let index = launches.firstIndex(where: { $0.play.lesson?.lesson.header.id == id }) else {
      return nil
    }
    defer { launches.removeSubrange(index...) }
    return launches[index]
  }
}
