import Engine
import Figures
import TUI

/// Draws the circle of a ring figure, with its arcs, keys and nodes.
///
///              hash 0 →
///           . ─ n1 ─ .
///         /  • • • •   \            key marks, just inside the circle
///       n3  inscription  n2 ◄── client
///         \  • • • •   /
///           ` ─ ── ─ '
///
/// A position is a fraction of a turn, clockwise from the top, and a token is one of a node's positions. A
/// node appears at one of its tokens, usually as a chip: its name on a colored background. The circle's
/// radius, circumference and offsets are in braille dots. `RingArcs` draws the circle itself, and `RingLinks`
/// draws the lines between the nodes.
///
/// There are three kinds of ring:
///
/// - On a hash ring, each token ends an arc of keys that its node owns. A node's further tokens are its
///   virtual nodes. A handoff is data that one node still has to deliver to another.
/// - A routing ring shows how a lookup finds a key, with `arrows` across the circle. Here, a handoff leads to
///   a successor that isn't the next node on the circle. The arc to that next node is a break, left blank.
/// - A cycle has evenly spaced nodes that only talk to their neighbors.
///
/// The caller may draw a table to the right of `area` (`figure.hasTable`). Without one, the nodes' details go
/// on the ring, in boxes if they fit. A label's `over:` argument says what it may cover besides empty cells.
struct RingView {
  /// An entry of a node's finger table, or a hop of a lookup.
  struct Arrow {
    let link: Direction
    let state: State
  }

  /// With more nodes and clients than this, there's no room to draw a partition as a wall.
  private static let maxWalledNodes = 8

  // Distances from the circle, in dots. Negative ones are inside it.
  private static let keyOffset = -7.0
  private static let handoffOffset = -5.0
  /// The top of a small ring has no row above it, so a name may have to go inside.
  private static let virtualNodeOffsets: [Double] = [4, 6, -8, -10]
  private static let clientOffset = 18.0

  private let figure: RingFigure
  private let area: Rect
  private let circle: RingGeometry
  private let arrows: [Arrow]

  /// The tokens that own arcs, sorted by position.
  private var tokens: [RingFigure.Token] = []

  /// Where each node on the ring is drawn.
  private var namePositions: [RingFigure.Token] = []

  /// Whether the nodes are evenly spaced and only talk to their neighbors, as opposed to placed by hash.
  private var isCycle = false

  init(_ figure: RingFigure, in area: Rect, arrows: [Arrow] = []) {
    self.figure = figure
    self.arrows = arrows
    self.area = area
    // The blank rows above the circle, for labels and boxes. Half as many go below it. A small ring with a
    // table needs none, since its nodes are chips, which are only one row tall.
    let margin: Int =
      switch area.height {
      case 24...: 2
      case 15...: 1
      default: figure.hasTable ? 0 : 1
      }
    // A small routing ring is stretched sideways, to make room for the arrows that cross it.
    let columnsBesideCircle = 13
    let maxStretchedWidth = 40
    let minWidth = figure.isRoutingRing ? min(maxStretchedWidth, area.width - columnsBesideCircle) : 0
    circle = RingGeometry(
      in: area.inset(top: margin, left: 1, bottom: margin / 2, right: 1),
      minWidth: minWidth)
    if case .hashed(let tokens, let labeled) = figure.placement {
      self.tokens = tokens
      // `stretch` is width over height. Stretching moves names apart, so they can start closer together.
      let isWideOval = circle.stretch > 1.5
      let dotsBetweenNames: Double = isWideOval ? 8 : 9.5
      namePositions = Self.spread(labeled, gap: dotsBetweenNames / Double(circle.circumference))
    } else {
      let nodes = figure.placement.nodes
      namePositions = nodes.enumerated().map { index, node in
        RingFigure.Token(node, at: Double(index) / Double(nodes.count))
      }
      isCycle = true
    }
  }

  private var links: RingLinks {
    RingLinks(figure: figure, circle: circle, area: area, namePositions: namePositions, isCycle: isCycle)
  }

