import Engine
import Figures
import Sessions
import Stage
import TUI

/// Draws the messages of a space-time diagram, and collects the symbols and labels that go on them.
struct SpaceTimeArrows {
  private typealias Arrow = SpaceTimeEvents.Arrow

  /// A symbol and a label at a point on a message's arrow.
  struct Marker {
    var point: Point
    /// The symbol, or nil for a label only.
    var symbol: Unicode.Scalar?
    /// The number of messages that the symbol stands for.
    var count = 1
    /// Alternative labels, of which the first that fits is drawn.
    var labels: [String]
    var style: Style
    /// Other points on the arrow that the label can go next to.
    var alternativePoints: [Point] = []
    /// Whether the marker's label is important enough to cover other arrows, as for a loss or a hold.
    var mayCoverArrows = false
    /// Whether the last label goes on the arrow itself, where it can't be taken for a neighbor's.
    var sitsOnArrow = false

    var countText: String { count > 1 ? "\(count)" : "" }
  }

  /// Messages from one sender that were lost as they were sent, for the same reason, and share a marker.
  private struct LossGroup {
    let markerIndex: Int
    let cause: String
    var names: [MessageName]
  }

  private let pane: SpaceTimePane
  private let scale: TimeScale
  private let cones: CausalCones?
  private(set) var markers: [Marker] = []
  private var lossGroups: [LossGroup] = []

  private var theme: Theme { pane.theme }

  init(_ pane: SpaceTimePane, _ scale: TimeScale, cones: CausalCones?) {
    self.pane = pane
    self.scale = scale
    self.cones = cones
  }

  /// Draws the messages and collects their markers. Where two styles cross, the one drawn first wins.
  mutating func draw(_ arrows: [SpaceTimeEvents.Arrow], on canvas: inout Canvas) {
    var layers = LineLayers(scale.area, theme.glyphs)
    for arrow in arrows {
      guard arrow.endTime >= scale.start, arrow.startTime < scale.end else { continue }
      let style = style(arrow)
      let points = points(arrow)
      layers.add(points, style)
      if let due = dueTime(arrow), let last = points.last {
        let destination = scale.brailleDot(at: due, from: arrow.name.from, to: arrow.name.to, fraction: 1)
        layers.add([last, destination], theme.style(.wire))
      }
      addMarkers(arrow, points, style)
    }
    layers.draw(on: &canvas, backgroundStyles: [theme.style(.wire), theme.style(.muted)])
    labelLossGroups()
  }

  /// Returns the corners of an arrow's path, in braille dots.
  private func points(_ arrow: Arrow) -> [Point] {
    let from = arrow.name.from
    let to = arrow.name.to
    func dot(_ time: Instant, _ fraction: Double) -> Point {
      scale.brailleDot(at: time, from: from, to: to, fraction: fraction)
    }
    var points = [dot(arrow.startTime, 0)]
    for hold in arrow.holds {
      let fraction = avoidingLanes(hold.progress, arrow)
      points += [dot(hold.from, fraction), dot(hold.to, fraction)]
    }
    var endTime = arrow.endTime
    // Give a message that's lost immediately some length, so that its direction is visible.
    if case .lost = arrow.end {
      endTime = max(endTime, arrow.startTime + .microseconds(scale.microsecondsPerCell * 2))
    }
    points.append(dot(endTime, visibleFraction(arrow)))
    return points
  }

  /// Returns the fraction of an arrow to draw. A message that was lost early stops short of the next lane.
  private func visibleFraction(_ arrow: Arrow) -> Double {
    switch arrow.end {
    case .received: return 1
    case .lost where arrow.isLostEarly:
      return scale.fractionToNextLane(from: arrow.name.from, to: arrow.name.to) * 0.4
    default: return avoidingLanes(arrow.progress, arrow)
    }
  }

  /// Moves a point back along an arrow until it's off every lane, and returns its new fraction. On a lane, a
  /// message's symbol would look like one of that node's events.
  private func avoidingLanes(_ fraction: Double, _ arrow: Arrow) -> Double {
    var fraction = fraction
    while fraction > 0 {
      let dot = scale.brailleDot(
        at: arrow.startTime, from: arrow.name.from, to: arrow.name.to, fraction: fraction)
      guard scale.isOnLane(cell(dot)) else { break }
      fraction -= 0.02
    }
    return max(0, fraction)
  }

