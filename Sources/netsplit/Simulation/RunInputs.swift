import ArgumentParser
import Console
import Engine
import Lessons
import Sessions

/// The options with which `run` and `play` say what happens in a run.
struct RunOptions: ParsableArguments {
  @Option(
    name: .customLong("seed"),
    help: ArgumentHelp("The random seed. (default: the scenario's, or 1)", valueName: "seed"))
  var chosenSeed: UInt64?

  @Option(name: .customLong("set"), parsing: .singleValue, help: "An initial setting: name=value.")
  var settings: [String] = []
  @Option(help: "A file of `time command` lines to run automatically.", completion: .file())
  var script: String?
  @Option(help: "Use the faults that `netsplit chaos` generates from the given seed.") var faults: UInt64?
  @Option(help: "With --faults: the kinds of fault to inject, such as crash,partition.")
  var kinds: String?

  var seed: UInt64 { chosenSeed ?? 1 }

  /// Returns a file's scenario with `--seed` and `--set` applied. It lacks any `deferredMoves`, too.
  func overriding(_ file: ScenarioFile) throws -> Scenario {
    try reject(["--script": script != nil, "--faults": faults != nil], with: "a scenario")
    let original = file.unresolved?.base ?? file.scenario
    var scenario = original
    scenario.seed = chosenSeed ?? original.seed
    for text in settings {
      let commandText = CommandText(roster: scenario.roster, schema: scenario.system.schema)
      scenario = scenario.starting(with: try parseSetting(text, commandText, option: "--set"))
      let skipped = SkippedMoves(among: original.script, from: original.roster, to: scenario.roster)
      if let problem = skipped.sentence(about: "this") {
        throw ExitStatus.usage.error("--set \(quotedForMessage(text)): \(problem) Edit the file instead.")
      }
    }
    try rejectSettingConflict(in: scenario)
    if scenario == original { return file.scenario }
    guard file.deferredMoves.isEmpty else { return scenario.withRequestedTraffic }
    do {
      return try scenario.withRequestedTraffic.adding(file.unresolved?.moves ?? [])
    } catch { throw ExitStatus.usage.error("with these options, line \(error.line) fails: \(error.message)") }
  }

  /// Returns the scenario that a script is the short form of, with a node in place of each role.
  func scenarioFile(
    for moves: Script, of entry: SystemEntry, settings: [Command], defersSlowRoles: Bool = false
  ) throws -> ScenarioFile {
    var file = ScenarioFile(moves, for: entry, seed: seed, settings: settings)
    do {
      try file.add(moves.roleMoves, defersSlowRoles: defersSlowRoles)
    } catch { throw ExitStatus.badInput.error(withLocation: locatedMessage(script ?? "", error)) }
    return file
  }

  /// Rejects the options that don't go together.
  func checkCombination() throws {
    if faults != nil, script != nil {
      throw ExitStatus.usage.error("--faults and --script can't be combined")
    }
    if faults == nil, kinds != nil { throw ExitStatus.usage.error("--kinds requires --faults") }
  }

  /// Reads and parses the file that `--script` names. Without one, the script is empty.
  func loadScript(for entry: SystemEntry, settings: [Command]) throws -> Script {
    guard let script else { return Script() }
    let file = try TypedFile.read(script, waitsForWriter: true)
    let commandText = CommandText(roster: entry.schema.roster(with: settings), schema: entry.schema)
    do {
      return try ScriptText.read(file.lines, commandText: commandText, acceptsRoles: true)
    } catch { throw ExitStatus.badInput.error(withLocation: locatedMessage(script, error)) }
  }

