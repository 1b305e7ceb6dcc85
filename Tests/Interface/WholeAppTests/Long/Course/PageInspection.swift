import Engine
import Lessons
import Sampling
import Sessions
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// The checks of a lesson's page. Each one passes if it doesn't apply to the page.
struct PageInspection {
  private let stop: LessonWalk.Stop
  private let lesson: LessonRun
  private var play: PlayScreen { stop.play }

  init?(_ stop: LessonWalk.Stop) {
    guard let lesson = stop.play.lesson else { return nil }
    self.stop = stop
    self.lesson = lesson
  }

  /// The picture has one size with the text and one without it at 80x24, and just one in a larger window.
  /// Only a panel can take part of that.
  func expectFixedLayouts() {
    // `ScreenPlayTests` checks that a puzzle's picture holds still.
    guard !lesson.step.isRecap, !play.takesMoves else { return }
    let hidesText = !play.workspace.isReading && play.layout.tabs.panels.contains(.lesson)
    let sizes = [
      (Size(80, 24), Size(80, hidesText ? 19 : 13)), (Size(120, 35), Size(80, 30)),
      (Size(200, 60), Size(150, 40)),
    ]
    for (size, pictureSize) in sizes {
      var play = play
      play.size = size
      let layout = play.layout
      let panels = Set(layout.panels.keys).subtracting(PanelID.bars + [.lesson, .timeline])
      if panels.isEmpty {
        #expect(size.width == 80 && layout.headlines != nil && play.workspace.isReading, report(on: play))
      } else if panels == [.diagram] {
        #expect(layout[.diagram].map { Size($0.width, $0.height) } == pictureSize, report(on: play))
      }
    }
  }

  /// The smallest block's column has room for the whole page, the status, the settings and every move.
  func expectWholeColumn() {
    var play = play
    play.size = Size(160, 40)
    let layout = play.layout
    guard let block = layout.block else { return }
    let hasLongText = play.lessonSheets.count > 1 && lesson.hintLevel == 0
    let isTruncated = play.renderScreen().cropped(to: block.column).rows.contains { row in
      // A move that opens a menu ends with an ellipsis too, but never at the edge.
      row.suffix(2).contains("…") || row.contains("More…")
    }
    #expect(!hasLongText && !isTruncated, report(on: play))
  }

  /// A pause can be read in full, next to the picture that it's about.
  func expectPauseBesidePicture() {
    guard case .pause = stop.moment, lesson.taskState == .open,
      let message = lesson.pauseMessage(in: play.session)
    else { return }
    #expect(play.showsPicture && play.showsInLesson(message), report(on: play))
  }

  /// A page opens with all of its text on the screen, and with its scene if it has one.
  func expectOneSheet() {
    guard !lesson.step.isRecap else { return }
    #expect(lesson.page.scene == nil || play.showsPicture, report(on: play))
    #expect(play.lessonSheets.count == 1 && (play.workspace.isReading || lesson.isBareRun), report(on: play))
  }

  /// Once the learner acts, the screen has the picture, the next part of the goal, and the action bar.
  func expectGoalWhileActing() {
    guard let part = lesson.goalStatus(in: play.session).first(where: { !$0.holds }) else { return }
    var play = play
    _ = play.run(line: "select \(play.roster.nodes[0])")
    guard play.lesson?.goalStatus(in: play.session).first(where: { !$0.holds })?.label == part.label else {
      return
    }
    #expect(play.showsPicture && play.showsInLesson(part.label), report(on: play))
    #expect(play.layout[.actions] != nil || play.layout.settingsBar != nil, report(on: play))
  }

  /// The picture has what the page says that it has.
  func expectEvidence() {
    #expect(PageProof.findings(on: play).filter { !$0.holds }.map(\.text) == [], report(on: play))
  }

  /// An exercise says how to restart its run.
  func expectRestartKey() {
    guard lesson.hasOwnRun, lesson.taskState == .open, play.workspace.isReading else { return }
    let showsRestartKey = play.showsKey("0", "start over")
    #expect(showsRestartKey, report(on: play))
  }

  /// A question's options are all on the last sheet, and answering doesn't move the picture.
  func expectAllOptions() {
    guard lesson.isQuestionOpen else { return }
    for size in [Size(80, 24), Size(100, 30), Size(100, 24), Size(140, 40)] {
      var play = play
      play.size = size
      let numbers = play.lessonSheets.last?.compactMap { $0.spans.first }.filter {
        $0.style == Theme().palette.keyCap && $0.text.contains(where: \.isNumber)
      }
      #expect(numbers?.count == lesson.optionCount, report(on: play))
      guard !lesson.isPrediction else { continue }
      let diagram = play.layout[.diagram]
      play.answerCorrectly()
      #expect(play.lessonSheets.count == 1 && play.layout[.diagram] == diagram, report(on: play))
    }
  }

  /// Reaching the recap finishes the lesson. Enter shows all of its summary, and all of the rest if the
  /// learner asks for that, before it leads on.
  func expectWholeRecap() {
    guard lesson.step.isRecap else { return }
    #expect(lesson.isFinished, report(on: play))
    var shown = ""
    for keys in [[], Key.list(LessonView.recapKey)] {
      var play = play
      for key in keys { _ = play.update(key) }
      var requests: [Request] = []
      for _ in play.lessonSheets {
        #expect(requests.isEmpty, report(on: play))
        shown +=
          play.layout[.lesson].map { play.renderScreen().cropped(to: $0).rows.dropFirst().joined() } ?? ""
        requests = play.update(.enter)
      }
      #expect(!requests.isEmpty, report(on: play))
    }
    func letters(_ text: String) -> String { text.filter { $0.isLetter || $0.isNumber } }
    let text = letters(shown)
    let hidden = ReferenceCard(recapOf: lesson.lesson)?.paragraphs.dropFirst().filter {
      let paragraph = letters($0.replacing(#/</?kbd>/#, with: ""))
      return !paragraph.isEmpty && !text.contains(paragraph)
    }
    #expect(hidden == [], report(on: play))
  }

  /// "Show me" reaches the goal, even after a failed attempt.
  func expectHintsToReachGoal() {
    guard case .goal = lesson.page.task, lesson.taskState == .open else { return }
    guard let solution = stop.solution else {
      #expect(stop.solution != nil, report(on: play))
      return
    }
    expectGoalReached(by: solution, "right away")
    for attempt in FailedAttempt.allCases where lesson.hasOwnRun {
      let play = attempt.made(in: play)
      guard play.lesson?.taskState == .open else { continue }
      expectGoalReached(by: HintedSolution(from: play), "after \(attempt)")
    }
  }

  private func expectGoalReached(by solution: HintedSolution, _ when: String) {
    let steps = "\(stop.reproduction), following the hints \(when)"
    #expect(solution.play.lesson?.taskState == .done, solution.play.report(steps))
  }

  private func report(on play: PlayScreen) -> Comment { play.report(stop.reproduction) }
}

/// What a learner may have done before asking for hints.
private enum FailedAttempt: CaseIterable {
  case waiting, crashing

  func made(in page: PlayScreen) -> PlayScreen {
    var play = page
    if self == .crashing { _ = play.run(line: "crash \(play.roster.nodes[0])") }
    // Cap the events, because a busy system goes off course long before the time is up.
    let maxEvents = Sample.depth(play.world.eventCount + 2_000, full: .max)
    for _ in 0..<(self == .waiting ? 2 : 60)
    where play.world.eventCount < maxEvents {
      _ = play.run(line: "seek +1s")
      play.finishLongTask()
    }
    return play
  }
}
