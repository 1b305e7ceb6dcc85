import Engine
import Lessons
import Sampling
import Sessions
import Systems
import TUI
import TestSupport
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// What the row of clocks says, and when.
@Suite struct ClockStripTests {
  private let home = AppFlowTests.Home()

  private func play(_ system: String = "replicated-kv", _ lines: String...) throws -> PlayScreen {
    var play = try PlayScreen.free(system)
    for line in lines { _ = play.run(line: line) }
    return play
  }

  @Test func `each node has its own reading, unless it's down`() throws {
    let row = try #require(play("replicated-kv", "clock n2 +40ms", "seek 1s", "crash n3").clockRow)
    #expect(row.contains("n1 1.000 s  n2 1.040 s  n3 down"))
  }

  @Test func `a clock that hasn't reached zero turns them all into offsets, except in its own view`() throws {
    func row(after line: String) throws -> String {
      try #require(play("replicated-kv", "clock n2 -25ms", "clocks wall", line).clockRow)
    }
    #expect(try row(after: "seek 1ms").contains(/n1 exact +n2 -25 ms/))
    #expect(try row(after: "seek 100ms").contains("n2 0.075 s"))
    #expect(try !row(after: "node-view n2").contains(/ms|exact/))
  }

  @Test(.long) func `the key goes through the kinds that are tracked`() throws {
    #expect(try play().clockCycle() == [.wall, .lamport, .vector])
    let system = try Catalog.netsplit.entry(named: "replicated-kv")
    let crowd = Roster(
      nodes: ["n1", "n2", "n3"], clients: (1...30).map { Client(name: "c\($0)", near: "n1") })
    #expect(
      PlayScreen(Session(Scenario(system: system, seed: 1, roster: crowd))).clockCycle() == [.wall, .lamport])
  }

  @Test func `the clocks never contradict those that the nodes keep`() throws {
    let wiped = try play(
      "lamport-clocks", "op p local", "seek 10ms", "crash p wipe", "restart p", "seek 11ms", "clocks lamport")
    #expect(wiped.world.node(NodeID(0)).lamport > 0 && wiped.clockRow?.contains("p 0") == true)
    #expect(try play("bank-broadcast").clockCycle() == [.wall, .lamport])
    for name in Catalog.netsplit.names {
      let counter = try Catalog.netsplit.entry(named: name).schema.nodeFields.first { $0.name == "counter" }
      #expect(counter?.summary.contains("clock") != false, "\(name)'s counter would be shown as a clock")
    }
  }

  @Test func `identical clocks are read out once`() throws {
    let row = try #require(play("raft", "seek 1s", "clocks wall").clockRow)
    #expect(row.ranges(of: "1.000 s").count == 1 && row.contains("simplification") && !row.contains("n1"))
  }

  @Test(arguments: [Size(60, 24), Size(80, 24), Size(120, 35)], ["n2", "n5", "east"])
  func `a changed clock is never left out, and the columns stay put`(_ size: Size, _ changed: String) throws {
    var play = try play("raft", "seek 1s", "clock \(changed) +400ms", "clocks wall")
    play.size = size
    func columns() throws -> [String] {
      let row = try #require(play.clockRow)
      return row.matches(of: /n\d|west|east/).map { "\($0.output) at \(row[..<$0.range.lowerBound].count)" }
    }
    let first = try columns()
    let names = first.map { String($0.prefix { $0 != " " }) }
    #expect(names.contains(changed) && names == play.roster.names.filter(names.contains))
    #expect(!names.contains("west") || names.contains("n4"), "clients go first")
    for line in ["select n3", "crash n1", "select west", "seek 2s"] {
      _ = play.run(line: line)
      #expect(try columns() == first, "after \(line)")
    }
  }

  @Test func `servers whose readings don't fit are shown as offsets`() throws {
    var play = try play("raft", "seek 1s", "clock n2 +40ms", "clocks wall")
    play.size = Size(70, 24)
    #expect(play.clockRow?.contains(/n1 exact +n2 \+40 ms .* n5 exact/) == true, "\(play.clockRow ?? "")")
  }

  @Test(arguments: [80, 120])
  func `vectors come at least two at a time, and their entries are named once`(_ width: Int) throws {
    var play = try play("raft", "seek 1s", "clocks vector", "select n4")
    play.size = Size(width, 35)
    let row = try #require(play.clockRow)
    #expect(row.contains("[n1 n2 n3 n4 n5]") && !row.contains("west"), "\(row)")
    let vectors = row.matches(of: /(n\d) \[([\d ]+)\]/)
    #expect(vectors.count >= 2 && vectors.contains { $0.1 == "n4" }, "\(row)")
    for vector in vectors {
      let id = try #require(play.roster.id(named: String(vector.1)))
      let counts = vector.2.split(separator: " ").compactMap { Int($0) }
      #expect(counts == Array(play.world.node(id).vector.prefix(5)))
    }
  }

  @Test func `the key skips the vectors if two don't fit`() throws {
    var play = try play("raft", "seek 1s")
    play.size = Size(50, 35)
    #expect(play.clockCycle() == [.wall, .lamport])
  }

  @Test func `a line says who keeps the clocks, until they're turned off`() throws {
    #expect(try play("raft", "clocks lamport").status.hasSuffix("The simulator keeps them."))
    #expect(try play("lamport-clocks", "clocks lamport").status.hasSuffix("The nodes keep them."))
    #expect(try play("raft", "clocks vector", "clocks off").status.isEmpty)
  }

  @Test func `a few milliseconds don't take a tenth of a second off a jump`() throws {
    let play = try play("raft", "clock n1 +7ms", "clock n1 -10s", "clocks wall")
    #expect(play.clockRow?.contains("n1 -10.0 s") == true)
  }

  @Test(arguments: ["lamport-clocks", "mutual-exclusion"])
  func `a system that keeps Lamport clocks starts on them`(_ system: String) throws {
    let play = try PlayScreen.free(system, Size(120, 35))
    #expect(play.context.clocks == .lamport && play.clockCycle() == [.lamport, .vector, .wall])
  }

  @Test(arguments: [24, 29, 30, 60])
  func `free play starts with the clocks on, and has a key to click even while they're off`(_ height: Int)
    throws
  {
    var play = try PlayScreen.free("replicated-kv", Size(80, height))
    #expect(play.clockRow != nil)
    for kind in [ClockKind.lamport, .vector, .off, .wall] {
      let screen = play.renderScreen()
      play.click(try #require(Rect(play.size).cells.first { screen.key(at: $0) == .character("L") }))
      #expect(play.context.clocks == kind)
    }
  }

  @Test func `the space-time diagram keeps its own key`() throws {
    var play = try play("replicated-kv", "view space-time")
    _ = play.update(.character("L"))
    #expect(play.workspace.clocks.kind == nil)
  }

  @Test(arguments: ["crash n2", "freeze n1", "clock n3 +5s", "isolate n1", "clock n1 +500ms"])
  func `a node's view has only its own reading, and no sign that it's wrong`(_ fault: String) throws {
    let time = fault == "clock n1 +500ms" ? "500ms" : "1s"
    let healthy = try play("replicated-kv", "seek 1s", "clocks wall", "node-view n1")
    let faulty = try play(
      "replicated-kv", fault, "seek \(time)", "clocks vector", "node-view n1", "select n2")
    let strips = try [healthy, faulty].map { $0.renderScreen().cropped(to: try #require($0.layout[.clocks])) }
    #expect(strips[0] == strips[1] && !strips[1].rows[0].contains("n2"))
    #expect(faulty.clockCycle() == [.wall])
  }

  @Test func `plain mode reads the clocks out, within the same limits`() throws {
    var play = try play("replicated-kv", "clock n2 +40ms")
    play.hasScreen = false
    _ = play.update(.character("L"))
    #expect(play.status.contains("n2 0.040 s"))
    for line in ["node-view n1", "clocks"] { _ = play.run(line: line) }
    #expect(play.status.contains("n1 0.000 s") && !play.status.contains("n2"))
    _ = play.run(line: "clocks vector")
    #expect(play.lastRefusal != nil)
  }

  @Test(.long) func `a replay follows the learner's clocks until the viewer chooses`() throws {
    var app = home.app()
    try app.openIdle(system: "replicated-kv")
    for line in ["crash n3", "seek 1s", "clocks lamport", "seek 2s"] {
      _ = app.updatePlay { $0.run(line: line) }
    }
    try app.watch(#require(home.files.listRecordings().first).path)
    while app.hasPendingWork { app.doPendingWork() }
    func screen(after keys: String) throws -> [String] {
      try app.press(keys: keys)
      return app.frame(Size(80, 24)).rows
    }
    #expect(try !screen(after: "right").joined().contains("Lamport"))
    let recorded = try screen(after: "end")
    let row = try #require(recorded.firstIndex { $0.contains("Lamport  n1") })
    #expect(try screen(after: "L home right")[row].contains("Vector [n1"))
    let off = try screen(after: "L end")
    #expect(off[..<row] == recorded[..<row] && !off.joined().contains("Lamport"))

    let contents = try #require(app.screen as? ReplayScreen).recording.contents
    let resumed = PlayScreen(resuming: contents, Session(resuming: try #require(contents.runs.last)), nil)
    #expect(resumed.context.clocks == .lamport)
  }
}
