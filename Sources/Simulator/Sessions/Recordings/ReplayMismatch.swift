import Engine

/// A discrepancy between a recorded run and its replay: a different model version, a different digest, or
/// an early end.
package struct ReplayMismatch: Equatable, Sendable {
  package struct Versions: Equatable, Sendable {
    package let recorded: Int
    package let current: Int
  }

  package let system: String
  /// The two model versions, or nil if they're the same or the recording doesn't specify one.
  package let versions: Versions?
  /// Whether the replay matches the recorded digest, or nil if the recording has no digest.
  package let isInSync: Bool?
  /// Where the replay stops early, if the recording had to be cut short.
  package let truncation: Truncation?

  /// Compares a recorded run with the world at the end of its replay. Returns nil if they agree.
  package init?(of run: Run, replayedAs world: any World) {
    let current = world.schema.description.version
    let recorded = run.scenario.version ?? current
    system = run.scenario.system.name
    versions = recorded == current ? nil : Versions(recorded: recorded, current: current)
    isInSync = run.isInSync(with: world)
    truncation = Truncation(of: run, replayedAs: world)
    if versions == nil, isInSync != false, truncation == nil { return nil }
  }

  /// Whether the replay can't be shown as the recorded run. One that's only cut short can.
  package var preventsPlaying: Bool { isInSync != true && truncation == nil }

  /// A one-sentence explanation for the user, without a final period.
  package var summary: String {
    if let truncation { return truncation.summary }
    guard let versions else {
      return "This recording is out of sync: replaying it doesn't give the run that was recorded"
    }
    let effect =
      switch isInSync {
      case true?: "so the run may differ, though its digest still matches"
      case false?: "and the run is now different"
      case nil: "so the run may differ"
      }
    return "The \(system) model has changed since this was recorded "
      + "(version \(versions.recorded), now \(versions.current)), \(effect)"
  }
}
