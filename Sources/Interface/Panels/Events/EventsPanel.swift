import Engine
import Sessions
import Stage
import Stories
import TUI

extension PanelID { package static let events = PanelID("events") }

/// The run's events, one per line, with a cursor, filters and search.
struct EventsPanel: Panel {
  static let info = PanelInfo(
    id: .events, title: "What happened",
    traits: [.showsInNodeView, .searchable, .scrollable],
    view: ViewInfo(name: "events", help: "everything that has happened"),
    keys: [
      PanelKey(key: .enter, help: "jump to the selected event"),
      PanelKey(key: .character("O"), help: "show each node's events in turn"),
      PanelKey(key: .character("K"), help: "show each kind of event in turn"),
      PanelKey(key: .character("F"), help: "show only the events that contain some text"),
      PanelKey(key: .character("A"), help: "show all events again"),
      PanelKey(key: .pageUp, help: "previous page of events"),
      PanelKey(key: .pageDown, help: "next page of events"),
      PanelKey(key: .home, help: "the first event"),
      PanelKey(key: .end, help: "the newest event"),
    ])

  /// The maximum number of events that one search examines.
  private static let searchLimit = 100_000

  /// The trace index under the cursor, or nil to follow the newest event.
  var cursor: Int?
  private(set) var filter = EventFilter.all
  private(set) var scan = EventScan()
  /// The run that `scan` belongs to, or nil if it has to start over.
  private var scanGeneration: Int?

  let preferredSize: PreferredSize? = PreferredSize(size: Size(70, 12), minimumWidth: 56)

  static func availability(in context: ViewContext) -> Availability { .all }

  func isEmpty(in context: ViewContext) -> Bool {
    context.audience == .everyone && context.world.traceCount == 0
  }

  // MARK: The list

  mutating func refresh(in context: ViewContext) {
    if let cursor, cursor >= context.world.traceCount { self.cursor = nil }
    // Another run may not have the node.
    if let name = filter.node, context.roster.id(named: name) == nil {
      filter.node = nil
      scan = EventScan(traceCount: context.world.traceCount)
    }
    load(rowsAboveCursor: context.size.height, in: context)
  }

  func isLoading(in context: ViewContext) -> Bool {
    filter != .all && !scan.isComplete && scan.count < wantedCount(rowsAboveCursor: context.size.height)
  }

  /// Scans a little more of the trace, so that the screen stays responsive.
  private mutating func load(rowsAboveCursor rows: Int, in context: ViewContext) {
    guard filter != .all else { return }
    let traceCount = context.world.traceCount
    if scanGeneration != context.generation { scan = EventScan(traceCount: traceCount) }
    scanGeneration = context.generation
    // Putting an event into words takes far longer than checking its kind or its node.
    let limit = filter.text == nil ? 50_000 : 2_000
    let isMatch = filter.predicate(
      in: context.world, filter.text == nil ? EventWording() : Self.wording(in: context))
    scan.follow(traceCount: traceCount, limit: limit, where: isMatch)
    scan.extend(toCount: wantedCount(rowsAboveCursor: rows), limit: limit, where: isMatch)
  }

  /// Matching text is slow, so that stops once the screen is full. Any other filter counts all its matches.
  private func wantedCount(rowsAboveCursor rows: Int) -> Int {
    guard filter.text != nil else { return .max }
    return rows + (cursor.map { cursor in scan.count - scan.partitioningIndex { $0 >= cursor } } ?? 0)
  }

  private func list(in context: ViewContext) -> EventList {
    let count = context.world.traceCount
    guard filter != .all else { return EventList(matches: nil, endIndex: count) }
    return EventList(matches: scan, endIndex: scan.partitioningIndex { $0 >= count })
  }

  /// Returns the trace index under the cursor, which is the newest listed event until the cursor is moved.
  func eventUnderCursor(in context: ViewContext) -> Int? {
    let list = list(in: context)
    return list.isEmpty ? nil : list[cursorRow(in: list)]
  }

  private func cursorRow(in list: EventList) -> Int {
    max(0, list.indices.partitioningIndex { list[$0] > cursor ?? .max } - 1)
  }

  private static func wording(in context: ViewContext) -> EventWording {
    EventWording(requestLabels: context.run.allRequestLabels(in: context.lesson))
  }

