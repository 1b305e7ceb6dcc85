import Engine
import Figures

extension Microservices: MultiPicture {
  enum Picture: String, NamedPicture {
    case services
    case racks

    var title: String {
      switch self {
      case .services: "Services"
      case .racks: "Racks"
      }
    }
  }

  static func isInMenu(_ picture: Picture, of run: Simulation<Self>) -> Bool { picture == .services }

  static func diagram(of run: Simulation<Self>, as picture: Picture, options: [NoOption]) -> Diagram {
    let moment = Moment(run: run, traffic: RecentTraffic(run))
    let flow = picture == .racks ? moment.rackFlow : moment.flow
    return Diagram(headlines: moment.headlines, flow, messages: .routine)
  }

  /// Describes one moment of a run.
  private struct Moment {
    @Boxed var run: Simulation<Microservices>
    let traffic: RecentTraffic

    private static let visitsPerSecond = Int(1_000_000 / visitInterval.inMicroseconds)

    private var isMonolith: Bool { run.system.design == .monolith }

    private var visitorRate: Int { run.isWorkloadOn ? Self.visitsPerSecond : 0 }

    var headlines: [Headline] {
      let outcomes = run.instances(of: .web).compactMap(run.outcome)
      let served = Percentage(outcomes.count { $0 != .failed }, of: outcomes.count)
      let isDegraded = outcomes.contains(.degraded)
      let servers = (isMonolith ? [.web] : Service.allCases).flatMap(run.instances)
      let upCount = servers.count { run.condition(of: $0) != .down }
      let state: State = if served.whole < 100 { .bad } else if isDegraded { .waiting } else { .normal }
      let availability = Headline(
        .share(served), "availability", detail: isDegraded ? "degraded" : "", state: state)
      return [
        outcomes.isEmpty ? availability.unknown("no recent pages") : availability,
        Headline(.part(upCount, of: servers.count), "servers up"),
      ]
    }

    var flow: Flow {
      let web = run.instances(of: .web)
      let recsTitle =
        run.system.fallback
        ? Caption("recommendations (optional)", or: "recs (optional)", "recs")
        : Caption("recommendations", or: "recs")
      // The databases come last, as they do in their rack, so that no server moves between the pictures.
      let tiers = [
        Flow.Tier(run.instances(of: .recs).map(backend), title: isMonolith ? nil : recsTitle, textWidth: 10),
        Flow.Tier(
          web.map(webServer), title: isMonolith ? "monolith" : "web servers", textWidth: 19, labelWidth: 6),
        Flow.Tier(
          run.instances(of: .db).map(backend),
          title: isMonolith ? nil : Caption("database"), textWidth: 10, labelWidth: 6),
      ]
      return Flow(tiers: tiers, links: isMonolith ? [] : web.flatMap(links), remarks: remarks)
    }

    /// Shows the databases in their rack, behind its switch. They come last, since that's where a zone goes.
    var rackFlow: Flow {
      guard !isMonolith else { return flow }
      let web = run.instances(of: .web)
      let databases = run.instances(of: .db)
      // The switch isn't a node. Its failure is whatever blocks every link into the rack.
      let isRackCutOff = web.allSatisfy { server in
        databases.allSatisfy { run.link(from: server, to: $0).isBlocked }
      }
      let tiers = [
        Flow.Tier(run.instances(of: .recs).map(backend).map(shortened), textWidth: 10),
        Flow.Tier(web.map(webServer).map(shortened), textWidth: 17),
        Flow.Tier(
          databases.map(backend).map(shortened), textWidth: 10, labelWidth: 6,
          filter: Flow.Filter("switch", hasFailed: isRackCutOff)),
      ]
      return Flow(
        tiers: tiers, links: web.flatMap(links), remarks: remarks, zone: Flow.Zone("one rack", firstTier: 2))
    }

    /// Keeps only a station's first line, which leaves room for the rack's outline.
    private func shortened(_ station: Flow.Station) -> Flow.Station {
      var station = station
      station.card.lines.removeLast()
      station.ownCard?.lines.removeLast()
      return station
    }

    private func backend(_ node: NodeID) -> Flow.Station {
      guard !isMonolith, let service = run.latestProcess(at: node)?.service else {
        return Flow.Station(
          Card(node, [Card.Line("not in use", or: "unused", state: .muted), ""], state: .muted))
      }
      let role =
        if run.instances(of: service).first == node {
          "primary"
        } else if run.system.retry {
          "spare"
        } else {
          "unused spare"
        }
      func card(rate: Int, whenIdle idle: String = "idle") -> Card {
        let isIdle = rate == 0 || !run.isRunning(node)
        let load =
          isIdle ? Card.Line(idle, or: "idle", state: .muted) : Card.Line("\(rate) req/s", or: "\(rate)/s")
        if role != "primary", !isIdle { return Card(node, [load, Card.Line("filling in", or: "in use")]) }
        return Card(node, [load, Card.Line(role, or: role == "primary" ? role : "spare", state: .muted)])
      }
      // The node's own count covers the last second, so it would lag behind a fault.
      let callers = run.instances(of: .web).filter { run.canSend(from: $0, to: node) }
      let isUnreachable =
        callers.isEmpty && run.isRunning(node) && run.instances(of: .web).contains(where: run.isRunning)
      return Flow.Station(
        card(rate: traffic.rate(into: node, from: callers), whenIdle: isUnreachable ? "no callers" : "idle"),
        ownCard: card(rate: traffic.rate(into: node)))
    }

