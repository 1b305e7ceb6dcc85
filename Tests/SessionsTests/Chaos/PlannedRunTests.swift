import Checkers
import Engine
import Sampling
import Systems
import Testing
import Wording

@testable import Sessions

/// A chaos of a system of the catalog, 60 s long.
func chaos(_ system: String, _ settings: [Command] = [], kinds: [FaultKind]? = nil) throws -> Chaos {
  Chaos(
    try Catalog.netsplit.entry(named: system), until: Instant.zero + .seconds(60), settings: settings,
    kinds: kinds)
}
let majority = Command.set(parameter: "rule", to: .text("majority"))

@Suite struct PlannedRunTests {
  @Test(.long) func theSameSeedGivesTheSamePlanAndTheSameRun() throws {
    let chaos = try chaos("heartbeat-failover", [majority])
    for seed in 0..<UInt64(10) {
      let plan = try chaos.plan(seed)
      #expect(try plan == chaos.plan(seed))
      #expect(try plan != chaos.plan(seed + 1))
      let one = chaos.play(plan, seed: seed)
      let two = chaos.play(plan, seed: seed)
      #expect(one.world.digest == two.world.digest && one.commands == two.commands)
    }
  }

  @Test(.long) func byDefaultOnlyThatHappensWhatTheSystemSurvives() throws {
    let chaos = try chaos("replicated-kv")
    for seed in 0..<UInt64(100) {
      #expect(try !chaos.plan(seed).kinds.contains(.wipe))
      #expect(try chaos.plan(seed).kinds.allSatisfy(chaos.entry.schema.guarantees.survives.contains))
    }
  }

  @Test(.long, arguments: Catalog.netsplit.names)
  func afterThePlanEverythingIsHealedAndStaysSo(_ system: String) throws {
    let chaos = try chaos(system, kinds: FaultKind.allCases)
    // Plans hardly depend on the system, so each system gets seeds of its own.
    let first = UInt64(try #require(Catalog.netsplit.names.firstIndex(of: system))) * 8
    for seed in first..<first + (isSweep ? 8 : 2) {
      let plan = try chaos.plan(seed)
      let run = chaos.play(plan, seed: seed)
      #expect(run.world.unhealed == [], "seed \(seed)")
      #expect(RunVerdict(of: run.world, demandsProgress: true).obstacles == [], "seed \(seed)")
      let faults = run.commands.filter { if case .fault = $0.content { true } else { false } }
      #expect(faults.allSatisfy { $0.position.instant <= plan.phases.healed })
    }
  }

  @Test(.long) func aScriptOfTheCommandsGivesTheSameRun() throws {
    let chaos = try chaos("heartbeat-failover", [majority], kinds: FaultKind.allCases)
    for seed in 0..<UInt64(20) {
      let planned = chaos.play(try chaos.plan(seed), seed: seed)
      let script = Script(commands: planned.commands, until: Position(chaos.end))
      let world = Playback(playing: chaos.run(script, seed: seed)).world
      #expect(world.history == planned.world.history, "seed \(seed)")
      #expect(world.nodes.map(\.inspection) == planned.world.nodes.map(\.inspection), "seed \(seed)")
      #expect(world.eventCount == planned.world.eventCount, "seed \(seed)")
    }
  }

  @Test func clientsAskWithFewKeysAndEveryWriteHasItsOwnValue() throws {
    let chaos = try chaos("replicated-kv")
    let plan = try chaos.plan(3)
    var values: [String] = []
    var keys: Set<String> = []
    var late: Set<NodeID> = []
    for step in plan.steps {
      guard case .command(.call(let id, let words)) = step.content else { continue }
      keys.insert(words[1].text)
      if words.count == 3 { values.append(words[2].text) }
      if step.position.instant >= plan.phases.settled { late.insert(id) }
      #expect(step.position.instant <= plan.phases.last)
    }
    #expect(keys == ["greeting", "k"] && values.count > 10 && Set(values).count == values.count)
    #expect(late == Set(chaos.roster.ids), "in the end everybody is asked")
  }

  @Test func aPlanNeedsTimeForItsPhases() throws {
    let entry = try Catalog.netsplit.entry(named: "replicated-kv")
    #expect(throws: PlanTooShort(system: "replicated-kv", least: .seconds(18))) {
      try Chaos(entry, until: Instant.zero + .milliseconds(17_999)).plan(1)
    }
    let plan = try Chaos(entry, until: Instant.zero + .seconds(18)).plan(1)
    #expect(
      plan.phases.healed == Instant.zero + .seconds(1) && plan.phases.settled == Instant.zero + .seconds(16))
  }

  @Test func `a heavy run is left as soon as nobody waits for it`() throws {
    var chaos = try chaos("heartbeat-failover")
    chaos = Chaos(chaos.entry, until: Instant.zero + .seconds(3_600))
    let plan = try chaos.plan(0)
    let run = chaos.play(plan, seed: 0, within: Bounds { true })
    #expect(run.isCut && run.world.eventCount < 50_000, "\(run.world.eventCount) events")
    #expect(try chaos.failure(of: 0, within: Bounds { true }) == nil)
  }
}
