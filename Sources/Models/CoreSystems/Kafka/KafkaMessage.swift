import Engine

extension Kafka {
  enum Message: NamedKinds {
    /// Reports that a node is alive. `change` is the version of its metadata.
    case heartbeat(change: Int)
    case metadata(ClusterMetadata)
    /// A leader's request to change the in-sync replica set (ISR). It's ignored unless `version` is still
    /// current.
    case alterISR(partition: Int, inSync: [NodeID], version: Int)
    case forward(Record, CallID)
    /// Requests the records starting at offset `from`. `after` is the epoch of the preceding record.
    case fetch(partition: Int, from: Int, after: Int, watermark: Int, epoch: Int, brokerEpoch: Int)
    case records([Record], partition: Int, from: Int, watermark: Int, epoch: Int)
    /// Tells a follower that its log diverges from the leader's at offset `to`. `from` and `after` echo the
    /// follower's fetch.
    case truncate(to: Int, partition: Int, from: Int, after: Int, epoch: Int)
    case post(LedgerEntry)
    case posted(partition: Int, offset: Int)
    case commit(partition: Int, offset: Int, generation: Int)
    case committed(partition: Int, offset: Int)
    /// Tells the controller that a broker has restarted. The broker won't lead or fetch until it's
    /// registered.
    case register(incarnation: Int, isWiped: Bool)
  }
}

extension Kafka.Message: RequestCarrying {
  var forwardedCall: CallID? { if case .forward(_, let call) = self { call } else { nil } }

  func isWork(for operation: Int) -> Bool {
    guard case .records(let records, _, _, _, _) = self else { return false }
    return records.contains { $0.call == operation }
  }
}
