import Engine

@testable import Systems

extension CDN: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} % cache hit ratio") { said, evidence in
        let ratios = evidence.busyEdges.compactMap(evidence.hitPercent)
        return ratios.contains { $0 <= said.counts[0] } && ratios.contains { $0 >= said.counts[0] }
      },
      Fact("at {n} of {n} edges") { $0.counts[0] <= $1.busyEdges.count && $0.counts[1] == $1.edges.count },
      Fact("{n} % cache hits") { said, evidence in
        evidence.busyEdges.contains { evidence.hitPercent(of: $0) == said.counts[0] }
      },
      Fact("{time} wait in the worst city") { said, evidence in
        let waits = evidence.busyEdges.compactMap { evidence.field("wait", of: $0).time }
        return waits.count == evidence.edges.count && said.times[0].isRounded(from: waits.max() ?? .zero)
      },
      Fact("{n} edge|edges without an origin") { said, evidence in
        said.counts[0]
          == evidence.edges.count {
            !evidence.world.canSend("fetch", from: $0, to: NodeID(0), reply: "video")
          }
      },
      Fact("up to {time} for an episode") {
        $0.times[0].isRounded(from: $1.global("worst_wait").time ?? .zero)
      },
      Fact("{time} longest wait for an episode") { said, evidence in
        evidence.edges.allSatisfy(evidence.running.contains)
          && said.times[0].isRounded(from: evidence.global("worst_wait").time ?? .zero)
      },
      Fact("{n} of 20 episodes cached") { said, evidence in
        evidence.edges.contains { evidence.field("episodes", of: $0) == .int(said.counts[0]) }
      },
      Fact("viewers in {node} get nothing") { !$1.running.contains($0.nodes[0]) },
      Fact("viewers in {node} now go to {node}") { said, evidence in
        evidence.running.contains(said.nodes[1]) && evidence.field("cities", of: said.nodes[1]).int ?? 0 > 1
          && evidence.trace(.note).contains { $0.node == said.nodes[1] && $0.noteWords.first == "takes" }
      },
      Fact("{n} fetches s at the origin") { said, evidence in
        let fetches = evidence.traceEvents(inLast: .seconds(1)).count {
          $0.kind == .receive && $0.message?.kind == "fetch"
        }
        return evidence.running.contains(NodeID(0)) && said.counts[0] == fetches
      },
      Fact("viewers in every city get nothing") { !$1.edges.contains(where: $1.running.contains) },
      Fact("with the origin out edges can serve") { $1.running == $1.edges },
      Fact("{node} can't reach the origin") { said, evidence in
        evidence.running.contains(said.nodes[0])
          && !evidence.world.canSend("fetch", from: said.nodes[0], to: NodeID(0))
      },
      Fact("{node} can't hear the origin") { said, evidence in
        evidence.world.canSend("fetch", from: said.nodes[0], to: NodeID(0))
          && !evidence.world.canSend("video", from: NodeID(0), to: said.nodes[0])
      },
      Fact("thundering herd") { _, evidence in
        evidence.traceEvents(inLast: .seconds(1)).contains { event in
          event.kind == .timer && evidence.world.traceView(event.index).content == .timer("episode")
        } && evidence.global("cache") != .int(0)
      },
      Fact("queued {n} fetches at the origin") { said, evidence in
        evidence.running.contains(NodeID(0)) && evidence.field("queue", of: NodeID(0)) == .int(said.counts[0])
      },
      Fact("stale cache in {node}") { said, evidence in
        let events = evidence.traceEvents(inLast: evidence.now - .zero)
        let sincePublishing = events.reversed().prefix { $0.kind != .serve }
        return sincePublishing.count < events.count
          && !sincePublishing.contains {
            $0.kind == .receive && $0.node == said.nodes[0] && $0.message?.kind == "purge"
          }
      },
    ]
  }

  static var scripts: [[String]] {
    [
      ["wait 8s", "crash tokyo", "wait 1s", "crash origin", "crash berlin", "crash rio", "wait 20s"],
      ["wait 8s", "op origin publish", "wait 10ms", "wait 70ms", "wait 1s"],
      ["set purge off", "wait 8s", "op origin publish", "wait 1s", "wait 5s"],
      ["wait 1s", "cut origin>tokyo", "wait 100ms", "cut tokyo>origin", "wait 100ms"],
      [
        "set reroute on", "set local 60", "wait 2s", "crash tokyo", "wait 2s", "crash berlin", "wait 2s",
        "restart tokyo", "wait 1s",
      ],
      ["set cache 0", "set bandwidth 5", "wait 2s"],
    ]
  }
}

extension Evidence {
  fileprivate var edges: [NodeID] { Array(nodes.dropFirst()) }

  /// The running edges at which a viewer has arrived lately.
  fileprivate var busyEdges: [NodeID] {
    let timers = traceEvents(inLast: .seconds(3)).filter { $0.kind == .timer }
    return edges.filter { edge in
      running.contains(edge)
        && timers.contains { $0.node == edge && world.traceView($0.index).content != .timer("tick") }
    }
  }

  fileprivate func hitPercent(of edge: NodeID) -> Int? {
    if case .percent(let ppm) = field("hit_ratio", of: edge) { ppm / 10_000 } else { nil }
  }
}
