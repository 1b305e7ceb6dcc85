import Engine
import Sessions
import Stage
import TUI

extension PanelID { package static let events = PanelID("events") }

/// The run's events, one per line, with a cursor and search.
struct EventsPanel: Panel {
  static let info = PanelInfo(
    id: .events, title: "What happened",
    traits: [.showsInNodeView, .searchable, .scrollable],
    view: ViewInfo(name: "events", help: "everything that has happened"),
    keys: [
      PanelKey(key: .enter, help: "jump to the selected event"),
      PanelKey(key: .pageUp, help: "previous page of events"),
      PanelKey(key: .pageDown, help: "next page of events"),
      PanelKey(key: .home, help: "the first event"),
      PanelKey(key: .end, help: "the newest event"),
    ])

  /// The maximum number of events that one key press scans.
  private static let scanLimit = 100_000
  private static let emptyMessage = "No events to show."

  /// The trace index under the cursor, or nil to follow the newest event.
  var cursor: Int?

  let preferredSize: PreferredSize? = PreferredSize(size: Size(70, 12), minimumWidth: 56)

  static func availability(in context: ViewContext) -> Availability { .all }

  func isEmpty(in context: ViewContext) -> Bool {
    context.audience == .everyone && context.world.traceCount == 0
  }

  // MARK: The list

  mutating func refresh(in context: ViewContext) {
    if let cursor, cursor >= context.world.traceCount { self.cursor = nil }
  }

  /// Returns the trace index under the cursor, which is the newest event until the cursor is moved.
  func eventUnderCursor(in context: ViewContext) -> Int? {
    let count = context.world.traceCount
    return count > 0 ? min(cursor ?? .max, count - 1) : nil
  }

  // MARK: Drawing

  func draw(on canvas: inout Canvas, in rect: Rect, _ context: ViewContext, _ frame: PanelFrame) {
    pane(in: context, frame.theme, in: rect, isFocused: isFocused(in: context)).draw(on: &canvas, in: rect)
  }

  private func pane(in context: ViewContext, _ theme: Theme, in rect: Rect, isFocused: Bool) -> EventsPane {
    let rows = max(1, rect.height - (rect.height >= 3 ? 2 : 0))
    let world = context.world
    let count = world.traceCount
    let selected = cursor.flatMap { _ in eventUnderCursor(in: context) }
    let lastRow = selected.map { min(count - 1, max($0 + rows / 2, rows - 1)) } ?? count - 1
    let records = lastRow < 0 ? [] : (max(0, lastRow - rows + 1)...lastRow).map(world.traceView)
    var pane = EventsPane(
      records, count: world.traceCount, roster: context.roster, theme: theme,
      selected: isFocused ? selected : nil,
      audience: context.audience, isFocused: isFocused)
    pane.showsNow = selected == nil || lastRow == count - 1
    pane.usesSingleRows = selected != nil
    // In a replay, Enter takes over until an event is selected.
    if isFocused { pane.note = context.isReplay && cursor == nil ? "/ find" : "enter jump there · / find" }
    return pane
  }

  // MARK: Input

  func status(in context: ViewContext) -> PanelStatus {
    PanelStatus(handlesEnter: cursor != nil)
  }

  mutating func handle(_ event: PanelEvent, in context: ViewContext) -> [Intent]? {
    switch event {
    case .move(let move) where move.isVertical: return moveCursor(by: move.step, in: context)
    case .key(.pageUp): return moveCursor(by: -context.pageHeight, in: context)
    case .key(.pageDown): return moveCursor(by: context.pageHeight, in: context)
    case .key(.home): return moveCursor(by: -context.world.traceCount, in: context)
    case .key(.end):
      cursor = nil
      return [.showMessage("Following new events as they happen.")]
    case .key(.enter):
      guard let index = eventUnderCursor(in: context) else { return [.showMessage(Self.emptyMessage)] }
      cursor = nil
      return [.jump(toEvent: index)]
    case .click(let click): return select(at: click.point, in: context)
    case .find(let isNewSearch):
      return [.pause] + find(includingCursor: isNewSearch, in: context)
    case .audienceChanged:
      cursor = nil
      return []
    default: return nil
    }
  }

  private mutating func moveCursor(by step: Int, in context: ViewContext) -> [Intent] {
    guard let current = eventUnderCursor(in: context) else { return [.showMessage(Self.emptyMessage)] }
    let next = (current + step).clamped(toLast: context.world.traceCount - 1)
    cursor = next
    let boundary = step < 0 ? "First: " : "Last: "
    let prefix = next == current ? boundary : ""
    return [
      .pause,
      .showMessage(prefix + Self.summary(of: context.world.traceView(next)), hint: StatusHint.jumpToCause),
    ]
  }

  private mutating func select(at point: Point, in context: ViewContext) -> [Intent] {
    guard let rect = context.rect else { return [] }
    let pane = pane(in: context, Theme(), in: rect, isFocused: true)
    if pane.usesSingleRows, let record = pane.records[ifPresent: point.y - rect.y - 1] {
      cursor = record.index
    }
    return moveCursor(by: 0, in: context)
  }

  private static func summary(of record: TraceEntry) -> String {
    "\(timestampText(record.time)) s, \(record.sentence)"
  }

  /// Moves to the next match. The cursor starts at the newest event, so the search goes back in time. In a
  /// replay, it then wraps around to the end, and takes the playhead along.
  private mutating func find(includingCursor: Bool, in context: ViewContext) -> [Intent] {
    let world = context.world
    let quoted = quotedForMessage(context.searchText)
    context.progress.start("Looking for \(quoted)")
    let end = eventUnderCursor(in: context).map { includingCursor ? $0 + 1 : $0 } ?? 0
    var match = Self.lastMatch(among: 0..<end, of: world, in: context)
    let whole = context.isReplay && match == nil ? context.run.session?.worldAtEnd : nil
    if let whole {
      match = Self.lastMatch(among: (0..<whole.traceCount).dropFirst(end), of: whole, in: context)
    }
    guard let (row, record) = match else {
      return [.showMessage("No \(whole == nil ? "earlier " : "")event matches \(quoted).")]
    }
    cursor = row
    return (row < world.traceCount ? [] : [.seek(record.time)])
      + [.showMessage(Self.summary(of: record), hint: StatusHint.findEarlier)]
  }

  private static func lastMatch(among rows: Range<Int>, of trace: some TraceSource, in context: ViewContext)
    -> (row: Int, record: TraceEntry)?
  {
    let needle = context.searchText.lowercased()
    let scanCount = Double(min(scanLimit, rows.count))
    for (count, row) in zip(1...scanLimit, rows.reversed()) {
      if count % 500 == 0, !context.progress.report(Double(count) / scanCount) { break }
      let record = trace.traceView(row)
      if searchableText(record, trace.roster).contains(needle) { return (row, record) }
    }
    return nil
  }

  /// Returns the lowercase text that searches are matched against.
  private static func searchableText(_ record: TraceEntry, _ roster: Roster) -> String {
    let endpoints = [record.node, record.peer].compactMap { $0.map(roster.name) }.joined(separator: " ")
    return "\(endpoints) \(record.roundedText) \(record.message?.kind ?? "")".lowercased()
  }
}
