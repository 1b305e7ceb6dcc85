import Engine

/// A key-value store replicated with Raft, in which no acknowledged write is lost and no read is stale.
///
/// The algorithm is in `RaftServer.swift`.
///
/// Each server applies the committed entries of its log to its own copy of the store. The leader acknowledges
/// a write after applying it, and serves a read after a majority has confirmed that it's still the leader.
/// Settings can turn off individual rules to show which guarantees depend on them. PreVote and CheckQuorum
/// are off by default, as in the paper. Those two keep the cluster available when links fail in only one
/// direction.
///
/// Client sessions and reads follow §6.3 and §6.4 of Ongaro's dissertation.
struct Raft: RaftSystem {
  typealias Request = KeyValueRequest
  typealias Store = RaftStore<KeyValueRequest>
  typealias Process = Store

  var config = RaftConfig()
  var timePerEvent = Duration.zero
  var servers = 5

  init() {}

  static let description = SystemDescription(
    name: "raft", version: 3, title: "Raft consensus",
    summary:
      "Five servers elect a leader, which replicates each write to a majority before acknowledging it.",
    sources: [
      "Ongaro & Ousterhout, In Search of an Understandable Consensus Algorithm, USENIX ATC 2014",
      "Ongaro, Consensus: Bridging Theory and Practice, Stanford University, 2014",
    ],
    omissions:
      "disk latency, follower reads, session expiry, production defaults (ours have short timeouts, and no "
      + "batching, PreVote or CheckQuorum), and membership changes and snapshots, which raft-membership has. "
      + "Our servers apply a retried write only once, but etcd can apply it again. To match etcd, turn "
      + "PreVote and CheckQuorum on, and Sessions off",
    algorithmFile: "CoreSystems/Raft/RaftServer.swift",
    nodes: ["n1", "n2", "n3", "n4", "n5"],
    clients: [
      Client(name: "west", near: "n1", timeout: .milliseconds(500), maxAttempts: 4),
      Client(name: "east", near: "n4", timeout: .milliseconds(500), maxAttempts: 4),
    ],
    examples: ["write cart book", "write cart lamp", "read cart"], epochField: "term",
    leaderRole: "leader", stripField: "log", firstVoter: 0)

  static let parameters: [Parameter<Raft>] =
    Parameter.groups([
      "Timing": timingParameters, "Safety rules": ruleParameters, "Stability": stabilityParameters,
      "Service": serviceParameters,
    ])

  private static let ruleParameters: [Parameter<Raft>] = [
    .flag(
      "restriction", label: "Vote restriction", \.config.electionRestriction,
      "whether a server votes only for candidates with up-to-date logs"),
    .flag(
      "check", label: "Log check", \.config.consistencyCheck,
      "whether followers run the AppendEntries consistency check"),
    .choice(
      "commit", label: "Commit rule", \.config.commitRule,
      "which entries a leader commits by counting replicas: the current term's, or any term's"),
    noOpParameter,
    .flag("persist_votes", \.config.persistVotes, "whether a server remembers its vote after a restart"),
  ]

  private static let serviceParameters: [Parameter<Raft>] = [
    .flag("sessions", \.config.usesSessions, "whether client sessions deduplicate retried writes"),
    .choice(
      "reads", \.config.readMode,
      "what a read waits for: a majority's confirmation (ReadIndex), nothing, or a valid lease"),
    .time(
      "lease", \.config.leaseLength, .milliseconds(10)...(.seconds(60)),
      "how long after a heartbeat that a majority acknowledged the leader may serve lease reads"),
    .flag(
      "sticky", label: "Sticky leader", \.config.isSticky,
      "with leases, whether a server refuses to vote for a timeout after a heartbeat or a restart"),
    .count(
      "batch", label: "Batch size", \.config.maxBatchSize, 1...1_000,
      "the maximum number of entries per message"),
    .time(
      "service", label: "Service time", \.timePerEvent, .zero...(.seconds(1)),
      "how long a server takes to process a message"),
    .time(
      "sending", label: "Send time", \.config.sendTime, .zero...(.seconds(1)),
      "how long the leader takes to send one message"),
    .nodes("servers", \.servers, 1...15, "the number of servers in the cluster"),
  ]

  static let metrics: [Metric<Raft>] = [
    Metric("throughput", .int, "writes committed in the last second") { run in
      .int(run.commits.recentWrites.count(at: run.now.microseconds))
    }
  ]

  static let tables: [Table<Raft>] = [
    entriesTable,
    Table(
      "writes", "every client write and its outcome",
      [
        FieldSchema("value", .any, "what was written"),
        FieldSchema("status", .symbol(["pending", "ok", "refused", "timeout", "unknown"]), "the outcome"),
        FieldSchema("logs", .int, "how many logs have it"),
        FieldSchema("committed", .bool, "whether any server knows it's committed"),
      ]
    ) { run in
      let logs = run.replicas.map { ($0.disk?.log.entries ?? [], $0.process?.raft.commitIndex ?? 0) }
      return run.history.filter { $0.effect == .write }.map { write in
        // One element for each log that has the write: whether it's committed there.
        let commitFlags = logs.compactMap { entries, commitIndex in
          entries.firstIndex { $0.serial == write.number }.map { $0 < commitIndex }
        }
        let isCommitted = commitFlags.contains(true)
        return [write.input ?? .none, .text(write.status.text), .int(commitFlags.count), .bool(isCommitted)]
      }
    },
  ]

  static let invariants = Store.invariants

  static let eventualInvariants = [
    Invariant<Store>("there is one leader, and every server follows it") { stores in
      let leaders = stores.filter { $0.raft.role == .leader }.map(\.raft.id)
      return leaders.count == 1 && stores.allSatisfy { $0.raft.leader == leaders.first }
    },
    Invariant<Store>("all servers hold the same log") { stores in
      stores.allSatisfy { $0.disk.log.lastPosition == stores[0].disk.log.lastPosition }
    },
  ]

  /// Random faults make clocks run up to 20% fast or slow, so one clock's 2 s can be another's 3 s.
  var unmetAssumption: String? {
    config.readMode == .lease && config.leaseLength * 3 > config.electionTimeout * 2
      ? "with clock drift, a lease of more than two thirds of the election timeout can outlast it" : nil
  }

  func initialMembership(of nodes: [NodeID]) -> RaftMembership { RaftMembership(voters: nodes) }
}
