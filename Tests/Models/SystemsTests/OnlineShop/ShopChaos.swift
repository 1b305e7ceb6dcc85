import Engine
import Sessions
import Systems

/// Plays a script on the shop for a minute, under the faults that `chaos` plans for the script's nodes.
func playUnderChaos(_ script: String, seed: UInt64) throws -> any World {
  let lines: [String] = ["system shop", "seed \(seed)"] + script.split(separator: "\n").map(String.init)
  var reader = ScenarioReader(systems: .netsplit)
  for (index, text) in lines.enumerated() { try reader.read(text, line: index + 1) }
  let scenario = try reader.finish()
  let end = Instant(microseconds: 60_000_000)
  let plan = try FaultPlan(seed: seed, schema: scenario.system.schema, roster: scenario.roster, until: end)
  let faults = FaultPlanRun(
    plan, of: scenario.system, setup: Setup(seed: seed, roster: scenario.roster),
    settings: [.set(parameter: "rate", to: .int(0))]
  ).commands.filter { if case .fault = $0.content { true } else { false } }
  let disturbed = Scenario(
    system: scenario.system, seed: seed, roster: scenario.roster,
    script: sortedByPosition(scenario.script + faults))
  return WorldDriver(playing: Run(name: "test", scenario: disturbed, branches: Branches(end: Position(end))))
    .world
}
