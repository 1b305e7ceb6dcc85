import Testing

@testable import Systems

/// A schedule that tries to cause one of the anomalies in Martin Kleppmann's Hermitage test suite.
struct ClassicAnomaly: Sendable, CustomTestStringConvertible {
  let testDescription: String
  /// The weakest of PostgreSQL's levels that prevents it, according to Hermitage's table.
  let preventedFrom: MVCCDatabase.Level
  let schedule: Schedule
  /// Whether a result shows it.
  let occurs: @Sendable (ScheduleResult) -> Bool

  init(
    _ name: String, preventedFrom level: MVCCDatabase.Level, _ steps: [(Int, Query)],
    occurs: @escaping @Sendable (ScheduleResult) -> Bool = { !$0.isSerializable }
  ) {
    testDescription = name
    preventedFrom = level
    schedule = Schedule(steps)
    self.occurs = occurs
  }

  func isAllowed(at level: MVCCDatabase.Level) -> Bool {
    MVCCDatabase.Level.allCases.prefix { $0 != preventedFrom }.contains(level)
  }

  static let all = preventedByReadCommitted + preventedByRepeatableRead + preventedBySerializable

  private static let preventedByReadCommitted = [
    ClassicAnomaly(
      "G0, dirty write", preventedFrom: .readCommitted,
      [
        (0, .set(.id(1), to: 11)), (1, .set(.id(1), to: 12)), (1, .set(.id(2), to: 22)),
        (0, .set(.id(2), to: 21)), (0, .commit), (1, .commit),
      ]),
    ClassicAnomaly(
      "G1a, aborted read", preventedFrom: .readCommitted,
      [(0, .set(.id(1), to: 101)), (1, .select(.all)), (0, .rollback), (1, .select(.all)), (1, .commit)]),
    ClassicAnomaly(
      "G1b, intermediate read", preventedFrom: .readCommitted,
      [
        (0, .set(.id(1), to: 101)), (1, .select(.all)), (0, .set(.id(1), to: 11)), (0, .commit),
        (1, .select(.all)), (1, .commit),
      ], occurs: { $0.values(readBy: 1).contains(101) }),
    ClassicAnomaly(
      "G1c, circular information flow", preventedFrom: .readCommitted,
      [
        (0, .set(.id(1), to: 11)), (1, .set(.id(2), to: 22)), (0, .select(.id(2))), (1, .select(.id(1))),
        (0, .commit), (1, .commit),
      ], occurs: { $0.values(readBy: 0) == [22] && $0.values(readBy: 1) == [11] }),
    ClassicAnomaly(
      "OTV, observed transaction vanishes", preventedFrom: .readCommitted,
      [
        (0, .set(.id(1), to: 11)), (0, .set(.id(2), to: 19)), (1, .set(.id(1), to: 12)), (0, .commit),
        (2, .select(.id(1))), (1, .set(.id(2), to: 18)), (2, .select(.id(2))), (1, .commit),
        (2, .select(.id(2))), (2, .select(.id(1))), (2, .commit),
      ], occurs: { ![[11, 19, 18, 12], [11, 19, 19, 11]].contains($0.values(readBy: 2)) }),
  ]

  private static let preventedByRepeatableRead = [
    ClassicAnomaly(
      "PMP, predicate-many-preceders", preventedFrom: .repeatableRead,
      [
        (0, .select(.value(30))), (1, .insert(3, 30)), (1, .commit), (0, .select(.multiple(of: 3))),
        (0, .commit),
      ]),
    ClassicAnomaly(
      "PMP with a write predicate", preventedFrom: .repeatableRead,
      [
        (0, .add(10, to: .all)), (1, .delete(.value(20))), (0, .commit), (1, .select(.value(20))),
        (1, .commit),
      ]),
    ClassicAnomaly(
      "P4, lost update", preventedFrom: .repeatableRead,
      [
        (0, .select(.id(1))), (1, .select(.id(1))), (0, .set(.id(1), to: 11)), (1, .set(.id(1), to: 11)),
        (0, .commit), (1, .commit),
      ]),
    ClassicAnomaly(
      "G-single, read skew", preventedFrom: .repeatableRead,
      [
        (0, .select(.id(1))), (1, .set(.id(1), to: 12)), (1, .set(.id(2), to: 18)), (1, .commit),
        (0, .select(.id(2))), (0, .commit),
      ]),
    ClassicAnomaly(
      "G-single with predicates", preventedFrom: .repeatableRead,
      [
        (0, .select(.multiple(of: 5))), (1, .set(.value(10), to: 12)), (1, .commit),
        (0, .select(.multiple(of: 3))), (0, .commit),
      ]),
    ClassicAnomaly(
      "G-single with a write predicate", preventedFrom: .repeatableRead,
      [
        (0, .select(.id(1))), (1, .set(.id(1), to: 12)), (1, .set(.id(2), to: 18)), (1, .commit),
        (0, .delete(.value(20))), (0, .commit),
      ]),
  ]

  private static let preventedBySerializable = [
    ClassicAnomaly(
      "G2-item, write skew", preventedFrom: .serializable,
      [
        (0, .select(.all)), (1, .select(.all)), (0, .set(.id(1), to: 11)), (1, .set(.id(2), to: 21)),
        (0, .commit), (1, .commit),
      ]),
    ClassicAnomaly(
      "G2, write skew with phantoms", preventedFrom: .serializable,
      [
        (0, .select(.multiple(of: 3))), (1, .select(.multiple(of: 3))), (0, .insert(3, 30)),
        (1, .insert(4, 42)),
        (0, .commit), (1, .commit),
      ]),
    ClassicAnomaly(
      "G2 with a read-only transaction", preventedFrom: .serializable,
      [
        (0, .select(.all)), (1, .add(5, to: .id(2))), (1, .commit), (2, .select(.all)), (2, .commit),
        (0, .set(.id(1), to: 0)), (0, .commit),
      ]),
  ]
}

extension ScheduleResult {
  fileprivate func values(readBy session: Int) -> [Int] {
    outcomes[session].flatMap { outcome -> [Int] in
      guard case .rows(let rows) = outcome else { return [] }
      return rows.map(\.value)
    }
  }
}
