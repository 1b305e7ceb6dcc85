import Engine
import TUI
import Wording

extension PanelID { static let tape = PanelID("tape") }

/// Shows each log as a "tape": a horizontal row of cells, with markers such as the commit index between the
/// entries.
struct TapePanel: Panel {
  static let info = PanelInfo(
    id: .tape, title: "The log panel", traits: [.supportsViewpoint, .scrollable],
    view: ViewInfo(
      name: "tape", help: "each log as a row, with its markers", parseArgument: parseArgument,
      cycle: { hasLogs($0.world) ? [""] : [] }, placement: .stageOnSmallScreens))

  /// The name of the table of entries, or nil for the lesson's choice or the first one.
  private var requestedTable: String?
  /// The number of entries scrolled back from the end.
  private var offset = 0
  /// The number of logs scrolled off the top.
  private var logOffset = 0
  let preferredSize: PreferredSize? = PreferredSize(size: Size(76, 13), minimumWidth: 40)

  private static func hasLogs(_ world: any World) -> Bool {
    !NodeLogs.tables(of: world.schema).isEmpty || NodeLogs(world, seenBy: nil).maxLength > 0
  }

  private func logs(in context: ViewContext) -> NodeLogs {
    let tables = NodeLogs.tables(of: context.world.schema)
    let name = requestedTable ?? context.lessonArgument(for: Self.id)
    let table = tables.first { $0.name == name } ?? tables.first
    return NodeLogs(context.world, seenBy: context.viewpoint, table: table)
  }

  func draw(on canvas: inout Canvas, in rect: Rect, _ context: ViewContext, _ frame: PanelFrame) {
    TapeLayout(logs(in: context), in: rect, offset: offset, top: logOffset)
      .draw(on: &canvas, in: rect, frame, isFocused: isFocused(in: context))
  }

  mutating func handle(_ event: PanelEvent, in context: ViewContext) -> [Intent]? {
    switch event {
    case .show(let argument): return show(argument, in: context)
    case .move(let move):
      let logs = logs(in: context)
      let layout = TapeLayout(logs, in: context.rect ?? Rect(context.size))
      if move.isVertical {
        logOffset = (logOffset + move.step).clamped(toLast: logs.names.count - layout.visibleLogCount)
      } else {
        offset = (offset - move.step).clamped(toLast: logs.maxLength - layout.visibleEntryCount)
      }
      return []
    default: return nil
    }
  }

  private static func parseArgument(_ reader: inout TokenReader) throws(Diagnostic) -> String {
    reader.offer(.table)
    return reader.isAtEnd ? "" : try reader.name("a table of entries").text
  }

  private mutating func show(_ argument: String, in context: ViewContext) -> [Intent] {
    let names = NodeLogs.tables(of: context.world.schema).map(\.name)
    if !argument.isEmpty, !names.contains(argument) {
      return [.showMessage(unknownNameMessage("No table of entries", argument, among: names))]
    }
    if !argument.isEmpty { requestedTable = argument }
    offset = 0
    logOffset = 0
    return [.showMessage("One row per log. Scroll with left and right.")]
  }
}
