import Engine
import Figures

extension ServiceRegistry: Illustrated {
  static func diagram(of run: Simulation<ServiceRegistry>) -> Diagram {
    let moment = Moment(run: run)
    return Diagram(headlines: moment.headlines, moment.flow, messages: .routine)
  }

  /// Describes one moment of a run.
  private struct Moment {
    @Boxed var run: Simulation<ServiceRegistry>

    private var registry: Registry? { run.latestProcess(at: run.registryID)?.registry }
    private var outcomes: OutcomeCounter { run.visitors?.outcomes ?? OutcomeCounter() }

    var headlines: [Headline] {
      let count = run.staleEntries.count
      let stale = Headline(
        count: count, "stale entry", detail: "in the gateway's cached list",
        state: count > 0 ? .waiting : .normal)
      let success = outcomes.successHeadline("of requests succeed", knownTo: run.visitorsID)
      return [
        run.current(success, measuredBy: [run.visitorsID]),
        run.condition(of: gatewayID) == .down ? stale.unknown("the cached list is gone") : stale,
      ]
    }

    var flow: Flow {
      let traffic = RecentTraffic(run)
      let visits = Flow.Link(
        run.visitorsID, gatewayID, rate: traffic.rate(from: run.visitorsID, to: gatewayID))
      let calls = run.instanceIDs.map { node in
        run.cachedList.contains(node)
          ? Flow.Link(gatewayID, node, rate: traffic.rate(from: gatewayID, to: node))
          : Flow.Link(gatewayID, node, state: .muted)
      }
      let heartbeats = run.instanceIDs.map { node in
        run.condition(of: node) == .up
          ? Flow.Link(node, run.registryID, label: Caption("heartbeat", or: "", state: .muted))
          : Flow.Link(node, run.registryID, label: Caption("silent", or: "", state: .bad), state: .bad)
      }
      let fetch = Flow.Link(
        gatewayID, run.registryID, label: Caption("fetches the list", or: "fetch", state: .muted))
      let tiers = [
        Flow.Tier(entrance, textWidth: 14),
        Flow.Tier(
          run.instanceIDs.map(station), title: Caption("service instances", or: "instances"), textWidth: 10),
        Flow.Tier(registry == nil ? [] : [registryStation], textWidth: 17, labelWidth: 9),
      ]
      return Flow(tiers: tiers, links: [visits] + calls + heartbeats + [fetch], remarks: remarks)
    }

    private func listLine(_ title: String, _ list: [NodeID]) -> Card.Line {
      if list.isEmpty {
        return Card.Line("\(title): empty", or: "empty", state: run.now > .zero ? .bad : .muted)
      }
      let names = list.map(run.roster.name)
      // A bare number would look like the key that selects some other node, so the short form is "recs1,2,3".
      let stem = names[0].prefix { !$0.isNumber }
      let brief = ([names[0]] + names.dropFirst().map { String($0.trimmingPrefix(stem)) }).joined(
        separator: ",")
      return Card.Line(
        Caption(
          "\(title): \(names.joined(separator: " "))", or: "\(title): \(brief)", "has \(brief)", brief,
          "lists \(list.count)"))
    }

    /// The visitors, and the gateway below them.
    private var entrance: [Flow.Station] {
      let visitors = Card(run.visitorsID, [outcomes.recentLine(isCurrent: run.isSampling(run.visitorsID))])
      let gateway = run.gateway.map { Card(gatewayID, [listLine("cached", $0.list)]) }
      return [visitors, gateway].compactMap { $0.map { Flow.Station($0) } }
    }

    private var registryStation: Flow.Station {
      let list = registry?.list ?? []
      let silence = zip(list, registry?.heartbeatAges ?? []).max { $0.1 < $1.1 }
      let lease = registry?.longestLease ?? run.system.leaseDuration
      var status = Card.Line("evicts after \(lease.text)", or: "", state: .muted)
      if registry?.isInSelfPreservation == true {
        status = Card.Line("self-preservation", or: "preserve", state: .waiting)
      } else if let (node, seconds) = silence, Duration.seconds(seconds) > run.system.heartbeatInterval,
        run.condition(of: run.registryID) == .up
      {
        status = Card.Line(
          "\(run.roster.name(node)) silent \(seconds) s", or: "silent", state: .waiting)
      }
      return Flow.Station(
        Card(run.registryID, [listLine("registered", list), status]), title: "service registry")
    }

    private func station(of node: NodeID) -> Flow.Station {
      guard let instance = run.latestProcess(at: node)?.instance else { return Flow.Station(Card(node)) }
      let line =
        switch instance.status {
        case .up: Card.Line("serving v\(instance.version)", or: "v\(instance.version)")
        case .draining: Card.Line("draining", or: "drain", state: .waiting)
        case .booting: Card.Line("booting v\(instance.version)", or: "boot", state: .waiting)
        }
      return Flow.Station(Card(node, [line], state: line.caption.state))
    }

    private var remarks: [Remark] {
      let isRegistryUp = run.condition(of: run.registryID) == .up
      if run.isSampling(run.visitorsID), !run.canTalk(run.visitorsID, gatewayID),
        outcomes.recent.last == false
      {
        let caption = Caption("Visitors can't reach the gateway", or: "No way in", state: .bad)
        return [Remark(caption, about: run.visitorsID)]
      }
      if let node = run.staleEntries.first {
        let name = run.roster.name(node)
        let isRegistered = isRegistryUp && registry?.list.contains(node) == true
        let reason =
          isRegistered && run.condition(of: node) == .down
          ? "\(name) is down, but it's still registered" : "The gateway's cache still lists \(name)"
        return [Remark(Caption(reason, or: "\(name) is a stale entry", state: .bad), about: node)]
      }
      if !isRegistryUp, run.condition(of: gatewayID) == .up, !run.cachedList.isEmpty {
        let caption = Caption(
          "The gateway keeps using its cached list", or: "Using the cached list", state: .waiting)
        return [Remark(caption, about: gatewayID)]
      }
      let healthy = run.instanceIDs.filter(run.isServing)
      guard isRegistryUp, registry?.list.isEmpty == true, !healthy.isEmpty,
        !healthy.contains(where: { run.canSend(from: $0, to: run.registryID) })
      else { return [] }
      let caption = Caption("The registry can't hear the healthy instances", or: "None listed", state: .bad)
      return [Remark(caption, about: run.registryID)]
    }
  }
}

/// What both the diagram and the story need to know.
extension Simulation<ServiceRegistry> {
  var visitorsID: NodeID { NodeID(roster.nodes.count - 1) }

  var registryID: NodeID { NodeID(max(0, visitorsID.index - 1)) }

  var instanceIDs: [NodeID] { roster.ids.filter { latestProcess(at: $0)?.instance != nil } }
}