  // MARK: Drawing

  func draw(on canvas: inout Canvas, in rect: Rect, _ context: ViewContext, _ frame: PanelFrame) {
    pane(in: context, frame.theme, in: rect, isFocused: isFocused(in: context)).draw(on: &canvas, in: rect)
  }

  private func pane(in context: ViewContext, _ theme: Theme, in rect: Rect, isFocused: Bool) -> EventsPane {
    let rows = max(1, rect.height - (rect.height >= 3 ? 2 : 0) - (filter == .all ? 0 : 1))
    let world = context.world
    let list = list(in: context)
    let selected = cursor.flatMap { _ in eventUnderCursor(in: context) }
    let end = selected == nil ? list.count : min(list.count, max(cursorRow(in: list) + rows / 2 + 1, rows))
    let records = (max(0, end - rows)..<end).map { world.traceView(list[$0]) }
    var pane = EventsPane(
      records, count: world.traceCount, roster: context.roster, theme: theme,
      selected: isFocused ? selected : nil,
      audience: context.audience, isFocused: isFocused)
    pane.clock = context.now
    pane.showsNow = records.last?.index == world.traceCount - 1
    pane.usesSingleRows = selected != nil
    if records.contains(where: { $0.kind == .command || $0.kind == .serve }) {
      pane.wording = Self.wording(in: context)
    }
    if filter != .all { pane.filter = (filterSentence(in: context), matchCountText(in: context)) }
    guard isFocused else { return pane }
    pane.keys = [("O", "node"), ("K", "kind"), ("F", "text")] + (filter == .all ? [] : [("A", "show all")])
    pane.keys += [("/", "find")] + (cursor == nil ? [] : [("enter", "jump there")])
    return pane
  }

  private func filterSentence(in context: ViewContext) -> String {
    if !scan.isEmpty { return "Only \(filter.summary)" }
    return scan.isComplete ? "There are no \(filter.summary)." : "Looking for \(filter.summary)…"
  }

