import Engine
import Sampling
import Sessions
import Systems
import Testing

/// Tests `TwoPhaseCommit` against the rules in the sources it cites.
///
/// Messages between nodes take 20 ms. Each client is 1 ms from its node: ana uses paris, shop uses lyon, and
/// ben uses milan.
@Suite struct TwoPhaseCommitTests {
  private static let system = "two-phase-commit"

  private func world(_ script: String, until end: String = "10s") throws -> any World {
    try play(Self.system, seed: 25, script, until: end)
  }

  private func balances(_ world: any World) -> [Value?] {
    ["lyon", "milan"].map { world.field($0, "money") }
  }

  private func logs(_ world: any World) -> [Value?] {
    ["paris", "lyon", "milan"].map { world.field($0, "log") }
  }

  private func log(_ entries: String...) -> Value { .list(entries.map(Value.text)) }

  private func violatedGuarantees(_ world: any World) -> [String] {
    RunVerdict(of: world, requiresProgress: false).violations.map(\.guarantee)
  }

  // MARK: The vote (Bernstein, Hadzilacos, Goodman 1987, 7.4)

  @Test func `a transfer commits on both branches when both vote yes`() throws {
    let world = try world("1s op ana transfer 100")
    #expect(balances(world) == [.int(500), .int(500)], "\(world.traceDump)")
    #expect(logs(world) == Array(repeating: log("t1 committed"), count: 3))
    // One round trip between the nodes, plus 2 ms for the client's.
    let operation = world.history[0]
    #expect(operation.status == .ok && operation.returned == operation.invoked + .milliseconds(42))
  }

  @Test func `a single no vote aborts the transfer`() throws {
    let world = try world("1s op ana transfer 700\n2s op ana return 400\n3s op ana return 1")
    #expect(world.history.map(\.status) == [.refused, .ok, .refused], "\(world.traceDump)")
    #expect(balances(world) == [.int(1_000), .int(0)] && violatedGuarantees(world) == [])
  }

  @Test func `a vote that times out counts as no`() throws {
    let world = try world("1s cut paris>milan\n1s op ana transfer 100\n3s heal")
    let operation = world.history[0]
    #expect(operation.status == .refused, "\(world.traceDump)")
    #expect(operation.returned == operation.invoked + .milliseconds(502))
    #expect(balances(world) == [.int(600), .int(400)])
    #expect(world.field("lyon", "lock") == Value.none && violatedGuarantees(world) == [])
  }

  @Test func `a branch whose account is locked votes no on the next transfer`() throws {
    let world = try world("1s op ana transfer 100\n1010ms op ana return 50")
    #expect(world.history.map(\.status) == [.ok, .refused], "\(world.traceDump)")
    #expect(balances(world) == [.int(500), .int(500)])
  }

  // MARK: Between the vote and the decision

  /// paris crashes after both branches vote yes at 1021 ms, but before their votes arrive at 1041 ms.
  private let coordinatorCrash = "1s op ana transfer 100\n1030ms crash paris"

  @Test func `a prepared branch blocks, and so do reads of its locked account`() throws {
    let world = try world(coordinatorCrash + "\n9s op shop balance", until: "9500ms")
    for branch in ["lyon", "milan"] {
      #expect(world.field(branch, "lock") == .text("t1"), "\(world.traceDump)")
    }
    #expect(world.field("lyon", "waiting") == .int(1) && world.operation(by: "shop")?.status == .pending)
  }

  @Test func `a restarted coordinator aborts undecided transfers`() throws {
    let world = try world(coordinatorCrash + "\n5s restart paris\n6s op shop balance")
    #expect(logs(world) == Array(repeating: log("t1 aborted"), count: 3), "\(world.traceDump)")
    #expect(world.operation(by: "shop")?.output == .int(600) && violatedGuarantees(world) == [])
  }

