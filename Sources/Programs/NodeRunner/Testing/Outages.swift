import Engine
import Maelstrom

/// The requests at the end of a history that the nodes have left unanswered, or haven't served.
///
/// The checkers can't object to these, because a node that does nothing is never wrong.
struct Outages {
  /// How many requests of one type a healthy node has to ignore before we believe that it always will.
  private static let maxTimeouts = 3

  private let roster: Roster
  /// For each node and type of request, the timeouts since its last answer. They're ordered by the first.
  private let silences: [[Operation]]
  /// The requests since the last one that any node served.
  private let unserved: [Operation]

  init(in history: [Operation], of workload: Workload, roster: Roster) {
    self.roster = roster
    silences = Dictionary(grouping: history) { "\($0.node.index) \($0.kind)" }.values
      .map { operations in Array(operations.reversed().prefix { $0.status == .timeout }.reversed()) }
      .filter { !$0.isEmpty }.sorted { $0[0].number < $1[0].number }
    unserved = Array(history.reversed().prefix { !workload.wasServed($0) }.reversed())
  }

  /// The nodes that have yet to show that they still work, in order.
  var suspects: [NodeID] {
    guard unserved.isEmpty else { return roster.nodes.indices.map(NodeID.init).filter(isServer) }
    return Set(silences.map { $0[0].node }).sorted()
  }

  private func isServer(_ node: NodeID) -> Bool { !Service.names.contains(roster.name(node)) }

  /// Returns a failure if a node has ignored too many of the requests that were sent from `start` on.
  func silence(since start: Instant) -> TestFailure? {
    let silence = silences.first { $0.count(where: { $0.invoked >= start }) >= Self.maxTimeouts }
    guard let silence, let first = silence.first, let last = silence.last else { return nil }
    return TestFailure(
      .anomaly("stopped-answering"), at: first.invoked,
      "\(roster.name(first.node)) stopped answering \(first.kind) requests for good.\n"
        + "\(first.outcome(in: roster)) The same goes for the next "
        + "\(counted(silence.count - 1, "request")) of that type, up to "
        + "\(preciseText(last.invoked - .zero)). \(Self.recovery)\nLook for a lock that's never "
        + "released, a handler that blocks the thread that reads input, or a wait for a message that was "
        + "lost. A node that can't serve a request should answer with error 11 (temporarily-unavailable).")
  }

  /// Returns a failure if no node has served any of the requests that were sent from `start` on.
  func refusal(since start: Instant) -> TestFailure? {
    guard let first = unserved.first, let last = unserved.last, first.invoked <= start else { return nil }
    return TestFailure(
      .anomaly("stopped-serving"), at: first.invoked,
      "The nodes stopped serving requests for good: none of the last \(unserved.count) succeeded.\n"
        + "\(first.outcome(in: roster))\n\(last.outcome(in: roster))\n\(Self.recovery)\nLook for a lock, "
        + "a flag or a missing leader that nothing ever resets.")
  }

  private static let recovery =
    "By then nothing was wrong with the network or the machines, and there had been "
    + "\(abbreviated(TestPlan.quietPeriod)) to recover."
}
