import Engine
import Figures

extension TwoPhaseCommit: Narrated {
  // MARK: What it cost

  /// A transfer takes at most three round trips.
  private static let normalWait = Duration.milliseconds(150)

  static let indicators: [Indicator<Self>] = [
    .failedRequests { transfers, run in transfers.count(where: run.isCommittedAtBothBranches) },
    .peak(
      "locked for", normal: normalWait, duration: { $0.oldestLockAge },
      sentence: { cost, _ in "An account stayed locked for at least \(abbreviated(cost.duration))." }),
    // While an account is locked, nobody can read a total that's wrong.
    .time(
      "wrong total", while: { $0.total != openingTotal && $0.oldestLockAge == nil },
      sentence: { cost, _ in "The accounts didn't add up \(cost.forHowLong)." }),
    .slowestRequest(normal: normalWait),
  ]

  static func role(of node: NodeID, in run: Simulation<Self>) -> String? {
    guard let server = run.latestProcess(at: node) else { return nil }
    guard node == coordinator else { return server.lockHolder.map { "had voted yes on \($0)" } }
    return server.transfersInProgress.first.map { "was coordinating \($0)" } ?? "coordinates every transfer"
  }

  // MARK: What if

  /// A transfer keeps the mode that it began in, so a change just before the fault would come too late.
  static let startupSettings = ["mode"]

  static let defenses = [
    Defense(
      "A branch could give up after yes", set: "wait off",
      onWhen: ["wait on", .anyOf(["mode two_phase", "mode replicated"])],
      measuredBy: [
        "wrong total", "no transfer is committed at one node and aborted at another",
        "no money is missing unless a transfer is in progress",
      ],
      credit: "A branch that had voted yes held out for the decision, instead of guessing.",
      lesson: "two-phase-commit"),
    Defense(
      "Compensations weren't resent", set: "resend off", onWhen: ["resend on", "mode saga"],
      measuredBy: ["wrong total", "no money is missing unless a transfer is in progress"],
      credit: "The coordinator kept asking the branches to undo their part.", lesson: "outbox-and-sagas"),
  ]

  private static let blocking = Safeguard(
    "Blocking after a yes vote", set: "wait on",
    tradeoff: "A branch can't contradict the decision, but its account stays locked until it hears it.",
    lesson: "two-phase-commit")

  private static let majorityRule = Safeguard(
    "Deciding by majority", set: "majority on",
    tradeoff: "Any two majorities overlap, so there's one decision, but a node that's alone has to wait.",
    lesson: "two-phase-commit")

  private static let twoPhases = Safeguard(
    "Two-phase commit", set: "mode two_phase",
    tradeoff: "No money moves until both branches have promised, but they hold locks in the meantime.",
    lesson: "two-phase-commit")

  private static let replication = Safeguard(
    "Replicating the decision", set: "mode replicated",
    tradeoff: "Any two of the three nodes can decide, but each commit takes another round trip.",
    lesson: "two-phase-commit")

  private static let atomicity = Remedy(blocking, majorityRule, lesson: "two-phase-commit")

  private static let replicatedNodes = Remedy(
    limit: "Spanner makes the coordinator and each participant a Paxos group, so no one server is essential.",
    lesson: "two-phase-commit")

  // MARK: How

  static let harms: [HarmCheck<Self>] = [
    HarmCheck(
      .own("locked"), "An account stays locked", concern: "a branch is blocked", lasting: .seconds(2),
      exposedBy: "mode two_phase"),
    HarmCheck(
      .own("half_done"), "The accounts stop adding up", indicator: "wrong total", lasting: .seconds(2),
      exposedBy: "mode saga", remedy: Remedy(twoPhases)),
    HarmCheck(
      .own("dirty_read"), "A customer sees an undone transfer", concern: "an undone transfer was seen",
      exposedBy: "mode saga", report: dirtyRead),
    HarmCheck(
      .own("missing_money"), "Money goes missing",
      concern: "no money is missing unless a transfer is in progress", exposedBy: "mode naive"),
    HarmCheck(.lost, exposedBy: "wait off"),
  ]

