import Engine

/// An online shop that serves product pages, shows people their orders, and takes payments.
///
/// The other systems each isolate one idea. This one has the parts of a typical service, so that one
/// mechanism can feed another, as it does in a real outage. A run has whichever components its nodes are
/// named after (see `Topology`), and does without the rest: with no cache, pages come from the database.
///
/// Each component is a type in a folder of its own, along with its settings, fields and metrics. What they
/// have in common is in `Core`.
struct Shop: System {
  var topology = Topology(Roster(nodes: Self.description.nodes))
  var users = Users.Settings()
  var balancer = LoadBalancer.Settings()
  var web = WebServer.Settings()
  var deploys = Deployer.Settings()
  var cache = Cache.Settings()
  var database = Database.Settings()
  var sharding = Sharding()
  var orders = Checkout.Settings()
  var queue = Broker.Settings()
  var monitoring = Monitoring()
  var stalls = Stalls()

  init() {}

  static let description = SystemDescription(
    name: "shop", version: 1, title: "An online shop",
    summary: "A realistic service: a load balancer, web servers, a cache, a database, a queue and payments.",
    sources: [
      "Beyer et al., Site Reliability Engineering, O'Reilly 2016, chapters 6 and 19 to 22",
      "Nishtala et al., Scaling Memcache at Facebook, NSDI 2013",
      "Bronson et al., Metastable Failures in Distributed Systems, HotOS 2021",
    ],
    omissions:
      "logins, search, shipping, and the cost of opening connections. Our old primary database steps down "
      + "when it hears of the new one, but PostgreSQL's comes back writable, so you have to keep it down "
      + "until it's been rewound or rebuilt",
    algorithmFile: "OnlineShop/Web/WebServer.swift",
    nodes: [
      "users", "lb1", "web1", "web2", "web3", "cache1", "db1a", "db1b", "relay", "queue", "worker1",
      "payments", "warehouse",
    ], accepts: .roles(Role.allCases.map { AcceptedNodes.Role($0.rawValue, $0.counts) }),
    clients: [Client(name: "you", near: "users", timeout: .seconds(5))],
    examples: ["view lamp", "price lamp 25", "buy lamp", "orders"])

  static let latency = Duration.microseconds(500)

  /// The types of component, each of which brings its own fields, metrics and series.
  static let components: [any Component.Type] = [
    Users.self,
    LoadBalancer.self,
    LimitStore.self,
    WebServer.self,
    Deployer.self,
    Cache.self,
    Database.self,
    ShardController.self,
    Broker.self,
    Worker.self,
    PaymentProvider.self,
    Relay.self,
    Warehouse.self,
  ]

  static let labels = Labels([
    .choice("aside"): "cache-aside", .choice("through"): "write-through", .choice("order_id"): "order ID",
    .field("rps"): "requests/s", .field("top_rps"): "their requests/s", .field("mean"): "mean latency",
    .field("p50"): "p50 latency", .field("p99"): "p99 latency", .field("db_epoch"): "epoch",
    .field("flag_on"): "feature flag", .message("advertise"): "heartbeat", .message("take"): "token request",
    .message("replicate"): "replication message", .field("spans"): "trace spans",
  ])

  static let parameters = Parameter<Shop>.groups([
    "Users": Users.parameters,
    "Load balancer": LoadBalancer.parameters,
    "Web servers": WebServer.parameters,
    "Deploys": Deployer.parameters,
    "Cache": Cache.parameters,
    "Database": Database.parameters,
    "Sharding": ShardController.parameters,
    "Queue": Broker.parameters + Worker.parameters,
    "Orders": PaymentProvider.parameters + Relay.parameters + Warehouse.parameters,
    "Monitoring": Monitoring.parameters,
    "Stalls": Stalls.parameters,
  ])
  static let metrics = components.flatMap { $0.metrics } + Monitoring.metrics + Complaints.metrics
  static let tables = components.flatMap { $0.tables } + Monitoring.tables
  static let invariants = components.flatMap { $0.invariants }
  static let eventualInvariants = components.flatMap { $0.eventualInvariants }
  static let historyGuarantees: [HistoryGuarantee] = [.lostAcked]
  static let witness: (any Witness<Machine>)? = Ledger()

  static let defaultRecoveryTime = Duration.seconds(20)

  static func initialValue(of key: String) -> Value {
    Product(name: key).map { .int($0.listPrice.dollars) } ?? .none
  }

  mutating func adopt(_ roster: Roster) {
    topology = Topology(roster)
    sharding.adopt(topology)
  }

  var settingConflicts: [String] {
    let webServers = topology.nodes(.web).count
    let shards = topology.shards.count
    var conflicts: [String] = []
    if deploys.cells.requestedCount > max(1, webServers) {
      conflicts.append("Each cell needs a web server, and this shop has \(webServers)")
    }
    if balancer.fleet.drainedPosition > webServers {
      conflicts.append("There's no such web server to drain: this shop has \(webServers)")
    }
    if cache.warmCount > users.productCount {
      conflicts.append("A cache can't warm up more keys than there are products")
    }
    if sharding.hasController, sharding.movableBucketCount < shards {
      conflicts.append("Each shard needs a bucket, and this shop has \(counted(shards, "shard"))")
    }
    if sharding.hasController, sharding.spareShardCount >= max(1, shards) {
      conflicts.append("At least one shard has to start with data, and this shop has \(shards)")
    }
    return conflicts
  }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Disk>) -> Machine {
    let type = Self.components.first { $0.role == topology.role(of: id) } ?? Spare.self
    return Machine(component: type.init(Host(id: id, shop: self), power))
  }

  func reconfigure(_ node: inout Machine) { node.component.host.shop = self }
}

extension Shop: CustomReflectable {
  /// Every `Host` has a copy, but they all share its storage, so the engine's memory estimate can skip it.
  var customMirror: Mirror { Mirror(self, children: []) }
}

extension SystemEntry {
  package static let shop = SystemEntry(Shop.self)
}
