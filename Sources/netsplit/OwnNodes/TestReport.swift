import Engine
import NodeRunner
import TextLayout

/// The report of `netsplit test`, in English.
struct TestReport {
  private(set) var lines: [String] = []
  private let outcome: TestOutcome
  private let plan: TestPlan

  /// Returns the line that says what's about to be tested.
  static func header(_ plan: TestPlan, seeds: Range<UInt64>) -> String {
    let time = preciseText(plan.timeLimit)
    let load = plan.workload.usages.isEmpty ? time : "\(numberText(plan.rate)) requests/s for \(time)"
    let faults = plan.possibleNemeses.map(\.rawValue).joined(separator: " + ")
    let lastSeed = seeds.upperBound - 1
    let random = "\(load), " + (faults.isEmpty ? "no faults" : "\(faults) faults")
    let parts = [
      counted(plan.cluster.nodeCount, "node"),
      plan.schedules.isEmpty ? random : plan.schedules.map(\.rawValue).joined(separator: " + "),
      seeds.lowerBound == lastSeed ? "seed \(lastSeed)" : "seeds \(seeds.lowerBound)...\(lastSeed)",
    ]
    return "\(plan.workload.rawValue): " + parts.joined(separator: ", ")
  }

  init(_ outcome: TestOutcome, of plan: TestPlan, namesUntriedFaults: Bool) {
    self.outcome = outcome
    self.plan = plan
    // If a node broke the protocol, the run ended too soon for its numbers to mean anything.
    if outcome.runCount > 0, outcome.firstFailure?.failure?.kind.isNodeProblem != true { addMeasurements() }
    for warning in outcome.warnings { addParagraph("Warning: " + warning) }
    if let reason = outcome.firstUnknownReason, let seed = outcome.unknownSeeds.first {
      addParagraph("Seed \(seed) was inconclusive. \(reason)")
    }
    if let example = outcome.example, let failure = example.failure { add(failure, of: example) }
    if let command = outcome.moreSeedsCommand {
      addParagraph("That was only one seed, which can easily miss a bug.")
      lines.append("Try more:  \(command)")
    }
    let caveat = outcome.verdict == .passed ? plan.overlapCaveat(outcome.statistics) : nil
    addParagraph(conclusion + (caveat.map { "\n" + $0 } ?? ""))
    guard namesUntriedFaults, outcome.verdict == .passed, !outcome.untriedNemeses.isEmpty else { return }
    let names = outcome.untriedNemeses.map(\.rawValue).joined(separator: ", ")
    lines.append("\(plan.schedules.isEmpty ? "Faults" : "Random faults") not tried: \(names) (see --nemesis)")
  }

  // MARK: Measurements

  private mutating func addMeasurements() {
    let statistics = outcome.statistics
    lines.append("")
    if let availability = statistics.availability {
      // Round down, so that only a perfect score reads as 100%.
      let percent = fixedPointText(Int(availability * 1_000), scale: 10)
      let timeouts = statistics.timeoutCount == 0 ? "" : ", \(statistics.timeoutCount) timed out"
      addRow(
        "Availability",
        "\(percent)% (\(statistics.servedCount) of \(statistics.operationCount) requests served\(timeouts))")
    }
    let perOperation = statistics.messagesPerOperation.map { "\(roundedText($0)) per operation" }
    addRow("Messages", (perOperation ?? "\(statistics.serverMessageCount)") + " between nodes")
    if statistics.serverMessageCount > 0 { addRow("Message delay", delay) }
    addRow("Latency", percentiles(of: statistics.latencies))
    if let stableLatencies = percentiles(of: statistics.stableLatencies) {
      addRow("Stable latency", stableLatencies)
      addRow("", "(how long a new value takes to show up in every read)")
    }
    addRow("Repeatable", repeatability)
  }

  private mutating func addRow(_ name: String, _ text: String?) {
    if let text { lines.append("  " + name.padded(to: 16) + text) }
  }

  private func percentiles(of histogram: LatencyHistogram) -> String? {
    let parts = [("median", 50), ("p95", 95), ("p99", 99), ("max", 100)].compactMap { name, percent in
      histogram.percentile(percent).map { "\(name) \(latencyText($0))" }
    }
    return parts.isEmpty ? nil : parts.joined(separator: ", ")
  }

