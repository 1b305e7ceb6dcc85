import Engine

/// A heartbeat failure detector that eventually suspects every crashed node and, once the network is stable,
/// no live one.
///
/// The algorithm is in `FailureDetectorPeer.swift`.
///
/// Chandra & Toueg call its two guarantees "completeness" and "eventual accuracy". Their timeout grows
/// after each false suspicion; a fixed timeout is accurate only if it exceeds the longest gap between
/// heartbeats.
///
/// With `take_back off`, a suspicion is never cleared (the classic bug).
struct FailureDetector: System {
  enum Detector: String, CaseIterable, Sendable { case fixed, phi }

  var detector = Detector.fixed
  var timeout = Duration.seconds(1)
  var threshold = 8
  let windowSize = 1_000
  var minDeviation = Duration.milliseconds(20)
  var heartbeatInterval = Duration.milliseconds(200)
  var intervalDeviation = Duration.zero
  var latePercentage = 0
  var maxLateness = Duration.milliseconds(800)
  var clearsSuspicions = true

  init() {}

  static let description = SystemDescription(
    name: "failure-detector", version: 5, title: "Heartbeat failure detector",
    summary: "n1, n2 and n3 send heartbeats, and the monitor suspects any node that's silent for too long.",
    sources: [
      "Chandra & Toueg, Unreliable Failure Detectors for Reliable Distributed Systems, JACM 1996",
      "Hayashibara, Défago, Yared & Katayama, The phi Accrual Failure Detector, SRDS 2004",
    ],
    omissions:
      "gossip-based membership, a second monitor, and lengthening the fixed timeout after a false positive",
    algorithmFile: "Systems/FailureDetector/FailureDetectorPeer.swift",
    nodes: ["monitor", "n1", "n2", "n3"], accepts: .count(2...8))

  static let parameters: [Parameter<FailureDetector>] = [
    .time(
      "timeout", \.timeout, .milliseconds(10)...(.seconds(600)),
      "how much silence a fixed detector allows, from each node's next heartbeat on"),
    .choice("detector", \.detector, "a fixed timeout, or phi accrual based on past heartbeat intervals"),
    .count(
      "threshold", label: "Phi threshold", \.threshold, 1...100,
      "with phi: the suspicion threshold; 3 means 1 mistake in 1,000 for normally distributed intervals"),
    .time(
      "min_deviation", label: "Minimum deviation", \.minDeviation, .milliseconds(1)...(.seconds(10)),
      "with phi: the minimum standard deviation of the intervals"),
    .time("heartbeat", \.heartbeatInterval, .milliseconds(10)...(.seconds(10)), "the heartbeat interval"),
    .time(
      "deviation", \.intervalDeviation, .zero...(.seconds(10)),
      "the standard deviation of the last node's heartbeat intervals (normally distributed)"),
    .count(
      "late", label: "Late beats (%)", \.latePercentage, 0...100,
      "the percentage of the last node's heartbeats sent late because it's busy"),
    .time(
      "late_by", \.maxLateness, .milliseconds(1)...(.seconds(10)),
      "the maximum delay of a late heartbeat (uniformly distributed)"
    ),
    .flag(
      "take_back", label: "Clear suspicions", \.clearsSuspicions,
      "whether a heartbeat clears the suspicion of its sender"),
  ]

  static let eventualInvariants = [
    Invariant<Peer>("the monitor suspects no live node") { peers in
      peers.allSatisfy { monitor in
        monitor.watches.allSatisfy { watch in !watch.isSuspected || !peers.contains { $0.id == watch.node } }
      }
    }
  ]

  static let metrics = [
    Metric<FailureDetector>(
      "false_suspicions", .int, "suspicions that began while the node was up", needsGlobalView: true
    ) {
      .int(verdicts(of: $0).count { $0.downSince == nil })
    }
  ]

