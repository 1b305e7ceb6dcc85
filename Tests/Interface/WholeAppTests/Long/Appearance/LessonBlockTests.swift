import Engine
import Lessons
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// A lesson in a large window.
@Suite struct LessonBlockTests {
  private static let source = """
    ---
    id: one-down
    title: One down
    minutes: 1
    ---
    ## break · One down
    The clue is here.

    ```scenario
    system heartbeat-failover
    nodes n1 n2 n3
    client west near n1
    ```
    ```do
    allow: crash partition
    reset: mine
    ```
    ```goal g1
    Take n2 down: n2.down
    lost: n1.down -> "That was the wrong node, and it takes several rows of a narrow column to say why."
    ```
    That did it.

    ## recap · Recap
    That's all.

    ```solution g1
    at 0s crash n2
    ```
    """

  private static let sizes = [Size(160, 40), Size(200, 55), Size(300, 100)]

  private func open(on size: Size, pressing keys: String = "") throws -> PlayScreen {
    var play = PlayScreen(try .parse(Self.source), step: "break")
    play.size = size
    for key in Key.list(keys) { _ = play.update(key) }
    return play
  }

  private func click(_ key: Key, in play: inout PlayScreen) throws {
    let column = try #require(play.layout.block?.column)
    let button = play.renderScreen().buttons.last { $0.key == key && column.contains($0.rect.origin) }
    play.click(try #require(button).rect.origin)
  }

  @Test(arguments: sizes) func `the stage and the column depend only on the window`(_ size: Size) throws {
    let opening = try open(on: size).layout
    for keys in ["p", "L", "1 c", "2 c", "2 c enter"] {
      let layout = try open(on: size, pressing: keys).layout
      #expect(layout[.diagram] == opening[.diagram] && layout.block?.column == opening.block?.column)
    }
  }

  @Test(arguments: sizes) func `the moves are under the goal, and a verdict doesn't move them`(_ size: Size)
    throws
  {
    let opening = try open(on: size).layout
    let (page, moves) = (try #require(opening[.lesson]), try #require(opening[.actions]))
    #expect(moves.x >= page.x && (1...6).contains(moves.y - page.maxY))
    var lost = try open(on: size, pressing: "1 c")
    // A loss usually comes as the clock runs, with no message about a move beside it.
    lost.status = ""
    let won = try open(on: size, pressing: "2 c")
    #expect(lost.showsInLesson("the wrong node") && won.visibleStatusLine.isWin)
    #expect(lost.layout[.actions] == moves && won.layout[.actions] == moves)
    #expect(won.layout[.status]?.y == page.maxY)
  }

  @Test func `clicks in the column make a move and turn the page`() throws {
    var play = try open(on: Size(200, 55), pressing: "2")
    try click(.character("c"), in: &play)
    #expect(play.lesson?.taskState == .done)
    try click(.enter, in: &play)
    #expect(play.lesson?.pageIndex == 1)
  }

  @Test func `a status that fills several rows of a small window is shown whole`() throws {
    var play = try open(on: Size(160, 40))
    play.status = String(repeating: "word ", count: 60) + "The end."
    let rows = play.renderScreen().cropped(to: try #require(play.layout[.status])).rows
    #expect(rows.joined().split(separator: " ") == play.status.split(separator: " "))
  }

  @Test func `a taller window never has a shorter stage`() throws {
    for width in [120, 160, 200] {
      let heights = try (30...100).map {
        try #require(ScreenLayout(Size(width, $0), lesson: LessonSpace())[.diagram]).height
      }
      #expect(heights == heights.sorted())
    }
  }

  @Test func `only free play charts its headlines`() throws {
    let size = Size(300, 100)
    let screens = [try open(on: size), try PlayScreen.free("heartbeat-failover", size)]
    let hasCharts = screens.map { screen in
      var play = screen
      _ = play.run(line: "seek 1s")
      return play.renderScreen().rows.contains { $0.contains("highest sample") }
    }
    #expect(hasCharts == [false, true])
  }
}
