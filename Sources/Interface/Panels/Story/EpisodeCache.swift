import Engine
import Sessions
import Stories

/// A run's episodes up to the playhead, kept from one frame to the next, since measuring them takes time.
package struct EpisodeCache: Sendable {
  /// Everything that the episodes depend on.
  private struct Key: Equatable {
    let generation: Int
    let now: Instant
    let traceCount: Int
    let lineCount: Int
  }

  private(set) var episodes: [Story.Episode] = []
  private var key: Key?

  package init() {}

  /// Brings the episodes to the playhead. During playback, they may lag slightly, unless harm is being done.
  ///
  /// - Parameter tracker: Showing the playhead to everyone.
  package mutating func update(with session: Session, toldBy tracker: StoryTracker, isPlaying: Bool) {
    let world = session.world
    let new = Key(
      generation: session.generation, now: world.now, traceCount: world.traceCount,
      lineCount: tracker.story.lines.count)
    guard new != key else { return }
    if let key, key.generation == new.generation, key.now <= new.now, key.traceCount <= new.traceCount {
      // A longer run takes longer to measure, so it's measured less often.
      let isRecent = new.now - key.now < max(.milliseconds(100), (new.now - Instant.zero) / 500)
      // A picture may be counting the same harm, and two totals that disagree look like a bug.
      let mayLag: Bool = isRecent && episodes.last?.isStillHarmful != true
      if isPlaying, mayLag && key.lineCount == new.lineCount || tracker.isBehind(world) { return }
    } else {
      episodes = []
    }
    guard !tracker.isBehind(world) else {
      self = EpisodeCache()
      return
    }
    let settled = settledEpisodes(in: tracker.story)
    episodes = settled + Array(EpisodeList(tracker, in: world).dropFirst(settled.count))
    key = new
  }

  /// Returns the episodes that are long over, up to the first whose lines have changed after all.
  private func settledEpisodes(in story: Story) -> [Story.Episode] {
    var lines = story.lines[...]
    let settled = episodes.dropLast(2).prefix { episode in
      guard lines.prefix(episode.lines.count).withTalliesAtTheirEnds == episode.lines else { return false }
      lines.removeFirst(episode.lines.count)
      return lines.first?.entry.command != nil
    }
    return Array(settled)
  }
}
