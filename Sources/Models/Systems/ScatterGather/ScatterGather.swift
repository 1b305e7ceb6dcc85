import Engine

/// A search engine that fans each query out to every shard, so it's only as fast as the slowest server.
///
/// The algorithm is in `ScatterGatherMachine.swift`.
///
/// The node `root` asks the shards and merges their results. `replicas` puts each shard on several servers.
/// If a shard hasn't responded after `hedge`, `root` sends a hedged request to its next replica and uses
/// whichever response arrives first. After `deadline`, it continues without the missing shards. With `dedupe
/// off` (the classic bug), `root` counts a second response for the same shard as a new shard, so it stops too
/// early and returns duplicate pages.
struct ScatterGather: System {
  var hedgeDelay = Duration.milliseconds(15)
  var deadline = Duration.milliseconds(500)
  var replicationFactor = 2
  var serverCount = 20
  var slowOnceIn = 20
  var dedupe = true

  static let normalServiceTime = Duration.milliseconds(10)
  static let slowServiceTime = Duration.milliseconds(200)
  /// How long the client and the front end wait for a search.
  static let searchTimeout = Duration.seconds(1)

  init() {}

  static let description = SystemDescription(
    name: "scatter-gather", version: 4, title: "Scatter-gather search",
    summary:
      "Each search fans out to all index servers, merges their results, and returns the top five pages.",
    sources: [
      "Barroso, Dean & Hölzle, Web Search for a Planet: The Google Cluster Architecture, IEEE Micro 23(2), "
        + "2003",
      "Dean & Barroso, The Tail at Scale, Communications of the ACM 56(2), 2013",
      "Robertson & Zaragoza, The Probabilistic Relevance Framework: BM25 and Beyond, 2009",
    ],
    omissions: "caching of frequent searches, and queuing (extra load doesn't slow a server down)",
    algorithmFile: "Systems/ScatterGather/ScatterGatherMachine.swift",
    nodes: (1...20).map { "n\($0)" } + ["lb", "web", "query", "root", "rank"], accepts: .count(7...105),
    clients: [Client(name: "user", near: "lb", timeout: searchTimeout)],
    examples: ["search majority vote", "search shared log"])

  static let latency = Duration.milliseconds(4)

  static let labels = Labels([.field("slow"): "slow searches"])

  static let parameters: [Parameter<ScatterGather>] = [
    .time(
      "hedge", label: "Hedge after", \.hedgeDelay, .zero...(.seconds(1)),
      "how long the aggregator waits before sending a hedged request to another replica"),
    .time(
      "deadline", \.deadline, .milliseconds(10)...(.milliseconds(900)),
      "how long the aggregator waits before returning partial results"),
    .count("replicas", \.replicationFactor, 1...3, "how many replicas each shard has"),
    .count("servers", \.serverCount, 1...1_000, "how many index servers are in use")
      .countingNodes(except: 5),
    .count("slow_once_in", \.slowOnceIn, 0...1_000, "one in this many responses takes 200 ms; 0 for none"),
    .flag(
      "dedupe", label: "Deduplicate", \.dedupe, "whether the aggregator drops duplicate responses for a shard"
    ),
  ]

  static let metrics: [Metric<ScatterGather>] = [
    Metric("searches", .int, "how many searches the metrics cover: the last 200 that reached web") {
      .int($0.searchLog.count)
    },
    Metric("slow", .percent, "searches that took over 100 ms or got no response") {
      $0.searchLog.slowShare
    },
    Metric("coverage", .percent, "the average share of shards a search covered") { $0.searchLog.coverage },
    Metric("extra_load", .percent, "extra requests beyond one per shard") {
      $0.searchLog.extraLoad
    },
  ]

  static let tables: [Table<ScatterGather>] = [
    Table(
      "latencies", "how long the last 200 searches that reached web took",
      [
        FieldSchema("up_to", .text, "this bucket's upper bound"),
        FieldSchema("searches", .int, "how many searches fell in this bucket"),
      ]
    ) { $0.searchLog.histogram },
    Table(
      "hits", "the top results of the last completed search, best first",
      [
        FieldSchema("page", .text, "its title"),
        FieldSchema("on", .node, "the index server that found it"),
      ]
    ) { run in
      (run.frontEnd?.lastResults?.pages ?? []).map { [.text("\($0)"), .node($0.server)] }
    },
  ]

  static let invariants = [
    Invariant<Machine>.atEachNode("no page is shown twice") {
      $0.frontEnd?.lastResults?.hasDuplicate != true
    },
    .atEachNode("a search reported as complete covered every shard") {
      $0.frontEnd?.lastResults?.seemsComplete != true || $0.frontEnd?.lastResults?.isComplete == true
    },
  ]

  static let eventualInvariants = [
    Invariant<Machine>("no server is left waiting on a search") { machines in
      machines.allSatisfy { $0.pendingCount == 0 }
    }
  ]

  /// The roles of the last five nodes. Raw values count back from the last node, which is 1, and all other
  /// nodes are index servers.
  enum Role: Int {
    case ranker = 1, aggregator, queryProcessor, frontEnd, loadBalancer

    /// Returns the index of the node with this role, which is negative if there are too few nodes.
    func index(nodeCount: Int) -> Int { nodeCount - rawValue }
  }

  /// Returns the servers that store a shard, in the order they're queried. Shards are numbered from 1.
  func replicas(of shard: Int, in nodes: [NodeID]) -> [NodeID] {
    let count = shardCount(in: nodes)
    return (0..<min(replicationFactor, count)).map { nodes[(shard - 1 + $0) % count] }
  }

  /// Returns the number of shards, which is one per index server in use.
  func shardCount(in nodes: [NodeID]) -> Int {
    min(serverCount, max(0, Role.loadBalancer.index(nodeCount: nodes.count)))
  }

  var settingConflicts: [String] {
    replicationFactor > serverCount ? ["A shard can't have more replicas than there are index servers"] : []
  }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Void>) -> Machine {
    Machine(id: id, nodes: nodes, settings: self)
  }

  func reconfigure(_ node: inout Machine) { node.settings = self }
}

extension Simulation<ScatterGather> {
  /// The front end's state, or its state when it crashed if it's down.
  var frontEnd: ScatterGather.FrontEnd? {
    let index = ScatterGather.Role.frontEnd.index(nodeCount: setup.roster.nodes.count)
    return index < 0 ? nil : latestProcess(at: NodeID(index))?.frontEnd
  }

  var searchLog: ScatterGather.SearchLog { frontEnd?.log ?? ScatterGather.SearchLog() }
}

extension ScatterGather {
  /// A user's search.
  enum Request: ClientRequest {
    case search([String])

    static var usages: [Usage] {
      [Usage("search", ["WORD", "[WORD...]"], "returns the five pages that best match these words")]
    }

    init?(words: [Word]) {
      guard words.first?.text == "search", words.count > 1 else { return nil }
      self = .search(words.dropFirst().map(\.text))
    }

    var effect: Operation.Effect { .none }
    var isReadOnly: Bool { true }
    var key: String? { nil }
    var input: Value? { nil }
  }
}
