import Engine

extension TwoPhaseCommit {
  /// The coordinator or a branch. This is what the four protocols share: the log, the account and the
  /// clients. Each protocol has a file of its own, and `run` chooses among them.
  struct Server: Node, Keyed {
    typealias Request = TwoPhaseCommit.Request
    typealias Transfer = TwoPhaseCommit.Transfer
    typealias State = TwoPhaseCommit.State

    enum Message: Hashable, NamedKinds {
      case prepare(Transfer), yes(Transfer), no(Transfer), commit(Transfer), abort(Transfer)
      /// A prepared branch asks the coordinator for the decision.
      case getDecision(Transfer)
      /// Saga and naive modes: tells a branch to apply its part of the transfer immediately, without a vote.
      case apply(Transfer)
      /// Saga mode: `undo` tells a branch to reverse its part, or to refuse it if it hasn't been applied yet.
      /// `undone` is the branch's confirmation.
      case undo(Transfer), undone(Transfer)
      /// Replicated mode: starts Paxos phase 1 for this ballot.
      case nextBallot(Transfer, ballot: Int)
      /// Replicated mode: the highest ballot that the member has seen, and the last proposal it accepted.
      case promise(Transfer, ballot: Int, accepted: Proposal?)
      /// Replicated mode: Paxos phase 2.
      case accept(Proposal), accepted(Proposal)

      var transfer: Transfer {
        switch self {
        case .prepare(let transfer), .yes(let transfer), .no(let transfer), .commit(let transfer),
          .abort(let transfer), .getDecision(let transfer), .apply(let transfer), .undo(let transfer),
          .undone(let transfer), .nextBallot(let transfer, _), .promise(let transfer, _, _):
          transfer
        case .accept(let proposal), .accepted(let proposal): proposal.transfer
        }
      }
    }

    /// Something that happens to one transfer, which its protocol reacts to.
    enum Event {
      /// A client has asked the coordinator for it.
      case begin
      case message(Message, from: NodeID)
      /// Its timer has fired while it's in this state, which is nil if it isn't in the log.
      case timeout(State?)
      /// The node has restarted, and found it still open in the log.
      case restart(State)
    }

    enum Timer: Hashable, NamedKinds {
      case timeout(Transfer)
    }

    /// The state that survives a crash.
    struct Disk: Hashable, Sendable {
      /// Nil on the coordinator.
      var balance: Int?
      fileprivate(set) var log = CallLog<Entry>()
      /// This node's Paxos acceptor state for each transfer, in replicated mode.
      var promises = CallLog<Promise>()
    }

    let id: NodeID
    let nodes: [NodeID]
    var settings: TwoPhaseCommit
    var disk: Disk
    private(set) var logSummary = LogSummary()
    private var activeTransfers: [ActiveTransfer] = []
    /// For each saga that's being rolled back, the branches that have confirmed their compensation.
    var compensatedBranches: [Transfer: [NodeID]] = [:]
    /// The Paxos ballots that this node is leading, in replicated mode.
    var ballots: [Ballot] = []
    /// The balance requests that are blocked until the account is unlocked.
    private(set) var blockedReads: [CallID] = []

    // Only the story depends on these, so they aren't in `stateKey`.
    var doubt = Doubt()
    /// When each of the `activeTransfers` began, by its number.
    private var startTimes: [Int: Instant] = [:]

    init(id: NodeID, nodes: [NodeID], settings: TwoPhaseCommit, disk: Disk) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      self.disk = disk
      for entry in disk.log { logSummary.record(entry) }
    }

    var coordinator: NodeID { nodes[0] }
    var branches: [NodeID] { Array(nodes.dropFirst().prefix(2)) }

    /// The prepared transfer that holds the lock on this branch's account, if any.
    var lockHolder: Transfer? { logSummary.openEntries.last { $0.state == .prepared }?.transfer }

