import Checkers
import Engine
import Sessions
import Wording

/// Checks the client history for linearizability, one key at a time, and keeps up as the run advances.
package struct HistoryChecks: Sendable {
  /// The evidence that the operations on one key aren't linearizable.
  package struct Broken: Sendable {
    package let key: String
    package let sentence: String
    /// The number of the operation that fits no valid order.
    package let stuck: Int
    /// The numbers of the operations that it conflicts with.
    package let others: [Int]
    /// The operation numbers in the longest valid order.
    let order: [Int]
  }

  /// The state of the checks at one moment of the run.
  private struct State: Sendable {
    /// The length of the trace at that moment.
    var traceCount = 0
    /// The number of operations that had been invoked.
    var seen = 0
    /// One checker per key, in order of first use.
    var watches: [OnlineChecker] = []
    var broken: Broken?
  }

  private var state = State()
  /// Saved states, oldest first. After a rewind, checking resumes from the nearest one instead of starting
  /// over.
  private var earlier: [State] = []
  private var hasOrderedReads = true
  /// The session's generation at the last update. If it changes, the saved states are stale.
  private var generation = -1

  package init() {}

  /// The first violation that was found, if any.
  package var broken: Broken? { state.broken }

  var watches: [OnlineChecker] { state.watches }

  /// Checks any new operations, or starts over if the session has switched to a different run.
  package mutating func follow(_ session: Session) {
    let world = session.world
    if session.generation != generation { self = HistoryChecks() }
    hasOrderedReads = world.schema.hasOrderedReads
    generation = session.generation
    if world.traceCount < state.traceCount {
      earlier.removeAll { $0.traceCount > world.traceCount }
      state = earlier.last ?? State()
    }
    let operations = OperationList(world)
    guard operations.count <= Self.mostOperations else {
      state.seen = operations.count
      return
    }
    while state.seen < operations.count {
      // Advance to just after the next operation's invocation.
      let end = operations[state.seen].begun + 1
      follow(operations, upTo: end, in: world)
      state.traceCount = end
      keepState()
    }
    follow(operations, upTo: .max, in: world)
    state.traceCount = world.traceCount
    if state.broken == nil, let key = watches.first(where: { $0.verdict == .notOk })?.key {
      state.broken = Self.explain(key, world)
    }
  }

  private mutating func follow(_ operations: OperationList, upTo end: Int, in world: any World) {
    while state.seen < operations.count, operations[state.seen].begun < end {
      let operation = operations[state.seen]
      state.seen += 1
      guard operation.effect != .none, let key = operation.key else { continue }
      if watches.contains(where: { $0.key == key }) || watches.count == Self.mostKeys { continue }
      state.watches.append(OnlineChecker(key: key, of: world))
    }
    for index in watches.indices { state.watches[index].follow(operations, upTo: end) }
  }

  /// Saves the current state. When there are too many, it drops every other one from the older half.
  private mutating func keepState() {
    earlier.append(state)
    guard earlier.count > Self.mostStates else { return }
    let half = earlier.count / 2
    earlier = stride(from: 0, to: half, by: 2).map { earlier[$0] } + earlier[half...]
  }

  private static var mostStates: Int { 32 }

  /// Longer histories aren't checked, because they'd be unreadable on screen.
  private static var mostOperations: Int { 2_000 }

  /// The verdict for a system that doesn't order its reads, so linearizability doesn't apply.
  private static var readingFreely: String { "no order guarantee" }

  /// Keys beyond this number aren't checked, because they wouldn't fit on screen.
  private static var mostKeys: Int { 64 }

  private static func explain(_ key: String, _ world: any World) -> Broken? {
    let operations = world.history.filter { $0.effect != .none && $0.key == key }
    let (_, report) = Linearizability.check(operations, of: world, within: Bounds(steps: 200_000))
    guard let finding = report.findings.first, let linearization = finding.linearization else { return nil }
    return Broken(
      key: key, sentence: finding.sentence, stuck: operations[linearization.stuck].number,
      others: finding.calls.filter { $0 != linearization.stuck }.map { operations[$0].number },
      order: linearization.order.map { operations[$0.call].number })
  }

  /// A short verdict for the panel's border, such as `linearizable so far`.
  package var verdict: String {
    if isViolated { return "not linearizable" }
    if state.seen > Self.mostOperations { return "too many to check" }
    if watches.contains(where: { $0.verdict == .unknown }) { return "too many pending" }
    if !hasOrderedReads { return Self.readingFreely }
    return watches.isEmpty ? "" : "linearizable so far"
  }

  package var isViolated: Bool { watches.contains { $0.verdict == .notOk } }
}
