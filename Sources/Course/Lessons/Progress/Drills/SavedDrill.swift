/// A drill as it's kept in a file: what the learner did, and how it went.
package struct SavedDrill: Codable, Hashable, Sendable {
  package let record: DrillRecord
  /// Nil until it's over. It saves lists a replay, but never earns points.
  package let result: DrillResult?

  package init(_ record: DrillRecord, result: DrillResult? = nil) {
    self.record = record
    self.result = result
  }

  /// Whether this has the better result or, if neither is finished, takes the other one further.
  package func isBetter(than other: SavedDrill) -> Bool {
    guard let rival = other.result else {
      return result != nil || (self != other && record.continues(other.record))
    }
    guard let result else { return false }
    guard result.isPassed == rival.isPassed else { return result.isPassed }
    return rival.score.lexicographicallyPrecedes(result.score)
  }
}

/// Names an alert or a brief.
package struct DrillID: Hashable, Sendable, CustomStringConvertible {
  package let kind: DrillRecord.Kind
  package let subject: String

  package init(_ kind: DrillRecord.Kind, _ subject: String) {
    self.kind = kind
    self.subject = subject
  }

  package init(of record: DrillRecord) { self.init(record.kind, record.subject) }

  package var description: String { "\(kind.rawValue) \(subject)" }
}

/// What an assignment needs to know about drills.
package protocol DrillJudge: Sendable {
  /// The drills that can be assigned.
  var ids: [DrillID] { get }
  /// Replays a record, and returns its result, or nil if it's unfinished.
  func result(of record: DrillRecord) throws -> DrillResult?
}
