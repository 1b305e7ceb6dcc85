import Engine
import Sessions
import Stage
import Stories
import TUI

/// A change that a panel asks its owner to make.
package enum Intent: Sendable {
  // The screen
  case status(StatusLine)
  case focus(PanelID)
  /// Opens a view, as its tab does.
  case open(PanelID)
  /// Closes the current view, so that the main area shows the cluster diagram again.
  case closeView
  /// Opens the command prompt, prefilled with the given text.
  case prompt(String)
  /// Runs a command as if the learner had typed it, so that it counts toward the lesson's task.
  case run(PanelCommand)
  /// Selects something and describes it in the status line.
  case select(Selection)
  /// Selects something and leaves the status line alone.
  case highlight(Selection)

  // Time
  case pause
  /// Moves the playhead, but never past the latest moment.
  case seek(Instant)
  /// Moves the playhead to the event at a trace index.
  case jump(toEvent: Int)

  // The story
  /// Moves the cursor to the line that starts with this entry, or to the story's end.
  case selectStoryLine(StoryEntry?)
  /// Moves the playhead to a line or, if that's nil, back to where it was before any such jump.
  case jumpInStory(to: Story.Line?)
  case closeExplanation
  /// Continues a search in the story, if that has a match.
  case searchStory

  // Requests
  /// Chooses the request that Space-time will draw once it's opened.
  case chooseRequest(RequestChoice)
  /// Opens Space-time on a request or, if that's nil, on the one that's likeliest to be of interest.
  case follow(RequestChoice?)

  // The run
  /// Changes one of the system's settings.
  case set(parameter: String, to: Value)
  case setNetwork(NetworkSetting, to: Value)
  /// Repeats the run at several values of the setting with this name.
  case sweep(String)
  /// Makes a move, or says why the rules forbid it.
  case submit(Command)
  case deliver([MessageName])
  /// Moves a node to the other side of the partition that's being edited.
  case switchSide(NodeID)

  // The lesson
  /// Records the learner's answer to an exercise, such as the order of two events, for the lesson to check.
  case record(Claim)
  /// Brings the lesson's text back, if the diagram has taken its place.
  case showText
  /// Chooses an answer to the current multiple-choice question, counting from 1.
  case pick(option: Int)

  /// Shows a message in the status line. The hint is dropped first when space is tight.
  static func showMessage(_ message: StatusText, hint: StatusText? = nil) -> Intent {
    .status(StatusLine(text: message, hint: hint))
  }
}
