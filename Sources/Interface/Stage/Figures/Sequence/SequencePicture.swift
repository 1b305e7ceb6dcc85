import Engine
import Figures
import TUI

extension SequenceFigure: DrawableFigure {
  var minimumSize: Size { Size(12 * lifelines.count, 10) }

  func draw(on board: inout Board, in rect: Rect) {
    guard rect.height >= 3, rect.width >= 8 else { return }
    let footerHeight: Int =
      switch rect.height {
      case 28...: 2
      case 7...: 1
      default: 0
      }
    let layout = SequenceLayout(self, on: board, in: rect, footerHeight: footerHeight)
    SequencePicture(layout: layout, rect: rect).draw(on: &board)
  }
}

/// Draws a sequence diagram, layer by layer from back to front.
private struct SequencePicture {
  let layout: SequenceLayout
  let rect: Rect

  private var columns: [SequenceColumns.Column] { layout.columns.columns }
  private var group: [SequenceColumns.Column] { Array(columns[layout.columns.groupIndices]) }
  private var events: SequenceEvents { layout.figure.events }

  func draw(on board: inout Board) {
    guard !columns.isEmpty else { return }
    let partition = board.partition.map { SequencePartition($0, in: layout) }
    drawNowLine(on: &board)
    drawGroupBox(on: &board)
    for column in columns {
      // A callout is about the present, which is at the bottom.
      let end = Rect(cell: Point(column.x, layout.nowY))
      board.offer(
        column.node, at: Rect(cell: Point(end.x, max(layout.body.lowerBound, end.y - 2))),
        isSidewaysOnly: true)
      board.offer(column.node, at: end)
      board.draw(partOf: column.node) { board in
        drawCard(column, on: &board)
        drawLifeline(column, on: &board)
      }
    }
    partition?.drawHeading(on: &board)
    let arrows = SequenceArrows(layout, partition: partition)
    for index in layout.visibleRows {
      drawText(ofRow: index, avoiding: arrows.descentColumns(inRow: index), on: &board)
    }
    arrows.draw(on: &board)
    drawScrollMark(on: &board)
    for column in columns { drawOwedReply(of: column, on: &board) }
    drawSharedStatus(on: &board)
    for column in columns { board.draw(partOf: column.node) { drawStatus(column, on: &$0) } }
    drawLinkFaults(on: &board)
    drawNowLabel(on: &board)
    partition?.mark(on: &board, in: rect)
    drawTimeArrow(on: &board)
    for column in columns {
      // One caption is enough for all of a node's spans of the same kind.
      let spans = events.spans.filter { $0.node == column.node }
      for caption in spans.map(\.caption).uniqued() {
        guard let span = spans.last(where: { $0.caption == caption }) else { continue }
        board.draw(partOf: column.node) { drawCaption(of: span, on: &$0) }
      }
    }
    if let remark = layout.figure.remark, layout.nowY + 1 < rect.maxY {
      board.label(remark, at: [Spot(centeredOn: rect, y: rect.maxY - 1, width: rect.width)])
    }
  }

  // MARK: Lifelines

  /// Draws the box that a group's members share.
  private func drawGroupBox(on board: inout Board) {
    guard let first = group.first, let last = group.last, let name = first.lifeline.group else { return }
    let left = first.x - first.width / 2 - 1
    let area = Rect(x: left, y: rect.y, width: last.x + (last.width + 1) / 2 + 1 - left, height: 2)
    board.box(area, board.theme.style(.frame))
    board.label(Caption(name), onBorderOf: area)
  }

  private func drawCard(_ column: SequenceColumns.Column, on board: inout Board) {
    let card = CardView(column.lifeline.card, on: board)
    let left = column.cardX - column.width / 2
    guard layout.columns.cardRows > 0, !group.contains(where: { $0.node == column.node }) else {
      let chip: Rect = card.drawChip(on: &board, at: Point(column.x - card.chipWidth / 2, rect.y))
      // A group's border would run into the name.
      let after: Point = Point(chip.maxX, chip.y)
      if board.canvas[after].scalar == "─", board.canvas[after.moved(.left)].scalar != " " {
        board.overwrite(" ", .plain, at: after, as: .gap)
      }
      return
    }
    let area = Rect(x: left, y: rect.y, width: column.width, height: layout.columns.headerHeight)
    card.draw(on: &board, in: area)
    if layout.columns.isFolded {
      if card.fault?.state != .waiting, let line = card.lines.first {
        board.label(line.caption, onBorderOf: area)
      }
      return
    }
    board.branchOffBorder(at: Point(column.x, area.maxY - 1))
  }

