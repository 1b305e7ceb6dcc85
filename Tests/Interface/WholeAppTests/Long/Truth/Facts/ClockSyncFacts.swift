import Engine

@testable import Systems

extension ClockSync: Audited {
  static var facts: [Fact] {
    [
      Fact("{time} clock error", .lasting) { $0.times[0].isRounded(from: max($1.error, .zero - $1.error)) },
      Fact("{time} measured offset") { said, evidence in
        evidence.running.contains(evidence.site) && evidence.pollsSinceResponse <= 1
          && evidence.field("offset", of: evidence.site).time.map(said.times[0].isRounded) == true
      },
      Fact("give or take {time}") { said, evidence in
        evidence.pollsSinceResponse <= 1
          && evidence.nodes.compactMap { evidence.field("bound", of: $0).time }.contains(
            where: said.times[0].isRounded)
      },
      Fact("{n} polls timed out") { said, evidence in
        // A slow server's responses come too late to count.
        said.counts[0] == evidence.field("missed", of: evidence.site).int
          && (evidence.pollsSinceResponse >= said.counts[0] || evidence.global("turnaround") != .time(.zero))
      },
      Fact("an earlier sample had a lower RTT") { _, evidence in
        let request = evidence.trace(.send).last { $0.node == evidence.site }
        let response = evidence.trace(.receive).last { $0.node == evidence.site }
        guard let request, let response, let best = evidence.field("delay", of: evidence.site).time else {
          return false
        }
        return response.time - request.time > best
      },
      Fact("really {time} fast") { $0.times[0].isRounded(from: $1.error) },
      Fact("asymmetric delays hide a {time} error") { said, evidence in
        let error = max(evidence.error, .zero - evidence.error)
        return error > said.times[0] / 2 && error < said.times[0] * 2
      },
      Fact("the lease expired {time} early") { said, evidence in
        guard let lease = evidence.world.history.last, let length = lease.output?.time,
          let end = lease.returned
        else { return false }
        return said.times[0].isRounded(from: lease.invoked + length - end)
      },
    ]
  }

  static var scripts: [[String]] {
    let lease = ["wait 2s", "op site lease 10s", "wait 1s"]
    return [
      ["link site>server 250ms", "op site lease 10s", "wait 1500ms", "clock site +3s", "wait 10ms"],
      ["set lease_by wall", "set samples 8", "set step_above 128ms"] + lease + [
        "clock site +9s", "wait 600ms",
      ],
      ["set samples 8", "wait 2500ms", "link site>server 300ms", "wait 1s"],
      lease + ["crash site", "wait 1s"],
    ]
  }
}

extension Evidence {
  fileprivate var site: NodeID { nodes[1] }
  fileprivate var error: Duration { world.node(site).clock - now }

  fileprivate var pollsSinceResponse: Int {
    let response = trace(.receive).last { $0.node == site }?.index ?? 0
    return trace(.send).count { $0.node == site && $0.index > response }
  }
}
