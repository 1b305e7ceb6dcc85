import Engine
import Figures
import TUI
import Testing

@testable import Stage

/// Values that look the same wherever they are, leaders that stand out, and timers that can be compared.
@Suite struct ChipTests {
  /// Returns commands that write each value in turn, and let it settle.
  private func writing(_ values: [String], to key: String = "phone", by client: String = "west") -> [String] {
    values.enumerated().flatMap { ["op \(client) write \(key) \($1)", "seek \(($0 + 1) * 300)ms"] }
  }

  @Test(arguments: [
    ("replicated-kv", "user", 30), ("replicated-register", "west", 50), ("quorum-kv", "west", 10),
    ("lww-register", "ann", 40),
  ])
  func `a write has one hue in its client, on the wire and in a replica`(
    _ system: String, _ client: String, _ milliseconds: Int
  ) throws {
    let still = try StageStill(system, ["op \(client) write k plum", "seek \(milliseconds)ms"])
    let cargo = try #require(still.backdrop.captions.cargo)
    let inFlight = still.world.inFlightMessages.compactMap(cargo)
    #expect(!inFlight.isEmpty && still.hues(of: "plum").count == 1, still.report)
    #expect(still.chips("plum").count >= inFlight.count + 2, still.report)
  }

  @Test func `the last three writes take the hues in turn, and keep them`() throws {
    let values = ["fig", "kiwi", "lime", "plum", "pear"]
    let hues = try values.indices.map { index in
      try StageStill("replicated-register", writing(Array(values[...index]))).hues(of: values[index])
    }
    #expect(hues.allSatisfy { $0.count == 1 } && Set(hues).count == 3)
    #expect(hues[3] == hues[0] && hues[4] == hues[1])

    // n3 is left with the first write, as the others go on.
    func stranded(after count: Int) throws -> StageStill {
      var lines = writing(Array(values.prefix(count)))
      lines.insert("isolate n3", at: 2)
      return try StageStill("replicated-register", lines)
    }
    #expect(try stranded(after: 3).hues(of: "fig") == hues[0])
    let old = try stranded(after: 4)
    #expect(old.hues(of: "fig").isEmpty && !old.places(of: "fig").isEmpty, old.report)
  }

  @Test func `a hue doesn't say which write wins`() throws {
    func hues(skew: String) throws -> [Set<Int16>] {
      let writes = ["op ann write k fig", "seek 300ms", "op ben write k kiwi", "seek 600ms"]
      let still = try StageStill("lww-register", ["clock A +\(skew)"] + writes)
      return ["fig", "kiwi"].map(still.hues)
    }
    #expect(try hues(skew: "1ms") == hues(skew: "5s"))
  }

  @Test func `a read has the hue of the write that it saw, unless two could have been that one`() throws {
    let read = ["op user read greeting", "seek 1s"]
    let once = try StageStill("replicated-kv", writing(["plum"], to: "greeting", by: "user") + read)
    #expect(once.chips("plum").count == 4 && once.hues(of: "plum").count == 1, once.report)

    var lines = writing(["plum", "plum"], to: "greeting", by: "user")
    lines.insert("cut n1>n2", at: 2)
    let twice = try StageStill("replicated-kv", lines + read)
    let client = try twice.card(of: "user")
    #expect(twice.places(of: "plum").contains(where: client.contains), twice.report)
    #expect(!twice.chips("plum").contains(where: client.contains), twice.report)
  }

  @Test func `a node's view has no hues, since they count writes that it never saw`() throws {
    let still = try StageStill("replicated-register", writing(["plum"])) { $0.audience = .node(NodeID(0)) }
    #expect(!still.places(of: "plum").isEmpty && still.chips("plum").isEmpty, still.report)
  }

