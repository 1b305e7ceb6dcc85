import Engine
import Panels
import Sessions

/// What an export shows.
package enum Excerpt: Sendable {
  /// Every attempt of a recording.
  case sitting(LoadedRecording)
  /// One attempt or a comparison.
  case attempt(any ReplayedAttempt, ReplayHeading, Extent)
  /// A run on its own, for which the camera chooses the framing and the speed.
  case footage(Footage, Extent)

  /// The part of a run to export.
  package enum Extent: Equatable, Sendable {
    /// A nil bound is that end of the run.
    case range(from: Instant?, until: Instant?)
    /// A single moment, or the playhead if it's nil.
    case still(Instant?)

    package static let whole = Extent.range(from: nil, until: nil)

    /// Returns the times that it covers, which for a still are all those up to its moment.
    ///
    /// - Parameter start: Where a range starts by default.
    /// - Throws: `ExportError` if a time is past the end, or the range is empty.
    func times(from start: Instant = .zero, to end: Instant) throws(ExportError) -> ClosedRange<Instant> {
      switch self {
      case .still(let moment):
        guard moment ?? end <= end else { throw .tooLate(end: end) }
        return .zero...(moment ?? end)
      case .range(let from, let until):
        let (first, last) = (from ?? (until ?? end > start ? start : .zero), until ?? end)
        guard max(first, last) <= end else { throw .tooLate(end: end) }
        guard first < last || self == .whole else { throw .emptyRange }
        return first...last
      }
    }
  }

  var isStill: Bool {
    switch self {
    case .attempt(_, _, .still), .footage(_, .still): true
    default: false
    }
  }

  /// Returns the same excerpt as an attempt, or the one that stands for a sitting.
  func lastAttempt(progress: (any ProgressReporting)?) throws(ReplayError)
    -> (replayed: any ReplayedAttempt, heading: ReplayHeading, extent: Extent)
  {
    switch self {
    case .sitting(let recording):
      let (recording, index) = recording.mainAttempt
      let replayed = try recording.simulate(attempt: index, progress: progress)
      return (replayed, recording.heading(ofAttempt: index), .whole)
    case .attempt(let replayed, let heading, let extent): return (replayed, heading, extent)
    case .footage(let footage, let extent):
      return (ReplayedRun(showing: footage), ReplayHeading(title: footage.title), extent)
    }
  }

  /// Returns a run beside the same moves with one setting changed.
  ///
  /// - Parameter setting: Returns the `set` command, given the run's system.
  /// - Returns: Nil for a drill, or for a run of programs, which can't be repeated with other settings.
  package func comparison(progress: (any ProgressReporting)?, with setting: (Scenario) throws -> Command)
    throws -> Excerpt?
  {
    let (replayed, heading, extent) = try lastAttempt(progress: progress)
    guard let run = replayed as? ReplayedRun, !run.play.world.hasPrograms else { return nil }
    let change = try setting(run.finished.scenario)
    return .attempt(ReplayedComparison(of: run, with: change, progress: progress), heading, extent)
  }
}

extension ReplayedAttempt {
  /// Where playback begins.
  var opening: Instant { (self as? ReplayedRun)?.start ?? .zero }
}
