import Engine
import Figures

/// The latest client requests of a run, for a diagram's client cards, and the headlines about bad outcomes.
package struct RecentRequests {
  /// Oldest first.
  package let operations: [Operation]
  package let roster: Roster

  /// The stale reads among these requests.
  package let staleReads: [Operation]

  /// Counts the stale reads of the whole run.
  package let staleReadsHeadline: Headline

  package static let capacity = 64

  package init(_ run: Simulation<some System>) {
    let first = max(0, run.operationCount - Self.capacity)
    operations = run.lastOperations(Self.capacity)
    roster = run.roster
    let numbers = run.staleReadNumbers
    let latest = numbers.suffix(Self.capacity).map(run.operation)
    staleReads = latest.filter { $0.number >= first }
    staleReadsHeadline = Headline(
      count: numbers.count, "stale read",
      detail: latest.isEmpty ? "" : "returned " + Self.lastValues(of: latest, \.output),
      state: latest.isEmpty ? .normal : .bad)
  }

  /// Returns a headline that counts `lost`, which should come from `Simulation.lostWrites`.
  package func lostWritesHeadline(_ lost: [Operation]) -> Headline {
    Headline(
      count: lost.count, "acknowledged write", "lost",
      detail: Self.lastValues(of: lost, \.input), state: lost.isEmpty ? .normal : .bad)
  }

  private static func lastValues(of requests: [Operation], _ value: (Operation) -> Value?) -> String {
    let values = requests.suffix(4).map { value($0)?.unquotedText ?? "nothing" }
    return values.joined(separator: ", ") + (requests.count > values.count ? " and more" : "")
  }

  /// How much time a ruler should cover: less if the requests come so fast that their labels would collide.
  package var timeSpan: Duration {
    guard operations.count >= 6, let last = operations.last else { return .seconds(10) }
    return last.invoked - operations[operations.count - 6].invoked <= .seconds(2) ? .seconds(2) : .seconds(10)
  }

  /// The latest completed read, if it was stale.
  package var latestReadIfStale: Operation? {
    let read = operations.last { $0.effect == .read && $0.isAcknowledged }
    return read == staleReads.last ? read : nil
  }

  /// Says who got which value from a read.
  package func outcomeText(of read: Operation) -> String {
    "\(roster.name(read.client)) read \(read.output?.unquotedText ?? "nothing")"
  }

  /// Returns each client with its latest request and how that turned out.
  ///
  /// - Parameters:
  ///   - stale: The reads to mark as stale.
  ///   - lost: The acknowledged writes to mark as lost.
  ///   - chips: The chips to draw the values as, if any.
  ///   - isOmitted: Whether to show a request's client as idle instead.
  package func clients(
    stale: [Operation] = [], lost: [Operation] = [], chips: WriteChips? = nil,
    omitting isOmitted: (Operation) -> Bool = { _ in false }
  ) -> [ReplicaRows.Party] {
    roster.ids.filter(roster.isClient).map { client in
      guard let operation = operations.last(where: { $0.client == client }), !isOmitted(operation) else {
        return ReplicaRows.Party(Card(client, [Card.Line("client, idle", or: "idle", state: .muted)]))
      }
      let isLost = lost.contains { $0.number == operation.number }
      let word: String? = if stale.contains(operation) { "STALE" } else if isLost { "LOST" } else { nil }
      return ReplicaRows.Party(
        card(for: operation, chip: chips?.chip(for: operation)), target: operation.node,
        verdict: word.map { Caption($0, state: .bad) })
    }
  }

  private func card(for operation: Operation, chip: Chip?) -> Card {
    // A context that the client attaches comes after the first three words.
    var words = operation.words.prefix(3).map(\.text)
    if let chip, operation.effect == .write { words[words.count - 1] = chip.text }
    let request = words.joined(separator: " ")
    var summary = Caption(
      request, or: words.count > 2 ? "\(words[0]) \(words[2])" : request, operation.kind)
    if let chip, operation.effect == .write {
      summary = Caption(wordings: summary.wordings.dropLast() + [chip.text, operation.kind])
    }
    if operation.effect == .read, operation.isAcknowledged {
      let result = chip?.text ?? operation.output?.unquotedText ?? "nothing"
      // A chip has margins of its own, so it can do without the spaces around the arrow.
      let tight = chip == nil ? "read → \(result)" : "\(request)→\(result)"
      summary = Caption(
        "\(request) → \(result)", or: tight, "read → \(result)", "→ \(result)", operation.kind)
    }
    let tag: Caption =
      switch operation.status {
      // A read that returned may still have returned the wrong thing.
      case .ok: Caption("ok", state: operation.effect == .read ? .muted : .good)
      case .pending: Caption("waiting", state: .waiting)
      case .timeout: Caption("timed out", or: "timeout", state: .bad)
      case .refused, .unknown, .other: Caption(operation.status.text, state: .bad)
      }
    let latency = operation.returned.map { abbreviated($0 - operation.invoked) }
    let timing = latency.map { [Card.Line("took \($0)", or: $0, state: .muted)] } ?? []
    return Card(operation.client, tag: tag, [Card.Line(summary.showing(chip))] + timing)
  }
}

extension Value {
  /// The value without quotes or brackets, for a diagram.
  package var unquotedText: String {
    switch self {
    case .text(let text): text
    case .none, .list([]): "nothing"
    case .list(let values): values.map(\.unquotedText).joined(separator: ", ")
    default: "\(self)"
    }
  }
}
