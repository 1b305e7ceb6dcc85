import Conditions
import Engine
import Sessions

/// The live values of a page at one moment of a run.
struct LiveValues: Sendable {
  /// What the values depend on.
  struct CacheKey: Equatable {
    let generation: Int
    let events: Int
    let now: Instant
    let end: Instant
    let step: Int
    let page: Int
    let isDone: Bool
    let bookmarks: Int
    let evidence: LearnerState
  }
  var key: CacheKey?
  var values: [CheckedCondition: Value?] = [:]
}

extension LessonRun {
  /// Works out the live values of the page. Frames show them until something changes.
  package mutating func readLiveValues(in session: Session) {
    let live = page.prose.flatMap(\.liveValues)
    guard !live.isEmpty else { return }
    let key = key(of: session)
    guard liveValues.key != key else { return }
    var values: [CheckedCondition: Value?] = [:]
    for condition in live where values[condition] == nil {
      values[condition] = .some(evaluate(condition, in: session))
    }
    liveValues = LiveValues(key: key, values: values)
  }
  private func key(of session: Session) -> LiveValues.CacheKey {
    LiveValues.CacheKey(
      generation: session.generation, events: session.world.eventCount, now: session.now, end: session.end,
      step: stepIndex, page: pageIndex, isDone: stage == .done, bookmarks: session.bookmarks.count,
      evidence: evidence)
  }

  /// Returns the present value of a live value in the prose; nil if it is missing.
  package func value(of live: CheckedCondition, in session: Session) -> Value? {
    if let known = liveValues.values[live], liveValues.key == key(of: session) { return known }
    return evaluate(live, in: session)
  }
  private func evaluate(_ live: CheckedCondition, in session: Session) -> Value? {
    // Reading other runs replays them, so they are passed only if the value needs them.
    let runs = live.asksRuns ? BookmarkedRuns(runs: session.bookmarks) : nil
    let world = speaksOfTheEnd ? session.worldAtEnd : session.world
    let value = Evaluator(live).value(in: world, evidence: evidence, runs: runs)
    return value == .none ? nil : value
  }

  /// Whether the page is about a finished run. Then it shows the values at the end, wherever the playhead is.
  private var speaksOfTheEnd: Bool {
    switch page.task {
    case .read, .question: true
    case .run, .contrast: stage == .done
    case .act, .await, .goal: false
    }
  }
}
