import Engine
import TUI

/// Lays out and draws each log as a "tape": a horizontal row of cells, one per entry. Long logs are scrolled
/// to their end by default.
struct TapeLayout {
  let logs: NodeLogs
  /// The number of entries that fit across.
  let visibleEntryCount: Int
  /// The number of logs that fit.
  let visibleLogCount: Int
  /// The width of one entry, in columns.
  let entryWidth: Int
  /// The height of one log, in rows.
  let logHeight: Int
  /// The 0-based positions of the visible entries.
  private let visibleRange: Range<Int>
  /// The index of the first visible log.
  private let firstVisibleLog: Int
  /// The width of the gutter that holds the logs' names.
  private let gutterWidth: Int

  /// - Parameters:
  ///   - offset: The number of entries scrolled back from the end.
  ///   - top: The number of logs scrolled off the top.
  init(_ logs: NodeLogs, in rect: Rect, offset: Int = 0, top: Int = 0) {
    self.logs = logs
    gutterWidth = 3 + max(4, logs.names.map(\.columns).max() ?? 0)
    let count = logs.maxLength
    let availableWidth = max(0, rect.width - gutterWidth - 3)
    let minWidth = max(3, "\(count)".columns)
    // If the entries don't fit at full width, abbreviate them. If they still don't fit, the logs scroll.
    let fullWidth = min(24, max(minWidth, logs.maxEntryWidth))
    entryWidth = (fullWidth + 1) * count <= availableWidth ? fullWidth : min(fullWidth, max(minWidth, 9))
    visibleEntryCount = max(1, availableWidth / (entryWidth + 1))
    let end = max(min(visibleEntryCount, count), count - offset)
    visibleRange = max(0, end - visibleEntryCount)..<end
    let availableHeight = max(0, rect.height - 3)
    let logCount = logs.names.count
    logHeight =
      if logCount * 3 <= availableHeight + 1 { 3 } else if logCount * 2 <= availableHeight { 2 } else { 1 }
    visibleLogCount = max(1, logHeight == 1 ? availableHeight : logCount)
    self.firstVisibleLog = top.clamped(toLast: logCount - visibleLogCount)
  }

  /// Returns the column of the separator that follows the first `count` entries, relative to the panel's left
  /// edge. `count` is clamped to the visible range.
  private func separatorX(after count: Int) -> Int {
    gutterWidth
      + (min(max(count, visibleRange.lowerBound), visibleRange.upperBound) - visibleRange.lowerBound)
      * (entryWidth + 1)
  }

  func draw(on canvas: inout Canvas, in rect: Rect, _ frame: PanelFrame, isFocused: Bool) {
    let theme = frame.theme
    let showsAll = visibleRange.count == logs.maxLength
    let markerNames = Set(logs.markers.values.flatMap { $0.map(\.name) }).sorted().joined(separator: ", ")
    let scrollHint = isFocused && !showsAll ? "left right scroll" : ""
    var border = theme.frame(
      "Log",
      right: showsAll
        ? "" : "\(visibleRange.lowerBound + 1) to \(visibleRange.upperBound) of \(logs.maxLength)",
      note: logHeight == 1 && !markerNames.isEmpty ? "▲ \(markerNames)" : scrollHint,
      isFocused: isFocused)
    if logs.names.count > visibleLogCount {
      border.rightNote = "up down: \(logs.names.count - visibleLogCount) more"
    }
    border.draw(on: &canvas, in: rect, glyphs: theme.glyphs)
    canvas.withClip(to: rect.inset(by: 1)) { canvas in
      if logs.maxLength == 0 { canvas.write("No entries.", at: Point(rect.x + 2, rect.y + 1)) }
      for index in visibleRange {
        let x = rect.x + separatorX(after: index) + 1
        canvas.write("\(index + 1)", at: Point(x, rect.y + 1), style: theme.style(.muted))
      }
      for (row, name) in logs.names.dropFirst(firstVisibleLog).prefix(visibleLogCount).enumerated() {
        let node = frame.scene.nodes.first { $0.name == name }
        let isDown = node?.condition == .down
        let style = theme.style(isDown ? .bad : .text)
        let origin = Point(rect.x, rect.y + 2 + row * logHeight)
        canvas.write(
          isDown && logHeight == 1 ? name + "×" : name, at: Point(origin.x + 2, origin.y), style: style)
        let badge = (node?.badge ?? "").truncated(to: gutterWidth - 3)
        if logHeight > 1 { canvas.write(badge, at: Point(origin.x + 2, origin.y + 1), style: style) }
        drawEntries(of: name, on: &canvas, at: origin, theme)
        drawMarkers(of: name, on: &canvas, at: origin, end: rect.maxX - 1, theme)
      }
    }
    theme.applyASCIIFallback(&canvas, in: rect)
  }

