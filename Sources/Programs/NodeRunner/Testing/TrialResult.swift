import Engine
import Figures
import Maelstrom
import Sessions

/// What happened in one trial.
package struct TrialResult: Sendable {
  /// Whether a fresh set of processes did the same thing when given the same inputs.
  package enum Repeatability: Equatable, Sendable {
    case unchecked, repeatable
    /// The nodes ran on the real clock.
    case realTime
    case diverged(Divergence)
  }

  /// The trial, without any faults that the run didn't last long enough to see.
  package private(set) var trial: Trial
  /// What the test did to the nodes before they failed, with a sentence for each fault or step.
  package private(set) var faults: [String] = []
  package let statistics: TestStatistics
  /// The most telling thing that went wrong, or nil if nothing did.
  package private(set) var failure: TestFailure?
  /// Why the run proves nothing either way. It's nil if the run passed or failed.
  package internal(set) var unknownReason: String?
  /// Advice about the program that doesn't fail the test, one for each kind.
  package internal(set) var warnings: [NodeProblem.Kind: String]
  package internal(set) var repeatability = Repeatability.unchecked
  /// The lines of a recording of the run. It's nil unless the run failed, and is short enough to open.
  package private(set) var recording: [String]?
  /// Everything that happened in the run, if the plan asks to keep it.
  package internal(set) var trace: [TraceEntry] = []
  /// A measure of how much work the run took.
  let eventCount: Int
  /// How the program sends values. It's only worked out if one went missing.
  private(set) var encoding: ValueEncoding?

  /// Judges a finished run.
  ///
  /// - Parameter encoding: That of the run that this one was shrunk from, if any.
  init(_ driver: TrialDriver, of trial: Trial, plan: TestPlan, encoding: ValueEncoding? = nil) {
    let world = driver.world
    let verdict =
      driver.interruption != nil
      ? nil
      : plan.workload.check(
        world.history, in: world.roster, finalPhaseStart: driver.finalPhaseStart,
        options: plan.workloadOptions, staleReads: world.staleReads)
    self.trial = trial
    let disruptions = driver.disruptions.filter { $0.start <= world.now }
    self.trial.disruptions = disruptions.map { $0.delayed(by: .zero - driver.startupTime) }
    eventCount = world.eventCount
    statistics = TestStatistics(
      of: world, workload: plan.workload, stableLatencies: verdict?.stableLatencies ?? [],
      finalPhaseStart: driver.finalPhaseStart)
    let advice = world.nodeProblems.filter(\.kind.isWarning).map { ($0.kind, $0.message) }
    warnings = Dictionary(advice) { first, _ in first }
    let trail = verdict?.failures.first?.missing.flatMap { ValueTrail(of: $0, in: world, encoding: encoding) }
    self.encoding = trail?.encoding
    failure = Self.failure(of: driver, verdict)?.showingStandardError(in: world).adding(
      trail?.paragraphs ?? [])
    if !world.stateReports.isEmpty || plan.checksRaft {
      failure = Self.explain(failure, asRaftIn: world, plan)
    }
    if let verdict, failure == nil {
      failure = plan.unmetRequirements(statistics, of: world).first?.showingStandardError(in: world)
      if failure == nil { unknownReason = verdict.unknownReason }
    } else if driver.interruption == .stopped, failure == nil {
      unknownReason = world.stopReason?.message(in: world.roster)
    }
    if [.lowAvailability, .anomaly("nothing-succeeded")].contains(failure?.kind) {
      failure = failure?.adding(Self.lateElection(in: world))
    }
    let steps = driver.steps.filter { $0.time <= failure?.time ?? world.now }
    faults =
      disruptions.map { $0.summary(in: world.roster) }
      + steps.map { "At \(preciseText($0.time - .zero)), \($0.text)." }
    let run = driver.run.run(wasInterrupted: driver.interruption != nil)
    if let failure, run.scenario.script.count <= TextLimits.maxCommands {
      var notes = Notice.notes(ofTestFailureAt: failure.time ?? world.now, explanation: failure.explanation)
      if let trail { notes[0] += " " + trail.recordingFields }
      recording =
        RecordingText.lines(of: Session(resuming: run), in: nil)
        + notes.map { Claim.note(printablePath($0)).text }
    }
  }

  private static func failure(of driver: TrialDriver, _ verdict: WorkloadVerdict?) -> TestFailure? {
    switch driver.interruption {
    case nil:
      verdict?.failures.first.map { TestFailure(.anomaly($0.kind), at: $0.time, $0.explanation) }
        ?? driver.outage
    case .failed(let failure): failure
    case .messageStorm: storm(in: driver.world)
    case .nodeProblem: firstProblem(in: driver.world)
    case .canceled, .stopped: nil
    }
  }

  /// Adds what the state reports say to a failure. If the plan calls for Raft, they can also cause one.
  private static func explain(_ failure: TestFailure?, asRaftIn world: any World, _ plan: TestPlan)
    -> TestFailure?
  {
    if plan.checksRaft, let failure = serviceUse(in: world) { return failure }
    let checker = RaftChecker(world, serverCount: plan.cluster.nodeCount)
    let end = failure?.time ?? world.now
    // A broken rule is closer to the bug than whatever went wrong because of it.
    let violation = checker.failure.flatMap { $0.time ?? .zero <= end ? $0 : nil }
    if plan.checksRaft, let violation {
      return violation.adding([checker.leaderChanges(until: violation.time ?? end)].compactMap { $0 })
    }
    guard let failure, failure.kind.isAnomaly, failure.time != nil else { return failure }
    let cause = violation.map { "The state reports may show why. " + $0.explanation }
    return failure.adding([cause, checker.leaderChanges(until: end)].compactMap { $0 })
  }

  /// Returns a paragraph of advice if the nodes have roles, and many requests came before they had a leader.
  private static func lateElection(in world: any World) -> [String] {
    let reports = world.stateReports.filter { $0.role != nil && $0.term != nil }
    let elected = reports.first(where: \.isLeader)?.time
    let earlyCount = world.history.count { $0.invoked < elected ?? world.now }
    guard !reports.isEmpty, earlyCount > world.operationCount / 4 else { return [] }
    return [
      "No node reported being the leader" + (elected.map { " until \(preciseText($0 - .zero))" } ?? "")
        + ". Try a shorter election timeout, and remember that a lone node wins with just its own vote."
    ]
  }

  private static func serviceUse(in world: any World) -> TestFailure? {
    let used = world.programNodes.firstIndex { $0.isService && $0.record.receivedCount > 0 }
    return used.map { index in
      TestFailure(
        .anomaly("uses-service"),
        "Your nodes sent a message to the \(world.roster.nodes[index]) service, which never fails. In this "
          + "test, n0 and the other nodes have to agree among themselves.")
    }
  }

  private static func firstProblem(in world: any World) -> TestFailure? {
    world.nodeProblems.first { !$0.kind.isWarning }.map { problem in
      TestFailure(.nodeProblem(problem.kind), at: problem.time, problem.message)
    }
  }

  private static func storm(in world: any World) -> TestFailure {
    TestFailure(
      .messageStorm, at: world.now,
      "The nodes sent each other \(world.messageCounts.betweenServers) messages in "
        + "\(preciseText(world.now - .zero)), so we stopped the run. This usually means that messages are "
        + "going around in circles. Pass a value on only the first time you see it, and never answer a reply."
    )
  }
}
