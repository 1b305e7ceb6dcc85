import Engine
import Foundation
import Sampling
import Sessions
import Testing
import Wording

@testable import Systems

/// The rules of `WebTiers`' header.
@Suite struct WebTiersTests {
  private static let system = "web-tiers"
  /// 160 users a second, who come to web servers with one database.
  private func shop(_ settings: String..., then more: String = "", until end: String = "10s") throws
    -> any World
  {
    let nodes = "nodes users web1 web2 web3 web4 web5 web6 web7 web8 db1 db2"
    let lines = [nodes, "set rate 160", "set databases 1"] + settings.map { "set \($0)" } + [more]
    return try play(Self.system, lines.joined(separator: "\n"), until: end)
  }
  /// 120 users a second, and balancers before four web servers.
  private func balanced(_ settings: String..., then more: String = "", until end: String = "20s") throws
    -> any World
  {
    let lines = [
      "nodes users lb1 lb2 web1 web2 web3 web4", "set rate 120", "set balancers 1", "set queue_cap 0",
    ]
    return try play(
      Self.system, (lines + settings.map { "set \($0)" } + [more]).joined(separator: "\n"), until: end)
  }
  private func number(_ name: String, _ world: any World) -> Int {
    switch world.global(name) {
    case .int(let value): value
    case .time(let time): Int(time.inMicroseconds / 1_000)
    default: -1
    }
  }
  private func busy(_ node: String, _ world: any World) -> Int {
    if case .percent(let ppm) = world.field(node, "busy") { ppm / 10_000 } else { -1 }
  }

  @Test(.long) func `web servers add up until the database is full`() throws {
    let pages = try [1, 2, 4, 8].map { number("pages", try shop("web \($0)")) }
    for (found, expected) in zip(pages, [50, 100, 120, 120]) {
      #expect(abs(found - expected) <= expected / 8, "\(pages)")
    }
    let eight = try shop("web 8")
    #expect(busy("db1", eight) >= 98 && busy("web1", eight) < 80)
    #expect(eight.node("db1")?.inspection?.badge == "FULL" && eight.node("web1")?.inspection?.badge == "")
  }

  @Test(.long) func `a cache or a second database takes the load off the first one`() throws {
    #expect(number("pages", try shop("web 5", "cache on")) >= 145)
    #expect(number("pages", try shop("web 5", "databases 2")) >= 145)
  }

  @Test func `who finds a full queue is turned away at once`() throws {
    let world = try shop("web 1", "queue_cap 5")
    // Six requests are work for 120 ms on average.
    #expect(number("latency_p99", world) < 400)
    #expect(world.series("failed").dropFirst(2).allSatisfy { $0 > 80 })
  }

  @Test func `a larger web server costs more than small ones that do as much`() throws {
    #expect(number("cost", try shop("web 4", until: "1s")) == 9)
    #expect(number("cost", try shop("web 1", "workers 4", until: "1s")) == 15)
    #expect(number("pages", try shop("web 1", "workers 4", "cache on")) >= 145)
  }

  @Test(.long)
  func `in turn, a slow server gets as many requests as the others, and its users give up`() throws {
    let turns = try balanced("policy round_robin", "slow_web 4")
    #expect(number("latency_p99", turns) >= 9_000 && number("latency_p50", turns) < 100)
    for policy in ["two_choices", "least_connections"] {
      let world = try balanced("policy \(policy)", "slow_web 4")
      #expect(number("latency_p99", world) <= 2_000, "\(policy)")
      #expect(number("pages", world) >= 105, "\(policy)")
    }
  }

  @Test(.long)
  func `a dead server does less harm than a slow one, because it fails the health check`() throws {
    let dead = try balanced("policy round_robin", "slow_web 4", then: "1s crash web4")
    #expect(number("latency_p99", dead) <= 1_500 && number("pages", dead) >= 105)
    // It gets requests again once it has answered.
    let back = try balanced("policy round_robin", then: "1s crash web4\n5s restart web4", until: "10s")
    #expect(busy("web4", back) > 20)
  }

  @Test func `without its only balancer nobody gets a page, and a second one takes over`() throws {
    let alone = try balanced(then: "3s crash lb1", until: "10s")
    #expect(number("pages", alone) == 0)
    let pair = try balanced("balancers 2", then: "3s crash lb1", until: "12s")
    #expect(number("pages", pair) >= 105)
  }

