import Engine
import Sessions

/// What a simulation has shown about an attempt that didn't win. It names the kind of mistake, and never the
/// move that wins.
package enum AttemptDiagnosis: Equatable, Sendable {
  /// The move is nil if naming it wouldn't say which, such as when it was made twice.
  case tooSoon(Command?)
  case tooLate(Command?)
  case wrongOrder
  case extraMove(Command?)
  /// The attempt wins without the move, but also with it a turn later.
  case harmlessLater(Command?)
  /// A partition has undone an earlier one.
  case replacedPartition
  case missingRepair(Command.Kind)
  case oneSettingAway
  case missingMoves(count: Int)
  case winnableWithAnotherMove
  /// The solution makes its first move before the learner did.
  case winnableEarlier
  case winnableBefore(Command)
  case winnableAfter(Command)
  /// The attempt is still open, but passing every turn would lose it.
  case waitingLoses
  /// Passing every turn would lose the attempt, but a move has been shown to win it.
  case winnableByMoving

  /// What's left to say to someone who can still win from where they are, and so needn't go back.
  package var whileWinnable: AttemptDiagnosis? {
    switch self {
    case .waitingLoses: .winnableByMoving
    case .winnableEarlier, .winnableBefore, .winnableAfter: nil
    default: self
    }
  }

  /// - Parameter predicate: Returns a move in words that follow "you".
  package func sentence(_ predicate: (Command) -> String) -> String {
    func timing(of move: Command?, _ adverb: String) -> String {
      move.map { "Right idea, but you \(predicate($0)) too \(adverb)." }
        ?? "Right moves, but at least one came too \(adverb)."
    }
    return switch self {
    case .tooSoon(let move): timing(of: move, "soon")
    case .tooLate(let move): timing(of: move, "late")
    case .wrongOrder: "Right moves, but in the wrong order."
    case .extraMove(let move?): "You'd have won, except that you \(predicate(move))."
    case .extraMove(nil): "You'd have won by leaving out one of your moves."
    case .harmlessLater(let move?): "You'd have won, except that you \(predicate(move)) too soon."
    case .harmlessLater(nil): "You'd have won by making one of your moves later."
    case .replacedPartition: "Each partition replaces the one before it, so they didn't add up."
    case .missingRepair(.release): "Right moves, but a message was still on hold."
    case .missingRepair(.thaw): "Right moves, but a node was still frozen."
    case .missingRepair(.restart): "Right moves, but a node was still down."
    case .missingRepair: "Right moves, but the network was still broken."
    case .oneSettingAway: "You're one setting away from a win."
    case .missingMoves(1): "Right so far, but it takes another move."
    case .missingMoves: "Right so far, but it takes more moves."
    case .winnableWithAnotherMove: "Your moves can stand, but it takes another one."
    case .winnableEarlier: "One way to win starts earlier than your first move."
    case .winnableBefore(let move): "One way to win starts from before you \(predicate(move))."
    case .winnableAfter(let move): "One way to win starts from just after you \(predicate(move))."
    case .waitingLoses: "Waiting alone won't win from here."
    case .winnableByMoving: "You can still win from here, but not by waiting."
    }
  }
}

extension Puzzle {
  /// Returns whether `diagnosis(of:)` or `canStillWin(_:)` might have something to say. It simulates nothing.
  package func mayDiagnose(_ session: Session) -> Bool {
    switch verdict(in: session) {
    case .lost(let setback): !setback.isFinal || !session.movesSoFar.isEmpty
    case nil: session.now > endOfLongestWait(in: session)
    default: false
    }
  }

