import Engine

extension SocialGraph {
  /// One town's server. It stores a shard of the posts and simulates the activity of its users.
  ///
  /// Users open their timeline on their town's server. With `fanout read`, that server queries every server
  /// that stores posts by someone the user follows. With `fanout write`, each new post is pushed to all
  /// followers' timelines, and a whole timeline is stored on the same server as its reader's posts. Pushes
  /// are resent until they're acknowledged. With `retry off` they're sent only once, so a lost message leaves
  /// a permanent gap, which is the classic mistake. With `celebrity on`, everyone follows one user in the
  /// first town.
  ///
  /// `fanout hybrid` pushes ordinary posts to every follower's timeline. A celebrity post is instead cached
  /// once on each server, and merged in when a timeline is read. Without that cache, every read would go to
  /// the celebrity's server and make it a hot spot.
  struct Server: Node {
    typealias Request = Never

    enum Message: NamedKinds, CallTagged {
      case request(timeline: Int, user: Int)
      case response(timeline: Int)
      /// An author's latest post, for the followers whose timelines the receiver stores.
      case push(author: Int, post: Int)
      case ack(author: Int, post: Int)

      var callTag: CallTag? {
        switch self {
        case .request(let timeline, let user): .call(timeline, traceID: Server.traceID(timeline, user))
        case .response(let timeline): .answer(timeline)
        case .push, .ack: nil
        }
      }
    }

    enum Timer: String, CaseIterable, NamedKinds { case open, post, check }

    /// The state that survives a crash.
    struct Disk: Sendable {
      /// For each author, how many posts they've written on this server.
      fileprivate(set) var written = Array(repeating: 0, count: FollowerGraph.userCount)
      /// For each author, the number of their latest post in this server's timelines.
      fileprivate(set) var copied = Array(repeating: 0, count: FollowerGraph.userCount)
      /// When each author last posted, in microseconds.
      fileprivate var times = Array(repeating: Int64(0), count: FollowerGraph.userCount)
      /// The pushes that haven't been acknowledged yet.
      fileprivate var unconfirmed: [Copy] = []
      /// How many timelines have been opened here. It's persisted so that timeline numbers are never reused,
      /// and a late response can't match a newer request.
      fileprivate var opened = 0
    }

    /// A post that was pushed to `target` at time `since`, in microseconds.
    fileprivate struct Copy: Sendable {
      let target: NodeID
      let author: Int
      let post: Int
      let since: Int64
    }

    /// A timeline that's still loading.
    struct PendingTimeline: Sendable {
      let number: Int
      let user: Int
      let serverCount: Int
      /// When the timeline was opened, in microseconds.
      let openedAt: Int64
      /// The servers that haven't responded yet.
      fileprivate(set) var pendingServers: [NodeID]
    }

    let id: NodeID
    let nodes: [NodeID]
    var settings: SocialGraph { didSet { updateUsers() } }
    /// The users whose posts are stored on this server.
    private(set) var users: [Int] = []
    private(set) var disk: Disk
    private(set) var pendingTimelines: [PendingTimeline] = []
    private(set) var loadedCount = 0
    /// How many timelines were stuck before they loaded, or were lost in a crash.
    private var formerlyStuckCount = 0
    private(set) var lastLoaded: LoadedTimeline?
    /// The number of timeline reads and post writes that this server handled in the last second.
    private(set) var load = 0
    private var recentOperations = SlidingWindowCounter()
    /// When the `check` timer last fired, in microseconds.
    private(set) var lastCheck: Int64 = 0

    init(id: NodeID, nodes: [NodeID], settings: SocialGraph, disk: Disk) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      self.disk = disk
      updateUsers()
    }

