import Engine

extension Shop {
  /// What a server has heard about the databases, as it would from a service discovery agent.
  struct Directory: Sendable {
    enum ReadSource: String, CaseIterable, Sendable { case primary, nearest }

    /// The newest epoch of each shard that has failed over.
    private var epochs: [Int: Int] = [:]
    /// The second in which each database last advertised itself.
    private var lastHeard: [NodeID: Int] = [:]
    private var second = 0

    mutating func tick() { second += 1 }

    mutating func hear(from database: NodeID, epoch: Int, in topology: Topology) {
      lastHeard[database] = second
      if let shard = topology.shard(of: database), epoch > epochs[shard] ?? 1 { epochs[shard] = epoch }
    }

    func epoch(ofShard shard: Int) -> Int { epochs[shard] ?? 1 }

    func isAlive(_ database: NodeID) -> Bool { second - (lastHeard[database] ?? 0) <= 2 }
  }
}

extension Shop.Host {
  /// Returns the database that this server takes for the primary of a shard, by its index in `shards`.
  func primary(ofShard shard: Int) -> NodeID {
    Shop.Replication.owner(ofEpoch: directory.epoch(ofShard: shard), among: shop.topology.shards[shard])
  }

  /// Returns where to read a shard. The nearest copy is one in this region, and a replica if possible.
  func reader(ofShard shard: Int) -> NodeID {
    let primary = primary(ofShard: shard)
    guard shop.database.readSource == .nearest else { return primary }
    let topology = shop.topology
    let alive = topology.shards[shard].filter(directory.isAlive)
    let local = alive.filter { topology.region(of: $0) == topology.region(of: id) }
    let replicas = (local.isEmpty ? alive : local).filter { $0 != primary }
    return replicas.isEmpty ? primary : replicas[id.index % replicas.count]
  }
}
