import Platform
import App
import ArgumentParser
import Console
import Engine
import ModelChecking
import Sessions
import Systems
import TextLayout

/// `netsplit model-check`, which tries every schedule of a small cluster.
struct ModelCheckCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "model-check", abstract: "Try every schedule of a small cluster, within bounds.",
    discussion: """
      A step is a request, a message arriving, a timer firing, a crash or a restart. Time is ignored, so any \
      of them can come next. No message has to arrive, which covers every loss and partition. The search \
      checks the system's invariants, and linearizability if the system guarantees it, but not liveness.

      Exits with status 0 if no run within the bounds violates a guarantee. If one does, the shortest is \
      saved as a recording, and the status is 1. The status is 2 if memory runs out first, or if the \
      bounds are too short for any run to finish all of the requests. A bigger cluster needs more steps.
      """)

  @Argument(help: "The system's name. Only a few can be model-checked.", completion: .searchable)
  var system: String
  @Option(help: "The number of nodes.") var nodes: Int?
  @Option(name: .customLong("set"), parsing: .singleValue, help: "A setting: name=value.")
  var settings: [String] = []
  @Option(
    name: .customLong("request"), parsing: .singleValue,
    help: "A node and its request, such as 'p1 propose mia'. Repeat it for more. Default: the system's own.")
  var requests: [String] = []
  @Option(help: "The most steps in a run. The default depends on the system.") var steps: Int?
  @Option(help: "The most timers that fire in a run. The default depends on the system.") var timers: Int?
  @Option(help: "The most crashes in a run.") var crashes = 1
  @Option(help: "The most crashes that also erase a disk.") var wipes = 0
  @Option(help: "The most duplicated messages in a run.") var duplicates = 0
  @Option(help: "The most memory for states, in megabytes.") var memory = 1_024
  @Option(
    help: "Where to save a counterexample. Default: SYSTEM-counterexample.netsplit.", completion: .file())
  var output: String?
  @Flag(help: "Replace the output file even if no test or model check wrote it.") var force = false

  private static let maxRequests = 16

  func validate() throws {
    try require(steps, of: "--steps", in: 1...1_000)
    try require(timers, of: "--timers", in: 0...1_000)
    try require(crashes, of: "--crashes", in: 0...1_000)
    try require(wipes, of: "--wipes", in: 0...1_000)
    try require(duplicates, of: "--duplicates", in: 0...1_000)
    try require(memory, of: "--memory", in: 1...Search.maxMegabytes)
    if requests.count > Self.maxRequests {
      throw ValidationError("--request can be given at most \(Self.maxRequests) times.")
    }
  }

  func run() throws {
    let problem = try problem()
    let file = try output.map(recordingFile)
    describe(problem)
    let signal = StopSignal()
    var progress = ProgressLine()
    var search = Search(problem)
    let outcome = search.run(megabytes: memory) { stateCount, depth in
      progress.update { _ in "step \(depth + 1) of \(problem.steps): \(groupedText(stateCount)) states" }
      return signal.received == nil
    }
    progress.clear()
    let states = "\(groupedText(search.stateCount)) \(inflected("state", for: search.stateCount))"
    let coverage = "after \(states). Only runs of up to \(counted(search.depth, "step")) were all checked."
    switch outcome {
    case .holds(let isExhausted):
      printLine("No violation within these bounds: checked all \(states).")
      printLine(isExhausted ? "More steps would reach no new state." : "Longer runs weren't checked.")
    case .violated(let counterexample):
      try report(counterexample, after: states, to: file)
    case .tooShort(.unfinishedRequests):
      printLine(
        "Inconclusive: no violation in \(states), but no run was long enough to finish every request.")
      throw ExitStatus.unknown.error("raise --steps from \(problem.steps), or use fewer nodes or requests")
    case .tooShort(.unreachedNode(let name)):
      printLine("Inconclusive: no violation in \(states), but no run was long enough to reach \(name).")
      throw ExitStatus.unknown.error(
        "raise --steps from \(problem.steps), or --timers from \(problem.timers)")
    case .outOfMemory:
      printLine("Inconclusive: out of memory \(coverage)")
      throw ExitStatus.unknown.error("lower the bounds, or raise --memory from \(memory)")
    case .interrupted:
      printLine("Inconclusive: interrupted \(coverage)")
      signal.exitIfReceived()
    }
  }

  private func problem() throws -> SearchProblem {
    let entry = try find(system: system, for: "model-check")
    guard let counts = entry.searchDefaults?.nodeCounts else {
      throw ExitStatus.usage.error(
        "\(entry.name) can't be model-checked; try \(alternatives(Catalog.netsplit.searchableNames))")
    }
    let commands = try parseSettings(settings, for: entry)
    let setsSize = commands.contains { entry.schema.resized(entry.schema.roster(), by: $0) != nil }
    if setsSize, nodes != nil {
      throw ExitStatus.usage.error("--nodes and --set both give the number of nodes; use only one")
    }
    let nodeCount = nodes ?? entry.schema.roster(with: commands).nodes.count
    guard var problem = SearchProblem(entry, nodeCount: nodeCount) else {
      let range = counts.count == 1 ? "" : " to \(counts.upperBound)"
      let option = setsSize ? "--set" : "--nodes"
      throw ExitStatus.usage.error(
        "\(option): \(entry.name) can be searched with \(counts.lowerBound)\(range) nodes"
      )
    }
    problem.settings = commands
    for case .set(let name, _) in problem.settings
    where !entry.schema.parameters.contains(where: { $0.name == name }) {
      throw ExitStatus.usage.error("--set \(name): the search accepts only the system's own settings")
    }
    if !commands.isEmpty { try rejectSettingConflict(in: problem.scenario) }
    if !requests.isEmpty { problem.requests = try requests.map { try request($0, in: problem) } }
    problem.steps = steps ?? problem.steps
    problem.timers = timers ?? problem.timers
    problem.crashes = crashes
    problem.wipes = wipes
    problem.duplicates = duplicates
    return problem
  }

  private func request(_ text: String, in problem: SearchProblem) throws -> Command {
    let option = "--request \(quotedForMessage(text))"
    let command: Command
    do {
      command = try CommandText(roster: problem.roster, schema: problem.entry.schema).parse("op \(text)")
    } catch { throw ExitStatus.usage.error("\(option): \(error.message)") }
    var world = problem.entry.makeWorld(Setup(seed: 1, roster: problem.roster))
    do {
      try world.apply(command, by: .script)
    } catch { throw ExitStatus.usage.error("\(option): \(error.message(in: problem.roster))") }
    return command
  }

  private func recordingFile(_ path: String) throws -> OutputFile {
    try OutputKind.recording.file(at: path, force: force, inputs: [])
  }

  /// Prints exactly what the search covers.
  private func describe(_ problem: SearchProblem) {
    let commandText = CommandText(roster: problem.roster)
    let bounds = [
      counted(problem.steps, "step"), counted(problem.timers, "timer firing"),
      counted(problem.crashes, "crash"), counted(problem.wipes, "wipe"),
      counted(problem.duplicates, "duplicate"),
    ]
    let rows: KeyValuePairs<String, [String]> = [
      "system": ["\(problem.entry.name) on \(listed(problem.roster.nodes))"],
      "with": (problem.settings + problem.requests).map { commandText.print($0) },
      "at most": [listed(bounds)],
      "assuming": ["any timing, and any number of lost messages"],
      "checking": problem.guarantees,
      "skipping": problem.entry.schema.guarantees.summaries.filter { !problem.guarantees.contains($0) },
    ]
    for (label, lines) in rows {
      for (index, line) in lines.enumerated() { printLine((index == 0 ? label : "").padded(to: 10) + line) }
    }
    printLine()
  }

  private func report(_ counterexample: Counterexample, after states: String, to file: OutputFile?) throws {
    guard let run = counterexample.run else {
      throw ExitStatus.internalError.error(
        "the search found a violation of \"\(counterexample.guarantee)\", but it didn't happen in a replay")
    }
    let commandText = CommandText(roster: run.scenario.roster)
    printLine("Guarantee violated: \(counterexample.guarantee)")
    printLine("The shortest run has \(counted(counterexample.steps.count, "step")), found after \(states):")
    for (index, commands) in counterexample.steps.enumerated() {
      let text = commands.map { commandText.print($0) }.joined(separator: ", then ")
      printLine("  " + "\(index + 1). ".padded(to: 4) + text)
    }
    let file = try file ?? recordingFile("\(run.scenario.system.name)-counterexample.netsplit")
    let lines = [RecordingText.header] + RecordingText.lines(of: run)
    if try file.writeOrFail(lines.joined(separator: "\n") + "\n") {
      printLine("To watch it: netsplit replay \(shellQuoted(printablePath(file.path)))")
    }
    throw ExitCode(ExitStatus.checkFailed.rawValue)
  }
}
