import Engine
import Panels
import Stage
import TUI

/// Something that takes over the keyboard until it's closed, on any screen.
///
/// A dialog can read what's under it, but changes only itself, and returns `DialogIntent`s for anything else.
/// A command opens one by returning `.present`, and `DialogStack` does the rest.
protocol Dialog: Sendable {
  var style: DialogStyle { get }
  /// What has been typed, or nil unless letters are text.
  var typedText: String? { get }
  /// What a run's status line says meanwhile, or nil to leave it as it is.
  var statusText: StatusText? { get }
  /// Whether it has work under way, and so needs `poll(waiting:)`.
  var isWorking: Bool { get }
  /// Whether commands can still follow up on it after it's closed. See `DialogStack.latest`.
  var outlastsClosing: Bool { get }

  func footer(in context: some DialogContext) -> [KeyHint]
  /// Handles a key, a click or a paste. The wheel arrives as Up and Down.
  mutating func handle(_ key: Key, in context: some DialogContext) -> [DialogIntent]
  /// - Parameter area: The part of the screen that's above its bars.
  func draw(on canvas: inout Canvas, in area: Rect, _ context: some DialogContext, theme: Theme)
  /// Returns the buttons that take the place of a run's action bar, if its style is `bar`.
  func actionBar(in play: PlayScreen, theme: Theme) -> ActionBar?
  /// Returns what plain mode does instead of showing it, once its work is done.
  func plainForm(in play: PlayScreen, _ commands: SuggestedCommands) -> PlainForm

  mutating func poll(waiting timeout: Duration)
  /// Gives up on its work, and keeps what it has. `DialogIntent.close` does this too.
  mutating func stop()
}

extension Dialog {
  var style: DialogStyle { .box }
  var typedText: String? { nil }
  var statusText: StatusText? { "" }
  var isWorking: Bool { false }
  var outlastsClosing: Bool { false }

  func actionBar(in play: PlayScreen, theme: Theme) -> ActionBar? { nil }
  func plainForm(in play: PlayScreen, _ commands: SuggestedCommands) -> PlainForm { .text([]) }
  mutating func poll(waiting timeout: Duration) {}
  mutating func stop() {}
}

enum DialogStyle {
  /// The screen behind it is dimmed.
  case box
  /// It's about the run behind it, which stays as it is.
  case floating
  /// It fills everything above the footer.
  case page
  /// It takes only the action bar, so the picture can still be clicked.
  case bar
}

/// A change that a dialog asks for.
enum DialogIntent {
  /// Closes it, which brings back the dialog that it was opened over, if any.
  case close
  case closeAll
  /// Opens another dialog over it.
  case open(any Dialog)
  case addToHistory(String)
  case discardPastedLines
  case show(CommandOutcome?)
  case run(any UserCommand)
  /// Does what one of the screen's keys does.
  case press(KeyBinding<Void>, isConfirmed: Bool = false)
  case request(Request)
}

/// What takes a dialog's place in plain mode.
enum PlainForm {
  case text([String])
  case status(StatusText)
  /// A numbered list, from which the next line can choose.
  case choice(Picker)
}
