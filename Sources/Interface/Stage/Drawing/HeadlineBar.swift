import Engine
import Figures
import TUI

/// Draws a diagram's headline numbers: three rows of large digits if there's room, and otherwise one row.
///
/// Spare columns go to a sparkline beside each number. On a tall stage, that grows into a chart below it.
struct HeadlineBar {
  let headlines: [Headline]
  var history: HeadlineHistory?
  var allowsCharts = true

  /// The rows of large digits with the gap below them.
  private static let largeHeight = 4

  /// The shortest stage that can spare a fifth of its rows for charts.
  private static let minStageHeightForCharts = 42

  /// The width of a sparkline beside large digits, and in a single row.
  private static let sparklineWidths = (large: 28, row: 12)

  /// The columns that sparklines have to leave for a row's text. It's what an 80-column window gives it.
  private static let minTextWidth = 78

  /// Each large character as three rows of half blocks.
  private static let font: [Character: [String]] = [
    "0": ["▄▄▄", "█ █", "█▄█"], "1": ["▄▄ ", " █ ", "▄█▄"], "2": ["▄▄▄", "▄▄█", "█▄▄"],
    "3": ["▄▄▄", "▄▄█", "▄▄█"], "4": ["▄ ▄", "█▄█", "  █"], "5": ["▄▄▄", "█▄▄", "▄▄█"],
    "6": ["▄▄▄", "█▄▄", "█▄█"], "7": ["▄▄▄", "  █", "  █"], "8": ["▄▄▄", "█▄█", "█▄█"],
    "9": ["▄▄▄", "█▄█", "▄▄█"], ".": [" ", " ", "▄"], ",": [" ", " ", "▄"], "-": ["  ", "▄▄", "  "],
    "<": ["  ▄", "▄▀ ", " ▀▄"],
  ]

  /// Returns the rows that the headlines take from the top of a stage, including any gap below them.
  func height(in stage: Rect, glyphs: GlyphLevel) -> Int {
    // A single row is the place for the headlines above a page of text.
    if headlines.isEmpty || (2..<8).contains(stage.height) { return 0 }
    let hasLargeDigits = stage.height >= 26 && stage.width >= 76 && glyphs != .ascii
    guard hasLargeDigits else { return stage.height >= 16 ? 2 : 1 }
    let hasCharts = allowsCharts && history != nil && stage.height >= Self.minStageHeightForCharts
    return Self.largeHeight + (hasCharts ? stage.height / 5 : 0)
  }

  func draw(on board: inout Board, in rect: Rect) {
    guard !rect.isEmpty else { return }
    let shown = headlines.prefix(2)
    guard rect.height >= 3 else {
      drawRow(Array(shown), on: &board, in: rect)
      return
    }
    let chartHeight = rect.height - Self.largeHeight
    let width = min(chartHeight > 0 ? .max : 60, rect.width / shown.count)
    for (index, headline) in shown.enumerated() where board.options.shows(headline) {
      let area = Rect(x: rect.x + index * width, y: rect.y, width: width - 1, height: 3)
      let labelX = drawLarge(headline, on: &board, in: area, hasGapBelow: chartHeight == 0)
      guard let sparkline = sparkline(of: headline, on: board) else { continue }
      if chartHeight > 0 {
        let chart = Rect(x: area.x, y: area.maxY, width: area.width - 3, height: chartHeight)
        sparkline.drawChart(on: &board, in: chart)
      } else {
        let width = min(Self.sparklineWidths.large, area.maxX - labelX - 1)
        sparkline.drawBars(on: &board, in: Rect(x: labelX, y: area.y, width: width, height: 1))
      }
    }
  }

  private func sparkline(of headline: Headline, on board: borrowing Board) -> Sparkline? {
    history.map { Sparkline(headline: headline, history: $0, now: board.scene.now) }
  }

