import Stage
import TUI

/// A dialog in the middle of the screen with a short, numbered list to choose from.
///
///     ╭─ Title ──────────────────────────────────────╮
///     │                                              │
///     │► 1  First choice   its detail                │
///     │  2  Second choice  its detail                │
///     │                                              │
///     ╰─ Enter chooses · Esc cancels ───── ▼ 3 more ─╯
///
/// If the list is too long for the dialog, it scrolls to keep the selection in the middle.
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

  private static let minWidth = 60
  private static let maxWidth = 100
  private static let maxHeight = 16
  /// A border and a blank line, both above and below the list.
  private static let rowsAroundList = 4
  /// The columns before a row's number, for the selection's pointer.
  private static let pointerWidth = 2
  private static let numberWidth = 3
  private static let rightMargin = 1
  private static let detailGap = "  "
  /// Only rows 1 to 9 can be chosen by pressing a digit.
  private static let digitKeyCount = 9

  package var title: String
  package var rows: [Row]
  package var selectedIndex: Int
  private let advice: String
  package var theme: Theme

  package init(_ title: String, _ rows: [Row], selectedIndex: Int = 0, advice: String = "", theme: Theme) {
    self.title = title
    self.rows = rows
    self.selectedIndex = selectedIndex
    self.advice = advice
    self.theme = theme
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    canvas.withClip(to: rect) { canvas in
      let box = dialogRect(in: rect)
      let top = firstVisibleIndex(in: box)
      let frame = frame(for: box, firstVisibleIndex: top)
      frame.draw(on: &canvas, in: box, glyphs: theme.glyphs)
      canvas.addButtons(forNote: frame.note, in: box)
      let list = listRect(in: box)
      canvas.withClip(to: list) { canvas in drawList(from: top, on: &canvas, in: list) }
      canvas.drawAdvice(advice, inDialog: box, theme: theme)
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

  // MARK: Layout

  /// Returns the dialog's bounds, which fit its rows as far as the size limits and the screen allow.
  private func dialogRect(in rect: Rect) -> Rect {
    let borderColumns = 2
    let longestDetail = rows.map(\.detail.columns).max() ?? 0
    let textWidth: Int = Self.numberWidth + longestTitle + Self.detailGap.columns + longestDetail
    let width: Int = Self.pointerWidth + textWidth + Self.rightMargin + borderColumns
    let height = max(1, rows.count) + Self.rowsAroundList
    return rect.centered(Size(min(Self.maxWidth, max(Self.minWidth, width)), min(Self.maxHeight, height)))
  }

  private var longestTitle: Int { rows.map(\.title.columns).max() ?? 0 }

  /// Returns how many rows fit between the blank lines.
  private func capacity(of box: Rect) -> Int { box.height - Self.rowsAroundList }

  /// Returns whether blank lines above and below the list would leave room for fewer than two rows. If so,
  /// they're dropped, and the list starts at the selection.
  private func isCramped(_ box: Rect) -> Bool { capacity(of: box) < 2 }

  private func listRect(in box: Rect) -> Rect {
    let inside = box.inset(by: 1)
    if isCramped(box) { return inside }
    return Rect(x: inside.x, y: inside.y + 1, width: inside.width, height: capacity(of: box))
  }

  private func firstVisibleIndex(in box: Rect) -> Int {
    if isCramped(box) { return max(0, selectedIndex) }
    let centeredOnSelection = selectedIndex - capacity(of: box) / 2
    let scrolledToEnd = rows.count - capacity(of: box)
    return max(0, min(centeredOnSelection, scrolledToEnd))
  }

  // MARK: Drawing

  /// Returns the border, whose bottom edge lists the keys and counts the rows that are out of view below.
  private func frame(for box: Rect, firstVisibleIndex: Int) -> Frame {
    let digits = "1-\(min(Self.digitKeyCount, rows.count))"
    let keys = rows.isEmpty ? ["Esc closes"] : ["Enter chooses", "Esc cancels", digits]
    let countBelow = rows.count - firstVisibleIndex - capacity(of: box)
    // The keys share the edge with "╰─ ", " ─╯" and a count such as "▼ 3 more".
    let cornersWidth = 6
    let countWidth = 12
    return theme.dialogFrame(
      title, note: joinedToFit(keys, width: box.width - cornersWidth - countWidth),
      rightNote: countBelow > 0 ? "▼ \(countBelow) more" : "")
  }

  private func drawList(from top: Int, on canvas: inout Canvas, in rect: Rect) {
    let textX = rect.x + Self.pointerWidth
    let textWidth = rect.width - Self.pointerWidth - Self.rightMargin
    if rows.isEmpty {
      let placeholder = Span("Nothing to choose from.", theme.style(.muted))
      canvas.write([placeholder], at: Point(textX, rect.y), width: textWidth)
    }
    let minTruncatedWidth = 12
    let maxTitleColumnWidth = max(minTruncatedWidth, rect.width / 2)
    let titleColumnWidth = min(maxTitleColumnWidth, longestTitle)
    for index in rows.indices.dropFirst(top).prefix(rect.height) {
      let y = rect.y + index - top
      if index == selectedIndex {
        drawSelection(on: &canvas, in: Rect(x: rect.x, y: y, width: rect.width, height: 1))
      }
      let text = spans(ofRow: index, width: textWidth, titleColumnWidth: titleColumnWidth)
      canvas.write(text, at: Point(textX, y), width: textWidth)
    }
  }

  private func drawSelection(on canvas: inout Canvas, in line: Rect) {
    let highlight = theme.style(.selection)
    canvas.fill(line, with: Cell(" ", highlight))
    canvas[line.origin] = Cell(theme.glyph(.selection), highlight)
    canvas.moveCursor(to: line.origin)
  }

  private func spans(ofRow index: Int, width: Int, titleColumnWidth: Int) -> [Span] {
    let row = rows[index]
    let highlight: Style? = index == selectedIndex ? theme.style(.selection) : nil
    let numberStyle = theme.style(index < Self.digitKeyCount ? .focusedFrame : .muted)
    // A title with no detail after it can use the rest of the line.
    let maxTitleWidth = row.detail.isEmpty ? width - Self.numberWidth : titleColumnWidth
    let title = row.title.truncated(to: maxTitleWidth).padded(to: titleColumnWidth)
    return [
      Span("\(index + 1)".padded(to: Self.numberWidth), highlight ?? numberStyle),
      Span(title + Self.detailGap, highlight ?? .plain),
      Span(row.detail, highlight ?? theme.style(.muted)),
    ]
  }
}
