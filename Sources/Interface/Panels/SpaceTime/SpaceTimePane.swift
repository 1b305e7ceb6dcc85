import Engine
import Figures
import Sessions
import Stage
import TUI

/// Draws the run as a space-time diagram, with a lane for each node and client and an arrow for each message.
/// Selecting an event highlights its causal past and future.
struct SpaceTimePane: Pane {
  var world: any WorldView
  var theme: Theme
  /// The trace index of the selected event.
  var selected: Int?
  /// The trace indices of up to two events being compared, labeled A and B.
  var picks: [Int] = []
  /// Whether the learner is being asked how A and B are ordered.
  var awaitsAnswer = false
  /// Whether the lesson picks the events, so that the learner can't select any.
  var isQuiz = false
  /// Whether the step asks about pairs of events, or is discussing the answers.
  var isAboutPairs = false
  /// The node to center on if not all lanes fit.
  var node: NodeID?
  var scaleOptions = TimeScale.Options()
  /// The snapshot that the learner has drawn, if any.
  var snapshot: DrawnSnapshot?
  /// Whether the page is about a snapshot, in which case causal cones aren't shown.
  var isSnapshotMode = false
  /// Whether the page explains `snapshot` instead of asking for one, in which case the note adds it up.
  var explainsSnapshot = false
  var isFocused = false
  /// The keys to offer in place of the usual note.
  var keys: [KeyHint] = []
  /// The kind of timestamp to show next to events.
  var timestampKind = TimestampKind.lamport
  /// The source of vector timestamps.
  var timestampLog = TimestampLog()
  /// The selected event's causal cones (its past and future), as far as they've been computed.
  var cachedCones: CausalCones?

