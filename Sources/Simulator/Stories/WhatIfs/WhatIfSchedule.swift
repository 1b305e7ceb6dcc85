import Engine

/// The times that all the versions of an episode share, so that their costs can be compared.
///
///     episode starts       cutoff                              runEnd
///     ├── moves are replayed ─┤── later moves are dropped ────────┤
///     ├── span: costs are measured ──────┤── open requests finish ┤
///
/// If an episode never settles, the span can end before the cutoff.
struct WhatIfSchedule {
  /// The least time that's measured after a guarantee breaks.
  static let minTimeAfterBreach = Duration.seconds(2)
  private static let minSamplesAfterBreach = 20

  /// How long after the last move or breach an episode is measured, if it never settles.
  static let maxAftermath = Duration.seconds(30)

  let cutoff: Instant
  let span: ClosedRange<Instant>
  let runEnd: Instant

  /// - Parameters:
  ///   - breachTime: When the guarantee that's being explained broke, if there is one.
  ///   - world: The actual run at the playhead.
  init(_ episode: Story.Episode, breachTime: Instant?, at world: any World, tracker: StoryTracker) {
    let concerns = tracker.concerns
    let cutoff = max(breachTime ?? episode.span.lowerBound, episode.span.upperBound)
    let lastMove = episode.lines.last { $0.entry.command != nil }?.time
    let lastMoveOrBreach = [lastMove, breachTime].compactMap(\.self).max() ?? cutoff

    // Measure to the end of the episode, but stop at the next episode's first move or at the playhead.
    let nextMove = tracker.landmarks.first { $0.command != nil && $0.time > cutoff }?.time
    let limit = min(nextMove ?? world.now, world.now, lastMoveOrBreach + Self.maxAftermath)
    var end = min(episode.span.upperBound, limit)

    // Extend that if the effects haven't had time to show.
    if let breachTime {
      let samplingTime: Duration = concerns.sampleInterval * Self.minSamplesAfterBreach
      end = max(end, breachTime + max(Self.minTimeAfterBreach, samplingTime))
    } else if episode.hasMoves, !episode.isOver {
      end = max(end, lastMoveOrBreach + concerns.settlingTime)
    } else {
      end = max(end, lastMoveOrBreach)
    }

    let roundedUpEnd = concerns.lastSample(before: end + concerns.sampleInterval)
    let lastAnswer = roundedUpEnd + world.roster.maxOperationTime
    self.cutoff = cutoff
    span = episode.span.lowerBound...roundedUpEnd
    // After a breach, play as far as the limit, to catch a fix that only postpones it.
    runEnd = breachTime == nil ? lastAnswer : max(lastAnswer, limit)
  }
}
