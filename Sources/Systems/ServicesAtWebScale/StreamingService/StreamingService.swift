import Engine

/// A streaming service that should survive the loss of any one dependency, and a chaos monkey that tests it.
///
/// Twenty viewers per second arrive at `api`. For each one, `api` gets recommendations from `recs` (which
/// calls `profile`), and then starts the movie on one of the video servers, `east` or `west`. `api` also
/// refreshes its configuration from `config` every second. There are three classic mistakes, all invisible
/// while every service is up:
///
/// - `fallback remote`: if `recs` fails, `api` gets the fallback list of popular movies from `profile`.
/// - `address cached`: `api` sticks with a video server for 30 s, even if it's unresponsive.
/// - `stale_config expire`: `api` refuses to use a configuration that's more than 6 s old.
///
/// The monkey waits for the steady state, in which at least 95% of viewers start a movie. Then it takes
/// `target` down for `outage`. With `blast_radius 100`, it crashes the node. With a smaller value, that
/// percentage of requests is tagged so that the target ignores them. The hypothesis is that playback still
/// works, and it's refuted if fewer than 95% of the affected viewers start a movie. With `abort on`, the
/// monkey then stops tagging requests and runs no more experiments, but it can't undo a crash. Changing any
/// setting schedules a new experiment.
struct StreamingService: System, Equatable {
  /// The service to take down. Each service's position in `allCases` is also its node index.
  enum Target: String, CaseIterable, Sendable {
    case nobody, recs, profile, config, east, west, random
  }

  enum Fallback: String, CaseIterable, Sendable { case remote, local }
  enum AddressPolicy: String, CaseIterable, Sendable { case cached, failover }
  enum StaleConfigPolicy: String, CaseIterable, Sendable { case expire, keep }

  var target = Target.nobody
  var blastRadius = 100
  var outage = Duration.seconds(3)
  var abortsOnFailure = true
  var fallback = Fallback.local
  var addressPolicy = AddressPolicy.failover
  var staleConfigPolicy = StaleConfigPolicy.keep

  // A node's index determines its role. Any additional nodes are idle.
  static let api = NodeID(0)
  static let recs = NodeID(1)
  static let profile = NodeID(2)
  static let config = NodeID(3)
  static let east = NodeID(4)
  static let west = NodeID(5)
  static let monkey = NodeID(6)
  static let services = [recs, profile, config, east, west]

  init() {}

  static let description = SystemDescription(
    name: "streaming-service", version: 2, title: "Chaos engineering",
    summary: "Movies should start even when any one service is down. Give the monkey a target to test that.",
    sources: [
      "Basiri et al., Chaos Engineering, IEEE Software 2016",
      "Basiri, Hochstein, Jones & Tucker, Automating Chaos Experiments in Production, ICSE-SEIP 2019",
    ],
    omissions: "noisy real traffic, api replicas, and Chaos Monkey's business-hours schedule",
    nodes: ["api", "recs", "profile", "config", "east", "west", "monkey"], stripField: "plays")

  static let latency = Duration.milliseconds(8)

  static let parameters: [Parameter<StreamingService>] = [
    .choice("target", \.target, "which service the monkey takes down; random tries each in turn"),
    .count("blast_radius", \.blastRadius, 5...100, "the percentage of viewers affected; 100 is a real crash"),
    .time("outage", \.outage, .seconds(1)...(.seconds(30)), "how long an experiment lasts"),
    .flag("abort", \.abortsOnFailure, "whether the monkey stops as soon as the hypothesis is refuted"),
    .choice("fallback", \.fallback, "whether the popular list comes from profile or from api itself"),
    .choice(
      "address", \.addressPolicy,
      "whether api sticks with a video server for 30 s or drops an unresponsive one"),
    .choice("stale_config", \.staleConfigPolicy, "what api does when it can't refresh its settings"),
  ]

  private static let verdictType = ValueType.symbol(Verdict.allCases.map(\.rawValue))

