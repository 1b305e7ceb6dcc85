import Conditions
import Engine
import Sessions

/// Evaluates a page's live values, which are the `{...}` expressions in its prose, such as `{n1.epoch}`. The
/// results are cached until the run or the learner's state changes.
struct LiveValues: Sendable {
  /// What the values depend on besides the session.
  struct Context: Equatable, Sendable {
    /// Whether the page's task is done.
    let isTaskDone: Bool
    /// Whether to evaluate at the end of the run rather than at the playhead.
    let evaluatesAtEnd: Bool
    let learnerState: LearnerState
  }

  private struct CacheKey: Equatable {
    let generation: Int
    let eventCount: Int
    let now: Instant
    let end: Instant
    let bookmarkCount: Int
    let context: Context

    init(_ session: Session, _ context: Context) {
      generation = session.generation
      eventCount = session.world.eventCount
      now = session.now
      end = session.end
      bookmarkCount = session.bookmarks.count
      self.context = context
    }
  }

  private var key: CacheKey?
  private var values: [CheckedCondition: Value?] = [:]

  /// Fills the cache, unless it's still valid.
  mutating func update(_ conditions: [CheckedCondition], in session: Session, context: Context) {
    let newKey = CacheKey(session, context)
    guard key != newKey else { return }
    key = newKey
    values = [:]
    for condition in conditions where values[condition] == nil {
      values[condition] = .some(Self.evaluate(condition, in: session, context: context))
    }
  }

  /// Returns a condition's value, from the cache if possible, or nil if it has no value.
  func value(of condition: CheckedCondition, in session: Session, context: Context) -> Value? {
    if let cached = values[condition], key == CacheKey(session, context) { return cached }
    return Self.evaluate(condition, in: session, context: context)
  }

  private static func evaluate(_ condition: CheckedCondition, in session: Session, context: Context) -> Value?
  {
    // Querying other runs replays them, so pass them only when the condition needs them.
    let runs = condition.readsOtherRuns ? BookmarkedRuns(runs: session.bookmarks) : nil
    let world = context.evaluatesAtEnd ? session.worldAtEnd : session.world
    let value = Evaluator(condition).value(in: world, learnerState: context.learnerState, runs: runs)
    return value == .none ? nil : value
  }
}
