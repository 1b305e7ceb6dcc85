import Engine
import Sessions
import Systems
import Testing

/// Checks the behavior described in `ChandyLamport`'s documentation. Source: Chandy & Lamport 1985.
@Suite struct ChandyLamportTests {
  private static let system = "chandy-lamport"

  /// Returns each audit's status and counts.
  private func audits(_ world: any World) -> [(isComplete: Bool, total: Int, inFlight: Int)] {
    (world.rows(of: "audits") ?? []).compactMap { row in
      guard case .int(let total) = row[2], case .int(let inFlight) = row[4] else { return nil }
      return (row[1] == .bool(true), total, inFlight)
    }
  }

  @Test(arguments: [UInt64(1), 2, 3, 4, 5])
  func `with markers, every audit counts all 1000 coins, including those in flight`(_ seed: UInt64) throws {
    let lines = (1...9).map { "\($0)s op auditor audit" }.joined(separator: "\n")
    let world = try play(Self.system, seed: seed, lines, until: "12s")
    let audits = audits(world)
    #expect(audits.count == 9 && audits.allSatisfy { $0.isComplete && $0.total == 1000 }, "\(audits)")
    #expect(audits.contains { $0.inFlight > 0 }, "\(audits)")
    #expect(world.history.allSatisfy { $0.output == .int(1000) })
  }

  @Test func `without markers, coins in flight are counted twice or not at all`() throws {
    // Coins can reach rome through bern before the audit request does.
    let links = "link oslo-bern 100ms\nlink bern-rome 100ms\nlink oslo-rome 500ms\nset audit naive\n"
    let lines = (1...30).map { "\($0)s op auditor audit" }.joined(separator: "\n")
    let totals = audits(try play(Self.system, links + lines, until: "32s")).map(\.total)
    #expect(totals.contains { $0 < 1000 } && totals.contains { $0 > 1000 }, "\(totals)")
  }

  @Test func `markers count a transfer exactly once when it overlaps an audit`() throws {
    // These coins leave oslo before the marker, and arrive before it too.
    let early = "set senders 0\n1s op oslo pay bern 100\n1100ms op auditor audit"
    #expect(audits(try play(Self.system, early, until: "3s")).map(\.inFlight) == [0])
    // These leave bern before its marker, but reach oslo after oslo has recorded its balance.
    let late = "set senders 0\n1s op bern pay oslo 100\n1100ms op auditor audit"
    let results = audits(try play(Self.system, late, until: "3s"))
    #expect(results.map(\.inFlight) == [100] && results.map(\.total) == [1000])
  }

  @Test func `a marker that overtakes coins makes the audit wrong`() throws {
    let lines = """
      set senders 0
      1s op oslo pay bern 100
      1100ms hold oslo>bern coins#1
      1200ms op auditor audit
      3s release oslo>bern coins#1
      """
    let results = audits(try play(Self.system, lines, until: "5s"))
    #expect(results.map(\.total) == [900], "the link is no longer FIFO")
  }

  // MARK: Manual snapshots

  /// Returns the world at `time` and the coins that its branches held then, for comparison with a snapshot.
  private func coins(at time: String) throws -> (world: any World, held: Int) {
    let world = try play(Self.system, seed: 3, until: time)
    let held = ["oslo", "bern", "rome"].map { name in
      if case .int(let coins)? = world.field(name, "coins") { coins } else { 0 }
    }
    return (world, held.reduce(0, +))
  }

  @Test func `an instantaneous snapshot matches the balances expected and counts the rest as in flight`()
    throws
  {
    let later = try play(Self.system, seed: 3, until: "9s")
    for time in ["1s", "2500ms", "4s", "8s"] {
      let expected = try coins(at: time)
      let snapshot = try #require(GlobalSnapshot(at: expected.world.now, in: later))
      let content = try #require(snapshot.content(in: later))
      #expect(
        content.amountOnNodes == expected.held && content.total == 1000 && content.isConsistent, "at \(time)")
      #expect(content.span == .zero, "the snapshot is instantaneous")
    }
  }

  @Test func `a snapshot that includes a receive but not its send counts the coins twice`() throws {
    let world = try play(Self.system, "set senders 0\n1s op oslo pay bern 100", until: "2s")
    // oslo's events are boot, request and send. bern's are boot and receive.
    func content(_ text: String) throws -> GlobalSnapshot.Content? {
      var reader = try TokenReader(text)
      return try GlobalSnapshot(&reader).content(in: world)
    }
    let inconsistent = try #require(try content("oslo 1 bern 2 rome 1"))
    #expect(inconsistent.total == 1100 && inconsistent.orphanMessage?.kind == "coins")
    let inFlight = try #require(try content("oslo 3 bern 1 rome 1"))
    #expect(
      inFlight.isConsistent && inFlight.amountOnNodes == 900 && inFlight.amountInFlight == 100
        && inFlight.span == .zero)
    #expect(inFlight.transfersInFlight.count == 1)
    #expect(try content("oslo 3 bern 2 rome 1")?.transfersInFlight == [])
    #expect(inconsistent.span > .zero)
    // Events on one node at the same instant form a single step.
    #expect(try content("oslo 2 bern 1 rome 1") == inFlight)
    #expect(try content("oslo 3 bern 3 rome 1") == nil)
    #expect(try content("oslo 3 bern 1") == nil)
  }
}