  static let metrics: [Metric<StreamingService>] = [
    Metric("failed", .int, "how many viewers got an error instead of a movie") {
      .int($0.outcomes?.failedCount ?? 0)
    },
    Metric("survived", .int, "how many different services the monkey crashed without harm") { run in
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
        FieldSchema("viewers", .int, "how many viewers took part"),
        FieldSchema("errors", .int, "how many of them got an error"),
        FieldSchema("result", verdictType, "whether the hypothesis held"),
      ]
    ) { $0.experiments.map(\.tableRow) }
  ]

  static let series: [Series<StreamingService>] = [
    Series("starts", "movies that started", unit: .perSecond, chart: "Starts") {
      $0.outcomes?.servedPerSecond.series(until: $0.now) ?? []
    }
  ]

  static let invariants = [
    Invariant("playback fails only if both video servers time out", monitor: PlaybackMonitor())
  ]

  static let progressProperties = [
    ProgressProperty<Server>("a movie starts", atLeastEvery: .seconds(1)) {
      $0.first?.frontEnd?.outcomes.servedCount ?? 0
    }
  ]

  var recoveryTime: Duration {
    target == .nobody ? Self.defaultRecoveryTime : Self.defaultRecoveryTime + outage
  }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Schedule>) -> Server {
    var server = Server(id: id, settings: self)
    if id == Self.api { server.frontEnd = FrontEnd(nodeCount: nodes.count) }
    if id == Self.monkey { server.monkey = Monkey(power) }
    server.hasProfile = nodes.contains(Self.profile)
    return server
  }

  func reconfigure(_ node: inout Server) {
    if node.settings != self { node.monkey?.schedule.isDue = true }
    node.settings = self
  }

  /// `api`, one of its dependencies, or the monkey.
  struct Server: Node {
    typealias Request = Never

    enum Message: NamedKinds {
      /// `request` and `response` carry a viewer's number or, in a call to `config`, the index of the `api`
      /// cache being refreshed. The node in `without` ignores the request.
      case request(Int, without: NodeID?), response(Int)
      /// Requests a report, and tells `api` which fault to inject from now on. The number identifies the
      /// experiment, and is 0 between experiments.
      case probe(Int, without: NodeID?, percent: Int)
      /// The outcomes for the experiment's viewers since the previous report.
      case report(Int, started: Int, failed: Int)
    }

    enum Timer: Hashable, NamedKinds {
      case viewer, timeout(Int), refresh, probe
    }

    let id: NodeID
    var settings: StreamingService
    var frontEnd: FrontEnd?
    var monkey: Monkey?
    /// Whether the scenario includes the `profile` node.
    var hasProfile = true
    var handledCount = 0

    var disk: Schedule { monkey?.schedule ?? Schedule() }

    static let fields: [NodeField<Server>] = [
      NodeField("plays", .list(.percent), "on api: whether playback started for its last 20 viewers") {
        $0.frontEnd?.outcomes.stripChart ?? .none
      },
      NodeField("errors", .int, "on api: how many viewers got an error instead of a movie") { node in
        node.frontEnd.map { Value.int($0.outcomes.failedCount) } ?? .none
      },
      NodeField("handled", .int, "on a service: requests served since it started") {
        StreamingService.services.contains($0.id) ? .int($0.handledCount) : .none
      },
      NodeField("tests", .node, "on the monkey: the target of its last experiment") { node in
        node.lastExperiment.map { Value.node($0.victim) } ?? .none
      },
      NodeField(
        "result", verdictType, "on the monkey: whether the hypothesis held in that experiment"
      ) { node in node.lastExperiment.map { Value.text($0.verdict.rawValue) } ?? .none },
    ]

    var badge: Badge {
      let isBad = frontEnd?.outcomes.recent.last == false || lastExperiment?.verdict == .refuted
      return Badge(tone: isBad ? .bad : .plain)
    }

    private var lastExperiment: Experiment? { monkey?.experiments.last }

    mutating func inheritStatistics(from previous: Server) {
      if let previousAPI = previous.frontEnd { frontEnd?.inheritStatistics(from: previousAPI) }
      if let previousMonkey = previous.monkey { monkey?.inheritStatistics(from: previousMonkey) }
    }

    mutating func start(_ io: inout Effects<Self>) {
      frontEnd?.start(&io)
      monkey?.start(settings, &io)
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .viewer: frontEnd?.admitViewer(settings, &io)
      case .timeout(let number): frontEnd?.handleTimeout(number, settings, &io)
      case .refresh: frontEnd?.refreshConfig(&io)
      case .probe: monkey?.tick(&io)
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .request(_, let victim) where victim == id: break
      case .request where id == StreamingService.recs:
        if hasProfile { io.send(message, to: StreamingService.profile) }
      case .request(let number, _):
        handledCount += 1
        io.send(.response(number), to: sender)
      case .response where id == StreamingService.recs:
        handledCount += 1
        io.send(message, to: StreamingService.api)
      case .response(let number): frontEnd?.handleResponse(number, from: sender, &io)
      case .probe(let number, let victim, let percent):
        frontEnd?.handleProbe(Injection(number: number, victim: victim, percent: percent), &io)
      case .report(let number, let started, let failed):
        monkey?.evaluateReport(number, started: started, failed: failed, settings, &io)
      }
    }
  }
}

extension Simulation<StreamingService> {
  fileprivate var outcomes: OutcomeCounter? { latestProcess(at: StreamingService.api)?.frontEnd?.outcomes }

  var experiments: [StreamingService.Experiment] {
    latestProcess(at: StreamingService.monkey)?.monkey?.experiments ?? []
  }
}
