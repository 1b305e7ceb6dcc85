import Engine
import Figures
import Stage
import TUI

/// Every node's clock, in one row, with the servers first. While it's off, it's only its key.
/// ```
///  L  Clocks  chicago 0.100 s  boston 0.140 s  miami down     +1 more
///  L  Vector [n1 n2 n3]  n1 [4 0 0]  n2 [3 2 0]  +1 more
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
  /// Whether the row stands in for the timeline. It's then as quiet as that is, and ends in a rule.
  private let isRuled: Bool
  private let theme: Theme

  /// False in an export, and while the focused panel has a use of its own for the key.
  package var showsKey: Bool

  /// - Parameter ids: The nodes and clients in the picture. A node's view has only its own clock.
  package init(_ kind: ClockKind, of ids: [NodeID], in context: ViewContext, theme: Theme) {
    let known = kind == .off ? [] : context.audience.node.map { [$0] } ?? ids.sorted()
    self.kind = kind
    self.theme = theme
    let present = known.map(context.world.node).filter { !$0.isSpare || context.audience.node == $0.id }
    // A vector grows with every node, so it leaves out the clients if there are servers to compare.
    let servers = present.filter { !$0.isClient }
    nodes = kind == .vector && servers.count > 1 ? servers : present
    selected = context.selectedNode
    now = context.world.now
    knowsErrors = context.audience.node == nil
    isRuled = context.lesson == nil && !context.isReplay && !ScreenLayout.isTall(context.size)
    showsKey = context.focus.info?.keys.contains { $0.key == Key(Self.key) } != true
  }

  /// The readings, for plain mode.
  package var sentence: String {
    let notation = notations[0]
    let readings = nodes.map { "\($0.name) \(notation.text(of: $0))" }.joined(separator: ", ")
    return "\(notation.title): \(agreement.first ?? readings)."
  }

  /// Returns whether a strip of this width has enough to show. One vector says nothing without another.
  package func fits(width: Int) -> Bool { row(width: width) != nil }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    let area = textArea(of: rect)
    let excuse = Span("  no room to compare two", theme.style(.muted))
    let row = row(width: rect.width) ?? heading(kind.title) + [excuse]
    canvas.withClip(to: rect) { canvas in
      canvas.fill(rect)
      canvas.removeButtons(in: rect)
      let end: Int = canvas.write(row, at: area.origin, width: area.width)
      if isRuled { canvas.fill(area.inset(left: end + 1 - area.x), with: Cell("─", theme.style(.faint))) }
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
      let columns = nodes.map { vector(of: $0).columns }.max() ?? 0
      return entryNames.map { names in
        Notation(
          title: "\(kind.title) [\(names)]", shortTitle: "Vector [\(names)]", columns: columns,
          reading: vector(of:))
      }
    case .wall, .off:
      let times = Notation(title: kind.title, shortTitle: "Clocks", columns: TitleBar.text(of: now).columns) {
        TitleBar.text(of: $0.clock)
      }
      guard knowsErrors else { return [times] }
      let offsets = Notation(title: "Clock offsets", shortTitle: "Clocks", columns: 6) { node in
        node.clockError.clockOffsetText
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

  /// Ways to name a vector's entries, longest first.
  private var entryNames: [String] {
    let names = nodes.map(\.name)
    let list = names.joined(separator: " ")
    let stem = names.first?.dropLast() ?? ""
    let isNumbered = names.indices.allSatisfy { names[$0] == "\(stem)\($0 + 1)" }
    return isNumbered && names.count > 3 ? [list, "\(stem)1 to \(stem)\(names.count)"] : [list]
  }

  private func vector(of node: NodeSnapshot) -> String {
    let counts = nodes.map { "\(node.vector[ifPresent: $0.id.index] ?? 0)" }
    return "[\(counts.joined(separator: " "))]"
  }

  // MARK: Fitting

  private func textArea(of rect: Rect) -> Rect { rect.inset(left: kind == .off ? 0 : 1, right: 1) }

  private func heading(_ title: String) -> [Span] {
    showsKey ? KeyCaps.spans(of: (Self.key, title), theme: theme) : [Span(title, theme.style(.muted))]
  }

  /// Returns the fullest row that fits. It drops clients, then tries offsets, and then drops servers. It's
  /// nil if there's no room for two vectors.
  private func row(width stripWidth: Int) -> [Span]? {
    let width = textArea(of: Rect(Size(stripWidth, 1))).width
    func title(of notation: Notation) -> String {
      stripWidth < Self.minWidthForTitle ? notation.shortTitle : notation.title
    }
    let notations = notations
    if let fact = agreement.last {
      let heading = heading(title(of: notations[0]))
      let text = agreement.first { heading.columns + 2 + $0.columns <= width } ?? fact
      return heading + [Span("  \(text)", theme.style(.muted))]
    }
    var row: [Span] = []
    for notation in notations {
      let heading = heading(title(of: notation))
      let (spans, hasEssentials) = readings(in: notation, width: width - heading.columns)
      row = heading + spans
      if hasEssentials { return row }
    }
    return kind == .vector ? nil : row
  }

  /// Returns as many readings as fit, and whether those include the essential ones: two vectors, or else
  /// all of the servers and the changed clocks.
  private func readings(in notation: Notation, width: Int) -> (spans: [Span], hasEssentials: Bool) {
    let cells = nodes.map { spans(of: $0, reading: notation.text(of: $0), columns: notation.columns) }
    let widths = cells.map(\.columns)
    if nodes.count < 2 || widths.reduce(0, +) <= width { return (Array(cells.joined()), true) }
    let ranking = nodes.indices.sorted { (rank(of: nodes[$0]), $0) < (rank(of: nodes[$1]), $1) }
    let essentialCount = kind == .vector ? 2 : nodes.count { !$0.isClient || isChanged($0) }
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

  /// Returns how soon a node's reading is dropped. The lowest ranks stay the longest.
  private func rank(of node: NodeSnapshot) -> Int {
    guard kind == .vector else { return isChanged(node) ? 0 : 1 }
    if node.condition == .down { return 2 }
    return node.id == selected ? 0 : 1
  }

  private func isChanged(_ node: NodeSnapshot) -> Bool {
    kind == .wall && (node.clockError != node.initialClockError || node.driftPPM != 0)
  }

  private func spans(of node: NodeSnapshot, reading: String, columns: Int) -> [Span] {
    let usual: Role = isRuled && kind == .wall ? .muted : .text
    let isWrong: Bool = kind == .wall && node.hasWrongClock
    let role: Role = if node.condition == .down { .muted } else if isWrong { .waiting } else { usual }
    let padding = String(repeating: " ", count: max(0, columns - reading.columns))
    return [Span("  \(node.name) ", theme.style(.muted)), Span(reading + padding, theme.style(role))]
  }
}
