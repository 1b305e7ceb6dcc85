import Conditions
import Engine
import Lessons
import Panels
import Sampling
import Sessions
import Systems
import TUI
import Testing

@testable import App

/// Checks how a lesson directs the stage: scenes, prepared runs, limits on moves, and goals that are lost.
@Suite struct DirectingTests {
  private static let text = """
    ---
    id: directing
    title: Directing
    chapter: 5
    minutes: 5
    ---

    ## intro · A scene
    n3 is down, and {count(nodes where up)} nodes are up.

    ```scenario
    system heartbeat-failover
    seed 21
    nodes n1 n2 n3
    client west near n1
    client east near n2
    ```
    ```scene
    set rule majority
    at 1s crash n3
    until 2s
    point at n3 "Down"
    ```

    ## puzzle · A problem
    ```do
    reset: mine
    workload: at 100ms op west write cart book
    workload: at 200ms op west write cart lamp
    start: at 1s
    moves: 3
    ```
    ```watch
    two primaries: count(nodes where role == primary and up) >= 2 -> pause "There are two."
    ```
    ```goal g1
    Get two primaries, and then one again: ever(count(nodes where role == primary and up) >= 2) \
    and count(nodes where role == primary) == 1
    Freeze nothing: never(any(nodes where frozen))
    lost: n1.down -> "That took a crash."
    lost: now > 20s -> "Time is up."
    ```

    ## verdict · The moment that proves it
    There are {count(nodes where role == primary)} primaries.

    ```scene
    from mine at two primaries
    ```
    ```solution g1
    at 4s partition n1 west | n2 n3 east
    at 6s heal
    until 7s
    ```
    """

  private func play(at step: String, _ lines: String...) throws -> PlayScreen {
    var play = PlayScreen(try Lesson.parse(Self.text), step: step)
    for line in lines { _ = play.run(line: line) }
    return play
  }

  private func holds(_ condition: String, in play: PlayScreen) throws -> Bool {
    let scope = ConditionScope(play.world.schema, roster: play.world.roster)
    let expression = try ConditionText.parse(condition, at: SourceLocation(1, 1))
    let checked = try ConditionCheck.check(expression, in: scope)
    return play.lesson?.value(of: checked, in: play.session) == .bool(true)
  }

  private func setback(in play: PlayScreen) -> String? { play.lesson?.setback(in: play.session)?.reason }

  @Test func `a scene shows the end of its script, points at a node, and doesn't leak into the next run`()
    throws
  {
    var play = try play(at: "intro")
    #expect(try holds("now == 2s and n3.down and rule == majority", in: play))
    #expect(play.lesson?.pause(in: play.session)?.callout?.text == "Down")
    _ = play.run(line: "next")
    #expect(try holds("now == 1s and n3.up and rule == alone and count(ops where acked) == 2", in: play))
    _ = play.run(line: "previous")
    #expect(try holds("now == 2s and n3.down", in: play))
  }

  @Test func `a verdict returns to the learner's own pause, or else to the solution's`() throws {
    var solver = try play(at: "puzzle", "partition n1 | n2 n3", "seek 3s", "heal", "seek 4s")
    try #require(solver.lesson?.taskState == .done)
    _ = solver.run(line: "next")
    #expect(try holds("count(nodes where role == primary) == 2 and now < 3s", in: solver))

    let skipper = try play(at: "puzzle", "skip")
    #expect(skipper.lesson?.step.id == "verdict")
    #expect(try holds("count(nodes where role == primary) == 2 and now > 4s", in: skipper))
    #expect(skipper.lesson?.prose(in: skipper.session).count == 1)
  }

  @Test(.long) func `a lost goal says why, and undo rewinds to the move that mattered`() throws {
    var play = try play(at: "puzzle", "op west read cart", "seek 2s", "crash n1", "seek 3s")
    #expect(setback(in: play) == "That took a crash.")
    _ = play.run(line: "undo")
    #expect(setback(in: play) == nil)
    #expect(play.session.branches.commands.map(\.content.name) == ["op"])
    #expect(try holds("now == 2s and n1.up", in: play))
  }

  @Test func `only a lost attempt is explained, and without any reruns`() throws {
    let open = try play(at: "puzzle", "partition n1 | n2 n3", "seek 1s", "why")
    #expect(!open.isExplaining && !open.showsEpisodes)

    var play = try play(at: "puzzle", "seek 2s", "crash n1")
    #expect(play.renderScreen().buttons.contains { $0.key == .character("W") })
    _ = play.update(.character("W"))
    #expect(play.isExplaining && play.storyController.state.progress == .withheld)
    #expect(play.storyController.state.explanation?.comments == [] && !play.storyController.isWorking)
    play.course.lessonTitle = { $0 }
    for line in ["why lesson", "why replay"] {
      #expect(play.run(line: line).isEmpty && play.isExplaining)
    }
    _ = play.update(.character("z"))
    #expect(play.layout[.story] == nil && play.showsPicture)
  }

