import Conditions
import Drawing
import Engine
import Lessons
import Sessions
import TUI
import Wording

extension PanelID { package static let events = PanelID("events") }

/// What happened, line by line, with a cursor, a filter and a search.
struct EventsPanel: Panel {
  static let id = PanelID.events
  static let keys = [
    TableRow(.enter(id), "enter", "jump to the selected event", "go there", "", in: id),
    TableRow(
      .filterKind, "F", "filter by each kind of event in turn", "kind", "filter kind receive", in: id),
    TableRow(
      .filterNode, "S", "toggle showing only the selected node's events", "by node", "filter node n2",
      in: id),
    TableRow(.page(-1), "pgup", "previous page of events", nil, "", in: id),
    TableRow(.page(1), "pgdn", "next page of events", nil, "", in: id),
    TableRow(.edge(-1), "home", "the first event listed", nil, "", in: id),
    TableRow(.edge(1), "end", "the newest event", nil, "", in: id),
  ]
  static let verbs = [ViewVerb.filter]
  static let keysComeFirst = false
  static let isSearchable = true
  static let isList = true
  static func title(in play: Play) -> String { "What happened" }

  /// The record under the cursor; nil: the newest, whatever comes.
  var cursor: Int?
  private(set) var filter = EventFilter.all
  private(set) var scan = EventScan()

  // MARK: What is listed

  /// How many records are looked at in one go: a text costs far more than a kind.
  private var limit: Int { filter.text == nil ? 100_000 : 2_000 }
  /// How many records a key looks at on its way to something that is far.
  private static let reach = 100_000

  mutating func follow(_ play: Play) {
    if let cursor, cursor >= play.world.traceCount { self.cursor = nil }
    readLines(play, rows: play.size.height, limit: limit)
  }
  func isReading(_ play: Play) -> Bool {
    filter.text != nil && !scan.isComplete && scan.found.count < wanted(play, rows: play.size.height)
  }

  /// Looks for what has room above the cursor. All is counted where that is cheap.
  private mutating func readLines(_ play: Play, rows: Int, limit: Int) {
    guard filter != .all || play.fog != nil else { return }
    let question = EventScan.Question(filter: filter, fog: play.fog, generation: play.session.generation)
    let wanted = filter.text == nil ? .max : wanted(play, rows: rows)
    scan.follow(play.world, question, wanted: wanted, limit: limit)
  }
  /// As many as lie between the newest and so many rows above the cursor.
  private func wanted(_ play: Play, rows: Int) -> Int {
    let list = list(play)
    return rows + (cursor.map { list.count - 1 - list.place(of: $0) } ?? 0)
  }

  private func list(_ play: Play) -> EventList {
    let isAll = filter == .all && play.fog == nil
    return EventList(found: isAll ? nil : scan.found, total: play.world.traceCount)
  }
  /// The record under the cursor: the newest that is listed where it was not moved.
  func eventUnderCursor(in play: Play) -> Int? {
    let list = list(play)
    guard list.count > 0 else { return nil }
    return list[cursor.map { max(0, list.place(of: $0)) } ?? list.count - 1]
  }

  // MARK: Drawing

  func draw(on canvas: inout Canvas, in rect: Rect, _ play: Play, _ frame: PanelFrame) {
    pane(play, frame.theme, in: rect, isFocused: play.focus == Self.id).draw(on: &canvas, in: rect)
  }

  private func pane(_ play: Play, _ theme: Theme, in rect: Rect, isFocused: Bool) -> EventsPane {
    let rows = max(1, rect.height - (rect.height >= 3 ? 2 : 0))
    let list = list(play)
    let count = list.count
    let world = play.world
    let chosen = cursor.flatMap { _ in eventUnderCursor(in: play) }
    let newest = chosen.map { min(count - 1, max(list.place(of: $0) + rows / 2, rows - 1)) } ?? count - 1
    let lines = newest < 0 ? [] : (max(0, newest - rows + 1)...newest).map { world.traceLine(list[$0]) }
    var pane = EventsPane(
      lines, count: world.traceCount, roster: play.roster, theme: theme, selected: isFocused ? chosen : nil,
      fog: play.fog, isFocused: isFocused)
    pane.showsNow = filter == .all && (chosen == nil || newest == count - 1)
    pane.isListed = chosen != nil
    if let fog = play.fog { pane.own = OwnClock(of: fog, in: world) }
    if filter != .all {
      let counted = "\(count)\(scan.isComplete ? "" : "+")"
      pane.counted = play.fog == nil ? "\(counted) of \(world.traceCount)" : counted
      pane.note = "filter \(filter.words)"
    } else if isFocused {
      pane.note = "enter jump there · / find · F kind · S node"
    }
    return pane
  }

  // MARK: Moving

