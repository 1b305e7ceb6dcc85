import Checkers
import Engine

extension Workload {
  /// Checks what the clients saw.
  ///
  /// A run in which nothing succeeded is never valid. The exception is `election`, which has no requests and
  /// is judged by the nodes' state reports instead.
  ///
  /// - Parameter finalPhaseStart: When the final requests began, or nil if there weren't any. Without them,
  ///   a workload that only has to converge eventually can be invalid or unknown, but not valid.
  /// - Parameter staleReads: What the services have answered from the past, which can explain a failure.
  package func check(
    _ history: [Operation], in roster: Roster, finalPhaseStart: Instant?, options: WorkloadOptions = .init(),
    staleReads: [StaleRead] = []
  ) -> WorkloadVerdict {
    var verdict = WorkloadVerdict()
    guard self != .election else { return verdict }
    let exchanges = history.compactMap {
      Exchange($0, of: self, in: roster, finalPhaseStart: finalPhaseStart, staleReads: staleReads)
    }
    guard !exchanges.isEmpty else {
      verdict.unknownReason = "No requests were sent, so there's nothing to check."
      return verdict
    }
    if let malformed = exchanges.first(where: { $0.problem != nil }) {
      verdict.fail(
        "malformed-reply", "\(malformed.node) sent a reply that doesn't follow the protocol.",
        evidence: [malformed], mayBeStale: false, because: malformed.problem ?? "")
    }
    switch self {
    case .echo: checkEchoes(exchanges, &verdict)
    case .uniqueIDs: checkUniqueness(exchanges, &verdict)
    case .broadcast, .gSet: SetChecker(exchanges, isBroadcast: self == .broadcast).check(&verdict)
    case .gCounter, .pnCounter: CounterChecker(exchanges).check(&verdict)
    case .linKV:
      RetryChecker(exchanges).check(processes: roster.names, maxSteps: options.maxSearchSteps, &verdict)
    case .txnListAppend, .txnRWRegister:
      TransactionChecker(exchanges, kind: self == .txnListAppend ? .listAppend : .register, roster.names)
        .check(against: options.consistencyModels, maxSteps: options.maxSearchSteps, &verdict)
    case .kafka: LogChecker(exchanges).check(&verdict)
    case .election: break
    }
    checkProgress(exchanges, &verdict)
    if hasFinalPhase { checkFinalReplies(exchanges, &verdict) }
    if !verdict.failures.isEmpty { verdict.unknownReason = nil }
    return verdict
  }

  /// Returns whether a node did what an operation asked, which is what availability counts.
  ///
  /// That includes two errors of `lin-kv`, because a missing key and a failed comparison are real answers.
  public func wasServed(_ operation: Operation) -> Bool {
    if operation.status == .ok { return true }
    guard self == .linKV, let code = operation.reply.flatMap(ErrorCode.init(of:)) else { return false }
    return operation.kind != "write" && code == .keyDoesNotExist
      || operation.kind == "cas" && code == .preconditionFailed
  }

  private func checkEchoes(_ exchanges: [Exchange], _ verdict: inout WorkloadVerdict) {
    for exchange in exchanges where exchange.isAcknowledged {
      guard let sent = exchange.request["echo"], exchange.reply["echo"] != sent else { continue }
      verdict.fail(
        "wrong-echo", "\(exchange.node) didn't echo what it was sent.", evidence: [exchange],
        mayBeStale: false,
        because: #"The reply's "echo" field must be exactly the request's, which was \#(sent.excerpt())."#)
    }
  }

  private func checkUniqueness(_ exchanges: [Exchange], _ verdict: inout WorkloadVerdict) {
    var firstUses: [JSON: Exchange] = [:]
    var duplicateCount = 0
    for exchange in exchanges where exchange.isAcknowledged {
      guard let id = exchange.reply["id"] else { continue }
      guard let first = firstUses[id] else {
        firstUses[id] = exchange
        continue
      }
      duplicateCount += 1
      verdict.fail(
        "duplicate-id", "The ID \(id.excerpt()) was handed out twice.", evidence: [first, exchange],
        because: first.node == exchange.node
          ? "\(first.node) repeated itself. A counter starts over when its node restarts, and a clock can "
            + "give the same reading twice, so neither is enough by itself."
          : "\(first.node) and \(exchange.node) picked the same ID independently. Nodes that don't "
            + "coordinate need something in each ID that no other node could produce.")
    }
    if firstUses.count + duplicateCount == 1 {
      verdict.unknownReason = "Only one ID was handed out, so there's nothing to compare. Try a longer run."
    }
    verdict.count("unique", firstUses.count)
    verdict.count("duplicated", duplicateCount)
  }

  /// Requires every kind of request to work at least once, since a node that does nothing is never wrong.
  private func checkProgress(_ exchanges: [Exchange], _ verdict: inout WorkloadVerdict) {
    guard exchanges.contains(where: \.isAcknowledged) else {
      return verdict.fail(
        "nothing-succeeded", "No request succeeded, out of \(exchanges.count).", evidence: [exchanges[0]],
        because: advice(for: exchanges[0]))
    }
    // With fewer attempts than this, faults alone could explain it.
    let minAttempts = 5
    for type in usages.map(\.kind) {
      // A counter that stores nothing can still add zero.
      let attempts = exchanges.filter { $0.type == type && $0.request["delta"] != .int(0) }
      guard let first = attempts.first, !attempts.contains(where: { wasServed($0.operation) }) else {
        continue
      }
      let headline = "No \(type) request succeeded, out of \(attempts.count)."
      if attempts.count >= minAttempts || first.errorCode == .notSupported {
        verdict.fail("never-succeeded", headline, evidence: [first], because: advice(for: first))
      } else {
        verdict.unknownReason = "\(headline) Try a longer run."
      }
    }
  }

  /// Requires every node to answer once the faults are over.
  private func checkFinalReplies(_ exchanges: [Exchange], _ verdict: inout WorkloadVerdict) {
    var lastRequests: [String: Exchange] = [:]
    for exchange in exchanges where exchange.isFinal { lastRequests[exchange.client] = exchange }
    let failed = lastRequests.values.filter { !$0.isAcknowledged }
    guard let first = failed.min(by: { $0.operation.number < $1.operation.number }) else { return }
    verdict.fail(
      "no-final-read", "\(first.node) still couldn't serve a \(first.type) at the end of the run.",
      evidence: [first],
      because: "By then every fault had healed and there had been time to recover. Check whether the "
        + "node is stuck waiting for a message that was lost.")
  }

  private func advice(for failed: Exchange) -> String {
    if let problem = failed.problem { return problem }
    if failed.reply == .null {
      return "Check that the node handles \(failed.type), sends the reply to the request's \"src\", and "
        + "copies the request's \"msg_id\" into \"in_reply_to\"."
    }
    let text = failed.reply["text"].map { "The error said \($0.excerpt(limit: 100)). " } ?? ""
    return text + "A node may refuse some requests during a fault, but it can't refuse them all."
  }
}
