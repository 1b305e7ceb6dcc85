import Engine
import Figures
import Lessons
import TUI

/// Lights up what a lesson's callout is about, and writes the callout with a pointer to it.
struct CalloutView {
  /// What a callout ended up pointing at.
  enum Aim: Sendable {
    case target
    /// The target's node, because the target isn't drawn.
    case node
    case nothing
  }

  private typealias Anchor = CalloutTargets.Anchor

  private let callout: Pause.Callout
  private let spotlight: Spotlight

  /// The most places that are tried for one target. An arc or a link has one in every cell.
  private static let maxAnchors = 12

  init(_ callout: Pause.Callout, in spotlight: Spotlight) {
    self.callout = callout
    self.spotlight = spotlight
  }

  func draw(on board: inout Board) {
    let nodeAnchors = spotlight.calloutNode.flatMap { board.map.calloutTargets.nodes[$0] } ?? []
    let detail = lightDetail(on: &board)
    let aim: Aim =
      !detail.isEmpty ? .target : nodeAnchors.isEmpty ? .nothing : spotlight.isOnDetail ? .node : .target
    board.map.calloutAim = aim
    let step = detail.count / (Self.maxAnchors + 1) + 1
    let anchors =
      detail.isEmpty
      ? nodeAnchors : stride(from: 0, to: detail.count, by: step).map { Anchor(area: detail[$0]) }
    board.draw(lit: true) { board in
      if let bubble = Bubble(saying: callout.text, at: anchors, on: board) { return bubble.draw(on: &board) }
      let style = board.theme.fill(.waiting)
      for anchor in anchors where detail.isEmpty {
        if board.label(Caption(callout.text), onBorderOf: anchor.area, style: style) != nil { return }
      }
      drawWithoutPointer(near: anchors.first?.area.middle ?? board.bounds.middle, on: &board)
    }
  }

  /// Lights up the item, the message or the link, and returns where it is. That's nowhere if it isn't drawn.
  private func lightDetail(on board: inout Board) -> [Rect] {
    let targets = board.map.calloutTargets
    var areas: [Rect] = []
    switch callout.target {
    case .node: break
    case .item(let label, let node):
      // A node that this run doesn't have mustn't turn into every node.
      guard node == nil || spotlight.calloutNode != nil else { break }
      areas = targets.areas(ofItem: label, on: spotlight.calloutNode)
    case .message:
      areas = targets.areas(ofLastMessageWhere: spotlight.isAbout)
      if let route = spotlight.message.flatMap({ board.map.route(of: $0) }) { board.light(route) }
    case .link:
      let cells = lightLink(on: &board)
      // A sequence diagram has no links, only the arrows of their messages.
      guard cells.isEmpty else { return cells.map { Rect(cell: $0) } }
      areas = targets.areas(ofLastMessageWhere: spotlight.isAbout)
    }
    for area in areas { board.emphasize(area) }
    return areas
  }

  /// Lights up the callout's link, and returns the cells that no other link has, starting in the middle.
  private func lightLink(on board: inout Board) -> [Point] {
    guard let link = spotlight.link, let route = board.map.route(link),
      route.count > 2 || board.map.isDrawn(link)
    else { return [] }
    board.light(route)
    let own = route.filter { cell in
      board.map.links(sharing: cell, with: link).isEmpty
        && ![.empty, .text, .border].contains(board.content(at: cell))
    }
    return own.indices.sorted { (abs(2 * $0 - own.count), $0) < (abs(2 * $1 - own.count), $1) }.map {
      own[$0]
    }
  }

  /// Writes the callout after its target's name, in the nearest free space or else over the emptiest row.
  private func drawWithoutPointer(near point: Point, on board: inout Board) {
    let text = " \(targetName): \(callout.text) "
    let bounds = board.bounds
    guard text.columns <= bounds.width else { return }
    let free = board.occupancy.freeArea(Size(text.columns, 1), near: point, in: bounds) {
      board.occupancy.hasRoom(for: $0, over: .background) && !board.occupancy.isBetweenRowsOfText($0)
    }
    func weight(of area: Rect) -> Int {
      (area.x..<area.maxX).map { board.occupancy[Point($0, area.y)] }
        .reduce(0) { $0 + ($1.isLit ? 20 : $1.content == .text ? 3 : $1.content == .empty ? 0 : 1) }
    }
    let edges = (0..<bounds.height).reversed().flatMap { y in
      [0, bounds.width - text.columns].map { Rect(x: $0, y: y, width: text.columns, height: 1) }
    }
    guard let area = free ?? edges.min(by: { weight(of: $0) < weight(of: $1) }) else { return }
    board.overwrite(text, board.theme.fill(.waiting), at: area.origin)
  }

  private var targetName: String {
    switch callout.target {
    case .node(let node): return node
    case .link(let from, let to), .message(let from, let to, _, _): return "\(from)→\(to)"
    case .item(let label, let node):
      return (node.map { "\($0) " } ?? "") + (Int(label) == nil ? label : "#\(label)")
    }
  }
}

/// A callout with its pointer, and the line from there to what it points at.
private struct Bubble {
  private let text: String
  private let origin: Point
  private let stem: [Point]

  /// How much the bubble is in the way, and how hard it is to follow to its target.
  private let cost: Int

  /// Above this cost, naming the target is clearer than pointing at it.
  private static let maxCost = 70

  private static let maxStemInTable = 3

  private init(_ text: String, origin: Point, stem: [Point], cost: Int) {
    self.text = text
    self.origin = origin
    self.stem = stem
    self.cost = cost
  }