  private func drawLifeline(_ column: SequenceColumns.Column, on board: inout Board) {
    let theme = board.theme
    func strip(_ rows: Range<Int>) -> Rect {
      Rect(x: column.x, y: rows.lowerBound, width: 1, height: rows.count)
    }
    let top = layout.body.lowerBound
    if board.options.hides(column.node) {
      board.fill(strip(top..<layout.nowY + 1), with: "┊", theme.style(.faint), as: .line)
    } else {
      // A frame's color is too dim to see on a partition's tint.
      let role: Role = board.partition == nil ? .frame : .muted
      board.wire(through: [Point(column.x, top), Point(column.x, layout.nowY)], style: theme.style(role))
    }
    for span in events.spans where span.node == column.node {
      let rows = layout.screenRows(from: span.start, to: span.end)
      board.fill(strip(rows), with: "█", theme.style(span.caption.state))
      board.offer(.event, labeled: span.caption.itemLabels, of: column.node, at: strip(rows))
    }
    for outage in events.outages where outage.node == column.node {
      let rows = layout.screenRows(from: outage.cause.index, to: outage.endIndex)
      board.fill(strip(rows), with: "╎", theme.style(outage.kind == .down ? Role.bad : .waiting), as: .line)
    }
  }

  /// Draws the outline of a reply that's still to be sent, in the space below the last row.
  private func drawOwedReply(of column: SequenceColumns.Column, on board: inout Board) {
    guard let receiver = column.lifeline.owesReplyTo.flatMap(layout.columns.x) else { return }
    let top = max(layout.body.lowerBound, layout.y(ofRow: layout.rows.count - 1))
    let y = (top + layout.nowY) / 2
    let line = Rect(x: min(column.x, receiver) + 1, y: y, width: abs(column.x - receiver) - 1, height: 1)
    guard y > top, line.width > 4 else { return }
    let style = board.theme.style(Role.muted)
    let isLeftward = receiver < column.x
    board.fill(line, with: "·", style, as: .line)
    board.arrowhead(
      at: Point(isLeftward ? line.x : line.maxX - 1, y), pointing: isLeftward ? .left : .right, style: style)
    let caption = Caption("reply not sent yet", or: "unsent", state: .waiting)
    board.label(caption.padded, at: [Spot(line.middle, .center, width: line.width - 2)])
  }

  /// Names a span in the first row that has room beside it. If several nodes have open spans, it uses the
  /// last such row instead, so that their names line up.
  private func drawCaption(of span: SequenceEvents.Span, on board: inout Board) {
    guard let x = layout.columns.x(of: span.node) else { return }
    let directions = layout.columns.labelDirections(at: x)
    let rows = Array(layout.screenRows(from: span.start, to: span.end))
    let isOnlyOpenSpan = events.spans.allSatisfy { $0.end != nil || $0.node == span.node }
    let spots = (span.end != nil || isOnlyOpenSpan ? rows : rows.reversed()).flatMap { y in
      directions.map { Spot(x + 3 * $0, y, $0 > 0 ? .left : .right) }
    }
    board.label(
      span.caption, at: spots, over: .background, within: rect.inset(left: layout.columns.area.x - rect.x))
  }

  // MARK: Rows

