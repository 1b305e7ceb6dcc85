import App
import ArgumentParser
import Console
import Engine
import Export
import Lessons
import ManyRuns
import Platform
import Sessions
import Stories
import TextLayout

/// `netsplit sweep`, which repeats a run at each value of one setting, and draws the curve.
struct SweepCommand: ParsableCommand {
  enum ChartTheme: String, CaseIterable, ExpressibleByArgument { case light, dark }

  static let configuration = CommandConfiguration(
    commandName: "sweep", abstract: "Repeat a run at each value of a setting, and draw the curve.",
    discussion: """
      A system runs under free play's traffic. A scenario or a recording brings its own moves, and a move on \
      the leader hits each run's own leader. Several scenarios are a row each. See `netsplit help sweeping`.

        netsplit sweep web-tiers --vary web=1...8 --set rate=300
      """)

  @Argument(help: "A system, a recording (or last), or one or more scenarios.", completion: .exportable)
  var subjects: [String]
  @Option(
    help:
      "A setting, seed, traffic, delay, jitter, loss or skew, with any values: web=1...8 or loss=0,20%."
  )
  var vary: String?
  @Option(name: .customLong("set"), parsing: .singleValue, help: "An initial setting: name=value.")
  var settings: [String] = []
  @Option(help: "How many seeds each value gets, or which, such as 6...10. Default: 5.") var seeds: String?
  @Option(help: "What to draw, such as median_latency. Default: any harm, or what varies most.") var measure:
    String?
  @Option(help: "How long each run lasts. Default: as long as yours, and at least 10s.") var until: String?
  @Flag(help: "Print a row for each run, as CSV.") var csv: Bool = false
  @Flag(help: "Print the result as JSON.") var json: Bool = false
  @Option(
    name: .shortAndLong, help: "Also write the chart to FILE.svg or FILE.png, or the runs to FILE.csv.",
    completion: .file())
  var output: String?
  @Option(help: "The chart's colors. Default: light.") var theme: ChartTheme?
  @Flag(help: "Replace the file if it exists.") var force: Bool = false
  @Option(help: "How many runs go at a time. Default: one for each core. The result doesn't depend on it.")
  var jobs: Int?

  func validate() throws {
    try require(jobs, of: "--jobs", in: 1...1_024)
    if csv { try reject(["--json": json], with: "--csv") }
    if subjects.count > 1 { try reject(["--vary": vary != nil], with: "several scenarios") }
    if force, output == nil { throw ValidationError("--force needs --output.") }
    let isChart: Bool = writes(".svg") || writes(".png")
    if let output, !isChart, !writes(".csv") {
      throw ValidationError(
        "--output \(quotedForMessage(output)): expected a name that ends in .svg, .png or .csv")
    }
    if theme != nil, !isChart { throw ValidationError("--theme needs --output, with FILE.svg or FILE.png.") }
  }

  private func writes(_ suffix: String) -> Bool { output?.lowercased().hasSuffix(suffix) == true }

  func run() throws {
    var sweep = try makeSweep(of: try subjects.map(subject(named:)))
    let chosen = try usage(of: "--measure") { () throws(SweepError) in try measure.map(sweep.measure(named:))
    }
    let file = try output.map { try OutputFile.forEditing(at: $0, force: force, inputs: subjects) }
    let ffmpeg: FFmpeg? = try converting { () throws(FFmpegError) in
      writes(".png") ? try FFmpeg(environment: ProcessInfo.processInfo.environment) : nil
    }
    let signal = StopSignal()
    var progress = ProgressLine()
    while !sweep.isFinished {
      progress.update { _ in "Sweeping: \(Percentage(fraction: sweep.progress))" }
      sweep.advance(jobs: jobs) { signal.received == nil }
    }
    progress.clear()
    signal.exitIfReceived()
    let shown = chosen ?? sweep.shownMeasure
    if let file {
      let text: String = writes(".csv") ? sweep.csv : sweep.svg(of: shown, isLight: theme != .dark)
      let png: [UInt8]? = try converting { () throws(FFmpegError) in
        defer { signal.exitIfReceived() }
        return try ffmpeg?.png(of: text)
      }
      try file.writeOrFail(png ?? Array(text.utf8))
    }
    if csv { return printLine(sweep.csv, terminator: "") }
    if json { return try printJSON(SweepJSON(sweep, measure: shown)) }
    let others = sweep.availableMeasures.filter { $0 != shown }.map { sweep.measures[$0].id }
    let advice =
      others.isEmpty ? [] : [""] + wrapped("--measure also takes \(listed(others)).", width: HelpPage.width)
    let report: [String] = sweep.report(of: shown, width: HelpPage.width) { instruction(for: $0, in: sweep) }
    for line in report + advice { printLine(sanitizedForTerminal(line)) }
  }

