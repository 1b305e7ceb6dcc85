import Engine
import Sessions

/// A fault that lost an attempt on the spot by breaking a rule, such as "only one server down at a time".
///
/// It's plainly the move to take back. A `RecoverySearch` could discard good moves along with it, just
/// because they aren't the ones in our solution.
struct Foul {
  let move: Command
  /// The attempt, taken back to just before the move.
  let sessionBefore: Session

  /// Fails unless the attempt's last move was a foul, and there are earlier moves to keep.
  init?(ending attempt: Session, in puzzle: Puzzle) {
    let moves = attempt.movesSoFar
    // A request or a delivery can also lose at once, but by revealing a mistake that was made earlier.
    guard moves.count > 1, let last = moves.last, case .fault = last.content, !last.isDelivery,
      case .lost(let setback) = puzzle.verdict(in: attempt), setback.time == last.position.instant
    else { return nil }
    var session = attempt
    puzzle.takeBackMoves(after: moves.count - 1, in: &session)
    session.seek(to: last.position)
    move = last.content
    sessionBefore = session
  }
}