  private func drawEntries(of name: String, on canvas: inout Canvas, at origin: Point, _ theme: Theme) {
    let count = logs.length(of: name)
    let separatorStyle = theme.style(.muted)
    canvas.write(
      visibleRange.lowerBound > 0 && count > 0 ? "◄" : "│", at: Point(origin.x + gutterWidth, origin.y),
      style: separatorStyle)
    for index in visibleRange where index < count {
      let x = origin.x + separatorX(after: index) + 1
      let entry = logs[name, index + 1]
      let style = entry?.term.map(theme.palette.identityColor) ?? .plain
      canvas.write(entry?.text(width: entryWidth) ?? "", at: Point(x, origin.y), style: style)
      let continuesRight = index + 1 == visibleRange.upperBound && index + 1 < count
      canvas.write(continuesRight ? "►" : "│", at: Point(x + entryWidth, origin.y), style: separatorStyle)
    }
  }

  /// Draws a log's markers below the separators, or on them if each log has only one row.
  private func drawMarkers(
    of name: String, on canvas: inout Canvas, at origin: Point, end: Int, _ theme: Theme
  ) {
    let style = theme.style(.accent)
    let markers = (logs.markers[name] ?? []).sorted { $0.index < $1.index }
    var nextFreeX = origin.x + gutterWidth
    for (offset, marker) in markers.enumerated() {
      // Markers in the same column share a symbol, which the last of them draws.
      let nextX = markers.dropFirst(offset + 1).first.map { origin.x + separatorX(after: $0.index) } ?? end
      let x = origin.x + separatorX(after: marker.index)
      if nextX == x { continue }
      let symbol =
        if marker.index < visibleRange.lowerBound {
          "◄"
        } else if marker.index > visibleRange.upperBound {
          "►"
        } else {
          "▲"
        }
      if logHeight == 1 {
        canvas.write(symbol, at: Point(x, origin.y), style: style)
        continue
      }
      let sharedNames = markers.filter { separatorX(after: $0.index) == separatorX(after: marker.index) }.map(
        \.name)
      var names = sharedNames.joined(separator: ", ")
      // If the names don't fit to the right of the symbol, put them on its left or wrap them.
      let goesLeft = x + 1 + names.columns > nextX && x - names.columns >= nextFreeX
      if !goesLeft, logHeight > 2, x + 1 + names.columns > nextX {
        let half = (sharedNames.count + 1) / 2
        names = sharedNames.prefix(half).joined(separator: ", ")
        let secondRow = sharedNames.dropFirst(half).joined(separator: ", ").truncated(
          to: max(1, nextX - x - 1))
        canvas.write(secondRow, at: Point(x + 1, origin.y + 2), style: style)
      }
      let text = goesLeft ? names + symbol : (symbol + names).truncated(to: max(1, nextX - x))
      nextFreeX = canvas.write(text, at: Point(goesLeft ? x - names.columns : x, origin.y + 1), style: style)
    }
  }
}
