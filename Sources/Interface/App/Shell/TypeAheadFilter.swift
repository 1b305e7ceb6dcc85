import Lessons
import TUI

/// Keeps a key that had to wait from answering or confirming something that the learner hadn't seen.
struct TypeAheadFilter {
  private struct Sight {
    var page: AnyHashable?
    var isConfirming = false
    var isAnimating = false
  }

  /// What the last frame showed before any key had to wait.
  private var seen = Sight()

  /// Notes what a frame shows. Call it only while no keys are waiting.
  mutating func observe(_ screens: ScreenStack) {
    seen = Sight(
      page: screens.top.pageID, isConfirming: screens.isConfirming, isAnimating: screens.isAnimating)
  }

  /// Returns whether a key that has waited should be handled.
  func allows(_ key: Key, in screens: ScreenStack) -> Bool {
    if screens.isConfirming { return seen.isConfirming || key == .escape }
    guard !screens.isEditingText, let page = screens.top.pageID else { return true }
    let answersUnseenPage = page != seen.page && (key == .enter || key.digit != nil)
    guard let play = screens.top as? PlayScreen else { return !answersUnseenPage }

    guard play.dialog == nil else { return true }
    if play.lesson?.isQuestionOpen == true { return !answersUnseenPage }
    // These were meant for a running clock, and would now pass the turn at which it has stopped.
    let isNewTurn = seen.isAnimating && play.controller.turnPrompt != nil
    return !isNewTurn || key != .enter && key != .character(" ")
  }
}
