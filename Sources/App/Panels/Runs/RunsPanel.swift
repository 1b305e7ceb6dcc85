import Drawing
import Engine
import Lessons
import Sessions
import TUI
import Wording

extension PanelID { package static let runs = PanelID("runs") }

/// The runs that were kept, in a table that compares them.
struct RunsPanel: Panel {
  static let id = PanelID.runs
  static let keys = [
    TableRow(
      .enter(id), "enter", "compare the selected run with the current one", "compare",
      "compare alone majority", in: id)
  ]
  static let isList = true
  static let viewName: String? = "runs"
  static func title(in play: Play) -> String { "The table of runs" }
  static func isOpen(in play: Play) -> Bool { play.picture == id || play.named.contains(id) }

  private var table = RunTable()
  /// The rows of the table at one moment of the run: to work them out goes through the whole run.
  private struct Known: Sendable {
    let generation: Int
    let events: Int
    let now: Instant
    let bookmarks: [String]
    let rows: [RunTable.Row]
    func fits(_ session: Session) -> Bool {
      generation == session.generation && events == session.world.eventCount && now == session.now
        && bookmarks == session.bookmarks.map(\.name)
    }
  }
  private var known: Known?
  private func knownRows(of session: Session) -> [RunTable.Row] {
    known.flatMap { $0.fits(session) ? $0.rows : nil } ?? table.rows(of: session)
  }
  /// The row that has the cursor; nil: that of the present run.
  private(set) var selected: Int?
  /// As it was when a run began to play, so that nothing moves meanwhile.
  private(set) var wish: PanelWish? = PanelWish(size: Size(24, 5), leastWidth: 22)

  /// Asks the runs that were bookmarked since the last time what the lesson wants to know, or what can be
  /// asked of any.
  mutating func follow(_ play: Play) {
    let asked = play.lesson?.columns ?? []
    // Who does not look at it, and has no lesson that will, asks nobody.
    guard !asked.isEmpty || play.focus == Self.id || Self.isOpen(in: play) else { return }
    let usual = table.columns.isEmpty ? RunColumn.usual(of: play.world) : table.columns
    table.follow(play.session, columns: asked.isEmpty ? usual : asked)
    if Self.isOpen(in: play), known?.fits(play.session) != true {
      let session = play.session
      known = Known(
        generation: session.generation, events: session.world.eventCount, now: session.now,
        bookmarks: session.bookmarks.map(\.name), rows: table.rows(of: session))
    }
    guard !play.isPlaying, Self.isOpen(in: play) else { return }
    let pane = pane(play, Theme())
    wish = PanelWish(size: pane.wanted, leastWidth: pane.leastWidth)
  }

  func draw(on canvas: inout Canvas, in rect: Rect, _ play: Play, _ frame: PanelFrame) {
    pane(play, frame.theme, isFocused: play.focus == Self.id).draw(on: &canvas, in: rect)
  }
  func pane(_ play: Play, _ theme: Theme, isFocused: Bool = false) -> RunsPane {
    let rows = knownRows(of: play.session)
    let selected = selectedRow(rows)
    var pane = RunsPane(
      columns: table.columns.map(\.name), rows: play.isRunUndecided ? rows.map(undecided) : rows,
      selected: selected, theme: theme, isFocused: isFocused, isFogged: play.fog != nil)
    if rows.indices.contains(selected), play.fog == nil { pane.about = about(rows[selected], in: play) }
    return pane
  }
  /// A yes or no that can still change is no answer yet.
  private func undecided(_ row: RunTable.Row) -> RunTable.Row {
    guard row.isPresent else { return row }
    var row = row
    row.values = row.values.map { if case .bool = $0 { .text("?") } else { $0 } }
    return row
  }

