import Engine
import Figures
import TUI

/// Draws a flow's links, with their arrowheads, breakers, labels and traffic.
struct FlowWires {
  /// The states of links from the least healthy to the most. Any other state counts as healthier still.
  private static let drawingOrder: [State] = [.muted, .bad, .waiting, .good, .normal]

  private var routes: [FlowRoute] = []
  private var inflows: [(cells: [Point], inflow: Flow.Inflow)] = []

  /// Adds the links whose ends are both in a band.
  mutating func add(_ links: [Flow.Link], in band: FlowBand, ports: [NodeID: FlowStations.Port]) {
    let router = FlowRouter(links: links, band: band, ports: ports)
    routes += router.routes
    inflows += router.inflows
  }

  /// Adds a link whose route the caller has worked out.
  mutating func add(_ link: Flow.Link, through corners: [Point], into target: Rect) {
    routes.append(FlowRoute(link: link, cells: Wire.cells(through: corners), target: target))
  }

  /// Draws everything that's been added. The stations have to be on the board already.
  mutating func draw(on board: inout Board, dividedInto sides: FlowSides) {
    board.map.hasDirectedWires = true
    for index in routes.indices { routes[index].link.dropStaleClaims(in: board.scene) }
    for route in routes { board.route(from: route.link.from, to: route.link.to, along: route.cells) }
    drawArrows(on: &board)
    for (cells, _) in inflows { board.arrow(through: cells, style: board.theme.style(.wire)) }
    traceCuts(on: &board)
    sides.mark(on: &board)
    drawCuts(on: &board)
    for route in routes { drawLabels(of: route, on: &board) }
    for (cells, inflow) in inflows {
      board.label(inflow.label, at: [Spot(cells[0].x, cells[0].y - 1)], over: .background)
      addStream(along: cells, rate: inflow.rate, offset: cells[0].y, on: &board)
    }
    for (index, route) in routes.enumerated() where carriesTraffic(route.link, in: board.scene) {
      let color: State = if case .identity = route.link.state { route.link.state } else { .normal }
      addStream(along: route.cells, rate: route.link.rate, offset: 7 * index, color: color, on: &board)
    }
  }

  /// Draws the healthiest links last, so that they decide the look of any cells that links share.
  private func drawArrows(on board: inout Board) {
    func rank(_ route: FlowRoute) -> Int {
      Self.drawingOrder.firstIndex(of: route.link.state) ?? Self.drawingOrder.count
    }
    for route in routes.sorted(by: { rank($0) < rank($1) }) {
      let state = route.link.state
      let style =
        [.bad, .waiting, .good, .strong].contains(state) ? board.theme.style(state) : board.theme.style(.wire)
      let isDead = route.link.isDead(in: board.scene)
      board.wire(through: route.cells, style: style, isDashed: isDead || state == .muted || state == .bad)
      if !isDead { board.arrowhead(on: route.cells, into: route.target, style: style) }
    }
  }

  // MARK: Faults

  /// Returns whether a link's wire is cut altogether. Responses use it too, unless they have their own.
  private func isSevered(_ link: Flow.Link, in scene: Scene) -> Bool {
    let direction = Direction(link.from, link.to)
    let hasReturnWire = routes.contains { $0.link.from == link.to && $0.link.to == link.from }
    return scene.links[direction]?.isSevered == true
      && (hasReturnWire || scene.links[direction.reversed]?.isSevered == true)
  }

  /// Colors each cut link from end to end, so that it can be followed along the wires that it shares.
  private func traceCuts(on board: inout Board) {
    let style = board.theme.style(Role.bad)
    for route in routes where board.scene.links[Direction(route.link.from, route.link.to)]?.isCut == true {
      board.highlight(route.cells, style: style)
    }
  }

