import Engine

/// A system whose nodes are Raft servers with a key-value store.
///
/// The algorithm is in `RaftServer.swift`.
protocol RaftSystem: System where Process == RaftStore<Request> {
  associatedtype Request: RaftRequest

  var config: RaftConfig { get set }

  /// Returns the membership that every server starts with, given all the nodes in the run.
  func initialMembership(of nodes: [NodeID]) -> RaftMembership
}

extension RaftSystem {
  static var labels: Labels {
    Labels([
      .message("requestVote"): "RequestVote", .message("appendEntries"): "AppendEntries",
      .message("preVote"): "PreVote", .message("preVoteReply"): "PreVote reply",
    ])
  }

  static var timingParameters: [Parameter<Self>] {
    [
      .time(
        "timeout", label: "Election timeout", \.config.electionTimeout, .milliseconds(10)...(.seconds(60)),
        "the minimum election timeout"),
      .time(
        "spread", label: "Timeout spread", \.config.electionJitter, .zero...(.seconds(60)),
        "the most that's added at random to each election timeout"),
      .time(
        "heartbeat", \.config.heartbeatInterval, .milliseconds(5)...(.seconds(60)),
        "how often the leader sends heartbeats"),
    ]
  }

  static var noOpParameter: Parameter<Self> {
    .flag(
      "noop", label: "No-op entry", \.config.appendsNoOp,
      "whether a new leader starts its term with a no-op entry")
  }

  /// The settings that protect a working leader, and remove one that has lost its majority.
  static var stabilityParameters: [Parameter<Self>] {
    [
      .flag(
        "prevote", label: "PreVote", \.config.preVote,
        "whether a server checks that it could win before it starts a term"
      ),
      .flag(
        "check_quorum", label: "CheckQuorum", \.config.checkQuorum,
        "whether a leader steps down when it stops hearing from a majority"),
    ]
  }

  static var witness: (any Witness<Process>)? { RaftCommits<Request>() }

  static var historyGuarantees: [HistoryGuarantee] { [.lostAcked, .staleReads] }

  static var progressProperties: [ProgressProperty<Process>] {
    [
      ProgressProperty("a majority responds to the leader", atLeastEvery: .seconds(1)) { stores in
        stores.filter { $0.raft.role == .leader }.map(\.raft.confirmedRound).max() ?? 0
      }
    ]
  }

  static var entriesTable: Table<Self> {
    Table(
      "entries", "every entry of every log",
      [
        FieldSchema("node", .node, "whose log it is in"), FieldSchema("index", .int, "its index in the log"),
        FieldSchema("term", .int, "the term of the leader that created it"),
        FieldSchema("command", .text, "the command, such as cart=book; nil for a no-op"),
        FieldSchema("committed", .bool, "whether this server knows it's committed"),
      ]
    ) { run in
      run.replicas.flatMap { replica in
        let log = replica.disk?.log ?? RaftLog()
        return zip((log.compactedCount + 1)..., log.entries).map { index, entry -> [Value] in
          let isCommitted = index <= replica.process?.raft.commitIndex ?? 0
          let command = entry.content.map(Value.text) ?? .none
          return [.node(replica.id), .int(index), .int(entry.term), command, .bool(isCommitted)]
        }
      }
    }
  }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<RaftDisk<Request>>) -> Process {
    var disk = RaftDisk<Request>()
    if case .restart(let savedDisk) = power { disk = savedDisk }
    let raft = RaftServer<Process>(
      id: id, membership: initialMembership(of: nodes), config: config, disk: disk)
    return RaftStore(raft: raft, nodes: nodes)
  }

  func reconfigure(_ node: inout Process) { node.raft.config = config }

  func epoch(of node: Process) -> Int? { node.disk.currentTerm }

  /// A write survives if the leader of the latest term has it, since all other logs will be made to match.
  /// Without such a leader, it survives as long as a server that has it could be elected.
  func survivingWrites(in run: Simulation<Self>) -> SurvivingWrites {
    let replicas = run.replicas
    let latestTerm = replicas.compactMap { $0.disk?.currentTerm }.max()
    let leaders = replicas.filter { $0.process?.raft.role == .leader && $0.disk?.currentTerm == latestTerm }
    let holders = leaders.isEmpty ? electable(among: replicas) : leaders
    let contents = holders.compactMap { holder -> (applied: CallTable<Int, Int>, logged: Set<Int>)? in
      guard let log = holder.disk?.log else { return nil }
      return (log.snapshot.state.applyCounts, run.requestNumbers(in: log, of: holder.id))
    }
    return .numbered { number in contents.contains { $0.logged.contains(number) || $0.applied[number] != nil }
    }
  }

  /// Returns the servers whose logs would let them win an election.
  private func electable(among replicas: [Replica<Process>]) -> [Replica<Process>] {
    let logs = replicas.map { $0.disk?.log ?? RaftLog() }
    let initial = initialMembership(of: replicas.map(\.id))
    return zip(replicas, logs).compactMap { replica, log in
      let membership = log.membership(at: log.count) ?? initial
      let voters = membership.allVoters.filter {
        !config.electionRestriction || logs[$0.index].lastPosition <= log.lastPosition
      }
      return membership.hasQuorum(where: voters.contains) ? replica : nil
    }
  }
}

