import Engine

@testable import Systems

extension ServiceRegistry: Audited {
  static var facts: [Fact] {
    let success: (WordPattern.Match, Evidence) -> Bool = { said, evidence in
      let log = VisitLog(of: "visitors", timeout: visitorTimeout, evidence)
      return log.isShare(said.counts[0], count: log.successes.count)
    }
    return [
      Fact("{n} % of requests succeed", holds: success),
      Fact("{n} % of recent requests succeeded", holds: success),
      Fact("{n} stale entry|entries") { said, evidence in
        evidence.condition(of: gatewayID) != .down
          && said.counts[0] == evidence.cachedInstances.count { !evidence.isServing($0) }
      },
      Fact("visitors can't reach the gateway") {
        !$1.reach(of: $1.nodes(named: "visitors")[0]).contains(gatewayID)
      },
      Fact("{node} is down but it's still registered") { said, evidence in
        evidence.running.contains(evidence.registry)
          && evidence.field("list", of: evidence.registry).list.contains(.int(said.nodes[0].index))
      },
      Fact("cache still lists {node}") {
        $1.cachedInstances.contains($0.nodes[0]) && !$1.isServing($0.nodes[0])
      },
      Fact("keeps using its cached list") { _, evidence in
        evidence.running.contains(gatewayID) && !evidence.running.contains(evidence.registry)
          && !evidence.cachedInstances.isEmpty
      },
      Fact("can't hear the healthy instances") { _, evidence in
        let healthy = evidence.nodes(named: "recs").filter(evidence.isServing)
        return !healthy.isEmpty && !healthy.contains { evidence.isOpen(from: $0, to: evidence.registry) }
      },
      Fact("{node} silent {time}") { said, evidence in
        !evidence.traceEvents(inLast: said.times[0]).contains {
          $0.kind == .receive && $0.node == evidence.registry && $0.peer == said.nodes[0]
        }
      },
    ]
  }

  static var scripts: [[String]] {
    [
      ["crash gateway", "wait 20s"],
      ["set preserve off", "wait 1s", "isolate registry", "wait 13s"],
      ["wait 1s", "crash recs2", "crash registry", "wait 1s", "restart registry", "wait 100ms"],
      ["set drain 0s", "wait 1s", "set version 2", "wait 500ms", "wait 1s", "wait 2s"],
    ]
  }
}

extension Evidence {
  fileprivate var registry: NodeID { nodes(named: "registry")[0] }

  fileprivate var cachedInstances: [NodeID] {
    field("cached", of: ServiceRegistry.gatewayID).list.compactMap(\.int).map(NodeID.init)
  }

  fileprivate func isServing(_ instance: NodeID) -> Bool {
    running.contains(instance) && world.node(instance).inspection?.badge != "BOOT"
  }
}
