import Engine
import Figures

/// Works out where an operation ended, if its client got no answer.
///
/// Only the request itself and its replies can be the ending. Whether any other loss mattered, only a rerun
/// could tell, so a `blockage` is told as a fact about the node that had the request.
struct EndingSearch {
  typealias Hop = RequestPath.Hop

  let client: NodeID
  let hops: [Hop]
  /// The records during which the client was waiting.
  let wait: ClosedRange<Int>
  let faults: FaultHistory

  var attempts: [RequestPath.Ending] { (1...attemptCount).map(ending(ofAttempt:)) }

  private var attemptCount: Int {
    hops.compactMap { if case .attempt(let number) = $0.role { number } else { nil } }.max() ?? 1
  }

  private func ending(ofAttempt number: Int) -> RequestPath.Ending {
    for hop in hops where isReceivedInTime(hop) {
      // It told the client to try again, or to go elsewhere.
      if case .reply(let answer, number) = hop.role { return .answered(answer) }
    }
    for hop in hops where wait.contains(hop.transit.sendIndex) {
      if case .reply(let answer, number) = hop.role { return .replyMissed(answer, hop) }
    }
    let handovers = latestHandovers(ofAttempt: number)
    let arrivals = handovers.filter(isReceivedInTime).map { ($0.transit.name.to, $0.transit.endIndex) }
    if !arrivals.isEmpty { return ending(after: arrivals) }
    if let pending = handovers.last(where: { !$0.isLost }) { return .held(pending) }
    if let lost = handovers.last { return .lost(lost) }
    // It was issued directly at a node, or its client was frozen before it could send it.
    return ending(after: [(client, wait.lowerBound)])
  }

  /// A reply that would have ended the wait, preferably one that was sent in time, and then one that arrived.
  var missedReply: RequestPath.Ending? {
    let lastAttempt = attemptCount
    let arrivedSends = Set(hops.filter(isReceivedInTime).map(\.transit.sendIndex))
    let missed = hops.compactMap { hop -> (answer: RequestPath.Answer, hop: Hop)? in
      guard case .reply(let answer, let attempt) = hop.role, !arrivedSends.contains(hop.transit.sendIndex)
      else { return nil }
      // A refusal speaks for only its own attempt.
      return answer.status != .refused || attempt == lastAttempt ? (answer, hop) : nil
    }
    let timely = missed.filter { wait.contains($0.hop.transit.sendIndex) }
    let candidates = timely.isEmpty ? missed : timely
    let reply = candidates.first { !$0.hop.isLost } ?? candidates.first
    return reply.map { .replyMissed($0.answer, $0.hop) }
  }

  /// Returns the messages that were stopped where the work on the request got to, with one for each link.
  ///
  /// Those are the ones from the node that had it, or else the ones to that node. Failing that, the work went
  /// further, and they're from the last node to send one.
  func blockage(at holder: NodeID) -> [Hop] {
    let stopped = stoppedLinks
    let outgoing = stopped.filter { $0.transit.name.from == holder }
    if !outgoing.isEmpty { return outgoing }
    let incoming = stopped.filter { $0.transit.name.to == holder }
    if !incoming.isEmpty { return incoming }
    let lastAttempt = hops.first { $0.role == .attempt(attemptCount) }?.transit.sendIndex ?? 0
    let recent = stopped.filter { $0.transit.sendIndex > lastAttempt }
    let sender = recent.max { $0.transit.sendIndex < $1.transit.sendIndex }?.transit.name.from
    return recent.filter { $0.transit.name.from == sender }
  }

  /// For each link on which the request's work was stopped and never got through again, the last message.
  private var stoppedLinks: [Hop] {
    var stopped: [Hop] = []
    for hop in hops where hop.role == .other && wait.contains(hop.transit.sendIndex) {
      let isStopped = hop.isLost || hop.fate.move != nil && !isReceivedInTime(hop)
      guard isStopped || isReceivedInTime(hop) else { continue }
      let name = hop.transit.name
      stopped.removeAll { $0.transit.name.from == name.from && $0.transit.name.to == name.to }
      if isStopped { stopped.append(hop) }
    }
    return stopped
  }

  private func isReceivedInTime(_ hop: Hop) -> Bool {
    hop.transit.outcome == .received && wait.contains(hop.transit.endIndex)
  }

  /// The messages that last passed an attempt on: one, or else a broadcast or a message's duplicates.
  private func latestHandovers(ofAttempt number: Int) -> [Hop] {
    let roles: [Hop.Role] = [.attempt(number), .forward(attempt: number)]
    let handovers = hops.filter { roles.contains($0.role) && $0.transit.sendIndex <= wait.upperBound }
    guard let last = handovers.last?.transit else { return [] }
    return handovers.filter { $0.transit.name.from == last.name.from && $0.transit.start == last.start }
  }

  private func ending(after arrivals: [(node: NodeID, record: Int)]) -> RequestPath.Ending {
    let outages = arrivals.map { faults.outage(of: $0.node, during: $0.record...wait.upperBound) }
    let running = zip(arrivals, outages).filter { $1 == nil }.map(\.0.node)
    guard running.isEmpty, let outage = outages[0] else { return .unanswered(running.uniqued()) }
    return .stopped(outage)
  }
}
