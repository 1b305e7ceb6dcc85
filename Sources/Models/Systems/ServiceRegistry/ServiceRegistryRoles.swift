import Engine

/// The three kinds of server in `ServiceRegistry`.
extension ServiceRegistry {
  private typealias Decision = ServiceRegistryDecision

  /// Load-balances requests from visitors across its cached copy of the instance list.
  struct Gateway: Sendable {
    /// Why the gateway gave a visitor an error.
    enum Failure: Sendable {
      case emptyList, triedEveryInstance
      case outOfRetries(tried: [NodeID])
    }

    private let registry: NodeID
    private let visitors: NodeID
    private(set) var list: [NodeID] = []
    /// The instances tried so far for each waiting visitor.
    private var attempts: [Int: [NodeID]] = [:]
    /// For each instance that has timed out, when the gateway will trust it again.
    private var avoidedUntil: [NodeID: Instant] = [:]
    /// The number of requests that timed out.
    private(set) var timeoutCount = 0
    private(set) var lastFailure: Failure?
    /// For each instance, how many requests succeeded after a call to it had timed out.
    private(set) var rescueCounts: [NodeID: Int] = [:]

    init(registry: NodeID, visitors: NodeID) {
      self.registry = registry
      self.visitors = visitors
    }

    func hasTimedOut(_ instance: NodeID) -> Bool { avoidedUntil[instance] != nil }

    /// Schedules the first fetch so that it comes after the first heartbeats, but before the first visitor.
    func start(_ io: inout Effects<Server>) { io.setTimer(.refresh, after: .milliseconds(50)) }

    func fetchList(_ settings: ServiceRegistry, _ io: inout Effects<Server>) {
      io.send(.fetch, to: registry)
      io.setTimer(.refresh, after: settings.refreshInterval)
    }

    mutating func updateList(_ newList: [NodeID], _ io: inout Effects<Server>) {
      for node in list where !newList.contains(node) {
        io.report(Decision.delist(node, hasOthers: !newList.isEmpty))
      }
      if newList.isEmpty, !list.isEmpty { io.report(Decision.emptyList) }
      for node in newList where !list.contains(node) && hasTimedOut(node) {
        io.report(Decision.relist(node))
      }
      list = newList
    }

    mutating func admit(_ visitorID: Int, _ io: inout Effects<Server>) {
      if attempts[visitorID] == nil { sendRequest(for: visitorID, excluding: [], &io) }
    }

    mutating func handleResponse(_ visitorID: Int, _ io: inout Effects<Server>) {
      guard let triedInstances = attempts.removeValue(forKey: visitorID) else { return }
      for instance in triedInstances.dropLast() { rescueCounts[instance, default: 0] += 1 }
      io.cancel(.timeout(visitorID))
      io.send(.response(visitorID), to: visitors)
    }

    mutating func handleTimeout(_ visitorID: Int, _ settings: ServiceRegistry, _ io: inout Effects<Server>) {
      guard let triedInstances = attempts.removeValue(forKey: visitorID), let instance = triedInstances.last
      else {
        return
      }
      timeoutCount += 1
      avoidedUntil[instance] = io.monotonic + settings.avoidanceTime
      if triedInstances.count <= settings.maxRetries {
        sendRequest(for: visitorID, excluding: triedInstances, &io)
        return
      }
      lastFailure =
        list.allSatisfy(triedInstances.contains) ? .triedEveryInstance : .outOfRetries(tried: triedInstances)
      io.send(.failure(visitorID), to: visitors)
    }

    private mutating func sendRequest(
      for visitorID: Int, excluding triedInstances: [NodeID], _ io: inout Effects<Server>
    ) {
      let untriedInstances = list.filter { !triedInstances.contains($0) }
      let trustedInstances = untriedInstances.filter { avoidedUntil[$0, default: .zero] <= io.monotonic }
      // An instance that recently timed out is still better than none.
      let candidates = trustedInstances.isEmpty ? untriedInstances : trustedInstances
      guard !candidates.isEmpty else {
        lastFailure = list.isEmpty ? .emptyList : .triedEveryInstance
        io.send(.failure(visitorID), to: visitors)
        return
      }
      let target = candidates[visitorID % candidates.count]
      attempts[visitorID] = triedInstances + [target]
      io.send(.request(visitorID), to: target)
      io.setTimer(.timeout(visitorID), after: ServiceRegistry.timeout)
    }

    /// The numbers of the listed instances, concatenated, such as `13` for instances 1 and 3. Empty if any
    /// number is above 5, because the text might not fit in a badge.
    var badgeText: String {
      if list.isEmpty { return "-" }
      return list.allSatisfy { $0.index <= 5 } ? list.map { String($0.index) }.joined() : ""
    }

    mutating func inheritStatistics(from previous: Gateway) { timeoutCount = previous.timeoutCount }
  }

  /// One instance of the service.
  struct Instance: Sendable {
    private let registry: NodeID
    private(set) var version: Int
    private(set) var handledCount = 0
    private(set) var status = Status.up

    init(registry: NodeID, version: Int) {
      self.registry = registry
      self.version = version
    }

    var isServing: Bool { status != .booting }

    func sendHeartbeat(_ settings: ServiceRegistry, _ io: inout Effects<Server>) {
      io.send(.heartbeat(status, version: version, interval: settings.heartbeatInterval), to: registry)
      io.setTimer(.heartbeat, after: settings.heartbeatInterval)
    }

