import Engine

/// A single election in which each node has one vote. Whether it's safe depends on the system model.
///
/// A candidate votes for itself and asks the others for their votes. With `rule timeout`, it wins unless a
/// node refuses in time, which is safe only if delays are bounded and crashed nodes stay down. With
/// `rule majority`, it needs more than half of the votes. That's safe with any delays, as long as no node
/// forgets its vote: `save sync` takes care of restarts, and `rejoin off` of lost disks.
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

  /// A node, which can also become a candidate.
  struct Voter: Node {
    enum Message: String, CaseIterable, NamedKinds { case ask, yes, no }
    enum Timer: String, CaseIterable, NamedKinds { case timeout, flush }
    enum Role: String, CaseIterable, Sendable { case voter, candidate, winner, loser }

    struct Disk: Sendable {
      var vote: NodeID?
      /// Whether this disk replaced one that was lost, and that may have held a vote.
      var isReplacement = false
    }

    let others: [NodeID]
    fileprivate(set) var settings: Voting
    private(set) var disk: Disk
    private(set) var vote: NodeID?
    private(set) var role = Role.voter
    /// Whether each node that has answered this candidate voted for it.
    private(set) var answers: [NodeID: Bool] = [:]

    init(others: [NodeID], settings: Voting, disk: Disk) {
      self.others = others
      self.settings = settings
      self.disk = disk
      vote = disk.vote
    }

    /// The votes that this node has collected as a candidate, including its own.
    var voteCount: Int { 1 + answers.count { $0.value } }
    var abstains: Bool { disk.isReplacement && !settings.rejoinsAfterWipe && vote == nil }

    static let fields: [NodeField<Voter>] = [
      NodeField("role", .symbol(Role.allCases.map(\.rawValue)), "its part in the election") {
        .text($0.role.rawValue)
      },
      NodeField("vote", .node, "the candidate it remembers voting for") { $0.vote.map(Value.node) ?? .none },
      NodeField("saved", .bool, "whether its disk has a vote") { .bool($0.disk.vote != nil) },
    ]

    var badge: Badge { role == .winner ? Badge("WON", tone: .strong) : Badge() }

    mutating func start(_ io: inout Effects<Self>) {
      guard vote == io.id else { return }
      io.report(VotingDecision.campaignAgain)
      campaign(&io)
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      if vote == nil, !abstains {
        castVote(for: io.id, &io)
        campaign(&io)
      }
      io.reply(.text(role.rawValue), to: call)
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .ask:
        guard !abstains else { return io.report(VotingDecision.abstain(candidate: sender)) }
        if vote == nil { castVote(for: sender, &io) }
        if let vote, vote != sender, vote != io.id {
          io.report(VotingDecision.refuse(sender, votedFor: vote))
        }
        io.send(vote == sender ? .yes : .no, to: sender)
      case .yes, .no:
        guard role == .candidate else { return }
        answers[sender] = message == .yes
        countVotes(&io)
      }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .flush: disk.vote = vote
      case .timeout where settings.rule == .timeout:
        finish(as: answers.values.contains(false) ? .loser : .winner, &io)
      case .timeout: campaign(&io)
      }
    }

    private mutating func castVote(for candidate: NodeID, _ io: inout Effects<Self>) {
      vote = candidate
      io.report(VotingDecision.vote(for: candidate, by: io.id, isSaved: settings.saving == .sync))
      switch settings.saving {
      case .never: break
      case .background: io.setTimer(.flush, after: Voting.flushDelay)
      case .sync: disk.vote = candidate
      }
    }

    /// Asks the nodes that haven't answered yet for their votes.
    private mutating func campaign(_ io: inout Effects<Self>) {
      role = .candidate
      io.broadcast(.ask, to: others.filter { answers[$0] == nil })
      io.setTimer(.timeout, after: settings.timeout)
      countVotes(&io)
    }

    private mutating func countVotes(_ io: inout Effects<Self>) {
      let nodeCount = others.count + 1
      let needed = settings.rule == .majority ? nodeCount / 2 + 1 : nodeCount
      if voteCount >= needed {
        finish(as: .winner, &io)
      } else if nodeCount - answers.count(where: { !$0.value }) < needed {
        finish(as: .loser, &io)
      }
    }

    /// How this node's campaign ended, and why.
    private var result: VotingDecision {
      guard role == .winner else { return .lose(refusers: others.filter { answers[$0] == false }) }
      let silent = others.filter { answers[$0] == nil }
      return settings.rule == .timeout && !silent.isEmpty
        ? .winByTimeout(silent: silent) : .win(votes: voteCount, of: others.count + 1)
    }

    private mutating func finish(as outcome: Role, _ io: inout Effects<Self>) {
      role = outcome
      io.cancel(.timeout)
      io.report(result)
    }
  }
}
