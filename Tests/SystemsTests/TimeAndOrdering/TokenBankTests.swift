import Engine
import Sessions
import Systems
import Testing
import Wording

/// The rules of `TokenBank`'s header. Source: Chandy & Lamport 1985.
@Suite struct TokenBankTests {
  private static let system = "token-bank"
  /// The audits of a run, as complete or not, with what they have counted.
  private func audits(_ world: any World) -> [(isComplete: Bool, total: Int, moving: Int)] {
    (world.rows(of: "audits") ?? []).compactMap { row in
      guard case .int(let total) = row[2], case .int(let moving) = row[4] else { return nil }
      return (row[1] == .bool(true), total, moving)
    }
  }

  @Test(arguments: [UInt64(1), 2, 3, 4, 5])
  func `with markers, every audit counts 1000 coins, also those under way`(_ seed: UInt64) throws {
    let lines = (1...9).map { "\($0)s op auditor audit" }.joined(separator: "\n")
    let world = try play(Self.system, seed: seed, lines, until: "12s")
    let audits = audits(world)
    #expect(audits.count == 9 && audits.allSatisfy { $0.isComplete && $0.total == 1000 }, "\(audits)")
    #expect(audits.contains { $0.moving > 0 }, "\(audits)")
    #expect(world.history.allSatisfy { $0.output == .int(1000) })
  }

  @Test func `without markers, coins under way are counted twice or not at all`() throws {
    // Coins reach rome by way of bern before the auditor's question does.
    let links = "link oslo-bern 100ms\nlink bern-rome 100ms\nlink oslo-rome 500ms\nset audit naive\n"
    let lines = (1...30).map { "\($0)s op auditor audit" }.joined(separator: "\n")
    let totals = audits(try play(Self.system, links + lines, until: "32s")).map(\.total)
    #expect(totals.contains { $0 < 1000 } && totals.contains { $0 > 1000 }, "\(totals)")
  }

  @Test func `a transfer between the two countings is counted once by markers`() throws {
    // The coins leave oslo before the marker, and arrive before it as well.
    let quiet = "set senders 0\n1s op oslo pay bern 100\n1100ms op auditor audit"
    #expect(audits(try play(Self.system, quiet, until: "3s")).map(\.moving) == [0])
    // They leave bern before its marker, and reach oslo after oslo has written down what it holds.
    let late = "set senders 0\n1s op bern pay oslo 100\n1100ms op auditor audit"
    let found = audits(try play(Self.system, late, until: "3s"))
    #expect(found.map(\.moving) == [100] && found.map(\.total) == [1000])
  }

  @Test func `a marker that overtakes coins makes the audit wrong`() throws {
    let lines = """
      set senders 0
      1s op oslo pay bern 100
      1100ms hold oslo>bern coins#1
      1200ms op auditor audit
      3s release oslo>bern coins#1
      """
    let found = audits(try play(Self.system, lines, until: "5s"))
    #expect(found.map(\.total) == [900], "the order of the link is broken")
  }

  @Test func `a branch pays only what it has, and only to another branch`() throws {
    let lines = "set senders 0\n1s op oslo pay bern 401\n1s op oslo pay oslo 1\n1s op oslo pay paris 1"
    let world = try play(Self.system, lines, until: "2s")
    #expect(world.history.map(\.status) == [.refused, .refused, .refused])
    #expect(world.field("oslo", "coins") == .int(400))
  }

  // MARK: Snapshots by hand

  /// A world at each of its first seconds, to hold a snapshot against what the branches really held.
  private func coins(at time: String) throws -> (world: any World, held: Int) {
    let world = try play(Self.system, seed: 3, until: time)
    let held = ["oslo", "bern", "rome"].map { name in
      if case .int(let coins)? = world.field(name, "coins") { coins } else { 0 }
    }
    return (world, held.reduce(0, +))
  }

  @Test func `a snapshot of one instant counts what the branches held then, and the rest under way`() throws {
    let later = try play(Self.system, seed: 3, until: "9s")
    for time in ["1s", "2500ms", "4s", "8s"] {
      let then = try coins(at: time)
      let snapshot = try #require(GlobalSnapshot(at: then.world.now, in: later))
      let content = try #require(snapshot.content(in: later))
      #expect(content.held == then.held && content.total == 1000 && content.isConsistent, "at \(time)")
      #expect(content.span == .zero, "it was of one instant")
    }
  }

  @Test func `a snapshot that holds a receipt without its sending counts the coins twice`() throws {
    let world = try play(Self.system, "set senders 0\n1s op oslo pay bern 100", until: "2s")
    // oslo: starts, is asked, sends. bern: starts, reads.
    func content(_ text: String) throws -> GlobalSnapshot.Content? {
      var reader = try TokenReader(text)
      return try GlobalSnapshot(&reader).content(in: world)
    }
    let wrong = try #require(try content("oslo 1 bern 2 rome 1"))
    #expect(wrong.total == 1100 && wrong.effectWithoutCause?.kind == "coins")
    let moving = try #require(try content("oslo 3 bern 1 rome 1"))
    #expect(moving.isConsistent && moving.held == 900 && moving.moving == 100 && moving.span == .zero)
    #expect(wrong.span > .zero)
    // What a node does at one instant is one step.
    #expect(try content("oslo 2 bern 1 rome 1") == moving)
    #expect(try content("oslo 3 bern 3 rome 1") == nil)
    #expect(try content("oslo 3 bern 1") == nil)
  }
}
