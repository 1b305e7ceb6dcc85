import Checkers
import Engine

/// Jepsen's `bank` checker, a test for snapshot isolation. Transfers only move money between accounts, so
/// every read of all the accounts must add up to the same total. The transfers themselves aren't checked.
///
/// Source: `jepsen.tests.bank/checker`.
package struct Bank: Sendable {
  /// The default total in Jepsen's bank test.
  package static let defaultTotal = 100

  private let total: Int
  private let accountCount: Int?
  private let allowsNegativeBalances: Bool

  /// Creates a checker that expects the balances to add up to `total`.
  ///
  /// - Parameter accountCount: The number of accounts, numbered from 0. Pass nil to allow any account.
  package init(
    total: Int = defaultTotal, accountCount: Int? = nil, allowsNegativeBalances: Bool = false
  ) {
    self.total = total
    self.accountCount = accountCount
    self.allowsNegativeBalances = allowsNegativeBalances
  }

  /// The ways a read can be invalid, named as in Jepsen. If several apply to a read, only the first is
  /// reported.
  private enum Problem: String, CaseIterable {
    case unexpectedKey = "unexpected-key"
    case nilBalance = "nil-balance"
    case wrongTotal = "wrong-total"
    case negativeValue = "negative-value"
  }

  private struct Balance {
    let account: Value
    let amount: Int?
  }

  /// Checks every successful read. The report has one finding per kind of problem, listing all the affected
  /// reads. The verdict is `unknown` if no read succeeded.
  ///
  /// - Throws: `ModelError` if an operation is neither `transfer` nor `read`, or a read doesn't return
  ///   balances.
  package func check(_ history: History) throws(ModelError) -> Report {
    var readCount = 0
    var badReads: [(call: Int, problem: Problem, detail: String)] = []
    for (index, call) in history.calls.enumerated() where call.function != "transfer" {
      guard call.function == "read" else {
        throw .malformed(call, expected: "transfer or read, the operations of bank")
      }
      guard call.outcome == .ok else { continue }
      readCount += 1
      if let (problem, detail) = problem(with: try balances(of: call)) {
        badReads.append((index, problem, detail))
      }
    }
    guard readCount > 0 else { return Report(.unknown, unknownReason: "no read of the accounts succeeded") }
    let findings = Problem.allCases.compactMap { problem -> Finding? in
      let matches = badReads.filter { $0.problem == problem }
      guard let first = matches.first else { return nil }
      return Finding(
        problem.rawValue, key: history.calls[first.call].key, calls: matches.map(\.call),
        "\(history.summary(of: first.call)) \(first.detail) (\(matches.count) of \(readCount) reads)")
    }
    var report = Report(badReads.isEmpty ? .ok : .notOk, findings)
    report.counts = [Report.Count("reads", readCount), Report.Count("errors", badReads.count)]
    return report
  }

  /// Parses a read's result: a map from account to balance or, in older tests, a list of balances.
  private func balances(of read: Call) throws(ModelError) -> [Balance] {
    let formatError = ModelError.malformed(
      read, expected: "read -> {account balance, ...} with integer balances")
    let rows: [[Value]] =
      switch read.output {
      case .none: []
      case .table(let rows): rows
      case .list(let amounts): amounts.enumerated().map { [.int($0), $1] }
      default: throw formatError
      }
    var balances: [Balance] = []
    for row in rows {
      guard row.count == 2 else { throw formatError }
      switch row[1] {
      case .none: balances.append(Balance(account: row[0], amount: nil))
      case .int(let amount): balances.append(Balance(account: row[0], amount: amount))
      default: throw formatError
      }
    }
    return balances
  }

  private func problem(with balances: [Balance]) -> (Problem, detail: String)? {
    if let balance = balances.first(where: { !exists($0.account) }) {
      return (.unexpectedKey, "has account \(balance.account.reportText), which doesn't exist")
    }
    if let balance = balances.first(where: { $0.amount == nil }) {
      return (.nilBalance, "has no balance for account \(balance.account.reportText)")
    }
    let sum = balances.reduce(Int128(0)) { $0 + Int128($1.amount ?? 0) }
    if sum != Int128(total) { return (.wrongTotal, "adds up to \(sum) instead of \(total)") }
    if !allowsNegativeBalances, let balance = balances.first(where: { ($0.amount ?? 0) < 0 }) {
      return (.negativeValue, "has a negative balance in account \(balance.account.reportText)")
    }
    return nil
  }

  private func exists(_ account: Value) -> Bool {
    guard let accountCount else { return true }
    // JSON object keys are always strings, so parse the number from the description.
    guard let number = Int(account.description) else { return false }
    return number >= 0 && number < accountCount
  }
}
