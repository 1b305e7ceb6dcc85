import Engine
import Figures
import Lessons
import Sessions
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// Whether a page's picture lets its evidence be seen, in ways that a `visible` fence can't express.
@Suite struct LessonEvidenceTests {
  private func open(_ id: String, step: String) throws -> PlayScreen {
    let path = try #require(TextScenes.lessonPaths.first { $0.hasSuffix("-\(id)") })
    var play = PlayScreen(try TextScenes.lesson(path), step: step, isPreview: true)
    while play.isLoadingPanels { play.refreshPanels() }
    return play
  }

  private func shop(_ lines: [String]) throws -> PlayScreen {
    let text = "system shop\n" + lines.joined(separator: "\n") + "\n"
    return PlayScreen(Session(try ScenarioFile.read(text, systems: .netsplit).scenario))
  }

  private func board(of play: PlayScreen, size: Size = Size(80, 32)) throws -> Board {
    let diagram = try #require(play.world.declaredDiagram(picture: play.controller.picture))
    let pane = StagePane(
      diagram, scene: Scene(play.world), theme: Theme(), options: play.context.stageOptions)
    return pane.backdrop(in: Rect(size)).board
  }

  @Test(arguments: [
    ("clock-skew", "stamps", "│◄─"), ("cap-theorem", "overlap", "lost cut"),
    ("data-locality", "hybrid", "not involved"), ("cdns", "expired", "wait 10 ms"),
    ("design-your-own", "unshipped", "(buy)"), ("raft-commit-rule", "why", "conflict"),
    ("data-locality", "hybrid", "Fan-out on write"), ("gossip", "lists", "agree on a failure"),
    ("partial-failure", "hook", "required"), ("partial-failure", "shared", "╌  cut off"),
    ("quorums", "sizes", "+eu"), ("scaling-limits", "near", "user's friends"),
  ])
  func `a picture doesn't contradict its page`(lesson: String, step: String, mistake: String) throws {
    let play = try open(lesson, step: step)
    for text in [Golden.text(play.renderScreen()), Golden.text(try board(of: play).canvas)] {
      #expect(!text.contains(mistake), "netsplit learn \(lesson) --step \(step)\n\(text)")
    }
  }

  @Test(arguments: [("async", true), ("sync", false)])
  func `a stranded order is lost only if it was confirmed`(replication: String, isLost: Bool) throws {
    var play = try shop([
      "nodes users web1 db1a db1b", "set buying 100", "set rate 5", "set failover auto",
      "set replication \(replication)", "at 2s partition db1b | rest",
    ])
    for line in ["picture database-failover", "seek 8s"] { _ = play.run(line: line) }
    let text = Golden.text(try board(of: play).canvas)
    #expect(text.contains("(lost)") == isLost, "\(text)")
  }

  @Test(arguments: [14, 17, 20])
  func `a count of hidden entries doesn't run into the number in a remark`(height: Int) throws {
    let play = try open("region-failover", step: "objectives")
    let text = Golden.text(try board(of: play, size: Size(100, height)).canvas)
    #expect(!text.contains(#/\+\d+ \d/#), "\(text)")
  }

  @Test func `a server shows its first error at once`() throws {
    var play = try open("safe-deploys", step: "migrate")
    for line in ["op you deploy writer", "seek 1700ms"] { _ = play.run(line: line) }
    try #require(play.world.global("failed") == .int(1))
    let text = Golden.text(try board(of: play).canvas)
    #expect(text.contains("1×"), "\(text)")
  }

  @Test func `an incident's label doesn't join it to an earlier blip`() throws {
    var play = try shop([
      "nodes users lb1 web1 db1a", "client you near users", "set rate 12", "set query_time 5ms",
      "at 20s set admit 0", "at 22s set admit 100", "at 30s set admit 0",
    ])
    for line in ["picture alerts", "seek 33s"] { _ = play.run(line: line) }
    let rows = Golden.text(try board(of: play).canvas).split(separator: "\n")
    let track = try #require(rows.first { $0.contains("▒") })
    #expect(!track.contains("% bad"), "\(track)")
  }

