import Engine
import Sessions
import Stage
import TUI

extension PanelID { static let barChart = PanelID("bars") }

/// One numeric column of a table as a bar chart, such as each node's balance.
struct BarsPanel: Panel {
  static let info = PanelInfo(
    id: .barChart, title: "The bar chart", traits: .scrollable,
    view: ViewInfo(
      name: "bars", help: "a table column as a bar chart",
      parseArgument: parseArgument))

  /// The table and column, such as `nodes balance`, or nil for the lesson's choice.
  private var requestedColumn: String?
  /// The number of rows scrolled off the top.
  private var offset = 0
  private(set) var preferredSize: PreferredSize? = PreferredSize(size: Size(36, 8), minimumWidth: 28)

  /// The table column that the bars show.
  private typealias Quantity = (table: TableSchema, field: FieldSchema)

  private static func numericFields(of table: TableSchema) -> [FieldSchema] {
    table.fields.dropFirst().filter { $0.name != "index" && $0.type.isNumeric }
  }

  private func quantity(in context: ViewContext) -> Quantity? {
    let schema = context.world.schema
    let words = (requestedColumn ?? context.lessonArgument(for: Self.id) ?? "").split(separator: " ")
    let name = words.first.map(String.init) ?? "nodes"
    guard let table = schema.tables.first(where: { $0.name == name }) else { return nil }
    // Prefer the system's own fields to the clocks that every node has.
    let fields = Self.numericFields(of: table)
    let systemField = fields.first(where: schema.nodeFields.contains)
    let field = fields.first { words.count > 1 && $0.name == words[1] } ?? systemField ?? fields.first
    return field.map { (table, $0) }
  }

  func isEmpty(in context: ViewContext) -> Bool {
    quantity(in: context).flatMap { context.world.rows(of: $0.table.name) }?.isEmpty ?? true
  }

  mutating func refresh(in context: ViewContext) {
    guard !context.isPlaying, isOpen(in: context), let table = quantity(in: context)?.table else { return }
    let count = context.world.rows(of: table.name)?.count ?? 0
    offset = offset.clamped(toLast: count - 1)
    preferredSize = PreferredSize(size: Size(36, min(count, 9) + 2), minimumWidth: 28)
  }

  func draw(on canvas: inout Canvas, in rect: Rect, _ context: ViewContext, _ frame: PanelFrame) {
    guard !rect.isEmpty, let (table, field) = quantity(in: context) else { return }
    let theme = frame.theme
    let isFocused = isFocused(in: context)
    let inside = rect.inset(by: 1)
    let column = table.fields.firstIndex(of: field) ?? 0
    let rows = context.rows(of: table)
    let bars = rows.map { row in
      (name: Self.cellText(row[0]), amount: row[column].amount ?? 0, text: Self.cellText(row[column]))
    }
    let showsAll = rows.count <= inside.height
    let offset = offset.clamped(toLast: rows.count - inside.height)
    theme.frame(
      [table.name, field.name].map { context.world.labels[.field($0)] }.joined(separator: ": "),
      right: showsAll ? "" : "\(offset + 1) to \(min(offset + inside.height, rows.count)) of \(rows.count)",
      isFocused: isFocused
    ).draw(on: &canvas, in: rect, glyphs: theme.glyphs)
    if isFocused { KeyCaps.draw([("left right", "column")], on: &canvas, atBottomOf: rect, theme: theme) }
    canvas.withClip(to: inside) { canvas in
      let nameWidth = min(inside.width / 3, bars.map(\.name.columns).max() ?? 0)
      let x = inside.x + nameWidth + 2
      let maxAmount = bars.map(\.amount).max() ?? 0
      let textWidth = bars.map(\.text.columns).max() ?? 0
      let maxLength = max(1, inside.maxX - x - textWidth - 2)
      let rowHeight = rows.count * 2 <= inside.height + 1 ? 2 : 1
      for (row, bar) in bars.dropFirst(offset).enumerated() {
        let y = inside.y + row * rowHeight
        let fraction = maxAmount > 0 ? max(0, bar.amount) / maxAmount : 0
        let length = fraction > 0 ? max(1, Int((fraction * Double(maxLength)).rounded())) : 0
        canvas.write(bar.name.truncated(to: nameWidth), at: Point(inside.x + 1, y))
        canvas.write(String(repeating: "█", count: length), at: Point(x, y), style: theme.style(.accent))
        canvas.write(bar.text, at: Point(x + length + (length > 0 ? 1 : 0), y))
      }
      if rows.isEmpty {
        let message = "No rows yet."
        canvas.write(message.truncated(to: max(0, inside.width - 2)), at: Point(inside.x + 1, inside.y))
      }
    }
    theme.applyASCIIFallback(&canvas, in: rect)
  }

  mutating func handle(_ event: PanelEvent, in context: ViewContext) -> [Intent]? {
    switch event {
    case .show(let argument): show(argument, in: context)
    case .move(let direction): move(direction, in: context)
    default: nil
    }
  }

  private static func parseArgument(_ reader: inout TokenReader) throws(Diagnostic) -> String {
    reader.offer(.table)
    if reader.isAtEnd { return "" }
    let table = try reader.name("a table such as nodes").text
    return reader.isAtEnd ? table : try table + " " + reader.name("a numeric column").text
  }

  private mutating func show(_ argument: String, in context: ViewContext) -> [Intent] {
    let tables = context.world.schema.tables.filter { !Self.numericFields(of: $0).isEmpty }
    let words = argument.split(separator: " ").map(String.init)
    if let name = words.first {
      guard let table = tables.first(where: { $0.name == name }) else {
        return [
          .showMessage(
            StatusText(unknownNameMessage("No table with numbers", name, among: tables.map(\.name))))
        ]
      }
      let fields = Self.numericFields(of: table).map(\.name)
      if words.count > 1, !fields.contains(words[1]) {
        return [
          .showMessage(StatusText(unknownNameMessage("No column with numbers", words[1], among: fields)))
        ]
      }
      requestedColumn = argument
      offset = 0
    }
    return [
      .showMessage(
        quantity(in: context).map { "\(context.world.labels[.field($0.field.name)]): \($0.field.summary)" }
          ?? "No numeric data.")
    ]
  }

  /// Scrolls vertically, or switches to the neighboring numeric column.
  private mutating func move(_ move: ArrowKey, in context: ViewContext) -> [Intent] {
    guard let (table, field) = quantity(in: context) else { return [] }
    if move.isVertical {
      let visibleRows = (context.rect?.height ?? 0) - 2
      let count = context.world.rows(of: table.name)?.count ?? 0
      offset = (offset + move.step).clamped(toLast: count - visibleRows)
      return []
    }
    guard let next = Self.numericFields(of: table).cycle(from: field, by: move.step) else { return [] }
    return show("\(table.name) \(next.name)", in: context)
  }

  /// Formats a value for a bar's label.
  private static func cellText(_ value: Value) -> String {
    switch value {
    case .none: "-"
    case .bool(let isTrue): isTrue ? "yes" : "no"
    case .number(let number): roundedText(number)
    default: abbreviated(value)
    }
  }
}

extension Value {
  /// The value as a number to plot, or nil if it isn't numeric. Times are in microseconds, and percentages in
  /// parts per million.
  package var amount: Double? {
    switch self {
    case .int(let number): Double(number)
    case .number(let number): number
    case .percent(let percent): Double(percent)
    case .time(let time): Double(time.inMicroseconds)
    default: nil
    }
  }
}