  private func dueTime(_ arrow: Arrow) -> Instant? {
    switch arrow.end {
    case .inFlight(let due), .blocked(let due): due
    default: nil
    }
  }

  private func style(_ arrow: Arrow) -> Style {
    let cut = pane.snapshot?.content
    if cut?.orphanMessage?.original == arrow.name.original { return theme.style(.bad) }
    switch arrow.end {
    case .lost, .blocked: return theme.style(.bad)
    case _ where cut?.transfersInFlight.contains(arrow.name.original) == true: return theme.style(.waiting)
    case .held, .clogged, .waiting: return theme.style(.waiting)
    case .inFlight: break
    case .received(let index):
      if let cones, index == cones.event.index || cones.isInPast(index) { return pane.pastStyle }
    }
    guard let cones else { return theme.style(.activeWire) }
    let isInFuture = arrow.sendIndex.map { $0 == cones.event.index || cones.isInFuture($0) } ?? false
    return isInFuture ? pane.futureStyle : theme.style(.muted)
  }

  /// Returns a message's long and short labels. A message that carries the conserved quantity is labeled with
  /// the amount, such as `70 coins`.
  private static func names(_ arrow: Arrow, _ world: any WorldView) -> [String] {
    if let sendIndex = arrow.sendIndex, arrow.name.kind == world.schema.description.conservedQuantity,
      let amount = world.traceView(sendIndex).payload?.parts.first
    {
      return [amountText(amount.roundedText, of: arrow.name.kind), amount.roundedText]
    }
    // The engine sees only one kind of message between programs, so the type is in the payload.
    if world.hasPrograms, let type = arrow.sendIndex.flatMap({ world.traceView($0).payload?.name }) {
      return [type, "#\(arrow.name.number)"]
    }
    return [world.labels.applied(to: arrow.name).kindAndNumber, "#\(arrow.name.number)"]
  }

  private mutating func addMarkers(_ arrow: Arrow, _ points: [Point], _ style: Style) {
    guard let last = points.last, let previous = points.dropLast().last else { return }
    let end = cell(last)
    let isDuplicate = arrow.name.copy != nil
    let names = Self.names(arrow, pane.world).map { $0 + (isDuplicate ? " doubled" : "") }
    func labels(_ state: String) -> [String] { names.map { "\($0) \(state)" } }
    func point(quarters: Int) -> Point {
      cell(
        Point(
          previous.x + (last.x - previous.x) * quarters / 4, previous.y + (last.y - previous.y) * quarters / 4
        ))
    }
    // A label never shows a state such as "held" without the message's name.
    switch arrow.end {
    case .received:
      // Cuts are judged by the amounts, so those are labeled even where the arrows are crowded.
      let isAmount = arrow.name.kind == pane.world.schema.description.conservedQuantity
      let isEssential = isDuplicate || isAmount
      // A duplicate gets a symbol, so it's recognizable even if its label doesn't fit.
      markers.append(
        Marker(
          point: point(quarters: 2), symbol: isDuplicate ? "=" : nil,
          labels: isEssential ? names : [names[0]],
          style: style, alternativePoints: [point(quarters: 3), point(quarters: 1)],
          mayCoverArrows: isEssential, sitsOnArrow: isAmount && !isDuplicate))
      addArrowhead(arrow.name, end, style)
      if let hold = arrow.holds.first {
        let fraction = avoidingLanes(hold.progress, arrow)
        let dot = scale.brailleDot(at: hold.to, from: arrow.name.from, to: arrow.name.to, fraction: fraction)
        addMarker(cell(dot), "▪", labels("held"), theme.style(.waiting))
      }
    case .lost(let reason): addLoss(arrow, at: end, reason.label, style)
    case .blocked: addMarker(end, "╳", labels("blocked"), style)
    case .held: addMarker(end, "▪", labels("held"), style)
    case .clogged: addMarker(end, "▒", labels("clogged"), style)
    case .waiting: addMarker(end, "▪", labels("waits"), style)
    case .inFlight: markers.append(Marker(point: end, symbol: "●", labels: [names[0]], style: style))
    }
  }