  static let concerns = safety + obstacles

  private static let safety: [Concern<Self>] = [
    .invariant(
      "no transfer is committed at one node and aborted at another", remedy: atomicity, report: split),
    .invariant(
      "no money is missing unless a transfer is in progress",
      remedy: Remedy(blocking, majorityRule, twoPhases, lesson: "two-phase-commit")
    ) { run in
      Symptom(
        fact:
          "No transfer was open in any log, yet the accounts added up to \(run.total), not \(openingTotal).")
    },
    .lostWrites(
      remedy: atomicity, noun: { "transfer t\($0.number + 1)" }, absence: "isn't committed at both branches"
    ) { write, run in
      run.replicas.filter { replica in
        replica.disk?.log.last(ofCall: write.number) { $0.state != .aborted } != nil
      }.map(\.id)
    },
  ]

  private static let obstacles: [Concern<Self>] = [
    .condition(
      "a branch is blocked", .stuck, lasting: .milliseconds(100),
      remedy: Remedy(
        replication,
        limit:
          "In practice, an operator can force a blocked branch to decide, at the risk of guessing wrong.",
        lesson: "two-phase-commit"),
      report: blocked
    ).explaining("failed", "locked for", "slowest"),
    .condition(
      "a branch is missing", .degraded, lasting: .milliseconds(300), remedy: replicatedNodes,
      report: missingBranch, recovery: reconnection
    ).explaining("failed", "locked for", "wrong total", "slowest"),
    .condition(
      "the coordinator is missing", .degraded, lasting: .milliseconds(300), remedy: replicatedNodes,
      report: missingCoordinator, recovery: reconnection
    ).explaining("failed", "wrong total", "slowest"),
    .condition("a branch is slow to answer", .notable, report: slowBranch).explaining(
      "failed", "locked for", "wrong total", "slowest"),
    .condition("a decision is late", .notable, lasting: normalWait, report: lateDecision).explaining(
      "failed", "locked for"
    ).asDetail,
    .condition("an undone transfer was seen", .notable, remedy: Remedy(twoPhases)) { run in
      let time: Instant? = run.witness(Ledger.self).dirtyRead?.undoneAt
      return time.map { run.now - $0 <= sampleInterval } == true ? dirtyRead(in: run) : nil
    },
    .condition(
      "a saga is half undone", .stuck, lasting: .seconds(1),
      remedy: Remedy(
        Safeguard(
          "Resending compensations", set: "resend on",
          tradeoff:
            "The coordinator keeps asking until both branches confirm, so undoing must be idempotent.",
          lesson: "outbox-and-sagas"),
        limit: "Real sagas also retry a compensation until it succeeds, or until a person steps in.",
        lesson: "outbox-and-sagas"),
      report: openSaga
    ).explaining("wrong total"),
  ]

  fileprivate static let coordinator = NodeID(0)
  private static let openingTotal = openingBalances.reduce(0, +)

  @Sendable private static func dirtyRead(in run: Simulation<Self>) -> Symptom? {
    guard let (number, transfer, _) = run.witness(Ledger.self).dirtyRead, run.operation(number).isAcknowledged
    else { return nil }
    let read: Operation = run.operation(number)
    return Symptom(
      fact:
        "\(run.name(read.client)) had seen a balance that included \(transfer), which \(run.name(read.node)) "
        + "then undid.", about: [read.client, read.node])
  }

  @Sendable private static func split(in run: Simulation<Self>) -> Symptom? {
    let servers = run.replicas.compactMap(\.process)
    for entry in servers.flatMap(\.disk.log) where entry.state == .committed && entry.transfer.mode != .saga {
      let aborted = servers.filter { $0.state(of: entry.transfer) == .aborted }.map(\.id)
      guard !aborted.isEmpty else { continue }
      let committed = servers.filter { $0.state(of: entry.transfer) == .committed }.map(\.id)
      return Symptom(
        fact:
          "\(entry.transfer) was committed at \(run.names(committed)), but aborted at \(run.names(aborted)).",
        about: committed + aborted)
    }
    return nil
  }

