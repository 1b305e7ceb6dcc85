import Checkers
import Engine

/// A violation of one of a system's guarantees, with its time and cause.
package struct Violation: Equatable, Sendable {
  /// The text of the guarantee that was violated.
  package let guarantee: String
  /// When the invariant broke or the non-linearizable operation returned. For any other cause, it's the end
  /// of the run.
  package let time: Instant
  package let cause: Cause
  /// The run's nodes and clients, for printing their names.
  package let roster: Roster

  /// What violated the guarantee. Wherever they appear, `healedAt` is when the last fault ended, and
  /// `otherCount` is the number of additional operations with the same problem.
  package indirect enum Cause: Equatable, Sendable {
    /// An invariant stopped holding. The value is the trace record of the node event that broke it, or nil if
    /// no event was responsible.
    case event(TraceEntry?)
    /// Messages are multiplying without bound.
    case messageStorm(eventCount: Int)
    /// An acknowledged write can no longer be read.
    case lostWrite(Engine.Operation, otherCount: Int)
    /// Writes that were acknowledged to the system's simulated users, who aren't in the history, are gone.
    case lostUserWrites(count: Int)
    /// An acknowledged write was gone for a time, although no longer at the end. Holds a clause that says so.
    case pastLoss(String)
    /// A system's own check found harm. Holds the sentence that says so.
    case observed(String)
    /// A read missed a write that was acknowledged before the read started.
    case staleRead(Engine.Operation, missedWrite: Engine.Operation?, otherCount: Int)
    /// A refused operation took effect.
    case falseRefusal(FalseRefusal, otherCount: Int)
    /// The history isn't linearizable. Holds the checker's explanation.
    case notLinearizable(String)
    /// An eventual invariant still doesn't hold after the system has had time to recover.
    case unmetEventualInvariant(healedAt: Instant)
    /// Something that must happen at least once every `maxGap` has stopped happening.
    case stalled(maxGap: Duration, healedAt: Instant)
    /// An operation that started after recovery never got a response.
    case unanswered(Engine.Operation, otherCount: Int, healedAt: Instant)
    /// Every request of one kind has been refused since `recoveredAt`. Holds the most recent one.
    case refused(Engine.Operation, recoveredAt: Instant, healedAt: Instant)
  }

  package init(guarantee: String, time: Instant, cause: Cause, roster: Roster) {
    self.guarantee = guarantee
    self.time = time
    self.cause = cause
    self.roster = roster
  }

  /// An implicit guarantee that applies to every system.
  static let noStormGuarantee = "messages do not multiply without bound"
  /// Another guarantee that applies to every system.
  package static let refusalGuarantee = "a refused request has no effect"
  /// A guarantee that's checked for the systems that declare it, and for others if the caller asks.
  package static let linearizabilityGuarantee = HistoryGuarantee.linearizable.summary
}

/// The result of checking a run against its system's guarantees.
package struct RunVerdict: Equatable, Sendable {
  /// One violation for each guarantee that was broken, in the order they were found.
  package private(set) var violations: [Violation] = []
  /// Messages explaining why some guarantees couldn't be checked.
  package private(set) var inconclusiveReasons: [String] = []
  /// The entry in `inconclusiveReasons` that explains why the linearizability check gave up, if it did.
  package private(set) var linearizabilityUnknownReason: String?
  /// Whether the caller asked for linearizability, but the run has no reads that could show it.
  package private(set) var lacksCheckableReads: Bool = false

  /// Checks a finished run.
  ///
  /// - Parameters:
  ///   - requiresProgress: Whether to check liveness too: clients get responses, eventual invariants hold,
  ///     and progress continues. This is inconclusive unless all faults have healed and the system has had
  ///     time to recover.
  ///   - requiresLinearizability: Whether to check each key for linearizability even if the system doesn't
  ///     guarantee it.
  ///   - bounds: The resource limits for the linearizability check.
  package init(
    of world: any World, requiresProgress: Bool, requiresLinearizability: Bool = false,
    within bounds: Bounds = .standard
  ) {
    let historyGuarantees = world.schema.guarantees.historyGuarantees
    violations = world.invariantViolations + historyGuarantees.compactMap(world.violation)
    if let violation = world.refusalViolation { violations.append(violation) }
    let isStorm = world.isStorm
    if isStorm { violations.append(world.stormViolation) }
    if requiresLinearizability || historyGuarantees.contains(.linearizable) {
      checkLinearizability(world, within: bounds)
    }
    if requiresLinearizability, linearizabilityUnknownReason == nil,
      let reason = world.reasonReadsAreUnchecked
    {
      lacksCheckableReads = true
      linearizabilityUnknownReason = reason
      inconclusiveReasons.append(reason)
    }
    if let stopReason = world.stopReason { inconclusiveReasons.append(stopReason.message(in: world.roster)) }
    guard requiresProgress, !isStorm, world.stopReason == nil else { return }
    let (healedAt, recoveredAt) = world.recoveryWindow
    inconclusiveReasons += world.unhealedFaults
    // A lack of reads doesn't get in the way of checking progress, and a stall may be its cause.
    let harmlessReasonCount = lacksCheckableReads ? 1 : 0
    if inconclusiveReasons.count == harmlessReasonCount, recoveredAt > world.now {
      inconclusiveReasons += [
        "the run ends at \((world.now - .zero).exactSecondsText), but the last fault ended at "
          + "\((healedAt - .zero).exactSecondsText) and \(world.schema.description.name) needs "
          + "\(world.recoveryTime.text) to recover"
      ]
    }
    if inconclusiveReasons.count == harmlessReasonCount {
      violations += world.progressViolations(since: recoveredAt, healedAt: healedAt)
    }
  }

  /// Adds the loss of a write that can't be seen at the end of the run, because a later write replaced it.
  package mutating func addPastLoss(at time: Instant, _ clause: String, roster: Roster) {
    let guarantee = HistoryGuarantee.lostAcked.summary
    add(Violation(guarantee: guarantee, time: time, cause: .pastLoss(clause), roster: roster))
  }

  /// Adds a violation, unless its guarantee already has one.
  package mutating func add(_ violation: Violation) {
    if !violations.contains(where: { $0.guarantee == violation.guarantee }) { violations.append(violation) }
  }

  /// Checks that each key is linearizable.
  private mutating func checkLinearizability(_ world: any World, within bounds: Bounds) {
    let (history, report) = Linearizability.check(world.history, of: world, within: bounds)
    linearizabilityUnknownReason = report.unknownReason
    if let reason = linearizabilityUnknownReason { inconclusiveReasons.append(reason) }
    guard report.verdict == .notOk else { return }
    let finding = report.findings.first
    let nanoseconds = finding?.linearization.flatMap { history.calls[$0.stuckCall].returnedTime }
    let time = nanoseconds.map { Instant(microseconds: $0 / 1_000) } ?? world.now
    violations.append(
      Violation(
        guarantee: Violation.linearizabilityGuarantee, time: time,
        cause: .notLinearizable(finding?.explanation ?? "no order fits the responses"), roster: world.roster)
    )
  }
}

