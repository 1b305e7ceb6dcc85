import Engine

extension TwoPhaseCommit {
  /// The coordinator or a branch. What both do for the group stands in `DecisionGroup.swift`.
  struct Server: Node {
    typealias Request = TwoPhaseCommit.Request
    enum Message: NamedKinds {
      case prepare(Transfer), yes(Transfer), no(Transfer), commit(Transfer), abort(Transfer)
      /// A branch that has voted yes asks for the decision.
      case getDecision(Transfer)
      /// Without a vote: carry this out at once.
      case apply(Transfer)
      /// Saga: undo this, or never do it.
      case undo(Transfer), undone(Transfer)
      /// Group: a member wants to decide in this ballot.
      case nextBallot(Transfer, ballot: Int)
      /// Group: the highest ballot that the member has heard of, and what it has accepted last.
      case promise(Transfer, ballot: Int, accepted: Proposal?)
      case accept(Proposal), accepted(Proposal)
    }
    enum Timer: Hashable, NamedKinds {
      case timeout(Transfer)
    }
    struct Entry: Equatable, Sendable, CustomStringConvertible {
      let transfer: Transfer
      var state: State
      var isOpen: Bool { state != .committed && state != .aborted }
      var description: String { "\(transfer) \(state.rawValue)" }
    }
    struct Disk: Sendable {
      /// Nil at the coordinator.
      var balance: Int?
      var log: [Entry] = []
      /// What this node has promised and accepted as a member of the group, for each transfer.
      var promises: [Promise] = []
    }
    /// A transfer that the coordinator has begun and not ended. It is in memory, so a crash loses it.
    private struct Open: Sendable {
      let call: CallID
      let transfer: Transfer
      /// The branches that have said yes.
      var agreed: [NodeID] = []
    }

    let id: NodeID
    let nodes: [NodeID]
    var settings: TwoPhaseCommit
    var disk: Disk
    private var open: [Open] = []
    /// The branches that have said that their part of a saga is undone.
    private var undone: [Transfer: [NodeID]] = [:]
    /// The ballots that this node has begun as a member of the group.
    var ballots: [Ballot] = []
    /// The requests that wait for the locked account.
    private(set) var waiting: [CallID] = []

    init(id: NodeID, nodes: [NodeID], settings: TwoPhaseCommit, disk: Disk) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      self.disk = disk
    }
    private var coordinator: NodeID { nodes[0] }
    private var branches: [NodeID] { Array(nodes.dropFirst().prefix(2)) }
    var lock: Transfer? { disk.log.last { $0.state == .prepared }?.transfer }

