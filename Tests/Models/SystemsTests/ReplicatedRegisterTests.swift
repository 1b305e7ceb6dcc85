import Engine
import Sampling
import Sessions
import Systems
import Testing

/// Tests `ReplicatedRegister` against the papers it cites. Replicas are 20 ms apart, and each client is 1 ms
/// from its replica: west uses n1, mid uses n2, and east uses n3.
@Suite struct ReplicatedRegisterTests {
  private func world(_ script: String, until end: String = "10s") throws -> any World {
    try play("replicated-register", seed: 20, script, until: end)
  }

  /// Returns an operation's output, `-` if it succeeded without one, or else its status.
  private func result(_ number: Int, of world: any World) throws -> String {
    let operation = try #require(world.history.first { $0.number == number }, "\(world.traceDump)")
    return operation.status == .ok ? operation.output?.description ?? "-" : "\(operation.status)"
  }

  private func latency(_ number: Int, of world: any World) throws -> Duration {
    let operation = world.history[number]
    return try #require(operation.returned) - operation.invoked
  }

  private func violations(_ world: any World) -> [String] {
    RunVerdict(of: world, requiresProgress: false).violations.map(\.guarantee)
  }

  // MARK: Majority mode (Attiya, Bar-Noy, Dolev 1995; Lynch, Shvartsman 1997)

  @Test func `a write queries a majority, then stores the next timestamp on a majority`()
    throws
  {
    let world = try world("1s op west write seat free\n2s op east write seat taken")
    // Two 40 ms round trips between the replicas, plus 2 ms for the client.
    #expect(try latency(0, of: world) == .milliseconds(82) && latency(1, of: world) == .milliseconds(82))
    for node in ["n1", "n2", "n3"] {
      #expect(world.field(node, "values") == .list([.text("seat=taken")]))
      #expect(world.field(node, "stamps") == .list([.list([.int(2), .text("n3")])]))
    }
  }

  @Test
  func `a read returns a majority's newest value even if the local replica is stale`()
    throws
  {
    let script = """
      1s op west write seat free
      2s cut n1>n3
      2s cut n2>n3 kind store
      3s op west write seat taken
      4s op east read seat
      """
    let before = try world(script, until: "3999ms")
    #expect(before.field("n3", "values") == .list([.text("seat=free")]))
    #expect(try result(2, of: world(script)) == "taken")
  }

  /// The second write only reaches n1. West reads from n1, and then east reads from n2 and n3.
  private let inversion = """
    1s op west write seat free
    2s cut n1>n3
    2s cut n1>n2 kind store
    3s op west write seat taken
    5s op west read seat
    7s op east read seat
    """

  @Test
  func `a read writes back before it returns, so no later read returns an older value`()
    throws
  {
    let world = try world(inversion, until: "9s")
    #expect(try result(2, of: world) == "timeout" && result(3, of: world) == "free", "\(world.traceDump)")
    #expect(violations(world) == [])
    let healed = try self.world(inversion + "\n8s heal\n9s op east read seat")
    #expect(try result(4, of: healed) == "taken" && violations(healed) == [])
  }

  @Test func `without write-back, a later read can go back in time, violating only linearizability`()
    throws
  {
    let world = try world("set write_back off\n" + inversion, until: "9s")
    #expect(try result(2, of: world) == "taken" && result(3, of: world) == "free", "\(world.traceDump)")
    #expect(violations(world) == [HistoryGuarantee.linearizable.summary])
  }

  @Test func `a duplicated write is applied once`() throws {
    let script = """
      999ms link west>n1 dup 100%
      1s op west write seat free
      """
    let world = try world(script + "\n2s op east write seat taken")
    #expect(world.field("n1", "stamps") == .list([.list([.int(2), .text("n3")])]), "\(world.traceDump)")
  }

  private let partition = """
    1s op west write seat free
    4s partition n1 n2 west mid | n3 east
    5s op west write seat taken
    6s op east read seat
    7s op east write seat sold
    """

  @Test func `during a partition, only the majority side gets responses`() throws {
    let world = try world(partition, until: "8900ms")
    #expect(try result(1, of: world) == "-")
    #expect(try result(2, of: world) == "timeout" && result(3, of: world) == "timeout")
    #expect(world.global("unanswered") == .int(2) && world.field("n3", "open") == .int(2))
    #expect(violations(world) == [])
  }

