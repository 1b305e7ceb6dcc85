import Engine
import Figures
import Stage
import Stories
import TUI

/// Places a story diagram's lifelines across some columns, and draws its rows on them.
struct StoryLifelines {
  /// Some text that belongs to a row, and where it goes.
  private struct Text {
    var x: Int
    /// Counted from the top of the row.
    var y: Int
    var lines: [String]
    var style: Style
  }

  /// With this many columns to spare, sentences get a column of their own, beside the lifelines.
  private static let marginWidth = 46
  /// A sentence that would have fewer columns than this beside its marker goes below it instead.
  private static let minSentenceWidth = 28

  private let diagram: StoryDiagram
  private let roster: Roster
  private let theme: Theme
  /// The columns to the right of the times and the clocks.
  private let columns: Range<Int>
  private let positions: [NodeID: Int]
  private let gap: Int
  /// Where the sentences' own column starts, if they have one.
  private let margin: Int?

  init(_ diagram: StoryDiagram, roster: Roster, theme: Theme, columns: Range<Int>) {
    self.diagram = diagram
    self.roster = roster
    self.theme = theme
    self.columns = columns
    let widths = diagram.lanes.map { roster.name($0).columns }
    let first = columns.lowerBound + (widths.first ?? 0) / 2
    let room = columns.upperBound - first - (widths.last ?? 0) / 2 - 1
    let gapCount = max(1, widths.count - 1)
    let longestLabel = diagram.rows.compactMap(\.arrow).map(\.caption.text.columns).max() ?? 0
    let wanted = max(min(longestLabel + 7, 30), (widths.max() ?? 0) + 3, 10)
    let gap = max(1, min(wanted, room / gapCount))
    self.gap = gap
    positions = Dictionary(uniqueKeysWithValues: diagram.lanes.enumerated().map { ($1, first + $0 * gap) })
    let end = first + gap * max(0, widths.count - 1) + 3
    margin = !widths.isEmpty && columns.upperBound - end >= Self.marginWidth ? end : nil
  }

  // MARK: Names

  var nameRowCount: Int { names.map { $0.y + 1 }.max() ?? 0 }

  /// Each lane's whole name, in the lowest row that has room for it.
  private var names: [(text: String, x: Int, y: Int)] {
    var rowEnds: [Int] = []
    let names = diagram.lanes.map { id in
      let name = roster.name(id)
      let x = max(columns.lowerBound, min(position(id) - name.columns / 2, columns.upperBound - name.columns))
      let row = rowEnds.firstIndex { $0 < x } ?? rowEnds.count
      if row == rowEnds.count { rowEnds.append(0) }
      rowEnds[row] = x + name.columns
      return (text: name, x: x, row: row)
    }
    return names.map { ($0.text, $0.x, rowEnds.count - 1 - $0.row) }
  }

  func drawNames(on canvas: inout Canvas, y: Int) {
    let (names, rowCount) = (names, nameRowCount)
    // In a tall stack, each lifeline reaches up to its name.
    for (id, name) in zip(diagram.lanes, names) where rowCount > 2 {
      for row in name.y..<rowCount { canvas[Point(position(id), y + row)] = Cell("│", theme.style(.wire)) }
    }
    for name in names {
      canvas.write(name.text, at: Point(name.x, y + name.y), style: theme.style(State.strong))
    }
  }

  // MARK: Rows

  func height(of row: StoryDiagram.Row) -> Int {
    texts(of: row, isSelected: false).map { $0.y + $0.lines.count }.reduce(1, max)
  }

  func draw(_ row: StoryDiagram.Row, isSelected: Bool, on canvas: inout Canvas, y: Int) {
    for offset in 0..<height(of: row) { drawLanes(after: row.record, on: &canvas, y: y + offset) }
    switch row.content {
    case .line(let line): drawMarkers(of: line, on: &canvas, y: y)
    case .arrow(let arrow): draw(arrow, on: &canvas, y: y)
    }
    for text in texts(of: row, isSelected: isSelected) {
      for (offset, line) in text.lines.enumerated() {
        let point = Point(text.x, y + text.y + offset)
        for x in [point.x - 1, point.x + line.columns] { canvas[Point(x, point.y)] = .blank }
        canvas.write(line, at: point, style: text.style)
      }
    }
  }

  /// Draws one row of the lifelines as they are after a record. An outage shows as a broken one.
  func drawLanes(after record: Int, on canvas: inout Canvas, y: Int) {
    for id in diagram.lanes {
      let outage = diagram.outages.last { period in
        period.node == id && period.cause.index <= record && period.endIndex.map { record < $0 } ?? true
      }
      canvas[Point(position(id), y)] =
        outage.map { Cell($0.kind == .down ? "╎" : "░", theme.style($0.label.state)) }
        ?? Cell("│", theme.style(.wire))
    }
  }

  private func position(_ id: NodeID) -> Int { positions[id] ?? columns.lowerBound }

  private func extent(of nodes: [NodeID]) -> ClosedRange<Int>? {
    let xs = nodes.map(position)
    return xs.min().map { $0...(xs.max() ?? $0) }
  }