  /// Draws one headline at each end of a row, leaving out details and then the second headline to fit.
  ///
  /// The details go toward the middle, so that they can change without moving the numbers.
  private func drawRow(_ headlines: [Headline], on board: inout Board, in rect: Rect) {
    let (theme, options) = (board.theme, board.options)
    func spans(at index: Int, isDetailed: Bool) -> [Span] {
      let headline = headlines[index]
      guard options.shows(headline) else { return [] }
      let statement = [
        Span(headline.valueText, theme.style(headline.state).adding(.bold)), Span(" \(headline.label)"),
      ]
      guard isDetailed, !headline.detail.isEmpty else { return statement }
      let muted = theme.style(Role.muted)
      // With no unit after them, the dashes would read as punctuation, and the detail says as much.
      if headline.isUnknown, headline.unit.isEmpty {
        return [Span(headline.label), Span(" (\(headline.detail))", muted)]
      }
      if index == 0 { return statement + [Span("  \(headline.detail)", muted)] }
      // Without the parentheses, this would seem to continue the first headline's detail.
      return [Span("(\(headline.detail)) ", muted)] + statement
    }
    // The sparklines go at the ends of the row. Whether they fit can't depend on the text, which they'd move.
    let width = Self.sparklineWidths.row
    let hasSparklines = history != nil && rect.width - headlines.count * (width + 1) >= Self.minTextWidth
    let inset = hasSparklines ? width + 1 : 0
    let textWidth = rect.width - headlines.count * inset
    let candidates = (0...headlines.count).reversed().map { detailCount in
      headlines.indices.map { spans(at: $0, isDetailed: $0 < detailCount) }
    }
    let fallback = [spans(at: 0, isDetailed: false)]
    let row = (candidates + [fallback]).first { $0.map(\.columns).total(gap: 2) <= textWidth } ?? []
    for (index, spans) in row.enumerated() where !spans.isEmpty {
      let point = Point(index == 0 ? rect.x + inset : rect.maxX - 1 - inset, rect.y)
      board.write(spans, at: point, index == 0 ? .left : .right)
      guard hasSparklines else { continue }
      let area = Rect(x: index == 0 ? rect.x : rect.maxX - width, y: rect.y, width: width, height: 1)
      sparkline(of: headlines[index], on: board)?.drawBars(on: &board, in: area)
    }
  }

  /// Returns the column at which the label starts. The row above it is left blank.
  private func drawLarge(_ headline: Headline, on board: inout Board, in rect: Rect, hasGapBelow: Bool) -> Int
  {
    let theme = board.theme
    let style = theme.style(headline.state == .normal ? .muted : headline.state)
    let glyphs = headline.numeral.compactMap { Self.font[$0] }
    let digitsWidth = glyphs.reduce(0) { $0 + $1[0].columns + 1 }
    let textX = rect.x + digitsWidth + (headline.unit.isEmpty ? 1 : headline.unit.columns + 2)
    guard glyphs.count == headline.numeral.count, textX + headline.label.columns <= rect.maxX else {
      HeadlineBar(headlines: [headline]).drawRow([headline], on: &board, in: rect.inset(top: 1))
      return rect.x
    }
    for row in 0..<3 {
      board.write(
        [Span(glyphs.map { $0[row] }.joined(separator: " "), style)], at: Point(rect.x, rect.y + row))
    }
    board.write([Span(headline.unit, style.adding(.bold))], at: Point(rect.x + digitsWidth, rect.y + 2))
    // Leave a label such as "p99 latency" as it is.
    let isTerm = headline.label.dropFirst().first?.isNumber == true
    board.write(
      isTerm ? headline.label : headline.label.capitalizedFirst, .strong, at: Point(textX, rect.y + 1))
    // A detail that fits in a small window's single row shouldn't vanish in a larger one.
    let spots = [Spot(textX, rect.y + 2), Spot(rect.x, rect.maxY)]
    let room = Rect(x: rect.x, y: rect.y, width: rect.width, height: rect.height + (hasGapBelow ? 1 : 0))
    board.label(Caption(headline.detail, state: .muted), at: spots, within: room)
    return textX
  }
}
