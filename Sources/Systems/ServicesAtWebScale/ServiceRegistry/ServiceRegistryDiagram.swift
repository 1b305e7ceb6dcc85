import Diagrams
import Engine

extension ServiceRegistry: Illustrated {
  static func diagram(of run: Simulation<ServiceRegistry>, topics: [String]) -> Diagram {
    let picture = Picture(run: run)
    var diagram = Diagram(headlines: picture.headlines, picture.flow)
    diagram.messages = .routine
    return diagram
  }

  /// Describes one moment of a run.
  private struct Picture {
    let run: Simulation<ServiceRegistry>

    private static let visitorsPerSecond = 10

    private let gatewayID = NodeID(0)
    private var registryID: NodeID { NodeID(run.roster.nodes.count - 1) }
    private var instanceIDs: [NodeID] { run.roster.ids.filter { run.latestProcess(at: $0)?.instance != nil } }
    private var gateway: Gateway? { run.latestProcess(at: gatewayID)?.gateway }
    private var registry: Registry? { run.latestProcess(at: registryID)?.registry }
    private var cachedList: [NodeID] { gateway?.list ?? [] }

    private func isServing(_ node: NodeID) -> Bool {
      run.condition(of: node) == .up && run.latestProcess(at: node)?.instance?.isServing == true
    }

    private var staleEntries: [NodeID] { cachedList.filter { !isServing($0) } }

    var headlines: [Headline] {
      let outcomes = gateway?.outcomes ?? OutcomeCounter()
      let count = staleEntries.count
      return [
        outcomes.successHeadline("of requests succeed", at: run.now, knownTo: gatewayID),
        Headline(
          "\(count)", count == 1 ? "stale entry" : "stale entries", detail: "in the gateway's cached list",
          state: count > 0 ? .waiting : .normal),
      ]
    }

    var flow: Flow {
      let rate = Self.visitorsPerSecond / max(1, cachedList.count)
      let calls = instanceIDs.map { node in
        cachedList.contains(node)
          ? Flow.Link(gatewayID, node, rate: rate) : Flow.Link(gatewayID, node, state: .muted)
      }
      let heartbeats = instanceIDs.map { node in
        run.condition(of: node) == .up
          ? Flow.Link(node, registryID, label: Caption("heartbeat", or: "", state: .muted))
          : Flow.Link(node, registryID, label: Caption("silent", or: "", state: .bad), state: .bad)
      }
      let fetch = Flow.Link(
        gatewayID, registryID, label: Caption("fetches the list", or: "fetch", state: .muted))
      let tiers = [
        Flow.Tier([gatewayStation], textWidth: 14),
        Flow.Tier(
          instanceIDs.map(station), title: Caption("service instances", or: "instances"), textWidth: 10),
        Flow.Tier(registry == nil ? [] : [registryStation], textWidth: 17, labelWidth: 9),
      ]
      return Flow(tiers: tiers, links: calls + heartbeats + [fetch], remarks: remarks)
    }

    private func listLine(_ title: String, _ list: [NodeID]) -> Card.Line {
      if list.isEmpty {
        return Card.Line("\(title): empty", or: "empty", state: run.now > .zero ? .bad : .muted)
      }
      let numbers = list.map { "\($0.index)" }.joined(separator: " ")
      return Card.Line(Caption("\(title): \(numbers)", or: numbers, "\(list.count) up"))
    }

    private var gatewayStation: Flow.Station {
      let lines = [listLine("cached", cachedList), (gateway?.outcomes ?? OutcomeCounter()).recentLine]
      return Flow.Station(Card(gatewayID, lines))
    }

    private var registryStation: Flow.Station {
      let list = registry?.list ?? []
      let silence = zip(list, registry?.heartbeatAges ?? []).max { $0.1 < $1.1 }
      var status = Card.Line("evicts after \(run.system.leaseDuration.text)", or: "", state: .muted)
      if registry?.isInSelfPreservation == true {
        status = Card.Line("self-preservation", or: "preserve", state: .waiting)
      } else if let (node, seconds) = silence, Duration.seconds(seconds) > run.system.heartbeatInterval {
        status = Card.Line(
          "\(run.roster.name(node)) silent \(seconds) s", or: "\(seconds) s late", state: .waiting)
      }
      return Flow.Station(
        Card(registryID, [listLine("registered", list), status]), title: "service registry")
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

    private var remarks: [Flow.Remark] {
      if let node = staleEntries.first {
        let name = run.roster.name(node)
        let isListed = registry?.list.contains(node) == true
        let reason =
          isListed ? "\(name) is down, but it's still registered" : "The gateway's cache still lists \(name)"
        return [Flow.Remark(at: node, Caption(reason, or: "\(name) is a stale entry", state: .bad))]
      }
      if run.condition(of: registryID) == .down {
        let caption = Caption(
          "The gateway keeps using its cached list", or: "Using the cached list", state: .waiting)
        return [Flow.Remark(at: gatewayID, caption)]
      }
      guard run.now > .zero + .seconds(1), registry?.list.isEmpty == true,
        instanceIDs.contains(where: isServing)
      else { return [] }
      return [
        Flow.Remark(
          at: registryID, Caption("The registry evicted healthy instances", or: "All evicted", state: .bad))
      ]
    }
  }
}
