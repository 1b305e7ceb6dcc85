import Engine
import TUI
import Wording

/// One node among many: its name, and one sign for its state.
///
/// A running node's sign is the first letter of its badge. In a node's view, it's the first letter of the
/// field in which that node lists it, such as `S` for `suspects`.
struct CrowdCell {
  /// What a sign means, as the frame explains it.
  struct State: Equatable { var sign: Unicode.Scalar, word: String }
  let state: State
  private let name: String
  private let style: Style
  private let letter: String

  /// - Parameter side: the letter of its side of a partition; empty if a wall shows the sides.
  init(_ node: NodeView, _ scene: Scene, _ theme: Theme, isHidden: Bool, side: String) {
    name = node.name
    letter = side
    let tone = node.inspection?.tone ?? .plain
    let usual = theme.glyph(.heartbeat)
    if isHidden {
      let field = scene.named[node.id] ?? ""
      state = field.isEmpty ? State(sign: usual, word: "") : State(sign: Self.initial(field), word: field)
      style = theme.style(field.isEmpty ? .muted : .waiting)
      return
    }
    switch node.condition {
    case .down:
      state = State(sign: theme.glyph(.lost), word: "down")
      style = theme.style(.bad)
    case .frozen:
      state = State(sign: "=", word: "frozen")
      style = theme.style(.waiting)
    case .up:
      let badge = node.inspection?.badge ?? ""
      state = badge.isEmpty ? State(sign: usual, word: "") : State(sign: Self.initial(badge), word: badge)
      style =
        switch tone {
        case .bad: theme.style(.bad)
        case .waiting: theme.style(.waiting)
        case .strong: theme.palette.identity(scene.identity(node.id)).adding(.bold)
        case .plain: theme.palette.identity(scene.identity(node.id))
        }
    }
  }
  private static func initial(_ word: String) -> Unicode.Scalar {
    word.uppercased().unicodeScalars.first ?? "?"
  }

  func draw(on canvas: inout Canvas, in rect: Rect, selection: Style?) {
    let room = max(1, rect.width - (rect.width > name.columns + 1 ? 2 : 1))
    canvas.fill(rect)
    let end = canvas.write(name.fitted(to: room), at: Point(rect.x, rect.y), style: selection ?? style)
    // Apart from the name where there is room for a blank and the letter of a side.
    let start = rect.maxX - end >= 3 ? end + 1 : end
    guard start < rect.maxX else { return }
    canvas[Point(start, rect.y)] = Cell(state.sign, style)
    if start + 1 < rect.maxX { canvas.write(letter, at: Point(start + 1, rect.y), style: .plain) }
  }
}

extension DiagramPane {
  /// Draws many nodes as cells, and the selected one as a card beside them.
  func drawCrowd(_ linkLayer: LinkLayer, on canvas: inout Canvas) {
    let arrangement = linkLayer.lines.arrangement
    let chosen = crowdChoice
    for node in scene.nodes {
      guard let place = arrangement.cards[node.id.index] else { continue }
      let isSelected = selection == .node(node.id)
      crowdCell(node, isWalled: linkLayer.lines.wall != nil)
        .draw(on: &canvas, in: place, selection: isSelected ? theme.style(.selection) : nil)
      if isSelected { canvas.cursor = Point(place.x, place.y) }
    }
    guard let place = arrangement.selected, let node = chosen.flatMap(scene.node) else { return }
    // No other card has to line up with it.
    var alone = scene
    alone.nodes = [node]
    NodeCard(
      node: node, scene: scene, theme: theme, isChosen: !fields.isEmpty, rows: CardRows(alone, fields),
      isSelected: selection == .node(node.id), side: side(of: node.id, isWalled: linkLayer.lines.wall != nil),
      isHidden: viewpoint != nil && viewpoint != node.id, hasViewpoint: viewpoint != nil
    ).draw(on: &canvas, in: place)
  }
  private func crowdCell(_ node: NodeView, isWalled: Bool) -> CrowdCell {
    CrowdCell(
      node, scene, theme, isHidden: viewpoint != nil && viewpoint != node.id,
      side: side(of: node.id, isWalled: isWalled)?.letter ?? "")
  }
  /// Whose card is shown: the selected node, or one end of what is selected.
  private var crowdChoice: NodeID? {
    switch selection {
    case .node(let id): id
    case .message(let name): name.from
    case .link(let link): link.from
    case nil: viewpoint ?? scene.nodes.first?.id
    }
  }

  /// `T TOLD 3 · × down 1`: what the signs mean, and how many nodes have each.
  func legend(width: Int) -> String {
    var states: [(state: CrowdCell.State, count: Int)] = []
    for node in scene.nodes where viewpoint != node.id {
      let state = crowdCell(node, isWalled: true).state
      if state.word.isEmpty { continue }
      if let place = states.firstIndex(where: { $0.state == state }) {
        states[place].count += 1
      } else {
        states.append((state, 1))
      }
    }
    let all = states.sorted { ($0.count, $1.state.word) > ($1.count, $0.state.word) }
    func words(_ count: Int) -> String {
      all.prefix(count).map { "\(Character($0.state.sign)) \($0.state.word) \($0.count)" }
        .joined(separator: "  ")
    }
    return (0...all.count).reversed().lazy.map(words).first { $0.columns <= width } ?? ""
  }
}
