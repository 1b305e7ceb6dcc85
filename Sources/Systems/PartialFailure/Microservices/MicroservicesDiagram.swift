import Diagrams
import Engine

extension Microservices: Illustrated {
  static func diagram(of run: Simulation<Microservices>, topics: [String]) -> Diagram {
    let picture = Picture(run: run)
    var diagram = Diagram(headlines: picture.headlines, picture.flow)
    diagram.messages = .routine
    return diagram
  }

  /// Describes one moment of a run.
  private struct Picture {
    let run: Simulation<Microservices>

    private static let visitsPerSecond = Int(1_000_000 / visitInterval.inMicroseconds)

    private var isMonolith: Bool { run.system.design == .monolith }

    private func nodes(of service: Service) -> [NodeID] {
      run.replicas.map(\.id).filter { run.latestProcess(at: $0)?.service == service }
    }

    /// Returns what a web server's visitors are getting, or nil before its first page.
    private func outcome(at web: NodeID) -> Outcome? {
      run.condition(of: web) == .up ? run.latestProcess(at: web)?.visits.lastOutcome : .failed
    }

    var headlines: [Headline] {
      let outcomes = nodes(of: .web).map(outcome)
      let served = outcomes.count { $0 != .failed } * 100 / max(1, outcomes.count)
      let isDegraded = outcomes.contains(.degraded)
      let servers = (isMonolith ? [.web] : Service.allCases).flatMap(nodes)
      let upCount = servers.count { run.condition(of: $0) != .down }
      return [
        Headline(
          "\(served)", unit: "%", "availability", detail: isDegraded ? "degraded" : "",
          state: served < 100 ? .bad : isDegraded ? .waiting : .normal),
        Headline("\(upCount)", unit: "of \(servers.count)", "servers up"),
      ]
    }

    var flow: Flow {
      let web = nodes(of: .web)
      let recsTitle =
        run.system.fallback
        ? Caption("recommendations (optional)", or: "recs (optional)", "recs")
        : Caption("recommendations (required)", or: "recs (required)", "recs")
      let tiers = [
        Flow.Tier(
          nodes(of: .db).map(backend),
          title: isMonolith ? nil : Caption("database (required)", or: "database"), textWidth: 10),
        Flow.Tier(
          web.map(webServer), title: isMonolith ? "monolith" : "web servers", textWidth: 14, labelWidth: 6),
        Flow.Tier(
          nodes(of: .recs).map(backend), title: isMonolith ? nil : recsTitle, textWidth: 10, labelWidth: 6),
      ]
      return Flow(tiers: tiers, links: isMonolith ? [] : web.flatMap(links), remarks: remarks)
    }

    private func backend(_ node: NodeID) -> Flow.Station {
      guard !isMonolith, let instance = run.latestProcess(at: node), let service = instance.service else {
        return Flow.Station(
          Card(node, [Card.Line("not in use", or: "unused", state: .muted), ""], state: .muted))
      }
      let rate = instance.recentRequests.count(at: run.now.microseconds)
      let role = nodes(of: service).first == node ? "primary" : run.system.retry ? "spare" : "unused spare"
      let load = rate == 0 ? Card.Line("idle", state: .muted) : Card.Line("\(rate) req/s", or: "\(rate)/s")
      return Flow.Station(
        Card(node, [load, Card.Line(role, or: role == "primary" ? role : "spare", state: .muted)]))
    }

    private func webServer(_ node: NodeID) -> Flow.Station {
      let outcome = outcome(at: node)
      var lines = [
        Card.Line(outcome?.caption ?? Caption("no visitors yet", or: "ready", state: .muted)),
        Card.Line("\(Self.visitsPerSecond) visitors/s", or: "", state: .muted),
      ]
      if isMonolith {
        lines.append(Card.Line(Caption("web + db + recs", or: "all in one", "", state: .muted)))
      }
      return Flow.Station(Card(node, lines, state: outcome == .failed ? .bad : .normal))
    }

    private func links(from web: NodeID) -> [Flow.Link] {
      guard let server = run.latestProcess(at: web) else { return [] }
      return [server.dbInstances, server.recsInstances].flatMap { instances in
        // Without failover, nothing ever calls the spares.
        instances.indices.prefix(run.system.retry ? instances.count : 1).map { index in
          let instance = instances[index]
          // A spare is only called after the instance before it has timed out.
          let isUsed = index == 0 || run.system.retry && server.unresponsive.contains(instances[index - 1])
          guard isUsed else { return Flow.Link(web, instance, state: .muted) }
          guard server.unresponsive.contains(instance) else {
            return Flow.Link(web, instance, rate: Self.visitsPerSecond)
          }
          return Flow.Link(web, instance, label: Caption("timeout", state: .bad), state: .bad)
        }
      }
    }

    /// Explains what the worst-off web server's visitors are getting, and why.
    private var remarks: [Flow.Remark] {
      let running = nodes(of: .web).filter { run.condition(of: $0) == .up }
      if isMonolith, running.isEmpty, let web = nodes(of: .web).last {
        return [Flow.Remark(at: web, Caption("Every feature is down with the monolith", state: .bad))]
      }
      let troubled = running.filter { run.latestProcess(at: $0)?.unresponsive.isEmpty == false }
      guard !isMonolith, let web = troubled.last(where: { outcome(at: $0) == .failed }) ?? troubled.last,
        let server = run.latestProcess(at: web)
      else { return [] }
      let silent = server.unresponsive.sorted().map(run.roster.name).joined(separator: ", ")
      let failing = troubled.filter { outcome(at: $0) == .failed }
      let victims = failing.count == nodes(of: .web).count ? "all" : "\(run.roster.name(web))'s"
      let caption =
        switch outcome(at: web) {
        case .failed:
          Caption(
            "No reply from \(silent), so \(victims) pages fail", or: "Pages fail", state: .bad)
        case .degraded:
          Caption("Fallback: popular movies replace recommendations", or: "Fallback", state: .waiting)
        case .full, nil:
          Caption("Failover: \(silent) timed out, so a spare answers", or: "Failover", state: .waiting)
        }
      return [Flow.Remark(at: web, caption)]
    }
  }
}

extension Microservices.Outcome {
  fileprivate var caption: Caption {
    switch self {
    case .full: Caption("full pages", or: "ok", state: .good)
    case .degraded: Caption("degraded pages", or: "partial", state: .waiting)
    case .failed: Caption("error pages", or: "errors", state: .bad)
    }
  }

}
