import Engine
import Figures
import Stage
import Stories
import TUI

/// Lays out a table of what-ifs, with a bar for each cost. Each column has its own scale.
/// ```
///  What if ─────────────────────── down for ──────────── timed out ─────
///  Your run                        5.0 s ■■■■■■■■■■■■    9 ■■■■■■■■■■■■
///  The controller had stayed up    1.3 s ■■■             0
/// ```
struct WhatIfChart {
  private struct Column {
    let indicator: IndicatorSchema
    let costs: [Cost]

    var valueWidth: Int { costs.map { indicator.text(of: $0).columns }.max() ?? 0 }

    func width(barWidth: Int) -> Int {
      max(indicator.label.columns, valueWidth + 1 + barWidth) + WhatIfChart.gap
    }
  }

  private static let gap = 2
  private static let minTitleWidth = 18
  private static let barWidths = 4...24

  private let whatIfs: [WhatIf]
  private let columns: [Column]
  /// Whether the guarantee holds in each row, in words. It's empty if it holds in all of them.
  private let guarantees: [String]
  private let guaranteeLabel: String
  private let guaranteeWidth: Int
  private let titleWidth: Int
  private let barWidth: Int
  private let width: Int
  private let theme: Theme

  init(_ table: WhatIfTable, width: Int, theme: Theme, including isIncluded: (WhatIf) -> Bool = { _ in true })
  {
    let whatIfs = table.shownRows.filter(isIncluded)
    var columns = table.columns.map { index in
      Column(indicator: table.indicators[index], costs: whatIfs.map { $0.costs[index] })
    }
    guarantees = table.hasBreaches ? whatIfs.map(table.guaranteeText) : []
    guaranteeLabel = table.guaranteeLabel
    let guaranteeWidth =
      guarantees.map { Self.gap + max($0.columns, table.guaranteeLabel.columns) }.max() ?? 0
    self.guaranteeWidth = guaranteeWidth
    func titleRoom(barWidth: Int) -> Int {
      columns.reduce(width - guaranteeWidth) { $0 - $1.width(barWidth: barWidth) }
    }
    // The bars shrink first, then the titles wrap, and only a tiny window loses a column.
    let shortest = Self.barWidths.lowerBound
    while columns.count > 1, titleRoom(barWidth: shortest) < Self.minTitleWidth { columns.removeLast() }
    let wanted = max(Self.minTitleWidth, 2 + (whatIfs.map(\.label.columns).max() ?? 0))
    let barWidth = Self.barWidths.last { titleRoom(barWidth: $0) >= wanted } ?? shortest
    titleWidth = min(wanted, titleRoom(barWidth: barWidth))
    self.barWidth = barWidth
    self.whatIfs = whatIfs
    self.columns = columns
    self.width = width
    self.theme = theme
  }

  /// The heading and the what-ifs, or nothing if there's nothing to compare.
  var rows: [StoryPage.Row] { whatIfs.count < 2 ? [] : [heading] + whatIfs.indices.flatMap(rows(at:)) }

  private var heading: StoryPage.Row {
    var start = titleWidth + Self.gap
    let costs = columns.map { ($0.indicator.label, $0.width(barWidth: barWidth)) }
    let labels = ((guarantees.isEmpty ? [] : [(guaranteeLabel, guaranteeWidth)]) + costs).map {
      label, columnWidth in
      defer { start += columnWidth }
      return (text: label, start: start)
    }
    let spans = ChartParts.heading("What if", labels: labels, width: width, theme: theme)
    return StoryPage.Row(text: TextRows.Row(spans: spans))
  }

  private func rows(at index: Int) -> [StoryPage.Row] {
    let style = whatIfs[index].kind == .actual ? Style(attributes: .bold) : .plain
    let guarantee = Span(
      (guarantees[ifPresent: index].map { "  " + $0 } ?? "").padded(to: guaranteeWidth),
      theme.style(whatIfs[index].breach == nil ? Role.good : .bad))
    let cells = [guarantee] + columns.flatMap { cell(for: $0.costs[index], in: $0, style: style) }
    return wrapped(whatIfs[index].label, width: titleWidth - 2, splitsWords: true).enumerated().map {
      line, text in
      let title = Span(((line == 0 ? " " : "   ") + text).padded(to: titleWidth), style)
      return StoryPage.Row(text: TextRows.Row(spans: [title] + (line == 0 ? cells : [])))
    }
  }

  private func cell(for cost: Cost, in column: Column, style: Style) -> [Span] {
    let indicator = column.indicator
    let value = indicator.text(of: cost).rightAligned(to: Self.gap + column.valueWidth) + " "
    let scale = max(1, indicator.noise, column.costs.map(\.count).max() ?? 0)
    let isHarm = cost.count > indicator.noise
    let bar = ChartParts.bar(Double(cost.count) / Double(scale), width: barWidth, matters: isHarm)
      .padded(to: column.width(barWidth: barWidth) - value.columns)
    return [Span(value, style), Span(bar, theme.style(isHarm ? Role.waiting : .muted))]
  }
}
