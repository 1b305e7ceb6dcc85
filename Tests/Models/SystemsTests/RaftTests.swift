import Engine
import Sampling
import Sessions
import Testing

@testable import CoreSystems
@testable import Systems

private let safetyNames = Raft.Store.safetyInvariants.map(\.name)

/// Tests the rules of the Raft paper one by one.
///
/// Most tests trigger each election manually, and set the election timeout to 30 s so that no other election
/// starts. Messages take 10 ms.
@Suite struct RaftTests {
  private func world(_ script: String, manualElections: Bool = true, until end: String) throws
    -> any World
  {
    try play("raft", script + (manualElections ? "\nset timeout 30s" : ""), until: end)
  }

  private func leaders(_ world: any World) -> [String] {
    world.nodes.filter { $0.condition == .up && $0.inspection?["role"] == .text("leader") }.map(\.name)
  }

  // MARK: Leader election (§5.2)

  @Test func `a leader is elected within a second of startup or a leader crash`() throws {
    let afterStartup = try world("", manualElections: false, until: "1s")
    let firstLeader = try #require(leaders(afterStartup).first, "\(afterStartup.traceDump)")
    let afterCrash = try world("1s crash \(firstLeader)", manualElections: false, until: "2s")
    #expect(leaders(afterCrash).count == 1 && leaders(afterCrash) != [firstLeader], "\(afterCrash.traceDump)")
  }

  @Test func `a server that's missing an acknowledged write can't be elected`() throws {
    let script = """
      100ms fire n1 election
      200ms isolate n5
      300ms op west write cart book
      400ms heal
      401ms fire n5 election
      """
    let withRestriction = try world(script, until: "1s")
    #expect(
      leaders(withRestriction) == [] && withRestriction.field("n1", "term") == .int(2)
        && withRestriction.violations == [])
    let withoutRestriction = try world(script + "\nset restriction off", until: "1s")
    #expect(
      leaders(withoutRestriction) == ["n5"]
        && withoutRestriction.column("client", of: "lost_acked") == [.text("west")])
    #expect(withoutRestriction.violations.contains(safetyNames[3]), "\(withoutRestriction.traceDump)")
  }

  @Test func `without randomized timeouts, every election ends in a split vote`() throws {
    let world = try world("set spread 0s", manualElections: false, until: "10s")
    #expect(leaders(world) == [] && world.epoch ?? 0 > 60)
  }

  @Test func `a server that forgets its vote can elect two leaders in one term`() throws {
    // n2 votes for n1, forgets that in a crash, and votes for n3. n1 and n3 can't reach each other.
    let script = """
      nodes n1 n2 n3
      client c near n1
      cut n1-n3
      100ms fire n1 election
      125ms crash n2
      225ms restart n2
      230ms fire n3 election
      """
    #expect(try world(script, until: "1s").violations == [])
    let world = try world(script + "\nset persist_votes off", until: "1s")
    #expect(world.violations.contains(safetyNames[0]), "\(world.traceDump)")
  }

  // MARK: Commitment (§5.4.2)

  /// Figure 8: the entry `x=old` is lost even though a majority stored it. The letters match the figure's
  /// panels.
  static let figure8 = """
    set noop off
    100ms fire n1 election
    200ms op west write x first
    300ms partition n1 n2 west | n3 n4 n5     # (a) n1 is leader and replicates x=old only to n2
    400ms op west write x old
    500ms crash n1
    600ms fire n5 election                    # (b) n5 is elected by n3 and n4
    700ms isolate n5
    800ms op n5 write y new                   #     and appends a different entry at the same index
    900ms crash n5
    1s heal
    1s restart n1
    1100ms fire n1 election                   #     fails: n3 and n4 already voted in this term
    1200ms fire n1 election                   # (c) n1 is reelected and replicates x=old to n3 and n4
    1500ms crash n1
    1600ms restart n5
    1700ms fire n5 election                   #     fails: n1 already won this term
    1800ms fire n5 election                   # (d) n5 wins, because its last entry has a later term
    """

  @Test(arguments: ["1450ms", "1550ms"])
  func `a write isn't lost while a server that has it leads, or could be elected`(_ end: String) throws {
    let world = try world(Self.figure8 + "\nset commit any_term", until: end)
    #expect(world.history.contains { $0.input == .text("old") && $0.isAcknowledged })
    #expect(world.column("value", of: "lost_acked") == [])
  }

  // MARK: Clients (§8)

  @Test(.long)
  func `a larger cluster has lower throughput, because the leader handles more replies`() throws {
    func throughput(of nodes: String) throws -> Int {
      let script = """
        nodes \(nodes)
        client c near n1 timeout 20s
        link all 5ms
        set service 1ms
        100ms fire n1 election
        every 3ms from 200ms until 5s op c write cart book
        """
      guard case .int(let number)? = try world(script, until: "5s").global("throughput") else { return 0 }
      return number
    }
    let withThree = try throughput(of: "n1 n2 n3")
    let withNine = try throughput(of: "n1 n2 n3 n4 n5 n6 n7 n8 n9")
    #expect(
      withThree > 200 && withNine * 5 < withThree * 2,
      "writes per second: \(withThree) with three servers, \(withNine) with nine")
  }

  /// Runs a cluster of `serverCount` servers led by n1. Each message takes 1 ms to send and 5 ms to arrive.
  private func slowSendingCluster(serverCount: Int, writes: String, until end: String) throws -> any World {
    let nodes = (1...serverCount).map { "n\($0)" }.joined(separator: " ")
    let script = """
      nodes \(nodes)
      client c near n1 timeout 20s
      link all 5ms
      set sending 1ms
      100ms fire n1 election
      \(writes)
      """
    return try world(script, until: end)
  }

  @Test(
    .long, arguments: [(3, 500), (5, 250), (7, 167), (9, 125)])
  func `at 1 ms per message, throughput is 1000 divided by the number of followers`(
    _ servers: Int, _ expected: Int
  ) throws {
    let writes = "every 1ms from 200ms until 1500ms op c write cart book"
    let world = try slowSendingCluster(serverCount: servers, writes: writes, until: "1500ms")
    let throughputs = (expected - 2...expected + 2).map { Value.int($0) }
    #expect(throughputs.contains(try #require(world.global("throughput"))), "\(world.traceDump.suffix(400))")
    #expect(world.violations == [])
  }
}

