import Engine
import Figures
import TUI

/// Draws the circle of a ring figure, with its arcs, keys and nodes.
struct RingView {
  /// A finger, or a hop of a lookup.
  struct Arrow {
    let link: Direction
    let state: State
  }

  /// The most nodes and clients whose links leave room for a wall.
  private static let maxWalledNodes = 8

  private let figure: RingFigure
  private let area: Rect
  private let circle: RingGeometry
  private let arrows: [Arrow]

  /// The tokens that own arcs, sorted by position.
  private var tokens: [RingFigure.Token] = []

  /// Where each node on the ring is drawn.
  private var namePositions: [RingFigure.Token] = []

  private var isCycle = false

  init(_ figure: RingFigure, in area: Rect, arrows: [Arrow] = []) {
    self.figure = figure
    self.arrows = arrows
    self.area = area
    // A large ring can spare rows for the labels above and below it.
    let margin = area.height >= 24 ? 2 : area.height >= 15 || !figure.hasTable ? 1 : 0
    circle = RingGeometry(
      in: area.inset(top: margin, left: 1, bottom: margin / 2, right: 1),
      minWidth: figure.routing == nil ? 0 : min(40, area.width - 13))
    if case .hashed(let tokens, let labeled) = figure.placement {
      self.tokens = tokens
      namePositions = Self.spread(
        labeled, gap: (circle.stretch > 1.5 ? 8 : 9.5) / Double(circle.circumference))
    } else {
      let nodes = figure.placement.nodes
      namePositions = nodes.enumerated().map { RingFigure.Token($1, at: Double($0) / Double(nodes.count)) }
      isCycle = true
    }
  }

  func draw(on board: inout Board) {
    guard !area.isEmpty else { return }
    let arcCells = drawArcs(on: &board)
    drawKeys(on: &board)
    for token in namePositions { drawNode(at: token, on: &board) }
    drawNamedKey(on: &board)
    drawDeparture(on: &board)
    drawClients(on: &board)
    offer(arcCells, on: &board)
    if isCycle { routeAlongCircle(on: &board) } else { routeAcrossCircle(on: &board) }
    for arrow in arrows { draw(arrow, on: &board) }
    let stuckHandoffs = drawHandoffs(on: &board)
    markPartition(on: &board)
    // These come after any wall, so that they stay on their holder's side of it.
    for handoff in stuckHandoffs {
      guard let holder = board.map.places[handoff.from]?.first else { continue }
      board.label(handoff.caption, at: Spot.around(holder), over: .background, within: area)
    }
    let top = circle.cell(at: 0)
    if !tokens.isEmpty { inscribe("hash 0 →", at: Point(top.x + 3, top.y - 1), on: &board) }
    labelVirtualNodes(on: &board)
    if figure.departure == nil, board.map.wallCells.isEmpty {
      drawInscription(on: &board)
    } else if let title = figure.inscription.first {
      // A handoff or a wall needs the middle, so the ring's name moves to a corner.
      let isTopFree = board.isFree(Rect(x: area.x, y: area.y, width: title.text.columns, height: 2))
      let corners = [
        Spot(area.x, isTopFree ? area.y : area.maxY - 1), Spot(area.maxX - 1, area.maxY - 1, .right),
      ]
      let name = Caption(title.text, state: title.state == .normal ? .muted : title.state)
      board.label(name, at: corners, over: .background, within: area)
    }
  }

  /// Draws a wall only if each side is one arc of a ring whose links go across it. Otherwise, the wall would
  /// make false islands, or cross links that work.
  private func markPartition(on board: inout Board) {
    guard let partition = board.partition else { return }
    let nodes = board.map.places.keys.sorted()
    // With keys all around the ring, a wall would also seem to say which of those are cut off.
    let allowsWalls =
      partition.borderCount(around: namePositions.map(\.node)) <= 2 && !isCycle && figure.keys.isEmpty
      && nodes.count <= Self.maxWalledNodes
    let links =
      allowsWalls ? nodes.flatMap { from in nodes.filter { from < $0 }.map { Direction(from, $0) } } : []
    board.markPartition(in: area, footprints: footprints(on: board), allowsWalls: allowsWalls, sparing: links)
  }

