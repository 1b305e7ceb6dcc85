import Engine
import Figures
import TUI

/// Draws the text and the cells of one table of replicas.
struct ReplicaTableView {
  let layout: ReplicaTableLayout

  /// Whether this is the figure's first table, and whether the figure has others.
  var isFirst = true
  var hasPeers = false

  private var table: ReplicaTable { layout.table }
  private var columns: TableColumns { layout.columns }
  private var density: RowDensity { layout.density }
  private var area: Rect { layout.area }

  /// The columns that get a heading. An empty log keeps a few, to show where its entries will go.
  private var usedColumns: [TableColumns.Column] {
    guard table.isLog else { return columns.visible }
    let count = table.length == 0 ? 3 : table.length
    return columns.visible.filter { $0.index < count }
  }

  func draw(on board: inout Board) {
    drawBoundary(on: &board)
    if density.hasTitleRow { drawTitle(on: &board) }
    if density.hasHeadings { drawHeadings(on: &board) }
    for row in layout.rows {
      let content = Rect(x: area.x, y: row.y, width: layout.endX(of: row) - 1 - area.x, height: 1)
      board.offer(row.node, at: content, isSidewaysOnly: true)
      board.draw(partOf: row.node) { board in
        drawLabel(of: row, on: &board)
        drawCells(of: row, on: &board)
      }
    }
    for (index, quorum) in layout.quorums.enumerated() { draw(quorum, x: layout.quorumX(index), on: &board) }
    for row in layout.rows {
      board.draw(partOf: row.node) { board in
        drawRemark(of: row, on: &board)
        drawEmptySlots(of: row, on: &board)
      }
    }
    drawCursor(on: &board)
  }

  /// Returns what a callout can call a column: its name or position, such as `5`. With several tables, that
  /// means the first one's, and `1:5` is in the table whose title ends in 1.
  private func labels(of column: TableColumns.Column) -> [String] {
    let names =
      if case .named(let names, _) = table.columns { names[column.index].itemLabels } else {
        [column.heading]
      }
    let prefix = table.title.text.split(separator: " ").last ?? ""
    return (isFirst ? names : []) + (hasPeers ? names.map { "\(prefix):\($0)" } : [])
  }

  // MARK: The header

  private var title: Caption { table.title.with(.strong) }

  private func drawTitle(on board: inout Board) {
    var x = board.label(title, at: [Spot(area.x, area.y, width: area.width)])?.maxX ?? area.x
    guard !density.hasBoundaryRow else {
      drawTallTitle(after: x, on: &board)
      return
    }
    var labelArea: Rect?
    if table.cursor != nil, let boundary = table.boundary, let lineX = columns.boundaryX {
      // The cursor has the footer, so the line is labeled at the top.
      let before = Spot(lineX - 2, area.y, .right, width: lineX - x - 3)
      labelArea = board.label(boundary.label, at: [before, Spot(lineX + 2, area.y)], within: area)
    }
    guard let subtitle = table.subtitle else { return }
    let limit = min(
      labelArea?.x ?? area.maxX, table.cursor == nil ? area.maxX : columns.boundaryX ?? area.maxX)
    if board.label(subtitle, at: [Spot(x + 2, area.y, width: limit - x - 3)]) != nil { return }
    x = max(x, labelArea?.maxX ?? 0, columns.boundaryX ?? 0)
    let corner = Point(area.maxX - 1, area.y)
    if board.label(subtitle, at: [Spot(corner, .right, width: area.maxX - x - 3)]) != nil { return }
    if density.hasHeadings, table.cursor != nil {
      board.label(subtitle, at: [Spot(area.x, area.y + 1, width: layout.labelWidth)])
    }
  }

  /// Draws the subtitle after the title, and the commit line's label below them.
  private func drawTallTitle(after titleMaxX: Int, on board: inout Board) {
    let start = Point(titleMaxX + 3, area.y)
    if let subtitle = table.subtitle { board.label(subtitle, at: [Spot(start, width: area.maxX - start.x)]) }
    guard let label = table.boundary?.label, let x = columns.boundaryX else { return }
    // A wide stage has a blank column before the boxes. Borrowing it leaves the right for the tail's label.
    let overhang = density.isBoxed && board.bounds.width > 80 && area.x > board.bounds.x ? 1 : 0
    if label.text.columns < x - area.x + overhang {
      board.label(label, at: [Spot(x - 2, area.y + 1, .right)])
      if let tail = table.boundary?.tailLabel {
        board.label(tail, at: [Spot(x + 2, area.y + 1, width: area.maxX - x - 2)])
      }
    } else {
      board.label(label, at: [Spot(x + 2, area.y + 1, width: area.maxX - x - 2)])
    }
  }

