import Engine
import Lessons
import TUI

/// A move that's made after a loss. It goes back as `z` would, and then makes the move if that's all that
/// the attempt was missing.
///
/// This can't pass a wrong answer, since the learner could have pressed `z` themselves. It isn't offered
/// where `z` takes back only one move, because where it lands is a hint.
struct RetryCommand: UserCommand {
  /// The screen as `z` leaves it.
  private var recovered: PlayScreen
  private let retreat: Retreat
  /// What `z` would have said.
  private let undoOutcome: CommandOutcome
  /// Whether every move was kept, and there's no need to wait before the next.
  private let isReadyForMove: Bool
  /// The move to make after going back, or nil to only go back.
  private var move: (any UserCommand)?

  /// Fails unless the attempt is lost, and the key is one of the puzzle's moves.
  init?(for key: Key, in play: PlayScreen) {
    guard case .character("a"..."z") = key else { return nil }
    self.init(lost: play)
    if let action = recovered.keymap[key]?.action, let moves = action.moves {
      if !moves.contains(where: \.command.isOnMessage), isReadyForMove { move = action.command(recovered) }
      return
    }
    // The key's target isn't selected, or is no longer there.
    guard let fault = MoveKey.faults.first(where: { Key($0) == key }),
      recovered.controller.legalMoves.refusal(ofAny: fault.kinds) == nil
    else { return nil }
  }

  /// Fails unless the attempt is lost, and the move is allowed where `z` lands.
  init?(for move: SubmitCommand, in play: PlayScreen) {
    self.init(lost: play)
    // Failing this, a setting starts another attempt by itself.
    guard isReadyForMove || move.command.kind != .set,
      recovered.controller.legalMoves.refusal(of: move.command) == nil
    else { return nil }
    if isReadyForMove, !move.command.isOnMessage { self.move = move }
  }

  private init?(lost play: PlayScreen) {
    guard play.controller.hasSetback, play.controller.refusal(traits: []) == nil, !play.isShowingSolution,
      let lesson = play.lesson, lesson.page.activity?.permittedKinds != [.set]
    else { return nil }
    var recovered = play
    guard let (retreat, outcome) = recovered.controller.recover() else { return nil }
    self.retreat = retreat
    undoOutcome = recovered.batches.finishUndo(in: &recovered.controller) ?? outcome
    recovered.controller.didUndo()
    self.recovered = recovered
    isReadyForMove =
      recovered.session.movesSoFar == play.session.movesSoFar
      && lesson.solutionMovesAtOnce(after: retreat, in: recovered.session)
  }

  func line(in play: PlayScreen) -> String? { move?.line(in: recovered) }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    play = recovered
    guard let move else { return undoOutcome }
    // The selection stays on this move's target.
    play.controller.undoneMove = nil
    let sentence = retreat.sentence(in: play.world, activity: play.lesson?.page.activity)
    return switch move.run(in: &play) {
    case .status(let line): .message("\(sentence) \(line.text)")
    case .present(let overlay, nil): .present(overlay, message: sentence)
    case let outcome: outcome
    }
  }
}

extension Command {
  /// Whether it acts on one message, which may be a different one at an earlier time.
  fileprivate var isOnMessage: Bool { [.drop, .hold, .release, .duplicate, .deliver].contains(kind) }
}
