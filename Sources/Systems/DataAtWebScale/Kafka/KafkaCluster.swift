import Engine

/// The metadata that Kafka's controller keeps, and its rules for the ISR and for electing leaders.
extension Kafka {
  /// Who leads a partition, in which epoch, and who is in sync. Each change has a version.
  struct Leadership: Equatable, Sendable {
    var leader: NodeID?
    private(set) var inSync: [NodeID]
    /// Replicas that left the ISR as it fell below its minimum size. The high watermark hasn't moved since,
    /// so they still have every committed record and can safely lead (KIP-966).
    private(set) var eligible: [NodeID] = []
    var epoch = 1
    var version = 1

    mutating func setInSync(_ replicas: [NodeID], minimum: Int) {
      let complete = inSync + eligible
      eligible = replicas.count >= minimum ? [] : complete.filter { !replicas.contains($0) }
      inSync = replicas
    }

    /// Takes a restarted broker out of the ISR, since it may have lost records.
    fileprivate mutating func remove(_ broker: NodeID, isWiped: Bool, minimum: Int) {
      setInSync(inSync.filter { $0 != broker }, minimum: minimum)
      if leader == broker { leader = nil }
      // If it had the last complete log, there is no better leader to wait for.
      if isWiped, inSync + eligible != [broker] { eligible.removeAll { $0 == broker } }
    }

    /// Drops dead brokers from the ISR, and replaces the leader if it's one of them.
    ///
    /// - Returns: whether the election was unclean, so that the new leader may lack committed records.
    mutating func elect(among alive: [NodeID], _ settings: Kafka) -> Bool {
      setInSync(inSync.filter(alive.contains), minimum: settings.minInSync)
      if let leader, inSync.contains(leader) { return false }
      let clean = inSync.first ?? eligible.first(where: alive.contains)
      leader = clean ?? (settings.unclean ? brokers.first(where: alive.contains) : nil)
      guard let leader else { return false }
      epoch += 1
      if inSync.isEmpty { setInSync([leader], minimum: settings.minInSync) }
      if clean == nil { eligible = [] }
      return clean == nil
    }
  }

  /// The broker process that the controller knows about.
  struct Registration: Equatable, Sendable {
    /// The random number that the process picked when it started; 0 for the original process.
    var incarnation = 0
    /// The broker epoch, which goes up with each registration.
    var epoch = 0
  }

  /// What the controller has decided, and the offsets that consumers have committed.
  struct Cluster: Sendable {
    var change = 1
    var generation = 1
    var partitions = (0..<Kafka.partitions).map { Leadership(leader: brokers[$0], inSync: brokers) }
    var readers = consumers
    var offsets = Array(repeating: 0, count: Kafka.partitions)
    var registrations = brokers.map { _ in Registration() }

    /// The share of a consumer.
    func partitions(of consumer: NodeID) -> [Int] {
      guard let place = readers.firstIndex(of: consumer) else { return [] }
      return partitions.indices.filter { $0 % readers.count == place }
    }

    /// Gives a restarted broker a new broker epoch and removes it from every ISR.
    mutating func register(_ broker: NodeID, incarnation: Int, isWiped: Bool, minInSync: Int) {
      registrations[broker.index].incarnation = incarnation
      registrations[broker.index].epoch += 1
      for partition in partitions.indices {
        partitions[partition].remove(broker, isWiped: isWiped, minimum: minInSync)
        // This voids ISR changes in flight, which may rest on what the old process had fetched (KIP-903).
        partitions[partition].version += 1
      }
    }
  }
}
