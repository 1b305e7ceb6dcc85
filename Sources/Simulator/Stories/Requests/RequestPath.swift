import Engine
import Figures

/// Where one request went, and how it ended, like a trace in Jaeger with the break marked.
///
/// Everything in it is a fact from the run's trace. An `OperationTracer` finds a client's request, and
/// a `SampleTracer` one of those that a system generates for itself.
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

      /// The attempt that the message gives to its receiver, if it does.
      var handedAttempt: Int? {
        switch self {
        case .attempt(let number), .forward(let number): number
        case .reply, .counted, .other: nil
        }
      }
    }

    package let transit: Transit
    package let fate: MessageFate
    package let role: Role

    /// For a sample, how long its sender had been waiting or working, and for whom if it was waiting.
    package var pause: (length: Duration, awaited: NodeID?)?

    var isLost: Bool { transit.outcome == .lost }

    func wasReceived(by record: Int) -> Bool { transit.outcome == .received && transit.endIndex <= record }
  }

  /// What a node said to the request.
  package struct Answer: Equatable, Sendable {
    package let node: NodeID
    package let status: Operation.Status
    /// The result or the reason, in quotes.
    let detail: String?
  }

  /// The furthest point that a request got to.
  package enum Ending: Sendable {
    /// A node gave an answer that arrived, and that may be a refusal.
    case answered(Answer)
    /// There was an answer, but it was lost, came too late, or hasn't come yet.
    case replyMissed(Answer, Hop)
    /// The request itself was lost, on its way from the client or from a node that forwarded it.
    case lost(Hop)
    /// The request itself hadn't been received by the time that its client stopped waiting.
    case held(Hop)
    /// The node that had the request crashed, or was frozen, without having answered.
    case stopped(FaultPeriod)
    /// The request got as far as these nodes, which were running, but no answer was sent. There's only one,
    /// unless the request was broadcast.
    case unanswered([NodeID])

    var silentNodes: [NodeID] { if case .unanswered(let nodes) = self { nodes } else { [] } }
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

  /// How far each of an operation's attempts had got when the client stopped waiting.
  package var attempts: [Ending] = []

  /// What the system says about the request, if it generated it.
  var sample: SampledRequest?

  /// The messages that a fault stopped, at the furthest point that an operation's work got to.
  var blockage: [Hop] = []

  /// What a node logged as it decided on an answer other than `ok`.
  var loggedReason: (node: NodeID, text: String)?

  /// Whether it's known to have taken effect, although its client wasn't told so.
  package var tookEffectAnyway = false

  /// How many other answers the replying node could have counted. They're not among the `hops`.
  package var unshownAnswerCount = 0

  /// Whether it set off too many messages for them all to be among the `hops`.
  package var isCutShort = false

  /// Whether nothing more can come of it, once its messages have arrived.
  var isSettled = false

  /// Whether the client has stopped waiting, or never will be answered, without having got what it asked for.
  package var hasFailed: Bool {
    if let end = sample?.end { return end.outcome != .served }
    return switch ending {
    case .answered(let answer): answer.status != .ok
    case .replyMissed(_, let reply): finish != nil || reply.transit.outcome == .lost
    case .lost, .stopped: true
    case .held, .unanswered: finish != nil
    }
  }

  /// The node that was last offered the request, if it sent the request back instead of taking it.
  var turnedAwayBy: NodeID? {
    let forwards = hops.filter { $0.role == .forward(attempt: attempts.count) }
    let names = forwards.filter { $0.wasReceived(by: finish?.record ?? .max) }.map(\.transit.name)
    guard let back = names.last, let offer = names.dropLast().last else { return nil }
    return (back.from, back.to) == (offer.to, offer.from) && back.kind != offer.kind ? back.from : nil
  }

  /// The index after the last record that can change the path, or `Int.max` if any later one could.
  package var horizon: Int {
    guard isSettled else { return .max }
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

extension RequestPath {
  /// Fails if the request hasn't been sent by the world's present moment.
  package init?(_ choice: RequestChoice, in world: any World) {
    guard choice.exists(in: world) else { return nil }
    let path: RequestPath?
    switch choice {
    case .operation(let number):
      let sample = SampleTracer(world.operation(number).startTraceIndex + 1, in: world)
      path = sample?.path(choice) ?? OperationTracer(number, in: world)?.path
    case .sample(let record): path = SampleTracer(record, in: world)?.path(choice)
    }
    guard let path else { return nil }
    self = path
  }
}

extension FaultHistory {
  /// Returns the crash that erased what a node was doing during some records, or else the freeze that still
  /// held it at their end.
  func outage(of node: NodeID, during records: ClosedRange<Int>) -> FaultPeriod? {
    let outages = outages(of: node, during: records)
    let freeze = outages.last { $0.kind == .frozen && $0.endIndex ?? .max > records.upperBound }
    return outages.first { $0.kind == .down } ?? freeze
  }

  /// Returns the end of a wait that a client's own crash cut short.
  func crash(of client: NodeID, since record: Int) -> RequestPath.Finish? {
    outages(of: client, during: record...(.max - 1)).first { $0.kind == .down }.map {
      .init(kind: .crash, time: $0.start, record: $0.cause.index)
    }
  }
}
