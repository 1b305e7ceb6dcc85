import Engine
import Sessions
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// Inspecting nodes and searching events.
@Suite struct InspectionTests {
  /// Plays a primary-backup run up to `end`, submitting each command at its time. Times are in milliseconds.
  static func failover(_ commands: [(Int64, String)], until end: Int64) throws -> PlayScreen {
    var session = Session(
      Scenario(
        system: try Catalog.netsplit.entry(named: "heartbeat-failover"), seed: 3,
        roster: Roster(nodes: ["n1", "n2", "n3"], clients: [Client(name: "west", near: "n1")])))
    for (time, line) in commands {
      session.advance(by: .milliseconds(time) - (session.now - .zero))
      try session.submit(try session.commandText.parse(line))
    }
    session.advance(by: .milliseconds(end) - (session.now - .zero))
    var play = PlayScreen(session)
    play.size = Size(140, 40)
    return play
  }

  @Test func `a node's beliefs are checked against the actual state`() throws {
    let play = try Self.failover([(1_000, "crash n1")], until: 1_300)
    let beliefs = BeliefCheck.all(of: NodeID(1), in: Scene(play.world), play.world.schema.nodeFields)
    #expect(beliefs.map(\.summary).contains("believes n1 is primary; actually, n1 is down"), "\(beliefs)")
    let stream = Session(
      Scenario(
        system: try Catalog.netsplit.entry(named: "udp-and-tcp"), seed: 1,
        roster: Roster(nodes: ["n1", "n2"])))
    #expect(BeliefCheck.all(of: NodeID(0), in: Scene(stream.world), stream.world.schema.nodeFields).isEmpty)
  }

  @Test func `a belief in a primary that has been replaced is false`() throws {
    let play = try Self.failover([(1_000, "isolate n1")], until: 6_000)
    let beliefs = (0..<3).map { index in
      BeliefCheck.all(of: NodeID(index), in: Scene(play.world), play.world.schema.nodeFields)
        .first { $0.field == "primary" }
    }
    #expect(beliefs.map { $0?.isTrue } == [false, true, true], "\(beliefs)")
    #expect(beliefs[0]?.summary.hasSuffix("is primary in epoch 2") == true, "\(beliefs)")
  }

  @Test func `find searches backward through the events and highlights matches in reverse video`() throws {
    var play = try Self.failover([(1_000, "crash n1")], until: 4_000)
    play.focus(on: .events)
    _ = play.run(line: "find promote")
    let first = try #require(play[EventsPanel.self].eventUnderCursor(in: play.context))
    #expect(play.world.traceView(first).text.contains("promote"))
    let canvas = NodeViewTests.screen(play, Size(100, 30))
    #expect(canvas.cells.count { $0.style.attributes.contains(.reverse) } >= 7)
    for key in [Key.character("/"), .enter] { _ = play.update(key) }
    let second = try #require(play[EventsPanel.self].eventUnderCursor(in: play.context))
    #expect(second < first && play.world.traceView(second).text.contains("promote"))
  }

  @Test(arguments: [
    "save-run my run.netsplit", "find vote granted", "find",
  ]) func `view commands round-trip through parsing and printing`(_ line: String) throws {
    let command = try #require(try CommandParser.parseNamed(line))
    #expect(command.text == line)
    #expect(try command.roundTrips())
  }

  @Test func `the inspector and the event list match their golden files`() throws {
    func inspector(_ size: Size) throws -> PlayScreen {
      var play = try Self.failover(
        [(1_000, "crash n1"), (1_200, "clock n2 +40ms drift 50ppm")], until: 1_400)
      play.size = size
      play.selection = .node(NodeID(1))
      play.focus(on: .inspector)
      return play
    }
    try Golden.checkScene(named: "inspector") { try inspector($0).renderScreen($1) }
    try Golden.checkScene(named: "events") { size, theme in
      var play = try inspector(size)
      play.focus(on: .events)
      for _ in 0..<3 { _ = play.update(.up) }
      return play.renderScreen(theme)
    }
  }
}
