import Engine

/// Service discovery through a registry whose list of instances is always slightly out of date.
///
/// The algorithm is in `ServiceRegistryServer.swift`.
///
/// With `retries 0` (a classic mistake), the gateway trusts the list and never tries a second instance.
///
/// If fewer than `threshold` percent of the instances have sent a recent heartbeat, the registry suspects the
/// network and stops evicting (self-preservation). With `preserve off`, a registry that's partitioned from
/// the instances evicts all of them, even though they're healthy.
///
/// Changing `version` starts a rolling deploy. One at a time, each instance deregisters, keeps serving for
/// `drain`, and then takes 2 s to boot. If `drain` is shorter than `refresh`, the gateway may still send
/// requests to an instance that's booting.
///
/// The heartbeat interval and the lease are a tenth of those in Netflix's Eureka (30 s and 90 s). Eureka's
/// 85% threshold is meant for hundreds of instances. The default here is lower, because losing one of three
/// instances would already cross 85%.
struct ServiceRegistry: System {
  var maxRetries = 2
  var heartbeatInterval = Duration.seconds(3)
  var refreshInterval = Duration.seconds(3)
  var drainTime = Duration.seconds(4)
  var avoidanceTime = Duration.zero
  var targetVersion = 1
  var usesSelfPreservation = true
  var renewalThreshold = 60
  var leaseDuration: Duration { heartbeatInterval * Self.heartbeatsPerLease }
  static let heartbeatsPerLease = 3
  /// How long the gateway waits for an instance's response.
  static let timeout = Duration.milliseconds(80)
  /// How long a visitor waits for the gateway, which is enough for all of its retries.
  static let visitorTimeout = Duration.milliseconds(600)
  /// A visit that takes longer than this counts as slow.
  static let slowVisit = Duration.milliseconds(120)
  static let gatewayID = NodeID(0)
  static let bootTime = Duration.seconds(2)

  init() {}

  static let description = SystemDescription(
    name: "service-registry", version: 5, title: "Service discovery",
    summary: "A gateway finds three service instances through a registry that's always slightly out of date.",
    sources: ["Netflix, Eureka at a Glance, 2012", "Netflix, Eureka: Server Self Preservation Mode"],
    omissions:
      "registry replication, numbered updates, a separate deployment tool, and Eureka's defaults (our "
      + "timers are ten times as fast, and self-preservation starts at 60% instead of 85%)",
    algorithmFile: "Systems/ServiceRegistry/ServiceRegistryServer.swift",
    nodes: ["gateway", "recs1", "recs2", "recs3", "registry", "visitors"], accepts: .count(5...9),
    stripField: "pages")

  static let latency = Duration.milliseconds(20)

  static let labels = Labels([.field("missed"): "unanswered calls"])

  static let parameters: [Parameter<ServiceRegistry>] = [
    .time(
      "heartbeat", \.heartbeatInterval, intervalRange,
      "how often an instance sends a heartbeat; it's evicted after missing three"),
    .time("refresh", \.refreshInterval, intervalRange, "how often the gateway fetches the list"),
    .count("retries", \.maxRetries, 0...5, "how many other instances the gateway tries after a timeout"),
    .time(
      "avoid", label: "Avoid for", \.avoidanceTime, delayRange,
      "how long the gateway avoids an instance that timed out"),
    .time(
      "drain", label: "Drain time", \.drainTime, delayRange,
      "during a deploy: how long an instance keeps serving after it deregisters"),
    .count(
      "version", \.targetVersion, 1...9,
      "the version every instance should run; changing it starts a deploy"),
    .flag(
      "preserve", label: "Self-preservation", \.usesSelfPreservation,
      "whether evictions stop when too few instances report (Eureka's self-preservation)"),
    .count(
      "threshold", \.renewalThreshold, 1...100,
      "with self-preservation: the percentage of instances that must report"),
  ]

  private static let intervalRange = Duration.milliseconds(200)...Duration.seconds(30)
  private static let delayRange = Duration.zero...Duration.seconds(40)

  static let metrics: [Metric<ServiceRegistry>] = [
    Metric("failed", .int, "how many visitors got an error or no answer") {
      .int($0.visitors?.outcomes.failedCount ?? 0)
    },
    Metric("missed", .int, "how many of the gateway's calls to instances went unanswered") {
      .int($0.gateway?.timeoutCount ?? 0)
    },
    Metric("stale_entries", .int, "cached instances that aren't serving", needsGlobalView: true) {
      .int($0.staleEntries.count)
    },
    Metric("upgraded", .int, "instances serving a version above 1", needsGlobalView: true) { run in
      let instances = run.replicas.compactMap { $0.process?.instance }
      return .int(instances.count { $0.isServing && $0.version > 1 })
    },
    Metric("preserving", .bool, "whether the registry is in self-preservation") {
      .bool($0.replicas.lazy.compactMap(\.process?.registry).first?.isInSelfPreservation ?? false)
    },
  ]

