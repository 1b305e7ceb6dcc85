import Engine

/// A group that decides once, and for good, whether a transfer is committed or aborted.
///
/// The members are the coordinator and both branches. A decision is made when a majority has accepted it in
/// the same ballot. Ballot 0 belongs to the coordinator, which proposes `commit` there when both branches
/// have voted yes. A branch in doubt claims a higher ballot: it asks all members what they have accepted, and
/// proposes the newest of it. If a majority has accepted nothing, it proposes `abort`.
/// With `majority off`, each member decides alone. This is the classic bug.
/// Source: Gray & Lamport, "Consensus on Transaction Commit", TODS 31(1), 2006, section 4. The ballots are
/// those of Lamport, "Paxos Made Simple", 2001.
extension TwoPhaseCommit.Server {
  typealias Transfer = TwoPhaseCommit.Transfer
  typealias State = TwoPhaseCommit.State

  struct Proposal: Equatable, Sendable, CustomStringConvertible {
    let transfer: Transfer
    let decision: State
    let ballot: Int
    var description: String { "\(transfer) \(decision.rawValue) in ballot \(ballot)" }
  }
  /// What a member has promised and accepted about a transfer.
  struct Promise: Sendable, CustomStringConvertible {
    let transfer: Transfer
    /// The highest ballot that it has heard of. It accepts nothing in a lower one.
    var ballot = 0
    var accepted: Proposal?
    var description: String { accepted.map { "\($0)" } ?? "\(transfer) in ballot \(ballot)" }
  }
  /// A ballot that this member has begun.
  struct Ballot: Sendable {
    let transfer: Transfer
    let number: Int
    /// What it proposes; nil while it asks the others what they have accepted.
    var proposal: Proposal?
    /// The newest proposal that it was told, and the members that have agreed so far.
    var newest: Proposal?
    var agreed: [NodeID] = []
  }

  private var members: [NodeID] { Array(nodes.prefix(3)) }
  private var majority: Int { settings.majority ? members.count / 2 + 1 : 1 }
  /// How long a member waits for the decision. The branches wait differently long, so that seldom both claim
  /// a ballot at once.
  func patience(for transfer: Transfer) -> Duration {
    transfer.mode == .replicated ? settings.timeout * max(1, id.index) : settings.timeout
  }
  private func promise(on transfer: Transfer) -> Promise {
    disk.promises.last { $0.transfer == transfer } ?? Promise(transfer: transfer)
  }
  func hasAccepted(_ transfer: Transfer) -> Bool { promise(on: transfer).accepted != nil }
  private mutating func write(_ promise: Promise) {
    disk.promises.removeAll { $0.transfer == promise.transfer }
    disk.promises.append(promise)
  }

  mutating func receiveInGroup(_ message: Message, from member: NodeID, _ io: inout Effects<Self>) {
    switch message {
    case .nextBallot(let transfer, let ballot):
      if tellDecision(on: transfer, to: member, &io) { return }
      var promise = promise(on: transfer)
      promise.ballot = max(promise.ballot, ballot)
      write(promise)
      io.send(.promise(transfer, ballot: promise.ballot, accepted: promise.accepted), to: member)
    case .promise(let transfer, let ballot, let accepted):
      if let place = ballots.firstIndex(where: { $0.transfer == transfer && $0.number == ballot }) {
        // What comes when the proposal is out is no longer needed.
        if ballots[place].proposal == nil { agree(member, accepted, place, &io) }
      } else if ballot > promise(on: transfer).ballot {
        // The next claim of this member must be higher.
        var promise = promise(on: transfer)
        promise.ballot = ballot
        write(promise)
      }
    case .accept(let proposal):
      if tellDecision(on: proposal.transfer, to: member, &io) { return }
      if accept(proposal) { io.send(.accepted(proposal), to: member) }
    case .accepted(let proposal):
      if let place = ballots.firstIndex(where: { $0.proposal == proposal }) { agree(member, nil, place, &io) }
    default: break
    }
  }
  /// Who knows the decision tells it to every member that still asks.
  private func tellDecision(
    on transfer: Transfer, to member: NodeID, _ io: inout Effects<Self>
  ) -> Bool {
    let state = state(of: transfer)
    guard state == .committed || state == .aborted else { return false }
    io.send(state == .committed ? .commit(transfer) : .abort(transfer), to: member)
    return true
  }
  private mutating func accept(_ proposal: Proposal) -> Bool {
    guard proposal.ballot >= promise(on: proposal.transfer).ballot else { return false }
    write(Promise(transfer: proposal.transfer, ballot: proposal.ballot, accepted: proposal))
    return true
  }

  /// The coordinator has heard yes from both branches.
  mutating func proposeCommit(_ transfer: Transfer, _ io: inout Effects<Self>) {
    // If a branch has claimed a ballot meanwhile, ballot 0 is over.
    if promise(on: transfer).ballot > 0 { return }
    begin(Ballot(transfer: transfer, number: 0))
    propose(.committed, ballots.count - 1, &io)
  }
  /// Begins a ballot that is higher than all that this member has heard of.
  mutating func claim(_ transfer: Transfer, _ io: inout Effects<Self>) {
    var promise = promise(on: transfer)
    promise.ballot = (promise.ballot / members.count + 1) * members.count + id.index
    write(promise)
    begin(Ballot(transfer: transfer, number: promise.ballot))
    io.note("times out waiting for a decision on \(transfer) and starts a new ballot")
    io.broadcast(.nextBallot(transfer, ballot: promise.ballot), to: members.filter { $0 != id })
    io.setTimer(.timeout(transfer), after: patience(for: transfer))
    agree(id, promise.accepted, ballots.count - 1, &io)
  }
  private mutating func begin(_ ballot: Ballot) {
    ballots.removeAll { $0.transfer == ballot.transfer }
    ballots.append(ballot)
  }
  private mutating func propose(_ decision: State, _ place: Int, _ io: inout Effects<Self>) {
    let transfer = ballots[place].transfer
    let number = ballots[place].number
    let proposal = Proposal(transfer: transfer, decision: decision, ballot: number)
    guard accept(proposal) else { return }
    ballots[place].proposal = proposal
    ballots[place].agreed = []
    io.broadcast(.accept(proposal), to: members.filter { $0 != id })
    agree(id, nil, place, &io)
  }
  /// Counts a member that agrees to the ballot, and goes on when it is the last one that is needed.
  private mutating func agree(
    _ member: NodeID, _ accepted: Proposal?, _ place: Int, _ io: inout Effects<Self>
  ) {
    if ballots[place].agreed.contains(member) { return }
    ballots[place].agreed.append(member)
    if let accepted, accepted.ballot >= ballots[place].newest?.ballot ?? 0 {
      ballots[place].newest = accepted
    }
    guard ballots[place].agreed.count >= majority else { return }
    guard let decision = ballots[place].proposal?.decision else {
      return propose(ballots[place].newest?.decision ?? .aborted, place, &io)
    }
    let transfer = ballots[place].transfer
    ballots.remove(at: place)
    io.note("learns that \(transfer) is \(decision.rawValue): \(majority) of \(members.count) accepted")
    learn(decision, transfer, &io)
    // The coordinator has told the branches already.
    let others = id == members[0] ? [] : members.filter { $0 != id }
    io.broadcast(decision == .committed ? .commit(transfer) : .abort(transfer), to: others)
  }
}
