import Engine
import Sessions

/// The version of a lesson or a challenge on which a goal was reached.
///
/// A student can forge it, so it earns nothing itself: the moves still have to meet a released goal.
struct LessonVersion: Codable, Equatable, Sendable {
  let release: String
  /// A hash of the lesson's ids, its steps and the versions of its models.
  let hash: String
  /// The ids of the goals that shared the lesson's points.
  let goals: [String]

  init(of lesson: Lesson) {
    let models = lesson.scenarios.map { "\($0.system.schema.description.version)" }
    let steps = lesson.steps.map { "\($0.sourceHash)" }
    release = Release.current
    hash = RecordingText.digestText(Digest(lines: lesson.header.allIDs + models + steps).value)
    goals = lesson.gradedGoals.map(\.id)
  }
}
