import Engine

/// `mode two_phase`: both branches vote, and then the coordinator logs its decision and announces it.
///
/// The messages, the state, and the steps that all modes share, such as `vote` and `resolve`, are in
/// `TwoPhaseCommitServer.swift`. The other modes are in `NaiveProtocol.swift`, `ReplicatedProtocol.swift` and
/// `SagaProtocol.swift`.
extension TwoPhaseCommit.Server {
  mutating func runTwoPhase(_ event: Event, for transfer: Transfer, _ io: inout Effects<Self>) {
    if id == coordinator {
      coordinate(event, for: transfer, &io)
    } else {
      participate(event, for: transfer, &io)
    }
  }

  private mutating func coordinate(_ event: Event, for transfer: Transfer, _ io: inout Effects<Self>) {
    switch event {
    case .begin:
      log(.voting, for: transfer)
      io.broadcast(.prepare(transfer), to: branches)
      io.setTimer(.timeout(transfer), after: settings.timeout)
    case .message(.yes, let branch):
      // A majority isn't enough. A silent branch may have voted no, and then only half of the transfer would
      // happen.
      guard recordYes(from: branch, on: transfer), silentBranches(on: transfer).isEmpty else { return }
      decide(.committed, on: transfer, &io)
    case .message(.no, _): decide(.aborted, on: transfer, &io)
    case .timeout(.voting), .restart(.voting):
      // Aborting is safe, because a commit is logged before it's announced.
      reportGivingUp(on: transfer, after: event, &io)
      decide(.aborted, on: transfer, &io)
    case .message(.getDecision, let branch):
      switch state(of: transfer) {
      case .committed: io.send(.commit(transfer), to: branch)
      case .voting: break  // Any answer now could contradict the eventual decision.
      default: io.send(.abort(transfer), to: branch)
      }
    default: break
    }
  }

  private mutating func participate(_ event: Event, for transfer: Transfer, _ io: inout Effects<Self>) {
    switch event {
    case .message(.prepare, _): vote(on: transfer, &io)
    case .message(.commit, _): follow(.committed, on: transfer, &io)
    case .message(.abort, _): follow(.aborted, on: transfer, &io)
    case .timeout(.prepared) where settings.wait:
      // Having voted yes, the branch can't tell which way the decision went, and a guess could contradict the
      // other branch. That's why two-phase commit blocks while the coordinator is unreachable.
      io.report(BranchDecision.askForDecision(transfer, waited: io.monotonic - doubt.start))
      io.send(.getDecision(transfer), to: coordinator)
      io.setTimer(.timeout(transfer), after: settings.timeout)
    case .timeout(.prepared):
      // The classic bug: the other branch may have committed.
      io.report(
        BranchDecision.abortAlone(transfer, waited: io.monotonic - doubt.start),
        marking: .abortedAlone(transfer))
      resolve(.aborted, on: transfer, &io)
    case .restart(.prepared):
      io.report(BranchDecision.recoverVote(transfer))
      doubt = Doubt(start: io.monotonic, isRecovered: true)
      io.setTimer(.timeout(transfer), after: decisionTimeout(for: transfer))
    default: break
    }
  }

  /// Logs and announces the coordinator's decision. One that's already in the log is never changed.
  ///
  /// If a commit went out before it was on disk, the coordinator could crash, find the transfer undecided,
  /// and abort what one branch had already committed.
  mutating func decide(_ decision: State, on transfer: Transfer, _ io: inout Effects<Self>) {
    guard state(of: transfer) == .voting else { return }
    logDecision(decision, on: transfer, &io)
    io.broadcast(decision == .committed ? .commit(transfer) : .abort(transfer), to: branches)
    answerClient(decision, on: transfer, &io)
  }

  /// Carries out a decision that has reached this branch.
  mutating func follow(_ decision: State, on transfer: Transfer, _ io: inout Effects<Self>) {
    // A coordinator that gives up on the other branch takes a whole timeout too, and that's routine.
    let isLate = doubt.isRecovered || io.monotonic - doubt.start > settings.timeout + TwoPhaseCommit.latency
    if isLate, lockHolder == transfer { io.report(BranchDecision.learnLate(transfer, decision)) }
    resolve(decision, on: transfer, &io)
  }
}
