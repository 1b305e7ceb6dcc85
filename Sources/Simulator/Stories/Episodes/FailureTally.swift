import Engine
import Figures

/// The background requests that failed in one outage, whichever clients sent them.
package struct FailureTally: Equatable, Sendable {
  package private(set) var count = 1

  /// When the first and the last of them were sent.
  package private(set) var sent: ClosedRange<Instant>

  private let roster: Roster
  private var clients: [NodeID]
  private var failures: Set<RequestFailure>
  private var causes = CauseTally()

  /// The records of the faults in force while any of the requests was open.
  private var faults: Set<Int>

  init(
    _ request: Operation, _ failure: RequestFailure, cause: TimeoutCause?, under faults: Set<Int>,
    in roster: Roster
  ) {
    self.roster = roster
    self.faults = faults
    sent = request.invoked...request.invoked
    clients = [request.client]
    failures = [failure]
    if let cause { causes.add(cause) }
  }

  mutating func add(_ other: FailureTally) {
    count += other.count
    sent = min(sent.lowerBound, other.sent.lowerBound)...max(sent.upperBound, other.sent.upperBound)
    clients = (clients + other.clients).uniqued()
    failures.formUnion(other.failures)
    faults.formUnion(other.faults)
    for share in other.causes.shares { causes.add(share) }
  }

  /// The records of the faults that reruns have shown to make no difference.
  var cleared: Set<Int> = []

  /// What most of them have in common, if only one fault can be behind it. A request can run into one of
  /// several, and yet have been doomed by another.
  var mainCause: CauseTally.Share? {
    guard faults.subtracting(cleared).count <= 1, let share = causes.majority(of: count) else { return nil }
    return share.cause.moves.isDisjoint(with: cleared) ? share : nil
  }

  /// Whether it may have a `mainCause`, once some faults are cleared.
  var hasMainCause: Bool { causes.majority(of: count) != nil }

  var text: String {
    let times = [sent.lowerBound, sent.upperBound].map(storyTimeText).uniqued()
    let period = times.count == 1 ? "at \(times[0])" : "between \(listed(times))"
    let predicate = failures.count == 1 ? failures.first?.predicate(for: count) : nil
    let cause = mainCause.map {
      ", \($0.count < count ? "mostly " : "")because \($0.cause.clause(in: roster))"
    }
    return "\(counted(count, "request")) that \(roster.list(clients)) sent \(period) "
      + "\(predicate ?? "failed")\(cause ?? "")."
  }
}

/// Counts requests by their causes. Causes that differ only in their nodes count as one.
struct CauseTally: Equatable, Sendable {
  struct Share: Equatable, Sendable {
    var cause: TimeoutCause
    var count = 1
  }

  private(set) var shares: [Share] = []

  mutating func add(_ cause: TimeoutCause) { add(Share(cause: cause)) }

  mutating func add(_ share: Share) {
    guard let index = shares.firstIndex(where: { $0.cause.kinds == share.cause.kinds }) else {
      return shares.append(share)
    }
    shares[index].cause.formUnion(share.cause)
    shares[index].count += share.count
  }

  /// Returns the cause of more than half of some number of requests, if there is one.
  func majority(of total: Int) -> Share? { shares.first { $0.count * 2 > total } }
}
