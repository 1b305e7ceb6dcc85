import Lessons
import Sampling
import TUI
import TestSupport
import Testing

@testable import App

/// A hint that's counted is on the screen, whatever the state of the page and the size of the window.
@Suite struct VisibleHintTests {
  private static let sizes = [
    Size(40, 12), Size(60, 20), Size(80, 24), Size(80, 32), Size(100, 30), Size(120, 35), Size(200, 60),
  ]
  private static let hints = """
    ```hint
    1. Aardvarks know which server the client asks first, and so would you if you asked the zebras.
    2. Badgers would take that one down, and then they would sit back and wait for the yaks.
    ```

    """
  private static let puzzle = PlugLesson.text.replacing("```solution", with: hints + "```solution")

  private func open(_ source: String, size: Size, pressing keys: String) throws -> PlayScreen {
    var play = PlayScreen(try .parse(source))
    play.size = size
    press(keys, in: &play)
    return play
  }

  private func press(_ keys: String, in play: inout PlayScreen) {
    for key in Key.list(keys) {
      _ = play.update(key)
      if play.controller.isPlaying { play.advance(by: .seconds(60)) }
    }
  }

  private func expect(_ words: String..., in play: PlayScreen) {
    let screen = play.renderScreen().rows.joined(separator: "\n")
    let isShown = words.allSatisfy { screen.contains($0) }
    #expect(isShown, "\(words) at \(play.size):\n\(screen)")
  }

  private func expectHints(in play: inout PlayScreen) {
    press("H", in: &play)
    expect("Aardvarks", "zebras", in: play)
    press("H", in: &play)
    expect("Badgers", "yaks", in: play)
    #expect(play.lesson?.hintCount == 2)
  }

  @Test(.long, arguments: ["", "1 c", "1 c space", "1 c space z", "1 c space tab"], sizes)
  func `a puzzle shows each hint, and then the offer of its solution`(keys: String, size: Size) throws {
    var play = try open(Self.puzzle, size: size, pressing: keys)
    expectHints(in: &play)
    press("H", in: &play)
    expect("Show me:", in: play)
    #expect(!play.isShowingSolution)
  }

  @Test(arguments: sizes) func `a hint isn't swept away by the running clock`(size: Size) throws {
    var play = try open(Self.puzzle, size: size, pressing: "")
    _ = play.update(.character(" "))
    expectHints(in: &play)
  }

  @Test func `a new loss comes before an old hint`() throws {
    expect("Nobody noticed", in: try open(Self.puzzle, size: Size(80, 24), pressing: "space H 0 space"))
  }

  @Test(arguments: sizes) func `a long page with a question shows its hints`(size: Size) throws {
    let opening = try #require(PlugLesson.text.split(separator: "```do").first)
    let question = "```quiz q\nIs it up?\n- [ ] No.\n      why: It is.\n- [x] Yes.\n      why: It is.\n```\n"
    let source = String(opening) + String(repeating: "Read on. ", count: 50) + "\n\n" + question + Self.hints
    var play = try open(source, size: size, pressing: "down")
    expectHints(in: &play)
  }

  @Test func `no hint is counted where none can be shown`() throws {
    var solution = try open(Self.puzzle, size: Size(80, 24), pressing: "2 c space H")
    let count = solution.lesson?.hintCount
    press("H", in: &solution)
    #expect(solution.isShowingSolution && solution.lesson?.hintCount == count)
    #expect(try open(Self.puzzle, size: Size(20, 5), pressing: "H").lesson?.hintCount == 0)

    var lesson = try Lesson.parse(Self.puzzle)
    lesson.withholdsSolutions = true
    var won = PlayScreen(lesson)
    press("2 c space H", in: &won)
    #expect(won.lesson?.taskState == .done && won.lesson?.hintCount == 0)
  }
}
