import Engine
import Sampling
import Sessions
import Testing
import Wording

@testable import Systems

private let safety = Raft.Store.safety.map(\.name)

/// The rules of the paper, one by one. Most tests begin each election by hand: then all servers wait for at
/// least 30 s. A message takes 10 ms.
@Suite struct RaftTests {
  private func world(_ script: String, byHand: Bool = true, until end: String) throws -> any World {
    try play("raft", script + (byHand ? "\nset timeout 30s" : ""), until: end)
  }
  private func leaders(_ world: any World) -> [String] {
    world.nodes.filter { $0.condition == .up && $0.inspection?["role"] == .text("leader") }.map(\.name)
  }

  // MARK: Leader election (§5.2)

  @Test func `a server that hears no leader asks for votes, and leads with those of a majority`() throws {
    let script = "100ms crash n4\n100ms crash n5\n200ms fire n1 election"
    #expect(try world(script, until: "219ms").field("n1", "role") == .text("candidate"))
    let elected = try world(script, until: "220ms")
    #expect(leaders(elected) == ["n1"] && elected.field("n1", "term") == .int(1), "\(elected.story)")
    #expect(["n2", "n3"].allSatisfy { elected.field($0, "voted_for") == .text("n1") })
    let alone = try world(script + "\n150ms crash n3", until: "1s")
    #expect(leaders(alone) == [] && alone.field("n1", "votes") == .list([.text("n1"), .text("n2")]))
  }

  @Test func `there is a leader within a second of the start and of a crash`() throws {
    let start = try world("", byHand: false, until: "1s")
    let first = try #require(leaders(start).first, "\(start.story)")
    let after = try world("1s crash \(first)", byHand: false, until: "2s")
    #expect(leaders(after).count == 1 && leaders(after) != [first], "\(after.story)")
  }

  @Test func `a leader that is cut off believes that it leads, and harms nobody`() throws {
    let script = """
      100ms fire n1 election
      1s partition n1 n2 west | n3 n4 n5 east
      1100ms fire n3 election
      1200ms op west write cart book
      1200ms op east write cart lamp
      """
    let cut = try world(script, until: "4s")
    #expect(leaders(cut) == ["n1", "n3"], "\(cut.story)")
    #expect(cut.field("n1", "term") == .int(1) && cut.field("n3", "term") == .int(2))
    #expect(cut.operation(by: "west")?.status == .timeout && cut.operation(by: "east")?.status == .ok)
    let healed = try world(script + "\n4s heal", until: "5s")
    #expect(leaders(healed) == ["n3"] && healed.field("n1", "store") == .list([.text("cart=lamp")]))
    #expect(healed.column("client", of: "lost_acked") == [] && healed.violations == [])
  }

  @Test func `a server that lacks an acknowledged write cannot lead`() throws {
    let script = """
      100ms fire n1 election
      200ms isolate n5
      300ms op west write cart book
      400ms heal
      401ms fire n5 election
      """
    let safe = try world(script, until: "1s")
    #expect(leaders(safe) == [] && safe.field("n1", "term") == .int(2) && safe.violations == [])
    let off = try world(script + "\nset restriction off", until: "1s")
    #expect(leaders(off) == ["n5"] && off.column("client", of: "lost_acked") == [.text("west")])
    #expect(off.violations.contains(safety[3]), "\(off.story)")
  }

  @Test func `without chance in the timeouts all stand at once, and nobody is ever elected`() throws {
    let world = try world("set spread 0s", byHand: false, until: "10s")
    #expect(leaders(world) == [] && world.epoch ?? 0 > 60)
  }

  @Test func `a server that forgets its vote in a crash elects two leaders of one term`() throws {
    // n2 votes for n1, forgets it, and votes for n3. Neither n1 nor n3 hears of the other.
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
    #expect(world.violations.contains(safety[0]), "\(world.story)")
  }

  // MARK: Commitment (§5.4.2)

  /// Figure 8: a majority of the servers holds the entry `x=old`, and it is gone in the end all the same. The
  /// letters are those of the figure.
  static let figure8 = """
    set noop off
    100ms fire n1 election
    200ms op west write x first
    300ms partition n1 n2 west | n3 n4 n5     # (a) n1 leads, and copies x=old to n2 alone
    400ms op west write x old
    500ms crash n1
    600ms fire n5 election                    # (b) n5 leads by the votes of n3 and n4
    700ms isolate n5
    800ms op n5 write y new                   #     and takes another entry at the same place
    900ms crash n5
    1s heal
    1s restart n1
    1100ms fire n1 election                   #     n3 and n4 have voted in this term
    1200ms fire n1 election                   # (c) n1 leads again, and copies x=old to n3 and n4
    1500ms crash n1
    1600ms restart n5
    1700ms fire n5 election                   #     this term was n1's
    1800ms fire n5 election                   # (d) n5 leads, because its last entry is of a later term
    """

