import Engine
import Figures

extension Shop {
  /// The fleet by version, with each server's errors, beside the deployer and its waves.
  struct DeployDiagram {
    private static let secondCount = 10
    private static let historyLength = 30

    @Boxed private var run: Simulation<Shop>
    private let tiers: Tiers
    private let showsFormat: Bool

    static func diagram(of run: Simulation<Shop>, showsFormat: Bool, countsShoppers: Bool) -> Diagram {
      let picture = DeployDiagram(run: run, tiers: Tiers(run), showsFormat: showsFormat)
      let headlines = countsShoppers ? picture.shopperHeadlines : [run.successHeadline, run.failureHeadline]
      return Diagram(headlines: headlines, picture.flow, picture.ruler, messages: .unlabeled)
    }

    private var shopperHeadlines: [Headline] {
      let visits = run.recentVisits
      let servedCount = visits.count { $0.failure == nil }
      let share = Headline(
        .share(Percentage(servedCount, of: visits.count)), "of shopper requests succeed",
        detail: "in the last \(RecentVisits.window.inMicroseconds / 1_000_000) s",
        state: servedCount < visits.count ? .bad : .normal)
      return [
        visits.isEmpty ? share.unsampled(since: run.ledger.outcomes.lastTime) : share,
        run.shopperFailureHeadline,
      ]
    }

    private var flow: Flow {
      let topology = run.topology
      let front = [topology.nodes(.users), topology.nodes(.balancer)]
      let servers = topology.nodes(.web)
      let deployers = Array(topology.nodes(.deployer).prefix(1))
      var columns: [Flow.Tier] = front.map { Flow.Tier($0.map { Flow.Station(Card($0)) }, textWidth: 5) }
      columns.append(Flow.Tier(servers.map { Flow.Station(serverCard($0)) }, textWidth: 25))
      let databases: [NodeID] = showsFormat ? topology.nodes(.database) : []
      let cards: [Card] = deployers.map(deployerCard) + databases.map(databaseCard)
      columns.append(Flow.Tier(cards.map { Flow.Station($0) }, textWidth: 16))
      let links: [Flow.Link] = cards.flatMap { card in servers.map { Flow.Link($0, card.node) } }
      return Flow(tiers: columns, links: front.joined().flatMap(tiers.links) + links)
    }

    private func databaseCard(_ node: NodeID) -> Card {
      guard let database = run.running(Database.self, at: node) else { return Card(node) }
      let orders = database.tables.ordersByCustomer.values.joined()
      let newCount = orders.count(where: \.hasNewFormat)
      let old = Card.Line("\(orders.count - newCount) in old format")
      return Card(
        node, [old, Card.Line("\(newCount) in new format", state: newCount > 0 ? .waiting : .muted)])
    }

    // MARK: Servers

    private func serverCard(_ node: NodeID) -> Card {
      guard let server = run.latest(WebServer.self, at: node) else { return Card(node) }
      // A puzzle stops at the first error, which mustn't have to wait for its second to end.
      let current = server.host.telemetry.current
      let unfinished = current.errorCount > 0 ? [current] : []
      let finished = server.host.telemetry.samples.suffix(Self.secondCount - unfinished.count)
      let samples = Array(finished) + unfinished
      let padding = [Mark](repeating: Mark(.muted, symbol: "·"), count: Self.secondCount - samples.count)
      let text = "errors in \(samples.count { $0.errorCount > 0 }) of its last \(samples.count) seconds"
      let history = Gauge.marks(padding + samples.map(mark), text: text)
      var card = Card(node, [Card.Line(version(of: server.installation), gauge: history)])
      card.tag = tag(of: node)
      let latest = run.condition(of: node) == .up ? unfinished.first ?? tiers.sample(node) : nil
      if let sample = latest, sample.errorCount > 0 {
        card.lines.append(Card.Line("\(sample.errorCount) of \(sample.requestCount) got errors", state: .bad))
        card.state = .bad
      } else {
        card.lines.append(
          Card.Line(
            tiers.sample(node).map { "handled \($0.requestCount) without errors" } ?? "", state: .muted))
      }
      if server.installation.isRestarting { card.state = .waiting }
      return card
    }

    /// Returns a cross for a second with errors, and otherwise the version that served it.
    private func mark(_ sample: Telemetry.Sample) -> Mark {
      if sample.errorCount > 0 { return .failed }
      guard sample.requestCount > 0 else { return Mark(.muted, symbol: "·") }
      return Mark(color(ofRelease: sample.release), symbol: Character("\(sample.release % 10)"))
    }

