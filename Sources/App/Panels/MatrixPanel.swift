import Engine
import Lessons
import TUI
import Wording

extension PanelID { package static let matrix = PanelID("matrix") }

/// Any table of the system, with a number or a word in each cell.
struct MatrixPanel: Panel {
  static let id = PanelID.matrix
  static let keys = [
    TableRow(line: "view matrix ", title: "one of the system's tables, as a grid", command: "view matrix ops")
  ]
  static let isList = true
  static let viewName: String? = "matrix"
  static func title(in play: Play) -> String { "The matrix" }
  static func isOpen(in play: Play) -> Bool { play.picture == id || play.named.contains(id) }

  /// The name of the table; nil for the one that the lesson names, or the last one, as those of the system
  /// itself come after those of all systems.
  private var name: String?
  /// How many rows are scrolled past.
  private var offset = 0
  private(set) var wish: PanelWish? = PanelWish(size: Size(32, 8), leastWidth: 22)

  private func table(in play: Play) -> TableSchema? {
    let tables = play.world.schema.tables
    let name = name ?? play.subject(of: Self.id)
    return tables.first { $0.name == name } ?? tables.last
  }
  /// The rows of a table at one moment. To read them can take as long as the run is, so no frame does it.
  private struct Known: Sendable {
    let table: String
    let generation: Int
    let events: Int
    let now: Instant
    let rows: [[Value]]
  }
  private var known: Known?
  /// More rows than that are not read again while the run plays.
  private static let mostWhilePlaying = 2_000

  private mutating func read(_ table: TableSchema, in play: Play) {
    let session = play.session
    let events = session.world.eventCount
    if let known, known.table == table.name, known.generation == session.generation {
      if known.events == events, known.now == session.now { return }
      if play.isPlaying, known.rows.count > Self.mostWhilePlaying { return }
    }
    known = Known(
      table: table.name, generation: session.generation, events: events, now: session.now,
      rows: session.world.rows(of: table.name) ?? [])
  }
  private func rows(of table: TableSchema, in play: Play) -> [[Value]] {
    if let known, known.table == table.name { return known.rows }
    return play.world.rows(of: table.name) ?? []
  }

  /// The rows from the one at the top on, as many as a screen can have.
  private func grid(_ table: TableSchema, in play: Play, width: Int) -> (grid: RunGrid, count: Int) {
    let all = rows(of: table, in: play)
    let rows = all.dropFirst(offset).prefix(max(200, play.size.height)).map { values in
      RunTable.Row(
        name: values.first.map(RunGrid.cell) ?? "", values: values.dropFirst().map(Self.short),
        isPresent: false)
    }
    let names = table.fields.map(\.name)
    let grid = RunGrid(names.first ?? "", columns: Array(names.dropFirst()), rows: rows, width: width)
    return (grid, all.count)
  }
  /// Of a list its length says enough.
  private static func short(_ value: Value) -> Value {
    if case .list(let items) = value { .int(items.count) } else { value }
  }

  mutating func turnPage() {
    name = nil
    offset = 0
  }
  mutating func follow(_ play: Play) {
    guard Self.isOpen(in: play), let table = table(in: play) else { return }
    read(table, in: play)
    // While a run plays, the room only grows, so that its neighbours do not move back and forth.
    let least = play.isPlaying ? wish?.size ?? Size(0, 0) : Size(0, 0)
    offset = offset.clamped(toLast: rows(of: table, in: play).count - 1)
    let (grid, count) = grid(table, in: play, width: .max)
    wish = PanelWish(
      size: Size(max(least.width, grid.width + 4), play.isPlaying ? least.height : min(count, 9) + 3),
      leastWidth: min(grid.width + 4, 22))
  }

  func draw(on canvas: inout Canvas, in rect: Rect, _ play: Play, _ frame: PanelFrame) {
    guard !rect.isEmpty, let table = table(in: play) else { return }
    let theme = frame.theme
    let isFocused = play.focus == Self.id
    canvas.clipped(to: rect) { canvas in
      let room = rect.inset(by: 1)
      let width = max(0, room.width - 2)
      let (grid, count) = grid(table, in: play, width: width)
      theme.frame(
        "Table \(table.name)", right: play.fog == nil ? "\(count)" : "",
        note: isFocused ? "left right change table" : "", isFocused: isFocused
      ).draw(on: &canvas, in: rect, glyphs: theme.glyphs)
      let isEmpty = play.fog != nil || count == 0
      let words = play.fog == nil ? "No rows yet." : "No single node can see this."
      let seen = 0..<max(0, min(room.height, count - offset))
      let lines = isEmpty ? [words] : [grid.line(of: nil)] + seen.map { grid.line(of: $0) }
      for (index, line) in lines.prefix(room.height).enumerated() {
        let style = index == 0 ? theme.style(.muted) : .plain
        canvas.write(line.fitted(to: width), at: Point(room.x + 1, room.y + index), style: style)
      }
      theme.settle(&canvas, in: rect)
    }
  }

  func lines(in play: Play) -> [String] {
    guard play.fog == nil, Self.isOpen(in: play), let table = table(in: play) else { return [] }
    let all = play.world.rows(of: table.name) ?? []
    let rows = all.suffix(20).map { row in
      // A row without a name goes on with the one above it.
      if row.first == .text("") { return row.map(RunGrid.cell).joined() }
      let cells = zip(table.fields, row).filter { $1 != .text("") }.map { "\($0.name) \(RunGrid.cell($1))" }
      return "- " + cells.joined(separator: ", ")
    }
    return ["Table \(table.name)" + (all.count > rows.count ? ", the last of \(all.count) rows:" : ":")]
      + rows
  }

  static func readView(_ reader: inout TokenReader) throws(Diagnostic) -> String {
    reader.offer(.table)
    return reader.isAtEnd ? "" : try reader.name("a table such as ops").text
  }
  mutating func show(_ argument: String, in play: inout Play) {
    let names = play.world.schema.tables.map(\.name)
    if !argument.isEmpty, !names.contains(argument) {
      return play.say(unknownName("No table", argument, among: names))
    }
    name = argument.isEmpty ? name : argument
    offset = 0
    play.status = table(in: play).map { "\($0.name): \($0.sentence)" } ?? "This system has no tables."
  }

  /// Up and down scroll; left and right go to another table.
  mutating func move(_ move: Action.Move, in play: inout Play) {
    guard let table = table(in: play) else { return }
    if move.isUpright {
      offset = (offset + move.step).clamped(toLast: rows(of: table, in: play).count - 1)
    } else if let next = play.world.schema.tables.cycle(from: table, by: move.step) {
      show(next.name, in: &play)
    }
  }
}