/// A Raft cluster whose servers start with preset logs, as if they had all just restarted.
private struct RaftWithLogs: System {
  static let description = Raft.description
  static let invariants = Raft.invariants
  var raft = Raft()
  var disks: [Raft.Store.Disk] = []

  /// Returns a freshly started simulation in which no server times out on its own.
  ///
  /// - Parameters:
  ///   - logs: For each server, the terms of the entries in its log.
  ///   - terms: Each server's current term.
  ///   - votedFor: The votes already cast, from the voter's index to the candidate's.
  ///   - seed: The simulation's random seed.
  ///   - configure: Adjusts the servers' configuration.
  static func world(
    _ logs: [[Int]], terms: [Int], votedFor: [Int: Int] = [:], seed: UInt64 = 1,
    _ configure: (inout RaftConfig) -> Void = { _ in }
  ) -> Simulation<RaftWithLogs> {
    var system = RaftWithLogs()
    system.raft.config.electionTimeout = .seconds(30)
    configure(&system.raft.config)
    system.disks = logs.indices.map { server in
      var disk = Raft.Store.Disk()
      disk.currentTerm = terms[server]
      disk.votedFor = votedFor[server].map(NodeID.init)
      for (offset, term) in logs[server].enumerated() {
        let command = KeyValueRequest.write(key: "k\(offset + 1)", value: "v\(term)")
        disk.log.append(RaftEntry(term: term, command: command, serial: 1_000 * term + offset))
      }
      return disk
    }
    let roster = Roster(nodes: logs.indices.map { "n\($0 + 1)" })
    var world = Simulation(system, setup: Setup(seed: seed, roster: roster))
    world.run(until: .zero)
    return world
  }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Raft.Store.Disk>) -> Raft.Store {
    if case .first = power { return raft.boot(id, nodes: nodes, .restart(disks[id.index])) }
    return raft.boot(id, nodes: nodes, power)
  }

  func reconfigure(_ node: inout Raft.Store) {}
}

