import Engine
import Lessons
import Panels
import Stage
import TUI

/// Draws a lesson's recap, or a lab, over the whole screen.
package struct CardPane: Pane {
  package var card: ReferenceCard
  /// The number of rows scrolled past.
  package var offset: Int
  package var status: StatusText
  package var theme: Theme
  /// The word before the card's title.
  package var label = "Recap"

  package init(_ card: ReferenceCard, offset: Int, status: StatusText, theme: Theme) {
    self.card = card
    self.offset = offset
    self.status = status
    self.theme = theme
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    canvas.withClip(to: rect) { canvas in
      canvas.fill(rect)
      let (box, statusArea) = regions(in: rect)
      let text = rows(width: box.width - 4)
      let height = max(0, box.height - 2)
      let firstRow = min(max(0, offset), max(0, text.rows.count - height))
      let rowsBelow = text.rows.count - firstRow - height
      var frame = theme.frame("\(label): \(card.title)", isFocused: true)
      if rowsBelow > 0 {
        frame.rightNote = "▼ \(rowsBelow) more"
      } else if firstRow > 0 {
        frame.rightNote = "▲ end"
      }
      let inside = frame.draw(on: &canvas, in: box, glyphs: theme.glyphs)
      let textArea = Rect(x: inside.x + 1, y: inside.y, width: inside.width - 2, height: inside.height)
      canvas.withClip(to: textArea) { canvas in text.draw(on: &canvas, in: textArea, offset: firstRow) }
      StatusBar(text: status, theme: theme).draw(on: &canvas, in: statusArea)
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  /// Returns the scroll offset at which the end of the card is visible on a screen of the given size.
  package func maxOffset(on size: Size) -> Int {
    max(0, rowCount(on: size) - max(0, regions(in: Rect(size)).box.height - 2))
  }

  /// Returns the number of rows that the whole card takes on a screen of the given size.
  func rowCount(on size: Size) -> Int { rows(width: regions(in: Rect(size)).box.width - 4).rows.count }

  private func regions(in rect: Rect) -> (box: Rect, status: Rect) {
    rect.inset(bottom: 1).split(bottom: rect.height > 5 ? 1 : 0)
  }

  private func rows(width: Int) -> TextRows {
    var rows = TextRows(width: min(96, max(1, width)), theme: theme)
    rows.add(card.lines, theme: theme)
    return rows
  }
}
