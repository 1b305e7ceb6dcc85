import Engine
import Figures
import TUI

/// Draws replicas side by side, with the links between them, their quorums and their clients.
struct ReplicaBoxesView {
  private typealias Box = ReplicaBoxesLayout.Box

  let layout: ReplicaBoxesLayout

  private var replicas: [Box] { layout.replicas }
  private var area: Rect { layout.area }

  func draw(on board: inout Board) {
    board.map.hasDirectedWires = true
    for box in replicas { CardView(box.card, on: board).draw(on: &board, in: box.area) }
    for box in layout.clients { draw(client: box, on: &board) }
    connectReplicas(on: &board)
    for party in layout.figure.clients { connect(party, on: &board) }
    separateCrossings(on: &board)
    let outlines = quorumOutlines(in: board.scene)
    draw(outlines, on: &board)
    board.markPartition(in: area.inset(bottom: layout.remarkY == nil ? 0 : 1))
    for outline in outlines { name(outline, on: &board) }
    drawLinkRemarks(on: &board)
    if layout.hasTitle {
      // A narrow stage needs the rest of the row for a partition's label.
      let width = layout.hasClientCards ? area.width - 1 : area.width / 3
      board.label(
        layout.table.title.with(.strong), at: [Spot(area.x + 1, area.y, width: width)], over: .nothing)
    }
    drawLinkLabel(on: &board)
    for party in layout.figure.clients { party.nameTarget(on: &board) }
    drawVersionTree(on: &board)
    if let remark = layout.table.remark, let y = layout.remarkY {
      board.label(remark, at: [Spot(area.middle.x, y, .center, width: area.width)])
    }
  }

  /// A tree of one version would only repeat the cards.
  private func drawVersionTree(on board: inout Board) {
    guard let rect = layout.versionTreeArea, layout.table.versionTree.count > 1 else { return }
    let rows = layout.table.versionTree.suffix(rect.height)
    board.draw(lit: true) { board in
      for (index, row) in rows.enumerated() {
        board.label(row, at: [Spot(rect.x, rect.y + index, width: rect.width)])
      }
    }
  }

  // MARK: Clients

  private func draw(client box: Box, on board: inout Board) {
    var card = box.card
    let rect = box.area
    guard layout.hasClientCards else {
      let view = CardView(card, on: board)
      view.drawChip(on: &board, at: Point(box.centerX, rect.y), .center)
      let verdict = card.tag.flatMap { $0.state.isTroubled ? $0 : nil }
      for (row, caption) in [view.summary, verdict].compactMap({ $0 }).prefix(rect.height - 1).enumerated() {
        board.label(caption, at: [Spot(box.centerX, rect.y + 1 + row, .center, width: rect.width + 2)])
      }
      return
    }
    card.removeLines(widerThan: rect.width - 4)
    CardView(card, on: board).draw(on: &board, in: rect)
  }

  private func connect(_ party: ReplicaRows.Party, on board: inout Board) {
    guard let client = layout.clients.first(where: { $0.node == party.card.node }) else { return }
    let target = layout.targetIndex(of: party, in: board.scene.roster)
    for (index, replica) in replicas.enumerated() {
      let corners = layout.corners(from: client, to: replica)
      let start = corners[0]
      board.route(
        from: client.node, to: replica.node, along: Wire.cells(through: corners), isDrawn: index == target)
      guard index == target else { continue }
      // Starting behind the client's card gives a wire that turns right away its corner.
      let path = [Point(start.x, client.area.y)] + corners
      // A client that hasn't sent anything, or can't, gets no arrowhead.
      guard party.target != nil, board.scene.canSend(from: client.node, to: replica.node) else {
        board.wire(through: path, style: board.theme.style(Role.faint))
        continue
      }
      board.arrow(through: path, into: replica.area, style: board.theme.style(Role.muted))
      // The only cell of a short link has to stay free for its messages and faults.
      if start.y > replica.area.maxY { board.reserve(corners[2]) }
    }
  }

