import Engine
import TUI
import Wording

/// The tasks in one of the system's tables, arranged in rows by worker.
///
/// The table's first column is the worker, and its second is the task's name. It also needs `begin` and `end`
/// columns, and `end` is empty while the task runs. If there's a `state` column, each state gets its own fill
/// character, so that the bars can be told apart without color.
struct GanttChart {
  /// One task, with its times in microseconds. `end` is nil while it's running.
  struct Bar {
    let name: String
    let start: Int64
    let end: Int64?
    /// The index of the task's state among the `state` column's possible values. Without that column, it's 0
    /// for a finished task and 1 for a running one.
    let state: Int
  }

  /// A sequence of one worker's tasks that don't overlap. A worker with concurrent tasks has several rows.
  struct Row {
    let name: String
    /// Whether this is the worker's first row, which shows its name.
    let isFirst: Bool
    var bars: [Bar]
  }

  private(set) var rows: [Row] = []
  let title: String
  /// The current time, in microseconds.
  let now: Int64
  private let states: [String]
  static let fillSymbols: [Unicode.Scalar] = ["█", "░", "▒", "×", "▪", "·"]

  init(_ table: TableSchema, _ world: any World) {
    title = table.name
    now = world.now.microseconds
    let stateColumn = table.index(of: "state")
    if let stateColumn, case .symbol(let names) = table.fields[stateColumn].type {
      states = names
    } else {
      states = []
    }
    guard let beginColumn = table.index(of: "begin"), let endColumn = table.index(of: "end") else { return }
    func time(_ value: Value) -> Int64? {
      if case .time(let time) = value { time.inMicroseconds } else { nil }
    }
    var bars: [(worker: String, bar: Bar)] = []
    for row in world.rows(of: table.name) ?? [] {
      guard let startTime = time(row[beginColumn]) else { continue }
      let stateName = stateColumn.map { RunGrid.cellText(row[$0]) } ?? ""
      let endTime = time(row[endColumn])
      let stateIndex = states.firstIndex(of: stateName) ?? (endTime == nil ? 1 : 0)
      let bar = Bar(name: RunGrid.cellText(row[1]), start: startTime, end: endTime, state: stateIndex)
      bars.append((RunGrid.cellText(row[0]), bar))
    }
    bars.sort { $0.bar.start < $1.bar.start }
    // Nodes come first, in roster order. Other workers follow in the order of their first task.
    let workers = bars.map(\.worker)
    let nodes = world.nodes.map(\.name).filter(workers.contains)
    var names: [String] = []
    for name in nodes + workers where !names.contains(name) { names.append(name) }
    for name in names { add(bars.filter { $0.worker == name }.map(\.bar), of: name) }
  }

  /// Adds a worker's tasks, putting each one in the first of the worker's rows where it doesn't overlap
  /// another.
  private mutating func add(_ bars: [Bar], of name: String) {
    let first = rows.count
    for bar in bars {
      let freeRow = rows.indices.dropFirst(first).first { row in
        guard let last = rows[row].bars.last else { return true }
        guard let end = last.end else { return false }
        return end <= bar.start
      }
      if let freeRow {
        rows[freeRow].bars.append(bar)
      } else {
        rows.append(Row(name: name, isFirst: rows.count == first, bars: [bar]))
      }
    }
  }

  /// A legend for the states that occur, such as `█ done ░ runs`.
  var legend: String {
    let usedStates = Set(rows.flatMap(\.bars).map(\.state))
    return states.enumerated().filter { usedStates.contains($0.offset) }
      .map { "\(Self.fillSymbols[$0.offset % Self.fillSymbols.count]) \($0.element)" }.joined(separator: " ")
  }

  /// The median duration of the tasks, in microseconds.
  fileprivate var medianDuration: Int64 {
    let durations = rows.flatMap(\.bars).map { ($0.end ?? now) - $0.start }.sorted()
    return durations.isEmpty ? 0 : durations[durations.count / 2]
  }
}

/// Maps times to the columns of a Gantt chart, and draws its bars and axis.
struct GanttScale {
  private let minX: Int
  private let maxX: Int
  private let now: Int64
  /// The time at the first visible column, in microseconds.
  private let startTime: Int64
  /// The duration of one column, in microseconds.
  private let columnDuration: Int64
  /// The number of columns that don't fit.
  let hiddenColumns: Int

  /// - Parameter offset: The number of columns scrolled back from the end.
  init(_ chart: GanttChart, in area: Rect, offset: Int) {
    minX = area.x + 3 + (chart.rows.map(\.name.columns).max() ?? 0)
    maxX = max(minX + 1, area.maxX - 1)
    now = chart.now
    let width = Int64(maxX - minX)
    // Grow the time span in steps, so that the bars don't shift on every frame.
    var unit: Int64 = 10_000_000
    while chart.now > unit * 10 { unit *= 10 }
    let span = max(unit, (chart.now + unit / 2 - 1) / (unit / 2) * (unit / 2))
    // Give the median task slightly more than three columns, so that its name fits however it's aligned. If
    // the chart is then too wide, it scrolls.
    columnDuration = max(1, min((span + width - 1) / width, max(chart.medianDuration * 10 / 31, 100_000)))
    hiddenColumns = max(0, Int(chart.now / columnDuration) + 1 - Int(width))
    startTime = Int64(max(0, hiddenColumns - offset)) * columnDuration
  }

  private func columnX(_ time: Int64) -> Int { minX + Int((time - startTime) / columnDuration) }

  /// Draws the time labels on the bottom border.
  func drawAxis(on canvas: inout Canvas, y: Int, _ theme: Theme) {
    let second: Int64 = 1_000_000
    let steps: [Int64] = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000]
    let step = second * (steps.first { $0 * second / columnDuration >= 8 } ?? 2_000)
    var time = (startTime + step - 1) / step * step
    while columnX(time) + 8 <= maxX {
      canvas.write("┴\(time / second) s", at: Point(columnX(time), y), style: theme.style(.muted))
      time += step
    }
  }

  func draw(_ bar: GanttChart.Bar, on canvas: inout Canvas, y: Int, showsDuration: Bool, _ theme: Theme) {
    let last = min(maxX, bar.end.map(columnX) ?? columnX(now) + 1)
    let x = max(minX, columnX(bar.start))
    guard last > minX, x < maxX else { return }
    let width = max(1, last - x)
    let name = bar.name.columns <= width ? bar.name : ""
    let roles: [Role] = [.good, .waiting, .accent, .bad]
    let symbol = GanttChart.fillSymbols[bar.state % GanttChart.fillSymbols.count]
    let fill = String(repeating: Character(symbol), count: width - name.columns)
    canvas.write(
      [Span(name, Style(attributes: .bold)), Span(fill, theme.style(roles[bar.state % roles.count]))],
      at: Point(x, y), width: width)
    let time = secondsText(.microseconds((bar.end ?? now) - bar.start))
    if showsDuration, time.columns < width {
      canvas.write(time, at: Point(x, y + 1), style: theme.style(.muted))
    }
  }
}