  @Test func `a typed seek passes a watch`() throws {
    let typed = try play(at: "puzzle", "partition n1 | n2 n3", "seek 5s")
    #expect(typed.session.now == .zero + .seconds(5))
  }

  @Test func `a watch that a move sets off is shown at once`() throws {
    let text = Self.text.replacing(/two primaries: .* ->/, with: "two primaries: n3.down ->")
    var play = PlayScreen(try Lesson.parse(text), step: "puzzle")
    _ = play.run(line: "crash n3")
    #expect(play.lesson?.pauseMessage(in: play.session) == "There are two.")
  }

  @Test func `a move that loses the goal stops the clock`() throws {
    let play = try play(at: "puzzle", "play", "crash n1")
    #expect(setback(in: play) != nil && !play.controller.isPlaying)
  }

  @Test func `another try is judged afresh, and giving it up keeps the win`() throws {
    var play = try play(at: "puzzle", "partition n1 | n2 n3", "seek 3s", "heal", "seek 4s")
    try #require(play.lesson?.taskState == .done)
    for line in ["reset step", "crash n1"] { _ = play.run(line: line) }
    #expect(play.lesson?.taskState == .open && setback(in: play) != nil)
    _ = play.run(line: "next")
    #expect(play.lesson?.step.id == "verdict" && play.lesson?.followsSkip == false)
  }

  @Test func `the notches of a slider are one move, which one undo takes back`() throws {
    var play = try play(at: "puzzle", "crash n3", "set heartbeat 110ms", "set heartbeat 120ms")
    #expect(play.lesson?.movesLeft(in: play.session) == 1)
    #expect(play.renderScreen().rows[0].contains("1 move"))
    _ = play.run(line: "undo")
    #expect(play.session.branches.commands.map(\.content.name) == ["crash"])
  }

  @Test func `the partition editor starts from the current partition`() throws {
    var play = try play(at: "puzzle", "partition n3 | rest")
    for key in "p2".unicodeScalars { _ = play.update(.character(key)) }
    _ = play.update(.enter)
    #expect(play.world.partitionSides.first?.map(play.roster.name) == ["n2", "n3", "east"])
  }

  @Test func `a scene stops at the limit on events`() throws {
    let lesson = try Lesson.parse(Self.text.replacing("until 2s", with: "until 1h"))
    let play = PlayScreen(LessonRun(lesson, maxEvents: 200), LessonRun.makeSession(for: lesson), step: nil)
    #expect(play.world.eventCount == 200)
  }

  @Test func `a part that's false for good loses the goal without a line of its own`() throws {
    let play = try play(at: "puzzle", "freeze n3")
    #expect(setback(in: play)?.contains("Freeze nothing") == true)
  }

  @Test func `a lost goal stays lost even if its parts come true`() throws {
    let play = try play(
      at: "puzzle", "seek 18s", "partition n1 | n2 n3", "seek 19999ms", "heal", "seek 21s", "seek 22s")
    #expect(try holds("count(nodes where role == primary) == 1", in: play))
    #expect(play.lesson?.taskState == .open && setback(in: play) != nil)
    #expect(play.lesson?.goalStatus(in: play.session).map(\.holds) == [false, true])
  }

  @Test func `a move after a broken rule only takes the foul back`() throws {
    var play = try play(at: "puzzle", "crash n1", "restart n1")
    #expect(setback(in: play) == nil && play.session.branches.commands.isEmpty)
    _ = play.run(line: "crash n3")
    #expect(play.lastRefusal == nil && play.session.branches.commands.count == 1)
  }

  @Test func `a step that allows crashes doesn't allow one that loses a write`() throws {
    let text = Self.text.replacing("moves: 3", with: "allow: crash")
    var play = PlayScreen(try Lesson.parse(text), step: "puzzle")
    _ = play.run(line: "crash n3 unsynced")
    #expect(play.lastRefusal == .move(.diskDamage) && play.session.branches.commands.isEmpty)
  }

  @Test func `a step that forbids restarts says that a crash is permanent`() throws {
    let text = Self.text.replacing("moves: 3", with: "allow: crash\nforbid: restart")
    var play = PlayScreen(try Lesson.parse(text), step: "puzzle")
    for line in ["crash n3", "restart n3"] { _ = play.run(line: line) }
    #expect(play.lastRefusal == .move(.permanent))
  }