  func draw(on canvas: inout Canvas, in rect: Rect) {
    canvas.withClip(to: rect) { canvas in
      let (area, legend) = areas(in: rect)
      let scale = scale(in: area)
      frame(scale).draw(on: &canvas, in: rect, glyphs: theme.glyphs)
      if let picture = picture(scale, in: area) {
        canvas.withClip(to: area) { picture.draw(on: &$0, in: area) }
        drawLegend(on: &canvas, in: legend)
      }
      KeyCaps(keys, width: area.width).draw(on: &canvas, at: Point(area.x, rect.maxY - 1), theme: theme)
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  /// Returns the event that's drawn at a point.
  func event(at point: Point, in rect: Rect) -> TraceEvent? {
    let area = areas(in: rect).diagram
    return picture(scale(in: area), in: area)?.event(at: point)
  }

  /// Returns nil if there's no room for a diagram.
  private func picture(_ scale: TimeScale, in area: Rect) -> SpaceTimePicture? {
    area.width >= 12 && area.height >= 3 && !scale.lanes.isEmpty ? SpaceTimePicture(self, scale) : nil
  }

  /// Returns the areas of the diagram and of its legend, which is empty unless an event is selected and the
  /// pane is tall enough.
  func areas(in rect: Rect) -> (diagram: Rect, legend: Rect) {
    let inside = rect.inset(by: 1)
    let area = Rect(x: inside.x + 1, y: inside.y, width: inside.width - 2, height: inside.height)
    if selectedEvent != nil, !explainsSnapshot, area.height >= 8 { return area.split(bottom: 1) }
    return (area, Rect(x: 0, y: 0, width: 0, height: 0))
  }

  /// The selected event, if it's still in the trace.
  var selectedEvent: TraceEvent? {
    guard let selected, (0..<world.traceCount).contains(selected) else { return nil }
    return world.traceEvent(selected)
  }

  /// Returns the selected event's causal cones, with the past extended back to the trace index `first`.
  func cones(backTo first: Int) -> CausalCones? {
    // In snapshot mode, the highlighting shows the snapshot's contents instead.
    guard let event = selectedEvent, world.audience == .everyone, !isSnapshotMode else { return nil }
    var cones = cachedCones.flatMap { $0.event == event ? $0 : nil } ?? CausalCones(of: event)
    cones.extend(in: world, backTo: first)
    return cones
  }

  func scale(in area: Rect) -> TimeScale {
    TimeScale(world, in: area, focus: selectedEvent?.node ?? node, scaleOptions)
  }

  private func frame(_ scale: TimeScale) -> PanelHeading {
    let arrow = scale.isVertical ? "▼" : "→"
    let title = world.audience.node.map { "Space-time · what \(world.roster.name($0)) saw" } ?? "Space-time"
    var note = ""
    if isFocused, keys.isEmpty {
      note =
        awaitsAnswer ? "A and B: 1 before · 2 after · 3 concurrent" : "arrows event · enter pick"
      if isQuiz, !awaitsAnswer { note = "Enter for the next pair" }
      if isSnapshotMode { note = "Arrows select an event · Enter cuts after it" }
    }
    if explainsSnapshot { note = snapshot?.content.sumText(in: world).map { "┃ the cut: \($0)" } ?? "" }
    let hiddenCount = scale.hiddenLaneCount
    let right = "time \(arrow) \(abbreviated(.microseconds(scale.microsecondsPerCell)))/\(scale.cellName)"
    return theme.frame(
      title, right: hiddenCount > 0 ? "\(hiddenCount) more · \(right)" : right, note: note,
      isFocused: isFocused)
  }

  /// Draws a description of the selected event and a key to the symbols.
  private func drawLegend(on canvas: inout Canvas, in rect: Rect) {
    guard let event = selectedEvent, !rect.isEmpty else { return }
    let muted = theme.style(.muted)
    let sentence = world.traceView(event.index).sentence
    let stamp = labeledTimestamp(event).map { " · \($0)" } ?? ""
    let summary = " \(sentence.hasSuffix(".") ? String(sentence.dropLast()) : sentence)\(stamp)"
    // The status line has the whole sentence, so a narrow legend can do without it.
    let name = event.node.map(world.roster.name) ?? ""
    let summaries = [summary, " \(name): \(event.kind.rawValue)\(stamp)", " selected"]
    if isSnapshotMode {
      let text = summaries.first { $0.columns < rect.width } ?? ""
      canvas.write([Span("◆", selectedStyle), Span(text)], at: Point(rect.x, rect.y), width: rect.width)
      return
    }
    let key = [
      Span("■", pastStyle), Span(" past  ", muted), Span("►", futureStyle), Span(" future  ", muted),
      Span("○", muted),
      Span(" concurrent", muted),
    ]
    let keyWidth = key.columns
    let summaryWidth = rect.width - keyWidth - 3
    if isAboutPairs, stamp.isEmpty, picks.contains(event.index) {
      // The event is drawn as A or B, and its message could give away a clock that the lesson is hiding.
      canvas.write([Span(" ")] + key, at: Point(rect.x, rect.y), width: rect.width)
    } else if let text = summaries.first(where: { $0.columns <= summaryWidth }) {
      canvas.write(
        [Span("◆", selectedStyle), Span(text)], at: Point(rect.x, rect.y),
        width: summaryWidth + 1)
      canvas.write(key, at: Point(rect.maxX - keyWidth, rect.y), width: keyWidth)
    } else {
      canvas.write([Span("◆ this  ", selectedStyle)] + key, at: Point(rect.x, rect.y), width: rect.width)
    }
  }

  /// Returns the timestamp to show next to an event. A node's view shows none, because timestamps would
  /// reveal events on other nodes.
  func timestampLabel(_ event: TraceEvent) -> String? {
    world.audience == .everyone ? timestampLog.label(of: event, as: timestampKind) : nil
  }

  /// Returns the timestamp with the kind of clock, such as `Lamport 7`.
  func labeledTimestamp(_ event: TraceEvent) -> String? {
    timestampLabel(event).map { "\(timestampKind.name ?? "") \($0)" }
  }

  var pastStyle: Style { theme.style(.accent) }
  var futureStyle: Style { theme.style(State.identity(2)) }
  var selectedStyle: Style { theme.style(.accent).adding(.bold) }
}
