import Engine

/// Primary-backup replication with automatic failover.
///
/// The algorithm is in `HeartbeatFailoverServer.swift`.
///
/// `rule majority` follows Viewstamped Replication, with one exception: VR picks the newest log among a
/// majority, whereas we use Raft's rule of refusing to vote for an older log (Ongaro & Ousterhout, 2014,
/// §5.4.1). `rule alone` is what two-node failover scripts do.
struct HeartbeatFailover: System {
  enum Rule: String, CaseIterable, Sendable { case alone, majority }

  var rule = Rule.alone
  var heartbeat = Duration.milliseconds(200)
  var promoteAfter = Duration.milliseconds(600)
  var persist = true
  var dedupe = true

  init() {}

  static let description = SystemDescription(
    name: "heartbeat-failover", version: 5, title: "Heartbeat failover",
    summary: "n1 is the primary and sends heartbeats. If they stop for long enough, a backup takes over.",
    sources: [
      "Oki & Liskov, Viewstamped Replication, PODC 1988",
      "Liskov & Cowling, Viewstamped Replication Revisited, MIT-CSAIL-TR-2012-021",
    ],
    omissions:
      "membership changes, incremental log repair (a new primary sends its whole log), realistic timeouts "
      + "(ours are short, and staggered instead of random), and a safe default (a backup takes over without "
      + "a vote, unless you require a majority). Our primary restarts as a backup. If a Redis primary "
      + "restarts before Sentinel notices, it stays the primary, and its replicas lose whatever it hadn't "
      + "saved",
    algorithmFile: "Systems/HeartbeatFailover/HeartbeatFailoverServer.swift",
    nodes: ["n1", "n2", "n3"], accepts: .count(2...9),
    clients: [Client(name: "west", near: "n1"), Client(name: "east", near: "n2")],
    examples: ["write cart book", "write cart lamp", "read cart"], epochField: "epoch",
    leaderRole: "primary", stripField: "log", firstVoter: 0)

  static let latency = Duration.milliseconds(20)
  static let keepsOnlyLastWrite = false

  static let labels = Labels([.message("syncLog"): "whole log", .message("requestVote"): "vote request"])

  static let parameters: [Parameter<HeartbeatFailover>] = [
    .choice(
      "rule", label: "Failover rule", \.rule,
      "how a new primary is chosen, and when a write is acknowledged"),
    .time(
      "heartbeat", \.heartbeat, .milliseconds(10)...(.seconds(60)), "how often the primary sends a heartbeat"
    ),
    .time(
      "promote_after", \.promoteAfter, .milliseconds(20)...(.seconds(600)),
      "the first backup's failover timeout; the second waits twice as long"),
    .flag(
      "persist", label: "Save to disk", \.persist, "whether a restarted node recovers its state from disk"),
    .flag("dedupe", label: "Deduplicate", \.dedupe, "whether a retried write is applied only once"),
  ]

  static let invariants = [
    Invariant<Server>("each epoch has at most one primary") { servers in
      let epochs = servers.filter { $0.role == .primary }.map(\.disk.epoch)
      return Set(epochs).count == epochs.count
    }
  ]

  static var witness: (any Witness<Server>)? { ErasureWitness() }

  static let historyGuarantees = [HistoryGuarantee.lostAcked, .staleReads]

  static let eventualInvariants = [
    Invariant<Server>("there is one primary, and no election is in progress") { servers in
      servers.count { $0.role == .primary } == 1 && !servers.contains { $0.role == .candidate }
    },
    Invariant<Server>("all nodes hold the same log") { servers in
      servers.allSatisfy { $0.disk.log == servers.first?.disk.log }
    },
  ]

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Server.Disk>) -> Server {
    switch power {
    case .first:
      let disk = Server.Disk(epoch: 1, logEpoch: 1, logSource: nodes.first, votedFor: nodes.first, log: [])
      return Server(id: id, nodes: nodes, settings: self, disk: disk, primary: nodes.first)
    case .restart(let disk) where persist:
      return Server(id: id, nodes: nodes, settings: self, disk: disk, primary: nil)
    case .restart, .wiped:
      return Server(id: id, nodes: nodes, settings: self, disk: Server.Disk(), primary: nil)
    }
  }

  func reconfigure(_ node: inout Server) { node.settings = self }
  static func losesRequests(in crash: CrashKind) -> Bool { true }
  func epoch(of node: Server) -> Int? { node.disk.epoch }

  func survivingWrites(in run: Simulation<Self>) -> SurvivingWrites {
    // Without `persist`, a node that's down has nothing to come back with.
    let replicas = run.replicas.filter { persist || $0.process != nil }
    // A write survives if it's in a running primary's log, or in a log from the latest epoch, which is what
    // the next primary will have after a failover. Without elections, though, nothing stops an older log from
    // taking over while all the newer ones are down.
    let latestEpoch = replicas.compactMap { $0.disk?.logEpoch }.max() ?? 0
    let canAnyLogWin = rule == .alone && !replicas.contains { $0.process?.disk.logEpoch == latestEpoch }
    var numbers: [Int] = []
    for replica in replicas {
      guard let disk = replica.disk,
        canAnyLogWin || replica.process?.role == .primary || disk.logEpoch == latestEpoch
      else { continue }
      numbers += disk.log.compactMap(\.callNumber)
    }
    return .numbers(numbers)
  }

  /// A read returns every value written to the key, so an unwritten key reads as an empty list.
  static func initialValue(of key: String) -> Value { .list([]) }
}

extension HeartbeatFailover.Server {
  static let fields: [NodeField<Self>] = [
    NodeField("role", .symbol(["primary", "backup", "candidate"]), "the role it thinks it has") {
      .text($0.role.rawValue)
    },
    NodeField("epoch", .int, "the latest epoch it has seen, starting at 1", believes: .latest) {
      .int($0.disk.epoch)
    },
    NodeField("log", .list(.text), "the writes it holds, oldest first") { node in
      .list(node.disk.log.map { .text($0.text) })
    },
    NodeField("primary", .node, "the primary it follows; nil if unknown", believes: .role("primary")) {
      $0.primary.map(Value.node) ?? .none
    },
    NodeField("votes", .int, "how many votes it has, including its own") { .int($0.votes.count) },
  ]

  var badge: Badge {
    switch role {
    case .primary: Badge("PRIM", tone: .strong)
    case .candidate: Badge("CAND", tone: .waiting)
    case .backup: Badge("BACK")
    }
  }
}
