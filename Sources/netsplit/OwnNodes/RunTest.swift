import App
import Console
import Engine
import NodeRunner
import Platform
import Sessions

/// How to run a test and report on it. None of this affects what happens in a seed's run.
struct TestSettings {
  /// The options of `netsplit test` that describe the plan, for the command that reruns a seed.
  var optionWords: [String]
  /// How many seeds run at a time, or nil for one per core.
  var jobs: Int?
  var keepsGoing = false
  var shrinks = true
  var printsJSON = false
  /// Whether a pass lists the faults that it didn't try. A lab's stage picks its own, and says which.
  var namesUntriedFaults: Bool = false
  /// Where to save a failing run, or nil for the usual folder.
  var recordingFile: OutputFile?
  /// Picks the events to print after each run, if the plan keeps the trace.
  var logs: (TraceEntry) -> Bool = { _ in false }
  /// Whether to leave the report to the caller, and not save a failing run.
  var isQuiet = false
  /// Returns whether the program has changed, which ends the test without a report. It's called often.
  var isObsolete: () -> Bool = { false }
}

/// Tests a program on a range of seeds, showing progress, and prints the report.
///
/// If the user presses Ctrl-C, this stops every node, reports what it has found so far, and ends the process.
func runTest(
  _ plan: TestPlan, _ program: NodeProgram, _ seeds: Range<UInt64>, _ settings: TestSettings
) throws -> TestOutcome {
  func command(seeds: String) -> String {
    let words = [plan.workload.rawValue, "--seeds", seeds] + settings.optionWords + ["--"] + program.command
    return "netsplit test " + words.map(shellQuoted).joined(separator: " ")
  }
  let signal = StopSignal()
  var outcome = TestOutcome(seeds: seeds)
  if !settings.printsJSON, !settings.isQuiet { printLine(TestReport.header(plan, seeds: seeds)) }
  try runSeeds(of: ProgramTest(plan, program), into: &outcome, settings, signal)
  // If the program never started, there's nothing to watch.
  if let failing = outcome.firstFailure, failing.failure?.kind != .nodeProblem(.cannotStart) {
    if settings.shrinks, signal.received == nil {
      outcome.shrunk = try shrink(failing, with: ProgramTest(plan, program), settings, signal)
    }
    if settings.isObsolete() { return outcome }
    if !settings.isQuiet {
      outcome.recordingPath = save(outcome.shrunk?.result ?? failing, of: plan, to: settings.recordingFile)
    }
    outcome.rerunCommand = command(seeds: "\(failing.trial.seed)")
  } else if outcome.verdict == .passed, outcome.seedCount == 1 {
    outcome.moreSeedsCommand = command(seeds: "0...19")
  }
  if settings.printsJSON {
    try printJSON(TestJSON(outcome, of: plan))
  } else if !settings.isQuiet, !settings.isObsolete() {
    let report = TestReport(outcome, of: plan, namesUntriedFaults: settings.namesUntriedFaults)
    printLine(sanitizedForTerminal(report.lines.joined(separator: "\n")))
  }
  signal.exitIfReceived()
  return outcome
}

/// Adds the results to `outcome` in seed order, so that it doesn't depend on the number of jobs.
private func runSeeds(
  of test: ProgramTest, into outcome: inout TestOutcome, _ settings: TestSettings, _ signal: StopSignal
) throws {
  let seeds = outcome.seeds
  let total = seeds.upperBound - seeds.lowerBound
  var progress = ProgressLine()
  let results = ParallelResults(count: total, jobs: settings.jobs) { index in
    test.run(Trial(seed: seeds.lowerBound + index, of: test.plan), checksRepeatability: index == 0)
  }
  defer {
    test.cancel()
    results.finish()
    progress.clear()
  }
  func showProgress(_ doneCount: Int) {
    if signal.received != nil || settings.isObsolete() { test.cancel() }
    progress.update { progressText(doneCount, of: total, after: $0) }
  }
  while let result = try results.next(whileWaiting: { showProgress(outcome.runCount) }) ?? nil {
    // Ctrl-C reaches the nodes too, and their deaths aren't the program's fault.
    guard signal.received == nil else { return }
    if !result.trace.isEmpty { progress.clear() }
    for event in result.trace where settings.logs(event) { printError(event.text(in: event.roster)) }
    outcome.add(result)
    showProgress(outcome.runCount)
    if let failure = result.failure, !settings.keepsGoing || failure.kind.isNodeProblem { return }
  }
}

private func progressText(_ doneCount: Int, of total: UInt64, after elapsed: Duration) -> String {
  let width = 30
  let fraction = Double(doneCount) / Double(total)
  let filled = Int(fraction * Double(width))
  let bar = String(repeating: "#", count: filled) + String(repeating: ".", count: width - filled)
  let text = "[\(bar)] \(doneCount) of \(total) seeds"
  guard doneCount >= 4 else { return text }
  let secondsLeft = elapsed / .seconds(1) * (1 - fraction) / fraction
  return text + ", about \(numberText(secondsLeft.rounded(.up))) s left"
}

private func shrink(
  _ failing: TrialResult, with test: ProgramTest, _ settings: TestSettings, _ signal: StopSignal
) throws -> ProgramTest.ShrunkFailure? {
  var progress = ProgressLine()
  defer { progress.clear() }
  let search = ParallelResults(count: 1, jobs: 1) { _ in test.shrink(failing) }
  let shrunk = try search.next {
    if signal.received != nil || settings.isObsolete() { test.cancel() }
    progress.update { elapsed in
      "Seed \(failing.trial.seed) failed. Looking for a simpler run (\(elapsed.components.seconds) s; "
        + "Ctrl-C skips this)"
    }
  }
  return shrunk ?? nil
}

/// Saves a run to `file`, or else among the user's files. Returns where it went, or nil after printing why it
/// couldn't be saved.
private func save(_ result: TrialResult, of plan: TestPlan, to file: OutputFile?) -> String? {
  guard let lines = result.recording else {
    printError(
      "netsplit: the failing run wasn't saved, because a recording holds at most \(TextLimits.maxCommands) "
        + "requests and faults; lower --rate or --time-limit")
    return nil
  }
  let text = lines.joined(separator: "\n") + "\n"
  do {
    try file?.write(text)
    let path =
      try file?.path
      ?? UserFiles(environment: ProcessInfo.processInfo.environment)
      .saveFailure(text, named: "\(plan.workload.rawValue)-seed-\(result.trial.seed)")
    if let truncation = Truncation(in: lines) {
      printError("netsplit: \(printablePath(path)): \(truncation.summary)")
    }
    return path
  } catch {
    printError("netsplit: the failing run wasn't saved: \(error)")
    return nil
  }
}
