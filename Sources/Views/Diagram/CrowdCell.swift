import Engine
import TUI
import Wording

/// A node drawn as just its name and a one-character status symbol. This is used in a crowd, which is a
/// cluster with too many nodes for full cards.
///
/// A running node's symbol is the first letter of its badge. When the diagram shows only what another node
/// knows, the symbol is the first letter of that node's field that mentions this one, such as `S` for
/// `suspects`.
struct CrowdCell {
  /// A status symbol and its meaning, for the legend.
  struct State: Equatable {
    var symbol: Unicode.Scalar
    var meaning: String
  }

  let state: State
  private let name: String
  private let style: Style
  private let sideLetter: String

  /// Creates a cell. `side` is the letter of the node's side of a partition, or empty if there's no partition
  /// or a dividing line already shows it.
  init(_ node: NodeView, _ scene: Scene, _ theme: Theme, isHidden: Bool, side: String) {
    name = node.name
    sideLetter = side
    let tone = node.inspection?.tone ?? .plain
    let defaultSymbol = theme.glyph(.heartbeat)
    if isHidden {
      let field = scene.mentioningFields[node.id] ?? ""
      state =
        field.isEmpty
        ? State(symbol: defaultSymbol, meaning: "") : State(symbol: Self.initial(field), meaning: field)
      style = theme.style(field.isEmpty ? .muted : .waiting)
      return
    }
    switch node.condition {
    case .down:
      state = State(symbol: theme.glyph(.lost), meaning: "down")
      style = theme.style(.bad)
    case .frozen:
      state = State(symbol: "=", meaning: "frozen")
      style = theme.style(.waiting)
    case .up:
      let badge = node.inspection?.badge ?? ""
      state =
        badge.isEmpty
        ? State(symbol: defaultSymbol, meaning: "") : State(symbol: Self.initial(badge), meaning: badge)
      style =
        switch tone {
        case .bad: theme.style(.bad)
        case .waiting: theme.style(.waiting)
        case .strong: theme.palette.identityColor(scene.colorIndex(of: node.id)).adding(.bold)
        case .plain: theme.palette.identityColor(scene.colorIndex(of: node.id))
        }
    }
  }

  private static func initial(_ word: String) -> Unicode.Scalar {
    word.uppercased().unicodeScalars.first ?? "?"
  }

  func draw(on canvas: inout Canvas, in rect: Rect, selectionStyle: Style?) {
    let nameWidth = max(1, rect.width - (rect.width > name.columns + 1 ? 2 : 1))
    canvas.fill(rect)
    let end = canvas.write(
      name.truncated(to: nameWidth), at: Point(rect.x, rect.y), style: selectionStyle ?? style)
    // Put a space after the name if the symbol and the side's letter still fit.
    let start = rect.maxX - end >= 3 ? end + 1 : end
    guard start < rect.maxX else { return }
    canvas[Point(start, rect.y)] = Cell(state.symbol, style)
    if start + 1 < rect.maxX { canvas.write(sideLetter, at: Point(start + 1, rect.y), style: .plain) }
  }
}

extension DiagramPane {
  /// Draws every node as a cell, and the selected node's full card next to them.
  func drawCrowd(_ linkLayer: LinkLayer, on canvas: inout Canvas) {
    let arrangement = linkLayer.geometry.arrangement
    for node in scene.nodes {
      guard let rect = arrangement.cards[node.id.index] else { continue }
      let isSelected = selection == .node(node.id)
      crowdCell(for: node, hasWall: linkLayer.geometry.wall != nil)
        .draw(on: &canvas, in: rect, selectionStyle: isSelected ? theme.style(.selection) : nil)
      if isSelected { canvas.cursor = Point(rect.x, rect.y) }
    }
    guard let rect = arrangement.selectedCard, let node = featuredNode.flatMap(scene.node) else { return }
    // Choose the fields for this node alone, since there are no other cards to line up with.
    var singleNodeScene = scene
    singleNodeScene.nodes = [node]
    NodeCard(
      node: node, scene: scene, theme: theme, hasRequestedFields: !fields.isEmpty,
      rows: CardRows(singleNodeScene, fields),
      isSelected: selection == .node(node.id),
      side: side(of: node.id, hasWall: linkLayer.geometry.wall != nil),
      isHidden: viewpoint != nil && viewpoint != node.id, hasViewpoint: viewpoint != nil
    ).draw(on: &canvas, in: rect)
  }

  private func crowdCell(for node: NodeView, hasWall: Bool) -> CrowdCell {
    CrowdCell(
      node, scene, theme, isHidden: viewpoint != nil && viewpoint != node.id,
      side: side(of: node.id, hasWall: hasWall)?.letter ?? "")
  }

  /// The node that gets a full card: the selected node, or the source of the selected message or link.
  private var featuredNode: NodeID? {
    switch selection {
    case .node(let id): id
    case .message(let name): name.from
    case .link(let link): link.from
    case nil: viewpoint ?? scene.nodes.first?.id
    }
  }

  /// Returns a legend of the status symbols with their node counts, most common first, such as
  /// `T TOLD 3  × down 1`.
  func legend(width: Int) -> String {
    var states: [(state: CrowdCell.State, count: Int)] = []
    for node in scene.nodes where viewpoint != node.id {
      let state = crowdCell(for: node, hasWall: true).state
      if state.meaning.isEmpty { continue }
      if let index = states.firstIndex(where: { $0.state == state }) {
        states[index].count += 1
      } else {
        states.append((state, 1))
      }
    }
    let sortedStates = states.sorted { ($0.count, $1.state.meaning) > ($1.count, $0.state.meaning) }
    func text(_ count: Int) -> String {
      sortedStates.prefix(count).map { "\(Character($0.state.symbol)) \($0.state.meaning) \($0.count)" }
        .joined(separator: "  ")
    }
    return (0...sortedStates.count).reversed().lazy.map(text).first { $0.columns <= width } ?? ""
  }
}