  /// Stays in milliseconds, as Maelstrom and the limits do, so that 1,040 ms can't pass for one second.
  private func latencyText(_ latency: Duration) -> String {
    latency < .seconds(1) ? abbreviated(latency) : millisecondsText(latency.inMicroseconds) + " ms"
  }

  private var delay: String {
    let cluster = plan.cluster
    guard cluster.latency > .zero else { return "none" }
    let mean = latencyText(cluster.latency)
    guard cluster.latencyDistribution != .constant else { return mean }
    return "\(mean) on average (\(cluster.latencyDistribution.rawValue))"
  }

  private var repeatability: String? {
    switch outcome.repeatability {
    case .unchecked: nil
    case .repeatable: "yes, a replay of seed \(outcome.seeds.lowerBound) gave the same output"
    case .realTime: "no, the nodes ran on the real clock"
    case .diverged: "no, a replay of seed \(outcome.seeds.lowerBound) gave different output"
    }
  }

  // MARK: The failure

  private mutating func add(_ failure: TestFailure, of example: TrialResult) {
    let time = failure.time.map { " at \(preciseText($0 - .zero))" } ?? ""
    addParagraph("Seed \(example.trial.seed) failed\(time):")
    addParagraph(failure.explanation, indent: 2)
    if let introduction = faultIntroduction(for: example) { addParagraph(introduction) }
    if !example.faults.isEmpty { addParagraph(example.faults.joined(separator: "\n"), indent: 2) }
    guard let rerunCommand = outcome.rerunCommand else { return }
    lines.append("")
    if let replayCommand = outcome.replayCommand { lines.append("Watch it:  \(replayCommand)") }
    lines.append("Rerun it:  \(rerunCommand)")
  }

  /// Returns the sentences that introduce the list of faults, and say what shrinking achieved.
  private func faultIntroduction(for result: TrialResult) -> String? {
    let trial = result.trial
    let count = trial.disruptions.count
    guard let shrunk = outcome.shrunk, let original = outcome.firstFailure?.trial, original != trial else {
      if count > 0 { return "The run had \(counted(count, "fault")):" }
      return result.faults.isEmpty ? nil : "This is what the test had done:"
    }
    let originalCount = original.disruptions.count
    let changes = [
      count < originalCount
        ? "from \(counted(originalCount, "fault")) to \(count == 0 ? "none" : "\(count)")" : nil,
      trial.end < original.end
        ? "from \(preciseText(original.end - .zero)) of requests to \(preciseText(trial.end - .zero))" : nil,
    ].compactMap { $0 }
    let extent = changes.isEmpty ? "" : " " + listed(changes)
    let opening = "That's after shrinking the run\(extent), in \(counted(shrunk.runCount, "attempt"))."
    if count == 0 { return opening + " It fails even when nothing goes wrong." }
    guard shrunk.isComplete else { return opening + " The search stopped early, with this left:" }
    return opening + (count == 1 ? " One fault is all it takes:" : " It takes all of these faults:")
  }

  private var conclusion: String {
    let passed = "\(outcome.passedCount) of \(outcome.seedCount) seeds passed"
    let skippedCount = outcome.seedCount - UInt64(outcome.runCount)
    let details = [
      outcome.failedSeeds.isEmpty ? nil : "\(outcome.failedSeeds.count) failed",
      outcome.unknownSeeds.isEmpty ? nil : "\(outcome.unknownSeeds.count) inconclusive",
      skippedCount == 0 ? nil : "\(skippedCount) not run",
    ].compactMap { $0 }
    let failures = truncatedList(outcome.failedSeeds.map(String.init))
    let caveat: String? = outcome.verdict == .passed ? plan.refusalCaveat(outcome.statistics) : nil
    let clauses: [String] = [passed] + details + (caveat.map { ["but \($0)"] } ?? [])
    return "\(outcome.verdict.rawValue.uppercased()): " + clauses.joined(separator: ", ") + "."
      + (outcome.failedSeeds.count > 1 ? " Failing seeds: \(failures)" : "")
  }

  /// Adds a blank line and some wrapped text. Indented lines quote the program, so they stay as they are.
  private mutating func addParagraph(_ text: String, indent: Int = 0) {
    lines.append("")
    for line in text.split(separator: "\n").map(String.init) {
      let isQuote = line.hasPrefix(" ")
      lines +=
        isQuote
        ? [String(repeating: " ", count: indent) + line]
        : wrapped(line, width: HelpPage.width, indent: indent)
    }
  }
}
