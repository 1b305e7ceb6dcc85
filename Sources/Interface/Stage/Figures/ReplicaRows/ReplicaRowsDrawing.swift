import Engine
import Figures
import TUI

extension ReplicaRows: DrawableFigure {
  var minimumSize: Size {
    let height = tables.reduce(0) { $0 + $1.rows.count + 3 }
    guard !parties.isEmpty else { return Size(26, height) }
    // Values are only clear as tiles, which take three rows each.
    let valueRowCount = tables.reduce(0) { $0 + ($1.isLog ? 0 : $1.rows.count) }
    return Size(72, height + max(2, 2 * valueRowCount + 1))
  }

  var maximumHeight: Int? { parties.isEmpty ? minimumSize.height + 1 : nil }

  func draw(on board: inout Board, in rect: Rect) {
    var figure = self
    for table in tables.indices {
      for quorum in tables[table].quorums.indices {
        figure.tables[table].quorums[quorum].dissolveIfBroken(in: board.scene)
      }
    }
    if let table = tables.first, table.endingTitle != nil {
      PackedLogView(table, in: rect, roster: board.scene.roster).draw(on: &board)
    } else if prefersBoxes, let layout = ReplicaBoxesLayout(figure, in: rect, scene: board.scene) {
      ReplicaBoxesView(layout: layout).draw(on: &board)
    } else {
      let layout = ReplicaRowsLayout(
        figure, in: rect, scene: board.scene, foldsEmptyLogs: board.options.foldsEmptyLogs)
      drawTables(layout, on: &board)
    }
  }

  private func drawTables(_ layout: ReplicaRowsLayout, on board: inout Board) {
    ReplicaWiring(layout: layout).draw(on: &board)
    for party in layout.left + layout.right + layout.below {
      board.draw(partOf: party.node) { draw(party, target: layout.targetRow(of: party.party)?.node, on: &$0) }
    }
    for (index, table) in layout.tables.enumerated() {
      ReplicaTableView(layout: table, isFirst: index == 0, hasPeers: tables.count > 1).draw(on: &board)
    }
    for table in layout.tables { ReplicaTableView(layout: table).drawFooter(on: &board, within: layout.area) }
    // A partition's legend may take the remark's row, but not from news of a failure.
    let isRemarkUrgent = remark?.state == .bad
    if isRemarkUrgent { drawRemark(in: layout, on: &board) }
    if let partition = board.partition {
      // The list of parties below the tables is in no particular order, so walls keep out of it.
      let (picture, list) = layout.area.split(
        top: (layout.below.first?.y ?? layout.area.maxY) - layout.area.y)
      board.markPartition(
        in: picture, footprints: layout.footprints, allowsWalls: layout.allowsWalls(for: partition))
      if !list.isEmpty { board.markPartition(in: list, footprints: layout.footprints, allowsWalls: false) }
    }
    for table in layout.tables { ReplicaLinks(layout: table).drawLabel(on: &board) }
    for client in clients where readers.isEmpty { client.nameTarget(on: &board) }
    if let last = layout.tables.last, !layout.emptyTables.isEmpty, board.options.audience == .everyone {
      let names = layout.emptyTables.map(\.title.text).joined(separator: ", ")
      let y = min(last.area.maxY + 1, layout.area.maxY - 1)
      if y >= last.area.maxY {
        let note = "\(names) is empty"
        let trouble = layout.emptyTables.compactMap(\.subtitle).first { $0.state == .bad }
        let spots = [last.cellsX, last.area.x].map { Spot($0, y, width: last.area.maxX - $0) }
        board.label(trouble?.map { "\(note), \($0)" } ?? Caption(note, state: .muted), at: spots)
      }
    }
    if !isRemarkUrgent { drawRemark(in: layout, on: &board) }
  }

  private func drawRemark(in layout: ReplicaRowsLayout, on board: inout Board) {
    guard let remark, let area = layout.remarkArea else { return }
    board.label(remark, at: [Spot(area.middle, .center, width: area.width)])
  }

  private func draw(_ placed: ReplicaRowsLayout.PlacedParty, target: NodeID?, on board: inout Board) {
    var card = placed.party.cardWithVerdict
    let area = placed.area
    guard area.height == 1 else {
      // A line that doesn't fit is left out, because it can contain a value of any length.
      card.removeLines(widerThan: area.width - 4)
      // A tag that doesn't fit beside the name goes below the first line, even if that's on the border.
      let view = CardView(card, on: board)
      let tag = view.tagText(inBoxOfWidth: area.width) == nil ? card.tag : nil
      let hasSpareLine = area.height > 3 || card.lines.isEmpty
      if let tag, hasSpareLine, tag.wording(fitting: area.width - 4) != nil {
        card.lines.insert(Card.Line(tag), at: min(1, card.lines.count))
      }
      CardView(card, on: board).draw(on: &board, in: area)
      if let tag, !hasSpareLine, view.fault == nil { board.label(tag, onBorderOf: area) }
      return
    }
    var x = CardView(card, on: board).drawChip(on: &board, at: area.origin).maxX + 1
    let isClient = board.scene.roster.isClient(card.node)
    let destination =
      isClient ? target.map { Caption("at \(board.scene.roster.name($0))", state: .muted) } : nil
    for caption in [card.lines.first?.caption, card.tag, destination].compactMap({ $0 }) {
      x = (board.label(caption, at: [Spot(x, area.y, width: area.maxX - x)])?.maxX ?? x) + 1
    }
  }
}

extension ReplicaRows.Party {
  /// Says on a client's card where its requests go, if not to its nearest replica. Wires may cross.
  func nameTarget(on board: inout Board) {
    let roster = board.scene.roster
    guard let target, let home = roster.nearestNode(to: card.node), target != home,
      !board.scene.isDown(card.node), let area = board.map.places[card.node]?.last
    else { return }
    board.label(Caption("to \(roster.name(target))", state: .muted), onBorderOf: area)
  }
}
