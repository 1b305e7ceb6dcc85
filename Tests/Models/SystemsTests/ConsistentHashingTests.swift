import Engine
import Sampling
import Sessions
import Systems
import Testing

/// Tests each rule that `ConsistentHashing` documents. A, B, C and D start out as members, and E and F don't.
@Suite struct ConsistentHashingTests {
  private static let system = "consistent-hashing"
  private static let servers = ["A", "B", "C", "D", "E", "F"]

  private func keyCounts(_ world: any World) -> [Int] {
    Self.servers.map { intField("keys", of: $0, in: world) }
  }

  private func intField(_ field: String, of node: String, in world: any World) -> Int {
    if case .int(let number)? = world.field(node, field) { number } else { -1 }
  }

  /// Converts a percentage metric to a number of keys, out of 1,000.
  private func keyCount(for metric: String, in world: any World) -> Int {
    if case .percent(let ppm)? = world.global(metric) { ppm / 1_000 } else { -1 }
  }

  // MARK: Key placement

  @Test func `with hash mod N, adding a fifth server moves four out of five keys`() throws {
    let world = try play(Self.system, "set placement mod\n1s op admin join E")
    #expect(keyCount(for: "moved", in: world) == 805, "\(world.traceDump)")
    #expect(keyCounts(world) == [205, 208, 211, 197, 179, 0])
    // Most of them moved between servers that were already members.
    #expect(world.rows(of: "moves")?.count == 16)
  }

  @Test func `on a ring, keys move only to the server that joins`() throws {
    let world = try play(Self.system, "1s op admin join E")
    #expect(keyCount(for: "moved", in: world) == 196, "\(world.traceDump)")
    #expect(keyCounts(world) == [218, 192, 210, 184, 196, 0])
    #expect(Set(world.column("to", of: "moves")) == [.text("E")])
  }

  @Test func `on a ring, keys move only away from the server that leaves`() throws {
    let world = try play(Self.system, "1s op admin leave B")
    #expect(keyCount(for: "moved", in: world) == 227, "\(world.traceDump)")
    #expect(keyCounts(world) == [358, 0, 330, 312, 0, 0])
    #expect(Set(world.column("from", of: "moves")) == [.text("B")])
  }

  @Test func `a server with twice the virtual nodes has about twice the keys`() throws {
    let world = try play(Self.system, "1s op admin join E\n5s op admin reweight E 2")
    let share = keyCounts(world)[4] * 5 / keyCounts(world)[..<4].reduce(0, +)
    #expect(abs(keyCounts(world)[4] - 333) < 35 && share < 3, "\(keyCounts(world))")
  }

  @Test func `every server can find a key's owner without sending a message`() throws {
    let world = try play(Self.system, Self.servers.map { "1s op \($0) find 17" }.joined(separator: "\n"))
    #expect(Set(world.history.compactMap(\.output)).count == 1, "\(world.history)")
    #expect(world.sentKinds == [])
  }

  @Test(arguments: [("lamport-clocks", "tell z"), ("chandy-lamport", "pay z 1")])
  func `other systems also find nodes by their names in the run`(_ system: String, _ request: String) throws {
    let world = try play(system, "nodes x y z\n1ms op x \(request)", until: "1s")
    #expect(world.history.map(\.status) == [.ok], "\(world.traceDump)")
  }

  // MARK: How keys move

  @Test func `lookups miss until a key has reached its new owner`() throws {
    let script = "set placement mod\n1s op admin join E"
    #expect(keyCount(for: "misses", in: try play(Self.system, script, until: "900ms")) == 0)
    #expect(keyCount(for: "misses", in: try play(Self.system, script, until: "1200ms")) > 600)
    #expect(keyCount(for: "misses", in: try play(Self.system, script, until: "5s")) == 0)
  }

  @Test func `membership changes on both sides of a partition merge after it heals`() throws {
    let script = "1s partition A B C admin | D E F\n2s op admin leave B\n2s op D join E\n5s heal"
    let world = try play(Self.system, script, until: "15s")
    #expect(keyCounts(world).map { $0 > 0 } == [true, false, true, true, true, false], "\(world.traceDump)")
  }

  @Test(.long) func `tolerated faults never lose or misplace a key`() throws {
    let chaos = Chaos(
      try Catalog.netsplit.entry(named: Self.system), until: Instant(microseconds: 60_000_000))
    for seed in UInt64(0)..<8 {
      let verdict = RunVerdict(of: chaos.play(try chaos.plan(seed), seed: seed).world, requiresProgress: true)
      let command = "netsplit run \(Self.system) --seed \(seed) --faults \(seed) --until 60s"
      #expect(verdict.violations.map(\.summary) == [], "\(command)")
    }
  }
}