    private func webServer(_ node: NodeID) -> Flow.Station {
      let outcome = run.outcome(at: node)
      let status = run.isSilent(node) ? Caption("no pages", or: "none", state: .bad) : outcome?.caption
      var lines = [
        Card.Line(status ?? Caption("ready", state: .muted)),
        Card.Line("\(visitorRate) visitors/s", or: "", state: .muted),
      ]
      if isMonolith {
        lines.append(Card.Line(Caption("web + db + recs", or: "all in one", "", state: .muted)))
      }
      return Flow.Station(Card(node, lines, state: outcome == .failed ? .bad : .normal))
    }

    private func links(from web: NodeID) -> [Flow.Link] {
      guard let server = run.latestProcess(at: web) else { return [] }
      return [server.dbInstances, server.recsInstances].flatMap { instances -> [Flow.Link] in
        // Without failover, nothing ever calls the spares.
        instances.prefix(run.system.retry ? instances.count : 1).compactMap { instance -> Flow.Link? in
          let isSpare = instance != instances.first
          let rate = run.isRunning(web) ? traffic.rate(from: web, to: instance) : 0
          // Routes that are only on standby would tangle the picture, but a cut needs a wire to appear on.
          if isSpare, rate == 0, !run.link(from: web, to: instance).isCut { return nil }
          var link = Flow.Link(web, instance, rate: rate)
          link.revealsState = isSpare
          if rate == 0, isSpare || !run.isRunning(web) { link.state = .muted }
          if rate > 0, server.unresponsive.contains(instance) {
            link.rate = 0
            link.label = Caption("timeout", state: .bad)
            link.state = .bad
          }
          return link
        }
      }
    }

    /// Explains what the worst-off web server's visitors are getting, and why.
    private var remarks: [Remark] {
      let servers = run.instances(of: .web)
      if isMonolith {
        guard !servers.contains(where: run.isRunning), let web = servers.last else { return [] }
        return [Remark(Caption("Every feature is down with the monolith", state: .bad), about: web)]
      }
      let troubled = servers.filter { !culprits(at: $0).isEmpty }
      let failing = troubled.filter { run.outcome(at: $0) == .failed }
      guard let web = failing.last ?? troubled.last else { return [] }
      let silent = culprits(at: web).map(run.roster.name).joined(separator: ", ")
      let isShared = failing == servers && servers.allSatisfy { culprits(at: $0) == culprits(at: web) }
      let victims = isShared ? "all" : "\(run.roster.name(web))'s"
      let caption =
        switch run.outcome(at: web) {
        case .failed: Caption("\(silent) timed out, so \(victims) pages fail", or: "Pages fail", state: .bad)
        case .degraded:
          Caption("Fallback: popular movies replace recommendations", or: "Fallback", state: .waiting)
        case .full, nil:
          Caption("Failover: \(silent) timed out, so a spare answers", or: "Failover", state: .waiting)
        }
      return [Remark(caption, about: web)]
    }

    /// Returns the instances whose timeouts explain a web server's latest page.
    private func culprits(at web: NodeID) -> [NodeID] {
      guard let page = run.recentPage(of: web), let server = run.latestProcess(at: web) else { return [] }
      guard page.outcome == .full else {
        let instances = page.missingService == .db ? server.dbInstances : server.recsInstances
        return Array(instances.prefix(run.system.retry ? instances.count : 1))
      }
      return [server.dbInstances, server.recsInstances].flatMap { instances in
        instances.prefix(instances.firstIndex(where: page.sources.contains) ?? 0)
      }
    }
  }
}

extension Microservices.Outcome {
  /// Speaks only of the last page, since the next one may already be waiting for a dead server.
  fileprivate var caption: Caption {
    switch self {
    case .full: Caption("last page: full", or: "was ok", state: .good)
    case .degraded: Caption("last page: degraded", or: "degraded", state: .waiting)
    case .failed: Caption("last page: failed", or: "failed", state: .bad)
    }
  }
}

/// What both the diagram and the story need to know.
extension Simulation<Microservices> {
  func instances(of service: Microservices.Service) -> [NodeID] {
    replicas.map(\.id).filter { latestProcess(at: $0)?.service == service }
  }

  private var pages: Microservices.LatestPages { witness(Microservices.LatestPages.self) }

  func isRunning(_ node: NodeID) -> Bool { condition(of: node) == .up }

  func recentPage(of web: NodeID) -> Microservices.FinishedPage? {
    isRunning(web) ? pages.recentPage(of: web, at: now) : nil
  }

  /// Returns whether a web server has visitors, but isn't answering them at all.
  func isSilent(_ web: NodeID) -> Bool {
    isRunning(web) ? pages.isStuck(web, at: now) : isWorkloadOn
  }

  /// Returns what a web server's visitors are getting, or nil if it has had none lately.
  func outcome(at web: NodeID) -> Microservices.Outcome? {
    isSilent(web) ? .failed : recentPage(of: web)?.outcome
  }
}