  // MARK: Links between replicas

  private func connectReplicas(on board: inout Board) {
    let scene = board.scene
    var arrows: [(cells: [Point], target: Rect, style: Style)] = []
    for (leftIndex, left) in replicas.enumerated() {
      for (rightIndex, right) in replicas.enumerated().dropFirst(leftIndex + 1) {
        let isAdjacent = rightIndex == leftIndex + 1
        if !isAdjacent, !layout.separateArchRows.isEmpty, scene.isPartitioned(left.node, from: right.node) {
          routeToNearestCut(across: replicas[leftIndex...rightIndex], on: &board)
          continue
        }
        let y = layout.separateArchRows[left.node] ?? layout.archY
        let corners = isAdjacent ? straight(from: left, to: right) : arch(from: left, to: right, y: y)
        let remark = layout.table.linkRemarks.first { Set([$0.from, $0.to]) == [left.node, right.node] }
        let style = board.theme.style(remark?.caption.state ?? .muted)
        let cells = board.wire(through: corners, style: board.theme.style(Role.faint))
        board.route(from: left.node, to: right.node, along: cells)
        for (source, target, cells) in [(right, left, Array(cells.reversed())), (left, right, cells)]
        where remark?.from != target.node && scene.canSend(from: source.node, to: target.node) {
          arrows.append((cells, target.area, style))
        }
      }
    }
    // The links that work are colored last, since they may share a stretch with one that doesn't.
    for arrow in arrows { board.highlight(arrow.cells, style: arrow.style) }
    // Where arches share an end, the first one's arrowhead shows. None is reserved until they're all drawn.
    let tips = arrows.reversed().compactMap {
      board.arrowhead(on: $0.cells, into: $0.target, style: $0.style)
    }
    for tip in tips { board.reserve(tip) }
  }

  /// Makes one wire pass over the other wherever two cross, since they'd otherwise seem to be joined.
  private func separateCrossings(on board: inout Board) {
    for cell in board.map.drawnLinks.flatMap({ board.map.route($0) ?? [] })
    where board.occupancy[cell].arms == [.horizontal, .vertical] {
      board.join(.vertical, board.canvas[cell].style, at: cell, as: .line)
    }
  }

  /// Sends the messages between the first and last of some replicas to the cut that's nearest their sender.
  private func routeToNearestCut(across boxes: ArraySlice<Box>, on board: inout Board) {
    let cuts = zip(boxes, boxes.dropFirst()).filter { board.scene.isPartitioned($0.node, from: $1.node) }
      .map { Wire.cells(through: straight(from: $0, to: $1)) }
    guard let left = boxes.first?.node, let right = boxes.last?.node else { return }
    board.route(from: left, to: right, along: cuts.first ?? [], isDrawn: false)
    board.route(from: right, to: left, along: (cuts.last ?? []).reversed(), isDrawn: false)
  }

  private func straight(from left: Box, to right: Box) -> [Point] {
    let y = left.area.y + (left.area.height - 1) / 2
    return [Point(left.area.maxX, y), Point(right.area.x - 1, y)]
  }

  private func arch(from left: Box, to right: Box, y: Int) -> [Point] {
    let endY = y < left.area.y ? left.area.y - 1 : left.area.maxY
    let ends = [left, right].map {
      Point($0.centerX < area.middle.x ? $0.area.x + 1 : $0.area.maxX - 2, endY)
    }
    return [ends[0], Point(ends[0].x, y), ends[1]]
  }

  private func drawLinkRemarks(on board: inout Board) {
    for remark in layout.table.linkRemarks {
      let ends = [remark.from, remark.to].sorted()
      guard let cells = board.map.route(Direction(ends[0], ends[1])) else { continue }
      let middle = cells[cells.count / 2]
      board.label(remark.caption, at: [Spot(middle.x, middle.y + 1, .center, width: cells.count - 2)])
    }
  }

