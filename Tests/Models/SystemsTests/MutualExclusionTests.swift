import Engine
import Sampling
import Sessions
import Systems
import Testing

/// Tests the behavior documented on `MutualExclusion`. The scripted cases are in its scenario file.
@Suite struct MutualExclusionTests {
  private static let system = "mutual-exclusion"

  @Test(arguments: 2...6) func `an entry costs 2(N - 1) messages, however many compete`(_ size: Int) throws {
    for askerCount in [1, size] {
      let requests = (1...askerCount).map { "100ms op p\($0) enter\n" }.joined()
      let world = try play(Self.system, "set processes \(size)\n" + requests)
      let cost = 2 * (size - 1)
      #expect((0..<world.traceCount).count { world.traceKind($0) == .send } == askerCount * cost)
      #expect(world.column("cost", of: "entries") == Array(repeating: .int(cost), count: askerCount))
    }
  }

  @Test(arguments: [("p1 q1", "both have the ID 1"), ("p1 p10000", "out of range"), ("p1 q", "has no ID")])
  func `a bad ID is reported`(_ nodes: String, _ reason: String) throws {
    let entry = try Catalog.netsplit.entry(named: Self.system)
    let roster = Roster(nodes: nodes.split(separator: " ").map(String.init), clients: [])
    let world = entry.makeWorld(Setup(seed: 1, roster: roster))
    #expect(world.settingConflicts(assuming: [:]).contains { $0.contains(reason) })
  }

  @Test(.long)
  func `no mix of chosen timestamps and restarts lets two in`() throws {
    for seed in UInt64(0)..<Sample.count(10, full: 300) {
      var random = Random(seed: seed, stream: "moves")
      var script = "set timeout 200ms\nset hold 200ms\nlink all uniform 1ms 300ms\n"
      for step in 1...60 {
        let node = "p\(1 + random.below(3))"
        let time = "\(step * 100)ms"
        if random.below(5) == 0 { script += "\(time) crash \(node)\n\(time) restart \(node)\n" }
        script += "\(time) op \(node) enter \(1 + random.below(99))\n"
      }
      let world = try play(Self.system, seed: seed, script)
      #expect(world.violations == [] && !world.history.contains { $0.status == .pending }, "seed \(seed)")
    }
  }

  @Test(.long)
  func `the guarantees hold under every fault the system claims to survive`() throws {
    let chaos = Chaos(try Catalog.netsplit.entry(named: Self.system))
    for seed in UInt64(0)..<Sample.count(20, full: 300) {
      #expect(try chaos.failure(of: seed)?.violation == nil, "netsplit chaos \(Self.system) --seeds \(seed)")
    }
  }

  @Test(
    .long,
    arguments: [("silence", Value.text("consent")), ("catch_up", .bool(false))])
  func `chaos lets two in without a safeguard`(_ name: String, _ value: Value) throws {
    let entry = try Catalog.netsplit.entry(named: Self.system)
    let chaos = Chaos(entry, settings: [.set(parameter: name, to: value)])
    #expect(
      try (UInt64(0)..<100).contains { try !chaos.play(chaos.plan($0), seed: $0).world.violations.isEmpty })
  }
}
