import Engine
import Figures

/// Where one request went, and how it ended, like a trace in Jaeger with the break marked.
///
/// Everything in it is a fact from the run's trace. An `OperationTracer` finds a client's request, and
/// `SampledCalls` one of those that a system under load sends itself.
package struct RequestPath: Sendable {
  /// One of the request's messages.
  package struct Hop: Sendable {
    package enum Role: Equatable, Sendable {
      /// The client's own message. Attempts are numbered from 1.
      case attempt(Int)
      /// Hands an attempt over to another node.
      case forward(attempt: Int)
      case reply(Answer, attempt: Int)
      /// An answer that the replying node says that it counted toward its quorum.
      case counted
      /// Something that the request set off, or that its reply waited for.
      case other
    }

    package let transit: Transit
    package let fate: MessageFate
    package let role: Role
  }

  /// What a node said to the request.
  package struct Answer: Equatable, Sendable {
    package let node: NodeID
    package let status: Operation.Status
    /// The result or the reason, in quotes.
    let detail: String?
  }

  package enum Ending: Sendable {
    /// The client got an answer, which may be a refusal.
    case answered(Answer)
    /// There was an answer, but it was lost, came too late, or hasn't come yet.
    case replyMissed(Answer, Hop)
    /// The request itself was lost, on its way from the client or from a node that forwarded it.
    case lost(Hop)
    /// The request itself hadn't been received by the time that its client stopped waiting.
    case held(Hop)
    /// The node that had the request crashed, or was frozen, without having answered.
    case stopped(FaultPeriod)
    /// The request got as far as this node, which was running, but no answer was sent.
    case unanswered(NodeID)
  }

  /// How the client's wait ended.
  package struct Finish: Sendable {
    package enum Kind: Sendable { case reply, timeout, crash }

    package let kind: Kind
    package let time: Instant
    package let record: Int
  }

  package let choice: RequestChoice
  package let client: NodeID
  package let start: Instant

  /// In the order in which they were sent.
  package let hops: [Hop]

  /// Nil while the client is still waiting.
  package let finish: Finish?
  package let ending: Ending

  /// How far each attempt had got when the client stopped waiting.
  package let attempts: [Ending]

  /// Whether it's known to have taken effect, although its client wasn't told so.
  package var tookEffectAnyway = false

  /// How many other answers the replying node could have counted. They're not among the `hops`.
  package var unshownAnswerCount = 0

  /// Whether it set off too many messages for them all to be among the `hops`.
  package var isCutShort = false

  /// Whether nothing more can come of it, once its messages have arrived.
  var isSettled = false

  /// For a sample without a reply, the record at which the search for one stopped, if the trace goes on.
  var unread: TraceEvent?

  /// Fails if the request hasn't been sent by the world's present moment.
  package init?(_ choice: RequestChoice, in world: any World) {
    let path: RequestPath?
    switch choice {
    case .operation(let number): path = OperationTracer(number, in: world)?.path
    case .sample(let record): path = SampledCalls.path(ofRequest: record, in: world)
    }
    guard let path else { return nil }
    self = path
  }

  /// - Parameter answer: The answer that ended the client's wait, if one did.
  init(
    _ choice: RequestChoice, from client: NodeID, at start: (time: Instant, record: Int), hops: [Hop],
    finish: Finish?, answer: Answer?, faults: FaultHistory
  ) {
    self.choice = choice
    self.client = client
    self.start = start.time
    self.hops = hops
    self.finish = finish
    let search = EndingSearch(
      client: client, hops: hops, wait: start.record...max(start.record, finish?.record ?? .max - 1),
      faults: faults)
    attempts = (1...search.attemptCount).map(search.ending(ofAttempt:))
    ending = answer.map { .answered($0) } ?? search.missedReply ?? attempts[attempts.count - 1]
  }

  /// Whether the client has stopped waiting, or never will be answered, without having got what it asked for.
  package var hasFailed: Bool {
    switch ending {
    case .answered(let answer): answer.status != .ok
    case .replyMissed(_, let reply): finish != nil || reply.transit.outcome == .lost
    case .lost, .stopped: true
    case .held, .unanswered: finish != nil
    }
  }

  /// The index after the last record that can change the path, or `Int.max` if any later one could.
  package var horizon: Int {
    guard isSettled else { return unread?.index ?? .max }
    let last = hops.map(\.transit.endIndex).reduce(finish?.record ?? 0, max)
    return last == .max ? .max : last + 1
  }

  /// The records of the faults that did something to the request or to one of its messages.
  package var moves: [Int] {
    var moves = hops.compactMap(\.fate.move?.index)
    if case .stopped(let outage) = ending { moves.append(outage.cause.index) }
    if let finish, finish.kind == .crash { moves.append(finish.record) }
    return moves.uniqued().sorted()
  }

  /// Returns the lines of a story that belong with the request: the `moves`, the repairs made while it was
  /// under way, and what the nodes decided as they handled it.
  package func lines(among story: [Story.Line], in world: any World) -> [Story.Line] {
    let moves = moves
    let nodes = Set(hops.flatMap { [$0.transit.name.from, $0.transit.name.to] })
    let deliveries = Set(hops.map(\.transit.endIndex))
    let end = hops.compactMap(\.transit.ending?.time).reduce(finish?.time ?? world.now, max)
    return story.filter { line in
      if line.entry.command != nil, line.records.contains(where: moves.contains) { return true }
      guard (start...end).contains(line.time), line.count == 1 else { return false }
      if line.entry.isRepair || line.kind == .thaw {
        return !moves.isEmpty && line.entry.nodes.allSatisfy(nodes.contains)
      }
      guard line.kind == .turningPoint, !line.entry.isDetail else { return false }
      let handler = (world as? any MessageSource)?.handler(ofRecord: line.entry.record + 1)
      return handler.map(deliveries.contains) == true
    }
  }
}

