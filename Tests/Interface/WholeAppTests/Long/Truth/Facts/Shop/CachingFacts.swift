import Engine

@testable import OnlineShop
@testable import Systems

/// What the shop's caching pictures say.
enum CachingFacts: PictureFacts {
  static var facts: [Fact] {
    let lookups: [Fact] = [
      Fact("{n} lookup|lookups hit the cache", .total, equals: { $0.cacheLookups().count { $0.isHit } }),
      Fact("{n} lookup|lookups missed the cache", .total, equals: { $0.cacheLookups().count { !$0.isHit } }),
      Fact("{n} % of cache lookups hit") { said, evidence in
        let end = evidence.now.microseconds / 1_000_000
        var recent = evidence.cacheLookups(inLast: .seconds(4)).filter { $0.second >= end - 3 }
        if recent.contains(where: { $0.second < end }) { recent.removeAll { $0.second == end } }
        return !recent.isEmpty && said.counts[0] == recent.count { $0.isHit } * 100 / recent.count
      },
    ]
    return lookups + [
      Fact("{n} cached price|prices out of date") { said, evidence in
        guard let run = evidence.world as? Simulation<Shop> else { return false }
        let databases = evidence.nodes.compactMap { run.latest(Shop.Database.self, at: $0) }
        let entries = evidence.liveNodes.flatMap { run.latest(Shop.Cache.self, at: $0)?.contents ?? [] }
        // Replicas can disagree, so the count is between those that none of them has, and that one lacks.
        let matchCounts: [Int] = entries.map { entry in
          databases.count { $0.tables.price(of: entry.product).dollars == entry.price.dollars }
        }
        return said.counts[0] >= matchCounts.count { $0 == 0 }
          && said.counts[0] <= matchCounts.count { $0 < databases.count }
      },
      Fact("the line at {node} is longer than the timeout") { said, evidence in
        guard let run = evidence.world as? Simulation<Shop>,
          let database = run.running(Shop.Database.self, at: said.nodes[0])
        else { return false }
        let work = run.system.database.queryTime * database.station.queueLength
        return work > run.system.web.timeout * run.system.database.workerCount
          && evidence.global("skip_expired") == .bool(false)
      },
    ]
  }

  static var scripts: [[String]] {
    [
      ["set cache_size 3", "wait 2s", "crash cache1", "wait 1s", "restart cache1", "wait 1s"],
      ["set skip_expired off", "set db_workers 1", "op you flush all", "wait 3s"],
    ]
  }
}

extension Evidence {
  /// Returns each `get` that a cache has answered, and the second in which it did.
  fileprivate func cacheLookups(inLast span: Duration? = nil) -> [(second: Int64, isHit: Bool)] {
    guard let run = world as? Simulation<Shop> else { return [] }
    return messages(.receive, "get", inLast: span ?? (now - .zero)).map { event in
      var isHit = false
      if case .response(.price)? = run.content(ofRecord: event.index + 1)?.message?.body { isHit = true }
      return (event.time.microseconds / 1_000_000, isHit)
    }
  }
}
