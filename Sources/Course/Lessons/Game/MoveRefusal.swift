import Engine

/// Why a lesson or a challenge doesn't accept a move.
package enum MoveRefusal: Error, Equatable, Sendable {
  case awaitingPrediction
  case notAllowed(allowed: [Command.Kind])
  case fixedSetting(allowed: [String])
  /// The system can't honor the new value, for this reason.
  case settingConflict(String)
  /// The move would reverse a fault that's meant to last.
  case permanent
  /// The repair would end one of the puzzle's own faults, along with the learner's.
  case repairsPuzzle
  /// The step allows this kind of move, but not for this node, client or link. It has the labels of the moves
  /// of that kind that are on offer.
  case offLimits(offered: [String])
  /// The step has no fault for this node or client right now, though it may for others.
  case notATarget(node: String, targets: [String])
  case staysDown(node: String)
  case diskDamage
  case tooEarly(start: Instant)
  case outOfMoves(limit: Int)
  case lost

  /// One or two sentences for the learner.
  package var message: StatusText {
    switch self {
    case .awaitingPrediction: "Make your prediction first: press an option's number."
    case .notAllowed([]): "There are no moves to make on this page."
    case .notAllowed(let kinds):
      "That move isn't part of this puzzle, which uses \(listed(kinds.map(Self.plainName)))."
    case .fixedSetting(let names): "Here, you can change only \(listed(names))."
    case .settingConflict(let reason): "\(reason)."
    case .permanent: "In this puzzle, that fault is permanent. \(press: .undo) to take a move back."
    case .repairsPuzzle: "That would also repair the puzzle's own fault. \(press: .undo) to take a move back."
    case .offLimits([]): "This puzzle takes only the moves that it offers, and that isn't one of them."
    case .offLimits(let labels):
      "This puzzle takes only what it offers, such as \(alternatives(labels.prefix(2).map(quotedText)))."
    case .notATarget(let node, []): "This puzzle has no faults for \(node) right now."
    case .notATarget(let node, let targets):
      "\(node) is off limits here. Try \(targets.count > 4 ? "another node" : alternatives(targets))."
    case .staysDown(let node): "\(node) is down, and you can't restart it in this puzzle."
    case .diskDamage: "These disks keep what's written to them. You can damage one in free play."
    case .tooEarly(let start):
      "Your turn starts at \((start - .zero).text), so you can't change what came before."
    case .outOfMoves(let limit):
      "You've used \(limit == 1 ? "your one move" : "all \(limit) of your moves"). "
        + "\(press: .play) to run, or \(key: .undo) to undo."
    case .lost: "This attempt is over. \(press: .undo) to go back."
    }
  }

  private static func plainName(of kind: Command.Kind) -> String {
    switch kind {
    case .request: "requests"
    case .set: "settings"
    default: kind.rawValue
    }
  }
}
