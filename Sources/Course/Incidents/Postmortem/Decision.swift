import Engine

/// How well an incident was handled, from worst to best.
package enum Rating: Int, CaseIterable, Comparable, Sendable {
  case unresolved
  /// A safeguard was left off.
  case unsafe
  /// A change did harm or took a risk for nothing, or there were too many guesses.
  case careless
  /// A change or two was needless, drastic, early or late, or some work was left unfinished.
  case untidy
  case clean

  package static func < (a: Rating, b: Rating) -> Bool { a.rawValue < b.rawValue }

  package var isPassing: Bool { self >= .untidy }
}

/// Moves that are judged as one: a single action, or everything that was done to one setting. Judged apart,
/// a mistake would make its own reversal look necessary. Each new target, such as a customer, starts another.
package struct Decision: Sendable {
  package enum Verdict: Sendable {
    case needed, helped
    /// It helped, and was undone afterward.
    case mitigation
    /// It didn't help, but it was a precaution, a recommended step, or a safe change that was soon undone.
    case reasonable
    case needless
    /// It helped, but less disruption would have done, as with a failover and a failback.
    case drastic
    /// It was the right step, but it didn't wait for `skippedStep`.
    case premature
    /// It was risky, and didn't help.
    case gamble
    case harmful
    /// It helped, but was changed again as the alert was closing, and the trouble came back.
    case abandoned
  }

  /// How many seconds it should take to see that a change is doing harm.
  private static let trialTime = 30

  /// Each move's index in the shift, and its time in seconds after the page.
  package private(set) var moves: [(index: Int, second: Int, action: Action)]
  /// Whether the incident's author endorses it, so that it was sound even if it didn't help.
  private var isRecommended: Bool
  /// The id of the action that should have finished first, if it hadn't.
  package let skippedStep: String?
  /// How many risky decisions the shift has, and how many the best known response has.
  private(set) var riskCounts = (shift: 0, best: 0)
  /// Nil until the incident has been replayed without it.
  package internal(set) var effect: Improvement?
  /// Whether its last move took effect after service was restored, and service didn't stay healthy.
  var precedesRelapse = false

  /// Groups a shift's moves, oldest first.
  static func all(in shift: Shift) -> [Decision] {
    let best = shift.incident.best
    let recommended = best.moves.map(\.action)
    var decisions: [Decision] = []
    for (index, move) in shift.moves.enumerated() {
      let (start, action) = shift.actions[index]
      let isDuringOutage = move.second < shift.reliefSecond ?? .max
      let isEndorsed =
        recommended.contains(action.id) || isDuringOutage && best.reasonableActions.contains(action.id)
      if action.setting?.isTargeted == false,
        let earlier = decisions.lastIndex(where: { $0.last.conflicts(with: action) })
      {
        decisions[earlier].moves.append((index, move.second, action))
        if !isEndorsed, !decisions[earlier].isUndone { decisions[earlier].isRecommended = false }
        continue
      }
      let step = best.prerequisites[action.id]
      let onset = start + .seconds(action.steps.seconds.min() ?? 0)
      let isReady = shift.actions.contains { $1.id == step && $0 + .seconds($1.seconds) <= onset }
      let isRepeat = decisions.contains { $0.last.id == action.id && $0.skippedStep == nil }
      decisions.append(
        Decision(
          moves: [(index, move.second, action)], isRecommended: isEndorsed && !isRepeat,
          skippedStep: isReady ? nil : step))
    }
    let bestCount = shift.runbook.all.count { $0.isRisky && recommended.contains($0.id) }
    let counts = (shift: decisions.count(where: \.isRisky), best: bestCount)
    for index in decisions.indices { decisions[index].riskCounts = counts }
    return decisions
  }

  package var last: Action { moves[moves.count - 1].action }
  /// Whether its setting ended up as it was found.
  package var isUndone: Bool { last.setting.map { $0.newValue == moves[0].action.currentValue } ?? false }
  package var isLeftUnsafe: Bool { last.risk == .unsafe && !isUndone }
  private var isRisky: Bool { moves.dropLast(isUndone ? 1 : 0).contains(where: \.action.isRisky) }

  /// Of two fixes that would each have been enough, the lower one gets the credit: one that was kept, then
  /// the earlier one, then a recommended one. The order of typing within a second makes no difference.
  var precedence: (Int, Int, Int, String) {
    (isUndone ? 1 : 0, moves[0].second, isRecommended ? 0 : 1, moves[0].action.id)
  }

  package var verdict: Verdict? {
    guard let effect else { return nil }
    if effect.damageCount > 0, !isRecommended { return .harmful }
    if skippedStep != nil, effect.verdict == .mixed, !effect.reducesHarm { return .harmful }
    if skippedStep != nil, effect.isBeneficial || effect.verdict == .noDifference { return .premature }
    if effect.isBeneficial {
      if moves.count > 1, precedesRelapse { return .abandoned }
      let isExcessive = riskCounts.shift > riskCounts.best || effect.verdict != .needed
      if isRisky, moves.count > 1 || isExcessive && !isRecommended { return .drastic }
      if isUndone { return .mitigation }
      return effect.verdict == .needed ? .needed : .helped
    }
    let isTrial = !isRisky && (isUndone || last.risk == .precaution)
    if effect.verdict == .noDifference {
      if isTrial || isRecommended && (!isRisky || moves.count == 1) { return .reasonable }
      return isRisky ? .gamble : .needless
    }
    if effect.verdict == .preventedRecovery || effect.damagesData { return .harmful }
    // Half of a fix, such as limiting retries, can cost something until the other half is in place.
    // That doesn't excuse turning customers away long after the service could have served them.
    if isRecommended, !isRisky, skippedStep == nil, effect.addedSeconds <= 2 * Self.trialTime {
      return effect.addedSeconds <= Self.trialTime ? .reasonable : .needless
    }
    let duration = moves[moves.count - 1].second - moves[0].second - moves[0].action.seconds
    let isLeftOn = last.setting != nil && !isUndone
    return isTrial && duration <= Self.trialTime && !isLeftOn ? .reasonable : .harmful
  }
}
