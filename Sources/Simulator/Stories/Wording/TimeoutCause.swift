import Engine
import Figures

/// Why a request timed out, or was held up, going by the fates of its own messages.
struct TimeoutCause: Equatable, Sendable {
  enum Kind: CaseIterable, Sendable {
    case down, frozen, cutOff, cutLink, lostRequest, lateRequest, lostReply, lateReply, frozenClient
  }

  private struct Part: Hashable, Sendable {
    let kind: Kind
    let node: NodeID
    /// The index of the responsible move's trace record, if that's known.
    var move: Int?
    /// The side of a partition that was cut off.
    var side: [NodeID] = []
  }

  private var parts: Set<Part> = []

  /// What it has in common with a cause that differs only in its nodes.
  var kinds: Set<Kind> { Set(parts.map(\.kind)) }

  /// The records of the moves that it blames.
  var moves: Set<Int> { Set(parts.compactMap(\.move)) }

  /// Fails unless that accounts for every attempt. If a server took the request and never answered, only its
  /// system can say why.
  init?(of request: Operation, in world: any World) {
    guard request.status == .timeout else { return nil }
    let attempts = OperationTracer.attempts(of: request, in: world)
    let isolated = attempts.compactMap(\.failedHop).flatMap(\.isolatedSide)
    for attempt in attempts {
      // An answer that didn't end the request only told the client to try again.
      if case .answered = attempt { continue }
      // The server was cut off along with its client, whose other attempts couldn't get past the partition.
      if case .unanswered(let servers) = attempt, (servers + [request.client]).allSatisfy(isolated.contains) {
        continue
      }
      guard let hop = attempt.failedHop else { return nil }
      add(hop, among: attempts, by: request.client)
    }
    if parts.isEmpty { return nil }
  }

  /// Finds what held up a request that did get its answer. Fails if its messages met no obstacle.
  init?(delaying request: Operation, in world: any World) {
    guard let path = RequestPath(.operation(request.number), in: world) else { return nil }
    if !world.clientFreezes(during: request).isEmpty {
      parts = [Part(kind: .frozenClient, node: request.client)]
    }
    for hop in path.attempts.dropLast().compactMap(\.failedHop) {
      add(hop, among: path.attempts, by: path.client)
    }
    for hop in path.hops where hop.fate.kind == .delayed(.frozenReceiver) {
      if case .attempt = hop.role { add(hop, among: path.attempts, by: path.client) }
    }
    if parts.isEmpty { return nil }
  }

  /// Notes what kept a request, or its reply, from arriving in time.
  private mutating func add(_ hop: RequestPath.Hop, among attempts: [RequestPath.Ending], by client: NodeID) {
    let message = hop.transit.name
    let move = hop.fate.move?.index
    guard message.to != client else {
      let isLost = hop.transit.outcome == .lost
      // A partition that stopped a retry as well is one cause, and not two.
      let stoppedRetry = attempts.contains { attempt in
        guard case .lost(let retry) = attempt else { return false }
        return retry.fate.kind == .lost(.partition) && retry.fate == hop.fate
      }
      if !stoppedRetry {
        parts.insert(Part(kind: isLost ? .lostReply : .lateReply, node: message.from, move: move))
      }
      return
    }
    let kind: Kind =
      switch hop.fate.kind {
      case .lost(.receiverDown), .lost(.receiverCrashed): .down
      case .lost(.partition): .cutOff
      case .lost(.cut): .cutLink
      case .lost: .lostRequest
      case .waiting(.frozenReceiver), .delayed(.frozenReceiver): .frozen
      default: .lateRequest
      }
    let node = hop.isolatedSide.contains(message.from) ? message.from : message.to
    parts.insert(Part(kind: kind, node: node, move: move, side: hop.isolatedSide))
  }

  mutating func formUnion(_ other: TimeoutCause) { parts.formUnion(other.parts) }

  private func nodes(thatWere kind: Kind, in roster: Roster) -> [NodeID] {
    let alike: Set<Part> = parts.filter { $0.kind == kind }
    let named = Set(alike.map(\.node))
    // A list of servers reads as complete, and one that it left out may have mattered the most.
    guard named.count > 1, !named.contains(where: roster.isClient) else { return named.sorted() }
    return named.union(alike.flatMap(\.side).filter { !roster.isClient($0) }).sorted()
  }

  /// Returns the words that complete "because".
  func clause(in roster: Roster) -> String {
    let clauses = Kind.allCases.compactMap { kind -> String? in
      let ids: [NodeID] = nodes(thatWere: kind, in: roster)
      guard !ids.isEmpty else { return nil }
      let names = roster.list(ids)
      let verb = inflected("was", plural: "were", for: ids.count)
      let messages = inflected("a message", plural: "messages", for: ids.count)
      let replies = inflected("a reply", plural: "replies", for: ids.count)
      return switch kind {
      case .down: "\(names) \(verb) down"
      case .frozen: "\(names) \(verb) frozen"
      case .frozenClient: "the client was frozen"
      case .cutOff: "\(names) \(verb) cut off"
      case .cutLink: "\(inflected("a link", plural: "links", for: ids.count)) to \(names) \(verb) down"
      case .lostRequest: "\(messages) to \(names) \(verb) lost"
      case .lateRequest: "\(messages) to \(names) didn't arrive in time"
      case .lostReply: "\(replies) from \(names) \(verb) lost"
      case .lateReply: "\(replies) from \(names) didn't arrive in time"
      }
    }
    return listed(clauses)
  }
}

extension RequestPath.Ending {
  /// The request or the reply that didn't arrive in time, if that's how an attempt ended.
  fileprivate var failedHop: RequestPath.Hop? {
    switch self {
    case .lost(let hop), .held(let hop), .replyMissed(_, let hop): hop
    default: nil
    }
  }
}

extension RequestPath.Hop {
  /// If a partition stopped the message, the smaller of its ends' sides, or else the one named first.
  fileprivate var isolatedSide: [NodeID] {
    guard case .partition(let sides)? = fate.move?.fault else { return [] }
    let parted = sides.filter { $0.contains(transit.name.from) || $0.contains(transit.name.to) }
    return parted.min { $0.count < $1.count } ?? []
  }
}