  static let invariants = [
    Invariant("the registry never evicts a whole service", monitor: EvictionMonitor()),
    Invariant("one unresponsive instance causes no errors if another is listed", monitor: RetryMonitor()),
  ]

  static var witness: (any Witness<Server>)? { SampleTimes<Server>() }

  static let eventualInvariants = [
    Invariant<Server>("the gateway lists every instance and serves pages") { servers in
      guard let gateway = servers.first?.gateway else { return true }
      let instanceCount = servers.count { $0.instance != nil }
      return gateway.list.count == instanceCount && servers.last?.visitors?.outcomes.recent.last == true
    },
    Invariant("all instances run the target version") { servers in
      servers.allSatisfy { $0.instance == nil || $0.instance?.version == $0.settings.targetVersion }
    },
  ]

  static let defaultRecoveryTime = Duration.seconds(20)

  var recoveryTime: Duration {
    let deployTimePerInstance: Duration = drainTime + Self.bootTime + .seconds(1)
    let discoveryTime: Duration = leaseDuration + refreshInterval * 2 + .seconds(5)
    return targetVersion == 1 ? discoveryTime : discoveryTime + deployTimePerInstance * 3
  }

  var unmetAssumption: String? {
    maxRetries > 0 ? nil : "without a retry, every request sent to a dead instance fails"
  }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Int>) -> Server {
    var server = Server(settings: self)
    let installedVersion = if case .restart(let savedVersion) = power { savedVersion } else { 1 }
    let isFirstBoot = if case .first = power { true } else { false }
    let registry = nodes.dropLast().last ?? id
    if id == nodes.last {
      server.visitors = Visitors(interval: .milliseconds(100))
    } else if id == registry {
      server.registry = Registry(isWarm: isFirstBoot)
    } else if id == nodes.first {
      server.gateway = Gateway(registry: registry, visitors: nodes[nodes.count - 1])
    } else {
      server.instance = Instance(registry: registry, version: installedVersion)
    }
    return server
  }

  func reconfigure(_ node: inout Server) { node.settings = self }
}

extension ServiceRegistry.Server {
  static let fields: [NodeField<Self>] = [
    NodeField("pages", .list(.percent), "on the visitors: whether the last 20 got their pages") {
      $0.visitors?.outcomes.stripChart ?? .none
    },
    NodeField("cached", .list(.int), "on the gateway: its cached instance list, also shown in its badge") {
      Self.listValue($0.gateway?.list.map(\.index))
    },
    NodeField("list", .list(.int), "on the registry: the numbers of the listed instances") {
      Self.listValue($0.registry?.list.map(\.index))
    },
    NodeField(
      "silent", .list(.int), "on the registry: seconds since each listed instance's last heartbeat"
    ) {
      Self.listValue($0.registry?.heartbeatAges)
    },
    NodeField(
      "handled", .int, "on an instance: requests served since it booted"
    ) { node in node.instance.map { Value.int($0.handledCount) } ?? .none },
  ]

  var badge: Badge {
    if registry?.isInSelfPreservation == true { return Badge("PRSRV", tone: .waiting) }
    let text: String? = gateway?.badgeText ?? instance?.badgeText
    return Badge(text ?? "", tone: instance?.isServing == false ? .waiting : .plain)
  }

  private static func listValue(_ numbers: [Int]?) -> Value {
    numbers.map { Value.list($0.map(Value.int)) } ?? .none
  }
}

extension Simulation<ServiceRegistry> {
  var gateway: ServiceRegistry.Gateway? { latestProcess(at: ServiceRegistry.gatewayID)?.gateway }
  var visitors: Visitors? { latestProcess(at: NodeID(roster.nodes.count - 1))?.visitors }

  /// The gateway's cached list, which a crash erases.
  var cachedList: [NodeID] { condition(of: ServiceRegistry.gatewayID) == .down ? [] : gateway?.list ?? [] }

  var staleEntries: [NodeID] { cachedList.filter { !isServing($0) } }

  func isServing(_ node: NodeID) -> Bool {
    condition(of: node) == .up && latestProcess(at: node)?.instance?.isServing == true
  }
}
