import Engine

@testable import Systems

extension ReplicatedKV: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} of {n} replicas up") { $0.counts == [$1.liveNodes.count, $1.nodes.count] },
      Fact("{n} up to date", equals: \.currentCount),
      Fact("the data is still available") { _, evidence in evidence.wouldReadData },
      Fact("a total outage") { _, evidence in evidence.running.isEmpty },
      Fact("{node} stale {n} write|writes behind") { said, evidence in
        let log = evidence.log(of: said.nodes[0])
        return evidence.leaderLog.starts(with: log) && evidence.leaderLog.count - log.count == said.counts[0]
      },
      Fact("{node} differs from the leader") { !$1.leaderLog.starts(with: $1.log(of: $0.nodes[0])) },
      Fact("leader down") { $1.condition(of: NodeID(0)) == .down },
      Fact("the leader has lost data") { $1.leaderLog.isEmpty || !$1.rows("lost_acked").isEmpty },
      Fact("{time} latency") { said, evidence in
        evidence.world.history.contains {
          said.times[0].isRounded(from: ($0.returned ?? evidence.now) - $0.invoked)
        }
      },
      Fact("{time} latency so far") { said, evidence in
        evidence.world.history.contains {
          $0.status == .pending && said.times[0].isRounded(from: evidence.now - $0.invoked)
        }
      },
      Fact("{time} latency last {word}") { $1.justEnded($0.words[0], .ok, after: $0.times[0]) },
      Fact("{time} latency the {word} timed out") {
        $1.justEnded($0.words[0], .timeout, after: $0.times[0])
      },
    ]
  }

  static var scripts: [[String]] {
    [
      ["wait 1s", "set workload off", "wait 1s", "crash n2", "crash n3", "wait 100ms"],
      [
        "set workload off", "wait 1s", "cut n1>n2", "op user write greeting ciao", "wait 500ms", "crash n1",
        "crash n3", "wait 100ms",
      ],
      ["wait 1s", "set workload off", "set reads leader", "wait 1s", "crash n1", "wait 100ms"],
      [
        "wait 1s", "set workload off", "wait 1s", "crash n1 wipe", "restart n1", "wait 1s",
        "op n1 write greeting bye", "wait 1s",
      ],
      ["wait 1s", "set workload off", "wait 1s", "crash n1", "crash n2 wipe", "restart n2", "wait 1s"],
      ["wait 1s", "set workload off", "crash n2", "crash n3", "op user read greeting", "wait 1100ms"],
    ]
  }
}

extension Evidence {
  fileprivate func log(of node: NodeID) -> [Value] { field("log", of: node).list }
  fileprivate var leaderLog: [Value] { log(of: NodeID(0)) }

  /// The number of replicas that have the leader's data, if that includes everything that was acknowledged.
  fileprivate var currentCount: Int {
    leaderLog.isEmpty || !rows("lost_acked").isEmpty ? 0 : nodes.count { log(of: $0) == leaderLog }
  }

  /// Whether a read would return data, found by trying one in a copy of the run.
  fileprivate var wouldReadData: Bool {
    var copy = world
    let text = CommandText(roster: world.roster, schema: world.schema)
    guard (try? copy.apply(text.parse("op user read greeting"), by: .learner)) != nil else { return false }
    copy.run(until: now + .seconds(2))
    let read = copy.operation(world.operationCount)
    return read.isAcknowledged && read.output ?? .none != Value.none && !copy.isStaleRead(read.number)
  }

  fileprivate func justEnded(_ kind: String, _ status: Operation.Status, after latency: Duration) -> Bool {
    guard let last = world.history.last, let end = last.returned else { return false }
    return last.kind == kind && last.status == status && latency.isRounded(from: end - last.invoked)
      && now - end <= .seconds(3)
  }
}
