/// How much better one outcome is than another, leaving out differences that chance could explain.
package struct Improvement: Equatable, Sendable {
  package enum Verdict: Equatable, Sendable {
    /// Service was restored, and otherwise wouldn't have been.
    case needed
    /// Service wasn't restored, and otherwise would have been.
    case preventedRecovery
    case helped, hurt
    /// Better by one measure, and worse by another.
    case mixed
    case noDifference
  }

  package let verdict: Verdict
  /// Each saving is negative if it's a cost, and 0 if it's too small to tell from noise.
  package let savedRequests: Int
  package let savedRecords: Int
  package let savedSeconds: Int

  /// Any change reorders the events that follow it, so a difference has to exceed both a fixed amount and a
  /// share of the total before it counts.
  private static let noise = (requests: 20, records: 0, seconds: 3, percent: 5)

  init(of outcome: Outcome, comparedWith other: Outcome) {
    func saving(_ value: Int?, _ otherValue: Int?, noise: Int) -> Int {
      guard let value, let otherValue else { return 0 }
      let threshold = max(noise, max(value, otherValue) * Self.noise.percent / 100)
      return abs(otherValue - value) > threshold ? otherValue - value : 0
    }
    savedRequests = saving(outcome.failedRequests, other.failedRequests, noise: Self.noise.requests)
    savedRecords = saving(outcome.damagedRecords, other.damagedRecords, noise: Self.noise.records)
    savedSeconds = saving(outcome.restoredSecond, other.restoredSecond, noise: Self.noise.seconds)
    let savings = [savedRequests, savedRecords, savedSeconds]
    if (outcome.restoredSecond == nil) != (other.restoredSecond == nil) {
      verdict = other.restoredSecond == nil ? .needed : .preventedRecovery
    } else if savings.contains(where: { $0 > 0 }) {
      verdict = savings.contains { $0 < 0 } ? .mixed : .helped
    } else {
      verdict = savings.contains { $0 < 0 } ? .hurt : .noDifference
    }
  }
}
