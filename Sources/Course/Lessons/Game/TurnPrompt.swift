import Engine

/// What a puzzle tells the learner while its clock is stopped.
package enum TurnPrompt: Equatable, Sendable {
  case nothingToDecide

  /// Messages are in flight, and running the clock passes up these moves on them.
  case messages(count: Int, moves: [Command.Kind])

  /// There's some other move to make. The values say which moves start the clock by themselves.
  case move(runsOnRequest: Bool, runsOnLastMove: Bool)

  /// - Parameter isMessageSelected: Whether the moves on a message are in the action bar already.
  package func text(isMessageSelected: Bool) -> StatusText {
    switch self {
    case .nothingToDecide: return "The clock waits until you \(press: .play)."
    case .messages(let count, let moves):
      let verbs = alternatives(moves.map(\.rawValue))
      let action = "\(verbs) \(count == 1 ? "the" : "a") message"
      return isMessageSelected
        ? "You can \(action). \(Self.passing(count))"
        : "To \(action), \(press: .selectMessage). \(Self.passing(count))"
    case .move(false, false): return "Make a move, or \(press: .play) to run the clock."
    case .move(true, false): return "Make a move, or \(press: .play) to run the clock. A request runs it too."
    case .move(false, true):
      return "Make a move, or \(press: .play) to run the clock. Your last move runs it too."
    case .move(true, true):
      return "Make a move, or \(press: .play). A request or your last move runs the clock too."
    }
  }

  /// What to add to a sentence that already says why the clock has stopped.
  package var hint: StatusText? {
    if case .messages(let count, _) = self { Self.passing(count) } else { nil }
  }

  private static func passing(_ count: Int) -> StatusText {
    "\(press: .play) to let \(count == 1 ? "it" : "them") through."
  }
}
