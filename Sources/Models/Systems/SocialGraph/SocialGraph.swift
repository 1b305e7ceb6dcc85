import Engine
import Figures

/// A sharded social network, where the placement of posts determines how many servers a timeline touches.
///
/// The algorithm is in `SocialGraphServer.swift`.
///
/// Each of eight towns has one server and fifty users. Every user follows twenty others, nearly all in the
/// same town. With `placement hash`, a hash of the user's ID picks the server that stores their posts. With
/// `placement town`, they're stored on the server in the user's town.
struct SocialGraph: System {
  enum Placement: String, CaseIterable, Sendable { case hash, town }
  enum Fanout: String, CaseIterable, Sendable { case read, write, hybrid }

  var placement = Placement.hash
  var fanout = Fanout.read
  var hasCelebrity = false
  var retriesPushes = true
  var readsPerSecond = 8
  var postsPerSecond = 2

  init() {}

  static let description = SystemDescription(
    name: "social-graph", version: 2, title: "Social network timelines",
    summary: "Eight servers store posts from 400 users, and each timeline needs posts from twenty of them.",
    sources: [
      "Silberstein et al., Feeding Frenzy: Selectively Materializing Users' Event Feeds, SIGMOD 2010",
      "Pujol et al., The Little Engine(s) That Could: Scaling Online Social Networks, SIGCOMM 2010",
    ],
    omissions:
      "queuing at busy servers, post ordering, the cost of merging a hybrid timeline, and migrating posts "
      + "when placement changes",
    algorithmFile: "Systems/SocialGraph/SocialGraphServer.swift",
    nodes: ["oslo", "rome", "bonn", "kyiv", "lima", "reno", "quito", "miami"], accepts: .count(4...12))

  static let latency = Duration.milliseconds(1)

  static let labels = Labels([.field("latency_p90"): "p90 latency"])

  static let parameters: [Parameter<SocialGraph>] = [
    .choice("placement", \.placement, "how users' posts are sharded: by hash or by town"),
    .choice(
      "fanout", label: "Fan-out", \.fanout,
      "whether timelines are built on read, on write, or in a mix of the two"),
    .flag("celebrity", \.hasCelebrity, "whether everyone follows one user in the first town"),
    .flag("retry", \.retriesPushes, "whether a fanned-out post is resent until it's acknowledged"),
    .count("rate", label: "Read rate", \.readsPerSecond, 1...1_000, "timeline reads per second"),
    .count("posts", label: "Post rate", \.postsPerSecond, 1...1_000, "new posts per second"),
  ]

  static let metrics: [Metric<SocialGraph>] = [
    Metric("shards_read", .number, "the average number of servers contacted per recent timeline") {
      $0.shardsPerTimeline.map(Value.number) ?? .none
    },
    Metric("wait", .time, "median timeline latency") { $0.latency(percentile: 50).map(Value.time) ?? .none },
    Metric("latency_p90", .time, "p90 timeline latency") {
      $0.latency(percentile: 90).map(Value.time) ?? .none
    },
    Metric("max_load", .int, "operations in the last second on the busiest running server") { run in
      .int(run.loads.max() ?? 0)
    },
  ]

  static let witness: (any Witness<Server>)? = PageLoads()

  static let invariants = [
    Invariant<Server>.atEachNode("every pending timeline is waiting on a server") {
      $0.pendingTimelines.allSatisfy { !$0.pendingServers.isEmpty }
    }
  ]

  static let eventualInvariants = [
    Invariant<Server>("every user's latest post reaches all followers") { servers in
      servers.allSatisfy { server in
        server.fanoutTargets.allSatisfy { target, author in
          let targetServer = servers.first { $0.id == target }
          return server.hasRecentPost(by: author)
            || server.disk.written[author] <= targetServer?.disk.copied[author] ?? .max
        }
      }
    }
  ]

  static let defaultRecoveryTime = Duration.seconds(5)

  static let progressProperties = [
    ProgressProperty<Server>("a timeline loads", atLeastEvery: .seconds(5)) { servers in
      servers.reduce(0) { $0 + $1.loadedCount }
    }
  ]

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Server.Disk>) -> Server {
    var disk = Server.Disk()
    if case .restart(let savedDisk) = power { disk = savedDisk }
    return Server(id: id, nodes: nodes, settings: self, disk: disk)
  }

  func reconfigure(_ node: inout Server) { node.settings = self }
}

extension SocialGraph.Server {
  static let fields: [NodeField<Self>] = [
    NodeField("users", .int, "how many users have their posts here") { .int($0.users.count) },
    NodeField("load", .int, "timeline reads served and copies stored in the last second") {
      .int($0.load)
    },
  ]
}

/// The follower graph, which is the same in every run. Users are numbered from 0.
struct FollowerGraph: Sendable {
  static let userCount = 400
  static let townCount = 8
  static let followsPerUser = 20
  /// The user that everyone follows with `celebrity on`.
  static let celebrity = 0
  static let withoutCelebrity = FollowerGraph(hasCelebrity: false)
  static let withCelebrity = FollowerGraph(hasCelebrity: true)

  /// For each user, the people they follow.
  private(set) var followees: [[Int]] = []
  /// For each user, the people who follow them.
  private(set) var followers: [[Int]]

  static func town(of user: Int) -> Int { user % townCount }

  /// A hash of each user's ID. It's independent of the user's town.
  static let hashes = (0..<userCount).map { user in
    var random = Random(seed: UInt64(user), stream: "place")
    return Int(random.below(1_000_000))
  }

  private init(hasCelebrity: Bool) {
    followers = Array(repeating: [], count: Self.userCount)
    for user in 0..<Self.userCount {
      var random = Random(seed: UInt64(user), stream: "follows")
      var people: [Int] = []
      while people.count < Self.followsPerUser {
        // On average, 29 out of 30 follows are drawn from the user's own town.
        let isLocal = random.below(30) > 0
        let randomUser = random.integer(below: Self.userCount)
        let person = isLocal ? randomUser / Self.townCount * Self.townCount + Self.town(of: user) : randomUser
        if person != user, !people.contains(person) { people.append(person) }
      }
      if hasCelebrity, user != Self.celebrity, !people.contains(Self.celebrity) {
        people[Self.followsPerUser - 1] = Self.celebrity
      }
      followees.append(people)
      for person in people { followers[person].append(user) }
    }
  }
}

extension Simulation<SocialGraph> {
  /// Each server's operations per second, by node index. A frozen server's own figure is out of date.
  var loads: [Int] { replicas.map { condition(of: $0.id) == .up ? $0.process?.load ?? 0 : 0 } }

  fileprivate var recentTimelines: [SocialGraph.Server.LoadedTimeline] {
    let samples = witness(SocialGraph.PageLoads.self).samples
    return samples.filter { now - $0.time <= Headline.maxSampleAge }.map(\.timeline)
  }

  /// The average number of servers that a recent timeline read, to one decimal place. Nil if there are none.
  var shardsPerTimeline: Double? {
    let counts = recentTimelines.map(\.serverCount)
    return counts.isEmpty ? nil : Double(counts.reduce(0, +) * 10 / counts.count) / 10
  }

  /// Returns a percentile of the latency of recent timelines, or nil if there are none.
  func latency(percentile: Int) -> Duration? {
    recentTimelines.map(\.latency).percentile(percentile).map { .microseconds($0) }
  }
}
