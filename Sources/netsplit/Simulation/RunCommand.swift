import ArgumentParser
import HistoryAnalysis
import Checkers
import Console
import Engine
import Sessions

struct RunCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "run", abstract: "Run a system headless and print the results.",
    discussion: "The last line is digest=<16 hex digits>, the same for identical runs on any machine.")
  @Argument(help: "The system's name, as listed by `netsplit systems`.") var system: String
  @Option(help: "The random seed.") var seed: UInt64 = 1
  @Option(
    name: .customLong("set"), parsing: .singleValue, help: "An initial setting: name=value.")
  var settings: [String] = []
  @Option(help: "A file of `time command` lines.") var script: String?
  @Option(help: "Use the fault plan `netsplit chaos` generates for this seed.") var faults: UInt64?
  @Option(help: "With --faults: the kinds of fault to inject, such as crash,partition.")
  var kinds: String?
  @Flag(help: "Also check liveness. The script has to heal all its faults.")
  var progress = false
  @Flag(help: "Require each key's history to be linearizable.") var linearizable = false
  @Option(help: "How long the run lasts, such as 10s.") var until: String?
  @Option(help: "Where to write the full trace, one event per line.") var trace: String?
  @Option(help: "Where to write the client history, as EDN for `netsplit history check`.")
  var history: String?
  @Flag(help: "Print JSON.") var json = false

  func run() throws {
    let entry = try find(system: system)
    let schema = entry.schema
    let set = try settings.map { try readSetting($0, CommandText(roster: schema.roster(), schema: schema)) }
    let text = CommandText(roster: schema.roster(with: set), schema: schema)
    let world: any World
    var unreached: [Timed<Command>] = []
    if let faults {
      world = try play(plan: faults, entry, set)
    } else {
      let playback = try play(entry, text, set)
      world = playback.world
      unreached = playback.remainingScript
    }
    if let trace { try write(Self.lines(ofTrace: world), "--trace", to: trace) }
    if let history { try write(Self.lines(ofHistory: world), "--history", to: history) }
    let verdict = RunVerdict(
      of: world, demandsProgress: progress || faults != nil, demandsOrder: linearizable, within: .usual())
    let report = RunReport(world, verdict, unreached: unreached)
    if json { try printJSON(report) } else { report.print() }
    if !verdict.violations.isEmpty { throw ExitCode(ExitStatus.checkFailed.rawValue) }
    if let stop = world.stopReason { throw ExitStatus.unknown.error(stop.sentence(in: world.roster)) }
    if let obstacle = verdict.orderObstacle {
      throw ExitStatus.unknown.error("--linearizable: inconclusive: \(obstacle)")
    }
    if let obstacle = verdict.obstacles.first {
      throw ExitStatus.badInput.error("--progress: \(obstacle)")
    }
  }

  private func play(
    _ entry: SystemEntry, _ text: CommandText, _ settings: [Command]
  ) throws -> Playback {
    guard kinds == nil else { throw ExitStatus.usage.error("--kinds requires --faults") }
    var script = try script.map { try readScript($0, text) } ?? Script()
    if let until { script.until = try readEnd(until) }
    let scenario = Scenario(
      system: entry, seed: seed, roster: text.roster,
      script: settings.map { Timed(.start, $0) } + script.commands)
    let end = Position(
      script.until?.instant ?? Instant(microseconds: 10_000_000), events: script.until?.events)
    let run = Run(name: "run", scenario: scenario, branches: Branches(end: end))
    return Playback(untilStormOrEndOf: run)
  }

  /// Plays the same run as `netsplit chaos` for this seed.
  private func play(
    plan number: UInt64, _ entry: SystemEntry, _ settings: [Command]
  ) throws -> any World {
    guard script == nil else { throw ExitStatus.usage.error("--faults and --script can't be combined") }
    let (chaos, plan) = try readPlan(number, entry, until: until, kinds: kinds, settings)
    return chaos.play(plan, seed: seed).world
  }

  private static func lines(ofTrace world: any World) -> [String] {
    (0..<world.traceCount).map { world.traceLine($0).text(in: world.roster) }
  }
  private static func lines(ofHistory world: any World) -> [String] {
    HistoryText.lines(of: History(of: world))
  }

  private func write(_ lines: [String], _ option: String, to path: String) throws {
    do {
      try TextFile.write(path, lines.joined(separator: "\n") + "\n")
    } catch { throw ExitStatus.cannotOpen.error("\(option): \(error)") }
  }
}

extension TraceView {
  /// The event as one line: its time, nodes, kind, message and sentence.
  func text(in roster: Roster) -> String {
    let ends = [node, other].compactMap { $0.map(roster.name) }
    let who = ends.isEmpty ? "*" : ends.joined(separator: kind == .receive ? "<" : ">")
    let name = message.map { " \($0.numbered)" + ($0.copy.map { " copy \($0)" } ?? "") } ?? ""
    return "\((time - .zero).text) \(who) \(kind.rawValue)\(name) \(text)"
  }
}
