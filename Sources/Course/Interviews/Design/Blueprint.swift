import Engine

/// A design's choices for one round, as typed values.
package struct Blueprint: Sendable {
  package enum Path: String, Sendable {
    case primary, replica, cache, queue
    case fanOut = "fan-out"
  }

  /// How one operation is served.
  package struct Route: Sendable {
    package let path: Path
    /// Whether a read sees the user's own writes, or a claim is atomic.
    package let isStrict: Bool
    /// Whether the operation knows the shard key of what it's looking for.
    package let hasShardKey: Bool
  }

  /// A line of the bill.
  package struct Cost: Sendable {
    package let name: String
    /// In dollars a month.
    package let dollars: Int
  }

  package let round: Round
  package let webServers: [Region: Int]
  package let caches: [Region: Int]
  package let cacheLifetime: Duration
  package let shardCount: Int
  /// The key of each of the round's datasets.
  package let shardKeys: [Dataset.Key]
  /// Where each shard's copies are, starting with the primary.
  package let copies: [Region]
  package let isSynchronous: Bool
  package let hasFailover: Bool
  package let workerCount: Int
  /// In writes per second.
  package let rateLimit: Int?
  package let hasIdempotencyKeys: Bool
  /// The route of each of the round's endpoints.
  package let routes: [Route]

  package init(_ design: Design, for round: Round) {
    let options = Dictionary(round.choices.map { ($0.id, design[$0]) }) { first, _ in first }
    func number(_ id: String) -> Int? { options[id].flatMap { Int($0.prefix(while: \.isNumber)) } }
    func counts(_ kind: String) -> [Region: Int] {
      Dictionary(uniqueKeysWithValues: round.regions.map { ($0, number("\(kind) \($0.rawValue)") ?? 0) })
    }
    self.round = round
    webServers = counts("web")
    caches = counts("cache")
    cacheLifetime = .seconds(number("ttl") ?? 0)
    shardCount = number("shards") ?? 1
    let keys = round.datasets.map { set in
      set.keys.first { $0.name == options["key \(set.name)"] } ?? set.keys[0]
    }
    shardKeys = keys
    let home = options["primary"].flatMap(Region.init) ?? round.regions[0]
    let replicas = counts("replicas")
    copies = [home] + round.regions.flatMap { Array(repeating: $0, count: replicas[$0, default: 0]) }
    isSynchronous = options["replication"] == "sync"
    hasFailover = options["failover"] == "on"
    workerCount = number("workers") ?? 0
    rateLimit = number("limit")
    hasIdempotencyKeys = options["idempotency"] == "on"
    routes = round.endpoints.map { endpoint in
      Route(
        path: options["path \(endpoint.name)"].flatMap(Path.init) ?? .primary,
        isStrict: ["read-your-writes", "atomic"].contains(options["consistency \(endpoint.name)"]),
        hasShardKey: endpoint.keys.isEmpty || endpoint.keys.contains(keys[endpoint.dataset].name))
    }
  }

  /// The primaries' region.
  package var home: Region { copies[0] }
  package var webServerCount: Int { webServers.values.reduce(0, +) }
  package var cacheCount: Int { caches.values.reduce(0, +) }

  /// The parts that cost anything.
  package var costs: [Cost] {
    let terabytes = round.datasets.reduce(0) { $0 + $1.rows * $1.rowBytes } / 1e12
    let copyPrice = shardCount * Hardware.databasePrice + Int(terabytes.rounded(.up)) * Hardware.terabytePrice
    return [
      Cost(name: "web servers", dollars: webServerCount * Hardware.webPrice),
      Cost(name: "caches", dollars: cacheCount * Hardware.cachePrice),
      Cost(name: "primaries", dollars: copyPrice),
      Cost(name: "replicas", dollars: (copies.count - 1) * copyPrice),
      Cost(name: "failover", dollars: hasFailover ? Hardware.failoverPrice : 0),
      Cost(
        name: "queue", dollars: workerCount > 0 ? Hardware.queuePrice + workerCount * Hardware.workerPrice : 0
      ),
      Cost(name: "rate limiter", dollars: rateLimit == nil ? 0 : Hardware.limiterPrice),
      Cost(name: "idempotency keys", dollars: hasIdempotencyKeys ? Hardware.idempotencyPrice : 0),
    ].filter { $0.dollars > 0 }
  }

  /// In dollars a month.
  package var totalCost: Int { costs.reduce(0) { $0 + $1.dollars } }

  /// Choices that depend on a part that the design doesn't have, as sentences.
  package var warnings: [String] {
    var warnings = webServerCount == 0 ? ["There are no web servers."] : []
    for (endpoint, route) in zip(round.endpoints, routes) {
      if route.path == .cache, cacheCount == 0 {
        warnings.append("There's no cache for \(endpoint.name) to use.")
      }
      if route.path == .queue || route.path == .fanOut, workerCount == 0 {
        warnings.append("There are no queue workers for \(endpoint.name) to use.")
      }
    }
    if hasFailover, copies.count == 1 { warnings.append("There's no replica to fail over to.") }
    return warnings
  }

  /// The region that a test takes away: one that the design can't do without, or else the primaries'.
  var weakestRegion: Region {
    ([home] + round.regions).first { region in
      webServers[region] == webServerCount
        || isSynchronous && copies.count { $0 == region } * 2 >= copies.count
    } ?? home
  }

  /// Whether writes to a dataset are copied to their readers' lists.
  func fansOut(_ dataset: Int) -> Bool {
    routes.indices.contains { routes[$0].path == .fanOut && round.endpoints[$0].dataset == dataset }
  }
}
