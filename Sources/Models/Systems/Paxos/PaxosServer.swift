import Engine

extension Paxos {
  /// A proposer or an acceptor.
  ///
  /// A value is chosen once a majority of acceptors has accepted it in the same ballot. In phase 1, a
  /// proposer sends `prepare`, which asks the acceptors to promise to ignore lower ballots. Each promise
  /// reports the last proposal that the acceptor accepted. With promises from a majority, the proposer starts
  /// phase 2 and sends `accept`. It must use the value of the highest-ballot proposal reported, and may use
  /// its own only if there was none. Any two majorities share an acceptor, which is how a later ballot finds
  /// a chosen value. If too many acceptors reject the ballot, the proposer tries a higher one, either
  /// immediately or after a random backoff.
  ///
  /// A request may give the ballot number, as exercises do. Two proposers could then pick the same one, so an
  /// acceptor promises each ballot to only one of them.
  ///
  /// The two phases and the invariants P1a and P2c come from §2.2 and §2.5 of "Paxos Made Simple".
  struct Server: Node, Keyed {
    typealias Request = Paxos.Request

    enum Message: Hashable, NamedKinds {
      case prepare(ballot: Int)
      /// The acceptor will ignore lower ballots from now on. `accepted` is the last proposal it accepted.
      case promise(accepted: Proposal?, ballot: Int)
      case accept(Proposal)
      case accepted(Proposal)
      /// The acceptor has already promised a higher ballot, or this one to another proposer.
      case reject(ballot: Int, promised: Int)
    }

    enum Timer: String, CaseIterable, NamedKinds { case retry, backoff }

    /// The state that survives a crash.
    ///
    /// An acceptor that forgot its promise could accept a lower ballot, and one that forgot what it accepted
    /// could hide a chosen value from the next proposer. Either way, two values could be chosen.
    struct Disk: Hashable, Sendable, Inspectable {
      /// On a proposer, its latest ballot, so that it never reuses one. On an acceptor, the promised ballot.
      fileprivate(set) var ballot = 0
      /// On an acceptor, the proposer that it promised `ballot` to.
      fileprivate(set) var promisedTo: NodeID?
      var accepted: Proposal?

      var fields: [Field] {
        [
          Field(name: "ballot", value: .int(ballot)),
          Field(name: "accepted", value: accepted.map { .text("\($0)") } ?? .none),
        ]
      }
    }

    /// How far a proposer has gotten in its current ballot.
    private enum Phase: Hashable, Sendable { case none, prepare, accept(Proposal) }

    let id: NodeID
    let proposers: [NodeID]
    let acceptors: [NodeID]
    var settings: Paxos
    private(set) var disk: Disk
    /// The value in the first client request that this proposer received, or the latest with a ballot.
    private(set) var requestedValue: String?
    /// The client requests that are waiting for a decision.
    private var waitingCalls: [CallID] = []
    private var phase = Phase.none
    /// The acceptors that have promised or accepted in the current phase.
    private var supporters: [NodeID] = []
    /// The highest-ballot proposal reported in the promises so far.
    private var highestAccepted: Proposal?
    /// The acceptors that have rejected the current ballot.
    private var rejecters: [NodeID] = []
    /// The highest ballot reported in any rejection.
    private var highestRivalBallot = 0
    /// The chosen value, once this proposer has learned it.
    private(set) var decision: String?

    /// Whether this acceptor restarted without all of its state. Only the story uses this.
    var hasForgotten = false

    init(id: NodeID, proposers: [NodeID], acceptors: [NodeID], settings: Paxos, disk: Disk) {
      self.id = id
      self.proposers = proposers
      self.acceptors = acceptors
      self.settings = settings
      self.disk = disk
    }

    var majority: Int { acceptors.count / 2 + 1 }

