import Lessons
import Sampling
import Sessions
import TUI
import Testing

@testable import App
@testable import Views

/// Visits every page of every lesson the way a learner would. That's slow, so one pass makes all the checks.
@Suite struct EveryPageTests {
  /// A diligent learner answers correctly and runs the replays. The other kind picks the first option and
  /// skips them.
  @Test(.long, arguments: try TextScenes.lessonPaths, isSweep ? [true, false] : [true])
  func `every page shows all its options, its full feedback, and how to restart its run`(
    _ path: String, isDiligent: Bool
  ) throws {
    let lesson = try TextScenes.lesson(path)
    var play = Play(LessonRun(lesson, isPreview: true), LessonRun.makeSession(for: lesson), step: nil)
    for _ in 0..<300 where play.lesson?.isFinished == false {
      let previousPlay = play
      if play.lesson?.hasOwnRun == true, play.lesson?.taskState == .open {
        let screen = Golden.text(play.renderScreen())
        #expect(screen.contains("0 restart"), "\(path)\n\(screen)")
      }
      switch play.lesson?.page.task {
      case .question(let question, _) where play.lesson?.isQuestionOpen == true:
        expectAllOptions(of: play, path)
        let correctOption = (question.options.firstIndex(where: \.isCorrect) ?? 0) + 1
        _ = play.run(line: isDiligent ? "answer \(correctOption) sure 3" : "answer 1 sure 1")
      case .replay where isDiligent && play.lesson?.taskState == .open && play.lesson?.runEnd == nil:
        _ = play.update(.character("R"))
        // There's nothing to replay if the run comes from an exercise that this test skipped.
        if play.lesson?.runEnd == nil { _ = play.run(line: "next") }
      default: _ = play.run(line: "next")
      }
      if isDiligent, play.lesson?.page == previousPlay.lesson?.page {
        expectFullFeedback(of: play, after: previousPlay, path)
      }
    }
    #expect(play.lesson?.isFinished == true, "\(path) does not end")
  }

  /// Checks that every option is visible without scrolling, both before and after one is picked.
  private func expectAllOptions(of question: Play, _ path: String) {
    for size in [Size(80, 24), Size(100, 30), Size(100, 24), Size(140, 40)] {
      var play = question
      play.size = size
      let label = "\(path), step \(play.lesson?.step.id ?? ""): \(size.width)x\(size.height)"
      #expect(play.maxLessonOffset == 0, "\(label)")
      let originalLayout = play.layout
      _ = play.update(.character("1"))
      #expect(play.maxLessonOffset == 0 && play.layout == originalLayout, "after picking, \(label)")
      _ = play.update(.character("2"))
      #expect(play.maxLessonOffset == 0, "after picking again, \(label)")
    }
  }

  /// Checks that the feedback fits at 80x24 without scrolling, and doesn't shrink the diagram below eight
  /// rows.
  private func expectFullFeedback(of play: Play, after previousPlay: Play, _ path: String) {
    guard let page = play.lesson?.page, play.lesson?.taskState == .done, page.task != .read else { return }
    #expect(play.maxLessonOffset == 0, "\(path):\n\(Golden.text(play.renderScreen()))")
    if case .question = page.task { return }
    let height = play.layout[.diagram]?.height ?? 8
    let previousHeight = previousPlay.layout[.diagram]?.height ?? 0
    #expect(height >= min(previousHeight, 8), "\(path): \(height) rows\n\(Golden.text(play.renderScreen()))")
  }
}
