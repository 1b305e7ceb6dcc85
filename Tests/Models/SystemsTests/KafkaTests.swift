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
  private let lostWriteGuarantee = HistoryGuarantee.lostAcked.summary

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

  // MARK: Brokers

  @Test func `with acks all, a write is acknowledged once the whole ISR has it`() throws {
    let world = try world("1100ms op producer send ana 20", until: "2s")
    let operation = try #require(world.operation(by: "producer"))
    let returnTime = try #require(operation.returned)
    // 1 ms to n1, 10 ms to the followers, 10 ms for their next fetch to arrive, and 1 ms back.
    #expect(returnTime - operation.invoked == .milliseconds(22), "\(world.traceDump)")
    #expect(position("HW", in: world) == .int(1))
  }

  private let leaderCrashScript = """
    1100ms op producer send ana 20
    1105ms op producer send ana 30
    1110ms crash n1
    """

  @Test func `with acks one, an acknowledged record that only the leader has is lost with it`() throws {
    let acksOne = try world("set acks one\n" + leaderCrashScript)
    #expect(
      acksOne.history.map(\.status) == [.ok, .ok] && records(acksOne) == ["ana=20 x1"], "\(acksOne.traceDump)"
    )
    #expect(violatedGuarantees(acksOne) == [HistoryGuarantee.lostAcked.summary])
    let acksAll = try world(leaderCrashScript)
    #expect(
      acksAll.history.map(\.status) == [.ok, .ok] && records(acksAll) == ["ana=20 x1", "ana=30 x1"],
      "\(acksAll.traceDump)")
    #expect(violatedGuarantees(acksAll) == [], "the producer retried, and n2 accepted the record")
  }

  @Test func `with acks zero, a record is acknowledged even if it never reaches the leader`() throws {
    let world = try world("set acks zero\n1s cut n1>n2\n1100ms op producer send ben 20", until: "3s")
    #expect(world.history[0].status == .ok && records(world) == [], "\(world.traceDump)")
  }

  @Test func `consumers see only the records below the high watermark`() throws {
    let script = "set acks one\n1s cut n3>n1\n1100ms op producer send ana 20"
    let early = try world(script, until: "1700ms")
    #expect(position("HW", in: early) == .int(0) && position("offset", in: early) == .int(0))
    // By now, n3 has timed out and left the ISR.
    let late = try world(script, until: "4s")
    #expect(
      position("HW", in: late) == .int(1) && position("offset", in: late) == .int(1), "\(late.traceDump)")
    #expect(position("n3 out", in: late) == .int(1))
  }

  @Test func `a follower rejoins the ISR once it has caught up`() throws {
    let world = try world("1s crash n3\n3s op producer send ana 20\n4s restart n3", until: "6s")
    #expect(position("n3 out", in: world) == nil && records(world) == ["ana=20 x1"], "\(world.traceDump)")
  }

  @Test func `with acks all, a write is rejected when the ISR is smaller than min_insync`() throws {
    let script = "1s crash n2\n1s crash n3\n4s op producer send ana 20"
    #expect(try world(script).history[0].status == .refused)
    #expect(try world("set min_insync 1\n" + script).history[0].status == .ok)
  }

  @Test func `a restarted leader truncates the records that the new leader doesn't have`() throws {
    let world = try world("set acks one\n" + leaderCrashScript + "\n4s op n2 send ana 50\n5s restart n1")
    #expect(records(world) == ["ana=20 x1", "ana=50 x1"], "\(world.traceDump)")
    #expect(world.traceDump.contains("truncates partition 0 to offset 1 to match n2's log"))
    #expect(world.violations == [], "all brokers have the same records")
  }

  private let isrOutageScript = """
    1s crash n3
    3s op producer send ana 20
    4s crash n1
    4s crash n2
    4s restart n3
    """

  @Test func `a partition stays leaderless and loses nothing while its whole ISR is down`() throws {
    let world = try world(isrOutageScript)
    #expect(world.field("n3", "leads") == .list([]) && records(world) == ["ana=20 x1"], "\(world.traceDump)")
    #expect(violatedGuarantees(world) == [])
    #expect(
      try self.world(isrOutageScript + "\n7s restart n2").field("n2", "leads") == .list([.int(0), .int(1)]))
  }

  @Test func `an unclean election loses the records that the new leader is missing`() throws {
    let world = try world("set unclean on\n" + isrOutageScript)
    #expect(
      world.field("n3", "leads") == .list([.int(0), .int(1)]) && records(world) == [], "\(world.traceDump)")
    #expect(violatedGuarantees(world) == [HistoryGuarantee.lostAcked.summary])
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

  @Test func `without broker epochs, a leader that restarts with an empty disk loses records`() throws {
    let script = "500ms op producer send ana 20\n1s crash n1 wipe\n1050ms restart n1"
    #expect(
      violatedGuarantees(try world("set broker_epochs off\n" + script, until: "3s")).contains(
        lostWriteGuarantee))
  }

  @Test func `when the last ISR member loses its disk, the previous member becomes leader`() throws {
    let script = """
      100ms crash n3
      2s op producer send ana 20
      2500ms crash n2
      4s crash n1 wipe
      4100ms restart n1
      4200ms restart n3
      """
    let leaderless = try self.world(script, until: "5s")
    #expect(
      ["n1", "n3"].allSatisfy { leaderless.field($0, "leads") == .list([]) }, "\(leaderless.traceDump)")
    let world = try world(script + "\n5s restart n2", until: "7s")
    #expect(records(world) == ["ana=20 x1"] && violatedGuarantees(world) == [], "\(world.traceDump)")
    #expect(world.unmetEventualInvariants == [])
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

  // MARK: Consumers

  /// Crashes consumer1 while it's processing a payment. With 50 ms links, the bank posts the payment 201 ms
  /// after it's sent, and the confirmation would reach consumer1 50 ms later.
  private func crashingConsumer(_ settings: String) throws -> any World {
    try world(
      settings + "\nlink all 50ms\n1100ms op producer send ana 20\n1330ms crash consumer1\n"
        + "4s op producer send ana 30",
      until: "8s")
  }

  @Test func `committing the offset after posting duplicates a payment`() throws {
    let world = try crashingConsumer("set commit after")
    #expect(records(world) == ["ana=20 x2", "ana=30 x1"], "\(world.traceDump)")
    #expect(violatedGuarantees(world) == ["no payment is posted twice"])
  }

  @Test func `committing the offset before posting skips a payment`() throws {
    let world = try crashingConsumer("set commit before")
    #expect(records(world) == ["ana=20 x0", "ana=30 x1"], "\(world.traceDump)")
  }

  @Test func `storing the offset with the payment posts each payment exactly once`() throws {
    let world = try crashingConsumer("set commit together")
    #expect(records(world) == ["ana=20 x1", "ana=30 x1"], "\(world.traceDump)")
    #expect(world.field("bank", "posted") == .list([.text("ana=20"), .text("ana=30")]))
  }

  @Test func `idempotency keys let the bank reject a duplicate payment`() throws {
    #expect(
      try records(crashingConsumer("set commit after\nset idempotency on")) == ["ana=20 x1", "ana=30 x1"])
  }

  @Test func `a crashed consumer's partitions are reassigned until it restarts`() throws {
    let script = "1s crash consumer1\n5s restart consumer1"
    #expect(try world(script, until: "4s").field("consumer2", "reads") == .list([.int(0), .int(1)]))
    #expect(try world(script, until: "7s").field("consumer2", "reads") == .list([.int(1)]))
  }

  // MARK: Random faults

  private func chaosViolations(_ settings: [Command]) throws -> Set<String> {
    let entry = try Catalog.netsplit.entry(named: "kafka")
    let chaos = Chaos(entry, until: Instant(microseconds: 60_000_000), settings: settings)
    return try Set(
      (UInt64(0)..<10).flatMap { seed in
        let world = chaos.play(try chaos.plan(seed), seed: seed).world
        return RunVerdict(of: world, requiresProgress: true).violations.map(\.guarantee)
      })
  }

  @Test(.long) func `wiping a broker's disk loses records only without broker epochs`() throws {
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
