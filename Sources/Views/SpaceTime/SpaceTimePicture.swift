import Engine
import TUI
import Wording

/// Renders one frame of a space-time diagram, layer by layer from back to front.
struct SpaceTimePicture {
  let pane: SpaceTimePane
  let scale: TimeScale
  let chronicle: SpaceTimeEvents
  let cones: CausalCones
  /// The color of each lane's events.
  private let colours: [Style]
  /// The symbols and labels on messages. They're collected while the arrows are drawn, and placed afterward.
  private(set) var marks: [Mark] = []
  /// Groups of messages that were lost together as they were sent, each with its index in `markers`.
  private var bursts: [(burst: Burst, markerIndex: Int, names: [MessageName])] = []

  /// A symbol and a label at a point on a message's arrow.
  struct Mark {
    var place: Point
    /// The symbol, or nil for a label only.
    var sign: Unicode.Scalar?
    /// The number of messages that the symbol stands for.
    var count = 1
    /// Alternative labels, of which the first that fits is drawn.
    var labels: [String]
    var style: Style
    /// Other points on the arrow that the label can go next to.
    var others: [Point] = []

    var tail: String { count > 1 ? "\(count)" : "" }
  }

  /// Where and why a group of messages from one sender was lost.
  private struct Burst {
    var from: NodeID
    var place: Point
    var cause: String

    /// Returns whether two losses have the same sender and cause, and are close enough to share a symbol.
    func isOne(with other: Burst) -> Bool {
      from == other.from && cause == other.cause && abs(place.x - other.place.x) <= 2
        && abs(place.y - other.place.y) <= 1
    }
  }

  var theme: Theme { pane.theme }
  var world: any World { pane.world }
  var now: Instant { pane.world.now }

  init(_ pane: SpaceTimePane, _ scale: TimeScale) {
    self.pane = pane
    self.scale = scale
    let window = SpaceTimeEvents(
      pane.world, from: scale.start, to: min(scale.end, pane.world.now), viewpoint: pane.viewpoint)
    // In snapshot mode, the highlighting shows the snapshot's contents instead of the causal cones.
    let selected = pane.viewpoint == nil && !pane.drawsSnapshot ? pane.chosen : nil
    cones = selected.map { pane.cones(of: $0, backTo: window.events.first?.index) } ?? CausalCones()
    self.chronicle = window
    colours = Self.colours(pane, scale)
  }

  /// Returns the lanes' colors. They match the cluster diagram, which colors by epoch if the system has them.
  private static func colours(_ pane: SpaceTimePane, _ scale: TimeScale) -> [Style] {
    let description = pane.world.schema.description
    let nodes = pane.viewpoint.map { [pane.world.node($0)] } ?? pane.world.nodes
    let scene = Scene(
      shape: description.shape, epoch: description.epoch, roster: pane.world.roster, now: pane.world.now,
      nodes: nodes)
    return scale.lanes.map { id in
      let isDown = description.epoch != nil && scene.node(id)?.condition == .down
      return isDown ? pane.theme.style(.muted) : pane.theme.palette.identity(scene.identity(id))
    }
  }

  mutating func draw(on canvas: inout Canvas, in rect: Rect) {
    drawNames(on: &canvas, in: rect)
    drawAxis(on: &canvas, in: rect)
    canvas.clipped(to: scale.room) { canvas in
      for lane in scale.lanes.indices { drawLane(lane, on: &canvas) }
      drawSnapshot(on: &canvas)
      if pane.viewpoint == nil { drawArrows(on: &canvas) } else { drawStubs(on: &canvas) }
      drawPresent(on: &canvas)
      drawSigns(on: &canvas)
      drawEvents(on: &canvas)
      // Timestamps have to stay next to their events, so they go before the labels, which can move.
      drawStamps(on: &canvas)
      drawLabels(on: &canvas)
    }
  }

  // MARK: Lanes

