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

  // MARK: Replicated mode (Gray, Lamport 2006, 4)

  private func replicatedWorld(_ script: String, until end: String = "10s") throws -> any World {
    try world("set mode replicated\n" + script, until: end)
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
    #expect(world.history[0].status == .aborted && world.global("total") == .int(1_000))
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
  func `under tolerated faults, transfers end up atomic and nobody blocks forever`(_ mode: String) throws {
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
