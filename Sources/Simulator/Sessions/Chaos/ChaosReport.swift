import Engine

/// A line of output from `netsplit chaos`. `MergedChaosReport` parses these to combine several reports.
package enum ChaosLine: Equatable, Sendable {
  /// The first line, which identifies the job and its seeds.
  case header(job: String, seeds: Range<UInt64>, shard: Shard)
  /// A seed that violated a guarantee.
  case violation(UInt64, message: String)
  /// The shell command that reproduces the preceding violation.
  case reproduce(String)
  /// The shell command that opens the violating run interactively.
  case show(String)
  /// The last line: how many of the shard's seeds were run. Seeds always run in order, so the
  /// count also identifies which ones were run.
  case summary(UInt64, of: UInt64, violationCount: Int)

  package var text: String {
    switch self {
    case .header(let job, let seeds, let shard):
      "chaos: \(job); seeds \(seeds.lowerBound)..<\(seeds.upperBound)"
        + (shard == .unsharded ? "" : ", shard \(shard.text)")
    case .violation(let seed, let message): "seed \(seed): \(message)"
    case .reproduce(let command): "reproduce: \(command)"
    case .show(let command): "show: \(command)"
    case .summary(let count, let total, let violationCount):
      "chaos: \(count) of \(total) seeds, \(violationCount) violated" + (count < total ? ", ended early" : "")
    }
  }

  /// Parses a line of output. Returns nil for anything else, such as a line of a shrunk script.
  package init?(parsing text: String) {
    if let match = text.wholeMatch(of: /chaos: (.*); seeds ([0-9.<]+)(, shard ([0-9\/]+))?/) {
      guard let seeds = try? Range(seeds: String(match.2)),
        let shard = try? match.4.map({ try Shard(parsing: String($0)) }) ?? .unsharded
      else { return nil }
      self = .header(job: String(match.1), seeds: seeds, shard: shard)
    } else if let match = text.wholeMatch(of: /chaos: ([0-9]+) of ([0-9]+) seeds, ([0-9]+) violated.*/) {
      guard let count = UInt64(match.1), let total = UInt64(match.2), let violationCount = Int(match.3) else {
        return nil
      }
      self = .summary(count, of: total, violationCount: violationCount)
    } else if let match = text.wholeMatch(of: /seed ([0-9]+): (.*)/), let seed = UInt64(match.1) {
      self = .violation(seed, message: String(match.2))
    } else if let match = text.wholeMatch(of: /reproduce: (.*)/) {
      self = .reproduce(String(match.1))
    } else if let match = text.wholeMatch(of: /show: (.*)/) {
      self = .show(String(match.1))
    } else {
      return nil
    }
  }
}