  private func drawNames(on canvas: inout Canvas, in rect: Rect) {
    for (lane, id) in scale.lanes.enumerated() {
      let name = world.roster.name(id)
      let line = scale.line(lane)
      let style = Style(attributes: .bold)
      if scale.isVertical {
        let text = name.fitted(to: max(1, scale.step - 1))
        let left = max(scale.room.x, line - text.columns / 2)
        canvas.write(text, at: Point(left, rect.y), style: style)
      } else {
        let text = name.fitted(to: max(0, scale.room.x - rect.x - 1))
        canvas.write(text, at: Point(rect.x, line), style: style)
      }
    }
  }

  /// Draws a lane up to the current time. It's thick inside a causal cone, and broken during an outage.
  private func drawLane(_ lane: Int, on canvas: inout Canvas) {
    let id = scale.lanes[lane]
    let wire = theme.style(.wire)
    let end = min(now, scale.end)
    let isHidden = pane.viewpoint.map { $0 != id } ?? false
    let thin: Unicode.Scalar = scale.isVertical ? "│" : "─"
    run(lane, scale.start, end, isHidden ? "·" : thin, wire, &canvas)
    if let last = cones.past.entries[id] { run(lane, scale.start, min(last, end), heavy, pane.past, &canvas) }
    if let first = cones.future.entries[id] { run(lane, first, end, heavy, pane.future, &canvas) }
    for outage in chronicle.pauses where outage.node == id { draw(outage, lane, on: &canvas) }
  }

  var heavy: Unicode.Scalar { scale.isVertical ? "┃" : "━" }

  /// Fills a lane with a symbol between two instants.
  func run(
    _ lane: Int, _ from: Instant, _ to: Instant, _ symbol: Unicode.Scalar, _ style: Style,
    _ canvas: inout Canvas
  ) {
    let first = scale.place(max(from, scale.start))
    let last = scale.place(to)
    guard first <= last else { return }
    for position in first...min(last, max(scale.room.maxX, scale.room.maxY)) {
      let point = scale.isVertical ? Point(scale.line(lane), position) : Point(position, scale.line(lane))
      canvas[point] = Cell(symbol, style)
    }
  }

  private func draw(_ outage: SpaceTimeEvents.Pause, _ lane: Int, on canvas: inout Canvas) {
    let bad = theme.style(.bad)
    let end = min(outage.to ?? now, scale.end)
    guard end >= scale.start, outage.from < scale.end else { return }
    let dashed: Unicode.Scalar = scale.isVertical ? "╎" : "╌"
    let symbol = outage.isCrash ? dashed : "░"
    run(lane, outage.from, end, symbol, outage.isCrash ? bad : theme.style(.waiting), &canvas)
    if outage.isCrash, scale.shows(outage.from) {
      canvas[scale.cell(outage.from, lane)] = Cell("×", bad.adding(.bold))
    }
    guard !scale.isVertical else { return }
    let label = outage.isCrash ? "down" : "frozen"
    let first = max(scale.room.x, scale.place(outage.from) + 2)
    if scale.place(end) - first > label.count + 1 {
      let style = outage.isCrash ? bad : theme.style(.waiting)
      canvas.write(label, at: Point(first, scale.line(lane)), style: style)
    }
  }

  /// Draws a line across all lanes at the current time.
  private func drawPresent(on canvas: inout Canvas) {
    guard scale.shows(now) else { return }
    let position = scale.place(now)
    let style = theme.style(.accent)
    let last = (scale.isVertical ? scale.room.maxX : scale.room.maxY)
    for across in (scale.isVertical ? scale.room.x : scale.room.y)..<last {
      let point = scale.isVertical ? Point(across, position) : Point(position, across)
      canvas[point] = Cell(scale.isVertical ? "╌" : "┊", style)
    }
  }

  // MARK: Messages

  /// Draws the messages and collects their markers. Where two styles cross, the one drawn first wins.
  private mutating func drawArrows(on canvas: inout Canvas) {
    var layers = LineLayers(scale.room, theme.glyphs)
    for arrow in chronicle.arrows {
      guard arrow.finish >= scale.start, arrow.start < scale.end else { continue }
      let style = style(arrow)
      let points = points(arrow)
      layers.add(points, style)
      if let due = rest(arrow), let last = points.last {
        let destination = scale.dot(due, from: arrow.name.from, to: arrow.name.to, share: 1)
        layers.add([last, destination], theme.style(.wire))
      }
      mark(arrow, points, style)
    }
    layers.draw(on: &canvas, last: [theme.style(.wire), theme.style(.muted)])
    finishBursts()
  }

