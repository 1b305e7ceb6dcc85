import Stage
import TUI

/// A dialog in the middle of the screen with a short, numbered list to choose from.
package struct PickerPane: Pane {
  /// One choice. The detail is drawn muted, after the title.
  package struct Row: Equatable, Sendable {
    package var title: String
    package var detail: String
    package init(_ title: String, _ detail: String = "") {
      self.title = title
      self.detail = detail
    }
  }

  package var title: String
  package var rows: [Row]
  package var selectedIndex: Int
  package var theme: Theme

  package init(_ title: String, _ rows: [Row], selectedIndex: Int = 0, theme: Theme) {
    self.title = title
    self.rows = rows
    self.selectedIndex = selectedIndex
    self.theme = theme
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    canvas.withClip(to: rect) { canvas in
      let box = dialogRect(in: rect)
      let keys = rows.isEmpty ? ["Esc closes"] : ["Enter chooses", "Esc cancels", "1-\(min(9, rows.count))"]
      let top = firstVisibleIndex(in: box)
      let countBelow = rows.count - top - (box.height - 4)
      let frame = theme.dialogFrame(
        title, note: joinedToFit(keys, width: box.width - 6 - 12),
        rightNote: countBelow > 0 ? "▼ \(countBelow) more" : "")
      frame.draw(on: &canvas, in: box, glyphs: theme.glyphs)
      canvas.addButtons(forNote: frame.note, in: box)
      let list = listRect(in: box)
      canvas.withClip(to: list) { canvas in drawList(from: top, on: &canvas, in: list) }
      theme.applyASCIIFallback(&canvas, in: box)
    }
  }

  /// Returns the index of the row at a point, or nil if there is none.
  package func row(at point: Point, in rect: Rect) -> Int? {
    let box = dialogRect(in: rect)
    let list = listRect(in: box)
    let row = firstVisibleIndex(in: box) + point.y - list.y
    return list.contains(point) && rows.indices.contains(row) ? row : nil
  }

  /// Returns the dialog's bounds. It's sized to fit its rows, between 60 and 100 columns wide if the screen
  /// allows.
  private func dialogRect(in rect: Rect) -> Rect {
    let detailWidth = rows.map(\.detail.columns).max() ?? 0
    let width = (rows.map(\.title.columns).max() ?? 0) + 2 + detailWidth + 8
    return rect.centered(Size(min(100, max(60, width)), min(16, max(1, rows.count) + 4)))
  }

  /// Returns whether the dialog is too short to leave a blank line above and below the list.
  private func isCramped(_ box: Rect) -> Bool { box.height - 2 < 4 }

  private func listRect(in box: Rect) -> Rect {
    let inside = box.inset(by: 1)
    return isCramped(box)
      ? inside : Rect(x: inside.x, y: inside.y + 1, width: inside.width, height: inside.height - 2)
  }

  /// Returns the index of the first visible row.
  private func firstVisibleIndex(in box: Rect) -> Int {
    let visibleCount = box.height - 4
    return isCramped(box)
      ? max(0, selectedIndex) : max(0, min(selectedIndex - visibleCount / 2, rows.count - visibleCount))
  }

  private func drawList(from top: Int, on canvas: inout Canvas, in rect: Rect) {
    if rows.isEmpty {
      canvas.write(
        [Span("Nothing to choose from.", theme.style(.muted))], at: Point(rect.x + 2, rect.y),
        width: rect.width - 3)
    }
    let titleWidth = min(max(12, rect.width / 2), rows.map(\.title.columns).max() ?? 0)
    for (offset, row) in rows.dropFirst(max(0, top)).prefix(rect.height).enumerated() {
      let index = max(0, top) + offset
      let isSelected = index == selectedIndex
      let y = rect.y + offset
      let highlight = isSelected ? theme.style(.selection) : nil
      if let highlight {
        canvas.fill(Rect(x: rect.x, y: y, width: rect.width, height: 1), with: Cell(" ", highlight))
        canvas[Point(rect.x, y)] = Cell(theme.glyph(.selection), highlight)
        canvas.moveCursor(to: Point(rect.x, y))
      }
      // Only the first nine numbers are keys.
      let numberStyle = theme.style(index < 9 ? .focusedFrame : .muted)
      let maxTitleWidth = row.detail.isEmpty ? rect.width - 6 : titleWidth
      canvas.write(
        [
          Span("\(index + 1)".padded(to: 3), highlight ?? numberStyle),
          Span(row.title.truncated(to: maxTitleWidth).padded(to: titleWidth) + "  ", highlight ?? .plain),
          Span(row.detail, highlight ?? theme.style(.muted)),
        ], at: Point(rect.x + 2, y), width: rect.width - 3)
    }
  }
}
