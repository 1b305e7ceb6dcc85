import Engine
import Figures

extension SocialGraph: MultiPicture {
  enum PictureOption: String, CaseIterable {
    /// Follows an ordinary user, even if there's a celebrity.
    case ordinaryUser = "ordinary-user"
  }

  static func diagram(of run: Simulation<Self>, as picture: OnlyPicture, options: [PictureOption]) -> Diagram
  {
    let shards = ShardLoads(
      run, isAboutCelebrity: run.system.hasCelebrity && !options.contains(.ordinaryUser))
    // There are too many messages to label, so they're drawn as dots that the legend explains.
    return Diagram(headlines: shards.headlines, shards.figure, messages: .unlabeled)
  }
}

/// A map of the shards, with the load on each and one example of the fan-out that causes it.
///
///     peer ──── hub ──── peer
///     @@         │       @@@    ← a shelf
///               peer
///
/// Each town has one server, which holds one shard. The example follows either the celebrity or an ordinary
/// user. Its *hub* is the server at the center: the one that stores the celebrity's posts, builds the user's
/// timeline, or pushes the user's post. Its *peers* are the shards that take part, and may include the hub.
/// A shard's *shelf* is a row of marks for its share of the example: `@` for a person, and `+` for a write.
///
/// With fan-out on *read*, opening a timeline queries the shards of everyone the user follows. With fan-out
/// on *write*, each post is pushed to its followers' shards in advance. *Hybrid* is like write, except that a
/// celebrity's post is cached once per shard. That makes three kinds of example:
///
///     fan-out         user        arrows        a shelf shows
///     read            ordinary    hub → peers   the people whom the user follows
///     read            celebrity   peers → hub   the celebrity's followers
///     write, hybrid   either      hub → peers   the writes for one post
private struct ShardLoads {
  /// The ID of the ordinary user to follow, who lives in the first town.
  private static let ordinaryUser = FollowerGraph.townCount

  /// A server updates its load every 100 ms, so after this long it has missed an update.
  private static let maxLoadAge = Duration.milliseconds(150)

  /// The shortest round trip that noticeably delays a timeline.
  private static let slowRoundTrip = Duration.milliseconds(10)

  /// The least that a full load bar can stand for, in operations per second.
  private static let minFullBarLoad = 30

  @Boxed private var run: Simulation<SocialGraph>
  private let nodes: [NodeID]
  private let running: [NodeID]

  /// Each server's operations per second, by node index.
  private let loads: [Int]

  private let stuckTimelineCount: Int
  private let hotSpot: NodeID?
  private let isAboutCelebrity: Bool

  init(_ run: Simulation<SocialGraph>, isAboutCelebrity: Bool) {
    self.run = run
    self.isAboutCelebrity = isAboutCelebrity
    nodes = run.roster.nodes.indices.map(NodeID.init)
    running = nodes.filter { run.condition(of: $0) == .up }
    loads = run.loads
    stuckTimelineCount = run.stuckCount
    hotSpot = run.hotSpot
  }

  // MARK: Headlines

  var headlines: [Headline] {
    let busiest = Headline(
      .rate(loads.max() ?? 0, unit: "ops/s"), "on the busiest shard", state: hotSpot == nil ? .normal : .bad)
    let lastTimelineTime = run.witness(SocialGraph.PageLoads.self).samples.last?.time
    return [fanOutHeadline.sampled(at: lastTimelineTime, now: run.now), busiest]
  }

  private var fanOutHeadline: Headline {
    var headline = Headline(run.shardsPerTimeline.map(Quantity.decimal), "shards per timeline")
    guard let shardCount = run.shardsPerTimeline, let medianWait = run.latency(percentile: 50) else {
      return headline
    }
    if stuckTimelineCount > 0 {
      // The median would be misleading, since it only covers the timelines that have finished loading.
      headline.detail = "\(stuckTimelineCount) still loading"
      headline.state = .bad
    } else {
      let readsMostShards = 2 * shardCount > Double(nodes.count)
      headline.detail = "median wait \(abbreviated(medianWait))"
      headline.state = readsMostShards ? .waiting : .normal
    }
    return headline
  }

  // MARK: The map

  var figure: MapFigure {
    let (hub, peers) = exampleFanOut
    let sites = run.roster.ids.map { node in
      MapFigure.Site(
        card(of: node, isHub: node == hub), at: MapFigure.Coordinate(of: node, in: run.roster),
        shelves: [shelf(of: node)])
    }
    let links = peers.filter { $0 != hub }.map { link(hub: hub, peer: $0) }
    var figure = MapFigure(
      sites: sites, links: links, remark: outage ?? explanation(hub: hub, shardCount: peers.count))
    figure.hub = hub
    figure.requestName = fansOutOnRead ? "queries" : "one sample post"
    figure.tableTitle = "Load per shard"
    figure.legend = [Caption("message", state: .muted)]
    return figure
  }

