import Engine

/// Moves that are judged as one: an action and its repeats, a rolling restart, or everything that was done to
/// one setting. Judged apart, a mistake would make its own reversal look necessary.
package struct Decision: Sendable {
  package enum Verdict: Sendable {
    case needed, helped
    /// It made no difference to customers this time, but it removed a part of the cause.
    case preventive
    /// It made no difference that a replay could measure.
    case harmless
    /// It cost customers something, but no more than a careful engineer might accept.
    case tradeOff
    case harmful
    /// It killed, emptied or cut off something that wasn't the problem.
    case destructive
    /// It was a risky guess that didn't pay off, and not the only one.
    case reckless
  }

  /// Each move's index in the shift, and its time in seconds after the page.
  package private(set) var moves: [(index: Int, second: Int, action: Action)] = []
  /// What it destroyed that wasn't the problem, such as `lb1`.
  package private(set) var bystander: String?
  /// Whether it had every web server out of service at once.
  package private(set) var isBlackout = false
  /// The id of the action that should have finished first, if it hadn't.
  package private(set) var skippedStep: String?
  /// Whether it's a step of the best known response.
  package private(set) var isInBestResponse = false
  /// Whether it began before service was back.
  let isDuringOutage: Bool
  /// Nil until the incident has been replayed without it.
  package internal(set) var effect: Improvement?
  /// Whether its cost is one that we accept. Nil until that's been decided.
  var isAffordable: Bool?
  /// Whether the shift as a whole had more than one wrong guess.
  var isAmongWrongGuesses = false
  /// How many of its moves destroyed something or turned a safeguard off, in the hope of a fix.
  private var guessCount = 0

  /// Groups a shift's moves, oldest first.
  static func all(in shift: Shift) -> [Decision] {
    var decisions: [Decision] = []
    for index in shift.actions.indices {
      let action = shift.actions[index].action
      let isDown = shift.outageMoves.contains(index)
      var earlier = decisions.lastIndex { action.continues($0.last) }
      // Once service is back, a fix that was needed mustn't cover for a new disruption.
      if let fix = earlier.map({ decisions[$0] }), fix.isDuringOutage, !isDown,
        fix.isUndone || action.casualty != nil
      {
        earlier = nil
      }
      // Nor may a step that came in its turn cover for the same one that came too soon.
      if let first = earlier.map({ decisions[$0] }), first.skippedStep != nil, first.last.id == action.id,
        shift.stepSkipped(by: index) == nil
      {
        earlier = nil
      }
      if earlier == nil { decisions.append(Decision(isDuringOutage: isDown)) }
      decisions[earlier ?? decisions.count - 1].add(move: index, of: shift)
    }
    return decisions
  }

  private mutating func add(move index: Int, of shift: Shift) {
    let action = shift.actions[index].action
    let best = shift.incident.best
    let isBest = best.moves.contains { $0.action == action.id }
    if isBest, isDuringOutage || moves.isEmpty { isInBestResponse = true }
    moves.append((index, shift.moves[index].second, action))
    // Failing back is judged by what it costs, since the failover has answered for the choice of target.
    let isFailback = shift.actions[..<index].contains {
      $1.setting != nil && $1.conflicts(with: action) && $1.currentValue == action.newValue
    }
    // So is emptying a cache that was filled while writes were missing, once they're back.
    let isCleanup = action.emptiesCache && shift.movesAfterRepair.contains(index)
    let isLastServer = shift.blackoutMoves.contains(index)
    if isLastServer { isBlackout = true }
    if let casualty = isLastServer ? action.server : action.casualty, !isBest, !isFailback, !isCleanup,
      !shift.incident.justifies(action, destroying: casualty)
    {
      bystander = bystander ?? casualty
    }
    skippedStep = shift.stepSkipped(by: index)
    let isRepair = isCleanup || !isDuringOutage && action.casualty == shift.incident.truth.origin
    let isCalledFor = isBest && skippedStep == nil || isFailback || isRepair
    if action.casualty != nil || action.risk == .unsafe, !isCalledFor { guessCount += 1 }
  }

  package var last: Action { moves[moves.count - 1].action }
  /// Whether its setting ended up as it was found.
  package var isUndone: Bool { last.newValue != nil && last.newValue == moves[0].action.currentValue }
  package var isLeftUnsafe: Bool { last.risk == .unsafe && !isUndone }
  /// Whether it left data unprotected for a while, and gained nothing by that.
  package var isLapse: Bool {
    moves[0].action.endangersData && isUndone && !isInBestResponse && effect?.isBeneficial == false
  }
  /// Whether it interrupted something or turned a safeguard off, even for a while.
  private var isRisky: Bool {
    isBlackout || moves.dropLast(isUndone ? 1 : 0).contains(where: \.action.isRisky)
  }
  /// Whether it took a risk that the best known response doesn't need.
  package var isGamble: Bool { isRisky && !isInBestResponse }
  /// Whether it leaves some customers being turned away, which not every goal notices.
  var isLeftShedding: Bool { last.shedsLoad && !isInBestResponse }
  /// Whether it's a series of restarts or drains, whether or not they took turns.
  package var isFleetChange: Bool { moves.count > 1 && moves.contains { $0.action.fleet != nil } }
  /// Whether it fails the shift, either by the harm that it did or by the risk that it took.
  package var isMistake: Bool { [.harmful, .destructive, .reckless].contains(verdict) }
  /// Whether it's a mistake that a replay shows to have hurt customers or their data.
  package var madeItWorse: Bool {
    guard isMistake, let effect else { return false }
    return verdict == .harmful || effect.damagesData
      || effect.verdict != .noDifference && !effect.isBeneficial
  }
  /// How many of its guesses didn't bring service back any sooner. If they did, the last gets the credit.
  package var wrongGuessCount: Int {
    guard let effect, guessCount > 0 else { return 0 }
    let hasPaidOff = effect.verdict == .needed || effect.isBeneficial && effect.secondsSaved > 0
    return hasPaidOff ? guessCount - 1 : guessCount
  }
  var indices: Set<Int> { Set(moves.map(\.index)) }

  /// Returns the most seconds that it shed load at one level before changing it, counting from some second.
  func longestShedding(after start: Int) -> Int {
    let levels = zip(moves, moves.dropFirst()).filter { level, _ in level.action.shedsLoad }
    return levels.map { level, next in next.second - max(level.second, start) }.max() ?? 0
  }

  /// Of two changes that would each have been enough, the lower one gets the credit: the best known one, then
  /// a temporary one, then the earlier one. So an extra safeguard can't make a mitigation look needless.
  var precedence: (Int, Int, String) {
    let rank = if isInBestResponse { 0 } else if isUndone { 1 } else { 2 }
    return (rank, moves[0].second, moves[0].action.id)
  }

  /// Nil until the replays that it takes are done.
  package var verdict: Verdict? {
    if bystander != nil { return .destructive }
    guard let effect, let isAffordable else { return nil }
    if !isAffordable { return .harmful }
    if isAmongWrongGuesses, wrongGuessCount > 0 { return .reckless }
    return switch effect.verdict {
    case .needed: .needed
    case .helped: .helped
    case .noDifference: effect.removedLooseEnds.isEmpty ? .harmless : .preventive
    case .mixed, .hurt, .preventedRecovery: .tradeOff
    }
  }
}

extension Action {
  /// Returns whether it's part of the same change as an earlier action. Each blocked customer is a new one.
  fileprivate func continues(_ earlier: Action) -> Bool {
    if fleet != nil { return fleet == earlier.fleet }
    return setting?.isTargeted == true ? id == earlier.id : conflicts(with: earlier)
  }
}

extension Shift {
  /// Returns the id of the action that should have finished before a move took effect, if it hadn't.
  fileprivate func stepSkipped(by index: Int) -> String? {
    let (start, action) = actions[index]
    guard let step = incident.best.prerequisites[action.id] else { return nil }
    let onset = start + .seconds(action.onset)
    return actions.contains { $1.id == step && $0 + .seconds($1.seconds) <= onset } ? nil : step
  }
}
