import Engine

/// Judges a finished shift, by replaying it without each of its decisions.
///
/// A decision that didn't help stays out of the replays that follow. So of two fixes that would each have
/// been enough, only the one that's judged last gets the credit. `Decision.precedence` sets the order.
///
/// The work is done a simulated second at a time, and each result is available as soon as it's known.
package struct Postmortem: Sendable {
  /// The moves that a replay makes.
  package enum Plan: Hashable, Sendable {
    /// The learner's, except for those with these indices.
    case without(Set<Int>)
    case best, nothing
    /// None, but the follow-up with this index is in place.
    case followUp(Int)

    package static let yours = Plan.without([])
  }

  /// More decisions than this are careless in themselves, and only the last ones are replayed.
  package static let maxDecisions = 10
  /// How many reasonable tries are free, and how many needless changes are merely untidy.
  private static let allowance = 2

  /// The learner's shift, as it ended.
  @Boxed package private(set) var shift: Shift
  package private(set) var decisions: [Decision]
  /// How many seconds after the page every replay's harm is counted.
  package let horizon: Int
  /// The damage that was still there at the end, such as `3 dead-lettered orders`.
  package let unfinishedWork: [String]
  /// How many seconds it's fair to spend looking for the next step.
  private let lookingTime: Int
  /// The learner's run, which goes on to the horizon.
  @Boxed private var run: Shift
  private var requestedPlans: [Plan] = []
  private var outcomes: [Plan: Outcome] = [:]
  private var signals: [Plan: [Value]] = [:]
  @Boxed private var current: (plan: Plan, replay: ShiftReplay, atHorizon: Outcome?)?

  /// - Parameter isLive: Whether the clock ran while the learner read.
  package init(_ shift: Shift, isLive: Bool = false) {
    lookingTime = isLive ? 150 : 75
    self.shift = shift
    run = shift
    decisions = Decision.all(in: shift)
    unfinishedWork = shift.damage(among: ["missing_orders", "overcharges", "dead_orders"])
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
  /// When the learner first acted. The best known response starts then too, since reading takes no time.
  package var startSecond: Int { shift.moves.first?.second ?? 0 }

  // MARK: Replaying

  package var isComplete: Bool { nextPlan == nil }
  /// Whether the rating is final.
  package var isRated: Bool { shift.restoredSecond == nil || nextDecision == nil }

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
    while let index = nextDecision,
      let effect = compare(
        .without(uselessMoves), with: omitting(index), from: decisions[index].moves[0].second)
    {
      decisions[index].effect = effect
      let isLate = decisions[index].moves.contains {
        $0.second + $0.action.seconds > shift.restoredSecond ?? .max
      }
      decisions[index].precedesRelapse = isLate && !run.isHealthy
    }
  }

  package mutating func finish() { while !isComplete { advance() } }

  /// Puts a replay at the front of the pending work.
  package mutating func request(_ plan: Plan) {
    if outcome(of: plan) == nil { requestedPlans.insert(plan, at: 0) }
  }

  private var nextPlan: Plan? {
    let plans: [Plan] = requestedPlans + [.yours, nextDecision.map(omitting) ?? .yours, .best, .nothing]
    return plans.map(resolved).first { outcomes[$0] == nil }
  }

  private var nextDecision: Int? {
    decisions.indices.suffix(Self.maxDecisions).filter { decisions[$0].effect == nil }
      .max { decisions[$0].precedence < decisions[$1].precedence }
  }

  private var uselessMoves: Set<Int> {
    Set(decisions.filter { $0.effect?.isBeneficial == false }.flatMap { $0.moves.map(\.index) })
  }

  private func omitting(_ decision: Int) -> Plan {
    .without(uselessMoves.union(decisions[decision].moves.map(\.index)))
  }

  /// Doing nothing is the same as leaving every move out, so one replay serves for both.
  private func resolved(_ plan: Plan) -> Plan {
    plan == .nothing ? .without(Set(shift.actions.indices)) : plan
  }

  /// Returns a replay of the plan that starts as late as possible, by sharing the learner's run until then.
  private func start(of plan: Plan) -> ShiftReplay {
    let moves = shift.moves
    let planned: [TimedAction]
    switch plan {
    case .without(let omitted): planned = moves.indices.filter { !omitted.contains($0) }.map { moves[$0] }
    case .best: planned = shift.incident.best.moves(from: startSecond)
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

  /// How the response compares with the best known one, or nil unless it's clean. Speed that came from
  /// cutting corners earns no praise.
  package var standing: Improvement.Verdict? {
    isRated && judgment.rating == .clean ? compare(.yours, with: .best, from: startSecond)?.verdict : nil
  }

  /// The most seconds of the outage that led up to a useful move, with no other in flight.
  private var longestDelay: Int {
    let useful = decisions.filter { $0.effect?.isBeneficial != false }.flatMap(\.moves)
    let reversals = decisions.filter { $0.isUndone && $0.effect?.verdict == .hurt }.compactMap(\.moves.last)
    let delays = (useful + reversals).map { move -> Int in
      let ends = useful.filter { $0.index < move.index }.map { $0.second + $0.action.seconds }
      return min(move.second, shift.restoredSecond ?? .max) - (ends.max() ?? 0)
    }
    return delays.max() ?? 0
  }

  /// The safeguards that one of the learner's steps depends on, and that were off at the end.
  package var skippedSafeguards: [Action] {
    let kept = decisions.map(\.last.id)
    let steps = kept.compactMap { shift.incident.best.prerequisites[$0] }.filter { !kept.contains($0) }
    guard !steps.isEmpty else { return [] }
    return shift.runbook.all.filter { steps.contains($0.id) && $0.risk == .precaution && $0.setting != nil }
  }

  /// The rating and its main reason. Until `isRated`, it's the best that's still possible.
  package var judgment: (rating: Rating, reason: String) {
    func count(_ verdict: Decision.Verdict) -> Int { decisions.count { $0.verdict == verdict } }
    let missCount = count(.needless) + count(.reasonable)
    // A few reasonable tries are free, unless they're mixed with guesses.
    let guessCount = count(.needless) > 0 ? missCount : max(0, missCount - Self.allowance)
    let guesses = "\(counted(missCount, "change")) didn't help"
    if shift.restoredSecond == nil { return (.unresolved, "service wasn't restored") }
    if decisions.contains(where: \.isLeftUnsafe) || !skippedSafeguards.isEmpty {
      return (.unsafe, "a safeguard was left off")
    }
    if decisions.count > Self.maxDecisions { return (.careless, "\(decisions.count) changes are too many") }
    if count(.harmful) > 0 { return (.careless, "\(counted(count(.harmful), "change")) did harm") }
    if count(.abandoned) > 0 { return (.careless, "a fix was taken back too soon") }
    if count(.gamble) > 0 { return (.careless, "\(counted(count(.gamble), "risky change")) didn't help") }
    if guessCount > Self.allowance { return (.careless, guesses) }
    if guessCount > 0 { return (.untidy, guesses) }
    if count(.drastic) > 0 { return (.untidy, "less disruption would have been enough") }
    if count(.premature) > 0 { return (.untidy, "a step came too soon") }
    if isRated, longestDelay > lookingTime {
      return (.untidy, "\(longestDelay) s went by without a useful change")
    }
    if !unfinishedWork.isEmpty { return (.untidy, "some damage wasn't repaired") }
    return (.clean, "nothing was needless, harmful or left unsafe")
  }
}
