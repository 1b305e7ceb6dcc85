import Engine
import ManyRuns
import Panels
import Stage
import TUI

/// Lays out a sweep with a bar for each point, as the what-ifs have.
/// ```
///  Web servers ── served a second ─────────── range ───────── failure rate ──
///      1     49 ■■■■■■                        47 to 52        84%
///  ►   4    205 ■■■■■■■■■■■■■■■■■■■■■■■■■     198 to 207      32%
/// ```
struct SweepChart {
  private static let gap: Int = 2
  private static let maxLabelWidth: Int = 24
  private static let minBarWidth: Int = 10
  /// Enough for any note but one that quotes a guarantee, or lists several problems.
  private static let minNoteWidth: Int = 17
  /// The margin, with room for the cursor.
  private static let indent: Int = 3

  private let sweep: Sweep
  private let measure: Int
  private let rows: [SweepRow]
  private let width: Int
  private let theme: Theme
  private let labelWidth: Int
  private let valueWidth: Int
  private let barWidth: Int
  /// The columns after the bar that have anything in them.
  private let columns: [(heading: String, cell: KeyPath<SweepRow, String>, width: Int)]

  init(_ sweep: Sweep, measure: Int, width: Int, theme: Theme) {
    let rows = sweep.rows(for: measure)
    let widestLabel = min(Self.maxLabelWidth, rows.map(\.label.columns).max() ?? 0)
    labelWidth = max(widestLabel, sweep.variable.label.columns - 2)
    valueWidth = Self.gap + max(5, rows.map(\.medianText.columns).max() ?? 0)
    // A problem needs the room more than a column of zeros does.
    let showsFailures: Bool =
      rows.contains(where: \.hasFailures) || rows.allSatisfy { $0.median == nil || $0.note.isEmpty }
    let cells: [(String, KeyPath<SweepRow, String>)] =
      [("range", \.range)] + (showsFailures ? [("failure rate", \.failures)] : [])
      + [("problems", \.note)]
    var room: Int = width - (Self.indent + labelWidth + valueWidth + 1 + Self.gap)
    let minBarWidth: Int = max(Self.minBarWidth, room / 4)
    columns = cells.compactMap { heading, cell in
      let widest = rows.filter { $0.median != nil }.map { $0[keyPath: cell].columns }.max() ?? 0
      guard widest > 0 else { return nil }
      let fitting: Int =
        cell == \.note ? min(widest, max(Self.minNoteWidth, room - minBarWidth - Self.gap)) : widest
      let width: Int = max(fitting, heading.columns + 1) + Self.gap
      room -= width
      return (heading, cell, width)
    }
    barWidth = max(4, room)
    self.sweep = sweep
    self.measure = measure
    self.rows = rows
    self.width = width
    self.theme = theme
  }

  var heading: [Span] {
    let barStart = Self.indent + labelWidth + valueWidth + 1
    var labels = [(text: sweep.measures[measure].heading.truncated(to: barWidth), start: barStart)]
    var start = barStart + barWidth + Self.gap
    for column in columns {
      labels.append((column.heading, start))
      start += column.width
    }
    return ChartParts.heading(sweep.variable.label, labels: labels, width: width, theme: theme)
  }

  func line(ofPoint index: Int, isSelected: Bool = false) -> [Span] {
    let row = rows[index]
    let style: Style = isSelected ? Style(attributes: .bold) : .plain
    let muted = theme.style(.muted)
    let start = [
      Span(isSelected ? " ► " : "   ", theme.style(.accent).adding(.bold)),
      Span(row.label.truncated(to: labelWidth).rightAligned(to: labelWidth), style),
    ]
    guard let median = row.median else {
      let text = row.note.isEmpty ? (sweep.isFinished ? "not run" : "…") : row.note
      return start + [Span("  " + text.truncated(to: max(1, width - start.columns - Self.gap)), muted)]
    }
    let scale = rows.compactMap { $0.median?.amount.map(abs) }.max() ?? 0
    let amount = abs(median.amount ?? 0)
    let bar = ChartParts.bar(scale == 0 ? 0 : amount / scale, width: barWidth, matters: amount > 0)
    let cells = columns.map { column in
      let isAlarm = column.cell == \.note && row.isHarmed
      let isFailure = column.cell == \.failures && row.hasFailures
      let style = isAlarm ? theme.style(.bad) : isFailure ? theme.style(.waiting) : muted
      return Span(row[keyPath: column.cell].truncated(to: column.width - 1).padded(to: column.width), style)
    }
    return start + [
      Span(row.medianText.rightAligned(to: valueWidth) + " ", style),
      Span(bar.padded(to: barWidth + Self.gap), theme.style(median.isOngoing ? .waiting : .accent)),
    ] + cells
  }

  var title: [Span] {
    let extent = sweep.isFinished ? sweep.extent : progressBar(sweep.progress, width: 12)
    let room = max(1, width - extent.columns - Self.gap - 1)
    let title = sweep.title(for: measure).truncated(to: room).padded(to: room + Self.gap)
    return [Span(" " + title, Style(attributes: .bold)), Span(extent, theme.style(.muted))]
  }

  /// Wraps some paragraphs to go under the chart. A command stays in one piece, so that it can be copied.
  func lines(of paragraphs: [String], style: Style) -> [[Span]] {
    paragraphs.flatMap { wrapped($0, width: max(1, width - 1), splitsWords: !$0.contains("`")) }.map {
      [Span(" " + $0, style)]
    }
  }

  /// The whole chart with its remarks, for somewhere other than the screen.
  func page(saying instruction: Sweep.Instruction) -> [[Span]] {
    let paragraphs: [String] =
      sweep.gapReasons + sweep.conclusion(on: measure, saying: instruction) + sweep.remarks(on: measure)
    return [title, [], heading] + rows.indices.map { line(ofPoint: $0) } + [[]]
      + lines(of: paragraphs, style: .plain)
  }
}

extension Sweep {
  /// Returns the chart as lines of text.
  package func report(of measure: Int, width: Int, saying instruction: Instruction) -> [String] {
    SweepChart(self, measure: measure, width: width, theme: Theme()).page(saying: instruction).map { spans in
      String(spans.map(\.text).joined().reversed().drop { $0 == " " }.reversed())
    }
  }
}
