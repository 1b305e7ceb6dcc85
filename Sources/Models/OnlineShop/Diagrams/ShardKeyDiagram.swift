import Engine
import Figures

extension Shop {
  /// How the shard key spreads the orders over the shards, and how many of them a query has to ask.
  enum ShardKeyDiagram {
    static func diagram(of run: Simulation<Shop>, showsBuckets: Bool) -> Diagram {
      let shardCount = run.topology.shards.count
      let witness = run.ledger.shards
      let total = witness.recentOrders.count
      // A third more than a fair share, and enough orders that it isn't chance.
      func isHot(_ count: Int) -> Bool { total >= 50 && count * shardCount * 100 > total * 135 }

      let tiers = Tiers(run)
      var flow = tiers.flow([[.users], [.web], [.database]]) { station in
        guard let shard = run.topology.shard(of: station.node) else { return }
        let count = witness.recentOrderCount(on: shard)
        let state: State = isHot(count) ? .bad : .normal
        let share = Gauge.bar(Double(count) / Double(max(1, total)), state)
        let load: Gauge? = tiers.sample(station.node)?.busyPercent.map {
          Gauge.bar(Double($0) / 100, $0 >= 80 ? .waiting : .normal)
        }
        station.card = Card(
          station.node, [Card.Line("orders", gauge: share).asHindsight, Card.Line("load  ", gauge: load)])
        if showsBuckets { station.card.tag = buckets(of: shard, in: run) }
        let database = run.latest(Database.self, at: station.node)
        let isDown = run.condition(of: station.node) == .down
        station.queue = Flow.Queue(length: isDown ? 0 : database?.station.queueLength ?? 0)
      }

      if let users = run.topology.nodes(.users).first {
        let key = run.labels[.choice(run.system.sharding.orderKey.rawValue)]
        flow.remarks = [Remark(Caption("Orders are sharded by \(key)", state: .muted), about: users)]
      }

      let hottestCount = witness.hottest?.count ?? 0
      let share = Headline(
        .share(Percentage(hottestCount, of: total)), "of new orders on one shard",
        state: isHot(hottestCount) ? .bad : .normal)
      let fanOut = Headline(
        count: witness.fanOut ?? 0, "shard", "per order history",
        state: witness.fanOut == 1 ? .normal : .waiting)
      let headlines = [
        total == 0 ? share.unsampled(since: nil) : share,
        witness.fanOut == nil ? fanOut.unsampled(since: nil) : fanOut,
      ]
      return Diagram(headlines: headlines, flow, messages: .routine)
    }

    /// Returns how many buckets a shard has, according to the newest map.
    private static func buckets(of shard: Int, in run: Simulation<Shop>) -> Caption {
      let sharding = run.system.sharding
      let map = run.ledger.shards.map
      let count = (0..<sharding.bucketCount).count { map.owner(of: $0, sharding) == shard }
      return Caption(counted(count, "bucket"))
    }
  }
}
