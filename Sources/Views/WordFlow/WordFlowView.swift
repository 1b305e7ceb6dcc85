import Diagrams
import Engine
import TUI

extension WordFlow: DrawableFigure {
  func minimumSize(in scene: Scene) -> Size { Size(WordFlowView.minWidth, 6) }

  func maximumHeight(in scene: Scene) -> Int? { 2 * max(mappers.count, groups.count) + 1 }

  func draw(on board: inout Board, in rect: Rect) {
    guard rect.height >= 2, rect.width >= 24 else { return }
    WordFlowView(self, in: rect, on: board).draw(on: &board)
  }
}

/// Draws a word flow in four columns: input, map, shuffle and reduce.
private struct WordFlowView {
  /// The narrowest area that has room for every column. A narrower one leaves out the input and the totals.
  static let minWidth = 76

  private let flow: WordFlow
  private let mappers: [WordFlow.Mapper]
  private let groups: [WordFlow.Group]

  /// The nodes that have no row here and no place in another figure.
  private let others: [Card]

  private let input: Rect
  private let map: Rect
  private let shuffleArea: Rect
  private let reduce: Rect

  /// The distance between rows.
  private let pitch: Int

  init(_ flow: WordFlow, in rect: Rect, on board: Board) {
    self.flow = flow
    let cards = flow.mappers.map(\.card) + flow.others
    let unplaced = cards.filter { board.map.places[$0.node] == nil }
    let footerHeight = unplaced.isEmpty ? 0 : 2
    let capacity = max(1, rect.height - 1 - footerHeight)
    let mappers = Self.mappers(of: flow, fitting: capacity)
    self.mappers = mappers
    groups = Self.groups(of: flow, fitting: capacity, beside: mappers)
    others = unplaced.filter { card in !mappers.contains { $0.card.node == card.node } }

    let count = max(mappers.count, groups.count)
    pitch = 2 * count - 1 <= capacity ? 2 : 1
    let height = min(rect.height, 1 + pitch * count - (pitch - 1) + footerHeight)
    let width = min(rect.width, 150)
    let area = Rect(
      x: rect.x + (rect.width - width) / 2, y: rect.y + (rect.height - height) / 2, width: width,
      height: height)
    let isWide = width >= Self.minWidth
    let spare = max(0, width - Self.minWidth)
    let (input, afterInput) = area.split(left: isWide ? 24 + spare / 3 : 9)
    let (map, afterMap) = afterInput.split(left: isWide ? 15 + spare / 3 : 15)
    let (shuffleArea, reduce) = afterMap.split(right: isWide ? 16 + spare / 6 : 0)
    self.input = input
    self.map = map
    self.shuffleArea = shuffleArea
    self.reduce = reduce
  }

  /// Picks the mappers to show, preferring those that feed one of the groups.
  private static func mappers(of flow: WordFlow, fitting capacity: Int) -> [WordFlow.Mapper] {
    func rank(_ mapper: WordFlow.Mapper) -> Int {
      guard let group = flow.groups.first(where: { $0.key == mapper.pairs.first?.key }) else {
        return mapper.pairs.isEmpty ? 3 : 2
      }
      return group.result.state == .bad ? 0 : 1
    }
    let nodes = flow.mappers.sorted { rank($0) < rank($1) }.prefix(capacity).map(\.card.node)
    return flow.mappers.filter { nodes.contains($0.card.node) }
  }

  /// Picks the groups to show: first any that went wrong, and then those that the visible mappers feed.
  private static func groups(of flow: WordFlow, fitting capacity: Int, beside mappers: [WordFlow.Mapper])
    -> [WordFlow.Group]
  {
    func rank(_ group: WordFlow.Group) -> Int {
      if group.result.state == .bad { return 0 }
      return mappers.contains { $0.pairs.first?.key == group.key } ? 1 : 2
    }
    let keys = flow.groups.sorted { rank($0) < rank($1) }.prefix(capacity).map(\.key)
    return flow.groups.filter { keys.contains($0.key) }
  }

  /// The column of the brace between the pairs and the groups.
  private var busX: Int { map.maxX - 3 }