  @Test func `an entry of an old term is not safe because a majority holds it`() throws {
    let counted = try world(Self.figure8 + "\nset commit any_term", until: "3s")
    #expect(counted.column("value", of: "lost_acked") == [.text("old")], "\(counted.story)")
    let own = try world(Self.figure8, until: "3s")
    #expect(own.history[1].status == .ok && own.column("value", of: "lost_acked") == [], "\(own.story)")
    #expect(own.violations == [] && leaders(own) == [])
  }

  // MARK: Clients (§8)

  @Test func `a write that got no answer may be in no log, or committed`() throws {
    let script = """
      nodes n1 n2 n3 n4 n5
      client west near n1
      client east near n4
      100ms fire n1 election
      1s partition n1 n2 west | n3 n4 n5 east
      1100ms fire n4 election
      1200ms op west write cart book
      3s heal
      4s op east write cart lamp
      4015ms crash n4
      4100ms fire n3 election
      """
    let cut = try world(script, until: "2900ms")
    #expect(cut.column("logs", of: "writes") == [.int(2)], "\(cut.story)")
    let end = try world(script, until: "6s")
    #expect(end.column("status", of: "writes") == [.text("timeout"), .text("timeout")], "\(end.story)")
    #expect(end.column("logs", of: "writes") == [.int(0), .int(5)])
    #expect(end.column("committed", of: "writes") == [.bool(false), .bool(true)])
  }

  @Test(.long)
  func `a larger group takes fewer writes, because its leader has more answers to handle`() throws {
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
    let three = try throughput(of: "n1 n2 n3")
    let nine = try throughput(of: "n1 n2 n3 n4 n5 n6 n7 n8 n9")
    #expect(three > 200 && nine * 5 < three * 2, "three servers: \(three) a second, nine: \(nine)")
  }

  /// n1 leads so many servers. A message takes 5 ms, and 1 ms to send.
  private func sending(by count: Int, _ writes: String, until end: String) throws -> any World {
    let nodes = (1...count).map { "n\($0)" }.joined(separator: " ")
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
  @Test(.long, arguments: [(3, 500), (5, 250), (7, 167), (9, 125)])
  func `a leader that needs 1 ms for each message takes 1000 writes a second, shared by its followers`(
    _ servers: Int, _ expected: Int
  ) throws {
    let writes = "every 1ms from 200ms until 1500ms op c write cart book"
    let end = try sending(by: servers, writes, until: "1500ms")
    let throughputs = (expected - 2...expected + 2).map { Value.int($0) }
    #expect(throughputs.contains(try #require(end.global("throughput"))), "\(end.story.suffix(400))")
    #expect(end.violations == [])
  }

  @Test(arguments: [(3, 11), (9, 14)])
  func `a write waits until its majority has got a message, one after the other`(
    _ servers: Int, _ milliseconds: Int64
  ) throws {
    let end = try sending(by: servers, "220ms op c write cart book", until: "1s")
    let write = try #require(end.history.first)
    let answered = try #require(write.returned)
    // The way from the client to the leader and back takes 2 ms.
    #expect(answered - write.invoked == .milliseconds(2 + milliseconds), "\(end.story)")
  }

  @Test func `a write whose answer was lost takes effect once, although its client asks again`() throws {
    let script = "100ms fire n1 election\n200ms cut n1>west\n300ms op west write cart book"
    let once = try world(script + "\n600ms restore n1>west", until: "2s")
    #expect(once.history[0].status == .ok && once.history[0].attempts == 2 && once.violations == [])
    let twice = try world(script + "\nset sessions off", until: "2s")
    #expect(twice.violations == ["no write takes effect twice"], "\(twice.story)")
  }

  @Test func `a leader that answers reads alone may answer with an old value`() throws {
    let script = """
      100ms fire n1 election
      200ms op west write cart book
      1s partition n1 west | n2 n3 n4 n5 east
      1100ms fire n4 election
      1200ms op east write cart lamp
      2s op west read cart
      """
    let asked = try world(script, until: "5s")
    #expect(asked.history[2].status == .timeout && asked.rows(of: "stale_reads")?.count == 0)
    let alone = try world(script + "\nset reads local", until: "5s")
    #expect(alone.history[2].output == .text("book"))
    #expect(alone.column("value", of: "stale_reads") == [.text("book")], "\(alone.story)")
  }

  @Test func `a new leader knows what is committed only after an entry of its own term`() throws {
    // n1 crashes before it tells the others that the second write is committed.
    let script = """
      100ms fire n1 election
      200ms op west write cart book
      400ms op west write cart lamp
      422ms crash n1
      430ms fire n2 election
      500ms op east read cart
      """
    let safe = try world(script, until: "2s")
    #expect(safe.history.map(\.status) == [.ok, .ok, .ok] && safe.history[2].output == .text("lamp"))
    let off = try world(script + "\nset noop off", until: "2s")
    #expect(off.history[1].status == .ok && off.history[2].output == .text("book"), "\(off.story)")
  }
}

/// Servers that begin with given logs, as if all were switched on again at once.
private struct RaftWithLogs: System {
  static let description = Raft.description
  static let invariants = Raft.invariants
  var raft = Raft()
  var disks: [Raft.Store.Disk] = []

