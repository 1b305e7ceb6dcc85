import Engine
import Lessons
import Sessions
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// The panels that a lesson's `show` fence opens.
@Suite struct LessonLayoutTests {
  static func lesson(panels: String, show: String = "") throws -> Lesson {
    let text = """
      ---
      id: two-reads
      title: Two reads
      chapter: 1
      needs: []
      minutes: 5
      breaks: [M2]
      ---

      ## see · Watch
      user reads twice; in between n2 may die.

      ```scenario
      system replicated-kv
      seed 1
      nodes n1 n2 n3
      client user near n2 timeout 500ms tries 2
      ```
      ```show
      picture: overview
      panel: \(panels)
      \(show)
      ```
      ```run calm
      at 100ms op user read greeting
      at 1500ms op user read greeting
      until 2s
      ```

      ## act · Now you
      Crash n2, ask again.

      ```do
      reset: mine
      ```

      """
    let (lesson, problems) = LessonText.parse(text, systems: .netsplit, panels: PanelInfo.lessonNames)
    return try #require(lesson, "\(problems.map(\.message))")
  }

  /// Returns a lesson with two runs: the scripted `calm`, and the learner's `mine`, in which n2 crashes.
  static func scene(_ size: Size, panels: String, show: String = "") throws -> PlayScreen {
    let lesson = try lesson(panels: panels, show: show)
    var play = PlayScreen(LessonRun(lesson), LessonRun.makeSession(for: lesson), step: nil)
    play.size = size
    for _ in 0..<2 { _ = play.run(line: "next") }
    for line in [
      "seek 100ms", "op user read greeting", "seek 1s", "crash n2", "seek 1500ms", "op user read greeting",
    ] {
      _ = play.run(line: line)
    }
    _ = play.run(line: "seek 2s")
    return play
  }

  @Test func `Tab reaches a lesson's panel that doesn't fit on the screen`() throws {
    var play = try Self.scene(Size(70, 22), panels: "history")
    #expect(play.layout.tabs.panels == [.diagram, .history])
    _ = play.update(.tab)
    #expect(play.workspace.focus == .history && play.layout[.history] != nil)
  }

  @Test func `a lesson opens space-time with its timestamps, but doesn't override the learner's changes`()
    throws
  {
    var play = try Self.scene(Size(100, 30), panels: "space-time", show: "stamps: vector")
    #expect(play.workspace.stage == .spaceTime && play[SpaceTimePanel.self].chosenTimestampKind == .vector)
    #expect(play.layout[.spaceTime] != nil && play.context.homePanel == .spaceTime)
    _ = play.run(line: "view cluster")
    _ = play.run(line: "set stamps none")
    _ = play.update(.enter)
    #expect(
      play.workspace.stage != .spaceTime && play[SpaceTimePanel.self].chosenTimestampKind == .some(.none))
  }
}
