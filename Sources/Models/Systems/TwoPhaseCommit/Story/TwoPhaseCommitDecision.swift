import Engine

extension TwoPhaseCommit.Server {
  /// What the coordinator has decided, and how that's worded.
  enum CoordinatorDecision: Reportable {
    case decide(Transfer, State)
    case findUndecided(Transfer)
    case giveUp(Transfer, on: [NodeID], waited: Duration)

    var note: Note? {
      switch self {
      case .decide(let transfer, let decision): "logs \(transfer) as \(decision.rawValue)"
      case .findUndecided: nil
      case .giveUp(let transfer, _, let waited):
        "times out after \(waited) waiting for \(transfer.locksAccounts ? "votes" : "replies") on \(transfer)"
      }
    }

    var telling: Telling? {
      switch self {
      case .decide(let transfer, .committed) where !transfer.locksAccounts:
        Telling(
          "heard that both branches had done their part of \(transfer)", scope: .request(transfer.number))
      case .decide(let transfer, .committed):
        Telling("heard yes from both branches, and committed \(transfer)", scope: .request(transfer.number))
      case .decide(let transfer, _): Telling("aborted \(transfer)", scope: .request(transfer.number))
      case .findUndecided(let transfer) where transfer.mode == .replicated:
        Telling("found \(transfer) undecided in its log", repeated: "found {} transfers undecided in its log")
      case .findUndecided(let transfer):
        Telling(
          "found \(transfer) undecided in its log, so it was safe to abort",
          repeated: "found {} transfers undecided in its log, so they were safe to abort")
      // It has every vote, and the ballot that it starts next is told instead.
      case .giveUp(_, on: [], _): nil
      case .giveUp(let transfer, let silent, let waited):
        Telling(
          "gave up on \(transfer), after waiting \(waited) for \(Note(silent))",
          repeated: "gave up on {} transfers, because it hadn't heard from a branch in time")
      }
    }
  }

  /// What a branch has decided, and how that's worded.
  enum BranchDecision: Reportable {
    case voteYes(Transfer, change: Int)
    case refuseWhileLocked(Transfer, by: Transfer)
    case refuseOverdraft(Transfer, balance: Int)
    case recoverVote(Transfer)
    case askForDecision(Transfer, waited: Duration)
    case learnLate(Transfer, State)
    case abortAlone(Transfer, waited: Duration)
    case commit(Transfer, from: Int, to: Int)
    case compensate(Transfer, from: Int, to: Int)

    var note: Note? {
      switch self {
      case .refuseWhileLocked(let transfer, let holder):
        "\(transfer.refusal.present) \(transfer): the account is locked by \(holder)"
      case .refuseOverdraft(let transfer, _): "\(transfer.refusal.present) \(transfer): insufficient funds"
      case .abortAlone(let transfer, let waited):
        "aborts \(transfer) on its own after \(waited) without a decision"
      case .commit(let transfer, let old, let new):
        "commits \(transfer): the balance goes from \(old) to \(new)"
      case .compensate(let transfer, let old, let new):
        "compensates for \(transfer): the balance goes from \(old) to \(new)"
      case .voteYes, .recoverVote, .askForDecision, .learnLate: nil
      }
    }

    var telling: Telling? {
      switch self {
      case .voteYes(let transfer, _) where transfer.locksAccounts:
        Telling("voted yes on \(transfer), and took the lock", scope: .request(transfer.number))
      case .voteYes(let transfer, let change):
        Telling(
          "changed its balance by \(change) for \(transfer) right away", scope: .request(transfer.number)
        )
      case .refuseWhileLocked(let transfer, let holder):
        Telling(
          "\(transfer.refusal.past) \(transfer), because \(holder) still held the lock",
          repeated: "\(transfer.refusal.past) {} transfers, because an earlier one still held the lock")
      case .refuseOverdraft(let transfer, let balance):
        Telling(
          "\(transfer.refusal.past) \(transfer), because the account had only \(balance)",
          repeated: "\(transfer.refusal.past) {} transfers, for lack of funds")
      case .recoverVote(let transfer):
        Telling("found its yes vote on \(transfer) on its disk, so it kept the lock")
      case .askForDecision(let transfer, let waited):
        Telling(
          "had waited \(waited) for the decision on \(transfer), and asked the coordinator for it",
          repeated: "kept the lock, and asked for the decision {} times", isDetail: true)
      case .learnLate(let transfer, let decision):
        Telling(
          "finally learned that \(transfer) was \(decision.rawValue), and released the lock",
          repeated: "held the lock until a late decision arrived, {} times")
      case .abortAlone(let transfer, let waited):
        Telling(
          "had voted yes on \(transfer), but heard no decision for \(waited), and aborted it on its own",
          repeated: "aborted on its own {} times, after voting yes")
      case .commit: nil
      case .compensate(let transfer, _, _):
        Telling("undid its part of \(transfer)", repeated: "undid its part of a transfer {} times")
      }
    }
  }

  /// What the leader of a Paxos ballot has decided, and how that's worded.
  enum BallotDecision: Reportable {
    case start(Transfer)
    case learn(Proposal, acceptedBy: Int, of: Int)

    var note: Note? {
      switch self {
      case .start(let transfer): "times out waiting for a decision on \(transfer) and starts a new ballot"
      case .learn(let proposal, let count, let total):
        "learns that \(proposal.transfer) is \(proposal.decision.rawValue): \(count) of \(total) accepted"
      }
    }

    var telling: Telling? {
      switch self {
      case .start(let transfer):
        Telling(
          "had heard no decision on \(transfer), so it started a ballot to reach one",
          repeated: "started {} ballots to reach a decision")
      case .learn(let proposal, _, _) where proposal.ballot == 0: nil
      case .learn(let proposal, let count, let total):
        Telling(
          """
          got \(count) of \(total) nodes to agree that \(proposal.transfer) was \
          \(proposal.decision.rawValue)
          """,
          repeated: "decided {} transfers by ballot")
      }
    }
  }
}

extension TwoPhaseCommit.Transfer {
  /// The verb for turning it down. That's only a vote in a protocol that has a prepare phase.
  fileprivate var refusal: (present: String, past: String) {
    locksAccounts ? ("votes no on", "voted no on") : ("rejects", "rejected")
  }
}