    mutating func start(_ io: inout Effects<Self>) {
      if hasForgotten { io.report(PaxosDecision.restart(keeping: settings.persists)) }
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      guard proposers.contains(id), case .propose(let value, let ballot) = request else {
        io.reply(.none, to: call, .refused)
        return
      }
      // Asking for the current ballot again is a retry.
      if let ballot, ballot != disk.ballot || value != requestedValue {
        guard ballot > disk.ballot else {
          io.reply(.text("it had already used ballot \(disk.ballot)"), to: call, .refused)
          return
        }
        requestedValue = nil
        decision = nil
        io.cancel(.backoff)
      }
      if let decision {
        io.reply(.text(decision), to: call)
        return
      }
      waitingCalls.append(call)
      if requestedValue != nil { return }
      requestedValue = value
      startBallot(ballot ?? nextBallot, &io)
      io.report(PaxosDecision.prepare(Proposal(ballot: disk.ballot, value: value)))
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .prepare(let ballot): handlePrepare(ballot, from: sender, &io)
      case .accept(let proposal): handleAccept(proposal, from: sender, &io)
      case .promise(let accepted, let ballot):
        // A promise for an earlier ballot says nothing about what the acceptor has accepted since.
        guard case .prepare = phase, ballot == disk.ballot else { return }
        updateHighestAccepted(with: accepted)
        recordSupport(from: sender, &io)
      case .accepted(let proposal):
        guard case .accept(proposal) = phase else { return }
        recordSupport(from: sender, &io)
      case .reject(let ballot, let promised):
        guard ballot == disk.ballot, !rejecters.contains(sender) else { return }
        rejecters.append(sender)
        highestRivalBallot = max(highestRivalBallot, promised)
        if acceptors.count - rejecters.count < majority { abandonBallot(&io) }
      }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .backoff: startBallot(nextBallot, &io)
      case .retry:
        // After a rejection, resending may never reach a majority, because the silent acceptors may be down.
        // Only a higher ballot can win over the acceptors that rejected this one.
        guard rejecters.isEmpty else { return abandonBallot(&io) }
        io.report(PaxosDecision.resend)
        sendRequests(&io)
      }
    }

    // MARK: Acceptors

    private mutating func handlePrepare(_ ballot: Int, from proposer: NodeID, _ io: inout Effects<Self>) {
      // If two proposers both won promises for one ballot, they could get different values accepted in it.
      guard ballot > disk.ballot || ballot == disk.ballot && proposer == disk.promisedTo else {
        reject(ballot, from: proposer, &io)
        return
      }
      disk.ballot = ballot
      disk.promisedTo = proposer
      io.send(.promise(accepted: disk.accepted, ballot: ballot), to: proposer)
    }

    private mutating func handleAccept(
      _ proposal: Proposal, from proposer: NodeID, _ io: inout Effects<Self>
    ) {
      // A higher ballot's proposer relies on what this acceptor's promise reported. Accepting a lower ballot
      // now could choose a value that the proposer never hears about.
      guard proposal.ballot >= disk.ballot else {  // P1a
        reject(proposal.ballot, from: proposer, &io)
        return
      }
      // Accepting counts as a promise too, or a delayed lower ballot could overwrite this proposal.
      disk.ballot = proposal.ballot
      disk.promisedTo = proposer
      if disk.accepted != proposal { io.report(PaxosDecision.accept(proposal)) }
      disk.accepted = proposal
      io.send(.accepted(proposal), to: proposer)
    }

    private func reject(_ ballot: Int, from proposer: NodeID, _ io: inout Effects<Self>) {
      io.report(PaxosDecision.reject(ballot: ballot, promised: disk.ballot))
      io.send(.reject(ballot: ballot, promised: disk.ballot), to: proposer)
    }

    // MARK: Proposers

    /// A ballot higher than any this node has seen. The first proposer uses odd numbers, and the second uses
    /// even ones.
    private var nextBallot: Int {
      let latestBallot = max(disk.ballot, highestRivalBallot)
      let firstBallot = (proposers.firstIndex(of: id) ?? 0) + 1
      if latestBallot < firstBallot { return firstBallot }
      let roundCount = (latestBallot - firstBallot) / proposers.count + 1
      return firstBallot + roundCount * proposers.count
    }

    /// Starts phase 1.
    private mutating func startBallot(_ ballot: Int, _ io: inout Effects<Self>) {
      disk.ballot = ballot
      phase = .prepare
      supporters = []
      rejecters = []
      highestAccepted = nil
      sendRequests(&io)
    }

    /// Sends the current phase's request to each acceptor that hasn't agreed yet, and schedules a retry in
    /// case messages are lost.
    private func sendRequests(_ io: inout Effects<Self>) {
      let recipients = acceptors.filter { !supporters.contains($0) }
      switch phase {
      case .none: return
      case .prepare: io.broadcast(.prepare(ballot: disk.ballot), to: recipients)
      case .accept(let proposal): io.broadcast(.accept(proposal), to: recipients)
      }
      io.setTimer(.retry, after: settings.retry)
    }

    /// Keeps the proposal with the highest ballot. Once a value is chosen, every higher ballot proposes it
    /// too, whereas a lower one may carry a value that lost.
    private mutating func updateHighestAccepted(with proposal: Proposal?) {
      if let proposal, proposal.ballot > highestAccepted?.ballot ?? 0 { highestAccepted = proposal }
    }

    /// Records an acceptor's promise or acceptance, and moves on once a majority has agreed.
    private mutating func recordSupport(from acceptor: NodeID, _ io: inout Effects<Self>) {
      if !supporters.contains(acceptor) { supporters.append(acceptor) }
      guard supporters.count >= majority else { return }
      if case .accept(let proposal) = phase {
        learn(proposal.value, &io)
        return
      }
      // The reported value may already have been chosen, and the proposer can't tell. Proposing its own could
      // get a second value chosen.
      let adoptedValue = settings.adopt ? highestAccepted?.value : nil  // P2c
      guard let value = adoptedValue ?? requestedValue else { return }
      let proposal = Proposal(ballot: disk.ballot, value: value)
      if let accepted = highestAccepted, value != requestedValue {
        io.report(
          PaxosDecision.adopt(accepted, ballot: disk.ballot, promisers: supporters), marking: .adopted(value))
      } else {
        io.report(PaxosDecision.propose(proposal, promisers: supporters, accepted: highestAccepted))
      }
      phase = .accept(proposal)
      supporters = []
      sendRequests(&io)
    }

    private mutating func learn(_ value: String, _ io: inout Effects<Self>) {
      decision = value
      phase = .none
      io.cancel(.retry)
      io.report(PaxosDecision.learn(value, acceptors: supporters), marking: .learned(value))
      for call in waitingCalls { io.reply(.text(value), to: call) }
      waitingCalls = []
    }

    /// Abandons a rejected ballot and starts a higher one, after a random backoff if one is configured.
    private mutating func abandonBallot(_ io: inout Effects<Self>) {
      if case .none = phase { return }
      io.report(PaxosDecision.abandon(ballot: disk.ballot, rejecters: rejecters, rival: highestRivalBallot))
      if settings.backoff == .zero {
        startBallot(nextBallot, &io)
        return
      }
      phase = .none
      io.cancel(.retry)
      io.setTimer(.backoff, after: io.random.duration(.zero...settings.backoff))
    }

    // MARK: For the checkers and the picture

    enum Milestone: Sendable { case adopted(String), learned(String) }

    var stateKey: [AnyHashable] {
      [
        disk, requestedValue, waitingCalls, phase, Set(supporters), highestAccepted, Set(rejecters),
        highestRivalBallot, decision,
      ]
    }

    /// Whether this proposer has been asked to propose a value but hasn't learned the outcome yet.
    var isWaiting: Bool { requestedValue != nil && decision == nil }
    var isBackingOff: Bool { isWaiting && phase == .none }

    /// The proposal that this node is asking acceptors to accept, or nil outside phase 2.
    var proposal: Proposal? { if case .accept(let proposal) = phase { proposal } else { nil } }
  }

  /// A ballot number and the value proposed in that ballot.
  struct Proposal: Hashable, Sendable, CustomStringConvertible {
    let ballot: Int
    let value: String
    var description: String { "\(ballot):\(value)" }
  }
}
