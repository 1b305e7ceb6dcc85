import DequeModule
import Engine
import ServiceParts

/// A CDN whose edge caches serve most viewers, so that few have to wait for the distant origin and its
/// limited bandwidth.
///
/// The first node is the origin, and every other node is an edge that serves one city. Viewers choose among
/// 1,000 videos: a back catalog of movies with Zipf-distributed popularity and, starting at `premiere`, the
/// 20 episodes of a new series, which draws a crowd for 10 s. Each edge has an LRU cache. An edge treats a
/// copy as fresh for `ttl`, and then revalidates it with the origin. With `prefetch`, the edges fetch the
/// episodes before the premiere. With `collapse`, concurrent misses for a video share one fetch.
///
/// The `publish` request replaces episode 1 (the pilot). With `purge`, the origin then sends each edge a
/// single invalidation. With `expire off` (the classic mistake), the edges ignore `ttl` and rely on that
/// message alone.
///
/// With `local`, each city also watches 20 shows that no other city does. With `reroute`, the edges send the
/// origin heartbeats, and a silent edge's viewers go to the next edge, which has none of their local shows.
struct CDN: System {
  var cacheCapacity = 50
  var premiereTime = Duration.seconds(6)
  var prefetchLeadTime = Duration.seconds(5)
  var collapsesRequests = true
  var ttl = Duration.seconds(10)
  var sendsPurges = true
  var honorsTTL = true
  var bandwidth = 50
  var localViewerRate = 0
  var reroutesViewers = false

  init() {}

  static let description = SystemDescription(
    name: "cdn", version: 5, title: "Content delivery network",
    summary: "Three edges cache the origin's videos. At 6 s, a new series draws a crowd.",
    sources: [
      "Nygren, Sitaraman & Sun, The Akamai Network, ACM SIGOPS OSR 44(3), 2010",
      "RFC 9111, HTTP Caching, 2022",
    ],
    omissions:
      "videos of different sizes, stale-while-revalidate, an origin shield, the extra distance that "
      + "rerouted viewers travel, and moving viewers off an edge that's cut off but still running",
    nodes: ["origin", "tokyo", "berlin", "rio"], accepts: .count(2...7), examples: ["publish"])

  static let latency = Duration.milliseconds(75)

  static let parameters: [Parameter<Self>] = [
    .count("cache", label: "Cache size", \.cacheCapacity, 0...1_000, "how many videos an edge can cache"),
    .time(
      "prefetch", \.prefetchLeadTime, .zero...(.seconds(60)),
      "how early the edges start prefetching the series"),
    .flag(
      "collapse", label: "Collapse misses", \.collapsesRequests,
      "whether concurrent misses for a video share one fetch"),
    .time(
      "ttl", label: "Time to live", \.ttl, .milliseconds(100)...(.seconds(86_400)),
      "how long a cached copy stays fresh"),
    .flag("purge", \.sendsPurges, "whether the origin purges caches when a video changes"),
    .flag("expire", label: "Honor the TTL", \.honorsTTL, "whether edges honor the TTL"),
    .count("bandwidth", \.bandwidth, 5...1_000, "how many videos the origin can send per second"),
    .time("premiere", \.premiereTime, .zero...(.seconds(60)), "when the series comes out"),
    .count(
      "local", label: "Local viewers", \.localViewerRate, 0...200,
      "how many viewers per second watch each city's local shows"),
    .flag("reroute", \.reroutesViewers, "whether the next edge takes over a failed edge's viewers"),
  ]

  static let metrics: [Metric<Self>] = [
    Metric("hit_ratio", .percent, "the share of viewers served from a cache") { run in
      .percent(ppm: run.total(\.hitCount) * 100 / max(1, run.total(\.viewerCount)) * 10_000)
    },
    Metric("worst_wait", .time, "the longest wait for an episode") { .time($0.worstWait) },
    Metric("origin_load", .int, "the fetches that reached the origin in the last second") {
      .int($0.originLoad)
    },
    Metric("gave_up", .int, "viewers who gave up after waiting 3 s for an episode") {
      .int($0.total(\.abandonedCount))
    },
  ]

