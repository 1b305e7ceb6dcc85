import Engine
import Sampling
import Sessions
import Testing
import Wording

@testable import Systems

/// Runs `Workshop` designs through the scenario from the `design-your-own` lesson.
@Suite struct WorkshopTests {
  private static let bank = "servers 2, balancer on, replicas 3, shards 2, auth on"
  private static let asyncReplicas = "servers 2, balancer on, replicas 2, replication async"

  /// A passing design for each brief.
  private static let designs = [
    "bank": bank, "chat": asyncReplicas, "video": asyncReplicas + ", cache on, auth on",
    "sensors": "servers 2, balancer on, queue on, auth on",
  ]

  private func runScenario(_ brief: String, _ design: String) throws -> any World {
    let script = """
      nodes \(Workshop.description.nodes.joined(separator: " "))
      region west users1 web1 web3 a1 a3 b1 b3
      region east users2 web2 web4 a2 b2 monkey
      link west-east 40ms
      set crashes on
      set brief \(brief)
      set \(design.replacing(", ", with: "\nset "))
      28s partition west | east
      40s heal
      88s partition west | east
      100s heal
      """
    return try play("workshop", seed: 44, script, until: "120s")
  }

  private func missedSLOs(_ brief: String, _ design: String) throws -> [String] {
    let rows = try #require(try runScenario(brief, design).rows(of: "slos"))
    return rows.filter { $0[2] != .text("met") }.map(\.[0].description)
  }

  @Test(.long, arguments: Workshop.Brief.allCases.map(\.rawValue))
  func `each reference design passes its own brief and fails the others`(_ brief: String) throws {
    for (intendedBrief, design) in Self.designs {
      let missed = try missedSLOs(brief, design)
      #expect(missed.isEmpty == (intendedBrief == brief), "the design for \(intendedBrief) misses \(missed)")
    }
  }

  @Test(
    .long,
    arguments: [
      ("servers 1", "availability"), ("balancer off", "availability"), ("replicas 2", "availability"),
      ("replication async", "consistency"), ("cache on", "consistency"), ("queue on", "consistency"),
      ("auth off", "security"),
    ]) func `one wrong component makes the bank miss an SLO`(_ change: String, _ slo: String) throws
  {
    #expect(try missedSLOs("bank", "\(Self.bank), \(change)").first == slo)
  }

  @Test(
    .long,
    arguments: [
      ("bank", "replicas 3"), ("bank", "replicas 3, servers 3"), ("bank", "replicas 3, breaker on"),
      ("chat", "replicas 2, replication async, queue on"), ("chat", "replicas 3, replication async"),
      ("chat", "replicas 2, replication async, shards 2, auth off"),
      ("video", "cache on, replicas 3, replication async"), ("video", "cache on, replicas 3, breaker on"),
      ("video", "cache on, replicas 2, replication async, servers 3"),
      ("sensors", "queue on, replicas 2"), ("sensors", "replicas 3, replication async"),
    ]) func `other sensible designs pass too`(_ brief: String, _ parts: String) throws
  {
    #expect(try missedSLOs(brief, "servers 2, balancer on, auth on, \(parts)") == [])
  }

  @Test(
    .long,
    arguments: [
      ("bank", "servers 1", "availability"), ("chat", "servers 1", "availability"),
      ("video", "servers 1", "availability"),
      ("sensors", "servers 1", "latency"), ("chat", "servers 2, balancer on, replicas 3", "availability"),
      ("sensors", "servers 2, balancer on, replicas 3, auth on", "latency"),
    ])
  func `a single server fails, and so do quorums where both regions must keep working`(
    _ brief: String, _ design: String, _ missed: String
  ) throws {
    #expect(try missedSLOs(brief, design).contains(missed))
  }

  @Test func `no SLO is met or missed before the test is over`() throws {
    let world = try play("workshop", "set bet nothing", until: "5s")
    #expect(world.column("result", of: "scorecard").prefix(3).allSatisfy { $0 == .text("pending") })
    #expect(world.global("verdict") == .text("pending"))
  }

  /// Returns every combination of components within the brief's budget.
  private static func affordableDesigns(for brief: Workshop.Brief) -> [Workshop] {
    var designs = [Workshop()]
    func vary<Setting>(_ setting: WritableKeyPath<Workshop, Setting>, _ values: [Setting]) {
      designs = designs.flatMap { design in
        values.map { value in
          var changed = design
          changed[keyPath: setting] = value
          return changed
        }
      }
    }
    vary(\.serverCount, [1, 2, 3, 4])
    vary(\.replicaCount, [1, 2, 3])
    vary(\.shardCount, [1, 2])
    vary(\.replication, Workshop.Replication.allCases)
    for part in [\Workshop.hasBalancer, \.hasCache, \.hasBreaker, \.hasQueue, \.hasAuth] {
      vary(part, [false, true])
    }
    return designs.filter { $0.cost <= brief.budget }
  }