  private func drawHeadings(on board: inout Board) {
    let y = area.y + density.headerHeight - 1
    if !density.hasTitleRow {
      // A long title can borrow the blank space above the clients.
      let isLong = density.isBoxed && title.text.columns > layout.labelWidth
      let point = Point(isLong ? layout.cellsX - 2 : area.x, y)
      board.label(title, at: [Spot(point, isLong ? .right : .left, width: isLong ? .max : layout.labelWidth)])
    }
    if case .log(let unit, _) = table.columns, board.isFree(Point(layout.cellsX - unit.columns - 2, y)) {
      board.label(Caption(unit, state: .muted), at: [Spot(layout.cellsX - 2, y, .right)])
    }
    for column in usedColumns {
      let spot = Spot(centeredOn: column.rect(in: area), y: y, width: column.width)
      guard let heading = board.label(Caption(column.heading, state: .muted), at: [spot]) else { continue }
      board.offer(.part, labeled: labels(of: column), of: nil, at: heading)
    }
    for (index, quorum) in layout.quorums.enumerated() {
      let point = Point(layout.quorumX(index) + layout.quorumWidth / 2, y)
      board.label(quorum.title, at: [Spot(point, .center, width: layout.quorumWidth)])
    }
    let width = area.maxX - layout.contentMaxX
    if columns.hiddenCount > 0 {
      let more = Caption("+\(columns.hiddenCount) more", or: "+\(columns.hiddenCount)", state: .muted)
      board.label(more, at: [Spot(layout.contentMaxX, y, width: width)])
    }
  }

  // MARK: Rows

  private func drawLabel(of row: ReplicaTableLayout.PlacedRow, on board: inout Board) {
    let card = CardView(row.row.card, on: board)
    guard !density.isBoxed else {
      card.draw(on: &board, in: row.area.split(left: layout.labelWidth).0)
      return
    }
    guard card.chipWidth <= area.width else { return }
    card.drawChip(on: &board, at: Point(area.x, row.y))
    guard var role = card.fault ?? row.row.card.lines.first?.caption else {
      return
    }
    if role.state == .normal { role.state = .muted }
    let x = area.x + layout.chipWidth + 1
    let width = layout.labelWidth - layout.chipWidth - 1
    if layout.busWidth > 0, card.fault == nil, role.state != .muted, let tag = row.row.card.tag {
      let tagged = role.map { "\($0) \(tag.shortText)" }
      role = Caption(tagged.text, or: tagged.shortText, role.text, role.shortText, state: role.state)
    }
    board.label(role, at: [Spot(x, row.y, width: width)])
    if let tag = row.row.card.tag, layout.labelWidth - layout.chipWidth > 12 {
      board.label(tag, at: [Spot(x + 9, row.y, width: layout.cellsX - x - 10)])
    }
  }

  private func drawCells(of row: ReplicaTableLayout.PlacedRow, on board: inout Board) {
    // A log is on disk, so it's as good as ever after a crash.
    let isDown = board.scene.isDown(row.node) && !table.isLog
    let isHollow = table.cursor != nil && !density.isBoxed && density.rowGap == 0 && row.row.leader != nil
    for column in columns.visible {
      guard let cell = columns.cell(of: row.row, in: column) else { continue }
      let rect = column.rect(in: row.area)
      let text = columns.text(of: cell, in: column.width)
      CellTile(
        cell: cell, text: text, isPadded: columns.padding > 0 && column.width > 2, isFaded: isDown,
        isHollow: isHollow
      )
      .draw(on: &board, in: rect)
      board.offer(.part, labeled: labels(of: column), of: row.node, at: rect)
      board.map.targets.append((rect, .node(row.node)))
    }
  }