  /// Names the links, unless a fault needs the room for its marks.
  private func drawLinkLabel(on board: inout Board) {
    let label = " replication "
    let spot = Rect(x: replicas[0].area.x + 4, y: layout.archY, width: label.columns, height: 1)
    guard layout.table.namesLinks, replicas.count > 2, board.scene.sides.isEmpty, board.isFree(spot) else {
      return
    }
    board.write(label, .muted, at: spot.origin)
  }

  // MARK: Quorums

  /// The line around some neighboring members of a quorum.
  private struct Outline {
    let title: Caption

    /// The title in two parts, for an edge that a wire divides. Nil if the outline has the whole quorum.
    let halves: (size: Caption, others: Caption)?
    let cards: Rect

    /// The rows of the top and bottom edges, starting with the one for the title.
    let edgeRows: [Int]

    /// Whether it's only a bracket along the first edge.
    let isBracket: Bool
  }

  /// Where the two quorums overlap, one is a bracket above its members, and the other is one below them.
  /// Whole frames would run into each other, and into the wires.
  private func quorumOutlines(in scene: Scene) -> [Outline] {
    let quorums = layout.table.quorums
    let members = quorums.flatMap(\.members)
    let overlaps = Set(members).count < members.count
    return quorums.enumerated().flatMap { index, quorum in
      quorum.runs(in: replicas, node: \.node, scene: scene).map { run in
        let cards = run[0].area.union(run[run.count - 1].area)
        let rows = [cards.y - 1, cards.maxY]
        let others = quorum.members.filter { !run.map(\.node).contains($0) }.map(scene.roster.name)
          .joined(separator: ", ")
        var caption = title(of: quorum, with: others)
        // Two green outlines that overlap would look like a single one.
        if index > 0, caption.state == .good { caption.state = .identity(index) }
        let halves = (
          size: Caption(quorum.title.shortText, state: caption.state).padded,
          others: Caption(" with \(others) ", or: "with \(others)", state: caption.state)
        )
        return Outline(
          title: caption, halves: others.isEmpty ? nil : halves, cards: cards,
          edgeRows: overlaps && index > 0 ? rows.reversed() : rows, isBracket: overlaps)
      }
    }
  }

  private func draw(_ outlines: [Outline], on board: inout Board) {
    for outline in outlines {
      // A bracket ends short of the arches, which land next to the cards' corners.
      let inset: Int = outline.isBracket ? 3 : -1
      let (left, right, y) = (outline.cards.x + inset, outline.cards.maxX - 1 - inset, outline.cards.y)
      for row in outline.edgeRows.prefix(outline.isBracket ? 1 : 2) {
        let corners: [Point] = [Point(left, y), Point(left, row), Point(right, y)]
        board.outline(through: corners, style: board.theme.style(outline.title.state))
      }
    }
  }

  private func name(_ outline: Outline, on board: inout Board) {
    // A wall may have taken the first edge.
    for y in outline.edgeRows {
      let edge = Rect(x: outline.cards.x, y: y, width: outline.cards.width, height: 1)
      let spots = (edge.x..<edge.maxX).sorted { abs($0 - edge.middle.x) < abs($1 - edge.middle.x) }
        .map { Spot($0, y, .center) }
      let places = [Spot(centeredOn: edge, y: y)] + spots
      if board.label(outline.title, at: places, within: edge) != nil { return }
      guard let (size, others) = outline.halves else { continue }
      let right = edge.inset(left: edge.width / 2)
      let left = board.label(others, at: spots, within: right).map { edge.inset(right: edge.maxX - $0.x) }
      if board.label(size, at: places, within: left ?? edge) != nil || left != nil { return }
    }
  }

  /// Returns the padded name for an outline, which says who else is in the quorum.
  private func title(of quorum: ReplicaTable.Quorum, with others: String) -> Caption {
    guard !others.isEmpty else { return quorum.title.padded }
    let size = quorum.title.shortText
    return Caption(
      " \(quorum.title.text), with \(others) ", or: " \(size), with \(others) ", state: quorum.title.state)
  }
}
