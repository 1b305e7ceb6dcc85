import Drawing
import Engine
import Lessons
import TUI
import Wording

extension PanelID { package static let gantt = PanelID("gantt") }

/// Who did what, and when: a row for each worker, and in it a bar for each piece of work.
struct GanttPanel: Panel {
  static let id = PanelID.gantt
  static let keys = [
    TableRow(line: "view gantt ", title: "who did what and when, as bars", command: "view gantt")
  ]
  static let isList = true
  static let viewName: String? = "gantt"
  static func title(in play: Play) -> String { "The Gantt chart" }
  static func isOpen(in play: Play) -> Bool { play.picture == id || play.named.contains(id) }
  /// A larger screen has room for it below the cluster.
  static func isPicture(on size: Size) -> Bool { LogsPanel.isPicture(on: size) }

  /// The tables whose rows are pieces of work.
  static func tables(of schema: Schema) -> [TableSchema] {
    schema.tables.filter(\.isSchedule)
  }

  /// The name of the table; nil for the one that the lesson names, or the first one.
  private var name: String?
  /// How many columns of the chart are scrolled past from its end, and how many rows from the top.
  private var offset = 0
  private var top = 0
  private(set) var wish: PanelWish? = PanelWish(size: Size(76, 8), leastWidth: 40)

  private func chart(in play: Play) -> GanttChart? {
    let tables = Self.tables(of: play.world.schema)
    let name = name ?? play.subject(of: Self.id)
    return (tables.first { $0.name == name } ?? tables.first).map { GanttChart($0, play.world) }
  }
  mutating func follow(_ play: Play) {
    guard !play.isPlaying, Self.isOpen(in: play), let chart = chart(in: play) else { return }
    wish = PanelWish(size: Size(76, max(3, chart.rows.count) + 2), leastWidth: 40)
  }

  static func readView(_ reader: inout TokenReader) throws(Diagnostic) -> String {
    reader.offer(.table)
    return reader.isAtEnd ? "" : try reader.name("a table with the columns begin and end").text
  }
  mutating func show(_ argument: String, in play: inout Play) {
    let names = Self.tables(of: play.world.schema).map(\.name)
    if !argument.isEmpty, !names.contains(argument) {
      return play.say(unknownName("No table with begin and end", argument, among: names))
    }
    name = argument.isEmpty ? name : argument
    offset = 0
    top = 0
    play.status =
      names.isEmpty ? "This system has no table with begin and end." : "Who did what, and when."
  }

  /// Left and right scroll in time; up and down go to rows that have no room, or select another node.
  mutating func move(_ move: Action.Move, in play: inout Play) {
    guard let chart = chart(in: play) else { return }
    let room = (play.layout[Self.id] ?? Rect(play.size)).inset(by: 1)
    if !move.isUpright {
      offset = (offset - move.step).clamped(toLast: GanttScale(chart, in: room, offset: 0).hidden)
    } else if chart.rows.count > room.height {
      top = (top + move.step).clamped(toLast: chart.rows.count - room.height)
    } else {
      play.moveSelection(move)
    }
  }

  func draw(on canvas: inout Canvas, in rect: Rect, _ play: Play, _ frame: PanelFrame) {
    guard !rect.isEmpty else { return }
    let theme = frame.theme
    let room = rect.inset(by: 1)
    let isFocused = play.focus == Self.id
    let known = chart(in: play)
    guard let chart = known, play.fog == nil, !chart.rows.isEmpty else {
      theme.frame(known?.title ?? "Gantt", isFocused: isFocused).draw(
        on: &canvas, in: rect, glyphs: theme.glyphs)
      let words =
        play.fog == nil ? "No work has started yet." : "No single node can see this."
      canvas.clipped(to: room) { $0.write(words.fitted(to: room.width - 2), at: Point(room.x + 1, room.y)) }
      return theme.settle(&canvas, in: rect)
    }
    theme.frame(chart.title, right: chart.legend, isFocused: isFocused)
      .draw(on: &canvas, in: rect, glyphs: theme.glyphs)
    let scale = GanttScale(chart, in: room, offset: offset)
    let count = chart.rows.count
    canvas.clipped(to: rect) { canvas in scale.drawAxis(on: &canvas, y: rect.maxY - 1, theme) }
    canvas.clipped(to: room) { canvas in
      // Where there is room, the time that each piece took stands below it.
      let step = min(3, max(1, (room.height + 1) / count))
      let isTimed = step * count <= room.height && step > 1
      for (place, row) in chart.rows.dropFirst(top.clamped(toLast: count - room.height)).enumerated() {
        let y = room.y + place * step
        let node = frame.scene.nodes.first { $0.name == row.name }
        let isDown = node?.condition == .down
        let isSelected = node != nil && node?.id == play.selection?.node
        let style = theme.style(isSelected ? .selection : isDown ? .bad : .text)
        if row.isFirst {
          canvas.write(row.name + (isDown ? "×" : ""), at: Point(room.x + 1, y), style: style)
        }
        for piece in row.pieces { scale.draw(piece, on: &canvas, y: y, isTimed: isTimed, theme) }
      }
    }
    theme.settle(&canvas, in: rect)
  }
}

/// The pieces of work in a table.
///
/// The table has the columns `begin` and `end`, which is nil while the work goes on. Its first column says
/// who does it, and its second one what it is called. If there is a column `state`, each of its words has a
/// sign that fills the bars, so that they can be told apart without colours.
struct GanttChart {
  struct Piece {
    let name: String
    let begin: Int64
    let end: Int64?
    /// The place of its word among those of `state`.
    let state: Int
  }
  /// What one worker did, one piece after the other. Who does several things at once has several rows.
  struct Row {
    let name: String
    let isFirst: Bool
    var pieces: [Piece]
  }
  private(set) var rows: [Row] = []
  let title: String
  let now: Int64
  private let states: [String]
  static let signs: [Unicode.Scalar] = ["█", "░", "▒", "×", "▪", "·"]