  /// Gives each chip a halo, since its own color hides a tint, and room for a tag that's clear of the ring.
  private func footprints(on board: Board) -> [Footprint] {
    let cards = board.cardFootprints
    return cards.map { card in
      let chip = card.area
      guard chip.height == 1 else { return card }
      let others = cards.filter { $0.node != card.node }.map(\.area)
      let wide = chip.widened(by: 1)
      let halo = [wide.outset(by: 1), wide].first { !$0.overlaps(anyOf: others) } ?? chip
      let spots = [0, 1, -1].flatMap { row in
        (row == 0 ? 1...3 : -chip.width...1).flatMap { gap in
          [Spot(chip.maxX + gap, chip.y + row), Spot(chip.x - 1 - gap, chip.y + row, .right)]
        }
      }
      let clear = spots.filter {
        let tag = $0.area(width: Partition.tagWidth)
        // Next to the table, it would seem to be about a row.
        return area.inset(right: 3).encloses(tag) && board.occupancy.hasRoom(for: tag, over: .background)
          && !tag.outset(by: 1).overlaps(anyOf: others)
      }
      // The links need the inside.
      let outside = clear.filter { circle.isOutside($0.area(width: Partition.tagWidth).middle) }
      return Footprint(card.node, halo, tagSpots: outside + clear)
    }
  }

  // MARK: Arcs and keys

  private struct ArcCell {
    let owner: NodeID
    let cell: Point

    /// How far it is from the nearer end of its arc, in turns.
    let depth: Double
  }

  /// Lets a callout point at an arc, preferably in the middle. The start is at another node's name.
  private func offer(_ arcCells: [ArcCell], on board: inout Board) {
    for part in arcCells.sorted(by: { $0.depth > $1.depth }) where board.isFree(part.cell) {
      board.offer(.part, labeled: ["arc"], of: part.owner, at: Rect(cell: part.cell))
    }
  }

  /// Draws each arc in its owner's color, and thicker where keys are changing hands. Returns their cells if
  /// there's a callout to point at them.
  private func drawArcs(on board: inout Board) -> [ArcCell] {
    var arcCells: [ArcCell] = []
    let hasCallout = board.options.spotlight.callout != nil
    let theme = board.theme
    let width = tokens.isEmpty ? 1 : circle.radius < 28 ? 2 : 3
    // If each node has few tokens, a gap after each one shows where the arcs end without relying on color.
    let gap = tokens.count * 6 < circle.circumference ? 1 / Double(circle.circumference) : 0
    var token = 0
    var key = 0
    let breaks = figure.breaks(between: namePositions)
    // The arcs that a change leaves alone recede.
    let plainWidth = figure.keys.contains { $0.status != .stays } ? max(1, width - 1) : width
    for position in stride(from: 0, to: 1, by: 0.7 / circle.stretch / Double(circle.circumference)) {
      while token < tokens.count, tokens[token].position < position { token += 1 }
      while key < figure.keys.count - 1, figure.keys[key].position < position { key += 1 }
      if token > 0, position - tokens[token - 1].position < gap { continue }
      if breaks.contains(where: { $0.contains(position) }) { continue }
      let isReplicated = figure.isOnReplicaArc(position)
      let status = figure.keys.isEmpty ? .stays : figure.keys[key].status
      let isThick = isReplicated || status != .stays
      let owner = tokens.isEmpty ? nil : tokens[token % tokens.count].node
      let state: State = owner.map { .identity($0.index) } ?? (isReplicated ? .identity(0) : .muted)
      let isBroken = status.state == .bad
      let style = theme.style(isBroken ? .bad : isThick && figure.departure != nil ? .waiting : state)
      for layer in isThick ? -1..<width + 1 : 0..<plainWidth {
        let dot = circle.dot(at: position, offset: 1 - Double(layer))
        let cell = DotCanvas.cell(containing: dot)
        guard area.contains(cell) else { continue }
        board.draw(partOf: owner) { board in
          if theme.glyphs == .braille {
            board.plot(DotCanvas.bit(of: dot), style, at: cell, as: .shape)
          } else if layer == 0 {
            board.put(isThick ? "█" : "▪", style, at: cell)
          }
        }
        guard hasCallout, let owner else { continue }
        let start = token > 0 ? tokens[token - 1].position : tokens[tokens.count - 1].position - 1
        let end = token < tokens.count ? tokens[token].position : tokens[0].position + 1
        arcCells.append(ArcCell(owner: owner, cell: cell, depth: min(position - start, end - position)))
      }
    }
    return arcCells
  }