  /// Draws the entry that a log has lost, after the log's end. Returns false if there is none or no room.
  private func drawOverwritten(of row: ReplicaTableLayout.PlacedRow, on board: inout Board) -> Bool {
    guard let cell = row.row.overwritten else { return false }
    let text = cell.caption.text
    let x = max(layout.endX(of: row), (columns.boundaryX ?? 0) + 2) + 1
    let rect = Rect(x: x, y: row.area.y, width: text.columns + 4, height: row.area.height)
    let note = Caption("◄ \(cell.note)", state: .bad)
    guard rect.maxX + note.text.columns < area.maxX, board.isFree(rect) else { return false }
    CellTile(cell: cell, text: text, isPadded: true, isFaded: false).draw(on: &board, in: rect)
    board.label(note, at: [Spot(rect.maxX + 1, row.y)])
    board.offer(.part, labeled: [cell.note], of: row.node, at: rect)
    return true
  }

  private func drawEmptySlots(of row: ReplicaTableLayout.PlacedRow, on board: inout Board) {
    let faint = board.theme.style(Role.faint)
    guard !table.isLog || table.length == 0 || board.options.hides(row.node) else { return }
    for column in usedColumns where columns.cell(of: row.row, in: column) == nil {
      let rect = column.rect(in: row.area)
      guard board.isFree(rect) else { continue }
      if !table.isLog { board.offer(.part, labeled: labels(of: column), of: row.node, at: rect) }
      if density.isBoxed, column.width > 2, !table.isLog {
        board.box(rect, faint, kind: .dashed)
      }
      let word = board.options.hides(row.node) ? "?" : !table.isLog ? "none" : "·"
      guard word.columns == 1 || word.columns + 2 <= column.width else { continue }
      board.overwrite(
        word, word.contains(where: \.isLetter) ? board.theme.style(Role.muted) : faint,
        at: Point(column.x + (column.width - word.columns) / 2, row.y))
    }
  }

  /// Writes what's wrong with a row after its last cell.
  private func drawRemark(of row: ReplicaTableLayout.PlacedRow, on board: inout Board) {
    if drawOverwritten(of: row, on: &board) { return }
    let spots = remarkSpots(after: row, on: board)
    let hiddenCount = row.row.cells.count - columns.cellLimit
    guard hiddenCount > 0 else {
      if let remark = row.row.remark { board.label(remark, at: spots) }
      return
    }
    // Far beyond the commit line, a log has entries that there are no cells for.
    let window = ReplicaTable.window(ofLogLength: .max, committed: table.boundary?.position ?? 0)
    let isCounted = (table.firstPosition ?? 0) + row.row.cells.count < window.upperBound
    let count = isCounted ? "+\(hiddenCount)" : "►"
    if let remark = row.row.remark, board.label(remark.map { "\(count) \($0)" }, at: spots) != nil { return }
    let more = Caption(isCounted ? "\(count) more" : "and more", or: count, "►")
    board.label(more.with(row.row.remark?.state ?? .muted), at: spots)
  }

  /// Returns the spots after a row's last cell, none of which crosses the commit line.
  private func remarkSpots(after row: ReplicaTableLayout.PlacedRow, on board: borrowing Board) -> [Spot] {
    // Leave room for the messages that arrive at the end of the row.
    let end = layout.endX(of: row)
    let start = layout.hasArrows || layout.busWidth > 0 || table.links == .hidden ? end : end + 2
    let lineX = boundaryX(in: row, on: board) ?? 0
    return [start, max(start, lineX + 2), end].map {
      Spot($0, row.y, width: ($0 < lineX ? lineX - 1 : area.maxX) - $0)
    }
  }

  // MARK: Quorums

  /// Outlines each run of adjacent rows that belong to the quorum.
  private func draw(_ quorum: ReplicaTable.Quorum, x: Int, on board: inout Board) {
    let width = layout.quorumWidth
    let style = board.theme.style(quorum.title.state)
    for run in quorum.runs(in: layout.rows, node: \.node, scene: board.scene) {
      let top = run[run.startIndex].area.y
      let outline = Rect(x: x, y: top, width: width, height: run[run.endIndex - 1].area.maxY - top)
      if density.isBoxed {
        board.box(outline, style)
      } else {
        board.erase(outline)
        for y in outline.y..<outline.maxY {
          for edge in [x, outline.maxX - 1] { board.put("│", style, at: Point(edge, y), as: .border) }
        }
      }
      for row in run {
        let text = quorum.answer.wording(fitting: width - 2) ?? "●"
        board.write([Span(text, style)], at: Point(x + (width - text.columns) / 2, row.y))
      }
      board.reserve(outline)
    }
  }

  // MARK: The commit line and the cursor