  private var fansOutOnRead: Bool { run.system.fanout == .read }

  private func home(of user: Int) -> NodeID { run.system.homeServer(of: user, among: nodes) }

  private var exampleFanOut: (hub: NodeID, peers: [NodeID]) {
    if isAboutCelebrity { return (hub: home(of: FollowerGraph.celebrity), peers: nodes) }
    if fansOutOnRead {
      // The timeline is built in the user's own town, which is the first.
      return (hub: nodes[0], peers: run.system.timelineServers(of: Self.ordinaryUser, among: nodes))
    }
    let followerHomes = run.system.graph.followers[Self.ordinaryUser].map(home(of:))
    return (hub: home(of: Self.ordinaryUser), peers: nodes.filter(followerHomes.contains))
  }

  /// Returns an arrow in the direction that the requests travel.
  private func link(hub: NodeID, peer: NodeID) -> MapFigure.Link {
    let roundTrip = run.typicalRoundTrip(from: hub, to: peer)
    // Posts are pushed in the background, so distance only keeps a user waiting with fan-out on read.
    let delaysTimeline = fansOutOnRead && roundTrip >= Self.slowRoundTrip
    let state: State = if hub == hotSpot { .bad } else if delaysTimeline { .waiting } else { .muted }
    let peerQueriesHub = isAboutCelebrity && fansOutOnRead
    return peerQueriesHub
      ? MapFigure.Link(from: peer, to: hub, roundTrip: roundTrip, state: state)
      : MapFigure.Link(from: hub, to: peer, roundTrip: roundTrip, state: state)
  }

  // MARK: Cards

  private func card(of node: NodeID, isHub: Bool) -> Card {
    var card = Card(node, state: node == hotSpot ? .bad : .strong)
    let isServer = loads.indices.contains(node.index)
    guard isServer else { return card }
    card.lines = [loadLine(of: node)]
    if isHub, running.contains(node) { card.lines += hubRoleLines.map { Card.Line($0, state: .muted) } }
    return card
  }

  private var hubRoleLines: [String] {
    if isAboutCelebrity { return ["stores the", "celebrity's posts"] }
    return fansOutOnRead ? ["builds a timeline"] : ["pushes a post"]
  }

  private func loadLine(of node: NodeID) -> Card.Line {
    if isLoadOutdated(at: node) { return Card.Line("falling behind", or: "behind", state: .waiting) }
    let load = loads[node.index]
    let state: State = node == hotSpot ? .bad : .normal
    let gauge = Gauge.bar(Double(load) / Double(fullBarLoad), state)
    return Card.Line("\(load) ops/s", or: "\(load)/s", state: state, gauge: gauge)
  }

  /// The operations per second that fill a load bar. All of the bars share this scale.
  private var fullBarLoad: Int {
    let readRateWithHeadroom: Int = run.system.readsPerSecond * 3 / 2
    return max(Self.minFullBarLoad, readRateWithHeadroom, loads.max() ?? 1)
  }

  /// Returns whether a running server's load can't be trusted, because it's slowed or has missed an update.
  private func isLoadOutdated(at node: NodeID) -> Bool {
    guard running.contains(node), let server = run.latestProcess(at: node) else { return false }
    let snapshot = run.node(node)
    if snapshot.slowdown > 1 { return true }
    let loadAge = Duration.microseconds(run.monotonicTime(at: node).microseconds - server.lastCheck)
    // A server that has just restarted or resumed hasn't had time to update its load.
    let uptime: Duration = run.now - snapshot.since
    return loadAge > Self.maxLoadAge && uptime > Self.maxLoadAge
  }

  // MARK: Shelves

  private var exampleUser: Int { isAboutCelebrity ? FollowerGraph.celebrity : Self.ordinaryUser }

  private func shelf(of node: NodeID) -> MapFigure.Shelf {
    guard fansOutOnRead else { return writesShelf(of: node) }
    return isAboutCelebrity ? followersShelf(of: node) : followeesShelf(of: node)
  }

  /// Shows the writes that one post by the example user causes on a shard.
  private func writesShelf(of node: NodeID) -> MapFigure.Shelf {
    let followerCount = followerCount(on: node)
    let isCachedOncePerShard = run.system.isPulled(exampleUser)
    let writeCount = isCachedOncePerShard ? min(1, followerCount) : followerCount
    let isHeavy = writeCount > FollowerGraph.followsPerUser
    return makeShelf(
      isAboutCelebrity ? "celebrity writes" : "writes per post", on: node,
      repeating: Mark(isHeavy ? .waiting : .strong, symbol: "+"), count: writeCount,
      text: "\(counted(writeCount, "write")) for that post")
  }