  /// Draws an even sample of the keys just inside the circle.
  private func drawKeys(on board: inout Board) {
    guard let scale = figure.keysPerMark(in: area) else { return }
    let sample = stride(from: scale / 2, to: figure.keys.count, by: scale).map { figure.keys[$0] }
    for key in sample.filter({ $0.status == .stays }) + sample.filter({ $0.status != .stays }) {
      let cell = circle.cell(at: key.position, offset: -7)
      board.put(key.status.symbol(in: board.theme), board.theme.style(key.status.state), at: cell)
      board.offer(.part, labeled: key.status.itemLabels, of: nil, at: Rect(cell: cell))
    }
  }

  private func drawNamedKey(on board: inout Board) {
    guard let key = figure.namedKey else { return }
    if figure.routing != nil, let mark = RingKeyMark(figure, names: namePositions) {
      return board.draw(lit: true) { mark.draw(on: &$0, along: circle, in: area) }
    }
    guard let mark = write("◆ \(key.name)", .strong, near: circle.cell(at: key.position), on: &board) else {
      return
    }
    board.offer(.part, labeled: [key.name], of: nil, at: mark)
  }

  /// Marks where a node used to be, with an arrow from its old arc to the node that got its keys.
  private func drawDeparture(on board: inout Board) {
    guard let (position, handoff) = figure.departure else { return }
    let text = " ○ \(board.scene.roster.name(handoff.from)) left "
    board.draw(partOf: handoff.from) { write(text, .waiting, near: circle.cell(at: position), on: &$0) }
    guard let successor = board.map.places[handoff.to]?.first?.middle else { return }
    let moved = figure.keys.filter { $0.status != .stays }
    let start = circle.cell(at: moved.isEmpty ? position : moved[moved.count / 2].position, offset: -5)
    let control = Point(start.x + (successor.x - start.x) / 3, successor.y)
    drawArrow(
      .curve(BezierCurve(start: start, end: successor, control: control)), handoff.caption, on: &board)
  }

  @discardableResult
  private func write(_ text: String, _ state: State, near point: Point, on board: inout Board) -> Rect? {
    board.occupancy.freeArea(Size(text.columns, 1), near: point, in: area).map {
      board.write(text, state, at: $0.origin)
    }
  }

  private func drawInscription(on board: inout Board) {
    let width = min(
      28, Int(circle.radius) - (figure.keys.isEmpty || figure.keysPerMark(in: area) == nil ? 5 : 11))
    var rows: [Caption] = []
    for caption in figure.inscription where width >= 9 {
      let lines = TextFlow(caption.wording(fitting: width) ?? caption.shortText, width: width).lines
      guard rows.count + lines.count <= Int(circle.radius) / (isCycle ? 14 : 6) else { continue }
      rows += lines.map { Caption($0.text, state: caption.state) }
    }
    let top = circle.centerCell.y - rows.count / 2
    let centers = rows.indices.map { Point(circle.centerCell.x, top + $0) }
    let hasRoom = zip(rows, centers).allSatisfy { row, center in
      board.occupancy.hasRoom(for: Spot(center, .center).area(width: row.text.columns), over: .background)
    }
    // Half a sentence would be worse than none, so it's everything or only the name.
    for (row, center) in zip(rows, centers).prefix(hasRoom ? rows.count : 1) {
      inscribe(row, at: center, on: &board)
    }
  }

  /// Writes a quiet label centered on `point`, if there's room.
  private func inscribe(_ caption: Caption, at point: Point, on board: inout Board) {
    let caption = Caption(caption.text, state: caption.state == .normal ? .muted : caption.state)
    board.label(caption, at: [Spot(point, .center)], over: .background, within: area)
  }

