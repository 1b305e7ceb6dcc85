import Engine
import Lessons
import Sessions
import Stage
import Stories
import TUI
import Testing

@testable import App
@testable import Panels

/// What a puzzle's page says, "Show me", and whose run the next pages show.
@Suite struct PuzzlePageTests {
  private static let source = """
    ---
    id: two-down
    title: Two down
    summary: Take down two nodes.
    minutes: 5
    ---
    ## break · Two down
    The clue is here.

    ```scenario
    system heartbeat-failover
    nodes n1 n2 n3
    client west near n1
    ```
    ```do
    allow: crash
    reset: mine
    with: set heartbeat 150ms
    workload: at 1500ms op west write cart book
    ```
    ```goal g1
    Take n2 down: n2.down
    Then take n3 down: n3.down
    Leave n1 up: never(n1.down)
    ```
    ```hint
    1. This hint goes on for long enough that it needs a second row, even in a window of 80 columns.
    ```
    That left {in_run(mine, count(nodes where up))} running.

    ## other · Another way
    ```scene
    at 1s crash n1
    ```
    This is a script.

    ```quiz q1
    Is n1 up?
    - [ ] It is up.
          why: It crashed.
    - [x] It is down.
          why: It crashed.
    ```
    ```solution g1
    at 0s crash n2
    at 1s crash n3
    until 2s
    ```
    """

  private func open(_ source: String = source, pressing keys: String = "") throws -> PlayScreen {
    var play = PlayScreen(try .parse(source), step: "break")
    press(keys, in: &play)
    return play
  }

  private func press(_ keys: String, in play: inout PlayScreen) {
    for key in Key.list(keys) { _ = play.update(key) }
  }

  private func shows(_ texts: String..., in play: PlayScreen) -> Bool {
    texts.allSatisfy(play.renderScreen().rows.joined().contains)
  }

  private func waitForClock(in play: inout PlayScreen) {
    for _ in 0..<500 where play.isAnimating { play.tick(.milliseconds(500)) }
  }

  private static let timedSource = source.replacing("down: n3.down", with: "down: n3.down and now >= 1s")

  @Test(arguments: [("2 c 3 c", true), ("2 c", false)])
  func `pressing Enter runs the clock to judge the moves`(keys: String, wins: Bool) throws {
    var play = try open(Self.timedSource, pressing: "\(keys) enter")
    waitForClock(in: &play)
    #expect(play.session.now > .zero && (play.lesson?.reachedGoals == ["g1"]) == wins)
  }

  @Test(arguments: ["", "1 c", "H H"])
  func `only the key on the screen skips a goal`(keys: String) throws {
    var play = try open(pressing: keys)
    #expect(play.showsKey("G", "skip"))
    for _ in 0..<10 {
      press("enter", in: &play)
      waitForClock(in: &play)
    }
    #expect(play.lesson?.goal?.id == "g1" && play.showsKey("G", "skip"))
    press("G G", in: &play)
    #expect(play.lesson?.step.id == "other" && play.lesson?.isQuestionOpen == true)
    #expect(play.lesson?.reachedGoals == [] && !play.showsKey("G", "skip"))
  }

  @Test(arguments: [("2 c 3 c", true), ("2 c", false), ("1 c", false), ("H H H enter", false)])
  func `only the learner's own win gets a banner, which needs no color`(keys: String, wins: Bool) throws {
    let play = try open(pressing: keys)
    let screen = play.renderScreen()
    let hasBanner = (0..<screen.size.height).contains { y in
      (0..<screen.size.width).allSatisfy { screen[Point($0, y)].style.attributes.contains(.reverse) }
    }
    #expect(hasBanner == wins && shows("Solved!", in: play) == wins)
  }