  private func drawText(ofRow index: Int, avoiding descents: [Int], on board: inout Board) {
    let row = layout.rows[index]
    let y = layout.y(ofRow: index)
    let isNewTime = index == layout.visibleRows.lowerBound || layout.rows[index - 1].time != row.time
    if let x = layout.columns.timeX, let time = row.time, isNewTime {
      board.write(Self.text(of: time), .muted, at: Point(x, y))
    }
    for label in row.labels {
      guard let label = moved(label, clearOf: descents, in: row) else { continue }
      let style = label.isChip ? board.theme.fill(label.state) : board.theme.style(label.state)
      let area = Rect(x: label.x, y: y, width: label.text.columns, height: 1)
      board.draw(partOf: label.node) { $0.write([Span(label.text, style)], at: area.origin) }
      board.offer(
        .event, labeled: (label.caption ?? Caption(label.text)).itemLabels, of: label.node, at: area)
    }
    // Without an arrow, a dot shows which lifeline the words belong to.
    for label in row.labels where row.arrows.isEmpty && !label.isChip {
      guard let x = layout.columns.x(of: label.node) else { continue }
      board.put(label.state == .bad ? "×" : "•", board.theme.style(label.state), at: Point(x, y))
    }
    guard let caption = row.divider, let first = columns.first, let last = columns.last else { return }
    let rule = Rect(x: first.x, y: y, width: last.x - first.x + 1, height: 1)
    board.fill(rule, with: "╌", board.theme.style(caption.state), as: .line)
    board.label(caption.padded, at: [Spot(rule.middle, .center, width: rule.width)])
  }

  /// Moves a label past the bent arrows that run down beside its lifeline. If there's no room for that, a
  /// muted label is left out and any other stays where it is.
  private func moved(_ label: SequenceRow.Label, clearOf descents: [Int], in row: SequenceRow)
    -> SequenceRow.Label?
  {
    let obstacles = descents.filter(label.extent.contains)
    guard !label.isChip, let left = obstacles.min(), let right = obstacles.max(),
      let x = layout.columns.x(of: label.node)
    else { return label }
    var moved = label
    moved.x = label.x > x ? right + 2 : left - 1 - label.text.columns
    let limit = layout.columns.next(after: x, direction: label.x > x ? 1 : -1)
    let fits = label.x > x ? moved.extent.upperBound < limit - 1 : moved.x > limit + 2
    if fits, row.labels.count == 1 { return moved }
    return label.state == .muted ? nil : label
  }

  /// Says that earlier rows have scrolled off, if there's room beside the cards.
  private func drawScrollMark(on board: inout Board) {
    guard layout.visibleRows.lowerBound > 0 else { return }
    board.map.scrolledRowCount = layout.visibleRows.lowerBound
    let spots = (rect.x..<rect.maxX).map { Spot($0, layout.body.lowerBound - 1, width: rect.maxX - 1 - $0) }
    board.label(Caption("▲ earlier", or: "▲ more", state: .muted), at: spots, over: .background)
  }

  /// Shows which way time runs, if there are no times to show it and the margin is empty.
  private func drawTimeArrow(on board: inout Board) {
    let margin = Rect(
      x: layout.columns.area.x, y: layout.body.lowerBound, width: 4, height: layout.body.count)
    guard layout.columns.timeX == nil, layout.visibleRows.lowerBound == 0, margin.height >= 3,
      board.occupancy.hasRoom(for: margin, over: .nothing, margin: 1)
    else { return }
    board.write("time", .muted, at: margin.origin)
    let ends = [margin.y + 1, margin.maxY - 1].map { Point(margin.x + 1, $0) }
    board.arrow(through: ends, style: board.theme.style(Role.muted))
  }

  /// Formats a time in seconds, in at most seven columns.
  private static func text(of time: Instant) -> String {
    time - .zero < .seconds(100) ? timestampText(time) + "s" : abbreviated(time - .zero).truncated(to: 7)
  }

  // MARK: The present

  private func drawNowLine(on board: inout Board) {
    let area = layout.columns.area
    let left = layout.columns.timeX ?? area.x
    let line = Rect(x: left, y: layout.nowY, width: area.maxX - left, height: 1)
    board.fill(line, with: "╌", board.theme.style(.faint), as: .line)
  }

  /// Names the line that marks the present, if a chip hasn't taken the place.
  private func drawNowLabel(on board: inout Board) {
    let start = Point(layout.columns.timeX ?? layout.columns.area.x, layout.nowY)
    let text = layout.columns.timeX == nil ? "now " : "now \(Self.text(of: board.scene.now)) "
    board.label(Caption(text, or: "now ", state: .strong), at: [Spot(start, width: columns[0].x - start.x)])
  }

