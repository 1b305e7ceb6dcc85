import TUI

/// A lesson in a large window, with everything that the learner has to read or press in one column.
///
///     stage      │ page
///                │ status
///                │ moves
///     clocks     │ keys
///     timeline   │
///
/// The block's size and place depend only on the window, and so does the stage's.
package struct LessonBlock: Equatable, Sendable {
  /// The rows that the column's contents need.
  struct Needs {
    /// Returns the page's height, given the most room that it can have.
    var pageRows: (Rect) -> Int = { $0.height }

    /// Returns the height that a puzzle's page reaches with its longest loss or hint, or else 0.
    var puzzleRows: (_ width: Int) -> Int = { _ in 0 }

    var statusRows: (_ width: Int) -> Int = { _ in 0 }
  }

  /// The smallest window for a block. In a narrower one, a panel such as the inspector needs the column.
  private static let minWindow = Size(160, 40)

  /// The columns between the rule and the bars, which lines their text up with the page's.
  private static let indent = 2

  /// The page's keys, and the blank row between them and the moves.
  private static let keyRows = 2

  private(set) var panels: [PanelID: Rect]

  /// The row for the clocks, which is blank while they're off.
  let clocks: Rect

  package let column: Rect

  /// The bottom of the column, for the action bar and then the page's keys.
  let controls: Rect

  static func fits(_ window: Size) -> Bool {
    window.width >= minWindow.width && window.height >= minWindow.height
  }

  /// Returns the rows between the title and the footer that a lesson uses. A tall window has more than any
  /// picture needs, so most of the extra ones become margins.
  static func area(in body: Rect, on window: Size) -> Rect {
    let extraRows = max(0, window.height - minWindow.height)
    return body.centered(Size(body.width, body.height - extraRows * 3 / 4))
  }

  /// - Parameter actions: The needs of the action bar, or nil if there is none.
  init(in area: Rect, columnWidth: Int, needs: Needs, actions: ActionSpace?) {
    let (left, column) = area.inset(top: 1).split(right: columnWidth)
    let (stage, bars) = left.split(bottom: 2)
    let (clocks, timeline) = bars.split(top: 1)

    let width = column.width - Self.indent
    // The status ends with a blank row, which is all that's left of it while it has nothing to say.
    let statusRows = min(needs.statusRows(width), column.height / 3) + 1
    let controlRows = actions.map { $0.rows(inColumnOf: width) + Self.keyRows } ?? 1
    let aboveControls = column.inset(bottom: controlRows)
    let (page, belowPage) = column.split(top: needs.pageRows(aboveControls.inset(bottom: statusRows)))
    // Leaving room for a loss keeps the moves under the mouse from one try to the next.
    let usedRows = min(
      max(page.height + statusRows, needs.puzzleRows(column.width) + 1), aboveControls.height)
    let (status, controls) = belowPage.inset(left: Self.indent).split(top: usedRows - page.height)

    self.clocks = clocks
    self.column = column
    self.controls = controls
    panels = [.diagram: stage, .timeline: timeline, .lesson: page, .status: status]
    if actions != nil { panels[.actions] = controls.inset(bottom: Self.keyRows) }
  }
}
