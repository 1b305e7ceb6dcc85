import Engine
import Lessons
import Sessions
import Systems
import Testing

@testable import App

/// Checks a lesson that moves on from one system to another.
@Suite struct LessonPartTests {
  private static let text = """
    ---
    id: two-systems
    title: Two systems
    minutes: 2
    ---

    ## failover · Crash the primary
    ```scenario
    system heartbeat-failover
    nodes n1 n2 n3
    ```
    ```show
    panel: events
    ```
    ```do
    allow: crash
    reset: first
    ```
    ```goal replaced
    Get a new primary: any(nodes where up and role == primary) and n1.down
    ```
    A backup took over.

    ## bank · Crash the leader
    ```scenario
    system replicated-kv
    nodes chicago boston miami
    client user near boston timeout 500ms
    ```
    ```do
    allow: crash op
    offer: w op user write greeting bye
    turns: none
    reset: second
    ```
    ```goal stuck
    Make a write fail: any(ops where status == timeout)
    ```

    ## after · Nothing took over
    {count(nodes where up)} servers are left.

    ## recap · Recap
    Somebody has to replace the leader.

    ```solution replaced
    at 0s crash n1
    until 3s
    ```
    ```solution stuck
    at 0s crash chicago
    at 0s op user write greeting bye
    until 2s
    ```
    """

  private func problems(replacing old: String, with new: String) -> [Diagnostic] {
    LessonText.parse(Self.text.replacing(old, with: new), systems: .netsplit, panels: ["events"]).problems
  }

  @Test(arguments: [true, false])
  func `every page shows its own part's system, going forward and going back`(isDiligent: Bool) throws {
    let lesson = try Lesson.parse(Self.text)
    let walk = LessonWalk(lesson, isDiligent: isDiligent)
    #expect(walk.isFinished)
    var screens = walk.stops.map(\.play)
    var play = try #require(screens.last)
    for _ in 0..<5 {
      _ = play.run(line: "previous")
      screens.append(play)
    }
    #expect(play.lesson?.step.id == "failover")
    for screen in screens {
      let expected = screen.lesson?.step.id == "failover" ? "heartbeat-failover" : "replicated-kv"
      #expect(screen.session.scenario.system.name == expected, "\(screen.lesson?.step.id ?? "")")
    }
  }

  @Test func `a step in a later part opens in its own system, without the earlier panels`() throws {
    let play = PlayScreen(try Lesson.parse(Self.text), step: "after")
    #expect(play.session.scenario.system.name == "replicated-kv")
    #expect(play.lesson?.layout.panels == [])
  }

  @Test func `each goal is proved and graded in its own system`() throws {
    let lesson = try Lesson.parse(Self.text)
    #expect(Proof.findings(for: lesson, seeds: 0..<0).filter { !$0.holds }.map(\.message) == [])
    let goals = lesson.gradedGoals
    let wins = goals.compactMap(\.modelWin)
    #expect(try zip(goals, wins).map { try $0.judge($1) } == [1, 2])
    #expect(throws: (any Error).self) { try goals[1].judge(wins[0]) }
  }

  @Test func `a part can't use the names or the runs of another`() {
    #expect(problems(replacing: "Nothing", with: "Nobody") == [])
    #expect(problems(replacing: "crash chicago", with: "crash n1").count == 1)
    #expect(problems(replacing: "{count(nodes where up)}", with: "{in_run(second, now)}") == [])
    #expect(problems(replacing: "{count(nodes where up)}", with: "{in_run(first, now)}").count == 1)
    #expect(problems(replacing: "are left.", with: "are left.\n```scene\nfrom first\n```").count == 1)
  }

  @Test func `a part has to replace the picture at once`() {
    #expect(problems(replacing: "reset: second\n", with: "").count == 1)
  }
}