  @Sendable private static func blocked(in run: Simulation<Self>) -> Symptom? {
    let locks = run.witness(Ledger.self).locks
    // A branch that has just come back hasn't had a chance to ask yet.
    let overdue = run.replicas.map(\.id).filter { id in
      guard run.condition(of: id) == .up, let lock = locks[id], run.now - lock.since > run.system.timeout
      else { return false }
      return run.now - run.node(id).since > run.system.timeout
    }
    guard run.system.wait, let first = overdue.first, let (transfer, start) = locks[first] else {
      return nil
    }
    guard transfer.mode == .twoPhase || run.system.majority else { return nil }
    let waiting = overdue.filter { locks[$0]?.transfer == transfer }
    let obstacle = run.obstacle(to: .calls(from: [first], to: [coordinator]))?.asOutage
    let cause = obstacle.map { ", and \($0.clause)" } ?? ""
    let was = inflected("was", plural: "were", for: waiting.count)
    let has = inflected("has its account", plural: "have their accounts", for: waiting.count)
    return Symptom(
      "\(run.names(waiting)) \(was) blocked: a branch that has voted yes can't decide alone\(cause).",
      now: "\(run.names(waiting)) \(has) locked, waiting for the decision on \(transfer).",
      witness: .sent("getDecision", "nextBallot", from: waiting).since(start), about: waiting
    ).citing(obstacle)
  }

  /// A running branch that's still locked for a transfer which the coordinator has decided, or left hanging.
  @Sendable private static func lateDecision(in run: Simulation<Self>) -> Symptom? {
    for branch in run.lockedRunningBranches {
      guard let transfer = run.latestProcess(at: branch)?.lockHolder else { continue }
      if let cause = run.obstacle(toWorkOf: [coordinator])?.asOutage {
        return Symptom(
          fact: "\(run.name(branch)) had voted yes, and was holding its lock for a decision, "
            + "but \(cause.clause).", about: [branch]
        ).citing(cause)
      }
      guard let entry = run.replicas[0].disk?.log.last(ofCall: transfer.number), !entry.isOpen else {
        continue
      }
      return Symptom(
        fact: "\(run.name(coordinator)) had \(entry.state.rawValue) \(transfer), but \(run.name(branch)) "
          + "hadn't heard, and still held its lock.", about: [branch])
    }
    return nil
  }

  @Sendable private static func openSaga(in run: Simulation<Self>) -> Symptom? {
    // Only recent transfers are checked, so that the cost doesn't grow with the log.
    let recent = run.replicas[0].disk?.log.suffix(50)
    guard let transfer = recent?.first(where: { $0.state == .undoing })?.transfer else { return nil }
    let applied = run.branches.filter { $0.disk?.log.last(ofCall: transfer.number)?.state == .committed }
    guard applied.isEmpty else {
      return Symptom(
        fact: "\(transfer) was aborted, but it hadn't been undone at \(run.names(applied.map(\.id))).",
        now: "\(transfer) still hasn't been undone.")
    }
    return Symptom(
      fact: "\(transfer) stayed open. Nothing was left to undo, but \(run.name(coordinator)) hadn't heard "
        + "that from both branches.", now: "\(transfer) is still open."
    ).asCoping
  }

  @Sendable private static func slowBranch(in run: Simulation<Self>) -> Symptom? {
    guard run.unreachableBranches.isEmpty, !run.hasWaitFromPastOutage else { return nil }
    let votes = run.votes(of: run.branches.map(\.id))
    let timeout = Evidence.timer("timeout", at: [coordinator])
    if let obstacle = run.obstacle(to: votes), !obstacle.isOutage {
      return Symptom(
        "A transfer had to wait to hear from both branches, and \(obstacle.clause).",
        witness: timeout.or(.waited(over: normalWait, at: [coordinator]))
      ).citing(obstacle)
    }
    // Without a protocol, a timeout only makes the coordinator ask again.
    guard run.isClear(votes), run.system.mode != .naive, run.system.timeout <= latency * 2 else { return nil }
    return Symptom(
      "The timeout of \(abbreviated(run.system.timeout)) ran out before the branches' answers came back.",
      witness: timeout)
  }

