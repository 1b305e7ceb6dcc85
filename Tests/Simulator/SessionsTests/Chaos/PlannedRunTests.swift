import Checkers
import Engine
import Sampling
import Systems
import Testing

@testable import Sessions

/// Returns a 60-second chaos test of a built-in system.
func chaos(_ system: String, _ settings: [Command] = [], kinds: [FaultKind]? = nil) throws -> Chaos {
  Chaos(
    try Catalog.netsplit.entry(named: system), until: Instant.zero + .seconds(60), settings: settings,
    kinds: kinds)
}
let majorityRule = Command.set(parameter: "rule", to: .text("majority"))

@Suite struct PlannedRunTests {
  @Test(.long)
  func `the same seed produces the same plan and the same run`() throws {
    let chaos = try chaos("heartbeat-failover", [majorityRule])
    for seed in 0..<UInt64(10) {
      let plan = try chaos.plan(seed)
      #expect(try plan == chaos.plan(seed))
      #expect(try plan != chaos.plan(seed + 1))
      let firstRun = chaos.play(plan, seed: seed)
      let secondRun = chaos.play(plan, seed: seed)
      #expect(firstRun.world.digest == secondRun.world.digest && firstRun.commands == secondRun.commands)
    }
  }

  @Test(.long)
  func `by default, a plan only includes faults that the system claims to survive`() throws {
    let chaos = try chaos("replicated-kv")
    for seed in 0..<UInt64(100) {
      #expect(try !chaos.plan(seed).kinds.contains(.wipe))
      #expect(try chaos.plan(seed).kinds.allSatisfy(chaos.entry.schema.guarantees.survives.contains))
    }
  }

  @Test(.long, arguments: Sample.of(Catalog.netsplit.names, examples: Sample.systems))
  func `every fault has healed by the end of the fault phase`(_ system: String) throws {
    let chaos = try chaos(system, kinds: FaultKind.allCases)
    // Plans barely depend on the system, so use different seeds for each one to cover more ground.
    let firstSeed = UInt64(try #require(Catalog.netsplit.names.firstIndex(of: system))) * 8
    for seed in firstSeed..<firstSeed + Sample.count(2, full: 8) {
      let plan = try chaos.plan(seed)
      let run = chaos.play(plan, seed: seed)
      #expect(run.world.unhealedFaults == [], "seed \(seed)")
      #expect(RunVerdict(of: run.world, requiresProgress: true).inconclusiveReasons == [], "seed \(seed)")
      let faults = run.commands.filter { if case .fault = $0.content { true } else { false } }
      #expect(faults.allSatisfy { $0.position.instant <= plan.phases.healedAt })
    }
  }

  @Test(.long)
  func `running the recorded commands as a script reproduces the run`() throws {
    let chaos = try chaos("heartbeat-failover", [majorityRule], kinds: FaultKind.allCases)
    for seed in 0..<UInt64(20) {
      let plannedRun = chaos.play(try chaos.plan(seed), seed: seed)
      let script = Script(commands: plannedRun.commands, until: Position(chaos.end))
      let world = WorldDriver(playing: chaos.run(script, seed: seed)).world
      #expect(world.history == plannedRun.world.history, "seed \(seed)")
      #expect(world.nodes.map(\.inspection) == plannedRun.world.nodes.map(\.inspection), "seed \(seed)")
      #expect(world.eventCount == plannedRun.world.eventCount, "seed \(seed)")
    }
  }

  @Test func `the workload uses a few keys and a unique value for each write`() throws {
    let chaos = try chaos("replicated-kv")
    let plan = try chaos.plan(3)
    var values: [String] = []
    var keys: Set<String> = []
    var callersAfterRecovery: Set<NodeID> = []
    for step in plan.steps {
      guard case .command(.call(let id, let words)) = step.content else { continue }
      keys.insert(words[1].text)
      if words.count == 3 { values.append(words[2].text) }
      if step.position.instant >= plan.phases.recoveredAt { callersAfterRecovery.insert(id) }
      #expect(step.position.instant <= plan.phases.lastOperationAt)
    }
    #expect(keys == ["greeting", "k"] && values.count > 10 && Set(values).count == values.count)
    #expect(
      callersAfterRecovery == Set(chaos.roster.ids), "every node and client makes a request after recovery")
  }

  @Test func `a plan requires enough time for all its phases`() throws {
    let entry = try Catalog.netsplit.entry(named: "replicated-kv")
    #expect(throws: PlanTooShort(system: "replicated-kv", minDuration: .seconds(18))) {
      try Chaos(entry, until: Instant.zero + .milliseconds(17_999)).plan(1)
    }
    let plan = try Chaos(entry, until: Instant.zero + .seconds(18)).plan(1)
    #expect(
      plan.phases.healedAt == Instant.zero + .seconds(1)
        && plan.phases.recoveredAt == Instant.zero + .seconds(16))
  }

  @Test func `a long run stops promptly when it's canceled`() throws {
    var chaos = try chaos("heartbeat-failover")
    chaos = Chaos(chaos.entry, until: Instant.zero + .seconds(3_600))
    let plan = try chaos.plan(0)
    let run = chaos.play(plan, seed: 0, within: Bounds { true })
    #expect(run.didTimeOut && run.world.eventCount < 50_000, "\(run.world.eventCount) events")
    #expect(try chaos.failure(of: 0, within: Bounds { true }) == nil)
  }
}
