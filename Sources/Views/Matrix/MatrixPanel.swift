import Engine
import Lessons
import TUI
import Wording

extension PanelID { static let matrix = PanelID("matrix") }

/// Any of the system's tables, as a grid.
struct MatrixPanel: Panel {
  static let info = PanelInfo(
    id: .matrix, title: "The matrix", traits: .scrollable,
    view: ViewInfo(
      name: "matrix", help: "one of the system's tables, as a grid", exampleArgument: "ops",
      parseArgument: parseArgument, cycle: { _ in [] }))

  /// A table's rows at one moment. Reading them can scan the whole run, which is too slow for every frame.
  private struct Cache: Sendable {
    let table: String
    let generation: Int
    let traceCount: Int
    let now: Instant
    let rows: [[Value]]
  }

  /// A table with more rows than this isn't refreshed during playback.
  private static let liveRowLimit = 2_000

  /// The name of the table, or nil for the lesson's choice. The fallback is the last table, because a
  /// system's own tables come after the built-in ones.
  private var requestedTable: String?
  /// The number of rows scrolled off the top.
  private var offset = 0
  private var cache: Cache?
  private(set) var preferredSize: PreferredSize? = PreferredSize(size: Size(32, 8), minimumWidth: 22)

  private func table(in context: ViewContext) -> TableSchema? {
    let tables = context.world.schema.tables
    let name = requestedTable ?? context.lessonArgument(for: Self.id)
    return tables.first { $0.name == name } ?? tables.last
  }

  private mutating func updateCache(_ table: TableSchema, in context: ViewContext) {
    guard let session = context.run.session else { return }
    let traceCount = session.world.traceCount
    if let cache, cache.table == table.name, cache.generation == session.generation {
      if cache.traceCount == traceCount, cache.now == session.now { return }
      if context.isPlaying, cache.rows.count > Self.liveRowLimit { return }
    }
    cache = Cache(
      table: table.name, generation: session.generation, traceCount: traceCount, now: session.now,
      rows: context.rows(of: table))
  }

  private func rows(of table: TableSchema, in context: ViewContext) -> [[Value]] {
    if let cache, cache.table == table.name { return cache.rows }
    return context.rows(of: table)
  }

  /// Returns a grid with up to a few screenfuls of rows, starting at the scroll position, and the table's
  /// total number of rows.
  private func grid(_ table: TableSchema, in context: ViewContext, width: Int) -> (grid: RunGrid, count: Int)
  {
    let allRows = rows(of: table, in: context)
    let rows = allRows.dropFirst(offset).prefix(max(200, context.size.height)).map { values in
      RunTable.Row(
        name: values.first.map(RunGrid.cellText) ?? "", values: values.dropFirst().map(Self.collapsingList),
        isCurrent: false)
    }
    let names = table.fields.map(\.name)
    let grid = RunGrid(names.first ?? "", columns: Array(names.dropFirst()), rows: rows, width: width)
    return (grid, allRows.count)
  }

  /// Replaces a list with its length.
  private static func collapsingList(_ value: Value) -> Value {
    if case .list(let items) = value { .int(items.count) } else { value }
  }

  mutating func refresh(in context: ViewContext) {
    guard isOpen(in: context), let table = table(in: context) else { return }
    updateCache(table, in: context)
    // During playback the panel only grows, so that its neighbors don't jitter.
    let minSize = context.isPlaying ? preferredSize?.size ?? Size(0, 0) : Size(0, 0)
    offset = offset.clamped(toLast: rows(of: table, in: context).count - 1)
    let (grid, count) = grid(table, in: context, width: .max)
    preferredSize = PreferredSize(
      size: Size(max(minSize.width, grid.width + 4), context.isPlaying ? minSize.height : min(count, 9) + 3),
      minimumWidth: min(grid.width + 4, 22))
  }

  /// Returns the table's name if the learner chose it. A lesson's table is described instead, because the
  /// learner never types its name.
  private func title(of table: TableSchema, in context: ViewContext) -> String {
    guard requestedTable == nil, context.lessonPanels.contains(Self.id) else { return "Table \(table.name)" }
    return String(table.summary.prefix { $0 != "," && $0 != ":" }).capitalizedFirst
  }

  func draw(on canvas: inout Canvas, in rect: Rect, _ context: ViewContext, _ frame: PanelFrame) {
    guard !rect.isEmpty, let table = table(in: context) else { return }
    let theme = frame.theme
    let isFocused = self.isFocused(in: context)
    canvas.withClip(to: rect) { canvas in
      let inside = rect.inset(by: 1)
      let width = max(0, inside.width - 2)
      let (grid, count) = grid(table, in: context, width: width)
      theme.frame(
        title(of: table, in: context), right: count < inside.height ? "" : "\(count) rows",
        note: isFocused ? "left right change table" : "", isFocused: isFocused
      ).draw(on: &canvas, in: rect, glyphs: theme.glyphs)
      let visibleRows = 0..<max(0, min(inside.height, count - offset))
      let lines = count == 0 ? ["No rows yet."] : [grid.line(of: nil)] + visibleRows.map { grid.line(of: $0) }
      for (index, line) in lines.prefix(inside.height).enumerated() {
        let style = index == 0 ? theme.style(.muted) : .plain
        canvas.write(line.truncated(to: width), at: Point(inside.x + 1, inside.y + index), style: style)
      }
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  func describe(in context: ViewContext) -> [String] {
    guard isOpen(in: context), let table = table(in: context) else { return [] }
    let allRows = context.rows(of: table)
    let rows = allRows.suffix(20).map { row in
      // A row without a name continues the one above it.
      if row.first == .text("") { return row.map(RunGrid.cellText).joined() }
      let cells = zip(table.fields, row).filter { $1 != .text("") }.map {
        "\($0.name) \(RunGrid.cellText($1))"
      }
      return "- " + cells.joined(separator: ", ")
    }
    return [
      "Table \(table.name)" + (allRows.count > rows.count ? ", the last of \(allRows.count) rows:" : ":")
    ]
      + rows
  }

  mutating func handle(_ event: PanelEvent, in context: ViewContext) -> [Intent]? {
    switch event {
    case .show(let argument): return show(argument, in: context)
    case .move(let direction): return move(direction, in: context)
    case .pageChanged:
      requestedTable = nil
      offset = 0
      return []
    default: return nil
    }
  }

  private static func parseArgument(_ reader: inout TokenReader) throws(Diagnostic) -> String {
    reader.offer(.table)
    return reader.isAtEnd ? "" : try reader.name("a table such as ops").text
  }

  private mutating func show(_ argument: String, in context: ViewContext) -> [Intent] {
    let names = context.world.schema.tables.map(\.name)
    if !argument.isEmpty, !names.contains(argument) {
      return [.showMessage(unknownNameMessage("No table", argument, among: names))]
    }
    if !argument.isEmpty { requestedTable = argument }
    offset = 0
    return [
      .showMessage(table(in: context).map { "\($0.name): \($0.summary)" } ?? "This system has no tables.")
    ]
  }

  /// Scrolls vertically, or switches to the neighboring table.
  private mutating func move(_ move: Move, in context: ViewContext) -> [Intent] {
    guard let table = table(in: context) else { return [] }
    if move.isVertical {
      offset = (offset + move.step).clamped(toLast: rows(of: table, in: context).count - 1)
      return []
    }
    guard let next = context.world.schema.tables.cycle(from: table, by: move.step) else { return [] }
    return show(next.name, in: context)
  }
}
