import Engine
import Sampling
import Sessions
import Systems
import Testing
import Wording

/// The rules of `Kafka`'s header. Nodes are 10 ms apart, and the producer has 1 ms to n1. Ana's payments go
/// to partition 0, which n1 leads, and Ben's to partition 1, which n2 leads.
@Suite struct KafkaTests {
  private let lostWrite = HistoryGuarantee.lostAcked.promise

  private func world(_ script: String, until end: String = "10s") throws -> any World {
    try play("kafka", script, until: end)
  }
  private func records(_ world: any World) -> [String] {
    world.column("record", of: "records").map(\.description)
  }
  private func place(_ mark: String, of partition: Int = 0, in world: any World) -> Value? {
    world.rows(of: "places")?.first { $0[0] == .int(partition) && $0[1] == .text(mark) }?[2]
  }
  private func broken(_ world: any World) -> [String] {
    RunVerdict(of: world, demandsProgress: false).violations.map(\.promise)
  }

  // MARK: Brokers

  @Test func `with acks all, a client is told ok when all in-sync replicas have its record`() throws {
    let world = try world("1100ms op producer send ana 20", until: "2s")
    let operation = try #require(world.operation(by: "producer"))
    let returned = try #require(operation.returned)
    // 1 ms to n1, 10 ms to the followers, 10 ms until they ask for more, and 1 ms back.
    #expect(returned - operation.invoked == .milliseconds(22), "\(world.story)")
    #expect(place("HW", in: world) == .int(1))
  }

  private let early = """
    1100ms op producer send ana 20
    1105ms op producer send ana 30
    1110ms crash n1
    """

