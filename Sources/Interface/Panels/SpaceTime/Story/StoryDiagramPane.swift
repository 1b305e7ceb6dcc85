import Engine
import Stage
import Stories
import TUI

/// Draws a part of the story as a space-time diagram in which time runs downward.
/// ```
/// ►Space-time · since the last move ───────────── hiding n3 and other messages
///         n1               n2
///  1.000 ╌│╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌│╌ You cut off n1 and west.
///  1.000  ●── heartbeat ──×│  lost in the partition, 3 times by 1.400
///  1.420  │                ◆· n2 heard no heartbeat for 600 ms, and took over.
/// ```
struct StoryDiagramPane: Pane {
  /// Which rows are on the screen.
  struct Page {
    var rows: Range<Int>
    /// The row of the move, if it's kept in view above the others.
    var pinned: Int?
    /// The top of each row that's shown, by its index.
    var tops: [(row: Int, y: Int)] = []
  }

  // Page Up and Page Down would be taken away from a lesson's text while the panel has focus.
  static let earlierKey = Key.character("<")
  static let laterKey = Key.character(">")

  /// A longer line is hard to read.
  private static let maxTextWidth = 110

  let diagram: StoryDiagram
  let roster: Roster
  let theme: Theme
  /// What the clock beside it reads, if there is one.
  var clock: Instant = .zero
  /// The row that the learner has scrolled to, or nil to keep the focus in view.
  var firstRow: Int?
  /// The heading of the logical clocks' column, or nil if they're turned off.
  var clockName: String?
  /// The keys to offer, which are none unless the panel has focus.
  var keys: [KeyHint] = []
  /// Whether Up and Down scroll, as they do for a request that the learner has chosen.
  var arrowsScroll = false

  private var title: String { "Space-time · \(diagram.title)" }
  private var timeWidth: Int { diagram.rows.map { eventTimeText($0.time).columns }.max() ?? 0 }

