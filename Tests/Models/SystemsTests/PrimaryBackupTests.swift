import Engine
import Sampling
import Sessions
import Systems
import Testing

/// Tests the behavior documented on `PrimaryBackup`. n1, n2 and the user are all 20 ms apart.
@Suite struct PrimaryBackupTests {
  private func world(_ script: String, until end: String = "10s") throws -> any World {
    try play("primary-backup", seed: 17, script, until: end)
  }

  private func log(_ node: String, _ world: any World) -> String {
    world.field(node, "log")?.description ?? "-"
  }

  private func violations(_ world: any World) -> [String] {
    RunVerdict(of: world, requiresProgress: false).violations.map(\.guarantee)
  }

  private let failover =
    "1s op n1 add ana\n1600ms op n1 add ben\n1700ms crash n1\n2700ms op n2 promote\n"

  @Test func `with async, a failover loses the writes that weren't replicated yet`() throws {
    let world = try world("set mode async\n" + failover + "4s restart n1")
    #expect(log("n1", world) == "[ana]" && log("n2", world) == "[ana]", "\(world.traceDump)")
    #expect(world.history.prefix(2).allSatisfy { $0.isAcknowledged })
    #expect(violations(world) == [HistoryGuarantee.lostAcked.summary])
  }

  @Test func `with sync, writes block while the backup is down`() throws {
    let script = "1s crash n2\n2s op n1 add ana\n5s restart n2"
    let before = try world(script, until: "4999ms")
    #expect(before.field("n1", "open") == .int(1) && before.history[0].status == .pending)
    #expect(try world(script).history[0].isAcknowledged)
  }

  // MARK: Under random faults

  private func violations(mode: String) throws -> Set<String> {
    let chaos = Chaos(
      try Catalog.netsplit.entry(named: "primary-backup"), until: Instant(microseconds: 60_000_000),
      settings: [.set(parameter: "mode", to: .text(mode))])
    return try (UInt64(0)..<40).reduce(into: []) { guarantees, seed in
      let world = chaos.play(try chaos.plan(seed), seed: seed).world
      guarantees.formUnion(RunVerdict(of: world, requiresProgress: true).violations.map(\.guarantee))
    }
  }

  @Test(.long)
  func `with sync, the guarantees hold under random faults and promotions`() throws {
    #expect(try violations(mode: "sync") == [], "netsplit chaos primary-backup --seeds 0...39")
  }

  @Test(.long) func `with async, chaos finds lost acknowledged writes`() throws {
    let guarantees = try violations(mode: "async")
    #expect(guarantees.contains(HistoryGuarantee.lostAcked.summary), "--set mode=async: \(guarantees)")
  }
}