  func draw(on board: inout Board) {
    guard !area.isEmpty else { return }
    let breaks = figure.breaks(between: namePositions)
    let arcs = RingArcs(figure: figure, circle: circle, area: area, tokens: tokens, breaks: breaks)
    let arcCells = arcs.draw(on: &board)
    drawKeys(on: &board)
    for token in namePositions { drawNode(at: token, on: &board) }
    drawCandidates(on: &board)
    drawNamedKey(on: &board)
    drawDeparture(on: &board)
    drawClients(on: &board)
    RingArcs.offer(arcCells, on: &board)
    links.routeBetweenNodes(on: &board)
    for arrow in arrows { links.draw(arrow, on: &board) }
    let stuckHandoffs = links.drawHandoffs(on: &board)
    markPartition(on: &board)
    // A stuck handoff got no arrow, because its link is severed or has no path, so its caption goes by its
    // sender. That comes after drawing any wall, so that the two stay on the same side.
    for handoff in stuckHandoffs {
      guard let holder = board.map.places[handoff.from]?.first else { continue }
      board.label(handoff.caption, at: Spot.around(holder), over: .background, within: area)
    }
    let top = circle.cell(at: 0)
    if !tokens.isEmpty { inscribe("hash 0 →", at: Point(top.x + 3, top.y - 1), on: &board) }
    labelVirtualNodes(on: &board)
    if figure.departure == nil, board.map.wallCells.isEmpty {
      drawInscription(on: &board)
    } else {
      // A handoff's arrow or a wall runs through the middle.
      drawNameInCorner(on: &board)
    }
  }

  // MARK: Partitions

  /// Shows a network partition, as a wall across the ring if a single wall can separate the sides.
  private func markPartition(on board: inout Board) {
    guard let partition = board.partition else { return }
    let nodes = board.map.places.keys.sorted()
    let isSplitInTwoArcs = partition.borderCount(around: namePositions.map(\.node)) <= 2
    // On a ring with keys, a wall would seem to divide the keys as well as the nodes.
    let allowsWalls =
      isSplitInTwoArcs && !isCycle && figure.keys.isEmpty && nodes.count <= Self.maxWalledNodes
    // Any two nodes may exchange messages, and a wall across a working link would make it look broken.
    let linksToAvoid: [Direction] =
      allowsWalls ? nodes.flatMap { from in nodes.filter { from < $0 }.map { Direction(from, $0) } } : []
    board.markPartition(
      in: area, footprints: footprints(on: board), allowsWalls: allowsWalls, sparing: linksToAvoid)
  }

  /// Returns the area to tint for each node that a partition cuts off, and where a tag can say so.
  private func footprints(on board: Board) -> [Footprint] {
    let cards = board.cardFootprints
    return cards.map { card in
      let chip = card.area
      guard chip.height == 1 else { return card }
      let others = cards.filter { $0.node != card.node }.map(\.area)
      // A chip's own background hides the tint, so include the cells around it.
      let wide = chip.widened(by: 1)
      let halo = [wide.outset(by: 1), wide].first { !$0.overlaps(anyOf: others) } ?? chip
      return Footprint(card.node, halo, tagSpots: tagSpots(around: chip, avoiding: others, on: board))
    }
  }

  /// Returns the free spots beside, below and above a chip. Those outside the circle come first, since the
  /// links run through the inside.
  ///
  ///       cut off            row -1: anywhere that shares columns with the chip, or nearly does
  ///          n1   cut off    row 0: 1 to 3 columns away, on either side
  ///           cut off        row 1: like row -1
  private func tagSpots(around chip: Rect, avoiding others: [Rect], on board: Board) -> [Spot] {
    let spots = [0, 1, -1].flatMap { (row: Int) -> [Spot] in
      // Above or below the chip, the gap can be negative, so that the tag shares columns with it.
      let gaps: ClosedRange<Int> = row == 0 ? 1...3 : -chip.width...1
      return gaps.flatMap { gap in
        [Spot(chip.maxX + gap, chip.y + row), Spot(chip.x - 1 - gap, chip.y + row, .right)]
      }
    }
    // Keep away from the table on the right, where a tag would seem to describe a row.
    let bounds = area.inset(right: 3)
    let clear = spots.filter { spot in
      let tag = spot.area(width: Partition.tagWidth)
      return bounds.encloses(tag) && board.occupancy.hasRoom(for: tag, over: .background)
        && !tag.outset(by: 1).overlaps(anyOf: others)
    }
    let outside = clear.filter { circle.isOutside($0.area(width: Partition.tagWidth).middle) }
    // The outside spots appear twice, which is harmless, since only one spot is used.
    return outside + clear
  }

  // MARK: Keys

