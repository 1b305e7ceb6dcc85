import Engine
import Sessions

/// Simplifies a failing trial while it keeps failing in the same way. It removes faults, ends the run sooner,
/// and makes the remaining faults smaller and shorter.
///
/// Every candidate runs real processes, which is thousands of times slower than running a model. So unlike
/// `Shrinker`, this settles for coarse times and gives up after a few dozen runs.
package struct TrialShrinker {
  /// The simplest failing trial found.
  package private(set) var trial: Trial
  /// The number of candidates that were run.
  package private(set) var runCount = 0
  /// Whether the search ran to its end, in which case the failure needs every remaining fault.
  package private(set) var isComplete = true
  private var rejected: [Trial] = []
  private let stillFails: (Trial) -> Bool?

  package static let maxRuns = 40
  /// Times are multiples of this many microseconds.
  private static let timeStep: Int64 = 500_000

  /// Shrinks a trial that's known to fail.
  ///
  /// - Parameters:
  ///   - mayShorten: Whether the run may end sooner. That would distort a failure that's about an average.
  ///   - stillFails: Runs a candidate. Return nil to stop with the best trial so far.
  package init(_ trial: Trial, mayShorten: Bool, stillFails: @escaping (Trial) -> Bool?) {
    self.trial = trial
    self.stillFails = stillFails
    removeDisruptions()
    if mayShorten { shortenRun() }
    for index in self.trial.disruptions.indices {
      narrowDisruption(at: index)
      if mayShorten { shortenDisruption(at: index) }
    }
    removeDisruptions()
  }

  /// Runs a candidate, and adopts it if it still fails. Returns whether it did.
  private mutating func adopt(_ candidate: Trial) -> Bool {
    guard isComplete, !rejected.contains(candidate) else { return false }
    guard runCount < Self.maxRuns, let fails = stillFails(candidate) else {
      isComplete = false
      return false
    }
    runCount += 1
    if fails { trial = candidate } else { rejected.append(candidate) }
    return fails
  }

  /// Removes all the faults, or else ever smaller groups of them, until no single one can be removed.
  private mutating func removeDisruptions() {
    let all = trial.disruptions
    DeltaDebugging.removeChunks(from: all, firstSize: all.count, nextSize: { ($0 + 1) / 2 }) {
      adopt(Trial(seed: trial.seed, disruptions: $0, end: trial.end))
    }
  }

  private mutating func shortenRun() {
    let lastStart = trial.disruptions.last?.start ?? .zero
    DeltaDebugging.bisect(from: trial.end, toward: lastStart, middle: Self.time) {
      adopt(trial.ending(at: $0))
    }
  }

  private mutating func narrowDisruption(at index: Int) {
    var options = trial.disruptions[index].narrowed
    while let option = options.popLast() {
      var candidate = trial
      candidate.disruptions[index] = option
      if adopt(candidate) { options = option.narrowed }
    }
  }

  private mutating func shortenDisruption(at index: Int) {
    let disruption = trial.disruptions[index]
    DeltaDebugging.bisect(from: disruption.end, toward: disruption.start, middle: Self.time) { end in
      var candidate = trial
      candidate.disruptions[index].end = end
      return adopt(candidate)
    }
  }

  /// Returns a round time near the middle, or nil if there's none strictly between the two.
  private static func time(between early: Instant, and late: Instant) -> Instant? {
    let middle = (early.microseconds + late.microseconds) / 2
    let rounded = Instant(microseconds: (middle + timeStep / 2) / timeStep * timeStep)
    return early < rounded && rounded < late ? rounded : nil
  }
}