  static let invariants = [
    Invariant<Site>("no edge serves a stale version for longer than the TTL") { sites in
      guard let replacementTimes = sites.first(where: \.isOrigin)?.disk else { return true }
      return sites.allSatisfy { site in
        guard let hit = site.lastHit, hit.version <= replacementTimes.count else { return true }
        return replacementTimes[hit.version - 1] >= hit.mustBeCurrentAt
      }
    }
  ]

  static var witness: (any Witness<Site>)? { SampleTimes<Site>() }

  static let progressProperties = [
    ProgressProperty<Site>("a viewer gets a video", atLeastEvery: .seconds(5)) {
      $0.reduce(0) { $0 + $1.audience.servedCount }
    }
  ]

  /// Clock faults are excluded, because an edge with a slow clock treats its copies as fresh for too long.
  static let survives = FaultKind.defaultKinds.filter { $0 != .clock }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<[Instant]>) -> Site {
    if case .restart(let disk) = power { return Site(id, nodes, self, disk: disk) }
    return Site(id, nodes, self, disk: [])
  }

  func reconfigure(_ node: inout Site) { node.reconfigure(with: self) }

  /// The round-trip time between a viewer and the local edge.
  static let lastMileRoundTrip = Duration.milliseconds(10)
  /// How long the premiere draws a crowd.
  static let peakDuration = Duration.seconds(10)
  /// How long a viewer waits before giving up.
  static let viewerTimeout = Duration.seconds(3)
}

extension Simulation<CDN> {
  var audiences: [CDN.Audience] { replicas.compactMap { latestProcess(at: $0.id)?.audience } }

  /// The longest that any viewer has waited for an episode.
  var worstWait: Duration { audiences.map(\.worstWait).max() ?? .zero }

  /// How many fetches have reached the origin in the last second.
  var originLoad: Int {
    replicas[0].process?.fetches.count(at: monotonicTime(at: NodeID(0)).microseconds) ?? 0
  }

  /// Returns the running edge that has taken over another edge's viewers, if any.
  func substitute(for city: NodeID) -> NodeID? {
    replicas.first {
      $0.id != city && condition(of: $0.id) == .up && $0.process?.cities.contains(city) == true
    }?.id
  }

  fileprivate func total(_ count: (CDN.Audience) -> Int) -> Int { audiences.map(count).reduce(0, +) }
}

extension CDN {
  /// A request that replaces episode 1 with a new version.
  struct Publish: ClientRequest {
    static var usages: [Usage] { [Usage("publish", [], "replaces episode 1 at the origin")] }

    init?(words: [Word]) {
      guard words.map(\.text) == ["publish"] else { return nil }
    }

    var effect: Operation.Effect { .none }
    var key: String? { nil }
    var input: Value? { nil }
  }

  /// The origin or an edge.
  struct Site: Sampler {
    enum Message: NamedKinds {
      /// A conditional request. It carries the version that the edge has cached, or 0 if it has none.
      case fetch(Copy)
      case video(Copy)
      /// Confirms that the edge's copy is current. The response is so small that it bypasses the send queue.
      case notModified(Copy)
      /// Invalidates the copies of episode 1 whose version is lower than this one.
      case purge(below: Int)
      case heartbeat
      /// Answers a heartbeat with the cities whose viewers the edge should serve.
      case route([NodeID])
    }

    /// `film`, `episode` and `show` are viewer arrivals. `sent` fires when the origin has sent a video.
    enum Timer: String, CaseIterable, NamedKinds { case film, episode, tick, sent, show }

    /// A viewer who's waiting on a cache miss.
    private struct Viewer: Sendable {
      let video: Video
      let arrivalTime: Instant
      /// The oldest version that hadn't been purged when the viewer arrived.
      let minVersion: Int
      /// Whether the request was collapsed into another viewer's fetch.
      let sharesFetch: Bool
    }

    private static let tickInterval = Duration.milliseconds(200)

    let isOrigin: Bool
    private let nodes: [NodeID]
    private var settings: CDN
    /// On the origin, when each version of episode 1 was replaced.
    private(set) var disk: [Instant]
    private var sendQueue = Deque<(copy: Copy, edge: NodeID)>()
    fileprivate private(set) var fetches = SlidingWindowCounter()
    /// Nil until the origin gets a heartbeat.
    private var edgeMap: EdgeMap?

