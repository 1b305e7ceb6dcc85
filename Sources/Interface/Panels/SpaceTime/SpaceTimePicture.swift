import Engine
import Figures
import Stage
import TUI

/// Renders one frame of a space-time diagram, layer by layer from back to front.
struct SpaceTimePicture {
  /// Decides which event is drawn when several share a cell. Later cases win.
  private enum Priority: Comparable { case normal, inCausalCone, selected, picked }

  private let pane: SpaceTimePane
  private let scale: TimeScale
  private let window: SpaceTimeEvents
  private let cones: CausalCones?

  private var theme: Theme { pane.theme }
  private var world: any WorldView { pane.world }
  private var now: Instant { pane.world.now }

  init(_ pane: SpaceTimePane, _ scale: TimeScale) {
    self.pane = pane
    self.scale = scale
    window = SpaceTimeEvents(pane.world, from: scale.start, to: min(scale.end, pane.world.now))
    cones = pane.cones(backTo: window.events.first?.index ?? .max)
  }

  func draw(on canvas: inout Canvas, in rect: Rect) {
    drawNames(on: &canvas, in: rect)
    SpaceTimeAxis(pane: pane, scale: scale, rect: rect).draw(on: &canvas)
    canvas.withClip(to: scale.area) { canvas in
      for lane in scale.lanes.indices { drawLane(lane, on: &canvas) }
      drawSnapshot(on: &canvas)
      var arrows = SpaceTimeArrows(pane, scale, cones: cones)
      if world.audience == .everyone {
        arrows.draw(window.arrows, on: &canvas)
      } else {
        arrows.drawStubs(for: window.events, on: &canvas)
      }
      drawCurrentTimeLine(on: &canvas)
      let labels = SpaceTimeLabels(pane: pane, scale: scale)
      labels.drawSymbols(of: arrows.markers, on: &canvas)
      drawEvents(on: &canvas)
      // Timestamps have to stay next to their events, so they go before the labels, which can move.
      labels.drawTimestamps(of: window.events, on: &canvas) { priority($0.index) >= .selected }
      labels.drawLabels(of: arrows.markers, and: window.outages, on: &canvas)
    }
  }

  // MARK: Lanes

  private func drawNames(on canvas: inout Canvas, in rect: Rect) {
    for (lane, id) in scale.lanes.enumerated() {
      let name = world.roster.name(id)
      let line = scale.lanePosition(lane)
      let style = nameStyle(of: id)
      if scale.isVertical {
        let left = min(max(scale.area.x, line - name.columns / 2), rect.maxX - name.columns)
        canvas.write(name, at: Point(left, rect.y), style: style)
      } else {
        let text = name.truncated(to: max(0, scale.area.x - rect.x - 1))
        canvas.write(text, at: Point(rect.x, line), style: style)
      }
    }
  }

  /// Returns the style of a lane's name, which shows the node's condition as its card does.
  private func nameStyle(of id: NodeID) -> Style {
    if let viewer = world.audience.node { return theme.style(viewer == id ? State.strong : .muted) }
    return switch world.condition(of: id) {
    case .up: theme.style(State.strong)
    case .frozen: theme.fill(.waiting)
    case .down: theme.fill(.bad)
    }
  }

  /// Draws a lane up to the current time. It's thick inside a causal cone, and broken during an outage.
  private func drawLane(_ lane: Int, on canvas: inout Canvas) {
    let id = scale.lanes[lane]
    let wire = theme.style(.wire)
    let end = min(now, scale.end)
    let isHidden = !world.audience.canSee(id)
    let thin: Unicode.Scalar = scale.isVertical ? "│" : "─"
    fillLane(lane, scale.start, end, isHidden ? "·" : thin, wire, &canvas)
    if let last = cones?.past.entryTimes[id] {
      fillLane(lane, scale.start, min(last, end), thickLine, pane.pastStyle, &canvas)
    }
    if let first = cones?.future.entryTimes[id] {
      fillLane(lane, first, end, thickLine, pane.futureStyle, &canvas)
    }
    for outage in window.outages where outage.node == id { draw(outage, lane, on: &canvas) }
  }

  private var thickLine: Unicode.Scalar { scale.isVertical ? "┃" : "━" }

  /// Fills a lane with a symbol between two instants.
  private func fillLane(
    _ lane: Int, _ from: Instant, _ to: Instant, _ symbol: Unicode.Scalar, _ style: Style,
    _ canvas: inout Canvas
  ) {
    let first = scale.timePosition(max(from, scale.start))
    let last = scale.timePosition(to)
    guard first <= last else { return }
    for position in first...min(last, max(scale.area.maxX, scale.area.maxY)) {
      canvas[scale.point(along: position, across: scale.lanePosition(lane))] = Cell(symbol, style)
    }
  }