  /// Generates the fault plan for `--faults`, if it's given. It's the same plan that `netsplit chaos` uses
  /// for this seed, with the same default duration if `until` is nil.
  func faultPlan(for entry: SystemEntry, until: String?, settings: [Command]) throws -> (Chaos, FaultPlan)? {
    guard let faults else { return nil }
    try reject(
      ["--set workload": settings.contains { [.workload(isOn: true), .workload(isOn: false)].contains($0) }],
      with: "--faults")
    let chaos = Chaos(
      entry, until: try until.map(parsePlanEnd), settings: settings,
      kinds: try kinds.map { try parseFaultKinds($0) })
    do {
      return (chaos, try chaos.plan(faults))
    } catch { throw ExitStatus.usage.error("--until \(chaos.durationText): \(error)") }
  }
}

/// Parses each `name=value` as the command `set name value`.
func parseSettings(_ settings: [String], for entry: SystemEntry, option: String = "--set") throws -> [Command]
{
  let commandText = CommandText(roster: entry.schema.roster(), schema: entry.schema)
  let commands: [Command] = try settings.map { try parseSetting($0, commandText, option: option) }
  for case .set(let name, let value) in commands {
    for case .set(name, let other) in commands where other != value {
      throw ExitStatus.usage.error("\(option) gives \(name) two values; keep one")
    }
  }
  return commands
}

/// Parses the values of `--set`, and throws if the model can't use them together.
func parseCompatibleSettings(_ settings: [String], for entry: SystemEntry) throws -> [Command] {
  let commands = try parseSettings(settings, for: entry)
  let bare = Scenario(system: entry, roster: entry.schema.roster())
  if !commands.isEmpty { try rejectSettingConflict(in: commands.reduce(bare) { $0.starting(with: $1) }) }
  return commands
}

/// Throws a usage error if the model can't use the scenario's settings together.
func rejectSettingConflict(in scenario: Scenario, option: String = "--set") throws {
  if let conflict = scenario.settingConflict { throw ExitStatus.usage.error("\(option): \(conflict)") }
}

/// Parses the value of `--seeds`, or throws a usage error.
func parseSeeds(_ text: String) throws -> Range<UInt64> {
  do {
    return try Range(seeds: text)
  } catch { throw ExitStatus.usage.error("--seeds: \(error)") }
}

private func parseSetting(_ setting: String, _ commandText: CommandText, option: String) throws -> Command {
  guard let equalsIndex = setting.firstIndex(of: "="), equalsIndex != setting.startIndex else {
    throw ExitStatus.usage.error(
      "\(option) \(quotedForMessage(setting)): expected name=value, such as rule=majority")
  }
  let name = setting[..<equalsIndex]
  let value = setting[setting.index(after: equalsIndex)...]
  do {
    return try commandText.parse("set \(name) \(value)")
  } catch { throw ExitStatus.usage.error("\(option) \(quotedForMessage(setting)): \(error.message)") }
}

/// Parses the value of `--until` as the position at which a run ends.
func parseEnd(_ text: String) throws -> Position {
  do {
    return try Position(parsing: text)
  } catch { throw ExitStatus.usage.error("--until \(quotedForMessage(text)): \(error.message)") }
}

/// Parses the value of `--until` for a fault plan, which has to end at a time rather than at an event.
func parsePlanEnd(_ text: String) throws -> Instant {
  let position = try parseEnd(text)
  guard position.eventCount == nil else {
    throw ExitStatus.usage.error("--until \(quotedForMessage(text)): a fault plan ends at a time such as 60s")
  }
  return position.instant
}

/// Parses the value of `--kinds`, such as `crash,partition`. The result is in declaration order and has no
/// duplicates.
func parseFaultKinds(_ text: String) throws -> [FaultKind] {
  let names = FaultKind.allCases.map(\.rawValue)
  let kinds = try text.split(separator: ",", omittingEmptySubsequences: false).map { name in
    guard let kind = FaultKind(rawValue: String(name)) else {
      throw ExitStatus.usage.error(
        "--kinds \(quotedForMessage(text)): unknown fault kind \(quotedForMessage(name))"
          + "\(didYouMean(String(name), among: names)) (kinds: \(names.joined(separator: ", ")))")
    }
    return kind
  }
  return FaultKind.allCases.filter(kinds.contains)
}
