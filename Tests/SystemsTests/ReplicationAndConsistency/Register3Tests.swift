import Engine
import Sampling
import Sessions
import Systems
import Testing
import Wording

/// The rules of the papers that `Register3` names, one by one. Replicas are 20 ms apart, clients have 1 ms to
/// theirs: west asks n1, mid n2, east n3.
@Suite struct Register3Tests {
  private func world(_ script: String, until end: String = "10s") throws -> any World {
    try play("register-3", seed: 20, script, until: end)
  }
  private func answer(_ number: Int, of world: any World) throws -> String {
    let operation = try #require(world.history.first { $0.number == number }, "\(world.story)")
    return operation.status == .ok ? operation.output?.description ?? "-" : "\(operation.status)"
  }
  private func latency(_ number: Int, of world: any World) throws -> Duration {
    let operation = world.history[number]
    return try #require(operation.returned) - operation.invoked
  }
  private func broken(_ world: any World) -> [String] {
    RunVerdict(of: world, demandsProgress: false).violations.map(\.promise)
  }

  // MARK: By majority (Attiya, Bar-Noy, Dolev 1995; Lynch, Shvartsman 1997)

  @Test func `a write asks a majority for the largest stamp, stores the next one at a majority, and is ok`()
    throws
  {
    let world = try world("1s op west write seat free\n2s op east write seat taken")
    // Two rounds of 40 ms between the replicas, and 2 ms for the client.
    #expect(try latency(0, of: world) == .milliseconds(82) && latency(1, of: world) == .milliseconds(82))
    for node in ["n1", "n2", "n3"] {
      #expect(world.field(node, "values") == .list([.text("seat=taken")]))
      #expect(world.field(node, "stamps") == .list([.list([.int(2), .text("n3")])]))
    }
  }