    /// The cities whose viewers this edge serves, starting with its own.
    private(set) var cities: [NodeID]
    private var isExpectingLocalViewer = false
    private var cache = LRUCache<Video, Copy>()
    private var waitingViewers: [Viewer] = []
    /// The oldest version of episode 1 (the pilot) that hasn't been purged. An older copy is never fresh,
    /// even if it arrives after the purge.
    private var minPilotVersion = 1
    private var prefetchedCount = 0
    private var isSeriesReleased = false
    /// The version of episode 1 that this edge served last.
    private var lastServedVersion: Int?
    private(set) var audience = Audience()
    /// The latest cache hit on episode 1. `mustBeCurrentAt` is one TTL before the hit. If the version had
    /// been replaced before then, the edge served a stale copy for too long.
    private(set) var lastHit: (version: Int, mustBeCurrentAt: Instant)?

    init(_ id: NodeID, _ nodes: [NodeID], _ settings: CDN, disk: [Instant]) {
      isOrigin = id.index == 0
      cities = isOrigin ? [] : [id]
      self.nodes = nodes
      self.settings = settings
      self.disk = disk
    }

    fileprivate mutating func reconfigure(with settings: CDN) {
      self.settings = settings
      cache.trim(to: settings.cacheCapacity)
      guard !settings.reroutesViewers else { return }
      edgeMap = nil
      cities = Array(cities.prefix(1))
    }

    mutating func inheritStatistics(from previous: Site) { audience = previous.audience.totals }

    var sampleCount: Int { audience.viewerCount }

    static let fields: [NodeField<Site>] = [
      NodeField("wait", .time, "on an edge: the median wait of its last 20 viewers") {
        $0.audience.medianWait.map(Value.time) ?? .none
      },
      NodeField("hit_ratio", .percent, "on an edge: the cache hit ratio for its last 20 viewers") {
        $0.audience.recentHitPercent.map { .percent(ppm: $0 * 10_000) } ?? .none
      },
      NodeField("queue", .int, "on the origin: videos waiting to be sent") {
        $0.queueLength.map(Value.int) ?? .none
      },
      NodeField("waiting", .int, "on an edge: the viewers who are waiting") {
        $0.waitingCount.map(Value.int) ?? .none
      },
      NodeField("episodes", .int, "on an edge: how many episodes it has") {
        $0.episodeCount.map(Value.int) ?? .none
      },
      NodeField("cities", .int, "on an edge: how many cities it serves") {
        $0.isOrigin ? .none : .int($0.cities.count)
      },
      NodeField(
        "version", .int, "the version of episode 1 that the origin has, or that an edge last served"
      ) {
        $0.pilotVersion.map(Value.int) ?? .none
      },
    ]

    var badge: Badge { Badge(tone: sendQueue.count > 10 || waitingViewers.count > 10 ? .waiting : .plain) }

    var queueLength: Int? { isOrigin ? sendQueue.count : nil }
    var waitingCount: Int? { isOrigin ? nil : waitingViewers.count }
    var oldestArrival: Instant? { waitingViewers.first?.arrivalTime }
    var episodeCount: Int? { isOrigin ? nil : cache.episodeCount }
    var pilotVersion: Int? { isOrigin ? version(of: .pilot) : lastServedVersion }