extension Simulation<RaftWithLogs> {
  /// The terms of the entries in each server's log.
  fileprivate var terms: [[Int]] { replicas.map { $0.disk?.log.entries.map(\.term) ?? [] } }

  fileprivate var leader: Int? { replicas.firstIndex { $0.process?.raft.role == .leader } }

  /// Makes a server start an election, then runs for one second.
  fileprivate mutating func elect(_ server: Int) throws {
    try apply(.fault(.fire(NodeID(server), timer: "election")), by: .script)
    run(until: now + .seconds(1))
  }
}

/// Tests log repair and elections, starting from logs that have diverged.
@Suite struct RaftLogTests {
  /// Figure 7: the logs of the term 8 leader and of followers with missing entries, extra entries or both.
  static let figure7 = [
    [1, 1, 1, 4, 4, 5, 5, 6, 6, 6], [1, 1, 1, 4, 4, 5, 5, 6, 6], [1, 1, 1, 4],
    [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6], [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7], [1, 1, 1, 4, 4, 4, 4],
    [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
  ]

  static let figure7Terms = Array(repeating: 7, count: 7)

  @Test func `a leader brings every follower's log in line with its own`() throws {
    var world = RaftWithLogs.world(Self.figure7, terms: Self.figure7Terms)
    try world.elect(0)
    #expect(world.leader == 0 && world.violations == [])
    #expect(world.terms == Self.figure7.map { _ in Self.figure7[0] + [8] }, "\(world.traceDump)")
  }

  @Test func `without the consistency check, servers apply different entries`() throws {
    var world = RaftWithLogs.world(Self.figure7, terms: Self.figure7Terms) { $0.consistencyCheck = false }
    try world.elect(0)
    #expect(world.violations == [safetyNames[2], safetyNames[3], safetyNames[4]], "\(world.traceDump)")
  }

  @Test func `a server doesn't vote for a candidate with an older log`() throws {
    // These servers' logs are at least as up to date as those of a majority.
    let electableServers = [0, 1, 3, 4]
    for server in Self.figure7.indices {
      var world = RaftWithLogs.world(Self.figure7, terms: Self.figure7Terms)
      try world.elect(server)
      #expect(
        (world.leader == server) == electableServers.contains(server), "n\(server + 1): \(world.traceDump)")
      #expect(world.violations == [])
    }
  }

  /// The scenario comes from etcd's `TestLeaderElectionOverwriteNewerLogs`.
  @Test func `a leader overwrites newer entries that only a minority has`() throws {
    // n3 was elected in term 2 by n4 and n5.
    var world = RaftWithLogs.world(
      [[1], [1], [2], [], []], terms: [1, 1, 2, 2, 2], votedFor: [2: 2, 3: 2, 4: 2])
    try world.elect(0)
    #expect(world.leader == nil)
    try world.elect(0)
    #expect(world.leader == 0 && world.terms == Array(repeating: [1, 3], count: 5), "\(world.traceDump)")
  }

  // MARK: Figure 16

  /// Returns how long a five-server cluster is leaderless after a crash in each run, in milliseconds, sorted.
  ///
  /// As in the paper, all servers receive the last heartbeat at the same time, their logs differ in length,
  /// and the crash happens at any point before the next heartbeat. A vote's round trip takes 3.5 to 10.5 ms.
  private func downtimes(spread: Duration, runs: Int) throws -> [Int] {
    try (0..<runs).map { run in
      let logs = [[1, 1, 1, 1, 1], [1, 1, 1, 1], [1, 1, 1], [1, 1], [1]]
      var world = RaftWithLogs.world(logs, terms: [1, 1, 1, 1, 1], seed: UInt64(run)) {
        $0.electionTimeout = .milliseconds(150)
        $0.electionJitter = spread
      }
      let delay = Delay.jitter(base: 3_500, spread: 1_750)
      try world.apply(.fault(.link(.all, LinkChange(delay: delay))), by: .script)
      try world.apply(.fault(.crash(NodeID(0), .plain)), by: .script)
      while world.leader == nil, world.now < Instant.zero + .seconds(10), world.step() {}
      return Int((world.now - .zero).inMicroseconds / 1_000) - run * 75 / runs
    }.sorted()
  }

