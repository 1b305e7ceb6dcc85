import Engine
import Figures
import Lessons
import Sessions
import Systems
import TUI
import Testing

@testable import App

/// What a lecturer counts on when improvising in free play.
@Suite struct ImprovisingTests {
  /// Opens a system and types some lines, the last of which is a `wait`.
  private func play(_ system: String, _ lines: [String], hasTraffic: Bool = false) throws -> PlayScreen {
    var opening = PlayScreen(playground: try Catalog.netsplit.entry(named: system), seed: 1)
    opening.size = Size(80, 24)
    opening.pause()
    let script = Disturbance(lines: (hasTraffic ? [] : ["set workload off"]) + lines)
    var play = try #require(script.moments(from: opening).last).play
    play.refreshPanels()
    return play
  }

  private func picture(_ system: String, _ lines: [String]) throws -> String {
    let play = try play(system, lines)
    return play.renderScreen().cropped(to: try #require(play.layout[.diagram])).rows.joined(separator: "\n")
  }

  @Test func `starting over keeps the settings, but not the faults`() throws {
    var play = try play("consistent-hashing", ["wait 1s", "set placement mod", "crash A", "wait 1s"])
    _ = play.update(.character("0"))
    #expect(play.session.now == .zero && play.world.condition(of: NodeID(0)) == .up)
    #expect(play.world.parameters.first { $0.name == "placement" }?.value == .text("mod"))
  }

  @Test func `a lookup's answer goes away once it's out of date`() throws {
    let lookup = ["op admin join E", "wait 9s", "op admin find 17", "wait 1s"]
    #expect(try picture("consistent-hashing", lookup).contains("lookup"))
    #expect(try !picture("consistent-hashing", lookup + ["set placement mod", "wait 1s"]).contains("lookup"))
  }

  @Test func `a timer that's fired while paused takes effect at once`() throws {
    var play = try play("raft", ["wait 1ms"])
    _ = play.update(.character("t"))
    #expect(play.world.hasInFlightMessages && !play.isAnimating)
  }

  @Test func `versions without a common ancestor aren't drawn with one`() throws {
    let lines = ["partition B D tom | rest", "op mia add cart pen", "op tom add cart mug", "wait 3s"]
    let ring = try #require(try play("dynamo", lines).world.declaredDiagram()?.figures.first as? RingFigure)
    #expect(ring.versionTree.first?.text == "concurrent")
  }

  @Test func `likes aren't shown under shopping carts`() throws {
    #expect(try !picture("crdt", ["op ann like", "wait 3s", "set type or-set", "wait 9s"]).contains("like"))
  }

  @Test func `blocked participants are seen asking a coordinator that's down`() throws {
    let picture = try picture(
      "two-phase-commit", ["op ana transfer 100", "wait 25ms", "crash paris", "wait 2s"])
    #expect(picture.contains("decision?") || picture.contains("abort?"))
  }

  @Test func `a one-way delay skews the clock within two polls`() throws {
    let play = try play("clock-sync", ["wait 3500ms", "link site>server 300ms", "wait 2s"], hasTraffic: true)
    #expect(play.world.node(NodeID(1)).clockError == .milliseconds(125))
  }

  @Test func `a local event adds 1 to one Lamport clock`() throws {
    let nodes = try play("lamport-clocks", ["op p local", "wait 10ms"]).world.nodes
    #expect(nodes.map { $0.inspection?["counter"] } == [.int(1), .int(0), .int(0)])
    #expect(nodes.map(\.lamport) == [1, 0, 0])
  }

  @Test func `only what's in the cart on a client's side is offered for removal`() throws {
    let play = try play(
      "dynamo", ["partition A B mia | rest", "op mia add cart pen", "op tom add cart mug", "wait 1s"])
    let moves = LegalMoves(in: play.session).requests(from: try #require(play.roster.id(named: "mia")))
    #expect(moves.filter { $0.key == "e" }.map(\.label) == ["Remove pen"])
  }
}
