import Checkers
import Engine

/// Minimizes a failing script, making sure that it still violates the same guarantee. The shrinker removes
/// commands, ends the run sooner, shortens gaps and rounds times.
package struct Shrinker: Sendable {
  package let chaos: Chaos
  package let seed: UInt64
  /// The guarantee that the script must keep violating.
  package let guarantee: String
  /// Whether `guarantee` is a liveness guarantee, which is only checked once all faults have healed.
  package let requiresProgress: Bool
  /// The smallest failing script found. Its `until` is always set.
  package private(set) var script: Script
  /// The number of commands in the original script.
  package let originalCommandCount: Int
  /// The number of candidate scripts that were run.
  package private(set) var runCount = 0
  private let maxRuns: Int
  private let shouldContinue: @Sendable () -> Bool

  /// Shrinks a failure's script. Returns nil if the script doesn't reproduce the violation, or if shrinking
  /// is stopped before that's confirmed.
  ///
  /// - Parameters:
  ///   - maxRuns: The maximum number of candidates to run.
  ///   - shouldContinue: Called periodically. Return false to stop with the best script so far.
  package init?(
    _ failure: Chaos.FailingSeed, of chaos: Chaos, maxRuns: Int = 500,
    while shouldContinue: @escaping @Sendable () -> Bool = { true }
  ) {
    self.chaos = chaos
    seed = failure.seed
    guarantee = failure.violation.guarantee
    self.maxRuns = maxRuns
    self.shouldContinue = shouldContinue
    let guarantees = chaos.entry.schema.guarantees
    let safetyGuarantees =
      guarantees.invariants + guarantees.historyGuarantees.map(\.summary)
      + [Violation.noStormGuarantee, Violation.linearizabilityGuarantee]
    requiresProgress = !safetyGuarantees.contains(guarantee)
    script = Script(commands: failure.commands, until: Position(chaos.end))
    originalCommandCount = failure.commands.count
    let failsByViolationTime = tryCandidate(failure.commands, until: failure.violation.time)
    guard failsByViolationTime || tryCandidate(failure.commands, until: chaos.end) else { return nil }
    shortenEnd()
    dropCommands()
    shortenEnd()
    shortenGaps()
    dropCommands()
    roundTimes()
    dropCommands()
  }

  private var shouldStop: Bool { runCount >= maxRuns || !shouldContinue() }
  private var end: Instant { script.until?.instant ?? chaos.end }

  /// Runs a candidate script and adopts it if it still violates the guarantee. Returns true if it was
  /// adopted.
  private mutating func tryCandidate(_ commands: [Timed<Command>], until end: Instant) -> Bool {
    guard !shouldStop else { return false }
    runCount += 1
    let candidate = Script(
      commands: sortedByPosition(commands).filter { $0.position.instant <= end }, until: Position(end))
    let run = chaos.run(candidate, seed: seed)
    let world = WorldDriver(untilStormOrEndOf: run, while: shouldContinue).world
    let verdict = RunVerdict(
      of: world, requiresProgress: requiresProgress,
      requiresLinearizability: guarantee == Violation.linearizabilityGuarantee,
      within: .standard(while: shouldContinue))
    guard shouldContinue(), verdict.violations.contains(where: { $0.guarantee == guarantee }) else {
      return false
    }
    script = candidate
    return true
  }

  private mutating func shortenEnd() {
    func middle(_ early: Instant, _ late: Instant) -> Instant? {
      late - early > .milliseconds(1) ? early + (late - early) / 2 : nil
    }
    DeltaDebugging.bisect(from: end, toward: .zero, middle: middle) {
      tryCandidate(script.commands, until: $0)
    }
  }

  private mutating func dropCommands() {
    DeltaDebugging.removeChunks(from: script.commands) { tryCandidate($0, until: end) }
  }

  /// Shortens each gap between commands by shifting all the later commands earlier.
  private mutating func shortenGaps() {
    var index = 0
    while index < script.commands.count, !shouldStop {
      let instants = script.commands.map(\.position.instant)
      let gap = instants[index] - (index == 0 ? .zero : instants[index - 1])
      // The last two candidates shift by whole seconds, which keeps commands in phase with periodic events.
      let subsecondPart = Duration.microseconds(gap.inMicroseconds % 1_000_000)
      let candidateGaps = [.zero, .milliseconds(100), subsecondPart, .seconds(1) + subsecondPart]
      for newGap in candidateGaps where newGap < gap {
        if index == 0, newGap == .zero { continue }  // No node has started yet at 0 s.
        let shift = gap - newGap
        let commands = script.commands.enumerated().map { offset, timed in
          offset < index ? timed : timed.moved(to: timed.position.instant - shift)
        }
        if tryCandidate(commands, until: end - shift) || tryCandidate(commands, until: end) { break }
      }
      index += 1
    }
  }

  /// Rounds times to the coarsest unit that preserves the failure: first all the commands at once, then each
  /// one individually, and finally the end of the run.
  private mutating func roundTimes() {
    let units: [Int64] = [1_000_000, 100_000, 10_000, 1_000]
    for unit in units {
      let commands = script.commands.map { $0.rounded(to: unit) }
      if tryCandidate(commands, until: end) { break }
    }
    var index = 0
    while index < script.commands.count {
      for unit in units where !shouldStop {
        var commands = script.commands
        commands[index] = commands[index].rounded(to: unit)
        if commands[index] == script.commands[index] || tryCandidate(commands, until: end) { break }
      }
      index += 1
    }
    shortenEnd()
    for unit in units where end.microseconds % unit != 0 {
      let roundedEnd = (end.microseconds / unit + 1) * unit
      if tryCandidate(script.commands, until: Instant(microseconds: roundedEnd)) { break }
    }
  }
}

extension Timed<Command> {
  fileprivate func moved(to instant: Instant) -> Timed { Timed(Position(instant), content) }

  /// Returns the command with its time, and its duration if it's a freeze or a clog, rounded to a positive
  /// multiple of `unit` microseconds.
  fileprivate func rounded(to unit: Int64) -> Timed {
    func round(_ microseconds: Int64) -> Int64 { max(unit, (microseconds + unit / 2) / unit * unit) }
    var copy = self
    copy.position = Position(Instant(microseconds: round(position.instant.microseconds)))
    switch content {
    case .fault(.freeze(let node, let duration?)):
      copy.content = .fault(.freeze(node, for: .microseconds(round(duration.inMicroseconds))))
    case .fault(.clog(let links, let duration)):
      copy.content = .fault(.clog(links, for: .microseconds(round(duration.inMicroseconds))))
    default: break
    }
    return copy
  }
}