  static let tables = [
    Table<FailureDetector>(
      "suspicions", "every suspicion, oldest first",
      [
        FieldSchema("node", .node, "who is suspected"),
        FieldSchema("heard", .time, "when its last heartbeat arrived"),
        FieldSchema("at", .time, "when the suspicion began"),
        FieldSchema("until", .time, "when it was cleared; nil if still suspected"),
        FieldSchema(
          "wrong", .bool, "whether the node was actually up at the time (frozen counts as up)",
          needsGlobalView: true),
        FieldSchema(
          "detect_time", .time, "how long the node had been down by then; nil if it was up",
          needsGlobalView: true),
      ]
    ) { run in
      verdicts(of: run).map { verdict in
        let suspicion = verdict.suspicion
        return [
          .node(suspicion.node), .time(suspicion.lastHeartbeat - .zero), .time(suspicion.start - .zero),
          suspicion.end.map { .time($0 - .zero) } ?? .none, .bool(verdict.downSince == nil),
          verdict.downSince.map { .time(suspicion.start - $0) } ?? .none,
        ]
      }
    }
  ]

  static let witness: (any Witness<Peer>)? = SuspicionLog()

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Peer.Disk>) -> Peer {
    let isMonitor = id == nodes.first
    let watchedNodes = isMonitor ? Array(nodes.dropFirst()) : []
    return Peer(
      id: id, monitor: isMonitor ? nil : nodes.first, watchedNodes: watchedNodes,
      isLastNode: id == nodes.last,
      settings: self)
  }

  func reconfigure(_ node: inout Peer) { node.settings = self }

  /// A suspicion, checked against what really happened.
  struct Verdict {
    let suspicion: Suspicion
    /// When the node went down, or nil if it was up when the suspicion began.
    let downSince: Instant?
  }

  static func verdicts(of run: Simulation<FailureDetector>) -> [Verdict] {
    let suspicions = run.witness(SuspicionLog.self).suspicions
    guard !suspicions.isEmpty else { return [] }
    let crashes = run.crashes
    return suspicions.map { suspicion in
      let crash = crashes.last { $0.node == suspicion.node && $0.start < suspicion.start }
      let hasRestarted = crash?.end.map { $0 < suspicion.start } ?? false
      return Verdict(suspicion: suspicion, downSince: hasRestarted ? nil : crash?.start)
    }
  }
}

extension FailureDetector.Peer {
  static let fields: [NodeField<Self>] = [
    NodeField("role", .symbol(["monitor", "watched"]), "whether it's the monitor") {
      .text($0.monitor == nil ? "monitor" : "watched")
    },
    NodeField("suspects", .list(.node), "the nodes the monitor currently suspects") { node in
      node.monitor == nil ? .list(node.watches.filter(\.isSuspected).map { Value.node($0.node) }) : .none
    },
    NodeField("sent", .int, "how many heartbeats it has sent since it started") {
      $0.monitor == nil ? .none : .int($0.heartbeatsSent)
    },
    NodeField("busy", .bool, "whether a heartbeat is overdue to be sent") {
      $0.monitor == nil ? .none : .bool($0.isBusy)
    },
    NodeField("watch", .any, "on the monitor: each node's status, and when it was last heard from") {
      $0.monitor == nil ? .table($0.watches.map(Self.row)) : .none
    },
  ]

  var badge: Badge {
    guard monitor == nil else { return isBusy ? Badge("BUSY", tone: .waiting) : Badge("NODE") }
    let hasSuspects = watches.contains(where: \.isSuspected)
    return hasSuspects ? Badge("SUSP", tone: .waiting) : Badge("MON", tone: .strong)
  }

  private static func row(_ watch: Watch) -> [Value] {
    let heard: [Value] =
      watch.lastSequenceNumber > 0
      ? [.text("heard at"), .time(watch.lastHeartbeat - .zero)] : [.none, .none]
    return [.node(watch.node), .text(watch.isSuspected ? "SUSPECT" : "ALIVE")] + heard
  }
}