  // MARK: Nodes

  private func drawNode(at token: RingFigure.Token, on board: inout Board) {
    guard let member = figure.members.first(where: { $0.card.node == token.node }) else { return }
    let view = CardView(member.card, on: board)
    let point = circle.cell(at: token.position)
    if !figure.hasTable, circle.circumference >= max(150, 36 * namePositions.count), area.width >= 44 {
      let size = Size(max(20, view.width(rows: 1, isCompact: true)), 3)
      if let spot = board.occupancy.freeArea(size, near: point, in: area) {
        return view.draw(on: &board, in: spot)
      }
    }
    // A large ring has room to show each copy of the named key where it's stored.
    if figure.namedKey != nil, figure.routing == nil, area.height >= 34, area.width >= 80,
      let spot = board.occupancy.freeArea(Size(26, 4), near: point, in: area)
    {
      var card = member.card
      card.tag = member.role
      card.removeLines(widerThan: spot.width - 4)
      return CardView(card, on: board).draw(on: &board, in: spot)
    }
    // Names that end in a number would run into the next one's key.
    let neighbors = figure.routing == nil ? [] : Array(board.map.places.values.joined())
    let spot = board.occupancy.freeArea(Size(view.chipWidth, 1), near: point, in: area) {
      !$0.widened(by: 1).overlaps(anyOf: neighbors)
    }
    view.drawChip(on: &board, at: spot?.origin ?? point)
  }

  /// Names the owner of each virtual node just outside the circle, if there are few enough to tell apart.
  private func labelVirtualNodes(on board: inout Board) {
    guard tokens.count * 3 <= circle.circumference, case .hashed(_, let labeled) = figure.placement else {
      return
    }
    for token in tokens where !labeled.contains(token) {
      let name = Caption(board.scene.roster.name(token.node), state: .identity(token.node.index))
      let spots = [4.0, 6].map { Spot(circle.cell(at: token.position, offset: $0), .center) }.filter { spot in
        let cells = spot.area(width: name.text.columns)
        // In another node's tint, it would look cut off.
        if cells.overlaps(anyOf: board.map.zones.map(\.area)) { return false }
        // Names that touch would read as one.
        return [cells.x - 1, cells.maxX].allSatisfy { board.content(at: Point($0, cells.y)) != .text }
      }
      board.draw(partOf: token.node) { _ = $0.label(name, at: spots, over: .nothing, within: area) }
    }
  }

  /// Moves names that would collide apart along the circle, keeping their order.
  private static func spread(_ tokens: [RingFigure.Token], gap: Double) -> [RingFigure.Token] {
    let sorted = tokens.sorted { $0.position < $1.position }
    let gap = min(gap, 1 / Double(max(1, sorted.count)))
    var positions = sorted.map(\.position)
    for _ in 0..<2 * sorted.count {
      for index in positions.indices {
        let next = (index + 1) % positions.count
        let shortfall = gap - (positions[next] - positions[index] + (next == 0 ? 1 : 0))
        guard shortfall > 0 else { continue }
        positions[index] -= shortfall / 2
        positions[next] += shortfall / 2
      }
    }
    return zip(sorted, positions).map { RingFigure.Token($0.node, at: $1) }
  }

  /// Puts each client outside the ring, next to the node that it talks to.
  private func drawClients(on board: inout Board) {
    let roster = board.scene.roster
    for member in figure.members where roster.isClient(member.card.node) {
      let client = member.card.node
      let server = board.scene.latestServer(of: client)
      let serverArea = server.flatMap { board.map.places[$0]?.first }
      let view = CardView(member.card, on: board)
      let size = Size(view.chipWidth, 1)
      let levelArea = serverArea.flatMap { freeArea(size, levelWith: $0, on: board) }
      guard let chip = levelArea ?? freeArea(size, near: server, on: board) else { continue }
      view.drawChip(on: &board, at: chip.origin)
      if let tag = member.card.tag {
        board.label(tag, at: Spot.around(chip), over: .background, within: area)
      }
      let style = board.theme.style(Role.muted)
      if let server, let serverArea, levelArea != nil {
        let isRightward = chip.x < serverArea.x
        let start = Point(isRightward ? chip.maxX : chip.x - 1, chip.y)
        let end = Point(isRightward ? serverArea.x - 1 : serverArea.maxX, chip.y)
        board.route(from: client, to: server, along: board.arrow(through: [start, end], style: style))
        board.reserve(end)
      }
      for token in namePositions where token.node != server || levelArea == nil {
        let link = Direction(client, token.node)
        guard let line = path(link, bendingToward: chip.middle, on: board) else { continue }
        route(link, along: line, isDrawn: token.node == server, on: &board)
        if token.node == server { line.drawArrowhead(style: style, on: &board) }
      }
    }
  }

