import Engine
import TUI
import Wording

/// Draws the links between the nodes' cards, and the wall, which is the line between the sides of a
/// partition.
package struct LinkLayer {
  let pane: DiagramPane
  package let geometry: DiagramGeometry
  private var scene: Scene { pane.scene }

  /// A visible link and its state.
  struct Link: Equatable {
    enum State { case idle, active, selected }
    let pair: Direction
    let state: State
  }

  func draw(on canvas: inout Canvas) {
    let links = links
    canvas.put(pane.cache.cells(of: links, pane.theme) { cells(of: links) })
    drawWall(on: &canvas)
  }

  private var links: [Link] {
    let busyPairs = busyPairs
    return pairs(busyPairs).all.map { pair in
      if isSelected(pair) { return Link(pair: pair, state: .selected) }
      return Link(pair: pair, state: busyPairs.contains(pair) ? .active : .idle)
    }
  }

  private func cells(of links: [Link]) -> [PlacedCell] {
    let bounds = geometry.bounds
    let idleStyle = pane.theme.style(.wire)
    var canvas = Canvas(Size(bounds.maxX, bounds.maxY))
    for (state, style) in [
      (Link.State.idle, idleStyle), (.active, pane.theme.style(.activeWire)),
      (.selected, pane.theme.style(.accent)),
    ] {
      var dots = DotCanvas(bounds, glyphs: pane.theme.glyphs)
      for link in links where link.state == state {
        if let path = geometry.path(link.pair) {
          plot(link.pair, path, every: state == .idle ? 2 : 1, on: &dots)
        }
      }
      dots.draw(on: &canvas, style: style, overwriting: state != .idle)
    }
    return (bounds.y..<bounds.maxY).flatMap { y in
      (bounds.x..<bounds.maxX).compactMap { x in
        let cell = canvas[Point(x, y)]
        guard cell != .blank else { return nil }
        return PlacedCell(cell, at: Point(x, y), isUnderlay: cell.style == idleStyle)
      }
    }
  }

  private func plot(_ pair: Direction, _ path: LinkPath, every: Int, on dots: inout DotCanvas) {
    if dots.level == .braille {
      for dot in geometry.dots(pair, every: every) { dots.plot(dot) }
    } else {
      for (a, b) in zip(path.points, path.points.dropFirst()) {
        dots.addLine(from: DotCanvas.center(of: a.cell), to: DotCanvas.center(of: b.cell))
      }
    }
  }

  private func drawWall(on canvas: inout Canvas) {
    let style = pane.theme.style(.bad)
    let symbol = pane.theme.glyph(.partition)
    for cell in geometry.wallCells { canvas[cell] = Cell(symbol, style) }
    if let position = geometry.wallLabelPosition {
      canvas.write(DiagramGeometry.wallLabel, at: position, style: style.adding(.bold))
    }
    for label in geometry.sideLabels { canvas.write(label.text, at: label.position, style: style) }
  }

  /// A set of unordered pairs of endpoints.
  private struct PairSet {
    private let endpointCount: Int
    private var bits: [Bool]

    init(_ endpointCount: Int) {
      self.endpointCount = endpointCount
      bits = Array(repeating: false, count: endpointCount * endpointCount)
    }

    private func bitIndex(_ one: NodeID, _ other: NodeID) -> Int {
      min(one, other).index * endpointCount + max(one, other).index
    }

    mutating func insert(_ one: NodeID, _ other: NodeID) { bits[bitIndex(one, other)] = true }
    func contains(_ pair: Direction) -> Bool { bits[bitIndex(pair.from, pair.to)] }

    /// All pairs in sorted order, each directed from the lower ID to the higher.
    var all: [Direction] {
      bits.indices.filter { bits[$0] }.map {
        Direction(NodeID($0 / endpointCount), NodeID($0 % endpointCount))
      }
    }
  }

  /// The links with a message in flight or a recent loss.
  private var busyPairs: PairSet {
    var pairs = PairSet(scene.roster.count)
    guard pane.viewpoint == nil else { return pairs }
    let messages = scene.inFlightMessages
    for index in messages.indices { pairs.insert(messages[index].name.from, messages[index].name.to) }
    // In a crowd (a cluster too large for full cards), the links of lost messages would obscure those of live
    // ones.
    if !geometry.arrangement.isCrowd {
      for loss in scene.losses { pairs.insert(loss.message.from, loss.message.to) }
    }
    return pairs
  }

  /// Returns the same link, directed from the lower ID to the higher.
  private static func normalized(_ direction: Direction) -> Direction {
    direction.from < direction.to ? direction : direction.reversed
  }

  private func isSelected(_ pair: Direction) -> Bool {
    switch pane.selection {
    case .link(let direction): Self.normalized(direction) == pair
    case .message(let name): Self.normalized(Direction(name.from, name.to)) == pair
    default: false
    }
  }

  /// The links to draw: those implied by the shape, plus any that are busy, faulty or selected.
  var pairs: [Direction] { pairs(busyPairs).all }

  private func pairs(_ busyPairs: PairSet) -> PairSet {
    var pairs = busyPairs
    // A crowd has no space for idle links.
    let isCrowd = geometry.arrangement.isCrowd
    for pair in isCrowd ? [] : Self.defaultLinks(for: Topology(shape: scene.shape, scene.roster, scene.nodes))
    {
      pairs.insert(pair.from, pair.to)
    }
    // Include faulty links, unless there are so many that they'd clutter the diagram, as when one command
    // changes every link.
    if pane.viewpoint == nil, scene.links.count <= 2 * scene.roster.nodes.count {
      for (direction, link) in scene.links where link.hasOwnFault {
        pairs.insert(direction.from, direction.to)
      }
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
  private static func defaultLinks(for topology: Topology) -> [Direction] {
    // With spare nodes removed, the shape no longer says which nodes are connected.
    guard topology.endpoints.isEmpty else { return [] }
    let count = topology.nodeCount
    var pairs: [(Int, Int)] = []
    switch topology.shape {
    case .row: pairs = (1..<max(1, count)).map { ($0 - 1, $0) }
    case .tree: pairs = treeEdges(count)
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
    pairs += topology.nearestNodes.enumerated().map { ($0.element, count + $0.offset) }
    return pairs.map { normalized(Direction(NodeID($0.0), NodeID($0.1))) }
  }

  /// Returns the parent and child of each edge in a tree of `count` nodes.
  private static func treeEdges(_ count: Int) -> [(Int, Int)] {
    if count <= 5 { return (1..<max(1, count)).map { (0, $0) } }
    let innerCount = count <= 7 ? 2 : 3
    let leafCount = count - 1 - innerCount
    return (1...innerCount).map { (0, $0) }
      + (0..<leafCount).map { (1 + $0 * innerCount / leafCount, 1 + innerCount + $0) }
  }
}
