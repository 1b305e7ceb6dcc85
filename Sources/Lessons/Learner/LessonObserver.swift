import Conditions
import Engine
import Sessions

/// Evaluates a page's conditions after every event, since a condition can hold too briefly for any frame to
/// catch it.
struct LessonObserver: Observer {
  /// A watch and its evaluation state. It fires at most once per run.
  struct Watcher: Sendable {
    let watch: Watch
    var evaluator: Evaluator
    var hasFired = false
  }

  /// One evaluator for each part of the goal.
  var parts: [Evaluator]
  /// The cached result of each part that queries other runs, and nil for the rest. `update` refreshes them.
  var answers: [Bool?]
  var watchers: [Watcher]
  /// One evaluator for each column in the table of runs.
  private(set) var columns: [Evaluator]
  var evidence: LearnerState
  /// Whether all parts of the goal have held simultaneously at some point in this run.
  private(set) var isReached = false
  /// The message of a watch that has fired, until `LessonRun.takeAlert` clears it.
  var alert: String?

  init(goal: Goal?, watches: [Watch], columns: [RunColumn] = [], evidence: LearnerState) {
    self.columns = columns.map { Evaluator($0.condition) }
    parts = goal?.parts.map { Evaluator($0.condition) } ?? []
    answers = parts.map { $0.condition.asksRuns ? false : nil }
    watchers = watches.map { Watcher(watch: $0, evaluator: Evaluator($0.condition)) }
    self.evidence = evidence
  }

  var wantsPause: Bool { alert != nil }

  mutating func observe(_ world: any World) {
    parts.observe(world, evidence: evidence)
    columns.observe(world)
    for index in watchers.indices where !watchers[index].hasFired {
      watchers[index].evaluator.observe(world, evidence: evidence)
      guard watchers[index].evaluator.holds(in: world, evidence: evidence) else { continue }
      watchers[index].hasFired = true
      alert = watchers[index].watch.sentence
    }
    check(world)
  }

  /// Rechecks the goal between events, since the learner's actions, other runs or the passage of time can
  /// also satisfy it.
  mutating func update(in world: any World, evidence: LearnerState, runs: BookmarkedRuns) {
    self.evidence = evidence
    for index in parts.indices where answers[index] == false {
      answers[index] = parts[index].holds(in: world, evidence: evidence, runs: runs)
    }
    check(world)
  }

  /// Returns whether each part of the goal currently holds.
  func marks(_ world: any World) -> [Bool] { parts.indices.map { holds($0, in: world) } }

  private func holds(_ part: Int, in world: any World) -> Bool {
    answers[part] ?? parts[part].holds(in: world, evidence: evidence)
  }

  mutating func check(_ world: any World) {
    guard !isReached, !parts.isEmpty else { return }
    isReached = parts.indices.allSatisfy { holds($0, in: world) }
  }
}

/// Exposes a session's bookmarked runs to conditions. Every evaluation replays the run.
struct BookmarkedRuns: Runs {
  let runs: [Run]
  var names: [String] { runs.map(\.name) }

  func final(of name: String, evaluating condition: CheckedCondition) -> Value? {
    runs.last { $0.name == name }?.finalValues(of: [condition], among: self).first
  }
}

extension Run {
  /// Replays the run and returns the final value of each condition.
  func finalValues(
    of conditions: [CheckedCondition], among runs: (any Runs)? = nil, mostEvents: Int = .max
  ) -> [Value] {
    // Replays are faster without an observer, and only conditions that depend on the trace need one.
    let observer = conditions.contains(where: \.needsTrace) ? FollowedConditions(conditions) : nil
    let playback = Playback(playing: self, mostEvents: mostEvents, observer: observer)
    let evaluators = (playback.observer as? FollowedConditions)?.evaluators ?? conditions.map(Evaluator.init)
    let state = evidence(for: conditions)
    return evaluators.map { $0.value(in: playback.world, evidence: state, runs: runs) }
  }

  /// Returns the learner state implied by the run's commands. Printing the commands takes time, so it's
  /// skipped unless a condition needs them.
  func evidence(for conditions: [CheckedCondition]) -> LearnerState {
    LearnerState(verbs: conditions.contains(where: \.readsEvidence) ? verbs : [])
  }

  /// The names of all commands in this run, in the form that conditions use.
  package var verbs: [String] {
    let printer = CommandText(roster: scenario.roster)
    return (scenario.script + commands).map {
      printer.print($0.content).split(separator: " ").first.map(String.init) ?? ""
    }
  }
}
