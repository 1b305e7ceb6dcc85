import Engine
import Stage
import TUI

/// Every node's clock, in one row, with the servers first. While it's off, it's only its key.
/// ```
///  L  Clocks  chicago 0.100 s  boston 0.140 s  miami down     +1 more
/// ```
package struct ClockStrip: Pane {
  package static let key = "L"

  /// The columns that the strip takes while it's off.
  static let keyColumns = 11

  /// In a narrower strip, the readings need the room more than the whole title does.
  private static let minWidthForTitle = 100

  /// One way to write the clocks.
  private struct Notation {
    let title: String
    let shortTitle: String
    /// Readings are padded to this width, so that the columns stay put as they change.
    let columns: Int
    let reading: (NodeSnapshot) -> String

    func text(of node: NodeSnapshot) -> String { node.condition == .down ? "down" : reading(node) }
  }

  private let kind: ClockKind
  private let nodes: [NodeSnapshot]
  private let selected: NodeID?
  private let now: Instant
  /// False in a node's view, which can't know how far off its clock is.
  private let knowsErrors: Bool
  private let theme: Theme

  /// False in an export, and while the focused panel has a use of its own for the key.
  package var showsKey: Bool

  /// - Parameter ids: The nodes and clients in the picture. A node's view has only its own clock.
  package init(_ kind: ClockKind, of ids: [NodeID], in context: ViewContext, theme: Theme) {
    let known = kind == .off ? [] : context.audience.node.map { [$0] } ?? ids.sorted()
    self.kind = kind
    self.theme = theme
    nodes = known.map(context.world.node).filter { !$0.isSpare || context.audience.node == $0.id }
    selected = context.selectedNode
    now = context.world.now
    knowsErrors = context.audience.node == nil
    showsKey = context.focus.info?.keys.contains { $0.key == Key(Self.key) } != true
  }

  /// The readings, for plain mode.
  package var sentence: String {
    let notation = notations[0]
    let readings = nodes.map { "\($0.name) \(notation.text(of: $0))" }.joined(separator: ", ")
    return "\(notation.title): \(agreement.first ?? readings)."
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    let area = rect.inset(left: kind == .off ? 0 : 1, right: 1)
    let row = row(width: area.width, isNarrow: rect.width < Self.minWidthForTitle)
    canvas.withClip(to: rect) { canvas in
      canvas.fill(rect)
      canvas.removeButtons(in: rect)
      canvas.write(row, at: area.origin, width: area.width)
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  // MARK: Wording

  /// The ways to write these clocks, best first.
  private var notations: [Notation] {
    switch kind {
    case .lamport:
      let counts = Notation(title: kind.title, shortTitle: "Lamport", columns: 4) {
        abbreviated(ClockKind.lamportTime(of: $0))
      }
      return [counts]
    case .vector:
      let columns = nodes.map { vector(of: $0, entries: nodes).columns }.max() ?? 0
      return [
        Notation(title: kind.title, shortTitle: "Vector", columns: columns) { vector(of: $0, entries: nodes) }
      ]
    case .wall, .off:
      let times = Notation(title: kind.title, shortTitle: "Clocks", columns: TitleBar.text(of: now).columns) {
        TitleBar.text(of: $0.clock)
      }
      guard knowsErrors else { return [times] }
      let offsets = Notation(title: "Clock offsets", shortTitle: "Offsets", columns: 6) { node in
        let sign = node.clockError > .zero ? "+" : "-"
        return node.clockError == .zero ? "exact" : sign + abbreviated(node.clockError.magnitude)
      }
      // A run starts at zero, so a slow clock has no time to show at first.
      return nodes.contains { $0.clock < .zero } ? [offsets] : [times, offsets]
    }
  }

  /// Ways to say that the wall clocks are identical, longest first, or none if they aren't.
  private var agreement: [String] {
    guard kind == .wall, nodes.count > 1, nodes.allSatisfy({ $0.clockError == .zero && $0.driftPPM == 0 })
    else { return [] }
    let fact = "all read \(TitleBar.text(of: now))"
    return ["\(fact) (a simplification: real clocks never agree)", "\(fact) (simplified)", fact]
  }

  private func vector(of node: NodeSnapshot, entries: [NodeSnapshot]) -> String {
    let counts = entries.map { "\($0.name):\(node.vector[ifPresent: $0.id.index] ?? 0)" }
    let rest = entries.count < nodes.count ? ["+\(nodes.count - entries.count) more"] : []
    return "[\((counts + rest).joined(separator: " "))]"
  }

  // MARK: Fitting

  /// Returns the fullest row that fits. It drops clients, then tries offsets, and then drops servers.
  private func row(width: Int, isNarrow: Bool) -> [Span] {
    func heading(_ notation: Notation) -> [Span] {
      let title = isNarrow ? notation.shortTitle : notation.title
      return showsKey
        ? KeyCaps.spans(of: (Self.key, title), theme: theme) : [Span(title, theme.style(.muted))]
    }
    let notations = notations
    if let fact = agreement.last {
      let heading = heading(notations[0])
      let text = agreement.first { heading.columns + 2 + $0.columns <= width } ?? fact
      return heading + [Span("  \(text)", theme.style(.muted))]
    }
    var row: [Span] = []
    for notation in notations {
      let heading = heading(notation)
      let (spans, hasEssentials) = readings(in: notation, width: width - heading.columns)
      row = heading + spans
      if hasEssentials { break }
    }
    return row
  }

  /// Returns as many readings as fit, and whether those include all of the servers and the changed clocks.
  private func readings(in notation: Notation, width: Int) -> (spans: [Span], hasEssentials: Bool) {
    let cells = nodes.map { spans(of: $0, reading: notation.text(of: $0), columns: notation.columns) }
    let widths = cells.map(\.columns)
    if nodes.count < 2 || widths.reduce(0, +) <= width { return (Array(cells.joined()), true) }
    if kind == .vector { return (selectedVector(width: width), true) }
    let ranking =
      nodes.indices.filter { isChanged(nodes[$0]) } + nodes.indices.filter { !isChanged(nodes[$0]) }
    let essentialCount = nodes.count { !$0.isClient || isChanged($0) }
    func columns(_ count: Int) -> Int { ranking.prefix(count).reduce(0) { $0 + widths[$1] } }
    func note(_ count: Int) -> String { "  +\(nodes.count - count) more" }
    let hasEssentials = columns(essentialCount) <= width
    let fitting = (1..<nodes.count).prefix { columns($0) + note($0).columns <= width }.count
    // A reading that matters is worth more than the count of those that don't.
    let required = hasEssentials ? essentialCount : nodes.count(where: isChanged)
    let count = max(1, fitting, (0...required).last { columns($0) <= width } ?? 0)
    let rest = count == fitting ? [Span(note(count), theme.style(.muted))] : []
    return (ranking.prefix(count).sorted().flatMap { cells[$0] } + rest, hasEssentials)
  }

  /// Returns the selected node's vector, with its own entry and as many of the others as fit.
  private func selectedVector(width: Int) -> [Span] {
    let node = nodes.first { $0.id == selected } ?? nodes[0]
    let others = nodes.filter { $0.id != node.id }
    func row(count: Int) -> [Span] {
      let entries = (others.prefix(count) + [node]).sorted { $0.id < $1.id }
      return spans(of: node, reading: node.condition == .down ? "down" : vector(of: node, entries: entries))
    }
    return row(count: (0...others.count).last { row(count: $0).columns <= width } ?? 0)
  }

  private func isChanged(_ node: NodeSnapshot) -> Bool {
    kind == .wall && (node.clockError != node.initialClockError || node.driftPPM != 0)
  }

  private func spans(of node: NodeSnapshot, reading: String, columns: Int = 0) -> [Span] {
    let role: Role =
      if node.condition == .down { .muted } else if kind == .wall, node.hasWrongClock { .waiting } else {
        .text
      }
    let padding = String(repeating: " ", count: max(0, columns - reading.columns))
    return [Span("  \(node.name) ", theme.style(.muted)), Span(reading + padding, theme.style(role))]
  }
}
