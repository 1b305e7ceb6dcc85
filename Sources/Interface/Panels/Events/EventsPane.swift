import Engine
import Sessions
import Stage
import Stories
import TUI

/// Draws the most recent events, with the newest at the bottom.
package struct EventsPane: Pane {
  /// The events to draw, oldest first.
  package var records: [TraceEntry]
  /// The number of events in the whole trace.
  package var count: Int
  package var roster: Roster
  package var theme: Theme
  /// The trace index of the highlighted event.
  package var selected: Int?
  /// Whose events these are.
  package var audience: Audience
  package var isFocused: Bool
  /// Whether the last of `records` is the event at the playhead, which is marked with `now`.
  package var showsNow = true
  /// Whether long descriptions are truncated to one row instead of wrapping. This is set while the cursor is
  /// in use.
  package var usesSingleRows = false
  /// The keys on the bottom border.
  var keys: [KeyHint] = []
  /// What the filter lets through, and how many events that is. It's nil if there's no filter.
  var filter: (summary: String, count: String)?
  var wording = EventWording()
  /// What the clock beside it reads, if there is one.
  var clock: Instant = .zero

  package init(
    _ records: [TraceEntry], count: Int, roster: Roster, theme: Theme, selected: Int? = nil,
    audience: Audience = .everyone,
    isFocused: Bool = false
  ) {
    self.records = records
    self.count = count
    self.roster = roster
    self.theme = theme
    self.selected = selected
    self.audience = audience
    self.isFocused = isFocused
  }

  /// Creates a pane with the last `limit` events of a run.
  package init(
    _ world: any WorldView, theme: Theme, limit: Int = 120, isFocused: Bool = false
  ) {
    let count = world.traceCount
    let records = (max(0, count - limit)..<count).map(world.traceView)
    self.init(
      records, count: count, roster: world.roster, theme: theme, audience: world.audience,
      isFocused: isFocused)
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    canvas.withClip(to: rect) { canvas in
      let title = audience.node.map { "What \(roster.name($0)) saw" } ?? "What happened"
      let right = filter?.count ?? (audience == .everyone ? counted(count, "event") : "")
      var inside: Rect
      if rect.height >= 3 {
        inside = theme.frame(title, right: right, isFocused: isFocused).draw(
          on: &canvas, in: rect, glyphs: theme.glyphs)
        KeyCaps.draw(keys, on: &canvas, atBottomOf: rect, theme: theme)
      } else {
        inside = rect
      }
      if let filter {
        let summary = Span(filter.summary, theme.style(.accent))
        canvas.write([summary], at: Point(inside.x + 1, inside.y), width: inside.width - 2)
        inside = inside.inset(top: 1)
      } else if records.isEmpty {
        let message = emptyMessage.truncated(to: inside.width - 2)
        canvas.write(message, at: Point(inside.x + 1, inside.y), style: theme.style(.muted))
      }
      drawRecords(
        records, on: &canvas,
        in: Rect(x: inside.x + 1, y: inside.y, width: inside.width - 2, height: inside.height))
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  /// Explains why the list is empty.
  private var emptyMessage: String {
    if let node = audience.node { return "\(roster.name(node)) has seen nothing. Press v to leave its view." }
    return "Nothing yet. Press . for the first event, Space to play."
  }

  /// Draws as many of the newest events as fit. Long descriptions wrap if the pane is tall enough.
  private func drawRecords(_ records: [TraceEntry], on canvas: inout Canvas, in rect: Rect) {
    let endpointsWidth = self.endpointsWidth(records.suffix(rect.height), in: rect.width)
    let indent = 10 + endpointsWidth + 2
    let width = max(8, rect.width - indent)
    var blocks: [(record: TraceEntry, rows: [String])] = []
    var rowCount = 0
    for record in records.reversed() {
      let text = summary(record, width: width)
      let wrapped =
        rect.height >= 10 && !usesSingleRows
        ? TextFlow(text, width: width).lines.map(\.text) : [text.truncated(to: width)]
      guard rowCount + wrapped.count <= rect.height else { break }
      rowCount += wrapped.count
      blocks.append((record, wrapped))
    }
    var y = rect.y
    for (index, block) in blocks.reversed().enumerated() {
      let isNow = showsNow && index == blocks.count - 1
      drawPrefix(
        block.record, isNow: isNow, endpointsWidth: endpointsWidth, on: &canvas,
        in: Rect(x: rect.x, y: y, width: rect.width, height: 1))
      for row in block.rows {
        canvas.write(
          row.truncated(to: width), at: Point(rect.x + indent, y),
          style: bodyStyle(block.record, isNow: isNow))
        y += 1
      }
      // Mark the current event after its text, or in the left margin if the text fills the row.
      let hasSpace = (block.rows.last?.columns ?? 0) + 6 <= width
      if isNow, hasSpace, rect.width > 40 {
        canvas.write("◄ now", at: Point(rect.maxX - 5, y - 1), style: theme.style(.accent))
      } else if isNow, selected != block.record.index {
        canvas[Point(rect.x - 1, y - block.rows.count)] = Cell("◄", theme.style(.accent))
      }
    }
  }

  private func endpointsWidth(_ records: ArraySlice<TraceEntry>, in width: Int) -> Int {
    min(max(14, width / 3), records.map { endpointNames($0).joined(separator: "→").columns }.max() ?? 0)
  }

  /// Formats the event's endpoints, such as `n2` or `n3→n2`, in at most `width` columns. The longer name is
  /// shortened first, so that both stay visible.
  private func endpoints(_ record: TraceEntry, width: Int) -> String {
    let names = endpointNames(record)
    let fullText = names.joined(separator: "→")
    guard fullText.columns > width, names.count == 2 else { return fullText.truncated(to: width) }
    let half = (width - 1) / 2
    let senderWidth = min(names[0].columns, max(half, width - 1 - names[1].columns))
    return names[0].truncated(to: senderWidth) + "→" + names[1].truncated(to: width - 1 - senderWidth)
  }

  /// Returns the name of the event's node, or of a message's sender and receiver. A command has no names.
  private func endpointNames(_ record: TraceEntry) -> [String] {
    guard let node = record.node, record.kind != .command else { return [] }
    guard let peer = record.peer else { return [roster.name(node)] }
    let isIncoming = record.kind == .receive || record.kind == .serve || record.kind == .outcome
    return (isIncoming ? [peer, node] : [node, peer]).map(roster.name)
  }

  /// Draws the columns before the description: the time, a symbol for the kind, and the endpoints.
  private func drawPrefix(
    _ record: TraceEntry, isNow: Bool, endpointsWidth: Int, on canvas: inout Canvas, in rect: Rect
  ) {
    let timeStyle = isNow ? theme.style(.accent) : theme.style(.muted)
    let timestamp = eventTimeText(record.time, beside: clock)
    let isFailure = record.kind == .lost || record.kind == .violation
    let spans = [
      Span(timestamp.rightAligned(to: 7), timeStyle),
      Span(" " + symbol(record.kind) + " ", isFailure ? theme.style(.bad) : timeStyle),
      Span(endpoints(record, width: endpointsWidth), isNow ? timeStyle : .plain),
    ]
    canvas.write(spans, at: Point(rect.x, rect.y), width: rect.width)
    if selected == record.index {
      canvas.moveCursor(to: Point(rect.x, rect.y))
      canvas[Point(rect.x - 1, rect.y)] = Cell(theme.glyph(.selection), theme.style(.selection))
    }
  }

  private func bodyStyle(_ record: TraceEntry, isNow: Bool) -> Style {
    if selected == record.index { return theme.style(.selection) }
    return isNow ? theme.style(.accent) : style(record.kind)
  }

  private func summary(_ record: TraceEntry, width: Int) -> String {
    let text = wording.text(of: record)
    // The endpoints have their own column, so a long description can omit them.
    guard text.columns > width, record.lossReason == .partition, let payload = record.payload else {
      return text
    }
    return "\(record.labels.applied(to: payload).roundedText) is lost: partitioned"
  }

  private func style(_ kind: TraceEntry.Kind) -> Style {
    switch kind {
    case .lost, .violation: theme.style(.bad)
    case .send, .timer, .boot: theme.style(.muted)
    case .command: theme.style(.waiting)
    default: .plain
    }
  }

  private func symbol(_ kind: TraceEntry.Kind) -> String {
    switch kind {
    case .lost, .violation: "×"
    case .send: "►"
    case .receive, .serve: "◄"
    case .command: "▲"
    default: " "
    }
  }
}
