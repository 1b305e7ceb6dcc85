import Checkers
import Engine
import Sessions

/// Checks the client history for linearizability, one key at a time, and keeps up as the run advances.
package struct HistoryChecks: Sendable {
  /// The evidence that the operations on one key aren't linearizable.
  package struct Counterexample: Sendable {
    package let key: String
    package let explanation: String
    /// The number of the operation that fits no valid order.
    package let culprit: Int
    /// The numbers of the operations that it conflicts with.
    package let conflicts: [Int]
    /// The operation numbers in the longest valid order.
    let order: [Int]
  }

  /// The state of the checks at one moment of the run.
  private struct State: Sendable {
    /// The length of the trace at that moment.
    var traceCount = 0
    /// When the last of the operations was invoked.
    var lastInvocation = Instant.zero
    /// The number of operations that had been invoked.
    var operationCount = 0
    /// One checker per key, in order of first use.
    var checkers: [OnlineChecker] = []
    var counterexample: Counterexample?
    /// Whether a program has gotten a request that only its workload's checker understands.
    var hasOtherRequests = false
  }

  private var state = State()
  /// Saved states, oldest first. After a rewind, checking resumes from the nearest one instead of starting
  /// over.
  private var checkpoints: [State] = []
  /// Whether the system guarantees the order of reads. If it doesn't, linearizability doesn't apply.
  private var hasOrderedReads = true
  private var isTooLong: Bool = false
  /// The run that the saved states came from, and the session's generation at the time.
  private var source: (run: Run, generation: Int)?

  package init() {}

  /// The first violation that was found, if any.
  package var counterexample: Counterexample? { state.counterexample }

  var checkers: [OnlineChecker] { state.checkers }

  /// Checks any new operations. After a rewind or a move, it resumes from a checkpoint.
  package mutating func update(from session: Session) {
    let world = session.world
    if session.generation != source?.generation {
      keepCheckpoints(sharedWith: session)
    } else if world.traceCount == state.traceCount {
      return
    }
    hasOrderedReads = world.schema.hasOrderedReads
    if world.traceCount < state.traceCount {
      checkpoints.removeAll { $0.traceCount > world.traceCount }
      state = checkpoints.last ?? State()
    }
    let operations = OperationList(world)
    let count = min(operations.count, Self.maxOperations)
    while state.operationCount < count {
      // Advance to just after an operation's invocation. Checkpoints that are far behind would be dropped.
      let next = operations[state.operationCount + (count - state.operationCount) / 8]
      process(operations, upTo: next.startTraceIndex + 1, in: world)
      state.traceCount = next.startTraceIndex + 1
      state.lastInvocation = next.invoked
      saveCheckpoint()
    }
    isTooLong = operations.count > count
    process(operations, upTo: isTooLong ? operations[count].startTraceIndex : .max, in: world)
    state.traceCount = world.traceCount
    if state.counterexample == nil, let key = checkers.first(where: { $0.verdict == .notOk })?.key {
      state.counterexample = Self.findCounterexample(key, world)
    }
  }

  /// Goes back to before the session's run departs from the one that was checked. Starting over would make
  /// every move in a long run take seconds.
  private mutating func keepCheckpoints(sharedWith session: Session) {
    // Real programs may answer differently when they're run again.
    if let old = source?.run, old.scenario == session.scenario, !session.world.schema.isExternal {
      if let change = old.commands.firstDifference(from: session.run.commands) {
        checkpoints.removeAll { $0.lastInvocation >= change }
      }
    } else {
      checkpoints = []
    }
    state = checkpoints.last ?? State()
    source = (session.run, session.generation)
  }

  /// Adds a checker for each new key, and feeds the checkers every invocation and response before the trace
  /// index `end`.
  private mutating func process(_ operations: OperationList, upTo end: Int, in world: any World) {
    while state.operationCount < operations.count, operations[state.operationCount].startTraceIndex < end {
      let operation = operations[state.operationCount]
      state.operationCount += 1
      if operation.effect == .none, world.schema.isExternal {
        updateCheckers(with: operations, upTo: operation.startTraceIndex)
        state.hasOtherRequests = true
        if !isViolated { state.checkers = [] }
      }
      guard !state.hasOtherRequests, operation.effect != .none, let key = operation.key else { continue }
      if checkers.contains(where: { $0.key == key }) || checkers.count == Self.maxKeys { continue }
      state.checkers.append(OnlineChecker(key: key, of: world))
    }
    updateCheckers(with: operations, upTo: end)
  }

  private mutating func updateCheckers(with operations: OperationList, upTo end: Int) {
    for index in checkers.indices { state.checkers[index].update(with: operations, upTo: end) }
  }

  /// Saves the current state. When there are too many checkpoints, every second one in the older half is
  /// dropped.
  private mutating func saveCheckpoint() {
    checkpoints.append(state)
    guard checkpoints.count > Self.maxCheckpoints else { return }
    let half = checkpoints.count / 2
    checkpoints = stride(from: 0, to: half, by: 2).map { checkpoints[$0] } + checkpoints[half...]
  }

  private static var maxCheckpoints: Int { 32 }

  /// Operations beyond this number aren't checked, because they'd be unreadable on screen.
  private static var maxOperations: Int { 2_000 }

  /// The verdict for a system that makes no guarantee about the order of reads, so linearizability doesn't
  /// apply.
  private static var unorderedReadsVerdict: String { "no order guarantee" }

  /// Keys beyond this number aren't checked, because they wouldn't fit on screen.
  private static var maxKeys: Int { 64 }

  private static func findCounterexample(_ key: String, _ world: any World) -> Counterexample? {
    let operations = OperationList(world).filter { $0.effect != .none && $0.key == key }
    let (_, report) = Linearizability.check(operations, of: world, within: Bounds(steps: 200_000))
    guard let finding = report.findings.first, let linearization = finding.linearization else { return nil }
    return Counterexample(
      key: key, explanation: finding.explanation, culprit: operations[linearization.stuckCall].number,
      conflicts: finding.calls.filter { $0 != linearization.stuckCall }.map { operations[$0].number },
      order: linearization.order.map { operations[$0.call].number })
  }

  /// A short verdict for the panel's border, such as `linearizable so far`.
  package var verdict: String {
    if isViolated { return "not linearizable" }
    if state.hasOtherRequests { return "" }
    if isTooLong { return "too many to check" }
    if checkers.contains(where: { $0.verdict == .unknown }) { return "too many pending" }
    if !hasOrderedReads { return Self.unorderedReadsVerdict }
    return checkers.isEmpty ? "" : "linearizable so far"
  }

  package var isViolated: Bool { checkers.contains { $0.verdict == .notOk } }
}
