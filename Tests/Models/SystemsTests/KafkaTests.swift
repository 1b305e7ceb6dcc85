import Engine
import Sampling
import Sessions
import Systems
import Testing

/// Tests the behavior described in `Kafka`'s documentation.
///
/// Latency is 10 ms between nodes and 1 ms from the producer to n1. Ana's payments go to partition 0, led by
/// n1, and Ben's go to partition 1, led by n2.
@Suite struct KafkaTests {
  private func world(_ script: String, until end: String = "10s") throws -> any World {
    try play("kafka", script, until: end)
  }

  /// Returns each record, followed by how many times the bank posted it once the consumers have reached it.
  private func records(_ world: any World) -> [String] {
    let times = world.column("times", of: "records")
    let skipped = world.column("skipped", of: "records")
    return world.column("record", of: "records").enumerated().map { index, record in
      times[index] == .int(0) && skipped[index] == .bool(false) ? "\(record)" : "\(record) x\(times[index])"
    }
  }

  private func position(_ marker: String, of partition: Int = 0, in world: any World) -> Value? {
    world.rows(of: "places")?.first { $0[0] == .int(partition) && $0[1] == .text(marker) }?[2]
  }

  private func violatedGuarantees(_ world: any World) -> [String] {
    RunVerdict(of: world, requiresProgress: false).violations.map(\.guarantee)
  }

  @Test(.long, arguments: ["after", "before"])
  func `an old queue at the bank doesn't hide a skipped payment`(_ mode: String) throws {
    let script = """
      set commit \(mode)
      1s op producer send ana 20
      2s crash bank wipe
      2100ms restart bank
      3s freeze bank
      3100ms op producer send ana 30
      """
    let world = try world(script, until: "60s")
    #expect(world.traceCount > 5_000)
    #expect(world.column("skipped", of: "records") == [.bool(true), .bool(false)])
  }

  @Test(.long) func `retries in the bank's queue don't hide a lost post`() throws {
    let script = """
      set commit before
      900ms crash bank
      1s op producer send ana 20
      2s restart bank
      3s set commit after
      3s freeze bank
      3100ms op producer send ana 30
      """
    let world = try world(script, until: "60s")
    #expect(world.column("skipped", of: "records") == [.bool(true), .bool(false)])
  }

  // MARK: Brokers

  private let leaderCrashScript = """
    1100ms op producer send ana 20
    1105ms op producer send ana 30
    1110ms crash n1
    """

  @Test func `a restarted leader truncates the records that the new leader doesn't have`() throws {
    let world = try world("set acks one\n" + leaderCrashScript + "\n4s op n2 send ana 50\n5s restart n1")
    #expect(records(world) == ["ana=20 x1", "ana=50 x1"], "\(world.traceDump)")
    #expect(world.traceDump.contains("truncates partition 0 to offset 1 to match n2's log"))
    #expect(world.violations == [], "all brokers have the same records")
  }

  // MARK: Restarts

  @Test(arguments: ["n1", "n2", "n3"], ["", "wipe", "unsynced"])
  func `a broker that restarts leaves the ISR until it has caught up`(_ broker: String, _ kind: String) throws
  {
    let script = "500ms op producer send ana 20\n1s crash \(broker) \(kind)\n1050ms restart \(broker)"
    #expect(position("\(broker) out", in: try world(script, until: "1065ms")) != nil)
    let later = try world(script, until: "2s")
    #expect(later.unmetEventualInvariants == [], "\(later.traceDump)")
    #expect(records(later) == ["ana=20 x1"] && violatedGuarantees(later) == [])
  }

  @Test func `a delayed ISR change can't bring back a broker that has since lost its disk`() throws {
    let script = """
      100ms crash n3
      2s op producer send ana 20
      3s clog n1>controller for 400ms
      3s restart n3
      3200ms crash n3 wipe
      3200ms cut n3>n1
      3250ms restart n3
      """
    #expect(try self.world(script, until: "3200ms").inFlightMessages.contains { $0.name.kind == "alterISR" })
    let world = try world(script, until: "3500ms")
    #expect(position("n3 out", in: world) == .int(0), "\(world.traceDump)")
  }

  // MARK: Random faults

  @Test(.long, arguments: UInt64(0)..<4)
  func `a key's records stay in order on a lossy network, and the backlog clears`(_ seed: UInt64) throws {
    let script = """
      workload every 150ms
      workload op producer send ana $n
      1s link all loss 15%
      2s crash n1
      4s restart n1
      6s link all loss 0%
      """
    let world = try play("kafka", seed: seed, script, until: "12100ms")
    let sent = world.column("sent", of: "records")
    let inOrder = world.history.map { Value.int($0.number + 1) }.filter(sent.contains)
    #expect(sent.count > 30 && sent == inOrder, "seed \(seed)")
    #expect(world.history.allSatisfy { $0.status != .pending } && violatedGuarantees(world) == [])
  }

  private func chaosViolations(_ settings: [Command]) throws -> Set<String> {
    let entry = try Catalog.netsplit.entry(named: "kafka")
    let chaos = Chaos(entry, until: Instant(microseconds: 60_000_000), settings: settings)
    return try Set(
      (UInt64(0)..<10).flatMap { seed in
        let world = chaos.play(try chaos.plan(seed), seed: seed).world
        return RunVerdict(of: world, requiresProgress: true).violations.map(\.guarantee)
      })
  }

  @Test(.long)
  func `wiping a broker's disk loses records only without broker epochs`() throws {
    let entry = try Catalog.netsplit.entry(named: "kafka")
    #expect(entry.schema.guarantees.survives.contains(.reimage))
    for isOn in [true, false] {
      let chaos = Chaos(
        entry, settings: [.set(parameter: "broker_epochs", to: .bool(isOn))], kinds: [.reimage])
      let isSafe = try (UInt64(0)..<3).allSatisfy { try chaos.failure(of: $0) == nil }
      let setting = "broker_epochs=\(isOn ? "on" : "off")"
      #expect(isSafe == isOn, "netsplit chaos kafka --kinds reimage --set \(setting) --seeds 0...2")
    }
  }

  @Test(.long)
  func `chaos finds violations with acks one and commit after, but not with the defaults`() throws {
    #expect(try chaosViolations([]) == [], "netsplit chaos kafka --seeds 0...9")
    let acksOne = try chaosViolations([.set(parameter: "acks", to: .text("one"))])
    #expect(acksOne.contains(HistoryGuarantee.lostAcked.summary), "--set acks=one")
    let commitAfter = try chaosViolations([.set(parameter: "commit", to: .text("after"))])
    #expect(commitAfter.contains("no payment is posted twice"), "--set commit=after")
  }
}