  @Test func `users come at the same times whatever becomes of them`() throws {
    func come(_ world: any World) -> [Int] {
      (0..<world.traceCount).filter {
        let event = world.traceEvent($0)
        return event.kind == .send && event.message?.kind == "request" && event.message?.from == NodeID(0)
      }.map { Int(world.traceEvent($0).time.microseconds) }
    }
    let one = come(try shop("web 1", until: "3s"))
    let eight = come(try shop("web 8", "policy random", until: "3s"))
    #expect(one.count > 400 && one == eight)
  }

  // MARK: Random faults

  private func violations(_ options: String, _ settings: [Command], seeds: Range<UInt64>) throws
    -> [(promise: String, command: String)]
  {
    let entry = try Catalog.netsplit.entry(named: Self.system)
    let chaos = Chaos(entry, until: Instant(microseconds: 40_000_000), settings: settings, kinds: nil)
    return try seeds.flatMap { seed in
      let run = chaos.play(try chaos.plan(seed), seed: seed)
      return RunVerdict(of: run.world, demandsProgress: true).violations.map {
        ($0.promise, "netsplit run \(Self.system) --seed \(seed) --faults \(seed) --until 40s\(options)")
      }
    }
  }
  @Test(.long) func `no fault that it survives breaks a promise`() throws {
    let rate = Command.set(parameter: "rate", to: .int(20))
    let found = try violations(" --set rate=20", [rate], seeds: 0..<8)
    #expect(found.isEmpty, "\(found)")
  }
  @Test(.long) func `with a slow server, to give in turn breaks the promise to the users`() throws {
    let settings: [Command] = [
      .set(parameter: "policy", to: .text("round_robin")), .set(parameter: "slow_web", to: .int(4)),
    ]
    let found = try violations(" --set policy=round_robin --set slow_web=4", settings, seeds: 0..<1)
    #expect(found.map(\.promise) == ["p99 latency is under a second"], "\(found)")
  }
}

/// The figures of the textbooks, which the queues have to give: D4 and D5 of the oracles.
@Suite struct WebTiersTheoryTests {
  /// The mean time from a request to its page, without the two messages of 1 ms, in units of a server's mean
  /// work of 20 ms.
  private func sojourn(
    _ settings: String, web: Int = 1, rate: Int, seconds: Int, seed: UInt64 = 1
  ) throws -> Double {
    let nodes = ["users"] + (1...web).map { "web\($0)" } + ["db1", "db2"]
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
    var sent: [Int64] = []
    var received: [Int64] = []
    for index in 0..<world.traceCount {
      let event = world.traceEvent(index)
      switch (event.kind, event.message?.kind) {
      case (.send, "request") where event.message?.from == NodeID(0): sent.append(event.time.microseconds)
      case (.receive, "response") where event.message?.to == NodeID(0):
        received.append(event.time.microseconds)
      default: break
      }
    }
    // The sum of the stays needs no pairs. The few who are still there at the end came last.
    let all = received.reduce(0, +) - sent.prefix(received.count).reduce(0, +)
    return (Double(all) / Double(received.count) - 2_000) / 20_000
  }

  /// W = 1 / (mu - lambda) for one worker. For more, Erlang's C formula gives the waiting.
  @Test(
    .long,
    arguments: [
      (workers: 1, rate: 25, expected: 2.0), (2, 50, 1.3333), (2, 80, 2.7778), (3, 120, 2.0787),
      (5, 200, 1.5541),
    ]) func `a server is the queue M/M/c`(_ workers: Int, _ rate: Int, _ expected: Double) throws
  {
    let runs = try (UInt64(1)...3).map { seed in
      try sojourn("set workers \(workers)", rate: rate, seconds: 24_000 / rate, seed: seed)
    }
    let found = runs.reduce(0, +) / 3
    #expect(abs(found - expected) < expected * 0.1, "\(runs), expected \(expected)")
  }

  /// For very many servers at 80 % load: 5 with one random choice, 1.9474 with two. With 50 servers it is a
  /// little more.
  @Test(.long) func `two random choices give the waiting of the supermarket model`() throws {
    let two = try sojourn("set policy two_choices", web: 50, rate: 2_000, seconds: 10)
    #expect(abs(two - 1.9474) < 0.15, "\(two)")
    let least = try sojourn("set policy least_connections", web: 50, rate: 2_000, seconds: 5)
    #expect(least < two, "\(least)")
  }
  @Test(.long) func `one random choice is as bad as a queue of one's own`() throws {
    let random = try sojourn("set policy random", web: 10, rate: 250, seconds: 60)
    #expect(abs(random - 2) < 0.2, "\(random)")
    // In turn, the requests come to each server more evenly than by chance.
    let turns = try sojourn("set policy round_robin", web: 10, rate: 250, seconds: 60)
    #expect(turns < random && turns > 1, "\(turns)")
  }
}
