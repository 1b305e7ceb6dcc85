import Engine

/// The learner's design for one round of a system design interview, as typed values.
///
///     users ─► web servers ─┬─► caches
///                           ├─► shards, each with a primary and replicas (together, its *copies*)
///                           └─► queue ─► workers, which *fan out* posts to their readers' lists
///
/// A `Design` holds the choices as text, such as `"shards": "4"`. This parses them, and answers the questions
/// that need no simulation, like the monthly cost. An *endpoint* is one operation of the service, and a
/// parameter named `read` is the index of one in `round.endpoints` and `routes`.
///
/// One type serves every interview, so some choices apply only to a URL shortener, a feed, seat sales or
/// payments. The `round` gives the traffic, the requirements and the *disruptions* (`Mishap`), which are the
/// crashes, surges and other trouble that the load test causes.
package struct Blueprint: Sendable {
  /// Where a web server sends an operation.
  package enum Path: String, Sendable {
    case primary, replica, cache, fanOut
  }

  /// How a URL shortener generates its short codes.
  enum Codes: String, CaseIterable {
    case hash, ranges
    case checkedHash = "checked-hash"
    case counter
  }

  /// Whether a feed is gathered when it's read (pull), or filled in when someone posts (push). A hybrid feed
  /// pulls celebrities' posts and pushes the rest.
  enum Delivery: String, CaseIterable { case pull, hybrid, push }

  /// How a payment updates two accounts that may be on different shards.
  enum Transfer: String, CaseIterable {
    case twoWrites = "two-writes"
    case twoPhase = "two-phase"
    case outbox
  }

  /// How the busiest merchant's balance is updated.
  enum Merchant: String, CaseIterable {
    case split, batched
    case oneRow = "one-row"
  }

  /// How one operation is served.
  package struct Route: Sendable {
    private static let creditBatchSize = 500.0

    package let path: Path
    /// For a read, whether users see their own writes. For a sale, whether it rechecks the seat's hold.
    package let isStrict: Bool
    /// Whether the operation knows the shard key of what it's looking for.
    package let hasShardKey: Bool
    // Each of these four is nil unless it applies to this kind of operation.
    let codes: Codes?
    let delivery: Delivery?
    let transfer: Transfer?
    let merchant: Merchant?
    /// How long a seat is held for its buyer. It's 0 if seats aren't held, and nil if a hold never expires.
    let holdMinutes: Int?

    /// The names of the options chosen for `codes`, `delivery`, `transfer`, `merchant` and `holdMinutes`.
    package var techniques: [String] {
      let hold = holdMinutes.map { $0 == 0 ? "no hold" : "\($0)-minute hold" }
      let names: [String?] = [
        codes?.rawValue, delivery?.rawValue, transfer?.rawValue, merchant?.rawValue, hold,
      ]
      return names.compactMap(\.self)
    }

    /// How many credits share one update of the busiest merchant's balance.
    var creditsPerUpdate: Double { merchant == .batched && transfer == .outbox ? Self.creditBatchSize : 1 }
  }

  let design: Design
  package let round: Round
  package var webServers: [Region: Int]
  package var caches: [Region: Int]
  package let cacheLifetime: Duration
  package let shardCount: Int
  /// The key of each of the round's datasets.
  package let shardKeys: [Dataset.Key]
  /// Where each shard's copies are, starting with the primary.
  package var copies: [Region]
  package let isSynchronous: Bool
  package let hasFailover: Bool
  package let workerCount: Int
  /// In writes per second.
  package let rateLimit: Int?
  package let hasIdempotencyKeys: Bool
  /// The route of each of the round's endpoints.
  package let routes: [Route]

  package init(_ design: Design, for round: Round) {
    self.design = design
    self.round = round
    let options = Dictionary(round.choices.map { ($0.id, design[$0]) }) { first, _ in first }
    func number(_ id: String) -> Int? { options[id].flatMap(Self.leadingNumber) }
    func countsByRegion(_ kind: String) -> [Region: Int] {
      Dictionary(uniqueKeysWithValues: round.regions.map { ($0, number("\(kind) \($0.rawValue)") ?? 0) })
    }

    webServers = countsByRegion("web")
    caches = countsByRegion("cache")
    cacheLifetime = .seconds(number("ttl") ?? 0)

    shardCount = number("shards") ?? 1
    let keys = round.datasets.map { dataset in
      dataset.keys.first { $0.name == options["key \(dataset.name)"] } ?? dataset.keys[0]
    }
    shardKeys = keys
    let home = options["primary"].flatMap(Region.init) ?? round.regions[0]
    let replicas = countsByRegion("replicas")
    copies = [home] + round.regions.flatMap { Array(repeating: $0, count: replicas[$0, default: 0]) }
    isSynchronous = options["replication"] == "sync"
    hasFailover = options["failover"] == "on"

    workerCount = number("workers") ?? 0
    rateLimit = number("limit")
    hasIdempotencyKeys = options["idempotency"] == "on"
    routes = round.endpoints.map { Self.route(for: $0, options: options, shardKeys: keys) }
  }

  private static func route(for endpoint: Endpoint, options: [String: String], shardKeys: [Dataset.Key])
    -> Route
  {
    func option(_ name: String) -> String { options["\(name) \(endpoint.name)"] ?? "" }
    let delivery = Delivery(rawValue: option("delivery"))
    let fansOut = delivery == .push || delivery == .hybrid
    let chosenPath = Path(rawValue: option("path")) ?? .primary
    return Route(
      path: fansOut ? .fanOut : chosenPath,
      isStrict: ["read-your-writes", "atomic"].contains(option("consistency")),
      // `endpoint.keys` lists the columns that the operation looks up by.
      hasShardKey: endpoint.keys.isEmpty || endpoint.keys.contains(shardKeys[endpoint.dataset].name),
      codes: Codes(rawValue: option("codes")), delivery: delivery,
      transfer: Transfer(rawValue: option("transfer")), merchant: Merchant(rawValue: option("merchant")),
      holdMinutes: option("hold") == "none" ? 0 : leadingNumber(in: option("hold")))
  }

  /// Returns 1000 for "1000/s", and nil for "off".
  private static func leadingNumber(in option: String) -> Int? { Int(option.prefix(while: \.isNumber)) }

  /// The primaries' region.
  package var home: Region { copies[0] }
  package var webServerCount: Int { webServers.values.reduce(0, +) }
  package var cacheCount: Int { caches.values.reduce(0, +) }

  /// The round's disruptions, apart from the loss of parts that this design doesn't have.
  package var disruptions: [Mishap] {
    round.disruptions.filter { disruption in
      switch disruption {
      case .cacheCrash, .replicaCrash, .queueCrash: crashes.contains(disruption)
      default: true
      }
    }
  }

  /// A crash for each kind of part that this design has.
  var crashes: [Mishap] {
    var crashes: [Mishap] = [.webCrash, .primaryCrash]
    if cacheCount > 0 { crashes.append(.cacheCrash) }
    if copies.count > 1 { crashes.append(.replicaCrash) }
    if workerCount > 0 { crashes.append(.queueCrash) }
    return crashes
  }

  /// How many updates one row can take per second, with every copy up.
  var rowRate: Double { rowRate(at: home, among: copies) }

  /// Returns how many updates one row can take per second, when only the `live` copies are up.
  ///
  /// An update locks its row until it commits. With synchronous replication, that takes a round trip to the
  /// farthest of the copies that make up the nearest majority.
  func rowRate(at primary: Region, among live: [Region]) -> Double {
    let majority = copies.count / 2 + 1
    let copiesToWaitFor = isSynchronous ? min(majority, live.count) : 1  // This includes the primary.
    let delays = live.map(primary.delay).sorted()
    let roundTripMicroseconds = 2 * delays[copiesToWaitFor - 1]
    return min(Hardware.rowRate, Double(1_000_000 / roundTripMicroseconds))
  }

  /// The parts that cost anything, in dollars a month.
  package var costs: [(name: String, dollars: Int)] {
    let terabytes = round.datasets.reduce(0) { $0 + $1.rows * $1.rowBytes } / 1e12
    let copyPrice = shardCount * Hardware.databasePrice + Int(terabytes.rounded(.up)) * Hardware.terabytePrice
    let queuePrice = workerCount > 0 ? Hardware.queuePrice + workerCount * Hardware.workerPrice : 0
    let costs: [(name: String, dollars: Int)] = [
      ("web servers", webServerCount * Hardware.webPrice), ("caches", cacheCount * Hardware.cachePrice),
      ("database", copies.count * copyPrice), ("queue", queuePrice),
      ("rate limiter", rateLimit == nil ? 0 : Hardware.limiterPrice),
    ]
    return costs.filter { $0.dollars > 0 }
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
      if route.merchant == .batched, route.transfer != .outbox {
        warnings.append("Credits can't be batched without an outbox.")
      }
      if route.path == .fanOut, workerCount == 0 {
        warnings.append("There are no queue workers for \(endpoint.name) to use.")
      }
    }
    if hasFailover, copies.count == 1 { warnings.append("There's no replica to fail over to.") }
    return warnings
  }

  /// What's wrong with the shard keys, as sentences. A design can have enough capacity to pass anyway.
  package var shardingFlaws: [String] {
    zip(round.endpoints, routes).filter { endpoint, _ in round.datasets[endpoint.dataset].keys.count > 1 }
      .flatMap(shardingFlaws).uniqued()
  }

  func shardingFlaws(for endpoint: Endpoint, route: Route) -> [String] {
    guard shardCount > 1 else { return [] }
    let key = shardKeys[endpoint.dataset]
    var flaws: [String] = []
    if endpoint.kind == .read, !route.hasShardKey {
      flaws.append("The \(endpoint.name) operation doesn't look up by \(key.name), so it asks every shard.")
    }
    if key.skew > 0 {
      let share = Percentage(fraction: key.skew)
      flaws.append("Sharding by \(key.name) sends \(share) of the traffic to one shard.")
    }
    return flaws
  }

  /// The region whose loss would hurt most, which is the one that a test destroys. It's one that the service
  /// can't work without, or else one whose web servers it can't spare, or else `home`.
  var weakestRegion: Region {
    func isEssential(_ region: Region) -> Bool {
      webServers[region] == webServerCount || lacksQuorum(without: region)
    }
    func isNeededForCapacity(_ region: Region) -> Bool {
      highestLoad(after: { $0.webServers[region] = 0 }) > 1
    }
    let homeFirst = [home] + round.regions
    return homeFirst.first(where: isEssential) ?? homeFirst.first(where: isNeededForCapacity) ?? home
  }

  /// Returns the busiest tier's demand as a fraction of its capacity, once some machines are lost.
  func highestLoad(after loss: (inout Blueprint) -> Void) -> Double {
    var rest = self
    loss(&rest)
    return CapacityPlan(rest, during: nil).demands.map(\.load).max() ?? 0
  }

  /// Returns whether synchronous writes stop when a region is gone.
  func lacksQuorum(without region: Region) -> Bool {
    guard isSynchronous else { return false }
    let survivors = copies.count { $0 != region }
    if copies.count == 2, survivors == 1 {
      // A pair is special: the replica can take over alone, but the primary stalls without its replica. So
      // writes stop if the lost region holds the replica.
      //
      // The test crashes the first shard's primary before it destroys a region. After the failover,
      // `copies[0]` is that shard's replica. Any other shards still have theirs in `copies[1]`.
      let rolesAreSwapped = shardCount == 1 && hasFailover && round.disruptions.contains(.primaryCrash)
      let replicaRegion = rolesAreSwapped ? copies[0] : copies[1]
      return region == replicaRegion
    }
    let majority = copies.count / 2 + 1
    return survivors < majority
  }

  /// For a read of a feed that's filled in ahead of time, returns how posts get there. Otherwise it's nil.
  func fanOut(for read: Int) -> Delivery? {
    let feed = round.endpoints[read]
    let gathersManyRows = feed.fan > 1
    guard gathersManyRows else { return nil }
    for (endpoint, route) in zip(round.endpoints, routes) {
      if endpoint.dataset == feed.dataset, route.path == .fanOut { return route.delivery }
    }
    return nil
  }

  /// Returns whether a read is routed to a cache, and some region that gets traffic has one.
  func isCached(_ read: Int) -> Bool {
    routes[read].path == .cache
      && caches.contains { region, count in count > 0 && trafficShare(of: region) > 0 }
  }

  /// Returns whether a read can miss a write that has been acknowledged.
  package func mayLag(_ read: Int) -> Bool {
    if isCached(read) || fanOut(for: read) != nil { return true }
    // A synchronous write waits for a majority, so it takes a third copy for one to be left behind.
    let hasLaggingReplica = isSynchronous ? copies.count > 2 : copies.count > 1
    return hasLaggingReplica && routes[read].path != .primary
  }

  /// Returns how many rows a read fetches. Without fan-out, that's all that it has to gather (`fan`).
  func rowsPerRead(_ read: Int) -> Double {
    guard let delivery = fanOut(for: read) else { return round.endpoints[read].fan }
    // One row is the reader's list. A hybrid feed also has to pull the celebrities' posts.
    return delivery == .hybrid ? 2 : 1
  }

  /// Returns whether two buyers of the same seat can be sent to different shards.
  func scattersClaims(on dataset: Int) -> Bool {
    guard shardCount > 1 else { return false }
    return zip(round.endpoints, routes).contains { endpoint, route in
      endpoint.kind == .claim && endpoint.dataset == dataset && !route.hasShardKey
    }
  }

  /// Returns the fraction of all users that a region's web servers have while nothing is broken.
  func trafficShare(of region: Region) -> Double {
    let webRegions = round.regions.filter { webServers[$0, default: 0] > 0 }
    let servedRegions = round.regions.filter { $0.nearest(of: webRegions) == region }
    return servedRegions.map { round.share(of: $0) }.reduce(0, +)
  }

  /// Each tier's estimated peak demand, over a normal day and all of the round's disruptions.
  package var demands: [Demand] {
    let normal = CapacityPlan(self, during: nil).demands
    let all: [Demand] = normal + round.disruptions.flatMap { CapacityPlan(self, during: $0).demands }
    return normal.map { tier in
      all.filter { $0.name == tier.name }.max { $0.demand < $1.demand } ?? tier
    }
  }
}