  private func points(_ arrow: SpaceTimeEvents.Arrow) -> [Point] {
    let from = arrow.name.from
    let to = arrow.name.to
    func dot(_ time: Instant, _ fraction: Double) -> Point {
      scale.dot(time, from: from, to: to, share: fraction)
    }
    var points = [dot(arrow.start, 0)]
    for stop in arrow.stops {
      let fraction = clear(stop.progress, arrow)
      points += [dot(stop.from, fraction), dot(stop.to, fraction)]
    }
    var finish = arrow.finish
    // Give a message that's lost immediately some length, so that its direction is visible.
    if case .lost = arrow.end {
      finish = max(finish, arrow.start + .microseconds(scale.perCell * 2))
    }
    points.append(dot(finish, share(arrow)))
    return points
  }

  /// Returns the fraction of an arrow to draw. A message that was lost early stops short of the next lane.
  private func share(_ arrow: SpaceTimeEvents.Arrow) -> Double {
    switch arrow.end {
    case .received: return 1
    case .lost where arrow.isLostEarly:
      return scale.gapShare(from: arrow.name.from, to: arrow.name.to) * 0.4
    default: return clear(arrow.progress, arrow)
    }
  }

  /// Reduces a fraction until its point is off all lanes, where a symbol would look like that node's event.
  private func clear(_ fraction: Double, _ arrow: SpaceTimeEvents.Arrow) -> Double {
    var fraction = fraction
    while fraction > 0 {
      let dot = scale.dot(arrow.start, from: arrow.name.from, to: arrow.name.to, share: fraction)
      guard scale.isOnLine(cell(dot)) else { break }
      fraction -= 0.02
    }
    return max(0, fraction)
  }

  private func rest(_ arrow: SpaceTimeEvents.Arrow) -> Instant? {
    switch arrow.end {
    case .flying(let due), .blocked(let due): due
    default: nil
    }
  }

  private func style(_ arrow: SpaceTimeEvents.Arrow) -> Style {
    if let inconsistent = pane.snapshot?.content.effectWithoutCause,
      inconsistent.original == arrow.name.original
    {
      return theme.style(.bad)
    }
    switch arrow.end {
    case .lost, .blocked: return theme.style(.bad)
    case .held, .clogged, .waiting: return theme.style(.waiting)
    case .flying: break
    case .received(let index):
      if reaches(index, cones.past) { return pane.past }
    }
    if let sendIndex = arrow.sent, !pane.drawsSnapshot,
      sendIndex == pane.chosen?.index || cones.future.contains(sendIndex)
    {
      return pane.future
    }
    let isDimmed = pane.chosen != nil && !pane.drawsSnapshot
    return isDimmed ? theme.style(.muted) : theme.style(.activeWire)
  }

  private func reaches(_ index: Int, _ past: CausalCones.Cone) -> Bool {
    !pane.drawsSnapshot && index == pane.chosen?.index || past.contains(index)
  }

  /// Returns a message's long and short labels. A message that carries the conserved quantity is labeled with
  /// the amount, such as `70 coins`.
  private static func names(_ arrow: SpaceTimeEvents.Arrow, _ world: any World) -> [String] {
    if let sendIndex = arrow.sent, arrow.name.kind == world.schema.description.conserved,
      let amount = world.traceLine(sendIndex).payload?.parts.first
    {
      return ["\(amount.words) \(arrow.name.kind)", amount.words]
    }
    return [arrow.name.numbered, "#\(arrow.name.number)"]
  }