    mutating func start(_ io: inout Effects<Self>) {
      for entry in disk.log where entry.isOpen { run(.restart(entry.state), for: entry.transfer, &io) }
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      switch request {
      case .transfer(let amount) where id == coordinator && branches.count == 2:
        startTransfer(Transfer(number: call.number, amount: amount, mode: settings.mode), call: call, &io)
      case .balance where disk.balance != nil:
        blockedReads.append(call)
        serveBlockedReads(&io)
      default:
        // Don't refuse a retry: an earlier attempt may have reached the right node and could still succeed.
        if call.attempt == 1 { io.reply(.none, to: call, .refused) }
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      run(.message(message, from: sender), for: message.transfer, &io)
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      guard case .timeout(let transfer) = timer else { return }
      run(.timeout(state(of: transfer)), for: transfer, &io)
    }

    private mutating func run(_ event: Event, for transfer: Transfer, _ io: inout Effects<Self>) {
      switch transfer.mode {
      case .naive: runNaive(event, for: transfer, &io)
      case .twoPhase: runTwoPhase(event, for: transfer, &io)
      case .replicated: runReplicated(event, for: transfer, &io)
      case .saga: runSaga(event, for: transfer, &io)
      }
    }

    // MARK: The log

    /// A log record: the latest state of one transfer on this node.
    struct Entry: CallRecord, CustomStringConvertible {
      let transfer: Transfer
      var state: State
      /// Whether the transfer has yet to commit or abort on this node.
      var isOpen: Bool { state != .committed && state != .aborted }
      var description: String { "\(transfer) \(state.rawValue)" }
      var loggedCall: Int? { transfer.number }
    }

    /// What the locks and the invariants need to know about the log, so that they don't have to scan it.
    struct LogSummary: Sendable {
      private(set) var openEntries: [Entry] = []
      /// The transfers that were ever logged as committed or aborted. Sagas are left out, because their
      /// branches may disagree until one of them has compensated.
      private(set) var committed = CallSet()
      private(set) var aborted = CallSet()

      fileprivate mutating func record(_ entry: Entry) {
        openEntries.removeAll { $0.transfer == entry.transfer }
        if entry.isOpen { openEntries.append(entry) }
        guard entry.transfer.mode != .saga else { return }
        if entry.state == .committed { committed.insert(entry.transfer.number) }
        if entry.state == .aborted { aborted.insert(entry.transfer.number) }
      }
    }

    /// Returns the transfer's state in this node's log, or nil if it isn't in the log.
    func state(of transfer: Transfer) -> State? {
      disk.log.last(ofCall: transfer.number) { $0.transfer == transfer }?.state
    }

    /// Records the transfer's new state on disk, replacing any earlier state.
    mutating func log(_ state: State, for transfer: Transfer) {
      let entry = Entry(transfer: transfer, state: state)
      if let index = disk.log.lastIndex(ofCall: transfer.number, where: { $0.transfer == transfer }) {
        disk.log[index] = entry
      } else {
        disk.log.append(entry)
      }
      logSummary.record(entry)
    }

    // MARK: The coordinator

    /// A transfer that the coordinator is working on. It's kept only in memory, so a crash loses it.
    private struct ActiveTransfer: Hashable, Sendable {
      let call: CallID
      let transfer: Transfer
      /// The branches that have voted yes or, in naive and saga modes, have applied their part.
      var yesVoters: [NodeID] = []

      /// What to tell the client after an abort. It's a refusal only if no branch can have moved any money.
      var abortStatus: Operation.Status {
        let mayHaveMovedMoney = transfer.mode == .saga || transfer.mode == .naive && !yesVoters.isEmpty
        return mayHaveMovedMoney ? .aborted : .refused
      }
    }

    private mutating func startTransfer(_ transfer: Transfer, call: CallID, _ io: inout Effects<Self>) {
      if activeTransfers.contains(where: { $0.transfer.number == transfer.number }) { return }
      if let entry = disk.log.last(ofCall: transfer.number) {
        // A client that missed the outcome can learn it by retrying.
        guard call.attempt > 1, entry.state != .voting else { return }
        // A refusal would speak only for this attempt, and leave the client unsure about the earlier ones.
        return io.reply(.none, to: call, entry.state == .committed ? .ok : .aborted)
      }
      activeTransfers.append(ActiveTransfer(call: call, transfer: transfer))
      startTimes[transfer.number] = io.monotonic
      run(.begin, for: transfer, &io)
    }

    /// Records a branch's yes. Returns false if it's a duplicate, or if the transfer is no longer active.
    mutating func recordYes(from branch: NodeID, on transfer: Transfer) -> Bool {
      guard let index = activeTransfers.firstIndex(where: { $0.transfer == transfer }),
        !activeTransfers[index].yesVoters.contains(branch)
      else { return false }
      activeTransfers[index].yesVoters.append(branch)
      return true
    }

    /// Returns the branches that have yet to say yes, or none if the transfer is no longer active.
    func silentBranches(on transfer: Transfer) -> [NodeID] {
      guard let active = activeTransfers.first(where: { $0.transfer == transfer }) else { return [] }
      return branches.filter { !active.yesVoters.contains($0) }
    }

    /// Reports that a timeout or a restart has ended the wait for the branches' answers.
    func reportGivingUp(on transfer: Transfer, after event: Event, _ io: inout Effects<Self>) {
      guard case .timeout = event else { return io.report(CoordinatorDecision.findUndecided(transfer)) }
      let waited = io.monotonic - (startTimes[transfer.number] ?? io.monotonic)
      io.report(
        CoordinatorDecision.giveUp(
          transfer, on: silentBranches(on: transfer), waited: waited),
        marking: .timedOut)
    }

    /// Stops waiting for the branches, and makes a decision durable.
    mutating func logDecision(_ decision: State, on transfer: Transfer, _ io: inout Effects<Self>) {
      io.cancel(.timeout(transfer))
      log(decision, for: transfer)
      io.report(CoordinatorDecision.decide(transfer, decision), marking: .decided(decision))
    }

    /// Tells the client how a transfer ended, unless it has been told, or a crash has lost its request.
    mutating func answerClient(_ outcome: State, on transfer: Transfer, _ io: inout Effects<Self>) {
      guard let index = activeTransfers.firstIndex(where: { $0.transfer == transfer }) else { return }
      let active = activeTransfers.remove(at: index)
      startTimes[transfer.number] = nil
      io.reply(.none, to: active.call, outcome == .committed ? .ok : active.abortStatus)
    }

    // MARK: Branches

    /// A branch's latest wait for a decision.
    struct Doubt: Sendable {
      var start = Instant.zero
      /// Whether the vote dates from before a crash, in which case `start` is the restart.
      var isRecovered = false
    }

    /// Votes on a transfer, or repeats the earlier vote. A yes vote binds the branch to commit if asked, even
    /// after a crash.
    ///
    /// If the vote weren't logged, a restarted branch would ignore a commit that the other one carried out. A
    /// yes vote also locks the account, so that a second transfer can't spend the same money.
    mutating func vote(on transfer: Transfer, _ io: inout Effects<Self>) {
      if state(of: transfer) == nil {
        if let lock = lockHolder {
          io.report(BranchDecision.refuseWhileLocked(transfer, by: lock))
          log(.aborted, for: transfer)
        } else if (disk.balance ?? 0) + balanceChange(for: transfer) < 0 {
          io.report(BranchDecision.refuseOverdraft(transfer, balance: disk.balance ?? 0))
          log(.aborted, for: transfer)
        } else {
          log(.prepared, for: transfer)
          io.report(BranchDecision.voteYes(transfer, change: balanceChange(for: transfer)))
          doubt = Doubt(start: io.monotonic)
          io.setTimer(.timeout(transfer), after: decisionTimeout(for: transfer))
        }
      }
      io.send(state(of: transfer) == .aborted ? .no(transfer) : .yes(transfer), to: coordinator)
    }

    /// Commits or aborts a prepared transfer, which unlocks the account.
    mutating func resolve(_ decision: State, on transfer: Transfer, _ io: inout Effects<Self>) {
      // A decision can arrive twice, and the money must move only once.
      guard state(of: transfer) == .prepared else { return }
      log(decision, for: transfer)
      if decision == .committed, let balance = disk.balance {
        let change = balanceChange(for: transfer)
        disk.balance = balance + change
        io.report(
          BranchDecision.commit(transfer, from: balance, to: balance + change),
          marking: .changedBalance(by: change))
      }
      io.cancel(.timeout(transfer))
      serveBlockedReads(&io)
    }

    /// Applies this branch's part as a local transaction, if it can, and tells the coordinator either way.
    mutating func applyAtOnce(_ transfer: Transfer, _ io: inout Effects<Self>) {
      vote(on: transfer, &io)
      resolve(.committed, on: transfer, &io)
    }

    /// Returns the amount by which the transfer changes this branch's balance.
    func balanceChange(for transfer: Transfer) -> Int {
      id == branches.first ? -transfer.amount : transfer.amount
    }

    private mutating func serveBlockedReads(_ io: inout Effects<Self>) {
      // The other branch may have committed already, so the old balance would expose half of a transfer.
      guard lockHolder == nil, let balance = disk.balance else { return }
      for call in blockedReads { io.reply(.int(balance), to: call) }
      blockedReads = []
    }

    // MARK: For the checkers and the picture

    enum Milestone: Sendable {
      case timedOut
      case decided(State)
      case learnedOutcome(Transfer)
      case abortedAlone(Transfer)
      case changedBalance(by: Int)
    }

    var stateKey: [AnyHashable] { [disk, activeTransfers, compensatedBranches, ballots, blockedReads] }

    /// The transfers that this node is working on as the coordinator, including any that it doesn't log.
    var transfersInProgress: [Transfer] { activeTransfers.map(\.transfer) }
  }
}

extension TwoPhaseCommit.Server.Message: RequestCarrying {
  func isWork(for operation: Int) -> Bool {
    transfer.number == operation
  }
}