  /// A run that has just begun, in which nobody stands for election of its own accord.
  /// - Parameters:
  ///   - logs: for each server the terms of the entries in its log.
  ///   - terms: the current term of each server.
  static func world(
    _ logs: [[Int]], terms: [Int], votedFor: [Int: Int] = [:], seed: UInt64 = 1,
    _ change: (inout RaftRules) -> Void = { _ in }
  ) -> Simulation<RaftWithLogs> {
    var system = RaftWithLogs()
    system.raft.rules.timeout = .seconds(30)
    change(&system.raft.rules)
    system.disks = zip(logs, terms).enumerated().map { server, start in
      var disk = Raft.Store.Disk()
      disk.currentTerm = start.1
      disk.votedFor = votedFor[server].map(NodeID.init)
      for (place, term) in start.0.enumerated() {
        let command = KeyValueRequest.write(key: "k\(place + 1)", value: "v\(term)")
        disk.log.append(RaftEntry(term: term, command: command, serial: 1_000 * term + place))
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
  func adjust(_ node: inout Raft.Store) {}
}

extension Simulation<RaftWithLogs> {
  fileprivate var terms: [[Int]] { replicas.map { $0.disk?.log.entries.map(\.term) ?? [] } }
  fileprivate var leader: Int? { replicas.firstIndex { $0.process?.raft.role == .leader } }
  /// Lets a server stand for election, and waits a second.
  fileprivate mutating func elect(_ server: Int) throws {
    try apply(.fault(.fire(NodeID(server), timer: "election")), by: .script)
    run(until: now + .seconds(1))
  }
}

@Suite struct RaftLogTests {
  /// Figure 7: the leader of term 8, and followers that lack entries, have more, or both.
  static let figure7 = [
    [1, 1, 1, 4, 4, 5, 5, 6, 6, 6], [1, 1, 1, 4, 4, 5, 5, 6, 6], [1, 1, 1, 4],
    [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6], [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7], [1, 1, 1, 4, 4, 4, 4],
    [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
  ]
  static let sevens = Array(repeating: 7, count: 7)

  @Test func `a leader makes every log equal to its own, whatever was in it`() throws {
    var world = RaftWithLogs.world(Self.figure7, terms: Self.sevens)
    try world.elect(0)
    #expect(world.leader == 0 && world.violations == [])
    #expect(world.terms == Self.figure7.map { _ in Self.figure7[0] + [8] }, "\(world.story)")
  }

  @Test func `without the consistency check logs stay different, and servers apply different entries`() throws
  {
    var world = RaftWithLogs.world(Self.figure7, terms: Self.sevens) { $0.check = false }
    try world.elect(0)
    #expect(world.violations == [safety[2], safety[3], safety[4]], "\(world.story)")
  }

  @Test func `a server gets no vote of one whose log is newer than its own`() throws {
    // The logs of these are as new as those of a majority of the seven.
    let electable = [0, 1, 3, 4]
    for server in Self.figure7.indices {
      var world = RaftWithLogs.world(Self.figure7, terms: Self.sevens)
      try world.elect(server)
      #expect((world.leader == server) == electable.contains(server), "n\(server + 1): \(world.story)")
      #expect(world.violations == [])
    }
  }

  /// As etcd's test `TestLeaderElectionOverwriteNewerLogs` has it.
  @Test func `a leader with an older log keepsOnlyLastWrite newer entries that only a minority holds`() throws
  {
    // n3 was elected in term 2 by n4 and n5.
    var world = RaftWithLogs.world(
      [[1], [1], [2], [], []], terms: [1, 1, 2, 2, 2], votedFor: [2: 2, 3: 2, 4: 2])
    try world.elect(0)
    #expect(world.leader == nil)
    try world.elect(0)
    #expect(world.leader == 0 && world.terms == Array(repeating: [1, 3], count: 5), "\(world.story)")
  }

  // MARK: Figure 16

  /// How many milliseconds five servers are without a leader after a crash, in ascending order. As in the
  /// paper, all hear the last heartbeat at once, the logs have different lengths, and the crash comes at any
  /// time before the next heartbeat. It takes 3.5 to 10.5 ms to ask for a vote and get it.
  private func downtimes(spread: Duration, runs: Int) throws -> [Int] {
    try (0..<runs).map { run in
      let logs = [[1, 1, 1, 1, 1], [1, 1, 1, 1], [1, 1, 1], [1, 1], [1]]
      var world = RaftWithLogs.world(logs, terms: [1, 1, 1, 1, 1], seed: UInt64(run)) {
        $0.timeout = .milliseconds(150)
        $0.spread = spread
      }
      let delay = Delay.jitter(base: 3_500, spread: 1_750)
      try world.apply(.fault(.link(.all, LinkChange(delay: delay))), by: .script)
      try world.apply(.fault(.crash(NodeID(0), .plain)), by: .script)
      while world.leader == nil, world.now < Instant.zero + .seconds(10), world.step() {}
      return Int((world.now - .zero).inMicroseconds / 1_000) - run * 75 / runs
    }.sorted()
  }

  @Test(.long)
  func `five milliseconds of chance in the timeouts end most split votes, fifty end them soon`() throws {
    let five = try downtimes(spread: .milliseconds(5), runs: 200)
    #expect((250...400).contains(five[100]), "median \(five[100]) ms; the paper has 287 ms")
    let fifty = try downtimes(spread: .milliseconds(50), runs: 200)
    #expect(fifty[199] <= 750, "longest \(fifty[199]) ms; the paper has 513 ms in 1000 runs")
    #expect(fifty[100] < five[100])
    #expect(try downtimes(spread: .zero, runs: 3).allSatisfy { $0 > 9_900 })
  }
}

/// What random faults do to Raft with all its rules, and without one of them.
@Suite struct RaftChaosTests {
  private func chaos(_ settings: [(String, Value)] = [], kinds: [FaultKind]? = nil) throws -> Chaos {
    Chaos(
      try Catalog.netsplit.entry(named: "raft"), until: Instant.zero + .seconds(60),
      settings: settings.map { .set(parameter: $0.0, to: $0.1) }, kinds: kinds, demandsOrder: true)
  }

  /// Here n1 leads again, and a late answer to its first term comes.
  @Test(.long)
  func `an answer to a round of an earlier term confirms nothing to the leader of a later one`() throws {
    let violation = try chaos(kinds: [.duplicate, .reorder, .delay]).failure(of: 208)
    #expect(
      violation?.violation.sentence == nil,
      "reproduce: netsplit run raft --seed 208 --faults 208 --kinds duplicate,reorder,delay --until 60s")
  }

  @Test(.long, arguments: UInt64(0)..<6)
  func `no fault breaks a promise, and all answers are linearizable`(_ seed: UInt64) throws {
    let violation = try chaos().failure(of: seed)
    #expect(
      violation?.violation.sentence == nil,
      "reproduce: netsplit run raft --seed \(seed) --faults \(seed) --until 60s --linearizable")
  }

  struct Rule: Sendable, CustomTestStringConvertible {
    let name: String
    let off: Value
    let breaks: [String]
    /// The first seed that shows it, when this was written.
    let seed: UInt64
    var testDescription: String { "\(name)=\(off)" }
  }
  static let rules = [
    Rule(name: "restriction", off: .bool(false), breaks: [safety[3], safety[4]], seed: 0),
    Rule(name: "check", off: .bool(false), breaks: [safety[2], safety[3], safety[4]], seed: 25),
    Rule(name: "sessions", off: .bool(false), breaks: ["no write takes effect twice"], seed: 0),
    Rule(name: "reads", off: .text("local"), breaks: [HistoryGuarantee.staleReads.promise], seed: 31),
    Rule(
      name: "spread", off: .time(.zero), breaks: ["there is one leader, and every server follows it"],
      seed: 2),
  ]

  @Test(.long, arguments: rules)
  func `random faults find out that a rule is left out`(_ rule: Rule) throws {
    let chaos = try chaos([(rule.name, rule.off)])
    var found: Chaos.FailingSeed?
    for seed in rule.seed..<rule.seed + 40 where found == nil {
      let result = Result { () throws(ChaosObstacle) in try chaos.failure(of: seed) }
      if case .failure(.dials(_, let promise)) = result {
        // Without chance there is no leader, even where nothing fails.
        #expect(rule.breaks == [promise])
        return
      }
      found = try result.get()
    }
    let violation = try #require(found, "40 seeds show nothing")
    #expect(rule.breaks.contains(violation.violation.promise), "\(violation.violation.sentence)")
  }
}
