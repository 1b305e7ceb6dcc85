import Engine
import Figures
import TUI

/// Draws logs in the little room that another figure leaves them.
///
///     Logs 1   2      3     4   term
///     n1   · [book]┃(pen) (pen) T1
///     n2   · [book]   ·   [mug]┃T2
///                    committed ┃
///
/// Each column is as wide as its widest entry, and a row's commit line goes in the gap after its last
/// committed one. Old entries scroll away, so that a value is shortened only if it can't fit by itself.
struct PackedLogView {
  private struct Column {
    /// The index into a row's cells.
    let index: Int
    let x: Int
    let width: Int
  }

  private let table: ReplicaTable
  private let area: Rect
  private let firstPosition: Int

  /// How many of the table's cells come before the commit line.
  private let committedCount: Int

  /// The column after the names, which is the gap before the first entry.
  private let startX: Int
  private let columns: [Column]
  private let endingX: Int

  init(_ table: ReplicaTable, in rect: Rect, roster: Roster) {
    self.table = table
    area = rect.centered(Size(rect.width, table.rows.count + 2))
    firstPosition = table.firstPosition ?? 0
    committedCount = max(0, (table.boundary?.position ?? 0) - firstPosition)
    startX = area.x + (table.rows.map { roster.name($0.card.node).columns }.max() ?? 0) + 2
    let endingWidth = max(area.width < 30 ? 2 : 4, table.rows.compactMap(\.ending?.text.columns).max() ?? 0)
    // Each column has a gap before it, and so does the ending.
    let room = area.maxX - startX - endingWidth - 1
    let widths = (0..<table.length).map { [firstPosition] index in
      let entries = table.rows.map { $0[index]?.caption.wording(fitting: room - 1)?.columns ?? 0 }
      return max("\(firstPosition + index)".columns, entries.max() ?? 0) + 1
    }
    let shown = Self.window(of: widths, around: min(committedCount, widths.count), in: room)
    // Once the log scrolls, its end stays in one place.
    var x = shown.lowerBound > 0 || firstPosition > 1 ? startX + room - widths[shown].reduce(0, +) : startX
    var columns: [Column] = []
    for index in shown {
      columns.append(Column(index: index, x: x + 1, width: widths[index] - 1))
      x += widths[index]
    }
    self.columns = columns
    endingX = x + 1
  }

  /// Chooses the entries to show. Those after the commit line get half of the room, or what the rest leave.
  private static func window(of widths: [Int], around line: Int, in room: Int) -> Range<Int> {
    var (start, end, used) = (line, line, 0)
    func extendEnd(within limit: Int) {
      while end < widths.count, used + widths[end] <= limit {
        used += widths[end]
        end += 1
      }
    }
    extendEnd(within: min(room, max(room / 2, line < widths.count ? widths[line] : 0)))
    while start > 0, used + widths[start - 1] <= room {
      start -= 1
      used += widths[start]
    }
    extendEnd(within: room)
    return start..<end
  }

  func draw(on board: inout Board) {
    guard area.height > 2 else { return }
    drawHeadings(on: &board)
    var footprints: [Footprint] = []
    for (row, y) in zip(table.rows, area.y + 1..<area.maxY - 1) {
      let band = Rect(x: area.x, y: y, width: area.width, height: 1)
      footprints.append(Footprint(row.card.node, band))
      board.offer(row.card.node, at: band.inset(right: max(0, area.maxX - endingX)), isSidewaysOnly: true)
      board.draw(partOf: row.card.node) { draw(row, y: y, on: &$0) }
    }
    drawFooter(on: &board)
    board.markPartition(in: area, footprints: footprints, allowsWalls: false)
    // A label among the entries would be taken for one.
    board.reserve(Rect(x: area.x, y: area.y, width: endingX - area.x, height: area.height - 1))
  }

  private func drawHeadings(on board: inout Board) {
    board.label(table.title.with(.strong), at: [Spot(area.x, area.y, width: startX - area.x)])
    for column in columns {
      let heading = "\(firstPosition + column.index)"
      let place = board.write(heading, .muted, at: Point(Self.x(of: heading, in: column), area.y))
      board.offer(.part, labeled: [heading], of: nil, at: place)
    }
    guard let title = table.endingTitle else { return }
    board.label(Caption(title, state: .muted), at: [Spot(endingX, area.y)], within: area)
  }

  private static func x(of text: String, in column: Column) -> Int {
    column.x + (column.width - text.columns) / 2
  }

  private func draw(_ row: ReplicaTable.Row, y: Int, on board: inout Board) {
    let node = row.card.node
    // The other figure shows the role, and a color here would compete with the values.
    let name = CardView(Card(node), on: board)
    guard name.chipWidth <= area.width else { return }
    name.drawChip(on: &board, at: Point(area.x, y))
    guard !board.options.hides(node) else {
      board.label(Caption("?", state: .muted), at: [Spot(columns.first?.x ?? endingX, y)], within: area)
      return
    }
    for column in columns {
      guard let caption = row[column.index]?.caption, let text = caption.wording(fitting: column.width) else {
        continue
      }
      let spans = board.theme.spans(of: text, from: caption)
      let place = board.write(spans, at: Point(Self.x(of: text, in: column), y))
      board.offer(.part, labeled: ["\(firstPosition + column.index)"], of: node, at: place)
    }
    if let boundary = table.boundary, let x = lineX(after: row.cells.prefix { $0?.isSettled == true }.count) {
      board.write("┃", boundary.label.state, at: Point(x, y))
    }
    if let last = columns.last, row[last.index + 1] != nil {
      board.label(Caption("►", state: .muted), at: [Spot(endingX - 1, y)], within: area)
    }
    if let first = columns.first, row[first.index] == nil, let remark = row.remark {
      board.label(remark, at: [Spot(first.x, y, width: endingX - first.x - 1)], within: area)
    }
    if let ending = row.ending { board.label(ending, at: [Spot(endingX, y)], within: area) }
  }

  /// Returns the gap that follows some entries, which is the first one if they've scrolled away.
  private func lineX(after count: Int) -> Int? {
    guard endingX <= area.maxX else { return nil }
    return (columns.first { $0.index >= count }?.x ?? endingX) - 1
  }

  private func drawFooter(on board: inout Board) {
    guard let boundary = table.boundary, let x = lineX(after: committedCount) else { return }
    let y = area.maxY - 1
    board.write("┃", boundary.label.state, at: Point(x, y))
    board.label(boundary.label, at: [Spot(x - 2, y, .right)], within: area)
    if let tail = boundary.tailLabel { board.label(tail, at: [Spot(x + 2, y)], within: area) }
  }
}
