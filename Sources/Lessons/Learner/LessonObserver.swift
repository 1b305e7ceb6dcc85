import Conditions
import Engine
import Sessions

/// Evaluates a page's conditions after every event, because a state can be over before the next frame.
struct LessonObserver: Observer {
  struct Watcher: Sendable {
    let watch: Watch
    var evaluator: Evaluator
    var hasFired = false
  }
  /// The evaluators of the goal's parts, in order.
  var parts: [Evaluator]
  /// The values of the parts that read other runs; nil for the others. `update` sets them.
  var answers: [Bool?]
  var watchers: [Watcher]
  /// The columns of the table of runs, evaluated for this run.
  private(set) var columns: [Evaluator]
  var evidence: LearnerState
  /// Whether all parts held at the same time at least once in this run.
  private(set) var isReached = false
  /// The sentence of a watch that has fired. It stays until `LessonRun.takeAlert` removes it.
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

  /// Rechecks the goal between events, since the learner's actions, other runs or time alone can reach it.
  mutating func update(in world: any World, evidence: LearnerState, runs: BookmarkedRuns) {
    self.evidence = evidence
    for index in parts.indices where answers[index] == false {
      answers[index] = parts[index].holds(in: world, evidence: evidence, runs: runs)
    }
    check(world)
  }

  /// Whether each part of the goal holds now.
  func marks(_ world: any World) -> [Bool] { parts.indices.map { holds($0, in: world) } }
  private func holds(_ part: Int, in world: any World) -> Bool {
    answers[part] ?? parts[part].holds(in: world, evidence: evidence)
  }
  mutating func check(_ world: any World) {
    guard !isReached, !parts.isEmpty else { return }
    isReached = parts.indices.allSatisfy { holds($0, in: world) }
  }
}

/// The bookmarked runs of a session. Each evaluation of a condition replays the run.
struct BookmarkedRuns: Runs {
  let runs: [Run]
  var names: [String] { runs.map(\.name) }

  func final(of name: String, evaluating condition: CheckedCondition) -> Value? {
    runs.last { $0.name == name }?.finalValues(of: [condition], among: self).first
  }
}

extension Run {
  /// Replays the run, and returns the value of each condition at its end.
  func finalValues(
    of conditions: [CheckedCondition], among runs: (any Runs)? = nil, mostEvents: Int = .max
  ) -> [Value] {
    // A replay is faster without an observer, and only a traced condition needs one.
    let observer = conditions.contains(where: \.needsTrace) ? FollowedConditions(conditions) : nil
    let playback = Playback(playing: self, mostEvents: mostEvents, observer: observer)
    let followed = (playback.observer as? FollowedConditions)?.evaluators ?? conditions.map(Evaluator.init)
    let evidence = evidence(for: conditions)
    return followed.map { $0.value(in: playback.world, evidence: evidence, runs: runs) }
  }

  /// What the commands of the run say of the learner. They are only printed if a condition asks for that.
  func evidence(for conditions: [CheckedCondition]) -> LearnerState {
    LearnerState(verbs: conditions.contains(where: \.readsEvidence) ? verbs : [])
  }

  /// The names of all commands in this run, in the form that conditions use.
  package var verbs: [String] {
    let text = CommandText(roster: scenario.roster)
    return (scenario.script + commands).map {
      text.print($0.content).split(separator: " ").first.map(String.init) ?? ""
    }
  }
}
