import Lessons

/// What a screen asks of the program around it.
package enum Request: Equatable, Sendable {
  case quit, lessons, repaint, suspend
  case openLesson(String, step: String?)
  /// The reference card of a lesson.
  case openCard(String)
  /// What passes the chapter of that lesson.
  case openTestOut(String)
  case openSystem(String)
  case openRecording(String)
  case resetProgress
  /// The questions that are due; an answer to one of them.
  case review, reviewed(Progress.Answer)
  /// The questions that end the course.
  case finalReview
  case set(Setting), toggleMouse
  /// A text into a file that is not there yet, and what the text is.
  case write(String, String, what: String)
  /// The panel as text, for the terminal's clipboard.
  case copy(PanelID)
}