  /// Returns the nearest blank area outside the ring that's level with a node, with room for an arrow.
  private func freeArea(_ size: Size, levelWith node: Rect, on board: borrowing Board) -> Rect? {
    for gap in 3...14 {
      let x = node.middle.x < circle.centerCell.x ? node.x - gap - size.width : node.maxX + gap
      let chip = Rect(size, at: Point(x, node.y))
      if area.encloses(chip), isBlankAndOutside(chip, on: board) { return chip }
    }
    return nil
  }

  /// Returns a free area near a node, if possible outside the ring and with room for an arrow.
  private func freeArea(_ size: Size, near node: NodeID?, on board: Board) -> Rect? {
    let position = namePositions.first { $0.node == node }?.position ?? 0.875
    let point = circle.cell(at: position, offset: 18)
    let nodeArea = node.flatMap { board.map.places[$0]?.first }
    let outside = board.occupancy.freeArea(size, near: point, in: area) { chip in
      let surroundings = Rect(x: chip.x - 4, y: chip.y - 1, width: chip.width + 8, height: 3)
      return isBlankAndOutside(chip, on: board) && nodeArea?.intersection(surroundings).isEmpty != false
    }
    return outside ?? board.occupancy.freeArea(size, near: point, in: area)
  }

  private func isBlankAndOutside(_ rect: Rect, on board: borrowing Board) -> Bool {
    board.occupancy.hasRoom(for: rect, over: .background) && circle.isOutside(rect.middle)
  }

  // MARK: Links

  /// Sends messages around the circle, and marks its direction with arrowheads.
  private func routeAlongCircle(on board: inout Board) {
    for (index, token) in namePositions.enumerated() where namePositions.count > 1 {
      let span = 1 / Double(namePositions.count)
      let cells = circle.cells(from: token.position, to: token.position + span).filter(board.isFree)
      board.route(from: token.node, to: namePositions[(index + 1) % namePositions.count].node, along: cells)
      guard cells.count > 3 else { continue }
      let quadrant = Int((token.position + span / 2) * 4 + 0.5) % 4
      let heading: Heading = [.right, .down, .left, .up][quadrant]
      board.arrowhead(at: cells[cells.count / 2], pointing: heading, style: board.theme.style(Role.muted))
    }
  }

  /// Sends messages through the inside of the circle. Only writes, handoffs and faulty links get a line.
  private func routeAcrossCircle(on board: inout Board) {
    for (index, first) in namePositions.enumerated() {
      for second in namePositions[(index + 1)...] {
        let link = Direction(first.node, second.node)
        guard let curve = path(link, on: board) else { continue }
        route(link, along: curve, isDrawn: false, on: &board)
      }
    }
    for write in figure.writes {
      let link = Direction(write.from, write.to)
      guard let curve = path(link, on: board) else { continue }
      if board.scene.links[link]?.isSevered == true {
        curve.draw(on: &board, style: board.theme.style(Role.bad))
        board.route(from: link.from, to: link.to, along: curve.cells)
      } else {
        drawArrow(curve, write.caption, on: &board)
      }
    }
  }

  /// Draws an arrow for each handoff that has a way through, and returns the others.
  private func drawHandoffs(on board: inout Board) -> [LinkRemark] {
    var stuck: [LinkRemark] = []
    for handoff in figure.handoffs where !board.scene.isDown(handoff.from) {
      let link = Direction(handoff.from, handoff.to)
      if board.scene.links[link]?.isSevered != true, let curve = path(link, on: board) {
        drawArrow(curve, handoff.caption, on: &board)
      } else {
        stuck.append(handoff)
      }
    }
    return stuck
  }