  private func draw(_ outage: FaultPeriod, _ lane: Int, on canvas: inout Canvas) {
    let end = min(outage.end ?? now, scale.end)
    guard end >= scale.start, outage.start < scale.end else { return }
    let style = theme.style(outage.label.state)
    let dashed: Unicode.Scalar = scale.isVertical ? "╎" : "╌"
    fillLane(lane, outage.start, end, outage.kind == .down ? dashed : "░", style, &canvas)
    if outage.kind == .down, scale.contains(outage.start) {
      canvas[scale.cell(outage.start, lane)] = Cell("×", style.adding(.bold))
    }
    let first = max(scale.area.x, scale.timePosition(outage.start) + 2)
    if !scale.isVertical, scale.timePosition(end) - first > outage.label.text.columns + 1 {
      canvas.write(outage.label.text, at: Point(first, scale.lanePosition(lane)), style: style)
    }
  }

  /// Draws a line across all lanes at the current time.
  private func drawCurrentTimeLine(on canvas: inout Canvas) {
    guard scale.contains(now) else { return }
    let cell = Cell(scale.currentTimeSymbol, theme.style(.faint))
    for position in scale.lanePositions {
      canvas[scale.point(along: scale.timePosition(now), across: position)] = cell
    }
  }

  /// Draws the snapshot's line after each node's last included event. The learner's is as straight as
  /// possible, but an example's touches those events, since its page is about them.
  private func drawSnapshot(on canvas: inout Canvas) {
    guard let snapshot = pane.snapshot else { return }
    let times = snapshot.content.times
    let straightPosition = (times.map(scale.timePosition).max() ?? 0) + 1
    let style = theme.style(snapshot.content.isConsistent ? .good : .bad).adding(.bold)
    var cells: [Point] = []
    for (node, time) in times.enumerated() {
      guard let lane = scale.lane(of: NodeID(node)) else { continue }
      let next = window.events.first { $0.node == NodeID(node) && $0.time > time }
      if pane.isSnapshotMode { fillLane(lane, scale.start, min(time, scale.end), thickLine, style, &canvas) }
      let earliest = scale.timePosition(time) + 1
      let straightest = min(straightPosition, next.map { scale.timePosition($0.time) - 1 } ?? .max)
      let position = snapshot.isExample ? earliest : max(earliest, straightest)
      cells.append(scale.point(along: position, across: scale.lanePosition(lane)))
    }
    var layers = LineLayers(scale.area, theme.glyphs)
    // Draw the line twice, one dot apart, so that it's thicker than a message.
    for shift in [Point(0, 0), scale.point(along: 1, across: 0)] {
      layers.add(cells.map { Point($0.x * 2 + shift.x, $0.y * 4 + 1 + shift.y) }, style)
    }
    layers.draw(on: &canvas, backgroundStyles: [])
    for cell in cells where scale.area.contains(cell) {
      canvas[cell] = Cell(scale.isVertical ? "━" : "┃", style)
    }
  }

  // MARK: Events

  /// Returns the event nearest to a point, if there's one within two columns or one row.
  func event(at point: Point) -> TraceEvent? {
    var best: (distance: Int, event: TraceEvent)?
    for event in window.events {
      guard let position = scale.cell(of: event) else { continue }
      let distance = abs(position.x - point.x) + 2 * abs(position.y - point.y)
      // On a tie, prefer the later event. The earlier ones are a key press away.
      if distance <= 2, distance <= best?.distance ?? .max { best = (distance, event) }
    }
    return best?.event
  }

  private func drawEvents(on canvas: inout Canvas) {
    var topPriorities: [Point: Priority] = [:]
    var letters: [(point: Point, letter: Cell)] = []
    for event in window.events {
      guard let point = scale.cell(of: event) else { continue }
      let priority = self.priority(event.index)
      if event.index == pane.selectedEvent?.index { canvas.cursor = point }
      if let letter = letter(event.index) { letters.append((point, letter)) }
      guard priority >= topPriorities[point] ?? .normal else { continue }
      topPriorities[point] = priority
      canvas[point] = eventCell(event, priority)
    }
    // If several lettered events share a cell, shift the later ones right so that all are visible.
    var occupiedCells: Set<Point> = []
    for (var point, letter) in letters {
      while occupiedCells.contains(point) { point.x += 1 }
      occupiedCells.insert(point)
      canvas[point] = letter
    }
  }

  /// Returns the letter for an event that the learner has picked or the lesson asks about.
  private func letter(_ index: Int) -> Cell? {
    pane.picks.firstIndex(of: index).map { Cell($0 == 0 ? "A" : "B", theme.style(.selection)) }
  }

  private func priority(_ index: Int) -> Priority {
    if pane.picks.contains(index) { return .picked }
    if index == pane.selectedEvent?.index { return .selected }
    return cones?.isInPast(index) == true || cones?.isInFuture(index) == true ? .inCausalCone : .normal
  }

  private func eventCell(_ event: TraceEvent, _ priority: Priority) -> Cell {
    if priority == .selected { return Cell("◆", pane.selectedStyle) }
    if cones?.isInPast(event.index) == true { return Cell("■", pane.pastStyle) }
    if cones?.isInFuture(event.index) == true { return Cell("►", pane.futureStyle) }
    if pane.selectedEvent != nil, !pane.isSnapshotMode { return Cell("○", theme.style(.muted)) }
    return Cell("●", theme.style(.text))
  }
}
