import Engine
import Incidents
import Panels
import Stage
import TUI

/// Charts the alert's signal for several runs, above a time axis that marks the trigger, the learner's
/// actions and the playhead.
struct SignalChart: Pane {
  let shift: Shift
  let postmortem: Postmortem
  let playhead: Playhead
  let runs: [Findings.Run]
  let theme: Theme

  private static let labelWidth = 7

  /// What tells the runs' lines apart, in order, if there's no color to do it.
  private var symbols: [Unicode.Scalar] { theme.palette.variant == .mono ? ["o", "+", "x"] : [] }

  private var moves: [TimedAction] { runs.contains { $0.plan == .yours } ? shift.moves : [] }
  private var labelRows: Int { moves.isEmpty ? 1 : 2 }

  func draw(on canvas: inout Canvas, in rect: Rect) {
    guard rect.width >= 30, rect.height >= 4 + labelRows else { return }
    let plot = rect.inset(top: 1, left: Self.labelWidth, bottom: 1 + labelRows, right: 1)
    drawHeading(on: &canvas, in: rect)
    let values = runs.flatMap { points(of: $0.plan).map(\.value) }
    guard let largest = values.max(by: { $0.amount ?? 0 < $1.amount ?? 0 }) else { return }
    let top: Value = if case .percent = largest { .percent(ppm: 1_000_000) } else { largest }
    let muted = theme.style(.muted)
    canvas.write([Span(abbreviated(top), muted)], at: Point(rect.x, plot.y), width: Self.labelWidth)
    canvas.write("0", at: Point(rect.x, plot.maxY - 1), style: muted)
    let scale = Plot(rows: plot.height, range: 0...max(0, top.amount ?? 0))
    // Where lines meet, the one that's drawn first keeps its color.
    for (index, run) in runs.enumerated() {
      var line = DotCanvas(plot, glyphs: theme.glyphs)
      let dots = points(of: run.plan).map { second, value in
        Point(dotColumn(of: second, in: plot), plot.y * 4 + scale.dotRow(for: value.amount ?? 0))
      }
      for (start, end) in zip(dots, dots.dropFirst()) { line.addLine(from: start, to: end) }
      line.draw(on: &canvas, style: theme.style(run.role))
      guard let symbol = symbols[ifPresent: index] else { continue }
      // The runs take turns, so that a stretch that they share shows all of their symbols.
      for (cell, _) in line.cells where cell.x % symbols.count == index {
        canvas[cell] = Cell(symbol, theme.style(run.role))
      }
    }
    drawAxis(on: &canvas, below: plot, from: rect.x)
  }

  private func points(of plan: Postmortem.Plan) -> [(second: Int, value: Value)] {
    postmortem.signal(of: plan).enumerated().map { (second: $0 + 1 - postmortem.pageOffset, value: $1) }
      .filter { playhead.range.contains($0.second) && $0.value.amount != nil }
  }

  private func dotColumn(of second: Int, in plot: Rect) -> Int {
    plot.x * 2 + (second - playhead.range.lowerBound) * (plot.width * 2 - 1)
      / max(1, playhead.range.count - 1)
  }

  private func drawHeading(on canvas: inout Canvas, in rect: Rect) {
    canvas.fill(rect.split(top: 1).0, with: Cell("─", theme.style(.faint)))
    let legend = runs.enumerated().map {
      Span("  \(symbols[ifPresent: $0] ?? "●") \($1.name)", theme.style($1.role))
    }
    let x = max(rect.x, rect.maxX - legend.map(\.text.columns).reduce(0, +))
    let title = spelledOut(shift.signalName).capitalizedFirst + " "
    canvas.write([Span(title, Style(attributes: .bold))], at: rect.origin, width: x - rect.x)
    canvas.write(legend, at: Point(x, rect.y), width: rect.maxX - x)
  }

  private func drawAxis(on canvas: inout Canvas, below plot: Rect, from left: Int) {
    canvas.fill(
      Rect(x: plot.x, y: plot.maxY, width: plot.width, height: 1), with: Cell("─", theme.style(.faint)))
    let end = " \(postmortem.horizon) s"
    canvas.write(end, at: Point(plot.maxX - end.count, plot.maxY), style: theme.style(.muted))
    let markers: [(second: Int, label: String, role: Role)] =
      [(postmortem.triggerSecond, "trigger", Role.waiting)]
      + moves.map { ($0.second, $0.action, Role.accent) }
    let playheadX = dotColumn(of: playhead.second, in: plot) / 2
    for y in plot.y..<plot.maxY where canvas[Point(playheadX, y)].scalar == " " {
      canvas[Point(playheadX, y)] = Cell("│", theme.style(.faint))
    }
    canvas[Point(playheadX, plot.maxY)] = Cell("●", Style(attributes: .bold))
    let columns = markers.map { dotColumn(of: $0.second, in: plot) / 2 }
    // Each label goes in the first row where it can touch its marker, as far left as that allows.
    var firstFree = Array(repeating: left, count: labelRows)
    for (marker, x) in zip(markers, columns) {
      let style = theme.style(marker.role)
      canvas[Point(x, plot.maxY)] = Cell("▲", x == playheadX ? style.adding(.reverse) : style)
      let width = marker.label.columns
      let isCrowded = columns.contains { $0 > x && $0 <= x + width * 2 }
      let wanted = min(isCrowded ? x + 1 - width : x - width / 2, plot.maxX - width)
      guard let row = firstFree.firstIndex(where: { $0 <= min(x, plot.maxX - width) }) else { continue }
      let origin = Point(max(wanted, firstFree[row]), plot.maxY + 1 + row)
      firstFree[row] = canvas.write(marker.label, at: origin, style: style) + 2
    }
  }
}