  @Test func `the clock keeps running in an idle system while a goal only needs time`() throws {
    let text = Self.text.replacing(/Get two primaries.*/, with: "Stay down: held(no(nodes where up), 2s)")
    var play = PlayScreen(
      try Lesson.parse(text.replacing("lost: n1.down", with: "lost: false")), step: "puzzle")
    for line in ["crash n1", "crash n2", "crash n3", "play"] { _ = play.run(line: line) }
    for _ in 0..<200 { play.tick(.milliseconds(100)) }
    #expect(play.lesson?.taskState == .done)
  }

  @Test func `a replay can't add a move to the learner's run`() throws {
    let play = try play(at: "puzzle", "replay mine as sneaky with isolate n1")
    #expect(play.lastOutcome?.isFailure == true && play.session.name == "mine")
  }

  @Test func `when no move is to blame, undo starts over`() throws {
    var play = try play(at: "puzzle", "seek 30s")
    #expect(setback(in: play) == "Time is up." && play.session.now < .zero + .seconds(21))
    _ = play.run(line: "undo")
    #expect(setback(in: play) == nil && play.session.now == .zero + .seconds(1))
  }

  @Test func `the learner can't exceed the moves or change the setup`() throws {
    var play = try play(at: "puzzle", "seek 500ms", "crash n3")
    #expect(play.lastRefusal != nil && play.session.branches.commands.isEmpty)
    // The restart is free.
    for line in ["seek 1s", "crash n3", "restart n3", "crash n3", "slow n1 2", "slow n2 2"] {
      _ = play.run(line: line)
    }
    #expect(play.lastRefusal == .move(.outOfMoves(limit: 3)) && play.session.branches.commands.count == 4)
    for line in ["undo", "crash n2"] { _ = play.run(line: line) }
    #expect(play.lastRefusal == nil)
  }

  @Test(
    .long,
    arguments: [
      ("at 6s heal", "at 5s slow n1 10\nat 5s slow n2 10\nat 5s slow n3 10", "all 3 of your moves"),
      ("start: at 1s", "start: at 5s", "turn starts at 5s"),
      ("until 2s", "until 2s\nplay from 2s", "nothing to play"),
      ("now > 20s", "now > 3s", "its solution loses"),
      ("at 200ms op west write cart lamp", "at 2s isolate n1\nworkload: at 4s heal", "without a move"),
      ("primary and up) >= 2 -> pause", "primary and up) >= 3 -> pause", "never reaches that moment"),
    ])
  func `prove finds a problem that can't be solved as promised, or solves itself`(
    old: String, new: String, failure: String
  ) throws {
    let text = Self.text.replacing("moves: 3", with: "moves: 3\nturns: every 1s")
    #expect(Proof.findings(for: try Lesson.parse(text), seeds: 0..<1).allSatisfy(\.holds))
    let findings = Proof.findings(for: try Lesson.parse(text.replacing(old, with: new)), seeds: 0..<1)
    #expect(findings.contains { !$0.holds && $0.text.contains(failure) }, "\(findings.map(\.text))")
  }

  @Test(arguments: [
    ("from mine at two primaries", "from mine at two primarys"),
    ("from mine at two primaries", "from yours"),
    ("from mine at two primaries", "from mine when n9.down"),
    ("from mine at two primaries", "from mine\nplay from two primarys"),
    ("until 2s", "until 2s\nplay from two primaries"),
    ("until 2s", "until 2s\nplay"),
    ("from mine at two primaries", "from mine\nuntil 2s"),
    ("moves: 3\n```", "moves: 3\n```\n```scene\nuntil 1s\n```"),
  ])
  func `a scene that can't be shown is an error`(old: String, new: String) {
    let text = Self.text.replacing(old, with: new)
    #expect(LessonText.parse(text, systems: .netsplit, panels: PanelInfo.lessonNames).lesson == nil)
  }

  @Test func `check warns when the learner's first turn comes after the third step`() throws {
    let third = Self.text.replacing("## puzzle", with: "## more · More\nMore text.\n\n## puzzle")
    #expect(try Lesson.parse(third).warnings.count == Lesson.parse(Self.text).warnings.count)
    let late = third.replacing("## puzzle", with: "## extra · Extra\nExtra text.\n\n## puzzle")
    #expect(try Lesson.parse(late).warnings.count == Lesson.parse(Self.text).warnings.count + 1)
  }
}
