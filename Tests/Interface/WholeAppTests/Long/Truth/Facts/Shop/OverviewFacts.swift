import Engine
import ServiceParts

@testable import OnlineShop

/// What the shop says in free play, and on the cards that its pictures share.
enum OverviewFacts: PictureFacts {
  static var facts: [Fact] {
    [
      Fact("{n} % of requests succeed") { said, evidence in
        let end = Int(evidence.now.microseconds / 1_000_000)
        var window = max(0, end - 3)..<end
        guard let outcomes = (evidence.world as? Simulation<Shop>)?.ledger.outcomes else { return false }
        let (served, failed) = (outcomes.successes, outcomes.failures)
        func total(_ series: PerSecondSeries) -> Int {
          series.values.dropFirst(window.lowerBound).prefix(window.count).reduce(0, +)
        }
        if total(served) + total(failed) == 0 { window = end..<end + 1 }
        let responseCount = evidence.messages(.receive, "response", inLast: .seconds(4)).count {
          $0.node.map(evidence.nodes(named: "users").contains) == true
        }
        return total(served) <= responseCount && total(served) + total(failed) > 0
          && said.counts[0] == total(served) * 100 / (total(served) + total(failed))
      },
      Fact("{n} request|requests failed since the start", .total) { said, evidence in
        said.counts[0] == (evidence.world as? Simulation<Shop>)?.ledger.outcomes.failures.values.reduce(0, +)
      },
      Fact("{node} {n} req s") { $1.isPlausibleRate($0.counts[0], at: $0.nodes[0]) },
      Fact("{node} {n} error|errors s") { said, evidence in
        evidence.isPlausibleRate(said.counts[0], at: said.nodes[0])
          && evidence.field("errors", of: said.nodes[0]).int == said.counts[0]
      },
      Fact("{node} {n} % hits") { said, evidence in
        let lookups = evidence.lastSecond(of: said.nodes[0], .receive, "get")
        let hitCount = lookups.count { lookup in
          // The response is the next thing that the cache sends.
          let send = (lookup.index..<evidence.world.traceCount).first {
            evidence.world.traceKind($0) == .send
          }
          return send.map { evidence.world.traceView($0).text.contains("price") } == true
        }
        return !lookups.isEmpty && said.counts[0] == hitCount * 100 / lookups.count
      },
      Fact("{node} {n} % in use") { said, evidence in
        evidence.running.contains(said.nodes[0])
          && evidence.field("busy", of: said.nodes[0]) == .percent(ppm: said.counts[0] * 10_000)
      },
      Fact("{node} {n} charged") { said, evidence in
        said.counts[0] == evidence.diskField("charges", of: said.nodes[0])?.int ?? 0
      },
      Fact("{node} has {n} requests in line") { said, evidence in
        evidence.running.contains(said.nodes[0])
          && evidence.field("queued", of: said.nodes[0]).int == said.counts[0]
      },
    ]
  }

  static var scripts: [[String]] {
    [["set skip_expired off", "set caching bypass", "set rate 120", "wait 3s"]]
  }
}

extension Evidence {
  /// Returns a node's events of one kind in the second that its telemetry last reported.
  fileprivate func lastSecond(of node: NodeID, _ event: TraceEntry.Kind, _ kind: String) -> [TraceEvent] {
    let end = world.timers(of: node).first { $0.name == "second" }?.setAt ?? now
    return messages(event, kind, inLast: .seconds(3)).filter {
      $0.node == node && $0.time > end - .seconds(1) && $0.time <= end
    }
  }

  /// A server responds to each request that it counts. Other nodes count the calls that they've finished.
  fileprivate func isPlausibleRate(_ rate: Int, at node: NodeID) -> Bool {
    guard running.contains(node) else { return false }
    let servers = ["lb", "web", "cache", "db", "payments", "warehouse"]
    guard servers.contains(where: world.roster.name(node).hasPrefix) else {
      // A call ends with a response, unless it times out, which leaves no message to count.
      let responseCount = messages(.receive, "response", inLast: .seconds(1)).count { $0.node == node }
      let machine = (world as? Simulation<Shop>)?.latestProcess(at: node)
      let failureCount = machine?.component.host.telemetry.current.errorCount ?? 0
      return rate <= max(field("rps", of: node).int ?? 0, responseCount + failureCount)
    }
    let latestCount = messages(.send, "response", inLast: .seconds(1)).count { $0.node == node }
    return rate * 9 <= max(lastSecond(of: node, .send, "response").count, latestCount) * 10
  }
}