  /// Sends a link's messages along a curve, which is visible while the link is cut or carries any.
  private func route(_ link: Direction, along curve: RingLine, isDrawn: Bool, on board: inout Board) {
    let directions = [link, link.reversed]
    let isCut = directions.contains { board.scene.links[$0]?.isCut == true }
    let scene = board.scene
    let messages = scene.inFlightMessages
    let isBusy =
      !isCycle && figure.routing == nil && messages.count <= 12
      && !scene.isPartitioned(link.from, from: link.to)
      && messages.contains { directions.contains(Direction(of: $0.name)) && !scene.isDown($0.name.from) }
    if isDrawn || isCut || isBusy { curve.draw(on: &board, style: isCut ? board.theme.style(Role.bad) : nil) }
    board.route(from: link.from, to: link.to, along: curve.cells, isDrawn: isDrawn || isCut)
  }

  /// Returns a line between two nodes that bends as far as it takes to miss the others, or nil if none can.
  ///
  /// - Parameter control: The best point to bend toward, if not halfway to the middle of the ring.
  private func path(_ link: Direction, bendingToward control: Point? = nil, on board: borrowing Board)
    -> RingLine?
  {
    let places = board.map.places
    guard let source = places[link.from]?.first, let target = places[link.to]?.first else { return nil }
    let (start, end) = (source.middle, target.middle)
    let center = circle.centerCell
    let best = control ?? Point((start.x + end.x + 2 * center.x) / 4, (start.y + end.y + 2 * center.y) / 4)
    let detours = [4, -4, 8, -8].flatMap { [Point(best.x, best.y + $0), Point(best.x + 2 * $0, best.y)] }
    // To get around a wide card, a curve has to set out sideways.
    let swings = [start.y, end.y, min(start.y, end.y) - 4].flatMap { y in
      [2, 1, 3, 0, 4].map { Point(area.x + area.width * $0 / 4, y) }
    }
    let curves = ([best, center] + detours + swings).lazy.map {
      BezierCurve(start: start, end: end, control: area.cell(nearest: $0))
    }
    let others = places.flatMap { $0.key == link.from || $0.key == link.to ? [] : $0.value }
    let clear = curves.first { !$0.cells.contains { cell in others.contains { $0.contains(cell) } } }
    if let clear { return .curve(clear) }
    return WireRouter(cards: others + [source, target], division: nil, in: area).includingMargins
      .corners(from: source, to: target, crossesWalls: false).map {
        .wire(LinkLine(through: $0), into: target)
      }
  }

  private func draw(_ arrow: Arrow, on board: inout Board) {
    let link = arrow.link
    guard board.scene.links[link]?.isSevered != true, let line = path(link, on: board) else { return }
    let style = board.theme.style(arrow.state)
    board.draw(lit: arrow.state != .muted) { board in
      line.draw(on: &board, style: arrow.state == .muted ? nil : style)
      line.drawArrowhead(style: style, on: &board)
    }
  }

  private func drawArrow(_ curve: RingLine, _ caption: Caption, on board: inout Board) {
    let cells = curve.cells
    curve.draw(on: &board, style: board.theme.style(caption.state))
    curve.drawArrowhead(style: board.theme.style(caption.state), on: &board)
    board.label(caption, at: Spot.around(Rect(cell: cells[cells.count / 2])), over: .background, within: area)
  }
}

extension RingFigure {
  fileprivate var hasTable: Bool { tableTitle != nil || routing != nil }

  func isOnReplicaArc(_ position: Double) -> Bool {
    replicaArc.map { $0.contains(position) || $0.contains(position + 1) } == true
  }

  /// Returns how many keys one mark stands for on a ring in this area, or nil if it's too small for marks.
  func keysPerMark(in area: Rect) -> Int? {
    guard area.height >= 20 else { return nil }
    return [1, 2, 5, 10, 20, 25, 50].first { keys.count <= $0 * 3 * area.height } ?? 100
  }
}
