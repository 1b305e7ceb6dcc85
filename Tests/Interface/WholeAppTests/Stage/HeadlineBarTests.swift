import Engine
import Figures
import TUI
import Testing

@testable import App
@testable import Stage

/// The row of numbers above a picture.
@Suite struct HeadlineBarTests {
  @Test(arguments: [80, 100, 120]) func `a headline's column doesn't depend on its detail`(width: Int) throws
  {
    let scene = Scene(try PlayScreen.free("replicated-kv").world)
    let rows = [0, 5, 20, 40, 200].map { length in
      let detail = String(repeating: "x", count: length)
      let headlines = [
        Headline(count: 1, "leader", detail: detail), Headline(count: 2, "vote", detail: detail),
      ]
      var pane = StagePane(Diagram(headlines: headlines), scene: scene, theme: Theme())
      pane.history = HeadlineHistory()
      return Array(pane.backdrop(in: Rect(Size(width, 14))).board.canvas.rows[0])
    }
    for number in "12" {
      let columns = try rows.map { try #require($0.firstIndex(of: number)) }
      #expect(Set(columns).count == 1)
    }
    #expect(rows[2].count { $0 == "x" } == 40)
  }

  @Test func `a headline with no number gives its label, and then the reason`() throws {
    let headlines = [Headline(count: 1, "leader"), Headline(nil, "latency").unknown("idle")]
    let scene = Scene(try PlayScreen.free("replicated-kv").world)
    let pane = StagePane(Diagram(headlines: headlines), scene: scene, theme: Theme())
    let row = pane.backdrop(in: Rect(Size(80, 14))).board.canvas.rows[0]
    #expect(row.split(separator: " ") == ["1", "leader", "latency", "(idle)"])
  }
}
