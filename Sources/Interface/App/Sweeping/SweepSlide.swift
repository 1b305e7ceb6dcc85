import Engine
import Export
import ManyRuns
import Sessions

extension Sweep {
  /// Returns the curve as an image for a slide.
  package func svg(of index: Int, isLight: Bool) -> String {
    let measure: Measure = measures[index]
    let rows: [SweepRow] = rows(for: index)
    let spreads: [Spread?] = points.indices.map { spread(ofPoint: $0, by: index) }
    let amounts: [[Double]] = spreads.map { $0?.runs.compactMap(\.reading.amount) ?? [] }
    let y: AxisUnit = AxisUnit(measure.unit, reaching: amounts.joined().max() ?? 0)
    let xs: [Double?] = points.map { variable == .seed ? nil : $0.value.quantity.map(Double.init) }
    let x: AxisUnit = AxisUnit(points[0].value, reaching: xs.compactMap(\.self).max() ?? 0)
    let marks: [SlideChart.Point] = points.indices.map { point in
      let ends: [Double] = [amounts[point].min(), amounts[point].max()].compactMap { $0.map(y.scaled) }
      let gap: String = points[point].runs.isEmpty ? "not run" : "skipped"
      return SlideChart.Point(
        label: xs[point].map(x.text) ?? rows[point].label, x: xs[point],
        median: rows[point].median?.amount.map(y.scaled), range: ends.isEmpty ? nil : ends[0]...ends[1],
        text: rows[point].median == nil ? gap : rows[point].medianText)
    }
    var chart: SlideChart = SlideChart(
      title: title(for: index), xLabel: variable.label + (variesLoad ? " (requests a second)" : x.suffix),
      yLabel: measure.axisLabel + y.suffix, points: marks)
    chart.conditions = (wasStopped ? [extent] : []) + conditions
    chart.rows = problems(beside: rows)
    chart.reference = measure.isThroughput ? offeredLoad.map { ($0, "Offered load") } : nil
    chart.levels = measure.unit == .flag ? ["no", "yes"] : []
    if seedCount > 1 {
      let range: String? = amounts.contains { $0.min() != $0.max() } ? "Lowest to highest" : nil
      let isWhole: Bool = spreads.allSatisfy { $0?.runs.count ?? seedCount == seedCount }
      chart.legend = (isWhole ? "Median of \(seedCount) seeds" : "Median", range)
    }
    chart.footnote = (legend(for: index) + breaches).joined(separator: " ")
    return chart.svg(isLight: isLight)
  }

  private func problems(beside rows: [SweepRow]) -> [SlideChart.Row] {
    let failures: SlideChart.Row = SlideChart.Row(
      heading: "Failure rate", cells: rows.map(\.failures),
      alarms: rows.indices.filter { rows[$0].hasFailures })
    let troubles: [[SweepTrouble]] = points.map(troubles(at:))
    let others: [SlideChart.Row] = troubles.joined().map(\.heading).uniqued().map { heading in
      let cells: [SweepTrouble?] = troubles.map { $0.first { $0.heading == heading } }
      return SlideChart.Row(
        heading: heading.capitalizedFirst, cells: cells.map { $0?.amount ?? "" },
        alarms: cells.indices.filter { cells[$0]?.isHarm == true })
    }
    return (rows.contains(where: \.hasFailures) ? [failures] : []) + others
  }
}

/// The unit in which an axis gives its numbers.
private struct AxisUnit {
  /// What follows the axis's name, such as ` (ms)`.
  let suffix: String
  private let size: Double

  init(_ unit: Measure.Unit, reaching highest: Double) {
    let times: [(name: String, size: Double)] = [("days", 86_400e6), ("hours", 3_600e6), ("s", 1e6)]
    let time: (name: String, size: Double) = times.first { highest > 2 * $0.size } ?? ("ms", 1e3)
    suffix = unit == .microseconds ? " (\(time.name))" : unit == .fraction ? " (%)" : ""
    size = unit == .microseconds ? time.size : unit == .fraction ? 0.01 : 1
  }

  init(_ value: Value, reaching highest: Double) {
    switch value {
    case .time: self.init(.microseconds, reaching: highest)
    case .percent: self.init(suffix: " (%)", size: 10_000)
    default: self.init(.count, reaching: highest)
    }
  }

  private init(suffix: String, size: Double) {
    self.suffix = suffix
    self.size = size
  }

  func scaled(_ amount: Double) -> Double { amount / size }

  /// A small value needs more digits than a large one, or it would read as zero.
  func text(of amount: Double) -> String {
    let value: Double = scaled(amount)
    let scale: UInt64 = [1_000, 1_000_000].first { abs(value) * Double($0) >= 10 } ?? 1_000_000_000
    return fixedPointText(Int64((value * Double(scale)).rounded()), scale: scale)
  }
}
