import Engine

/// Where undo has taken the learner in a puzzle.
package enum Retreat: Equatable, Sendable {
  case beforeMove(Command)
  /// Just before a move that broke a rule. We haven't checked that the earlier moves can win.
  case beforeFoul(Command)
  /// The first turn after a move, which stands. If `waits`, our solution passes that turn.
  case afterMove(Command, waits: Bool)
  /// The first turn after part of the goal was won.
  case afterPartialWin
  case previousTurn
  case start
}
