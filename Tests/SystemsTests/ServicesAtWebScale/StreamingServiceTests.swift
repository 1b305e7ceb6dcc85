import Engine
import Sampling
import Sessions
import Systems
import Testing

/// Tests the behavior described in `StreamingService`'s documentation. The first experiment starts at 1 s.
@Suite struct StreamingServiceTests {
  private func run(_ lines: String..., until end: String = "6s") throws -> any World {
    try play("streaming-service", lines.joined(separator: "\n"), until: end)
  }

  private let weaknesses = "set fallback remote\nset address cached\nset stale_config expire"

  private func results(_ world: any World) -> [String] {
    world.column("result", of: "experiments").map(\.description)
  }

  private func failedPlays(_ world: any World) -> Int {
    if case .int(let count)? = world.global("failed") { count } else { -1 }
  }

  @Test func `the weaknesses stay hidden while every service is up`() throws {
    #expect(failedPlays(try run(weaknesses, until: "10s")) == 0)
  }

  @Test(arguments: ["recs", "profile", "config", "east", "west"], [10, 100])
  func `a small blast radius finds the same weaknesses as a crash`(_ target: String, _ blastRadius: Int)
    throws
  {
    let world = try run(weaknesses, "set target \(target)", "set blast_radius \(blastRadius)")
    let isWeak = ["profile", "east"].contains(target)
    let expectedFailures = blastRadius == 10 ? 1...2 : 55...62
    #expect(results(world) == [isWeak ? "refuted" : "passed"])
    #expect(
      isWeak ? expectedFailures.contains(failedPlays(world)) : failedPlays(world) == 0,
      "\(failedPlays(world))")
    #expect(world.violations.isEmpty != isWeak)
  }

  @Test(arguments: [10, 100]) func `only a long outage reveals that the configuration expires`(
    _ blastRadius: Int
  ) throws {
    let world = try run(
      weaknesses, "set target config", "set outage 8s", "set blast_radius \(blastRadius)", until: "10s")
    #expect(results(world) == ["refuted"] && !world.violations.isEmpty)
  }

  @Test func `with every weakness fixed, the service survives ten crashes`() throws {
    let world = try run("set target random", until: "42s")
    #expect(results(world).count { $0 == "passed" } == 10)
    #expect(failedPlays(world) == 0 && world.global("survived") == .int(5))
  }

  @Test func `no experiment runs after an abort, even if the monkey restarts`() throws {
    let withAbort = try run(
      weaknesses, "set target random", "18s crash monkey", "19s restart monkey", until: "26s")
    #expect(results(withAbort).drop { $0 == "passed" } == ["refuted"])
    let withoutAbort = try run(weaknesses, "set target random", "set abort off", until: "20s")
    #expect(results(withoutAbort).count { $0 == "refuted" } == 2)
  }

  @Test func `changing a setting reruns the experiment`() throws {
    let world = try run(weaknesses, "set target east", "5s set address failover", until: "10s")
    #expect(results(world) == ["refuted", "passed"])
  }

  @Test func `no experiment starts outside the steady state`() throws {
    #expect(results(try run(weaknesses, "set target recs", "100ms crash east")) == [])
  }

  @Test func `an experiment that the monkey can't observe ends without passing`() throws {
    let world = try run(
      weaknesses, "set target config", "set blast_radius 50", "set outage 20s", "2s cut api-monkey",
      until: "12s")
    #expect(results(world) == ["unclear"] && failedPlays(world) == 0)
  }

  @Test(arguments: ["a", "a b", "a b c d"]) func `no movie starts without video servers`(_ names: String)
    throws
  {
    #expect(failedPlays(try run("nodes \(names)", weaknesses, "set target random", until: "2s")) > 30)
  }

  private func violations(_ settings: [Command], seeds: Range<UInt64>) throws -> [String] {
    let chaos = Chaos(try Catalog.netsplit.entry(named: "streaming-service"), settings: settings)
    return try seeds.compactMap { try chaos.failure(of: $0)?.violation.guarantee }
  }

  @Test(.long) func `tolerated faults never violate a guarantee`() throws {
    #expect(try violations([], seeds: 0..<3) == [], "netsplit chaos streaming-service --seeds 0...2")
  }
}
