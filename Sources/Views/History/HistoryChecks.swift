import Checkers
import Engine
import Sessions
import Wording

/// What a checker says of the clients' operations, key by key, followed from frame to frame.
package struct HistoryChecks: Sendable {
  package struct Broken: Sendable {
    package let key: String
    package let sentence: String
    /// The number of the operation that no order has room for, and of those that leave it no room.
    package let stuck: Int
    package let others: [Int]
    /// The numbers of the longest order that is possible.
    let order: [Int]
  }
  /// What is known at one moment of the run.
  private struct State: Sendable {
    /// The number of trace records at that moment, and of the operations that had begun.
    var traceCount = 0
    var seen = 0
    /// In the order of the first operation on each key.
    var watches: [OnlineChecker] = []
    var broken: Broken?
  }
  private var state = State()
  /// Earlier moments, oldest first. A step back goes on from the nearest, since the way to it can be long.
  private var earlier: [State] = []
  private var hasOrderedReads = true
  /// The run that was followed: by this, another run is known.
  private var generation = -1

  package init() {}

  /// The first key whose operations have no order, and why.
  package var broken: Broken? { state.broken }
  var watches: [OnlineChecker] { state.watches }

  /// Looks at what is new; all anew where the world is another run.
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
      // Up to just behind the beginning of the next operation.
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

  /// The newest moments are kept one by one, older ones further and further apart.
  private mutating func keepState() {
    earlier.append(state)
    guard earlier.count > Self.mostStates else { return }
    let half = earlier.count / 2
    earlier = stride(from: 0, to: half, by: 2).map { earlier[$0] } + earlier[half...]
  }
  private static var mostStates: Int { 32 }

  /// More than that nobody tells apart on a screen.
  private static var mostOperations: Int { 2_000 }
  /// Of such reads the store promises no order, so that there is none to hold them against.
  private static var readingFreely: String { "no order guarantee" }
  /// More keys than a screen has room for are not followed.
  private static var mostKeys: Int { 64 }

  private static func explain(_ key: String, _ world: any World) -> Broken? {
    let about = world.history.filter { $0.effect != .none && $0.key == key }
    let (_, report) = Linearizability.check(about, of: world, within: Bounds(steps: 200_000))
    guard let finding = report.findings.first, let linearization = finding.linearization else { return nil }
    return Broken(
      key: key, sentence: finding.sentence, stuck: about[linearization.stuck].number,
      others: finding.calls.filter { $0 != linearization.stuck }.map { about[$0].number },
      order: linearization.order.map { about[$0.call].number })
  }

  /// `linearizable so far`, for the frame of the history.
  package var verdict: String {
    if isViolated { return "not linearizable" }
    if state.seen > Self.mostOperations { return "too many to check" }
    if watches.contains(where: { $0.verdict == .unknown }) { return "too many pending" }
    if !hasOrderedReads { return Self.readingFreely }
    return watches.isEmpty ? "" : "linearizable so far"
  }
  package var isViolated: Bool { watches.contains { $0.verdict == .notOk } }
}