  /// `alone: 5.000 s, 3 commands`, then the commands; what the present one has not is marked, and what it has
  /// besides stands below.
  private func about(_ row: RunTable.Row, in play: Play) -> [String] {
    let session = play.session
    guard let run = row.isPresent ? session.run : session.bookmark(named: row.name) else { return [] }
    let mine = session.run.scenario.script + session.run.commands
    let commands = run.scenario.script + run.commands
    let count = commands.count == 1 ? "1 command" : "\(commands.count) commands"
    let end = row.isPresent ? session.end : run.end.instant
    func line(_ command: Timed<Command>, _ mark: String) -> String {
      let time = clock(command.position.instant)
      return mark + String(repeating: " ", count: max(0, 8 - time.columns)) + time + "  "
        + play.text.print(command.content)
    }
    let all = commands.suffix(Self.mostCommands).map { command in
      line(command, row.isPresent || mine.contains(command) ? " " : "≠")
    }
    let others = row.isPresent ? [] : mine.suffix(Self.mostCommands).filter { !commands.contains($0) }
    let rest = others.isEmpty ? [] : ["Only in \(session.name), the current run:"]
    return ["\(row.name): \(clock(end)) s, \(count)"] + all + rest
      + others.map { line($0, "≠") }
  }
  private static let mostCommands = 60
  private func selectedRow(_ rows: [RunTable.Row]) -> Int {
    (selected ?? rows.firstIndex(where: \.isPresent) ?? 0).clamped(toLast: rows.count - 1)
  }

  mutating func show(_ argument: String, in play: inout Play) {
    play.status = "Your runs. Select one with up and down, then press Enter to compare it."
  }

  mutating func move(_ move: Action.Move, in play: inout Play) {
    guard move.isUpright else { return play.moveSelection(move) }
    let current = selectedRow(knownRows(of: play.session))
    select(current + move.step, from: current, in: &play)
  }
  mutating func press(_ click: Click, in rect: Rect, in play: inout Play) -> [Request] {
    if let row = pane(play, Theme()).row(at: click.point, in: rect) { select(row, from: row, in: &play) }
    return []
  }
  private mutating func select(_ row: Int, from current: Int, in play: inout Play) {
    let rows = knownRows(of: play.session)
    let next = row.clamped(toLast: rows.count - 1)
    guard !rows.isEmpty else { return }
    selected = next
    play.status =
      next == current && row != current
      ? row > current ? "This is the last run." : "This is the first run."
      : rows[next].isPresent
        ? "\(rows[next].name) is the current run."
        : "Enter compares \(rows[next].name) with \(play.session.name), the current run."
  }

  func hasChoice(in play: Play) -> Bool { selected != nil }

  /// Shows the selected run beside the present one.
  mutating func enter(in play: inout Play) -> [Request] {
    let rows = knownRows(of: play.session)
    let name = play.session.name
    guard let row = rows[ifPresent: selectedRow(rows)] else { return [] }
    guard row.isPresent || row.name == name else {
      return play.perform(ViewCommand.compare(row.name, name))
    }
    play.status =
      rows.count == 1
      ? "There's only one run so far. Press b to name it, then try another."
      : row.isPresent
        ? "This is the current run. Use up and down to select another one to compare."
        : "The current run has the same name. Press b to rename it."
    return []
  }

  /// The table in sentences: what it asks, then a line for each run.
  func lines(in play: Play) -> [String] {
    guard play.fog == nil, !table.columns.isEmpty else { return [] }
    let pane = pane(play, Theme())
    return ["Runs:"]
      + pane.rows.map { row in
        let said = zip(pane.columns, row.values).map { "\($0) \(RunGrid.cell($1))" }
        return "- \(row.name)\(row.isPresent ? " (now)" : ""): \(said.joined(separator: ", "))"
      }
  }
}

extension Play {
  /// Whether the lesson still waits for the end of the present run.
  var isRunUndecided: Bool {
    guard let lesson, lesson.stage == .open else { return false }
    return lesson.runEnd.map { session.now < $0 } ?? lesson.hasOwnRun
  }
}
