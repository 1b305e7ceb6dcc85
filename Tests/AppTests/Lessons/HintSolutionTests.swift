import Engine
import Lessons
import Sampling
import Sessions
import TUI
import Testing

@testable import App

/// A goal's last hint spells out the solution, so typing it verbatim must reach the goal.
@Suite struct HintSolutionTests {
  /// The maximum number of simulated seconds to wait for a goal.
  private static let timeoutSeconds = 60

  /// What the learner did before asking for hints: nothing, let some time pass, or crash a node and wait.
  enum FailedAttempt: String, CaseIterable { case none, late, crashed }

  @Test(.long, arguments: try TextScenes.lessonPaths)
  func `typing a goal's last hint reaches the goal, even after a failed attempt`(
    _ path: String
  ) throws {
    let lesson = try TextScenes.lesson(path)
    var play = Play(LessonRun(lesson), LessonRun.makeSession(for: lesson), step: nil)
    var pageCount = 0
    while play.lesson?.isFinished == false {
      pageCount += 1
      try #require(pageCount < 300, "\(path) does not end")
      let page = play.lesson?.page
      switch page?.task {
      case .question(let question, _) where play.lesson?.isQuestionOpen == true:
        let correctOption = (question.options.firstIndex(where: \.isCorrect) ?? 0) + 1
        _ = play.run(line: "answer \(correctOption) sure 3")
      case .replay where play.lesson?.runEnd == nil: _ = play.update(.character("R"))
      case .goal(let goal, let isStretch) where play.lesson?.taskState == .open:
        let isCommand = page?.hints.last?.texts.last?.hasPrefix(":") == true
        // Stretch goals and the open-ended design in the last lesson have no single solution.
        #expect(
          isCommand || isStretch || lesson.header.id == FinalReview.lastLesson,
          "\(path): the last hint isn't a command: \(page?.hints ?? [])")
        // Each attempt starts from the freshly opened page. The lesson continues from the last attempt.
        let freshPage = play
        for attempt in isCommand ? FailedAttempt.allCases : [.none] {
          play = freshPage
          makeAttempt(attempt, in: &play)
          guard play.lesson?.taskState == .open else { continue }
          let commands = followHints(&play)
          let steps = "after \(attempt): \(commands), then :play"
          #expect(
            !isCommand || play.lesson?.taskState == .done,
            "\(path), goal \(goal.id ?? "?"), \(steps); \(unmetGoalParts(in: play)) not reached")
        }
        // Move on, skipping the goal if it wasn't reached.
        for _ in 0..<2 where play.lesson?.page == page { _ = play.run(line: "next") }
        continue
      default: break
      }
      _ = play.run(line: "next")
    }
  }

  /// Makes a failed attempt at the page's exercise.
  private func makeAttempt(_ attempt: FailedAttempt, in play: inout Play) {
    guard attempt != .none, play.lesson?.hasOwnRun == true else { return }
    if attempt == .crashed { _ = play.run(line: "crash \(play.roster.nodes[0])") }
    // Cap the events, because a busy system goes off course long before the time is up.
    let maxEvents = isSweep ? .max : play.world.eventCount + 2_000
    for _ in 0..<(attempt == .late ? 2 : Self.timeoutSeconds) where play.world.eventCount < maxEvents {
      _ = play.run(line: "seek +1s")
      play.finishLongTask()
    }
  }

  /// Requests every hint, runs each command that a hint puts in the prompt, and lets the run continue.
  /// Returns the commands.
  private func followHints(_ play: inout Play) -> [String] {
    var commands: [String] = []
    let commandCount = play.lesson?.hintCommands.count ?? 0
    for _ in 0..<30 where commands.isEmpty || commands.count < commandCount {
      _ = play.update(.character("H"))
      guard case .prompt(let prompt)? = play.overlay else {
        if play.lesson?.hasMoreHints != true { break }
        continue
      }
      commands.append(prompt.text)
      _ = play.update(.enter)
      #expect(play.overlay == nil, "\(prompt.text) was rejected")
      play.finishLongTask()
    }
    for _ in 0..<Self.timeoutSeconds where play.lesson?.taskState == .open {
      _ = play.run(line: "seek +1s")
      play.finishLongTask()
    }
    return commands
  }

  private func unmetGoalParts(in play: Play) -> [String] {
    play.lesson?.goalStatus(in: play.session).filter { !$0.holds }.map(\.label) ?? []
  }
}
