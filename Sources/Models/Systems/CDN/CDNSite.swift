import DequeModule
import Engine
import ServiceParts

extension CDN {
  /// The origin or an edge.
  ///
  /// Each edge has an LRU cache. An edge treats a copy as fresh for `ttl`, and then revalidates it with the
  /// origin. With `prefetch`, the edges fetch the episodes before the premiere. With `collapse`, concurrent
  /// misses for a video share one fetch.
  struct Site: Sampler {
    enum Message: NamedKinds, CallTagged {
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

      static let sampling: RequestSampling = .only("cache misses")

      var callTag: CallTag? {
        switch self {
        case .fetch(let copy): .call(Site.traceID(copy.video, copy.requestTime))
        case .video(let copy), .notModified(let copy): .answer(Site.traceID(copy.video, copy.requestTime))
        case .purge, .heartbeat, .route: nil
        }
      }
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
    private(set) var fetches = SlidingWindowCounter()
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
      case .video(let copy): store(copy, &io)
      case .notModified(let copy):
        if cache[copy.video]?.version == copy.version {
          store(copy, &io)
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

    // MARK: Origin

    private func version(of video: Video) -> Int { video == .pilot ? disk.count + 1 : 1 }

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
      guard !sharesFetch else { return }
      io.beginSample(Self.traceID(video, now), "a viewer's cache miss")
      fetch(video, requestTime: now, &io)
    }

    /// A fetch is known by when its viewer arrived, and by its video, since an edge that thaws admits several
    /// viewers at once.
    private static func traceID(_ video: Video, _ arrivalTime: Instant) -> Int {
      let maxVideoCount = 10_000
      return Int(arrivalTime.microseconds) * maxVideoCount + video.index
    }

    private func fetch(_ video: Video, requestTime: Instant, _ io: inout Effects<Self>) {
      io.send(
        .fetch(Copy(video: video, version: cache[video]?.version ?? 0, requestTime: requestTime)),
        to: nodes[0])
    }

    /// Caches a copy from the origin, and serves the viewers who were waiting for it.
    private mutating func store(_ copy: Copy, _ io: inout Effects<Self>) {
      let now = io.monotonic
      if copy.version >= cache[copy.video]?.version ?? 0 { cache.use(copy, capacity: settings.cacheCapacity) }
      func isServed(_ viewer: Viewer) -> Bool {
        guard viewer.video == copy.video else { return false }
        guard viewer.sharesFetch else { return viewer.arrivalTime == copy.requestTime }
        return copy.version >= viewer.minVersion && isWithinTTL(viewer.arrivalTime - copy.requestTime)
      }
      for viewer in waitingViewers where isServed(viewer) {
        play(copy, wait: now - viewer.arrivalTime, at: now)
        if !viewer.sharesFetch { io.endSample(Self.traceID(viewer.video, viewer.arrivalTime), .served) }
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
        if !viewer.sharesFetch { io.endSample(Self.traceID(viewer.video, viewer.arrivalTime), .timedOut) }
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

    // MARK: Settings and statistics

    mutating func reconfigure(with settings: CDN) {
      self.settings = settings
      cache.trim(to: settings.cacheCapacity)
      guard !settings.reroutesViewers else { return }
      edgeMap = nil
      cities = Array(cities.prefix(1))
    }

    mutating func inheritStatistics(from previous: Site) { audience = previous.audience.totals }

    var sampleCount: Int { audience.viewerCount }

    var badge: Badge { Badge(tone: sendQueue.count > 10 || waitingViewers.count > 10 ? .waiting : .plain) }

    var queueLength: Int? { isOrigin ? sendQueue.count : nil }
    var waitingCount: Int? { isOrigin ? nil : waitingViewers.count }
    var oldestArrival: Instant? { waitingViewers.first?.arrivalTime }
    var episodeCount: Int? { isOrigin ? nil : cache.episodeCount }
    var pilotVersion: Int? { isOrigin ? version(of: .pilot) : lastServedVersion }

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
  }
}
