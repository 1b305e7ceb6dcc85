import Engine
import Synchronization

/// Tests a program by running trials of a plan. Any number of threads can use it at once.
package final class ProgramTest: Sendable {
  /// A failure after shrinking.
  package struct ShrunkFailure: Sendable {
    /// The result of the simplest trial that failed in the same way.
    package let result: TrialResult
    package let runCount: Int
    /// Whether the search ran to its end, in which case the failure needs every remaining fault.
    package let isComplete: Bool
  }

  private struct State {
    var isCanceled = false
    var runningClusters: [ProgramCluster] = []
  }

  package let plan: TestPlan
  private let program: NodeProgram
  private let state = Mutex(State())

  /// How many events shrinking may spend, which is about a minute's worth for a node written in Python.
  private static let shrinkingBudget = 300_000

  package init(_ plan: TestPlan, _ program: NodeProgram) {
    self.plan = plan
    self.program = program
  }

  /// Runs a trial on new processes, which are gone when it returns. Returns nil if the test was canceled.
  package func run(_ trial: Trial, checksRepeatability: Bool = false) -> TrialResult? {
    run(trial, checksRepeatability: checksRepeatability, encoding: nil)
  }

  private func run(_ trial: Trial, checksRepeatability: Bool, encoding: ValueEncoding?) -> TrialResult? {
    guard !isCanceled else { return nil }
    let cluster = ProgramCluster(
      program, plan.cluster, seed: trial.seed,
      longClientTimeout: plan.schedule(for: trial.seed)?.longClientTimeout)
    state.withLock { $0.runningClusters.append(cluster) }
    defer {
      cluster.stop()
      state.withLock { $0.runningClusters.removeAll { $0.table === cluster.table } }
    }
    let driver = TrialDriver(trial, of: plan, in: cluster.scenario) { self.isCanceled }
    guard !isCanceled else { return nil }
    var result = TrialResult(driver, of: trial, plan: plan, encoding: encoding)
    if result.failure == nil, result.unknownReason == nil {
      result.unknownReason =
        HiddenChannel.explanation(of: driver.world, workload: plan.workload)
        ?? cluster.table.changedSharedFile.map(Self.explanation(ofChangeTo:))
    }
    if plan.keepsTrace { result.trace = (0..<driver.world.traceCount).map(driver.world.traceView) }
    // Someone who asked for real time doesn't need advice on avoiding it.
    if program.isRealTime { result.warnings[.realTime] = nil }
    if !cluster.isRepeatable {
      result.repeatability = .realTime
    } else if checksRepeatability, driver.interruption == nil {
      result.repeatability = cluster.verifyRepeatability().map { .diverged($0) } ?? .repeatable
    }
    return isCanceled ? nil : result
  }

  /// Looks for a simpler trial that fails in the same way. If the test is canceled, it returns the best one
  /// so far.
  ///
  /// Returns nil for failures that aren't worth shrinking: a node's problem already names the line at fault,
  /// a schedule has no faults to spare, and a run on the real clock is slow and may not fail twice.
  package func shrink(_ failing: TrialResult) -> ShrunkFailure? {
    guard let kind = failing.failure?.kind, !kind.isNodeProblem, plan.schedules.isEmpty,
      failing.repeatability != .realTime
    else {
      return nil
    }
    var simplest = failing
    var eventCount = 0
    let shrinker = TrialShrinker(failing.trial, mayShorten: kind.isAnomaly) { candidate in
      guard eventCount < Self.shrinkingBudget,
        let result = self.run(candidate, checksRepeatability: false, encoding: failing.encoding)
      else { return nil }
      eventCount += result.eventCount
      guard result.failure?.kind == kind else { return false }
      simplest = result
      return true
    }
    return ShrunkFailure(result: simplest, runCount: shrinker.runCount, isComplete: shrinker.isComplete)
  }

  /// Stops the trials in progress, and any later ones.
  package func cancel() {
    let clusters = state.withLock { state in
      state.isCanceled = true
      return state.runningClusters
    }
    for cluster in clusters { cluster.stop() }
  }

  private static func explanation(ofChangeTo path: String) -> String {
    "A node changed its copy of \(printableExcerpt(of: path)). That's too big to copy for each node, or "
      + "outside this folder, so the nodes shared it, and the run proves nothing. Write to NETSPLIT_DISK."
  }

  private var isCanceled: Bool { state.withLock { $0.isCanceled } }
}
