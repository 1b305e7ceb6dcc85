import Engine

/// A streaming service in the style of Netflix, and a chaos monkey that tests it.
///
/// The algorithm is in `StreamingServiceServer.swift`.
///
/// Nothing can replace the gateway (`api`) or the `playback` service, but movies should start without any one
/// of the others. There are three classic mistakes, all invisible while every service is up:
///
/// - `fallback remote`: if `recs` fails, `api` gets the fallback list of popular movies from `profile`.
/// - `address cached`: `playback` retries at the same edge's address, even though it's unresponsive.
/// - `stale_keys expire`: `api` refuses to use keys that are more than 6 s old.
///
/// The monkey waits for the steady state, in which at least 95% of viewers start a movie. Then it takes
/// `target` down for `outage`. With `blast_radius 100`, it crashes the node. With a smaller value, that
/// percentage of requests is tagged so that the target ignores them. The hypothesis is that movies still
/// start, and it's refuted if fewer than 95% of the affected viewers start one. With `abort on`, the monkey
/// then stops tagging requests and runs no more experiments, but it can't undo a crash. Changing any setting
/// schedules a new experiment.
struct StreamingService: System, Equatable {
  /// The service to take down. Each service's position in `allCases` is also its node index.
  enum Target: String, CaseIterable, Sendable {
    case nobody, auth, recs, playback, profile, ml, edge1, edge2, edge3, random
  }

  enum Fallback: String, CaseIterable, Sendable { case remote, local }
  enum AddressPolicy: String, CaseIterable, Sendable { case cached, failover }
  enum StaleKeyPolicy: String, CaseIterable, Sendable { case expire, keep }

  var target = Target.nobody
  var blastRadius = 100
  var outage = Duration.seconds(3)
  var abortsOnFailure = true
  var fallback = Fallback.local
  var addressPolicy = AddressPolicy.failover
  var staleKeyPolicy = StaleKeyPolicy.keep

  // A node's index determines its role. Any additional nodes are idle.
  static let api = NodeID(0)
  static let auth = NodeID(1)
  static let recs = NodeID(2)
  static let playback = NodeID(3)
  static let profile = NodeID(4)
  static let ml = NodeID(5)
  static let edges = [NodeID(6), NodeID(7), NodeID(8)]
  static let viewers = NodeID(9)
  static let monkey = NodeID(10)
  /// The services that movies should start without.
  static let dispensableServices = [auth, recs, profile, ml] + edges

  init() {}

  static let description = SystemDescription(
    name: "streaming-service", version: 3, title: "Chaos engineering",
    summary: "Viewers stream movies through a gateway and eight services. Which ones can they do without?",
    sources: [
      "Basiri et al., Chaos Engineering, IEEE Software 2016",
      "Basiri, Hochstein, Jones & Tucker, Automating Chaos Experiments in Production, ICSE-SEIP 2019",
    ],
    omissions:
      "noisy real traffic, a control group (the monkey uses a fixed threshold), replicas of each service, "
      + "and the video, which edges send directly",
    algorithmFile: "Systems/StreamingService/StreamingServiceServer.swift",
    nodes: [
      "api", "auth", "recs", "playback", "profile", "ml", "edge1", "edge2", "edge3", "viewers", "monkey",
    ], accepts: .defaultNames, stripField: "plays")

  static let latency = Duration.milliseconds(8)

  static let labels = Labels([.message("signIn"): "sign-in"])

  static let parameters: [Parameter<StreamingService>] = [
    .choice("target", \.target, "which service the monkey takes down"),
    .count("blast_radius", \.blastRadius, 5...100, "the percentage of viewers affected; 100 is a real crash"),
    .time(
      "outage", label: "Outage length", \.outage, .seconds(1)...(.seconds(30)), "how long an experiment lasts"
    ),
    .flag(
      "abort", label: "Auto abort", \.abortsOnFailure,
      "whether the monkey stops as soon as the hypothesis is refuted"),
    .choice("fallback", \.fallback, "whether the popular list comes from profile or from api itself"),
    .choice(
      "address", label: "Retry address", \.addressPolicy,
      "whether playback retries at the same edge or at the next one"),
    .choice("stale_keys", \.staleKeyPolicy, "what api does when it can't refresh its keys"),
  ]

