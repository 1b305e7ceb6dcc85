import Engine
import Figures
import Stage
import Stories
import TUI

/// Lays out and draws a story as a sequence diagram, in which time runs downward.
///
///     n1             n2             n3                      the nodes' names
///      ●─── ping ───►│              │                       an arrow, with its label
///      │             ▲··············│··You crashed n2.      a line of the story, with its marker
///      ●─── ping ───×╎              │  lost                 an arrow, with a label and a note
///
/// Each node has a vertical *lifeline*, or lane in `StoryDiagram`. A *row* is one arrow or one line of
/// the story, and is taller if its text wraps. On a wide screen, sentences and notes go in a *margin* on the
/// right, as above. Otherwise, they go next to their marker or arrow, on top of the lifelines.
///
/// A *move* is a fault, a setting or a request, and is marked `▲`. Other lines of the story are marked `◆`.
/// One arrow can stand for several messages, such as a broadcast, so it has a list of *links*. A *record* is
/// an index into the run's trace.
struct StoryLifelines {
  /// Some text that belongs to a row, and where it goes.
  private struct Text {
    var x: Int
    /// Counted from the top of the row.
    var y: Int
    var lines: [String]
    var style: Style
  }

  /// There's a margin only if the lifelines leave at least this many columns for it.
  private static let minMarginWidth = 46
  /// A sentence that would have fewer columns than this beside its marker goes below it instead.
  private static let minSentenceWidth = 28
  /// Text never wraps to fewer columns than this, even at the right edge.
  private static let minWrapWidth = 8
  /// The columns from the last lifeline to the margin, or from the left edge to a sentence with no marker.
  private static let textIndent = 3

  private let diagram: StoryDiagram
  private let roster: Roster
  private let theme: Theme
  /// The columns to the right of the times and the clocks.
  private let columns: Range<Int>
  /// The column of each node's lifeline.
  private let positions: [NodeID: Int]
  /// The margin's first column, or nil if there's no margin.
  private let margin: Int?

  init(_ diagram: StoryDiagram, roster: Roster, theme: Theme, columns: Range<Int>) {
    self.diagram = diagram
    self.roster = roster
    self.theme = theme
    self.columns = columns
    let nameWidths = diagram.lanes.map { diagram.name(ofLane: $0, in: roster).columns }
    // Names are centered on their lifelines, so leave room for half a name at each end.
    let firstX: Int = columns.lowerBound + (nameWidths.first ?? 0) / 2
    let maxX: Int = columns.upperBound - 1 - (nameWidths.last ?? 0) / 2
    let gapCount = max(0, diagram.lanes.count - 1)
    let maxGap = (maxX - firstX) / max(1, gapCount)
    let gap = max(1, min(Self.preferredGap(in: diagram, longestName: nameWidths.max() ?? 0), maxGap))
    positions = Dictionary(
      uniqueKeysWithValues: diagram.lanes.enumerated().map { index, id in (id, firstX + index * gap) })
    let marginX = firstX + gap * gapCount + Self.textIndent
    let hasMargin = !diagram.lanes.isEmpty && columns.upperBound - marginX >= Self.minMarginWidth
    margin = hasMargin ? marginX : nil
  }

  /// Returns the columns between lifelines that would fit every name, and all but very long labels.
  private static func preferredGap(in diagram: StoryDiagram, longestName: Int) -> Int {
    let minGap = 10
    let maxGapForLabel = 30
    // Room for an arrow's two ends, the blanks around its label, and some of its shaft.
    let labelPadding = 7
    let namePadding = 3
    let longestLabel = diagram.rows.compactMap(\.arrow).map(\.caption.text.columns).max() ?? 0
    let gapForLabels = min(longestLabel + labelPadding, maxGapForLabel)
    return max(minGap, gapForLabels, longestName + namePadding)
  }

  // MARK: Names

  var nameRowCount: Int { names.map { $0.y + 1 }.max() ?? 0 }

  /// Where each lifeline's name goes. Names that would collide are stacked upward instead of truncated.
  private var names: [(text: String, x: Int, y: Int)] {
    // The column after the last name on each level of the stack. Level 0 is the bottom.
    var levelEnds: [Int] = []
    let names = diagram.lanes.map { id in
      let name = diagram.name(ofLane: id, in: roster)
      let x = clampedX(position(id) - name.columns / 2, toFit: name)
      // Use the lowest level where a blank separates this name from the previous one, or start a new level.
      let level = levelEnds.firstIndex { end in end < x } ?? levelEnds.count
      if level == levelEnds.count { levelEnds.append(0) }
      levelEnds[level] = x + name.columns
      return (text: name, x: x, level: level)
    }
    let bottomY = levelEnds.count - 1
    return names.map { name in (name.text, name.x, bottomY - name.level) }
  }

