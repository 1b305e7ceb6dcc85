import Engine
import ServiceParts

/// The CDN's video catalog, edge cache and viewer statistics.
extension CDN {
  /// A video in the catalog. The episodes have the lowest indices, followed by the movies, most popular
  /// first, and then each city's local shows.
  struct Video: Hashable, Sendable {
    let index: Int
    static let episodeCount = 20
    static let movieCount = 980
    /// Episode 1.
    static let pilot = Video(index: 0)
    var isEpisode: Bool { index < Self.episodeCount }
    private static let firstShow = episodeCount + movieCount
    private static let showsPerCity = 20

    var name: String {
      if index >= Self.firstShow { return "show\(index - Self.firstShow + 1)" }
      return isEpisode ? "ep\(index + 1)" : "film\(index - Self.episodeCount + 1)"
    }

    /// Returns the indices of the shows that only one city watches. A city is identified by its edge.
    static func localShows(of city: NodeID) -> Range<Int> {
      let first = firstShow + (city.index - 1) * showsPerCity
      return first..<first + showsPerCity
    }

    /// Picks uniformly among a city's local shows.
    static func randomLocalShow(of city: NodeID, _ random: inout Random) -> Video {
      Video(index: localShows(of: city).lowerBound + random.integer(below: showsPerCity))
    }

    /// Cumulative weights of a Zipf distribution with exponent 1.5. Real demand is flatter, but the steep
    /// curve lets a cache warm up within a hundred viewers.
    private static let cumulativeDemand: [Int64] = (1...movieCount).reduce(into: []) { sums, rank in
      let weight: Double = 1e9 / (Double(rank) * Double(rank).squareRoot())
      sums.append((sums.last ?? 0) + Int64(weight))
    }

    /// Picks a movie according to its popularity.
    static func randomMovie(_ random: inout Random) -> Video {
      let sample = random.below(cumulativeDemand[movieCount - 1])
      return Video(index: episodeCount + (cumulativeDemand.firstIndex { sample < $0 } ?? 0))
    }

    /// Picks episode 1 a quarter of the time. Otherwise, picks uniformly among all the episodes.
    static func randomEpisode(_ random: inout Random) -> Video {
      random.below(4) == 0 ? pilot : Video(index: random.integer(below: episodeCount))
    }
  }

  /// One version of a video, in a cache or in a message.
  struct Copy: Sendable, CustomStringConvertible {
    let video: Video
    let version: Int
    /// When the edge requested this copy. The copy's age is measured from the request, because the response
    /// may have been delayed.
    let requestTime: Instant
    var description: String { video.name }
  }

  /// Statistics about one edge's viewers.
  struct Audience: Sendable {
    private(set) var viewerCount = 0
    private(set) var hitCount = 0
    private(set) var servedCount = 0
    /// The number of viewers who gave up waiting for any video.
    private(set) var failedCount = 0
    /// The number of viewers who gave up waiting for an episode.
    private(set) var abandonedCount = 0
    /// The longest wait for an episode.
    private(set) var worstWait = Duration.zero
    private(set) var longestWait = LongestWait()
    /// The last 20 waits in milliseconds, oldest first.
    private var waits: [Int64] = []
    /// The same waits in ascending order, for the median.
    private var sortedWaits: [Int64] = []
    /// One bit for each of the last 20 viewers, set for a cache hit.
    private var hitBits = 0
    private var hitBitCount = 0
    private static let windowSize = 20

    /// The statistics without the recent viewers, who say nothing about a cache that has since been emptied.
    var totals: Audience {
      var totals = self
      totals.waits = []
      totals.sortedWaits = []
      totals.hitBits = 0
      totals.hitBitCount = 0
      return totals
    }

    var medianWait: Duration? {
      guard !sortedWaits.isEmpty else { return nil }
      return .milliseconds(sortedWaits[nearestRank(ofPercentile: 50, among: sortedWaits.count) - 1])
    }
    var recentHitPercent: Int? { hitBitCount == 0 ? nil : hitBits.nonzeroBitCount * 100 / hitBitCount }

    mutating func recordArrival(isHit: Bool) {
      viewerCount += 1
      hitBitCount = min(hitBitCount + 1, Self.windowSize)
      hitBits = hitBits * 2 % (1 << Self.windowSize)
      if isHit {
        hitCount += 1
        hitBits += 1
      }
    }

    mutating func recordPlayback(_ video: Video, wait: Duration, at now: Instant) {
      servedCount += 1
      longestWait.record(from: now - wait, to: now)
      recordWait(wait, for: video)
    }

    mutating func recordAbandonment(_ video: Video) {
      failedCount += 1
      if video.isEpisode { abandonedCount += 1 }
      recordWait(CDN.viewerTimeout, for: video)
    }

    private mutating func recordWait(_ wait: Duration, for video: Video) {
      let milliseconds = wait.inMicroseconds / 1_000
      if video.isEpisode { worstWait = max(worstWait, .milliseconds(milliseconds)) }
      waits.append(milliseconds)
      sortedWaits.insert(milliseconds, at: sortedWaits.firstIndex { $0 >= milliseconds } ?? sortedWaits.count)
      guard waits.count > Self.windowSize else { return }
      let oldest = waits.removeFirst()
      if let index = sortedWaits.firstIndex(of: oldest) { sortedWaits.remove(at: index) }
    }
  }
}

extension LRUCache where Key == CDN.Video, Element == CDN.Copy {
  /// How many of the cached videos are episodes.
  var episodeCount: Int { (0..<CDN.Video.episodeCount).count { self[CDN.Video(index: $0)] != nil } }

  /// Inserts or replaces a copy, and marks it as the most recently used.
  mutating func use(_ copy: CDN.Copy, capacity: Int) {
    use(copy, for: copy.video)
    trim(to: capacity)
  }
}
