import Lessons
import Panels

/// Every kind of drill that the program has.
package struct DrillCatalog: DrillJudge {
  let series: [any DrillSeries]

  package init(_ series: [any DrillSeries] = []) { self.series = series }

  package var ids: [DrillID] {
    series.flatMap { series in series.subjects.map { DrillID(series.kind, $0.id) } }
  }

  /// Returns what's wrong with the files of one kind of drill, or of every kind.
  package func problems(of kind: DrillRecord.Kind? = nil) -> [String] {
    series.filter { kind == nil || $0.kind == kind }.flatMap(\.problems)
  }

  package func result(of record: DrillRecord) throws -> DrillResult? { try caughtUp(with: record).result }

  /// Returns the drill at the end of a record, which can take seconds.
  package func caughtUp(with record: DrillRecord) throws(DrillError) -> any Drill {
    var drill = try series(of: record.kind).resume(record)
    while drill.hasPendingWork { drill.doPendingWork() }
    return drill
  }

  func series(of kind: DrillRecord.Kind) throws(DrillError) -> any DrillSeries {
    guard let match = series.first(where: { $0.kind == kind }) else {
      throw DrillError("\(kind.rawValue) isn't available")
    }
    return match
  }
}

extension DrillRecord {
  /// The command that starts the same drill from its beginning.
  package var command: String { "netsplit \(DrillID(of: self)) --seed \(seed)" }

  /// A name for its files. It leaves out the name of an author's file, which may give the cause away.
  var fileStem: String { "\(kind.rawValue)-\(Assignment.isValid(name: subject) ? subject : "own")-\(seed)" }
}

extension DrillRecord.Kind {
  /// Returns a seed for a learner who hasn't chosen one. An incident's is short enough to read out to a team.
  package func freshSeed() -> UInt64 { self == .onCall ? .random(in: 1...9_999) : 1 }
}
