import Engine
import Sampling
import Sessions
import Testing

@testable import Systems

/// Tests `Dynamo` against the paper. Nodes are 10 ms apart; mia uses A, and tom uses D. The key `cart` has
/// the homes A, E and C, followed on the ring by D and B.
@Suite struct DynamoTests {
  private func world(_ script: String, until end: String = "10s") throws -> any World {
    try play("dynamo", seed: 19, script, until: end)
  }

  // MARK: The ring (4.2, 4.3)

  @Test(.long)
  func `when a node leaves the ring, only its own keys move`() {
    let nodes = (0..<10).map(NodeID.init)
    let fullRing = HashRing(nodes: nodes, virtualNodes: 64)
    let smallerRing = HashRing(nodes: Array(nodes.dropLast()), virtualNodes: 64)
    var movedCount = 0
    for key in (0..<2_000).map({ "key \($0)" }) {
      let before = fullRing.nodes(after: key)
      let after = smallerRing.nodes(after: key)
      #expect(before.filter { $0 != nodes[9] } == after)
      if before[0] != after[0] { movedCount += 1 }
    }
    // About a tenth of the keys, within the imbalance that 64 virtual nodes leave.
    #expect((100...320).contains(movedCount), "\(movedCount) of 2000")
  }

  // MARK: Under random faults

  private func violations(_ settings: [(String, Value)], seeds: Range<UInt64>) throws -> Set<String> {
    let chaos = Chaos(
      try Catalog.netsplit.entry(named: "dynamo"), until: Instant(microseconds: 60_000_000),
      settings: settings.map { .set(parameter: $0.0, to: $0.1) })
    return try Set(
      seeds.flatMap { seed in
        let world = chaos.play(try chaos.plan(seed), seed: seed).world
        return RunVerdict(of: world, requiresProgress: true).violations.map(\.guarantee)
      })
  }

  @Test(.long)
  func `under faults, no acknowledged write is lost and a cart's homes converge`() throws {
    #expect(try violations([], seeds: 0..<12) == [], "netsplit chaos dynamo --seeds 0...11")
    // Without handoff or anti-entropy, only the next request can bring a home up to date.
    let strict = try violations([("handoff", .bool(false))], seeds: 0..<6)
    #expect(strict.isSubset(of: ["all replicas of a cart hold the same versions"]), "--set handoff=off")
  }

  @Test func `with handoff, any two connected nodes accept every write, and without it many fail`()
    throws
  {
    func failedWriteCount(_ usesHandoff: Bool) throws -> Int {
      let script = "set handoff \(usesHandoff ? "on" : "off")\n1s partition A B mia | C D E tom\n"
      let writes = (0..<20).map { "\(2 + $0)s op mia add cart\($0) pen" }.joined(separator: "\n")
      return try world(script + writes, until: "30s").history.count { $0.status != .ok }
    }
    #expect(try failedWriteCount(true) == 0)
    #expect(try failedWriteCount(false) > 5)
  }
}
