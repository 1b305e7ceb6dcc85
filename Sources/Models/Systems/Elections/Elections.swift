import Engine

/// Two classic ways to make the running process with the highest ID the leader: `BullyElection` and
/// `RingElection`.
///
/// The algorithms are in `BullyElection.swift` and `RingElection.swift`.
///
/// Both take silence for a crash, so a partition elects a leader on each side. Even without one, a process
/// that restarts can lead for a moment before its stand-in hears of it. That's why the only guarantee is that
/// the processes agree eventually.
struct Elections: System {
  enum Algorithm: String, CaseIterable, Sendable { case bully, ring }

  var algorithm = Algorithm.bully
  var processCount = 6
  var hasHeartbeats = true
  var hasIncumbent = true
  var timeout = Duration.milliseconds(500)
  var asksOldLeader = true
  var skipsSilent = true
  var purgesSkipped = false
  private(set) var ids = NodeNumbers(description.nodes)

  static let description = SystemDescription(
    name: "elections", version: 1, title: "Bully and ring elections",
    summary: "A bully or ring election picks the highest ID, which is the number in a process's name.",
    sources: [
      "Garcia-Molina, Elections in a Distributed Computing System, IEEE Transactions on Computers 1982",
      "Chang and Roberts, An Improved Algorithm for Decentralized Extrema-Finding in Circular Configurations "
        + "of Processes, CACM 1979",
    ],
    omissions: "Garcia-Molina's step that halts the lower processes, and Tanenbaum's ring, which collects "
      + "every ID. Textbooks also count differently. Our bully counts messages to crashed processes, "
      + "announces only to lower IDs, holds another election if it's asked after one has ended, and has a "
      + "setting for whether the starter asks the old leader. Our ring drops a lower ID at a process that "
      + "has already taken part, counts the announcement, and counts a message once even if it skips a "
      + "process. Heartbeats and acks never count",
    algorithmFile: "Systems/Elections/BullyElection.swift",
    nodes: ["P0", "P1", "P2", "P3", "P4", "P5"], examples: ["elect"], leaderRole: "leader")

  static let labels = Labels([.message("ok"): "OK"])
  static let latency = Duration.milliseconds(100)

  static let parameters: [Parameter<Self>] = [
    .choice("algorithm", \.algorithm, "bully, or Chang and Roberts's ring, in the order of the nodes")
      .fixedAfterStart,
    .nodes("processes", \.processCount, 2...10, "how many processes there are"),
    .flag(
      "heartbeats", \.hasHeartbeats,
      "whether processes notice a missing leader; turn it off to choose who starts"
    ).fixedAfterStart,
    .flag("incumbent", label: "Initial leader", \.hasIncumbent, "whether the highest ID leads at the start")
      .fixedAfterStart,
    .time(
      "timeout", \.timeout, .milliseconds(250)...(.seconds(3)), "how long a process waits for an OK or an ack"
    ),
    .flag(
      "ask_leader", label: "Ask old leader", \.asksOldLeader,
      "bully: whether the starter also asks the leader that it has given up on"),
    .flag(
      "skip", label: "Skip if silent", \.skipsSilent,
      "ring: whether a message goes past a process that doesn't acknowledge it"),
    .flag(
      "purge", label: "Drop skipped ID", \.purgesSkipped,
      "ring: whether skipping the owner of an ID drops that ID and starts over"),
  ]

  static let metrics: [Metric<Self>] =
    [
      Metric("total_sent", .int, "the algorithm's messages so far", needsGlobalView: true) {
        .int($0.witness(ElectionTally.self).total)
      }
    ]
    + ElectionTally.Kind.allCases.map { kind in
      Metric("\(kind)_sent", .int, "the \(kind.label) messages so far", needsGlobalView: true) {
        .int($0.witness(ElectionTally.self)[kind])
      }
    }

  static let witness: (any Witness<Elector>)? = ElectionTally()

  static let eventualInvariants = [
    Invariant<Elector>("everyone ends up agreeing that the highest ID leads") { processes in
      let highest = processes.map(\.election).max { $0.id < $1.id }
      return processes.allSatisfy { $0.election.leader == highest?.me }
    }
  ]

  static let defaultRecoveryTime = Elections().recoveryTime
  var recoveryTime: Duration { .seconds(5) + longestLap * 2 }

  /// The longest that a message takes to go around the ring, even if it has to skip every process.
  var longestLap: Duration { timeout * processCount }

  var unmetAssumption: String? {
    hasHeartbeats ? nil : "without heartbeats, nobody notices a missing leader or a second one"
  }

  var settingConflicts: [String] { ids.conflicts(in: 0...9999) }

  var nodes: [NodeID] { ids.all.indices.map(NodeID.init) }

  var incumbent: NodeID? { hasIncumbent ? ids.all.max().flatMap(owner) : nil }

  func owner(of id: Int) -> NodeID? { ids.all.firstIndex(of: id).map(NodeID.init) }

  func successor(of node: NodeID) -> NodeID { NodeID((node.index + 1) % ids.all.count) }

  mutating func adopt(_ roster: Roster) { ids = NodeNumbers(roster.nodes) }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Void>) -> Elector {
    let hasRestarted = if case .first = power { false } else { true }
    return Elector(election: election(at: id), hasRestarted: hasRestarted)
  }

  func reconfigure(_ node: inout Elector) {
    let old = node.election.settings
    node.election.settings = self
    // These can only change before any time has passed.
    guard old.algorithm != algorithm || old.hasIncumbent != hasIncumbent else { return }
    node.election = election(at: node.election.me)
    node.election.leader = incumbent
  }

  private func election(at node: NodeID) -> any ElectionAlgorithm {
    switch algorithm {
    case .bully: BullyElection(me: node, settings: self)
    case .ring: RingElection(me: node, settings: self)
    }
  }
}

extension Elector {
  static let fields: [NodeField<Self>] = [
    NodeField("role", .symbol(["leader", "follower", "electing"]), "what it's doing") {
      if $0.isLeader { return .text("leader") }
      return .text($0.election.isElecting ? "electing" : "follower")
    },
    NodeField("elected", .node, "the process that it takes for the leader", believes: .role("leader")) {
      $0.election.leader.map(Value.node) ?? .none
    },
  ]

  var badge: Badge { isLeader ? Badge("LEAD", tone: .strong) : Badge() }
}

/// Counts an election algorithm's messages as a textbook would, from outside the processes.
struct ElectionTally: Witness {
  enum Kind: String, CaseIterable {
    case election, ok, coordinator, elected

    var label: String { Elections.labels[.message(rawValue)] }
  }

  private var counts: [Kind: Int] = [:]

  subscript(kind: Kind) -> Int { counts[kind] ?? 0 }

  var total: Int { counts.values.reduce(0, +) }

  /// The kinds that have been sent, as in `6 election, 3 OK`.
  var breakdown: String {
    Kind.allCases.filter { self[$0] > 0 }.map { "\(self[$0]) \($0.label)" }.joined(separator: ", ")
  }

  mutating func observe(_ step: Step<Elector>) {
    for (message, _) in step.sentMessages {
      // A message that skips a process was counted when it was first sent.
      if case .timer(.skip(message)) = step.trigger { continue }
      switch message {
      case .election: counts[.election, default: 0] += 1
      case .ok: counts[.ok, default: 0] += 1
      case .coordinator: counts[.coordinator, default: 0] += 1
      case .elected: counts[.elected, default: 0] += 1
      case .ack, .heartbeat: break
      }
    }
  }
}
