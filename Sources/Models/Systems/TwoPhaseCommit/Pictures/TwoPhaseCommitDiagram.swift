import Engine
import Figures

extension TwoPhaseCommit: Illustrated {
  static func diagram(of run: Simulation<Self>) -> Diagram {
    let operations = run.latestOperations
    func client(_ id: NodeID) -> SequenceFigure.Lifeline {
      SequenceFigure.Lifeline(client: id, latest: operations.last { $0.client == id }) { operation in
        Caption(operation.output.flatMap { $0 == .none ? nil : "€\($0)" } ?? "done", state: .good)
      }
    }
    let customers = run.replicas.dropFirst().flatMap { run.roster.clients(attachedTo: $0.id) }
    var lifelines = run.roster.clients(attachedTo: NodeID(0)).map(client)
    lifelines += run.replicas.map { lifeline(of: $0, in: run) } + customers.map(client)
    for index in lifelines.indices.suffix(max(0, customers.count - 1)) {
      lifelines[index].talksToPrevious = false
    }
    let events = SequenceEvents(of: run, labeledBy: CommitLabeler())
    // The statuses already say who's blocked and who has timed out, so one lost question each is enough.
    var askers: Set<NodeID> = []
    var keyEvents = events
    keyEvents.messages = events.messages.filter { message in
      guard message.fate == .lost(.receiverDown),
        case .getDecision = run.content(ofRecord: message.sent.index)?.message
      else { return true }
      return askers.insert(message.name.from).inserted
    }
    keyEvents.marks.removeAll { run.roster.isClient($0.node) }
    var figure = SequenceFigure(lifelines, events: events, remark: remark(on: run))
    figure.keyEvents = keyEvents
    return Diagram(headlines: headlines(of: run), figure)
  }

  private static func headlines(of run: Simulation<Self>) -> [Headline] {
    let locked = run.lockedBranches
    let surplus = run.surplus
    let isTemporary = run.permanentSurplus == 0
    let words = isTemporary ? ("in transit", "counted twice") : ("missing", "too many")
    let moneyState: Figures.State = if surplus == 0 { .normal } else if isTemporary { .waiting } else { .bad }
    let money = Headline(
      .count(run.openingTotal + surplus), "euros in total",
      detail: surplus == 0 ? "" : "\(abs(surplus)) \(surplus < 0 ? words.0 : words.1)", state: moneyState)
    let age = run.oldestLockAge ?? .zero
    let locks = Headline(
      count: locked.count, "account", "locked",
      detail: age > run.system.timeout ? "blocked for \(abbreviated(age))" : "",
      state: locked.isEmpty ? .normal : .waiting)
    return [locks, money]
  }

  private static func lifeline(of replica: Replica<Server>, in run: Simulation<Self>)
    -> SequenceFigure.Lifeline
  {
    let entry = replica.disk?.log.last
    let record = entry.map {
      $0.state == .voting && $0.transfer.mode == .saga ? "\($0.transfer) started" : "\($0)"
    }
    let log = Card.Line(record ?? "log empty", or: "", state: .muted)
    let timeout = entry.flatMap {
      Countdown("timeout", timer: .timeout($0.transfer), of: replica.id, in: run)
    }
    guard replica.id.index > 0 else {
      let role = run.system.mode == .saga ? "saga runner" : "coordinator"
      let status: Caption? =
        switch entry?.state {
        case .voting where entry?.transfer.mode == .saga: Caption("waiting", state: .waiting)
        case .voting: Caption("collecting votes", or: "waiting", state: .waiting)
        case .undoing: Caption("compensating", or: "undoing", state: .waiting)
        case .committed: Caption("committed", state: .good)
        case .aborted: Caption("aborted")
        case .prepared, nil: nil
        }
      var lifeline = SequenceFigure.Lifeline(
        Card(replica.id, [Card.Line(role), log], countdown: entry?.state == .voting ? timeout : nil),
        status: replica.process == nil ? nil : status)
      lifeline.role = role
      return lifeline
    }
    let balance = run.balance(at: replica.id).map { Caption("€\($0)", state: .strong) }
    var card = Card(replica.id, [Card.Line("participant"), log])
    guard let age = run.timeInDoubt(at: replica.id) else {
      return SequenceFigure.Lifeline(card, status: balance)
    }
    card.state = .waiting
    // A blocked participant's timer only makes it ask again, which decides nothing.
    if entry?.state == .prepared, !run.system.wait || entry?.transfer.mode == .replicated {
      card.countdown = timeout
    }
    let word = age > run.system.timeout ? "BLOCKED" : "in doubt"
    return SequenceFigure.Lifeline(
      card, status: Caption(word, state: .waiting))
  }

