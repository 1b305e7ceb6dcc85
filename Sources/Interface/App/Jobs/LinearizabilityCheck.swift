import Engine
import Sessions
import Stories

/// Checks a run's history in the background whenever more operations have finished, one check at a time.
struct LinearizabilityCheck: Sendable {
  /// A version of the history.
  private struct Version: Equatable {
    let generation: Int
    /// The trace index at which the last operation finished.
    let lastResponse: Int

    init?(of session: Session) {
      let world = session.world
      // Anything older is covered as soon as one of these finishes.
      let recent = (0..<world.operationCount).suffix(16)
      guard let last = recent.compactMap({ world.operation($0).endTraceIndex }).max() else { return nil }
      generation = session.generation
      lastResponse = last
    }
  }

  /// The least wall-clock time between checks while the run is playing.
  private static let minRest = Duration.milliseconds(250)

  private var job: Job<StoryEntry?>?
  /// What the last check was about.
  private var version: Version?
  /// How much longer to rest or, while a job is running, for how long it has been.
  private var playTime = Duration.zero

  /// Returns whether a paused run's history has yet to be checked. Playback looks after that by itself.
  func isDue(in play: PlayScreen) -> Bool {
    guard !play.isAnimating, !play.controller.mode.isComparing, let tracker = play.controller.storyTracker
    else {
      return false
    }
    return job != nil || tracker.needsLinearizabilityCheck && unchecked(in: play.session) != nil
  }

  private func unchecked(in session: Session) -> Version? {
    guard let current = Version(of: session) else { return nil }
    guard let version, version.generation == current.generation else { return current }
    return current.lastResponse > version.lastResponse ? current : nil
  }

  /// Starts a check if one is due, and passes on any breach that the last one found.
  ///
  /// - Parameter elapsed: The wall-clock time that has been played since the last call, or nil if the run is
  ///   paused. Playback rests between checks, so that a long history doesn't keep a core busy.
  mutating func poll(_ run: RunController, after elapsed: Duration?, waiting timeout: Duration)
    -> [PlayEffect]
  {
    guard let tracker = run.storyTracker else { return [] }
    let session = run.session
    if version?.generation != session.generation { job = nil }
    if job == nil {
      playTime = elapsed.map { max(.zero, playTime - $0) } ?? .zero
      guard playTime == .zero, tracker.needsLinearizabilityCheck, let next = unchecked(in: session) else {
        return []
      }
      version = next
      job = Job { [world = session.world] _ in tracker.linearizabilityBreach(in: world) }
    }
    playTime += elapsed ?? .zero
    guard let result = job?.output(within: timeout) else { return [] }
    job = nil
    playTime = max(Self.minRest, playTime * 4)
    return result.map { [.addBreach($0)] } ?? []
  }
}