  /// Draws an even sample of the keys just inside the circle.
  private func drawKeys(on board: inout Board) {
    guard let scale = figure.keysPerMark(in: area) else { return }
    let sample = stride(from: scale / 2, to: figure.keys.count, by: scale).map { figure.keys[$0] }
    // Unaffected keys go first, so that the others are drawn over them.
    for key in sample.filter({ $0.status == .stays }) + sample.filter({ $0.status != .stays }) {
      let cell = circle.cell(at: key.position, offset: Self.keyOffset)
      board.put(key.status.symbol(in: board.theme), board.theme.style(key.status.state), at: cell)
      board.offer(.part, labeled: key.status.itemLabels, of: nil, at: Rect(cell: cell))
    }
  }

  /// Marks the position of the one key that the figure follows by name.
  private func drawNamedKey(on board: inout Board) {
    guard let key = figure.namedKey else { return }
    if figure.isRoutingRing, let mark = RingKeyMark(figure, names: namePositions) {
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
    let middleOfMoved = moved.isEmpty ? position : moved[moved.count / 2].position
    let start = circle.cell(at: middleOfMoved, offset: Self.handoffOffset)
    let control = Point(start.x + (successor.x - start.x) / 3, successor.y)
    links.drawArrow(
      .curve(BezierCurve(start: start, end: successor, control: control)), handoff.caption, on: &board)
  }

  @discardableResult
  private func write(_ text: String, _ state: State, near point: Point, on board: inout Board) -> Rect? {
    board.occupancy.freeArea(Size(text.columns, 1), near: point, in: area).map {
      board.write(text, state, at: $0.origin)
    }
  }

  // MARK: The inscription

  private func drawNameInCorner(on board: inout Board) {
    guard let title = figure.inscription.first else { return }
    let isTopFree = board.isFree(Rect(x: area.x, y: area.y, width: title.text.columns, height: 2))
    let corners = [
      Spot(area.x, isTopFree ? area.y : area.maxY - 1), Spot(area.maxX - 1, area.maxY - 1, .right),
    ]
    let name = Caption(title.text, state: title.state == .normal ? .muted : title.state)
    board.label(name, at: corners, over: .background, within: area)
  }

  /// Writes the ring's name in its middle, followed by whichever other phrases fit.
  private func drawInscription(on board: inout Board) {
    // A column is two dots wide, so the radius in dots is also the diameter in columns.
    let diameter = Int(circle.radius)
    let hasKeyMarks = !figure.keys.isEmpty && figure.keysPerMark(in: area) != nil
    // The columns to keep clear, counting both sides.
    let circleMargins = 5
    let keyMarkMargins = hasKeyMarks ? 6 : 0
    let minWidth = 9
    let maxWidth = 28
    let width = min(maxWidth, diameter - circleMargins - keyMarkMargins)
    guard width >= minWidth else { return }
    // A row is as tall as two columns are wide. The text may take a third of the rows, or a seventh if the
    // ring is a cycle.
    let height = diameter / 2
    let maxRows = height / (isCycle ? 7 : 3)
    var rows: [Caption] = []
    for caption in figure.inscription {
      let lines = TextFlow(caption.wording(fitting: width) ?? caption.shortText, width: width).lines
      guard rows.count + lines.count <= maxRows else { continue }
      rows += lines.map { Caption($0.text, state: caption.state) }
    }
    let top = circle.centerCell.y - rows.count / 2
    let centers = rows.indices.map { Point(circle.centerCell.x, top + $0) }
    let hasRoom = zip(rows, centers).allSatisfy { row, center in
      board.occupancy.hasRoom(for: Spot(center, .center).area(width: row.text.columns), over: .background)
    }
    // If any row is blocked, write only the first, rather than part of a sentence.
    for (row, center) in zip(rows, centers).prefix(hasRoom ? rows.count : 1) {
      inscribe(row, at: center, on: &board)
    }
  }

  /// Writes a label centered on `point`, if there's room. It's muted unless it has a color of its own.
  private func inscribe(_ caption: Caption, at point: Point, on board: inout Board) {
    let caption = Caption(caption.text, state: caption.state == .normal ? .muted : caption.state)
    board.label(caption, at: [Spot(point, .center)], over: .background, within: area)
  }

  // MARK: Nodes

  /// Draws a node as a box if the ring is large enough, and otherwise as a chip.
  private func drawNode(at token: RingFigure.Token, on board: inout Board) {
    guard let member = figure.members.first(where: { $0.card.node == token.node }) else { return }
    let view = CardView(member.card, on: board)
    let point = circle.cell(at: token.position)
    let minCircumference = 150
    let dotsPerBox = 36
    let hasRoomForBoxes =
      circle.circumference >= max(minCircumference, dotsPerBox * namePositions.count) && area.width >= 44
    if !figure.hasTable, hasRoomForBoxes {
      let size = Size(max(20, view.width(rows: 1, isCompact: true)), 3)
      if let spot = board.occupancy.freeArea(size, near: point, in: area) {
        return view.draw(on: &board, in: spot)
      }
    }
    // A large ring has room to show each copy of the named key where it's stored.
    let replicaBoxSize = Size(26, 4)
    let isLarge = area.height >= 34 && area.width >= 80
    if figure.namedKey != nil, !figure.isRoutingRing, isLarge,
      let spot = board.occupancy.freeArea(replicaBoxSize, near: point, in: area)
    {
      var card = member.card
      card.tag = member.role
      card.removeLines(widerThan: spot.width - 4)
      return CardView(card, on: board).draw(on: &board, in: spot)
    }
    // On a routing ring, keep the chips apart, or the numbers in adjacent chips would run together.
    let neighbors = figure.isRoutingRing ? Array(board.map.places.values.joined()) : []
    let spot = board.occupancy.freeArea(Size(view.chipWidth, 1), near: point, in: area) {
      !$0.widened(by: 1).overlaps(anyOf: neighbors)
    }
    view.drawChip(on: &board, at: spot?.origin ?? point)
  }

  /// Marks each position that the learner could add, as in `E?`. Names are pushed apart to fit, so a mark has
  /// to move with them, or it could end up in the wrong arc.
  private func drawCandidates(on board: inout Board) {
    guard !figure.candidates.isEmpty, case .hashed(_, let labeled) = figure.placement else { return }
    let names = labeled.sorted { $0.position < $1.position }
    let gap = 7 / Double(circle.circumference)
    for index in names.indices {
      let next = (index + 1) % names.count
      let wraparound: Double = next == 0 ? 1 : 0
      let start = names[index].position
      let marks = figure.candidates
        .map { RingFigure.Token($0.node, at: $0.position + ($0.position < start ? 1 : 0)) }
        .filter { $0.position < names[next].position + wraparound }.sorted { $0.position < $1.position }
      var previous = namePositions[index].position
      for (rank, mark) in marks.enumerated() {
        let limit: Double = namePositions[next].position + wraparound - gap * Double(marks.count - rank)
        previous = min(limit, max(mark.position, previous + gap))
        let text = "\(board.scene.roster.name(mark.node))?"
        write(text, .strong, near: circle.cell(at: previous), on: &board)
      }
    }
  }

  /// Names the owner of each virtual node beside the circle, if there are few enough to tell apart.
  private func labelVirtualNodes(on board: inout Board) {
    let minDotsPerToken = 3
    guard tokens.count * minDotsPerToken <= circle.circumference,
      case .hashed(_, let labeled) = figure.placement
    else {
      return
    }
    for token in tokens where !labeled.contains(token) {
      let name = Caption(board.scene.roster.name(token.node), state: .identity(token.node.index))
      let candidates = Self.virtualNodeOffsets.map {
        Spot(circle.cell(at: token.position, offset: $0), .center)
      }
      let spots = candidates.filter { spot in
        let cells = spot.area(width: name.text.columns)
        // Inside a partition's tinted zone, the name would suggest that this node is cut off too.
        if cells.overlaps(anyOf: board.map.zones.map(\.area)) { return false }
        // Names that touch would read as one.
        return [cells.x - 1, cells.maxX].allSatisfy { board.content(at: Point($0, cells.y)) != .text }
      }
      board.draw(partOf: token.node) { _ = $0.label(name, at: spots, over: .nothing, within: area) }
    }
  }

  /// Pushes neighboring names apart until they're about `gap` turns from each other, keeping their order.
  private static func spread(_ tokens: [RingFigure.Token], gap: Double) -> [RingFigure.Token] {
    let sorted = tokens.sorted { $0.position < $1.position }
    let gap = min(gap, 1 / Double(max(1, sorted.count)))
    var positions = sorted.map(\.position)
    // Separating one pair can crowd the next, so it takes several passes.
    for _ in 0..<2 * sorted.count {
      for index in positions.indices {
        let next = (index + 1) % positions.count
        let wraparound: Double = next == 0 ? 1 : 0
        let distance: Double = positions[next] - positions[index] + wraparound
        let shortfall = gap - distance
        guard shortfall > 0 else { continue }
        positions[index] -= shortfall / 2
        positions[next] += shortfall / 2
      }
    }
    return zip(sorted, positions).map { token, position in RingFigure.Token(token.node, at: position) }
  }

  // MARK: Clients

  /// Puts each client outside the ring, next to its nearest node. It stays there when it tries another.
  private func drawClients(on board: inout Board) {
    let roster = board.scene.roster
    for member in figure.members where roster.isClient(member.card.node) {
      let client = member.card.node
      let server = board.scene.latestServer(of: client)
      let home = roster.nearestNode(to: client)
      let homeArea = home.flatMap { board.map.places[$0]?.first }
      let view = CardView(member.card, on: board)
      let size = Size(view.chipWidth, 1)
      let levelArea = homeArea.flatMap { freeArea(size, levelWith: $0, on: board) }
      guard let chip = levelArea ?? freeArea(size, near: home, on: board) else { continue }
      view.drawChip(on: &board, at: chip.origin)
      if let tag = member.card.tag {
        board.label(tag, at: Spot.around(chip), over: .background, within: area)
      }
      let style = board.theme.style(Role.muted)
      // A client in the same row as its server gets a straight arrow. All its other links are curves.
      let isLevelWithServer = levelArea != nil && server == home
      if let server, let homeArea, isLevelWithServer {
        let isRightward = chip.x < homeArea.x
        let start = Point(isRightward ? chip.maxX : chip.x - 1, chip.y)
        let end = Point(isRightward ? homeArea.x - 1 : homeArea.maxX, chip.y)
        board.route(from: client, to: server, along: board.arrow(through: [start, end], style: style))
        board.reserve(end)
      }
      for token in namePositions {
        let hasStraightArrow = token.node == server && isLevelWithServer
        if hasStraightArrow { continue }
        let link = Direction(client, token.node)
        guard let line = links.path(link, bendingToward: chip.middle, on: board) else { continue }
        links.route(link, along: line, isDrawn: token.node == server, on: &board)
        if token.node == server { line.drawArrowhead(style: style, on: &board) }
      }
    }
  }

  /// Returns the nearest blank area outside the ring that's level with a node, with room for an arrow.
  private func freeArea(_ size: Size, levelWith node: Rect, on board: borrowing Board) -> Rect? {
    let isOnLeft = node.middle.x < circle.centerCell.x
    for arrowLength in 3...14 {
      let x = isOnLeft ? node.x - arrowLength - size.width : node.maxX + arrowLength
      let chip = Rect(size, at: Point(x, node.y))
      if area.encloses(chip), isBlankAndOutside(chip, on: board) { return chip }
    }
    return nil
  }

  /// Returns a free area near a node, if possible outside the ring and with room for an arrow.
  private func freeArea(_ size: Size, near node: NodeID?, on board: Board) -> Rect? {
    let upperLeft = 0.875
    let position = namePositions.first { $0.node == node }?.position ?? upperLeft
    let point = circle.cell(at: position, offset: Self.clientOffset)
    let nodeArea = node.flatMap { board.map.places[$0]?.first }
    let outside = board.occupancy.freeArea(size, near: point, in: area) { chip in
      guard isBlankAndOutside(chip, on: board) else { return false }
      guard let nodeArea else { return true }
      let roomForArrow = Rect(x: chip.x - 4, y: chip.y - 1, width: chip.width + 8, height: 3)
      return nodeArea.intersection(roomForArrow).isEmpty
    }
    return outside ?? board.occupancy.freeArea(size, near: point, in: area)
  }

  private func isBlankAndOutside(_ rect: Rect, on board: borrowing Board) -> Bool {
    board.occupancy.hasRoom(for: rect, over: .background) && circle.isOutside(rect.middle)
  }
}

extension RingFigure {
  fileprivate var isRoutingRing: Bool { routing != nil }
  fileprivate var hasTable: Bool { tableTitle != nil || isRoutingRing }

  func isOnReplicaArc(_ position: Double) -> Bool {
    guard let replicaArc else { return false }
    // An arc that crosses the top of the ring extends past 1.
    return replicaArc.contains(position) || replicaArc.contains(position + 1)
  }

  /// Returns how many keys one mark stands for on a ring in this area, or nil if it's too small for marks.
  func keysPerMark(in area: Rect) -> Int? {
    guard area.height >= 20 else { return nil }
    let maxMarks = 3 * area.height
    return [1, 2, 5, 10, 20, 25, 50].first { scale in keys.count <= scale * maxMarks } ?? 100
  }
}
