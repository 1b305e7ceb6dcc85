import Checkers
import Engine

/// Jepsen's `bank` checker: transfers only move money, so every read of all accounts must show the same
/// total. It tests snapshot isolation, and doesn't look at the transfers themselves.
///
/// Source: `jepsen.tests.bank/checker`.
package struct Bank: Sendable {
  /// The total in Jepsen's bank test unless the test changes it.
  package static let defaultTotal = 100

  private let total: Int
  private let accounts: Int?
  private let allowsNegativeBalances: Bool

  /// - Parameter accounts: the number of accounts, which are numbered from 0; nil allows any account.
  package init(total: Int = defaultTotal, accounts: Int? = nil, allowsNegativeBalances: Bool = false) {
    self.total = total
    self.accounts = accounts
    self.allowsNegativeBalances = allowsNegativeBalances
  }

  /// The ways in which a read can be wrong, by Jepsen's names. A read counts for the first that applies.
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

  /// Checks every successful read. The report has one finding for each kind of problem, with all reads that
  /// have it. The verdict is `unknown` if no read succeeded.
  ///
  /// - Throws: `ModelError` for an operation other than `transfer` and `read`, or a read without balances.
  package func check(_ history: History) throws(ModelError) -> Report {
    var reads = 0
    var wrong: [(call: Int, problem: Problem, detail: String)] = []
    for (index, call) in history.calls.enumerated() where call.function != "transfer" {
      guard call.function == "read" else {
        throw .malformed(call, expected: "transfer or read, the operations of bank")
      }
      guard call.outcome == .ok else { continue }
      reads += 1
      if let (problem, detail) = problem(with: try balances(of: call)) {
        wrong.append((index, problem, detail))
      }
    }
    guard reads > 0 else { return Report(.unknown, obstacle: "no read of the accounts succeeded") }
    let findings = Problem.allCases.compactMap { problem -> Finding? in
      let cases = wrong.filter { $0.problem == problem }
      guard let first = cases.first else { return nil }
      return Finding(
        problem.rawValue, key: history.calls[first.call].key, calls: cases.map(\.call),
        "\(history.words(of: first.call)) \(first.detail) (\(cases.count) of \(reads) reads)")
    }
    var report = Report(wrong.isEmpty ? .ok : .notOk, findings)
    report.counts = [Report.Count("reads", reads), Report.Count("errors", wrong.count)]
    return report
  }

  /// Parses a map from accounts to balances, or a list of balances as older tests have it.
  private func balances(of read: Call) throws(ModelError) -> [Balance] {
    let malformed = ModelError.malformed(
      read, expected: "read -> {account balance, ...} with integer balances")
    let rows: [[Value]] =
      switch read.output {
      case .none: []
      case .table(let rows): rows
      case .list(let amounts): amounts.enumerated().map { [.int($0), $1] }
      default: throw malformed
      }
    var balances: [Balance] = []
    for row in rows {
      guard row.count == 2 else { throw malformed }
      switch row[1] {
      case .none: balances.append(Balance(account: row[0], amount: nil))
      case .int(let amount): balances.append(Balance(account: row[0], amount: amount))
      default: throw malformed
      }
    }
    return balances
  }

  private func problem(with balances: [Balance]) -> (Problem, detail: String)? {
    if let stranger = balances.first(where: { !exists($0.account) }) {
      return (.unexpectedKey, "has account \(stranger.account.inHistory), which doesn't exist")
    }
    if let blank = balances.first(where: { $0.amount == nil }) {
      return (.nilBalance, "has no balance for account \(blank.account.inHistory)")
    }
    let sum = balances.reduce(Int128(0)) { $0 + Int128($1.amount ?? 0) }
    if sum != Int128(total) { return (.wrongTotal, "adds up to \(sum) instead of \(total)") }
    if !allowsNegativeBalances, let overdrawn = balances.first(where: { $0.amount ?? 0 < 0 }) {
      return (.negativeValue, "has a negative balance in account \(overdrawn.account.inHistory)")
    }
    return nil
  }

  private func exists(_ account: Value) -> Bool {
    guard let accounts else { return true }
    // The keys of a JSON object are texts, even when they are numbers.
    return Int(account.description).map { $0 >= 0 && $0 < accounts } ?? false
  }
}
