import TUI

/// Points on two axes that start at 0, joined by dotted lines.
struct CurvePane: Pane {
  /// What one run says.
  struct Sample {
    var name: String
    var x: Double
    var y: Double
    /// The two numbers as text.
    var words: [String]
    /// Whether its run still goes on, so that the point can move.
    var isOpen: Bool
  }
  var x = ""
  var y = ""
  var points: [Sample] = []
  var theme = Theme()
  var isFocused = false

  func draw(on canvas: inout Canvas, in rect: Rect) {
    guard !rect.isEmpty else { return }
    let title = "\(y) vs. \(x)"
    let count = points.count == 1 ? "1 run" : "\(points.count) runs"
    theme.frame(
      title, right: count, note: isFocused ? "arrows change axes" : "", isFocused: isFocused
    ).draw(on: &canvas, in: rect, glyphs: theme.glyphs)
    let room = Rect(x: rect.x + 2, y: rect.y + 1, width: rect.width - 4, height: rect.height - 2)
    canvas.clipped(to: room) { canvas in
      if points.isEmpty {
        let words = "No run has this data yet."
        canvas.write(words.fitted(to: room.width), at: Point(room.x, room.y), style: theme.style(.muted))
      } else if room.height >= 4, room.width >= 16 {
        drawCurve(on: &canvas, in: room)
      }
    }
    theme.settle(&canvas, in: rect)
  }

  private func drawCurve(on canvas: inout Canvas, in room: Rect) {
    let highest = points.max { $0.y < $1.y }?.words[1] ?? ""
    let left = min(highest.columns, room.width / 4) + 1
    let plot = Rect(
      x: room.x + left, y: room.y, width: room.width - left, height: room.height - 2)
    drawAxes(highest, on: &canvas, around: plot)
    let places = self.places(in: plot)
    let whole = zip(points, places).filter { !$0.0.isOpen }.map(\.1).sorted { ($0.x, $0.y) < ($1.x, $1.y) }
    for (one, next) in zip(whole, whole.dropFirst()) where next.x - one.x > 1 {
      for x in (one.x + 1)..<next.x {
        let share = Double(x - one.x) / Double(next.x - one.x)
        let y = one.y + Int((share * Double(next.y - one.y)).rounded())
        canvas[Point(x, y)] = Cell("·", theme.style(.muted))
      }
    }
    for (point, place) in zip(points, places) {
      canvas[place] = Cell(point.isOpen ? "○" : "●", theme.style(.accent).adding(.bold))
    }
    for (point, place) in zip(points, places) { label(point, at: place, on: &canvas, in: plot) }
  }

  /// Where the points are. To the right of the last one there is room for its name.
  private func places(in plot: Rect) -> [Point] {
    let right = points.map { label($0).columns }.max() ?? 0
    let width = Double(plot.width - 1 - min(right + 2, plot.width / 3))
    let height = Double(plot.height - 1)
    let most = (x: points.map(\.x).max() ?? 0, y: points.map(\.y).max() ?? 0)
    func part(_ value: Double, of most: Double) -> Double { most > 0 ? max(0, value) / most : 0 }
    return points.map { point in
      Point(
        plot.x + Int((part(point.x, of: most.x) * width).rounded()),
        plot.maxY - 1 - Int((part(point.y, of: most.y) * height).rounded()))
    }
  }

  private func label(_ point: Sample) -> String { "\(point.name) \(point.words[1])" }
  /// Writes the name beside a point, where it covers least: above to the right, on its line, or below.
  private func label(_ point: Sample, at place: Point, on canvas: inout Canvas, in plot: Rect) {
    let words = label(point)
    let length = words.columns
    let choices = [(1, -1), (2, 0), (1, 1), (-length, -1), (-1 - length, 0), (-length, 1)].map {
      Point(place.x + $0.0, place.y + $0.1)
    }
    func cost(_ start: Point) -> Int {
      guard start.x >= plot.x, start.x + length <= plot.maxX, start.y >= plot.y, start.y < plot.maxY else {
        return .max
      }
      return (start.x..<start.x + length).reduce(0) { cost, x in
        let scalar = canvas[Point(x, start.y)].scalar
        return cost + (scalar == " " ? 0 : scalar == "·" ? 1 : 100)
      }
    }
    guard let best = choices.min(by: { cost($0) < cost($1) }), cost(best) < 100 else { return }
    canvas.write(words, at: best, style: point.isOpen ? theme.style(.accent) : .plain)
  }

  /// The upright axis with its ends, and below the plot the number of each point.
  private func drawAxes(_ highest: String, on canvas: inout Canvas, around plot: Rect) {
    let lines = theme.style(.frame)
    let muted = theme.style(.muted)
    let base = plot.maxY
    for y in plot.y..<base {
      let words = y == plot.y ? highest : y == base - 1 ? "0" : ""
      canvas[Point(plot.x - 1, y)] = Cell(words.isEmpty ? "│" : "┤", lines)
      canvas.write(words, at: Point(plot.x - 1 - words.columns, y), style: muted)
    }
    canvas[Point(plot.x - 1, base)] = Cell("└", lines)
    for x in plot.x..<plot.maxX { canvas[Point(x, base)] = Cell("─", lines) }
    var free = plot.x - 1
    for (point, place) in zip(points, places(in: plot)).sorted(by: { $0.1.x < $1.1.x }) {
      let words = point.words[0]
      let start = max(plot.x - 1, place.x - words.columns / 2)
      guard start >= free else { continue }
      canvas[Point(place.x, base)] = Cell("┬", lines)
      free = canvas.write(words, at: Point(start, base + 1), style: muted) + 1
    }
    if plot.maxX - x.columns > free {
      canvas.write(x, at: Point(plot.maxX - x.columns, base + 1), style: muted)
    }
  }
}
