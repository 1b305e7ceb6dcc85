import Engine

extension Shop {
  /// An application server's idea of which node handles each call.
  struct Routes: Sendable {
    /// This server's copy, which can be stale.
    var shardMap = ShardMap()

    /// Returns where to send a call, or nil if the run has no such component.
    func target(of body: Body, from host: Host) -> NodeID? {
      switch body {
      case .get(let product), .recheck(let product), .fill(let product, _, _), .invalidate(let product):
        return host.cache(for: product)
      case .commit, .select(.export), .select(.status): return shard(for: body, from: host).map(host.primary)
      case .select: return shard(for: body, from: host).map(host.reader)
      case .tail(let shard, _): return host.primary(ofShard: shard)
      case .publish, .hasRoom, .poll, .ack: return host.nearby(.queue).first
      // Every region has to use the same one, or a repeated call wouldn't be recognized.
      case .charge, .refund: return host.shop.topology.nodes(.payments).first
      case .reserve: return host.shop.topology.nodes(.warehouse).first
      default: return nil
      }
    }

    private func shard(for body: Body, from host: Host) -> Int? {
      host.shop.topology.shards.isEmpty ? nil : shardMap.shard(for: body, host.shop.sharding)
    }
  }
}
