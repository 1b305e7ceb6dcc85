import Engine

/// What a puzzle tells the learner while its clock is stopped.
package enum TurnPrompt: Equatable, Sendable {
  case nothingToDecide

  /// Messages are in flight, and running the clock passes up these moves on them.
  case messages(count: Int, moves: [Command.Kind])

  /// There's some other move to make. The values say which moves start the clock by themselves.
  case move(runsOnRequest: Bool, runsOnLastMove: Bool)

  package var text: StatusText {
    switch self {
    case .nothingToDecide: return "The clock waits until you \(press: .play)."
    case .messages(let count, let moves):
      let verbs = alternatives(moves.map(\.rawValue))
      return "You can \(verbs) \(count == 1 ? "the" : "a") message. \(Self.passing(count))"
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
