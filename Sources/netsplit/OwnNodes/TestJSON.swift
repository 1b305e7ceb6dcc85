import Engine
import NodeRunner

/// The report of `netsplit test --json`. Times are in microseconds, and what doesn't apply is left out.
struct TestJSON: Encodable {
  struct Percentiles: Encodable {
    let p50: Int64?
    let p95: Int64?
    let p99: Int64?
    let max: Int64

    init?(_ histogram: LatencyHistogram) {
      guard let longest = histogram.percentile(100) else { return nil }
      p50 = histogram.percentile(50)?.inMicroseconds
      p95 = histogram.percentile(95)?.inMicroseconds
      p99 = histogram.percentile(99)?.inMicroseconds
      max = longest.inMicroseconds
    }
  }

  /// The first failure, after shrinking.
  struct Failure: Encodable {
    let seed: UInt64
    let kind: String
    let explanation: String
    let time: Int64?
    let faults: [String]
    let faultCountBeforeShrinking: Int
    let timeLimit: Int64
    let recording: String?
    let replayCommand: String?
    let rerunCommand: String?

    init?(_ outcome: TestOutcome) {
      guard let original = outcome.firstFailure, let example = outcome.example, let failure = example.failure
      else { return nil }
      seed = example.trial.seed
      kind = failure.kind.name
      explanation = failure.explanation
      time = failure.time?.microseconds
      faults = example.faults
      faultCountBeforeShrinking = original.trial.disruptions.count
      timeLimit = example.trial.end.microseconds
      recording = outcome.recordingPath
      replayCommand = outcome.replayCommand
      rerunCommand = outcome.rerunCommand
    }
  }

  let workload: String
  let verdict: TestOutcome.Verdict
  let seedCount: UInt64
  let passedCount: Int
  let failedSeeds: [UInt64]
  let unknownSeeds: [UInt64]
  let unknownReason: String?
  let operationCount: Int
  let overlapCount: Int
  let availability: Double?
  let serverMessageCount: Int
  let messagesPerOperation: Double?
  let latency: Percentiles?
  let stableLatency: Percentiles?
  let repeatable: Bool?
  let warnings: [String]
  let untriedFaults: [String]
  let failure: Failure?

  init(_ outcome: TestOutcome, of plan: TestPlan) {
    workload = plan.workload.rawValue
    verdict = outcome.verdict
    seedCount = outcome.seedCount
    passedCount = outcome.passedCount
    failedSeeds = outcome.failedSeeds
    unknownSeeds = outcome.unknownSeeds
    unknownReason = outcome.firstUnknownReason
    operationCount = outcome.statistics.operationCount
    overlapCount = outcome.statistics.overlapCount
    availability = outcome.statistics.availability
    serverMessageCount = outcome.statistics.serverMessageCount
    messagesPerOperation = outcome.statistics.messagesPerOperation
    latency = Percentiles(outcome.statistics.latencies)
    stableLatency = Percentiles(outcome.statistics.stableLatencies)
    repeatable = outcome.repeatability == .unchecked ? nil : outcome.repeatability == .repeatable
    warnings = outcome.warnings
    untriedFaults = outcome.untriedNemeses.map(\.rawValue)
    failure = Failure(outcome)
  }
}
