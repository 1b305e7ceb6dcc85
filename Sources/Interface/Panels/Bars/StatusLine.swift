import Engine
import Sessions

/// A message for the status bar, such as what just happened or why a command was refused.
package struct StatusLine: Sendable {
  /// The messages that are taken back once their subject has gone.
  package enum Topic: Sendable { case clocks, experiments, runningExperiment }

  package var text: StatusText

  package var topic: Topic?

  /// A hint about which keys to press next. It's dropped first when space is tight.
  package var hint: StatusText?

  /// Whether the lesson page already says the same thing, in which case plain (line-by-line) mode skips the
  /// message.
  package var repeatsPage: Bool

  /// Whether the message says why the clock has stopped, which makes it stand out.
  package var isPause = false

  /// Whether the message announces the learner's win, which makes it a banner.
  package var isWin = false

  /// What's left to say while the story's newest line says the rest, or nil if that line says nothing of it.
  package var textBesideStory: StatusText?

  /// For a message about the present: returns what it says at the playhead, or nil if it's no longer true.
  private var currentText: (@Sendable (Session) -> StatusText?)?

  package init(
    text: StatusText, hint: StatusText? = nil, repeatsPage: Bool = false,
    currentText: (@Sendable (Session) -> StatusText?)? = nil
  ) {
    self.text = text
    self.hint = hint
    self.repeatsPage = repeatsPage
    self.currentText = currentText
  }

  /// Returns the line as it should appear at the playhead, which may have moved since it was written.
  package func updated(for session: Session) -> StatusLine {
    guard let currentText else { return self }
    guard let text = currentText(session) else { return StatusLine(text: "") }
    var line = StatusLine(text: text, hint: hint)
    line.isPause = isPause
    line.textBesideStory = textBesideStory
    return line
  }

  /// Returns whether a reply has had its moment. What to watch for in an experiment stays while it's true.
  package func hasBeenRead(after time: Duration) -> Bool {
    topic != .runningExperiment && time > .seconds(3) && time > .milliseconds(60) * fullText.onScreen.count
  }

  /// The line as it appears right under the story's last lines.
  package var besideStory: StatusLine {
    var line = self
    line.text = textBesideStory ?? text
    return line
  }

  /// Returns the line with the same change to each of its wordings, now and as the playhead moves.
  package func reworded(_ change: @escaping @Sendable (StatusText) -> StatusText) -> StatusLine {
    var line = self
    line.text = change(text)
    line.textBesideStory = textBesideStory.map(change)
    if let currentText { line.currentText = { currentText($0).map(change) } }
    return line
  }

  /// Returns the line with a warning in front, which stays even if the story says the rest.
  package func prefixed(with warning: StatusText) -> StatusLine {
    var line = self
    line.text = warning + text
    line.textBesideStory = textBesideStory.map { warning + $0 }
    return line
  }

  /// The text followed by the hint.
  package var fullText: StatusText { hint.map { text.isEmpty ? $0 : text + " " + $0 } ?? text }
}

/// The key hints that can follow a status message.
package enum StatusHint {
  package static let jumpToCause: StatusText = "Enter jumps there."
  static let follow: StatusText = "Enter follows it."
  package static let labelAgain: StatusText = "Try again: 1, 2 or 3."
  package static let playFromHere: StatusText = "Space plays from here."
  package static let findEarlier: StatusText = "/ then Enter finds another."
}
