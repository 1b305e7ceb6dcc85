import ArgumentParser
import HistoryAnalysis
import Console

/// The options of `history check --model bank`. A history doesn't record how its test was configured.
struct BankOptions: ParsableArguments {
  @Option(help: "For bank: the sum of all balances. Default: \(Bank.defaultTotal).") var total: Int?
  @Option(help: "For bank: how many accounts there are, numbered from 0. Default: any account may appear.")
  var accounts: Int?
  @Flag(help: "For bank: allow balances below zero.") var negativeBalances = false

  /// Whether the user passed none of these options.
  var isEmpty: Bool { total == nil && accounts == nil && !negativeBalances }

  /// Returns a bank checker configured with these options.
  ///
  /// - Throws: A usage error if `--accounts` is less than 1.
  func makeChecker() throws -> Bank {
    if let accounts, accounts < 1 {
      throw ExitStatus.usage.error("--accounts \(accounts): expected 1 or more")
    }
    return Bank(
      total: total ?? Bank.defaultTotal, accountCount: accounts, allowsNegativeBalances: negativeBalances)
  }
}
