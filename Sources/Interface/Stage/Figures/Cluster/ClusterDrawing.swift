import Engine
import Figures
import TUI

extension Cluster: DrawableFigure {
  var minimumSize: Size { nodes.count <= 5 ? Size(48, 11) : Size(52, 12) }

  func draw(on board: inout Board, in rect: Rect) {
    let outline = ClusterOutline(
      self, in: rect, roster: board.scene.roster, showsMarks: showsMarks(in: board.theme),
      isThumbnail: board.isThumbnail)
    // Nothing moves for a partition that's only proposed.
    let plan = ClusterPlan.plan(
      for: outline, partition: Partition(in: board.scene, options: StageOptions()),
      leader: board.scene.leaderAtPartition)
    let layout = plan.layout
    board.map.wiring = plan.wiring
    for member in nodes + services + clients {
      guard let slot = layout.slots[member.card.node] else {
        board.map.defects.append(.truncated(board.scene.roster.name(member.card.node)))
        continue
      }
      board.draw(partOf: member.card.node) { draw(member, in: slot, on: &$0) }
    }
    let showsOnlyNames = nodes.contains { layout.slots[$0.card.node]?.format.lines == 0 }
    drawLegend(on: &board, in: layout.legendRow)
    let wall = Set(plan.division?.wall ?? [])
    var wiredLinks: [Link] = []
    for link in links where !nameDistantServer(of: link, avoiding: wall, on: &board, in: rect) {
      wiredLinks.append(link)
    }
    ClusterLinks(links: wiredLinks, wall: wall).draw(on: &board) { board in
      markPartition(in: plan, on: &board)
    }
    for client in clients {
      guard let slot = layout.slots[client.card.node], !slot.format.isBoxed, slot.format.lines == 1 else {
        continue
      }
      board.draw(partOf: slot.node) { drawValue(of: client.card, beside: slot.rect, on: &$0, in: rect) }
    }
    drawRemarks(
      showsOnlyNames ? roleRemarks(in: board.scene) + remarks : remarks, layout: layout, on: &board, in: rect)
  }

  /// Puts the value of a client's request next to it, if its one line only had room for the outcome.
  private func drawValue(of client: Card, beside slot: Rect, on board: inout Board, in rect: Rect) {
    guard let chip = client.lines.dropFirst().first?.caption.chip, !board.scene.isDown(client.node),
      let outcome = client.lines[0].caption.wording(fitting: slot.width)
    else { return }
    let line = Spot(slot.middle.x, slot.y + 1, .center).area(width: outcome.columns)
    let spots = [
      Spot(centeredOn: slot, y: slot.maxY), Spot(line.maxX + 1, line.y), Spot(line.x - 2, line.y, .right),
      Spot(centeredOn: slot, y: slot.y - 1), Spot(slot.middle.x - 1, slot.y - 1, .right),
      Spot(slot.middle.x + 1, slot.y - 1), Spot(slot.x, slot.y - 1),
    ]
    let near = spots.filter {
      !board.map.hasWall(between: slot.middle, and: $0.area(width: chip.text.columns))
    }
    for cover in [Occupancy.Cover.nothing, .lines]
    where board.label(chip.caption, at: near, over: cover, within: rect) != nil { return }
  }

  /// Writes `to n3` after a client that has left its own server, in place of a wire that would wind across a
  /// crowded stage. Returns false if the link needs its wire, as one with a fault does.
  private func nameDistantServer(
    of link: Link, avoiding wall: Set<Point>, on board: inout Board, in rect: Rect
  ) -> Bool {
    let roster = board.scene.roster
    let direction = Direction(link.from, link.to)
    guard board.isCrowded, roster.isClient(link.from), link.to != roster.nearestNode(to: link.from),
      link.label == nil, !board.scene.isDown(link.from),
      board.scene.links[direction] == nil, board.scene.links[direction.reversed] == nil,
      let chip = board.map.places[link.from]?.last, chip.height == 1
    else { return false }
    let caption = Caption("to \(roster.name(link.to))", state: .muted)
    // A chip that starts with a digit has no margin after its name.
    let spot = Spot(chip.maxX + (board.options.numbers[link.from] == nil ? 0 : 1), chip.y)
    return wall.isDisjoint(with: spot.area(width: caption.text.columns).cells)
      && board.label(caption, at: [spot], over: .nothing, within: rect) != nil
  }

  private func markPartition(in plan: ClusterPlan, on board: inout Board) {
    guard let partition = board.partition else { return }
    let layout = plan.layout
    // A shape's links can't make way for a wall, so the wall has to make way for them.
    guard !layout.isShaped else { return board.markPartition(in: layout.field) }
    let division =
      partition.isProposed
      ? Division(of: layout.field, by: partition, footprints: layout.footprints) : plan.division
    board.markPartition(
      in: layout.field, along: division, counting: layout.order, around: layout.footprints.map(\.area))
  }

  /// Returns a sample of how names look in a state.
  private func swatch(of state: State, theme: Theme) -> Span {
    theme.palette.hasSubtleColors ? Span("■■", theme.style(state)) : Span("  ", theme.fill(state))
  }

  /// Whether the legend's colors look too much alike to do without marks.
  private func showsMarks(in theme: Theme) -> Bool { !legend.isEmpty && theme.palette.variant == .mono }

