import Engine
import Sessions

/// A sweep's runs as plain numbers, for a spreadsheet or a script. Times are in milliseconds, and shares are
/// in percent.
extension Sweep {
  /// Returns a measure's name with its unit, such as `median_latency_ms`.
  package func columnName(of measure: Int) -> String { measures[measure].id + measures[measure].unit.suffix }

  package func number(for reading: Reading, of measure: Int) -> Double? {
    reading.amount.map { ($0 * measures[measure].unit.scale * 1_000).rounded() / 1_000 }
  }

  /// Returns the measures that were still growing when a run ended.
  package func unfinishedMeasures(of run: SweepRun) -> [String] {
    run.readings.indices.filter { run.readings[$0].isOngoing }.map { measures[$0].id }
  }

  /// A row for each run. The columns depend only on the system, so the rows of several sweeps can be joined.
  package var csv: String {
    let unit: Measure.Unit =
      switch points[0].value {
      case .time: .microseconds
      case .percent: .fraction
      default: .count
      }
    let heading =
      [variable.name + unit.suffix] + (variable == .seed ? [] : ["seed"])
      + measures.indices.map(columnName) + ["unfinished", "broken_guarantee", "gap"]
    let rows = points.flatMap { point in
      let value = point.value.quantity.map {
        fixedPointText($0, scale: unit == .count ? 1 : unit == .fraction ? 10_000 : 1_000)
      }
      return point.runs.map { run in
        [value ?? CSV.cell(point.value.description)] + (variable == .seed ? [] : [String(run.seed)])
          + cells(of: run)
      }
    }
    return CSV.text(of: [heading.map(CSV.cell)] + rows)
  }

  private func cells(of run: SweepRun) -> [String] {
    let numbers = measures.indices.map { index in
      let number = run.gap == nil ? number(for: run.readings[index], of: index) : nil
      return number.map { fixedPointText(Int(($0 * 1_000).rounded()), scale: 1_000) } ?? ""
    }
    let words = [
      unfinishedMeasures(of: run).joined(separator: " "), run.brokenGuarantee ?? "", run.gap ?? "",
    ]
    return numbers + words.map(CSV.cell)
  }
}

extension Measure.Unit {
  fileprivate var suffix: String { self == .microseconds ? "_ms" : self == .fraction ? "_percent" : "" }
  fileprivate var scale: Double { self == .microseconds ? 0.001 : self == .fraction ? 100 : 1 }
}
