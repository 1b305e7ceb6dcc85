import Engine
import Sessions

/// One run of a hunt: a probe, the faults that are known beforehand, and how to choose the others.
///
/// Its outcome depends on nothing else, so runs can go to any core, in any order.
struct HuntRun: Sendable {
  /// A strike that's aimed during the run, at what a request depends on after the earlier faults.
  enum FollowUp: Sendable {
    /// One of `Aim.losses`, for one of the probe's targets.
    case loss(Int, target: Int)
    /// Any strike, for any length of time.
    case gamble(seed: UInt64, target: Int)
  }

  struct Outcome: Sendable {
    let eventCount: Int
    let kinds: Set<FaultKind>
    /// Whether it got to its end and was judged, which a very busy system may not be.
    let isComplete: Bool
    /// Whether a request had succeeded by the probe's first target, or was made then and succeeded.
    let isReadyInTime: Bool
    let violation: Violation?
    let script: Script
  }

  /// No one run may take more than a fraction of the budget.
  static let maxEvents: Int = 40_000

  let probe: Probe
  var strike = Strike()
  var followUps: [FollowUp] = []

  /// - Parameter kinds: The kinds of fault that a follow-up may use.
  func play(in scope: HuntScope, kinds: FaultChoice) -> Outcome {
    var run = ProbeRun(probe, scope: scope)
    var strikes = [strike]
    run.add(strike.commands)
    for followUp in followUps {
      guard let next = choose(followUp, in: &run, scope: scope, kinds: kinds, after: Strike(strikes)) else {
        continue
      }
      strikes.append(next)
      run.add(next.commands)
    }
    let all = Strike(strikes)
    let lastMove = all.commands.map(\.position.instant).max() ?? .zero
    let repairTime = max(probe.repairTime, lastMove + scope.beat / 2)
    var isComplete = run.play(to: repairTime, maxEvents: Self.maxEvents)
    if isComplete { isComplete = repairAndRead(&run, at: repairTime, scope: scope) }
    let (isSettled, isJudged) =
      isComplete ? settle(&run, repairedAt: repairTime, scope: scope) : (false, false)
    let verdict = RunVerdict(of: run.world, requiresProgress: isSettled)
    let violations = verdict.violations.filter {
      isSettled || $0.guarantee != HistoryGuarantee.lostAcked.summary
    }
    return Outcome(
      eventCount: run.world.eventCount, kinds: all.kinds,
      isComplete: isJudged && verdict.inconclusiveReasons.isEmpty,
      isReadyInTime: run.world.history.contains { $0.isAcknowledged && $0.invoked <= probe.targets[0] },
      violation: violations.first(where: \.isSeenByClients) ?? violations.first,
      script: Script(commands: run.commands, until: Position(run.world.now)))
  }

  private func choose(
    _ followUp: FollowUp, in run: inout ProbeRun, scope: HuntScope, kinds: FaultChoice, after earlier: Strike
  ) -> Strike? {
    func aim(at target: Int) -> Aim {
      Aim(support: run.approach(probe.targets[target], scope: scope), scope: scope, kinds: kinds.allowed)
    }
    func isNew(_ strike: Strike) -> Bool { kinds.isNew(strike.kinds.union(earlier.kinds)) }
    let chosen: Strike?
    switch followUp {
    case .loss(let index, let target):
      chosen = aim(at: target).losses.filter(isNew).dropFirst(index).first
    case .gamble(let seed, let target):
      var random = Random(seed: seed, stream: "hunt strike")
      let aim = aim(at: target)
      let volleys = (aim.volleys + aim.lags).filter(isNew)
      let strikes = !volleys.isEmpty && random.integer(below: 4) == 0 ? volleys : aim.singles.filter(isNew)
      guard !strikes.isEmpty else { return nil }
      let strike = random.element(of: strikes)
      let length = scope.beat * random.element(of: [2, 10, 50, 100, 200]) / 100
      chosen = random.flipCoin() ? strike : strike.lasting(length)
    }
    // A system that tolerates reimaging does so for only one replica.
    return earlier.kinds.contains(.reimage) && chosen?.kinds.contains(.reimage) == true ? nil : chosen
  }

  private func repairAndRead(_ run: inout ProbeRun, at time: Instant, scope: HuntScope) -> Bool {
    run.add(run.world.healingCommands.map { Timed(Position(time), $0) })
    let gap = scope.beat / 5
    let firstRead = time + gap * 3
    run.add(probe.closingReads.enumerated().map { Timed(Position(firstRead + gap * $0), $1) })
    return run.play(to: firstRead + gap * probe.closingReads.count, maxEvents: Self.maxEvents)
  }

  /// Plays on for as long as a write is missing or the system is stuck, up to its whole time to recover.
  /// Most runs need hardly any of that time.
  ///
  /// - Returns: Whether it took all of that time, and whether it got far enough for a verdict.
  private func settle(_ run: inout ProbeRun, repairedAt time: Instant, scope: HuntScope)
    -> (isSettled: Bool, isJudged: Bool)
  {
    let deadline = time + scope.recoveryTime
    let initialProgress = run.world.progressCounts
    var step = scope.beat / 10
    while run.world.now < deadline {
      let world = run.world
      let hasProgressed = zip(initialProgress, world.progressCounts).allSatisfy { $0 < $1 }
      let hasRecovered = hasProgressed && world.unmetEventualInvariants.isEmpty
      let isDecided = hasRecovered || !world.violations.isEmpty
      if isDecided, world.lostAcknowledgedCount == 0 { return (false, true) }
      guard run.play(to: min(deadline, world.now + step), maxEvents: Self.maxEvents) else {
        return (false, false)
      }
      step = min(step * 2, scope.beat)
    }
    return (true, true)
  }
}

/// The kinds of fault in one row of a hunt.
struct FaultChoice: Sendable {
  let allowed: [FaultKind]
  /// The kinds that an earlier row has tried by themselves.
  let known: [FaultKind]?

  /// Returns whether a run with these kinds of fault belongs in this row.
  func isNew(_ kinds: Set<FaultKind>) -> Bool { known.map { !kinds.isSubset(of: $0) } ?? true }
}

extension Violation {
  /// Whether it's harm that a client could notice, as opposed to a broken rule between the servers.
  var isSeenByClients: Bool {
    switch cause {
    case .lostWrite, .lostUserWrites, .pastLoss, .staleRead, .falseRefusal, .notLinearizable: true
    case .event, .messageStorm, .unmetEventualInvariant, .stalled, .unanswered, .refused: false
    }
  }
}
