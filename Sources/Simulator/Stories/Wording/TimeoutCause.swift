import Engine

/// Why a request timed out, or was held up, going by what became of its own messages.
struct TimeoutCause {
  private enum Obstacle: CaseIterable {
    case down, frozen, outOfReach, lostRequest, lateRequest, lostReply, lateReply, frozenClient
  }

  private var servers: [Obstacle: Set<NodeID>] = [:]

  /// Whether a partition or a cut kept the request from some server.
  private(set) var involvesCut = false

  /// Fails unless that accounts for every attempt. If a server took the request and never answered, only its
  /// system can say why.
  init?(of request: Operation, in world: any World) {
    guard request.status == .timeout, let source = world as? any MessageSource else { return nil }
    for records in source.recordsByAttempt(of: request) {
      let events = records.map(world.traceEvent)
      // The fate of one copy says nothing about the others.
      guard let last = events.last, let message = last.message, events.allSatisfy({ $0.message?.copy == nil })
      else { return nil }
      let isReply = message.to == request.client
      if last.kind == .receive {
        // A reply that didn't end the request only told the client to try again.
        if isReply { continue }
        return nil
      }
      add(last, of: request, in: world)
    }
    if servers.isEmpty { return nil }
  }

  /// Finds what held up a request that did get its answer. Fails if its messages met no obstacle.
  init?(delaying request: Operation, in world: any World) {
    guard let source = world as? any MessageSource else { return nil }
    if !world.clientFreezes(during: request).isEmpty { servers[.frozenClient] = [request.client] }
    for records in source.recordsByAttempt(of: request).dropLast() {
      let events = records.map(world.traceEvent)
      guard let last = events.last, last.kind != .receive, events.allSatisfy({ $0.message?.copy == nil })
      else { continue }
      add(last, of: request, in: world)
    }
    // A frozen server receives what has been waiting for it at the instant that it thaws.
    let lastAttempt = (source.recordsByAttempt(of: request).last ?? []).map(world.traceEvent)
    if let receipt = lastAttempt.first(where: { $0.kind == .receive && $0.node != request.client }) {
      let freeze = world.outages(since: request.invoked).first {
        $0.kind == .frozen && $0.node == receipt.node && $0.end == receipt.time
      }
      if let server = freeze?.node { servers[.frozen, default: []].insert(server) }
    }
    if servers.isEmpty { return nil }
  }

  /// Notes the obstacle that an attempt met, given the last that was seen of it.
  private mutating func add(_ last: TraceEvent, of request: Operation, in world: any World) {
    guard let message = last.message else { return }
    let isReply = message.to == request.client
    func stayedFrozen() -> Bool {
      world.outages(since: request.returned ?? world.now).contains {
        $0.kind == .frozen && $0.node == message.to && $0.start <= last.time
      }
    }
    let reason = world.traceView(last.index).lossReason
    let obstacle: Obstacle =
      switch reason {
      case nil where isReply: .lateReply
      case nil: stayedFrozen() ? .frozen : .lateRequest
      case _ where isReply: .lostReply
      case .receiverDown, .receiverCrashed: .down
      case .partition, .cut: .outOfReach
      case .random, .dropped, .corrupted, .messageKindCut: .lostRequest
      }
    if obstacle == .outOfReach || obstacle == .lostRequest && reason == .messageKindCut { involvesCut = true }
    servers[obstacle, default: []].insert(isReply ? message.from : message.to)
  }

  /// Returns the words that complete "because".
  ///
  /// - Parameter namesServers: If false, the words fit any request that met the same kinds of obstacle.
  func clause(in roster: Roster, namesServers: Bool = true) -> String {
    let clauses = Obstacle.allCases.compactMap { obstacle -> String? in
      guard let ids = servers[obstacle]?.sorted() else { return nil }
      let names = namesServers ? roster.list(ids) : "a server"
      let count = namesServers ? ids.count : 1
      let verb = inflected("was", plural: "were", for: count)
      let messages = inflected("a message", plural: "messages", for: count)
      let replies = inflected("a reply", plural: "replies", for: count)
      return switch obstacle {
      case .down: "\(names) \(verb) down"
      case .frozen: "\(names) \(verb) frozen"
      case .frozenClient: "the client was frozen"
      case .outOfReach: "\(names) \(verb) out of reach"
      case .lostRequest: "\(messages) to \(names) \(verb) lost"
      case .lateRequest: "\(messages) to \(names) \(verb) still waiting to be received"
      case .lostReply: "\(replies) from \(names) \(verb) lost"
      case .lateReply: "\(replies) from \(names) didn't arrive in time"
      }
    }
    return listed(clauses)
  }
}