  @Test func `a logged decision survives a coordinator crash`() throws {
    let script = """
      1s cut paris>lyon kind commit
      1s cut paris>milan kind commit
      1s op ana transfer 100
      2s crash paris
      """
    let before = try world(script, until: "4s")
    #expect(before.history[0].status == .ok && before.global("total") == .int(1_000), "\(before.traceDump)")
    #expect(before.field("lyon", "lock") == .text("t1"))
    let after = try world(script + "\n4s heal\n4s restart paris")
    #expect(
      balances(after) == [.int(500), .int(500)] && violatedGuarantees(after) == [], "\(after.traceDump)")
  }

  @Test func `a branch that crashes after voting recovers its vote and asks for the decision`() throws {
    let world = try world("1s op ana transfer 100\n1030ms crash milan\n3s restart milan")
    #expect(world.history[0].status == .ok, "\(world.traceDump)")
    #expect(balances(world) == [.int(500), .int(500)] && violatedGuarantees(world) == [])
  }

  @Test func `a prepared branch that aborts on its own can lose an acknowledged transfer`() throws {
    let script = "1s cut paris>milan kind commit\n1s op ana transfer 100\n3s heal"
    let buggyRun = try world("set wait off\n" + script)
    #expect(balances(buggyRun) == [.int(500), .int(400)], "\(buggyRun.traceDump)")
    #expect(buggyRun.rows(of: "lost_acked")?.count == 1)
    #expect(
      violatedGuarantees(buggyRun).contains("no transfer is committed at one node and aborted at another"))
    let correctRun = try world(script)
    #expect(balances(correctRun) == [.int(500), .int(500)], "\(correctRun.traceDump)")
  }

  @Test func `a duplicate request doesn't move money twice`() throws {
    let world = try world("999ms link ana>paris dup 100%\n1s op ana transfer 100")
    #expect(balances(world) == [.int(500), .int(500)], "\(world.traceDump)")
  }

  // MARK: Replicated mode (Gray, Lamport 2006, 4)

  private func replicatedWorld(_ script: String, until end: String = "10s") throws -> any World {
    try world("set mode replicated\n" + script, until: end)
  }

  @Test func `in replicated mode, a coordinator crash doesn't block the branches`() throws {
    let world = try replicatedWorld(coordinatorCrash + "\n2s op shop balance", until: "3s")
    #expect(world.operation(by: "shop")?.output == .int(600), "\(world.traceDump)")
    #expect(["lyon", "milan"].allSatisfy { world.field($0, "lock") == Value.none })
  }

  @Test func `a branch that takes over recovers a commit that a majority accepted`() throws {
    // Ana's transfer is acknowledged, but both branches miss the decision. lyon still has the proposal.
    let script = """
      1s cut paris>lyon kind commit
      1s cut paris>milan kind commit
      1s op ana transfer 100
      1200ms crash paris
      """
    let world = try replicatedWorld(script, until: "3s")
    #expect(
      world.history[0].status == .ok && balances(world) == [.int(500), .int(500)], "\(world.traceDump)")
  }

  @Test func `an isolated coordinator can't commit`() throws {
    let script = "1s op ana transfer 100\n1030ms partition paris ana | lyon milan\n5s heal"
    let world = try replicatedWorld(script)
    #expect(
      world.history[0].status != .ok && balances(world) == [.int(600), .int(400)], "\(world.traceDump)")
    #expect(logs(world) == Array(repeating: log("t1 aborted"), count: 3) && violatedGuarantees(world) == [])
  }

  @Test func `a member that decides without a majority can lose an acknowledged transfer`() throws {
    let script = """
      1s cut paris>lyon kind commit
      1s cut paris>milan kind commit
      1s cut paris>lyon kind accept
      1s cut paris>milan kind accept
      1s op ana transfer 100
      1200ms crash paris
      4s heal
      4s restart paris
      """
    let buggyRun = try replicatedWorld("set majority off\n" + script)
    #expect(buggyRun.rows(of: "lost_acked")?.count == 1, "\(buggyRun.traceDump)")
    let correctRun = try replicatedWorld(script)
    #expect(
      correctRun.history[0].status != .ok && violatedGuarantees(correctRun) == [], "\(correctRun.traceDump)")
  }

  // MARK: A saga (Garcia-Molina, Salem 1987)

  private func sagaWorld(_ script: String, until end: String = "10s") throws -> any World {
    try world("set mode saga\n" + script, until: end)
  }

  @Test func `a saga takes no locks, so clients can see intermediate state`() throws {
    let script = "1s cut paris>milan\n1s op ana transfer 100\n1100ms op shop balance\n2s op shop balance"
    let world = try sagaWorld(script, until: "3s")
    let observedBalances = world.history.filter { world.roster.name($0.client) == "shop" }.map(\.output)
    #expect(observedBalances == [.int(500), .int(600)], "\(world.traceDump)")
    #expect(world.history[0].status == .refused && world.global("total") == .int(1_000))
  }

  @Test func `when one branch of a saga refuses, the other compensates`() throws {
    let script = "1s op ana transfer 700"
    #expect(try sagaWorld(script, until: "1030ms").global("total") == .int(1_700))
    let world = try sagaWorld(script)
    #expect(world.history[0].status == .refused && balances(world) == [.int(600), .int(400)])
    #expect(logs(world) == Array(repeating: log("t1 aborted"), count: 3) && violatedGuarantees(world) == [])
  }

  @Test func `a lost compensation request is resent until it succeeds`() throws {
    let script =
      "1s cut paris>milan kind undo\n1s op ana transfer 700\n2s crash paris\n3s restart paris\n5s heal"
    let correctRun = try sagaWorld(script)
    #expect(
      balances(correctRun) == [.int(600), .int(400)] && violatedGuarantees(correctRun) == [],
      "\(correctRun.traceDump)")
    let buggyRun = try sagaWorld("set resend off\n" + script)
    #expect(balances(buggyRun) == [.int(600), .int(1_100)], "\(buggyRun.traceDump)")
  }

  @Test func `a compensation that overtakes its transfer still cancels it`() throws {
    let script = "1s op ana transfer 700\n1010ms hold paris>milan apply#1\n3s release paris>milan apply#1"
    let world = try sagaWorld(script)
    #expect(balances(world) == [.int(600), .int(400)], "\(world.traceDump)")
  }

  // MARK: Naive mode

  @Test func `in naive mode, a crash between the two steps loses the money`() throws {
    let world = try world("set mode naive\n" + coordinatorCrash + "\n2s restart paris")
    #expect(balances(world) == [.int(500), .int(400)], "\(world.traceDump)")
    #expect(world.global("total") == .int(900))
  }

  @Test func `in naive mode, a lost message is resent and no money is lost`() throws {
    let world = try world("set mode naive\n1s cut paris>milan\n1s op ana transfer 100\n3s heal")
    #expect(balances(world) == [.int(500), .int(500)], "\(world.traceDump)")
    let reverseTransfer = try self.world("set mode naive\n1s op ana return 500\n2s op ana return 400")
    #expect(
      reverseTransfer.history.map(\.status) == [.refused, .ok]
        && balances(reverseTransfer) == [.int(1_000), .int(0)])
  }

  // MARK: Under random faults

  /// Returns the guarantees that are violated under the fault plans of the first 40 seeds.
  private func chaosViolations(_ settings: [String: Value]) throws -> Set<String> {
    let entry = try Catalog.netsplit.entry(named: Self.system)
    let commands = settings.sorted { $0.key < $1.key }.map { Command.set(parameter: $0.key, to: $0.value) }
    let chaos = Chaos(entry, until: Instant(microseconds: 60_000_000), settings: commands)
    return try (UInt64(0)..<40).reduce(into: []) { guarantees, seed in
      let world = chaos.play(try chaos.plan(seed), seed: seed).world
      guarantees.formUnion(RunVerdict(of: world, requiresProgress: true).violations.map(\.guarantee))
    }
  }

  @Test(.long, arguments: ["two_phase", "replicated", "saga"])
  func `under tolerated faults, transfers end up atomic and nobody blocks forever`(
    _ mode: String
  ) throws {
    let guarantees = try chaosViolations(["mode": .text(mode)])
    #expect(guarantees == [], "netsplit chaos two-phase-commit --set mode=\(mode) --seeds 0...39")
  }

  @Test(
    .long,
    arguments: [
      (["wait": .bool(false)], "no transfer is committed at one node and aborted at another"),
      (
        ["mode": .text("replicated"), "majority": .bool(false)],
        "no transfer is committed at one node and aborted at another"
      ),
      (["mode": .text("saga"), "resend": .bool(false)], "no money is missing"),
      (["mode": .text("naive")], "no money is missing"),
    ] as [([String: Value], String)])
  func `random faults expose each classic bug`(_ settings: [String: Value], _ guarantee: String) throws {
    #expect(try chaosViolations(settings).contains(guarantee), "\(settings)")
  }
}
