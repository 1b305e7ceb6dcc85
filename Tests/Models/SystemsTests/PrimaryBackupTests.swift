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

  private func latency(_ number: Int, of world: any World) throws -> Duration {
    try #require(world.history[number].returned, "\(world.traceDump)") - world.history[number].invoked
  }

  private func violations(_ world: any World) -> [String] {
    RunVerdict(of: world, requiresProgress: false).violations.map(\.guarantee)
  }

  @Test func `with sync, a write is acknowledged once both nodes have it`() throws {
    let world = try world("1s op n1 add ana")
    #expect(try latency(0, of: world) == .milliseconds(40))
    #expect(log("n1", world) == "[ana]" && log("n2", world) == "[ana]", "\(world.traceDump)")
  }

  @Test func `with async, a write is acknowledged immediately and replicated later in a batch`() throws {
    let script = "set mode async\n1s op n1 add ana\n1400ms op n1 add ben"
    let before = try world(script, until: "1519ms")
    let after = try world(script, until: "1520ms")
    #expect(try latency(0, of: before) == .zero && before.field("n1", "lag") == .int(2))
    #expect(log("n2", before) == "[]" && log("n2", after) == "[ana ben]", "\(after.traceDump)")
  }

  private let failover =
    "1s op n1 add ana\n1600ms op n1 add ben\n1700ms crash n1\n2700ms op n2 promote\n"

  @Test func `with async, a failover loses the writes that weren't replicated yet`() throws {
    let world = try world("set mode async\n" + failover + "4s restart n1")
    #expect(log("n1", world) == "[ana]" && log("n2", world) == "[ana]", "\(world.traceDump)")
    #expect(world.history.prefix(2).allSatisfy { $0.isAcknowledged })
    #expect(violations(world) == [HistoryGuarantee.lostAcked.summary])
  }

  @Test func `with sync, a failover loses nothing, and the old primary rejoins as the backup`() throws {
    let world = try world(failover + "3s op n2 add cem\n4s restart n1\n5s op n2 add dia")
    #expect(log("n1", world) == "[ana ben cem dia]" && log("n2", world) == "[ana ben cem dia]")
    #expect(world.field("n1", "role") == .text("backup") && violations(world) == [], "\(world.traceDump)")
  }

  @Test func `with sync, writes block while the backup is down`() throws {
    let script = "1s crash n2\n2s op n1 add ana\n5s restart n2"
    let before = try world(script, until: "4999ms")
    #expect(before.field("n1", "open") == .int(1) && before.history[0].status == .pending)
    #expect(try world(script).history[0].isAcknowledged)
  }

  @Test func `a deposed primary that is still running can't acknowledge writes`() throws {
    let world = try world(
      """
      1s op n1 add ana
      2s partition n1 user | n2
      3s op n2 promote
      4s op n1 add ben
      5s op n2 add cem
      7s heal
      """
    )
    #expect(log("n1", world) == "[ana cem]" && log("n2", world) == "[ana cem]", "\(world.traceDump)")
    #expect(world.history[2].status == .refused && violations(world) == [])
  }

  @Test func `a backup that may be missing writes refuses promotion`() throws {
    // n2 has taken over, and n1 never learns that the two are paired again.
    let script = """
      3900ms cut n2>n1 kind check
      4s restart n1
      5s crash n2
      6s op n1 promote
      7s restart n2
      8s heal
      """
    let world = try world(failover + script)
    #expect(world.history[3].status == .refused && violations(world) == [], "\(world.traceDump)")
    #expect(log("n1", world) == "[ana ben]" && world.field("n2", "role") == .text("primary"))
  }

  @Test(arguments: [("sync", []), ("async", ["ben"])])
  func `losing the primary's disk loses only what the backup lacks`(mode: String, lost: [String]) throws {
    let script = "set mode \(mode)\n" + failover.replacing("crash n1", with: "crash n1 wipe")
    for end in ["2s", "5s"] {
      let world = try world(script, until: end)
      #expect(world.column("value", of: "lost_acked") == lost.map(Value.text), "at \(end)")
    }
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
