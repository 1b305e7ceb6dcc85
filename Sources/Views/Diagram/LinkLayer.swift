import Engine
import TUI
import Wording

/// Draws the links between cards, and the wall of a partition.
package struct LinkLayer {
  let pane: DiagramPane
  package let lines: Lines
  private var scene: Scene { pane.scene }

  /// A visible link and its state.
  struct Link: Equatable {
    enum State { case idle, active, chosen }
    let pair: Direction
    let state: State
  }

  func draw(on canvas: inout Canvas) {
    let links = links
    canvas.put(pane.cache.cells(of: links, pane.theme) { cells(of: links) })
    drawWall(on: &canvas)
  }

  private var links: [Link] {
    let activePairs = busy
    return pairs(activePairs).all.map { pair in
      if isChosen(pair) { return Link(pair: pair, state: .chosen) }
      return Link(pair: pair, state: activePairs.contains(pair) ? .active : .idle)
    }
  }

  private func cells(of links: [Link]) -> [PlacedCell] {
    let bounds = lines.room
    let idleStyle = pane.theme.style(.wire)
    var canvas = Canvas(Size(bounds.maxX, bounds.maxY))
    for (state, style) in [
      (Link.State.idle, idleStyle), (.active, pane.theme.style(.activeWire)),
      (.chosen, pane.theme.style(.accent)),
    ] {
      var dots = DotCanvas(bounds, glyphs: pane.theme.glyphs)
      for link in links where link.state == state {
        if let path = lines.path(link.pair) { lay(link.pair, path, every: state == .idle ? 2 : 1, on: &dots) }
      }
      dots.draw(on: &canvas, style: style, over: state != .idle)
    }
    return (bounds.y..<bounds.maxY).flatMap { y in
      (bounds.x..<bounds.maxX).compactMap { x in
        let cell = canvas[Point(x, y)]
        guard cell != .blank else { return nil }
        return PlacedCell(cell, at: Point(x, y), isUnder: cell.style == idleStyle)
      }
    }
  }

  private func lay(_ pair: Direction, _ path: Path, every: Int, on dots: inout DotCanvas) {
    if dots.level == .braille {
      for dot in lines.dots(pair, every: every) { dots.dot(dot) }
    } else {
      for (a, b) in zip(path.spots, path.spots.dropFirst()) {
        dots.line(from: DotCanvas.centre(of: a.cell), to: DotCanvas.centre(of: b.cell))
      }
    }
  }

  private func drawWall(on canvas: inout Canvas) {
    let style = pane.theme.style(.bad)
    let symbol = pane.theme.glyph(.wall)
    for cell in lines.wallCells { canvas[cell] = Cell(symbol, style) }
    if let position = lines.cutInside {
      canvas.write(Lines.wallLabel, at: position, style: style.adding(.bold))
    }
    for label in lines.words { canvas.write(label.text, at: label.position, style: style) }
  }

  /// A set of unordered pairs of endpoints.
  private struct Pairs {
    private let endpoints: Int
    private var bits: [Bool]

    init(_ endpointCount: Int) {
      self.endpoints = endpointCount
      bits = Array(repeating: false, count: endpointCount * endpointCount)
    }

    private func place(_ one: NodeID, _ other: NodeID) -> Int {
      min(one, other).index * endpoints + max(one, other).index
    }

    mutating func insert(_ one: NodeID, _ other: NodeID) { bits[place(one, other)] = true }
    func contains(_ pair: Direction) -> Bool { bits[place(pair.from, pair.to)] }

    /// All pairs in sorted order, each directed from the lower ID to the higher.
    var all: [Direction] {
      bits.indices.filter { bits[$0] }.map {
        Direction(NodeID($0 / endpoints), NodeID($0 % endpoints))
      }
    }
  }

  /// The links with a message in flight or a recent loss.
  private var busy: Pairs {
    var pairs = Pairs(scene.roster.count)
    guard pane.viewpoint == nil else { return pairs }
    let messages = scene.flights
    for index in messages.indices { pairs.insert(messages[index].name.from, messages[index].name.to) }
    // In a crowd, the links of lost messages would obscure those of live ones.
    if !lines.arrangement.isCrowd {
      for loss in scene.losses { pairs.insert(loss.message.from, loss.message.to) }
    }
    return pairs
  }

  /// Returns the direction that goes from the lower ID to the higher.
  private static func pair(_ direction: Direction) -> Direction {
    direction.from < direction.to ? direction : direction.reversed
  }

  private func isChosen(_ pair: Direction) -> Bool {
    switch pane.selection {
    case .link(let direction): Self.pair(direction) == pair
    case .message(let name): Self.pair(Direction(name.from, name.to)) == pair
    default: false
    }
  }

  /// The links to draw: those implied by the shape, plus any that are busy, faulty or selected.
  var pairs: [Direction] { pairs(busy).all }

  private func pairs(_ activePairs: Pairs) -> Pairs {
    var pairs = activePairs
    // A crowd has no space for idle links.
    let isCrowd = lines.arrangement.isCrowd
    for pair in isCrowd ? [] : Self.usual(Members(shape: scene.shape, scene.roster, scene.nodes)) {
      pairs.insert(pair.from, pair.to)
    }
    // Don't draw every link just because one command changed them all.
    if pane.viewpoint == nil, scene.links.count <= 2 * scene.roster.nodes.count {
      for (direction, link) in scene.links where link.isTouched { pairs.insert(direction.from, direction.to) }
    }
    switch pane.selection {
    case .link(let direction): pairs.insert(direction.from, direction.to)
    case .node(let id) where !scene.roster.isClient(id) && scene.shape == .ring && !isCrowd:
      for index in scene.roster.nodes.indices where index != id.index { pairs.insert(id, NodeID(index)) }
    default: break
    }
    return pairs
  }

  /// Returns the links that a shape implies. A ring is a full mesh up to five nodes, and links only neighbors
  /// beyond that. Each tier links to the next.
  private static func usual(_ topology: Members) -> [Direction] {
    // With spare nodes removed, the shape no longer says which nodes are connected.
    guard topology.endpoints.isEmpty else { return [] }
    let count = topology.nodes
    var pairs: [(Int, Int)] = []
    switch topology.shape {
    case .row: pairs = (1..<max(1, count)).map { ($0 - 1, $0) }
    case .tree: pairs = branches(count)
    case .tiers where topology.tiers.isEmpty: pairs = (1..<max(1, count)).map { (0, $0) }
    case .tiers:
      for (tier, next) in zip(topology.tiers, topology.tiers.dropFirst()) {
        for a in tier {
          for b in next { pairs.append((a, b)) }
        }
      }
    case .ring, .regions:
      if count <= 5 {
        for a in 0..<count {
          for b in a + 1..<max(a + 1, count) { pairs.append((a, b)) }
        }
      } else {
        pairs = (0..<count).map { ($0, ($0 + 1) % count) }
      }
    }
    pairs += topology.near.enumerated().map { ($0.element, count + $0.offset) }
    return pairs.map { pair(Direction(NodeID($0.0), NodeID($0.1))) }
  }

  /// Returns the parent and child of each edge in a tree of `count` nodes.
  private static func branches(_ count: Int) -> [(Int, Int)] {
    if count <= 5 { return (1..<max(1, count)).map { (0, $0) } }
    let innerCount = count <= 7 ? 2 : 3
    let leafCount = count - 1 - innerCount
    return (1...innerCount).map { (0, $0) }
      + (0..<leafCount).map { (1 + $0 * innerCount / leafCount, 1 + innerCount + $0) }
  }
}
