import Engine

/// A database in the style of Spanner, with two shards that are each replicated in three regions.
///
/// The algorithm is in `SpannerServer.swift` and `SpannerRegion.swift`.
///
/// There are two classic bugs. With `wait off`, a leader commits without waiting for its timestamp to pass.
/// With `safe_time off`, a replica serves a snapshot read before it has every commit up to that timestamp.
struct TrueTime: System {
  var usesCommitWait = true
  var waitsForSafeTime = true
  var epsilon = Duration.milliseconds(1)
  /// How fast ε grows, in microseconds per second.
  var drift = 200
  var syncInterval = Duration.seconds(30)

  /// Every other node is a region.
  static let app = NodeID(0)
  static let heartbeatInterval = Duration.milliseconds(100)
  /// The dollars in each row at the start.
  static let openingBalance = 100

  init() {}

  static let description = SystemDescription(
    name: "truetime", version: 3, title: "Spanner and TrueTime",
    summary: "An app runs transactions and snapshot reads on two shards, each replicated in three regions.",
    sources: ["Corbett et al., Spanner: Google's Globally-Distributed Database, OSDI 2012"],
    omissions:
      "Spanner's 10-second leader leases (so failover is faster here), aborts, deadlocks, moving shards, "
      + "and time masters (so a wrong clock stays wrong)",
    algorithmFile: "Systems/TrueTime/SpannerServer.swift",
    nodes: ["app", "west", "north", "east"], accepts: .count(4...6),
    examples: ["transfer x y", "audit north now", "commit x", "chain x y", "burst x 5"], firstVoter: 1)

  static let labels = Labels([
    .message("txn"): "transaction", .message("nextBallot"): "ballot", .field("safe"): "safe time",
  ])

  static let parameters: [Parameter<TrueTime>] = [
    .flag(
      "wait", label: "Commit wait", \.usesCommitWait,
      "whether a commit waits until its timestamp is definitely in the past"),
    .flag("safe_time", \.waitsForSafeTime, "whether a read waits until its replica is up to date"),
    .time(
      "epsilon", label: "Uncertainty", \.epsilon, .zero...(.seconds(1)),
      "how far off a clock is assumed to be, just after a sync"),
    .count("drift", \.drift, 0...100_000, "how fast epsilon grows, in microseconds per second"),
    .time(
      "sync", label: "Sync interval", \.syncInterval, .milliseconds(10)...(.seconds(3_600)),
      "the time between clock syncs"),
  ]

  static var witness: (any Witness<SpannerServer>)? { Anomalies() }

  static let invariants = [
    Invariant<SpannerServer>.atEachNode("commit timestamps respect real-time order") {
      $0.app?.violations.isEmpty ?? true
    },
    Invariant<SpannerServer>.atEachNode("every audit adds up to $200") {
      $0.app?.snapshots.last?.isBalanced ?? true
    },
    Invariant<SpannerServer>("every audit sees the transfers that came before it", monitor: AuditMonitor()),
  ]

  static let eventualInvariants = [
    Invariant<SpannerServer>("every request finishes, and releases its locks") { servers in
      servers.compactMap(\.app).allSatisfy(\.isIdle)
        && servers.compactMap(\.region).allSatisfy { Shard.allCases.flatMap($0.lockedKeys).isEmpty }
    }
  ]

  /// Excludes clock faults, because the guarantee doesn't hold if a clock is off by more than ε.
  static let survives = FaultKind.defaultKinds.filter { $0 != .clock }

