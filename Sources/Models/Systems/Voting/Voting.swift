import Engine

/// A single election in which each node has one vote. Whether it's safe depends on the system model.
///
/// The algorithm is in `VotingVoter.swift`.
struct Voting: System {
  /// What a candidate needs in order to win.
  enum Rule: String, CaseIterable, Sendable { case timeout, majority }

  /// When a vote is written to disk.
  enum Saving: String, CaseIterable, Sendable { case never, background, sync }

  var rule = Rule.majority
  var timeout = Duration.milliseconds(500)
  var saving = Saving.sync
  var rejoinsAfterWipe = true
  var voterCount = 3

  init() {}

  static let description = SystemDescription(
    name: "voting", version: 1, title: "One election",
    summary: "Three nodes have one vote each, and at most one of them may ever win.",
    sources: ["Cachin, Guerraoui and Rodrigues, Reliable and Secure Distributed Programming, 2011"],
    omissions: "holding another election after a split vote, or after the winner crashes",
    algorithmFile: "Systems/Voting/VotingVoter.swift",
    nodes: ["n1", "n2", "n3"], examples: ["campaign"], firstVoter: 0)

  static let latency = Duration.milliseconds(100)

  /// How long a vote stays in memory with `save background`.
  static let flushDelay = Duration.seconds(1)

  static let parameters: [Parameter<Self>] = [
    .choice(
      "rule", label: "Winning rule", \.rule,
      "what it takes to win: no refusal before the timeout, or a majority of votes"),
    .time(
      "timeout", \.timeout, .milliseconds(100)...(.seconds(2)), "how long a candidate waits for answers"),
    .choice(
      "save", label: "Save votes", \.saving,
      "when a vote goes to disk: never, a second later, or before it's sent"),
    .flag("rejoin", \.rejoinsAfterWipe, "whether a node that has lost its disk may vote"),
    .nodes("voters", \.voterCount, 3...7, "how many nodes have a vote"),
  ]

  static let metrics = [
    Metric<Self>("winners", .int, "how many nodes have ever won", needsGlobalView: true) {
      .int($0.witness(Tally.self).winners.count)
    }
  ]

  static let witness: (any Witness<Voter>)? = Tally()
  static let invariants = [Invariant<Voter>("at most one node ever wins", monitor: Tally())]

  /// Remembers every vote and every win, even if the nodes don't.
  struct Tally: Witness, Monitor {
    private(set) var winners: [NodeID] = []

    /// The candidates that each node has voted for, in order.
    private(set) var votes: [NodeID: [NodeID]] = [:]

    mutating func observe(_ step: Step<Voter>) {
      if step.process.role == .winner, !winners.contains(step.node) { winners.append(step.node) }
      guard let vote = step.process.vote, !votes[step.node, default: []].contains(vote) else { return }
      votes[step.node, default: []].append(vote)
    }

    mutating func accepts(_ step: Step<Voter>) -> Bool {
      observe(step)
      return winners.count <= 1
    }
  }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Voter.Disk>) -> Voter {
    let disk: Voter.Disk =
      switch power {
      case .first: Voter.Disk()
      case .restart(let disk): disk
      case .wiped: Voter.Disk(isReplacement: true)
      }
    return Voter(others: nodes.filter { $0 != id }, settings: self, disk: disk)
  }

  func reconfigure(_ node: inout Voter) { node.settings = self }

  /// Asks a node to become a candidate.
  enum Request: ClientRequest {
    case campaign

    static var usages: [Usage] {
      [Usage("campaign", [], "makes this node a candidate, unless it has voted; returns its role")]
    }

    init?(words: [Word]) {
      guard words.map(\.text) == ["campaign"] else { return nil }
      self = .campaign
    }

    var effect: Operation.Effect { .none }
    var key: String? { nil }
    var input: Value? { nil }
  }
}

extension Voting.Voter {
  static let fields: [NodeField<Self>] = [
    NodeField("role", .symbol(Role.allCases.map(\.rawValue)), "its part in the election") {
      .text($0.role.rawValue)
    },
    NodeField("vote", .node, "the candidate it remembers voting for") { $0.vote.map(Value.node) ?? .none },
    NodeField("saved", .bool, "whether its disk has a vote") { .bool($0.disk.vote != nil) },
  ]

  var badge: Badge { role == .winner ? Badge("WON", tone: .strong) : Badge() }
}
