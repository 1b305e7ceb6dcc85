import Diagrams
import Engine

/// The latest client requests of a run, which is as far back as a diagram looks.
struct RecentRequests {
  /// Oldest first.
  let operations: [Operation]
  let roster: Roster

  private let now: Instant
  private let isComplete: Bool

  static let capacity = 64

  init(_ world: some World) {
    operations = (max(0, world.operationCount - Self.capacity)..<world.operationCount).map(world.operation)
    roster = world.roster
    now = world.now
    isComplete = world.operationCount <= Self.capacity
  }

  var acknowledgedWrites: [Operation] { operations.filter { $0.effect == .write && $0.isAcknowledged } }

  /// Returns a headline that counts some of these requests, and is red unless there are none.
  func headline(counting requests: [Operation], _ singular: String, _ plural: String) -> Headline {
    let values = requests.compactMap { ($0.input ?? $0.output)?.unquotedText }
    let verb = requests.first?.effect == .read && !values.isEmpty ? "returned " : ""
    let detail =
      requests.isEmpty
      ? "" : verb + values.suffix(4).joined(separator: ", ") + (values.count > 4 ? " and more" : "")
    return Headline(
      "\(requests.count)", requests.count == 1 ? singular : plural,
      detail: isComplete ? detail : "in the last \(Self.capacity) requests",
      state: requests.isEmpty ? .normal : .bad)
  }

  func lostWritesHeadline(_ lost: [Operation]) -> Headline {
    headline(counting: lost, "acknowledged write lost", "acknowledged writes lost")
  }

  /// The reads that missed a write which was acknowledged before they began.
  var staleReads: [Operation] {
    let writes = operations.filter { $0.effect == .write }
    return operations.filter { read in
      guard read.effect == .read, read.isAcknowledged else { return false }
      let sameKey = writes.filter { $0.key == read.key && $0.invoked <= read.returned ?? now }
      let completed = sameKey.filter { $0.isAcknowledged && $0.returned ?? now < read.invoked }
      guard let latestStart = completed.map(\.invoked).max() else { return false }
      let sources = sameKey.filter { $0.input == read.output }
      // The value may come from a write that's too old to be among these requests, but overlapped them.
      if sources.isEmpty { return isComplete || completed.count > 1 }
      return sources.allSatisfy { $0.isAcknowledged && $0.returned ?? now < latestStart }
    }
  }

  /// Says who got which value if the latest completed read is among the `stale` ones.
  func latestStaleReadText(among stale: [Operation]) -> String? {
    guard let read = stale.last, read == operations.last(where: { $0.effect == .read && $0.isAcknowledged })
    else { return nil }
    return "\(roster.name(read.client)) read \(read.output?.unquotedText ?? "nothing")"
  }

  /// Returns each client with its latest request and how that turned out.
  ///
  /// - Parameters:
  ///   - stale: The reads to mark as stale.
  ///   - lost: The acknowledged writes to mark as lost.
  func clients(stale: [Operation] = [], lost: [Operation] = []) -> [ReplicaRows.Party] {
    roster.ids.filter(roster.isClient).map { client in
      guard let operation = operations.last(where: { $0.client == client }) else {
        return ReplicaRows.Party(Card(client, [Card.Line("client, idle", or: "idle", state: .muted)]))
      }
      let word = stale.contains(operation) ? "STALE" : lost.contains(operation) ? "LOST" : nil
      return ReplicaRows.Party(
        card(for: operation), target: operation.node, verdict: word.map { Caption($0, state: .bad) })
    }
  }

  private func card(for operation: Operation) -> Card {
    // A context that the client attaches comes after the first three words.
    let words = operation.words.prefix(3).map(\.text)
    let request = words.joined(separator: " ")
    var summary = Caption(
      request, or: words.count > 2 ? "\(words[0]) \(words[2])" : request, operation.kind)
    if operation.effect == .read, operation.isAcknowledged {
      let result = operation.output?.unquotedText ?? "nothing"
      summary = Caption("\(request) → \(result)", or: "read → \(result)", "→ \(result)", operation.kind)
    }
    let tag: Caption =
      switch operation.status {
      // A read that returned may still have returned the wrong thing.
      case .ok: Caption("ok", state: operation.effect == .read ? .muted : .good)
      case .pending: Caption("waiting", state: .waiting)
      case .timeout: Caption("timed out", or: "timeout", state: .bad)
      case .refused, .unknown, .other: Caption(operation.status.text, state: .bad)
      }
    let latency = operation.returned.map { ($0 - operation.invoked).captionText }
    let timing = latency.map { [Card.Line("took \($0)", or: $0, state: .muted)] } ?? []
    return Card(operation.client, tag: tag, [Card.Line(summary)] + timing)
  }
}

extension Value {
  /// The value without quotes or brackets, for a diagram.
  var unquotedText: String {
    switch self {
    case .text(let text): text
    case .none, .list([]): "nothing"
    case .list(let values): values.map(\.unquotedText).joined(separator: ", ")
    default: "\(self)"
    }
  }
}
