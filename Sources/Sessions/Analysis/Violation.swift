import Checkers
import Engine

/// A promise that a run has broken, with the time and with the event or operation that broke it.
package struct Violation: Equatable, Sendable {
  package let promise: String
  /// The time of the event that broke the promise, or the end of the run.
  package let time: Instant
  package let cause: Cause
  /// Who took part in the run.
  package let roster: Roster

  /// What broke it. `healed` is the instant from which on all nodes and links were whole.
  package indirect enum Cause: Equatable, Sendable {
    /// The event of a node after which an invariant did not hold any more; nil where there was none.
    case event(TraceView?)
    /// Messages multiply: so many events have happened.
    case storm(events: Int)
    case lostWrite(Engine.Operation, others: Int)
    case staleRead(Engine.Operation, missed: Engine.Operation?, others: Int)
    /// What the checker says of a history that is not linearizable.
    case disorder(String)
    case unmet(healed: Instant)
    /// What was to happen again and again did not happen for this long.
    case stopped(gap: Duration, healed: Instant)
    case unanswered(Engine.Operation, others: Int, healed: Instant)
    /// All requests of the kind of this one, the last of them, were refused since the system had settled.
    case refused(Engine.Operation, settled: Instant, healed: Instant)
  }

  /// A promise that every system makes implicitly.
  static let stormPromise = "messages do not multiply without bound"
  /// A promise that is checked for systems that make it, and for others on request.
  package static let orderPromise = HistoryGuarantee.linearizable.promise
}

/// The result of checking a run against the promises of its system.
package struct RunVerdict: Equatable, Sendable {
  /// The broken promises, one violation for each, in the order in which they were found.
  package private(set) var violations: [Violation] = []
  /// The reasons why a promise could not be checked, one sentence each.
  package private(set) var obstacles: [String] = []
  /// The one of them that says why the search for an order of the operations has no result.
  package private(set) var orderObstacle: String?

  /// - Parameters:
  ///   - demandsProgress: Whether the run ends with a healed network and a settled system. Then all clients
  ///     must be served, and the demands of the system must hold.
  ///   - demandsOrder: Whether the operations on each key must be linearizable, also if the system does not
  ///     promise it.
  ///   - bounds: what the search for an order of the operations may take.
  package init(
    of world: any World, demandsProgress: Bool, demandsOrder: Bool = false, within bounds: Bounds = .verdict
  ) {
    let historyGuarantees = world.schema.guarantees.historyGuarantees
    violations = world.brokenInvariants + historyGuarantees.compactMap(world.violation)
    let isStorm = world.isStorm
    if isStorm { violations.append(world.storm) }
    if demandsOrder || historyGuarantees.contains(.linearizable) { judgeOrder(world, within: bounds) }
    if let stop = world.stopReason { obstacles.append(stop.sentence(in: world.roster)) }
    guard demandsProgress, !isStorm, world.stopReason == nil else { return }
    let (healed, settled) = world.rest
    obstacles += world.unhealed
    if obstacles.isEmpty, settled > world.now {
      obstacles = [
        "the run ends at \((world.now - .zero).inSeconds); the last fault was over at "
          + "\((healed - .zero).inSeconds) and \(world.schema.description.name) settles in "
          + world.recovery.text
      ]
    }
    if obstacles.isEmpty { violations += world.unmetProgress(since: settled, healed: healed) }
  }

  /// Checks that each key is linearizable.
  private mutating func judgeOrder(_ world: any World, within bounds: Bounds) {
    let (history, report) = Linearizability.check(world.history, of: world, within: bounds)
    orderObstacle = report.obstacle
    if let orderObstacle { obstacles.append(orderObstacle) }
    guard let finding = report.findings.first, let stuck = finding.linearization?.stuck else { return }
    let time = history.calls[stuck].returnedTime.map { Instant(microseconds: $0 / 1_000) } ?? world.now
    violations.append(
      Violation(
        promise: Violation.orderPromise, time: time, cause: .disorder(finding.sentence), roster: world.roster)
    )
  }
}

extension Bounds {
  /// The bounds of a search where no clock is read: its steps limit its time.
  package static let verdict = Bounds(steps: 20_000_000)
  /// The same, as long as somebody waits for the answer.
  package static func verdict(while isAwaited: @escaping @Sendable () -> Bool) -> Bounds {
    Bounds(steps: verdict.steps) { !isAwaited() }
  }
}

extension Duration {
  /// `5.2s`, as a script can have it.
  package var inSeconds: String {
    let (whole, rest) = inMicroseconds.quotientAndRemainder(dividingBy: 1_000_000)
    guard rest != 0 else { return "\(whole)s" }
    var decimals = String(rest + 1_000_000).dropFirst()
    while decimals.hasSuffix("0") { decimals.removeLast() }
    return "\(whole).\(decimals)s"
  }
}

