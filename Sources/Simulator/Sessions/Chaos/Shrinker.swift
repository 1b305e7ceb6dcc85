import Checkers
import Engine

/// Minimizes a failing script, making sure that it still violates the same guarantee. The shrinker removes
/// commands, merges several faults into one, ends the run sooner, shortens gaps and rounds times.
package struct Shrinker: Sendable {
  /// Returns the violation to keep, if a candidate's run has it.
  package typealias Judge = @Sendable (any World, Script) -> Violation?

  /// The system, its settings and the seed, without any of the script.
  package let base: Scenario
  /// How the smallest script violates the guarantee that it must keep violating.
  package private(set) var violation: Violation
  /// The smallest failing script found. Its `until` is always set.
  package private(set) var script: Script
  /// The number of commands in the original script.
  package let originalCommandCount: Int
  /// The number of candidate scripts that were run.
  package private(set) var runCount: Int = 0
  /// The number of events in those runs.
  package private(set) var eventCount: Int = 0

  /// The kinds of fault that the script has to stay within.
  private let kinds: [FaultKind]
  /// The run before its first event, with its settings.
  private let initialWorld: any World
  /// How long each candidate goes on after its last command, if the violation only counts once the system
  /// has settled. A write that can't be read in the middle of a fault may well come back.
  private var settlingTime: Duration?
  /// Whether `script` has been seen to fail.
  private var isConfirmed: Bool = false
  private var rejected: [Script] = []
  private let maxRuns: Int
  private let maxEvents: Int
  private let judge: Judge?
  private let shouldContinue: @Sendable () -> Bool

  /// Shrinks a script. Returns nil if it doesn't reproduce the violation, or if shrinking is stopped before
  /// that's confirmed.
  ///
  /// - Parameters:
  ///   - recoveryTime: How long the system may take to recover, if that's longer than it declares.
  ///   - maxRuns: The maximum number of candidates to run.
  ///   - maxEvents: No candidate starts once the earlier ones have taken this many events.
  ///   - judge: Takes the place of the system's guarantees, for a harm that it may not promise against.
  ///   - shouldContinue: Called periodically. Return false to stop with the best script so far.
  package init?(
    _ original: Script, causing violation: Violation, in base: Scenario, kinds: [FaultKind],
    recoveryTime: Duration? = nil, maxRuns: Int = 500, maxEvents: Int = .max, judge: Judge? = nil,
    while shouldContinue: @escaping @Sendable () -> Bool = { true }
  ) {
    self.base = base
    self.violation = violation
    self.kinds = kinds
    self.maxRuns = maxRuns
    self.maxEvents = maxEvents
    self.judge = judge
    self.shouldContinue = shouldContinue
    script = original
    originalCommandCount = original.commands.count
    initialWorld = base.initialWorld
    let fullTime = recoveryTime ?? initialWorld.recoveryTime
    let losesWrite = guarantee == HistoryGuarantee.lostAcked.summary
    if requiresProgress, fullTime > initialWorld.recoveryTime { settlingTime = fullTime }
    // Most writes that come back do so at once, so the full wait is left for the final script.
    if losesWrite { settlingTime = fullTime * 3 / 10 }
    guard shrink() else { return nil }
    guard losesWrite, !staysLost(for: fullTime) else { return }
    script = original
    self.violation = violation
    settlingTime = fullTime
    _ = shrink()
  }

  /// Shrinks the script of a seed that failed a chaos test.
  package init?(
    _ failure: Chaos.FailingSeed, of chaos: Chaos, maxRuns: Int = 500,
    while shouldContinue: @escaping @Sendable () -> Bool = { true }
  ) {
    self.init(
      Script(commands: failure.commands, until: Position(chaos.end)), causing: failure.violation,
      in: chaos.scenario(seed: failure.seed), kinds: chaos.kinds ?? chaos.entry.schema.guarantees.survives,
      maxRuns: maxRuns, while: shouldContinue)
  }

  package var guarantee: String { violation.guarantee }

  /// Whether it's a liveness guarantee, which is only checked once all faults have healed.
  package var requiresProgress: Bool { violation.isLivenessViolation }

  /// The run of the smallest script.
  package var run: Run { base.run(of: script) }

  /// The faults in the smallest script.
  package var faults: [ScriptedFault] { ScriptedFault.all(in: script.commands, on: initialWorld) }

  private var shouldStop: Bool { runCount >= maxRuns || eventCount >= maxEvents || !shouldContinue() }
  private var end: Instant { script.until?.instant ?? violation.time }

  /// Returns false if the script doesn't cause the violation to begin with.
  private mutating func shrink() -> Bool {
    let failsEarly = violation.earliestEnd.map { tryCandidate(script.commands, until: $0) } ?? false
    guard failsEarly || tryCandidate(script.commands, until: end) else { return false }
    dropOtherRequests()
    // A long script is slow to take apart, and one fault often does the work of all of them.
    if faults.count > 3 { _ = merge(faults[...]) }
    shortenEnd()
    dropCommands()
    mergeFaults()
    shortenEnd()
    shortenGaps()
    dropCommands()
    roundTimes()
    dropCommands()
    return true
  }

  // MARK: Judging a candidate

  private func staysLost(for time: Duration) -> Bool {
    var world = WorldDriver(untilStormOrEndOf: run).world
    world.run(until: world.now + time)
    return judge.map { $0(world, script) != nil } ?? (world.lostAcknowledgedCount > 0)
  }

  private func violation(in world: any World, of candidate: Script) -> Violation? {
    if let judge { return judge(world, candidate) }
    let verdict = RunVerdict(
      of: world, requiresProgress: requiresProgress,
      requiresLinearizability: guarantee == Violation.linearizabilityGuarantee,
      within: .standard(while: shouldContinue))
    return verdict.violations.first { $0.guarantee == guarantee }
  }

  /// Runs a candidate script and adopts it if it still violates the guarantee. Returns true if it was
  /// adopted.
  private mutating func tryCandidate(_ commands: [Timed<Command>], until end: Instant) -> Bool {
    let commands = sortedByPosition(commands)
    let end = settlingTime.map { (commands.last?.position.instant ?? .zero) + $0 } ?? end
    let candidate = Script(commands: commands.filter { $0.position.instant <= end }, until: Position(end))
    if isConfirmed, candidate == script { return true }
    guard !shouldStop, !rejected.contains(candidate) else { return false }
    // A replica that's reimaged, and then never restarted, is no longer a fault that the system tolerates.
    let staysWithinKinds = ScriptedFault.all(in: candidate.commands, on: initialWorld).areAmong(kinds)
    guard staysWithinKinds || !faults.areAmong(kinds) else { return false }
    runCount += 1
    let world = WorldDriver(untilStormOrEndOf: base.run(of: candidate), while: shouldContinue).world
    eventCount += world.eventCount
    guard let found = violation(in: world, of: candidate), shouldContinue(),
      settlingTime == nil || world.unhealedFaults.isEmpty
    else {
      rejected.append(candidate)
      return false
    }
    script = candidate
    isConfirmed = true
    violation = found
    return true
  }

  // MARK: Fewer commands

  /// Tries keeping only the requests that the violation is about, which takes one run instead of dozens.
  private mutating func dropOtherRequests() {
    let evidence = violation.operations
    let commands = script.commands.filter { timed in
      guard case .call(let sender, _) = timed.content else { return true }
      return evidence.contains { $0.client == sender && $0.invoked == timed.position.instant }
    }
    _ = tryCandidate(commands, until: end)
  }

  private mutating func dropCommands() {
    DeltaDebugging.removeChunks(from: script.commands) { tryCandidate($0, until: end) }
  }

  /// Replaces ever smaller groups of consecutive faults with a single one.
  private mutating func mergeFaults() {
    var size = faults.count
    while size > 1, !shouldStop {
      var first = 0
      while first + size <= faults.count {
        if !merge(faults[first..<first + size]) { first += max(1, size / 2) }
      }
      size = size > 3 ? size / 2 : size - 1
    }
  }

  /// Tries one fault on each node in place of a group, for as long as the group lasted.
  private mutating func merge(_ group: ArraySlice<ScriptedFault>) -> Bool {
    guard let first = group.first, !shouldStop else { return false }
    let others = faults.filter { !group.contains($0) }
    let removed = Set(group.flatMap { [$0.index] + $0.repairs }).subtracting(others.flatMap(\.repairs))
    let kept = script.commands.enumerated().filter { !removed.contains($0.offset) }.map(\.element)
    let repairTime = group.allSatisfy { $0.end != nil } ? group.compactMap(\.end).max() : nil
    // A lone fault usually has to come just before the write that goes missing, or just after it.
    let write = others.isEmpty ? violation.operations.first : nil
    let starts = [write.map { $0.invoked - .milliseconds(1) }, write?.returned, first.start]
    for start in starts.compactMap(\.self).uniqued() where start > .zero {
      for node in base.roster.nodes.indices.map(NodeID.init) {
        let isolation: Fault? = kinds.contains(.partition) ? .isolate([node]) : nil
        let retargeted = group.lazy.compactMap { $0.fault.retargeted(at: node) }.first
        for case let fault? in [isolation, retargeted] {
          var commands = kept + [Timed(Position(start), .fault(fault))]
          if let repairTime, let repair = fault.repair {
            commands.append(Timed(Position(max(start, repairTime)), .fault(repair)))
          }
          if tryCandidate(commands, until: end) { return true }
        }
      }
    }
    return false
  }

  // MARK: Simpler times

  private mutating func shortenEnd() {
    if settlingTime != nil || violation.earliestEnd.map({ tryCandidate(script.commands, until: $0) }) == true
    {
      return
    }
    func middle(_ early: Instant, _ late: Instant) -> Instant? {
      late - early > .milliseconds(1) ? early + (late - early) / 2 : nil
    }
    DeltaDebugging.bisect(from: end, toward: .zero, middle: middle) {
      tryCandidate(script.commands, until: $0)
    }
  }

  /// Shortens each long gap between commands by shifting all the later commands earlier. The short ones stay,
  /// since they make the run easier to follow.
  private mutating func shortenGaps() {
    var index = 0
    while index < script.commands.count, !shouldStop {
      let instants = script.commands.map(\.position.instant)
      let gap = instants[index] - (index == 0 ? .zero : instants[index - 1])
      // The last two candidates shift by whole seconds, which keeps commands in phase with periodic events.
      let subsecondPart = Duration.microseconds(gap.inMicroseconds % 1_000_000)
      let candidateGaps = [.milliseconds(100), subsecondPart, .seconds(1) + subsecondPart]
      for newGap in candidateGaps where newGap < gap && gap > .seconds(2) {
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
      if tryRounding(to: script.commands.map { $0.rounded(to: unit) }) { break }
    }
    var index = 0
    while index < script.commands.count {
      for unit in units where !shouldStop {
        var commands = script.commands
        commands[index] = commands[index].rounded(to: unit)
        if commands[index] == script.commands[index] || tryRounding(to: commands) { break }
      }
      index += 1
    }
    shortenEnd()
    for unit in units where end.microseconds % unit != 0 {
      let roundedEnd = (end.microseconds / unit + 1) * unit
      if tryCandidate(script.commands, until: Instant(microseconds: roundedEnd)) { break }
    }
  }

  /// Refuses to put two commands at one instant if they were visibly apart, since that hides their order.
  private mutating func tryRounding(to commands: [Timed<Command>]) -> Bool {
    let times = zip(script.commands, commands).map { (old: $0.position.instant, new: $1.position.instant) }
    let hidesOrder = zip(times, times.dropFirst()).contains {
      $1.new <= $0.new && $1.old - $0.old > .milliseconds(2)
    }
    return !hidesOrder && tryCandidate(commands, until: end)
  }
}

extension Violation {
  /// The first moment that shows the violation, if its cause says.
  fileprivate var earliestEnd: Instant? {
    switch cause {
    case .event, .notLinearizable: time
    case .staleRead(let read, _, _): read.returned
    default: nil
    }
  }

  /// The requests that it's about, starting with the write.
  fileprivate var operations: [Engine.Operation] {
    switch cause {
    case .lostWrite(let write, _): [write]
    case .staleRead(let read, let write, _): [write, read].compactMap(\.self)
    default: []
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
