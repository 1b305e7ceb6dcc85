import ArgumentParser
import Checkers
import Console
import Engine
import ManyRuns
import Platform
import Sessions

/// `netsplit chaos`, which runs a system under random faults and reports the seeds that break a guarantee.
struct ChaosCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "chaos", abstract: "Run a system under random faults, one fault plan per seed.",
    discussion: """
      Each seed determines which kinds of fault occur, how often, and for how long. Then everything is \
      healed, and the system has to make progress. Each failing seed is reported with one command to \
      reproduce it and another to watch it. The first violation of each guarantee also gets a minimized \
      script, and its story. Besides its own guarantees, every system promises that a refused request has \
      no effect. Exits with status 1 if a guarantee was violated.

      Kinds of fault:
      \(HelpPage.table(FaultKind.allCases.map { ($0.rawValue, $0.summary) }).joined(separator: "\n"))
      """)

  /// Which failing seeds to shrink, that is, reduce to a minimal script that still fails.
  enum ShrinkPolicy: String, ExpressibleByArgument, CaseIterable { case first, all, none }

  @Argument(help: "The system's name, as listed by `netsplit systems`.", completion: .system)
  var system: String
  @Option(help: "The seeds: 0...999, '0..<1000' (quoted), or just one.") var seeds = "0...999"
  @Option(help: "How long each run lasts. Default: 60s, or longer if the settings require it.")
  var until: String?

  @Option(
    name: .customLong("set"), parsing: .singleValue, help: "An initial setting: name=value.")
  var settings: [String] = []
  @Option(help: "The faults to inject, such as crash,partition. Default: all the system tolerates.")
  var kinds: String?
  @Flag(help: "Require each key's history to be linearizable.") var linearizable = false
  @Option(help: "Which failing seeds to shrink. Default: the first for each guarantee, or none with --json.")
  var shrink: ShrinkPolicy?
  @Flag(help: "Tell every line of a minimized script's story, instead of the main ones.") var details = false
  @Flag(help: "Print a line of JSON for each seed, and nothing else. See `netsplit help testing`.")
  var json = false
  @Option(help: "How many seeds run at a time. Default: one for each core. The output doesn't depend on it.")
  var jobs: Int?
  @Flag(help: "Print each run's digest instead of checking it. Useful for testing determinism.")
  var digests = false

  func validate() throws {
    try require(jobs, of: "--jobs", in: 1...1_024)
    if digests {
      try reject(
        ["--linearizable": linearizable, "--shrink": shrink != nil, "--json": json], with: "--digests")
    }
    if details {
      try reject(
        ["--json": json, "--digests": digests, "--shrink none": shrink == ShrinkPolicy.none],
        with: "--details")
    }
    if json, shrink == .first {
      throw ValidationError("With --json, a line can't depend on other seeds; use --shrink all or none.")
    }
  }

  func run() throws {
    let entry = try find(system: system, for: "chaos")
    let schema = entry.schema
    let faultKinds = try kinds.map { try parseFaultKinds($0) }
    if let faultKinds, !faultKinds.contains(where: schema.models) {
      let names = alternatives(faultKinds.map(\.rawValue))
      throw ExitStatus.usage.error("--kinds: \(entry.name) doesn't model \(names), so no fault would happen")
    }
    let end = try until.map(parsePlanEnd)
    let chaos = Chaos(
      entry, until: end, settings: try parseCompatibleSettings(settings, for: entry), kinds: faultKinds,
      requiresLinearizability: linearizable)
    let range = try parseSeeds(seeds)
    // Generate one plan up front, so that a run that's too short fails before we print anything.
    do {
      _ = try chaos.plan(0)
    } catch { throw ExitStatus.usage.error("--until \(chaos.durationText): \(error)") }
    if digests {
      try printDigests(chaos, of: range)
      return
    }
    if schema.guarantees.summaries.isEmpty, !linearizable {
      printError(
        "netsplit: \(system) makes no guarantees of its own, so only those of every system are checked")
    }
    if let reason = chaos.unmetAssumption {
      printError("netsplit: these settings can't tolerate faults: \(reason)")
    }
    if json { try printJSONLines(chaos, of: range) } else { try run(chaos, on: range) }
  }

  /// Describes the configuration, without the seeds.
  private func jobDescription(_ chaos: Chaos) -> String {
    let description = chaos.entry.schema.description
    var parts = ["system \(description.name) version \(description.version)", "until \(chaos.durationText)"]
    parts += settings.map { "set \($0)" }
    if let kinds { parts.append("kinds \(kinds)") }
    if linearizable { parts.append("linearizable") }
    return parts.joined(separator: ", ")
  }

  /// Returns the shell commands that reproduce a seed's run: one runs headless, and one opens the full-screen
  /// interface.
  ///
  /// - Parameters:
  ///   - faultOptions: The options that select the faults, such as `--faults 3` or `--script FILE`.
  ///   - checkOptions: Options that turn on additional checks. Only `netsplit run` accepts these.
  private func reproductionCommands(
    seed: UInt64, faultOptions: String, checkOptions: [String] = []
  ) -> (run: String, play: String) {
    // To `run` and `play`, one of the system's other names could mean an example.
    let name = (try? find(system: system, for: "chaos"))?.name ?? system
    let arguments = [name, "--seed \(seed)", faultOptions] + settings.map { "--set \(shellQuoted($0))" }
    var runArguments = arguments + checkOptions
    if linearizable { runArguments.append("--linearizable") }
    return (
      run: "netsplit run " + runArguments.joined(separator: " "),
      play: "netsplit play " + arguments.joined(separator: " ")
    )
  }

  private func reproductionCommands(seed: UInt64, of chaos: Chaos) -> (run: String, play: String) {
    let kindsOption = kinds.map { " --kinds \($0)" } ?? ""
    return reproductionCommands(
      seed: seed, faultOptions: "--faults \(seed)\(kindsOption) --until \(chaos.durationText)")
  }

  /// Prints a line for each seed, in order. A signal stops it between two lines.
  private func printJSONLines(_ chaos: Chaos, of range: Range<UInt64>) throws {
    let signal = StopSignal()
    let results = ParallelResults(count: UInt64(range.count), jobs: jobs) { [self] index in
      try line(for: range.lowerBound + index, chaos) { signal.received == nil }
    }
    var verdicts: Set<ChaosJSON.Verdict> = []
    var hasUncheckedSeed = false
    // An interrupted check proves nothing, so it gets no line.
    while let (line, lacksReads) = try results.next(), signal.received == nil {
      printLine(try jsonLine(line))
      if lacksReads { hasUncheckedSeed = true } else { verdicts.insert(line.verdict) }
    }
    signal.exitIfReceived()
    if verdicts.contains(.violated) { throw ExitCode(ExitStatus.checkFailed.rawValue) }
    if verdicts.contains(.unknown) || (hasUncheckedSeed && verdicts.isEmpty) {
      throw ExitCode(ExitStatus.unknown.rawValue)
    }
  }

  private func line(for seed: UInt64, _ chaos: Chaos, while shouldContinue: @escaping @Sendable () -> Bool)
    throws -> (line: ChaosJSON, lacksReads: Bool)
  {
    var lacksReads = false
    var line = ChaosJSON(seed: seed, of: chaos, settings: settings)
    do {
      guard let failure = try chaos.failure(of: seed, within: .standard(while: shouldContinue)) else {
        let tried = (try? chaos.plan(seed))?.kinds ?? []
        line.untriedFaults = FaultKind.allCases.filter {
          !tried.contains($0) || !chaos.entry.schema.models($0)
        }.map(\.rawValue)
        return (line, false)
      }
      line.verdict = .violated
      line.violation = ViolationJSON(failure.violation)
      if shrink == .all, let shrinker = Shrinker(failure, of: chaos, while: shouldContinue) {
        line.script = shrinker.scriptLines
        line.story = StoryJSON(shrinker.story)
      }
    } catch {
      guard error.exitStatus == .unknown else { throw error.exitStatus.error("seed \(seed): \(error)") }
      line.verdict = .unknown
      line.reason = "\(error)"
      lacksReads = error.isLackOfReads
    }
    line.reproduce = reproductionCommands(seed: seed, of: chaos).run
    return (line, lacksReads)
  }

  private func printDigests(_ chaos: Chaos, of range: Range<UInt64>) throws {
    let digests = ParallelResults(count: UInt64(range.count), jobs: jobs) { index in
      let seed = range.lowerBound + index
      return (seed, chaos.play(try chaos.plan(seed), seed: seed).world.digest)
    }
    while let (seed, digest) = try digests.next() {
      printLine("seed \(seed) digest=\(RecordingText.digestText(digest))")
    }
  }

  /// Checks the seeds and prints each violation in seed order. Stops early on a signal.
  private func run(_ chaos: Chaos, on range: Range<UInt64>) throws {
    let signal = StopSignal()
    let total = UInt64(range.count)
    var progress = ProgressLine()
    printLine("chaos: \(jobDescription(chaos)); seeds \(range)")
    var completedCount: UInt64 = 0
    var violationCount = 0
    var uncheckedCount: UInt64 = 0
    var firstUncheckedMessage: String?
    var shrunkGuarantees: [String] = []
    let results = ParallelResults(count: total, jobs: jobs) { index in
      let seed = range.lowerBound + index
      return (seed, try Self.outcome(of: seed, chaos, within: .standard { signal.received == nil }))
    }
    while signal.received == nil, let (seed, outcome) = try results.next() {
      let failure = outcome.failure
      // An interrupted check proves nothing, so don't count this seed as a pass.
      if failure == nil, signal.received != nil { break }
      if let failure {
        violationCount += 1
        progress.clear()
        let commands = reproductionCommands(seed: seed, of: chaos)
        printLine("seed \(seed): \(failure.violation.summary)")
        printLine("reproduce: \(commands.run)")
        printLine("show: \(commands.play)")
        let isFirstViolation = !shrunkGuarantees.contains(failure.violation.guarantee)
        if shrink == .all || (shrink != ShrinkPolicy.none && isFirstViolation) {
          shrunkGuarantees.append(failure.violation.guarantee)
          printShrunkScript(Shrinker(failure, of: chaos) { signal.received == nil })
        }
      }
      if let reason = outcome.uncheckedReason {
        uncheckedCount += 1
        if firstUncheckedMessage == nil { firstUncheckedMessage = "seed \(seed): \(reason)" }
      }
      completedCount += 1
      progress.update { elapsed in
        let rate = completedCount / UInt64(max(1, elapsed.components.seconds))
        return "\(chaos.entry.name): \(completedCount) of \(total) seeds, \(violationCount) violated, "
          + "\(rate) a second"
      }
    }
    progress.clear()
    if violationCount == 0, completedCount == total, uncheckedCount < total {
      try printUntriedFaults(of: chaos, on: range)
    }
    let remark = completedCount < total ? ", ended early" : ""
    let unchecked = uncheckedCount > 0 ? ", \(uncheckedCount) not checked for linearizability" : ""
    printLine("chaos: \(completedCount) of \(total) seeds, \(violationCount) violated\(unchecked)\(remark)")
    if violationCount > 0 { throw ExitCode(ExitStatus.checkFailed.rawValue) }
    signal.exitIfReceived()
    if uncheckedCount == total, let firstUncheckedMessage {
      throw ExitStatus.unknown.error(firstUncheckedMessage)
    }
  }

  /// Names the kinds of fault that no seed had, since a pass says nothing about them.
  private func printUntriedFaults(of chaos: Chaos, on range: Range<UInt64>) throws {
    let candidates = chaos.kinds ?? chaos.entry.schema.guarantees.survives
    var untried = FaultKind.allCases
    for seed in range {
      guard candidates.contains(where: untried.contains) else { break }
      untried.removeAll(where: try chaos.plan(seed).kinds.filter(chaos.entry.schema.models).contains)
    }
    guard !untried.isEmpty else { return }
    printLine("faults not tried: \(untried.map(\.rawValue).joined(separator: ", ")) (see --kinds)")
  }

  /// Runs one seed. Returns its failure, if any, or the reason that it had no reads to check.
  private static func outcome(
    of seed: UInt64, _ chaos: Chaos, within bounds: Bounds
  ) throws -> (failure: Chaos.FailingSeed?, uncheckedReason: String?) {
    do {
      let failure = try chaos.failure(of: seed, within: bounds)
      return (failure, nil)
    } catch {
      guard error.isLackOfReads else { throw error.exitStatus.error("seed \(seed): \(error)") }
      return (nil, error.description)
    }
  }

  /// Prints shell commands that write the minimized script to a file, rerun it, and play it on screen,
  /// followed by its story.
  private func printShrunkScript(_ shrinker: Shrinker?) {
    guard let shrinker else {
      printLine("no script reproduces it, which is a bug in netsplit")
      return
    }
    let script = shrinker.script
    let description = shrinker.base.system.description
    let size = "\(script.commands.count) of \(shrinker.originalCommandCount) commands"
    let file = "\(description.name)-\(shrinker.base.seed).script"
    let remark = script.commands.isEmpty ? ", so it fails without any faults" : ""
    printLine("shrunk to \(size) in \(counted(shrinker.runCount, "run"))\(remark):")
    printLine("cat >\(file) <<'END'")
    for line in shrinker.scriptLines { printLine(line) }
    printLine("END")
    let commands = reproductionCommands(
      seed: shrinker.base.seed, faultOptions: "--script \(file)",
      checkOptions: shrinker.requiresProgress ? ["--progress"] : [])
    printLine(commands.run)
    printLine(commands.play)
    var story = shrinker.story
    story.includesDetails = details
    // As comments, these lines can be pasted into a shell along with the commands.
    for line in story.lines { printLine(line.isEmpty ? "#" : "# \(line)") }
  }
}

extension Shrinker {
  fileprivate var scriptLines: [String] {
    ScriptText.print(script, commandText: CommandText(roster: base.roster))
  }

  fileprivate var story: RunStory {
    RunStory(run: run, world: WorldDriver(untilStormOrEndOf: run).world, guarantee: guarantee)
  }
}

extension ChaosError {
  fileprivate var isLackOfReads: Bool {
    if case .unchecked(let property, _) = self { property == "linearizability" } else { false }
  }

  fileprivate var exitStatus: ExitStatus {
    switch self {
    case .tooLarge, .undecided, .unchecked: .unknown
    case .tooShort, .unworkableSettings: .usage
    }
  }
}