  private mutating func mark(_ arrow: SpaceTimeEvents.Arrow, _ points: [Point], _ style: Style) {
    guard let last = points.last, let previous = points.dropLast().last else { return }
    let end = cell(last)
    let isDuplicate = arrow.name.copy != nil
    let names = Self.names(arrow, world).map { $0 + (isDuplicate ? " doubled" : "") }
    func labels(_ state: String) -> [String] { names.map { "\($0) \(state)" } }
    func point(quarters: Int) -> Point {
      cell(
        Point(
          previous.x + (last.x - previous.x) * quarters / 4, previous.y + (last.y - previous.y) * quarters / 4
        ))
    }
    // A state such as "held" always comes with the message's name.
    switch arrow.end {
    case .received:
      // A duplicate gets a symbol, so it's recognizable even if its label doesn't fit.
      add(
        point(quarters: 2), isDuplicate ? "=" : nil, isDuplicate ? names : [names[0]], style,
        others: [point(quarters: 3), point(quarters: 1)])
      addHead(arrow.name, end, style)
      if let stop = arrow.stops.first {
        let fraction = clear(stop.progress, arrow)
        let dot = scale.dot(stop.to, from: arrow.name.from, to: arrow.name.to, share: fraction)
        add(cell(dot), "▪", labels("held"), theme.style(.waiting))
      }
    case .lost(let reason): addLoss(arrow, at: end, reason.label, style)
    case .blocked: add(end, "╳", labels("blocked"), style)
    case .held: add(end, "▪", labels("held"), style)
    case .clogged: add(end, "▒", labels("clogged"), style)
    case .waiting: add(end, "▪", labels("waits"), style)
    case .flying: add(end, "●", [names[0]], style)
    }
  }

  private mutating func add(
    _ point: Point, _ symbol: Unicode.Scalar?, _ labels: [String], _ style: Style, others: [Point] = []
  ) {
    marks.append(Mark(place: point, sign: symbol, labels: labels, style: style, others: others))
  }

  /// Adds an arrowhead at the receiving end, if the lanes are far enough apart.
  private mutating func addHead(_ name: MessageName, _ end: Point, _ style: Style) {
    guard scale.step >= 3, name.from != name.to else { return }
    let isForward = name.to > name.from
    if scale.isVertical {
      add(end, isForward ? "→" : "←", [], style)
    } else {
      add(end, isForward ? "▼" : "▲", [], style)
    }
  }

  /// Adds a marker for a lost message. Messages that are lost at the same point share one, with a count.
  private mutating func addLoss(
    _ arrow: SpaceTimeEvents.Arrow, at end: Point, _ cause: String, _ style: Style
  ) {
    let name = arrow.name
    guard arrow.isLostEarly else {
      add(end, "×", Self.lossLabels(name.numbered, cause), style)
      return
    }
    // Lanes on adjacent rows have no space between them, so put the symbol on the sender's lane.
    var point = end
    if scale.step == 1, !scale.isVertical, let lane = scale.lane(of: name.from) {
      point.y = scale.line(lane)
    }
    let burst = Burst(from: name.from, place: point, cause: cause)
    if let index = bursts.firstIndex(where: { $0.burst.isOne(with: burst) }) {
      bursts[index].names.append(name)
    } else {
      bursts.append((burst, marks.count, [name]))
      add(point, "×", [], style)
    }
  }

  private mutating func finishBursts() {
    for (burst, index, names) in bursts {
      let kinds = Set(names.map(\.kind))
      let distinctNames = Set(names.map(\.numbered))
      let commonKind = kinds.count == 1 ? names[0].kind : "messages"
      let name = distinctNames.count == 1 ? names[0].numbered : commonKind
      marks[index].count = names.count
      marks[index].labels = Self.lossLabels(name, burst.cause)
    }
  }

  private static func lossLabels(_ name: String, _ cause: String) -> [String] {
    ["\(name) lost: \(cause)", "\(name): \(cause)"]
  }

  private func cell(_ dot: Point) -> Point { Point(dot.x >> 1, dot.y >> 2) }

