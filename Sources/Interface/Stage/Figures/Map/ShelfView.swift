import Figures
import TUI

/// Lays out the marks of a site's shelf.
struct ShelfView {
  let shelf: MapFigure.Shelf
  let theme: Theme

  /// Returns the marks in rows of at most `width`. If they don't all fit, the last row ends with their total.
  func rows(width: Int, limit: Int) -> [[Span]] {
    guard width > 0, limit > 0 else { return [] }
    var cells = shelf.marks.prefix(width * limit).map(theme.span(of:))
    if cells.count < shelf.marks.count {
      let style = theme.style(shelf.marks[cells.count].state)
      let total = " \(shelf.marks.count)".map { Span(String($0), style) }
      cells = total.count <= width ? Array(cells.dropLast(total.count)) + total : cells
    }
    return stride(from: 0, to: cells.count, by: width).map { Array(cells[$0..<min(cells.count, $0 + width)]) }
  }

  /// Returns the label and the marks: on one row if they fit, and otherwise with the label on top.
  ///
  /// - Parameter indent: The columns to keep for the label, so that several shelves line up.
  func labeledRows(width: Int, limit: Int, indent: Int = 0) -> [[Span]] {
    guard limit > 0, !shelf.marks.isEmpty else { return [] }
    guard !shelf.label.isEmpty else { return rows(width: width, limit: limit) }
    let style = theme.style(Role.muted)
    let label = Span(shelf.label.padded(to: max(indent, shelf.label.columns + 1)), style)
    let room = width - label.text.columns
    if shelf.marks.count <= room || limit == 1 && room >= 20 {
      return rows(width: room, limit: 1).map { [label] + $0 }
    }
    guard limit > 1, shelf.label.columns <= width else { return rows(width: width, limit: limit) }
    return [[Span(shelf.label, style)]] + rows(width: width, limit: limit - 1)
  }
}

extension MapFigure.Site {
  /// Returns as many of the site's shelves as fit in `limit` rows, with their labels.
  func shelfRows(width: Int, limit: Int, theme: Theme) -> [[Span]] {
    let indent = (shelves.map(\.label.columns).max() ?? 0) + 1
    var rows: [[Span]] = []
    for shelf in shelves {
      let next = ShelfView(shelf: shelf, theme: theme)
        .labeledRows(width: width, limit: limit - rows.count, indent: indent)
      // Without its label, a second shelf would look like more of the first.
      if !rows.isEmpty, next.first?.text.hasPrefix(shelf.label) != true { break }
      rows += next
    }
    return rows
  }
}
