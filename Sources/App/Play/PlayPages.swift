import Engine
import Lessons
import Sessions
import Views

/// What a page of a lesson asks for, in the status line, and where its run ends.
extension Play {
  /// What there is to do on a page that was just opened.
  func invitation(to lesson: LessonRun) -> String? {
    if lesson.followsSkip { return "You skipped that, so its result is hidden. Press Backspace to go back." }
    let isDone = lesson.stage == .done
    switch lesson.page.task {
    case .question(_, let isPrediction):
      if isDone { return "Press Enter to continue, or Backspace to go back." }
      return isPrediction ? "Make a prediction: press a number, then Enter." : "Press a number, then Enter."
    case .run:
      let picture = [.diagram: "cluster", .chart: "charts", .logs: "logs"][context.home] ?? "diagram"
      return isDone
        ? "You've seen this run. Press Enter to continue, < to rewind, or 0 to replay."
        : "Press Space to play, and watch the \(picture)."
    case .goal:
      if isDone {
        return lesson.page.allowed?.reset == nil
          ? "Your earlier runs already meet this goal. Press Enter to continue."
          : "You've reached this goal. Press Enter to continue, or 0 to try it again."
      }
      return yourTurn
    case .act: return yourTurn
    case .contrast(let contrast):
      if session.bookmark(named: contrast.original) == nil {
        return "You haven't played the run \(contrast.original) yet. Press Backspace to go back."
      }
      return isDone
        ? "You've seen this run. Press Enter to continue, or R to replay it."
        : "Press R to replay the run \(contrast.original) with one setting changed."
    case .read where lesson.step.isRecap:
      return "Scroll with Enter or the arrows. `netsplit recap` prints this page."
    case .read: return "Press Enter to continue, or Backspace to go back."
    case .await: return nil
    }
  }
  private var yourTurn: String {
    if let own = workspace.status(of: workspace.actionPanel(in: context), in: context).invitation {
      return own
    }
    return switch context.home {
    case .spaceTime: "Your turn. Select an event with the arrows, then use the keys below."
    case .history: "Your turn. Select an operation with up and down, then use the keys below."
    default: "Your turn. Use the keys below to control the cluster."
    }
  }

  /// Why R plays nothing here.
  var reasonAgainstReplay: String? {
    guard let lesson, !lesson.isContrast else { return nil }
    return lesson.hasPassedContrast
      ? "is used on an earlier page: press Backspace to go back"
      : lesson.hasContrastAhead ? "is used later in this lesson" : "isn't used in this lesson"
  }

  /// Whether the page has a run to watch that has not begun. Enter begins it, so that nobody skips a run by
  /// pressing Enter once more than needed.
  var isBeforeRun: Bool {
    lesson?.stage == .open && lesson?.runEnd != nil && session.now == .zero && !isPlaying && comparing == nil
  }

  /// What Enter does during a test: it starts the test, and then jumps to its end. Nil on other pages.
  var testCommand: ViewCommand? {
    guard let end = lesson?.testEnd, session.now < end else { return nil }
    if session.now == .zero, !isPlaying { return ViewCommand.play }
    return ViewCommand.seek(.instant(end - Instant.zero))
  }

  /// Whether Enter plays a run: that of the page, or an earlier one again with one rule changed.
  var beginsRun: Bool {
    guard case .contrast(let contrast)? = lesson?.page.task, lesson?.awaitsReplay == true else {
      return isBeforeRun
    }
    return session.bookmark(named: contrast.original) != nil
  }

  /// Whether the run that the page is about has come to its end, and is not the learner's to go on with.
  var isAtPlayEnd: Bool {
    lesson?.stage == .open && lesson?.runEnd != nil
      ? false : comparing == nil && lesson?.playEnd.map { session.now >= $0 } == true
  }
  /// Whether there is nothing to play: no run has been yet, and the next page begins none.
  var isWithoutRun: Bool { isAtPlayEnd && lesson?.playEnd == .zero && lesson?.leadsToRun == false }
  var endOfRun: String {
    if lesson?.playEnd == .zero {
      return lesson?.isQuestionOpen == true
        ? "Nothing to play yet. Make your prediction first." : "Nothing to play yet. Press Enter to continue."
    }
    return "This run ends here. Press Enter to continue, or < to rewind."
  }
}