  @Test
  func `a read returns the newest value that a majority knows, though its own replica holds an older one`()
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
    #expect(try answer(2, of: world(script)) == "taken")
  }

  /// The write reaches n1 only. West reads it there, and east reads afterwards, from n2 and n3.
  private let inversion = """
    1s op west write seat free
    2s cut n1>n3
    2s cut n1>n2 kind store
    3s op west write seat taken
    5s op west read seat
    7s op east read seat
    """

  @Test
  func `a read stores its value at a majority before it is answered, so no later read returns an older one`()
    throws
  {
    let world = try world(inversion, until: "9s")
    #expect(try answer(2, of: world) == "timeout" && answer(3, of: world) == "free", "\(world.story)")
    #expect(broken(world) == [])
    let mended = try self.world(inversion + "\n8s heal\n9s op east read seat")
    #expect(try answer(4, of: mended) == "taken" && broken(mended) == [])
  }

  @Test func `without that, a later read returns an older value, and only the order of all answers shows it`()
    throws
  {
    let world = try world("set write_back off\n" + inversion, until: "9s")
    #expect(try answer(2, of: world) == "taken" && answer(3, of: world) == "free", "\(world.story)")
    #expect(broken(world) == ["the operations on each key are linearizable"])
  }

  @Test func `a write that comes twice is written once`() throws {
    let script = """
      999ms link west>n1 dup 100%
      1s op west write seat free
      """
    let world = try world(script + "\n2s op east write seat taken")
    #expect(world.field("n1", "stamps") == .list([.list([.int(2), .text("n3")])]), "\(world.story)")
  }

  private let cut = """
    1s op west write seat free
    4s partition n1 n2 west mid | n3 east
    5s op west write seat taken
    6s op east read seat
    7s op east write seat sold
    """

  @Test func `in a partition the side of the majority is served, and the other gets no answer`() throws {
    let world = try world(cut, until: "8900ms")
    #expect(try answer(1, of: world) == "-")
    #expect(try answer(2, of: world) == "timeout" && answer(3, of: world) == "timeout")
    #expect(world.global("unanswered") == .int(2) && world.field("n3", "open") == .int(2))
    #expect(broken(world) == [])
  }

  @Test func `a request without an answer may still be carried out after the repair`() throws {
    let world = try world(cut + "\n9s heal\n10s op west read seat", until: "12s")
    #expect(try answer(4, of: world) == "sold" && world.global("unanswered") == .int(0))
    #expect(broken(world) == [])
  }

  // MARK: Alone (Gilbert, Lynch 2002)

  @Test func `a replica that answers alone does so at once, and may say what is no longer true`() throws {
    let world = try world("set mode local\n" + cut, until: "8s")
    #expect(try (0..<4).map { try answer($0, of: world) } == ["-", "-", "free", "-"])
    #expect(try (0..<4).allSatisfy { try latency($0, of: world) == .milliseconds(2) })
    #expect(broken(world).contains("no read misses a write that was acknowledged before it"))
  }

  @Test func `after the repair the larger stamp stays, and of equal numbers that of the later replica`()
    throws
  {
    let equal = try world("set mode local\n" + cut + "\n9s heal")
    // Each side has written once since the cut: 2 n1 and 2 n3.
    for node in ["n1", "n2", "n3"] { #expect(equal.field(node, "values") == .list([.text("seat=sold")])) }
    let more = try world("set mode local\n" + cut + "\n5500ms op mid write seat held\n9s heal")
    for node in ["n1", "n2", "n3"] { #expect(more.field(node, "values") == .list([.text("seat=held")])) }
    #expect(broken(more).contains("no acknowledged write is lost"), "east was told ok, and wrote last")
  }

  @Test func `requests that wait for a majority are answered when the mode becomes local`() throws {
    let world = try world(cut + "\n7500ms set mode local", until: "9s")
    #expect(try answer(3, of: world) == "-" && world.field("n3", "open") == .int(0), "\(world.story)")
  }

  // MARK: Under random faults

  private func chaos(_ settings: [Command], kinds: [FaultKind]? = nil) throws -> Chaos {
    Chaos(
      try Catalog.netsplit.entry(named: "register-3"), until: Instant(microseconds: 60_000_000),
      settings: settings, kinds: kinds)
  }

  @Test(.long)
  func `alone, every request that reaches a running replica is answered, whatever the network does`()
    throws
  {
    let kinds = FaultKind.usual.filter { $0 != .duplicate }
    let chaos = try chaos([.set(parameter: "mode", to: .text("local"))], kinds: kinds)
    var received = 0
    for seed in UInt64(0)..<20 {
      let world = chaos.play(try chaos.plan(seed), seed: seed).world
      let events = (0..<world.traceCount).map(world.traceEvent)
      let requests = events.count { $0.kind == .receive && ["read", "write"].contains($0.message?.kind) }
      #expect(events.count { $0.kind == .send && $0.message?.kind == "reply" } == requests, "seed \(seed)")
      received += requests
    }
    #expect(received > 500)
  }

  @Test(.long) func `alone, only what clients rely on is broken: the replicas agree again`() throws {
    let chaos = try chaos([.set(parameter: "mode", to: .text("local"))])
    var broken: Set<String> = []
    for seed in UInt64(0)..<30 {
      let world = chaos.play(try chaos.plan(seed), seed: seed).world
      broken.formUnion(RunVerdict(of: world, demandsProgress: true).violations.map(\.promise))
    }
    #expect(broken.isSubset(of: chaos.entry.schema.guarantees.historyGuarantees.map(\.promise)), "\(broken)")
    #expect(broken.contains("the operations on each key are linearizable"))
  }

  @Test(.long)
  func `the histories of a reader without a write-back have no order, and those of one with it have`()
    throws
  {
    let whole = try chaos([])
    let mistaken = try chaos([.set(parameter: "write_back", to: .bool(false))])
    func broken(_ chaos: Chaos) throws -> [String] {
      try (UInt64(0)..<60).flatMap { seed in
        let world = chaos.play(try chaos.plan(seed), seed: seed).world
        let verdict = RunVerdict(of: world, demandsProgress: true)
        #expect(verdict.obstacles == [], "seed \(seed)")
        return verdict.violations.map(\.promise)
      }
    }
    #expect(try broken(whole) == [], "netsplit chaos register-3 --seeds 0...59")
    let found = try Set(broken(mistaken))
    #expect(found == ["the operations on each key are linearizable"], "--set write_back=off")
  }
}