  func draw(on canvas: inout Canvas, in rect: Rect) {
    canvas.withClip(to: rect) { canvas in
      theme.frame(title, right: headingOmissions(in: rect) ?? "", isFocused: !keys.isEmpty)
        .draw(on: &canvas, in: rect, glyphs: theme.glyphs)
      let area = Self.area(in: rect)
      canvas.withClip(to: rect.inset(by: 1)) { canvas in
        let notes = notes(in: rect)
        for (offset, note) in notes.enumerated() {
          canvas.write(note, at: Point(area.x, area.y + offset), style: theme.style(.muted))
        }
        guard !diagram.rows.isEmpty else { return drawConclusion(on: &canvas, in: area) }
        let lifelines = lifelines(in: area)
        lifelines.drawNames(on: &canvas, y: area.y + notes.count)
        if let clockName {
          canvas.write(
            clockName, at: Point(area.x + timeWidth + 2, area.y + notes.count), style: theme.style(.muted))
        }
        let end = drawRows(on: &canvas, in: body(in: rect), lifelines)
        drawConclusion(on: &canvas, in: area.inset(top: end - area.y))
      }
      KeyCaps(keys, width: area.width).draw(on: &canvas, at: Point(area.x, rect.maxY - 1), theme: theme)
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  /// Returns the line of the story that's drawn at a point.
  func line(at point: Point, in rect: Rect) -> Story.Line? {
    let lifelines = lifelines(in: Self.area(in: rect))
    return page(in: rect).tops.lazy.compactMap { index, y in
      let row = diagram.rows[index]
      return (y..<y + lifelines.height(of: row)).contains(point.y) ? row.line : nil
    }.first
  }

  // MARK: Layout

  private static func area(in rect: Rect) -> Rect { rect.inset(top: 1, left: 2, bottom: 1, right: 1) }

  private func headingOmissions(in rect: Rect) -> String? {
    guard !diagram.rows.isEmpty else { return "" }
    return diagram.omissions(in: roster).first { title.columns + $0.columns + 6 <= rect.width }
  }

  /// Returns the rows of text above the diagram.
  private func notes(in rect: Rect) -> [String] {
    // A request's title already says that it's all that's shown.
    guard !diagram.framing.isOneRequest else { return [] }
    let omissions = headingOmissions(in: rect) == nil ? diagram.omissions(in: roster).first : nil
    let note =
      diagram.rows.isEmpty ? "There's nothing to show yet." : omissions.map { $0.capitalizedFirst + "." }
    return lines(of: note, in: Self.area(in: rect))
  }

  private func lines(of text: String?, in area: Rect) -> [String] {
    text.map { wrapped($0, width: max(8, min(area.width, Self.maxTextWidth)), splitsWords: true) } ?? []
  }

  private func lifelines(in area: Rect) -> StoryLifelines {
    let stampWidth =
      clockName.map { name in diagram.rows.map(\.stamp.columns).reduce(name.columns, max) + 2 } ?? 0
    let start = area.x + timeWidth + 2 + stampWidth
    return StoryLifelines(diagram, roster: roster, theme: theme, columns: start..<max(start, area.maxX))
  }

  private func body(in rect: Rect) -> Rect {
    let area = Self.area(in: rect)
    let top = notes(in: rect).count + lifelines(in: area).nameRowCount
    return area.inset(top: top, bottom: lines(of: diagram.conclusion?.text, in: area).count)
  }

  /// Chooses whole rows, so that no sentence is cut off.
  func page(in rect: Rect) -> Page { page(in: body(in: rect), lifelines(in: Self.area(in: rect))) }

  private func page(in body: Rect, _ lifelines: StoryLifelines) -> Page {
    let heights = diagram.rows.map(lifelines.height)
    guard !heights.isEmpty else { return Page(rows: 0..<0) }
    let framing = diagram.framing
    let move = diagram.rows.firstIndex {
      $0.line?.entry.record == framing.moveRecord && $0.line?.entry.command != nil
    }
    func pinned(above start: Int) -> Int? { move.flatMap { $0 < start && body.height >= 8 ? $0 : nil } }
    func height(of rows: Range<Int>) -> Int {
      let signposts = (rows.lowerBound > 0 ? 1 : 0) + (rows.upperBound < heights.count ? 1 : 0)
      return heights[rows].reduce(signposts, +) + (pinned(above: rows.lowerBound).map { heights[$0] } ?? 0)
    }
    // What led to a line is above it, but what a move or a request led to is below.
    let focus = framing.isSelected ? diagram.focusRow ?? 0 : heights.count - 1
    let startsWithRequest = diagram.request != nil || framing.evidence != nil
    let request = startsWithRequest ? diagram.rows.firstIndex { $0.arrow != nil } : nil
    let top = firstRow ?? request ?? (focus == move ? focus : nil)
    let seed = min(top ?? focus, heights.count - 1)
    var rows = seed..<seed + 1
    func growUp() {
      let start = (0..<rows.lowerBound).first { height(of: $0..<rows.upperBound) <= body.height }
      rows = (start ?? rows.lowerBound)..<rows.upperBound
    }
    if top == nil { growUp() }
    let end = (rows.upperBound...heights.count).last { height(of: rows.lowerBound..<$0) <= body.height }
    rows = rows.lowerBound..<(end ?? rows.upperBound)
    if firstRow == nil || rows.upperBound == heights.count { growUp() }
    if height(of: heights.indices) <= body.height { rows = heights.indices }

    var page = Page(rows: rows, pinned: pinned(above: rows.lowerBound))
    var y = body.y
    for index in [page.pinned].compactMap(\.self) + rows {
      if index == rows.lowerBound, index > 0 { y += 1 }
      page.tops.append((index, y))
      y += heights[index]
    }
    return page
  }

  // MARK: Drawing

  private func drawConclusion(on canvas: inout Canvas, in area: Rect) {
    guard let conclusion = diagram.conclusion else { return }
    for (offset, line) in lines(of: conclusion.text, in: area).enumerated() {
      canvas.write(line, at: Point(area.x, area.y + offset), style: theme.style(conclusion.state))
    }
  }

  /// Returns the row at which the conclusion starts.
  private func drawRows(on canvas: inout Canvas, in body: Rect, _ lifelines: StoryLifelines) -> Int {
    let page = page(in: body, lifelines)
    let selected = diagram.framing.isSelected ? diagram.focusRow : nil
    let timeWidth = timeWidth
    var next = (y: body.y, record: diagram.rows[0].record - 1)
    for (index, y) in page.tops {
      let row = diagram.rows[index]
      if index == page.rows.lowerBound, index > 0 {
        drawSignpost(
          arrowsScroll ? .up : Self.earlierKey, index - (page.pinned == nil ? 0 : 1), "earlier", on: &canvas,
          at: Point(body.x, y - 1))
      }
      lifelines.draw(row, isSelected: index == selected, on: &canvas, y: y)
      // A message that hasn't ended has no time of its own.
      let time = row.record == .max ? "now" : eventTimeText(row.time, beside: clock)
      canvas.write(time.rightAligned(to: timeWidth), at: Point(body.x, y), style: theme.style(.muted))
      canvas.write(row.stamp, at: Point(body.x + timeWidth + 2, y), style: theme.style(.accent))
      if index == selected {
        canvas[Point(body.x - 1, y)] = Cell(theme.glyph(.selection), theme.style(.selection))
        canvas.moveCursor(to: Point(body.x, y))
      }
      next = (y + lifelines.height(of: row), row.record)
    }
    let laterCount = diagram.rows.count - page.rows.upperBound
    if laterCount > 0 {
      drawSignpost(
        arrowsScroll ? .down : Self.laterKey, laterCount, "later", on: &canvas, at: Point(body.x, next.y))
      return body.maxY
    }
    // A request's ending comes right after its last message.
    if diagram.framing.isOneRequest { return min(next.y + 1, body.maxY) }
    for y in min(next.y, body.maxY)..<body.maxY {
      lifelines.drawLanes(after: next.record, on: &canvas, y: y)
    }
    return body.maxY
  }

  private func drawSignpost(
    _ key: Key, _ count: Int, _ side: String, on canvas: inout Canvas, at point: Point
  ) {
    guard count > 0 else { return }
    // The live diagram reads only the end of the run, so it can't count what came before.
    let label = diagram.framing.liveEnd == nil ? counted(count, "\(side) row") : "\(side) rows hidden"
    guard !keys.isEmpty else {
      canvas.write(label, at: point, style: theme.style(.muted))
      return
    }
    KeyCaps([(key.description, label)], width: .max).draw(on: &canvas, at: point, theme: theme)
  }
}