  @Test(arguments: [("", true), ("2 c", true), ("2 c 3 c", false)])
  func `the status offers to start the clock while it waits`(keys: String, waits: Bool) throws {
    let play = try open(Self.watchedSource, pressing: keys)
    let size = Size(160, 40)
    var screen = Canvas(size)
    PlayView(play, theme: Theme()).draw(on: &screen)
    let status = try #require(play.workspace.layout(for: size, in: play.context)[.status])
    #expect(screen.buttons.contains { $0.key == Key("space") && status.contains($0.rect.origin) } == waits)
    #expect(play.controller.isPlaying != waits)
  }

  @Test func `the clue stays while the solution is showing`() throws {
    let clue = "The clue is here." + String(repeating: " It goes on and on.", count: 8)
    let play = try open(Self.source.replacing("The clue is here.", with: clue), pressing: "H H H")
    #expect(play.isShowingSolution && shows("The clue is here.", "Show me:", "Take n2 down", in: play))
  }

  @Test func `a request goes by the name of its button`() throws {
    let offer = "allow: crash op\noffer: b op west write cart pen -> \"Buy a pen\""
    let play = try open(Self.source.replacing("allow: crash", with: offer), pressing: "b")
    let timeline = TimelinePane(play.session, lesson: play.lesson, theme: Theme())
    #expect(play.status.contains("Buy a pen") && timeline.markers.contains { $0.label == "Buy a pen" })
  }

  @Test func `a long title leaves room for the step, the moves, the skip key and the turn`() throws {
    let title = "title: Two down, and a great deal more besides"
    let play = try open(Self.watchedSource.replacing("title: Two down", with: title))
    #expect(shows("1/2", "2 moves left", "G  skip", "Your move", in: play))
  }

  @Test(arguments: ["", "next"], ["", "\nstart: playing"])
  func `plain mode runs the clock too`(line: String, start: String) throws {
    var play = try open(Self.timedSource.replacing("reset: mine", with: "reset: mine" + start))
    var transcript = Transcript()
    transcript.start(&play)
    for line in ["crash n2", "crash n3", line] { _ = transcript.handle(line, in: &play) }
    #expect(play.lesson?.reachedGoals == ["g1"])
  }

