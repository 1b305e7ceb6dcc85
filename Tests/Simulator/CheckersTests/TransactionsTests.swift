import Checkers
import Engine
import Testing

/// A history that was written to contain a specific anomaly.
struct AnomalyExample: Sendable, CustomTestStringConvertible {
  /// The anomalies that the checker should find, most severe first.
  let names: [String]

  /// The isolation levels that allow all of those anomalies.
  let allowingLevels: [IsolationLevel]

  let kind: Transactions.Kind
  let text: String

  init(_ kind: Transactions.Kind, _ names: [String], _ levels: [IsolationLevel], _ text: String) {
    self.kind = kind
    self.names = names
    self.allowingLevels = levels
    self.text = text
  }

  var testDescription: String { "\(kind.rawValue) \(names): \(text)" }

  private static let upToReadUncommitted: [IsolationLevel] = [.readUncommitted]
  private static let upToReadCommitted = upToReadUncommitted + [.readCommitted]
  private static let upToConsistentView = upToReadCommitted + [.consistentView]

  private static let upToSerializable =
    upToConsistentView + [.repeatableRead, .snapshotIsolation, .serializable]

  private static let strongSnapshots: [IsolationLevel] = [
    .strongSessionSnapshotIsolation, .strongSnapshotIsolation,
  ]

  private static let upToStrongSession =
    upToSerializable + [.strongSessionSerializable, .strongSessionSnapshotIsolation]

  static let lists: [AnomalyExample] = [
    .init(.listAppend, ["garbage-read"], [], "a: ay1; b: ry1; c: rx7"),
    .init(.listAppend, ["duplicate-elements"], [], "a: ax1; b: rx11"),
    .init(.listAppend, ["G0"], [], "a: ax1 ay1; b: ax2 ay2; c: rx12 ry21"),
    .init(.listAppend, ["incompatible-order"], [], "a: ax1; b: ax2; c: rx12; d: rx21"),
    .init(.listAppend, ["dirty-update", "G1a"], upToReadUncommitted, "a!: ax1; b: ax2; c: rx12"),
    .init(.listAppend, ["G1a"], upToReadUncommitted, "a!: ax1; b: rx1; c: ay1; d: ry1"),
    .init(.listAppend, ["G1b", "G-single"], upToReadUncommitted, "a: ax1 ax2; b: rx1"),
    .init(.listAppend, ["future-read"], [], "a: rx1 ax1; c: ay1; d: ry1"),
    .init(.listAppend, ["G1c"], upToReadUncommitted, "a: ax1 ry1; b: ay1 rx1"),
    .init(.listAppend, ["internal"], [], "a: ax1 rx; c: ay1; d: ry1"),
    .init(.listAppend, ["internal"], [], "a: ax1 ax2; b: rx21"),
    .init(.listAppend, ["internal", "G-single"], [], "a: ax1 ax2; b: rx2"),
    .init(.listAppend, ["lost-update", "G-single"], upToReadCommitted, "a: rx ax1; b: rx ax2; c: rx12"),
    .init(.listAppend, ["G-single"], upToReadCommitted, "a: ax1 ay1; b: rx1 ry"),
    .init(.listAppend, ["G-nonadjacent"], upToConsistentView, "a: rx rw1; b: ax1 ay1; c: ry1 rz; d: az1 aw1"),
    .init(
      .listAppend, ["G2-item"], upToConsistentView + [.snapshotIsolation] + strongSnapshots,
      "a: rx ay1; b: ry ax1"),
    .init(.listAppend, ["G0-process"], upToSerializable, "a 1-2: ax1; a 3-4: ax2; c: rx21"),
    .init(.listAppend, ["G1c-process"], upToSerializable, "a 1-2: rx1; a 3-4: ax1"),
    .init(.listAppend, ["G-single-process"], upToSerializable, "a 1-2: ax1; a 3-4: rx"),
    .init(
      .listAppend, ["G-nonadjacent-process"], upToSerializable, "b: rx rw1; a 1-2: ax1; a 3-4: ry; c: ay1 aw1"
    ),
    .init(
      .listAppend, ["G2-item-process"], upToSerializable + strongSnapshots, "a 1-2: ay1; a 3-4: rx; b: ax1 ry"
    ),
    .init(.listAppend, ["G0-realtime"], upToStrongSession, "a 1-2: ax1; b 3-4: ax2; c: rx21"),
    .init(.listAppend, ["G1c-realtime"], upToStrongSession, "a 1-2: rx1; b 3-4: ax1"),
    .init(.listAppend, ["G-single-realtime"], upToStrongSession, "a 1-2: ax1; b 3-4: rx"),
    .init(
      .listAppend, ["G-nonadjacent-realtime"], upToStrongSession,
      "b: rx rw1; a 1-2: ax1; d 3-4: ry; c: ay1 aw1"),
    .init(
      .listAppend, ["G2-item-realtime"], upToStrongSession + strongSnapshots,
      "a 1-2: ay1; d 3-4: rx; b: ax1 ry"),
  ]

