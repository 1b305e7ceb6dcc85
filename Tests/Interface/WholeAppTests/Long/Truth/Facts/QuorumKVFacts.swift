import Engine

@testable import Systems

extension QuorumKV: Audited {
  static var facts: [Fact] {
    Fact.stampedValues(replicaCount: \.replicaCount) + [
      Fact("clock skew gave the older write the higher timestamp") { _, evidence in
        let history = evidence.world.history.filter(\.isAcknowledged)
        guard evidence.isLatestReadStale, let read = history.last(where: { $0.effect == .read }) else {
          return false
        }
        // The clock has to belong to the coordinator of the write that the read returned, or of a later one.
        let writes = history.filter { $0.effect == .write }.drop { $0.input != read.output }
        return writes.contains { !evidence.world.clockChanges(of: $0.node).isEmpty }
      },
      Fact("{node} answered after losing its disk") { said, evidence in
        evidence.isLatestReadStale && evidence.wipedNodes.contains(said.nodes[0])
      },
      Fact("stale read {node} read") { $1.isLatestReadStale },
      Fact("the read quorum missed the latest write") { $1.isLatestReadStale },
      Fact("it began before the write was acknowledged") { _, evidence in
        let history = evidence.world.history
        guard let read = history.last, !evidence.isLatestReadStale else { return false }
        return history.contains { $0.effect == .write && $0.returned ?? .zero >= read.invoked }
      },
      Fact("N {n} W {n} R") { $0.counts.map(Value.int) == ["n", "w"].map($1.global) },
      Fact("R W isn't above N") { !$1.quorumsOverlap },
      Fact("every read quorum overlaps every write quorum") { $1.quorumsOverlap },
    ]
  }

  static var scripts: [[String]] {
    let write = ["set workload off", "op west write x 1", "wait 1s"]
    let read = ["op mid read x", "wait 500ms"]
    let skew = [
      "clock n1 +5s", "op west write x 2", "wait 500ms", "op mid write x 3", "wait 30ms", "wait 1s",
    ]
    let wipes = ["crash n1 wipe", "restart n1", "crash n2 wipe", "restart n2", "isolate n3"]
    let missedWrite = ["set r 1", "cut n1-n3", "op west write x 2", "wait 500ms"]
    return [
      write + wipes + ["op west read x", "wait 500ms"],
      write + skew + read,
      write + ["set r 1", "op west write x 2"] + read,
      ["set n 4", "set w 4", "set r 4", "wait 1s", "set w 1", "set r 1", "set n 1", "wait 1s"],
      write + ["cut n1-n3"] + skew + read,
      // Neither the skewed clock nor the later change to `r` is the reason for this stale read.
      write + ["clock n2 +5s"] + missedWrite + read + ["set r 2", "wait 10ms"],
      write + ["set reads leader", "crash n1", "op mid write x 2", "wait 500ms"],
      // A stale read still counts after many more requests.
      write + missedWrite + read + ["heal", "set r 2", "set workload on", "wait 12s"],
    ]
  }
}

extension Evidence {
  fileprivate var replicaCount: Int { min(global("n").int ?? 0, nodes.count) }

  fileprivate var quorumsOverlap: Bool { (global("r").int ?? 0) + (global("w").int ?? 0) > replicaCount }

  fileprivate var isLatestReadStale: Bool {
    rows("ops").last { $0["kind"] == .text("read") && $0["acked"] == .bool(true) }?["stale"] == .bool(true)
  }
}
