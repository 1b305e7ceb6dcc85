import Engine
import Sessions

/// A point in an attempt from which the goal can still be reached.
struct Recovery: Sendable {
  /// The attempt, taken back to that point.
  let session: Session
  let retreat: Retreat
  /// The moves that win from there.
  let plan: [Timed<Command>]
}

/// Finds out by simulation how much of an attempt is worth keeping.
///
/// It visits the points just after and just before each of the learner's moves, latest first. From each, it
/// plays the rest of the author's solution on a copy, and it stops at the first point where that wins. It
/// tries no other moves, so a point that it passes over isn't necessarily lost.
struct RecoverySearch {
  /// About how many events to simulate before settling for the start.
  static let maxEvents = 60_000
  /// What a playthrough counts for at least, which limits the work in a quiet system with many moves.
  static let minEventsPerPlaythrough = 1_000

  private let puzzle: Puzzle
  private let solution: [Timed<Command>]
  private var eventsLeft: Int

  static func recovery(from attempt: Session, in puzzle: Puzzle, maxEvents: Int = maxEvents) -> Recovery {
    var search = Self(puzzle: puzzle, solution: puzzle.solutionMoves, eventsLeft: maxEvents)
    return search.run(from: attempt)
  }

  /// Returns whether the rest of the solution wins from the playhead, without taking anything back.
  ///
  /// - Parameter triesOtherMoves: Whether to try the whole solution again too, alone and after a repair, and
  ///   then each move on offer.
  static func findsWin(from point: Session, in puzzle: Puzzle, triesOtherMoves: Bool) -> Bool {
    var search = Self(puzzle: puzzle, solution: puzzle.solutionMoves, eventsLeft: maxEvents)
    var candidates = search.remainders(after: point.movesSoFar)
    if triesOtherMoves {
      // A repair is the likeliest end to a plan that isn't ours.
      let offers = puzzle.legalMoves(in: point).all.map(\.command)
      let moves = offers.filter(\.kind.isRepair) + offers.filter { !$0.kind.isRepair }
      candidates.append(Remainder(moves: search.solution))
      // A fault that's still in force may be all that keeps the solution from working.
      let start = search.solution.first?.position ?? Position(point.now)
      candidates += offers.filter(\.kind.isRepair).map {
        Remainder(moves: [Timed(start, $0)] + search.solution)
      }
      candidates += moves.map { Remainder(moves: [Timed(Position(point.now), $0)]) }
    }
    return search.winningPlan(from: point, among: candidates, carriesOn: true) != nil
  }

  private var mayContinue: Bool { eventsLeft > 0 && !Cancellation.isRequested }

  /// Up to this time, a run without moves is the solution's own, which `prove` has already shown to win.
  private var firstMoveTime: Instant { max(puzzle.activity.start, solution.first?.position.instant ?? .zero) }

  private mutating func run(from attempt: Session) -> Recovery {
    var session = attempt
    var moves = attempt.movesSoFar
    puzzle.takeBackMoves(after: moves.count, in: &session)
    // Until a move is taken back, waiting would only repeat the loss.
    var waitingLoses = puzzle.verdict(in: attempt) != nil
    var lastTried: Instant?
    while let move = moves.last, mayContinue {
      let remainders = remainders(after: moves).filter { remainder in
        !waitingLoses || remainder.moves.contains { canAfford($0.content, after: moves, in: attempt.world) }
      }
      if !remainders.isEmpty, move.position.instant != lastTried {
        let point = puzzle.turn(after: move, in: session)
        if point.now != lastTried, let plan = winningPlan(from: point, among: remainders) {
          var game = HeadlessGame(puzzle, from: point)
          game.passTurns(until: plan.first?.position.instant ?? point.now)
          return Recovery(
            session: point, retreat: .afterMove(move.content, waits: !game.steps.isEmpty), plan: plan)
        }
      }
      repeat { moves.removeLast() } while moves.last?.isDelivered(with: move) == true
      puzzle.takeBackMoves(after: moves.count, in: &session)
      session.seek(to: move.position)
      let isProven = moves.isEmpty && session.now <= firstMoveTime
      if let plan = isProven ? solution : winningPlan(from: session, among: self.remainders(after: moves)) {
        return Recovery(session: session, retreat: .beforeMove(move.content), plan: plan)
      }
      waitingLoses = false
      lastTried = session.now
    }
    puzzle.takeBackMoves(after: 0, in: &session)
    session.seek(to: puzzle.activity.start)
    return Recovery(session: session, retreat: .start, plan: solution)
  }

  /// Returns false if the limit on moves rules a command out. A setting may replace an earlier move.
  private func canAfford(_ command: Command, after moves: [Timed<Command>], in world: any World) -> Bool {
    guard let limit = puzzle.activity.maxMoves, let last = moves.last, command.kind != .set else {
      return true
    }
    return MoveCost(of: moves + [Timed(last.position, command)], in: world).total <= limit
  }

  /// - Parameter carriesOn: Whether a move may restart a clock that has run out, if the puzzle allows it.
  private mutating func winningPlan(
    from point: Session, among remainders: [Remainder], carriesOn: Bool = false
  )
    -> [Timed<Command>]?
  {
    // Each plan is played to its end anyway.
    var puzzle = self.puzzle
    puzzle.skipsTurnsWhenWinning = false
    let verdict = puzzle.verdict(in: point)
    let hasRunOut = if case .lost(let setback) = verdict { !setback.isFinal } else { false }
    guard verdict == nil || carriesOn && hasRunOut else { return nil }
    var tried: [[Timed<Command>]] = []
    for plan in remainders.flatMap({ $0.plans(from: point.now) }) where mayContinue && !tried.contains(plan) {
      tried.append(plan)
      var game = HeadlessGame(puzzle, from: point)
      if hasRunOut, let first = plan.first { try? game.make(first.content) }
      game.makeAvailableMoves(of: hasRunOut ? Array(plan.dropFirst()) : plan)
      game.finish(maxEvents: eventsLeft)
      eventsLeft -= max(game.session.world.eventCount - point.world.eventCount, Self.minEventsPerPlaythrough)
      // A setting can replace a move, or start the run over, and that's no win from here.
      if game.verdict == .won, game.session.movesSoFar.starts(with: point.movesSoFar) { return plan }
    }
    return nil
  }

  /// Returns what's left of the solution if its order doesn't matter, and then if it does. A read that came
  /// before the write, for example, has to be sent again.
  private func remainders(after moves: [Timed<Command>]) -> [Remainder] {
    [solution.count, 1].map { reach in
      var remainder = Remainder(moves: solution)
      for move in moves {
        let match = remainder.moves.prefix(reach).firstIndex { $0.content.isSameMove(as: move.content) }
        guard let match else { continue }
        remainder.lag = move.position.instant - remainder.moves.remove(at: match).position.instant
      }
      return remainder
    }
  }
}

/// The author's moves that the learner hasn't made.
private struct Remainder {
  var moves: [Timed<Command>]
  /// How much later than the author the learner made the last of the other moves.
  var lag = Duration.zero

  /// Returns the moves at the author's times, for a goal that follows a schedule, and then at the author's
  /// intervals, for one in which a fault has to last long enough.
  func plans(from now: Instant) -> [[Timed<Command>]] {
    let overdue = now - (moves.first?.position.instant ?? now)
    return [.zero, max(.zero, lag, overdue)].map { delay in
      moves.map { Timed(Position(max(now, $0.position.instant + delay)), $0.content) }
    }
  }
}