  static let registers: [AnomalyExample] = [
    .init(.register, ["garbage-read"], [], "a: wy1; b: ry1; c: rx7"),
    .init(.register, ["dirty-update", "G1a"], upToReadUncommitted, "a!: wx1; b: rx1 wx2; c: rx2"),
    .init(.register, ["G1a"], upToReadUncommitted, "a!: wx1; b: rx1; c: wy1; d: ry1"),
    .init(.register, ["G1b"], upToReadUncommitted, "a: wx1 wx2; b: rx1"),
    .init(.register, ["future-read"], [], "a: rx1 wx1; c: wy1; d: ry1"),
    .init(.register, ["cyclic-versions", "G1c"], [], "a: rx2 wx1; b: rx1 wx2"),
    .init(.register, ["G1c"], upToReadUncommitted, "a: wx1 ry1; b: wy1 rx1"),
    .init(.register, ["G1c", "internal"], upToReadUncommitted, "a: wx1 rx2; b: wx2"),
    .init(.register, ["internal"], upToReadCommitted, "a: wx1; b: wx2; c: rx1 rx2"),
    .init(.register, ["lost-update", "G2-item"], upToReadCommitted, "a: rx- wx1; b: rx- wx2"),
    .init(.register, ["G-single"], upToReadCommitted, "a: wx1 wy1; b: rx1 ry-"),
    .init(.register, ["G-nonadjacent"], upToConsistentView, "a: rx- rw1; b: wx1 wy1; c: ry1 rz-; d: wz1 ww1"),
    .init(
      .register, ["G2-item"], upToConsistentView + [.snapshotIsolation] + strongSnapshots,
      "a: rx- wy1; b: ry- wx1"),
    .init(.register, ["G1c-process"], upToSerializable, "a 1-2: rx1; a 3-4: wx1"),
    .init(.register, ["G-single-process"], upToSerializable, "a 1-2: wx1; a 3-4: rx-"),
    .init(
      .register, ["G-nonadjacent-process"], upToSerializable, "b: rx- rw1; a 1-2: wx1; a 3-4: ry-; c: wy1 ww1"
    ),
    .init(
      .register, ["G2-item-process"], upToSerializable + strongSnapshots, "a 1-2: wy1; a 3-4: rx-; b: wx1 ry-"
    ),
    .init(
      .register, ["G0-realtime", "G-single-realtime"], upToStrongSession,
      "a 1-2: wx1; b 3-4: wx2; c 5-6: rx1"),
    .init(.register, ["G1c-realtime"], upToStrongSession, "a 1-2: rx1; b 3-4: wx1"),
    .init(.register, ["G-single-realtime"], upToStrongSession, "a 1-2: wx1; b 3-4: rx-"),
    .init(
      .register, ["G-nonadjacent-realtime"], upToStrongSession,
      "b: rx- rw1; a 1-2: wx1; d 3-4: ry-; c: wy1 ww1"),
    .init(
      .register, ["G2-item-realtime"], upToStrongSession + strongSnapshots,
      "a 1-2: wy1; d 3-4: rx-; b: wx1 ry-"),
  ]
}

@Suite struct TransactionAnomalyTests {
  @Test(arguments: AnomalyExample.lists + AnomalyExample.registers)
  func `every anomaly is reported, and fails exactly the levels that proscribe it`(_ example: AnomalyExample)
    throws
  {
    let timeline = TransactionTimeline(example.kind, example.text)
    for level in IsolationLevel.allCases {
      let report = try timeline.check(level)
      #expect(report.verdict == (example.allowingLevels.contains(level) ? .ok : .notOk), "\(level)")
      #expect(report.inconsistencies(in: timeline.history) == [])
      let names = report.findings.filter { !$0.isAllowed }.map(\.name)
      // Where dirty reads are allowed, a circle of reads is only wrong if it needs a future read.
      let extra = level == .readUncommitted && names.contains("cyclic-versions") ? ["future-read"] : []
      #expect(Set(report.findings.map(\.name)) == Set(example.names + extra), "\(level)")
    }
    #expect(try timeline.check().findings.map(\.name) == example.names)
  }

  @Test func `every anomaly has an example`() {
    let coveredNames = Set((AnomalyExample.lists + AnomalyExample.registers).flatMap(\.names))
    // `WriteOrderTests` has the last one, which is only looked for at a level that forbids it.
    #expect(coveredNames == Set(Anomaly.allCases.filter { $0 != .noValidOrder }.map(\.rawValue)))
  }

  @Test func `the shorter of two cycles is reported`() throws {
    let report = try TransactionTimeline(
      .listAppend, "a: ax1 rz1; b: ay1 rx1; c: az1 ry1; d: ap1 rq1; e: aq1 rp1"
    ).check()
    let finding = try #require(report.findings.first)
    #expect(finding.name == "G1c" && finding.calls == [3, 4])
  }

  @Test func `a timed-out transaction counts only if its writes were observed`() throws {
    let observedWrite = TransactionTimeline(.listAppend, "a?: ax1 ay1; b: rx1 ry")
    #expect(try observedWrite.check().findings.map(\.name) == ["G-single"])
    let unobservedWrite = TransactionTimeline(.listAppend, "a?: ax1 ay1; b: rx ry; c: az1; d: rz1")
    #expect(try unobservedWrite.check().verdict == .ok)
    // A timed-out transaction may commit arbitrarily late, so it precedes nothing in real time.
    let lateWrite = TransactionTimeline(.listAppend, "a 1?: ax1; b 3-4: rx; c 5-6: rx1")
    #expect(try lateWrite.check().verdict == .ok)
  }

  @Test func `a failed transaction is ignored`() throws {
    let history = TransactionTimeline(.listAppend, "a 1-2: ax1; b 3-4!: ax2; c 5-6: rx1; d 7-8: ax3; e: rx13")
    #expect(try history.check().verdict == .ok)
  }

  @Test func `transactions that don't depend on each other are ok`() throws {
    #expect(try TransactionTimeline(.listAppend, "a: ax1; b: ay1").check().verdict == .ok)
  }

  @Test func `the verdict is unknown if the check times out`() throws {
    let tornRead = TransactionTimeline(.register, "a: wx1 wy1; b: wx2 wy2; c: rx1 ry2")
    let report = try Transactions.check(
      tornRead.history, as: .register, isolation: .serializable, within: Bounds(hasTimedOut: { true }))
    #expect(report.verdict == .unknown)
    #expect(report.unknownReason?.hasSuffix("reached its limit.") == true)
  }
}