  @Test(.long)
  func `5 ms of timeout jitter resolves most split votes, and 50 ms does so quickly`() throws {
    let with5ms = try downtimes(spread: .milliseconds(5), runs: 200)
    #expect((250...400).contains(with5ms[100]), "median \(with5ms[100]) ms; the paper reports 287 ms")
    let with50ms = try downtimes(spread: .milliseconds(50), runs: 200)
    #expect(with50ms[199] <= 750, "longest \(with50ms[199]) ms; the paper reports 513 ms in 1000 runs")
    #expect(with50ms[100] < with5ms[100])
    #expect(try downtimes(spread: .zero, runs: 3).allSatisfy { $0 > 9_900 })
  }
}

/// Tests Raft under random faults, both with every rule on and with one rule turned off.
@Suite(.long)
struct RaftChaosTests {
  private func chaos(_ settings: [(String, Value)] = [], kinds: [FaultKind]? = nil) throws -> Chaos {
    Chaos(
      try Catalog.netsplit.entry(named: "raft"), until: Instant.zero + .seconds(60),
      settings: settings.map { .set(parameter: $0.0, to: $0.1) }, kinds: kinds, requiresLinearizability: true)
  }

  @Test(arguments: UInt64(0)..<6)
  func `random faults violate no guarantee, and every history is linearizable`(_ seed: UInt64) throws {
    let failure = try chaos().failure(of: seed)
    #expect(
      failure?.violation.summary == nil,
      "reproduce: netsplit run raft --seed \(seed) --faults \(seed) --until 60s --linearizable")
  }

  /// A setting that turns off one of Raft's rules, and the guarantees that can fail as a result.
  struct DisabledRule: Sendable, CustomTestStringConvertible {
    let name: String
    let disabledValue: Value
    let violatedGuarantees: [String]
    /// The first seed that exposed the bug when this test was written.
    let seed: UInt64
    var testDescription: String { "\(name)=\(disabledValue)" }
  }

  static let disabledRules = [
    DisabledRule(
      name: "restriction", disabledValue: .bool(false), violatedGuarantees: [safetyNames[3], safetyNames[4]],
      seed: 0),
    DisabledRule(
      name: "check", disabledValue: .bool(false),
      violatedGuarantees: [safetyNames[2], safetyNames[3], safetyNames[4]], seed: 25),
    DisabledRule(
      name: "sessions", disabledValue: .bool(false), violatedGuarantees: ["no write takes effect twice"],
      seed: 0),
    DisabledRule(
      name: "reads", disabledValue: .text("local"), violatedGuarantees: [HistoryGuarantee.staleReads.summary],
      seed: 31),
    DisabledRule(
      name: "spread", disabledValue: .time(.zero),
      violatedGuarantees: ["there is one leader, and every server follows it"],
      seed: 2),
  ]

  @Test(arguments: disabledRules)
  func `random faults expose each missing rule`(_ rule: DisabledRule) throws {
    let chaos = try chaos([(rule.name, rule.disabledValue)])
    var firstFailure: Chaos.FailingSeed?
    for seed in rule.seed..<rule.seed + 40 where firstFailure == nil {
      let result = Result { () throws(ChaosError) in try chaos.failure(of: seed) }
      if case .failure(.unworkableSettings(_, let guarantee)) = result {
        // Without randomized timeouts, no leader is elected even in a run with no faults.
        #expect(rule.violatedGuarantees == [guarantee])
        return
      }
      firstFailure = try result.get()
    }
    let failure = try #require(firstFailure, "none of the 40 seeds exposed the bug")
    #expect(rule.violatedGuarantees.contains(failure.violation.guarantee), "\(failure.violation.summary)")
  }
}
