import Engine
import Foundation
import Sampling
import Sessions
import Testing

@testable import Systems

/// Tests each rule that `WebTiers` documents.
@Suite struct WebTiersTests {
  private static let system = "web-tiers"

  @Test func `the settings offer no more web servers than the run has`() throws {
    let world = try play(Self.system, "nodes users web1 web2 web3 db1 db2 lb1 lb2", until: "1ms")
    #expect(world.parameters.first { $0.name == "web" }?.rangeText == "1 to 3")
  }

  /// The invariant that accounts for every request relies on this.
  @Test func `only the first node has users`() {
    let nodes = WebTiers.description.nodes.indices.map { NodeID($0) }
    #expect(nodes.filter { WebTiers().boot($0, nodes: nodes, .first).users != nil } == [nodes[0]])
  }

  /// Runs 160 requests per second against web servers that share one database.
  private func withDatabase(_ settings: String..., then extraLines: String = "", until end: String = "10s")
    throws
    -> any World
  {
    let lines = ["set rate 160", "set databases 1"] + settings.map { "set \($0)" } + [extraLines]
    return try play(Self.system, lines.joined(separator: "\n"), until: end)
  }

  /// Runs 120 requests per second against four web servers behind a load balancer.
  private func withBalancer(_ settings: String..., then extraLines: String = "", until end: String = "20s")
    throws
    -> any World
  {
    let lines = ["set rate 120", "set balancers 1", "set databases 0", "set queue_cap 0"]
    return try play(
      Self.system, (lines + settings.map { "set \($0)" } + [extraLines]).joined(separator: "\n"), until: end)
  }

  /// Returns a metric as an integer, with times in milliseconds, or -1 if it has no value.
  private func metric(_ name: String, _ world: any World) -> Int {
    switch world.global(name) {
    case .int(let value): value
    case .time(let time): Int(time.inMicroseconds / 1_000)
    default: -1
    }
  }

  /// Returns a server's utilization in percent, or -1 if it has no value.
  private func utilization(_ node: String, _ world: any World) -> Int {
    if case .percent(let ppm) = world.field(node, "busy") { ppm / 10_000 } else { -1 }
  }

