import Engine
import Figures
import TUI

/// Draws the text and the cells of one table of replicas.
///
///     title  subtitle                                 the header: a title row and the headings
///            index  1  2 ┃ 3
///     n1 leader     a  b ┃ c                          a row: its label, cells, quorums and remark
///     n2 follower   a  b ┃     remark
///              committed ┃ uncommitted                the footer
///
/// The commit line (┃) is the table's `boundary`. Its `label` describes the entries on its left, and its
/// `tailLabel` those on its right. They go in the footer, unless the log has a cursor (▲, a reader's
/// position), which takes that row. Then the line is labeled in the header.
///
/// The `density` says which parts there's room for: boxes around the labels and cells (`isBoxed`), a row
/// below the title for the commit line's labels (`hasBoundaryRow`), and extra footer rows (`margin`).
///
/// A row is hidden when the stage shows only what another node knows. Text keeps one blank column from its
/// neighbor, so a label beside column `x` ends at `x - 2` or starts at `x + 2`.
///
/// `ReplicaTableLayout` decides where the parts go. `board.label` returns nil if its text fits in none of the
/// given spots, and `board.offer` registers an area that a lesson's callout can point at.
struct ReplicaTableView {
  let layout: ReplicaTableLayout

  /// Whether this is the figure's first table, and whether the figure has others.
  var isFirst = true
  var hasPeers = false

  private var table: ReplicaTable { layout.table }
  private var columns: TableColumns { layout.columns }
  private var density: RowDensity { layout.density }
  private var area: Rect { layout.area }

