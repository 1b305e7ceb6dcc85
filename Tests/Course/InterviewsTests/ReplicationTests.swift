import Engine
import Sampling
import Sessions
import Systems
import Testing

@testable import Interviews

@Suite struct ReplicationTests {
  /// What becomes of one shard when some of its copies fail at once.
  struct Case: Sendable {
    let copies: Int
    let mode: String
    var hasFailover = true
    /// The copies that fail. The primary is `a`.
    let victims: String
    /// Whether they're cut off, instead of being destroyed.
    var isPartition = false
    let resumes: Bool
    /// Whether acknowledged writes are lost, or nil if no primary is left to ask.
    let loses: Bool?

    func faults(among names: [String]) -> [Fault] {
      let nodes = victims.compactMap { names.firstIndex(of: "db1\($0)") }.map(NodeID.init)
      return isPartition ? [.isolate(nodes)] : nodes.map { .crash($0, .wipe) }
    }
  }

  static let cases = [
    Case(copies: 1, mode: "sync", victims: "a", resumes: false, loses: nil),
    Case(copies: 2, mode: "sync", victims: "a", resumes: true, loses: false),
    Case(copies: 2, mode: "sync", victims: "a", isPartition: true, resumes: true, loses: false),
    Case(copies: 2, mode: "sync", victims: "b", resumes: false, loses: false),
    Case(copies: 2, mode: "sync", hasFailover: false, victims: "a", resumes: false, loses: nil),
    Case(copies: 2, mode: "async", victims: "a", resumes: true, loses: true),
    Case(copies: 2, mode: "async", victims: "a", isPartition: true, resumes: true, loses: true),
    Case(copies: 2, mode: "async", victims: "b", resumes: true, loses: false),
    Case(copies: 3, mode: "sync", victims: "a", resumes: true, loses: false),
    Case(copies: 3, mode: "sync", victims: "a", isPartition: true, resumes: true, loses: false),
    Case(copies: 3, mode: "sync", victims: "b", resumes: true, loses: false),
    Case(copies: 3, mode: "sync", victims: "ab", resumes: false, loses: nil),
    Case(copies: 3, mode: "sync", victims: "bc", resumes: false, loses: false),
    Case(copies: 3, mode: "async", victims: "a", resumes: true, loses: true),
    Case(copies: 3, mode: "async", victims: "bc", resumes: true, loses: false),
  ]

