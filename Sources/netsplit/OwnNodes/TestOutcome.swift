import Engine
import Console
import NodeRunner

/// The combined results of a test's seeds.
struct TestOutcome {
  /// What the test showed. It's `unknown` if nothing failed, but some seed was inconclusive or didn't run.
  enum Verdict: String, Codable {
    case passed, failed, unknown

    /// The status to exit with, or nil for success.
    var exitStatus: ExitStatus? {
      switch self {
      case .passed: nil
      case .failed: .checkFailed
      case .unknown: .unknown
      }
    }
  }

  let seeds: Range<UInt64>
  /// How many seeds have run. They run in order.
  private(set) var runCount = 0
  private(set) var statistics = TestStatistics()
  private(set) var failedSeeds: [UInt64] = []
  private(set) var firstFailure: TrialResult?
  private(set) var unknownSeeds: [UInt64] = []
  private(set) var firstUnknownReason: String?
  /// The first warning of each kind.
  private var warningsByKind: [NodeProblem.Kind: String] = [:]
  /// Whether the first seed's run was repeatable.
  private(set) var repeatability = TrialResult.Repeatability.unchecked
  /// The kinds of random fault that no run has had.
  private(set) var untriedNemeses: [Nemesis] = Nemesis.allCases
  var shrunk: ProgramTest.ShrunkFailure?
  var recordingPath: String?
  var rerunCommand: String?
  /// The same test on more seeds, if it passed with only one.
  var moreSeedsCommand: String?

  init(seeds: Range<UInt64>) { self.seeds = seeds }

  mutating func add(_ result: TrialResult) {
    if runCount == 0 { repeatability = result.repeatability }
    runCount += 1
    untriedNemeses.removeAll(where: result.trial.disruptions.map(\.nemesis).contains)
    statistics.merge(result.statistics)
    warningsByKind.merge(result.warnings) { first, _ in first }
    if result.failure != nil {
      failedSeeds.append(result.trial.seed)
      firstFailure = firstFailure ?? result
    } else if let reason = result.unknownReason {
      unknownSeeds.append(result.trial.seed)
      firstUnknownReason = firstUnknownReason ?? reason
    }
  }

  var seedCount: UInt64 { seeds.upperBound - seeds.lowerBound }
  var passedCount: Int { runCount - failedSeeds.count - unknownSeeds.count }
  var verdict: Verdict {
    if firstFailure != nil { return .failed }
    return passedCount == seedCount ? .passed : .unknown
  }

  /// Advice about the program that doesn't affect the verdict.
  var warnings: [String] {
    let warnings = NodeProblem.Kind.allCases.compactMap { warningsByKind[$0] }
    guard case .diverged(let divergence) = repeatability else { return warnings }
    return warnings + [
      "The same inputs gave different output: \(divergence). Until that's fixed, rerunning a seed may not "
        + "reproduce its failure. Look for files, the network or hardware randomness."
    ]
  }

  /// The failing run to show: the shrunk one, if there is one.
  var example: TrialResult? { shrunk?.result ?? firstFailure }

  var replayCommand: String? { recordingPath.map { "netsplit replay \(shellQuoted($0))" } }
}