  /// Finds the best way to point at one of the anchors, of which the earlier ones are better.
  init?(saying words: String, at anchors: [CalloutTargets.Anchor], on board: borrowing Board) {
    var best: Bubble?
    for (rank, anchor) in anchors.enumerated() {
      let others = Self.places(on: board, apartFrom: anchor.area)
      for (start, heading, offset) in Self.exits(of: anchor) {
        let cost = 5 * min(rank, 4) + offset
        best =
          Self.best(
            saying: words, from: start, heading, avoiding: others, costs: cost, below: best?.cost, on: board)
          ?? best
      }
    }
    guard let best else { return nil }
    self = best
  }

  /// Returns the cards that a target isn't on. A line through one of them would seem to point at that card.
  private static func places(on board: borrowing Board, apartFrom target: Rect) -> [Rect] {
    board.map.places.sorted { $0.key < $1.key }.flatMap(\.value).filter { $0.intersection(target).isEmpty }
  }

  /// Returns the cells around an anchor, each with the way out and with how far off center it is.
  private static func exits(of anchor: CalloutTargets.Anchor) -> [(Point, Heading, offset: Int)] {
    let area = anchor.area
    var exits: [(Point, Heading, offset: Int)] = []
    for x in area.x..<area.maxX where !anchor.isSidewaysOnly {
      let offset = min(4, abs(x - area.middle.x))
      exits += [(Point(x, area.y - 1), .up, offset), (Point(x, area.maxY), .down, offset)]
    }
    for y in area.y..<area.maxY {
      let offset = abs(y - area.middle.y)
      exits += [(Point(area.maxX, y), .right, offset), (Point(area.x - 1, y), .left, offset)]
    }
    return exits
  }

  /// Follows a straight line away from the target, and returns the cheapest bubble on it that beats `limit`.
  private static func best(
    saying words: String, from start: Point, _ heading: Heading, avoiding cards: [Rect],
    costs startCost: Int, below limit: Int?, on board: borrowing Board
  ) -> Bubble? {
    let isVertical = heading == .up || heading == .down
    let step = heading == .up || heading == .left ? -1 : 1
    var best: Bubble?
    var stem: [Point] = []
    var cell = start
    var cost = startCost
    while board.bounds.contains(cell), cost < best?.cost ?? limit ?? maxCost {
      if cards.contains(where: { $0.contains(cell) }) { break }
      // A pointer that touches text at the side would read as a part of it.
      for (text, x) in forms(of: words, pointerX: cell.x, heading) where isVertical || !stem.isEmpty {
        let area = Rect(x: x, y: cell.y, width: text.columns, height: 1)
        // Away from its target, a bubble inside a table would seem to be about the rows around it.
        if stem.count > maxStemInTable, board.occupancy.isBetweenRowsOfText(area) { continue }
        guard let total = self.cost(ofCovering: area, on: board).map({ $0 + cost }),
          total < best?.cost ?? limit ?? maxCost
        else { continue }
        best = Bubble(text, origin: area.origin, stem: stem, cost: total)
      }
      cost += (isVertical ? 2 : 1) + self.cost(ofCrossing: cell, on: board)
      // A line may leave the box that it starts in, but one that enters a box would seem to end there.
      if board.content(at: cell) == .border, !stem.isEmpty { cost += 30 }
      stem.append(cell)
      cell = isVertical ? Point(cell.x, cell.y + step) : Point(cell.x + step, cell.y)
    }
    return best
  }

  /// Returns the ways to write a bubble in some direction from its target, with their first columns.
  private static func forms(of words: String, pointerX x: Int, _ heading: Heading) -> [(String, x: Int)] {
    let width = words.columns + 4
    let pointer = heading == .up ? "▼" : "▲"
    return switch heading {
    case .right: [(" ◄ \(words) ", x)]
    case .left: [(" \(words) ► ", x + 1 - width)]
    case .up, .down: [(" \(pointer) \(words) ", x - 1), (" \(words) \(pointer) ", x + 2 - width)]
    }
  }

  /// Returns the cost of hiding what's in an area, or nil if that's more than lines and background.
  private static func cost(ofCovering area: Rect, on board: borrowing Board) -> Int? {
    if board.occupancy.hasRoom(for: area, over: .background) { return 0 }
    guard board.occupancy.hasRoom(for: area, over: .lines) else { return nil }
    var cost = 4
    for x in area.x..<area.maxX {
      let occupant = board.occupancy[Point(x, area.y)]
      if occupant.content == .line { cost += occupant.isLit ? 12 : 1 }
    }
    return cost
  }

  private static func cost(ofCrossing cell: Point, on board: borrowing Board) -> Int {
    let occupant = board.occupancy[cell]
    if occupant.content == .empty || occupant.content == .background { return occupant.isReserved ? 2 : 0 }
    return isHidden(at: cell, on: board) ? (occupant.isLit ? 30 : 16) : occupant.isLit ? 8 : 3
  }

  /// Returns whether the stem has to pass behind a cell, to leave it readable.
  private static func isHidden(at cell: Point, on board: borrowing Board) -> Bool {
    let isPlain = [.empty, .background, .line, .border].contains(board.content(at: cell))
    return !isPlain && !" ▄▀".unicodeScalars.contains(board.canvas[cell].scalar)
  }

  func draw(on board: inout Board) {
    board.write([Span(text, board.theme.fill(.waiting))], at: origin)
    for cell in stem where !Self.isHidden(at: cell, on: board) {
      board.overwrite(cell.y == origin.y ? "─" : "│", board.theme.style(Role.waiting), at: cell, as: .line)
    }
  }
}
