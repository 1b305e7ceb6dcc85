import Engine
import Panels
import Sessions
import Stories

extension RunPreparation {
  /// How often a screen gets what's ready. Most runs are done before the first time, and so arrive whole.
  static let publishInterval = Duration.milliseconds(300)

  /// Prepares the rest of the run, unless the work is canceled.
  ///
  /// - Parameters:
  ///   - publish: Now and then, receives what's ready so far.
  ///   - inspect: Is called before each slice, and can cut the run short.
  /// - Throws: Whatever `inspect` throws.
  mutating func finish<Failure>(
    reportingTo progress: (any ProgressReporting)?, publish: (RunPreparation) -> Void,
    inspect: (inout RunPreparation) throws(Failure) -> Void
  ) throws(Failure) {
    var lastPublished = ContinuousClock.now
    while !isFinished, !Cancellation.isRequested {
      try inspect(&self)
      advance()
      _ = progress?.report(fraction)
      guard .now - lastPublished >= Self.publishInterval else { continue }
      publish(self)
      lastPublished = .now
    }
  }
}

/// Returns what the title bar says while only a fraction of a run is ready.
func preparationNotice(_ fraction: Double) -> String { "\(Percentage(fraction: fraction)) ready" }
