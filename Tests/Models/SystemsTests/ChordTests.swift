import Engine
import Sampling
import Sessions
import Systems
import Testing

/// Tests the behavior documented on `Chord`. The published numbers are in its scenario file.
@Suite struct ChordTests {
  @Test(arguments: [("M8", "both have"), ("N64", "0 to 63"), ("east", "no ID")])
  func `a bad ID is a conflict, but still runs`(_ name: String, _ reason: String) throws {
    let world = try play("chord", "nodes N0 N8 \(name)\n1s op N8 lookup 8", until: "3s")
    #expect(world.settingConflicts(assuming: [:]).map { $0.contains(reason) } == [true])
  }

  @Test(arguments: ["before_key", "up_to_key", "successor"], ["on", "off"])
  func `every variant finds the owner of every key`(_ routing: String, _ lastHop: String) throws {
    let setup = ["nodes N6 N0 N3 N1", "set bits 3", "set routing \(routing)", "set last_hop \(lastHop)"]
    let lookups = (0..<8).map { "100ms op N3 lookup \($0)" }
    let world = try play("chord", (setup + lookups).joined(separator: "\n"), until: "500ms")
    #expect(world.history.map(\.output) == [0, 1, 3, 3, 6, 6, 6, 0].map { .text("N\($0)") })
  }

  @Test(.long)
  func `the guarantees hold under every fault the system claims to survive`() throws {
    let chaos = Chaos(try Catalog.netsplit.entry(named: "chord"))
    for seed: UInt64 in 0..<Sample.count(4, full: 100) {
      #expect(try chaos.failure(of: seed)?.violation == nil, "netsplit chaos chord --seeds \(seed)")
    }
  }
}
