import Engine
import Figures
import TUI
import Testing

@testable import App
@testable import Stage

/// In every store, a write can be followed from its client to each copy, and is seen to die if it's erased.
@Suite struct StoreDataTests {
  /// A partition, a write on each side, and what's left of them after the healing.
  struct Split: CustomTestStringConvertible {
    let system: String
    let moves: [String]
    var values = (minority: "fig", majority: "kiwi")
    var erasesMinority = true

    var testDescription: String { system }
    var healed: [String] { moves + ["heal", "seek 6s"] }
  }

  static let raft = Split(
    system: "raft",
    moves: [
      "fire n1 election", "seek 200ms", "op west write cart yam", "seek 500ms", "partition n1 n2 west | rest",
      "op west write cart fig", "seek 2s", "op east write cart kiwi", "seek 3s",
    ])

  static let splits = [
    raft,
    Split(
      system: "heartbeat-failover",
      moves: ["seek 100ms", "partition n1 west | rest", "op west write cart fig", "seek 2s"]
        + ["op east write cart kiwi", "seek 3s"]),
    Split(
      system: "primary-backup",
      moves: ["set mode async", "seek 100ms", "partition n1 user | rest", "op user add fig", "seek 1s"]
        + ["op n2 promote", "op n2 add kiwi", "seek 3s"]),
    Split(
      system: "kafka",
      moves: ["set acks one", "seek 500ms", "partition n1 producer | rest", "op producer send ana 71"]
        + ["seek 2500ms", "op n2 send ana 82", "seek 3s"], values: ("$71", "$82")),
    Split(
      system: "forum",
      moves: ["partition us alice | rest", "op alice write post fig", "seek 1s", "op bob write post kiwi"]
        + ["seek 3s"]),
    Split(
      system: "version-vectors",
      moves: [
        "set rule lamport", "partition A ann | rest", "op ann write plan fig", "op ben write plan kiwi",
      ]
        + ["seek 3s"]),
    Split(
      system: "dynamo",
      moves: ["partition A B mia | rest", "op mia add cart fig", "op tom add cart kiwi", "seek 3s"],
      erasesMinority: false),
  ]

  private static let small = Size(80, 15)

  @Test(arguments: [7, 20]) func `a backlog is counted, up to its newest write`(_ count: Int) throws {
    let writes = (1...count * 2).flatMap { ["op user add v\($0)", "seek +50ms"] }
    let still = try StageStill("primary-backup", ["set mode async", "crash n2"] + writes, size: Self.small)
    let row = try #require(still.canvas.rows.first { $0.contains("(v1)") }, still.report)
    let hidden = try #require(row.firstMatch(of: /\+(\d+) \(v(\d+)\)/), still.report)
    #expect(Int(hidden.2) == count * 2 && Int(hidden.1) == count * 2 - row.count { $0 == "(" }, still.report)
  }

  @Test func `a broker that the controller has replaced isn't shown as a plain leader`() throws {
    let lines = ["seek 500ms", "crash n3", "partition n1 n2 producer | rest", "seek 3s"]
    let still = try StageStill("kafka", lines, size: Self.small)
    #expect(still.places(of: "none").count == 2 && still.places(of: "LEADER").count == 2, still.report)
    #expect(still.places(of: "ex-LEADER").count == 2, still.report)
  }

  @Test func `a payment neither rearranges Kafka's picture, nor flies through a log`() throws {
    var play = try PlayScreen.free("kafka")
    _ = play.run(line: "seek 500ms")
    let before = try #require(play.renderWithStageMap().map)
    for (account, amount) in [("ana", "$71"), ("ben", "$82")] {
      _ = play.run(line: "op producer send \(account) \(amount.dropFirst())")
      for _ in 0..<16 {
        _ = play.run(line: "seek +4ms")
        let (screen, map) = play.renderWithStageMap()
        #expect(map?.places[NodeID(0)] == before.places[NodeID(0)], play.report(amount))
        // Only the brokers' rows may have a payment in the logs' columns.
        let rows = screen.rows.filter { !$0.contains(/n\d +(LEADER|follower)/) }.map {
          $0.dropFirst(36).prefix(8)
        }
        #expect(!rows.contains { $0.contains(amount) }, play.report(amount))
      }
    }
  }

  /// Returns the colors of a value's chips, whether they're filled or pending.
  private func hues(of word: String, in still: StageStill) -> Set<Int16> {
    still.hues(of: word).union(still.places(of: "(\(word))").map { still.canvas[$0].style.foreground })
  }

  private func text(of node: String, in still: StageStill) throws -> String {
    still.canvas.cropped(to: try still.card(of: node)).rows.joined()
  }