  @Test func `with no move to make yet, the action bar has the key that goes on`() throws {
    var play = try open(allowing: "drop\nstart: at 90ms", pressing: "")
    try #require(play.offeredMoves.isEmpty)
    _ = play.update(try #require(play.keymap.moves.first?.key))
    waitForClock(in: &play)
    #expect(!play.offeredMoves.isEmpty)
  }

  private static let watchedSource =
    timedSource.replacing("allow: crash", with: "allow: crash\nforbid: restart\nmoves: 2")
    .replacing("```hint", with: "```watch\nlate: now >= 300ms -> pause \"Look.\"\n```\n```hint")

  @Test func `a watch can be read, but waits for a key only if there's a move to make`() throws {
    var play = try open(Self.watchedSource, pressing: "2 c 3 c")
    play.advance(by: .seconds(5))
    play.tick(.seconds(1))
    #expect(shows("Look.", in: play))
    waitForClock(in: &play)
    #expect(play.lesson?.reachedGoals == ["g1"])

    play = try open(Self.watchedSource, pressing: "2 c space")
    waitForClock(in: &play)
    #expect(!play.isAnimating && shows("Look.", in: play))
  }

  @Test func `plain mode prints a watch on its way to the verdict`() throws {
    var play = try open(Self.watchedSource)
    var transcript = Transcript()
    transcript.start(&play)
    for line in ["crash n2", "crash n3"] { _ = transcript.handle(line, in: &play) }
    let output = transcript.takeOutput()
    #expect(output.count { $0 == "Look." } == 1 && play.lesson?.reachedGoals == ["g1"])
  }

  @Test func `playing on after a win stops by itself`() throws {
    var play = PlayScreen(try Lesson.parse(Self.source))
    for line in ["crash n2", "crash n3", "play"] { _ = play.run(line: line) }
    try #require(play.lesson?.taskState == .done && play.controller.isPlaying)
    _ = play.controller.advance(by: .seconds(30))
    #expect(!play.controller.isPlaying && play.session.now <= .zero + .seconds(2))
  }

  @Test func `skipping a goal closes its settings, even if a run comes next`() throws {
    let source = Self.source.replacing("allow: crash", with: "allow: set\nsettings: heartbeat")
      .replacing("```scene\nat 1s crash n1", with: "```run next\nat 1s crash n1\nuntil 2s")
      .replacing("at 0s crash n2\nat 1s crash n3", with: "at 0s set heartbeat 100ms")
    var play = try open(source)
    try #require(play.layout[.settings] != nil)
    press("G", in: &play)
    #expect(play.lesson?.step.id == "other" && play.layout[.settings] == nil)
  }

  @Test func `going back to the lesson's usual setting counts as a change`() throws {
    let source = Self.source.replacing("allow: crash", with: "allow: crash set\ngiven: Nothing else.")
      .replacing("client west near n1", with: "client west near n1\nset heartbeat 200ms")
    var play = PlayScreen(try Lesson.parse(source))
    _ = play.run(line: "set heartbeat 200ms")
    #expect(play.lesson?.briefing?.facts(in: play.session).settings.count == 1)
  }

  @Test func `a scene can show another system, and the next one returns to the lesson's`() throws {
    let step = "## guest · Guest\n```scene\nsystem token-ring\nuntil 1s\n```\nLook.\n\n"
    var play = PlayScreen(
      try Lesson.parse(Self.source.replacing("## other", with: step + "## other")), step: "guest")
    #expect(play.session.scenario.system.name == "token-ring" && play.session.now == .zero + .seconds(1))
    _ = play.run(line: "next")
    #expect(play.session.scenario.system.name == "heartbeat-failover")
  }

  @Test func `the clue, the goals, the settings and the schedule stay after a move`() throws {
    let play = try open(pressing: "2 c")
    #expect(shows("The clue", "■ Take n2", "□ Then take n3", "150 ms", "cart book", "Leave n1", in: play))
    #expect(!shows("■ Leave n1", in: play))
  }

  private func open(allowing rules: String, pressing keys: String) throws -> PlayScreen {
    try open(Self.source.replacing("allow: crash", with: "allow: \(rules)"), pressing: keys)
  }

  @Test(arguments: ["? enter", "? space enter", "? c backspace enter"])
  func `opening help and pressing Enter makes no move`(keys: String) throws {
    #expect(try open(pressing: keys).session.movesSoFar.isEmpty)
    #expect(try open(pressing: "? down enter").session.movesSoFar.count == 1)
  }

  @Test(arguments: [
    ("3 p enter", "n3"), ("3 p space enter left tab space enter", "n3"),
    ("1 p down down down space enter", "n1"), ("p 1 enter", "n1 and west"),
    ("p 1 4 enter", "n1 and west"),
    ("p 4 1 enter", "n1 and west"), ("p 1 4 4 enter", "n1"), ("p 1 4 1 enter", "west"),
    ("p 1 1 3 enter", "n3"), ("p 1 3 enter", "n1, n3 and west"), ("p 3 enter p 3 enter", "n3"),
  ])
  func `a partition cuts off exactly what's picked`(keys: String, names: String) throws {
    let session = try open(allowing: "partition", pressing: keys).session
    let moves = session.movesSoFar.map { MoveSentence.predicate(of: $0.content, in: session.world) }
    #expect(moves == ["cut off \(names)"])
  }

  @Test func `running out the clock keeps the clue and the moves where requests are allowed`() throws {
    var play = try open(allowing: "crash op", pressing: "")
    for _ in 0..<10 {
      press("space", in: &play)
      play.advance(by: .seconds(60))
    }
    #expect(
      shows("The clue", "Still to do: \"Take n2 down\"", in: play)
        && play.lesson?.setback(in: play.session) == nil)
    press("2 c 3 c", in: &play)
    #expect(play.lesson?.taskState == .done)
  }