extension Engine.Operation {
  /// Whether the client learned how the operation ended.
  fileprivate var isAnswered: Bool {
    switch status {
    case .ok, .refused, .other: true
    case .pending, .timeout, .unknown: false
    }
  }
}

extension Bounds {
  /// The default limits for checking a run. They cap steps instead of time, so verdicts are deterministic.
  package static let standard = Bounds(steps: 20_000_000)

  /// Returns the standard limits, but also stops the check once `shouldContinue` returns false.
  package static func standard(while shouldContinue: @escaping @Sendable () -> Bool) -> Bounds {
    Bounds(steps: standard.steps) { !shouldContinue() }
  }
}

extension Duration {
  /// The exact duration in seconds, in script syntax, such as `5.2s`.
  package var exactSecondsText: String { fixedPointText(inMicroseconds, scale: 1_000_000) + "s" }
}

extension World {
  // MARK: Invariants

  fileprivate var invariantViolations: [Violation] {
    guard !violations.isEmpty else { return [] }
    return (0..<traceCount).filter { traceKind($0) == .violation }.compactMap { index in
      let record = traceView(index)
      guard case .violation(let guarantee) = record.content else { return nil }
      return violation(of: guarantee, at: record.time, .event(event(before: index)))
    }
  }

  private func violation(
    of guarantee: String, at time: Instant? = nil, _ cause: Violation.Cause
  ) -> Violation {
    Violation(guarantee: guarantee, time: time ?? now, cause: cause, roster: roster)
  }

  /// Returns the node event that led to the violation at `violationIndex` in the trace, such as `n2 received
  /// n1>n2 syncLog#3`. Returns nil if there wasn't one.
  private func event(before violationIndex: Int) -> TraceEntry? {
    let time = traceEvent(violationIndex).time
    for index in stride(from: violationIndex - 1, through: 0, by: -1) {
      let event = traceEvent(index)
      guard event.time == time, event.kind != .command else { return nil }
      switch event.kind {
      case .boot, .timer, .serve, .receive: return traceView(index)
      default: continue
      }
    }
    return nil
  }

  fileprivate var stormViolation: Violation {
    violation(of: Violation.noStormGuarantee, .messageStorm(eventCount: eventCount))
  }

  // MARK: History guarantees

  /// How many acknowledged writes are gone.
  ///
  /// The history has only the clients' operations. A system that also simulates its own users counts
  /// everyone's losses in a `lost_writes` metric.
  package var lostAcknowledgedCount: Int {
    let clientCount = rows(of: "lost_acked")?.count ?? 0
    guard case .int(let count)? = global("lost_writes") else { return clientCount }
    return max(count, clientCount)
  }