  private func followersShelf(of node: NodeID) -> MapFigure.Shelf {
    let count = followerCount(on: node)
    return makeShelf(
      "followers", on: node, repeating: Mark(.muted, symbol: "@"), count: count,
      text: counted(count, "follower"))
  }

  /// Shows whose posts a shard stores, among the people whom the example user follows.
  private func followeesShelf(of node: NodeID) -> MapFigure.Shelf {
    let count = run.system.graph.followees[exampleUser].count { home(of: $0) == node }
    return makeShelf(
      "friends' posts", on: node, repeating: Mark(.strong, symbol: "@"), count: count,
      text: "stores the posts of \(count) of one user's friends")
  }

  private func followerCount(on node: NodeID) -> Int {
    run.system.graph.followers[exampleUser].count { home(of: $0) == node }
  }

  private func makeShelf(_ label: String, on node: NodeID, repeating mark: Mark, count: Int, text: String)
    -> MapFigure.Shelf
  {
    let shownMark = run.condition(of: node) == .up ? mark : Mark(.bad, symbol: mark.symbol)
    return MapFigure.Shelf(label, Array(repeating: shownMark, count: count), text: count > 0 ? text : "")
  }

  // MARK: The remark

  private var outage: Caption? {
    if running.isEmpty {
      return Caption("No server is running, so no timeline loads", or: "No timeline loads", state: .bad)
    }
    if stuckTimelineCount > 0 {
      let brief = counted(stuckTimelineCount, "timeline is", plural: "timelines are") + " stuck"
      return Caption("\(brief), waiting for a shard that hasn't responded", or: brief, state: .bad)
    }
    guard let node = nodes.first(where: { !running.contains($0) }) else { return nil }
    let brief = "\(run.roster.name(node)) is \(run.condition(of: node).rawValue)"
    return Caption("\(brief), so nobody in that town can open a timeline", or: brief, state: .bad)
  }

  private func explanation(hub: NodeID, shardCount: Int) -> Caption {
    let name = run.roster.name(hub)
    let shards = "\(shardCount) of \(nodes.count) shards"
    let involvesMostShards = 2 * shardCount > nodes.count
    let state: State = involvesMostShards ? .waiting : .muted
    switch run.system.fanout {
    case .read where isAboutCelebrity:
      let opening = hub == hotSpot ? "Hot spot: every" : "Every"
      let text = "\(opening) timeline reads a celebrity's posts from \(name)"
      return Caption(text, or: "Every timeline reads \(name)", state: hub == hotSpot ? .bad : .waiting)
    case .write where isAboutCelebrity:
      let text = "Fan-out on write: each celebrity post is copied to \(FollowerGraph.userCount - 1) timelines"
      return Caption(text, or: "Fan-out on write", state: .waiting)
    case .hybrid where isAboutCelebrity:
      let text = "Hybrid fan-out: each celebrity post is cached once per shard"
      return Caption(text, or: "Hybrid fan-out", state: .muted)
    case .read:
      let text = "Fan-out on read: one user's timeline in \(name) queries \(shards)"
      return Caption(text, or: "One timeline reads \(shards)", state: state)
    case .write, .hybrid:
      let strategy = run.system.fanout == .hybrid ? "Hybrid fan-out" : "Fan-out on write"
      let text = "\(strategy): one post in \(name) is pushed to \(shards)"
      return Caption(text, or: "One post goes to \(shards)", state: state)
    }
  }
}

/// What both the diagram and the story need to know.
extension Simulation<SocialGraph> {
  var runningServers: [SocialGraph.Server] {
    replicas.compactMap(\.process).filter { condition(of: $0.id) == .up }
  }

  /// How many timelines on the running servers have been loading for more than half a second.
  var stuckCount: Int { runningServers.map(\.stuckCount).reduce(0, +) }

  /// In operations per second. Loads below this are too noisy to compare.
  private static let minHotSpotLoad = 20

  /// The busiest server, if it has at least twice the average load of those that are running.
  var hotSpot: NodeID? {
    let loads = loads
    guard let peakLoad = loads.max(), peakLoad >= Self.minHotSpotLoad else { return nil }
    let totalLoad: Int = loads.reduce(0, +)
    // This is peak ≥ 2 × total / count, rearranged to avoid integer division.
    let isTwiceAverage = peakLoad * runningServers.count >= 2 * totalLoad
    return isTwiceAverage ? loads.firstIndex(of: peakLoad).map(NodeID.init) : nil
  }
}
