import Engine

/// How a replay differs from the run that was recorded: the model has a new version, the digest doesn't
/// match, or both.
package struct ReplayMismatch: Equatable, Sendable {
  package struct Versions: Equatable, Sendable {
    package let recorded: Int
    package let current: Int
  }

  package let system: String
  /// Nil if the model's version is unchanged, or the recording doesn't name one.
  package let versions: Versions?
  /// Whether the replay has the recorded digest; nil if the recording has none.
  package let isInSync: Bool?

  /// Compares a recorded run with the world at the end of its replay. Returns nil if they agree.
  package init?(of run: Run, replayedAs world: any World) {
    let current = world.schema.description.version
    let recorded = run.scenario.version ?? current
    system = run.scenario.system.name
    versions = recorded == current ? nil : Versions(recorded: recorded, current: current)
    isInSync = run.digest?.matches(world)
    if versions == nil, isInSync != false { return nil }
  }

  /// One sentence, without a period, that says what changed and what that means for the run.
  package var sentence: String {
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
