import Engine
import TUI

/// Lays out and draws logs as horizontal rows of cells. Long logs are scrolled to their end by default.
struct Tapes {
  let logs: NodeLogs
  /// The number of entries that fit across.
  let columns: Int
  /// The number of logs that fit.
  let rows: Int
  /// The width of one entry, in columns.
  let width: Int
  /// The height of one log, in rows.
  let height: Int
  private let shown: Range<Int>
  private let top: Int
  /// The width of the gutter that holds the logs' names.
  private let start: Int

  init(_ logs: NodeLogs, in rect: Rect, offset: Int = 0, top: Int = 0) {
    self.logs = logs
    start = 3 + max(4, logs.names.map(\.columns).max() ?? 0)
    let count = logs.count
    let availableWidth = max(0, rect.width - start - 3)
    let minWidth = max(3, "\(count)".columns)
    // If the entries don't fit at full width, abbreviate them. If they still don't fit, the logs scroll.
    let fullWidth = min(24, max(minWidth, logs.width))
    width = (fullWidth + 1) * count <= availableWidth ? fullWidth : min(fullWidth, max(minWidth, 9))
    columns = max(1, availableWidth / (width + 1))
    let end = max(min(columns, count), count - offset)
    shown = max(0, end - columns)..<end
    let availableHeight = max(0, rect.height - 3)
    let logCount = logs.names.count
    height =
      if logCount * 3 <= availableHeight + 1 { 3 } else if logCount * 2 <= availableHeight { 2 } else { 1 }
    rows = max(1, height == 1 ? availableHeight : logCount)
    self.top = top.clamped(toLast: logCount - rows)
  }

  /// Returns the column of the separator after an entry, clamped to the visible range.
  private func line(behind index: Int) -> Int {
    start + (min(max(index, shown.lowerBound), shown.upperBound) - shown.lowerBound) * (width + 1)
  }

  func draw(on canvas: inout Canvas, in rect: Rect, _ frame: PanelFrame, isFocused: Bool) {
    let theme = frame.theme
    let showsAll = shown.count == logs.count
    let markerNames = Set(logs.marks.values.flatMap { $0.map(\.name) }).sorted().joined(separator: ", ")
    let scrollHint = isFocused && !showsAll ? "left right scroll" : ""
    var border = theme.frame(
      "Log", right: showsAll ? "" : "\(shown.lowerBound + 1) to \(shown.upperBound) of \(logs.count)",
      note: height == 1 && !markerNames.isEmpty ? "▲ \(markerNames)" : scrollHint,
      isFocused: isFocused)
    if logs.names.count > rows { border.rightNote = "up down: \(logs.names.count - rows) more" }
    border.draw(on: &canvas, in: rect, glyphs: theme.glyphs)
    canvas.clipped(to: rect.inset(by: 1)) { canvas in
      if logs.count == 0 { canvas.write("No entries.", at: Point(rect.x + 2, rect.y + 1)) }
      for index in shown {
        let x = rect.x + line(behind: index) + 1
        canvas.write("\(index + 1)", at: Point(x, rect.y + 1), style: theme.style(.muted))
      }
      for (row, name) in logs.names.dropFirst(top).prefix(rows).enumerated() {
        let node = frame.scene.nodes.first { $0.name == name }
        let isDown = node?.condition == .down
        let style = theme.style(isDown ? .bad : .text)
        let point = Point(rect.x, rect.y + 2 + row * height)
        canvas.write(isDown && height == 1 ? name + "×" : name, at: Point(point.x + 2, point.y), style: style)
        let badge = (node?.badge ?? "").fitted(to: start - 3)
        if height > 1 { canvas.write(badge, at: Point(point.x + 2, point.y + 1), style: style) }
        draw(name, on: &canvas, at: point, theme)
        drawMarks(of: name, on: &canvas, at: point, end: rect.maxX - 1, theme)
      }
    }
    theme.settle(&canvas, in: rect)
  }

  private func draw(_ name: String, on canvas: inout Canvas, at point: Point, _ theme: Theme) {
    let count = logs.count(of: name)
    let separatorStyle = theme.style(.muted)
    canvas.write(
      shown.lowerBound > 0 && count > 0 ? "◄" : "│", at: Point(point.x + start, point.y),
      style: separatorStyle)
    for index in shown where index < count {
      let x = point.x + line(behind: index) + 1
      let entry = logs[name, index + 1]
      let style = entry?.term.map(theme.palette.identity) ?? .plain
      canvas.write(entry?.text(width: width) ?? "", at: Point(x, point.y), style: style)
      let continuesRight = index + 1 == shown.upperBound && index + 1 < count
      canvas.write(continuesRight ? "►" : "│", at: Point(x + width, point.y), style: separatorStyle)
    }
  }

  /// Draws a log's markers below the separators, or on them if each log has only one row.
  private func drawMarks(
    of name: String, on canvas: inout Canvas, at point: Point, end: Int, _ theme: Theme
  ) {
    let style = theme.style(.accent)
    let markers = (logs.marks[name] ?? []).sorted { $0.index < $1.index }
    var nextFreeX = point.x + start
    for (offset, marker) in markers.enumerated() {
      // Markers in the same column share a symbol, which the last of them draws.
      let nextX = markers.dropFirst(offset + 1).first.map { point.x + line(behind: $0.index) } ?? end
      let x = point.x + line(behind: marker.index)
      if nextX == x { continue }
      let symbol =
        if marker.index < shown.lowerBound {
          "◄"
        } else if marker.index > shown.upperBound {
          "►"
        } else {
          "▲"
        }
      if height == 1 {
        canvas.write(symbol, at: Point(x, point.y), style: style)
        continue
      }
      let sharedNames = markers.filter { line(behind: $0.index) == line(behind: marker.index) }.map(\.name)
      var names = sharedNames.joined(separator: ", ")
      // If the names don't fit to the right of the symbol, put them on its left or wrap them.
      let goesLeft = x + 1 + names.columns > nextX && x - names.columns >= nextFreeX
      if !goesLeft, height > 2, x + 1 + names.columns > nextX {
        let half = (sharedNames.count + 1) / 2
        names = sharedNames.prefix(half).joined(separator: ", ")
        let secondRow = sharedNames.dropFirst(half).joined(separator: ", ").fitted(to: max(1, nextX - x - 1))
        canvas.write(secondRow, at: Point(x + 1, point.y + 2), style: style)
      }
      let text = goesLeft ? names + symbol : (symbol + names).fitted(to: max(1, nextX - x))
      nextFreeX = canvas.write(text, at: Point(goesLeft ? x - names.columns : x, point.y + 1), style: style)
    }
  }
}