  private func y(ofRow index: Int) -> Int { input.y + 1 + index * pitch }

  /// Each sampled key keeps its color from the input to the result.
  private func state(of key: String) -> State {
    flow.groups.firstIndex { $0.key == key }.map(State.identity) ?? .muted
  }

  func draw(on board: inout Board) {
    let titles = [
      (Caption("Input (a sample)", or: "Input"), input), ("Map", map), (flow.shuffleTitle, shuffleArea),
      ("Reduce", reduce),
    ]
    for (title, column) in titles {
      if let text = title.wording(fitting: column.width - 1) {
        board.write(text, .strong, at: Point(column.x, column.y))
      }
    }
    for (index, mapper) in mappers.enumerated() { draw(mapper, y: y(ofRow: index), on: &board) }
    for (index, group) in groups.enumerated() { draw(group, y: y(ofRow: index), on: &board) }
    drawBrace(on: &board)
    var x = input.x
    for card in others {
      let view = CardView(card, on: board)
      guard x + view.chipWidth <= reduce.maxX else { break }
      x = view.drawChip(on: &board, at: Point(x, input.maxY - 1)).maxX + 1
      if let line = view.lines.first?.caption, let text = line.wording(fitting: (reduce.maxX - x) / 2) {
        x = board.write(text, line.state, at: Point(x, input.maxY - 1)).maxX + 3
      }
    }
  }

  /// Gathers all pairs into one arrow, because a pair's group isn't the one in its row.
  private func drawBrace(on board: inout Board) {
    let top = y(ofRow: 0)
    let bottom = y(ofRow: max(1, mappers.count, groups.count) - 1)
    let middle = (top + bottom) / 2
    let style = board.theme.style(Role.text)
    for y in top...bottom {
      let scalar: Unicode.Scalar = y == middle ? "├" : y == top ? "┐" : y == bottom ? "┘" : "│"
      board.canvas[Point(busX, y)] = Cell(scalar, style)
    }
    board.canvas[Point(busX + 1, middle)] = Cell("►", style)
  }

  private func draw(_ mapper: WordFlow.Mapper, y: Int, on board: inout Board) {
    let theme = board.theme
    let chip = CardView(mapper.card, on: board).drawChip(on: &board, at: Point(input.x, y))
    var spans = [Span(mapper.task.padded(to: 3), theme.style(mapper.state))]
    for word in mapper.excerpt {
      guard chip.maxX + spans.columns + word.columns + 5 <= input.maxX else { break }
      let state = state(of: word)
      spans.append(Span(" \(word)", theme.style(state == .muted ? .normal : state)))
    }
    if chip.maxX + 1 + spans.columns <= input.maxX { board.write(spans, at: Point(chip.maxX + 1, y)) }
    if spans.count > 1 { board.write("→", .muted, at: Point(map.x - 2, y)) }
    var x = map.x
    let words = mapper.excerpt.prefix(max(2, spans.count - 1))
    for pair in mapper.pairs where words.contains(pair.key) {
      let text = "(\(pair.key), \(pair.value))"
      guard x + text.columns <= busX else { continue }
      x = board.write(text, state(of: pair.key), at: Point(x, y)).maxX + 1
    }
  }

  private func draw(_ group: WordFlow.Group, y: Int, on board: inout Board) {
    let values = group.values?.map(String.init) ?? ["?"]
    let caption = Caption(
      "\(group.key) [\(values.joined(separator: ", "))]",
      or: "\(group.key) [\(values.joined(separator: ","))]",
      group.key)
    if let text = caption.wording(fitting: shuffleArea.width - (reduce.isEmpty ? 0 : 3)) {
      board.write(text, state(of: group.key), at: Point(shuffleArea.x, y))
    }
    let width = reduce.width - group.task.columns - 1
    guard let result = group.result.wording(fitting: width) else { return }
    let x = board.write("→ \(group.task)", .muted, at: Point(reduce.x - 2, y)).maxX + 1
    board.write(result, group.result.state, at: Point(x, y))
  }
}