  @Test(arguments: [Palette.Variant.eightColor, .eightColorLight, .mono])
  func `without hues, a value has brackets`(_ variant: Palette.Variant) throws {
    let lines = ["op user write k plum", "seek 30ms"]
    let still = try StageStill("replicated-kv", lines, theme: Theme(variant, glyphs: .ascii))
    let colored = try StageStill("replicated-kv", lines)
    #expect(still.places(of: "[plum]").count == colored.chips("plum").count, still.report)
  }

  @Test func `more than four values in flight are only colored dots`() throws {
    let still = try StageStill("replicated-kv", ["set replicas 6", "op n1 write k plum", "seek 10ms"])
    let hue = try #require(still.hues(of: "plum").first)
    #expect(still.world.inFlightMessages.count == 5 && still.looseChips("plum").isEmpty, still.report)
    #expect(still.places(of: "●").contains { still.canvas[$0].style.foreground == hue }, still.report)
  }

  @Test func `the selection outranks a hue`() throws {
    let lines = ["op user write k plum", "seek 10ms"]
    let message = try #require(StageStill("replicated-kv", lines).world.inFlightMessages.first)
    let still = try StageStill("replicated-kv", lines) { $0.selection = .message(message.name) }
    #expect(
      still.looseChips("plum").map { still.canvas[$0].style } == [Theme().style(.selection)], still.report)
  }

  @Test func `plain mode says what the marks show`() throws {
    let stale = try StageStill("replicated-register", ["isolate n3"] + writing(["plum"])).world
    let sentences = stale.diagram().sentences(in: stale)
    #expect(
      sentences.contains { $0.hasPrefix("n3") && $0.contains("plum") } && !sentences.joined().contains("["))
    let election = try StageStill("raft", ["seek 10ms", "fire n1 election", "seek 11ms"]).world
    #expect(
      election.diagram().sentences(in: election).contains { $0.hasPrefix("n1") && $0.contains("1 of 5") })
  }

  // MARK: Elections

  @Test(arguments: [("raft", "LEADER"), ("heartbeat-failover", "PRIMARY"), ("elections", "LEADER")])
  func `every running node that believes it leads is filled`(_ system: String, _ word: String) throws {
    func leaders(in still: StageStill) throws -> [String] {
      try still.world.roster.nodes.filter {
        still.chips(word).contains(where: try still.card(of: $0).contains)
      }
    }
    let leader = try #require(leaders(in: StageStill(system, ["seek 5s"])).first)
    let split = try StageStill(system, ["seek 5s", "isolate \(leader)", "seek 12s"])
    #expect(try leaders(in: split).count == 2 && leaders(in: split).contains(leader), split.report)
    let frozen = try StageStill(system, ["seek 5s", "freeze \(leader)"])
    #expect(frozen.chips(word).isEmpty, frozen.report)
  }

  @Test func `a candidate gains a pip for each vote`() throws {
    let lines = ["seek 10ms", "crash n3", "crash n4", "crash n5", "fire n1 election", "seek 11ms"]
    #expect(try StageStill("raft", lines).places(of: "●○○○○").count == 1)
    #expect(try StageStill("raft", lines + ["seek 60ms"]).places(of: "●●○○○").count == 1)
  }

  @Test(arguments: [("raft", 100), ("raft", 1_500), ("heartbeat-failover", 450)])
  func `a timer that fires sooner never has a longer bar`(_ system: String, _ milliseconds: Int) throws {
    let still = try StageStill(system, ["seek \(milliseconds)ms"])
    let cluster = try #require(still.world.diagram().figures.first as? Cluster)
    let timers = try cluster.nodes.compactMap { member -> (left: Duration, cells: Int)? in
      guard let left = member.card.countdown?.timeLeft else { return nil }
      let card = try still.card(of: still.world.roster.name(member.card.node))
      return (left, still.places(of: "■").count(where: card.contains))
    }
    let lengths = timers.sorted { $0.left < $1.left }.map(\.cells)
    #expect(lengths == lengths.sorted() && Set(lengths).count > 1, still.report)
  }
}
