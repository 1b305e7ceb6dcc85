import Engine

@testable import Systems

extension MutualExclusion: Audited {
  static var facts: [Fact] { headlineFacts + cardFacts }

  private static var headlineFacts: [Fact] {
    [
      Fact("{n} entry|entries", .total, equals: { $0.entrances.count }),
      Fact("order {node} {node}") { $1.entrances.compactMap(\.node).starts(with: $0.nodes) },
      Fact("latest {node} {node} {node} {node} {node} {node} {node}") { said, evidence in
        evidence.entrances.suffix(7).map(\.node) == said.nodes
      },
      Fact("{n} message|messages for the last entry", .lasting) { said, evidence in
        guard let entry = evidence.entrances.last, let node = entry.node,
          let request = evidence.lastRequest(of: node, before: entry.index)
        else { return false }
        let replies = evidence.replies(.send, to: request).filter { $0.index < entry.index }
        return said.counts[0] == evidence.nodes.count - 1 + Set(replies.map(\.message?.from)).count
      },
      Fact("{n} in all") { said, evidence in
        let requestCount = evidence.records(.send, of: "request").count
        let replies = evidence.records(.send, of: "ok")
        let distinctCount = Set(replies.map { [$0.node?.index, $0.peer?.index, $0.stamp] }).count
        // After a wipe, two requests can have the same timestamp.
        let limit = evidence.wipedNodes.isEmpty ? distinctCount : replies.count
        return (distinctCount...limit).contains(said.counts[0] - requestCount)
      },
    ]
  }

  private static var cardFacts: [Fact] {
    [
      Fact("{node} in critical section") { $1.isInside($0.nodes[0]) },
      Fact("{n} inside at once", equals: { $0.nodes.count(where: $0.isInside) }),
      Fact("{node} waiting for {node}") { $1.lacksOK($0.nodes[0], from: $0.nodes[1]) },
      Fact("{node} gave up on {node}") { said, evidence in
        evidence.records(.send, of: "probe").contains { [$0.node, $0.peer] == said.nodes }
          && evidence.global("silence") == .text("consent")
      },
      Fact("{node} in|waiting {...} defers OK to {node}") {
        $1.peersOwedOK(by: $0.nodes[0]).contains($0.nodes[1])
      },
      Fact("{node} in|waiting {...} defers {n} OKs to {node} {node} {node}") { said, evidence in
        let peers = evidence.peersOwedOK(by: said.nodes[0])
        return peers.count == said.counts[0] && peers.isSuperset(of: said.nodes.dropFirst())
      },
      Fact("{node} in|waiting {...} timestamp {n}") {
        $1.lastRequest(of: $0.nodes[0])?.stamp == $0.counts[0]
      },
      Fact("{node} idle clock {n}") { said, evidence in
        !evidence.isInside(said.nodes[0])
          && evidence.diskField("clock", of: said.nodes[0])?.int == said.counts[0]
      },
      Fact("{node} {n} raised to {n}") { said, evidence in
        evidence.world.history.contains {
          $0.node == said.nodes[0] && $0.words.last?.text == "\(said.counts[0])"
        }
          && evidence.lastRequest(of: said.nodes[0])?.stamp == said.counts[1]
      },
    ]
  }

  static var scripts: [[String]] {
    [
      ["set processes 5", "experiment 3", "wait 150ms", "wait 300ms"],
      ["set workload off", "op p1 enter 9", "wait 2s", "op p3 enter 1", "wait 300ms"],
      ["set silence consent", "isolate p1", "op p1 enter", "op p2 enter", "wait 2100ms"],
      ["set silence consent", "crash p3", "op p1 enter", "wait 2100ms"],
    ]
  }
}

extension TraceEntry {
  fileprivate var stamp: Int? { payload?.parts.first?.value.int }
}

extension Evidence {
  fileprivate var entrances: [TraceEntry] { trace(.note).filter { $0.noteWords.first == "enters" } }

  fileprivate func records(_ event: TraceEntry.Kind, of kind: String) -> [TraceEntry] {
    messages(event, kind, inLast: now - .zero).map { world.traceView($0.index) }
  }

  fileprivate func lastRequest(of node: NodeID, before index: Int = .max) -> TraceEntry? {
    records(.send, of: "request").last { $0.node == node && $0.index < index }
  }

  fileprivate func replies(_ event: TraceEntry.Kind, to request: TraceEntry) -> [TraceEntry] {
    records(event, of: "ok").filter {
      $0.index > request.index && $0.message?.to == request.message?.from && $0.stamp == request.stamp
    }
  }

  fileprivate func lacksOK(_ node: NodeID, from peer: NodeID) -> Bool {
    guard let request = lastRequest(of: node), !isInside(node) else { return false }
    return !replies(.receive, to: request).contains { $0.message?.from == peer }
  }

  /// Returns the peers with a request that a node has received since it last started, and hasn't approved.
  fileprivate func peersOwedOK(by node: NodeID) -> Set<NodeID> {
    let bootIndex = trace(.boot).last { $0.node == node }?.index ?? 0
    let asks = records(.receive, of: "request") + records(.receive, of: "probe")
    let unanswered = asks.filter { ask in
      ask.message?.to == node && ask.index > bootIndex
        && !replies(.send, to: ask).contains { $0.node == node }
    }
    return Set(unanswered.compactMap(\.message?.from))
  }

  /// Returns whether a node has entered, and has neither left nor crashed since.
  fileprivate func isInside(_ node: NodeID) -> Bool {
    guard condition(of: node) != .down, let entry = entrances.last(where: { $0.node == node }) else {
      return false
    }
    let exits = trace(.boot) + trace(.note).filter { $0.noteWords.first == "leaves" }
    return !exits.contains { $0.node == node && $0.index > entry.index }
  }
}
