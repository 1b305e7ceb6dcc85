import Engine
import Figures

extension Shop {
  /// Each service's recent latency by its own measurements.
  struct LatencyDiagram {
    @Boxed private var run: Simulation<Shop>
    private let showsPercentiles: Bool

    init(_ run: Simulation<Shop>, showsPercentiles: Bool) {
      self.run = run
      self.showsPercentiles = showsPercentiles
    }

    static func diagram(of run: Simulation<Shop>, showsPercentiles: Bool) -> Diagram {
      let picture = LatencyDiagram(run, showsPercentiles: showsPercentiles)
      let headlines =
        [picture.headline("mean") { $0.mean }] + (picture.showsPercentiles ? [picture.tail] : [])
      return Diagram(headlines: headlines, picture.flow, messages: .unlabeled)
    }

    var tail: Headline { headline("p99") { $0.percentile(99) } }

    private func headline(_ name: String, _ statistic: (LatencyHistogram) -> Duration?) -> Headline {
      let value = statistic(Collector(run).latencies(of: run.topology.nodes(.users)))
      let headline = Headline(
        .duration(value ?? .zero), "\(name) for users", detail: "over \(abbreviated(Collector.window))",
        state: state(of: value ?? .zero))
      return value == nil
        ? headline.unsampled(since: nil) : headline.sampled(at: run.ledger.outcomes.lastTime, now: run.now)
    }

    private func state(of latency: Duration) -> State {
      latency > run.system.monitoring.objective.latency ? .bad : .normal
    }

    private func statistics(of role: Role) -> [(name: String, value: Duration)] {
      let histogram = Collector(run).latencies(of: run.topology.nodes(role))
      guard let mean = histogram.mean else { return [] }
      let percents: [Int] = showsPercentiles ? [50, 99] : []
      var rows: [(name: String, value: Duration)] = [("mean", mean)]
      for percent in percents { rows.append(("p\(percent)", histogram.percentile(percent) ?? .zero)) }
      return rows
    }

    /// A station for each service, which stands for all of its servers.
    var flow: Flow {
      let columns: [[Role]] = [[.balancer], [.web], [.cache, .database]]
      let services = columns.map { $0.map { (role: $0, rows: statistics(of: $0)) } }
      let scale: Duration = services.joined().flatMap(\.rows).map(\.value).max() ?? .zero
      let stations: [[Flow.Station]] = services.map {
        $0.compactMap { station($0.role, $0.rows, scale: scale) }
      }
      let links = stations.joined().flatMap { Tiers(run).links(from: $0.node) }
      return Flow(tiers: stations.map { Flow.Tier($0, textWidth: 18) }, links: links)
    }

    private func station(_ role: Role, _ rows: [(name: String, value: Duration)], scale: Duration)
      -> Flow.Station?
    {
      let nodes = run.topology.nodes(role)
      guard let node = nodes.first(where: { run.condition(of: $0) == .up }) ?? nodes.first else { return nil }
      var lines = rows.map { name, value -> Card.Line in
        let text = abbreviated(value)
        let gap = String(repeating: " ", count: max(1, 11 - name.count - text.count))
        let fraction = Double(value.inMicroseconds) / Double(max(1, scale.inMicroseconds))
        let state = state(of: value)
        return Card.Line(name + gap + text, state: state, gauge: .bar(fraction, state))
      }
      if lines.isEmpty { lines = [Card.Line("no data", state: .muted)] }
      guard nodes.count > 1 else { return Flow.Station(Card(node, lines)) }
      let tag = Caption("all \(nodes.count)", state: .muted)
      var station = Flow.Station(Card(node, tag: tag, lines.map(\.asHindsight)), title: role.rawValue)
      station.isGroup = true
      return station
    }
  }
}