  /// Finds out why an attempt was lost, or whether an open one is only waiting to be. This can take seconds.
  package func diagnosis(of session: Session) -> AttemptDiagnosis? {
    guard mayDiagnose(session) else { return nil }
    guard case .lost(let setback) = verdict(in: session) else { return diagnosis(ofOpen: session) }
    let moves = session.movesSoFar
    guard !moves.isEmpty else { return nil }
    let isExplained = goal.explains(setback)
    let isOpeningOfSolution = solutionMoves.starts(with: moves) { $0.content.isSameMove(as: $1.content) }
    // Beside the author's sentence, the point that undo returns to would seem to blame some other move.
    let needsRecovery = isOpeningOfSolution || !isExplained
    let recovery = needsRecovery && Foul(ending: session, in: self) == nil ? recovery(from: session) : nil
    let keepsEveryMove = recovery?.session.movesSoFar == moves
    // A harmless move is kept too, but it's a right one only if it leaves less of the solution to play.
    if let plan = recovery?.plan, keepsEveryMove, moves.count + plan.count <= solutionMoves.count {
      guard plan.count == 1, plan[0].content.kind.isRepair else { return .missingMoves(count: plan.count) }
      return .missingRepair(plan[0].content.kind)
    }
    // The author's sentence says which way to go, so for a lone setting, how far would be the answer.
    if isExplained, isChoiceOfSettings, activity.allowedSettings.count == 1 { return nil }
    var search = VariationSearch(in: self)
    if let diagnosis = search.diagnosis(of: session) { return diagnosis }
    if isExplained { return nil }
    if let lifetime = moves.lifetimeOfReplacedPartition,
      lifetime == .zero || solutionMoves.lifetimeOfReplacedPartition == nil
    {
      return .replacedPartition
    }
    if keepsEveryMove { return .winnableWithAnotherMove }
    let startsLate = zip(solutionMoves, moves.prefix(1)).contains {
      $0.position.instant < $1.position.instant
    }
    return switch recovery?.retreat {
    case .afterMove(let move, _): .winnableAfter(move)
    case .beforeMove(let move): .winnableBefore(move)
    case .start where startsLate: .winnableEarlier
    default: nil
    }
  }

  /// Returns whether a search finds a way to win without going back. If not, there may still be one.
  package func canStillWin(_ session: Session) -> Bool {
    RecoverySearch.findsWin(from: session, in: self, triesOtherMoves: true)
  }

  /// Returns whether an attempt was lost only by waiting, so that the rest of our solution would have won
  /// even then, had it been allowed to go on. If not, the moment for the next move had passed.
  package func isOnlyOutOfTime(_ attempt: Session) -> Bool {
    guard case .lost(let setback) = verdict(in: attempt) else { return false }
    let lenient = withoutLosses(before: setback.time)
    var game = HeadlessGame(lenient)
    game.makeAvailableMoves(of: attempt.movesSoFar)
    var session = game.session
    while session.now < setback.time, lenient.advance(&session, to: setback.time)?.isVerdict == false {}
    return RecoverySearch.findsWin(from: session, in: lenient, triesOtherMoves: false)
  }

  /// Nothing is missing from an attempt that isn't over, so this blames only the moves that have been made.
  private func diagnosis(ofOpen session: Session) -> AttemptDiagnosis? {
    guard isWaitingToLose(session) else { return nil }
    guard !session.movesSoFar.isEmpty, !isChoiceOfSettings else { return .waitingLoses }
    var search = VariationSearch(in: self)
    let diagnosis = search.diagnosis(of: session)
    return switch diagnosis {
    case .tooSoon, .tooLate, .wrongOrder: diagnosis
    default: session.movesSoFar.lifetimeOfReplacedPartition == .zero ? .replacedPartition : .waitingLoses
    }
  }

  /// Returns when the learner will have waited as long since their last move as the solution ever does.
  private func endOfLongestWait(in session: Session) -> Instant {
    let times = [activity.start] + (solution?.script.commands ?? []).map(\.position.instant)
    let longestWait = zip(times, times.dropFirst()).map { $1 - $0 }.max() ?? .zero
    return lastMoveTime(in: session) + longestWait
  }

  private func isWaitingToLose(_ session: Session) -> Bool {
    let lastPass = turnTimes(since: lastMoveTime(in: session), in: session).last
    guard let lastPass, lastPass >= endOfLongestWait(in: session) else { return false }
    var future = session
    guard case .lost = finish(&future, maxEvents: RecoverySearch.maxEvents) else { return false }
    // A canceled simulation ends like a loss.
    return !Cancellation.isRequested
  }
}

