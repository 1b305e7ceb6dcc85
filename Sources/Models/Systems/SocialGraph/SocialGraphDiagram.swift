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
    // The legend explains the dots, which are too many to label.
    return Diagram(headlines: shards.headlines, shards.figure, messages: .unlabeled)
  }
}

/// The load on each shard, and the fan-out that causes it.
private struct ShardLoads {
  /// The user whose fan-out is drawn if the celebrity's isn't: an ordinary resident of the first town.
  private static let sampleUser = FollowerGraph.townCount

  @Boxed private var run: Simulation<SocialGraph>
  private let nodes: [NodeID]

  private let running: [NodeID]

  /// Each server's operations per second, by node index.
  private let loads: [Int]

  private let stuckCount: Int

  private let hotSpot: NodeID?

  private let isAboutCelebrity: Bool

  init(_ run: Simulation<SocialGraph>, isAboutCelebrity: Bool) {
    self.run = run
    self.isAboutCelebrity = isAboutCelebrity
    nodes = run.roster.nodes.indices.map(NodeID.init)
    running = nodes.filter { run.condition(of: $0) == .up }
    loads = run.loads
    stuckCount = run.stuckCount
    hotSpot = run.hotSpot
  }

  /// Whether a running server has missed the update of its load, which is due every 100 ms.
  private func isLoadOutdated(at node: NodeID) -> Bool {
    guard running.contains(node), let server = run.latestProcess(at: node) else { return false }
    let view = run.node(node)
    let isLate = view.clock.microseconds - server.lastCheck > 150_000
    return view.slowdown > 1 || isLate && run.now - view.since > .milliseconds(150)
  }

  var headlines: [Headline] {
    let busiest = Headline(
      .rate(loads.max() ?? 0, unit: "ops/s"), "on the busiest shard", state: hotSpot == nil ? .normal : .bad)
    var fanOut = Headline(run.shardsPerTimeline.map(Quantity.decimal), "shards per timeline")
    if let shardCount = run.shardsPerTimeline, let wait = run.latency(percentile: 50) {
      // The median leaves out the timelines that haven't loaded, which can be nearly all of them.
      fanOut.detail = stuckCount > 0 ? "\(stuckCount) still loading" : "median wait \(abbreviated(wait))"
      fanOut.state = stuckCount > 0 ? .bad : 2 * shardCount > Double(nodes.count) ? .waiting : .normal
    }
    let lastLoad = run.witness(SocialGraph.PageLoads.self).samples.last?.time
    return [fanOut.sampled(at: lastLoad, now: run.now), busiest]
  }

  var figure: MapFigure {
    let fullScale = Double(max(30, run.system.readsPerSecond * 3 / 2, loads.max() ?? 1))
    let (hub, peers) = fanOut
    let sites = run.roster.ids.map { node in
      var card = Card(node, state: node == hotSpot ? .bad : .strong)
      if loads.indices.contains(node.index) {
        let load = loads[node.index]
        let state: State = node == hotSpot ? .bad : .normal
        let gauge = Gauge.bar(Double(load) / fullScale, state)
        card.lines = [Card.Line("\(load) ops/s", or: "\(load)/s", state: state, gauge: gauge)]
        if isLoadOutdated(at: node) {
          card.lines = [Card.Line("falling behind", or: "behind", state: .waiting)]
        }
        if node == hub, running.contains(hub) { card.lines += roleOfHub }
      }
      return MapFigure.Site(
        card, at: MapFigure.Coordinate(of: node, in: run.roster), shelves: [shelf(of: node)])
    }
    let isHubRead = isAboutCelebrity && run.system.fanout == .read
    let links = peers.filter { $0 != hub }.map { peer in
      let roundTrip = run.typicalRoundTrip(from: hub, to: peer)
      // Nobody waits for a push, or notices a nearby shard.
      let isSlow = run.system.fanout == .read && roundTrip >= .milliseconds(10)
      return MapFigure.Link(
        from: isHubRead ? peer : hub, to: isHubRead ? hub : peer, roundTrip: roundTrip,
        state: hub == hotSpot ? .bad : isSlow ? .waiting : .muted)
    }
    var figure = MapFigure(
      sites: sites, links: links, remark: outage ?? explanation(hub: hub, shardCount: peers.count))
    figure.hub = hub
    figure.requestName = run.system.fanout == .read ? "queries" : "one sample post"
    figure.tableTitle = "Load per shard"
    figure.legend = [Caption("message", state: .muted)]
    return figure
  }