    mutating func respond(_ visitorID: Int, to gateway: NodeID, _ io: inout Effects<Server>) {
      guard isServing else { return }
      handledCount += 1
      io.send(.response(visitorID), to: gateway)
    }

    mutating func upgrade(_ settings: ServiceRegistry, _ io: inout Effects<Server>) {
      if status == .up, version != settings.targetVersion { advanceDeploy(settings, &io) }
    }

    /// Moves to the next stage of a deploy, and notifies the registry immediately.
    mutating func advanceDeploy(_ settings: ServiceRegistry, _ io: inout Effects<Server>) {
      switch status {
      case .up:
        status = .draining
        io.report(Decision.drain(settings.drainTime))
        io.setTimer(.deploy, after: settings.drainTime)
      case .draining:
        status = .booting
        version = settings.targetVersion
        handledCount = 0
        io.report(Decision.boot(version: version))
        io.setTimer(.deploy, after: ServiceRegistry.bootTime)
      case .booting:
        status = .up
        io.report(Decision.serve(version: version))
      }
      sendHeartbeat(settings, &io)
    }

    var badgeText: String {
      switch status {
      case .up: "v\(version)"
      case .draining: "DRAIN"
      case .booting: "BOOT"
      }
    }
  }

  /// Tracks a lease for each instance. Nothing is persisted, because heartbeats rebuild the state after a
  /// restart.
  struct Registry: Sendable {
    private struct Lease: Sendable {
      let node: NodeID
      let status: Status
      let version: Int
      let renewalTime: Instant
      /// The time between heartbeats that the instance announced.
      let interval: Duration

      var duration: Duration { interval * ServiceRegistry.heartbeatsPerLease }
    }

    /// Sorted by node.
    private var leases: [Lease] = []
    private var startTime = Instant.zero
    private var lastUpdateTime = Instant.zero
    /// Whether the registry serves its list. After a restart, this stays false until the instances have had a
    /// full lease period to register, because an empty list would overwrite the gateway's valid cache.
    private(set) var isWarm: Bool
    /// Whether evictions are suspended because too few instances have sent a recent heartbeat.
    private(set) var isInSelfPreservation = false
    private static let sweepInterval = Duration.milliseconds(250)

    init(isWarm: Bool) { self.isWarm = isWarm }

    private var activeLeases: [Lease] { leases.filter { $0.status == .up } }
    var list: [NodeID] { activeLeases.map(\.node) }

    mutating func start(_ io: inout Effects<Server>) {
      startTime = io.monotonic
      io.setTimer(.sweep, after: Self.sweepInterval)
    }

    mutating func renew(
      _ node: NodeID, _ status: Status, version: Int, interval: Duration, _ io: inout Effects<Server>
    ) {
      lastUpdateTime = io.monotonic
      let lease = Lease(
        node: node, status: status, version: version, renewalTime: lastUpdateTime, interval: interval)
      if let index = leases.firstIndex(where: { $0.node == node }) {
        leases[index] = lease
      } else {
        leases.insert(lease, at: leases.count { $0.node < node })
        io.note("registers \(node)")
      }
      io.send(.ack(upgrade: false), to: node)
    }

    /// Updates self-preservation, evicts expired leases, and tells the next outdated instance to upgrade.
    mutating func sweep(_ settings: ServiceRegistry, _ io: inout Effects<Server>) {
      lastUpdateTime = io.monotonic
      if !isWarm, lastUpdateTime - startTime >= settings.leaseDuration {
        isWarm = true
        io.report(Decision.finishWarmUp(lastUpdateTime - startTime))
      }
      let renewalCount = leases.count { lastUpdateTime - $0.renewalTime < $0.interval * 2 }
      let wasInSelfPreservation = isInSelfPreservation
      isInSelfPreservation =
        settings.usesSelfPreservation && renewalCount * 100 < leases.count * settings.renewalThreshold
      if isInSelfPreservation, !wasInSelfPreservation {
        io.report(Decision.suspendEvictions(renewed: renewalCount, of: leases.count))
      } else if wasInSelfPreservation, !isInSelfPreservation {
        io.report(Decision.resumeEvictions)
      }
      if !isInSelfPreservation { evictExpiredLeases(&io) }
      if isWarm, leases.allSatisfy({ $0.status == .up }),
        let next = leases.first(where: { $0.version != settings.targetVersion })
      {
        // This `ack` doesn't answer a heartbeat. It only tells the instance to upgrade.
        io.send(.ack(upgrade: true), to: next.node)
      }
      io.setTimer(.sweep, after: Self.sweepInterval)
    }

    private mutating func evictExpiredLeases(_ io: inout Effects<Server>) {
      for lease in leases where lastUpdateTime - lease.renewalTime >= lease.duration {
        io.report(Decision.evict(lease.node, silence: lastUpdateTime - lease.renewalTime))
        leases.removeAll { $0.node == lease.node }
      }
    }

    /// The whole seconds since each listed instance's last heartbeat.
    var heartbeatAges: [Int] {
      activeLeases.map { Int((lastUpdateTime - $0.renewalTime).inMicroseconds / 1_000_000) }
    }

    /// The longest silence that any listed instance is allowed, or nil if none is listed.
    var longestLease: Duration? { activeLeases.map(\.duration).max() }
  }
}
