import Engine
import Stage
import TUI

/// Every node's clock, in one row. While it's off, it's only its key.
/// ```
///  L  Clocks  chicago 0.100 s  boston 0.140 s  miami down  +1 more
/// ```
package struct ClockStrip: Pane {
  package static let key = "L"

  /// The columns that the strip takes while it's off.
  static let keyColumns = 11

  /// In a narrower strip, the readings need the room more than the whole title does.
  private static let minWidthForTitle = 100

  private let kind: ClockKind
  private let nodes: [NodeSnapshot]
  private let selectedIndex: Int
  private let theme: Theme

  /// False in an export, and while the focused panel has a use of its own for the key.
  package var showsKey: Bool

  /// - Parameter ids: The nodes and clients in the picture. A node's view has only its own clock.
  package init(_ kind: ClockKind, of ids: [NodeID], in context: ViewContext, theme: Theme) {
    let known = kind == .off ? [] : context.audience.node.map { [$0] } ?? ids
    self.kind = kind
    self.theme = theme
    nodes = known.map(context.world.node).filter { !$0.isSpare || context.audience.node == $0.id }
    selectedIndex = nodes.firstIndex { $0.id == context.selectedNode } ?? 0
    showsKey = context.focus.info?.keys.contains { $0.key == Key(Self.key) } != true
  }

  /// The readings, for plain mode.
  package var sentence: String {
    "\(kind.title): \(nodes.map { "\($0.name) \(kind.reading(of: $0))" }.joined(separator: ", "))."
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    let area = rect.inset(left: kind == .off ? 0 : 1, right: 1)
    let shortTitle = [.wall, .off].contains(kind) ? "Clocks" : kind.rawValue.capitalizedFirst
    let title = rect.width < Self.minWidthForTitle ? shortTitle : kind.title
    let heading =
      showsKey ? KeyCaps.spans(of: (Self.key, title), theme: theme) : [Span(title, theme.style(.muted))]
    canvas.withClip(to: rect) { canvas in
      canvas.fill(rect)
      canvas.removeButtons(in: rect)
      canvas.write(
        heading + readings(width: area.width - heading.columns), at: area.origin, width: area.width)
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  /// Returns all of the readings or, if they don't fit, the selected node's and as many as do after it.
  private func readings(width: Int) -> [Span] {
    let all = nodes.map(spans)
    guard all.count > 1, all.map(\.columns).reduce(0, +) > width else { return Array(all.joined()) }
    let ordered = Array(all[selectedIndex...] + all[..<selectedIndex])
    func row(count: Int) -> [Span] {
      Array(ordered.prefix(count).joined()) + [Span("  +\(all.count - count) more", theme.style(.muted))]
    }
    return (1..<all.count).prefix { row(count: $0).columns <= width }.last.map(row) ?? ordered[0]
  }

  private func spans(of node: NodeSnapshot) -> [Span] {
    let role: Role =
      if node.condition == .down { .muted } else if kind == .wall, node.hasWrongClock { .waiting } else {
        .text
      }
    return [Span("  \(node.name) ", theme.style(.muted)), Span(kind.reading(of: node), theme.style(role))]
  }
}
