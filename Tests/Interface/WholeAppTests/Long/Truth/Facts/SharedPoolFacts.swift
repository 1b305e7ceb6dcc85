import Engine

@testable import Systems

extension SharedPool: Audited {
  static var facts: [Fact] {
    [
      Fact("{time} p99 latency for {node}") { $1.isRecentP99($0.times[0], of: $0.nodes[0]) },
      Fact("{node} p99 {time}") { $1.isRecentP99($0.times[0], of: $0.nodes[0]) },
      Fact("{node} {n} req s") { said, evidence in
        evidence.running.contains(said.nodes[0])
          && said.counts[0] == evidence.scheduledRate(of: said.nodes[0])
      },
      Fact("{n} of {n} servers busy") { said, evidence in
        evidence.running.contains(evidence.pool) && said.counts[1] == evidence.serverCount
          && said.counts[0] == min(said.counts[1], evidence.work.count { $0 != "." })
      },
      Fact("{node} has {n} server|servers") { said, evidence in
        let initial = evidence.world.roster.name(said.nodes[0]).first
        return said.counts[0] == evidence.work.count { $0 == initial }
      },
      Fact("everyone waits behind {node}") { said, evidence in
        let jobs = evidence.jobsAtPool
        return evidence.world.roster.name(said.nodes[0]) == "videos"
          && jobs.allSatisfy { $0 <= jobs[said.nodes[0].index] + evidence.serverCount }
      },
      Fact("backlog mostly delays {node} itself") { said, evidence in
        let jobs = evidence.jobsAtPool
        return jobs.reduce(0, +) - jobs[said.nodes[0].index] <= 20 + evidence.serverCount
      },
      Fact("{node} is held to its quota") { said, evidence in
        let initial = evidence.world.roster.name(said.nodes[0]).first
        return evidence.work.count { $0 == initial } >= max(1, evidence.serverCount / 3)
      },
      Fact("overloaded {n} req s") { said, evidence in
        let senders = evidence.running.filter {
          $0 != evidence.pool && evidence.isOpen(from: $0, to: evidence.pool)
        }
        return said.counts[0] > 25 * evidence.serverCount && evidence.running.contains(evidence.pool)
          && said.counts[0] == senders.map(evidence.scheduledRate).reduce(0, +)
      },
      Fact("working through a backlog") { $1.jobsAtPool.reduce(0, +) > 50 },
      Fact("a burst begins") { _, evidence in
        evidence.reach(of: evidence.pool).contains(NodeID(2)) && evidence.now.microseconds / 1_000_000 == 4
      },
    ]
  }

  static var scripts: [[String]] {
    [
      ["experiment 1", "wait 4010ms", "wait 2990ms"] + Array(repeating: "wait 400ms", count: 8),
      ["set policy fifo", "set servers 2", "wait 3s"],
    ]
  }
}

extension Evidence {
  fileprivate var pool: NodeID { nodes[nodes.count - 1] }
  fileprivate var serverCount: Int { global("servers").int ?? 0 }

  /// Returns a tenant's load for the hour in which it last ran. A run starts at 8:00, at an hour a second.
  fileprivate func scheduledRate(of tenant: NodeID) -> Int {
    let events = (0..<world.traceCount).reversed().lazy.map(world.traceEvent)
    let latest = events.first { $0.node == tenant && [.timer, .receive, .boot].contains($0.kind) }
    let hour = (8 + (latest?.time.microseconds ?? 0) / 1_000_000) % 24
    if tenant.index == 2 { return hour == 12 ? global("burst").int ?? 0 : 0 }
    return (8..<20).contains(hour) == (tenant.index == 0) ? 70 : 10
  }

  /// The initial of the tenant that each server is working for.
  fileprivate var work: String { field("work", of: pool).unquotedText }

  /// For each tenant, how many requests the pool has received and not yet answered.
  fileprivate var jobsAtPool: [Int] {
    var jobs = nodes.map { _ in 0 }
    for event in (0..<world.traceCount).reversed().lazy.map(world.traceEvent) where event.node == pool {
      if event.kind == .boot { break }
      guard let message = event.message else { continue }
      if event.kind == .receive { jobs[message.from.index] += 1 }
      if event.kind == .send { jobs[message.to.index] -= 1 }
    }
    return jobs
  }

  fileprivate func isRecentP99(_ p99: Duration, of tenant: NodeID) -> Bool {
    guard running.contains(tenant), let exact = field("p99", of: tenant).time else { return false }
    let recent = (0..<world.traceCount).reversed().lazy.map(world.traceEvent)
      .prefix { now - $0.time <= .seconds(3) }
    let hasResponse = recent.contains { $0.kind == .receive && $0.node == tenant }
    return p99.isRounded(from: exact) && (hasResponse || exact >= global("timeout").time ?? .zero)
  }
}
