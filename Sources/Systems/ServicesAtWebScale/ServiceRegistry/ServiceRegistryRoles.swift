import Engine

/// The three kinds of node in `ServiceRegistry`.
extension ServiceRegistry {
  /// Takes the visitors, and balances them over its own copy of the list.
  struct Gateway: Sendable {
    private let registry: NodeID
    private(set) var list: [NodeID] = []
    /// Who was asked for each visitor who still waits.
    private var asked: [Int: [NodeID]] = [:]
    private var avoidedUntil: [NodeID: Instant] = [:]
    private var visitors = 0
    private(set) var outcomes = Outcomes()
    private(set) var missed = 0
    private static let interval = Duration.milliseconds(100)

    init(registry: NodeID) { self.registry = registry }
    /// The numbers on its list, such as `13`, if there is room for them.
    var badge: String {
      if list.isEmpty { return "-" }
      return list.allSatisfy { $0.index <= 5 } ? list.map { String($0.index) }.joined() : ""
    }
    mutating func keepMeasures(of last: Gateway) {
      outcomes = last.outcomes
      missed = last.missed
    }

    /// The first fetch comes after the first heartbeats, and before the first visitor.
    func start(_ io: inout Effects<Party>) {
      io.setTimer(.refresh, after: Self.interval / 2)
      io.setTimer(.visit, after: Self.interval)
    }
    func fetch(_ settings: ServiceRegistry, _ io: inout Effects<Party>) {
      io.send(.fetch, to: registry)
      io.setTimer(.refresh, after: settings.refresh)
    }
    mutating func learn(_ fresh: [NodeID], _ io: inout Effects<Party>) {
      for node in list where !fresh.contains(node) { io.note("learns that \(node) is no longer listed") }
      list = fresh
    }
    mutating func welcome(_ io: inout Effects<Party>) {
      visitors += 1
      ask(for: visitors, after: [], &io)
      io.setTimer(.visit, after: Self.interval)
    }
    mutating func finish(_ number: Int, _ io: inout Effects<Party>) {
      guard asked.removeValue(forKey: number) != nil else { return }
      io.cancel(.timeout(number))
      outcomes.count(isServed: true, at: io.monotonic)
    }
    mutating func miss(_ number: Int, _ settings: ServiceRegistry, _ io: inout Effects<Party>) {
      guard let tried = asked.removeValue(forKey: number), let silent = tried.last else { return }
      missed += 1
      avoidedUntil[silent] = io.monotonic + settings.avoid
      if tried.count <= settings.retries { return ask(for: number, after: tried, &io) }
      outcomes.count(isServed: false, at: io.monotonic)
    }
    private mutating func ask(for number: Int, after tried: [NodeID], _ io: inout Effects<Party>) {
      let now = io.monotonic
      let left = list.filter { !tried.contains($0) }
      let trusted = left.filter { avoidedUntil[$0, default: .zero] <= now }
      // An instance that was silent is still better than none.
      let choice = trusted.isEmpty ? left : trusted
      guard !choice.isEmpty else { return outcomes.count(isServed: false, at: now) }
      let target = choice[number % choice.count]
      asked[number] = tried + [target]
      io.send(.request(number), to: target)
      io.setTimer(.timeout(number), after: ServiceRegistry.timeout)
    }
  }

  /// One running copy of the service.
  struct Instance: Sendable {
    private let registry: NodeID
    private(set) var version: Int
    private(set) var answers = 0
    private var status = Status.up

    init(registry: NodeID, version: Int) {
      self.registry = registry
      self.version = version
    }
    var isServing: Bool { status != .booting }
    var badge: String {
      switch status {
      case .up: "v\(version)"
      case .draining: "DRAIN"
      case .booting: "BOOT"
      }
    }

    func report(_ settings: ServiceRegistry, _ io: inout Effects<Party>) {
      io.send(.heartbeat(status, version: version), to: registry)
      io.setTimer(.heartbeat, after: settings.heartbeat)
    }
    mutating func answer(_ number: Int, to gateway: NodeID, _ io: inout Effects<Party>) {
      guard isServing else { return }
      answers += 1
      io.send(.response(number), to: gateway)
    }
    mutating func upgrade(_ settings: ServiceRegistry, _ io: inout Effects<Party>) {
      if status == .up, version != settings.version { advance(settings, &io) }
    }
    /// Takes the next step of a deploy, and tells the registry at once.
    mutating func advance(_ settings: ServiceRegistry, _ io: inout Effects<Party>) {
      switch status {
      case .up:
        status = .draining
        io.note("deregisters and drains for \(settings.drain)")
        io.setTimer(.deploy, after: settings.drain)
      case .draining:
        status = .booting
        version = settings.version
        answers = 0
        io.note("stops serving and boots version \(version)")
        io.setTimer(.deploy, after: ServiceRegistry.bootTime)
      case .booting:
        status = .up
        io.note("starts serving version \(version)")
      }
      report(settings, &io)
    }
  }

  /// Keeps a lease for each instance, in memory only: the heartbeats bring all of it back.
  struct Registry: Sendable {
    private struct Lease: Sendable {
      let node: NodeID
      let status: Status
      let version: Int
      let renewed: Instant
    }
    /// In the order of the nodes.
    private var leases: [Lease] = []
    private var started = Instant.zero
    private var now = Instant.zero
    /// After a restart it gives out no list at first, because an empty one would replace a good copy.
    private(set) var isWarm: Bool
    private(set) var isPreserving = false
    private static let interval = Duration.milliseconds(250)

    init(isWarm: Bool) { self.isWarm = isWarm }
    private var listed: [Lease] { leases.filter { $0.status == .up } }
    var list: [NodeID] { listed.map(\.node) }
    var silences: [Int] { listed.map { Int((now - $0.renewed).inMicroseconds / 1_000_000) } }

    mutating func start(_ io: inout Effects<Party>) {
      started = io.monotonic
      io.setTimer(.sweep, after: Self.interval)
    }
    mutating func renew(_ node: NodeID, _ status: Status, version: Int, _ io: inout Effects<Party>) {
      now = io.monotonic
      let lease = Lease(node: node, status: status, version: version, renewed: now)
      if let place = leases.firstIndex(where: { $0.node == node }) {
        leases[place] = lease
      } else {
        leases.insert(lease, at: leases.count { $0.node < node })
        io.note("registers \(node)")
      }
      io.send(.ack(upgrade: false), to: node)
    }
    mutating func sweep(_ settings: ServiceRegistry, _ io: inout Effects<Party>) {
      now = io.monotonic
      if now - started >= settings.lease { isWarm = true }
      let lately: Instant = now - settings.heartbeat * 2
      let heard = leases.count { $0.renewed > lately }
      let wasPreserving = isPreserving
      isPreserving = settings.preserve && heard * 100 < leases.count * settings.threshold
      if isPreserving, !wasPreserving { io.note("suspends evictions: \(heard) of \(leases.count) renewed") }
      if !isPreserving { evict(before: now - settings.lease, &io) }
      if isWarm, leases.allSatisfy({ $0.status == .up }),
        let next = leases.first(where: { $0.version != settings.version })
      {
        io.send(.ack(upgrade: true), to: next.node)
      }
      io.setTimer(.sweep, after: Self.interval)
    }
    private mutating func evict(before limit: Instant, _ io: inout Effects<Party>) {
      for lease in leases where lease.renewed <= limit {
        io.note("evicts \(lease.node): no heartbeat for \(now - lease.renewed)")
        leases.removeAll { $0.node == lease.node }
      }
    }
  }
}