  /// Returns a violation for the first operation that breaks `guarantee`, if any. Linearizability is checked
  /// separately.
  package func violation(of guarantee: HistoryGuarantee) -> Violation? {
    switch guarantee {
    case .lostAcked:
      let count = lostAcknowledgedCount
      guard count > 0 else { return nil }
      guard let first = operations(where: "survives", is: false).first else {
        return violation(of: guarantee.summary, .lostUserWrites(count: count))
      }
      return violation(of: guarantee.summary, .lostWrite(first, otherCount: count - 1))
    case .staleReads:
      let staleReads = operations(where: "stale", is: true)
      guard let first = staleReads.first else { return nil }
      let missedWrite = write(missedBy: first)
      return violation(
        of: guarantee.summary, .staleRead(first, missedWrite: missedWrite, otherCount: staleReads.count - 1))
    case .linearizable: return nil
    }
  }

  fileprivate var refusalViolation: Violation? {
    let refusals = falseRefusals
    return refusals.first.map {
      violation(of: Violation.refusalGuarantee, .falseRefusal($0, otherCount: refusals.count - 1))
    }
  }

  /// Returns the latest write that was acknowledged before `read` started but is missing from its response.
  package func write(missedBy read: Engine.Operation) -> Engine.Operation? {
    var readValues = [read.output]
    // If a key accumulates its writes, a read returns all of them as a list.
    if !schema.keepsOnlyLastWrite, case .list(let values)? = read.output { readValues = values }
    return (0..<operationCount).lazy.map(operation).last { write in
      guard write.effect == .write, write.key == read.key, write.isAcknowledged,
        let returnTime = write.returned
      else { return false }
      return returnTime <= read.invoked && !readValues.contains(write.input)
    }
  }

  /// Returns the operations whose row in the `ops` table has `value` in `column`.
  private func operations(where column: String, is value: Bool) -> [Engine.Operation] {
    guard let table = schema.tables.first(where: { $0.name == "ops" }), let index = table.index(of: column),
      let rows = rows(of: "ops")
    else { return [] }
    return history.filter { rows[$0.number][index] == .bool(value) }
  }

  // MARK: Liveness

  /// When the last fault ended, and when the system should have recovered from it.
  fileprivate var recoveryWindow: (healedAt: Instant, recoveredAt: Instant) {
    var healedAt = nodes.map(\.since).max() ?? .zero
    let timeColumn = schema.tables.first { $0.name == "faults" }?.index(of: "at")
    if let timeColumn, case .time(let time)? = rows(of: "faults")?.last?[timeColumn] {
      healedAt = max(healedAt, .zero + time)
    }
    return (healedAt, healedAt + recoveryTime)
  }

  /// The progress properties that have stalled. Each property counts something that must keep happening, so
  /// we run a copy of the world for the property's `maxGap` and check whether the count goes up.
  private var stalledProperties: [ProgressPropertySchema] {
    schema.guarantees.progressProperties.enumerated().filter { index, property in
      var future = self
      let end = now + property.maxGap
      future.run(until: end)
      return future.progressCounts[index] <= progressCounts[index]
    }.map(\.element)
  }

  fileprivate func progressViolations(since recoveredAt: Instant, healedAt: Instant) -> [Violation] {
    var violations = unmetEventualInvariants.map {
      violation(of: $0, .unmetEventualInvariant(healedAt: healedAt))
    }
    violations += stalledProperties.map {
      violation(of: $0.summary, .stalled(maxGap: $0.maxGap, healedAt: healedAt))
    }
    // Only consider operations that started after recovery and have had time to finish.
    let operations = history.filter {
      $0.invoked >= recoveredAt && $0.invoked + roster.maxOperationTime <= now
    }
    let unansweredOperations = operations.filter { !$0.isAnswered }
    if let first = unansweredOperations.first {
      violations.append(
        violation(
          of: "every operation is answered once all faults heal",
          .unanswered(first, otherCount: unansweredOperations.count - 1, healedAt: healedAt)))
    }
    for request in schema.requests {
      let operationsOfKind = operations.filter { $0.kind == request.kind }
      guard let last = operationsOfKind.last,
        operationsOfKind.allSatisfy({ $0.isAnswered && !$0.isAcknowledged }),
        !operationsOfKind.allSatisfy({ request.allowsRefusing($0, in: history, recoveredAt: recoveredAt) })
      else { continue }
      violations.append(
        violation(
          of: "each kind of request is served once all faults heal",
          .refused(last, recoveredAt: recoveredAt, healedAt: healedAt)))
    }
    return violations
  }
}

extension Usage {
  /// Returns whether a healthy system could have had a reason to refuse an operation of this kind.
  func allowsRefusing(_ operation: Operation, in history: [Operation], recoveredAt: Instant) -> Bool {
    guard let releasedBy, let end = operation.returned else { return mayBeRefused }
    let others = history.filter { $0.key == operation.key && $0.number != operation.number }
    let release = others.last {
      $0.kind == releasedBy && $0.isAcknowledged && ($0.returned ?? end) < operation.invoked
    }
    return others.contains { rival in
      guard rival.kind == kind, rival.status != .refused, rival.invoked <= end else { return false }
      guard let release else { return true }
      // A request that timed out can still take effect until the system has recovered.
      let returned = rival.returned ?? end
      return release.invoked <= (rival.isAcknowledged ? returned : max(returned, recoveredAt))
    }
  }
}