  @Test(arguments: splits, [small, Size(120, 22)])
  func `each side's write has a hue of its own, and the loser is crossed out`(_ split: Split, _ size: Size)
    throws
  {
    let (minority, majority) = split.values
    let apart = try StageStill(split.system, split.moves, size: size)
    let (first, second) = (hues(of: minority, in: apart), hues(of: majority, in: apart))
    #expect(first.count == 1 && second.count == 1 && first != second, apart.report)
    #expect(apart.places(of: "×\(minority)×").isEmpty && apart.map.lossLabels.isEmpty, apart.report)

    let healed = try StageStill(split.system, split.healed, size: size)
    #expect(healed.places(of: "×\(minority)×").isEmpty != split.erasesMinority, healed.report)
    #expect(healed.places(of: "×\(majority)×").isEmpty && healed.map.defects.isEmpty, healed.report)
    #expect(hues(of: majority, in: healed) == second, healed.report)
  }

  @Test(arguments: splits.filter(\.erasesMinority))
  func `plain mode names an erased value, until the next move`(_ split: Split) throws {
    func mentions(_ lines: [String]) throws -> Bool {
      let world = try StageStill(split.system, lines).world
      return world.diagram().sentences(in: world).contains {
        $0.contains("erased") && $0.contains(split.values.minority)
      }
    }
    #expect(try mentions(split.healed))
    #expect(try !mentions(split.healed + ["link all 30ms"]))
  }

  @Test func `only a committed entry is filled, on a card and in a log`() throws {
    let still = try StageStill("raft", Self.raft.moves, size: Self.small)
    #expect(try text(of: "n1", in: still).contains(/LEADER ?\(fig\)/), still.report)
    #expect(try text(of: "n2", in: still).contains("(fig)"), still.report)
    #expect(try still.chips("kiwi").contains(where: still.card(of: "n4").contains), still.report)
    #expect(hues(of: "fig", in: still).count == 1, still.report)
    #expect(still.places(of: "Follower").isEmpty && still.places(of: "≠").isEmpty, still.report)
    // The client's retries have entries too.
    #expect(still.places(of: "(fig)").count > 2 && still.chips("kiwi").count >= 6, still.report)
  }

  @Test func `a server's own view doesn't know of a commit until it's told`() throws {
    let lines = ["fire n1 election", "seek 210ms", "op n1 write cart fig", "seek 235ms"]
    let everyone = try StageStill("raft", lines, theme: Theme(.mono))
    let own = try StageStill("raft", lines, theme: Theme(.mono)) { $0.audience = .node(NodeID(1)) }
    #expect(try text(of: "n2", in: everyone).contains("[fig]"), everyone.report)
    #expect(own.places(of: "(fig)").count == 2 && own.places(of: "[fig]").isEmpty, own.report)
  }

