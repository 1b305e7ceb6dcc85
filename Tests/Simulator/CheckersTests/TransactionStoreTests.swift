import Checkers
import Engine
import Sampling
import Testing

/// Expects 60 generated histories to satisfy `level`, and returns the names of the allowed anomalies in them.
private func anomalyNames(
  _ kind: Transactions.Kind, _ isolation: TransactionStore.Isolation, allowedBy level: IsolationLevel
) throws -> Set<String> {
  var names: Set<String> = []
  for seed in 1...UInt64(60) {
    let context: Comment = "TransactionStore.run(.\(kind), .\(isolation), seed: \(seed))"
    let history = TransactionStore.run(kind, isolation, seed: seed)
    let report = try Transactions.check(history, as: kind, isolation: level)
    let violations = report.findings.filter { !$0.isAllowed }.map(\.explanation)
    #expect(report.verdict == .ok, "\(context): \(violations)")
    #expect(report.inconsistencies(in: history) == [], context)
    names.formUnion(report.findings.map(\.name))
  }
  return names
}

@Suite struct TransactionStoreTests {
  @Test(.long, arguments: Transactions.Kind.allCases)
  func `serial execution has no anomalies`(_ kind: Transactions.Kind) throws {
    #expect(try anomalyNames(kind, .strict, allowedBy: .strictSerializable) == [])
  }

  /// Source: Berenson et al., A Critique of ANSI SQL Isolation Levels, SIGMOD 1995, A5B.
  @Test(arguments: Transactions.Kind.allCases)
  func `snapshot isolation exhibits only write skew`(_ kind: Transactions.Kind) throws {
    let names = try anomalyNames(kind, .snapshot, allowedBy: .snapshotIsolation)
    #expect(names.contains("G2-item"))
    #expect(names.isSubset(of: ["G2-item", "G2-item-process", "G2-item-realtime"]), "\(names)")
  }

  @Test(.long, arguments: Transactions.Kind.allCases)
  func `read committed exhibits lost updates but no dirty reads`(_ kind: Transactions.Kind) throws {
    let names = try anomalyNames(kind, .committed, allowedBy: .readCommitted)
    #expect(names.isSuperset(of: ["internal", "lost-update", "G2-item"]), "\(names)")
    #expect(!names.contains { $0.hasPrefix("G0") || $0.hasPrefix("G1") }, "\(names)")
  }

  @Test(.long, arguments: Transactions.Kind.allCases)
  func `read uncommitted exhibits dirty reads but no write cycles`(_ kind: Transactions.Kind) throws {
    let names = try anomalyNames(kind, .uncommitted, allowedBy: .readUncommitted)
    #expect(names.isSuperset(of: ["G1a", "G1b", "G1c"]), "\(names)")
    #expect(!names.contains { $0.hasPrefix("G0") }, "\(names)")
  }
}
