import Engine
import Sessions

/// A change that a panel asks its owner to make.
package enum Intent: Sendable {
  // The screen
  case status(StatusLine)
  case focus(PanelID)
  /// Puts the cluster back on the stage.
  case closeView
  /// Opens the command prompt, prefilled with the given text.
  case prompt(String)
  /// Runs a command as if the learner had typed it, so that the lesson notices.
  case run(PanelCommand)
  /// Selects something and describes it in the status line.
  case select(Selection)
  /// Selects something and leaves the status line alone.
  case highlight(Selection)
  /// Shows an answer to "why?", so that Enter jumps to the cause.
  case explain(Explanation)
  /// Makes the event at a trace index the subject of the next Enter or "why?".
  case setInquiry(event: Int)

  // Time
  case pause
  case step(isForward: Bool)
  case seek(Instant)
  /// Moves the playhead to the event at a trace index.
  case jump(toEvent: Int)
  case switchBranch(toNext: Bool)
  case compare(String, with: String)

  // The run
  /// Changes one of the system's settings, and shows `confirmation` if that worked.
  case set(parameter: String, to: Value, confirmation: String)
  case deliver([MessageName])
  /// Moves a node to the other side of the partition that's being edited.
  case switchSide(NodeID)

  // The lesson
  /// Records something that the learner claims about the run.
  case record(Claim)
  /// Picks an option of the open question, counting from 1.
  case pick(option: Int)
  /// Sets the learner's confidence, from 1 to 3, or clears it.
  case rate(confidence: Int?)

  /// Shows a message in the status line. The hint is dropped first when space is tight.
  static func showMessage(_ message: String, hint: String? = nil) -> Intent {
    .status(StatusLine(text: message, hint: hint))
  }
}