  mutating func move(_ move: Action.Move, in play: inout Play) {
    guard move.isUpright else { return play.moveSelection(move) }
    self.move(by: move.step, in: &play)
  }

  private mutating func move(by step: Int, in play: inout Play) {
    if step < 0 { readLines(play, rows: play.size.height - step, limit: Self.reach) }
    let list = list(play)
    guard let current = eventUnderCursor(in: play) else { return play.say(Self.nothingListed) }
    play.isPlaying = false
    let now = list.place(of: current)
    let next = (now + step).clamped(toLast: list.count - 1)
    cursor = list[next]
    let edge = next == now ? step < 0 ? "First: " : "Last: " : ""
    tell(list[next], after: edge, StatusHint.goesThere, in: &play)
  }
  private func tell(_ index: Int, after edge: String = "", _ hint: String, in play: inout Play) {
    let line = play.world.traceLine(index)
    play.say(edge + "\(clock(play.localTime(line.time))) s, \(line.sentence)", hint: hint)
  }
  private static let nothingListed = "No events to show. Use :filter off to see them all."

  mutating func page(_ sign: Int, wholly: Bool, in play: inout Play) {
    if !wholly {
      move(by: sign * max(1, (play.layout[Self.id]?.height ?? 10) - 3), in: &play)
    } else if sign > 0 {
      cursor = nil
      play.status = "Following new events as they happen."
    } else {
      move(by: -play.world.traceCount, in: &play)
    }
  }

  mutating func press(_ click: Click, in rect: Rect, in play: inout Play) -> [Request] {
    let pane = pane(play, Theme(), in: rect, isFocused: true)
    let row = click.point.y - rect.y - 1
    if pane.isListed, pane.lines.indices.contains(row) { cursor = pane.lines[row].index }
    move(by: 0, in: &play)
    return []
  }

  func hasChoice(in play: Play) -> Bool { cursor != nil || filter != .all }

  mutating func enter(in play: inout Play) -> [Request] {
    guard let index = eventUnderCursor(in: play) else {
      play.status = Self.nothingListed
      return []
    }
    cursor = nil
    play.go(to: .record(index))
    play.say(play.lastEvent, hint: StatusHint.goesBack)
    return []
  }

  func why(in play: Play) -> WhyAnswer? {
    eventUnderCursor(in: play).map { play.why(play.world.traceEvent($0)) }
  }

  // MARK: Filtering and finding

  mutating func list(_ filter: EventFilter, in play: inout Play) {
    if let node = filter.node, play.roster.id(named: node) == nil {
      return play.say(unknownName("No node", node, among: play.roster.names))
    }
    self.filter = filter
    cursor = nil
    readLines(play, rows: play.size.height, limit: Self.reach)
    let rest = scan.isComplete ? "" : " so far"
    play.status =
      filter == .all
      ? "All events." : "Only events with \(filter.words): \(scan.found.count)\(rest). :filter off shows all."
  }

  mutating func perform(_ command: ViewCommand, in play: inout Play) -> Bool {
    if case .filter(let filter) = command { list(filter, in: &play) }
    return true
  }
  func command(for action: Action, in play: Play) -> ViewCommand? {
    if action == .filterKind { return .filter(filter.withNextKind) }
    guard action == .filterNode else { return nil }
    var toggled = filter
    toggled.node = nil
    if filter.node == nil, case .node(let id)? = play.selection { toggled.node = play.roster.name(id) }
    return toggled == filter ? nil : .filter(toggled)
  }

  /// From the newest backwards first, as the newest are at the bottom.
  mutating func find(_ step: Int, isFirst: Bool, in play: inout Play) {
    play.isPlaying = false
    if step > 0 { readLines(play, rows: Self.reach, limit: Self.reach) }
    guard let current = eventUnderCursor(in: play) else { return play.say(Self.nothingListed) }
    let list = list(play)
    let start = list.place(of: current)
    let needle = play.needle.lowercased()
    let places =
      step > 0
      ? stride(from: isFirst ? start : start - 1, through: 0, by: -1)
      : stride(from: start + 1, through: list.count - 1, by: 1)
    let world = play.world
    let most = min(Self.reach, list.count)
    play.progress.begin("Looking for \(quotedForMessage(play.needle))")
    var count = 0
    let found = places.prefix(Self.reach).first { place in
      count += 1
      // Who no longer waits does not need the answer.
      if count % 500 == 0, !play.progress.goesOn(Double(count) / Double(most)) { return true }
      return EventScan.words(world.traceLine(list[place]), world.roster).contains(needle)
    }
    guard let found else {
      let way = step > 0 ? "No earlier event" : "No later event"
      return play.say("\(way) matches \(quotedForMessage(play.needle)).")
    }
    cursor = list[found]
    tell(list[found], StatusHint.findsEarlier, in: &play)
  }
}