/// Works out where a request ended, if its client got no answer.
///
/// Only the request itself and its replies can be the ending. Other messages that were lost may or may not
/// have mattered, which only a rerun could tell.
private struct EndingSearch {
  typealias Hop = RequestPath.Hop

  let client: NodeID
  let hops: [Hop]
  /// The records during which the client was waiting.
  let wait: ClosedRange<Int>
  let faults: FaultHistory

  var attemptCount: Int {
    hops.compactMap { if case .attempt(let number) = $0.role { number } else { nil } }.max() ?? 1
  }

  func ending(ofAttempt number: Int) -> RequestPath.Ending {
    for hop in hops where isReceivedInTime(hop) {
      // It told the client to try again, or to go elsewhere.
      if case .reply(let answer, number) = hop.role { return .answered(answer) }
    }
    for hop in hops where wait.contains(hop.transit.sendIndex) {
      if case .reply(let answer, number) = hop.role { return .replyMissed(answer, hop) }
    }
    let handovers = latestHandovers(ofAttempt: number)
    if let arrival = handovers.last(where: isReceivedInTime) {
      return ending(at: arrival.transit.name.to, since: arrival.transit.endIndex)
    }
    if let pending = handovers.last(where: { $0.transit.outcome != .lost }) { return .held(pending) }
    if let lost = handovers.last { return .lost(lost) }
    // It was issued directly at a node, or its client was frozen before it could send it.
    return ending(at: client, since: wait.lowerBound)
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
    let reply = candidates.first { $0.hop.transit.outcome != .lost } ?? candidates.first
    return reply.map { .replyMissed($0.answer, $0.hop) }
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

  private func ending(at node: NodeID, since arrival: Int) -> RequestPath.Ending {
    let outages = faults.outages(of: node, during: arrival...wait.upperBound)
    let crash = outages.first { $0.kind == .down }
    let freeze = outages.last { $0.kind == .frozen && $0.endIndex ?? .max > wait.upperBound }
    return (crash ?? freeze).map { .stopped($0) } ?? .unanswered(node)
  }
}
