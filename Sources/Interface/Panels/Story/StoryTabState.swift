import Engine
import Stories

/// What the reader has open in the Story tab, besides the story up to the playhead.
package struct StoryTabState: Sendable {
  /// The story as it was before the reader jumped back to one of its lines.
  package struct Bookmark: Sendable {
    package let time: Instant
    /// The same moment by the audience's clock.
    let shownTime: Instant
    let lines: [Story.Line]
    let episodes: [Story.Episode]
    private let traceCount: Int

    fileprivate init(_ run: VisibleRun, episodes: [Story.Episode], at world: any World) {
      time = world.now
      shownTime = run.world.now
      traceCount = world.traceCount
      lines = run.storyLines ?? []
      self.episodes = episodes
    }

    package func isReached(in world: any World) -> Bool {
      world.now >= time && world.traceCount >= traceCount
    }
  }

  /// How far an explanation's reruns have come.
  package enum Progress: Sendable {
    case working, finished
    /// There are none, because they'd give a puzzle's answer away.
    case withheld
  }

  @Boxed package var cache = EpisodeCache()
  package var bookmark: Bookmark?
  @Boxed package var explanation: Explanation? = nil
  package var progress = Progress.finished
  /// The first request that failed in the explanation's episode.
  package var failedRequest: RequestChoice?

  package init() {}

  /// Remembers where the reader is, unless they've already jumped back from somewhere later.
  package mutating func addBookmark(_ run: VisibleRun, at world: any World) {
    if bookmark == nil { bookmark = Bookmark(run, episodes: cache.episodes, at: world) }
  }
}
