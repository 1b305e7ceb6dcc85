import App
import ArgumentParser
import Console
import Engine
import Lessons
import ManyRuns
import Platform
import Sessions

/// `netsplit hunt`, which looks for the fewest faults that break a system.
struct HuntCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "hunt", abstract: "Look for the fewest faults that break a system.",
    discussion: """
      It starts from the system as `netsplit play` opens it, and aims faults at whatever its requests depend \
      on. It tries the faults that the system claims to tolerate, and if those break nothing, the others.

      Exits with status 1 if the first set of faults breaks a guarantee, 0 if no break was found, and 2 if \
      there was nothing to check. See `netsplit help hunting`.
      """)

  @Argument(help: "The system's name, as listed by `netsplit systems`.", completion: .system)
  var system: String
  @Option(name: .customLong("set"), parsing: .singleValue, help: "An initial setting: name=value.")
  var settings: [String] = []
  @Option(help: "The only faults to use, such as wipe,partition. `netsplit chaos --help` lists them.")
  var kinds: String?
  @Option(help: "How many simulated events to spend on the search.") var budget: Int = Hunt.defaultBudget
  @Option(help: "Write the break to a scenario file.", completion: .file()) var save: String?
  @Flag(help: "Replace the file if it exists.") var force: Bool = false
  @Flag(help: "Print the result as JSON, and nothing else.") var json: Bool = false
  @Option(help: "How many runs go at a time. Default: one for each core. The result doesn't depend on it.")
  var jobs: Int?

  func validate() throws {
    try require(jobs, of: "--jobs", in: 1...1_024)
    try require(budget, of: "--budget", in: 1_000...1_000_000_000)
  }

  func run() throws {
    let entry = try find(system: system, for: "hunt")
    let scenario = Scenario(playground: entry, seed: 1)
      .startingFreePlay(with: try parseCompatibleSettings(settings, for: entry))
    try rejectSettingConflict(in: scenario)
    var hunt = Hunt(scenario, kinds: try kinds.map { try parseFaultKinds($0) }, budget: budget)
    let file = try save.map { try OutputFile.forEditing(at: $0, force: force, inputs: []) }
    let signal = StopSignal()
    var progress = ProgressLine()
    while !hunt.isFinished, signal.received == nil {
      progress.update { _ in "\(hunt.label(ofRow: hunt.rowIndex)): \(hunt.rows[hunt.rowIndex].runCount) runs"
      }
      hunt.advance(jobs: jobs) { signal.received == nil }
    }
    progress.clear()
    signal.exitIfReceived()
    if json {
      try printJSON(HuntJSON(hunt))
    } else {
      printLine(hunt.report(width: HelpPage.width).joined(separator: "\n"))
    }
    if let found = hunt.found {
      try offer(found, savingTo: file)
    } else if let file {
      printError("netsplit: there's no break, so \(printablePath(file.path)) wasn't written")
    }
    if hunt.obstacle != nil { throw ExitCode(ExitStatus.unknown.rawValue) }
    if hunt.rows[0].found != nil { throw ExitCode(ExitStatus.checkFailed.rawValue) }
  }

  /// Saves the break if it's asked to, and says how to watch it.
  private func offer(_ found: Break, savingTo file: OutputFile?) throws {
    let isSaved = try file?.writeOrFail(ScenarioFile(found).lines.joined(separator: "\n") + "\n") ?? false
    guard !json else { return }
    if let file, isSaved {
      printLine("\nTo watch it: netsplit play \(shellQuoted(printablePath(file.path)))")
    } else if file == nil {
      printLine("\nTo watch it, add --save FILE, and then run: netsplit play FILE")
    }
    guard let safeguard = found.safeguard else { return }
    let options = safeguard.settings.map {
      "--set " + shellQuoted($0.replacing(" ", with: "=", maxReplacements: 1))
    }
    printLine("To hunt with that safeguard, add: \(options.joined(separator: " "))")
  }
}

/// The output of `--json`. Its own fields are those of the first row, as the exit status is.
private struct HuntJSON: Encodable {
  struct Row: Encodable {
    let kinds: [String]
    let found: Bool
    let faults: Int?
    let runs: Int
    let events: Int
    let guarantee: String?
    let scenario: [String]?

    init(_ row: Hunt.Row?) {
      kinds = row?.kinds.map(\.rawValue) ?? []
      found = row?.found != nil
      faults = row?.found?.faultCount
      runs = row?.runCount ?? 0
      events = row?.eventCount ?? 0
      guarantee = row?.found?.violation.guarantee
      scenario = row?.found.map { ScenarioFile($0).lines }
    }
  }

  private enum CodingKeys: CodingKey { case system, beyond, reason }

  private let hunt: Hunt

  init(_ hunt: Hunt) { self.hunt = hunt }

  func encode(to encoder: any Encoder) throws {
    try Row(hunt.rows.first).encode(to: encoder)
    var container = encoder.container(keyedBy: CodingKeys.self)
    try container.encode(hunt.scenario.system.name, forKey: .system)
    try container.encodeIfPresent(hunt.rows.dropFirst().first.map(Row.init), forKey: .beyond)
    try container.encodeIfPresent(hunt.obstacle?.explanation, forKey: .reason)
  }
}