  @Test func `a leader that was just cut off doesn't both have and lack a majority`() throws {
    var play = try open("electing-a-leader", step: "stall")
    _ = play.run(line: "partition n1 n2 | rest")
    let text = Golden.text(play.renderScreen())
    #expect(text.contains("since lost") && !text.contains("No majority"), "\(text)")
  }

  @Test(arguments: [("cut paris-boston", "× cut"), ("partition paris ana | rest", "network partitioned")])
  func `a fault between two lifelines is named where it is`(fault: String, words: String) throws {
    var play = try open("race-conditions", step: "regions")
    _ = play.run(line: fault)
    for _ in 0..<10 where !play.controller.isSolved {
      play.setPlaying(true)
      play.advance(by: .seconds(5))
    }
    let text = Golden.text(try board(of: play).canvas)
    #expect(text.contains(words) && !text.contains(" partition "), "\(text)")
    // A count of retries mustn't run into the cross that ends their arrow.
    #expect(!text.contains(#/×\d/#), "\(text)")
  }

  @Test(arguments: [
    ("raft-reads", "fresh", "op west write price 12; crash n1; op east read price", "STALE"),
    ("split-brain", "hook", "op east write cart lamp", #"a refusal ("ask n1")"#),
  ])
  func `a bad response is called what it is`(id: String, step: String, moves: String, words: String) throws {
    var play = try open(id, step: step)
    for move in moves.split(separator: "; ") {
      _ = play.run(line: String(move))
      play.setPlaying(true)
      play.advance(by: .seconds(5))
    }
    let text = Golden.text(play.renderScreen())
    #expect(text.contains(words), "\(text)")
  }

  @Test func `a pause at a win dims nothing`() throws {
    var play = try open("cap-theorem", step: "theft")
    _ = play.run(line: "partition n3 shop | rest")
    for _ in 0..<10 where !play.controller.isSolved {
      play.setPlaying(true)
      play.advance(by: .seconds(5))
    }
    let pause = try #require(play.lesson?.pause(in: play.session))
    #expect(play.context.stageOptions.spotlight == Spotlight(on: pause, in: play.world, dimsOthers: false))
  }

  @Test func `a scene with only routine messages lasts long enough to watch`() throws {
    var play = try open("caching", step: "pattern")
    play.controller.playScene()
    for _ in 0..<50 { play.tick(.milliseconds(50)) }
    #expect(play.controller.isPlaying)
    for _ in 0..<50 { play.tick(.milliseconds(50)) }
    #expect(!play.controller.isPlaying)
  }

  @Test func `a commit wait is on its leader's lane`() throws {
    var play = try PlayScreen.free("truetime")
    for line in ["set workload off", "op app chain y x", "seek 1s"] { _ = play.run(line: line) }
    let diagram = play.world.declaredDiagram(picture: PictureChoice("clock-uncertainty"))
    let lanes = try #require(diagram?.figures.first as? TimeRuler).lanes.filter { !$0.periods.isEmpty }
    #expect(lanes.map { play.roster.name($0.node) }.sorted() == ["east", "west"])
  }

  @Test func `a digit selects the process that has it in its name`() throws {
    var play = try PlayScreen.free("elections")
    _ = play.update(.character("4"))
    #expect(play.selection?.node.map(play.roster.name) == "P4")
    #expect(Set(play.nodeNumbers.values).count == play.roster.count)
  }

  @Test func `the legend for a pair doesn't give away a hidden Lamport clock`() throws {
    var play = try open("happens-before", step: "label")
    _ = play.run(line: "label p 6 q 11 before")
    let screen = Golden.text(play.renderScreen())
    #expect(screen.contains("○ concurrent") && !screen.contains("time="), "\(screen)")
  }
}