    mutating func start(_ io: inout Effects<Self>) {
      // Start at a random offset, so that the towns don't all act at once.
      io.setTimer(.open, after: io.random.duration(.zero...interval(forRate: settings.readsPerSecond)))
      io.setTimer(.post, after: io.random.duration(.zero...interval(forRate: settings.postsPerSecond)))
      io.setTimer(.check, after: .milliseconds(100))
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .open:
        openTimeline(&io)
        io.setTimer(.open, after: interval(forRate: settings.readsPerSecond))
      case .post:
        publishPost(&io)
        io.setTimer(.post, after: interval(forRate: settings.postsPerSecond))
      case .check:
        updateLoadAndRetry(&io)
        io.setTimer(.check, after: .milliseconds(100))
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .request(let timeline, _):
        recentOperations.record(io.monotonic.microseconds)
        io.send(.response(timeline: timeline), to: sender)
      case .response(let timeline):
        guard let index = pendingTimelines.firstIndex(where: { $0.number == timeline }) else { return }
        pendingTimelines[index].pendingServers.removeAll { $0 == sender }
        if pendingTimelines[index].pendingServers.isEmpty {
          finishLoading(pendingTimelines.remove(at: index), &io)
        }
      case .push(let author, let post):
        store(author: author, post: post, &io)
        io.send(.ack(author: author, post: post), to: sender)
      case .ack(let author, let post):
        disk.unconfirmed.removeAll { $0.target == sender && $0.author == author && $0.post <= post }
      }
    }

    /// Returns the time between events on one server, given the cluster's total events per second.
    private func interval(forRate rate: Int) -> Duration {
      .microseconds(Int64(1_000_000 * nodes.count / rate))
    }

    private mutating func updateUsers() {
      users = (0..<FollowerGraph.userCount).filter { settings.homeServer(of: $0, among: nodes) == id }
    }

    // MARK: Reading

    /// Opens the timeline of a random user in this town.
    private mutating func openTimeline(_ io: inout Effects<Self>) {
      let resident = io.random.integer(below: FollowerGraph.userCount / FollowerGraph.townCount)
      let user = resident * FollowerGraph.townCount + id.index % FollowerGraph.townCount
      let sources = settings.timelineServers(of: user, among: nodes)
      disk.opened += 1
      if sources.contains(id) { recentOperations.record(io.monotonic.microseconds) }
      let timeline = PendingTimeline(
        number: disk.opened, user: user, serverCount: sources.count, openedAt: io.monotonic.microseconds,
        pendingServers: sources.filter { $0 != id })
      io.beginSample(Self.traceID(disk.opened, user), "a timeline")
      if timeline.pendingServers.isEmpty { return finishLoading(timeline, &io) }
      pendingTimelines.append(timeline)
      io.broadcast(.request(timeline: disk.opened, user: user), to: timeline.pendingServers)
    }

    private mutating func finishLoading(_ timeline: PendingTimeline, _ io: inout Effects<Self>) {
      loadedCount += 1
      let latency = io.monotonic.microseconds - timeline.openedAt
      if latency > Self.stuckThreshold { formerlyStuckCount += 1 }
      lastLoaded = LoadedTimeline(serverCount: timeline.serverCount, latency: latency)
      let hang = SampleOutcome.degraded("The timeline hung for over half a second.")
      io.endSample(
        Self.traceID(timeline.number, timeline.user), latency > Self.stuckThreshold ? hang : .served)
    }

    /// Two servers can use the same timeline number, but never for the same user.
    private static func traceID(_ timeline: Int, _ user: Int) -> Int {
      timeline * FollowerGraph.userCount + user
    }

    // MARK: Writing

    /// Returns the distinct servers that store the timelines of an author's followers.
    private func followerServers(of author: Int) -> [NodeID] {
      let homes = settings.graph.followers[author].map { settings.homeServer(of: $0, among: nodes) }
      return nodes.filter(homes.contains)
    }

    /// Publishes a post by the celebrity if this server stores the celebrity's posts, and otherwise by a
    /// random one of `users`.
    private mutating func publishPost(_ io: inout Effects<Self>) {
      guard !users.isEmpty else { return }
      let randomUser = io.random.element(of: users)
      let hostsCelebrity = settings.hasCelebrity && users.contains(FollowerGraph.celebrity)
      let author = hostsCelebrity ? FollowerGraph.celebrity : randomUser
      disk.written[author] += 1
      disk.times[author] = io.monotonic.microseconds
      recentOperations.record(io.monotonic.microseconds)
      guard settings.fanout != .read else { return }
      for target in followerServers(of: author) {
        let post = disk.written[author]
        if target == id {
          store(author: author, post: post, &io)
        } else {
          let push = Copy(target: target, author: author, post: post, since: io.monotonic.microseconds)
          if settings.retriesPushes { disk.unconfirmed.append(push) }
          io.send(.push(author: author, post: post), to: target)
        }
      }
    }

    /// Records a post and counts the writes that storing it takes: one for each follower's timeline on this
    /// server, or just one if readers will pull it.
    private mutating func store(author: Int, post: Int, _ io: inout Effects<Self>) {
      guard post > disk.copied[author] else { return }
      disk.copied[author] = post
      if settings.isPulled(author) {
        recentOperations.record(io.monotonic.microseconds)
        return
      }
      for follower in settings.graph.followers[author]
      where settings.homeServer(of: follower, among: nodes) == id {
        recentOperations.record(io.monotonic.microseconds)
      }
    }

    /// Updates `load` every 100 ms, and resends unanswered requests and pushes twice a second.
    private mutating func updateLoadAndRetry(_ io: inout Effects<Self>) {
      let now = io.monotonic.microseconds
      let isOverdue = { (sentAt: Int64) in now - sentAt >= 500_000 }
      load = recentOperations.count(at: now)
      lastCheck = now
      guard now / 100_000 % 5 == 0 else { return }
      for timeline in pendingTimelines where isOverdue(timeline.openedAt) {
        io.broadcast(.request(timeline: timeline.number, user: timeline.user), to: timeline.pendingServers)
      }
      for push in disk.unconfirmed where settings.retriesPushes && isOverdue(push.since) {
        io.send(.push(author: push.author, post: push.post), to: push.target)
      }
    }

    // MARK: For the checkers, the statistics and the picture

    /// A timeline that has loaded, with the number of servers involved and the latency in microseconds.
    struct LoadedTimeline: Sendable {
      let serverCount: Int
      let latency: Int64
    }

    mutating func inheritStatistics(from previous: Server) {
      loadedCount = previous.loadedCount
      formerlyStuckCount = previous.everStuckCount
    }

    /// How long a timeline can take before it counts as stuck, in microseconds.
    private static let stuckThreshold: Int64 = 500_000

    var stuckCount: Int {
      pendingTimelines.partitioningIndex { lastCheck - $0.openedAt <= Self.stuckThreshold }
    }
    var everStuckCount: Int { formerlyStuckCount + stuckCount }

    /// The oldest pushes that haven't been acknowledged, and whether each is due to be resent.
    var oldestPushes: [(target: NodeID, author: Int, isOverdue: Bool)] {
      disk.unconfirmed.prefix(nodes.count * 4).map {
        ($0.target, $0.author, lastCheck - $0.since >= Self.stuckThreshold)
      }
    }

    /// Each author stored on this server, paired with each server that needs copies of their posts.
    var fanoutTargets: [(server: NodeID, author: Int)] {
      settings.fanout == .read
        ? [] : users.flatMap { author in followerServers(of: author).map { ($0, author) } }
    }

    /// Whether an author's latest post is under 2 s old, and so may still be in flight.
    func hasRecentPost(by author: Int) -> Bool { lastCheck - disk.times[author] < 2_000_000 }
  }

  var graph: FollowerGraph { hasCelebrity ? .withCelebrity : .withoutCelebrity }

  /// Returns the server that stores a user's posts.
  func homeServer(of user: Int, among nodes: [NodeID]) -> NodeID {
    nodes[(placement == .hash ? FollowerGraph.hashes[user] : FollowerGraph.town(of: user)) % nodes.count]
  }

  /// Whether an author's posts are cached once per server and merged into timelines at read time.
  func isPulled(_ author: Int) -> Bool {
    fanout == .hybrid && hasCelebrity && author == FollowerGraph.celebrity
  }

  /// Returns the distinct servers that store part of a user's timeline.
  func timelineServers(of user: Int, among nodes: [NodeID]) -> [NodeID] {
    if fanout != .read { return [homeServer(of: user, among: nodes)] }
    let homes = graph.followees[user].map { homeServer(of: $0, among: nodes) }
    return nodes.filter(homes.contains)
  }
}