  @Test(arguments: cases) func `a design follows the table`(row: Case) throws {
    let tickets = try brief("ticket-sales")
    let design = try tickets.design(
      changing: "shards: 1", "replicas us-east: \(row.copies - 1)", "replication: \(row.mode)",
      "failover: \(row.hasFailover ? "on" : "off")")
    var run = TestRun(design, round: tickets.round.with(), seed: 0)
    run.advance(by: .seconds(11))
    for fault in row.faults(among: run.deployment.machines.map(\.name)) { run.inject(fault) }
    let report = run.finish()
    #expect(run.visits.contains { $0.isAcknowledged && $0.start.second > 12 } == row.resumes)
    if let loses = row.loses { #expect(try report.finding("durability buy").passes != loses) }
  }

  @Test(.long, arguments: ["ranges", "counter"])
  func `an asynchronous failover can repeat a counter's codes, but not a range`(codes: String) throws {
    let shortener = try brief("url-shortener")
    let design = try shortener.design(changing: "codes save: \(codes)", "replication: async")
    var run = TestRun(design, round: shortener.round.with(), seed: 0)
    run.advance(by: .seconds(11))
    // A web server that restarts needs a new range.
    for node in run.deployment.nodes(.web) {
      run.inject(.crash(node, .plain))
      run.inject(.restart(node))
    }
    run.advance(by: .milliseconds(190))
    run.inject(.crash(run.deployment.shards[0][0], .wipe))
    #expect(try run.finish().finding("unique-codes save").passes == (codes == "ranges"))
  }

  @Test(.long) func `a hot row's stated capacity depends on which copy died`() throws {
    let shortener = try brief("url-shortener")
    let design = try shortener.design(
      changing: "codes save: counter", "replication: sync", "replicas us-east: 0")
    var run = TestRun(design, round: shortener.round.with(only: .replicaCrash), seed: 0)
    let episode = try #require(run.deployment.episodes.first)
    run.advance(by: episode.period.lowerBound + .seconds(1) - run.now)
    let survivors = run.deployment.shards[0].filter { run.simulation.condition(of: $0) == .up }
    // Each commit takes a round trip from us-east: 80 ms to Europe, or 180 ms to Asia.
    let expected = survivors.map(run.deployment.region).contains(.europe) ? 12 : 5
    run.advance(by: episode.period.upperBound - run.now)

    let save = try #require(shortener.round.endpointIndex("save"))
    let result = DesignEvidence.Measurement(text: "", passes: false, episode: episode)
    let reason = FailureAnalysis(run: run, endpoint: save, result: result).reason(for: .latency)
    #expect(reason.split { !$0.isNumber }.last.flatMap { Int($0) } == expected, "\(reason)")
  }

  @Test(arguments: cases) func `the shop follows the table`(row: Case) throws {
    let names = ["users", "web1"] + "abc".prefix(row.copies).map { "db1\($0)" }
    let lines = [
      "system shop", "seed 1", "nodes " + names.joined(separator: " "), "set buying 100", "set rate 20",
      "set query_time 5ms", "set ship_every 1s", "set replication \(row.mode)",
      "set failover \(row.hasFailover ? "auto" : "manual")",
    ]
    var reader = ScenarioReader(systems: .netsplit)
    for (number, line) in zip(1..., lines) { try reader.read(line, line: number) }
    let run = try Run(
      name: "test", scenario: reader.finish(), branches: Branches(end: Position(parsing: "3800ms")))
    var world = WorldDriver(playing: run).world
    for fault in row.faults(among: names) { try world.apply(.fault(fault), by: .script) }
    world.run(until: .zero + .seconds(18))
    let failed = try #require(world.global("failed"))
    world.run(until: .zero + .seconds(20))
    #expect((world.global("failed") == failed) == row.resumes)
    if let loses = row.loses { #expect((world.global("lost_writes") != .int(0)) == loses) }
  }

  @Test(.long, arguments: briefIDs, [1, 2])
  func `synchronous copies stay safe under any faults, and recover`(id: String, replicas: Int) throws {
    let brief = try brief(id)
    var design = try brief.design(changing: "replication: sync", "shards: 2")
    for choice in brief.round.choices where choice.id.hasPrefix("replicas") {
      design[choice] = choice.id.hasSuffix(brief.round.regions[1].rawValue) ? "\(replicas)" : "0"
    }
    var round = brief.round
    round.disruptions = Array(repeating: .nothing, count: 3)
    for index in round.endpoints.indices { round.endpoints[index].rate /= 10 }
    round.requirements = round.requirements
      .filter {
        [.durability, .uniqueCodes, .neverSoldTwice, .neverAppliedTwice, .balanced].contains($0.kind)
      }
      .map { Requirement(kind: $0.kind, endpoint: $0.endpoint, limit: 0) }
    for seed in 0..<UInt64(Sample.count(1, full: 20)) {
      var run = TestRun(design, round: round, seed: seed)
      batter(&run)
      #expect(run.finish().failures.map(\.id) == [], "seed \(seed)")
      let last = run.visits.filter { $0.start > run.deployment.closingTime - .seconds(2) }
      #expect(!last.isEmpty && last.allSatisfy { $0.answer != nil }, "seed \(seed)")
    }
  }

  /// Injects random faults for about 30 seconds, and then repairs everything.
  private func batter(_ run: inout TestRun) {
    var random = Random(seed: run.seed, stream: "faults")
    let (nodes, core) = (run.deployment.ids, run.deployment.shards[0] + [run.deployment.monitor])
    let repairs = [Fault.heal] + nodes.map(Fault.restart) + run.deployment.geography
    run.advance(by: .seconds(11))
    run.inject(.crash(random.element(of: core), .wipe))
    while run.now.second < 40 {
      run.advance(by: random.duration(.zero ... .seconds(2)))
      let node = random.element(of: random.below(3) == 0 ? nodes : core)
      let other = random.element(of: core.filter { $0 != node })
      let options = [
        [.crash(node, .plain)], [.isolate([node])], [.cut(.one(from: node, to: other))],
        [.freeze(node, for: .seconds(2))], repairs, repairs,
      ]
      for fault in random.element(of: options) { run.inject(fault) }
    }
    for fault in repairs { run.inject(fault) }
  }
}
