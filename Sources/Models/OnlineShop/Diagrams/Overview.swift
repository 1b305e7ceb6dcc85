import Engine
import Figures

extension Shop {
  /// The whole shop, with the one number that matters most for each component.
  struct Overview {
    @Boxed var run: Simulation<Shop>
    private var tiers: Tiers { Tiers(run) }

    var diagram: Diagram {
      Diagram(
        headlines: [run.successHeadline, run.failureHeadline],
        tiers.flow(remarks: remarks, customize: describe), messages: .routine)
    }

    private func describe(_ station: inout Flow.Station) {
      let node = station.node
      let sample = tiers.sample(node)
      var lines: [Card.Line] = []
      if let counts = sample?.cache, counts.hits + counts.misses > 0 {
        let ratio = Percentage(counts.hits, of: counts.hits + counts.misses)
        lines = [Card.Line("\(ratio) hits", state: ratio.whole < 50 ? .waiting : .normal)]
      }
      if let database = run.running(Database.self, at: node) {
        let role = database.isPrimary ? "primary" : "replica"
        let epoch = database.storage.epoch
        station.card.tag = Caption(epoch > 1 ? "\(role), epoch \(epoch)" : role, or: role, state: .muted)
      }
      if let host = run.running(WebServer.self, at: node)?.host,
        !run.system.balancer.fleet.registered(among: host.nearby(.web)).contains(node)
      {
        station.card.tag = Caption("out of service", or: "out", state: .waiting)
      }
      if let percent = sample?.busyPercent, run.topology.role(of: node) != .web || percent >= 50 {
        lines = [
          Card.Line("\(percent)% in use", or: "\(percent)% busy", state: percent >= 90 ? .waiting : .normal)
        ]
      }
      if let broker = run.running(Broker.self, at: node) {
        let count = broker.heldEvents.count
        lines = [Card.Line("holds \(count)", state: count > 20 ? .waiting : .normal)]
      }
      if let provider = run.running(PaymentProvider.self, at: node) {
        lines = [Card.Line("\(provider.storage.charges.count) charged")]
      }
      if let sample, sample.errorCount > 0 {
        let count = sample.errorCount
        lines = [Card.Line("\(counted(count, "error"))/s", or: "\(count) err/s", state: .bad)]
        station.card.state = .bad
      }
      if !lines.isEmpty { station.card.lines = lines }
    }

    /// Points at the longest line of requests, since a dead node is plain to see and a slow one isn't.
    private var remarks: [Remark] {
      let lengths = run.roster.nodes.indices.map(NodeID.init).compactMap { node in
        tiers.sample(node).map { (node: node, length: $0.queueLength) }
      }
      guard let (node, length) = lengths.max(by: { $0.length < $1.length }), length >= 20 else { return [] }
      let name = run.roster.name(node)
      let caption = Caption(
        "\(name) has \(length) requests in line", or: "\(name) is behind", state: .waiting)
      return [Remark(caption, about: node)]
    }
  }
}
