import Engine

/// Single-decree Paxos: proposers compete, and the acceptors choose at most one value, permanently.
///
/// The algorithm is in `PaxosServer.swift`.
///
/// The first two nodes are proposers and the rest are acceptors.
///
/// Three settings turn on classic bugs. With `adopt off`, a proposer always proposes its own value. With
/// `persists accepted`, an acceptor forgets its promise in a crash, and with `persists nothing` it also
/// forgets what it accepted.
struct Paxos: System {
  /// How much of an acceptor's state survives a crash.
  enum Persistence: String, CaseIterable, Sendable { case all, accepted, nothing }

  var acceptorCount = 3
  var adopt = true
  var persists = Persistence.all
  var backoff = Duration.zero
  var retry = Duration.milliseconds(500)

  init() {}

  static let description = SystemDescription(
    name: "paxos", version: 3, title: "Single-decree Paxos",
    summary: "p1 and p2 propose different values, and acceptors a1, a2 and a3 use Paxos to choose one.",
    sources: [
      "Lamport, The Part-Time Parliament, ACM Transactions on Computer Systems 16(2), 1998",
      "Lamport, Paxos Made Simple, ACM SIGACT News 32(4), 2001",
    ],
    omissions:
      "more than two proposers, separate learner nodes, a stable leader (by default, proposers don't even "
      + "back off), and choosing more than one value (Multi-Paxos)",
    algorithmFile: "Systems/Paxos/PaxosServer.swift",
    nodes: ["p1", "p2", "a1", "a2", "a3"], examples: ["propose mia", "propose tom"],
    epochField: "ballot", firstVoter: 2)

  static let latency = Duration.milliseconds(50)

  static let parameters: [Parameter<Self>] = [
    .flag(
      "adopt", label: "Adopt values", \.adopt,
      "whether a proposer adopts the highest-ballot accepted value it hears about"),
    .choice(
      "persists", label: "Saved to disk", \.persists,
      "what an acceptor remembers after a crash: everything, what it accepted, or nothing"),
    .time(
      "backoff", \.backoff, .zero...(.seconds(10)),
      "the maximum random backoff before a rejected proposer's next ballot; 0s for none"),
    .time(
      "retry", label: "Retry after", \.retry, .milliseconds(10)...(.seconds(3_600)),
      "how long a proposer waits before retrying acceptors that haven't replied"),
    .nodes(
      "acceptors", \.acceptorCount, 1...7, "how many acceptors there are, after the two proposers",
      leading: proposerCount),
  ]

  static let tables: [Table<Self>] = [
    Table(
      "decisions", "every ballot whose value a majority of acceptors accepted",
      [FieldSchema("ballot", .int, "the ballot"), FieldSchema("value", .text, "its value")]
    ) { run in
      run.witness(Tally.self).chosen.map { [.int($0.ballot), .text($0.value)] }
    }
  ]

  static let witness: (any Witness<Server>)? = Tally()

  static let invariants = [
    Invariant<Server>("at most one value is chosen", monitor: Tally()),
    Invariant<Server>("no two proposers learn different values") { servers in
      let values = servers.compactMap(\.decision)
      return values.allSatisfy { $0 == values[0] }
    },
  ]

  static let eventualInvariants = [
    Invariant<Server>("every proposer learns the chosen value") { servers in
      servers.allSatisfy { !$0.isWaiting }
    }
  ]

  static let defaultRecoveryTime = Duration.seconds(3)

  static let proposerCount = 2

  /// Counts the acceptors' votes as they're cast. A value stays chosen even if the acceptors forget it.
  struct Tally: Witness, Monitor, Keyed {
    private var voters: [Proposal: Set<NodeID>] = [:]

    /// The proposals that a majority has accepted, in ballot order.
    private(set) var chosen: [Proposal] = []
    private(set) var highestBallot = 0

    /// How many ballots the proposers have started.
    private(set) var ballotCount = 0
    private var latestBallots: [NodeID: Int] = [:]

    /// Whether an acceptor has rejected a ballot.
    private(set) var hasRejection = false

    var stateKey: [AnyHashable] { [voters] }

    mutating func observe(_ step: Step<Server>) {
      highestBallot = max(highestBallot, step.process.disk.ballot)
      if case .prepare(let ballot)? = step.sentMessages.first?.message,
        latestBallots.updateValue(ballot, forKey: step.node) != ballot
      {
        ballotCount += 1
      }
      for case (.reject, _) in step.sentMessages { hasRejection = true }
      for case (.accepted(let proposal), _) in step.sentMessages {
        let isNewVote = voters[proposal, default: []].insert(step.node).inserted
        guard isNewVote, voters[proposal]?.count == step.process.majority else { continue }
        chosen.insert(proposal, at: chosen.partitioningIndex { $0.ballot > proposal.ballot })
      }
    }

    mutating func accepts(_ step: Step<Server>) -> Bool {
      observe(step)
      return chosen.allSatisfy { $0.value == chosen[0].value }
    }
  }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Server.Disk>) -> Server {
    var disk = Server.Disk()
    if case .restart(let savedDisk) = power { disk = savedDisk }
    let isAcceptor = id.index >= Self.proposerCount
    if isAcceptor, persists != .all { disk = Server.Disk(accepted: disk.accepted) }
    if isAcceptor, persists == .nothing { disk.accepted = nil }
    var server = Server(
      id: id, proposers: Array(nodes.prefix(Self.proposerCount)),
      acceptors: Array(nodes.dropFirst(Self.proposerCount)), settings: self, disk: disk)
    if case .restart = power { server.hasForgotten = isAcceptor && persists != .all }
    return server
  }

  func reconfigure(_ node: inout Server) { node.settings = self }
  func epoch(of node: Server) -> Int? { node.disk.ballot }
}

extension Paxos.Server {
  static let fields: [NodeField<Self>] = [
    NodeField("ballot", .int, "a proposer's latest ballot, or the ballot an acceptor has promised") {
      .int($0.disk.ballot)
    },
    NodeField("wants", .text, "the value a client asked this proposer for") {
      $0.requestedValue.map(Value.text) ?? .none
    },
    NodeField("proposes", .text, "the value in a proposer's accept requests") {
      ($0.proposal?.value).map(Value.text) ?? .none
    },
    NodeField(
      "accepted", .text, "the last ballot and value an acceptor accepted, such as 1:red"
    ) { node in node.disk.accepted.map { .text("\($0)") } ?? .none },
    NodeField("knows", .text, "the value a proposer knows was chosen") {
      $0.decision.map(Value.text) ?? .none
    },
  ]

  var badge: Badge {
    let label = String(badgeText.prefix(5))
    if isWaiting { return Badge(label, tone: .waiting) }
    return Badge(label, tone: decision == nil ? .plain : .strong)
  }

  /// The badge's label. If the value is "red", the label is `=red` if this proposer knows it was chosen,
  /// `1:red` if this acceptor accepted it in ballot 1, or `red?` if this proposer is proposing it.
  private var badgeText: String {
    if let decision { return "=\(decision)" }
    if let accepted = disk.accepted { return "\(accepted)" }
    if let proposal { return "\(proposal.value)?" }
    return ""
  }
}

extension Paxos: Searchable {
  static let searchDefaults = SearchDefaults(
    requests: ["p1 propose mia", "p2 propose tom"], nodeCounts: 3...7, steps: 18, timers: 0)
}