  /// The line stops at the end of a short log, which would otherwise seem to have committed what it lacks.
  private func boundaryX(in row: ReplicaTableLayout.PlacedRow, on board: borrowing Board) -> Int? {
    let isLengthKnown = !board.options.hides(row.node)
    return (isLengthKnown ? layout.shortfallX(in: row) : nil) ?? layout.boundaryX(in: row)
  }

  private func drawBoundary(on board: inout Board) {
    guard let boundary = table.boundary, let x = columns.boundaryX else { return }
    let hasLabelOnTop = table.cursor != nil && density.hasTitleRow && !density.hasBoundaryRow
    let top = hasLabelOnTop || !density.hasTitleRow ? area.y : area.y + 1
    let bottom = layout.footerY + (table.cursor == nil && density.hasFooter ? 1 : 0)
    for y in top..<max(top, bottom) {
      let rowX = layout.rows.last { $0.area.y <= y }.flatMap { boundaryX(in: $0, on: board) }
      let headerX = table.cursor == nil ? layout.rows.first.flatMap(layout.boundaryX) : nil
      let x = y < layout.footerY ? rowX ?? headerX ?? x : x
      board.overwrite("┃", board.theme.style(boundary.label.state), at: Point(x, y), as: .line)
      // Between the rows, a wall may cross it.
      let isInGap =
        y > layout.rows.first?.y ?? y && y < layout.footerY
        && !layout.rows.contains { $0.area.contains(Point(x, y)) }
      if !isInGap || board.partition == nil { board.reserve(Point(x, y)) }
    }
  }

  private func drawCursor(on board: inout Board) {
    guard let cursor = table.cursor, let point = layout.cursorPoint else { return }
    let isOutOfView = cursor.position - (table.firstPosition ?? 0) < columns.visible[0].index
    board.write(isOutOfView ? "◄" : "▲", .strong, at: point)
    drawLabel(of: cursor, at: point, on: &board)
    guard let lag = cursor.lag else { return }
    let lineX = columns.boundaryX ?? point.x
    let text = " \(lag.shortText) "
    if lineX > point.x + 1 {
      board.wire(
        through: [point, Point(lineX, point.y), Point(lineX, point.y - 1)],
        style: board.theme.style(lag.state))
    }
    let fitsInside = text.columns < lineX - point.x - 1
    let x = fitsInside ? (point.x + lineX + 2 - text.columns) / 2 : max(lineX, point.x) + 1
    let caption = Caption(text, or: lag.shortText, state: lag.state)
    board.label(caption, at: [Spot(x, point.y, width: area.maxX - x)])
  }

  private func drawLabel(of cursor: ReplicaTable.Cursor, at point: Point, on board: inout Board) {
    let text = cursor.label.text
    let width = point.x - area.x - 1
    if density.margin > 0, text.columns + 3 < area.maxX - point.x {
      board.label(Caption(" \(text) "), at: [Spot(point.x + 2, point.y + density.margin)])
    } else {
      board.label(cursor.label, at: [Spot(point.x - 2, point.y, .right, width: width)])
    }
  }

  /// Writes the labels of the commit line and the table's remark, which can be as wide as `bounds`.
  func drawFooter(on board: inout Board, within bounds: Rect) {
    guard density.hasFooter, table.cursor == nil else { return }
    if let remark = table.remark {
      let y = layout.footerY + density.margin
      // In the same row as the commit line's end, the remark goes after it.
      let x = density.margin == 0 ? columns.boundaryX.map { $0 + 2 } ?? area.x : area.x
      var leftEnd = bounds.maxX
      if density.margin == 0, let label = table.boundary?.label, let lineX = columns.boundaryX {
        leftEnd = lineX - label.text.columns - 3
      }
      let spots = [Spot(x, y, width: bounds.maxX - x), Spot(bounds.x, y, width: leftEnd - bounds.x)]
      // Only the full wording is worth taking the space below the clients for.
      if board.label(remark.alternatives[0], at: spots) == nil { board.label(remark, at: [spots[0]]) }
    }
    guard let boundary = table.boundary, let x = columns.boundaryX else { return }
    board.label(boundary.label, at: [Spot(x - 2, layout.footerY, .right, width: x - area.x - 1)])
    if let label = boundary.tailLabel {
      board.label(label, at: [Spot(x + 2, layout.footerY, width: area.maxX - x - 2)])
    }
  }
}
