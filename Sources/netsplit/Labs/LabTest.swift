import ArgumentParser
import Labs
import NodeRunner

/// Tests one program against a lab's stages.
struct LabTest {
  let lab: Lab
  /// The words of the command that starts one node.
  let command: [String]
  /// The seeds that replace each stage's own, if any.
  let seeds: Range<UInt64>?
  /// Which events to print, if any.
  var log: LogArguments?
  var noIsolation: Bool = false

  /// Runs a stage, as `runTest` does.
  ///
  /// - Parameter configure: Changes the default settings.
  func run(_ stage: Lab.Stage, configure: (inout TestSettings) -> Void) throws -> (TestOutcome, TestPlan) {
    var arguments = try TestArguments.parse(stage.options + ["--"] + command)
    // A lab's file may be someone else's, so only the learner decides this.
    arguments.cluster.noIsolation = noIsolation
    var plan = try arguments.plan(for: try find(workload: lab.workload))
    // A stage doesn't get the default delay of `netsplit test`, so the command that reruns it has to say so.
    if plan.cluster.latency == .zero { arguments.cluster.latency = 0 }
    var settings = TestSettings(optionWords: arguments.words)
    if let log {
      plan.keepsTrace = log.logsEvents
      settings.logs = log.logs
    }
    configure(&settings)
    let seeds = chosenSeeds(insteadOf: try arguments.seedRange())
    return (try runTest(plan, try arguments.cluster.program(), seeds, settings), plan)
  }

  /// A stage never gets fewer seeds than it asks for, because each one may stand for a different schedule.
  private func chosenSeeds(insteadOf own: Range<UInt64>) -> Range<UInt64> {
    guard let seeds else { return own }
    let count = max(seeds.upperBound - seeds.lowerBound, own.upperBound - own.lowerBound)
    let first = min(seeds.lowerBound, .max - count)
    return first..<first + count
  }
}
