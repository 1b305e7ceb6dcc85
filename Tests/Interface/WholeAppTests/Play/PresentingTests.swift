import Engine
import Lessons
import Sessions
import Systems
import TUI
import TestSupport
import Testing

@testable import App

/// Stepping through captions, trying something else, and coming back.
@Suite struct PresentingTests {
  private static let scenario = """
    title "A talk"
    system raft
    caption at 400ms -> pause "All is calm."
    at 600ms partition n1 n2 | rest
    caption at 900ms -> pause "Who leads now?"
    at 1200ms heal
    closing -> "Thank you."
    until 1500ms
    """

  private let desk: Desk

  init() throws {
    desk = try Desk()
    try desk.open(scenario: Self.scenario)
  }

  private var now: Int {
    get throws {
      Int(try (desk.app.play?.session.now ?? #require(desk.player.replayed).now).microseconds / 1_000)
    }
  }
  private var moves: [String] { get throws { try desk.play.session.run.allMoves.map(\.content.name) } }

  @Test(arguments: [false, true]) func `a clicker steps through the captions`(inPlayer: Bool) throws {
    if inPlayer {
      desk.run("seek end")
      try desk.app.watch(desk.path)
    }
    desk.press("pgdn")
    desk.wait()
    #expect(try now == 400 && desk.screen.contains("All is calm.") && desk.screen.contains("1 of 3"))
    #expect(
      desk.screen.contains("1 leader") && !desk.screen.contains("partition") && !desk.screen.contains("help"))
    desk.press("pgdn pgdn")
    // The headline would answer the question.
    #expect(try now == 900 && desk.screen.contains("Who leads now?") && !desk.screen.contains(#/\d leader/#))
    desk.press("pgup")
    #expect(try now == 400)
    desk.press("3")
    #expect(
      try desk.screen.contains("help")
        && (desk.app.play ?? desk.player.shownRun)?.selection == .node(NodeID(2)))
  }

  @Test func `the slides say how many are coming, and which is the last`() throws {
    desk.run("seek 400ms")
    desk.press("pgup")
    #expect(desk.screen.contains("3 captions to come.") && desk.screen.contains("PgDn next"))
    desk.press("pgdn pgdn pgdn pgdn pgdn pgdn")
    #expect(desk.screen.contains("Thank you.") && desk.screen.contains("The end"))
    #expect(!desk.screen.contains("PgDn next"))
  }

  @Test func `a clicker goes on from a what-if to the main line's next caption`() throws {
    desk.run("seek 400ms", "crash n3", "seek 500ms")
    desk.press("pgdn")
    desk.wait()
    #expect(try now == 900 && moves == ["partition", "heal"])
    #expect(desk.screen.contains("Who leads now?"))
  }

  @Test func `a caption's picture has to exist`() throws {
    func read(_ picture: String) throws -> ScenarioFile {
      try ScenarioFile.read(
        "system raft\ncaption at 1s -> picture \(picture) pause \"Look.\"", systems: .netsplit)
    }
    #expect(try read("logs").captions.first?.picture?.name == "logs")
    #expect(throws: Diagnostic.self) { try read("nonsense") }
  }

  @Test func `seeking and jumping show a caption`() throws {
    desk.run("seek 900ms")
    #expect(desk.screen.contains("Who leads now?"))
    desk.run("seek 300ms")
    desk.press("]")
    #expect(desk.screen.contains("All is calm."))
  }

  @Test func `a later move keeps a caption, and an earlier one doesn't`() throws {
    desk.run("seek 500ms", "crash n3", "seek 1s")
    #expect(try desk.play.controller.cues.map(\.message) == ["All is calm."])
    #expect(try desk.markdown.contains("All is calm.") && !desk.markdown.contains("Who leads"))
  }

  @Test func `a move can be made instead of the script's, and it can all be undone`() throws {
    desk.run("seek 400ms")
    desk.press("3 c")
    #expect(try desk.play.status.contains("The partition is still coming"))
    desk.press("I")
    #expect(try moves == ["crash"])
    desk.run("seek 1s")
    desk.press("Z")
    #expect(try now == 400 && moves == ["partition", "heal"] && desk.play.controller.cue != nil)
    desk.press("z")
    #expect(try now == 1_000 && moves == ["crash"])
    desk.press("z")
    #expect(try moves.sorted() == ["crash", "heal", "partition"])
    desk.press("I 0")
    #expect(try moves == ["partition", "heal"])
    desk.app.close()
    let recording = try desk.recording
    #expect(recording.damage == nil)
    for index in recording.attempts.indices { _ = try recording.simulate(attempt: index) }
  }

  @Test func `a repair that's still needed isn't skipped`() throws {
    try desk.open(scenario: Self.scenario + "\nat 1s crash n4\nat 1300ms restart n4")
    desk.run("seek 900ms", "instead")
    #expect(try moves == ["partition", "heal"])
  }

  @Test(arguments: [
    ("at 500ms slow n1 4\nat 2s crash n1\nat 2500ms restart n1\nat 3s slow n1 1", [500, 3_000]),
    ("at 500ms slow n1 4\nat 2s slow n1 8\nat 3s slow n1 1", [500, 3_000]),
    ("at 500ms cut n1-n2\nat 2s cut n3-n4\nat 2500ms restore n3-n4\nat 3s heal", [500, 3_000]),
    ("at 0s partition n1 | rest\nat 2s cut n3-n4\nat 3s heal", [0, 3_000]),
    ("at 500ms link n1-n2 loss 50%\nat 2s crash n3\nat 3s link n1-n2 loss 0%", [500, 3_000]),
  ])
  func `a repair goes only with the fault that it repairs`(script: String, kept: [Int]) throws {
    try desk.open(scenario: "title \"T\"\nsystem raft\n\(script)\nuntil 4s")
    desk.run("seek 1s", "instead")
    let times = try desk.play.session.scenario.script.map { Int($0.position.instant.microseconds / 1_000) }
    #expect(times == kept)
  }

  @Test func `a move can still be undone after undoing a restart`() throws {
    desk.run("seek 500ms", "crash n3", "seek 700ms")
    desk.press("0 z z")
    #expect(
      try desk.play.session.branches.commands.isEmpty && desk.play.session.end == .zero + .milliseconds(1_500)
    )
    desk.app.close()
    let run = try #require(try desk.recording.contents.runs.last)
    #expect(try run.commands.isEmpty && run.isInSync(with: desk.play.session.worldAtEnd) == true)
  }

  @Test func `after a takeover, the main line is the player`() throws {
    desk.run("seek end")
    try desk.app.watch(desk.path)
    desk.press("pgdn pgdn enter 3 c Z")
    #expect(try now == 400 && desk.player.isPlaying == false)
    desk.press("z")
    #expect(try moves.contains("crash"))
  }

  @Test func `a saved run keeps the title, the captions and the notes, and its page stops at each`() throws {
    desk.run("seek 700ms", "note Mine.", "seek end", "save-run \(desk.home.folder)/talk.netsplit")
    let saved = try desk.app.recording(at: desk.home.folder + "/talk.netsplit")
    #expect(saved.title == "A talk")
    let film = try ReplayFilm(camera: Camera(), progress: nil).film(saved)
    #expect(
      film.markers.filter { $0.kind == .pause }.map(\.label) == [
        "All is calm.", "Note: Mine.", "Who leads now?", "Thank you.",
      ])
  }
}
