import Engine
import Sampling
import Sessions
import Systems
import Testing
import Wording

/// The rules of the sources that `TwoPhaseCommit` names, one by one. The nodes are 20 ms apart, and clients
/// have 1 ms to theirs: ana asks paris, shop asks lyon, ben asks milan.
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
  private func broken(_ world: any World) -> [String] {
    RunVerdict(of: world, demandsProgress: false).violations.map(\.promise)
  }

  // MARK: The vote (Bernstein, Hadzilacos, Goodman 1987, 7.4)

  @Test func `when both branches vote yes, the transfer is committed, and both carry it out`() throws {
    let world = try world("1s op ana transfer 100")
    #expect(balances(world) == [.int(500), .int(500)], "\(world.story)")
    #expect(logs(world) == Array(repeating: log("t1 committed"), count: 3))
    // Two ways between the nodes, and 2 ms for the client.
    let operation = world.history[0]
    #expect(operation.status == .ok && operation.returned == operation.invoked + .milliseconds(42))
  }

  @Test func `one no is enough to abort`() throws {
    let world = try world("1s op ana transfer 700\n2s op ana return 400\n3s op ana return 1")
    #expect(world.history.map(\.status) == [.refused, .ok, .refused], "\(world.story)")
    #expect(balances(world) == [.int(1_000), .int(0)] && broken(world) == [])
  }

  @Test func `a vote that does not come in time counts as no`() throws {
    let world = try world("1s cut paris>milan\n1s op ana transfer 100\n3s heal")
    let operation = world.history[0]
    #expect(operation.status == .refused, "\(world.story)")
    #expect(operation.returned == operation.invoked + .milliseconds(502))
    #expect(balances(world) == [.int(600), .int(400)])
    #expect(world.field("lyon", "lock") == Value.none && broken(world) == [])
  }

  @Test func `a branch whose account is locked votes no on the next transfer`() throws {
    let world = try world("1s op ana transfer 100\n1010ms op ana return 50")
    #expect(world.history.map(\.status) == [.ok, .refused], "\(world.story)")
    #expect(balances(world) == [.int(500), .int(500)])
  }

  // MARK: Between the vote and the decision

  /// Both branches have voted yes at 1021 ms, and their votes would arrive at 1041 ms.
  private let crash = "1s op ana transfer 100\n1030ms crash paris"

  @Test func `a branch that has voted yes waits, and so do the customers of the locked account`() throws {
    let world = try world(crash + "\n9s op shop balance", until: "9500ms")
    for branch in ["lyon", "milan"] { #expect(world.field(branch, "lock") == .text("t1"), "\(world.story)") }
    #expect(world.field("lyon", "waiting") == .int(1) && world.operation(by: "shop")?.status == .pending)
  }

  @Test func `a restarted coordinator aborts open votes, because it has told nobody to commit`() throws {
    let world = try world(crash + "\n5s restart paris\n6s op shop balance")
    #expect(logs(world) == Array(repeating: log("t1 aborted"), count: 3), "\(world.story)")
    #expect(world.operation(by: "shop")?.output == .int(600) && broken(world) == [])
  }

  @Test func `a decision on the disk of the coordinator outlives its crash`() throws {
    let script = """
      1s cut paris>lyon kind commit
      1s cut paris>milan kind commit
      1s op ana transfer 100
      2s crash paris
      """
    let before = try world(script, until: "4s")
    #expect(before.history[0].status == .ok && before.global("total") == .int(1_000), "\(before.story)")
    #expect(before.field("lyon", "lock") == .text("t1"))
    let after = try world(script + "\n4s heal\n4s restart paris")
    #expect(balances(after) == [.int(500), .int(500)] && broken(after) == [], "\(after.story)")
  }

  @Test func `a branch that crashes after its vote still knows it, and asks for the decision`() throws {
    let world = try world("1s op ana transfer 100\n1030ms crash milan\n3s restart milan")
    #expect(world.history[0].status == .ok, "\(world.story)")
    #expect(balances(world) == [.int(500), .int(500)] && broken(world) == [])
  }

  @Test func `a branch that gives up alone after its vote can lose an acknowledged transfer`() throws {
    let script = "1s cut paris>milan kind commit\n1s op ana transfer 100\n3s heal"
    let mistaken = try world("set wait off\n" + script)
    #expect(balances(mistaken) == [.int(500), .int(400)], "\(mistaken.story)")
    #expect(mistaken.rows(of: "lost_acked")?.count == 1)
    #expect(broken(mistaken).contains("no transfer is committed at one node and aborted at another"))
    let patient = try world(script)
    #expect(balances(patient) == [.int(500), .int(500)], "\(patient.story)")
  }

  @Test func `a copy of a request moves no money`() throws {
    let world = try world("999ms link ana>paris dup 100%\n1s op ana transfer 100")
    #expect(balances(world) == [.int(500), .int(500)], "\(world.story)")
  }

  // MARK: A group decides (Gray, Lamport 2006, 4)

  private func group(_ script: String, until end: String = "10s") throws -> any World {
    try world("set mode replicated\n" + script, until: end)
  }

  @Test func `when a group decides, one crashed coordinator leaves nobody in doubt`() throws {
    let world = try group(crash + "\n2s op shop balance", until: "3s")
    #expect(world.operation(by: "shop")?.output == .int(600), "\(world.story)")
    #expect(["lyon", "milan"].allSatisfy { world.field($0, "lock") == Value.none })
  }

  @Test func `a commit that a majority has accepted is found by the branch that takes over`() throws {
    // Ana has her ok, and both branches miss the decision. lyon still has the proposal.
    let script = """
      1s cut paris>lyon kind commit
      1s cut paris>milan kind commit
      1s op ana transfer 100
      1200ms crash paris
      """
    let world = try group(script, until: "3s")
    #expect(world.history[0].status == .ok && balances(world) == [.int(500), .int(500)], "\(world.story)")
  }

  @Test func `a coordinator that is cut off alone commits nothing`() throws {
    let script = "1s op ana transfer 100\n1030ms partition paris ana | lyon milan\n5s heal"
    let world = try group(script)
    #expect(world.history[0].status != .ok && balances(world) == [.int(600), .int(400)], "\(world.story)")
    #expect(logs(world) == Array(repeating: log("t1 aborted"), count: 3) && broken(world) == [])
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
    let mistaken = try group("set majority off\n" + script)
    #expect(mistaken.rows(of: "lost_acked")?.count == 1, "\(mistaken.story)")
    let right = try group(script)
    #expect(right.history[0].status != .ok && broken(right) == [], "\(right.story)")
  }

  // MARK: A saga (Garcia-Molina, Salem 1987)

  private func saga(_ script: String, until end: String = "10s") throws -> any World {
    try world("set mode saga\n" + script, until: end)
  }

  @Test func `a saga locks nothing, so others see the state in between`() throws {
    let script = "1s cut paris>milan\n1s op ana transfer 100\n1100ms op shop balance\n2s op shop balance"
    let world = try saga(script, until: "3s")
    let seen = world.history.filter { world.roster.name($0.client) == "shop" }.map(\.output)
    #expect(seen == [.int(500), .int(600)], "\(world.story)")
    #expect(world.history[0].status == .refused && world.global("total") == .int(1_000))
  }

  @Test func `when one branch of a saga refuses, the other one undoes its part`() throws {
    let script = "1s op ana transfer 700"
    #expect(try saga(script, until: "1030ms").global("total") == .int(1_700))
    let world = try saga(script)
    #expect(world.history[0].status == .refused && balances(world) == [.int(600), .int(400)])
    #expect(logs(world) == Array(repeating: log("t1 aborted"), count: 3) && broken(world) == [])
  }

  @Test func `a lost order to undo is sent again until the branch has carried it out`() throws {
    let script =
      "1s cut paris>milan kind undo\n1s op ana transfer 700\n2s crash paris\n3s restart paris\n5s heal"
    let right = try saga(script)
    #expect(balances(right) == [.int(600), .int(400)] && broken(right) == [], "\(right.story)")
    let mistaken = try saga("set resend off\n" + script)
    #expect(balances(mistaken) == [.int(600), .int(1_100)], "\(mistaken.story)")
  }

  @Test func `an order to undo that overtakes the order to do it counts all the same`() throws {
    let script = "1s op ana transfer 700\n1010ms hold paris>milan apply#1\n3s release paris>milan apply#1"
    let world = try saga(script)
    #expect(balances(world) == [.int(600), .int(400)], "\(world.story)")
  }

  // MARK: Without a vote

  @Test func `without a vote, a crash between the two steps loses the money`() throws {
    let world = try world("set mode naive\n" + crash + "\n2s restart paris")
    #expect(balances(world) == [.int(500), .int(400)], "\(world.story)")
    #expect(world.global("total") == .int(900))
  }

  @Test func `without a vote, a lost message alone loses nothing, because it is sent again`() throws {
    let world = try world("set mode naive\n1s cut paris>milan\n1s op ana transfer 100\n3s heal")
    #expect(balances(world) == [.int(500), .int(500)], "\(world.story)")
    let back = try self.world("set mode naive\n1s op ana return 500\n2s op ana return 400")
    #expect(back.history.map(\.status) == [.refused, .ok] && balances(back) == [.int(1_000), .int(0)])
  }

  // MARK: Under random faults

  /// The promises that the fault plans of the first seeds break.
  private func brokenByChaos(_ settings: [String: Value]) throws -> Set<String> {
    let entry = try Catalog.netsplit.entry(named: Self.system)
    let commands = settings.sorted { $0.key < $1.key }.map { Command.set(parameter: $0.key, to: $0.value) }
    let chaos = Chaos(entry, until: Instant(microseconds: 60_000_000), settings: commands)
    return try (UInt64(0)..<40).reduce(into: []) { broken, seed in
      let world = chaos.play(try chaos.plan(seed), seed: seed).world
      broken.formUnion(RunVerdict(of: world, demandsProgress: true).violations.map(\.promise))
    }
  }

  @Test(.long, arguments: ["two_phase", "replicated", "saga"])
  func `no fault that it survives divides a transfer for good, and nobody waits for ever`(
    _ mode: String
  ) throws {
    let broken = try brokenByChaos(["mode": .text(mode)])
    #expect(broken == [], "netsplit chaos two-phase-commit --set mode=\(mode) --seeds 0...39")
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
  func `random faults find each mistake`(_ settings: [String: Value], _ promise: String) throws {
    #expect(try brokenByChaos(settings).contains(promise), "\(settings)")
  }
}