  private static func settings(of design: Workshop) -> String {
    let parts = [
      ("balancer", design.hasBalancer), ("cache", design.hasCache), ("breaker", design.hasBreaker),
      ("queue", design.hasQueue), ("auth", design.hasAuth),
    ]
    let counts = "servers \(design.serverCount), replicas \(design.replicaCount), shards \(design.shardCount)"
    return "\(counts), replication \(design.replication)" + parts.filter(\.1).map { ", \($0.0) on" }.joined()
  }

  @Test(.enabled(if: isSweep), arguments: Workshop.Brief.allCases.map(\.rawValue))
  func `several architectures pass each brief, but most designs don't`(_ name: String) throws {
    let brief = try #require(Workshop.Brief(rawValue: name))
    let designs = Self.affordableDesigns(for: brief)
    let passing = try designs.filter { try missedSLOs(name, Self.settings(of: $0)).isEmpty }
    let list = passing.map(Self.settings).joined(separator: "\n")
    #expect(Set(passing.map { [$0.serverCount, $0.replicaCount, $0.shardCount] }).count >= 3, "\(list)")
    #expect(passing.count >= 5 && passing.count * 10 <= designs.count, "\(list)")
    #expect(passing.allSatisfy { $0.serverCount > 1 && $0.hasBalancer }, "\(list)")
    let makesTheTradeOff = passing.allSatisfy { design in
      switch brief {
      case .bank:
        design.replication == .quorum && design.replicaCount == 3 && !design.hasCache && !design.hasQueue
      case .chat: design.replication == .async && design.replicaCount > 1
      case .video: design.hasCache
      case .sensors: design.hasQueue || design.replication == .async
      }
    }
    #expect(makesTheTradeOff, "\(list)")
  }

  @Test func `a cache shows replies before their posts`() throws {
    #expect(try missedSLOs("chat", Self.asyncReplicas + ", cache on") == ["consistency"])
  }

  @Test func `without a queue, the alarm is delayed until the partition heals`() throws {
    let world = try runScenario("sensors", "servers 2, balancer on")
    guard case .time(let delay) = world.column("measured", of: "slos")[1] else { throw CancellationError() }
    #expect(delay > .seconds(5))
  }

  @Test(.long) func `a breaker saves most users from waiting for unreachable stores`() throws {
    func slowRequestCount(_ breaker: String) throws -> Int {
      let run = try #require(
        try runScenario("bank", "\(Self.bank), breaker \(breaker)") as? Simulation<Workshop>)
      return Workshop.Audit(run.machines).records.count { $0.end - $0.start >= 1_000_000 }
    }
    #expect(try slowRequestCount("on") * 2 < slowRequestCount("off"))
  }

  @Test(.long) func `the report names overloaded stores as a cause`() throws {
    let causes = try runScenario("video", Self.asyncReplicas).column("target", of: "report")
    #expect(causes.contains { $0.description.hasSuffix("stores overloaded") })
  }

  @Test(.long) func `the monkey causes ten crashes, hits every machine, and they all restart`() throws {
    let world = try runScenario("bank", Self.bank)
    let crashes = (world.rows(of: "faults") ?? []).filter {
      $0[0] == .text("crash") && $0[3] == .text("monkey")
    }
    #expect(crashes.count == 10 && Set(crashes.map { $0[1] }).count == 8)
    #expect(world.nodes.allSatisfy { $0.condition == .up })
  }

  @Test func `a machine crashed by a command stays down, whatever the monkey does`() throws {
    let before = try play("workshop", "set crashes on\n1s crash web1\n1s crash a1")
    let after = try play(
      "workshop", "set crashes on\n5s restart web1\n5s restart a1\n6s crash web1\n6s crash a1")
    for world in [before, after] { #expect(world.nodes.count { $0.condition == .down } == 2) }
  }

  @Test func `the design cannot change while it runs`() throws {
    var world = try play("workshop", until: "1s")
    #expect(throws: CommandError.fixedAfterStart(parameter: "shards")) {
      try world.apply(.set(parameter: "shards", to: .int(2)), by: .learner)
    }
  }

  @Test(
    .long,
    arguments: [
      ("auth", Value.bool(true), true), ("replication", .text("async"), false), ("cache", .bool(true), false),
      ("queue", .bool(true), false),
    ]) func `under random faults, balances are only correct with quorums and no cache or queue`(
      _ setting: String, _ value: Value, _ isSafe: Bool
    ) throws
  {
    let settings = [("servers", .int(2)), ("replicas", .int(3)), (setting, value)].map(Command.set)
    let chaos = Chaos(
      try Catalog.netsplit.entry(named: "workshop"), until: Instant(microseconds: 60_000_000),
      settings: settings, kinds: nil)
    let failingSeeds = try (UInt64(0)..<5).filter { try chaos.failure(of: $0) != nil }
    #expect(
      failingSeeds.isEmpty == isSafe,
      "netsplit chaos workshop --set servers=2 --set replicas=3 --set \(setting)=\(value)")
  }
}
