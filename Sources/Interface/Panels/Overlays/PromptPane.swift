import Stage
import TUI

/// The command line, drawn at the bottom of its rect. Above it is either a list of completions, or an error
/// message in a box that points at the offending column.
package struct PromptPane: Pane {
  /// One row of the list above the command line.
  package struct Completion: Equatable, Sendable {
    package var text: String
    package var detail: String
    package init(_ text: String, _ detail: String = "") {
      self.text = text
      self.detail = detail
    }
  }

  /// An error in the typed text.
  package struct Problem: Equatable, Sendable {
    /// The number of characters before the error.
    package var offset: Int
    package var message: String
    package init(at offset: Int, _ message: String) {
      self.offset = offset
      self.message = message
    }
  }

  package var text: String
  /// The number of characters before the cursor.
  package var cursor: Int
  package var completions: [Completion]
  package var selectedIndex: Int?
  package var problem: Problem?
  package var theme: Theme
  /// The key hints in the bottom border of the completion list.
  package var keyHints = ["Tab completes", "Esc closes"]

  package init(
    _ text: String, cursor: Int, completions: [Completion] = [], selectedIndex: Int? = nil,
    problem: Problem? = nil, theme: Theme
  ) {
    self.text = text
    self.cursor = cursor
    self.completions = completions
    self.selectedIndex = selectedIndex
    self.problem = problem
    self.theme = theme
  }

  /// Returns the number of rows that the pane needs at a given width.
  package func height(width: Int) -> Int {
    1 + (problem.map { wrappedMessage(of: $0, width: width).rows.count + 2 } ?? listHeight)
  }

  private var listHeight: Int { completions.isEmpty ? 0 : min(6, completions.count) + 2 }

  private func wrappedMessage(of problem: Problem, width: Int) -> TextRows {
    var text = TextRows(width: max(1, width - 4), theme: theme)
    text.add(problem.message.replacing("`", with: "'"), style: theme.style(.bad))
    return text
  }

  private func columns(before offset: Int) -> Int {
    // An error can point past the end of the line, at something that's missing.
    String(text.prefix(max(0, offset))).columns + max(0, offset - text.count)
  }

  /// Returns how many columns of a long line have scrolled off to the left.
  private func scrollOffset(width: Int) -> Int { max(0, columns(before: cursor) - max(0, width - 4)) }

  /// Returns the column at which the error starts after scrolling, relative to the pane's left edge.
  private func column(of problem: Problem, width: Int) -> Int {
    2 + min(max(0, columns(before: problem.offset) - scrollOffset(width: width)), max(0, width - 4))
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    guard rect.width > 3, rect.height > 0 else { return }
    canvas.withClip(to: rect) { canvas in
      let y = rect.maxY - 1
      canvas.fill(Rect(x: rect.x, y: y, width: rect.width, height: 1))
      let scrollOffset = scrollOffset(width: rect.width)
      let line = Rect(x: rect.x + 2, y: y, width: rect.width - 3, height: 1)
      canvas.write(":", at: Point(rect.x + 1, y), style: theme.style(.accent).adding(.bold))
      canvas.withClip(to: line) { $0.write(text, at: Point(line.x - scrollOffset, y)) }
      canvas.moveCursor(to: Point(line.x + columns(before: cursor) - scrollOffset, y))
      if let problem {
        draw(problem, on: &canvas, above: y, in: rect)
      } else {
        drawList(on: &canvas, above: y, in: rect)
      }
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  /// Draws the error in a box above the line, with an arrow in its bottom border pointing at the error.
  private func draw(_ problem: Problem, on canvas: inout Canvas, above y: Int, in rect: Rect) {
    let message = wrappedMessage(of: problem, width: rect.width)
    let height = min(message.rows.count + 2, y - rect.y)
    guard height >= 3 else { return }
    let preferredWidth = message.rows.count > 1 ? rect.width : problem.message.columns + 4
    let width = min(rect.width, max(20, preferredWidth))
    let errorColumn = column(of: problem, width: rect.width)
    let left = min(max(0, errorColumn - width / 2), rect.width - width)
    let box = Rect(x: rect.x + left, y: y - height, width: width, height: height)
    var frame = theme.dialogFrame("")
    frame.style = theme.style(.bad)
    let inside = frame.draw(on: &canvas, in: box, glyphs: theme.glyphs)
    let cursor = canvas.cursor
    let content = Rect(x: inside.x + 1, y: inside.y, width: max(0, inside.width - 2), height: inside.height)
    message.draw(on: &canvas, in: content)
    canvas.cursor = cursor
    canvas[Point(rect.x + errorColumn, box.maxY - 1)] = Cell("▼", theme.style(.bad).adding(.bold))
  }

  private func drawList(on canvas: inout Canvas, above y: Int, in rect: Rect) {
    let height = min(listHeight, y - rect.y)
    guard height >= 3 else { return }
    let textWidth = min(26, completions.map(\.text.columns).max() ?? 0)
    let detailWidth = completions.map(\.detail.columns).max() ?? 0
    let width = min(rect.width, max(40, textWidth + (detailWidth > 0 ? detailWidth + 2 : 0) + 4))
    let box = Rect(x: rect.x, y: y - height, width: width, height: height)
    let visibleCount = height - 2
    let top = max(0, min((selectedIndex ?? 0) - visibleCount / 2, completions.count - visibleCount))
    let countBelow = completions.count - top - visibleCount
    let note = joinedToFit(keyHints, width: width - 6 - (countBelow > 0 ? 10 : 0))
    let frame = theme.dialogFrame("", note: note, rightNote: countBelow > 0 ? "▼ \(countBelow)" : "")
    let inside = frame.draw(on: &canvas, in: box, glyphs: theme.glyphs)
    for (offset, item) in completions.dropFirst(top).prefix(visibleCount).enumerated() {
      let row = Rect(x: inside.x, y: inside.y + offset, width: inside.width, height: 1)
      let highlight = selectedIndex == top + offset ? theme.style(.selection) : nil
      if let highlight { canvas.fill(row, with: Cell(" ", highlight)) }
      let spans = [
        Span(item.text.truncated(to: textWidth).padded(to: textWidth) + "  ", highlight ?? .plain),
        Span(item.detail, highlight ?? theme.style(.muted)),
      ]
      canvas.write(spans, at: Point(row.x + 1, row.y), width: row.width - 2)
    }
  }
}