  @Test func `an erased entry keeps its slot until that's refilled, even after another move`() throws {
    // The minority's log has to be the longer one, so that some of its slots are left empty.
    let more = ["op n1 write cart fig", "op n1 write cart fig", "seek 3200ms"]
    let healed = Self.raft.moves + more + ["heal", "seek 6s", "link all 10ms"]
    let empty = try StageStill("raft", healed)
    #expect(
      try !text(of: "n1", in: empty).contains("fig") && !empty.places(of: "×fig×").isEmpty, empty.report)
    let writes = (1...5).map { "op east write cart v\($0)" }
    let refilled = try StageStill("raft", healed + writes + ["seek 7s"])
    #expect(refilled.places(of: "×fig×").isEmpty, refilled.report)
  }

  @Test func `a crash that wipes a disk isn't an erasure, and neither is an ordinary overwrite`() throws {
    let wiped = try StageStill("raft", Self.raft.moves + ["crash n2 wipe", "restart n2", "seek 3100ms"])
    let informed = try StageStill(
      "forum", ["op alice write post fig", "seek 1s", "op bob write post kiwi", "seek 2s"])
    for still in [wiped, informed] { #expect(still.places(of: "×fig×").isEmpty, still.report) }
  }

  @Test func `an erased value can be read without color, in ASCII`() throws {
    let still = try StageStill("raft", Self.raft.healed, theme: Theme(.mono, glyphs: .ascii))
    #expect(try text(of: "n1", in: still).contains("[kiwi] ~fig~"), still.report)
  }

  @Test(arguments: ["raft", "heartbeat-failover", "forum", "version-vectors"])
  func `a long value is shortened, instead of hiding its card's chip`(_ system: String) throws {
    let (client, node) =
      ["forum": ("alice", "us"), "version-vectors": ("ann", "A")][system] ?? ("west", "n1")
    let write = "op \(client) write k \(String(repeating: "abc", count: 12))"
    let still = try StageStill(system, ["seek 1s", write, "seek 3s"], size: Self.small)
    let rows = try still.card(of: node)
    #expect(still.chips("ab").contains { (rows.y..<rows.maxY).contains($0.y) }, still.report)
    #expect(still.map.defects.isEmpty, still.report)
  }

  @Test func `a wide value is shortened by its columns`() throws {
    let write = "op west write k \"\(String(repeating: "茶", count: 12))\""
    let lines = ["fire n1 election", "seek 200ms", write, "seek 1s"]
    let still = try StageStill("raft", lines, size: Self.small)
    #expect(try still.places(of: "茶").contains(where: still.card(of: "n2").contains), still.report)
  }

  /// Returns what plain mode says about a node.
  private func speech(about node: String, in system: String, _ lines: [String]) throws -> String {
    let world = try StageStill(system, lines).world
    return world.diagram().sentences(in: world).filter { $0.hasPrefix(node) }.joined(separator: " ")
  }

  @Test func `a write that's erased and then retried isn't marked, however many follow it`() throws {
    // The slow link makes the later writes land after the retry, with no move in between.
    let moves = [
      "fire n1 election", "seek 200ms", "partition n1 n2 west | rest", "op west write cart fig", "seek 800ms",
      "heal", "link n4>n3 600ms",
    ]
    let lines = moves + (1...4).map { "op n4 write cart v\($0)" }
    #expect(try speech(about: "n1:", in: "raft", lines + ["seek 900ms"]).contains("fig (erased)"))
    let later = try speech(about: "n1:", in: "raft", lines + ["seek 3s"])
    #expect(later.contains("has v4") && !later.contains("erased"))
  }

  @Test func `a move's own erasure is shown, until another move at the same instant`() throws {
    let lines = [
      "set rule lamport", "op ann write plan fig", "seek 500ms", "set scheduling manual",
      "op B write plan kiwi", "seek 600ms", "deliver B>A replicate#1",
    ]
    #expect(try speech(about: "A,", in: "version-vectors", lines).contains("erased fig"))
    let later = try speech(about: "A,", in: "version-vectors", lines + ["link all 30ms"])
    #expect(later.contains("kiwi") && !later.contains("erased"))
  }

  @Test(arguments: splits.filter { ["forum", "version-vectors"].contains($0.system) })
  func `only a replica that had the loser is said to have erased it`(_ split: Split) throws {
    let world = try StageStill(split.system, split.healed).world
    let sentences = world.diagram().sentences(in: world)
    #expect(sentences.count { $0.contains("erased fig") } == 1, "\(sentences)")
    #expect(sentences.contains { $0.contains("ignored fig") }, "\(sentences)")
  }

  @Test func `a replica that has erased a value still says what it lacks`() throws {
    let lines = [
      "set rule lamport", "op ann write plan fig", "seek 500ms", "set scheduling manual",
      "op B write plan kiwi", "op C write menu yam", "seek 600ms", "deliver B>A replicate#1",
    ]
    #expect(try speech(about: "A,", in: "version-vectors", lines).contains("erased fig, doesn't have yam"))
  }

  @Test func `a crashed server that misses one entry is behind`() throws {
    let lines = ["fire n1 election", "seek 500ms", "crash n3", "op n1 write cart fig", "seek 1s"]
    let world = try StageStill("raft", lines).world
    #expect(world.diagram().sentences(in: world).contains { $0.contains("1 entry behind") })
  }

  @Test func `siblings are side by side`() throws {
    let split = try #require(Self.splits.last)
    let still = try StageStill("dynamo", split.healed, size: Self.small, theme: Theme(.mono))
    #expect(try text(of: "A", in: still).contains("[fig] [kiwi]"), still.report)
  }

  @Test func `a value rests against a crashed node, until that node is back`() throws {
    let lines = ["crash n3", "op west write cart fig"]
    let moving = try StageStill("heartbeat-failover", lines + ["seek 10ms"])
    #expect(moving.places(of: "lost ").count == 1 && !moving.places(of: "×").isEmpty, moving.report)
    let resting = try StageStill("heartbeat-failover", lines + ["seek 3s"])
    #expect(resting.looseChips("fig").count == 1, resting.report)
    let back = try StageStill("heartbeat-failover", lines + ["seek 3s", "restart n3"])
    #expect(back.looseChips("fig").isEmpty, back.report)
  }

  @Test func `a winner's pips are seen to reach a majority`() throws {
    let won = try StageStill("raft", ["fire n1 election", "seek 21ms"], size: Self.small)
    #expect(try text(of: "n1", in: won).contains("LEADER ●●●○○"), won.report)
    let later = try StageStill("raft", ["fire n1 election", "seek 100ms"], size: Self.small)
    #expect(try !text(of: "n1", in: later).contains("●"), later.report)
  }

  @Test func `a stale leader still says so`() throws {
    let still = try StageStill("kafka", Self.splits[3].moves)
    #expect(still.places(of: "LEADER").count == 3 && !still.places(of: "stale").isEmpty, still.report)
  }

  @Test func `a frame isn't reused once a value has set out, since its sender's card may lack it`() throws {
    let lines = ["set mode local", "op west write phone fig"]
    let before = try StageStill("replicated-register", lines)
    let after = try StageStill("replicated-register", lines + ["seek 2ms"])
    #expect(before.backdrop.predatesValue(among: after.world.inFlightMessages))
    #expect(!after.backdrop.predatesValue(among: after.world.inFlightMessages))
  }

  @Test func `a counter says what became of an item`() throws {
    let still = try StageStill("crdt", ["op ann add fig", "seek 1s"])
    #expect(!still.places(of: "The cart has fig").isEmpty, still.report)
  }
}
