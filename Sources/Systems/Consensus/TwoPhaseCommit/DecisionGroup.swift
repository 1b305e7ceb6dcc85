import Engine

/// `mode replicated`: the coordinator and both branches use Paxos to decide whether a transfer commits.
///
/// A decision is final once a majority has accepted it in the same ballot. Ballot 0 belongs to the
/// coordinator, which proposes `commit` in it when both branches have voted yes. An in-doubt branch starts a
/// higher ballot: it asks the members what they've accepted and proposes the decision with the highest
/// ballot, or `abort` if a majority has accepted nothing. With `majority off`, each member decides alone,
/// which is the classic bug.
///
/// Source: Gray & Lamport, "Consensus on Transaction Commit", TODS 31(1), 2006, §4. Ballots work as in
/// Lamport, "Paxos Made Simple", 2001.
extension TwoPhaseCommit.Server {
  typealias Transfer = TwoPhaseCommit.Transfer
  typealias State = TwoPhaseCommit.State

  /// A decision on a transfer, proposed in one ballot.
  struct Proposal: Equatable, Sendable, CustomStringConvertible {
    let transfer: Transfer
    let decision: State
    let ballot: Int
    var description: String { "\(transfer) \(decision.rawValue) in ballot \(ballot)" }
  }

  /// A member's state as a Paxos acceptor for one transfer.
  struct Promise: Sendable, CustomStringConvertible {
    let transfer: Transfer
    /// The highest ballot that the member has seen. It accepts no proposal from a lower one.
    var ballot = 0
    var accepted: Proposal?
    var description: String { accepted.map { "\($0)" } ?? "\(transfer) in ballot \(ballot)" }
  }

  /// A ballot that this member is leading.
  struct Ballot: Sendable {
    let transfer: Transfer
    let number: Int
    /// Nil during phase 1, while the member is still collecting promises.
    var proposal: Proposal?
    /// The highest-ballot proposal reported in the promises so far.
    var newest: Proposal?
    /// The members that have promised or accepted in the current phase.
    var agreed: [NodeID] = []
  }

  private var members: [NodeID] { Array(nodes.prefix(3)) }
  private var majority: Int { settings.majority ? members.count / 2 + 1 : 1 }

  /// Returns how long this member waits for a decision. In replicated mode the timeouts are staggered, so
  /// that the branches rarely start competing ballots.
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
      if let index = ballots.firstIndex(where: { $0.transfer == transfer && $0.number == ballot }) {
        // A promise that arrives after the proposal went out is no longer needed.
        if ballots[index].proposal == nil { agree(member, accepted, index, &io) }
      } else if ballot > promise(on: transfer).ballot {
        // Remember this ballot, so that the next one this member starts is higher.
        var promise = promise(on: transfer)
        promise.ballot = ballot
        write(promise)
      }
    case .accept(let proposal):
      if tellDecision(on: proposal.transfer, to: member, &io) { return }
      if accept(proposal) { io.send(.accepted(proposal), to: member) }
    case .accepted(let proposal):
      if let index = ballots.firstIndex(where: { $0.proposal == proposal }) { agree(member, nil, index, &io) }
    default: break
    }
  }

  /// Sends `member` the decision if this node knows it, and returns whether it did.
  private func tellDecision(
    on transfer: Transfer, to member: NodeID, _ io: inout Effects<Self>
  ) -> Bool {
    let state = state(of: transfer)
    guard state == .committed || state == .aborted else { return false }
    io.send(state == .committed ? .commit(transfer) : .abort(transfer), to: member)
    return true
  }

  /// Accepts the proposal unless a higher ballot has been promised, and returns whether it did.
  private mutating func accept(_ proposal: Proposal) -> Bool {
    guard proposal.ballot >= promise(on: proposal.transfer).ballot else { return false }
    write(Promise(transfer: proposal.transfer, ballot: proposal.ballot, accepted: proposal))
    return true
  }

  /// Proposes `commit` in ballot 0. The coordinator calls this once both branches have voted yes.
  mutating func proposeCommit(_ transfer: Transfer, _ io: inout Effects<Self>) {
    // Ballot 0 is obsolete if a branch has started a higher one in the meantime.
    if promise(on: transfer).ballot > 0 { return }
    begin(Ballot(transfer: transfer, number: 0))
    propose(.committed, ballots.count - 1, &io)
  }

  /// Starts a ballot higher than any this member has seen.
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

  private mutating func propose(_ decision: State, _ index: Int, _ io: inout Effects<Self>) {
    let transfer = ballots[index].transfer
    let number = ballots[index].number
    let proposal = Proposal(transfer: transfer, decision: decision, ballot: number)
    guard accept(proposal) else { return }
    ballots[index].proposal = proposal
    ballots[index].agreed = []
    io.broadcast(.accept(proposal), to: members.filter { $0 != id })
    agree(id, nil, index, &io)
  }

  /// Records a member's promise or acceptance. Once a majority has agreed, proposes a decision (after phase
  /// 1) or announces it (after phase 2).
  private mutating func agree(
    _ member: NodeID, _ accepted: Proposal?, _ index: Int, _ io: inout Effects<Self>
  ) {
    if ballots[index].agreed.contains(member) { return }
    ballots[index].agreed.append(member)
    if let accepted, accepted.ballot >= ballots[index].newest?.ballot ?? 0 {
      ballots[index].newest = accepted
    }
    guard ballots[index].agreed.count >= majority else { return }
    guard let decision = ballots[index].proposal?.decision else {
      propose(ballots[index].newest?.decision ?? .aborted, index, &io)
      return
    }
    let transfer = ballots[index].transfer
    ballots.remove(at: index)
    io.note("learns that \(transfer) is \(decision.rawValue): \(majority) of \(members.count) accepted")
    learn(decision, transfer, &io)
    // On the coordinator, `learn` has already notified the branches.
    let recipients = id == members[0] ? [] : members.filter { $0 != id }
    io.broadcast(decision == .committed ? .commit(transfer) : .abort(transfer), to: recipients)
  }
}
