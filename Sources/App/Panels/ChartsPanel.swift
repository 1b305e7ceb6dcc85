import Drawing
import Engine
import Sessions
import TUI
import Wording

extension PanelID { package static let chart = PanelID("chart") }

/// How the run went over time, with a cursor that reads the values of a time.
struct ChartsPanel: Panel {
  static let id = PanelID.chart
  static let otherNames = ["charts"]
  static let keys = [
    TableRow(.enter(id), "enter", "jump to the time under the chart cursor", nil, "seek 4s", in: id)
  ]
  static let comesFirst = true
  static let isList = true
  static let viewName: String? = "charts"
  static func title(in play: Play) -> String { "The charts panel" }
  static func isOpen(in play: Play) -> Bool { isReachable(in: play) || play.named.contains(id) }
  static func isReachable(in play: Play) -> Bool { play.picture == id || Layout.isHuge(play.size) }
  static func isPicture(on size: Size) -> Bool { true }

  /// The instant whose values are shown; nil for the latest.
  var cursor: Instant?
  private(set) var series = RunSeries()
  /// How many records are read at once: the rest of a long run is read over some frames.
  static let mostEvents = 20_000

  private func isShown(in play: Play) -> Bool { Self.isOpen(in: play) || Layout.mayShowCharts(play.size) }
  mutating func follow(_ play: Play) {
    guard isShown(in: play) else { return }
    series.follow(play.world, generation: play.session.generation, mostEvents: Self.mostEvents)
  }
  func isReading(_ play: Play) -> Bool {
    isShown(in: play) && !series.isComplete(play.world, generation: play.session.generation)
  }

  func draw(on canvas: inout Canvas, in rect: Rect, _ play: Play, _ frame: PanelFrame) {
    pane(play, frame.theme, isFocused: play.focus == Self.id).draw(on: &canvas, in: rect)
  }
  func pane(_ play: Play, _ theme: Theme, isFocused: Bool = false) -> ChartsPane {
    let world = play.world
    var pane = ChartsPane(
      series: series, roster: play.roster, own: OwnSeries.all(of: world),
      hasClients: !world.schema.requests.isEmpty, hasAsked: world.operationCount > 0, now: world.now,
      marks: play.session.marks.marks.map { TimelinePane.Mark($0.instant, TimelinePanel.sign(of: $0.kind)) },
      cursor: cursor.flatMap { $0 <= world.now ? $0 : nil }, theme: theme, isFocused: isFocused,
      isFogged: play.fog != nil)
    pane.flying = world.flights.count
    pane.waiting = world.history.suffix(2_000).count { $0.status == .pending }
    return pane
  }

  mutating func show(_ argument: String, in play: inout Play) {
    play.status = "Charts: left and right move through time, and Enter jumps there."
  }

  mutating func move(_ move: Action.Move, in play: inout Play) {
    guard !move.isUpright else { return }
    let room = ChartsPane.timeColumns(in: play.layout[Self.id] ?? Rect(play.size))
    let now = play.world.now
    let width = ChartColumns(series, room: room).width
    let current = min(cursor ?? now, now).microseconds / width
    let time = Instant(microseconds: max(0, current + Int64(move.step)) * width)
    cursor = time <= now ? time : nil
    let end = time + .microseconds(width)
    play.status =
      cursor == nil
      ? "Showing the latest values."
      : "Values from \(seconds(time - .zero)) to \(seconds(end - .zero)). Enter jumps there."
  }

  func hasChoice(in play: Play) -> Bool { cursor.map { $0 <= play.world.now } ?? false }

  mutating func enter(in play: inout Play) -> [Request] {
    guard let cursor, hasChoice(in: play) else {
      play.status = "Choose a time with left and right first."
      return []
    }
    self.cursor = nil
    return play.perform(ViewCommand.seek(.instant(cursor - .zero)))
  }

  var commandOfEnter: ViewCommand? { cursor.map { .seek(.instant($0 - .zero)) } }

  /// Puts away the cursor, then the view.
  mutating func close(in play: inout Play) -> Bool {
    guard play.picture == Self.id else { return false }
    if cursor == nil { play.show(.cluster) } else { cursor = nil }
    return true
  }
}

extension Play {
  /// The system's own quantities in sentences: what the last second was like.
  var seriesLines: [String] {
    let own = fog == nil ? OwnSeries.all(of: world).filter { !$0.values.isEmpty } : []
    guard let seconds = own.map(\.values.count).max() else { return [] }
    var titles: [String] = []
    for series in own where !titles.contains(series.schema.chart) { titles.append(series.schema.chart) }
    return titles.map { title in
      let parts = own.filter { $0.schema.chart == title }
      let words = parts.map { "\($0.schema.name) \($0.values.last ?? 0)\($0.schema.unit.suffix)" }
      return "\(title) in second \(seconds): \(words.joined(separator: ", "))."
    }
  }
}

extension SeriesSchema.Unit {
  fileprivate var suffix: String {
    switch self {
    case .perSecond, .count: ""
    case .milliseconds: "ms"
    }
  }
}