  @Test func `one undo takes back messages that were delivered together`() throws {
    var play = try open(allowing: "deliver\nwith: set scheduling manual\nstart: at 1s", pressing: "")
    let messages = play.world.inFlightMessages.filter(\.isAwaitingDelivery).map(\.name)
    try #require(messages.count >= 3)
    play.perform(DeliverCommand(messages: [messages[0]]))
    play.perform(DeliverCommand(messages: Array(messages[1...2])))
    press("z", in: &play)
    #expect(play.session.movesSoFar.count == 1)
  }

  @Test func `a watch just before a response shares its turn`() throws {
    let source = Self.source.replacing("allow: crash", with: "allow: op\noffer: w op west write cart pen")
      .replacing("client west near n1", with: "client west near n1\nlink west-n1 2ms")
      .replacing("```hint", with: "```watch\nsent: any(ops) and now >= 2ms -> pause \"Look.\"\n```\n```hint")
    var play = try open(source, pressing: "w")
    play.advance(by: .seconds(1))
    #expect(play.status == "Look." && play.world.operation(0).status != .pending)
  }

  @Test func `a given line replaces the settings and the schedule`() throws {
    let play = try open(Self.source.replacing("reset: mine", with: "reset: mine\ngiven: A secret."))
    #expect(shows("A secret.", in: play) && !shows("150 ms", in: play) && !shows("cart book", in: play))
  }

  @Test(arguments: ["H", "H H", "H H H", "1 c"])
  func `hints and losses keep the goals, and leave the picture alone`(keys: String) throws {
    let play = try open(pressing: keys)
    #expect(play.layout[.diagram] == (try open().layout[.diagram]))
    #expect(shows("Take n2", "Then take n3", "Leave n1", in: play))
  }

  @Test func `the solution plays by itself, and leads to the explanation without credit`() throws {
    var play = try open(pressing: "H H H")
    #expect(play.selection == .node(NodeID(1)) && play.session.branches.commands.isEmpty)
    for _ in 0..<2_000 where play.isAnimating { play.tick(.milliseconds(100)) }
    press("enter", in: &play)
    #expect(shows("That left 1", in: play) && play.lesson?.origin(in: play.session) == .solution)
    press("backspace", in: &play)
    #expect(play.lesson?.taskState == .open && play.lesson?.completedTaskKeys == [])
  }

  @Test(arguments: ["z", "0"])
  func `taking over earns nothing until the puzzle is given back`(key: String) throws {
    var play = try open(pressing: "H H H")
    play.skipDemonstrationStep()
    press("3 c", in: &play)
    #expect(play.demonstration == nil && play.lesson?.taskState == .done)
    #expect(play.lesson?.reachedGoals == [] && play.lesson?.recordedWin(in: play.session) == nil)
    press("\(key) 2 c 3 c enter", in: &play)
    #expect(play.lesson?.reachedGoals == ["g1"] && play.lesson?.origin(in: play.session) == .learner)
  }

  @Test func `a scripted scene is an example, and a click answers its question`() throws {
    var play = try open(pressing: "2 c 3 c enter enter")
    #expect(play.lesson?.origin(in: play.session) == .example)
    let row = try #require(play.renderScreen().rows.firstIndex { $0.contains("It is down.") })
    play.click(Point(8, row))
    #expect(play.lesson?.answers.map(\.isCorrect) == [true])
  }

  @Test func `the budget warns about a clue that squeezes the picture`() throws {
    let long = Self.source.replacing("The clue is here.", with: String(repeating: "A long clue. ", count: 20))
    #expect(PageBudget(try .parse(Self.source)).warnings.isEmpty)
    #expect(PageBudget(try .parse(long)).warnings.count == 1)
  }
}
