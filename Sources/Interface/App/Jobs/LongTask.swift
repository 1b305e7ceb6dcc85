import Engine
import Sessions

/// Work that's too slow for one update, such as a long seek, and is therefore done in slices.
///
/// `App` runs each slice as a job. Canceling that job loses only one slice, so Esc keeps the work that's
/// already done.
protocol LongTask: Sendable {
  func progress(in play: PlayScreen) -> LongTaskProgress

  /// Does the next slice of work.
  mutating func advance(in play: inout PlayScreen) -> LongTaskState

  /// Returns what to report if the learner stops the task now.
  func outcomeIfStopped(in play: PlayScreen) -> CommandOutcome?
}

/// Whether a long task has more slices to do.
enum LongTaskState {
  case unfinished
  case finished(CommandOutcome?)
}

/// What the header says about a long task.
struct LongTaskProgress {
  let title: String
  /// The completed fraction, from 0 to 1.
  let fraction: Double
  let detail: String

  /// Returns the detail, preceded by the estimated time left once there's enough data for an estimate.
  func details(after elapsed: Duration) -> [String] {
    guard elapsed > .seconds(1), fraction > 0.01, fraction < 1 else { return [detail] }
    let microsecondsLeft = Double(elapsed.inMicroseconds) * (1 - fraction) / fraction
    return ["about \(secondsText(.microseconds(Int64(microsecondsLeft)))) left", detail]
  }
}

/// Simulates up to a time that's far beyond what has been simulated so far.
struct LongSeek: LongTask {
  /// A slice of this size takes a few milliseconds.
  private static let eventsPerSlice = 4_000

  let start: Instant
  let end: Instant
  /// What to say on arriving, in place of the latest event.
  var caption: String?

  func progress(in play: PlayScreen) -> LongTaskProgress {
    let now = play.session.now
    return LongTaskProgress(
      title: "Going to \(stopwatchText(end))",
      fraction: Double((now - start).inMicroseconds) / Double(max(1, (end - start).inMicroseconds)),
      detail: "\(stopwatchText(now)), \(play.world.eventCount) events")
  }

  func advance(in play: inout PlayScreen) -> LongTaskState {
    let maxEvents = min(Self.eventsPerSlice, play.controller.eventBudget)
    let outcome = play.simulate(to: end, maxEvents: maxEvents)
    return outcome.map { .finished(caption.map { .message(StatusText($0)) } ?? $0) } ?? .unfinished
  }

  func outcomeIfStopped(in play: PlayScreen) -> CommandOutcome? {
    .message("Stopped at \(stopwatchText(play.session.now)).")
  }
}
