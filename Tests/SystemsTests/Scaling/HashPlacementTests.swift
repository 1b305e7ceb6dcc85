import Engine
import Sampling
import Sessions
import Systems
import Testing
import Wording

/// The rules of `HashPlacement`'s header. A, B, C and D are on the list; E and F are not.
@Suite struct HashPlacementTests {
  private static let system = "hash-placement"
  private static let servers = ["A", "B", "C", "D", "E", "F"]
  private func keys(_ world: any World) -> [Int] { Self.servers.map { number("keys", of: $0, in: world) } }
  private func number(_ field: String, of node: String, in world: any World) -> Int {
    if case .int(let number)? = world.field(node, field) { number } else { -1 }
  }
  /// A share of the thousand keys, as their number.
  private func count(_ metric: String, in world: any World) -> Int {
    if case .percent(let ppm)? = world.global(metric) { ppm / 1_000 } else { -1 }
  }

  // MARK: Where keys belong

  @Test func `with the hash modulo the servers, a fifth one moves four keys in five`() throws {
    let world = try play(Self.system, "set placement mod\n1s op admin join E")
    #expect(count("moved", in: world) == 805, "\(world.story)")
    #expect(keys(world) == [205, 208, 211, 197, 179, 0])
    // Most of them went from one old server to another.
    #expect(world.rows(of: "moves")?.count == 16)
  }

  @Test func `on a ring, keys move only to the server that joins`() throws {
    let world = try play(Self.system, "1s op admin join E")
    #expect(count("moved", in: world) == 196, "\(world.story)")
    #expect(keys(world) == [218, 192, 210, 184, 196, 0])
    #expect(Set(world.column("to", of: "moves")) == [.text("E")])
  }

  @Test func `on a ring, keys move only away from the server that leaves`() throws {
    let world = try play(Self.system, "1s op admin leave B")
    #expect(count("moved", in: world) == 227, "\(world.story)")
    #expect(keys(world) == [358, 0, 330, 312, 0, 0])
    #expect(Set(world.column("from", of: "moves")) == [.text("B")])
  }

  @Test func `with one virtual node each, one neighbour takes all keys of a server that leaves`() throws {
    let start = try play(Self.system, "set virtual_nodes 1", until: "5s")
    #expect(keys(start) == [285, 355, 345, 15, 0, 0], "\(start.story)")
    let world = try play(Self.system, "set virtual_nodes 1\n5s op admin leave B")
    #expect(keys(world) == [285, 0, 700, 15, 0, 0], "\(world.story)")
  }

  @Test func `a server with twice the virtual nodes has about twice the keys`() throws {
    let world = try play(Self.system, "1s op admin join E\n5s op admin reweight E 2")
    let share = keys(world)[4] * 5 / keys(world)[..<4].reduce(0, +)
    #expect(abs(keys(world)[4] - 333) < 35 && share < 3, "\(keys(world))")
  }

  @Test func `every server knows where a key belongs, without asking another one`() throws {
    let world = try play(Self.system, Self.servers.map { "1s op \($0) find 17" }.joined(separator: "\n"))
    #expect(Set(world.history.compactMap(\.output)).count == 1, "\(world.history)")
    #expect(world.sentKinds == [])
  }

  @Test(arguments: [("set servers 9", "I"), ("nodes A B C D E F spare", "spare")])
  func `a server beyond the default six can join`(_ cluster: String, _ name: String) throws {
    let world = try play(Self.system, "\(cluster)\n1s op A join \(name)")
    #expect(world.history.map(\.status) == [.ok])
    #expect((120...280).contains(number("keys", of: name, in: world)), "about a fifth of the keys")
    #expect(world.column("to", of: "moves").allSatisfy { $0 == .text(name) })
    #expect(world.global("lost") == .int(0))
  }

  @Test(arguments: [("gossip-trio", "tell z"), ("token-bank", "pay z 1")])
  func `other systems also find nodes by their names in the run`(_ system: String, _ request: String) throws {
    let world = try play(system, "nodes x y z\n1ms op x \(request)", until: "1s")
    #expect(world.history.map(\.status) == [.ok], "\(world.story)")
  }

  // MARK: How keys move

  @Test func `until a key has arrived, clients look for it in vain`() throws {
    let script = "set placement mod\n1s op admin join E"
    #expect(count("misses", in: try play(Self.system, script, until: "900ms")) == 0)
    #expect(count("misses", in: try play(Self.system, script, until: "1200ms")) > 600)
    #expect(count("misses", in: try play(Self.system, script, until: "5s")) == 0)
  }

  @Test func `a lost message loses keys only when nobody waits for the confirmation`() throws {
    let script = "1s op admin join E\n1010ms link all loss 30%\n20s heal"
    let careful = try play(Self.system, script, until: "40s")
    #expect(careful.global("lost") == .int(0) && keys(careful)[4] == 196, "\(careful.story)")
    let careless = try play(Self.system, "set confirm off\n" + script, until: "40s")
    #expect(careless.global("lost") != .int(0), "\(careless.story)")
    #expect(careless.violations == ["no key is lost"])
  }

  @Test func `changes on both sides of a partition are joined when it is over`() throws {
    let script = "1s partition A B C admin | D E F\n2s op admin leave B\n2s op D join E\n5s heal"
    let world = try play(Self.system, script, until: "15s")
    #expect(keys(world).map { $0 > 0 } == [true, false, true, true, true, false], "\(world.story)")
  }

  @Test func `the last server stays, and unknown names are refused`() throws {
    let leaves = ["B", "C", "D", "A", "Z"].map { "1s op A leave \($0)" }.joined(separator: "\n")
    let world = try play(Self.system, leaves)
    #expect(world.history.map(\.status) == [.ok, .ok, .ok, .refused, .refused], "\(world.history)")
    #expect(keys(world)[0] == 1_000)
  }

  @Test(.long) func `no fault that it survives loses a key or leaves one where it does not belong`() throws {
    let chaos = Chaos(
      try Catalog.netsplit.entry(named: Self.system), until: Instant(microseconds: 60_000_000))
    for seed in UInt64(0)..<8 {
      let found = RunVerdict(of: chaos.play(try chaos.plan(seed), seed: seed).world, demandsProgress: true)
      let command = "netsplit run \(Self.system) --seed \(seed) --faults \(seed) --until 60s"
      #expect(found.violations.map(\.sentence) == [], "\(command)")
    }
  }
}
