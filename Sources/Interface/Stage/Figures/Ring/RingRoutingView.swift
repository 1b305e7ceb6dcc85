import Engine
import Figures
import TUI

/// Draws a ring whose nodes route lookups, with one node's table beside it and the latest lookup below.
struct RingRoutingView {
  let figure: RingFigure
  let routing: RingRouting

  private static let tableWidth = 31

  private var hops: [Direction] {
    let nodes = routing.trail?.nodes ?? []
    return zip(nodes, nodes.dropFirst()).map { Direction($0, $1) }
  }

  func draw(on board: inout Board, in rect: Rect) {
    let (body, footer) = rect.split(bottom: 1)
    if let caption = routing.trail?.caption {
      board.draw(lit: true) { _ = $0.label(caption, at: [Spot(footer.middle, .center)], within: footer) }
    }
    let tableWidth = body.width < 60 ? 0 : Self.tableWidth
    let ringWidth = min(body.width - tableWidth, max(56, 2 * body.height + 26))
    let (ring, rest) = body.inset(left: (body.width - ringWidth - tableWidth) / 2).split(left: ringWidth)
    let table = shownTable(with: board.options, in: board.scene)
    // A trail would get lost among any fingers without color, or among its own nodes' in a small ring.
    let isCrowded =
      board.theme.palette.variant == .mono && !hops.isEmpty
      || ring.height < 22 && hops.contains { $0.from == table?.node || $0.to == table?.node }
    RingView(figure, in: ring, arrows: arrows(of: isCrowded ? nil : table)).draw(on: &board)
    for card in figure.members.map(\.card) {
      guard let tag = card.tag, let chip = board.map.places[card.node]?.first else { continue }
      board.label(tag, at: Spot.beside(chip, y: chip.y) + Spot.around(chip), over: .background, within: ring)
    }
    guard let table, tableWidth > 0 else { return }
    let area = Rect(x: rest.x + 1, y: rest.y, width: tableWidth - 1, height: rest.height)
    board.draw(partOf: table.node) { draw(table, on: &$0, in: area) }
  }

  private func shownTable(with options: StageOptions, in scene: Scene) -> RingRouting.Table? {
    let picked = options.isSelectionDefault ? nil : options.selection?.node
    // A node that was only selected in order to crash it has nothing to show.
    let wanted = [picked, options.spotlight.calloutNode].compactMap(\.self).filter { !scene.isDown($0) }
    let candidates = wanted + [routing.focus]
    return candidates.compactMap { node in routing.tables.first { $0.node == node } }.first
  }

  /// Returns the fingers, followed by the hops that are drawn over them.
  private func arrows(of table: RingRouting.Table?) -> [RingView.Arrow] {
    let fingers = table.map { table in table.fingers.compactMap(\.target).map { Direction(table.node, $0) } }
    let unused = (fingers ?? []).uniqued().filter { !hops.contains($0) && $0.from != $0.to }
    return unused.map { RingView.Arrow(link: $0, state: .muted) }
      + hops.map { RingView.Arrow(link: $0, state: routing.trail?.caption.state ?? .strong) }
  }

  /// Draws a table, with its fingers in two columns if one would be too tall.
  private func draw(_ table: RingRouting.Table, on board: inout Board, in rect: Rect) {
    let count = table.fingers.count
    let otherRows = 2 + table.notes.count
    let rowCount = count + otherRows <= rect.height ? count : (count + 1) / 2
    let gap = rowCount + otherRows + 2 <= rect.height ? 1 : 0
    let top = rect.y + max(0, rect.height - rowCount - otherRows - gap) / 2
    let rows = [routing.headings] + table.fingers.map(\.cells)
    let widths = routing.headings.indices.map { column in rows.map { $0[column].columns }.max() ?? 0 }
    func text(_ cells: [String]) -> String {
      zip(cells, widths).map { String(repeating: " ", count: $1 - $0.columns) + $0 }
        .joined(separator: rowCount < count ? " " : "   ")
    }
    func write(_ caption: Caption, column: Int = 0, row: Int, labels: [String] = []) {
      let spot = Spot(rect.x + column * (rect.width / 2 + 1), top + row)
      guard let area = board.label(caption, at: [spot], within: rect) else { return }
      board.offer(.part, labeled: labels, of: table.node, at: area)
    }
    write(table.title.with(.strong), row: 0)
    let hop = hops.first { $0.from == table.node }
    let taken = hop.flatMap { hop in table.fingers.lastIndex { $0.target == hop.to } }
    for (index, finger) in table.fingers.enumerated() {
      let column = index / rowCount
      if index % rowCount == 0 {
        write(Caption(text(routing.headings), state: .muted), column: column, row: 1)
      }
      let caption = Caption(text(finger.cells), state: index == taken ? .strong : finger.state)
      write(caption, column: column, row: 2 + index % rowCount, labels: finger.cells)
    }
    for (index, note) in table.notes.enumerated() {
      let name = note.text.prefix(while: \.isLetter)
      write(note, row: (count == 0 ? 1 : 2 + rowCount + gap) + index, labels: [String(name)])
    }
  }
}

extension RingFigure {
  /// Returns the arcs that lookups no longer follow, because the node before each hands them across the ring.
  func breaks(between names: [Token]) -> [Range<Double>] {
    guard routing != nil else { return [] }
    return names.indices.filter { index in handoffs.contains { $0.from == names[index].node } }.flatMap {
      index in
      let start = names[index].position
      let end = index + 1 < names.count ? names[index + 1].position : names[0].position + 1
      // An arc can cross the top of the ring.
      return [-1.0, 0, 1].map { (turn: Double) in start + turn..<max(start, end) + turn }
    }
  }
}
