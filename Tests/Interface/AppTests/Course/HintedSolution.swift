import Lessons
import TUI

@testable import App

/// What came of asking for every hint, running each command that they offer, and letting the run continue.
struct HintedSolution {
  /// The most simulated seconds to wait for a goal.
  static let timeoutSeconds = 60

  private(set) var rejectedCommands: [String] = []
  /// The screen afterward.
  private(set) var play: PlayScreen

  var reachesGoal: Bool { play.lesson?.taskState == .done }

  init(from page: PlayScreen) {
    play = page
    var remainingCount = max(1, play.lesson?.hintCommands.count ?? 0)
    for _ in 0..<30 where remainingCount > 0 {
      _ = play.update(.character("H"))
      guard case .prompt(let prompt)? = play.overlay else {
        if play.lesson?.hasMoreHints != true { break }
        continue
      }
      remainingCount -= 1
      _ = play.update(.enter)
      if play.overlay != nil { rejectedCommands.append(prompt.text) }
      play.finishLongTask()
    }
    for _ in 0..<Self.timeoutSeconds where play.lesson?.taskState == .open {
      _ = play.run(line: "seek +1s")
      play.finishLongTask()
    }
  }
}