  func drawNames(on canvas: inout Canvas, y: Int) {
    let (names, rowCount) = (names, nameRowCount)
    // With more than two levels, it's hard to match names to lifelines, so extend each one up to its name.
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
    case .timeout(let client): canvas[Point(position(client), y)] = Cell("◆", theme.style(Role.waiting))
    }
    for text in texts(of: row, isSelected: isSelected) {
      for (offset, line) in text.lines.enumerated() {
        let point = Point(text.x, y + text.y + offset)
        // Clear a cell at each end, so that the text doesn't touch a lifeline or an arrow.
        for x in [point.x - 1, point.x + line.columns] { canvas[Point(x, point.y)] = .blank }
        canvas.write(line, at: point, style: text.style)
      }
    }
  }

  /// Draws one cell of each lifeline, showing the node's condition just after a trace record.
  func drawLanes(after record: Int, on canvas: inout Canvas, y: Int) {
    for id in diagram.lanes { canvas[Point(position(id), y)] = lifelineCell(of: id, after: record) }
  }

  /// Returns `│` for a working node, `╎` while it's down, and `░` during any other outage.
  private func lifelineCell(of id: NodeID, after record: Int) -> Cell {
    let currentOutage = diagram.outages.last { outage in
      guard outage.node == id, outage.cause.index <= record else { return false }
      guard let end = outage.endIndex else { return true }
      return record < end
    }
    guard let currentOutage else { return Cell("│", theme.style(.wire)) }
    return Cell(currentOutage.kind == .down ? "╎" : "░", theme.style(currentOutage.label.state))
  }

  private func position(_ id: NodeID) -> Int { positions[diagram.lane(of: id)] ?? columns.lowerBound }

  /// Returns the columns from the leftmost of the nodes' lifelines to the rightmost.
  private func extent(of nodes: [NodeID]) -> ClosedRange<Int>? {
    let xs = nodes.map(position)
    guard let left = xs.min(), let right = xs.max() else { return nil }
    return left...right
  }

  // MARK: Placing text

  /// Shifts a starting column to keep the text within the diagram, as far as possible.
  private func clampedX(_ x: Int, toFit text: String) -> Int {
    max(columns.lowerBound, min(x, columns.upperBound - text.columns))
  }

  private func texts(of row: StoryDiagram.Row, isSelected: Bool) -> [Text] {
    switch row.content {
    case .line(let line):
      let style = isSelected ? theme.style(.selection) : .plain
      guard let extent = extent(of: line.markedNodes) else {
        return [wrapped(line.text, from: margin ?? (columns.lowerBound + Self.textIndent), y: 0, style)]
      }
      return [text(line.text, beside: extent, style, mayWrap: true)]
    case .arrow(let arrow): return texts(of: arrow)
    case .timeout(let client):
      let x = position(client)
      return [wrapped("gave up", from: x + 2, y: 0, theme.style(Role.waiting))]
    }
  }

  /// Puts text in the first place with room for it: the margin, right of `extent`, left of it, or below it.
  private func text(_ text: String, beside extent: ClosedRange<Int>, _ style: Style, mayWrap: Bool) -> Text {
    if let margin { return wrapped(text, from: margin, y: 0, style) }
    // Leave a blank column on each side of the extent.
    let rightStart = extent.upperBound + 2
    let leftEnd = extent.lowerBound - 1
    let rightRoom = columns.upperBound - rightStart
    let leftRoom = leftEnd - columns.lowerBound
    // Text that fits on one line only needs its own width. Longer text asks for as much as the roomier side
    // has, so only that side qualifies below. If both are under `minSentenceWidth`, neither does.
    let wrapWidth = max(Self.minSentenceWidth, leftRoom, rightRoom)
    let neededRoom = mayWrap ? min(text.columns, wrapWidth) : text.columns
    if rightRoom >= neededRoom { return wrapped(text, from: rightStart, y: 0, style) }
    if leftRoom >= neededRoom {
      let lines = TextFlow(text, width: leftRoom).lines.map(\.text)
      let width = lines.map(\.columns).max() ?? 0
      return Text(x: leftEnd - width, y: 0, lines: lines, style: style)
    }
    let indentBelow = 2
    return wrapped(text, from: clampedX(extent.lowerBound + indentBelow, toFit: text), y: 1, style)
  }

  private func wrapped(_ text: String, from x: Int, y: Int, _ style: Style) -> Text {
    let width = max(Self.minWrapWidth, columns.upperBound - x)
    return Text(x: x, y: y, lines: TextFlow(text, width: width).lines.map(\.text), style: style)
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

  /// Marks the nodes that a line is about, with dots between the markers and on to the margin. A move that
  /// marks no node gets a dashed rule across all of the lifelines.
  private func drawMarkers(of line: Story.Line, on canvas: inout Canvas, y: Int) {
    let nodes = line.markedNodes
    let isMove = line.entry.command != nil
    let extent = extent(of: nodes)
    guard isMove || extent != nil else { return }
    let start = extent?.lowerBound ?? columns.lowerBound
    let end = margin ?? extent?.upperBound ?? columns.upperBound
    let filler = nodes.isEmpty ? Cell("╌", style(of: line)) : Cell("·", theme.style(.faint))
    for x in start..<max(start, end) where canvas[Point(x, y)].scalar == " " { canvas[Point(x, y)] = filler }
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
    // A broadcast's shaft passes behind the lifelines of its nearer receivers: `●───►│───►│`.
    let receivers = Set(links.map(\.to))
    for (from, to) in links {
      for x in min(from, to)..<max(from, to) where !receivers.contains(x) { canvas[Point(x, y)] = shaft }
    }
    for (from, to) in links {
      let pointsRight = to > from
      let head: Unicode.Scalar = pointsRight ? "►" : "◄"
      let headX = pointsRight ? to - 1 : to + 1
      canvas[Point(headX, y)] = Cell(arrow.outcome == .lost ? "×" : head, style)
      canvas[Point(from, y)] = Cell("●", style)
    }
  }

  /// An arrow's label goes on its shaft if it fits there, and otherwise joins the note beside it.
  private func texts(of arrow: StoryDiagram.Arrow) -> [Text] {
    let endpoints: [Int] = arrow.links.flatMap { [position($0.from), position($0.to)] }.uniqued().sorted()
    // A message from a node to itself has one endpoint, but its head takes a second column.
    let extent = endpoints[0]...max(endpoints[0] + 1, endpoints[endpoints.count - 1])
    guard let label = labelOnShaft(of: arrow, endpoints: endpoints) else {
      let labelAndNote = [arrow.caption.text, arrow.note?.text].compactMap(\.self).joined(separator: ", ")
      return [text(labelAndNote, beside: extent, labelStyle(of: arrow), mayWrap: false)]
    }
    guard let note = arrow.note else { return [label] }
    return [label, text(note.text, beside: extent, theme.style(note.state), mayWrap: false)]
  }

  /// Centers the label between two neighboring endpoints, as near the sender as possible. A caption has
  /// alternative wordings, and the first that fits is used.
  ///
  /// - Parameter endpoints: The columns of the arrow's senders and receivers, from left to right.
  private func labelOnShaft(of arrow: StoryDiagram.Arrow, endpoints: [Int]) -> Text? {
    // The sender's dot, the arrowhead, a blank on each side of the label, and one cell of shaft.
    let minPadding = 5
    let senderX = position(arrow.links[0].from)
    func distanceFromSender(_ segment: (left: Int, right: Int)) -> Double {
      let center = Double(segment.left + segment.right) / 2
      return abs(center - Double(senderX))
    }
    let segments = zip(endpoints, endpoints.dropFirst()).sorted {
      distanceFromSender($0) < distanceFromSender($1)
    }
    for wording in arrow.caption.wordings {
      for (left, right) in segments where right - left >= wording.columns + minPadding {
        let centeredX: Int = (left + right + 1 - wording.columns) / 2
        return Text(x: centeredX, y: 0, lines: [wording], style: labelStyle(of: arrow))
      }
    }
    return nil
  }

  private func labelStyle(of arrow: StoryDiagram.Arrow) -> Style {
    if arrow.outcome == .lost { return theme.style(State.bad) }
    return theme.style(arrow.caption.state == .muted ? State.muted : .normal)
  }
}
