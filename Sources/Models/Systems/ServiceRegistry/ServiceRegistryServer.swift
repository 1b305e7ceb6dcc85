import Engine

extension ServiceRegistry {
  /// The gateway (the first node), a service instance, the registry or the visitors (the last two nodes).
  ///
  /// Each instance sends heartbeats to the registry, which evicts the instance after three missed heartbeats.
  /// The gateway fetches the list every `refresh`, and keeps its cached copy if the registry doesn't respond.
  /// Ten visitors per second call the gateway, which spreads them across the listed instances, round-robin.
  ///
  /// The gateway, the instances and the registry are in `ServiceRegistryRoles.swift`.
  struct Server: Sampler {
    typealias Request = Never

    enum Message: NamedKinds, CallTagged {
      /// These three carry the visitor's number.
      case request(Int), response(Int), failure(Int)
      /// `interval` says when to expect the next one, since the setting may change in the meantime.
      case heartbeat(Status, version: Int, interval: Duration)
      /// The registry also sends an unsolicited `ack(upgrade: true)` to tell an instance to upgrade.
      case ack(upgrade: Bool)
      case fetch, list([NodeID])

      var callTag: CallTag? {
        switch self {
        case .request(let number): .call(number)
        case .response(let number): .answer(number)
        case .failure(let number): .answer(number, failure: "no instance served it")
        case .heartbeat, .ack, .fetch, .list: nil
        }
      }
    }

    enum Timer: Hashable, NamedKinds {
      case visit, timeout(Int), refresh, heartbeat, deploy, sweep
    }

    var settings: ServiceRegistry
    var gateway: Gateway?
    var instance: Instance?
    var registry: Registry?
    var visitors: Visitors?
    /// On the visitors: when each open visit began, and how many have succeeded slowly.
    private(set) var visitStarts: [Int: Instant] = [:]
    private(set) var slowVisitCount = 0
    /// On the visitors: whether the latest failure was a timeout, as opposed to an error from the gateway.
    private(set) var wasLastFailureTimeout = false

    /// The installed version, which survives a restart.
    var disk: Int { instance?.version ?? 1 }

    mutating func start(_ io: inout Effects<Self>) {
      gateway?.start(&io)
      instance?.sendHeartbeat(settings, &io)
      registry?.start(&io)
      visitors?.start(at: io.monotonic)
      // The first visitor reaches the gateway just after its first list does.
      if let visitors { io.setTimer(.visit, after: visitors.interval - ServiceRegistry.latency) }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .visit: visit(&io)
      case .timeout(let number):
        gateway?.handleTimeout(number, settings, &io)
        wasLastFailureTimeout = true
        finishVisit(number, .timedOut, &io)
      case .refresh: gateway?.fetchList(settings, &io)
      case .heartbeat: instance?.sendHeartbeat(settings, &io)
      case .deploy: instance?.advanceDeploy(settings, &io)
      case .sweep: registry?.sweep(settings, &io)
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .request(let number):
        gateway?.admit(number, &io)
        instance?.respond(number, to: sender, &io)
      case .response(let number):
        gateway?.handleResponse(number, &io)
        finishVisit(number, .served, &io)
      case .failure(let number):
        if visitStarts[number] != nil { wasLastFailureTimeout = false }
        finishVisit(number, .failed(), &io)
      case .heartbeat(let status, let version, let interval):
        registry?.renew(sender, status, version: version, interval: interval, &io)
      case .ack(let shouldUpgrade):
        if shouldUpgrade { instance?.upgrade(settings, &io) }
      case .fetch:
        if let registry, registry.isWarm { io.send(.list(registry.list), to: sender) }
      case .list(let list): gateway?.updateList(list, &io)
      }
    }

    private mutating func visit(_ io: inout Effects<Self>) {
      guard let interval = visitors?.interval, let number = visitors?.arrive() else { return }
      visitStarts[number] = io.monotonic
      io.beginSample(number, "a page request")
      io.send(.request(number), to: gatewayID)
      io.setTimer(.timeout(number), after: visitorTimeout)
      io.setTimer(.visit, after: interval)
    }

    private mutating func finishVisit(_ number: Int, _ outcome: SampleOutcome, _ io: inout Effects<Self>) {
      let succeeded = outcome == .served
      if visitors?.finish(number, succeeded: succeeded, at: io.monotonic) == true {
        io.cancel(.timeout(number))
        io.endSample(number, outcome)
        let start = visitStarts.removeValue(forKey: number) ?? io.monotonic
        if succeeded, io.monotonic - start > slowVisit { slowVisitCount += 1 }
      }
    }

    // MARK: For the statistics

    var sampleCount: Int { visitors?.outcomes.count ?? 0 }

    mutating func inheritStatistics(from previous: Server) {
      if let previousGateway = previous.gateway { gateway?.inheritStatistics(from: previousGateway) }
      if let previousVisitors = previous.visitors { visitors?.inheritStatistics(from: previousVisitors) }
    }
  }

  /// The status that an instance reports in its heartbeats. Only instances that are `up` are listed.
  enum Status: String, Sendable { case up, draining, booting }
}
