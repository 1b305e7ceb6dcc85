import Engine

extension Voting {
  /// A node, which can also become a candidate.
  ///
  /// A candidate votes for itself and asks the others for their votes. With `rule timeout`, it wins unless a
  /// node refuses in time, which is safe only if delays are bounded and crashed nodes stay down. With
  /// `rule majority`, it needs more than half of the votes. That's safe with any delays, as long as no node
  /// forgets its vote: `save sync` takes care of restarts, and `rejoin off` of lost disks.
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
    var settings: Voting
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
