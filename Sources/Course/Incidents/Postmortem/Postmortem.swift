import Engine

/// How an incident was handled, from worst to best. Saved scores hold the raw values.
package enum Rating: Int, CaseIterable, Comparable, Sendable {
  /// Service wasn't restored.
  case unresolved
  /// A change made it worse or took needless risks, or customers would have been better off with no action.
  case harmful
  /// A safeguard was left off, data was put at risk, load is still being shed, or the trouble came back.
  case unsafe
  /// Service is back, but the cause or some of the damage is still there.
  case mitigated
  case resolved

  package static func < (a: Rating, b: Rating) -> Bool { a.rawValue < b.rawValue }

  package var isPassing: Bool { self >= .mitigated }
}

/// Judges a finished shift, by replaying it without each of its decisions.
///
/// A decision that didn't help stays out of the replays that follow. So of two fixes that would each have
/// been enough, only the one that's judged last gets the credit. `Decision.precedence` sets the order.
///
/// Credit is one thing and blame another: a precaution can look costly only because another fix made it
/// unnecessary. So before a decision is blamed, it gets retrials without the other fixes. Guesses work the
/// other way. Each may be excusable alone, so they're also counted across the whole shift. So is the harm.
///
/// The work is done a simulated second at a time, and each result is available as soon as it's known.
package struct Postmortem: Sendable {
  /// The moves that a replay makes.
  package enum Plan: Hashable, Sendable {
    /// The learner's, except for those with these indices.
    case without(Set<Int>)
    /// The best known response, starting at the page.
    case best
    /// The same, but starting when the learner first acted.
    case delayedBest
    case nothing
    /// None, but the follow-up with this index is in place.
    case followUp(Int)

    package static let yours = Plan.without([])
  }

  /// A pair of replays that differ by one decision.
  private struct Trial {
    let decision: Int
    let with: Plan
    let without: Plan
  }

  /// How many seconds' worth of requests a change may cost, once service is back.
  private static let calmAllowance = 3
  /// The same during the outage, which is enough to shed load, find the fix and ramp back up.
  private static let outageAllowance = 30
  /// How many seconds' worth of requests a whole response may cost beyond what no action would have. It's
  /// enough to shed load while a fix takes effect.
  private static let totalAllowance = 15
  /// How many seconds a ramp may stay at one level, once the fixes are in.
  private static let maxRampPause = 60
  /// How many seconds of shedding at one level can be put down to waiting for a backlog to drain.
  private static let maxDrainTime = 90
  /// How many seconds after the page a response has to start, to be called as good as the best known one.
  private static let promptStart = 30

  /// The learner's shift, as it ended.
  @Boxed package private(set) var shift: Shift
  package private(set) var decisions: [Decision]
  /// How many seconds after the page every replay's harm is counted.
  package let horizon: Int
  /// The learner's run, which goes on to the horizon.
  @Boxed private var run: Shift
  /// For the decision that's being judged, the moves to leave out of each retrial that it has left.
  private var retrials: [Set<Int>] = []
  private var requestedPlans: [Plan] = []
  private var outcomes: [Plan: Outcome] = [:]
  private var signals: [Plan: [Value]] = [:]
  @Boxed private var current: (plan: Plan, replay: ShiftReplay, atHorizon: Outcome?)?

  package init(_ shift: Shift) {
    self.shift = shift
    run = shift
    decisions = Decision.all(in: shift)
    // The best known response needs time to take effect, and so does a change that was still in flight.
    let best = shift.incident.best.moves(from: shift.moves.first?.second ?? 0)
    let ends = zip(shift.moves, shift.actions).map { $0.second + $1.action.seconds + Shift.holdTime }
    let bestEnd = min((best.last?.second ?? 0) + Shift.holdTime, Shift.timeLimit) + Shift.holdTime
    horizon = ends.reduce(max(shift.second, bestEnd), max)
  }

  /// How many seconds into the simulation the page came.
  package var pageOffset: Int { shift.signal.count - shift.second }
  /// When the trigger came, counted from the page, which makes it negative.
  package var triggerSecond: Int { Int(shift.incident.triggerTime.microseconds / 1_000_000) - pageOffset }
  /// When the learner first acted.
  package var startSecond: Int { shift.moves.first?.second ?? 0 }

  // MARK: Replaying

  package var isComplete: Bool { nextPlan == nil }
  /// Whether every decision has its verdict, and the learner's run can be compared with no action.
  package var isJudged: Bool {
    outcomes[.yours] != nil && outcome(of: .nothing) != nil && decisions.allSatisfy { $0.isAffordable != nil }
  }
  /// Whether the rating is final.
  package var isRated: Bool { rating <= .harmful || isJudged }

  /// Simulates one more second of one replay.
  package mutating func advance() {
    if current == nil, let plan = nextPlan { current = (plan, start(of: plan), nil) }
    // Taking the replay out leaves it uniquely referenced, so that advancing it copies nothing.
    guard case (let plan, var replay, var atHorizon)? = current.take() else { return }
    replay.advance()
    let second = replay.shift.signal.count - pageOffset
    if second <= horizon { signals[plan] = replay.shift.signal }
    if second == horizon {
      atHorizon = Outcome(replay.shift)
      if plan == .yours { run = replay.shift }
    }
    // A replay goes on past the horizon until it has a verdict, so "not restored" never means "not yet".
    guard var outcome = atHorizon, replay.shift.phase != .open else {
      current = (plan, replay, atHorizon)
      return
    }
    outcome.restoredSecond = replay.shift.restoredSecond
    outcomes[plan] = outcome
    while let trial = nextTrial, judge(trial) {}
    if decisions.reduce(0, { $0 + $1.wrongGuessCount }) > 1 {
      for index in decisions.indices { decisions[index].isAmongWrongGuesses = true }
    }
  }

  package mutating func finish() { while !isComplete { advance() } }

  /// Puts a replay at the front of the pending work.
  package mutating func request(_ plan: Plan) {
    if outcome(of: plan) == nil { requestedPlans.insert(plan, at: 0) }
  }

  private var nextPlan: Plan? {
    let trial = nextTrial.map { [$0.with, $0.without] } ?? []
    let plans = requestedPlans + [.yours] + trial + [.nothing, .best, .delayedBest]
    return plans.map(resolved).first { outcomes[$0] == nil }
  }

  /// Lets one replay serve for two plans that make the same moves.
  private func resolved(_ plan: Plan) -> Plan {
    switch plan {
    case .nothing: .without(Set(shift.actions.indices))
    case .delayedBest where startSecond == 0: .best
    default: plan
    }
  }

  /// Returns a replay of the plan that starts as late as possible, by sharing the learner's run until then.
  private func start(of plan: Plan) -> ShiftReplay {
    let moves = shift.moves
    let planned: [TimedAction]
    switch plan {
    case .without(let omitted): planned = moves.indices.filter { !omitted.contains($0) }.map { moves[$0] }
    case .best: planned = shift.incident.best.moves(from: 0)
    case .delayedBest: planned = shift.incident.best.moves(from: startSecond)
    case .nothing: planned = []
    case .followUp(let index): return ShiftReplay(Shift(shift.incident.withFollowUp(index)), moves: [])
    }
    let sharedCount = zip(moves, planned).prefix { $0 == $1 }.count
    let differences = (moves.dropFirst(sharedCount) + planned.dropFirst(sharedCount)).map(\.second)
    let fork = run.snapshot(atOrBefore: differences.reduce(horizon - 1, min))
    return ShiftReplay(fork, moves: planned, keepsSnapshots: plan == .yours)
  }

  /// Returns the latest snapshot of the learner's run that isn't past a second, counted from the page.
  package func snapshot(atOrBefore second: Int) -> ShiftReplay {
    ShiftReplay(run.snapshot(atOrBefore: second), moves: shift.moves)
  }

  /// Returns the learner's shift exactly as it was at a second, before any moves made in that second.
  package func shift(at second: Int) -> Shift {
    var replay = ShiftReplay(run.snapshot(atOrBefore: second), moves: shift.moves, keepsSnapshots: true)
    while replay.shift.signal.count < pageOffset + second { replay.advance() }
    return replay.shift
  }

  // MARK: Judging

  private var nextTrial: Trial? {
    let open = decisions.indices.filter { decisions[$0].isAffordable == nil }
    guard let index = open.max(by: { decisions[$0].precedence < decisions[$1].precedence }) else {
      return nil
    }
    let others = retrials.first ?? moves { $0.effect?.isBeneficial == false }
    return Trial(
      decision: index, with: .without(others), without: .without(others.union(decisions[index].indices)))
  }

  private func moves(where isIncluded: (Decision) -> Bool) -> Set<Int> {
    Set(decisions.filter(isIncluded).flatMap(\.indices))
  }

  /// Returns false if a replay that the trial needs isn't done.
  private mutating func judge(_ trial: Trial) -> Bool {
    let decision = decisions[trial.decision]
    let isRetrial = !retrials.isEmpty
    guard let outcome = outcome(of: trial.with) else { return false }
    var isCleared = false
    // A response that wouldn't have restored service excuses nothing.
    if !isRetrial || outcome.restoredSecond != nil {
      guard let effect = compare(trial.with, with: trial.without, from: decision.moves[0].second) else {
        return false
      }
      if !isRetrial { decisions[trial.decision].effect = effect }
      isCleared = isAffordable(effect, for: decision)
    }
    if isCleared {
      retrials = []
    } else if isRetrial {
      retrials.removeFirst()
    } else {
      retrials = omissions(toRetry: decisions[trial.decision])
    }
    if retrials.isEmpty { decisions[trial.decision].isAffordable = isCleared }
    return true
  }

  /// Returns the moves to leave out of each retrial: the extra steps and then, for a precaution, the steps
  /// of the best known response, together and one at a time.
  private func omissions(toRetry decision: Decision) -> [Set<Int>] {
    guard decision.isDuringOutage else { return [] }
    var omissions = [
      moves { $0.effect?.isBeneficial == false || $0.effect != nil && !$0.isInBestResponse }
    ]
    let isPrecaution =
      !decision.isGamble && !decision.isInBestResponse && decision.effect?.damagesData == false
      && decision.longestShedding(after: 0) <= Self.maxDrainTime
    if isPrecaution, shift.restoredSecond != nil {
      omissions.append(moves(where: \.isInBestResponse))
      omissions += decisions.filter(\.isInBestResponse).map(\.indices)
    }
    return omissions.map { $0.subtracting(decision.indices) }
  }

  /// Returns whether it shed load that the evidence called for, and kept letting it back in after the fixes.
  private func isSteadyRamp(_ decision: Decision) -> Bool {
    let reasonable = shift.incident.best.reasonableActions ?? []
    guard decision.isDuringOutage, decision.isUndone, decision.last.setsAdmission,
      decision.moves.allSatisfy({ !$0.action.shedsLoad || reasonable.contains($0.action.id) })
    else { return false }
    let fixes = moves { $0.isInBestResponse || $0.effect?.isBeneficial == true }.subtracting(decision.indices)
    let fixedSecond = fixes.map { shift.moves[$0].second + shift.actions[$0].action.seconds }.max() ?? 0
    return decision.longestShedding(after: fixedSecond) <= Self.maxRampPause
  }

  private func isAffordable(_ effect: Improvement, for decision: Decision) -> Bool {
    // If the fix was never finished, a step toward it isn't to blame.
    if decision.isInBestResponse, !decision.isUndone, shift.restoredSecond == nil { return true }
    if effect.damagesData && !decision.isInBestResponse || effect.verdict == .preventedRecovery {
      return false
    }
    guard effect.verdict == .hurt || effect.verdict == .mixed else { return true }
    // Doing a step too soon isn't a trade-off.
    if decision.skippedStep != nil, effect.verdict == .hurt { return false }
    // With service back, there was time to find a gentler way.
    if !decision.isDuringOutage, decision.isGamble { return effect.isBeneficial }
    if isSteadyRamp(decision) { return true }
    let allowance = decision.isDuringOutage ? Self.outageAllowance : Self.calmAllowance
    return effect.addedHarm <= allowance * shift.requestRate
  }

  // MARK: Results

  package func outcome(of plan: Plan) -> Outcome? { outcomes[resolved(plan)] }

  /// Returns the alert's signal for each second of the simulation that's been replayed, up to the horizon.
  package func signal(of plan: Plan) -> [Value] { signals[resolved(plan)] ?? [] }

  /// Compares two runs that are the same up to a second. Returns nil until both have been replayed.
  package func compare(_ plan: Plan, with other: Plan, from second: Int) -> Improvement? {
    guard let first = outcome(of: plan), let other = outcome(of: other) else { return nil }
    return Improvement(of: first, comparedWith: other, since: Outcome(run.snapshot(atOrBefore: second)))
  }

  /// Returns what a follow-up does when nobody responds, or nil until that has been replayed.
  package func effect(ofFollowUp index: Int) -> FollowUp.Effect? {
    guard let after = outcome(of: .followUp(index)), let before = outcome(of: .nothing) else { return nil }
    if after.isPrevented || after.restoredSecond != nil { return .solves }
    return after.total * 3 < before.total * 2 ? .limits : .fails
  }

  /// How the response compares with the best known one, or nil unless it passes. A response earns no praise
  /// if it started late, cut corners, left more behind than it had to, or was a scattershot. One that did
  /// less harm but took longer is `mixed`.
  package var standing: Improvement.Verdict? {
    guard isJudged, rating.isPassing, !isScattershot, handoff.isEmpty || handoff.isUnavoidable,
      !decisions.contains(where: \.isGamble), startSecond <= Self.promptStart,
      let comparison = compare(.yours, with: .delayedBest, from: startSecond)
    else { return nil }
    guard comparison.secondsSaved < 0 || comparison.cost != nil else { return comparison.verdict }
    return comparison.isBeneficial ? .mixed : .hurt
  }

  /// Whether service was back sooner than with the best known response, after a risk that it doesn't take.
  package var isFasterWithGamble: Bool {
    guard decisions.contains(where: { $0.isGamble && $0.isDuringOutage }),
      let comparison = compare(.yours, with: .delayedBest, from: startSecond)
    else { return false }
    return comparison.secondsSaved > 0
  }

  /// Whether three or more changes were beside the point. That can still pass, but it's a bad habit.
  package var isScattershot: Bool {
    // Customers' tickets are reason enough for an audit, even one that finds nothing.
    let audits = shift.world.count("wrong_pages") > 0 ? ["reconcile logs", "refund duplicates"] : []
    let extras = decisions.filter { !$0.isInBestResponse && !audits.contains($0.last.id) }
    return extras.count { $0.verdict == .harmless } >= 3
  }

  /// What the next person inherits, once the changes that were in flight have taken effect.
  package var handoff: Handoff { Handoff(run, after: decisions) }

  /// Whether customers were clearly worse off than with no action, and were spared nothing graver. It holds
  /// even if each change can be excused, and is false until `isJudged`.
  package var isWorseThanNoAction: Bool {
    guard isJudged, let yours = outcome(of: .yours), let nothing = outcome(of: .nothing),
      !yours.protectsData(comparedWith: nothing)
    else { return false }
    return yours.total - nothing.total > max(nothing.total / 4, Self.totalAllowance * shift.requestRate)
  }

  /// Until `isRated`, it's the best that's still possible.
  package var rating: Rating { isWorseThanNoAction ? min(.harmful, ratingOfChanges) : ratingOfChanges }

  /// The rating without regard to the total harm, which is how it was given until netsplit 1.6.
  package var ratingOfChanges: Rating {
    if shift.restoredSecond == nil { return .unresolved }
    if decisions.contains(where: \.isMistake) { return .harmful }
    guard outcomes[.yours] != nil else { return .resolved }
    let handoff = handoff
    guard handoff.isSafe else { return .unsafe }
    return handoff.isEmpty ? .resolved : .mitigated
  }
}
