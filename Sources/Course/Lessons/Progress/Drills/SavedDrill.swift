/// A drill as it's kept in a file: what the learner did, and how it went.
package struct SavedDrill: Codable, Hashable, Sendable {
  package static let fileExtension = ".drill"

  package let record: DrillRecord
  /// Nil until it's over. It saves lists a replay, and grading ignores it.
  package let result: DrillResult?

  package init(_ record: DrillRecord, result: DrillResult? = nil) {
    self.record = record
    self.result = result
  }

  /// Whether this has the better result or, unless both are finished, is further along.
  func isBetter(than other: SavedDrill) -> Bool {
    guard let result, let rival = other.result else { return isFurtherAlong(than: other) }
    guard result.isPassed == rival.isPassed else { return result.isPassed }
    return rival.score.lexicographicallyPrecedes(result.score)
  }

  /// Whether this is finished and the other isn't, or else has more in its record.
  func isFurtherAlong(than other: SavedDrill) -> Bool {
    (result == nil) == (other.result == nil) ? record.lines.count > other.record.lines.count : result != nil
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