  /// Returns the width of a status chip that doesn't touch its neighbors' chips.
  private func statusWidth(of column: SequenceColumns.Column) -> Int {
    let area = layout.columns.area
    let gaps = columns.filter { $0.x != column.x }.map { abs($0.x - column.x) - 1 }
    let room = min(gaps.min() ?? .max, 2 * (column.cardX - area.x) + 1, 2 * (area.maxX - column.cardX) - 1)
    return column.status?.wording(fitting: room - 2).map { $0.columns + 2 } ?? min(room, 8)
  }

  /// Draws one chip across a group whose members are all running, on one side, with the same status.
  private func drawSharedStatus(on board: inout Board) {
    guard let first = group.first, let last = group.last, let status = first.status else { return }
    guard Set(group.map { board.partition?.side(of: $0.node) }).count == 1 else { return }
    let scene = board.scene
    let width = last.x - first.x + first.width
    guard group.allSatisfy({ $0.status == status && scene.node($0.node)?.condition == .up }),
      let text = status.wording(fitting: width - 2)
    else { return }
    let padded = (String(repeating: " ", count: (width - text.columns) / 2) + text).padded(to: width)
    let start = Point(first.x - first.width / 2, layout.nowY)
    board.write([Span(padded, board.theme.fill(status.state))], at: start)
  }

  private func drawStatus(_ column: SequenceColumns.Column, on board: inout Board) {
    let status: Caption? =
      switch board.scene.node(column.node)?.condition {
      case .down: Caption("down", state: .bad)
      case .frozen where column.status == nil: Caption("frozen", state: .waiting)
      default: column.status
      }
    let room = max(statusWidth(of: column), min(6, column.width))
    guard let status else { return }
    let spot = Spot(column.cardX, layout.nowY, .center, width: room)
    let style = board.theme.fill(status.state)
    // In a narrow column, it's better to lose the padding than the status.
    let padded = board.label(status.padded, at: [spot], style: style)
    guard let chip = padded ?? board.label(status, at: [spot], style: style) else { return }
    board.offer(.part, labeled: ["status"], of: column.node, at: chip)
  }

  /// Names the links that are cut or selected, on the line that marks the present.
  private func drawLinkFaults(on board: inout Board) {
    let roster = board.scene.roster
    for (index, left) in columns.enumerated() {
      for right in columns[(index + 1)...] {
        let link = Direction(left.node, right.node)
        let cuts = [link, link.reversed].filter { board.scene.links[$0]?.isCut == true }
        let selected = [link, link.reversed].filter { board.options.selection == .link($0) }
        guard let shown = selected.first ?? cuts.first else { continue }
        let arrow = cuts.count == 2 && selected.isEmpty ? "-" : "→"
        let name = roster.name(shown.from) + arrow + roster.name(shown.to)
        var wordings = cuts.contains(shown) ? [" ╳ \(name) cut ", " ╳\(name) "] : [" \(name) ", "→"]
        // Between neighbors, the place says which link it is.
        if arrow == "-", right.node == columns[index + 1].node { wordings += [" link cut ", "link cut"] }
        let style = board.theme.style(selected.isEmpty ? Role.bad : .selection)
        guard writeOnNowLine(wordings, style, between: left.x, and: right.x, on: &board) else { continue }
        // The stage would otherwise name the cut a second time.
        for cut in cuts { board.scene.links[cut] = nil }
      }
    }
  }

  /// Writes the longest wording that fits, as near the middle as possible. Returns false if none does.
  private func writeOnNowLine(
    _ wordings: [String], _ style: Style, between left: Int, and right: Int, on board: inout Board
  ) -> Bool {
    for text in wordings {
      let middle = (left + right - text.columns) / 2
      let starts = (left..<max(left, right - text.columns)).sorted { abs($0 - middle) < abs($1 - middle) }
      let spots = starts.map { Point($0, layout.nowY) }.filter(board.isFree).map { Spot($0.x + 1, $0.y) }
      if board.label(Caption(text), at: spots, style: style) != nil { return true }
    }
    return false
  }
}
