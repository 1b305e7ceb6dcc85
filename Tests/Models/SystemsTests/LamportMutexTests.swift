import Engine
import Sampling
import Sessions
import Systems
import Testing

/// Tests Lamport's mutual exclusion algorithm. Unless a test says otherwise, nodes don't chat and messages
/// take 100 ms.
@Suite struct LamportMutexTests {
  private func world(
    _ script: String, until end: String = "10s", nodes: String = "p q r"
  ) throws -> any World {
    try play("lamport-clocks", seed: 3, "nodes \(nodes)\nset senders 0\n\(script)", until: end)
  }

  private func states(_ world: any World) -> [Value?] { world.nodes.map { $0.inspection?["state"] } }

  private func mutexMessageCount(_ world: any World) -> Int {
    (0..<world.traceCount).count { index in
      let event = world.traceEvent(index)
      guard event.kind == .send, let message = event.message else { return false }
      return message.kind != "chat"
    }
  }

  /// Returns the nodes that entered the critical section, in order.
  private func entries(_ world: any World) -> [String] {
    (0..<world.traceCount).map(world.traceView).filter { $0.text == "enters the critical section" }
      .compactMap { $0.node.map(world.roster.name) }
  }

  @Test(arguments: [("p q r", 6), ("p q r s t", 12)])
  func `each entry takes three messages per peer`(_ nodes: String, _ messages: Int) throws {
    let uncontended = try world("1s op p lock", nodes: nodes)
    #expect(
      mutexMessageCount(uncontended) == messages && uncontended.history.map(\.status) == [.ok],
      "\(uncontended.traceDump)")
    // The cost is the same when every node requests the lock at once.
    let names = nodes.split(separator: " ")
    let contended = try world(names.map { "1s op \($0) lock" }.joined(separator: "\n"), nodes: nodes)
    #expect(mutexMessageCount(contended) == messages * names.count, "\(contended.traceDump)")
    #expect(contended.history.allSatisfy { $0.status == .ok })
  }

  @Test func `a node enters only after a later message from every peer`() throws {
    let script = "link p-r 400ms\n1s op p lock"
    // q's acknowledgment arrives at 1.2 s, and r's at 1.8 s.
    #expect(states(try world(script, until: "1799ms"))[0] == .text("waiting"))
    #expect(states(try world(script, until: "1800ms"))[0] == .text("inside"))
    // Any later message will do. r never gets the request, but it messages p after hearing from q.
    let indirect = try world("link p-r 400ms\ncut p>r\n1s op p lock\n1300ms op q tell r\n1500ms op r tell p")
    #expect(entries(indirect) == ["p"], "\(indirect.traceDump)")
  }

  @Test func `requests are granted in timestamp order, with ties broken by node`() throws {
    let tied = try world("1s op r lock\n1s op q lock\n1s op p lock")
    #expect(entries(tied) == ["p", "q", "r"], "\(tied.traceDump)")
    // r has had more events, so its request has the highest timestamp even though it's first in real time.
    let busyRequester = try world(
      "cut r>p\n900ms op r tell p\n910ms op r tell p\n990ms op r lock\n991ms heal\n1s op q lock\n"
        + "1010ms op p lock"
    )
    #expect(entries(busyRequester) == ["p", "q", "r"], "\(busyRequester.traceDump)")
    #expect(busyRequester.history.filter { $0.kind == "lock" }.map(\.output) == [6, 2, 2].map(Value.int))
    // A request made after hearing of another queues behind it.
    let causallyLater = try world("1s op r lock\n1100ms op p lock")
    #expect(entries(causallyLater) == ["r", "p"], "\(causallyLater.traceDump)")
  }

  @Test func `grants timestamps always increase under contention`() throws {
    let requests = (0..<60).map { "\(1_000 + $0 * 350)ms op \(["p", "q", "r"][$0 * 7 % 3]) lock" }
    let run = try play(
      "lamport-clocks", seed: 9,
      "link all uniform 100ms 600ms reorder 20% dup 10%\nset stay 50ms\n" + requests.joined(separator: "\n"),
      until: "60s")
    let grants = run.history.filter { $0.status == .ok }.sorted {
      ($0.endTraceIndex ?? 0) < ($1.endTraceIndex ?? 0)
    }
    let times = grants.compactMap { operation -> [Int]? in
      guard case .int(let time)? = operation.output else { return nil }
      return [time, operation.client.index]
    }
    #expect(times.count > 25 && run.violations == [])
    for (previous, next) in zip(times, times.dropFirst()) {
      #expect(previous.lexicographicallyPrecedes(next), "\(times)")
    }
  }

  @Test func `a message overtaken by a later one from its sender is ignored`() throws {
    // q's request is held, but a later chat message overtakes it and carries the same request. p must not
    // enter first.
    let script = """
      hold q>p request#1
      900ms op p tell r
      1s op q lock
      1100ms op p lock
      1110ms op q tell p
      5s release q>p request#1
      """
    let early = try world(script, until: "4s")
    #expect(entries(early) == ["q", "p"], "\(early.traceDump)")
    // The stale request arrives after q has left, and must not reenter the queue.
    let late = try world(script, until: "10s")
    #expect(late.nodes.allSatisfy { $0.inspection?["queue"] == .list([]) }, "\(late.traceDump)")
    #expect(late.violations == [] && late.unmetEventualInvariants == [])
  }

  @Test func `nobody enters while a node is down, until it restarts`() throws {
    let script = "1s crash r\n2s op p lock\n3s op q lock\n"
    let stuck = try world(script, until: "60s")
    #expect(states(stuck).prefix(2) == [.text("waiting"), .text("waiting")], "\(stuck.traceDump)")
    #expect(stuck.history.allSatisfy { $0.status == .pending } && stuck.violations == [])
    let recovered = try world(script + "20s restart r", until: "40s")
    #expect(
      entries(recovered) == ["p", "q"] && recovered.unmetEventualInvariants == [], "\(recovered.traceDump)")
  }

  @Test func `a node that crashes holding the lock releases it on restart`() throws {
    let script = "set stay 5s\n1s op p lock\n1100ms op q lock\n2s crash p\n"
    #expect(states(try world(script, until: "30s"))[1] == .text("waiting"))
    let recovered = try world(script + "10s restart p", until: "30s")
    #expect(entries(recovered) == ["p", "q"] && recovered.violations == [], "\(recovered.traceDump)")
  }

  @Test func `entering without hearing from every peer violates mutual exclusion`() throws {
    let buggy = try world("set enter when_first\n1s op q lock\n1s op p lock", until: "1s")
    #expect(buggy.violations.contains("at most one node is in the critical section"), "\(buggy.traceDump)")
    let correct = try world("1s op q lock\n1s op p lock")
    #expect(correct.violations == [] && entries(correct) == ["p", "q"])
  }

  @Test func `a node that loses its clock can jump ahead of an older request`() throws {
    // q requests at time 6 and gets p's ack at 9. p loses its clock and requests at 4, which q ignores as
    // stale.
    let script = """
      set stay 1s
      link q-r 400ms
      1s op q tell r
      1s op q tell r
      1900ms op q lock
      2050ms crash p CRASH
      2050ms restart p
      2060ms op p lock
      """
    let wiped = try world(script.replacing("CRASH", with: "wipe"))
    #expect(wiped.violations.contains("at most one node is in the critical section"), "\(wiped.traceDump)")
    let intact = try world(script.replacing(" CRASH", with: ""))
    #expect(intact.violations == [] && entries(intact) == ["q", "p"], "\(intact.traceDump)")
  }

  @Test(.long) func `the guarantees hold under every fault the system claims to survive`() throws {
    let entry = try Catalog.netsplit.entry(named: "lamport-clocks")
    let chaos = Chaos(entry, until: Instant(microseconds: 60_000_000))
    var faults = 0
    var entryCount = 0
    for seed in UInt64(0)..<30 {
      let run = chaos.play(try chaos.plan(seed), seed: seed)
      let violations = RunVerdict(of: run.world, requiresProgress: true).violations
      let reproduce = "reproduce: netsplit run lamport-clocks --seed \(seed) --faults \(seed) --until 60s"
      #expect(violations.map(\.summary) == [], Comment(rawValue: reproduce))
      faults += run.world.rows(of: "faults")?.count ?? 0
      entryCount += run.world.history.count { $0.kind == "lock" && $0.status == .ok }
    }
    #expect(faults > 500 && entryCount > 300, "\(faults) faults, \(entryCount) entries")
  }

  @Test func `chaos testing finds the classic bug`() throws {
    let entry = try Catalog.netsplit.entry(named: "lamport-clocks")
    let chaos = Chaos(
      entry, until: Instant(microseconds: 60_000_000),
      settings: [.set(parameter: "enter", to: .text("when_first"))])
    let violations = try (UInt64(0)..<5).compactMap { try chaos.failure(of: $0)?.violation.guarantee }
    #expect(violations.contains("at most one node is in the critical section"))
  }
}