extension World {
  // MARK: After every event

  fileprivate var brokenInvariants: [Violation] {
    guard !violations.isEmpty else { return [] }
    return (0..<traceCount).filter { traceKind($0) == .violation }.compactMap { index in
      let line = traceLine(index)
      guard case .violation(let promise) = line.content else { return nil }
      return violation(of: promise, at: line.time, .event(event(before: index)))
    }
  }
  private func violation(of promise: String, at time: Instant? = nil, _ cause: Violation.Cause) -> Violation {
    Violation(promise: promise, time: time ?? now, cause: cause, roster: roster)
  }

  /// Returns the event that broke a promise, such as `n2 received n1>n2 syncLog#3`; nil if no event did.
  private func event(before violation: Int) -> TraceView? {
    let time = traceEvent(violation).time
    for index in stride(from: violation - 1, through: 0, by: -1) {
      let event = traceEvent(index)
      guard event.time == time, event.kind != .command else { return nil }
      switch event.kind {
      case .boot, .timer, .serve, .receive: return traceLine(index)
      default: continue
      }
    }
    return nil
  }

  fileprivate var storm: Violation { violation(of: Violation.stormPromise, .storm(events: eventCount)) }

  // MARK: At every moment

  /// Returns the violation with the first operation that breaks a promise in the present state. The order of
  /// all operations is judged elsewhere.
  fileprivate func violation(of monitor: HistoryGuarantee) -> Violation? {
    switch monitor {
    case .lostAcked:
      let lost = operations(with: "survives", false)
      return lost.first.map { violation(of: monitor.promise, .lostWrite($0, others: lost.count - 1)) }
    case .staleReads:
      let stale = operations(with: "stale", true)
      guard let first = stale.first else { return nil }
      let missed = write(missedBy: first)
      return violation(of: monitor.promise, .staleRead(first, missed: missed, others: stale.count - 1))
    case .linearizable: return nil
    }
  }
  /// The latest write that was acknowledged before a read began and is missing from its answer.
  private func write(missedBy read: Engine.Operation) -> Engine.Operation? {
    var seen = [read.output]
    // Where a key keeps all its writes, a read returns the list of them.
    if !schema.keepsOnlyLastWrite, case .list(let values)? = read.output { seen = values }
    return history.last { write in
      guard write.effect == .write, write.key == read.key, write.isAcknowledged, let returned = write.returned
      else { return false }
      return returned <= read.invoked && !seen.contains(write.input)
    }
  }
  /// Returns the operations that have this value in a column of their table.
  private func operations(with column: String, _ value: Bool) -> [Engine.Operation] {
    guard let table = schema.tables.first(where: { $0.name == "ops" }), let index = table.index(of: column),
      let rows = rows(of: "ops")
    else { return [] }
    return history.filter { rows[$0.number][index] == .bool(value) }
  }

  // MARK: In the end

  /// The time at which the last fault ended, and the time by which the system has settled after it.
  fileprivate var rest: (healed: Instant, settled: Instant) {
    var last = nodes.map(\.since).max() ?? .zero
    let place = schema.tables.first { $0.name == "faults" }?.index(of: "at")
    if let place, case .time(let time)? = rows(of: "faults")?.last?[place] { last = max(last, .zero + time) }
    return (last, last + recovery)
  }

  /// The recurrences that have stopped: a copy of the run goes on for their gap, and they do not happen.
  private var stopped: [ProgressPropertySchema] {
    schema.guarantees.progressProperties.enumerated().filter { index, property in
      var later = self
      let end = now + property.gap
      later.run(until: end)
      return later.progressProperties[index] <= progressProperties[index]
    }.map(\.element)
  }

  fileprivate func unmetProgress(since settled: Instant, healed: Instant) -> [Violation] {
    var violations = unmetEventualInvariants.map { violation(of: $0, .unmet(healed: healed)) }
    violations += stopped.map { violation(of: $0.promise, .stopped(gap: $0.gap, healed: healed)) }
    let asked = history.filter { $0.invoked >= settled && $0.invoked + roster.grace <= now }
    let unanswered = asked.filter { $0.status != .ok && $0.status != .refused }
    if let first = unanswered.first {
      violations.append(
        violation(
          of: "every operation is answered once all faults heal",
          .unanswered(first, others: unanswered.count - 1, healed: healed)))
    }
    for request in schema.requests where !request.mayBeRefused {
      let same = asked.filter { $0.kind == request.kind }
      guard let last = same.last, same.allSatisfy({ $0.status == .refused }) else { continue }
      violations.append(
        violation(
          of: "each kind of request is served once all faults heal",
          .refused(last, settled: settled, healed: healed)))
    }
    return violations
  }
}
