import Engine
import Figures
import ManyRuns

/// The output of `netsplit sweep --json`. What couldn't be measured is left out.
struct SweepJSON: Encodable {
  struct Point: Encodable {
    let value: String
    let median: Double?
    let lowest: Double?
    let highest: Double?
    let runs: [Run]
  }

  struct Run: Encodable {
    let seed: UInt64
    let measures: [String: Double]
    let unfinished: [String]
    let harms: [String]
    let brokenGuarantee: String?
    let gap: String?
  }

  let system: String
  let vary: String
  let measure: String
  let points: [Point]
  let remarks: [String]

  init(_ sweep: Sweep, measure index: Int) {
    system = sweep.original.scenario.system.name
    vary = sweep.variable.name
    measure = sweep.columnName(of: index)
    remarks = sweep.conclusion(on: index) + sweep.remarks(on: index)
    points = sweep.points.enumerated().map { pointIndex, point in
      let spread = sweep.spread(ofPoint: pointIndex, by: index)
      let numbers = [spread?.median, spread?.lowest, spread?.highest].map { reading in
        reading.flatMap { sweep.number(for: $0, of: index) }
      }
      let runs = point.runs.map { run in
        let measures = run.readings.enumerated().compactMap { index, reading in
          sweep.number(for: reading, of: index).map { (sweep.columnName(of: index), $0) }
        }
        return Run(
          seed: run.seed, measures: Dictionary(measures) { first, _ in first },
          unfinished: sweep.unfinishedMeasures(of: run), harms: run.harms.map(\.rawValue),
          brokenGuarantee: run.brokenGuarantee, gap: run.gap)
      }
      return Point(
        value: point.value.description, median: numbers[0], lowest: numbers[1], highest: numbers[2],
        runs: runs)
    }
  }
}