  /// Says what the branches that hold locks are waiting for, or returns nil if there are none.
  private static func lockRemark(on run: Simulation<Self>) -> Caption? {
    let locked = run.lockedBranches
    guard let first = locked.first else { return nil }
    let voters = "\(locked.count == 1 ? run.roster.name(first) : "Both") voted yes"
    guard run.system.wait else {
      return Caption("\(voters), but will abort alone after a timeout", or: "In doubt", state: .waiting)
    }
    let subject = "\(voters), so \(locked.count == 1 ? "it can't" : "neither can")"
    let needsCoordinator = locked.allSatisfy { run.lock(at: $0)?.transfer.mode != .replicated }
    guard needsCoordinator, run.condition(of: NodeID(0)) == .down else {
      return Caption("\(subject) unlock before the decision arrives", or: "In doubt", state: .waiting)
    }
    return Caption(
      "The coordinator is down. \(subject) back out", or: "The coordinator is down, so the locks stay",
      "Blocked", state: .bad)
  }

  /// Says why the total is wrong, or returns nil if it's right.
  private static func moneyRemark(on run: Simulation<Self>) -> Caption? {
    guard run.surplus != 0 else { return nil }
    let surplus = run.permanentSurplus
    guard surplus != 0 else {
      return Caption("Only one side has applied the transfer so far", or: "Half applied", state: .waiting)
    }
    let amount = "€\(abs(surplus))"
    if let branch = run.replicas.dropFirst().map(\.id).first(where: run.hasLostData) {
      return Caption(
        "\(run.roster.name(branch)) lost data in a crash, and the total is off by \(amount)",
        or: "Data lost: off by \(amount)", state: .bad)
    }
    return Caption(
      "Not atomic: only one side applied the transfer, so \(amount) \(surplus < 0 ? "vanished" : "appeared")",
      or: "Not atomic: off by \(amount)", state: .bad)
  }

  private static func remark(on run: Simulation<Self>) -> Caption {
    if let problem = lockRemark(on: run) ?? moneyRemark(on: run) { return problem }
    return switch run.system.mode {
    case .twoPhase: Caption("Two-phase commit: prepare and vote, then commit or abort", or: "", state: .muted)
    case .replicated where !run.system.majority:
      Caption("With no majority required, each server decides alone", or: "", state: .muted)
    case .replicated: Caption("Any two of the three servers can decide the outcome", or: "", state: .muted)
    case .saga:
      Caption("A saga: each side commits at once, and compensates on failure", or: "", state: .muted)
    case .naive:
      Caption("No commit protocol: debit one account, then credit the other", or: "", state: .muted)
    }
  }
}

extension Simulation<TwoPhaseCommit> {
  /// How long the oldest lock has been held, or nil if no account is locked.
  var oldestLockAge: Duration? { roster.ids.compactMap(timeInDoubt).max() }

  fileprivate var lockedBranches: [NodeID] { replicas.map(\.id).filter { timeInDoubt(at: $0) != nil } }

  /// Returns how long a branch's account has been locked, or nil if it's unlocked.
  fileprivate func timeInDoubt(at branch: NodeID) -> Duration? { lock(at: branch).map { now - $0.since } }

  fileprivate func lock(at branch: NodeID) -> (transfer: TwoPhaseCommit.Transfer, since: Instant)? {
    isWiped(branch) ? nil : witness(TwoPhaseCommit.Ledger.self).locks[branch]
  }

  fileprivate func hasLostData(_ id: NodeID) -> Bool {
    isWiped(id) || witness(TwoPhaseCommit.Ledger.self).logLosses.latest[id] != nil
  }

  fileprivate func balance(at id: NodeID) -> Int? { isWiped(id) ? nil : latestProcess(at: id)?.disk.balance }

  fileprivate var openingTotal: Int { TwoPhaseCommit.openingBalances.prefix(replicas.count - 1).reduce(0, +) }

  /// How much more money there is than at the start. Negative if some is missing.
  fileprivate var surplus: Int { replicas.reduce(-openingTotal) { $0 + (balance(at: $1.id) ?? 0) } }

  /// The part of the surplus that will remain when the unfinished transfers have gone as far as they can.
  var permanentSurplus: Int {
    var unfinished = Set(replicas.flatMap { $0.disk?.log.filter(\.isOpen).map(\.transfer) ?? [] })
    unfinished.formUnion(replicas[0].process?.transfersInProgress ?? [])
    unfinished.subtract(abandoned(among: unfinished))
    let branches = replicas.dropFirst().filter { !isWiped($0.id) }.compactMap { latestProcess(at: $0.id) }
    return branches.reduce(surplus) { surplus, branch in
      surplus
        - unfinished.filter { branch.state(of: $0) == .committed }.map(branch.balanceChange).reduce(0, +)
    }
  }