  init(_ table: TableSchema, _ world: any World) {
    title = table.name
    now = world.now.microseconds
    let state = table.index(of: "state")
    if let state, case .symbol(let words) = table.fields[state].type { states = words } else { states = [] }
    guard let begin = table.index(of: "begin"), let end = table.index(of: "end") else { return }
    func time(_ value: Value) -> Int64? {
      if case .time(let time) = value { time.inMicroseconds } else { nil }
    }
    var pieces: [(who: String, piece: Piece)] = []
    for row in world.rows(of: table.name) ?? [] {
      guard let begin = time(row[begin]) else { continue }
      let word = state.map { RunGrid.cell(row[$0]) } ?? ""
      let last = time(row[end])
      let place = states.firstIndex(of: word) ?? (last == nil ? 1 : 0)
      let piece = Piece(name: RunGrid.cell(row[1]), begin: begin, end: last, state: place)
      pieces.append((RunGrid.cell(row[0]), piece))
    }
    pieces.sort { $0.piece.begin < $1.piece.begin }
    // Nodes stand in their order, and others in that of their first work.
    let workers = pieces.map(\.who)
    let nodes = world.nodes.map(\.name).filter(workers.contains)
    var names: [String] = []
    for name in nodes + workers where !names.contains(name) { names.append(name) }
    for name in names { add(pieces.filter { $0.who == name }.map(\.piece), of: name) }
  }
  private mutating func add(_ pieces: [Piece], of name: String) {
    let first = rows.count
    for piece in pieces {
      let free = rows.indices.dropFirst(first).first { row in
        guard let last = rows[row].pieces.last else { return true }
        return last.end.map { $0 <= piece.begin } ?? false
      }
      if let free {
        rows[free].pieces.append(piece)
      } else {
        rows.append(Row(name: name, isFirst: rows.count == first, pieces: [piece]))
      }
    }
  }
  /// `█ done ░ runs`: the states that occur.
  var legend: String {
    let seen = Set(rows.flatMap(\.pieces).map(\.state))
    return states.enumerated().filter { seen.contains($0.offset) }
      .map { "\(Self.signs[$0.offset % Self.signs.count]) \($0.element)" }.joined(separator: " ")
  }
  /// The length of a usual piece.
  fileprivate var usual: Int64 {
    let lengths = rows.flatMap(\.pieces).map { ($0.end ?? now) - $0.begin }.sorted()
    return lengths.isEmpty ? 0 : lengths[lengths.count / 2]
  }
}

/// Where a time has its place in a chart.
struct GanttScale {
  private let start: Int
  private let end: Int
  private let now: Int64
  /// The time at the first column, and that of one column, in microseconds.
  private let first: Int64
  private let column: Int64
  /// How many columns have no room.
  let hidden: Int

  init(_ chart: GanttChart, in room: Rect, offset: Int) {
    start = room.x + 3 + (chart.rows.map(\.name.columns).max() ?? 0)
    end = max(start + 1, room.maxX - 1)
    now = chart.now
    let width = Int64(end - start)
    // The time of the whole chart grows in steps, so that the bars do not move all the time.
    var unit: Int64 = 10_000_000
    while chart.now > unit * 10 { unit *= 10 }
    let whole = max(unit, (chart.now + unit / 2 - 1) / (unit / 2) * (unit / 2))
    // A usual piece keeps three columns for its name, or a bit more, as not all begin with a column. What has
    // no room then is scrolled to.
    column = max(1, min((whole + width - 1) / width, max(chart.usual * 10 / 31, 100_000)))
    hidden = max(0, Int(chart.now / column) + 1 - Int(width))
    first = Int64(max(0, hidden - offset)) * column
  }
  private func place(_ time: Int64) -> Int { start + Int((time - first) / column) }

  /// Writes times into the lower edge of the frame.
  func drawAxis(on canvas: inout Canvas, y: Int, _ theme: Theme) {
    let second: Int64 = 1_000_000
    let steps: [Int64] = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000]
    let step = second * (steps.first { $0 * second / column >= 8 } ?? 2_000)
    var time = (first + step - 1) / step * step
    while place(time) + 8 <= end {
      canvas.write("┴\(time / second) s", at: Point(place(time), y), style: theme.style(.muted))
      time += step
    }
  }

  func draw(_ piece: GanttChart.Piece, on canvas: inout Canvas, y: Int, isTimed: Bool, _ theme: Theme) {
    let last = min(end, piece.end.map(place) ?? place(now) + 1)
    let x = max(start, place(piece.begin))
    guard last > start, x < end else { return }
    let width = max(1, last - x)
    let name = piece.name.columns <= width ? piece.name : ""
    let roles: [Role] = [.good, .waiting, .accent, .bad]
    let sign = GanttChart.signs[piece.state % GanttChart.signs.count]
    let rest = String(repeating: Character(sign), count: width - name.columns)
    canvas.write(
      [Span(name, Style(attributes: .bold)), Span(rest, theme.style(roles[piece.state % roles.count]))],
      at: Point(x, y), width: width)
    let time = seconds(.microseconds((piece.end ?? now) - piece.begin))
    if isTimed, time.columns < width {
      canvas.write(time, at: Point(x, y + 1), style: theme.style(.muted))
    }
  }
}
