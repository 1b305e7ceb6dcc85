import Engine
import Lessons
import Sessions
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// The footer and the prompt show what input they're waiting for.
@Suite struct AnswerKeysTests {
  private static func footer(_ play: PlayScreen) -> [String] {
    play.footer.map { "\($0.key) \($0.label)" }
  }

  @Test func `the footer offers to submit once the arrows have picked an option`() throws {
    var play = try PlayScreen.reaching("predict", of: .sample(.greeting)) { $0.isQuestionOpen }
    let optionCount = try #require(play.lesson?.optionCount)
    func offersSubmit() -> Bool { play.showsKey("Enter", "answer") }
    #expect(Self.footer(play).contains("1-\(optionCount) answer") && !offersSubmit())
    _ = play.update(.enter)
    #expect(play.status == "Pick an option first: press its number.")
    // The same holds when another panel has the focus, where digits select nodes.
    play.focus(on: .diagram)
    #expect(!offersSubmit())
    play.focus(on: .lesson)
    _ = play.update(.down)
    #expect(play.lesson?.isQuestionOpen == true)
    #expect(offersSubmit())
    _ = play.update(.enter)
    #expect(play.lesson?.isQuestionOpen == false && play.showsKey("Space", "run"))
  }
}