  @Test func `with acks one, what only the leader has is lost with it, though the client was told ok`() throws
  {
    let one = try world("set acks one\n" + early)
    #expect(one.history.map(\.status) == [.ok, .ok] && records(one) == ["ana=20 x1"], "\(one.story)")
    #expect(broken(one) == ["no acknowledged write is lost"])
    let all = try world(early)
    #expect(
      all.history.map(\.status) == [.ok, .ok] && records(all) == ["ana=20 x1", "ana=30 x1"], "\(all.story)")
    #expect(broken(all) == [], "the producer has asked again, and n2 has taken the record")
  }

  @Test func `with acks zero, a client is told ok though no leader ever gets its record`() throws {
    let world = try world("set acks zero\n1s cut n1>n2\n1100ms op producer send ben 20", until: "3s")
    #expect(world.history[0].status == .ok && records(world) == [], "\(world.story)")
  }

  @Test func `a record before the high watermark is booked, and none behind it`() throws {
    let script = "set acks one\n1s cut n3>n1\n1100ms op producer send ana 20"
    let early = try world(script, until: "1700ms")
    #expect(place("HW", in: early) == .int(0) && place("offset", in: early) == .int(0))
    // n3 is silent for too long, and leaves the in-sync replicas.
    let late = try world(script, until: "4s")
    #expect(place("HW", in: late) == .int(1) && place("offset", in: late) == .int(1), "\(late.story)")
    #expect(place("n3 out", in: late) == .int(1))
  }

  @Test func `a follower that has caught up is in sync again`() throws {
    let world = try world("1s crash n3\n3s op producer send ana 20\n4s restart n3", until: "6s")
    #expect(place("n3 out", in: world) == nil && records(world) == ["ana=20 x1"], "\(world.story)")
  }

  @Test func `with acks all, a record is refused when fewer than min_insync replicas are in sync`() throws {
    let script = "1s crash n2\n1s crash n3\n4s op producer send ana 20"
    #expect(try world(script).history[0].status == .refused)
    #expect(try world("set min_insync 1\n" + script).history[0].status == .ok)
  }

  @Test func `a leader that comes back gives up the records that the new leader does not have`() throws {
    let world = try world("set acks one\n" + early + "\n4s op n2 send ana 50\n5s restart n1")
    #expect(records(world) == ["ana=20 x1", "ana=50 x1"], "\(world.story)")
    #expect(world.story.contains("truncates partition 0 to offset 1 to match n2's log"))
    #expect(world.violations == [], "all brokers have the same records")
  }

  private let away = """
    1s crash n3
    3s op producer send ana 20
    4s crash n1
    4s crash n2
    4s restart n3
    """

  @Test func `nobody leads while no in-sync replica runs, and nothing is lost`() throws {
    let world = try world(away)
    #expect(world.field("n3", "leads") == .list([]) && records(world) == ["ana=20 x1"], "\(world.story)")
    #expect(broken(world) == [])
    #expect(try self.world(away + "\n7s restart n2").field("n2", "leads") == .list([.int(0), .int(1)]))
  }

  @Test func `in an unclean election a broker leads that lacks records, and they are lost`() throws {
    let world = try world("set unclean on\n" + away)
    #expect(
      world.field("n3", "leads") == .list([.int(0), .int(1)]) && records(world) == [], "\(world.story)")
    #expect(broken(world) == ["no acknowledged write is lost"])
  }

  // MARK: Restarts

  @Test(arguments: ["n1", "n2", "n3"], ["", "wipe", "unsynced"])
  func `a broker that restarts leaves the ISR until it has caught up`(_ broker: String, _ kind: String) throws
  {
    let script = "500ms op producer send ana 20\n1s crash \(broker) \(kind)\n1050ms restart \(broker)"
    #expect(place("\(broker) out", in: try world(script, until: "1065ms")) != nil)
    let later = try world(script, until: "2s")
    #expect(later.unmetEventualInvariants == [], "\(later.story)")
    #expect(records(later) == ["ana=20 x1"] && broken(later) == [])
  }

  @Test func `without broker epochs, a leader that restarts with an empty disk loses records`() throws {
    let script = "500ms op producer send ana 20\n1s crash n1 wipe\n1050ms restart n1"
    #expect(broken(try world("set broker_epochs off\n" + script, until: "3s")).contains(lostWrite))
  }

  @Test func `when the last in-sync replica loses its disk, the one that left before it leads`() throws {
    let script = """
      100ms crash n3
      2s op producer send ana 20
      2500ms crash n2
      4s crash n1 wipe
      4100ms restart n1
      4200ms restart n3
      """
    let waiting = try self.world(script, until: "5s")
    #expect(["n1", "n3"].allSatisfy { waiting.field($0, "leads") == .list([]) }, "\(waiting.story)")
    let world = try world(script + "\n5s restart n2", until: "7s")
    #expect(records(world) == ["ana=20 x1"] && broken(world) == [], "\(world.story)")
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
    #expect(try self.world(script, until: "3200ms").flights.contains { $0.name.kind == "alterISR" })
    let world = try world(script, until: "3500ms")
    #expect(place("n3 out", in: world) == .int(0), "\(world.story)")
  }

  // MARK: Consumers

  /// With 50 ms between the nodes, the bank books the payment 201 ms after it was sent, and consumer1 hears
  /// of that 50 ms later.
  private func crash(_ settings: String) throws -> any World {
    try world(
      settings + "\nlink all 50ms\n1100ms op producer send ana 20\n1330ms crash consumer1\n"
        + "4s op producer send ana 30",
      until: "8s")
  }

  @Test func `an offset that is committed after the booking has a payment booked twice`() throws {
    let world = try crash("set commit after")
    #expect(records(world) == ["ana=20 x2", "ana=30 x1"], "\(world.story)")
    #expect(broken(world) == ["no payment is posted twice"])
  }

  @Test func `an offset that is committed before the booking leaves a payment out`() throws {
    let world = try crash("set commit before")
    #expect(records(world) == ["ana=20 x0", "ana=30 x1"], "\(world.story)")
  }

  @Test func `with the offset in the bank's book, each payment is booked once`() throws {
    let world = try crash("set commit together")
    #expect(records(world) == ["ana=20 x1", "ana=30 x1"], "\(world.story)")
    #expect(world.field("bank", "posted") == .list([.text("ana=20"), .text("ana=30")]))
  }

  @Test func `a bank that knows the payments refuses the second one`() throws {
    #expect(try records(crash("set commit after\nset idempotency on")) == ["ana=20 x1", "ana=30 x1"])
  }

  @Test func `a consumer takes over the partitions of a silent one, and gives them back`() throws {
    let script = "1s crash consumer1\n5s restart consumer1"
    #expect(try world(script, until: "4s").field("consumer2", "reads") == .list([.int(0), .int(1)]))
    #expect(try world(script, until: "7s").field("consumer2", "reads") == .list([.int(1)]))
  }

  // MARK: Under random faults

  private func found(_ settings: [Command]) throws -> Set<String> {
    let entry = try Catalog.netsplit.entry(named: "kafka")
    let chaos = Chaos(entry, until: Instant(microseconds: 60_000_000), settings: settings)
    return try Set(
      (UInt64(0)..<10).flatMap { seed in
        let world = chaos.play(try chaos.plan(seed), seed: seed).world
        return RunVerdict(of: world, demandsProgress: true).violations.map(\.promise)
      })
  }

  @Test(.long) func `chaos wipes a broker's disk, which loses records only without broker epochs`() throws {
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
  func `random faults find the early ok and the late offset, and break nothing without them`() throws {
    #expect(try found([]) == [], "netsplit chaos kafka --seeds 0...9")
    let one = try found([.set(parameter: "acks", to: .text("one"))])
    #expect(one.contains("no acknowledged write is lost"), "--set acks=one")
    let after = try found([.set(parameter: "commit", to: .text("after"))])
    #expect(after.contains("no payment is posted twice"), "--set commit=after")
  }
}
