import Engine
import TUI
import Wording

extension PanelID { package static let gantt = PanelID("gantt") }

/// A Gantt chart, with a row for each worker and a bar for each task.
struct GanttPanel: Panel {
  static let info = PanelInfo(
    id: .gantt, title: "The Gantt chart", traits: .scrollable,
    view: ViewInfo(
      name: "gantt", help: "who did what and when, as bars", parseArgument: parseArgument,
      cycle: { tables(of: $0.world.schema).isEmpty ? [] : [""] }, placement: .stageOnSmallScreens))

  /// The name of the table, or nil for the lesson's choice or the first one.
  private var requestedTable: String?
  /// The number of columns scrolled back from the end.
  private var offset = 0
  /// The number of rows scrolled off the top.
  private var rowOffset = 0
  private(set) var preferredSize: PreferredSize? = PreferredSize(size: Size(76, 8), minimumWidth: 40)

  /// Returns the tables whose rows are tasks.
  static func tables(of schema: Schema) -> [TableSchema] {
    schema.tables.filter(\.isSchedule)
  }

  private func chart(in context: ViewContext) -> GanttChart? {
    let tables = Self.tables(of: context.world.schema)
    let name = requestedTable ?? context.lessonArgument(for: Self.id)
    return (tables.first { $0.name == name } ?? tables.first).map { GanttChart($0, context.world) }
  }

  mutating func refresh(in context: ViewContext) {
    guard !context.isPlaying, isOpen(in: context), let chart = chart(in: context) else { return }
    preferredSize = PreferredSize(size: Size(76, max(3, chart.rows.count) + 2), minimumWidth: 40)
  }

  func draw(on canvas: inout Canvas, in rect: Rect, _ context: ViewContext, _ frame: PanelFrame) {
    guard !rect.isEmpty else { return }
    let theme = frame.theme
    let inside = rect.inset(by: 1)
    let isFocused = self.isFocused(in: context)
    let chart = chart(in: context)
    guard let chart, !chart.rows.isEmpty else {
      theme.frame(chart?.title ?? "Gantt", isFocused: isFocused).draw(
        on: &canvas, in: rect, glyphs: theme.glyphs)
      let message = "No work has started yet."
      canvas.withClip(to: inside) {
        $0.write(message.truncated(to: inside.width - 2), at: Point(inside.x + 1, inside.y))
      }
      theme.applyASCIIFallback(&canvas, in: rect)
      return
    }
    theme.frame(chart.title, right: chart.legend, isFocused: isFocused)
      .draw(on: &canvas, in: rect, glyphs: theme.glyphs)
    let scale = GanttScale(chart, in: inside, offset: offset)
    let count = chart.rows.count
    canvas.withClip(to: rect) { canvas in scale.drawAxis(on: &canvas, y: rect.maxY - 1, theme) }
    canvas.withClip(to: inside) { canvas in
      // If there's space, show each task's duration below its bar.
      let rowHeight = min(3, max(1, (inside.height + 1) / count))
      let showsDuration = rowHeight * count <= inside.height && rowHeight > 1
      for (index, row) in chart.rows.dropFirst(rowOffset.clamped(toLast: count - inside.height)).enumerated()
      {
        let y = inside.y + index * rowHeight
        let node = frame.scene.nodes.first { $0.name == row.name }
        let isDown = node?.condition == .down
        let isSelected = node != nil && node?.id == context.selectedNode
        let role: Role = isDown ? .bad : .text
        let style = theme.style(isSelected ? .selection : role)
        if row.isFirst {
          canvas.write(row.name + (isDown ? "×" : ""), at: Point(inside.x + 1, y), style: style)
        }
        for bar in row.bars { scale.draw(bar, on: &canvas, y: y, showsDuration: showsDuration, theme) }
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
    return reader.isAtEnd ? "" : try reader.name("a table with the columns begin and end").text
  }

  private mutating func show(_ argument: String, in context: ViewContext) -> [Intent] {
    let names = Self.tables(of: context.world.schema).map(\.name)
    if !argument.isEmpty, !names.contains(argument) {
      return [.showMessage(unknownNameMessage("No table with begin and end", argument, among: names))]
    }
    if !argument.isEmpty { requestedTable = argument }
    offset = 0
    rowOffset = 0
    return [
      .showMessage(names.isEmpty ? "This system has no table with begin and end." : "Who did what, and when.")
    ]
  }

  /// Scrolls the chart. If all rows fit, up and down are left unhandled, so that they select a node instead.
  private mutating func move(_ move: Move, in context: ViewContext) -> [Intent]? {
    guard let chart = chart(in: context) else { return [] }
    let inside = (context.rect ?? Rect(context.size)).inset(by: 1)
    if move.isVertical {
      guard chart.rows.count > inside.height else { return nil }
      rowOffset = (rowOffset + move.step).clamped(toLast: chart.rows.count - inside.height)
    } else {
      offset = (offset - move.step).clamped(toLast: GanttScale(chart, in: inside, offset: 0).hiddenColumns)
    }
    return []
  }
}