/// The combined results of several runs of the same chaos job, such as its shards.
package struct MergedChaosReport: Sendable {
  /// A seed that violated a guarantee, as reported in the output.
  package struct Failure: Equatable, Sendable {
    package let seed: UInt64
    package let message: String
    package var reproduceCommand: String?
    package var showCommand: String?
  }

  package private(set) var job: String?
  /// The failures, with at most one per seed.
  package private(set) var failures: [Failure] = []
  /// The seed ranges that the job is expected to cover.
  private var expectedRanges: [Range<UInt64>] = []
  /// The chaos runs that printed a summary, each with the number of seeds that it completed.
  private var runs: [(seeds: Range<UInt64>, shard: Shard, count: UInt64)] = []

  package init() {}

  /// The widest span of seeds that can be merged.
  static let maxSeeds: UInt64 = 1 << 28

  /// Merges in the output of one or more chaos runs. If a run has no summary line, its seeds count as
  /// missing.
  ///
  /// - Throws: A diagnostic if the lines aren't chaos output or belong to a different job.
  package mutating func add(_ lines: [String]) throws(Diagnostic) {
    var currentRun: (seeds: Range<UInt64>, shard: Shard)?
    for (index, text) in lines.enumerated() {
      func diagnostic(_ message: String) -> Diagnostic { Diagnostic(line: index + 1, column: 1, message) }
      guard let line = ChaosLine(parsing: text) else { continue }
      if case .header(let job, let seeds, let shard) = line {
        guard self.job == nil || self.job == job else {
          throw diagnostic("this is from a different job: \(quotedForMessage(job)), not \(self.job ?? "")")
        }
        self.job = job
        currentRun = (seeds, shard)
        if !expectedRanges.contains(seeds) { expectedRanges.append(seeds) }
        guard let low = expectedRanges.map(\.lowerBound).min(),
          let high = expectedRanges.map(\.upperBound).max(),
          high - low <= Self.maxSeeds
        else { throw diagnostic("more than \(Self.maxSeeds) seeds, too many to merge") }
        continue
      }
      guard let run = currentRun else {
        throw diagnostic("the first line of a chaos run is missing above this one")
      }
      switch line {
      case .header: break
      case .violation(let seed, let message): addFailure(Failure(seed: seed, message: message))
      case .reproduce(let command):
        if let lastIndex = failures.indices.last, failures[lastIndex].reproduceCommand == nil {
          failures[lastIndex].reproduceCommand = command
        }
      case .show(let command):
        if let lastIndex = failures.indices.last, failures[lastIndex].showCommand == nil {
          failures[lastIndex].showCommand = command
        }
      case .summary(let count, let total, _):
        guard total == run.shard.seedCount(outOf: UInt64(run.seeds.count)), count <= total else {
          throw diagnostic("these counts don't match shard \(run.shard.text)")
        }
        runs.append((run.seeds, run.shard, count))
        currentRun = nil
      }
    }
    guard job != nil else { throw Diagnostic(line: 1, column: 1, "expected the output of `netsplit chaos`") }
  }

  private mutating func addFailure(_ failure: Failure) {
    if !failures.contains(where: { $0.seed == failure.seed }) { failures.append(failure) }
  }

  /// How completely a set of reports covers its job's seeds.
  package struct Coverage: Sendable {
    /// The number of distinct seeds that were run.
    package let completedCount: UInt64
    /// The number of seeds in the job.
    package let totalCount: UInt64
    /// The seeds that were never run.
    package let missing: [Range<UInt64>]
    /// The seeds that were run more than once.
    package let repeated: [Range<UInt64>]
  }

  package var coverage: Coverage {
    guard let low = expectedRanges.map(\.lowerBound).min(), let high = expectedRanges.map(\.upperBound).max()
    else {
      return Coverage(completedCount: 0, totalCount: 0, missing: [], repeated: [])
    }
    var runCounts = [UInt8](repeating: 0, count: Int(high - low))
    var isExpected = [Bool](repeating: false, count: runCounts.count)
    for range in expectedRanges {
      for seed in range { isExpected[Int(seed - low)] = true }
    }
    for run in runs {
      for index in 0..<run.count {
        let offset = Int(run.shard.seed(index, of: run.seeds) - low)
        runCounts[offset] = min(2, runCounts[offset] + 1)
      }
    }
    func seedRanges(_ isIncluded: (Int) -> Bool) -> [Range<UInt64>] {
      var result: [Range<UInt64>] = []
      for index in runCounts.indices where isIncluded(index) {
        let seed = low + UInt64(index)
        if let last = result.last, last.upperBound == seed {
          result[result.count - 1] = last.lowerBound..<(seed + 1)
        } else {
          result.append(seed..<(seed + 1))
        }
      }
      return result
    }
    return Coverage(
      completedCount: UInt64(runCounts.count { $0 > 0 }), totalCount: UInt64(isExpected.count { $0 }),
      missing: seedRanges { isExpected[$0] && runCounts[$0] == 0 }, repeated: seedRanges { runCounts[$0] > 1 }
    )
  }

  package var sortedFailures: [Failure] { failures.sorted { $0.seed < $1.seed } }
}
