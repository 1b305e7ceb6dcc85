import Engine
import Lessons
import Panels
import Sessions
import Stage
import TUI

/// Two runs side by side, such as an attempt and the same moves with one setting changed.
struct ReplayedComparison: ReplayedAttempt {
  var comparison: RunComparison
  /// The run that was on the screen before the comparison.
  let original: ReplayedRun
  /// Nil unless the original was an attempt at a puzzle.
  var outcomes: GoalComparison?

  var now: Instant { comparison.runs.now }
  var end: Instant { comparison.runs.end }
  /// The recorded narration would be true of only one side.
  var narration: [NarrationLine] { [] }
  var verdict: CheckedVerdict? { nil }
  var rerunNotice: String? { original.rerunNotice }
  var goal: String? { outcomes == nil ? nil : original.goal }
  var debrief: ReferenceCard? { nil }
  var stops: [Instant] { comparison.runs.markerTimes }
  var nextEventTime: Instant? { [comparison.runs.left, comparison.runs.right].compactMap(\.nextTime).min() }

  /// Each of the two runs with its own story.
  var sides: [ReplayedRun] {
    let attribution = original.play.controller.storyTracker?.attribution
    return [comparison.runs.left, comparison.runs.right].map {
      ReplayedRun(showing: Footage(PlayScreen($0), attribution: attribution))
    }
  }

  func forkTime(from earlier: any ReplayedAttempt) -> Instant? { nil }
  func moveCount(at time: Instant) -> Int { time == comparison.runs.firstDifference?.instant ? 1 : 0 }
  mutating func seek(to time: Instant) { _ = comparison.seek(to: max(.zero, min(time, end))) }
  mutating func step(isForward: Bool) { _ = comparison.step(isForward: isForward) }

  func simulatedTime(for elapsed: Duration) -> Duration {
    elapsed * Tempo.steadyRate(of: original.play.world, length: end - .zero)
  }

  func timeline(theme: Theme) -> TimelinePane {
    var timeline = TimelinePane(comparison.runs.left, lesson: nil, theme: theme)
    timeline.heading = (comparison.runs.left.name, comparison.runs.left.name.columns)
    return timeline
  }

  func draw(on canvas: inout Canvas, in rect: Rect, theme: Theme, isPlaying: Bool) {
    var pane = comparison.pane(
      lesson: original.play.lesson, picture: original.play.controller.picture, theme: theme)
    pane.goal = outcomes
    pane.draw(on: &canvas, in: rect)
  }
}

extension ReplayedComparison {
  /// Repeats a run's moves with one setting changed.
  init(of original: ReplayedRun, with setting: Command, progress: (any ProgressReporting)?) {
    self.original = original
    var run = original.finished.run.copy(named: original.rerunNotice == nil ? "recorded" : "rerun")
    let varied = run.varying(
      setting, named: "changed", resizedFrom: original.play.controller.scenarioBeforeResizing)
    // The change can make a request take longer than the recording lasts.
    var trial = Session(resuming: varied)
    let pending = trial.world.history.filter { $0.status == .pending }.map(\.number)
    for _ in 0..<100 where pending.contains(where: { trial.world.operation($0).status == .pending }) {
      trial.advance(by: .milliseconds(100))
    }
    let changed = trial.run
    run.extend(to: changed.end)
    comparison = RunComparison(
      Comparison(run, changed) { progress?.report($0) != false },
      reusing: original.play.controller.storyTracker, progress: progress)
    guard original.goal != nil, let puzzle = original.play.lesson?.puzzle(ofRunNamed: original.finished.name)
    else { return }
    outcomes = GoalComparison(comparison.runs, in: puzzle)
  }
}
