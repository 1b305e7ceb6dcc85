import Diagrams
import Engine

extension OutcomeCounter {
  /// The share of the recent requests that succeeded, which is 100 before the first one.
  var recentSuccessPercent: Int { recent.isEmpty ? 100 : recent.count { $0 } * 100 / recent.count }

  /// A card's line with a mark for each of the last few requests.
  var recentLine: Card.Line {
    let marks = recent.suffix(12).map { $0 ? Mark(.good) : Mark.failed }
    return Card.Line("", gauge: .marks(marks, text: "\(recentSuccessPercent)% of recent requests succeeded"))
  }

  /// Returns the headline for the recent success rate, such as `65% of requests succeed`.
  func successHeadline(_ label: String, at now: Instant, knownTo node: NodeID) -> Headline {
    Headline(
      "\(recentSuccessPercent)", unit: "%", label,
      detail: failedCount > 0 ? "\(failedCount) failed so far" : "",
      state: recentSuccessPercent < 100 ? .bad : .normal,
      knownTo: node)
  }
}
