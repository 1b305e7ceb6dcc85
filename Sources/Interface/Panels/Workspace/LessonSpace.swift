import TUI

/// What the layout has to know about the lesson's page.
struct LessonSpace {
  /// Whether the learner is reading the page, as opposed to watching the diagram or acting on it.
  var isReading = true

  /// Whether what the learner watches has a use for the text's rows.
  var needsTallStage = true

  /// Whether the timeline has to stay, even if a long message could use its row.
  var keepsTimeline = false

  /// Whether a comparison covers the page and the stage, and wants the whole window.
  var isComparing = false

  /// What goes in the column of a large window.
  var block = LessonBlock.Needs()

  /// Returns whether the page fits in a strip of the given size.
  var fits: (Size) -> Bool = { _ in true }

  /// Returns the same, but leaves out a pause's message, so that it doesn't change as the run plays.
  var fitsWithoutPause: (Size) -> Bool = { _ in true }

  /// Returns how many rows a strip needs for the heading, the text and the blank rows between paragraphs.
  var spacedRows: () -> Int = { 0 }

  /// Returns how many of the available rows the page needs while the learner is watching.
  var noteRows: (_ available: Int) -> Int = { _ in 0 }

  /// Returns how many rows the whole page needs while the learner acts, including its heading.
  var puzzleRows: () -> Int = { 0 }

  /// Returns how many rows the page needs to add a loss or a new hint, or 0 if it has neither.
  var rowsWithNews: (LessonPane.Form, _ width: Int) -> Int = { _, _ in 0 }
}