  private func instruction(for step: SweepFinding.Step, in sweep: Sweep) -> String {
    let hunt: String =
      (["netsplit hunt", sweep.original.scenario.system.name]
      + sweep.changedSettings.map { "--set \($0.name)=\($0.value)" }).joined(separator: " ")
    // Neither a hunt's options nor `--set` can stand in for a scenario's moves.
    let caveat: String = sweep.networkPhrases.isEmpty ? "" : ", which has the usual network,"
    let moves: [Timed<Command>] = sweep.original.scenario.script.filter { $0.position != .start }
    return switch step {
    case .compare: "Run `\(hunt) --vary \(sweep.variable.name)`\(caveat)"
    case .hunt: "Run `\(hunt)`\(caveat)"
    case .moreLoad(let load, _)
    where load == .traffic || moves.contains { $0.content.settingName == load.name }:
      "Pass `--vary \(load.name)` instead"
    case .moreLoad(let load, let value): "Pass `--set \(load.name)=\(value)`"
    case .measure(let index): "Pass `--measure \(sweep.measures[index].id)`"
    }
  }

  private func converting<Output>(_ work: () throws(FFmpegError) -> Output) throws -> Output {
    do { return try work() } catch { throw ExitStatus.cannotOpen.error("no chart was written. \(error)") }
  }

  private func makeSweep(of runs: [Run]) throws -> Sweep {
    let end = try until.map { try parseEnd($0).instant }
    let seeds = try seeds.map { try parse(seeds: $0, from: runs[0].scenario.seed) }
    guard runs.count == 1 else {
      return try usage(of: "sweep") { () throws(SweepError) in
        try Sweep(comparing: runs, seeds: seeds, until: end)
      }
    }
    guard let vary else {
      let names = SweepVariable.all(in: runs[0].scenario).map(\.name)
      throw ExitStatus.usage.error("say what to vary, with --vary and one of \(alternatives(names))")
    }
    let name = String(vary.prefix { $0 != "=" })
    var values = String(vary.dropFirst(name.count + 1))
    if name == "seed", let seeds {
      try reject(["--seeds": !values.isEmpty], with: "--vary \(vary)")
      values = seeds.map(String.init).joined(separator: ",")
    }
    // Without values, the sweep picks them around the setting's own.
    let isSet: Bool = settings.contains { $0.lowercased().hasPrefix(name.lowercased() + "=") }
    try reject(["--set \(name)": isSet && !values.isEmpty], with: "--vary \(vary)")
    return try usage(of: "--vary \(quotedForMessage(vary))") { () throws(SweepError) in
      try Sweep(
        runs[0], at: runs[0].worldWithLastSettings, varying: name, over: values, seeds: seeds, until: end)
    }
  }

  /// A lone number is a count, since one seed would defeat the purpose.
  private func parse(seeds text: String, from first: UInt64) throws -> [UInt64] {
    let range = try UInt64(text).map { 0..<$0 } ?? parseSeeds(text)
    guard !range.isEmpty, range.upperBound - range.lowerBound <= Sweep.maxRuns else {
      throw ExitStatus.usage.error(
        "--seeds \(quotedForMessage(text)): expected 1 to \(groupedText(Sweep.maxRuns)) seeds")
    }
    return UInt64(text) == nil ? Array(range) : range.map { first &+ $0 }
  }

  private func subject(named name: String) throws -> Run {
    var run: Run
    if name.hasSuffix(".netsplit") || SavedRecordings.newestNames.contains(name.lowercased()) {
      run = try playedRun(in: name.hasSuffix(".netsplit") ? name : try SavedRecordings().path(named: name))
    } else if let file = try find(scenario: name) {
      run = file.run
    } else {
      var scenario = Scenario(playground: try find(system: name, for: "sweep"), seed: 1)
      // So that each point is the run that `netsplit run` gives.
      scenario.maxClockOffset = .zero
      run = Run(name: name, scenario: scenario)
    }
    run.name = printablePath(FilePath(name).stem ?? name)
    return try applyingSettings(to: run)
  }

  private func playedRun(in path: String) throws -> Run {
    let (recording, lastRun) = try loadRecording(path)
    return recording.mainRun ?? lastRun
  }

  private func applyingSettings(to original: Run) throws -> Run {
    var run = original
    for setting in try parseSettings(settings, for: run.scenario.system) {
      if run.allMoves.contains(where: { $0.position != .start }) {
        run = run.varying(setting, named: run.name, resizedFrom: nil)
      } else {
        run.scenario = run.scenario.startingFreePlay(with: [setting])
      }
    }
    let skipped = SkippedMoves(
      among: original.allMoves, from: original.scenario.roster, to: run.scenario.roster)
    if let problem = skipped.sentence(about: "this") { throw ExitStatus.usage.error("--set: \(problem)") }
    return run
  }

  private func usage<Output>(of option: String, _ work: () throws(SweepError) -> Output) throws -> Output {
    do { return try work() } catch { throw ExitStatus.usage.error("\(option): \(error)") }
  }
}
