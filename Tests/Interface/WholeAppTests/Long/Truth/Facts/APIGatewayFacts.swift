import Engine

@testable import Systems

extension APIGateway: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} % playback success") { said, evidence in
        guard evidence.running.contains(gateway) else { return said.counts[0] == 0 }
        // A reply that comes after its timeout isn't a success, so the replies are only an upper bound.
        let replyCount = evidence.count(.receive, with: playback)
        let isUntroubled = evidence.global("plays_failed") == .int(0)
        return isUntroubled ? said.counts[0] == 100 && replyCount > 0 : said.counts[0] == 0 || replyCount > 0
      },
      Fact("{n} of {n} threads busy") { said, evidence in
        let busyCount = evidence.threads("r") + evidence.threads("p")
        // Each bulkhead on the gateway's card says the same about its half of the pool.
        guard evidence.global("threads") == .int(said.counts[1]) else {
          return said.counts[1] * 2 <= (evidence.global("threads").int ?? 0) + 1
            && ["r", "p"].contains { evidence.threads($0) == said.counts[0] }
        }
        return said.counts[0] == (evidence.condition(of: gateway) == .down ? 0 : busyCount)
      },
      Fact("gateway to {node} circuit breaker {word} {n} calls s") { said, evidence in
        evidence.running.contains(gateway)
          && abs(said.counts[0] - evidence.count(.send, with: said.nodes[0])) <= 1
      },
      Fact("{node} {time} per call") { said, evidence in
        let mean = said.nodes[0] == recs ? evidence.global("recs_latency").time ?? .zero : .milliseconds(50)
        return evidence.world.node(said.nodes[0]).slowdown == 1 && said.times[0].isRounded(from: mean)
      },
      Fact("{n} req s", equals: { $0.world.isWorkloadOn ? 30 : 0 }),
      Fact("{n} s fail fast") { said, evidence in
        evidence.global("breaker") == .bool(true) && evidence.running.contains(gateway)
          && said.counts[0] <= evidence.unsentCount
      },
      Fact("{n} s get no thread") { $0.counts[0] <= $1.unsentCount },
      Fact("the bulkhead keeps {node} from taking every thread") { said, evidence in
        2 * evidence.threads(said.nodes[0] == recs ? "r" : "p") == evidence.global("threads").int
      },
      Fact("recs holds the threads that playback needs") { _, evidence in
        evidence.threads("r") > evidence.threads("p") && evidence.global("plays_failed") != .int(0)
      },
    ]
  }

  static var scripts: [[String]] {
    [
      ["set bulkhead off", "set timeout 0s", "crash recs", "wait 2s", "set bulkhead on", "wait 1s"],
      ["set bulkhead off", "wait 1s", "crash playback", "set recs_latency 300ms", "wait 1s", "wait 1s"],
      ["wait 1s", "crash playback", "wait 300ms", "set workload off", "wait 1100ms"],
    ]
  }
}

extension Evidence {
  /// Returns how many messages the gateway has sent to a service, or received from it, in the last second.
  fileprivate func count(_ kind: TraceEntry.Kind, with service: NodeID) -> Int {
    traceEvents(inLast: .seconds(1)).count {
      $0.kind == kind && $0.node == APIGateway.gateway && $0.peer == service
    }
  }

  /// How many of the last second's requests led to no call.
  fileprivate var unsentCount: Int {
    trace(.timer, inLast: .seconds(1)).count { $0.content == .timer("arrive") }
      - count(.send, with: APIGateway.recs) - count(.send, with: APIGateway.playback)
  }

  /// Returns how many threads the inspector shows with a service's letter.
  fileprivate func threads(_ letter: Character) -> Int {
    field("pool", of: APIGateway.gateway).description.count { $0 == letter }
  }
}