    mutating func start(_ io: inout Effects<Self>) {
      guard !isOrigin else { return }
      if audience.viewerCount > 0 { io.report(CDNDecision.startCold) }
      scheduleViewer(.film, perSecond: 8, &io)
      io.setTimer(.tick, after: Self.tickInterval)
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .film:
        admit(viewerOf: .randomMovie(&io.random), &io)
        scheduleViewer(.film, perSecond: 8, &io)
      case .episode:
        admit(viewerOf: .randomEpisode(&io.random), &io)
        let isPeak = timeUntilPremiere(at: io.monotonic) + CDN.peakDuration > .zero
        scheduleViewer(.episode, perSecond: isPeak ? 60 : 6, &io)
      case .show:
        let city = io.random.element(of: cities)
        admit(viewerOf: .randomLocalShow(of: city, &io.random), &io)
        scheduleLocalViewer(&io)
      case .tick: tick(&io)
      case .sent:
        if let next = sendQueue.popFirst() { io.send(.video(next.copy), to: next.edge) }
        if !sendQueue.isEmpty { scheduleSend(&io) }
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .fetch(let copy): handleFetch(copy, from: sender, &io)
      case .video(let copy): store(copy, at: io.monotonic)
      case .notModified(let copy):
        if cache[copy.video]?.version == copy.version {
          store(copy, at: io.monotonic)
        } else {
          fetch(copy.video, requestTime: copy.requestTime, &io)
        }
      case .purge(let version):
        minPilotVersion = max(minPilotVersion, version)
        io.report(CDNDecision.purge(below: version))
      case .heartbeat:
        guard settings.reroutesViewers else { return }
        var map = edgeMap ?? EdgeMap(edges: Array(nodes.dropFirst()), at: io.monotonic)
        io.send(.route(map.recordHeartbeat(from: sender, at: io.monotonic)), to: sender)
        edgeMap = map
      case .route(let newCities):
        guard settings.reroutesViewers else { return }
        reroute(to: newCities, &io)
      }
    }

    // MARK: Origin

    private func version(of video: Video) -> Int { video == .pilot ? disk.count + 1 : 1 }

    mutating func serve(_ request: Publish, call: CallID, _ io: inout Effects<Self>) {
      guard isOrigin else {
        io.reply(.none, to: call, .refused)
        return
      }
      disk.append(io.monotonic)
      if settings.sendsPurges {
        io.broadcast(.purge(below: version(of: .pilot)), to: Array(nodes.dropFirst()))
      }
      io.reply(.int(version(of: .pilot)), to: call)
    }

    private mutating func handleFetch(_ cachedCopy: Copy, from edge: NodeID, _ io: inout Effects<Self>) {
      fetches.record(io.monotonic.microseconds)
      let copy = Copy(
        video: cachedCopy.video, version: version(of: cachedCopy.video), requestTime: cachedCopy.requestTime)
      if copy.version == cachedCopy.version {
        io.send(.notModified(copy), to: edge)
        return
      }
      // Shed load once the queue holds 2.5 s of work, since the viewer would be gone by the time the video is
      // sent.
      guard sendQueue.count < settings.bandwidth * 5 / 2 else { return }
      sendQueue.append((copy, edge))
      if sendQueue.count == 1 { scheduleSend(&io) }
    }

    private func scheduleSend(_ io: inout Effects<Self>) {
      io.setTimer(.sent, after: .microseconds(1_000_000 / settings.bandwidth))
    }

    // MARK: Edge

    private mutating func reroute(to newCities: [NodeID], _ io: inout Effects<Self>) {
      for city in newCities where !cities.contains(city) {
        let count = Video.localShows(of: city).count { holds(Video(index: $0)) }
        io.report(CDNDecision.takeOver(city: city, cachedShows: settings.localViewerRate > 0 ? count : nil))
      }
      for city in cities where !newCities.contains(city) { io.report(CDNDecision.handBack(city: city)) }
      cities = newCities
    }

    private func timeUntilPremiere(at now: Instant) -> Duration {
      settings.premiereTime - (now - Instant.zero)
    }

    private mutating func scheduleLocalViewer(_ io: inout Effects<Self>) {
      isExpectingLocalViewer = settings.localViewerRate > 0
      if isExpectingLocalViewer { scheduleViewer(.show, perSecond: settings.localViewerRate, &io) }
    }

    /// - Parameter rate: The arrival rate in each city.
    private func scheduleViewer(_ timer: Timer, perSecond rate: Int, _ io: inout Effects<Self>) {
      let delay = io.random.exponential(mean: .microseconds(1_000_000 / (rate * cities.count)))
      io.setTimer(timer, after: delay)
    }

    private func isFresh(_ copy: Copy, at now: Instant) -> Bool {
      if copy.video == .pilot, copy.version < minPilotVersion { return false }
      return isWithinTTL(now - copy.requestTime)
    }

    private func isWithinTTL(_ age: Duration) -> Bool {
      !settings.honorsTTL || age < settings.ttl  // RFC 9111, §4.2
    }