    private func color(ofRelease number: Int) -> State { number <= 1 ? .normal : .identity(number) }

    private func version(of installation: Installation) -> Caption {
      let setup = installation.running
      var text = "v\(setup.code.number)"
      if showsFormat {
        switch setup.format {
        case .neither: text += " old only"
        case .reads: text += " reads new"
        case .writes: text += " writes new"
        }
      }
      if setup.config.number > 1 { text += " config \(setup.config.number)" }
      if setup.isFlagOn, !showsFormat { text += " flag on" }
      if installation.isRestarting { text = "restarting" }
      // The padding lines the servers' histories up.
      return Caption(
        text + String(repeating: " ", count: max(0, 13 - text.count)), or: text,
        state: installation.isRestarting ? .waiting : color(ofRelease: setup.code.number))
    }

    private func tag(of node: NodeID) -> Caption? {
      let cells = run.system.deploys.cells.groups(of: run.topology.nodes(.web, near: node))
      guard cells.count > 1, let index = cells.firstIndex(where: { $0.contains(node) }) else { return nil }
      return Caption("cell \(index + 1)", state: .muted)
    }

    // MARK: The deployer

    private func deployerCard(_ node: NodeID) -> Card {
      guard let deployer = run.deployer, let rollout = deployer.storage.rollout else {
        return Card(node, [Card.Line("no changes yet", state: .muted), "", ""])
      }
      let (verb, state): (String, State) =
        switch rollout.status {
        case .rolling: ("going out", .waiting)
        case .halted: ("halted", .bad)
        case .done: ("shipped", .good)
        case .reverted: ("undone", .normal)
        }
      let marks: [Mark] = rollout.waves.indices.map { index in
        if index > rollout.waveIndex { return Mark.free }
        return Mark(index < rollout.waveIndex && rollout.isActive ? .good : state)
      }
      let progress = "\(rollout.waveIndex + 1) of \(marks.count)"
      let waves: Card.Line =
        marks.count == 1 ? "all at once" : Card.Line("wave", gauge: .marks(marks, text: progress))
      return Card(
        node,
        [
          Card.Line("\(rollout.name) \(verb)", or: verb, state: state),
          waves, bakeLine(rollout, deployer),
        ])
    }

    private func bakeLine(_ rollout: Rollout, _ deployer: Deployer) -> Card.Line {
      guard rollout.status == .rolling else { return "" }
      guard let time = rollout.timeBaked(deployer.reports) else {
        return Card.Line("installing", state: .muted)
      }
      let fraction = Double(time.inMicroseconds) / Double(run.system.deploys.bakeTime.inMicroseconds)
      guard fraction < 1 else { return Card.Line("no verdict yet", or: "waiting", state: .waiting) }
      return Card.Line("bake", gauge: .bar(fraction, .waiting))
    }

    // MARK: History

    private var ruler: TimeRuler {
      let lanes = run.topology.nodes(.web).map { node -> TimeRuler.Lane in
        var lane = TimeRuler.Lane(Card(node))
        lane.periods = periods(of: node)
        return lane
      }
      return TimeRuler(accompanying: run, length: .seconds(Self.historyLength), lanes: lanes)
    }

    /// Returns a period for each stretch of seconds in which a server had one version, and errors or none.
    private func periods(of node: NodeID) -> [TimeRuler.Period] {
      guard let server = run.latest(WebServer.self, at: node) else { return [] }
      let clock = MonotonicClock(of: node, in: run)
      var periods: [TimeRuler.Period] = []
      for sample in server.host.telemetry.samples.suffix(Self.historyLength) where sample.requestCount > 0 {
        let end = min(run.now, clock.trueTime(of: sample.end))
        let start = max(Instant.zero, end - Duration.seconds(1))
        let isFailing = sample.errorCount > 0
        let state = isFailing ? State.bad : color(ofRelease: sample.release)
        let label = Caption("v\(sample.release)\(isFailing ? " errors" : "")", state: state)
        if let last = periods.last, last.label == label, start - last.end < .milliseconds(500) {
          periods[periods.count - 1].end = end
        } else {
          periods.append(
            TimeRuler.Period(from: start, to: end, label, texture: isFailing ? .crossed : .thin, state: state)
          )
        }
      }
      return periods
    }
  }
}
