import Engine

/// A service in two regions, put together from parts within a budget, and tried for two minutes.
///
/// Users ask web servers, and web servers ask stores. Each parameter adds a part that a lesson has
/// introduced. With `crashes`, a monkey strikes ten times. Thieves forge requests. The load is fourfold in
/// the second minute. The `brief` says what users do and what is promised to them. With `replication quorum`,
/// no cache and no queue, the operations are linearizable. Each of the other choices gives that up.
struct Workshop: System {
  enum Copying: String, CaseIterable, Sendable { case async, quorum }
  /// The promise that the builder expects to break.
  enum Bet: String, CaseIterable, Sendable {
    case unsaid, nothing, availability, consistency, latency, security
  }
  var brief = Brief.bank
  var servers = 1
  var replicas = 1
  var shards = 1
  var copying = Copying.quorum
  var balancer = false
  var cache = false
  var breaker = false
  var queue = false
  var identity = false
  var bet = Bet.unsaid
  var crashes = false

  /// When the load rises, when the last user has come, and when the test is over, in microseconds.
  static let rush: Int64 = 60_000_000
  static let closing: Int64 = 117_000_000
  static let end: Int64 = 120_000_000
  /// The seconds at which the monkey strikes. The gaps are for the partitions of a scenario.
  static let strikes: [Int64] = [4, 12, 20, 44, 52, 64, 72, 80, 104, 110]
  /// The seconds at which the furnace in the east becomes too hot.
  static let fires: [Int64] = [34, 94]

  init() {}
  static let description = SystemDescription(
    name: "workshop", version: 3, title: "System design workshop",
    summary: "Pick components within a budget, then test them with two minutes of crashes and heavy traffic.",
    sources: [
      "Attiya, Bar-Noy & Dolev, Sharing Memory Robustly in Message-Passing Systems, JACM 1995",
      "Abadi, Consistency Tradeoffs in Modern Distributed Database System Design, IEEE Computer 2012",
      "Nygard, Release It!, 2007",
    ],
    leftOut: "disk loss, multi-key transactions, and changing the design while it runs",
    shape: .regions,
    nodes: ["users1", "users2", "web1", "web2", "web3", "web4", "a1", "a2", "a3", "b1", "b2", "b3", "monkey"])
  static let latency = Duration.milliseconds(2)
  static let parameters: [Parameter<Workshop>] = design.map(\.beforeStart)
  private static let design: [Parameter<Workshop>] = [
    .choice("brief", \.brief, "what you're building, with its SLOs and budget"),
    .count("servers", \.servers, 1...4, "web servers, alternating between west and east; 2 coins each"),
    .flag("balancer", \.balancer, "users fail over if a web server is silent for 0.1 s; 1 coin"),
    .count("replicas", \.replicas, 1...3, "stores with the same data: west, east, west; 2 coins each"),
    .choice("replication", \.copying, "async uses one replica and syncs later; quorum waits for a majority"),
    .count(
      "shards", \.shards, 1...2, "2 splits data and load between stores a and b; twice the stores"),
    .flag("cache", \.cache, "web servers cache responses for 10 s, or while stores are down; 1 coin"),
    .flag("breaker", \.breaker, "while stores are down, requests fail fast, not after 1 s; 1 coin"),
    .flag("queue", \.queue, "web servers log a write, acknowledge it, and forward it later; 1 coin"),
    .flag("auth", \.identity, "web servers authenticate requests and reject attackers; 1 coin"),
    .flag("crashes", \.crashes, "whether a monkey crashes a machine ten times in two minutes"),
    .choice("bet", \.bet, "your prediction: an SLO this design will miss, or nothing"),
  ]
  static let series: [Series<Workshop>] = [
    Series("answered", "requests served", unit: .perSecond, chart: "Requests") {
      $0.eachSecond(isAnswered: true)
    },
    Series("unanswered", "failed requests", unit: .perSecond, chart: "Requests") {
      $0.eachSecond(isAnswered: false)
    },
  ]
  static let invariants = [
    Invariant<Machine>("the bank never returns a stale balance or loses a write") { machines in
      // The users come first, unless they are down.
      guard machines.count >= 2, machines[0].design.brief == .bank else { return true }
      let one = machines[0].users
      let other = machines[1].users
      return !one.isLastOutdated(beside: other) && !other.isLastOutdated(beside: one)
    },
    Invariant("with auth on, no attacker is served") { machines in
      machines.first?.design.identity != true
        || !machines.prefix(2).contains { $0.users.visits.last?.isTheft == true }
    },
  ]
  /// The audit compares the times of both regions, so it needs clocks that do not drift.
  static let survives = FaultKind.usual.filter { $0 != .clock }

  /// In coins.
  var cost: Int {
    2 * (servers + replicas * shards) + [balancer, cache, breaker, queue, identity].count { $0 }
  }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Machine.Disk>) -> Machine {
    // With other nodes than the usual ones, nobody would know whom to ask.
    var machine = Machine(role: nodes.count == Role.all.count ? Role.all[id.index] : nil, design: self)
    if case .restart(let disk) = power { machine.restore(disk) }
    return machine
  }
  func adjust(_ node: inout Machine) { node.design = self }
}

// MARK: Who stands where

extension Workshop {
  /// What a node does. Those with an even index stand in the west, the others in the east.
  enum Role: Equatable, Sendable {
    case users(Int), server(Int), store(shard: Int, replica: Int), monkey

    /// In the order of the nodes.
    static let all: [Role] =
      [.users(0), .users(1)] + (0..<4).map(Role.server)
      + (0..<6).map { Role.store(shard: $0 / 3, replica: $0 % 3) } + [.monkey]
  }
  func uses(_ role: Role) -> Bool {
    switch role {
    case .users: true
    case .monkey: false
    case .server(let index): index < servers
    case .store(let shard, let replica): shard < shards && replica < replicas
    }
  }
  /// The web servers, those of the region first. They take turns in being the very first.
  func webServers(near region: Int, turn: Int = 0) -> [NodeID] {
    Self.nearestFirst(servers, region, turn).map { NodeID(2 + $0) }
  }
  /// The stores of a shard, those of the region first.
  func stores(of shard: Int, near region: Int = 0) -> [NodeID] {
    Self.nearestFirst(replicas, region, 0).map { NodeID(6 + 3 * shard + $0) }
  }
  private static func nearestFirst(_ count: Int, _ region: Int, _ turn: Int) -> [Int] {
    let near = Array(stride(from: region, to: count, by: 2))
    return (turn % 2 == 0 ? near : near.reversed()) + stride(from: 1 - region, to: count, by: 2)
  }
}

extension Simulation<Workshop> {
  /// All machines as they were last, also those that are down.
  var machines: [Workshop.Machine] { replicas.compactMap { process(lastAt: $0.id) } }

  fileprivate func eachSecond(isAnswered: Bool) -> [Int] {
    var counts = EachSecond()
    for visit in Workshop.Audit(machines).visits where visit.outcome.isAnswer == isAnswered {
      counts.count(at: visit.end)
    }
    return counts.series(until: now)
  }
}
