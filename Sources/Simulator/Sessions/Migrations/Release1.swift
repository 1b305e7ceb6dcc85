import Engine

/// What it takes to replay the files of release 1.0, which recorded less than later ones do.
///
/// These are facts about that release, so never update them.
package enum Release1 {
  /// Returns what a run's digest covered. It hashed every field and every invariant that there was.
  static func digestScope(of system: SystemEntry) -> DigestScope {
    guard let (invariantCount, fields) = system.schema.isExternal ? programSchema : schemas[system.name]
    else {
      return .everything
    }
    return .release1(fields: fields.split(separator: " ").map(String.init), invariantCount: invariantCount)
  }

  /// Returns an incident's documents as they were. Nothing went on in the background yet.
  package static func incidentDocuments(_ current: [String]) -> [String] {
    current.map { $0.replacing(#/(?s)```background\n.*?```\n/#, with: "") }
  }

  /// Returns one of the course's briefs as it was, or nil if it has gained no failures. An interview's record
  /// kept no copy of it.
  package static func brief(_ id: String, current source: String) -> String? {
    laterFailures[id]?.reduce(source) { $0.replacing("failure \($1)\n", with: "") }
  }

  /// Returns what an interview's digest had for one of a test's findings.
  package static func digestText(passes: Bool, measured: String) -> String { "\(passes) \(measured)" }

  private static let laterFailures: [String: [String]] = [
    "news-feed": ["queue-crash"], "payments-ledger": ["cache-crash", "replica-crash"],
  ]

  private static let programSchema: (Int, String) = (0, "role term state log sent replies")

  /// How many invariants each system had, and its nodes' fields.
  private static let schemas: [String: (Int, String)] = [
    "api-gateway": (1, "pool plays circuit busy"),
    "bank-broadcast": (1, "balance delivered waiting log"),
    "bigtable": (1, "serves sstables locked"),
    "byzantine-generals": (2, "votes decision caught loyal tricks"),
    "cdn": (1, "wait hit_ratio queue waiting episodes cities version"),
    "chandy-lamport": (2, "coins counting"),
    "clock-sync": (1, "role offset delay bound t1 t2 t3 t4 missed leases"),
    "consistent-hashing": (1, "keys leaving weight ring"),
    "crdt": (0, "value state"),
    "durability": (1, "disks missing reads"),
    "dynamo": (2, "cart siblings hints clocks"),
    "factory-floor": (3, "sends ovens rejected buffered missing version"),
    "failure-detector": (0, "role suspects sent busy watch"),
    "forum": (1, "keys applied held_back waiting"),
    "gfs": (1, "copies gets dead open"),
    "heartbeat-failover": (1, "role epoch log primary votes"),
    "kafka": (2, "leads reads posted"),
    "lamport-clocks": (0, "counter"),
    "lease-lock": (2, "step holds token lines holder"),
    "lww-register": (1, "title stamp held overruled"),
    "mapreduce": (1, "task outputs words"),
    "microservices": (2, "pages got handled"),
    "mvcc": (1, "table progress"),
    "paxos": (2, "ballot wants proposes accepted knows"),
    "primary-backup": (1, "role epoch log open lag"),
    "queue-server": (2, "responses waiting retries tokens wait"),
    "quorum-kv": (2, "values stamps open"),
    "raft-membership": (
      7,
      "role term log voted_for votes leader committed store voters old_voters nonvoters compacted "
        + "installs last_index"
    ),
    "raft": (6, "role term log voted_for votes leader committed store"),
    "replicated-kv": (2, "role values log acked"),
    "replicated-register": (2, "values stamps open"),
    "rpc": (1, "balance ledger keys unacked"),
    "scatter-gather": (2, "indexed_pages pending_searches waits_for"),
    "seat-booking": (1, "sold saw open"),
    "secure-channel": (3, "bits amount reads paid seq verdict"),
    "service-identity": (1, "page cards movies denial token scope expires"),
    "service-registry": (2, "pages cached list silent handled"),
    "shared-pool": (2, "p99 waiting work"),
    "shop": (
      4,
      "spans rps errors bad_requests mean p50 p99 busy queued listed in_rotation limited "
        + "top_customer top_rps allowance limit_span release config flag_on restarting panics "
        + "new_format wave cache_keys cached filling role db_epoch log_length replica_lag set_aside "
        + "map_epoch move_step backfilled copy_final stored_orders backlog oldest_age oldest_tries "
        + "dead_letters charges refunds tailed"
    ),
    "social-graph": (1, "users load"),
    "streaming-service": (1, "plays errors handled tests result"),
    "swim": (0, "suspects dead pings incarnation"),
    "token-ring": (1, "state number"),
    "truetime": (2, "leads locked x y safe waiting"),
    "two-generals": (2, "knows ladder decision"),
    "two-phase-commit": (2, "money lock log waiting"),
    "udp-and-tcp": (1, "sent received"),
    "version-vectors": (2, "value sibling keys"),
    "voting": (1, "role vote saved"),
    "web-tiers": (2, "busy queue rps price"),
  ]
}
