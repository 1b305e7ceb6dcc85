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
  func `every page keeps its diagram, and shows all its options and how to restart its run`(
    _ path: String, isDiligent: Bool
  ) throws {
    let lesson = try TextScenes.lesson(path)
    var play = Play(LessonRun(lesson, isPreview: true), LessonRun.makeSession(for: lesson), step: nil)
    for _ in 0..<300 where play.lesson?.isFinished == false {
      expectDiagram(in: play, path)
      if play.lesson?.hasOwnRun == true, play.lesson?.taskState == .open {
        // The key is on the page's last sheet.
        var lastSheet = play
        while lastSheet.send(.advance, to: .lesson) != nil {}
        let screen = Golden.text(lastSheet.renderScreen())
        #expect(screen.contains(" 0  restart"), "\(path)\n\(screen)")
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
    }
    #expect(play.lesson?.isFinished == true, "\(path) does not end")
  }

  /// Checks that the options are all on the last sheet, and that picking one moves nothing.
  private func expectAllOptions(of question: Play, _ path: String) {
    for size in [Size(80, 24), Size(100, 30), Size(100, 24), Size(140, 40)] {
      var play = question
      play.size = size
      let label = "\(path), step \(play.lesson?.step.id ?? ""): \(size.width)x\(size.height)"
      let numbers = play.lessonSheets.last?.compactMap { $0.spans.first }.filter {
        $0.style == Theme().palette.keyCap && $0.text.contains(where: \.isNumber)
      }
      #expect(numbers?.count == play.lesson?.optionCount, "\(label)")
      let originalLayout = play.layout
      _ = play.update(.character("1"))
      #expect(play.lessonSheets.count == 1, "after picking, \(label)")
      #expect(play.layout[.diagram] == originalLayout[.diagram], "after picking, \(label)")
    }
  }

  /// Checks that the picture keeps its size at 80x24. Only questions and goals can take rows from it.
  private func expectDiagram(in play: Play, _ path: String) {
    guard let lesson = play.lesson, !lesson.step.isRecap else { return }
    let minHeight =
      switch lesson.page.task {
      case .question: 8
      case .goal: 11
      default: 13
      }
    let height = play.layout[.diagram]?.height ?? play.layout[play.workspace.stage]?.height ?? 0
    #expect(height >= minHeight, "\(path): \(height) rows\n\(Golden.text(play.renderScreen()))")
  }
}
