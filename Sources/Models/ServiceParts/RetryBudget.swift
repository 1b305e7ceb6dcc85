/// A token bucket that limits retries to a tenth of the requests. Each request earns a tenth of a token, and
/// each retry costs a whole one.
///
/// Source: Beyer et al., "Site Reliability Engineering", chapter 21.
package struct RetryBudget: Sendable {
  package static let empty = RetryBudget(tenths: 0)
  /// The largest balance, which is a reserve for when there are few requests.
  package static let full = RetryBudget(tenths: 100)

  private var tenths: Int

  /// How many retries it can pay for.
  package var tokens: Int { tenths / 10 }

  package mutating func deposit() { tenths = min(tenths + 1, Self.full.tenths) }

  /// Pays for one retry, or returns false if it can't.
  package mutating func withdraw() -> Bool {
    guard tokens > 0 else { return false }
    tenths -= 10
    return true
  }
}
