import Conditions
import Engine

/// A moment at which a puzzle waits for the learner to decide.
package struct Turn: Equatable, Sendable {
  /// Why the clock has stopped. It's empty if the picture says it all.
  package var sentence = ""
  /// The message that the turn is about, which the screen selects.
  package var message: MessageName?
  /// Whether the sentence says only that time has passed.
  package var isTick: Bool = false
  package private(set) var offersUndo: Bool = false

  package static let undoOffer: StatusText = "\(press: .undo) to go back, or make another move."

  package var status: StatusText { offersUndo ? "\(sentence) \(Self.undoOffer)" : StatusText(sentence) }

  /// Returns the turn of a learner for whom running the clock won't help. Undo comes first, since it may be
  /// too late by now for the move that was missing.
  package static func offeringUndo(after sentence: String) -> Turn {
    Turn(sentence: sentence, offersUndo: true)
  }

  /// Returns the turn of a learner for whom running the clock won't help, but who may not have to go back.
  package static func askingForMove(after sentence: String) -> Turn {
    Turn(sentence: "\(sentence) It's your move.")
  }
}

/// A `turns:` line, which names a kind of moment. A puzzle stops at every one of them, and not only at the
/// one that wins, or the pause would give the answer away.
enum TurnRule: Equatable, Sendable {
  /// Each time that a message of one of these kinds is sent. An empty list means every kind.
  case sends(kinds: [String])
  /// At a fixed interval from the start of the puzzle.
  case every(Duration)
  /// Each time that any client's request ends.
  case responses
  /// Each time that an expression's value changes, except from true to false.
  case changes(CheckedCondition, sentence: String)
  /// Never while a condition holds, whatever the other rules say, because a move is still taking effect.
  case unless(CheckedCondition)

  var interval: Duration? { if case .every(let interval) = self { interval } else { nil } }

  /// Returns the rules for a step that has no `turns:` line.
  static func defaults(for activity: Activity) -> [TurnRule] {
    if [Command.Kind.drop, .hold, .duplicate].contains(where: activity.permits) {
      return [.sends(kinds: [])]
    }
    let hasTimedMoves = !activity.permittedKinds.allSatisfy([Command.Kind.set, .request, .deliver].contains)
    return hasTimedMoves ? [.every(.seconds(1))] : []
  }
}
