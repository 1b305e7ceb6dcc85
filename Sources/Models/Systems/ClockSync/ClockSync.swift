import Engine

/// A client that synchronizes its clock with a server's, to within half the round-trip delay.
///
/// The algorithm is in `ClockSyncPeer.swift`.
struct ClockSync: System {
  enum LeaseClock: String, CaseIterable, Sendable { case wall, monotonic }

  var pollInterval = Duration.seconds(16)
  var filterSize = 8
  var stepThreshold = Duration.milliseconds(128)
  /// In microseconds per second.
  var slewRate = 500
  /// How long the server takes to respond: t3 - t2.
  var turnaround = Duration.zero
  var leaseClock = LeaseClock.monotonic

  init() {}

  static let description = SystemDescription(
    name: "clock-sync", version: 3, title: "Clock synchronization",
    summary: "A website asks a time server for the time every 16 s and corrects its own clock.",
    sources: [
      "Cristian, Probabilistic Clock Synchronization, Distributed Computing 3, 1989",
      "Mills and others, Network Time Protocol Version 4, RFC 5905 (2010)",
    ],
    omissions: "strata; server selection; correcting the clock's frequency; ntpd's longer polling interval "
      + "(64 to 1,024 s), its wait before a step, and its refusal to correct more than 1,000 s",
    algorithmFile: "Systems/ClockSync/ClockSyncPeer.swift",
    nodes: ["server", "site"], accepts: .count(2...4), examples: ["lease 500ms"])

  static let latency = Duration.milliseconds(50)

  static let parameters: [Parameter<ClockSync>] = [
    .time(
      "poll", label: "Poll interval", \.pollInterval, .seconds(1)...(.seconds(131_072)),
      "the polling interval"),
    .count(
      "samples", \.filterSize, 1...64,
      "how many recent samples are kept; the one with the lowest delay is used"),
    .time(
      "step_above", label: "Step threshold", \.stepThreshold, .zero...(.seconds(86_400)),
      "the step threshold: larger offsets are stepped, and smaller ones slewed"),
    .count("slew", label: "Slew rate", \.slewRate, 1...100_000, "the slew rate, in microseconds per second"),
    .time("turnaround", \.turnaround, .zero...(.seconds(10)), "how long the server takes to respond"),
    .choice(
      "lease_by", label: "Lease clock", \.leaseClock,
      "which clock times a lease: the wall clock or the monotonic clock"),
  ]

  static let invariants = [
    Invariant("no lease expires early", monitor: LeaseMonitor())
  ]

  static let witness: (any Witness<Peer>)? = Polls()

  static let eventualInvariants = [
    Invariant<Peer>("every client gets the time from the server") { peers in
      // The latest request may still be in flight.
      peers.allSatisfy { $0.isServer || ($0.unansweredCount <= 1 && $0.currentSample != nil) }
    }
  ]

  static let defaultRecoveryTime = Duration.seconds(35)

  var recoveryTime: Duration {
    let timeForTwoPolls: Duration = pollInterval * 2 + turnaround
    return max(Self.defaultRecoveryTime, timeForTwoPolls + .seconds(3))
  }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Void>) -> Peer {
    Peer(server: id == nodes.first ? nil : nodes.first, settings: self)
  }

  func reconfigure(_ node: inout Peer) { node.settings = self }
}

extension ClockSync.Peer {
  static let fields: [NodeField<Self>] = [
    NodeField("role", .symbol(["server", "client"]), "whether it's the time server or a client") {
      .text($0.isServer ? "server" : "client")
    },
    NodeField("offset", .time, "how far ahead it thinks the server is, from the last sample it used") {
      $0.currentSample == nil ? .none : .time($0.offset)
    },
    NodeField("delay", .time, "that sample's round-trip delay") { node in
      node.currentSample.map { .time($0.delay) } ?? .none
    },
    NodeField("bound", .time, "half the delay: the offset's maximum error") { node in
      node.currentSample.map { .time($0.delay / 2) } ?? .none
    },
    NodeField("t1", .time, "when it sent the request, by its own clock") {
      timeValue($0.currentSample?.t1)
    },
    NodeField("t2", .time, "when the server got the request, by its clock") {
      timeValue($0.currentSample?.t2)
    },
    NodeField("t3", .time, "when the server replied, by its clock") { timeValue($0.currentSample?.t3) },
    NodeField("t4", .time, "when it received the reply, by its own clock") {
      timeValue($0.currentSample?.t4)
    },
    NodeField("missed", .int, "unanswered requests since the last reply") {
      $0.isServer ? .none : .int($0.unansweredCount)
    },
    NodeField("leases", .int, "how many leases it holds") { .int($0.leases.count) },
  ]

  var badge: Badge { Badge(isServer ? "SERV" : "") }

  private static func timeValue(_ instant: Instant?) -> Value { instant.map { .time($0 - .zero) } ?? .none }

  /// A request for a lease. The response is sent when the lease expires.
  struct Request: ClientRequest {
    let length: Duration
    static var usages: [Usage] { [Usage("lease", ["TIME"], "takes a lease and returns when it expires")] }

    init?(words: [Word]) {
      guard words.count == 2, words[0].text == "lease", let position = try? Position(parsing: words[1].text),
        position.eventCount == nil
      else { return nil }
      length = position.instant - .zero
    }

    var effect: Operation.Effect { .none }
    var key: String? { nil }
    var input: Value? { nil }
  }
}

/// Checks that no lease expires early, according to its holder's monotonic clock.
private struct LeaseMonitor: Monitor {
  private struct Lease: Hashable {
    let node: NodeID
    let call: CallID
  }

  private var earliestEnds: [Lease: Instant] = [:]

  mutating func accepts(_ step: Step<ClockSync.Peer>) -> Bool {
    if case .request(let request, let call) = step.trigger {
      // Tolerate an error of 0.1%, because a wall clock that's being slewed can run slightly fast.
      let end = step.monotonic + (request.length - request.length / 1_000)
      let lease = Lease(node: step.node, call: call)
      // If the network duplicated the request, keep the first copy's deadline, because that copy gets the
      // first response.
      if earliestEnds[lease] == nil { earliestEnds[lease] = end }
    }
    return step.answeredCalls.allSatisfy { call in
      let earliestEnd = earliestEnds.removeValue(forKey: Lease(node: step.node, call: call)) ?? .zero
      return earliestEnd <= step.monotonic
    }
  }
}
