import Lessons
import Sampling
import Sessions
import TUI
import Testing

@testable import App
@testable import Views

/// The pages of all lessons as a learner comes to them. Getting there is slow, so one walk checks all.
@Suite struct EveryPageTests {
  /// A diligent learner answers rightly and replays. The other one takes the first option and skips replays.
  @Test(.long, arguments: try TextScenes.lessonPaths, isSweep ? [true, false] : [true])
  func `every page shows all its options, its whole verdict, and how its run begins again`(
    _ path: String, isDiligent: Bool
  ) throws {
    let lesson = try TextScenes.lesson(path)
    var play = Play(LessonRun(lesson, isPreview: true), LessonRun.session(for: lesson), step: nil)
    for _ in 0..<300 where play.lesson?.isFinished == false {
      let before = play
      if play.lesson?.hasOwnRun == true, play.lesson?.stage == .open {
        let screen = Golden.text(play.drawn())
        #expect(screen.contains("0 restart"), "\(path)\n\(screen)")
      }
      switch play.lesson?.page.task {
      case .question(let question, _) where play.lesson?.isQuestionOpen == true:
        expectAllOptions(of: play, path)
        let right = (question.options.firstIndex(where: \.isRight) ?? 0) + 1
        _ = play.run(line: isDiligent ? "answer \(right) sure 3" : "answer 1 sure 1")
      case .contrast where isDiligent && play.lesson?.stage == .open && play.lesson?.runEnd == nil:
        _ = play.update(.character("R"))
        // There is nothing to replay if the run was to be made on a page that this walk has skipped.
        if play.lesson?.runEnd == nil { _ = play.run(line: "next") }
      default: _ = play.run(line: "next")
      }
      if isDiligent, play.lesson?.page == before.lesson?.page {
        expectWholeVerdict(of: play, after: before, path)
      }
    }
    #expect(play.lesson?.isFinished == true, "\(path) does not end")
  }

  /// Every option is seen without scrolling, before and after one is picked.
  private func expectAllOptions(of question: Play, _ path: String) {
    for size in [Size(80, 24), Size(100, 30), Size(100, 24), Size(140, 40)] {
      var play = question
      play.size = size
      let place = "\(path), step \(play.lesson?.step.id ?? ""): \(size.width)x\(size.height)"
      #expect(play.maxLessonOffset == 0, "\(place)")
      let before = play.layout
      _ = play.update(.character("1"))
      #expect(play.maxLessonOffset == 0 && play.layout == before, "picked, \(place)")
      _ = play.update(.character("2"))
      #expect(play.maxLessonOffset == 0, "sure, \(place)")
    }
  }

  /// Behind a verdict at 80x24 nothing has to be scrolled, and a run keeps eight rows.
  private func expectWholeVerdict(of play: Play, after before: Play, _ path: String) {
    guard let page = play.lesson?.page, play.lesson?.stage == .done, page.task != .read else { return }
    #expect(play.maxLessonOffset == 0, "\(path):\n\(Golden.text(play.drawn()))")
    if case .question = page.task { return }
    let rows = play.layout[.diagram]?.height ?? 8
    let earlier = before.layout[.diagram]?.height ?? 0
    #expect(rows >= min(earlier, 8), "\(path): \(rows) rows\n\(Golden.text(play.drawn()))")
  }
}
