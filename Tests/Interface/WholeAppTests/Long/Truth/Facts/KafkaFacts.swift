import Engine

@testable import CoreSystems
@testable import Systems

extension Kafka: Audited {
  static var facts: [Fact] { replicationFacts + consumerFacts }

  private static var replicationFacts: [Fact] {
    [
      Fact("{n} partition|partitions offline") { said, evidence in
        said.counts[0]
          == (0..<partitionCount).count { evidence.leader(of: $0).map(evidence.running.contains) != true }
      },
      Fact("{n} of 3 replicas in sync") { said, evidence in
        (0..<partitionCount).allSatisfy { said.counts[0] <= evidence.reachableReplicas(of: $0) }
      },
      Fact("{n} of 3 replicas in sync in partition {n}") {
        $0.counts[1] < partitionCount && $0.counts[0] <= $1.reachableReplicas(of: $0.counts[1])
      },
      Fact("{n} records not readable yet") { said, evidence in
        let readable = evidence.places("HW").reduce(0, +)
        return (1...max(1, evidence.rows("records").count - readable)).contains(said.counts[0])
      },
      Fact("partition 0 ISR n1 n2 n3 high watermark {n}") { said, evidence in
        let acknowledged = evidence.world.history.count { $0.isAcknowledged && $0.key == "ana" }
        guard said.counts[0] <= evidence.world.history.count else { return false }
        return said.counts[0] >= acknowledged || evidence.global("acks") != .text("all")
          || !evidence.rows("lost_acked").isEmpty
      },
      Fact("{node} is silent") { said, evidence in
        !evidence.messages(.receive, "heartbeat", inLast: .milliseconds(250)).contains {
          $0.peer == said.nodes[0]
        }
      },
      Fact("{node} leader has|ends {...} stale leader") { said, evidence in
        let broker = (evidence.world as? Simulation<Kafka>)?.replicas[said.nodes[0].index].process
        return broker?.ledPartitions.contains { evidence.leader(of: $0) != said.nodes[0] } == true
      },
      Fact("but the new leader has no copy") { _, evidence in
        !evidence.rows("lost_acked").isEmpty && evidence.trace(.note).contains { $0.node == controller }
      },
      Fact("but {node} came back with no copy") { said, evidence in
        !evidence.rows("lost_acked").isEmpty && evidence.running.contains(said.nodes[0])
      },
      Fact("partition {n} is down until the controller replaces its leader {node}") { said, evidence in
        evidence.leader(of: said.counts[0]) == said.nodes[0] && !evidence.running.contains(said.nodes[0])
      },
    ]
  }

  private static var consumerFacts: [Fact] {
    [
      Fact("{n} record|records of consumer lag") { said, evidence in
        // A leader that has lost its disk may have committed more than the followers know.
        let lag = zip(evidence.places("HW"), evidence.places("offset")).map { max(0, $0 - $1) }.reduce(0, +)
        return said.counts[0] == lag || said.counts[0] > lag && evidence.hasWipedBroker
      },
      Fact(
        "{n} posted again",
        equals: { $0.rows("records").count { $0["times"]?.int ?? 0 > 1 } }),
      Fact("{n} payment|payments lost or repeated") { said, evidence in
        let records = evidence.rows("records")
        let misposted =
          records.count { $0["times"]?.int ?? 0 > 1 } + records.count { $0["skipped"] == .bool(true) }
        return said.counts[0] == evidence.rows("lost_acked").count + misposted
      },
      Fact("{n} lost by the brokers", equals: { $0.rows("lost_acked").count }),
      Fact("some are at risk") { _, evidence in
        evidence.hasWipedBroker || evidence.rows("records").count > evidence.places("HW").reduce(0, +)
      },
      Fact("posted twice") { $1.rows("records").contains { $0["times"] == .int(2) } },
      Fact("posted {n} times") { said, evidence in
        evidence.rows("records").contains { $0["times"] == .int(said.counts[0]) }
      },
      Fact("{n} skipped") { said, evidence in
        said.counts[0] == evidence.rows("records").count { $0["skipped"] == .bool(true) }
      },
      Fact("reached the bank again but was posted only once") { _, evidence in
        let arrivals = evidence.trace(.receive).count { $0.message?.kind == "post" }
        return arrivals > (evidence.diskField("posted", of: bank)?.list.count ?? 0)
      },
      Fact("was never posted") { $1.rows("records").contains { $0["skipped"] == .bool(true) } },
      Fact("{node} reads partition {n} fetching") { said, evidence in
        evidence.running.contains(said.nodes[0])
          && evidence.field("reads", of: said.nodes[0]) == .list([.int(said.counts[0])])
      },
    ]
  }

  static var scripts: [[String]] {
    let duplicate = ["set commit after", "wait 1s", "cut bank>consumer1", "wait 1s", "heal"]
    let loss = ["set acks one", "wait 1s", "cut n1>n2", "cut n1>n3", "wait 600ms", "crash n1"]
    return [
      // These go on for long enough that the bad records are no longer among the recent ones.
      duplicate + ["wait 1s", "wait 40s"],
      ["set commit after", "wait 2s", "cut bank>consumer2"] + Array(repeating: "wait 300ms", count: 7),
      loss + ["wait 2s", "wait 20s"],
      ["set commit before", "wait 1s", "cut consumer1>bank", "wait 1s", "heal", "wait 2s", "wait 40s"],
      ["wait 1s", "cut bank>consumer1", "wait 1s", "heal", "wait 500ms"],
      ["wait 1s", "partition n1 | rest", "wait 1220ms"],
      ["wait 1s", "crash n1", "wait 4s", "crash controller wipe", "wait 1s"],
      ["set workload off", "op producer send ana 1", "wait 110ms", "crash n1 wipe", "wait 10ms"],
      ["set workload off", "set unclean on", "op producer send ana 1", "wait 300ms", "crash n2", "crash n3"]
        + ["wait 2s", "crash n1 wipe", "wait 2s", "restart n1", "wait 3s"],
    ]
  }
}

extension Evidence {
  /// Returns the leader that the controller announced last.
  fileprivate func leader(of partition: Int) -> NodeID? {
    let source = ([Kafka.controller] + Kafka.brokers).compactMap {
      (world as? Simulation<Kafka>)?.replicas[$0.index].disk
    }
    let announced = source.map(\.cluster).max { $0.change < $1.change } ?? Kafka.ClusterMetadata()
    return announced.partitions[partition].leader
  }

  fileprivate func reachableReplicas(of partition: Int) -> Int {
    let leader = leader(of: partition).flatMap { running.contains($0) ? $0 : nil }
    return (leader.map(reach) ?? running).count(where: Kafka.brokers.contains)
  }

  /// Returns a marker's position in each partition.
  fileprivate func places(_ mark: String) -> [Int] {
    rows("places").filter { $0["mark"] == .text(mark) }.map { $0["index"]?.int ?? 0 }
  }

  fileprivate var hasWipedBroker: Bool { wipedNodes.contains { Kafka.brokers.contains($0) } }
}
