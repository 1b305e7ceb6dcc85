import Documents
import Engine
import TUI

/// A choice that the app puts to the learner, over whatever is on the screen.
struct AppQuestion: Sendable {
  typealias Choice = KeyBinding<Void>

  static let cancel = Choice("esc q", "Cancel", (), command: "cancel")

  /// In a browser, people press Ctrl-C to copy.
  static let quit = AppQuestion(
    title: "End this session?",
    paragraphs: ["In a terminal, Ctrl-C means quit. If you only meant to copy text, press Esc to carry on."],
    choices: [Choice("enter", "Quit", request: .quit), cancel])

  let title: String
  let paragraphs: [String]
  let choices: [Choice]

  /// Returns the answer to a key that isn't one of the choices.
  func advice(for key: Key) -> String {
    KeyAdvice.text(for: key, offering: choices.map { ($0.keys[0].description, $0.label) })
  }

  /// The question in plain mode.
  var lines: [ProseLine] {
    [.heading(title)] + paragraphs.map(ProseLine.text) + [.text("Type one of these:")]
      + Keymap(footer: choices).lines
  }
}

extension AppQuestion {
  /// Asks whether to go ahead with something that can't be undone.
  init(confirming binding: Choice) {
    let label = binding.label.capitalizedFirst
    self.init(
      title: label + "?", paragraphs: [binding.warning ?? ""],
      choices: [Choice("enter", label, ()), Self.cancel])
  }
}
