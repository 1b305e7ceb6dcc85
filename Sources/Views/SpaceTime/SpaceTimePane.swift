import Engine
import TUI
import Wording

/// The run as a space-time diagram: a line for each node and client, time along it, and every message from
/// its send to its receipt. An event that is selected shades what can have caused it and what it can cause.
package struct SpaceTimePane: Pane {
  package var world: any World
  package var theme: Theme
  /// The index of an event in the trace.
  package var selected: Int?
  /// Two events at most that are compared, called A and B.
  package var picks: [Int]
  /// Whether it is asked how the two stand to each other.
  package var asks: Bool
  /// Whose line is in the middle where not all fit.
  package var node: NodeID?
  /// Who looks: only the events of this node are shown.
  package var viewpoint: NodeID?
  /// The clock of who looks; nil: true time.
  package var own: OwnClock?
  package var wish = TimeScale.Wish()
  /// The events that a lesson asks about, called a, b and so on.
  package var asked: [TraceEvent?] = []
  /// The snapshot that is drawn through the picture, and whether the page asks for one.
  package var snapshot: DrawnSnapshot?
  package var drawsSnapshot = false
  package var isFocused: Bool
  /// What stands beside events, and where the vectors among it are from.
  package var stamps = Stamps.lamport
  package var log = StampLog()
  /// Of the selected event, as far as they are known, and of which course of the run.
  package var cones = CausalCones()
  package var generation = 0

  package init(
    _ world: any World, theme: Theme, selected: Int? = nil, picks: [Int] = [], asks: Bool = false,
    node: NodeID? = nil, viewpoint: NodeID? = nil, isTurned: Bool = false, isFocused: Bool = false
  ) {
    self.world = world
    self.theme = theme
    self.selected = selected
    self.picks = picks
    self.asks = asks
    self.node = node
    self.viewpoint = viewpoint
    self.isFocused = isFocused
    wish.isTurned = isTurned
    wish.isFoggy = viewpoint != nil
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    canvas.clipped(to: rect) { canvas in
      let (room, legend) = places(in: rect)
      let scale = scale(in: room)
      frame(scale).draw(on: &canvas, in: rect, glyphs: theme.glyphs)
      if room.width >= 12, room.height >= 3, !scale.lanes.isEmpty {
        canvas.clipped(to: room) { canvas in
          var picture = SpaceTimePicture(self, scale)
          picture.draw(on: &canvas, in: room)
        }
        drawLegend(on: &canvas, in: legend)
      }
      theme.settle(&canvas, in: rect)
    }
  }

  /// The event that is drawn at a place.
  package func event(at point: Point, in rect: Rect) -> TraceEvent? {
    let (room, _) = places(in: rect)
    let scale = scale(in: room)
    guard room.width >= 12, room.height >= 3, !scale.lanes.isEmpty else { return nil }
    return SpaceTimePicture(self, scale).event(at: point)
  }
  /// The room of the picture, and of the line that says what its signs mean.
  func places(in rect: Rect) -> (room: Rect, legend: Rect) {
    let inside = rect.inset(by: 1)
    let room = Rect(x: inside.x + 1, y: inside.y, width: inside.width - 2, height: inside.height)
    if chosen != nil, room.height >= 8 { return room.split(bottom: 1) }
    return (room, Rect(x: 0, y: 0, width: 0, height: 0))
  }

  /// The selected event, where it is still in the trace.
  var chosen: TraceEvent? {
    guard let selected, (0..<world.traceCount).contains(selected) else { return nil }
    let event = world.traceEvent(selected)
    return viewpoint == nil || event.node == viewpoint ? event : nil
  }

  /// What the selected event can have to do with, of what is shown.
  func cones(of event: TraceEvent, backTo first: Int?) -> CausalCones {
    var cones = cones
    cones.follow(event, in: world, generation: generation)
    cones.extend(backTo: first ?? event.index, in: world)
    return cones
  }

  package func scale(in room: Rect) -> TimeScale {
    TimeScale(world, in: room, focus: chosen?.node ?? node, wish)
  }

  private func frame(_ scale: TimeScale) -> Frame {
    let arrow = scale.isVertical ? "▼" : "→"
    let cell = scale.isVertical ? "row" : "column"
    let title = viewpoint.map { "Space-time · what \(world.roster.name($0)) saw" } ?? "Space-time"
    var note = ""
    if isFocused {
      note = asks ? "A and B: 1 before · 2 after · 3 concurrent" : "arrows event · enter pick · ( ) scale"
      if drawsSnapshot { note = "arrows event · enter puts the line after it · ( ) scale" }
    }
    let hidden = world.roster.count - scale.lanes.count
    let right = "time \(arrow) \(brief(.microseconds(scale.perCell)))/\(cell)"
    return theme.frame(
      title, right: hidden > 0 ? "\(hidden) more · \(right)" : right, note: note, isFocused: isFocused)
  }

  /// What the signs mean, and which event is selected.
  private func drawLegend(on canvas: inout Canvas, in rect: Rect) {
    guard let chosen, !rect.isEmpty else { return }
    let muted = theme.style(.muted)
    let words = world.traceLine(chosen.index).sentence
    let stamp = stampWords(chosen).map { " · \($0)" } ?? ""
    let what = " \(words.hasSuffix(".") ? String(words.dropLast()) : words)\(stamp)"
    if drawsSnapshot {
      let words = what.fitted(to: rect.width - 1)
      canvas.write([Span("◆", current), Span(words)], at: Point(rect.x, rect.y), width: rect.width)
      return
    }
    let signs = [
      Span("■", past), Span(" past  ", muted), Span("►", future), Span(" future  ", muted), Span("○", muted),
      Span(" concurrent", muted),
    ]
    let tail = signs.map(\.text.columns).reduce(0, +)
    let room = rect.width - tail - 3
    if room >= 14 {
      canvas.write(
        [Span("◆", current), Span(what.fitted(to: room))], at: Point(rect.x, rect.y), width: room + 1)
      canvas.write(signs, at: Point(rect.maxX - tail, rect.y), width: tail)
    } else {
      canvas.write([Span("◆ this  ", current)] + signs, at: Point(rect.x, rect.y), width: rect.width)
    }
  }

  /// Returns the timestamp beside an event. A node's view has none, since they reveal events elsewhere.
  func stamp(_ event: TraceEvent) -> String? {
    guard viewpoint == nil else { return nil }
    return switch stamps {
    case .none: nil
    case .lamport: "\(event.lamport)"
    case .vector: log.stamp(of: event).map { brief(.clock($0)) }
    }
  }
  /// The same with the name of the clock.
  package func stampWords(_ event: TraceEvent) -> String? {
    stamp(event).map { (stamps == .lamport ? "Lamport " : "vector ") + $0 }
  }

  var past: Style { theme.style(.accent) }
  var future: Style { theme.style(.good) }
  var current: Style { theme.style(.accent).adding(.bold) }
}