    static let fields: [NodeField<Server>] = [
      NodeField("money", .int, "its account balance; nil on the coordinator") {
        $0.disk.balance.map(Value.int) ?? .none
      },
      NodeField("lock", .text, "the transfer holding its account's lock; nil if unlocked") { node in
        node.lock.map { .text("\($0)") } ?? .none
      },
      NodeField("log", .list(.text), "the transfers on its disk, oldest first, each with its state") { node in
        .list(node.disk.log.map { .text("\($0)") })
      },
      NodeField("waiting", .int, "customers waiting for the lock") { .int($0.waiting.count) },
    ]
    var badge: Badge {
      let isUndecided = disk.log.contains(where: \.isOpen)
      return Badge(lock.map { String("\($0)".prefix(5)) } ?? "", tone: isUndecided ? .waiting : .plain)
    }
    mutating func start(_ io: inout Effects<Self>) {
      for entry in disk.log {
        switch entry.state {
        case .voting: giveUpVote(on: entry.transfer, &io)
        case .prepared: io.setTimer(.timeout(entry.transfer), after: patience(for: entry.transfer))
        case .undoing: if settings.resend { undoParts(of: entry.transfer, &io) }
        case .committed, .aborted: break
        }
      }
    }
    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      switch request {
      case .transfer(let amount) where id == coordinator && branches.count == 2:
        begin(Transfer(number: call.number, amount: amount, mode: settings.mode), call, &io)
      case .balance where disk.balance != nil:
        waiting.append(call)
        answerWaiting(&io)
      // An earlier attempt may have reached the right node, and may still succeed there.
      default: if call.attempt == 1 { io.reply(.none, to: call, .refused) }
      }
    }
    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .prepare(let transfer): vote(on: transfer, &io)
      case .yes(let transfer): count(sender, for: transfer, &io)
      case .no(let transfer): decide(.aborted, transfer, &io)
      case .commit(let transfer): learn(.committed, transfer, &io)
      case .abort(let transfer): learn(.aborted, transfer, &io)
      case .getDecision(let transfer):
        switch state(of: transfer) {
        case .committed: io.send(.commit(transfer), to: sender)
        case .voting: break
        default: io.send(.abort(transfer), to: sender)
        }
      case .apply(let transfer):
        vote(on: transfer, &io)
        settle(.committed, transfer, &io)
      case .undo(let transfer): undo(transfer, &io)
      case .undone(let transfer): count(undoneBy: sender, transfer, &io)
      case .nextBallot, .promise, .accept, .accepted: receiveInGroup(message, from: sender, &io)
      }
    }
    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      guard case .timeout(let transfer) = timer else { return }
      switch state(of: transfer) {
      case .voting:
        io.note("times out after \(settings.timeout) waiting for votes on \(transfer)")
        giveUpVote(on: transfer, &io)
      case .prepared where !settings.wait:
        io.note("aborts \(transfer) on its own after \(settings.timeout) without a decision")
        settle(.aborted, transfer, &io)
      case .prepared where transfer.mode == .replicated: claim(transfer, &io)
      case .prepared:
        io.send(.getDecision(transfer), to: coordinator)
        io.setTimer(timer, after: settings.timeout)
      case .undoing: if settings.resend { undoParts(of: transfer, &io) }
      case nil: applyNext(transfer, &io)
      case .committed, .aborted: break
      }
    }

    func state(of transfer: Transfer) -> State? {
      disk.log.last { $0.transfer == transfer }?.state
    }
    private mutating func write(_ state: State, _ transfer: Transfer) {
      if let place = disk.log.lastIndex(where: { $0.transfer == transfer }) {
        disk.log[place].state = state
      } else {
        disk.log.append(Entry(transfer: transfer, state: state))
      }
    }
    /// Does what follows for this node from a decision that another one has told it.
    mutating func learn(_ decision: State, _ transfer: Transfer, _ io: inout Effects<Self>) {
      if id == coordinator { decide(decision, transfer, &io) } else { settle(decision, transfer, &io) }
    }

    // MARK: The coordinator

    private mutating func begin(_ transfer: Transfer, _ call: CallID, _ io: inout Effects<Self>) {
      let isKnown = disk.log.contains { $0.transfer.number == transfer.number }
      if isKnown || open.contains(where: { $0.transfer.number == transfer.number }) { return }
      open.append(Open(call: call, transfer: transfer))
      if transfer.mode == .naive { return applyNext(transfer, &io) }
      write(.voting, transfer)
      io.broadcast(transfer.mode == .saga ? .apply(transfer) : .prepare(transfer), to: branches)
      io.setTimer(.timeout(transfer), after: settings.timeout)
    }
    private mutating func count(_ branch: NodeID, for transfer: Transfer, _ io: inout Effects<Self>) {
      guard let place = open.firstIndex(where: { $0.transfer == transfer }),
        !open[place].agreed.contains(branch)
      else { return }
      open[place].agreed.append(branch)
      if open[place].agreed.count < branches.count {
        if state(of: transfer) == nil { applyNext(transfer, &io) }
      } else if transfer.mode == .replicated {
        proposeCommit(transfer, &io)
      } else {
        decide(.committed, transfer, &io)
      }
    }
    /// Without a vote: tells the next branch to do its part, first the one that pays.
    private mutating func applyNext(_ transfer: Transfer, _ io: inout Effects<Self>) {
      guard let done = open.first(where: { $0.transfer == transfer })?.agreed else { return }
      let order = transfer.amount > 0 ? branches : branches.reversed()
      if let next = order.first(where: { !done.contains($0) }) { io.send(.apply(transfer), to: next) }
      io.setTimer(.timeout(transfer), after: settings.timeout)
    }
    /// A missing vote counts as no. Nobody was told to commit, because that would be in the log.
    private mutating func giveUpVote(on transfer: Transfer, _ io: inout Effects<Self>) {
      // The group may have accepted a commit that this node has proposed, or be about to.
      if hasAccepted(transfer) { claim(transfer, &io) } else { decide(.aborted, transfer, &io) }
    }
    /// Ends a transfer. What has ended before stays as it is.
    private mutating func decide(_ decision: State, _ transfer: Transfer, _ io: inout Effects<Self>) {
      if state(of: transfer) == .undoing { return }
      io.cancel(.timeout(transfer))
      if state(of: transfer) == .voting {
        write(decision, transfer)
        io.note("logs \(transfer) as \(decision.rawValue)")
        if transfer.mode != .saga {
          io.broadcast(decision == .committed ? .commit(transfer) : .abort(transfer), to: branches)
        } else if decision == .aborted {
          write(.undoing, transfer)
          undoParts(of: transfer, &io)
        }
      }
      for ended in open where ended.transfer == transfer {
        io.reply(.none, to: ended.call, decision == .committed ? .ok : .refused)
      }
      open.removeAll { $0.transfer == transfer }
    }
    /// Saga: has the branches undo their parts, also one that may not have done its part yet.
    private mutating func undoParts(of transfer: Transfer, _ io: inout Effects<Self>) {
      let done = undone[transfer, default: []]
      io.broadcast(.undo(transfer), to: branches.filter { !done.contains($0) })
      io.setTimer(.timeout(transfer), after: settings.timeout)
    }
    private mutating func count(
      undoneBy branch: NodeID, _ transfer: Transfer, _ io: inout Effects<Self>
    ) {
      guard state(of: transfer) == .undoing, !undone[transfer, default: []].contains(branch) else { return }
      undone[transfer, default: []].append(branch)
      guard undone[transfer]?.count == branches.count else { return }
      undone[transfer] = nil
      write(.aborted, transfer)
      io.cancel(.timeout(transfer))
    }

    // MARK: A branch

    /// Votes once. Whoever votes yes must be able to do its part later, whatever happens.
    private mutating func vote(on transfer: Transfer, _ io: inout Effects<Self>) {
      if state(of: transfer) == nil {
        if let lock {
          io.note("votes no on \(transfer): the account is locked by \(lock)")
          write(.aborted, transfer)
        } else if (disk.balance ?? 0) + change(by: transfer) < 0 {
          io.note("votes no on \(transfer): insufficient funds")
          write(.aborted, transfer)
        } else {
          write(.prepared, transfer)
          io.setTimer(.timeout(transfer), after: patience(for: transfer))
        }
      }
      io.send(state(of: transfer) == .aborted ? .no(transfer) : .yes(transfer), to: coordinator)
    }
    private mutating func settle(_ decision: State, _ transfer: Transfer, _ io: inout Effects<Self>) {
      guard state(of: transfer) == .prepared else { return }
      write(decision, transfer)
      if decision == .committed { book(change(by: transfer), "commits \(transfer)", &io) }
      io.cancel(.timeout(transfer))
      answerWaiting(&io)
    }
    /// Saga: compensates for what this branch has done. This must not fail, so the account may fall below 0.
    private mutating func undo(_ transfer: Transfer, _ io: inout Effects<Self>) {
      if state(of: transfer) == .committed { book(-change(by: transfer), "compensates for \(transfer)", &io) }
      write(.aborted, transfer)  // an order to carry it out that comes late is refused
      io.send(.undone(transfer), to: coordinator)
    }
    /// What the transfer changes in the account of this branch.
    private func change(by transfer: Transfer) -> Int {
      id == branches.first ? -transfer.amount : transfer.amount
    }
    private mutating func book(_ amount: Int, _ reason: String, _ io: inout Effects<Self>) {
      guard let balance = disk.balance else { return }
      disk.balance = balance + amount
      io.note("\(reason): the balance goes from \(balance) to \(balance + amount)")
    }
    private mutating func answerWaiting(_ io: inout Effects<Self>) {
      guard lock == nil, let balance = disk.balance else { return }
      for call in waiting { io.reply(.int(balance), to: call) }
      waiting = []
    }
  }
}