  /// Whether this is one of several logs that are packed together. Then only the first labels its commit line
  /// and its cursor, and the headings give the others' positions.
  private var isPacked: Bool {
    hasPeers && table.cursor != nil && density.hasHeadings && !density.isBoxed && !density.hasBoundaryRow
  }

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
    if table.isLog, table.cursor != nil, let first = usedColumns.first {
      let end: Int = (usedColumns.last?.maxX ?? 0) + first.width
      board.map.logs.append(Rect(x: first.x, y: area.y, width: end - first.x, height: area.height + 1))
    }
  }

  /// Returns the names by which a callout can refer to a column. A plain name or position, such as `5`,
  /// refers to the first table. With several tables, `1:5` is column 5 of the one whose title ends in the
  /// word `1`.
  private func calloutNames(of column: TableColumns.Column) -> [String] {
    let names: [String] =
      switch table.columns {
      case .named(let names, _): names[column.index].itemLabels
      case .log: [column.heading]
      }
    let prefix = table.title.text.split(separator: " ").last ?? ""
    let plainNames = isFirst ? names : []
    let qualifiedNames = hasPeers ? names.map { "\(prefix):\($0)" } : []
    return plainNames + qualifiedNames
  }

  // MARK: The header

  private var title: Caption { table.title.with(.strong) }

  private func drawTitle(on board: inout Board) {
    let titleMaxX = board.label(title, at: [Spot(area.x, area.y, width: area.width)])?.maxX ?? area.x
    guard !density.hasBoundaryRow else {
      drawSubtitleAndBoundaryRow(after: titleMaxX, on: &board)
      return
    }
    var labelArea: Rect?
    if table.cursor != nil, isFirst || !isPacked, let boundary = table.boundary, let lineX = columns.boundaryX
    {
      // The cursor has the footer, so the line is labeled at the top.
      let before = Spot(lineX - 2, area.y, .right, width: lineX - titleMaxX - 3)
      labelArea = board.label(boundary.label, at: [before, Spot(lineX + 2, area.y)], within: area)
    }
    drawSubtitle(after: titleMaxX, avoiding: labelArea, on: &board)
  }

  /// Writes the subtitle in the first place that fits: after the title, at the right edge, or below
  /// the title. In a packed log, it's always below, where the commit line can't push it around.
  private func drawSubtitle(after titleMaxX: Int, avoiding lineLabel: Rect?, on board: inout Board) {
    guard let subtitle = table.subtitle else { return }
    let belowTitle = Spot(area.x, area.y + 1, width: layout.cellsX - area.x)
    if isPacked, board.label(subtitle, at: [belowTitle]) != nil { return }
    let lineXInTitleRow: Int? = table.cursor == nil ? nil : columns.boundaryX
    let limit = min(lineLabel?.x ?? area.maxX, lineXInTitleRow ?? area.maxX)
    let afterTitle = Spot(titleMaxX + 2, area.y, width: limit - titleMaxX - 3)
    if board.label(subtitle, at: [afterTitle]) != nil { return }
    let usedMaxX = max(titleMaxX, lineLabel?.maxX ?? 0, columns.boundaryX ?? 0)
    let atRightEdge = Spot(Point(area.maxX - 1, area.y), .right, width: area.maxX - usedMaxX - 3)
    if board.label(subtitle, at: [atRightEdge]) != nil { return }
    if density.hasHeadings, table.cursor != nil {
      board.label(subtitle, at: [belowTitle])
    }
  }

  /// Draws the subtitle after the title, and the commit line's label below them.
  private func drawSubtitleAndBoundaryRow(after titleMaxX: Int, on board: inout Board) {
    let start = Point(titleMaxX + 3, area.y)
    if let subtitle = table.subtitle { board.label(subtitle, at: [Spot(start, width: area.maxX - start.x)]) }
    guard let label = table.boundary?.label, let x = columns.boundaryX else { return }
    // The label goes left of the line if it fits. On a wide stage, it may start one column before the table.
    let isWideStage = board.bounds.width > 80
    let canOverhang = density.isBoxed && isWideStage && area.x > board.bounds.x
    let widthLeftOfLine = x - area.x + (canOverhang ? 1 : 0)
    let rightOfLine = Spot(x + 2, area.y + 1, width: area.maxX - x - 2)
    if label.text.columns < widthLeftOfLine {
      board.label(label, at: [Spot(x - 2, area.y + 1, .right)])
      if let tail = table.boundary?.tailLabel { board.label(tail, at: [rightOfLine]) }
    } else {
      board.label(label, at: [rightOfLine])
    }
  }

  private func drawHeadings(on board: inout Board) {
    let y = area.y + density.headerHeight - 1
    if !density.hasTitleRow {
      if density.isBoxed, title.text.columns > layout.labelWidth {
        // A long title extends to the left, into the blank space above the clients.
        board.label(title, at: [Spot(Point(layout.cellsX - 2, y), .right, width: .max)])
      } else {
        board.label(title, at: [Spot(Point(area.x, y), .left, width: layout.labelWidth)])
      }
    }
    let sharesRowWithSubtitle = isPacked && table.subtitle != nil
    if case .log(let unit, _) = table.columns, !sharesRowWithSubtitle,
      board.isFree(Point(layout.cellsX - unit.columns - 2, y))
    {
      board.label(Caption(unit, state: .muted), at: [Spot(layout.cellsX - 2, y, .right)])
    }
    for column in usedColumns {
      let spot = Spot(centeredOn: column.rect(in: area), y: y, width: column.width)
      guard let heading = board.label(Caption(column.heading, state: .muted), at: [spot]) else { continue }
      board.offer(.part, labeled: calloutNames(of: column), of: nil, at: heading)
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
    var card = CardView(row.row.card, on: board)
    guard !density.isBoxed else {
      let (box, _) = row.area.split(left: layout.labelWidth)
      card.draw(on: &board, in: box)
      return
    }
    guard card.chipWidth <= area.width else { return }
    let width = layout.labelWidth - layout.chipWidth - 1
    // With both markers, the selection's would go before the chip, where it looks like a wire's arrowhead.
    card.isFaultNamed = card.fault?.wording(fitting: width) != nil
    card.drawChip(on: &board, at: Point(area.x, row.y))
    // The role, such as "leader", is the card's first line. A fault, such as a crash, replaces it.
    guard var role = card.fault ?? row.row.card.lines.first?.caption else {
      return
    }
    if role.state == .normal { role.state = .muted }
    let x = area.x + layout.chipWidth + 1
    // The tag is a short note on the card. Beside a bus, there's no room for a column of tags, so only a
    // highlighted role shows its tag, as a suffix.
    let hasHighlightedRole = card.fault == nil && role.state != .muted
    if layout.busWidth > 0, hasHighlightedRole, let tag = row.row.card.tag {
      let tagged = role.map { "\($0) \(tag.shortText)" }
      role = Caption(tagged.text, or: tagged.shortText, role.text, role.shortText, state: role.state)
        .showing(all: role.chips)
    }
    board.label(role, at: [Spot(x, row.y, width: width)])
    let roleWidth = 9
    let minTagWidth = 3
    if let tag = row.row.card.tag, width >= roleWidth + minTagWidth {
      let tagX = x + roleWidth
      board.label(tag, at: [Spot(tagX, row.y, width: layout.cellsX - 1 - tagX)])
    }
  }

  private func drawCells(of row: ReplicaTableLayout.PlacedRow, on board: inout Board) {
    // A crash fades a replica's values, but not its log, which survives on disk.
    let isFaded = board.scene.isDown(row.node) && !table.isLog
    // In a log with a cursor, followers' cells are unfilled if they'd merge with the row above.
    let rowsTouch = !density.isBoxed && density.rowGap == 0
    let isFollower = row.row.leader != nil
    let isHollow = table.cursor != nil && rowsTouch && isFollower
    for column in columns.visible {
      guard let cell = columns.cell(of: row.row, in: column) else { continue }
      let rect = column.rect(in: row.area)
      let text = columns.text(of: cell, in: column.width)
      CellTile(
        cell: cell, text: text, isPadded: columns.padding > 0 && column.width > 2, isFaded: isFaded,
        isHollow: isHollow
      )
      .draw(on: &board, in: rect)
      board.offer(.part, labeled: calloutNames(of: column), of: row.node, at: rect)
      board.map.targets.append((rect, .node(row.node)))
    }
  }

  /// Draws the entry that a log has lost, after the log's end. Returns false if there is none or no room.
  private func drawOverwritten(of row: ReplicaTableLayout.PlacedRow, on board: inout Board) -> Bool {
    guard let cell = row.row.overwritten else { return false }
    let text = cell.caption.text
    let afterCommitLine = (columns.boundaryX ?? 0) + TableColumns.commitLineWidth
    let x = max(layout.endX(of: row), afterCommitLine) + 1
    let bordersAndPadding = 4
    let rect = Rect(x: x, y: row.area.y, width: text.columns + bordersAndPadding, height: row.area.height)
    let note = Caption("◄ \(cell.note)", state: .bad)
    guard rect.maxX + note.text.columns < area.maxX, board.isFree(rect) else { return false }
    CellTile(cell: cell, text: text, isPadded: true, isFaded: false).draw(on: &board, in: rect)
    board.label(note, at: [Spot(rect.maxX + 1, row.y)])
    board.offer(.part, labeled: [cell.note], of: row.node, at: rect)
    return true
  }

  /// Returns what to show where a row has no cell, or nil to leave the space blank.
  private func placeholder(isRowHidden: Bool) -> (text: String, role: Role)? {
    if isRowHidden { return ("?", .faint) }
    if !table.isLog { return ("none", .muted) }
    return table.length == 0 ? ("·", .faint) : nil
  }

  private func drawEmptySlots(of row: ReplicaTableLayout.PlacedRow, on board: inout Board) {
    let faint = board.theme.style(Role.faint)
    guard let (word, role) = placeholder(isRowHidden: board.options.hides(row.node)) else { return }
    for column in usedColumns where columns.cell(of: row.row, in: column) == nil {
      let rect = column.rect(in: row.area)
      guard board.isFree(rect) else { continue }
      if !table.isLog { board.offer(.part, labeled: calloutNames(of: column), of: row.node, at: rect) }
      if density.isBoxed, column.width > 2, !table.isLog {
        board.box(rect, faint, kind: .dashed)
      }
      let fits = word.columns == 1 || word.columns + 2 <= column.width
      guard fits else { continue }
      let x = column.x + (column.width - word.columns) / 2
      board.overwrite(word, board.theme.style(role), at: Point(x, row.y))
    }
  }

  /// Writes what's wrong with a row after its last cell, along with how many entries didn't fit, and the
  /// newest of them.
  private func drawRemark(of row: ReplicaTableLayout.PlacedRow, on board: inout Board) {
    if drawOverwritten(of: row, on: &board) { return }
    let spots = remarkSpots(after: row, on: board)
    let overflowCount = row.row.cells.count - columns.cellLimit
    guard overflowCount > 0 else {
      if let remark = row.row.remark { board.label(remark, at: spots) }
      return
    }
    // The table only has cells for a window around the commit line. If a row reaches the end of that window,
    // its log may be longer still, so the number of entries left out is unknown.
    let window = ReplicaTable.window(ofLogLength: .max, committed: table.boundary?.position ?? 0)
    let isCountKnown = (table.firstPosition ?? 0) + row.row.cells.count != window.upperBound
    let count = isCountKnown ? "+\(overflowCount)" : "►"
    if let remark = row.row.remark {
      // A remark may start with a number of its own, which mustn't run into the count.
      for prefix in isCountKnown ? ["\(count) more,", "\(count),"] : [count] {
        if board.label(remark.map { "\(prefix) \($0)" }, at: spots) != nil { return }
      }
    }
    if isCountKnown, let newest = row.row.cells.last??.caption.chip {
      let wordings: [String] = [overflowCount > 1 ? "+\(overflowCount - 1) \(newest.text)" : newest.text]
      if board.label(Caption(wordings: wordings, state: .muted).showing(newest), at: spots) != nil { return }
    }
    let more = Caption(isCountKnown ? "\(count) more" : "and more", or: count, "►")
    board.label(more.with(row.row.remark?.state ?? .muted), at: spots)
  }

  /// Returns the spots after a row's last cell, none of which crosses the commit line.
  private func remarkSpots(after row: ReplicaTableLayout.PlacedRow, on board: borrowing Board) -> [Spot] {
    let end = layout.endX(of: row)
    // With no arrow or bus to travel on, messages appear at the end of the row, so leave room for them.
    let showsMessagesAtEnd = !layout.hasArrows && layout.busWidth == 0 && table.links != .hidden
    let start = showsMessagesAtEnd ? end + 2 : end
    let lineX = boundaryX(in: row, on: board) ?? 0
    let afterLine = max(start, lineX + TableColumns.commitLineWidth)
    // The last resort, `end`, gives up the room for messages.
    return [start, afterLine, end].map { x in
      let limit = x < lineX ? lineX - 1 : area.maxX
      return Spot(x, row.y, width: limit - x)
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

  /// Returns where to draw the commit line in a row. If the log is too short to reach the line, the line
  /// moves to the log's end, so that the replica doesn't seem to have committed entries that it doesn't have.
  private func boundaryX(in row: ReplicaTableLayout.PlacedRow, on board: borrowing Board) -> Int? {
    let isLengthKnown = !board.options.hides(row.node)
    if isLengthKnown, let logEndX = layout.shortfallX(in: row) { return logEndX }
    return layout.boundaryX(in: row)
  }

  /// Returns the commit line's column in screen row `y`, or nil to use the table's default column.
  private func boundaryX(atY y: Int, on board: borrowing Board) -> Int? {
    guard y < layout.footerY else { return nil }
    if let row = layout.rows.last(where: { $0.area.y <= y }) { return boundaryX(in: row, on: board) }
    // In the header, the line continues up from the first row, unless the table has a cursor.
    return table.cursor == nil ? layout.rows.first.flatMap(layout.boundaryX) : nil
  }

  private func drawBoundary(on board: inout Board) {
    guard let boundary = table.boundary, let defaultX = columns.boundaryX else { return }
    let isLabeledInTitleRow = table.cursor != nil && !density.hasBoundaryRow
    let isLabeledInFooter = table.cursor == nil && density.hasFooter
    let top = density.hasTitleRow && !isLabeledInTitleRow ? area.y + 1 : area.y
    let bottom = layout.footerY + (isLabeledInFooter ? 1 : 0)
    for y in top..<max(top, bottom) {
      let cell = Point(boundaryX(atY: y, on: board) ?? defaultX, y)
      board.overwrite("┃", board.theme.style(boundary.label.state), at: cell, as: .line)
      // A partition is drawn as a wall between two rows, which has to cross the line.
      let wallMayCross = board.partition != nil && isBetweenRows(cell)
      if !wallMayCross { board.reserve(cell) }
    }
  }

  private func isBetweenRows(_ cell: Point) -> Bool {
    guard let firstRow = layout.rows.first, cell.y > firstRow.y, cell.y < layout.footerY else { return false }
    return !layout.rows.contains { $0.area.contains(cell) }
  }

  private func drawCursor(on board: inout Board) {
    guard let cursor = table.cursor, let point = layout.cursorPoint else { return }
    let isOutOfView = cursor.position - (table.firstPosition ?? 0) < columns.visible[0].index
    board.write(isOutOfView ? "◄" : "▲", .strong, at: point)
    if isFirst || !isPacked || isOutOfView { drawLabel(of: cursor, at: point, on: &board) }
    if let lag = cursor.lag { drawLag(lag, from: point, on: &board) }
  }

  /// Draws a wire from the cursor to the commit line, with the lag written on it or else after it.
  private func drawLag(_ lag: Caption, from point: Point, on board: inout Board) {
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
    if let remark = table.remark { drawTableRemark(remark, on: &board, within: bounds) }
    guard let boundary = table.boundary, let x = columns.boundaryX else { return }
    board.label(boundary.label, at: [Spot(x - 2, layout.footerY, .right, width: x - area.x - 1)])
    if let label = boundary.tailLabel {
      board.label(label, at: [Spot(x + 2, layout.footerY, width: area.maxX - x - 2)])
    }
  }

  private func drawTableRemark(_ remark: Caption, on board: inout Board, within bounds: Rect) {
    let y = layout.footerY + density.margin
    var x = area.x
    var belowClientsMaxX = bounds.maxX
    // Without a margin, the remark shares a row with the commit line and its label, and has to avoid them.
    if density.margin == 0, let lineX = columns.boundaryX {
      x = lineX + TableColumns.commitLineWidth
      if let label = table.boundary?.label { belowClientsMaxX = lineX - label.text.columns - 3 }
    }
    let belowTable = Spot(x, y, width: bounds.maxX - x)
    let belowClients = Spot(bounds.x, y, width: belowClientsMaxX - bounds.x)
    let fullWording = remark.alternatives[0]
    if board.label(fullWording, at: [belowTable, belowClients]) == nil {
      board.label(remark, at: [belowTable])
    }
  }
}