  @Sendable private static func missingBranch(in run: Simulation<Self>) -> Symptom? {
    guard run.condition(of: coordinator) == .up else { return nil }
    let absent = run.unreachableBranches
    return run.obstacle(to: run.votes(of: absent))?.asOutage.map {
      Symptom(fact: "Every transfer needs a yes from both branches, and \($0.clause).", about: absent)
        .citing($0)
    }
  }

  @Sendable private static func missingCoordinator(in run: Simulation<Self>) -> Symptom? {
    // While a branch holds a lock, being blocked is the bigger news.
    guard run.lockedRunningBranches.isEmpty else { return nil }
    let clients = run.roster.clients(attachedTo: coordinator).filter {
      run.condition(of: $0) == .up && !run.canSend(from: $0, to: coordinator)
    }
    return run.obstacle(to: .calls(from: clients, to: [coordinator]))?.asOutage.map {
      Symptom(fact: "Every transfer goes through the coordinator, and \($0.clause).", about: [coordinator])
        .citing($0)
    }
  }

  @Sendable private static func reconnection(in run: Simulation<Self>, after _: Duration) -> String? {
    // A branch that's overdue for a decision says so itself when it gets one.
    guard run.canAllTalk(run.replicas.map(\.id) + run.roster.clients(attachedTo: coordinator)),
      run.oldestLockAge ?? .zero <= run.system.timeout
    else { return nil }
    return "The coordinator was connected to its customer and both branches again."
  }

  static func summary(of run: Simulation<Self>) -> String? {
    guard run.total != openingTotal else { return "The accounts add up to \(run.total), as they should." }
    let reason = run.permanentSurplus == 0 ? ", because at least one transfer is only half applied" : ""
    return "The accounts add up to \(run.total), not \(openingTotal)\(reason)."
  }

  static func phrase(for request: Operation) -> String? {
    guard case .int(let amount)? = request.input else { return "check the balance" }
    return "\(amount > 0 ? "transfer" : "return") \(abs(amount)) (as t\(request.number + 1))"
  }
}

extension Simulation<TwoPhaseCommit> {
  fileprivate var total: Int { replicas.reduce(0) { $0 + ($1.disk?.balance ?? 0) } }
  fileprivate var branches: [Replica<TwoPhaseCommit.Server>] { Array(replicas.dropFirst().prefix(2)) }

  /// The kind of message with which the coordinator starts a new transfer.
  private var openingKind: String { system.mode == .saga || system.mode == .naive ? "apply" : "prepare" }

  /// The branches that the coordinator can't get a yes from.
  fileprivate var unreachableBranches: [NodeID] {
    branches.map(\.id).filter { !canSend(openingKind, from: S.coordinator, to: $0, reply: "yes") }
  }

  /// Returns the messages that put a transfer to some branches, and their answers.
  fileprivate func votes(of ids: [NodeID]) -> Messages {
    .calls(from: [S.coordinator], to: ids, sending: openingKind, reply: "yes", "no")
  }

  fileprivate var lockedRunningBranches: [NodeID] {
    witness(TwoPhaseCommit.Ledger.self).locks.keys.filter { condition(of: $0) == .up }.sorted()
  }

  fileprivate func isCommittedAtBothBranches(_ transfer: Operation) -> Bool {
    branches.allSatisfy { $0.disk?.log.last(ofCall: transfer.number)?.state == .committed }
  }
}

extension TwoPhaseCommit: LeaderNaming {
  func leaders(in run: Simulation<Self>) -> [NodeID] { [Self.coordinator] }
}