  private func texts(of row: StoryDiagram.Row, isSelected: Bool) -> [Text] {
    switch row.content {
    case .line(let line):
      let style = isSelected ? theme.style(.selection) : .plain
      guard let extent = extent(of: line.markedNodes) else {
        return [wrapped(line.text, from: margin ?? columns.lowerBound + 3, y: 0, style)]
      }
      return [text(line.text, beside: extent, style, mayWrap: true)]
    case .arrow(let arrow): return texts(of: arrow)
    }
  }

  /// Puts text to the right of some columns, or else to their left, or else below them.
  private func text(_ text: String, beside extent: ClosedRange<Int>, _ style: Style, mayWrap: Bool) -> Text {
    if let margin { return wrapped(text, from: margin, y: 0, style) }
    let right = columns.upperBound - extent.upperBound - 2
    let left = extent.lowerBound - columns.lowerBound - 1
    let needed = mayWrap ? min(text.columns, max(Self.minSentenceWidth, left, right)) : text.columns
    if right >= needed { return wrapped(text, from: extent.upperBound + 2, y: 0, style) }
    guard left >= needed else {
      let x = max(columns.lowerBound, min(extent.lowerBound + 2, columns.upperBound - text.columns))
      return wrapped(text, from: x, y: 1, style)
    }
    let lines = TextFlow(text, width: left).lines.map(\.text)
    return Text(
      x: extent.lowerBound - 1 - (lines.map(\.columns).max() ?? 0), y: 0, lines: lines, style: style)
  }

  private func wrapped(_ text: String, from x: Int, y: Int, _ style: Style) -> Text {
    Text(
      x: x, y: y, lines: TextFlow(text, width: max(8, columns.upperBound - x)).lines.map(\.text), style: style
    )
  }

  // MARK: Lines of the story

  private func style(of line: Story.Line) -> Style {
    switch line.kind {
    case .move: theme.style(.accent)
    case .problem: theme.style(Role.bad).adding(.bold)
    case .recovery, .response(.ok): theme.style(Role.good)
    case .response, .traffic: theme.style(Role.waiting)
    case .thaw, .turningPoint: theme.style(State.strong)
    }
  }

  private func drawMarkers(of line: Story.Line, on canvas: inout Canvas, y: Int) {
    let nodes = line.markedNodes
    let isMove = line.entry.command != nil
    let extent = extent(of: nodes)
    guard isMove || extent != nil else { return }
    let start = extent?.lowerBound ?? columns.lowerBound
    let end = margin ?? extent?.upperBound ?? columns.upperBound
    let leader = nodes.isEmpty ? Cell("╌", style(of: line)) : Cell("·", theme.style(.faint))
    for x in start..<max(start, end) where canvas[Point(x, y)].scalar == " " { canvas[Point(x, y)] = leader }
    for id in nodes { canvas[Point(position(id), y)] = Cell(isMove ? "▲" : "◆", style(of: line)) }
  }

  // MARK: Arrows

  private func style(of arrow: StoryDiagram.Arrow) -> Style {
    if arrow.outcome == .lost { return theme.style(Role.bad) }
    return theme.style(arrow.caption.state == .muted ? Role.muted : .activeWire)
  }

  private func draw(_ arrow: StoryDiagram.Arrow, on canvas: inout Canvas, y: Int) {
    let style = style(of: arrow)
    let shaft = Cell(arrow.outcome == .inFlight ? "╌" : "─", style)
    let links = arrow.links.map { (from: position($0.from), to: position($0.to)) }
    let receivers = Set(links.map(\.to))
    for (from, to) in links {
      for x in min(from, to)..<max(from, to) where !receivers.contains(x) { canvas[Point(x, y)] = shaft }
    }
    for (from, to) in links {
      let head: Unicode.Scalar = arrow.outcome == .lost ? "×" : to > from ? "►" : "◄"
      canvas[Point(to > from ? to - 1 : to + 1, y)] = Cell(head, style)
      canvas[Point(from, y)] = Cell("●", style)
    }
  }

  /// An arrow's label goes on its shaft if it fits there, and otherwise joins the note beside it.
  private func texts(of arrow: StoryDiagram.Arrow) -> [Text] {
    let stops = arrow.links.flatMap { [position($0.from), position($0.to)] }.uniqued().sorted()
    let sender = position(arrow.links[0].from)
    let stretches = zip(stops, stops.dropFirst()).sorted {
      abs($0.0 + $0.1 - 2 * sender) < abs($1.0 + $1.1 - 2 * sender)
    }
    let labelStyle = theme.style(
      arrow.outcome == .lost ? .bad : arrow.caption.state == .muted ? State.muted : .normal)
    let label = arrow.caption.wordings.lazy.compactMap { wording -> Text? in
      guard let (left, right) = stretches.first(where: { $1 - $0 >= wording.columns + 5 }) else { return nil }
      return Text(x: (left + right + 1 - wording.columns) / 2, y: 0, lines: [wording], style: labelStyle)
    }.first
    let words = [label == nil ? arrow.caption.text : nil, arrow.note?.text].compactMap(\.self)
    guard !words.isEmpty else { return label.map { [$0] } ?? [] }
    let extent = stops[0]...max(stops[0] + 1, stops[stops.count - 1])
    let noteStyle = label == nil ? labelStyle : theme.style(arrow.note?.state ?? .muted)
    let note = text(words.joined(separator: ", "), beside: extent, noteStyle, mayWrap: false)
    return [label, note].compactMap(\.self)
  }
}