  private func matchCountText(in context: ViewContext) -> String {
    let matches = (scan.isComplete ? "" : "at least ") + groupedText(scan.count)
    return "\(matches) of \(counted(context.world.traceCount, "event"))"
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
      guard let index = eventUnderCursor(in: context) else { return [Self.nothingToShow] }
      cursor = nil
      return [.jump(toEvent: index)]
    case .key(let key): return changeFilter(with: key, in: context)
    case .filter(let filter): return [apply(filter, in: context)]
    case .click(let click): return select(at: click.point, in: context)
    case .find(let isNewSearch):
      return [.pause] + find(includingCursor: isNewSearch, in: context)
    case .audienceChanged:
      cursor = nil
      return []
    default: return nil
    }
  }

  private static let nothingToShow = Intent.showMessage("No events to show.")

  private mutating func moveCursor(by step: Int, in context: ViewContext) -> [Intent] {
    if step < 0 { loadAll(rowsAboveCursor: -step, in: context) }
    let list = list(in: context)
    guard !list.isEmpty else { return [Self.nothingToShow] }
    let current = cursorRow(in: list)
    let next = (current + step).clamped(toLast: list.count - 1)
    cursor = list[next]
    let boundary = step < 0 ? "First: " : "Last: "
    let prefix = next == current ? boundary : ""
    return [
      .pause,
      .showMessage(
        StatusText(prefix + Self.summary(of: context.world.traceView(list[next]))),
        hint: StatusHint.jumpToCause),
    ]
  }

  /// Scans until there are enough matches above the cursor, or the learner gives up.
  private mutating func loadAll(rowsAboveCursor rows: Int, in context: ViewContext) {
    func isShort() -> Bool { filter != .all && !scan.isComplete && cursorRow(in: list(in: context)) < rows }
    guard isShort() else { return }
    context.progress.start("Looking for \(filter.summary)")
    while isShort(), context.progress.report(Double(scan.scanned.count) / Double(scan.scanned.upperBound)) {
      load(rowsAboveCursor: rows + 2, in: context)
    }
  }

  private mutating func select(at point: Point, in context: ViewContext) -> [Intent] {
    guard let rect = context.rect else { return [] }
    let pane = pane(in: context, Theme(), in: rect, isFocused: true)
    let top = rect.y + (filter == .all ? 1 : 2)
    if pane.usesSingleRows, let record = pane.records[ifPresent: point.y - top] { cursor = record.index }
    return moveCursor(by: 0, in: context)
  }

  private static func summary(of record: TraceEntry) -> String {
    "\(eventTimeText(record.time)) s, \(record.sentence)"
  }

  // MARK: Filtering

  private mutating func changeFilter(with key: Key, in context: ViewContext) -> [Intent]? {
    /// After the last choice comes nil, which lets everything through.
    func next<Choice: Equatable>(after current: Choice?, in choices: [Choice]) -> Choice? {
      choices[ifPresent: current.flatMap(choices.firstIndex).map { $0 + 1 } ?? 0]
    }
    var changed = filter
    switch key {
    case .character("O"):
      let ids = context.roster.ids.filter { context.audience.canSee($0) && !context.world.node($0).isSpare }
      let first = ids.firstIndex { $0 == context.selectedNode } ?? 0
      changed.node = next(after: filter.node, in: (ids[first...] + ids[..<first]).map(context.roster.name))
    case .character("K"): changed.kind = next(after: filter.kind, in: EventFilter.kinds.map(\.kind))
    case .character("F"):
      changed.text = nil
      return [.prompt("filter \(changed == .all ? "" : changed.arguments + " ")text ")]
    case .character("A"): changed = .all
    default: return nil
    }
    return [apply(changed, in: context)]
  }

  private mutating func apply(_ filter: EventFilter, in context: ViewContext) -> Intent {
    if let node = filter.node, context.roster.id(named: node) == nil {
      return .showMessage(StatusText(unknownNameMessage("No node", node, among: context.roster.names)))
    }
    self.filter = filter
    cursor = nil
    scan = EventScan()
    scanGeneration = nil
    return .showMessage(filter == .all ? "Showing all events." : "Showing only \(filter.summary).")
  }

  // MARK: Searching

  /// Moves to the next match. The cursor starts at the newest event, so the search goes back in time. In a
  /// replay, it then wraps around to the end, and takes the playhead along.
  private mutating func find(includingCursor: Bool, in context: ViewContext) -> [Intent] {
    let world = context.world
    let quoted = quotedForMessage(context.searchText)
    context.progress.start("Looking for \(quoted)")
    let end = eventUnderCursor(in: context).map { includingCursor ? $0 + 1 : $0 } ?? 0
    var match = lastMatch(among: 0..<end, of: world, in: context)
    let whole = context.isReplay && match == nil ? context.run.session?.worldAtEnd : nil
    if let whole {
      match = lastMatch(among: (0..<whole.traceCount).dropFirst(end), of: whole, in: context)
    }
    guard let (row, record) = match else {
      let isPartial = max(end, (whole?.traceCount ?? 0) - end) > Self.searchLimit
      let limit = isPartial ? " The search stopped after \(counted(Self.searchLimit, "event"))." : ""
      return [.showMessage("No \(whole == nil ? "earlier " : "")event matches \(quoted).\(limit)")]
        + (includingCursor ? [.searchStory] : [])
    }
    cursor = row
    return (row < world.traceCount ? [] : [.seek(record.time)])
      + [.showMessage(StatusText(Self.summary(of: record)), hint: StatusHint.findEarlier)]
  }

  private func lastMatch(among rows: Range<Int>, of world: any WorldView, in context: ViewContext)
    -> (row: Int, record: TraceEntry)?
  {
    let wording = Self.wording(in: context)
    let isListed = filter.predicate(in: world, wording)
    let isFound = EventFilter(text: context.searchText).predicate(in: world, wording)
    let scanCount = Double(min(Self.searchLimit, rows.count))
    for (count, row) in zip(1...Self.searchLimit, rows.reversed()) {
      if count % 500 == 0, !context.progress.report(Double(count) / scanCount) { break }
      if isListed(row), isFound(row) { return (row, world.traceView(row)) }
    }
    return nil
  }
}

/// The trace indices of the listed events, oldest first.
private struct EventList: RandomAccessCollection {
  /// The events that match the filter, or nil if there's none.
  let matches: EventScan?
  let startIndex = 0
  let endIndex: Int

  subscript(row: Int) -> Int { matches?[row] ?? row }
}
