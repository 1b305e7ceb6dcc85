import Platform
import ArgumentParser
import Checkers
import Console
import Engine
import Sessions

struct ChaosCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "chaos", abstract: "Run a system under random faults, one fault plan per seed.",
    discussion: """
      Each seed determines which kinds of fault occur, how often, and for how long. Then everything is \
      healed, and the system has to make progress. Each failing seed is reported with one command to \
      reproduce it and another to watch it. The first violation of each guarantee also gets a minimized \
      script. Exits with status 1 if a guarantee was violated.

      Kinds of fault:
      \(FaultKind.allCases.map { "  \($0.rawValue.padded(to: 11))\($0.sentence)" }.joined(separator: "\n"))
      """)
  enum Shrink: String, ExpressibleByArgument, CaseIterable { case first, all, none }

  @Argument(help: "The system's name, as listed by `netsplit systems`.") var system: String?
  @Option(help: "The seeds: 0...999, '0..<1000' (quoted), or just one.") var seeds = "0...999"
  @Option(
    help: """
      The shard to run: 2/8, auto in a Slurm array, or auto/8 in a Kubernetes indexed Job with 8 pods.
      """)
  var shard = "1/1"
  @Option(help: "How long each run lasts. Default: 60s, or longer if the settings require it.")
  var until: String?
  @Option(
    name: .customLong("set"), parsing: .singleValue, help: "An initial setting: name=value.")
  var settings: [String] = []
  @Option(help: "The faults to inject, such as crash,partition. Default: all the system tolerates.")
  var kinds: String?
  @Flag(help: "Require each key's history to be linearizable.") var linearizable = false
  @Option(help: "Which failing seeds to shrink: first (one per guarantee), all or none.")
  var shrink = Shrink.first
  @Option(help: "How many seeds run at a time. Default: one for each core. The output doesn't depend on it.")
  var jobs: Int?
  @Flag(help: "Print each run's digest instead of checking it. Useful for testing determinism.")
  var digests = false
  @Option(parsing: .upToNextOption, help: "Combine the output of other chaos runs from these files.")
  var join: [String] = []

  func validate() throws {
    if let jobs, !(1...1_024).contains(jobs) { throw ValidationError("--jobs \(jobs): expected 1 to 1024") }
    if digests {
      try reject(["--linearizable": linearizable, "--shrink": shrink != .first], with: "--digests")
    }
    guard !join.isEmpty else { return }
    try reject(
      [
        "--seeds": seeds != "0...999", "--shard": shard != "1/1", "--until": until != nil,
        "--set": !settings.isEmpty, "--kinds": kinds != nil, "--linearizable": linearizable,
        "--shrink": shrink != .first, "--digests": digests,
      ], with: "--join")
  }

  func run() throws {
    if !join.isEmpty {
      guard system == nil else { throw ExitStatus.usage.error("--join takes files, not a system") }
      return try joinFiles()
    }
    guard let system else {
      throw ExitStatus.usage.error("name a system (netsplit systems lists them), or files with --join")
    }
    let entry = try find(system: system)
    let schema = entry.schema
    let chosen = try kinds.map { try readKinds($0) }
    let end = try until.map(readPlanEnd)
    let text = CommandText(roster: schema.roster(), schema: schema)
    let chaos = Chaos(
      entry, until: end, settings: try settings.map { try readSetting($0, text) }, kinds: chosen,
      demandsOrder: linearizable)
    let (range, shard) = try parseSeeds()
    do {
      _ = try chaos.plan(0)
    } catch { throw ExitStatus.usage.error("--until \(chaos.length): \(error)") }
    if digests { return try printDigests(chaos, of: range, shard) }
    if schema.guarantees.sentences.isEmpty, !linearizable {
      warn("netsplit: \(system) makes no guarantees, so there's nothing to violate")
    }
    if let reason = chaos.unmetAssumption {
      warn("netsplit: these settings can't tolerate faults: \(reason)")
    }
    try run(chaos, on: range, shard)
  }

  private func parseSeeds() throws -> (Range<UInt64>, Shard) {
    do {
      let range = try Range(seeds: seeds)
      return (range, try Shard(parsing: shard, environment: ProcessInfo.processInfo.environment))
    } catch { throw ExitStatus.usage.error("\(error)") }
  }

  /// A description of all runs without their seeds. It is equal for all shards.
  private func job(_ chaos: Chaos) -> String {
    let description = chaos.entry.schema.description
    return
      (["system \(description.name) version \(description.version)", "until \(chaos.length)"]
      + settings.map { "set \($0)" }
      + (kinds.map { ["kinds \($0)"] } ?? []) + (linearizable ? ["linearizable"] : [])).joined(
        separator: ", ")
  }

  /// The command that repeats the run of a seed, and the one that shows it on the screen. `faults` has the
  /// options that say what happens in it, and `demands` those that say what it has to keep.
  private func commands(_ seed: UInt64, _ faults: String, _ demands: [String] = []) -> (
    run: String, play: String
  ) {
    let options = (["--seed \(seed)", faults] + settings.map { "--set \(shellWord($0))" }).joined(
      separator: " ")
    let demands = (demands + (linearizable ? ["--linearizable"] : [])).map { " \($0)" }.joined()
    return ("netsplit run \(system ?? "") \(options)\(demands)", "netsplit play \(system ?? "") \(options)")
  }

  private func printDigests(_ chaos: Chaos, of range: Range<UInt64>, _ shard: Shard) throws {
    let digests = ParallelResults(count: shard.share(of: UInt64(range.count)), jobs: jobs) { index in
      let seed = shard.seed(index, of: range)
      return (seed, chaos.play(try chaos.plan(seed), seed: seed).world.digest)
    }
    while let (seed, digest) = try digests.next() {
      say("seed \(seed) digest=\(RecordingText.digestText(digest))")
    }
  }

  private func run(_ chaos: Chaos, on range: Range<UInt64>, _ shard: Shard) throws {
    let signal = StopSignal()
    let total = shard.share(of: UInt64(range.count))
    var progress = ProgressLine(name: chaos.entry.schema.description.name, total: total)
    say(ChaosLine.head(job: job(chaos), seeds: range, shard: shard).text)
    var count: UInt64 = 0
    var violated = 0
    var shrunk: [String] = []
    let results = ParallelResults(count: total, jobs: jobs) { index in
      let seed = shard.seed(index, of: range)
      return (seed, try Self.failure(of: seed, chaos, within: .verdict { signal.received == nil }))
    }
    while signal.received == nil, let (seed, found) = try results.next() {
      // A run that was cut short has kept no promise and broken none.
      if found == nil, signal.received != nil { break }
      if let failure = found {
        violated += 1
        progress.clear()
        let plan = "--faults \(seed)" + (kinds.map { " --kinds \($0)" } ?? "") + " --until \(chaos.length)"
        let commands = commands(seed, plan)
        say(ChaosLine.violated(seed, sentence: failure.violation.sentence).text)
        say(ChaosLine.reproduce(commands.run).text)
        say(ChaosLine.show(commands.play).text)
        let isFirst = !shrunk.contains(failure.violation.promise)
        if shrink == .all || shrink == .first && isFirst {
          shrunk.append(failure.violation.promise)
          show(Shrinking(failure, of: chaos) { signal.received == nil })
        }
      }
      count += 1
      progress.show(count, violated)
    }
    progress.clear()
    say(ChaosLine.done(count, of: total, violated: violated).text)
    if violated > 0 { throw ExitCode(ExitStatus.checkFailed.rawValue) }
    signal.passOn()
  }

  private static func failure(
    of seed: UInt64, _ chaos: Chaos, within bounds: Bounds
  ) throws -> Chaos.FailingSeed? {
    do {
      return try chaos.failure(of: seed, within: bounds)
    } catch {
      let status: ExitStatus =
        switch error {
        case .tooLarge, .undecided: .unknown
        case .tooShort, .dials: .usage
        }
      throw status.error("seed \(seed): \(error)")
    }
  }

  /// Prints commands for a shell: they write the shrunk script into a file, repeat the run, and show it.
  private func show(_ shrinking: Shrinking?) {
    guard let shrinking else { return say("no script reproduces it, which is a bug in netsplit") }
    let script = shrinking.script
    let description = shrinking.chaos.entry.schema.description
    let count = "\(script.commands.count) of \(shrinking.firstCount) commands"
    let file = "\(description.name)-\(shrinking.seed).script"
    let remark = script.commands.isEmpty ? ", so it fails without any faults" : ""
    say("shrunk to \(count) in \(shrinking.runs) runs\(remark):")
    say("cat >\(file) <<'END'")
    for line in ScriptText.print(script, text: CommandText(roster: shrinking.chaos.roster)) { say(line) }
    say("END")
    let commands = commands(
      shrinking.seed, "--script \(file)", shrinking.demandsProgress ? ["--progress"] : [])
    say(commands.run)
    say(commands.play)
  }

  private func joinFiles() throws {
    var sum = ChaosSum()
    for path in join {
      let file = try open(path, mayBeCut: true)
      do {
        try sum.add(file.lines)
      } catch { throw ExitStatus.badInput.error(at: located(path, error)) }
    }
    for violated in sum.sortedViolations {
      say(ChaosLine.violated(violated.seed, sentence: violated.sentence).text)
      if let command = violated.reproduce { say(ChaosLine.reproduce(command).text) }
      if let command = violated.show { say(ChaosLine.show(command).text) }
    }
    let coverage = sum.coverage
    if !coverage.twice.isEmpty { warn("netsplit: counted twice: seeds \(listed(coverage.twice))") }
    if !coverage.missing.isEmpty { warn("netsplit: missing: seeds \(listed(coverage.missing))") }
    say("chaos: \(sum.job ?? "")")
    say(ChaosLine.done(coverage.run, of: coverage.of, violated: sum.violated.count).text)
    if !sum.violated.isEmpty { throw ExitCode(ExitStatus.checkFailed.rawValue) }
    if !coverage.missing.isEmpty { throw ExitCode(ExitStatus.unknown.rawValue) }
  }

  private func listed(_ ranges: [Range<UInt64>]) -> String {
    let words = ranges.prefix(10).map {
      $0.count == 1 ? "\($0.lowerBound)" : "\($0.lowerBound)...\($0.upperBound - 1)"
    }
    return words.joined(separator: ", ") + (ranges.count > 10 ? " and more" : "")
  }
}
