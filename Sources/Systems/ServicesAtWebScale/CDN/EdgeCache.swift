import Engine

/// The videos of `CDN`, the cache of an edge, and what its viewers go through.
extension CDN {
  /// The episodes come first, and then the films in the order of their popularity.
  struct Video: Equatable, Sendable {
    let index: Int
    static let episodes = 20
    static let films = 980
    /// Episode 1.
    static let pilot = Video(index: 0)
    var isEpisode: Bool { index < Self.episodes }
    var name: String { isEpisode ? "ep\(index + 1)" : "film\(index - Self.episodes + 1)" }

    /// The running sums of Zipf's law with the exponent 1.5. Real demand is flatter, but with this one a
    /// cache is warm after a hundred viewers.
    private static let demand: [Int64] = (1...films).reduce(into: []) { sums, rank in
      let weight: Double = 1e9 / (Double(rank) * Double(rank).squareRoot())
      sums.append((sums.last ?? 0) + Int64(weight))
    }
    static func film(_ random: inout Random) -> Video {
      let lot = random.below(demand[films - 1])
      return Video(index: episodes + (demand.firstIndex { lot < $0 } ?? 0))
    }
    /// A quarter of the viewers begin at the beginning, and the others anywhere.
    static func episode(_ random: inout Random) -> Video {
      random.below(4) == 0 ? pilot : Video(index: Int(random.below(Int64(episodes))))
    }
  }

  struct Copy: Sendable, CustomStringConvertible {
    let video: Video
    let version: Int
    /// When the edge asked for it. Its age counts from then, because the answer may have been long under way.
    let asked: Instant
    var description: String { video.name }
  }

  /// A cache that makes room by dropping what was least recently used.
  struct LRUCache: Sendable {
    /// The one that was used last comes last.
    private var copies: [Copy] = []
    private(set) var episodes = 0

    subscript(video: Video) -> Copy? { copies.last { $0.video == video } }
    mutating func use(_ copy: Copy, capacity: Int) {
      if let place = copies.lastIndex(where: { $0.video == copy.video }) {
        copies.remove(at: place)
      } else if copy.video.isEpisode {
        episodes += 1
      }
      copies.append(copy)
      trim(to: capacity)
    }
    mutating func trim(to capacity: Int) {
      while copies.count > capacity { if copies.removeFirst().video.isEpisode { episodes -= 1 } }
    }
  }

  /// The measurements of one city's viewers.
  struct Audience: Sendable {
    private(set) var count = 0
    private(set) var hits = 0
    private(set) var served = 0
    private(set) var hitsBySecond = EachSecond()
    private(set) var missesBySecond = EachSecond()
    /// Of those who wanted an episode.
    private(set) var gaveUp = 0
    private(set) var worstWait = Duration.zero
    /// The last 20 waits in milliseconds: in the order in which they ended, and by their length.
    private var waits: [Int64] = []
    private var sorted: [Int64] = []
    /// A bit for each of the last 20 viewers, which is set for a hit.
    private var hitBits = 0
    private static let window = 20

    var medianWait: Value { sorted.isEmpty ? .none : .time(.milliseconds(sorted[sorted.count / 2])) }
    var recentHits: Value {
      guard count > 0 else { return .none }
      return .percent(ppm: hitBits.nonzeroBitCount * 100 / min(count, Self.window) * 10_000)
    }
    mutating func arrive(isHit: Bool, at now: Instant) {
      count += 1
      hitBits = hitBits * 2 % (1 << Self.window)
      guard isHit else { return missesBySecond.count(at: now.microseconds) }
      hits += 1
      hitBits += 1
      hitsBySecond.count(at: now.microseconds)
    }
    mutating func watch(_ video: Video, after wait: Duration) {
      served += 1
      note(wait, for: video)
    }
    mutating func giveUp(_ video: Video) {
      if video.isEpisode { gaveUp += 1 }
      note(CDN.patience, for: video)
    }
    private mutating func note(_ wait: Duration, for video: Video) {
      let length = wait.inMicroseconds / 1_000
      if video.isEpisode { worstWait = max(worstWait, .milliseconds(length)) }
      waits.append(length)
      sorted.insert(length, at: sorted.firstIndex { $0 >= length } ?? sorted.count)
      if waits.count > Self.window, let place = sorted.firstIndex(of: waits.removeFirst()) {
        sorted.remove(at: place)
      }
    }
  }
}
