import Engine
import Figures
import Sessions
import Stories

/// A run that violates a guarantee, with the fewest faults that a hunt found.
package struct Break: Sendable {
  /// One of its moves, in words.
  package struct Step: Equatable, Sendable {
    package let time: Instant
    package let text: String
    /// Whether it's a fault or a repair, as opposed to a request.
    package let isFault: Bool

    package var timeText: String { storyTimeText(time) }
  }

  private static let maxShrinkingRuns: Int = 200
  private static let maxShrinkingEvents: Int = 60_000

  package let run: Run
  package let violation: Violation
  /// A fault and its repair count as one, and so do a fault and the operator's response to it.
  package let faultCount: Int
  package let steps: [Step]
  /// Whether the system claims to tolerate all of its faults.
  package let isWithinClaims: Bool
  /// Whether the shrinker has been over it. Until then, there's no `safeguard` either.
  package private(set) var isSimplified: Bool = false
  /// The first of the system's safeguards with which the same moves keep the guarantee.
  package private(set) var safeguard: Safeguard?
  private let base: Scenario
  private let script: Script

  init(_ original: Script, causing violation: Violation, in base: Scenario) {
    let world = WorldDriver(untilStormOrEndOf: base.run(of: original)).world
    let records = (0..<world.traceCount).filter { world.traceKind($0) == .command }.map(world.traceView)
      .filter { $0.command != nil }.dropFirst(base.script.count)
    let moves = zip(original.commands, records).filter { !world.isRefused($1) }
    script = Script(commands: moves.map(\.0), until: original.until)
    run = base.run(of: script)
    self.violation = violation
    self.base = base
    let faults = ScriptedFault.all(in: script.commands, on: world)
    let operatorRequests = world.playground.operatorRequests
    let unprovokedCount = script.commands.count { timed in
      guard case .call(_, let words) = timed.content else { return false }
      return operatorRequests.contains(words[0].text)
        && !faults.contains { $0.covers(timed.position.instant) }
    }
    faultCount = faults.count + unprovokedCount
    isWithinClaims = faults.areAmong(world.schema.guarantees.survives)
    steps = Self.steps(for: moves.map(\.1), in: world)
  }

  /// Returns the break with the fewest faults that the shrinker finds, and the number of events that took.
  func simplified(
    within kinds: [FaultKind], recoveryTime: Duration, while shouldContinue: @escaping @Sendable () -> Bool
  ) -> (found: Break, eventCount: Int) {
    let shrinker = Shrinker(
      script, causing: violation, in: base, kinds: kinds, recoveryTime: recoveryTime,
      maxRuns: Self.maxShrinkingRuns, maxEvents: Self.maxShrinkingEvents, while: shouldContinue)
    guard let shrinker else { return (self, 0) }
    var found = Break(shrinker.script, causing: shrinker.violation, in: base)
    found.isSimplified = true
    let concern = base.initialWorld.narrated?.concerns.first { $0.name == violation.guarantee }
    found.safeguard = concern?.remedy.safeguards.first { [found] in
      found.isPrevented(by: $0, recoveryTime: recoveryTime)
    }
    return (found, shrinker.eventCount)
  }

  /// Reruns the moves with a safeguard, and then repairs everything and waits, in case it only buys time.
  private func isPrevented(by safeguard: Safeguard, recoveryTime: Duration) -> Bool {
    let opening = base.initialWorld
    let guarded = safeguard.commands(in: opening).reduce(base) { $0.starting(with: $1) }
    guard safeguard.fitsSize(of: opening), guarded.roster == base.roster, guarded.settingConflict == nil
    else {
      return false
    }
    var world = WorldDriver(untilStormOrEndOf: guarded.run(of: script)).world
    for repair in world.healingCommands { world.replay(repair, by: .script) }
    let end = world.now + max(recoveryTime, world.recoveryTime)
    guard world.run(until: end, maxEvents: world.eventCount + HuntRun.maxEvents) else { return false }
    world.run(until: end)
    let verdict = RunVerdict(of: world, requiresProgress: violation.isLivenessViolation)
    return verdict.violations.isEmpty && verdict.inconclusiveReasons.isEmpty
  }

  /// What went wrong, as in "A stale read, with 1 fault".
  package var headline: String {
    let harm =
      switch violation.cause {
      case .lostWrite, .lostUserWrites, .pastLoss: "A lost write"
      case .staleRead: "A stale read"
      case .falseRefusal: "A refused request took effect"
      case .notLinearizable: "Not linearizable"
      case .messageStorm: "A storm of messages"
      case .event: "A broken guarantee"
      case .unmetEventualInvariant, .stalled, .unanswered, .refused: "It doesn't recover"
      }
    return "\(harm), with \(faultCount == 0 ? "no faults" : counted(faultCount, "fault"))"
  }

  /// Words the commands as the trace has them, which names everyone that a partition cut off.
  private static func steps(for records: [TraceEntry], in world: any World) -> [Step] {
    var operations = world.history[...]
    return records.compactMap {
      guard let command = $0.command else { return nil }
      if command.kind == .request, let operation = operations.popFirst() {
        return Step(time: $0.time, text: sentence(for: operation, in: world.roster), isFault: false)
      }
      let text = MoveSentence.predicate(of: command, in: world).capitalizedFirst
      return Step(time: $0.time, text: text, isFault: true)
    }
  }

  private static func sentence(for operation: Operation, in roster: Roster) -> String {
    let request = "\(roster.name(operation.client)): \(operation.words.map(\.text).joined(separator: " "))"
    switch operation.status {
    case .ok where operation.effect == .read:
      let answer = operation.output.flatMap { $0 == .none || $0 == .list([]) ? nil : abbreviated($0) }
      return "\(request), which returned \(answer.map { "\"\($0)\"" } ?? "nothing")"
    case .ok: return "\(request), which was acknowledged"
    case .refused: return "\(request), which was refused"
    case .timeout: return "\(request), which timed out"
    case .other(let word): return "\(request), which ended as \"\(word)\""
    case .pending, .unknown: return request
    }
  }
}