  @Test func `a request that timed out can still take effect after the partition heals`() throws {
    let world = try world(partition + "\n9s heal\n10s op west read seat", until: "12s")
    #expect(try result(4, of: world) == "sold" && world.global("unanswered") == .int(0))
    #expect(violations(world) == [])
  }

  // MARK: Local mode (Gilbert, Lynch 2002)

  @Test func `in local mode, a replica responds immediately and may return stale data`() throws {
    let world = try world("set mode local\n" + partition, until: "8s")
    #expect(try (0..<4).map { try result($0, of: world) } == ["-", "-", "free", "-"])
    #expect(try (0..<4).allSatisfy { try latency($0, of: world) == .milliseconds(2) })
    #expect(violations(world).contains(HistoryGuarantee.staleReads.summary))
  }

  @Test func `after a partition heals, the highest timestamp wins and the node ID breaks ties`()
    throws
  {
    let tied = try world("set mode local\n" + partition + "\n9s heal")
    // Each side wrote once during the partition, with timestamps (2, n1) and (2, n3).
    for node in ["n1", "n2", "n3"] { #expect(tied.field(node, "values") == .list([.text("seat=sold")])) }
    let extraWrite = try world("set mode local\n" + partition + "\n5500ms op mid write seat held\n9s heal")
    for node in ["n1", "n2", "n3"] {
      #expect(extraWrite.field(node, "values") == .list([.text("seat=held")]))
    }
    #expect(
      violations(extraWrite).contains(HistoryGuarantee.lostAcked.summary),
      "east's write was acknowledged and came last")
  }

  @Test func `switching to local mode completes the requests that are waiting for a majority`() throws {
    let world = try world(partition + "\n7500ms set mode local", until: "9s")
    #expect(try result(3, of: world) == "-" && world.field("n3", "open") == .int(0), "\(world.traceDump)")
  }

  // MARK: Under random faults

  private func chaos(_ settings: [Command], kinds: [FaultKind]? = nil) throws -> Chaos {
    Chaos(
      try Catalog.netsplit.entry(named: "replicated-register"), until: Instant(microseconds: 60_000_000),
      settings: settings, kinds: kinds)
  }

  @Test(.long)
  func `in local mode, a running replica responds to every request it receives`()
    throws
  {
    let kinds = FaultKind.defaultKinds.filter { $0 != .duplicate }
    let chaos = try chaos([.set(parameter: "mode", to: .text("local"))], kinds: kinds)
    var totalRequests = 0
    for seed in UInt64(0)..<20 {
      let world = chaos.play(try chaos.plan(seed), seed: seed).world
      let events = (0..<world.traceCount).map(world.traceEvent)
      let requests = events.count { $0.kind == .receive && ["read", "write"].contains($0.message?.kind) }
      #expect(events.count { $0.kind == .send && $0.message?.kind == "reply" } == requests, "seed \(seed)")
      totalRequests += requests
    }
    #expect(totalRequests > 500)
  }

  @Test(.long) func `in local mode, only client guarantees are violated, and the replicas converge`() throws {
    let chaos = try chaos([.set(parameter: "mode", to: .text("local"))])
    var guarantees: Set<String> = []
    for seed in UInt64(0)..<30 {
      let world = chaos.play(try chaos.plan(seed), seed: seed).world
      guarantees.formUnion(RunVerdict(of: world, requiresProgress: true).violations.map(\.guarantee))
    }
    #expect(
      guarantees.isSubset(of: chaos.entry.schema.guarantees.historyGuarantees.map(\.summary)), "\(guarantees)"
    )
    #expect(guarantees.contains(HistoryGuarantee.linearizable.summary))
  }

  @Test(.long)
  func `histories are linearizable with write-back, but not without it`()
    throws
  {
    let withWriteBack = try chaos([])
    let withoutWriteBack = try chaos([.set(parameter: "write_back", to: .bool(false))])
    func violatedGuarantees(_ chaos: Chaos) throws -> [String] {
      try (UInt64(0)..<60).flatMap { seed in
        let world = chaos.play(try chaos.plan(seed), seed: seed).world
        let verdict = RunVerdict(of: world, requiresProgress: true)
        #expect(verdict.inconclusiveReasons == [], "seed \(seed)")
        return verdict.violations.map(\.guarantee)
      }
    }
    #expect(try violatedGuarantees(withWriteBack) == [], "netsplit chaos replicated-register --seeds 0...59")
    let guarantees = try Set(violatedGuarantees(withoutWriteBack))
    #expect(guarantees == [HistoryGuarantee.linearizable.summary], "--set write_back=off")
  }
}
