import Engine

/// What Kafka's nodes decide, as the trace and the story word it.
enum KafkaDecision: Reportable {
  // The controller
  case register(NodeID, isWiped: Bool)
  case elect(NodeID, partition: Int, replacing: NodeID?, timeout: Duration, as: Kafka.Candidacy)
  case dropSilent([NodeID], partition: Int, timeout: Duration)
  case alterISR(partition: Int, from: [NodeID], to: [NodeID])
  case rebalance(from: [NodeID], to: [NodeID], timeout: Duration)

  // A follower, a consumer and the bank
  case truncate([Kafka.Record], partition: Int, to: Int, leader: NodeID)
  case abandonPost
  case ignoreDuplicate(Kafka.Record)

  var note: Note? {
    switch self {
    case .register(let broker, _):
      "sees that \(broker) has restarted, so it must catch up before it counts as in sync"
    case .elect(let leader, let partition, _, _, let candidacy):
      "elects \(leader) leader of partition \(partition)\(candidacy.isUnclean ? " (unclean)" : "")"
    case .truncate(_, let partition, let end, let leader):
      "truncates partition \(partition) to offset \(end) to match \(leader)'s log"
    case .dropSilent, .alterISR, .rebalance, .abandonPost, .ignoreDuplicate: nil
    }
  }

  var telling: Telling? {
    switch self {
    case .register(let broker, let isWiped):
      return Telling(
        "learned that \(broker) had \(isWiped ? "lost its disk" : "restarted"), and might lack records",
        repeated: "learned {} times that a broker had restarted", isDetail: !isWiped)
    case .elect(let leader, let partition, let previous, let timeout, let candidacy):
      let cause: Note = previous.map { "heard nothing from \($0) for at least \(timeout), and " } ?? ""
      return Telling("\(cause)elected \(leader) to lead partition \(partition), \(candidacy.grounds)")
    case .dropSilent(let brokers, let partition, let timeout):
      return Telling(
        "dropped \(Note(brokers)) from partition \(partition)'s ISR, after at least \(timeout) of silence",
        repeated: "dropped \(Self.names(brokers)) from partition \(partition)'s ISR {} times, for silence")
    case .alterISR(let partition, let old, let new):
      return Self.isrChange(in: partition, from: old, to: new)
    case .rebalance(let old, let new, let timeout):
      let departed = old.filter { !new.contains($0) }
      let cause: Note =
        departed.isEmpty
        ? "counted \(Note(new.filter { !old.contains($0) })) as alive again"
        : "heard nothing from \(Note(departed)) for at least \(timeout)"
      let owners: Note = new.isEmpty ? "nobody" : Note(new)
      return Telling(
        "\(cause), and assigned the partitions to \(owners)",
        repeated: "rebalanced the consumer group {} times")
    case .truncate(let records, let partition, _, _):
      let erased = records.count == 1 ? "\(records[0].payment), which" : "\(records.count) records that"
      return Telling(
        "erased \(erased) partition \(partition)'s leader didn't have",
        repeated: "erased records that the leader lacked {} times")
    case .abandonPost:
      return Telling(
        "got no answer from the bank, but moved on, having already committed the offset",
        repeated: "moved on without an answer from the bank {} times, having already committed the offset")
    case .ignoreDuplicate(let record):
      return Telling(
        "recognized \(record.payment) as a duplicate, and didn't post it again",
        repeated: "recognized {} duplicates, and didn't post them again", isDetail: true)
    }
  }

  private static func isrChange(in partition: Int, from old: [NodeID], to new: [NodeID]) -> Telling? {
    let dropped = old.filter { !new.contains($0) }
    if !dropped.isEmpty {
      return Telling(
        "dropped \(Note(dropped)) from partition \(partition)'s ISR for lagging",
        repeated: "dropped \(names(dropped)) from partition \(partition)'s ISR {} times, for lagging")
    }
    let added = new.filter { !old.contains($0) }
    guard !added.isEmpty else { return nil }
    return Telling(
      "let \(Note(added)), now caught up, back into partition \(partition)'s ISR",
      repeated: "let \(names(added)), now caught up, back into partition \(partition)'s ISR {} times")
  }

  /// For a `repeated` text, which can't refer to a node.
  private static func names(_ ids: [NodeID]) -> String {
    listed(ids.map { Kafka.description.nodes[$0.index] })
  }
}

extension Kafka.Candidacy {
  fileprivate var grounds: String {
    switch self {
    case .inSync: "since it was in the ISR"
    case .eligible: "since it was among the last to leave the ISR"
    case .outOfSync: "though it was out of sync: an unclean election"
    case .wiped: "though it had lost its disk, since no other replica was eligible: an unclean election"
    }
  }
}
