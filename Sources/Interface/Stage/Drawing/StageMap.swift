import Engine
import Figures
import TUI

/// Where everything ended up on the stage. Moving messages, the mouse, the arrow keys and tests all use it.
package struct StageMap: Sendable {
  /// Something that a reader would find wrong with a picture. The tests require that there are none.
  package enum Defect: Hashable, Sendable {
    /// Text was drawn over other text.
    case overlap(String)
    /// Text or a node didn't fit.
    case truncated(String)
  }

  /// The places that stand for each node. A node that appears in two figures has two.
  package private(set) var places: [NodeID: [Rect]] = [:]

  /// The cells that a message passes through, from its sender to its receiver.
  private var routes: [Direction: [Point]] = [:]

  /// The boxes of nodes that have no fixed routes.
  var anchors: [NodeID: Rect] = [:]

  /// The lines that messages follow between the anchors.
  var wiring: Wiring?

  /// The traffic that's shown as a rate. Like the messages, it's drawn in every frame.
  var streams: [RateStream] = []

  /// The cells in which each node can be marked if there's no room around it, best first.
  var badgeCells: [NodeID: [Point]] = [:]

  /// The timers of the nodes that have no border to show them on.
  var unplacedCountdowns: [NodeID: Countdown] = [:]

  /// The columns of the logs. A value on its way keeps out of them, since it would look like an entry.
  var logs: [Rect] = []

  /// The marks of lost messages.
  var losses: [(cell: Point, loss: Loss)] = []
  var lossLabels: [LossLabel] = []

  /// The messages that are on their way to a wall or a cut, and the values that are resting against one.
  var blockedMessages: [BlockedMessage] = []

  /// The routes of messages that have an arrow of their own, which already carries a label.
  private(set) var messageRoutes: [MessageName: [Point]] = [:]

  /// What a lesson's callout could point at. It's only collected if there is one.
  var calloutTargets = CalloutTargets()

  /// What the lesson's callout points at, or nil if there is none.
  var calloutAim: CalloutView.Aim?

  package var showsCalloutTarget: Bool { calloutAim == .target }

  /// How many of a sequence diagram's earliest rows are out of sight.
  var scrolledRowCount = 0

  /// The links that are drawn even when they're idle.
  package private(set) var drawnLinks: [Direction] = []

  /// Whether the wires have arrowheads and colors of their own, which marking the last hop would contradict.
  var hasDirectedWires = false

  /// The cells of the walls between the sides of a partition.
  var wallCells: Set<Point> = []

  /// The cells at which single links are marked as cut, for all messages or for some.
  var cutCells: Set<Point> = []

  /// The areas in which a partition has been marked.
  var dividedAreas: [Rect] = []

  /// Where the sides that are cut off are.
  package var zones: [SideZone] = []

  /// The sides and the nodes that have been labeled as cut off.
  var titledSides: Set<Int> = []
  var taggedNodes: Set<NodeID> = []

  /// Whether any node's tag is more than a badge.
  var hasWordedTag = false

  /// Messages and markers that a figure draws by itself, as a sequence diagram does with its arrows.
  var targets: [(area: Rect, selection: Selection)] = []

  /// The parts of a figure that send a request when they're clicked, such as a bit that can be flipped.
  var requests: [(area: Rect, command: Command)] = []

  /// Everything that's been written, from back to front.
  var texts: [PlacedText] = []

  package var defects: [Defect] = []

  mutating func place(_ node: NodeID, at rect: Rect) { places[node, default: []].append(rect) }

  /// Sets the route in one direction. It also serves the opposite one, unless that gets its own.
  mutating func setRoute(_ direction: Direction, cells: [Point], isDrawn: Bool) {
    guard !cells.isEmpty else { return }
    routes[direction] = cells
    if isDrawn { drawnLinks.append(direction) }
  }

  mutating func setRoute(of message: MessageName, cells: [Point]) {
    if !cells.isEmpty { messageRoutes[message] = cells }
  }

  func route(of message: MessageName) -> [Point]? {
    messageRoutes[message] ?? route(Direction(of: message))
  }

  func route(_ direction: Direction) -> [Point]? {
    routes[direction] ?? routes[direction.reversed]?.reversed() ?? line(direction)?.cells
  }

  /// The cells of every fixed route, whether or not it's drawn at the moment.
  var routeCells: Set<Point> { Set(routes.values.joined()).union(wiring?.wireCells ?? []) }

  /// Returns whether a link is drawn even when it's idle, in either direction.
  func isDrawn(_ direction: Direction) -> Bool {
    drawnLinks.contains(direction) || drawnLinks.contains(direction.reversed)
  }

  /// Returns the links other than `direction` whose routes pass through a cell.
  func links(sharing cell: Point, with direction: Direction) -> Set<Direction> {
    Set(routes.filter { $0.value.contains(cell) }.keys).subtracting([direction, direction.reversed])
  }

  /// Returns the line between two nodes, or nil unless both have anchors with a way between them.
  func line(_ direction: Direction) -> LinkLine? { wiring?.line(direction) }

  /// Returns the first cell at which a wall crosses a link, if any does.
  func wall(across direction: Direction) -> Point? { route(direction)?.first(where: wallCells.contains) }

  /// Returns whether an area is on the far side of a wall from a cell that isn't itself part of one.
  func hasWall(between cell: Point, and area: Rect) -> Bool {
    guard !wallCells.isEmpty, !wallCells.contains(cell) else { return false }
    return Wire.cells(from: cell, to: area.cell(nearest: cell)).dropLast().contains(where: wallCells.contains)
  }

  /// Returns whether a cell holds a wall or a cut.
  func isBarrier(_ cell: Point) -> Bool { wallCells.contains(cell) || cutCells.contains(cell) }

  /// Returns the index of the cell at which a blocked message stops: just before a barrier, or else halfway.
  func stop(on route: [Point]) -> Int {
    route.firstIndex(where: isBarrier).map { max(0, $0 - 1) } ?? route.count / 2
  }

  /// Returns what a click selects: a node by its card, its name or any text that's part of it, or else the
  /// nearest message or link within a cell or two.
  func target(at point: Point, among messages: [MessageSnapshot], in roster: Roster) -> Selection? {
    if let node = places.keys.sorted().first(where: {
      places[$0, default: []].contains { $0.contains(point) }
    }) {
      return .node(node)
    }
    if let target = targets.last(where: { $0.area.contains(point) }) { return target.selection }
    if let text = texts.last(where: { $0.area.contains(point) }),
      let node = text.node(namedAt: point.x, in: roster) ?? text.owner
    {
      return .node(node)
    }
    func isNear(_ cell: Point) -> Bool { abs(cell.x - point.x) <= 2 && abs(cell.y - point.y) <= 1 }
    if let message = messages.first(where: { cell(of: $0, motion: .smooth).map(isNear) == true }) {
      return .message(message.name)
    }
    let link =
      drawnLinks.first { route($0)?.contains(point) == true }
      ?? drawnLinks.first { route($0)?.contains(where: isNear) == true }
    return link.map(Selection.link)
  }

  /// Returns the node that an arrow key leads to, or nil if `node` isn't on the stage.
  ///
  /// It's the nearest node within 45 degrees of that direction, or else the nearest one on that side. At the
  /// edge of the picture, it's `node` itself.
  package func neighbor(of node: NodeID, toward move: ArrowKey) -> NodeID? {
    guard let origin = places[node]?.first else { return nil }
    let candidates = places.compactMap { id, rects -> (rank: Int, distance: Int, id: NodeID)? in
      // Doubling the coordinates keeps the centers whole, and a cell is twice as tall as it is wide.
      let dx = rects[0].x + rects[0].maxX - origin.x - origin.maxX
      let dy = 2 * (rects[0].y + rects[0].maxY - origin.y - origin.maxY)
      let ahead = (move.isVertical ? dy : dx) * move.step
      let aside = abs(move.isVertical ? dx : dy)
      guard ahead > 0 else { return nil }
      return (rank: ahead >= aside ? 0 : 1, distance: ahead + aside, id: id)
    }
    return candidates.min { $0 < $1 }?.id ?? node
  }

  /// Returns the cell that a message is in, or nil if its link isn't on the stage.
  func cell(of message: MessageSnapshot, motion: Motion) -> Point? {
    route(of: message.name).map { $0[index(of: message, on: $0, motion: motion)] }
  }

  /// Returns how far along its route a message is, as an index into the route.
  func index(of message: MessageSnapshot, on route: [Point], motion: Motion) -> Int {
    let index = min(route.count - 1, Int(motion.fraction(at: message.progress) * Double(route.count)))
    return message.willBeBlocked ? min(index, stop(on: route)) : index
  }
}
