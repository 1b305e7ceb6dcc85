import Engine

@testable import Systems

extension SocialGraph: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} shards per timeline") { said, evidence in
        let opened = evidence.openedTimelines(inLast: .seconds(3))
        let responses = evidence.messages(.receive, "response", inLast: .seconds(3))
        guard opened.contains(0) || !responses.isEmpty else { return false }
        // A timeline may also use its own server's shard, which takes no message.
        let queryCounts = evidence.openedTimelines(inLast: evidence.now - .zero)
        return (Double(queryCounts.min() ?? 0)...Double((queryCounts.max() ?? 0) + 1)).contains(
          said.numbers[0])
      },
      Fact("median wait {time}") {
        $1.couldBeStuck(0) && $1.global("wait").time.map($0.times[0].isRounded) == true
      },
      Fact("{n} still loading") { $1.couldBeStuck($0.counts[0]) },
      Fact("{n} timeline|timelines is|are stuck") { $1.couldBeStuck($0.counts[0]) },
      Fact("{n} ops s on the busiest shard") { said, evidence in
        let loads = evidence.running.map { evidence.field("load", of: $0).int ?? 0 }
        return said.counts[0] == loads.max() ?? 0
      },
      Fact("{node} {n} ops s") { said, evidence in
        let node = said.nodes[0]
        guard evidence.running.contains(node) else { return said.counts[0] == 0 }
        // A server updates its figure every 100 ms.
        let span = min(.seconds(1), evidence.now - evidence.world.node(node).since)
        let served = evidence.events(.receive, inLast: span).count {
          $0.node == node && $0.message?.kind == "request" && evidence.now - $0.time > .milliseconds(100)
        }
        return said.counts[0] >= served && said.counts[0] == evidence.field("load", of: node).int
      },
      Fact("hot spot every timeline reads a celebrity's posts from {node}") { said, evidence in
        let requests = evidence.messages(.receive, "request", inLast: .seconds(1))
        return requests.count { $0.node == said.nodes[0] } * evidence.running.count >= 2 * requests.count
      },
      Fact("timeline in {node} queries") { $1.running == $1.nodes },
      Fact("no server is running") { $1.running.isEmpty },
    ]
  }

  static var scripts: [[String]] {
    [["set placement town", "set celebrity on", "set rate 60", "wait 3s", "freeze oslo", "wait 2s"]]
  }
}

extension Evidence {
  /// Returns how many queries each recently opened timeline sent.
  fileprivate func openedTimelines(inLast span: Duration) -> [Int] {
    trace(.timer, inLast: span).filter { $0.content == .timer("open") }.map { timer in
      (timer.index + 1..<world.traceCount).prefix { world.traceKind($0) == .send }.count
    }
  }

  /// How long each timeline that's still loading on a running server has waited.
  private var waitingTimes: [Duration] {
    // Without a fault, every query is answered within a round trip.
    guard rows("faults").contains(where: { $0["by"] != .text("script") }) else { return [] }
    let events = Dictionary(grouping: (0..<world.traceCount).map(world.traceEvent), by: \.node)
    return running.flatMap { server in
      var openedAt: [Int: Instant] = [:]
      var unanswered: [Int: Set<NodeID>] = [:]
      for event in events[server, default: []] {
        if event.kind == .boot { unanswered = [:] }
        let isQuery = event.kind == .send && event.message?.kind == "request"
        guard isQuery || event.kind == .receive && event.message?.kind == "response", let shard = event.peer,
          let timeline = world.traceView(event.index).payload?.parts[0].value.int
        else { continue }
        if !isQuery {
          unanswered[timeline]?.remove(shard)
        } else if openedAt[timeline, default: event.time] == event.time {
          openedAt[timeline] = event.time
          unanswered[timeline, default: []].insert(shard)
        }
      }
      return unanswered.filter { !$0.value.isEmpty }.keys.map { now - openedAt[$0, default: now] }
    }
  }

  /// Returns whether this many timelines have waited over 500 ms, give or take the 100 ms between checks.
  fileprivate func couldBeStuck(_ count: Int) -> Bool {
    let times = waitingTimes
    return count >= times.count { $0 > .milliseconds(600) }
      && count <= times.count { $0 > .milliseconds(500) }
  }
}