  /// Returns a shard's part in the fan-out that's drawn: the people that it stores, or the writes it takes.
  private func shelf(of node: NodeID) -> MapFigure.Shelf {
    let system = run.system
    let user = isAboutCelebrity ? FollowerGraph.celebrity : Self.sampleUser
    func count(_ people: [Int]) -> Int { people.count { system.homeServer(of: $0, among: nodes) == node } }
    func shelf(_ label: String, _ count: Int, _ mark: Mark, text: String) -> MapFigure.Shelf {
      let mark = run.condition(of: node) == .up ? mark : Mark(.bad, symbol: mark.symbol)
      return MapFigure.Shelf(label, Array(repeating: mark, count: count), text: count > 0 ? text : "")
    }
    let followerCount = count(system.graph.followers[user])
    guard system.fanout == .read else {
      let writeCount = system.isPulled(user) ? min(1, followerCount) : followerCount
      let mark = Mark(writeCount > FollowerGraph.followsPerUser ? .waiting : .strong, symbol: "+")
      let label = isAboutCelebrity ? "celebrity writes" : "writes per post"
      return shelf(label, writeCount, mark, text: "\(counted(writeCount, "write")) for that post")
    }
    guard isAboutCelebrity else {
      let friendCount = count(system.graph.followees[user])
      let text = "stores \(friendCount) of one user's friends"
      return shelf("one user's friends", friendCount, Mark(.strong, symbol: "@"), text: text)
    }
    return shelf(
      "followers", followerCount, Mark(.muted, symbol: "@"), text: counted(followerCount, "follower"))
  }

  private var roleOfHub: [Card.Line] {
    let rows =
      isAboutCelebrity
      ? ["stores the", "celebrity's posts"]
      : run.system.fanout == .read
        ? ["builds a timeline"] : ["pushes a post"]
    return rows.map { Card.Line($0, state: .muted) }
  }

  /// The servers involved in the celebrity's posts, or else in one ordinary user's timeline or post.
  private var fanOut: (hub: NodeID, peers: [NodeID]) {
    let system = run.system
    if isAboutCelebrity { return (system.homeServer(of: FollowerGraph.celebrity, among: nodes), nodes) }
    if system.fanout == .read { return (nodes[0], system.timelineServers(of: Self.sampleUser, among: nodes)) }
    let homes = system.graph.followers[Self.sampleUser].map { system.homeServer(of: $0, among: nodes) }
    return (system.homeServer(of: Self.sampleUser, among: nodes), nodes.filter(homes.contains))
  }

  private var outage: Caption? {
    if running.isEmpty {
      return Caption("No server is running, so no timeline loads", or: "No timeline loads", state: .bad)
    }
    if stuckCount > 0 {
      let brief = counted(stuckCount, "timeline is", plural: "timelines are") + " stuck"
      return Caption("\(brief), waiting for a shard that hasn't responded", or: brief, state: .bad)
    }
    guard let node = nodes.first(where: { !running.contains($0) }) else { return nil }
    let brief = "\(run.roster.name(node)) is \(run.condition(of: node).rawValue)"
    return Caption("\(brief), so nobody in that town can open a timeline", or: brief, state: .bad)
  }

  private func explanation(hub: NodeID, shardCount: Int) -> Caption {
    let name = run.roster.name(hub)
    let shards = "\(shardCount) of \(nodes.count) shards"
    let state: State = 2 * shardCount > nodes.count ? .waiting : .muted
    switch (run.system.fanout, isAboutCelebrity) {
    case (.read, true):
      let text =
        "\(hub == hotSpot ? "Hot spot: every" : "Every") timeline reads a celebrity's posts from \(name)"
      return Caption(text, or: "Every timeline reads \(name)", state: hub == hotSpot ? .bad : .waiting)
    case (.write, true):
      let text = "Fan-out on write: each celebrity post is copied to \(FollowerGraph.userCount - 1) timelines"
      return Caption(text, or: "Fan-out on write", state: .waiting)
    case (.hybrid, true):
      let text = "Hybrid fan-out: each celebrity post is cached once per shard"
      return Caption(text, or: "Hybrid fan-out", state: .muted)
    case (.read, false):
      let text = "Fan-out on read: one user's timeline in \(name) queries \(shards)"
      return Caption(text, or: "One timeline reads \(shards)", state: state)
    case (.write, false), (.hybrid, false):
      let text = "Fan-out on write: one post in \(name) is pushed to \(shards)"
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

  /// The busiest server, if it has at least twice the average load of those that are running. Small loads are
  /// too noisy to tell.
  var hotSpot: NodeID? {
    let loads = loads
    guard let load = loads.max(), load >= 20, load * runningServers.count >= 2 * loads.reduce(0, +) else {
      return nil
    }
    return loads.firstIndex(of: load).map(NodeID.init)
  }
}