  /// Adds a marker whose label may cover other arrows if it has a symbol.
  private mutating func addMarker(
    _ point: Point, _ symbol: Unicode.Scalar?, _ labels: [String], _ style: Style
  ) {
    markers.append(
      Marker(point: point, symbol: symbol, labels: labels, style: style, mayCoverArrows: symbol != nil))
  }

  /// Adds an arrowhead at the receiving end, if the lanes are far enough apart.
  private mutating func addArrowhead(_ name: MessageName, _ end: Point, _ style: Style) {
    guard scale.laneSpacing >= 3, name.from != name.to else { return }
    let (forward, backward): (Unicode.Scalar, Unicode.Scalar) = scale.isVertical ? ("→", "←") : ("▼", "▲")
    addMarker(end, name.to > name.from ? forward : backward, [], style)
  }

  /// Adds a marker for a lost message. Messages that are lost early and close together share one marker, with
  /// a count.
  private mutating func addLoss(
    _ arrow: Arrow, at end: Point, _ cause: String, _ style: Style
  ) {
    let name = arrow.name
    guard arrow.isLostEarly else {
      addMarker(end, "×", Self.lossLabels(pane.world.labels.applied(to: name).kindAndNumber, cause), style)
      return
    }
    // Lanes on adjacent rows have no space between them, so put the symbol on the sender's lane.
    var point = end
    if scale.laneSpacing == 1, !scale.isVertical, let lane = scale.lane(of: name.from) {
      point.y = scale.lanePosition(lane)
    }
    let index = lossGroups.firstIndex { group in
      let other = markers[group.markerIndex].point
      let isClose = abs(other.x - point.x) <= 2 && abs(other.y - point.y) <= 1
      return isClose && group.names[0].from == name.from && group.cause == cause
    }
    if let index {
      lossGroups[index].names.append(name)
    } else {
      lossGroups.append(LossGroup(markerIndex: markers.count, cause: cause, names: [name]))
      addMarker(point, "×", [], style)
    }
  }

  /// Gives each group of lost messages its count and labels, now that all of its members are known.
  private mutating func labelLossGroups() {
    for group in lossGroups {
      let names = group.names.map(pane.world.labels.applied)
      let kinds = Set(names.map(\.kind))
      let distinctNames = Set(names.map(\.kindAndNumber))
      let commonKind = kinds.count == 1 ? names[0].kind : "messages"
      let name = distinctNames.count == 1 ? names[0].kindAndNumber : commonKind
      markers[group.markerIndex].count = names.count
      markers[group.markerIndex].labels = Self.lossLabels(name, group.cause)
    }
  }

  private static func lossLabels(_ name: String, _ cause: String) -> [String] {
    ["\(name) lost: \(cause)", "\(name): \(cause)"]
  }

  private func cell(_ dot: Point) -> Point { DotCanvas.cell(containing: dot) }

  /// Draws a short stub for each message. A single node's view uses these instead of arrows, because the node
  /// sees only its own end.
  mutating func drawStubs(for events: [TraceEvent], on canvas: inout Canvas) {
    var layers = LineLayers(scale.area, theme.glyphs)
    let style = theme.style(.activeWire)
    let length = Duration.microseconds(scale.microsecondsPerCell * 3)
    for event in events {
      guard let name = event.message, name.from != name.to else { continue }
      let isSend = event.kind == .send
      guard isSend || event.kind == .receive else { continue }
      let gap =
        scale.fractionToNextLane(from: isSend ? name.from : name.to, to: isSend ? name.to : name.from) * 0.7
      func dot(_ time: Instant, _ fraction: Double) -> Point {
        scale.brailleDot(at: time, from: name.from, to: name.to, fraction: fraction)
      }
      let near = dot(event.time, isSend ? 0 : 1)
      let far = isSend ? dot(event.time + length, gap) : dot(event.time - length, 1 - gap)
      layers.add(isSend ? [near, far] : [far, near], style)
      addMarker(cell(far), nil, [pane.world.labels.applied(to: name).kindAndNumber], style)
      if !isSend { addArrowhead(name, cell(near), style) }
    }
    layers.draw(on: &canvas, backgroundStyles: [])
  }
}
