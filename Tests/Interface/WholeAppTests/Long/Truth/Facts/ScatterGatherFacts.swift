import Engine

@testable import Systems

extension ScatterGather: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} of {n} answered") { said, evidence in
        guard evidence.isGathering, said.counts[1] == evidence.shards.count else { return false }
        // Each server can answer for as many shards as there are replicas.
        let responders = Set(evidence.messages(.receive, "response", inLast: .seconds(3)).map(\.peer))
        return said.counts[0] <= responders.count * (evidence.global("replicas").int ?? 0)
      },
      Fact("{n} of the last {n} failed") { said, evidence in
        let recent = evidence.searches(inLast: .seconds(1))
        return said.counts == [recent.count { $0.status != .ok }, recent.count]
      },
      Fact("slow searches over") { $1.searches(inLast: .seconds(1)).allSatisfy(\.isAcknowledged) },
      Fact("{n} % slow searches") { said, evidence in
        let searches = evidence.finishedSearches
        let fastCount = searches.count {
          $0.status == .ok && $0.returned ?? evidence.now <= $0.invoked + .milliseconds(100)
        }
        return !evidence.searches(inLast: .seconds(3)).isEmpty
          && abs(said.numbers[0] - 100 + Double(100 * fastCount) / Double(searches.count)) <= 1
      },
      Fact("{time} for the slowest shard") { said, evidence in
        // Searches overlap, so the last one to finish isn't always the last one to start.
        let merge = evidence.lastEvent(.send) { $0.message?.kind == "merged" }?.time ?? .zero
        let isWaiting = evidence.field("pending_searches", of: evidence.root).int ?? 0 > 0
        return evidence.messages(.receive, "gather", inLast: .seconds(3)).contains {
          said.times[0].isRounded(from: merge - $0.time)
            || isWaiting && said.times[0].isRounded(from: evidence.now - $0.time)
        }
      },
      Fact("the whole search waits for") { _, evidence in
        evidence.isGathering && evidence.field("pending_searches", of: evidence.root).int ?? 0 > 0
      },
      Fact("missed the deadline") { _, evidence in
        evidence.lastEvent(.note) { $0.node == evidence.root } != nil
      },
      Fact("a duplicate took the place of") { $1.global("dedupe") == .bool(false) },
      Fact("hedged {node} answered for {node}") { said, evidence in
        let root = evidence.root
        return evidence.lastEvent(.send) { $0.node == root && $0.peer == said.nodes[0] } != nil
      },
      Fact("user idle") { _, evidence in !evidence.world.history.contains { $0.status == .pending } },
    ]
  }

  static var scripts: [[String]] {
    [
      ["wait 3s", "crash lb", "wait 1500ms", "wait 17s", "restart lb", "wait 2s"],
      ["wait 25ms", "wait 120ms", "wait 130ms", "wait 200ms", "set servers 5", "wait 1ms", "wait 100ms"],
      ["set replicas 1", "crash n7", "wait 300ms", "wait 400ms", "freeze root", "wait 300ms"],
      ["set dedupe off", "set hedge 0s", "crash n7", "crash n8", "wait 200ms", "wait 200ms"],
    ]
  }
}

extension Evidence {
  fileprivate var root: NodeID { nodes(named: "root")[0] }
  fileprivate var shards: [NodeID] { Array(nodes(named: "n").prefix(global("servers").int ?? 0)) }
  fileprivate var finishedSearches: [Operation] { world.history.suffix(200).filter { $0.returned != nil } }

  fileprivate func searches(inLast span: Duration) -> [Operation] {
    finishedSearches.filter { $0.returned ?? .zero >= now - span }
  }

  fileprivate func lastEvent(_ kind: TraceEntry.Kind, where isMatch: (TraceEvent) -> Bool) -> TraceEvent? {
    (0..<world.traceCount).last { world.traceKind($0) == kind && isMatch(world.traceEvent($0)) }.map(
      world.traceEvent)
  }

  /// Whether the aggregator is running and has recently heard of a search, and no later search has failed.
  fileprivate var isGathering: Bool {
    guard running.contains(root), let last = lastEvent(.receive, where: { $0.message?.kind == "gather" }),
      now - last.time <= .seconds(3)
    else { return false }
    return !finishedSearches.contains { !$0.isAcknowledged && $0.invoked > last.time }
  }
}
