import Engine
import Lessons
import Sessions
import TUI

/// Why a command or a key can't be used right now.
enum Refusal: Equatable, Sendable {
  // The current mode doesn't allow the command.
  case comparing, replaying
  /// The screen shows only what the named node knows, and the command would reveal more.
  case hidden(from: String)
  /// The lesson or the challenge rules out the move.
  case move(MoveRefusal)

  // The command has nothing to act on.
  case needsNode, needsMessageInFlight
  case needsLesson, needsFreePlay
  case noRequests, noSettings, noWorkload, noHint, nothingToUndo, nothingToRedo
  /// Any other reason, in words that follow the name of the key or the command.
  case other(StatusText)
  /// A reason that's a complete sentence.
  case explained(StatusText)

  /// Returns a sentence that starts with the key or the command.
  private func sentence(about name: String) -> StatusText {
    switch self {
    case .move, .explained: "\(name) isn't available. \(reason)"
    default: "\(name) \(reason)."
    }
  }

  private var reason: StatusText {
    switch self {
    case .comparing: return "doesn't work while comparing: \(press: .escape) first"
    case .replaying: return "doesn't work in a replay: take over first"
    case .hidden(let node):
      return "is off: \(node) can't see links, messages or markers. \(press: .leaveNodeView) to exit"
    case .move(let refusal): return refusal.message
    case .needsNode: return "needs a selected node: press its number"
    case .needsMessageInFlight: return "needs a message in flight"
    case .needsLesson: return "only works in a lesson: type :lessons to pick one"
    case .needsFreePlay: return "only works in free play: type :lessons to pick a system"
    case .noRequests: return "isn't available: this system takes no requests"
    case .noSettings: return "isn't available: this system has no settings"
    case .noWorkload: return "isn't available: this run has no background traffic"
    case .noHint: return "has no hint on this page"
    case .nothingToUndo: return "has nothing to undo"
    case .nothingToRedo: return "has nothing to redo"
    case .other(let reason): return reason
    case .explained(let sentence): return sentence
    }
  }

  /// Returns the response to a command that was typed.
  func message(for command: String) -> StatusText {
    switch self {
    case .move, .explained: reason
    default: sentence(about: command)
    }
  }

  /// Returns what to say about a key that has no binding.
  static func message(forUnbound key: Key, in keymap: Keymap<some Sendable>) -> StatusText {
    if case .paste = key { return StatusText(KeyAdvice.dismissal(of: key)) }
    let advice =
      capsLockAdvice(for: key, in: keymap) ?? undoAdvice(for: key, in: keymap)
      ?? "\(press: .help) to see what you can do."
    return "\(KeyAdvice.dismissal(of: key)) \(advice)"
  }

  /// Returns the response to a key, or to a choice that has none.
  func message(forKey key: Key?, in play: PlayScreen) -> StatusText {
    let name = key?.description ?? "That"
    guard let key, let advice = Self.capsLockAdvice(for: key, in: play.keymap) else {
      return sentence(about: name)
    }
    // With Caps Lock on, the usual advice would lead nowhere.
    return switch self {
    case .needsLesson: "\(name) only works in a lesson. \(advice)"
    case .needsFreePlay: "\(name) only works in free play. \(advice)"
    default: "\(sentence(about: name)) \(advice)"
    }
  }

  private static func undoAdvice(for key: Key, in keymap: Keymap<some Sendable>) -> StatusText? {
    guard [.character("u"), .character("U"), .delete].contains(key), let undo = keymap[.character("z")],
      undo.refusal == nil
    else { return nil }
    return "To undo, \(press: .undo)."
  }

  /// We name the small letter instead of acting on it, since it may be a move that nobody asked for.
  static func capsLockAdvice(for key: Key, in keymap: Keymap<some Sendable>) -> StatusText? {
    guard case .character(let letter) = key, ("A"..."Z").contains(letter),
      let small = Key(String(letter).lowercased()), let binding = keymap[small], binding.refusal == nil
    else { return nil }
    return "If you meant \(small), check Caps Lock."
  }
}