extension RaftStore {
  static var fields: [NodeField<Self>] {
    [
      NodeField(
        "role", .symbol(["follower", "candidate", "leader", "precandidate"]), "its role in the current term"
      ) {
        .text($0.raft.role.rawValue)
      },
      NodeField("term", .int, "the latest term it has seen", believes: .latest) {
        .int($0.disk.currentTerm)
      },
      NodeField(
        "log", .list(.text), "its entries with their terms, such as 2:cart=book; a dash is a no-op"
      ) { $0.disk.log.displayValue },
      NodeField("voted_for", .node, "who it voted for in this term") {
        $0.disk.votedFor.map(Value.node) ?? .none
      },
      NodeField("votes", .list(.node), "the votes it has received in this term") {
        .list($0.raft.votes.map(Value.node))
      },
      NodeField("leader", .node, "the leader it follows; nil if unknown", believes: .role("leader")) {
        $0.raft.leader.map(Value.node) ?? .none
      },
      NodeField("committed", .int, "its commit index") {
        .int($0.raft.commitIndex)
      },
      NodeField(
        "store", .list(.text),
        "the state machine: each key's value after applying committed entries"
      ) { node in
        .list(node.state.values.sorted { $0.key < $1.key }.map { .text("\($0.key)=\($0.value)") })
      },
    ] + (Request.changesMembership ? membershipFields : [])
  }

  private static var membershipFields: [NodeField<Self>] {
    [
      NodeField("voters", .list(.node), "the voters in its latest membership") {
        .list($0.raft.membership.voters.map(Value.node))
      },
      NodeField("old_voters", .list(.node), "during joint consensus, the voters from before the change") {
        .list($0.raft.membership.oldVoters.map(Value.node))
      },
      NodeField("nonvoters", .list(.node), "the learners in its latest membership") {
        .list($0.raft.membership.learners.map(Value.node))
      },
      NodeField("compacted", .int, "how many entries its snapshot covers") {
        .int($0.disk.log.compactedCount)
      },
      NodeField("installs", .int, "how many snapshots it has installed from a leader") {
        .int($0.raft.observations.installedSnapshotCount)
      },
      NodeField("last_index", .int, "the index of its last entry") { .int($0.disk.log.count) },
    ]
  }

  var badge: Badge {
    switch raft.role {
    case .leader: Badge("LEAD", tone: .strong)
    case .precandidate: Badge("PRE", tone: .waiting)
    case .candidate: Badge("CAND", tone: .waiting)
    case .follower: Badge("FOLL")
    }
  }
}