    /// Returns the version of a video that a viewer would get from the cache, or nil if it would be a miss.
    func freshVersion(of video: Video, at now: Instant) -> Int? {
      cache[video].flatMap { isFresh($0, at: now) ? $0.version : nil }
    }

    /// Returns whether the cache has a copy of a video, fresh or not.
    func holds(_ video: Video) -> Bool { cache[video] != nil }

    /// The fetches that the origin has yet to answer, oldest first.
    var queuedFetches: [(video: Video, edge: NodeID)] {
      (0..<sendQueue.count).map { (sendQueue[$0].copy.video, sendQueue[$0].edge) }
    }

    private mutating func admit(viewerOf video: Video, _ io: inout Effects<Self>) {
      let now = io.monotonic
      if let copy = cache[video], isFresh(copy, at: now) {
        cache.use(copy, capacity: settings.cacheCapacity)
        audience.recordArrival(isHit: true)
        if video == .pilot { lastHit = (copy.version, now - settings.ttl) }
        play(copy, wait: .zero, at: now)
        return
      }
      audience.recordArrival(isHit: false)
      // Don't join a fetch that may have been lost, or whose response may be expired or purged.
      let cutoff: Instant = now - .seconds(1)
      let minVersion = video == .pilot ? minPilotVersion : 1
      func isJoinable(_ other: Viewer) -> Bool {
        other.video == video && !other.sharesFetch && other.arrivalTime > cutoff
          && other.minVersion == minVersion && isWithinTTL(now - other.arrivalTime)
      }
      let sharesFetch = settings.collapsesRequests && waitingViewers.contains(where: isJoinable)
      waitingViewers.append(
        Viewer(video: video, arrivalTime: now, minVersion: minVersion, sharesFetch: sharesFetch))
      if !sharesFetch { fetch(video, requestTime: now, &io) }
    }

    private func fetch(_ video: Video, requestTime: Instant, _ io: inout Effects<Self>) {
      io.send(
        .fetch(Copy(video: video, version: cache[video]?.version ?? 0, requestTime: requestTime)),
        to: nodes[0])
    }

    /// Caches a copy from the origin, and serves the viewers who were waiting for it.
    private mutating func store(_ copy: Copy, at now: Instant) {
      if copy.version >= cache[copy.video]?.version ?? 0 { cache.use(copy, capacity: settings.cacheCapacity) }
      func isServed(_ viewer: Viewer) -> Bool {
        guard viewer.video == copy.video else { return false }
        guard viewer.sharesFetch else { return viewer.arrivalTime == copy.requestTime }
        return copy.version >= viewer.minVersion && isWithinTTL(viewer.arrivalTime - copy.requestTime)
      }
      for viewer in waitingViewers where isServed(viewer) {
        play(copy, wait: now - viewer.arrivalTime, at: now)
      }
      waitingViewers = waitingViewers.filter { !isServed($0) }
    }

    private mutating func play(_ copy: Copy, wait: Duration, at now: Instant) {
      if copy.video == .pilot { lastServedVersion = copy.version }
      audience.recordPlayback(copy.video, wait: wait + CDN.lastMileRoundTrip, at: now)
    }

    /// Sends a heartbeat and times out waiting viewers. Also releases the series or prefetches its next
    /// episode, if either is due.
    private mutating func tick(_ io: inout Effects<Self>) {
      let now = io.monotonic
      let timeLeft = timeUntilPremiere(at: now)
      io.setTimer(.tick, after: Self.tickInterval)
      if settings.reroutesViewers { io.send(.heartbeat, to: nodes[0]) }
      if !isExpectingLocalViewer { scheduleLocalViewer(&io) }
      while let viewer = waitingViewers.first, now - viewer.arrivalTime >= CDN.viewerTimeout {
        waitingViewers.removeFirst()
        audience.recordAbandonment(viewer.video)
      }
      if timeLeft <= .zero, !isSeriesReleased {
        isSeriesReleased = true
        io.report(CDNDecision.releaseSeries(cachedEpisodes: cache.episodeCount))
        wake(.episode, &io)
      }
      guard timeLeft > .zero, timeLeft <= settings.prefetchLeadTime, prefetchedCount < Video.episodeCount
      else { return }
      fetch(Video(index: prefetchedCount), requestTime: now, &io)
      prefetchedCount += 1
    }
  }
}
