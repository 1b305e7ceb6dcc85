import Engine
import Figures
import Lessons
import Sessions
import Stage
import TUI

/// Compares two runs at the same instant. It shows what each has cost, both cluster diagrams, a list of their
/// differences, and both timelines.
package struct ComparePane: Pane {
  /// Everything needed to draw one of the two runs.
  package struct Side {
    var name: String

    /// The commands that only this run has, such as `(Failover rule: majority)`.
    var uniqueCommands: String

    var diagram: Diagram
    var scene: Scene
    var timeline: TimelinePane

    package init(
      name: String, uniqueCommands: String, world: any World, picture: PictureChoice?, timeline: TimelinePane
    ) {
      self.name = name
      self.uniqueCommands = uniqueCommands
      diagram = world.diagram(picture: picture)
      scene = Scene(world)
      self.timeline = timeline
    }
  }

  let sides: [Side]

  /// A sentence that describes where the runs diverge.
  let summary: String

  let impacts: ImpactComparison
  let differences: [Difference]
  let roster: Roster

  /// The index of the focused run, which is the one shown if only one fits.
  package var focusedIndex = 0

  /// Whether anything has happened in only one of the runs, up to the playhead.
  package var hasDiverged = false

  package var requestLabels = RequestLabels()

  /// How both runs fare in a lesson's puzzle, which comes before everything else.
  package var goal: GoalComparison?

  let theme: Theme

  package init(
    sides: [Side], summary: String, impacts: ImpactComparison, differences: [Difference], roster: Roster,
    theme: Theme
  ) {
    self.sides = sides
    self.summary = summary
    self.impacts = impacts
    self.differences = differences
    self.roster = roster
    self.theme = theme
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    guard !rect.isEmpty, sides.count == 2 else { return }
    canvas.withClip(to: rect) { canvas in
      let lines = rect.width > 2 ? TextFlow(summary, width: rect.width - 2).lines.map(\.text) : []
      let verdicts = goal?.rows(width: max(1, rect.width - 2), theme: theme)
      let (top, body) = rect.split(top: min(rect.height / 2, verdicts?.rows.count ?? 0))
      canvas.withClip(to: top) { verdicts?.draw(on: &$0, in: top.inset(left: 1, right: 1)) }
      let sections = Sections(
        body, summaryLines: rect.height < 18 ? 1 : min(2, lines.count), impactLines: impacts.height,
        hasGoal: goal != nil)
      for (row, line) in lines.prefix(sections.summary.height).enumerated() {
        let isLast = row == sections.summary.height - 1
        let text = isLast ? lines[row...].joined(separator: " ") : line
        canvas.write(
          [Span(text, theme.style(.accent))], at: Point(rect.x + 1, body.y + row), width: rect.width - 2)
      }
      for (index, area) in sections.diagramRects(focusedIndex: focusedIndex) {
        drawDiagram(index, on: &canvas, in: area)
      }
      impacts.draw(on: &canvas, in: sections.impacts.inset(left: 1, right: 1), theme: theme)
      drawDifferences(on: &canvas, in: sections.differences)
      let nameWidth = min(sides.map(\.name.columns).max() ?? 0, rect.width / 4)
      for (index, area) in sections.timelineRects(focusedIndex: focusedIndex) {
        var timeline = sides[index].timeline
        timeline.heading = (sides[index].name, nameWidth)
        timeline.isFocused = index == focusedIndex
        timeline.draw(on: &canvas, in: area)
      }
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  /// The sections of the pane, from top to bottom.
  struct Sections {
    let summary: Rect
    let impacts: Rect
    let diagrams: Rect
    let differences: Rect
    let timelines: Rect

    /// Whether only one run fits at a time.
    let showsOneRun: Bool

    init(_ rect: Rect, summaryLines: Int, impactLines: Int, hasGoal: Bool) {
      showsOneRun = rect.width < 80
      let (top, rest) = rect.split(top: min(max(1, summaryLines), rect.height))
      let timelineRows = showsOneRun ? 1 : 2
      let (upper, bottom) = rest.split(bottom: rest.height >= timelineRows + 8 ? timelineRows : 0)
      summary = top
      timelines = bottom
      // In a small window, a goal takes the list's rows instead of the diagrams'.
      let minHeightForList = hasGoal ? 17 : 12
      let listRows = upper.height < minHeightForList ? 0 : min(14, max(5, upper.height * 3 / 10))
      // The list gives up its rows before the diagrams do.
      let (pictures, list) = upper.split(bottom: max(min(4, listRows), listRows - impactLines))
      let (captions, stages) = pictures.split(top: upper.height < 8 ? 0 : impactLines)
      impacts = captions
      diagrams = stages
      differences = list
    }

    /// Returns each visible run's index and the area for its diagram. The diagrams go side by side, unless
    /// the area looks taller than it is wide. (A terminal cell is about twice as tall as it is wide.)
    func diagramRects(focusedIndex: Int) -> [(Int, Rect)] {
      if showsOneRun { return [(focusedIndex, diagrams)] }
      let isTall = diagrams.height * 2 > diagrams.width
      let (first, second) =
        isTall ? diagrams.split(top: diagrams.height / 2) : diagrams.split(left: diagrams.width / 2)
      return [(0, first), (1, second)]
    }

    /// Returns each visible run's index and the area for its timeline.
    func timelineRects(focusedIndex: Int) -> [(Int, Rect)] {
      if timelines.isEmpty { return [] }
      if showsOneRun { return [(focusedIndex, timelines)] }
      let (first, second) = timelines.split(top: timelines.height / 2)
      return [(0, first), (1, second)]
    }
  }

  // MARK: - Cluster diagrams

  private func drawDiagram(_ index: Int, on canvas: inout Canvas, in rect: Rect) {
    let side = sides[index]
    let title = side.uniqueCommands.isEmpty ? side.name : "\(side.name) \(side.uniqueCommands)"
    let inside = theme.frame(title, isFocused: index == focusedIndex).draw(
      on: &canvas, in: rect, glyphs: theme.glyphs)
    let backdrop = StagePane(side.diagram, scene: side.scene, theme: theme).backdrop(in: inside)
    backdrop.draw(side.scene.inFlightMessages, on: &canvas)
    for id in Set(differences.compactMap(\.node)) {
      guard let place = backdrop.board.map.places[id]?.first else { continue }
      // Mark the top right corner of the node's box, or the end of its chip.
      canvas[Point(inside.x + place.maxX - 1, inside.y + place.y)] =
        Cell("≠", theme.style(.waiting).adding([.bold, .reverse]))
    }
  }

  // MARK: - The differences

  private func drawDifferences(on canvas: inout Canvas, in rect: Rect) {
    guard rect.height >= 3 else { return }
    let names = sides.map(\.name).joined(separator: " | ")
    let count = differences.isEmpty ? "" : "\(differences.count)"
    let inside = theme.frame("Differences: \(names)", right: count).draw(
      on: &canvas, in: rect, glyphs: theme.glyphs)
    let bounds = Rect(x: inside.x + 1, y: inside.y, width: inside.width - 2, height: inside.height)
    guard bounds.width > 0 else { return }
    canvas.withClip(to: bounds) { canvas in
      if differences.isEmpty {
        let text =
          hasDiverged
          ? "Their events differ, but right now their nodes and requests are alike."
          : "None: both runs are identical at this point."
        canvas.write(
          [Span(text, theme.style(.muted))],
          at: Point(bounds.x, bounds.y), width: bounds.width)
        return
      }
      drawDifferenceRows(on: &canvas, in: bounds)
    }
  }

  /// Lists the differences in columns. If they don't all fit, the last slot shows how many were left out.
  private func drawDifferenceRows(on canvas: inout Canvas, in bounds: Rect) {
    // Use as few columns as possible, to avoid truncating values, and balance their heights.
    let neededColumns = (differences.count + bounds.height - 1) / max(1, bounds.height)
    let columnCount =
      (1...max(1, min(neededColumns, bounds.width / 38))).last { count in
        differences.prefix(count * bounds.height).allSatisfy { fullWidth(of: $0) <= bounds.width / count - 2 }
      } ?? 1
    let width = bounds.width / columnCount
    let capacity = columnCount * bounds.height
    let rowCount = min(bounds.height, (differences.count + columnCount - 1) / columnCount)
    let isTruncated = differences.count > capacity
    for (index, difference) in differences.prefix(isTruncated ? capacity - 1 : capacity).enumerated() {
      let position = Point(bounds.x + index / rowCount * width, bounds.y + index % rowCount)
      canvas.write(spans(difference, width: width - 2), at: position, width: width - 2)
    }
    if isTruncated {
      let position = Point(bounds.x + (columnCount - 1) * width, bounds.maxY - 1)
      canvas.write(
        [Span("and \(differences.count - capacity + 1) more", theme.style(.muted))], at: position,
        width: width - 2
      )
    }
  }

  /// Returns the columns that a row needs. A node's field can be a whole log, so that's allowed to be cut.
  private func fullWidth(of difference: Difference) -> Int {
    let values = difference.left.columns + difference.right.columns
    let isField = if case .node = difference.subject { true } else { false }
    return difference.label(in: roster, requests: requestLabels).columns + 7
      + (isField ? min(8, values) : values)
  }

  private func spans(_ difference: Difference, width: Int) -> [Span] {
    // The results are the point of the row, so a long label gives way to them.
    let label = difference.label(in: roster, requests: requestLabels)
      .truncated(to: max(width / 3, width - 7 - difference.left.columns - difference.right.columns))
    let isCount = if case .count = difference.subject { true } else { false }
    let valuesWidth = max(8, width - label.columns - 7)
    let leftWidth = min(difference.left.columns, max(valuesWidth / 2, valuesWidth - difference.right.columns))
    let values = [
      difference.left.truncated(to: leftWidth), difference.right.truncated(to: valuesWidth - leftWidth),
    ]
    let style = isCount ? theme.style(.bad).adding(.bold) : theme.style(.waiting)
    return [
      Span("≠ ", theme.style(.waiting)), Span("\(label)  "), Span(values[0], style),
      Span(" | ", theme.style(.muted)), Span(values[1], style),
    ]
  }
}

extension Difference {
  /// Names what differs, such as `n2's epoch`.
  package func label(in roster: Roster, requests: RequestLabels) -> String {
    switch subject {
    case .count(let name): return name
    case .node(let id, let field): return "\(roster.possessive(id)) \(field)"
    case .operation(let client, let words):
      let request = requests[words, from: client] ?? words.map(\.text).joined(separator: " ")
      return "\(roster.possessive(client)) \"\(request)\""
    }
  }
}
