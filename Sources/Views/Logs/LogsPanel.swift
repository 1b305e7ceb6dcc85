import Engine
import TUI

extension PanelID { package static let logs = PanelID("logs") }

/// Every node's log side by side, with a column for each node and a row for each index.
struct LogsPanel: Panel {
  static let info = PanelInfo(
    id: .logs, title: "The logs panel", traits: [.supportsViewpoint, .scrollable],
    view: ViewInfo(
      name: "logs", help: "all logs side by side", cycle: { _ in [] }, placement: .stageOnSmallScreens))

  /// The number of rows scrolled back from the end.
  private var offset = 0
  private(set) var preferredSize: PreferredSize?

  mutating func refresh(in context: ViewContext) {
    let replacesCluster = Self.info.view?.placement.takesStage(on: context.size) == true
    let width = 14 * context.roster.nodes.count + 5
    preferredSize = replacesCluster ? nil : PreferredSize(size: Size(width, 9), minimumWidth: 30)
  }

  mutating func handle(_ event: PanelEvent, in context: ViewContext) -> [Intent]? {
    switch event {
    case .show:
      offset = 0
      return [.showMessage("Every node's log. Scroll with up and down, or press a number to select a node.")]
    case .move(let move) where move.isVertical:
      let visibleRows = (context.rect?.height ?? 0) - 3
      let count = NodeLogs(context.world, seenBy: context.viewpoint).maxLength
      offset = (offset - move.step).clamped(toLast: count - visibleRows)
      return []
    default: return nil
    }
  }

  func draw(on canvas: inout Canvas, in rect: Rect, _ context: ViewContext, _ frame: PanelFrame) {
    let logs = NodeLogs(context.world, seenBy: context.viewpoint)
    let scene = frame.scene
    let theme = frame.theme
    let inside = rect.inset(by: 1)
    let rows = max(0, inside.height - 1)
    let count = logs.maxLength
    let end = max(min(rows, count), count - offset)
    let visible = max(0, end - rows)..<end
    var border = theme.frame(
      "Logs", right: visible.count < count ? "\(visible.lowerBound + 1) to \(end) of \(count)" : "",
      note: "┃ committed · ≠ differs", isFocused: isFocused(in: context))
    border.rightNote = Self.clientStatuses(in: scene)
    border.draw(on: &canvas, in: rect, glyphs: theme.glyphs)
    canvas.withClip(to: inside) { canvas in
      if count == 0 { canvas.write("No entries.", at: Point(inside.x + 1, inside.y + 1)) }
      for (row, index) in visible.enumerated() {
        let hasConflict = logs.hasConflict(at: index + 1)
        let style = theme.style(hasConflict ? .waiting : .muted)
        canvas.write(
          "\(hasConflict ? "≠" : " ")\(index + 1)", at: Point(inside.x, inside.y + 1 + row), style: style)
      }
      let nodes = scene.nodes.filter { !$0.isClient }
      let start = inside.x + "\(count)".columns + 2
      let width = min(24, max(5, (inside.maxX - start) / max(1, nodes.count)))
      // If not all columns fit, scroll to keep the selected node's column in view.
      let maxColumns = max(1, (inside.maxX - start) / width)
      let selected = context.selectedNode
      let first = max(0, (nodes.firstIndex { $0.id == selected } ?? 0) - maxColumns + 1)
      var previousSide: Int?
      for (index, node) in nodes.dropFirst(first).prefix(maxColumns).enumerated() {
        let column = Rect(x: start + index * width, y: inside.y, width: width - 2, height: inside.height)
        let side = scene.sides.firstIndex { $0.contains(node.id) }
        if index > 0, side != previousSide {
          let divider = Cell(theme.glyph(.partition), theme.style(.bad))
          canvas.fill(Rect(x: column.x - 2, y: inside.y, width: 1, height: inside.height), with: divider)
        }
        previousSide = side
        LogColumn(
          node: node, logs: logs, visibleRange: visible, isSelected: node.id == selected, frame: frame
        )
        .draw(on: &canvas, in: column)
      }
    }
    theme.applyASCIIFallback(&canvas, in: rect)
  }

  /// Summarizes the status of each client's latest operation, such as `west waits · east ok`.
  private static func clientStatuses(in scene: Scene) -> String {
    let statuses = Dictionary(scene.history.map { ($0.client, $0.status) }) { $1 }
    return scene.nodes.compactMap { node in
      statuses[node.id].map { "\(node.name) \($0 == .pending ? "waits" : $0.text)" }
    }.joined(separator: " · ")
  }
}

/// One node's column: its name and status, followed by its log entries.
private struct LogColumn {
  let node: NodeView
  let logs: NodeLogs
  /// The 0-based positions of the visible entries.
  let visibleRange: Range<Int>
  let isSelected: Bool
  let frame: PanelFrame

  func draw(on canvas: inout Canvas, in rect: Rect) {
    let theme = frame.theme
    let identity = theme.palette.identityColor(frame.scene.colorIndex(of: node.id))
    let faultStyle = theme.style(node.condition == .down ? .bad : .waiting)
    let style = node.condition == .up ? identity : faultStyle
    let name = Span(node.name, isSelected ? theme.style(.selection) : style.adding(.bold))
    let states = [" \(node.badge) \(frame.scene.epochLabel(node) ?? "")", " \(node.badge)"]
    let state = states.first { node.name.columns + $0.columns < rect.width } ?? ""
    canvas.write([name, Span(state, style)], at: Point(rect.x + 1, rect.y), width: rect.width - 1)
    for (row, index) in visibleRange.enumerated() {
      guard let entry = logs[node.name, index + 1] else { continue }
      let commitBar = Span(entry.isCommitted ? "┃" : " ", theme.style(.good))
      let text = Span(
        entry.text(width: rect.width - 1), entry.term.map(theme.palette.identityColor) ?? .plain)
      canvas.write([commitBar, text], at: Point(rect.x, rect.y + 1 + row), width: rect.width)
    }
  }
}
