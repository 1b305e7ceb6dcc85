import Engine

@testable import OnlineShop
@testable import Systems

/// What the shop's resharding pictures say.
enum ReshardingFacts: PictureFacts {
  static var facts: [Fact] { moveFacts + keyFacts }

  private static var moveFacts: [Fact] {
    [
      Fact("{n} write|writes left on the old shard") { said, evidence in
        let counts = evidence.databases.map { database in
          evidence.missingChanges(on: database).count { evidence.owner(of: $0) == database.host.id }
        }
        return said.counts[0] == counts.reduce(0, +)
      },
      Fact("{node} lacks {n} write|writes") { said, evidence in
        guard let database = evidence.databases.first(where: { $0.host.id == said.nodes[0] }) else {
          return false
        }
        let buckets = evidence.missingChanges(on: database).map { database.host.shop.sharding.bucket(of: $0) }
        return buckets.contains { bucket in buckets.count { $0 == bucket } == said.counts[0] }
      },
      Fact("{time} of write freeze", .lasting) { said, evidence in
        // The controller logs each step a little after it takes effect.
        let notes = evidence.trace(.note)
        guard let start = notes.last(where: { $0.noteWords.starts(with: ["freezes", "the", "writes"]) })
        else {
          return said.times[0] < .milliseconds(10)
        }
        let end = notes.last { $0.noteWords.starts(with: ["cuts", "bucket"]) && $0.time >= start.time }
        let error = (end?.time ?? evidence.now) - start.time - said.times[0]
        return abs(error.inMicroseconds) <= 110_000
      },
      Fact("{node} map {n}") { $1.field("map_epoch", of: $0.nodes[0]) == .int($0.counts[0]) },
      Fact("old map") { _, evidence in
        let newest = evidence.nodes(named: "controller").compactMap {
          evidence.field("map_epoch", of: $0).int
        }
        return evidence.nodes(named: "web").contains {
          evidence.field("map_epoch", of: $0).int != newest.first
        }
      },
    ]
  }

  private static var keyFacts: [Fact] {
    [
      Fact("{n} % of new orders on one shard", .lasting) { said, evidence in
        let counts = evidence.nodes(named: "db").compactMap { evidence.field("stored_orders", of: $0).int }
        let total = counts.reduce(0, +)
        // Orders that have left the window could have been on any shard.
        let oldCount = max(0, total - Shop.ShardWitness.orderWindow)
        guard total > 0 else { return false }
        let largest = counts.max() ?? 0
        let range = (largest - oldCount) * 100 / (total - oldCount)...largest * 100 / (total - oldCount)
        return range.contains(said.counts[0])
      },
      Fact("{node} orders {n} % load {n} % {n} queued {n} bucket|buckets") { said, evidence in
        // Consecutive products fall in consecutive buckets, so these writes go to each bucket once.
        let bucketCount = evidence.databases.first?.host.shop.sharding.bucketCount ?? 0
        let writes: [Shop.Change] = (0..<bucketCount).map {
          .price(Shop.Product(rank: $0), dollars: 1, id: 0)
        }
        return said.counts[3] == writes.count { evidence.owner(of: $0) == said.nodes[0] }
      },
      Fact("orders are sharded by {word}") { said, evidence in
        // The first word of "order ID" is enough to tell it from the other keys.
        evidence.global("order_key") == .text(said.words[0] == "order" ? "order_id" : said.words[0])
      },
      Fact("{n} shard|shards per order history", .lasting) { said, evidence in
        guard evidence.global("order_key") != .text("customer") else { return said.counts[0] == 1 }
        let asked = evidence.trace(.receive).filter { $0.payload?.description.contains("scatter") == true }
        return said.counts[0] == Set(asked.map(\.node)).count
      },
    ]
  }
}

extension Evidence {
  fileprivate var databases: [Shop.Database] {
    guard let run = world as? Simulation<Shop> else { return [] }
    return run.topology.nodes(.database).compactMap { run.latest(Shop.Database.self, at: $0) }
  }

  /// Returns the changes that are in some log, but not in this database's.
  fileprivate func missingChanges(on database: Shop.Database) -> [Shop.Change] {
    let own = database.storage.log.flatMap(\.rowChanges)
    return databases.flatMap { $0.storage.log.flatMap(\.rowChanges) }.reduce(into: []) { missing, change in
      if !own.contains(change), !missing.contains(change) { missing.append(change) }
    }
  }

  /// Returns the first replica of the shard that the newest map assigns a change to.
  fileprivate func owner(of change: Shop.Change) -> NodeID? {
    databases.max { $0.tables.ownership.map.epoch < $1.tables.ownership.map.epoch }.map { database in
      let shop = database.host.shop
      return shop.topology.shards[database.tables.ownership.map.shard(for: .commit(change), shop.sharding)][0]
    }
  }
}
