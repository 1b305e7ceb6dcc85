import Engine
import Figures

/// The background requests that failed in one outage, whichever clients sent them.
package struct FailureTally: Equatable, Sendable {
  package private(set) var count = 1

  /// When the first and the last of them were sent.
  package private(set) var sent: ClosedRange<Instant>

  private var clients: [String]
  private var failures: Set<RequestFailure>

  /// The distinct clauses that complete "because", in order, with how many requests each is true of.
  private var reasons: [Reason]

  /// How many of the others timed out while a partition was stopping messages from their server.
  private var strandedCount = 0

  private struct Reason: Equatable {
    var clause: String

    /// The clause without the servers' names.
    let generalClause: String
    let involvesCut: Bool
    var count = 1
  }

  init(_ request: Operation, _ failure: RequestFailure, in world: any World) {
    let roster = world.roster
    sent = request.invoked...request.invoked
    clients = [roster.name(request.client)]
    failures = [failure]
    reasons = []
    if let cause = TimeoutCause(of: request, in: world) {
      let general = cause.clause(in: roster, namesServers: false)
      reasons = [
        Reason(clause: cause.clause(in: roster), generalClause: general, involvesCut: cause.involvesCut)
      ]
    } else if Self.wasStranded(request, in: world) {
      strandedCount = 1
    }
  }

  private static func wasStranded(_ request: Operation, in world: any World) -> Bool {
    guard request.status == .timeout, let end = request.endTraceIndex else { return false }
    for index in (0..<end).reversed() {
      let record = world.traceView(index)
      guard record.time >= request.invoked else { break }
      if record.lossReason == .partition, world.traceEvent(index).message?.from == request.node {
        return !wasPassedToDownNode(request, before: end, in: world)
      }
    }
    return false
  }

  /// Returns whether all that the server sent on getting a request was lost because its receiver was down.
  private static func wasPassedToDownNode(_ request: Operation, before end: Int, in world: any World) -> Bool
  {
    guard let receipt = (world as? any MessageSource)?.recordsByAttempt(of: request).last?.last,
      receipt < end,
      world.traceKind(receipt) == .receive
    else { return false }
    let later = receipt + 1..<end
    let sent = later.prefix { [.send, .note].contains(world.traceKind($0)) }
      .compactMap { world.traceEvent($0).message }
    let lost = later.filter {
      world.traceKind($0) == .lost && world.traceView($0).lossReason == .receiverDown
    }
    .compactMap { world.traceEvent($0).message }
    return !sent.isEmpty && sent.allSatisfy(lost.contains)
  }

  mutating func add(_ other: FailureTally) {
    count += other.count
    strandedCount += other.strandedCount
    sent = min(sent.lowerBound, other.sent.lowerBound)...max(sent.upperBound, other.sent.upperBound)
    clients = (clients + other.clients).uniqued()
    failures.formUnion(other.failures)
    for reason in other.reasons {
      if let index = reasons.firstIndex(where: { $0.clause == reason.clause }) {
        reasons[index].count += reason.count
      } else {
        reasons.append(reason)
      }
    }
  }

  /// Whether the trace says why any of them failed.
  var hasReasons: Bool { !reasons.isEmpty }

  /// How many of them the `text` gives a reason for.
  var explainedCount: Int { mainReasons.reduce(0) { $0 + $1.count } }

  /// The two commonest reasons, and a partition or a cut if neither of those mentions one.
  private var mainReasons: [Reason] {
    var groups: [Reason] = []
    // A cause that's spread over many servers would otherwise lose out to a rarer one.
    for reason in reasons {
      if reasons.count > 2, let index = groups.firstIndex(where: { $0.generalClause == reason.generalClause })
      {
        groups[index].clause = reason.generalClause
        groups[index].count += reason.count
      } else {
        groups.append(reason)
      }
    }
    groups.sort { $0.count > $1.count }
    let cut = groups.firstIndex(where: \.involvesCut)
    return groups.indices.filter { $0 < 2 || $0 == cut }.map { groups[$0] }
  }

  var text: String {
    let times = [sent.lowerBound, sent.upperBound].map(storyTimeText).uniqued()
    let period = times.count == 1 ? "at \(times[0])" : "between \(listed(times))"
    let predicate = failures.count == 1 ? failures.first?.predicate(for: count) : nil
    let main = mainReasons
    // The rest may have had the same causes, without the trace showing it.
    let hedge = explainedCount < count ? "at least " : ""
    var shares = main.map { "\($0.count < count ? "\(hedge)\($0.count) of them " : "")because \($0.clause)" }
    if strandedCount > 0, !main.contains(where: \.involvesCut) {
      shares.append("\(strandedCount) of them while a partition was blocking the server's messages")
    }
    if shares.count > 1 { shares.append("and " + shares.removeLast()) }
    // Naming the cause of only a few would suggest that it was behind the rest.
    let isWorthTelling = hasReasons && (explainedCount + strandedCount) * 4 > count
    let cause = isWorthTelling ? ", " + shares.joined(separator: ", ") : ""
    return "\(counted(count, "request")) that \(listedBriefly(clients)) sent \(period) "
      + "\(predicate ?? "failed")\(cause)."
  }
}
