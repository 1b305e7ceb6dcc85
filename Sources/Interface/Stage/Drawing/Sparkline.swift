import Engine
import Figures
import TUI

/// Plots one headline over the same stretch of time as the timeline, up to the playhead.
struct Sparkline {
  let headline: Headline
  let history: HeadlineHistory
  let now: Instant

  /// The narrowest plot in which a trend shows.
  private static let minWidth = 10

  /// Draws a bar in each column of one row.
  func drawBars(on board: inout Board, in rect: Rect) {
    guard rect.width >= Self.minWidth, now > .zero else { return }
    let readings = readings(count: rect.width)
    let plot = plot(of: readings, rows: 1)
    for (column, reading) in readings.enumerated() {
      guard let reading, let number = reading.number else { continue }
      let bar = plot.bar(for: number, glyphs: board.theme.glyphs)[0]
      let style = reading.state.isTroubled ? board.theme.style(reading.state) : board.theme.style(Role.faint)
      board.put(bar, style, at: Point(rect.x + column, rect.y))
    }
  }

  /// Draws a line above a time axis, which also names the peak so far.
  func drawChart(on board: inout Board, in rect: Rect) {
    let (plot, axis) = rect.split(bottom: 1)
    let readings = now > .zero ? readings(count: 2 * plot.width) : []
    drawLine(through: readings, on: &board, in: plot)
    board.fill(axis, with: "─", board.theme.style(Role.faint), as: .line)
    let peak = readings.compactMap(\.self).max { abs($0.number ?? 0) < abs($1.number ?? 0) }
    // The number may have gone further between two samples.
    let extreme = (peak?.number ?? 0) < 0 ? "lowest sample" : "highest sample"
    let labels = [
      ("0 ", Spot(axis.origin)),
      (
        " \(abbreviated(history.end - .zero).replacing(".0 ", with: " "))",
        Spot(axis.maxX - 1, axis.y, .right)
      ),
      (peak.map { " \(extreme): \($0.valueText) " } ?? "", Spot(centeredOn: axis, y: axis.y)),
    ]
    for (text, spot) in labels where now > .zero {
      board.label(Caption(text, state: .muted), at: [spot], within: axis)
    }
  }

  /// Divides the time axis into `count` parts, and returns the headline in each, up to the present one. It's
  /// nil where the headline had no number, or wasn't there.
  private func readings(count: Int) -> [Headline?] {
    let length = max(1, history.end.microseconds, now.microseconds)
    let present = min(count - 1, Int(now.microseconds * Int64(count) / length))
    let past = (0..<present).map { part in
      history.headlines(at: Instant(microseconds: length * Int64(part) / Int64(count)))?
        .first { $0.id == headline.id }
    }
    return (past + [headline]).map { $0?.number == nil ? nil : $0 }
  }

  private func plot(of readings: [Headline?], rows: Int) -> Plot {
    Plot(rows: rows, fitting: readings.compactMap { $0?.number }, whole: headline.value?.whole)
  }

  private func drawLine(through readings: [Headline?], on board: inout Board, in rect: Rect) {
    let plot = plot(of: readings, rows: rect.height)
    var previousY: Int?
    for (index, reading) in readings.enumerated() {
      guard let reading, let number = reading.number else {
        previousY = nil
        continue
      }
      let y = 4 * rect.y + plot.dotRow(for: number)
      let style = board.theme.style(reading.state.isTroubled ? reading.state : .muted)
      for y in min(y, previousY ?? y)...max(y, previousY ?? y) {
        let dot = Point(2 * rect.x + index, y)
        board.plot(DotCanvas.bit(of: dot), style, at: DotCanvas.cell(containing: dot), as: .shape)
      }
      previousY = y
    }
  }
}
