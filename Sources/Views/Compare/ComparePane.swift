import Engine
import Sessions
import TUI
import Wording

/// Compares two runs at the same instant. It shows both clusters, a list of their differences, and both
/// timelines.
package struct ComparePane: Pane {
  /// Everything needed to draw one of the two runs.
  package struct Side {
    var name: String

    /// The commands that only this run has, such as `with set rule majority`.
    var own: String

    var scene: Scene
    var tape: TimelinePane

    package init(name: String, own: String, scene: Scene, tape: TimelinePane) {
      self.name = name
      self.own = own
      self.scene = scene
      self.tape = tape
    }
  }

  let sides: [Side]

  /// A sentence that describes where the runs diverge.
  let sentence: String

  let differences: [Difference]
  let roster: Roster

  /// The index of the focused run, which is the one shown if only one fits.
  package var shown = 0

  let theme: Theme

  package init(sides: [Side], sentence: String, differences: [Difference], roster: Roster, theme: Theme) {
    self.sides = sides
    self.sentence = sentence
    self.differences = differences
    self.roster = roster
    self.theme = theme
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    guard !rect.isEmpty, sides.count == 2 else { return }
    canvas.clipped(to: rect) { canvas in
      let lines = rect.width > 2 ? TextFlow(sentence, width: rect.width - 2).lines.map(\.text) : []
      let sections = Rows(
        rect, sentence: rect.height < 18 ? 1 : min(2, lines.count),
        hasSpells: sides.contains { !$0.tape.bands.isEmpty && !$0.tape.spells.isEmpty })
      for (row, line) in lines.prefix(sections.sentence.height).enumerated() {
        let isLast = row == sections.sentence.height - 1
        let text = isLast ? lines[row...].joined(separator: " ") : line
        canvas.write(
          [Span(text, theme.style(.accent))], at: Point(rect.x + 1, rect.y + row), width: rect.width - 2)
      }
      for (index, area) in sections.diagramRects(focusedIndex: shown) {
        drawDiagram(index, on: &canvas, in: area)
      }
      drawList(on: &canvas, in: sections.list)
      let nameWidth = min(sides.map(\.name.columns).max() ?? 0, rect.width / 4)
      for (index, area) in sections.timelineRects(focusedIndex: shown) {
        var timeline = sides[index].tape
        timeline.heading = (sides[index].name, nameWidth)
        timeline.isFocused = index == shown
        timeline.draw(on: &canvas, in: area)
      }
      theme.settle(&canvas, in: rect)
    }
  }

  /// The sections of the pane, from top to bottom.
  struct Rows {
    let sentence: Rect
    let diagrams: Rect
    let list: Rect
    let tapes: Rect

    /// Whether only one run fits at a time.
    let isSingle: Bool

    /// - Parameter hasFaultRows: Whether the timelines could use a third row for faults. They get it only on
    ///   a tall screen.
    init(_ rect: Rect, sentence lineCount: Int, hasSpells: Bool = false) {
      isSingle = rect.width < 80
      let (top, rest) = rect.split(top: min(max(1, lineCount), rect.height))
      let rowsPerTimeline = hasSpells && rect.height >= 34 ? 3 : 2
      let timelineRows = isSingle ? rowsPerTimeline : 2 * rowsPerTimeline
      let (upper, bottom) = rest.split(bottom: rest.height >= timelineRows + 8 ? timelineRows : 0)
      sentence = top
      self.tapes = bottom
      let listRows = upper.height < 12 ? 0 : min(14, max(5, upper.height * 3 / 10))
      let (diagrams, list) = upper.split(bottom: listRows)
      self.diagrams = diagrams
      self.list = list
    }

    /// Returns each visible run's index and the area for its cluster. The clusters go side by side unless the
    /// area looks taller than it is wide.
    func diagramRects(focusedIndex: Int) -> [(Int, Rect)] {
      if isSingle { return [(focusedIndex, diagrams)] }
      let isTall = diagrams.height * 2 > diagrams.width
      let (first, second) =
        isTall ? diagrams.split(top: diagrams.height / 2) : diagrams.split(left: diagrams.width / 2)
      return [(0, first), (1, second)]
    }

    /// Returns each visible run's index and the area for its timeline.
    func timelineRects(focusedIndex: Int) -> [(Int, Rect)] {
      if tapes.isEmpty { return [] }
      if isSingle { return [(focusedIndex, tapes)] }
      let (first, second) = tapes.split(top: tapes.height / 2)
      return [(0, first), (1, second)]
    }
  }

  // MARK: - The clusters

  private func drawDiagram(_ index: Int, on canvas: inout Canvas, in rect: Rect) {
    let side = sides[index]
    let title = side.own.isEmpty ? side.name : "\(side.name) \(side.own)"
    let pane = DiagramPane(side.scene, theme: theme, isFocused: index == shown, title: title)
    let linkLayer = pane.drawGround(on: &canvas, in: rect)
    pane.drawTraffic(on: &canvas, in: rect, linkLayer, pane.colours)
    canvas.clipped(to: linkLayer.lines.room) { canvas in
      for id in Set(differences.compactMap(\.node)) {
        guard let card = linkLayer.lines.arrangement.cards[id.index], card.width > 0 else { continue }
        // Mark the card's top right corner, or the end of the text if the card has no border.
        let lastColumn = (card.x..<card.maxX).last { canvas[Point($0, card.y)].scalar != " " } ?? card.x
        let position = Point(min(card.maxX - 1, lastColumn + 2), card.y)
        canvas[position] = Cell("≠", theme.style(.waiting).adding([.bold, .reverse]))
      }
    }
  }

  // MARK: - The differences

  private func drawList(on canvas: inout Canvas, in rect: Rect) {
    guard rect.height >= 3 else { return }
    let names = sides.map(\.name).joined(separator: " | ")
    let count = differences.isEmpty ? "" : "\(differences.count)"
    let inside = theme.frame("Differences: \(names)", right: count).draw(
      on: &canvas, in: rect, glyphs: theme.glyphs)
    let bounds = Rect(x: inside.x + 1, y: inside.y, width: inside.width - 2, height: inside.height)
    guard bounds.width > 0 else { return }
    canvas.clipped(to: bounds) { canvas in
      if differences.isEmpty {
        canvas.write(
          [Span("None: both runs are identical at this point.", theme.style(.muted))],
          at: Point(bounds.x, bounds.y), width: bounds.width)
        return
      }
      drawRows(on: &canvas, in: bounds)
    }
  }

  /// Lists the differences in columns. If they don't all fit, the last slot shows how many were left out.
  private func drawRows(on canvas: inout Canvas, in bounds: Rect) {
    // Use as few columns as possible, to avoid truncating values, and balance their heights.
    let neededColumns = (differences.count + bounds.height - 1) / max(1, bounds.height)
    let columns = max(1, min(neededColumns, bounds.width / 38))
    let width = bounds.width / columns
    let capacity = columns * bounds.height
    let rows = min(bounds.height, (differences.count + columns - 1) / columns)
    let isTruncated = differences.count > capacity
    for (index, difference) in differences.prefix(isTruncated ? capacity - 1 : capacity).enumerated() {
      let position = Point(bounds.x + index / rows * width, bounds.y + index % rows)
      canvas.write(spans(difference, width: width - 2), at: position, width: width - 2)
    }
    if isTruncated {
      let position = Point(bounds.x + (columns - 1) * width, bounds.maxY - 1)
      canvas.write(
        [Span("and \(differences.count - capacity + 1) more", theme.style(.muted))], at: position,
        width: width - 2
      )
    }
  }

  private func spans(_ difference: Difference, width: Int) -> [Span] {
    let label = difference.label(in: roster)
    let isCount = if case .count = difference.subject { true } else { false }
    let valuesWidth = max(8, width - label.columns - 7)
    let leftWidth = min(difference.left.columns, max(valuesWidth / 2, valuesWidth - difference.right.columns))
    let values = [
      difference.left.fitted(to: leftWidth), difference.right.fitted(to: valuesWidth - leftWidth),
    ]
    let style = isCount ? theme.style(.bad).adding(.bold) : theme.style(.waiting)
    return [
      Span("≠ ", theme.style(.waiting)), Span("\(label)  "), Span(values[0], style),
      Span(" | ", theme.style(.muted)), Span(values[1], style),
    ]
  }
}

extension Difference {
  /// Names what differs, such as `n2 epoch`.
  package func label(in roster: Roster) -> String {
    switch subject {
    case .count(let name): name
    case .node(let id, let field): "\(roster.name(id)) \(field)"
    case .operation(let client, let words): "\(roster.name(client)) \(words)"
    }
  }
}