  func draw(_ member: Member, in slot: ClusterLayout.Slot, on board: inout Board) {
    var card = member.card
    let rect = slot.rect
    board.map.anchors[card.node] = slot.anchor
    let isClient = board.scene.roster.isClient(card.node)
    // A value can be any length, so leave out a line that can't be shortened enough.
    card.removeLines(widerThan: slot.format.isBoxed ? rect.width - 4 : rect.width)
    if card.lines.count > slot.format.lines { card.lines.removeAll(where: \.isMinor) }
    if slot.format.isBoxed {
      if isClient { card.tag = Caption("client", state: .muted) }
      drawBox(of: card, in: rect, on: &board)
      return
    }
    let showsOnlyName = slot.format.lines == 0
    // Among many chips, color shows which one a remark is about.
    if showsOnlyName, let remark = remarks.first(where: { $0.node == card.node }) {
      card.state = remark.caption.state
    }
    let view = CardView(card, title: chipTitle(of: member, in: slot, on: board), on: board)
    view.drawChip(on: &board, at: Point(rect.middle.x, rect.y), .center)
    view.drawCaptions(on: &board, in: rect.inset(top: 1))
    // In a crowd, only the members with something to report get words.
    if let spot = slot.captionSpot,
      let caption = view.fault ?? (member.card.state == .normal ? nil : member.card.lines.first?.caption)
    {
      board.label(caption, at: [spot])
    }
  }

  /// Draws a card. If only one line fits, a second that has something to say goes on the bottom border.
  private func drawBox(of card: Card, in rect: Rect, on board: inout Board) {
    var card = card
    let second = rect.height == 3 && !board.isThumbnail ? card.lines.dropFirst().first : nil
    // A narrow card's first line is so brief that its second matters more than its timer.
    if let second, second.gauge == nil, second.caption.state != .muted, rect.width < 20 {
      card.countdown = nil
    }
    let view = CardView(card, on: board)
    view.draw(on: &board, in: rect)
    guard let second, second.gauge == nil, second.caption.state != .muted, view.fault == nil else { return }
    if !remarks.contains(where: { $0.node == card.node }) { board.label(second.caption, onBorderOf: rect) }
  }

  /// Returns a member's name, along with what a box would have in its corner if that fits.
  private func chipTitle(of member: Member, in slot: ClusterLayout.Slot, on board: borrowing Board) -> String
  {
    func fits(_ title: String) -> Bool { title.columns + 2 <= slot.rect.width }
    let name = board.scene.roster.name(slot.node)
    if slot.format.lines == 0 { return showsMarks(in: board.theme) ? name + member.mark : name }
    guard !board.scene.roster.isClient(slot.node), let tag = member.card.tag?.shortText,
      fits("\(name) \(tag)")
    else { return name }
    return "\(name) \(tag)"
  }

  /// A substitute for the first line of each notable card, for when there's only room for names.
  private func roleRemarks(in scene: Scene) -> [Remark] {
    guard legend.isEmpty else { return [] }
    return nodes.filter { $0.card.state != .normal }.compactMap { member in
      member.card.lines.first.map {
        Remark($0.caption.about(scene.node(member.card.node)), about: member.card.node)
      }
    }
  }

  private func drawRemarks(_ remarks: [Remark], layout: ClusterLayout, on board: inout Board, in rect: Rect) {
    for remark in remarks {
      guard let anchor = board.map.anchors[remark.node] else { continue }
      // A link often meets the middle of an edge, so try either side of it too.
      let offCenter = [anchor.y - 1, anchor.maxY].flatMap { Spot.beside(Rect(cell: anchor.middle), y: $0) }
      var spots = Spot.beside(anchor, y: anchor.y + (anchor.height - 1) / 2) + Spot.around(anchor) + offCenter
      if let spot = layout.slots[remark.node]?.captionSpot {
        // Any other row belongs to another member.
        spots = [spot] + Spot.beside(anchor, y: anchor.y)
      }
      board.draw(partOf: remark.node) { board in
        // Small cards are so close together that a remark between them could be about any of them.
        if anchor.height == 3, anchor.width <= 16 {
          let border = Spot(centeredOn: anchor, y: anchor.maxY - 1, width: anchor.width - 2)
          if board.label(remark.caption.padded, at: [border], over: .border) != nil { return }
        }
        for caption in remark.caption.alternatives {
          if board.label(caption, at: spots, over: .nothing, margin: 1, within: rect) != nil { break }
          if board.label(caption, onBorderOf: anchor) != nil { break }
        }
      }
    }
  }

  private func drawLegend(on board: inout Board, in row: Rect) {
    guard !row.isEmpty, board.options.audience == .everyone else { return }
    let isRoomy = legend.reduce(0) { $0 + $1.meaning.text.columns + 7 } <= row.width
    let theme = board.theme
    // The uncolored members need an explanation the least.
    let hasRoomForAll = legend.reduce(0) { $0 + $1.meaning.shortText.columns + 5 } <= row.width
    let entries = legend.filter { hasRoomForAll || $0.meaning.state != .muted }
    let spans = entries.flatMap { mark, meaning in
      let swatch =
        showsMarks(in: theme)
        ? Span(mark, theme.style(meaning.state)) : swatch(of: meaning.state, theme: theme)
      let text = isRoomy ? " \(meaning.text)   " : " \(meaning.shortText)  "
      return [swatch, Span(text, theme.style(meaning.state))]
    }
    guard spans.columns <= row.width else { return }
    board.write(spans, at: row.middle, .center)
  }
}
