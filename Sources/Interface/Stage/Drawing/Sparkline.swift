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
    let axis = verticalAxis(for: readings)
    let glyphs: GlyphLevel = board.theme.glyphs == .ascii ? .ascii : .plain
    for (column, reading) in readings.enumerated() {
      guard let reading, let number = reading.number else { continue }
      // The bottom of the axis gets the lowest bar, to tell it from a time without a number.
      let height = Int(1_000 * (number - axis.bottom) / axis.span)
      let bar = Chart.barSymbol(max(1, height), axisMax: 1_000, row: 0, rows: 1, glyphs)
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

  /// Returns the vertical axis. It starts at zero unless a reading is negative. Its top is the whole if the
  /// number is a part of one, or else a round number above the peak.
  private func verticalAxis(for readings: [Headline?]) -> (bottom: Double, span: Double) {
    func roundedUp(_ number: Double) -> Double {
      Double(Chart.ceiling(max(1, Int(min(max(0, number), 1e15).rounded(.up)))))
    }
    let numbers = readings.compactMap { $0?.number }
    let peak = numbers.max() ?? 0
    if let lowest = numbers.min(), lowest < 0 {
      return (-roundedUp(-lowest), roundedUp(-lowest) + (peak > 0 ? roundedUp(peak) : 0))
    }
    if let whole = headline.value?.whole, whole > 0, peak <= whole { return (0, whole) }
    return (0, roundedUp(peak))
  }

  private func drawLine(through readings: [Headline?], on board: inout Board, in rect: Rect) {
    let axis = verticalAxis(for: readings)
    var previousY: Int?
    for (index, reading) in readings.enumerated() {
      guard let reading, let number = reading.number else {
        previousY = nil
        continue
      }
      // Round up, so that anything is more than nothing.
      let dots = 4 * rect.height - 1
      let height = min(dots, max(0, Int((Double(dots) * (number - axis.bottom) / axis.span).rounded(.up))))
      let y = 4 * rect.maxY - 1 - height
      let style = board.theme.style(reading.state.isTroubled ? reading.state : .muted)
      for y in min(y, previousY ?? y)...max(y, previousY ?? y) {
        let dot = Point(2 * rect.x + index, y)
        board.plot(DotCanvas.bit(of: dot), style, at: DotCanvas.cell(containing: dot), as: .shape)
      }
      previousY = y
    }
  }
}
