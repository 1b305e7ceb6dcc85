import Engine
import Panels
import TUI

/// A key, its label, what it does, and why it can't do that right now.
///
/// Every screen lists its bindings in a `Keymap`, with an `Action` type of its own:
/// ```swift
/// KeyBinding("r", "recap", .showRecap).disabled(isDone ? nil : "Finish the lesson first.")
/// ```
package struct KeyBinding<Action: Sendable>: Sendable {
  package enum Effect: Sendable {
    /// The screen's `perform` does it.
    case action(Action)
    /// The app does it.
    case request(Request)
    /// The key goes to a text field, a scrolling list or a dialog, through the screen's `handle`.
    case input
  }

  /// The key that's drawn, and then any others that do the same. It's empty for an entry in the palette.
  package internal(set) var keys: [Key]
  package internal(set) var label: String
  package internal(set) var effect: Effect
  /// What to type for it, in the palette or in plain mode. It's empty if it can't be typed.
  package internal(set) var command = ""
  /// What would be lost. If there's a warning, the key takes effect only once the learner has confirmed.
  package internal(set) var warning: String?
  /// Why it's disabled, which is what pressing it says.
  var refusal: Refusal?
  /// Whether it stays in view when its bar runs out of room.
  var isPinned = false
  /// Whether the action bar leaves it to the palette, even if there's room.
  var isRare = false

  package var key: Key? { keys.first }
  package var action: Action? { if case .action(let action) = effect { action } else { nil } }
  package var request: Request? { if case .request(let request) = effect { request } else { nil } }

  /// Returns a binding that only gives the reason, a complete sentence, unless that's nil.
  package func disabled(_ reason: StatusText?) -> Self {
    modified { $0.refusal = reason.map(Refusal.explained) ?? refusal }
  }

  func pinned(_ isPinned: Bool = true) -> Self { modified { $0.isPinned = isPinned } }

  func modified(_ change: (inout Self) -> Void) -> Self {
    var binding = self
    change(&binding)
    return binding
  }

  func map<Other>(_ transform: (Action) -> Other) -> KeyBinding<Other> {
    let newEffect: KeyBinding<Other>.Effect =
      switch effect {
      case .action(let action): .action(transform(action))
      case .request(let request): .request(request)
      case .input: .input
      }
    return KeyBinding<Other>(
      keys: keys, label: label, effect: newEffect, command: command, warning: warning, refusal: refusal,
      isPinned: isPinned, isRare: isRare)
  }
}

extension KeyBinding {
  package static var leave: Self { Self("q", "leave", request: .leave, command: "quit") }

  /// - Parameter keys: The names of the keys, separated by spaces, such as `+ =`.
  package init(
    _ keys: String, _ label: String, _ action: Action, command: String = "", warning: String? = nil
  ) {
    self.init(keys: Key.list(keys), label: label, effect: .action(action), command: command, warning: warning)
  }

  package init(
    _ keys: String, _ label: String, request: Request, command: String = "", warning: String? = nil
  ) {
    self.init(
      keys: Key.list(keys), label: label, effect: .request(request), command: command, warning: warning)
  }

  /// Returns a key that only says why it doesn't do here what it does elsewhere.
  package static func unavailable(_ keys: String, because reason: StatusText) -> Self {
    Self(keys: Key.list(keys), label: "", effect: .input).disabled(reason)
  }

  /// Returns the keys that a text field, a scrolling list or a dialog handles by itself.
  package static func input(_ hints: [KeyHint]) -> [Self] {
    hints.flatMap { hint in Key.list(hint.key).map { Self(keys: [$0], label: hint.label, effect: .input) } }
  }

  /// Returns the keys of an open question, which are the same everywhere: a digit answers at once, and Enter
  /// gives the answer that the arrows have selected.
  ///
  /// - Parameter answer: Returns the action for an option's index, counting from 0.
  package static func answers(
    count: Int, selected: Int?, verb: String = "answer", warning: String? = nil, _ answer: (Int) -> Action
  ) -> [Self] {
    let digits = (0..<min(9, count)).map {
      Self("\($0 + 1)", verb, answer($0), command: "NUMBER", warning: warning)
    }
    let enter = selected.map { [Self("enter", verb, answer($0), warning: warning)] } ?? []
    return digits + input([("up down", "select")]) + enter
  }
}
