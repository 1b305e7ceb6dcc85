import Engine

extension Shop {
  /// One change on its way through the fleet, and the rules for judging it from the servers' reports.
  struct Rollout: Sendable {
    enum Strategy: String, CaseIterable, Sendable { case waves, all }

    enum Status: String, CaseIterable, Sendable {
      case rolling
      /// It failed its check, and is waiting for an operator.
      case halted
      case done
      case reverted
    }

    typealias Reports = [NodeID: Installation.Report]

    /// Fewer errors than this could be bad luck.
    private static let minErrorCount = 3
    /// A wave that has served fewer requests than this has proved nothing, however long it has baked.
    private static let minSuccessCount = 5

    var candidate: Setup
    let name: String
    let waves: [[NodeID]]
    var waveIndex = 0
    var status = Status.rolling

    var isActive: Bool { status == .rolling || status == .halted }
    var wave: [NodeID] { waves[waveIndex] }

    func hasReached(_ server: NodeID) -> Bool { waves[...waveIndex].contains { $0.contains(server) } }

    /// Returns waves that start with one canary and then double, one cell after another. None takes more
    /// than half of a cell out of rotation, unless the cell has only one server.
    static func waves(_ strategy: Strategy, in shop: Shop) -> [[NodeID]] {
      var waves: [[NodeID]] = []
      var plannedCount = 0
      for fleet in shop.topology.fleets {
        let inService = shop.balancer.fleet.registered(among: fleet)
        for cell in shop.deploys.cells.groups(of: fleet) {
          var rest = cell.filter { inService.contains($0) && !waves.joined().contains($0) }
          let maxSize = rest.count / 2
          while !rest.isEmpty {
            let size = max(1, min(plannedCount, maxSize, rest.count))
            waves.append(Array(rest.prefix(size)))
            rest.removeFirst(size)
            plannedCount += size
          }
        }
      }
      // That includes servers that are out of service, so adding one is no way around a bad change.
      return strategy == .all && !waves.isEmpty ? [shop.topology.nodes(.web)] : waves
    }

    /// Returns how long every server in the wave has run the change, or nil if one isn't known to run it.
    func timeBaked(_ reports: Reports) -> Duration? {
      let ages = wave.compactMap { reports[$0] }.filter { $0.running == candidate }.map { $0.time - $0.since }
      return ages.count == wave.count ? ages.min() : nil
    }

    func hasBaked(for bakeTime: Duration, _ reports: Reports) -> Bool {
      guard let time = timeBaked(reports), time >= bakeTime else { return false }
      let counts = wave.compactMap { reports[$0]?.counts }.reduce(ErrorCounts(), +)
      return counts.requestCount - counts.errorCount >= Self.minSuccessCount
    }

    /// Returns the counts of the servers that run the change, if they're doing clearly worse than the rest.
    ///
    /// The comparison keeps an unrelated outage from being blamed on the change. It also means that a change
    /// which makes the *other* servers fail goes unnoticed.
    ///
    /// - Parameter baseline: An early report from each server, before which its errors don't count.
    func regression(in reports: Reports, since baseline: Reports, tolerancePercent: Int) -> ErrorCounts? {
      var updated = ErrorCounts()
      var control = ErrorCounts()
      for server in waves.joined() {
        guard let report = reports[server] else { continue }
        if report.running == candidate {
          updated = updated + report.counts
        } else if let first = baseline[server], first.since == report.since {
          control = control + (report.counts - first.counts)
        }
      }
      let limit = 2 * control.errorPPM + tolerancePercent * 10_000
      return updated.errorCount >= Self.minErrorCount && updated.errorPPM > limit ? updated : nil
    }
  }

  /// Checks that a release which fails every request never gets to all of the web servers.
  struct BlastMonitor: Monitor {
    private var brokenServers: Set<NodeID> = []

    mutating func accepts(_ step: Step<Machine>) -> Bool {
      switch step.trigger {
      case .start, .timer(.restarted): break
      case .message(let message, _): guard case .assign = message.body else { return true }
      default: return true
      }
      guard let server = step.process[WebServer.self] else { return true }
      guard server.installation.running.has(.broken) else {
        brokenServers.remove(step.node)
        return true
      }
      brokenServers.insert(step.node)
      return brokenServers.count < max(2, server.host.shop.topology.nodes(.web).count)
    }
  }
}
