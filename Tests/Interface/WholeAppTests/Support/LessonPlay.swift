import Lessons
import Panels
import Systems
import TUI
import TestSupport
import Testing

@testable import App

extension Lesson {
  /// The ids of the course's lessons and challenges, except the designs, which have a screen of their own.
  static var allIDs: [String] {
    let library = AppFlowTests.Home().app().library
    return library.course.map(\.id) + library.challenges.filter { !$0.isDesign }.map(\.id)
  }

  static func parse(_ text: String) throws -> Lesson {
    let (lesson, problems) = LessonText.parse(text, systems: .netsplit, panels: PanelInfo.lessonNames)
    return try #require(lesson, "\(problems)")
  }

  static func sample(_ sample: SampleLesson) throws -> Lesson { try parse(sample.text()) }

  /// Returns a lesson of the sample course.
  static func sample(_ id: String) throws -> Lesson { try parse(SampleCourse.text(id)) }
}

extension PlayScreen {
  /// Opens a lesson at a step, as `netsplit learn --step` does. A preview shows even the pages that discuss
  /// an exercise that was skipped.
  init(_ lesson: Lesson, step: String? = nil, isPreview: Bool = false) {
    self.init(LessonRun(lesson, isPreview: isPreview), LessonRun.makeSession(for: lesson), step: step)
  }

  /// Takes a lesson from its start to the first page of `step` that satisfies `isTarget`. It answers every
  /// question correctly and skips the goals, and the replays too unless `replaying` is true.
  static func reaching(
    _ step: String, of lesson: Lesson, replaying: Bool = true,
    where isTarget: (LessonRun) -> Bool = { _ in true }
  ) throws -> PlayScreen {
    var play = PlayScreen(lesson)
    func hasArrived() -> Bool { play.lesson.map { $0.step.id == step && isTarget($0) } ?? false }
    for _ in 0..<120 where !hasArrived() {
      if play.lesson?.isQuestionOpen == true {
        play.answerCorrectly()
      } else if replaying, play.lesson?.awaitsReplay == true {
        _ = play.update(.character(" "))
      } else {
        play.moveOn()
      }
    }
    try #require(hasArrived(), "\(lesson.header.id) has no such page in the step \(step)")
    return play
  }

  /// Why the last command or key was refused, if it was.
  var lastRefusal: Refusal? {
    switch lastOutcome {
    case .refused(let refusal, _), .unavailable(let refusal, _): refusal
    default: nil
    }
  }
}
