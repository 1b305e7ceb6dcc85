import Engine
import Sampling
import Sessions
import Systems
import Testing

/// Tests `Paxos` against the rules in the papers it cites. Messages take 50 ms.
@Suite struct PaxosTests {
  private static let system = "paxos"

  private func world(_ script: String, until end: String = "10s") throws -> any World {
    try play(Self.system, seed: 23, script, until: end)
  }

  private func violatedGuarantees(_ world: any World) -> [String] {
    RunVerdict(of: world, requiresProgress: false).violations.map(\.guarantee)
  }

  private func chosenValues(_ world: any World) -> [Value] { world.column("value", of: "decisions") }

  private func acceptedProposals(_ world: any World) -> [Value?] {
    ["a1", "a2", "a3"].map { world.field($0, "accepted") }
  }

  // MARK: The two phases (Paxos Made Simple, 2.2)

  @Test func `an uncontested proposer gets its value chosen in two round trips`() throws {
    let world = try world("1s op p1 propose red")
    let operation = world.history[0]
    #expect(operation.output == .text("red"), "\(world.traceDump)")
    #expect(operation.returned == operation.invoked + .milliseconds(200))
    #expect(acceptedProposals(world) == Array(repeating: .text("1:red"), count: 3))
  }

  @Test func `a value is chosen once a majority accepts it, even if nobody knows`() throws {
    let script = "1s op p1 propose red\n1s cut p1>a3 kind accept\n1160ms crash p1"
    let world = try world(script)
    #expect(
      chosenValues(world) == [.text("red")] && world.field("a3", "accepted") == Value.none,
      "\(world.traceDump)")
    #expect(world.history[0].status == .pending)
  }

  @Test func `a proposer with a higher ballot adopts the chosen value`() throws {
    let world = try world("1s op p1 propose red\n2s op p2 propose blue")
    #expect(world.history.map(\.output) == [.text("red"), .text("red")], "\(world.traceDump)")
    #expect(acceptedProposals(world) == Array(repeating: .text("2:red"), count: 3))
  }

  @Test func `a proposer adopts the accepted value with the highest ballot`() throws {
    // Only a1 accepts red in ballot 1, and only a3 accepts blue in ballot 2. Then p1 learns of both.
    let script = """
      1s cut p1>a2 kind accept
      1s cut p1>a3 kind accept
      1s op p1 propose red
      1140ms crash p1
      2s isolate a1
      2s cut p2>a2 kind accept
      2s op p2 propose blue
      3s crash p2
      3s heal
      4s restart p1
      4s cut p1>a2
      4s op p1 propose green
      """
    let world = try world(script)
    #expect(
      chosenValues(world) == [.text("blue")] && world.history.last?.output == .text("blue"),
      "\(world.traceDump)")
  }

  @Test func `an acceptor rejects ballots lower than the one it promised`() throws {
    // The acceptors promise p2's ballot after promising p1's, but before p1's accept requests arrive.
    let world = try world("1s op p1 propose red\n1050ms op p2 propose blue", until: "1150ms")
    #expect(acceptedProposals(world) == [Value.none, Value.none, Value.none], "\(world.traceDump)")
    let later = try self.world("1s op p1 propose red\n1050ms op p2 propose blue")
    #expect(
      chosenValues(later).allSatisfy { $0 == .text("blue") } && !chosenValues(later).isEmpty,
      "\(later.traceDump)")
    #expect(later.history.map(\.output) == [.text("blue"), .text("blue")])
  }

  @Test func `two proposers never use the same ballot number`() throws {
    let world = try world("1s op p1 propose red\n1050ms op p2 propose blue", until: "1200ms")
    let ballots = ["p1", "p2"].map { world.field($0, "ballot") }
    #expect(ballots == [.int(3), .int(2)], "\(world.traceDump)")
  }

  @Test func `a proposer succeeds with one acceptor down, even after a rejection`() throws {
    // a1 has already promised ballot 2 when p1 starts. a3 is down, so p1 can't do without a1.
    let script = """
      1s cut p2>a2
      1s cut p2>a3
      1s op p2 propose blue
      1100ms crash p2
      2s crash a3
      2s op p1 propose red
      """
    #expect(try world(script).history.last?.output == .text("red"))
  }

  @Test func `a proposer retries lost messages in the same ballot`() throws {
    let world = try world("1s cut p1>a1\n1s cut a2>p1\n1s op p1 propose red\n3s heal")
    #expect(world.history[0].output == .text("red") && world.field("a1", "accepted") == .text("1:red"))
  }

  @Test func `with backoff, a rejected proposer delays its next ballot`() throws {
    let script = "1s op p1 propose red\n1050ms op p2 propose blue"
    let world = try world("set backoff 10s\n" + script, until: "1210ms")
    #expect(world.field("p1", "ballot") == .int(1), "\(world.traceDump)")
    #expect(try self.world("set backoff 1s\n" + script).history.allSatisfy { $0.output == .text("blue") })
  }

  @Test func `an acceptor refuses client requests`() throws {
    #expect(try world("1s op a1 propose red").history[0].status == .refused)
  }

  // MARK: Classic bugs

  @Test func `a value stays chosen after the acceptors lose their disks`() throws {
    let wipes = ["a1", "a2", "a3"].map { "1s crash \($0) wipe\n1s restart \($0)\n" }.joined()
    let world = try world("0s op p1 propose mia\n\(wipes)2s op p2 propose tom")
    #expect(chosenValues(world) == [.text("mia"), .text("tom")])
    #expect(world.violations.contains("at most one value is chosen"))
  }

  @Test func `a proposer that ignores accepted values gets a second value chosen`() throws {
    let world = try world("set adopt off\n1s op p1 propose red\n2s op p2 propose blue")
    #expect(chosenValues(world) == [.text("red"), .text("blue")], "\(world.traceDump)")
    #expect(violatedGuarantees(world).contains("at most one value is chosen"))
  }

  /// a2 promises ballot 2, crashes, and then receives the accept request for ballot 1.
  private let amnesiaScript = """
    1s op p1 propose red
    1s cut a3>p1
    1s cut p1>a3
    1060ms hold p1>a1 accept#1
    1060ms hold p1>a2 accept#1
    1100ms cut a1>p2
    1100ms cut p2>a1
    1200ms op p2 propose blue
    1260ms crash a2
    1270ms restart a2
    1270ms release p1>a1 accept#1
    1270ms release p1>a2 accept#1
    """

  @Test func `an acceptor that forgets its promise in a crash lets a second value be chosen`() throws {
    let world = try world("set persists accepted\n" + amnesiaScript, until: "3s")
    #expect(violatedGuarantees(world).contains("at most one value is chosen"), "\(world.traceDump)")
    let withPersistence = try self.world(amnesiaScript, until: "3s")
    #expect(
      violatedGuarantees(withPersistence) == [] && !chosenValues(withPersistence).isEmpty,
      "\(withPersistence.traceDump)")
    #expect(chosenValues(withPersistence).allSatisfy { $0 == .text("blue") })
  }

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