  /// Returns the open transfers that depend on a message which isn't on its way, and won't be sent again.
  private func abandoned(among transfers: Set<TwoPhaseCommit.Transfer>) -> [TwoPhaseCommit.Transfer] {
    let lastChances = transfers.compactMap { transfer -> TwoPhaseCommit.Server.Message? in
      switch (transfer.mode, replicas[0].disk?.log.last(ofCall: transfer.number)?.state) {
      case (.saga, .undoing) where !system.resend: .undo(transfer)
      // A coordinator that has lost its log answers "abort", and a branch that doesn't wait never asks.
      case (.twoPhase, nil): .commit(transfer)
      case (.twoPhase, .committed) where !system.wait: .commit(transfer)
      default: nil
      }
    }
    guard !lastChances.isEmpty else { return [] }
    let undelivered = undeliveredMessages
    return lastChances.filter { !undelivered.contains($0) }.map(\.transfer)
  }
}

private struct CommitLabeler: SequenceLabeler {
  typealias Process = TwoPhaseCommit.Server
  typealias Transfer = TwoPhaseCommit.Transfer

  /// The transfer that each branch has been asked to prepare, and has yet to vote on.
  var preparing: [NodeID: Transfer] = [:]

  /// The transfer that holds each branch's lock.
  var locks: [NodeID: Transfer] = [:]

  /// The transfers whose outcome each branch knows.
  var resolved: [NodeID: Set<Transfer>] = [:]

  func label(of message: Process.Message, named name: MessageName) -> Caption {
    switch message {
    case .yes, .commit: Caption(name.kind, state: .good)
    case .no, .abort, .undo: Caption(name.kind, state: .waiting)
    case .getDecision: Caption("commit or abort?", or: "decision?", "ask")
    case .nextBallot(_, let ballot): Caption("new ballot \(ballot)", or: "ballot \(ballot)", "ballot")
    case .accept(let proposal):
      Caption("accept \(proposal.decision == .committed ? "commit" : "abort")", or: "accept")
    case .prepare, .apply, .undone, .promise, .accepted: Caption(name.kind)
    }
  }

  func label(of request: TwoPhaseCommit.Request, call: CallID) -> Caption? {
    guard case .transfer(let amount) = request else { return Caption("balance?", or: "read") }
    let verb = amount < 0 ? "return" : "transfer"
    return Caption("\(verb) €\(abs(amount))", or: verb, "€\(abs(amount))")
  }

  func label(ofReply value: Value, status: Operation.Status) -> Caption? {
    if status != .ok { return Caption(status.text, or: "no", state: .bad) }
    return value == .none ? Caption("ok", state: .good) : Caption("€\(value)", or: "reply")
  }

  mutating func annotations(for event: TraceEvent, content: TypedContent<Process>?) -> [LifelineAnnotation] {
    guard let node = event.node else { return [] }
    if case .milestone(let milestone) = content { return annotations(for: milestone, at: node) }
    switch (event.kind, content?.message) {
    case (.receive, .prepare(let transfer)): preparing[node] = transfer
    case (.send, .yes(let transfer)) where preparing[node] == transfer, (.send, .getDecision(let transfer)):
      guard resolved[node]?.contains(transfer) != true else { break }
      locks[node] = transfer
      return [.beginSpan(Caption("locked", state: .waiting))]
    case (.receive, .commit(let transfer)), (.receive, .abort(let transfer)):
      return unlock(node, after: transfer)
    default: break
    }
    return []
  }

  private mutating func annotations(for milestone: Process.Milestone, at node: NodeID) -> [LifelineAnnotation]
  {
    switch milestone {
    case .decided(.committed): [.mark(Caption("logs commit", or: "commits", state: .good))]
    case .decided: [.mark(Caption("logs abort", or: "aborts", state: .waiting))]
    case .changedBalance(let change):
      [.mark(Caption("\(change < 0 ? "-" : "+")€\(abs(change))", state: .strong))]
    case .abortedAlone(let transfer):
      unlock(node, after: transfer) + [.mark(Caption("aborts alone", or: "aborts", state: .bad))]
    case .learnedOutcome(let transfer): unlock(node, after: transfer)
    case .timedOut: [.mark(Caption("timed out", state: .waiting))]
    }
  }

  private mutating func unlock(_ node: NodeID, after transfer: Transfer) -> [LifelineAnnotation] {
    resolved[node, default: []].insert(transfer)
    return locks[node] == transfer ? [.endSpan] : []
  }
}