  /// Draws a stub for each message in a node's view, since the node only sees its own end of the arrow.
  private mutating func drawStubs(on canvas: inout Canvas) {
    var layers = LineLayers(scale.room, theme.glyphs)
    let style = theme.style(.activeWire)
    let length = Duration.microseconds(scale.perCell * 3)
    for event in chronicle.events {
      guard let name = event.message, name.from != name.to else { continue }
      let isSend = event.kind == .send
      guard isSend || event.kind == .receive else { continue }
      let gap = scale.gapShare(from: isSend ? name.from : name.to, to: isSend ? name.to : name.from) * 0.7
      func dot(_ time: Instant, _ fraction: Double) -> Point {
        scale.dot(time, from: name.from, to: name.to, share: fraction)
      }
      let near = dot(event.time, isSend ? 0 : 1)
      let far = isSend ? dot(event.time + length, gap) : dot(event.time - length, 1 - gap)
      layers.add(isSend ? [near, far] : [far, near], style)
      add(cell(far), nil, [name.numbered], style)
      if !isSend { addHead(name, cell(near), style) }
    }
    layers.draw(on: &canvas, last: [])
  }

  // MARK: Events

  /// Returns the event nearest to a point, if there's one within two columns or one row.
  func event(at point: Point) -> TraceEvent? {
    var best: (distance: Int, event: TraceEvent)?
    for event in chronicle.events {
      guard let node = event.node, let lane = scale.lane(of: node), scale.shows(event.time) else { continue }
      let position = scale.cell(event.time, lane)
      let distance = abs(position.x - point.x) + 2 * abs(position.y - point.y)
      // On a tie, prefer the later event. The earlier ones are a key press away.
      if distance <= 2, distance <= best?.distance ?? .max { best = (distance, event) }
    }
    return best?.event
  }

  private func drawEvents(on canvas: inout Canvas) {
    var topPriorities: [Point: Int] = [:]
    var letters: [(point: Point, event: TraceEvent)] = []
    for event in chronicle.events {
      guard let node = event.node, let lane = scale.lane(of: node), scale.shows(event.time) else { continue }
      let point = scale.cell(event.time, lane)
      let priority = rank(event.index)
      if event.index == pane.chosen?.index { canvas.cursor = point }
      if letter(event.index) != nil { letters.append((point, event)) }
      guard priority >= topPriorities[point] ?? 0 else { continue }
      topPriorities[point] = priority
      canvas[point] = sign(event, priority, lane)
    }
    // If several lettered events share a cell, shift the later ones right so that all are visible.
    var occupied: Set<Point> = []
    for (point, event) in letters {
      guard let letter = letter(event.index) else { continue }
      var point = point
      while occupied.contains(point) { point.x += 1 }
      occupied.insert(point)
      canvas[point] = letter
    }
  }

  /// Returns the letter for an event that the learner has picked or the lesson asks about.
  private func letter(_ index: Int) -> Cell? {
    if let pick = pane.picks.firstIndex(of: index) {
      return Cell(pick == 0 ? "A" : "B", theme.style(.selection))
    }
    guard let position = pane.asked.firstIndex(where: { $0?.index == index }), position < 26,
      let letter = Unicode.Scalar(UInt32(UInt8(ascii: "a")) + UInt32(position))
    else { return nil }
    let isSelected = index == pane.chosen?.index
    return Cell(
      letter, isSelected ? theme.style(.selection) : theme.style(.accent).adding([.bold, .underline]))
  }

  /// Returns an event's drawing priority when several share a cell: 4 if it's picked, 3 if it's selected, 2
  /// if it's in a causal cone, and 1 otherwise.
  func rank(_ index: Int) -> Int {
    if pane.picks.contains(index) { return 4 }
    if index == pane.chosen?.index { return 3 }
    return cones.past.contains(index) || cones.future.contains(index) ? 2 : 1
  }

  private func sign(_ event: TraceEvent, _ priority: Int, _ lane: Int) -> Cell {
    if priority == 3 { return Cell("◆", pane.current) }
    if cones.past.contains(event.index) { return Cell("■", pane.past) }
    if cones.future.contains(event.index) { return Cell("►", pane.future) }
    if pane.chosen != nil, !pane.drawsSnapshot { return Cell("○", theme.style(.muted)) }
    return Cell("●", colours[lane])
  }
}
