import Lessons
import Sessions
import Views

/// Tells the learner what to do on a page that was just opened.
struct PageInstructions {
  let lesson: LessonRun
  let session: Session
  /// The panel that shows the run.
  let mainPanel: PanelID
  /// Instructions from the panel that the learner acts in; nil if that panel has none.
  let panelInstructions: String?

  /// The text for the status line; nil to leave it unchanged.
  var text: String? {
    if lesson.followsSkip { return "You skipped that, so its result is hidden. Press Backspace to go back." }
    let isDone = lesson.taskState == .done
    switch lesson.page.task {
    case .read where lesson.step.isRecap:
      return "Scroll with Enter or the arrows. `netsplit recap` prints this page."
    case .question where isDone, .read: return "Press Enter to continue, or Backspace to go back."
    case .question(_, let isPrediction):
      return isPrediction ? "Make a prediction: press a number, then Enter." : "Press a number, then Enter."
    case .run where isDone:
      return "You've seen this run. Press Enter to continue, < to rewind, or 0 to replay."
    case .run:
      let name = [.diagram: "cluster", .chart: "charts", .logs: "logs"][mainPanel] ?? "diagram"
      return "Press Space to play, and watch the \(name)."
    case .goal where isDone:
      return lesson.page.activity?.newRunName == nil
        ? "Your earlier runs already meet this goal. Press Enter to continue."
        : "You've reached this goal. Press Enter to continue, or 0 to try it again."
    case .goal, .experiment: return panelInstructions ?? defaultInstructions
    case .replay(let replay):
      if session.bookmark(named: replay.originalName) == nil {
        return "You haven't played the run \(replay.originalName) yet. Press Backspace to go back."
      }
      return isDone
        ? "You've seen this run. Press Enter to continue, or R to replay it."
        : "Press R to replay the run \(replay.originalName) with one setting changed."
    case .await: return nil
    }
  }

  private var defaultInstructions: String {
    switch mainPanel {
    case .spaceTime: "Your turn. Select an event with the arrows, then use the keys below."
    case .history: "Your turn. Select an operation with up and down, then use the keys below."
    default: "Your turn. Use the keys below to control the cluster."
    }
  }
}