  /// Marks each severed link that no wall crosses, at a cell that no working link passes through.
  private func drawCuts(on board: inout Board) {
    let scene = board.scene
    guard !scene.links.isEmpty else { return }
    let working = Set(routes.filter { !isSevered($0.link, in: scene) }.flatMap(\.cells))
    for route in routes where isSevered(route.link, in: scene) {
      guard !route.cells.contains(where: board.map.wallCells.contains) else { continue }
      let shaft = route.cells.dropLast()
      let own = shaft.filter { !working.contains($0) && board.occupancy[$0].arms != .vertical }
      let preferred = own.filter(route.labelCells.contains)
      // The second cell leaves a bit of wire in front of the wall.
      guard let cell = preferred.dropFirst().first ?? own.dropFirst().first ?? shaft.last,
        !working.contains(cell)
      else { continue }
      board.cutLink(at: cell)
    }
  }

  // MARK: Labels and traffic

  private func drawLabels(of route: FlowRoute, on board: inout Board) {
    guard route.labelCells.count >= 3 else { return }
    let center = route.labelCells[(route.labelCells.count - 1) / 2]
    let width = route.labelCells.count - 1
    // A label that a wall is in the way of moves to one side of it.
    let stretches =
      [route.labelCells[...]] + route.labelCells.split(whereSeparator: board.map.wallCells.contains)
    func spots(inRow offset: Int) -> [Spot] {
      stretches.map {
        Spot($0[$0.startIndex + ($0.count - 1) / 2].x, center.y + offset, .center, width: $0.count - 1)
      }
    }
    if let breaker = route.link.breaker {
      let state: State =
        switch breaker {
        case .closed: .muted
        case .open: .bad
        case .halfOpen: .waiting
        }
      board.label(
        Caption(breaker == .closed ? "○━○" : "○╱○", state: state),
        at: [Spot(center, .center)] + spots(inRow: 0))
      let name = breaker.rawValue
      let caption = Caption("circuit breaker \(name)", or: "breaker \(name)", name, state: state)
      // Next to a wall, a bare "closed" would seem to be about the link, so the label may overhang.
      let besideWall = route.labelCells.filter(board.map.wallCells.contains).prefix(1).map {
        Spot($0.x - 2, center.y - 1, .right, width: "breaker \(name)".columns)
      }
      board.label(caption, at: spots(inRow: -1) + besideWall, over: .background)
    }
    guard let label = route.link.label else { return }
    if route.isLabelInline, route.link.breaker == nil,
      board.label(label.padded, at: [Spot(center, .center, width: width - 4)]) != nil
    {
      return
    }
    // Links that share a stretch get one label between them.
    let firstLabeled = routes.first { $0.labelCells == route.labelCells && $0.link.label != nil }
    guard firstLabeled?.link == route.link else { return }
    let rows = route.link.breaker == nil ? [-1, 1] : [1]
    board.label(label, at: rows.flatMap(spots), over: .background)
  }

  private func carriesTraffic(_ link: Flow.Link, in scene: Scene) -> Bool {
    scene.node(link.from)?.condition ?? .up == .up && link.breaker != .open
      && scene.links[Direction(link.from, link.to)]?.isBlocked != true
  }

  /// Shows a rate as arrows that move along a wire: the more requests, the closer together.
  private func addStream(
    along cells: [Point], rate: Int, offset: Int, color: State = .normal, on board: inout Board
  ) {
    guard rate > 0 else { return }
    let spacing = max(2, Int(48 / Double(rate).squareRoot()))
    board.map.streams.append(RateStream(cells: cells, spacing: spacing, offset: offset, color: color))
  }
}

extension Flow.Link {
  /// Returns whether nothing new can come out of the far end.
  fileprivate func isDead(in scene: Scene) -> Bool {
    scene.isDown(from)
      || scene.links[Direction(from, to)].map { $0.isSevered || $0.isEveryUsedKindCut } == true
  }

  /// Removes whatever a fault has made untrue. A system measures its links over the last second or so, and
  /// while the run is paused, those measurements never catch up.
  fileprivate mutating func dropStaleClaims(in scene: Scene) {
    guard !scene.canSend(from: from, to: to) else { return }
    let isObserved = !scene.isDown(knownTo)
    func isWarning(_ state: State?) -> Bool { isObserved && (state == .bad || state == .waiting) }
    if scene.isDown(from) { breaker = nil }
    if !isWarning(label?.state) { label = nil }
    if isDead(in: scene), !isWarning(state) { state = .muted }
    if state == .good { state = .normal }
  }
}
