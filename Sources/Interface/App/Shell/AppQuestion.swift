import Documents
import Engine
import Panels
import Stage
import TUI

/// A choice that the app puts to the learner, over whatever is on the screen.
struct AppQuestion: Dialog {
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
  /// The screen's key that Enter goes ahead with, if this is a confirmation.
  var confirmed: Choice?
  /// The last key, if it was no answer.
  var strayKey: Key?

  func footer(in context: some DialogContext) -> [KeyHint] { [] }

  /// Returns the choice that a key makes, if any.
  mutating func choice(for key: Key) -> Choice? {
    strayKey = key
    return choices.first { $0.keys.contains(key) }
  }

  mutating func handle(_ key: Key, in context: some DialogContext) -> [DialogIntent] {
    guard choice(for: key) != nil else { return [] }
    return [.close] + (confirmed.flatMap { key == .enter ? [.press($0, isConfirmed: true)] : nil } ?? [])
  }

  func draw(on canvas: inout Canvas, in area: Rect, _ context: some DialogContext, theme: Theme) {
    ConfirmationPane(question: self, theme: theme).draw(on: &canvas, in: area)
    guard let strayKey else { return }
    let advice: String = KeyAdvice.text(
      for: strayKey, offering: choices.map { ($0.keys[0].description, $0.label) })
    StatusBar(text: StatusText(advice), theme: theme).draw(
      on: &canvas, in: Rect(canvas.size).split(bottom: 1).1)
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
      choices: [Choice("enter", label, ()), Self.cancel], confirmed: binding)
  }
}
