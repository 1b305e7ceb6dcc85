import Engine
import Foundation
import Lessons
import Panels
import Sampling
import Sessions
import Stage
import Systems
import TUI
import Testing

@testable import App

/// Scenes that play, debriefs that return to their evidence, and the proof that a page shows what it says.
@Suite struct PlayingSceneTests {
  private static let text = """
    ---
    id: scenes
    title: Scenes
    minutes: 1
    ---

    ## intro · A crash
    A backup dies after a write.

    ```text
    on write:
      store it
    ```
    ```scenario
    system heartbeat-failover
    seed 21
    nodes n1 n2 n3
    client west near n1
    ```
    ```scene
    at 600ms op west write cart book
    at 1s crash n3
    until 1200ms
    play from 500ms
    point at n3 "No power"
    ```
    ```visible
    pamphlet | book
    ```

    ## puzzle · Two primaries
    ```do
    allow: partition
    moves: 1
    reset: mine
    ```
    ```watch
    split: any(faults) -> pause "The network is split."
    ```
    ```goal g1
    Get two primaries, and then one again: ever(count(nodes where role == primary) == 2) \
    and count(nodes where role == primary) == 1
    ```
    There were {count(nodes where role == primary)} primaries.

    ```scene
    from mine when count(nodes where role == primary) == 2
    play from split
    ```

    ## recap · Recap
    That's all.

    ```solution g1
    at 4s partition n1 west | n2 n3
    at 6s heal
    until 9s
    ```
    """

  private let home = AppFlowTests.Home()

  private func open(step: String? = nil) throws -> App {
    try FileManager.default.createDirectory(atPath: home.folder, withIntermediateDirectories: true)
    try Self.text.write(toFile: home.folder + "/scenes.lesson.md", atomically: false, encoding: .utf8)
    let places = LessonSearchPaths(folder: home.folder, environment: [:], workingFolder: home.folder)
    let library = LessonLibrary(places, systems: .netsplit, panels: PanelInfo.lessonNames)
    var app = App(files: home.files, library: library, theme: Theme())
    try app.open(lesson: "scenes", step: step)
    return app
  }

  /// Wins sooner than the solution does, and turns to the debrief.
  private func openDebrief() throws -> App {
    var app = try open(step: "puzzle")
    for line in ["seek 1s", "partition n1 | n2 n3", "seek 3s", "heal", "seek 4s", "next"] {
      _ = app.updatePlay { $0.run(line: line) }
    }
    try #require(app.play?.lesson?.isDebrief == true)
    return app
  }

  private func watch(_ app: inout App) {
    for _ in 0..<200 where app.isAnimating { app.tick(.milliseconds(200)) }
  }

  @Test func `a scene plays to its still beside its text, and Space plays it again`() throws {
    var app = try open()
    let still = PlayScreen(try Lesson.parse(Self.text))
    for _ in 0..<2 {
      #expect(app.isAnimating && app.play?.session.now == .zero + .milliseconds(500))
      #expect(app.play?.layout == still.layout)
      watch(&app)
      #expect(app.play?.renderScreen().rows.dropLast() == still.renderScreen().rows.dropLast())
      try app.press(keys: "space")
    }
    try app.press(keys: "enter")
    #expect(app.play?.lesson?.step.id == "puzzle" && !app.isAnimating)
  }

  @Test func `the motion setting applies to the scene that's playing, and to the next one`() throws {
    var app = try open()
    for isOn in [false, true] {
      _ = app.updatePlay { $0.run(line: "set motion \(isOn ? "on" : "off")") }
      #expect(!app.isAnimating && app.play?.controller.isAtEndOfPageRun == true)
      try app.press(keys: "enter backspace")
      #expect(app.play?.lesson?.step.id == "intro" && app.isAnimating == isOn)
    }
  }

  @Test func `breaking a scene midway starts from there, and comes back to its still`() throws {
    var app = try open()
    try app.press(keys: "c")
    #expect(app.play?.isDetour == true && app.play?.session.now == .zero + .milliseconds(500))
    try app.press(keys: "q")
    #expect(app.play?.controller.isAtEndOfPageRun == true && !app.isAnimating)
  }

  @Test func `plain mode keeps pseudocode's lines, and reads a scene out on request`() throws {
    var plain = PlainRun(try open())
    #expect(plain.start().contains(["  on write:", "    store it"]))
    #expect(plain.app.play?.controller.isAtEndOfPageRun == true)
    #expect(plain.respond(to: "play").contains { $0.contains("n3") && $0.contains("crash") })
    #expect(plain.app.play?.controller.isAtEndOfPageRun == true)
  }

  @Test func `a scene of the run that just ended opens on its still, and offers a replay`() throws {
    let play = try #require(try openDebrief().play)
    #expect(!play.isAnimating && play.controller.isAtEndOfPageRun)
    #expect(Golden.text(play.renderScreen()).contains("replay"))
  }

