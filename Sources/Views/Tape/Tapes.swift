import Engine
import TUI

/// What is seen of the tapes in a room of some size. A long tape is seen at its end.
struct Tapes {
  let logs: NodeLogs
  /// How many entries and how many tapes have room, the columns of an entry, and the rows of a tape.
  let columns: Int
  let rows: Int
  let width: Int
  let height: Int
  private let shown: Range<Int>
  private let top: Int
  private let start: Int

  init(_ logs: NodeLogs, in rect: Rect, offset: Int = 0, top: Int = 0) {
    self.logs = logs
    start = 3 + max(4, logs.names.map(\.columns).max() ?? 0)
    let count = logs.count
    let room = max(0, rect.width - start - 3)
    let least = max(3, "\(count)".columns)
    // A tape that is too long for its words is shown with shorter ones, and scrolls when these are too long.
    let whole = min(24, max(least, logs.width))
    width = (whole + 1) * count <= room ? whole : min(whole, max(least, 9))
    columns = max(1, room / (width + 1))
    let end = max(min(columns, count), count - offset)
    shown = max(0, end - columns)..<end
    let rest = max(0, rect.height - 3)
    let names = logs.names.count
    height = names * 3 <= rest + 1 ? 3 : names * 2 <= rest ? 2 : 1
    rows = max(1, height == 1 ? rest : names)
    self.top = top.clamped(toLast: names - rows)
  }
  /// The column of the line behind an entry.
  private func line(behind index: Int) -> Int {
    start + (min(max(index, shown.lowerBound), shown.upperBound) - shown.lowerBound) * (width + 1)
  }

  func draw(on canvas: inout Canvas, in rect: Rect, _ frame: PanelFrame, isFocused: Bool) {
    let theme = frame.theme
    let isWhole = shown.count == logs.count
    let marks = Set(logs.marks.values.flatMap { $0.map(\.name) }).sorted().joined(separator: ", ")
    var border = theme.frame(
      "Log", right: isWhole ? "" : "\(shown.lowerBound + 1) to \(shown.upperBound) of \(logs.count)",
      note: height == 1 && !marks.isEmpty ? "▲ \(marks)" : isFocused && !isWhole ? "left right scroll" : "",
      isFocused: isFocused)
    if logs.names.count > rows { border.rightNote = "up down: \(logs.names.count - rows) more" }
    border.draw(on: &canvas, in: rect, glyphs: theme.glyphs)
    canvas.clipped(to: rect.inset(by: 1)) { canvas in
      if logs.count == 0 { canvas.write("No entries.", at: Point(rect.x + 2, rect.y + 1)) }
      for place in shown {
        let x = rect.x + line(behind: place) + 1
        canvas.write("\(place + 1)", at: Point(x, rect.y + 1), style: theme.style(.muted))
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
    let edge = theme.style(.muted)
    canvas.write(
      shown.lowerBound > 0 && count > 0 ? "◄" : "│", at: Point(point.x + start, point.y), style: edge)
    for place in shown where place < count {
      let x = point.x + line(behind: place) + 1
      let entry = logs[name, place + 1]
      let style = entry?.term.map(theme.palette.identity) ?? .plain
      canvas.write(entry?.text(width: width) ?? "", at: Point(x, point.y), style: style)
      let isCut = place + 1 == shown.upperBound && place + 1 < count
      canvas.write(isCut ? "►" : "│", at: Point(x + width, point.y), style: edge)
    }
  }
  /// Below the lines behind the entries, or on these lines where a tape has one row.
  private func drawMarks(
    of name: String, on canvas: inout Canvas, at point: Point, end: Int, _ theme: Theme
  ) {
    let style = theme.style(.accent)
    let marks = (logs.marks[name] ?? []).sorted { $0.index < $1.index }
    var free = point.x + start
    for (place, mark) in marks.enumerated() {
      // Marks at one place have one sign, which the last of them draws.
      let next = marks.dropFirst(place + 1).first.map { point.x + line(behind: $0.index) } ?? end
      let x = point.x + line(behind: mark.index)
      if next == x { continue }
      let sign = mark.index < shown.lowerBound ? "◄" : mark.index > shown.upperBound ? "►" : "▲"
      if height == 1 {
        canvas.write(sign, at: Point(x, point.y), style: style)
        continue
      }
      let here = marks.filter { line(behind: $0.index) == line(behind: mark.index) }.map(\.name)
      var names = here.joined(separator: ", ")
      // Left of the sign where the right has no room, or on two rows.
      let isLeft = x + 1 + names.columns > next && x - names.columns >= free
      if !isLeft, height > 2, x + 1 + names.columns > next {
        let half = (here.count + 1) / 2
        names = here.prefix(half).joined(separator: ", ")
        let others = here.dropFirst(half).joined(separator: ", ").fitted(to: max(1, next - x - 1))
        canvas.write(others, at: Point(x + 1, point.y + 2), style: style)
      }
      let text = isLeft ? names + sign : (sign + names).fitted(to: max(1, next - x))
      free = canvas.write(text, at: Point(isLeft ? x - names.columns : x, point.y + 1), style: style)
    }
  }
}