  fileprivate static let verdictType = ValueType.symbol(Verdict.allCases.map(\.rawValue))

  static let metrics: [Metric<StreamingService>] = [
    Metric("failed", .int, "how many viewers got an error instead of a movie") {
      .int($0.audience?.plays.outcomes.failedCount ?? 0)
    },
    Metric("degraded", .int, "how many viewers got a movie, but no personal picks") {
      .int($0.audience?.degradedCount ?? 0)
    },
    Metric("locked_out", .int, "how many people couldn't sign in") {
      .int($0.audience?.signIns.outcomes.failedCount ?? 0)
    },
    Metric("survived", .int, "how many different services the monkey crashed without stopping movies") {
      run in
      let passedCrashes = run.experiments.filter { $0.isCrash && $0.verdict == .passed }
      return .int(Set(passedCrashes.map(\.victim)).count)
    },
  ]

  static let tables: [Table<StreamingService>] = [
    Table(
      "experiments", "the monkey's last 50 experiments",
      [
        FieldSchema("victim", .node, "the service that was taken down"),
        FieldSchema("begin", .time, "when the experiment began"),
        FieldSchema("group", .int, "how many viewers took part"),
        FieldSchema("errors", .int, "how many of them got an error"),
        FieldSchema("result", verdictType, "whether the hypothesis held"),
      ]
    ) { $0.experiments.map(\.tableRow) }
  ]

  static let invariants = [
    Invariant("once api has keys, a movie needs only playback and one edge", monitor: PlaybackMonitor())
  ]

  static var witness: (any Witness<Server>)? { SampleTimes<Server>() }

  static let progressProperties = [
    ProgressProperty<Server>("a movie starts", atLeastEvery: .seconds(1)) { servers in
      servers.lazy.compactMap(\.audience).first?.plays.outcomes.servedCount ?? 0
    }
  ]

  var recoveryTime: Duration {
    target == .nobody ? Self.defaultRecoveryTime : Self.defaultRecoveryTime + outage
  }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Schedule>) -> Server {
    var server = Server(settings: self)
    if id < Self.viewers { server.service = Service() }
    if id == Self.viewers { server.audience = Audience() }
    if id == Self.monkey { server.monkey = Monkey(power) }
    return server
  }

  func reconfigure(_ node: inout Server) {
    if node.settings != self { node.monkey?.schedule.isDue = true }
    node.settings = self
  }
}

extension StreamingService.Server {
  static let fields: [NodeField<Self>] = [
    NodeField("plays", .list(.percent), "on the viewers: whether their last 20 movies started") {
      $0.audience?.plays.outcomes.stripChart ?? .none
    },
    NodeField("errors", .int, "on the viewers: how many got an error instead of a movie") { node in
      node.audience.map { Value.int($0.plays.outcomes.failedCount) } ?? .none
    },
    NodeField("handled", .int, "on a service: requests served since it started") { node in
      node.service.map { Value.int($0.handledCount) } ?? .none
    },
    NodeField("tests", .node, "on the monkey: the target of its last experiment") { node in
      node.lastExperiment.map { Value.node($0.victim) } ?? .none
    },
    NodeField(
      "result", StreamingService.verdictType, "on the monkey: whether the hypothesis held in that experiment"
    ) { node in node.lastExperiment.map { Value.text($0.verdict.rawValue) } ?? .none },
  ]

  var badge: Badge {
    let isBad = audience?.plays.outcomes.recent.last == false || lastExperiment?.verdict == .refuted
    return Badge(tone: isBad ? .bad : .plain)
  }

  private var lastExperiment: StreamingService.Experiment? { monkey?.experiments.last }
}

extension Simulation<StreamingService> {
  var audience: StreamingService.Audience? { latestProcess(at: StreamingService.viewers)?.audience }

  var experiments: [StreamingService.Experiment] {
    latestProcess(at: StreamingService.monkey)?.monkey?.experiments ?? []
  }
}