  @Test func `a scene of a run that the learner skipped plays by itself`() throws {
    // Skipping a goal skips its debrief too, so the scene needs a step of its own.
    let text = Self.text.replacing("There were", with: "## later · Later\nThere were")
    var play = PlayScreen(try Lesson.parse(text), step: "puzzle")
    play.applyDefaults(from: Settings())
    _ = play.run(line: "skip")
    #expect(play.lesson?.step.id == "later" && play.isAnimating)
  }

  @Test func `a debrief plays the learner's own run up to its evidence, and no further`() throws {
    var app = try openDebrief()
    try app.press(keys: "space")
    let opening = try #require(app.play)
    #expect(opening.session.now == .zero + .seconds(1) && opening.showsInLesson("were 2 primaries"))
    watch(&app)
    let play = try #require(app.play)
    #expect(play.session.run == opening.session.run && play.session.isAtLatest)
    #expect(play.session.now < .zero + .seconds(3) && play.lesson?.origin(in: play.session) == .learner)
    try app.press(keys: "backspace")
    #expect(app.play?.lesson?.taskState == .done && app.play?.session.movesSoFar.count == 2)
  }

  @Test func `quitting on a debrief keeps the win, and the player quotes the same moment`() throws {
    var app = try openDebrief()
    app.close()
    try app.watch(#require(home.files.listRecordings().first).path)
    let replayed = try #require(app.screen as? ReplayScreen).recording.simulate(attempt: 0)
    #expect(replayed.debrief?.lines == [.text("There were **2** primaries.")])
    let resumed = try #require(try open().play)
    #expect(resumed.lesson?.isDebrief == true && resumed.lesson?.unsolvedStep == nil)
    #expect(resumed.lesson?.origin(in: resumed.session) == .learner)
  }

  @Test func `a run can open partway through, where Enter still starts it`() throws {
    let step = "## later · Later\n```run late\nplay from 2s\nuntil 3s\n```\n## recap"
    var play = PlayScreen(try Lesson.parse(Self.text.replacing("## recap", with: step)), step: "later")
    _ = play.update(.enter)
    #expect(play.isAnimating && play.session.now == .zero + .seconds(2))
  }

  @Test func `a free repair keeps the title from saying that no moves are left`() throws {
    var play = PlayScreen(try Lesson.parse(Self.text), step: "puzzle")
    _ = play.run(line: "partition n1 | n2 n3")
    #expect(play.lesson?.score(in: play.session)?.contains("heal") == true)
  }

  @Test func `the title says that a setting can be adjusted for exactly as long as it can`() throws {
    let text = Self.text.replacing("allow: partition", with: "allow: partition set")
    var play = PlayScreen(try Lesson.parse(text), step: "puzzle")
    for (line, isAdjustable) in [("set heartbeat 300ms", true), ("seek 1s", false)] {
      _ = play.run(line: line)
      #expect(play.controller.legalMoves.all.isEmpty != isAdjustable)
      #expect(play.lesson?.score(in: play.session)?.contains("adjust") == isAdjustable)
    }
  }

  @Test func `an honest lesson's pages are proved`() throws {
    #expect(PageProof(try Lesson.parse(Self.text)).findings().map(\.holds) == [true, true])
  }

  @Test(
    .long,
    arguments: [
      ("pamphlet | book", "backup dies"), ("pamphlet | book", "No power"), ("pamphlet | book", "boo"),
      ("at n3 \"No", "at n3 item lease \"No"),
      ("when count(nodes where role == primary) == 2", "when now > 8s"),
    ])
  func `the page's own words, part of a word, a stray callout and a moment after the win prove nothing`(
    old: String, new: String
  ) throws {
    let lesson = try Lesson.parse(Self.text.replacing(old, with: new))
    #expect(PageProof(lesson).findings().count { !$0.holds } == 1)
  }

  @Test(.long) func `a promise's earlier value stays in view at every size`() throws {
    let findings = PageProof(try home.app().library.lesson("paxos")).findings()
    #expect(findings.contains { $0.label == "has 1:mia" })
    #expect(findings.filter { !$0.holds }.map(\.text) == [], "netsplit prove lessons/*/*-paxos.lesson.md")
  }

  @Test func `Space turns a still page, unless the learner has made it play`() throws {
    let still = PlayScreen(try Lesson.parse(Self.text.replacing("play from 500ms\n", with: "")))
    var play = still
    _ = play.update(.character(" "))
    #expect(play.lesson?.step.id == "puzzle" && !play.isAnimating)

    play = still
    _ = play.run(line: "seek 1s")
    _ = play.update(.character(" "))
    play.advance(by: .seconds(1))
    try #require(play.controller.isAtEndOfPageRun && !play.isAnimating)
    _ = play.update(.character(" "))
    #expect(play.lesson?.step.id == "intro")
  }
}