  @Test(.long) func `throughput grows with web servers until the database saturates`() throws {
    let pages = try [1, 2, 4, 8].map { metric("pages", try withDatabase("web \($0)")) }
    for (actual, expected) in zip(pages, [50, 100, 120, 120]) {
      #expect(abs(actual - expected) <= expected / 8, "\(pages)")
    }
    let eightServers = try withDatabase("web 8")
    #expect(utilization("db1", eightServers) >= 98 && utilization("web1", eightServers) < 80)
    #expect(
      eightServers.node("db1")?.inspection?.badge == "FULL"
        && eightServers.node("web1")?.inspection?.badge == "")
  }

  @Test(.long) func `a cache or a second database takes the load off the first one`() throws {
    #expect(metric("pages", try withDatabase("web 5", "cache on")) >= 145)
    #expect(metric("pages", try withDatabase("web 5", "databases 2")) >= 145)
  }

  @Test func `a full queue rejects requests immediately`() throws {
    let world = try withDatabase("web 1", "queue_cap 5")
    // Serving six requests takes 120 ms on average.
    #expect(metric("latency_p99", world) < 400)
    var run = try #require(world as? Simulation<WebTiers>)
    for _ in 0..<3 {
      let before = try #require(run.latestProcess(at: NodeID(0))?.users)
      run.run(until: run.now + .seconds(1))
      let after = try #require(run.latestProcess(at: NodeID(0))?.users)
      let failedCount = after.finishedCount - before.finishedCount - after.pagesLastSecond
      #expect(failedCount > 80)
    }
  }

  @Test(.long)
  func `round-robin overloads a slow server, and load-aware policies don't`() throws {
    let roundRobin = try withBalancer("policy round_robin", "slow_web 4")
    #expect(metric("latency_p99", roundRobin) >= 9_000 && metric("latency_p50", roundRobin) < 100)
    for policy in ["two_choices", "least_connections"] {
      let world = try withBalancer("policy \(policy)", "slow_web 4")
      #expect(metric("latency_p99", world) <= 2_000, "\(policy)")
      #expect(metric("pages", world) >= 105, "\(policy)")
    }
  }

  @Test(.long)
  func `a dead server does less harm than a slow one, because it fails the health check`() throws {
    let afterCrash = try withBalancer("policy round_robin", "slow_web 4", then: "1s crash web4")
    #expect(metric("latency_p99", afterCrash) <= 1_500 && metric("pages", afterCrash) >= 105)
    // The server gets requests again once it passes a health check.
    let afterRestart = try withBalancer(
      "policy round_robin", then: "1s crash web4\n5s restart web4", until: "10s")
    #expect(utilization("web4", afterRestart) > 20)
  }

  @Test func `more workers don't speed up a server whose disk is failing`() throws {
    let world = try withBalancer("policy round_robin", "slow_web 4", "workers 10", until: "6s")
    let pages = (0..<world.traceCount).compactMap {
      world.traceEvent($0).kind == .send ? world.traceEvent($0).message : nil
    }
    .count { $0.kind == "response" && world.roster.name($0.from) == "web4" }
    // The disk serves five requests per second.
    #expect((15...45).contains(pages) && utilization("web4", world) == 100)
  }

  @Test(arguments: ["balancers 1", "balancers 2", "databases 1", "web 8"])
  func `no setting changes a node's role`(_ setting: String) throws {
    let world = try play(Self.system, "set \(setting)\n500ms crash web1", until: "3s")
    let tiers = setting.hasPrefix("balancers") ? ["us", "lb", "we", "db"] : ["us", "we", "db"]
    let hops = (0..<world.traceCount).compactMap { world.traceEvent($0).message }.filter {
      $0.kind == "request"
    }
    .map { [$0.from, $0.to].map { String(world.roster.name($0).prefix(2)) } }
    #expect(Set(hops) == Set(zip(tiers, tiers.dropFirst()).map { [$0, $1] }))
    #expect(metric("pages", world) > 30)
  }

  @Test func `users arrive at the same times regardless of how they're served`() throws {
    func arrivalTimes(_ world: any World) -> [Int] {
      (0..<world.traceCount).filter {
        let event = world.traceEvent($0)
        return event.kind == .send && event.message?.kind == "request" && event.message?.from == NodeID(0)
      }.map { Int(world.traceEvent($0).time.microseconds) }
    }
    let oneServer = arrivalTimes(try withDatabase("web 1", until: "3s"))
    let eightServers = arrivalTimes(try withDatabase("web 8", "policy random", until: "3s"))
    #expect(oneServer.count > 400 && oneServer == eightServers)
  }

  // MARK: Random faults

  /// Returns each violation in these seeds, with the command that reproduces it.
  private func violations(_ options: String, _ settings: [Command], seeds: Range<UInt64>) throws
    -> [(guarantee: String, command: String)]
  {
    let entry = try Catalog.netsplit.entry(named: Self.system)
    let chaos = Chaos(entry, until: Instant(microseconds: 40_000_000), settings: settings, kinds: nil)
    return try seeds.flatMap { seed in
      let run = chaos.play(try chaos.plan(seed), seed: seed)
      return RunVerdict(of: run.world, requiresProgress: true).violations.map {
        ($0.guarantee, "netsplit run \(Self.system) --seed \(seed) --faults \(seed) --until 40s\(options)")
      }
    }
  }

  @Test(.long) func `tolerated faults violate no guarantee`() throws {
    let rate = Command.set(parameter: "rate", to: .int(20))
    let failures = try violations(" --set rate=20", [rate], seeds: 0..<8)
    #expect(failures.isEmpty, "\(failures)")
  }

  @Test(.long) func `with a slow server, round-robin violates the latency guarantee`() throws {
    let settings: [Command] = [
      .set(parameter: "policy", to: .text("round_robin")), .set(parameter: "slow_web", to: .int(4)),
    ]
    let failures = try violations(" --set policy=round_robin --set slow_web=4", settings, seeds: 0..<1)
    #expect(failures.map(\.guarantee) == ["p99 latency is under a second"], "\(failures)")
  }
}

