import Engine

@testable import OnlineShop

/// What the shop's deploy picture says.
enum DeployFacts: PictureFacts {
  static var facts: [Fact] {
    [
      Fact("{n} % of shopper requests succeed") { said, evidence in
        guard let visits = (evidence.world as? Simulation<Shop>)?.recentVisits, !visits.isEmpty else {
          return false
        }
        return said.counts[0] == 100 * visits.count { $0.failure == nil } / visits.count
      },
      Fact("{n} of {n} got errors") { said, evidence in
        let unfinished = evidence.nodes(named: "web").compactMap(evidence.telemetry).map(\.current)
        return evidence.webServerCounts.contains(said.counts)
          || unfinished.contains { [$0.errorCount, $0.requestCount] == said.counts }
      },
      Fact("handled {n} without errors") { $1.webServerCounts.contains([0, $0.counts[0]]) },
      Fact("{node} {word} errors in {n} of its last {n} seconds") { said, evidence in
        let isRestarting = evidence.field("restarting", of: said.nodes[0]) == .bool(true)
        return said.words[0] == (isRestarting ? "restarting" : evidence.version(of: said.nodes[0]))
          && said.counts[0] == evidence.errorCounts(of: said.nodes[0]).suffix(said.counts[1]).count { $0 > 0 }
      },
      Fact("{node} {n} in old format {n} in new format") { said, evidence in
        let orders = evidence.loggedOrders(at: said.nodes[0])
        let newCount = Set(orders.filter(\.hasNewFormat).map(\.id)).count
        // The log can be ahead of the tables, by the writes that aren't committed yet.
        return said.counts[1] <= newCount && said.counts[0] <= Set(orders.map(\.id)).count - newCount
      },
      Fact("deployer {word} shipped") { said, evidence in
        evidence.nodes(named: "web").allSatisfy { evidence.version(of: $0) == said.words[0] }
      },
    ]
  }
}

extension Evidence {
  /// Each web server's errors and requests in its last second.
  fileprivate var webServerCounts: [[Int]] {
    nodes(named: "web").map { node in ["errors", "rps"].map { field($0, of: node).int ?? -1 } }
  }

  fileprivate func telemetry(of server: NodeID) -> Shop.Telemetry? {
    (world as? Simulation<Shop>)?.latestProcess(at: server)?.component.host.telemetry
  }

  /// Returns a server's errors in each second, oldest first. The current second counts once it has one.
  fileprivate func errorCounts(of server: NodeID) -> [Int] {
    guard let telemetry = telemetry(of: server) else { return [] }
    return telemetry.samples.map(\.errorCount) + [telemetry.current.errorCount].filter { $0 > 0 }
  }

  fileprivate func loggedOrders(at node: NodeID) -> [Shop.Order] {
    guard let run = world as? Simulation<Shop>,
      let log = run.latest(Shop.Database.self, at: node)?.storage.log
    else { return [] }
    return log.compactMap { change -> Shop.Order? in
      if case .order(let order) = change { order } else { nil }
    }
  }

  fileprivate func version(of server: NodeID) -> String { "v\(field("release", of: server).int ?? 0)" }
}
