import Engine
import Lessons
import TUI

@testable import App

/// The screens that a diligent learner sees: every page as it opens, at each pause, and after its run.
struct LessonWalk {
  struct Stop {
    /// The step and the moment, such as `see pause 2`.
    let name: String
    let play: Play
  }

  private var play: Play
  private(set) var stops: [Stop] = []

  init(_ lesson: Lesson, size: Size) {
    play = Play(LessonRun(lesson, isPreview: true), LessonRun.makeSession(for: lesson), step: nil)
    play.size = size
    for _ in 0..<300 where play.lesson?.isFinished == false { finishPage() }
  }

  private mutating func finishPage() {
    guard let lesson = play.lesson else { return }
    if case .question(let question, _) = lesson.page.task, lesson.isQuestionOpen {
      record("question")
      let correctOption = (question.options.firstIndex(where: \.isCorrect) ?? 0) + 1
      _ = play.run(line: "answer \(correctOption) sure 3")
      if play.lesson?.page != lesson.page { return }
    } else {
      record("page")
    }
    if case .replay = lesson.page.task, lesson.taskState == .open, lesson.runEnd == nil {
      _ = play.update(.character("R"))
    }
    playScriptedRun()
    _ = play.run(line: "next")
  }

  private mutating func playScriptedRun() {
    for pause in 1...30 {
      guard let end = play.lesson?.runEnd, play.lesson?.taskState == .open, play.session.now < end else {
        return
      }
      play.advance(by: end - play.session.now)
      record(play.lesson?.pauseMessage(in: play.session) == nil ? "end" : "pause \(pause)")
    }
  }

  private mutating func record(_ moment: String) {
    stops.append(Stop(name: "\(play.lesson?.step.id ?? "") \(moment)", play: play))
  }
}