extension [Timed<Command>] {
  /// The shortest that any partition stood before another one took its place, or nil if none did.
  fileprivate var lifetimeOfReplacedPartition: Duration? {
    let changes = filter { [.partition, .heal].contains($0.content.kind) }
    return zip(changes, changes.dropFirst())
      .filter { $0.content.kind == .partition && $1.content.kind == .partition }
      .filter { !$0.content.isSameMove(as: $1.content) }
      .map { $1.position.instant - $0.position.instant }.min()
  }
}

/// Replays a lost attempt with one change at a time, smallest first, until one of them wins.
private struct VariationSearch {
  /// The most turns by which to shift a move, or delay a repair.
  private static let maxShift = 8

  private var puzzle: Puzzle
  private var eventsLeft = RecoverySearch.maxEvents
  /// The game after some of the attempt's steps and then some passes, by how many there are of each.
  private var waits: [[Int]: HeadlessGame] = [:]

  init(in puzzle: Puzzle) {
    self.puzzle = puzzle
    // Each variation is played to its end anyway.
    self.puzzle.skipsTurnsWhenWinning = false
  }

  mutating func diagnosis(of attempt: Session) -> AttemptDiagnosis? {
    let moves = attempt.movesSoFar
    let start = HeadlessGame(puzzle)
    var replay = start
    replay.makeAvailableMoves(of: moves)
    let replayed = replay.session.movesSoFar
    // A move that was typed may not be on offer.
    guard replayed.map(\.content) == moves.map(\.content) else { return nil }
    func named(_ move: Command) -> Command? { moves.count { $0.content == move } == 1 ? move : nil }

    // The learner can pause between two turns, and the replay has moved at the first of them instead.
    let lateMoves = zip(moves, replayed).filter { $0.position.instant > $1.position.instant }.map(\.0.content)
    if !lateMoves.isEmpty {
      var snapped = replay
      snapped.finish(maxEvents: eventsLeft)
      if snapped.verdict == .won { return .tooLate(lateMoves.count == 1 ? named(lateMoves[0]) : nil) }
    }
    let variations = Variations(of: replay, from: start)
    let change = winningChange(among: variations)
    if case .omitted(let move) = change,
      firstWin(among: variations.shifts(by: 1).filter { $0.change == .later(move) }) != nil
    {
      return .harmlessLater(named(move))
    }
    return switch change {
    case .omitted(let move): .extraMove(named(move))
    case .swapped: .wrongOrder
    case .sooner(let move): .tooLate(named(move))
    case .later(let move): .tooSoon(named(move))
    case .repaired(let repair): .missingRepair(repair.kind)
    case .adjusted: .oneSettingAway
    case .redirected, nil: nil
    }
  }

  private mutating func winningChange(among variations: Variations) -> Variation.Change? {
    if puzzle.isChoiceOfSettings { return firstWin(among: variations.adjustments) }
    // A move that spoils the win may be harmless at another time, but that doesn't make it a right one.
    let reorderings = variations.omissions + variations.shifts(by: 1) + variations.swaps
    if let change = firstWin(among: reorderings + variations.adjustments) { return change }
    for turnCount in 1...Self.maxShift where eventsLeft > 0 {
      let repairs = variations.repairs(after: turnCount - 1)
      if let change = firstWin(among: repairs + variations.shifts(by: turnCount + 1)) { return change }
    }
    return nil
  }

  private mutating func firstWin(among variations: [Variation]) -> Variation.Change? {
    for variation in variations where eventsLeft > 0 && !Cancellation.isRequested {
      let (game, isComplete) = afterWait(in: variation).play(maxEvents: eventsLeft)
      let eventCount = game.session.world.eventCount - variation.opening.session.world.eventCount
      eventsLeft -= max(eventCount, RecoverySearch.minEventsPerPlaythrough)
      if isComplete, game.verdict == .won { return variation.change }
    }
    return nil
  }

  /// Returns what's left of a variation after the passes that it starts with. Each delay of a move is one
  /// turn longer than the last, so most of them have already been played.
  private mutating func afterWait(in variation: Variation) -> Variation {
    var game = variation.opening
    let passes = variation.ending.prefix { $0 == .run }
    for index in passes.indices {
      let key = [variation.opening.steps.count, index + 1]
      if let played = waits[key] { game = played } else { game.take(.run) }
      waits[key] = game
    }
    return Variation(
      change: variation.change, opening: game, ending: Array(variation.ending[passes.count...]))
  }
}
