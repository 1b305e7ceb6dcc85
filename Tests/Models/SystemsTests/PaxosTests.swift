import Engine
import Sampling
import Sessions
import Systems
import Testing

/// Tests `Paxos` against the rules in the papers it cites. Messages take 50 ms.
@Suite struct PaxosTests {
  private static let system = "paxos"

  // MARK: Under random faults

  /// Returns the guarantees that are violated under the fault plans of these seeds.
  private func chaosViolations(
    _ seeds: Range<UInt64>, until seconds: Int64 = 60, kinds: [FaultKind]? = nil, _ settings: [Command] = []
  ) throws -> Set<String> {
    let entry = try Catalog.netsplit.entry(named: Self.system)
    let end = Instant(microseconds: seconds * 1_000_000)
    let chaos = Chaos(entry, until: end, settings: settings, kinds: kinds)
    return try seeds.reduce(into: []) { guarantees, seed in
      let world = chaos.play(try chaos.plan(seed), seed: seed).world
      guarantees.formUnion(RunVerdict(of: world, requiresProgress: true).violations.map(\.guarantee))
    }
  }

  @Test(.long)
  func `under tolerated faults, only one value is chosen and every proposer learns it`() throws {
    #expect(try chaosViolations(0..<40) == [], "netsplit chaos paxos --seeds 0...39")
  }

  @Test(.long) func `random faults expose each classic bug`() throws {
    let withoutAdoption = try chaosViolations(0..<20, [.set(parameter: "adopt", to: .bool(false))])
    #expect(withoutAdoption.contains("at most one value is chosen"), "--set adopt=off")
    let withoutDisk = try chaosViolations(0..<40, [.set(parameter: "persists", to: .text("nothing"))])
    #expect(withoutDisk.contains("at most one value is chosen"), "--set persists=nothing")
    // A forgotten promise matters only until a value is chosen, so use short runs with slow links.
    let settings: [Command] = [
      .set(parameter: "persists", to: .text("accepted")), .set(parameter: "retry", to: .time(.seconds(3))),
    ]
    let withoutPromises = try chaosViolations(
      0..<40, until: 6, kinds: [.crash, .delay, .reorder, .hold], settings)
    #expect(
      withoutPromises.contains("at most one value is chosen"),
      "--set persists=accepted --set retry=3s --kinds crash,delay,reorder,hold --until 6s")
  }
}
