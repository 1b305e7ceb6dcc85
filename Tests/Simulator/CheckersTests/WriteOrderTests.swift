import Checkers
import Engine
import Testing

/// Histories that have no cycle until someone picks an order for their writes.
@Suite struct WriteOrderTests {
  private static let tornRead = "a: wx1 wy1; b: wx2 wy2; c: rx1 ry2"

  @Test(arguments: [
    (Transactions.Kind.register, tornRead, IsolationLevel.readCommitted, IsolationLevel.consistentView),
    // Two readers disagree about which of two independent writes came first.
    (
      .register, "a: wx1 wy1; b: rx1 wx2; c: wy2 rx1; d: rx2 ry1; e: rx1 ry2 wz1; f: rz1 rx1",
      .consistentView,
      .snapshotIsolation
    ),
    // Write skew would be allowed, but both also append to z, which nobody reads.
    (.listAppend, "a: rx ay1 az1; b: ry ax1 az2", .readCommitted, .snapshotIsolation),
    (.register, "a 1-2: wx1; a 3-4: wx2; a 5-6: rx1", .serializable, .strongSessionSnapshotIsolation),
  ])
  func `a history is ok only if some order explains it`(
    _ kind: Transactions.Kind, _ text: String, allowedBy weak: IsolationLevel,
    forbiddenBy strong: IsolationLevel
  ) throws {
    let timeline = TransactionTimeline(kind, text)
    let definitions = IsolationDefinitions(timeline.history, kind)
    try #require(definitions.satisfies(weak) && !definitions.satisfies(strong))
    #expect(try timeline.check(weak).verdict == .ok)
    #expect(try timeline.check(strong).verdict == .notOk)
  }

  @Test func `the finding has only the transactions that it needs`() throws {
    let timeline = TransactionTimeline(.register, "d: wz1 wx7; e: rz1 rx7; " + Self.tornRead + "; f: rx2 ry2")
    let finding = try #require(try timeline.check(.serializable).findings.first)
    #expect(finding.name == "no-valid-order" && finding.calls == [2, 3, 4])
    #expect(finding.explanation.hasPrefix("T5 read x as 1 (from T3) and y as 2 (from T4). "))
  }

  @Test func `the verdict is unknown if the search runs out of steps`() throws {
    let history = TransactionTimeline(.register, "a: wx1 wy1; b: wx2 wy2; c: rx1 ry1").history
    #expect(try Transactions.check(history, as: .register, within: Bounds(steps: 1)).verdict == .unknown)
    #expect(try Transactions.check(history, as: .register).verdict == .ok)
  }

  @Test func `a read that only an unrecorded transaction could explain is unknown`() throws {
    var history = TransactionTimeline(.register, "a: wx1; b: rx1; c: rx7; d?: wy1").history
    history.calls[3].input = .none
    #expect(try Transactions.check(history, as: .register).verdict == .unknown)
  }

  @Test(
    .long,
    arguments: [
      (TransactionStore.Isolation.strict, IsolationLevel.strictSerializable), (.strict, .serializable),
      (.snapshot, .snapshotIsolation), (.snapshot, .consistentView),
    ])
  func `ten thousand transactions from a correct database are ok`(
    _ isolation: TransactionStore.Isolation, _ level: IsolationLevel
  ) throws {
    let history = TransactionStore.run(
      .register, isolation, seed: 1, transactions: 10_000, keys: 40, clients: 10)
    let report = try Transactions.check(
      history, as: .register, isolation: level, within: Bounds(steps: 20_000_000))
    #expect(report.verdict == .ok)
  }

  /// Without the times, nothing hints at the order, so the search has to take back some of its guesses.
  @Test(arguments: [IsolationLevel.serializable, .snapshotIsolation])
  func `an order is found even if the history is shuffled`(_ level: IsolationLevel) throws {
    var history = TransactionStore.run(.register, .strict, seed: 2, transactions: 150, keys: 6)
    var random = Random(seed: 2, stream: "shuffle")
    history.calls = random.permutation(of: history.calls)
    for index in history.calls.indices {
      history.calls[index].invoked = 0
      history.calls[index].returned = 1
    }
    #expect(try Transactions.check(history, as: .register, isolation: level).verdict == .ok)
  }
}