/// Checks the simulated queues against textbook results from queueing theory.
@Suite(.long)
struct WebTiersTheoryTests {
  /// Returns the mean time from request to response, excluding 2 ms of network latency, as a multiple of the
  /// 20 ms mean service time.
  private func meanSojournTime(
    _ settings: String, web: Int = 1, rate: Int, seconds: Int, seed: UInt64 = 1
  ) throws -> Double {
    let nodes = ["users"] + (1...web).map { "web\($0)" } + ["db1", "db2", "lb1", "lb2"]
    let script = """
      nodes \(nodes.joined(separator: " "))
      set web \(web)
      set rate \(rate)
      set databases 0
      set queue_cap 0
      set timeout 1d
      \(settings)
      """
    let world = try play("web-tiers", seed: seed, script, until: "\(seconds)s")
    var sendTimes: [Int64] = []
    var receiveTimes: [Int64] = []
    for index in 0..<world.traceCount {
      let event = world.traceEvent(index)
      switch (event.kind, event.message?.kind) {
      case (.send, "request") where event.message?.from == NodeID(0):
        sendTimes.append(event.time.microseconds)
      case (.receive, "response") where event.message?.to == NodeID(0):
        receiveTimes.append(event.time.microseconds)
      default: break
      }
    }
    // The total doesn't depend on which response belongs to which request. The few requests that are still
    // outstanding are taken to be the latest ones.
    let totalTime = receiveTimes.reduce(0, +) - sendTimes.prefix(receiveTimes.count).reduce(0, +)
    return (Double(totalTime) / Double(receiveTimes.count) - 2_000) / 20_000
  }

  /// With one worker, W = 1 / (mu - lambda). With more, the waiting time follows from the Erlang C formula.
  @Test(
    arguments: Sample.of(
      [
        (workers: 1, rate: 25, expected: 2.0), (2, 50, 1.3333), (2, 80, 2.7778), (3, 120, 2.0787),
        (5, 200, 1.5541),
      ], every: 2)) func `a server behaves like an M/M/c queue`(
      _ workers: Int, _ rate: Int, _ expected: Double
    ) throws
  {
    let runs = try (UInt64(1)...3).map { seed in
      try meanSojournTime("set workers \(workers)", rate: rate, seconds: 24_000 / rate, seed: seed)
    }
    let mean = runs.reduce(0, +) / 3
    #expect(abs(mean - expected) < expected * 0.1, "\(runs), expected \(expected)")
  }

  /// At 80% load, four workers with one queue are M/M/4, and four servers chosen at random are each M/M/1.
  @Test func `one large server responds faster than small ones with the same capacity`() throws {
    let large = try meanSojournTime("set workers 4", rate: 160, seconds: 200)
    let small = try meanSojournTime("set policy random", web: 4, rate: 160, seconds: 200)
    #expect(abs(large - 1.7455) < 0.25 && abs(small - 5) < 0.75, "\(large) and \(small)")
  }

  /// Each worker serves 50 pages per second, and a server with w workers costs w(w + 1) / 2 coins.
  @Test(
    arguments: [(servers: 1, workers: 4, cost: 10), (2, 2, 6), (2, 3, 12), (4, 1, 4), (3, 2, 9), (5, 1, 5)])
  func `after a crash, throughput is the demand or the survivors' capacity`(
    _ servers: Int, _ workers: Int, _ cost: Int
  ) throws {
    let script = "set rate 180\nset databases 0\nset web \(servers)\nset workers \(workers)\n3s crash web1"
    var world = try play("web-tiers", script, until: "5500ms")
    var total = 0
    for _ in 0..<4 {
      world.run(until: world.now + .seconds(5))
      total += integer(world.global("pages"))
    }
    let throughput = total / 4
    let expected = min(180, (servers - 1) * workers * 50)
    #expect(abs(throughput - expected) <= expected / 15, "\(throughput), expected \(expected)")
    #expect(world.global("cost") == .int(cost))
  }

  /// In the limit of many servers at 80% load, the sojourn time is 5 with one random choice and 1.9474 with
  /// two. With 50 servers it's slightly higher.
  @Test func `two random choices match the supermarket model`() throws {
    let twoChoices = try meanSojournTime("set policy two_choices", web: 50, rate: 2_000, seconds: 10)
    #expect(abs(twoChoices - 1.9474) < 0.15, "\(twoChoices)")
    let leastConnections = try meanSojournTime(
      "set policy least_connections", web: 50, rate: 2_000, seconds: 5)
    #expect(leastConnections < twoChoices, "\(leastConnections)")
  }

  @Test func `one random choice performs like independent M/M/1 queues`() throws {
    let random = try meanSojournTime("set policy random", web: 10, rate: 250, seconds: 60)
    #expect(abs(random - 2) < 0.2, "\(random)")
    // Round-robin spaces out each server's requests more evenly than random choice does.
    let roundRobin = try meanSojournTime("set policy round_robin", web: 10, rate: 250, seconds: 60)
    #expect(roundRobin < random && roundRobin > 1, "\(roundRobin)")
  }
}
