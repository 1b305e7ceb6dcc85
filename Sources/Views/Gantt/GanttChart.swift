import Engine
import TUI
import Wording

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
