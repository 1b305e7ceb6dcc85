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

  /// The records of the faults in force while any of the requests was open, until reruns have weighed them.
  private var unweighedFaults: Set<Int>

  init(
    _ request: Operation, _ failure: RequestFailure, cause: TimeoutCause?, under faults: Set<Int>,
    in roster: Roster
  ) {
    self.roster = roster
    unweighedFaults = faults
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
    unweighedFaults.formUnion(other.unweighedFaults)
    for share in other.causes.shares { causes.add(share) }
  }

  /// Stops blaming some moves, given the indices of their trace records.
  mutating func spare(_ moves: Set<Int>) {
    causes.spare(moves)
    unweighedFaults = []
  }

  /// What most of them have in common, if anything.
  var mainCause: CauseTally.Share? { causes.majority(of: count) }

  /// The `mainCause`, unless it takes a rerun to rule out another fault. A request can run into one fault,
  /// and yet have been doomed by the other.
  var certainCause: CauseTally.Share? {
    guard let share = mainCause, unweighedFaults.count > 1 else { return mainCause }
    return share.cause.kinds.count == 1 && share.cause.moves.isSuperset(of: unweighedFaults) ? share : nil
  }

  var text: String {
    let times = [sent.lowerBound, sent.upperBound].map(storyTimeText).uniqued()
    let period = times.count == 1 ? "at \(times[0])" : "between \(listed(times))"
    let predicate = failures.count == 1 ? failures.first?.predicate(for: count) : nil
    let cause = certainCause.map { share in
      let isWhole: Bool = share.count >= count && !share.cause.isPartial
      return ", \(isWhole ? "" : "mostly ")because \(share.cause.clause(in: roster))"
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

  /// Stops blaming some moves. Causes that differed only in those now count as one.
  mutating func spare(_ moves: Set<Int>) {
    let earlier = shares
    shares = []
    for share in earlier {
      if let cause = share.cause.sparing(moves) { add(Share(cause: cause, count: share.count)) }
    }
  }

  /// Returns the cause of more than half of some number of requests, if there is one.
  func majority(of total: Int) -> Share? { shares.first { $0.count * 2 > total } }
}
