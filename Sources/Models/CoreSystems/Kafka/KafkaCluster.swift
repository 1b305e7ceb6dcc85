import Engine

/// The controller's metadata, and its rules for maintaining the in-sync replica set (ISR) and electing
/// leaders.
extension Kafka {
  /// What the controller knew about a broker when it elected it.
  enum Candidacy: Sendable {
    case inSync, eligible, outOfSync
    /// It had lost its disk, but no other replica was in sync or eligible.
    case wiped

    /// Whether the new leader may lack committed records.
    var isUnclean: Bool { self == .outOfSync || self == .wiped }
  }

  /// A partition's leader, leader epoch and ISR. `version` goes up with every change.
  struct PartitionState: Equatable, Sendable {
    var leader: NodeID?
    private(set) var inSync: [NodeID]
    /// Replicas that left the ISR as it fell below its minimum size. The high watermark hasn't moved since,
    /// so they still have every committed record and can safely lead (KIP-966).
    private(set) var eligible: [NodeID] = []
    var epoch = 1
    var version = 1

    mutating func setInSync(_ replicas: [NodeID], minimum: Int) {
      let upToDateReplicas = inSync + eligible
      eligible = replicas.count >= minimum ? [] : upToDateReplicas.filter { !replicas.contains($0) }
      inSync = replicas
    }

    /// Removes a restarted broker from the ISR, and as leader, since it may have lost records.
    fileprivate mutating func remove(_ broker: NodeID, isWiped: Bool, minimum: Int) {
      setInSync(inSync.filter { $0 != broker }, minimum: minimum)
      if leader == broker { leader = nil }
      // A broker with a wiped disk is no longer eligible. The exception is when it's the only candidate left,
      // because then there's no better leader to wait for.
      if isWiped, inSync + eligible != [broker] { eligible.removeAll { $0 == broker } }
    }

    /// Drops dead brokers from the ISR, and elects a leader if the partition has no live one.
    ///
    /// - Parameter wiped: A broker that has just reported losing its disk.
    /// - Returns: The grounds for the election, or nil if there wasn't one.
    mutating func electLeader(among liveNodes: [NodeID], wiped: NodeID?, settings: Kafka) -> Candidacy? {
      setInSync(inSync.filter(liveNodes.contains), minimum: settings.minInSync)
      if let leader, inSync.contains(leader) { return nil }
      // Only in-sync and eligible replicas are sure to have every committed record. Followers truncate to
      // match their leader, so electing any other can erase acknowledged writes everywhere.
      let cleanCandidate = inSync.first ?? eligible.first(where: liveNodes.contains)
      leader =
        cleanCandidate ?? (settings.allowsUncleanElection ? brokers.first(where: liveNodes.contains) : nil)
      guard let leader else { return nil }
      epoch += 1
      guard inSync.isEmpty else { return .inSync }
      setInSync([leader], minimum: settings.minInSync)
      if cleanCandidate != nil { return leader == wiped ? .wiped : .eligible }
      eligible = []
      return .outOfSync
    }
  }

  /// The controller's record of which process is currently running on a broker.
  struct Registration: Equatable, Sendable {
    /// The random number that the process picked when it started; 0 for the original process.
    var incarnation = 0
    /// The broker epoch, which goes up with each registration.
    var epoch = 0
  }

  /// The cluster metadata that the controller broadcasts, including the consumer group's committed offsets.
  struct ClusterMetadata: Sendable {
    /// The metadata's version, which goes up with every broadcast.
    var change = 1
    /// The consumer group's generation, which goes up with every rebalance.
    var generation = 1
    var partitions = (0..<Kafka.partitionCount).map { PartitionState(leader: brokers[$0], inSync: brokers) }
    /// The live members of the consumer group.
    var readers = consumers
    /// The group's committed offset in each partition, which is the next record to process.
    var offsets = Array(repeating: 0, count: Kafka.partitionCount)
    var registrations = brokers.map { _ in Registration() }

    /// Returns whether a consumer that last saw `previous` has missed a whole generation, during which
    /// another consumer may have owned any of its partitions.
    func skipsGeneration(after previous: Int) -> Bool { generation > previous + 1 }

    /// Returns the numbers of the partitions assigned to `consumer`. Partitions are distributed round-robin.
    func partitions(of consumer: NodeID) -> [Int] {
      guard let position = readers.firstIndex(of: consumer) else { return [] }
      return partitions.indices.filter { $0 % readers.count == position }
    }

    /// Gives a restarted broker a new broker epoch and removes it from every ISR.
    mutating func register(_ broker: NodeID, incarnation: Int, isWiped: Bool, minInSync: Int) {
      registrations[broker.index].incarnation = incarnation
      registrations[broker.index].epoch += 1
      for partition in partitions.indices {
        partitions[partition].remove(broker, isWiped: isWiped, minimum: minInSync)
        // Invalidate in-flight ISR changes, which may be based on what the old process fetched (KIP-903).
        partitions[partition].version += 1
      }
    }
  }
}