  static let tables: [Table<TrueTime>] = [
    Table(
      "txns", "every transaction that has returned, in that order",
      [
        FieldSchema("number", .int, "its position in start order"),
        FieldSchema("stamp", .time, "its timestamp"),
      ]
    ) { run in (run.app?.receipts ?? []).map { [.int($0.transaction.number), .time($0.stamp - .zero)] } },
    Table(
      "commit_waits", "every commit wait that a leader has finished",
      [
        FieldSchema("number", .int, "the transaction"), FieldSchema("node", .node, "the leader"),
        FieldSchema("length", .time, "how long it took"),
        FieldSchema("epsilon", .time, "half the width of TT.now() when it began"),
      ]
    ) { run in
      run.regions.flatMap { id, region in
        region.finishedWaits.map {
          [.int($0.transaction.number), .node(id), .time(($0.end ?? $0.start) - $0.start), .time($0.epsilon)]
        }
      }
    },
    Table(
      "audits", "every audit that has returned, in that order",
      [FieldSchema("stamp", .time, "the timestamp it read at"), FieldSchema("total", .int, "x plus y")]
    ) { run in (run.app?.snapshots ?? []).map { [.time($0.stamp - .zero), .int($0.total)] } },
    Table(
      "external_order_violations",
      "transactions that started after another returned but aren't ordered after it",
      [
        FieldSchema("first", .int, "the one that returned first"),
        FieldSchema("first_stamp", .time, "its timestamp"),
        FieldSchema("second", .int, "the one that started afterward"),
        FieldSchema("second_stamp", .time, "its timestamp, which is no higher than the first's"),
      ]
    ) { run in
      (run.app?.violations ?? []).map { violation in
        [violation.first, violation.second].flatMap {
          [.int($0.transaction.number), .time($0.stamp - .zero)]
        }
      }
    },
  ]

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<SpannerServer.Disk>) -> SpannerServer {
    let regions = Array(nodes.dropFirst())
    guard id != Self.app else {
      if case .restart(let disk) = power { return SpannerServer(app: disk.app) }
      return SpannerServer(app: App(regions: regions))
    }
    let groups = Shard.allCases.map { shard in
      let power: PowerOn<PaxosGroup.Disk> =
        switch power {
        case .first: .first
        case .restart(let disk): .restart(disk.groups[shard.rawValue])
        case .wiped: .wiped
        }
      return PaxosGroup(shard, id: id, members: regions, power)
    }
    return SpannerServer(region: Region(settings: self, groups: groups))
  }

  func reconfigure(_ node: inout SpannerServer) { node.region?.settings = self }
  static func losesRequests(in crash: CrashKind) -> Bool { crash == .wipe }

  static func stampText(_ time: Instant) -> String { millisecondsText(time.microseconds) + " ms" }

  static func dollars(_ amount: Int) -> String { (amount < 0 ? "-$" : "$") + "\(abs(amount))" }

  /// Tracks the app's acknowledgments and wrong results, including those that it forgot when it was wiped.
  struct Anomalies: Witness {
    private(set) var misorderedCount = 0
    private(set) var unbalancedAudits = CallSet()
    /// The audits that added up, but missed a transfer.
    private(set) var staleAudits = CallSet()
    /// The audits that a region answered ahead of its safe time.
    private(set) var earlyAudits = CallSet()
    private(set) var receipts: [App.Receipt] = []
    private(set) var clocks = CommitClocks()
    private(set) var auditMonitor: AuditMonitor = AuditMonitor()
    private var countsOnDisk = (violations: 0, snapshots: 0, receipts: 0)

    var unbalancedCount: Int { unbalancedAudits.count }

    mutating func observe(_ step: Step<SpannerServer>) {
      for case (.snapshot(let call, let stamp, _, _), _) in step.sentMessages {
        if let region = step.process.region, stamp > region.safeTime { earlyAudits.insert(call) }
      }
      clocks.observe(step)
      guard let app = step.process.app else { return }
      let isCurrent = auditMonitor.accepts(step)
      misorderedCount += app.violations.dropFirst(countsOnDisk.violations).count
      for snapshot in app.snapshots.dropFirst(countsOnDisk.snapshots) {
        if !snapshot.isBalanced {
          unbalancedAudits.insert(snapshot.call)
        } else if !isCurrent {
          staleAudits.insert(snapshot.call)
        }
      }
      receipts += app.receipts.dropFirst(countsOnDisk.receipts)
      countsOnDisk = (app.violations.count, app.snapshots.count, app.receipts.count)
    }
  }
}

extension TrueTime.SpannerServer {
  static let fields: [NodeField<Self>] = [
    NodeField("leads", .list(.text), "the shards that a region believes it leads") { node in
      node.region.map { region in .list(TrueTime.Shard.allCases.filter(region.leads).map { .text("\($0)") }) }
        ?? .none
    },
    NodeField("locked", .list(.text), "the rows that a region knows to be locked") { node in
      node.region.map { .list(TrueTime.Shard.allCases.flatMap($0.lockedKeys).sorted().map(Value.text)) }
        ?? .none
    },
    balanceField(of: .x), balanceField(of: .y),
    NodeField("safe", .time, "the highest timestamp at which a region can read both shards") { node in
      node.region.map { .time($0.safeTime - .zero) } ?? .none
    },
    NodeField("waiting", .int, "requests that wait for a reply, a lock, commit wait or the safe time") {
      node in
      let counts = [
        node.app?.pending.count, node.app?.audits.count, node.region?.jobs.count, node.region?.waits.count,
        node.region?.reads.count,
      ]
      return .int(counts.compactMap(\.self).reduce(0, +))
    },
  ]

  private static func balanceField(of shard: TrueTime.Shard) -> NodeField<Self> {
    NodeField(shard.account, .int, "the latest balance of row \(shard.account) in a region") { node in
      node.region.map { .int($0.tablets[shard.rawValue].balance(of: shard.account)) } ?? .none
    }
  }

  var badge: Badge {
    guard let region else { return Badge("USER") }
    if !region.waits.isEmpty { return Badge("WAIT", tone: .waiting) }
    return TrueTime.Shard.allCases.contains(where: region.leads) ? Badge("LEAD", tone: .strong) : Badge()
  }
}

extension Simulation<TrueTime> {
  var app: TrueTime.App? { latestProcess(at: TrueTime.app)?.app }

  /// How many acknowledged transactions are missing from every region's copy of a shard that they wrote to.
  ///
  /// A wiped app starts over from T1, so a record counts only if it's no newer than the acknowledged
  /// timestamp, and only once: a region answers a repeated number without running the transaction.
  var lostCommitCount: Int {
    let regions = replicas.dropFirst().compactMap(\.disk?.groups)
    let recordsByShard = TrueTime.Shard.allCases.map { shard in
      Dictionary(grouping: regions.flatMap { $0[shard.rawValue].log }, by: \.transaction)
    }
    let receipts = witness(TrueTime.Anomalies.self).receipts
    let survivors = receipts.filter { receipt in
      receipt.transaction.shards.allSatisfy { shard in
        recordsByShard[shard.rawValue][receipt.transaction, default: []].contains {
          $0.stamp <= receipt.stamp
        }
      }
    }
    let stampsByTransaction = Dictionary(grouping: survivors, by: \.transaction).values.map {
      $0.map(\.stamp)
    }
    return receipts.count - stampsByTransaction.map { Set($0).count }.reduce(0, +)
  }

  /// Each region's latest state, even if it's down.
  var regions: [(id: NodeID, region: TrueTime.Region)] {
    roster.nodes.indices.map(NodeID.init).compactMap { id in latestProcess(at: id)?.region.map { (id, $0) } }
  }
}
