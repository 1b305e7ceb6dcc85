import Engine
import Figures

extension OutcomeCounter {
  /// The share of the recent requests that succeeded. It means nothing unless their node is sampling.
  var recentSuccess: Percentage { Percentage(recent.count { $0 }, of: recent.count) }

  /// Returns a card's line with a mark for each of the last few requests.
  func recentLine(isCurrent: Bool) -> Card.Line {
    guard isCurrent else { return Card.Line("no results", or: "", state: .muted) }
    let marks = recent.suffix(10).map { $0 ? Mark(.good) : Mark.failed }
    return Card.Line("", gauge: .marks(marks, text: "\(recentSuccess) of recent requests succeeded"))
  }

  /// Returns the headline for the recent success rate, such as `65% of requests succeed`.
  func successHeadline(_ label: String, knownTo node: NodeID) -> Headline {
    Headline(
      .share(recentSuccess), label, detail: failedCount > 0 ? "\(failedCount) failed so far" : "",
      state: recentSuccess.whole < 100 ? .bad : .normal, knownTo: node)
  }
}
