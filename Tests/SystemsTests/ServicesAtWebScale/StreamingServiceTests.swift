import Engine
import Sampling
import Sessions
import Systems
import Testing

/// The rules of `StreamingService`'s header. The first experiment begins at 1 s.
@Suite struct StreamingServiceTests {
  private func site(_ lines: String..., until end: String = "6s") throws -> any World {
    try play("streaming-service", lines.joined(separator: "\n"), until: end)
  }
  private let flaws = "set fallback remote\nset address cached\nset stale_config expire"
  private func results(_ world: any World) -> [String] {
    world.column("result", of: "experiments").map(\.description)
  }
  private func failed(_ world: any World) -> Int {
    if case .int(let count)? = world.global("failed") { count } else { -1 }
  }

  @Test func `no weakness shows while all services run`() throws {
    #expect(failed(try site(flaws, until: "10s")) == 0)
  }
  @Test(arguments: ["recs", "profile", "config", "east", "west"], [10, 100])
  func `a small experiment finds what a crash finds`(_ target: String, _ blast: Int) throws {
    let world = try site(flaws, "set target \(target)", "set blast_radius \(blast)")
    let isWeak = ["profile", "east"].contains(target)
    let harm = blast == 10 ? 1...2 : 55...62
    #expect(results(world) == [isWeak ? "refuted" : "passed"])
    #expect(isWeak ? harm.contains(failed(world)) : failed(world) == 0, "\(failed(world))")
    #expect(world.violations.isEmpty != isWeak)
  }
  @Test(arguments: [10, 100]) func `only a long outage shows that settings expire`(_ blast: Int) throws {
    let world = try site(
      flaws, "set target config", "set outage 8s", "set blast_radius \(blast)", until: "10s")
    #expect(results(world) == ["refuted"] && !world.violations.isEmpty)
  }
  @Test func `the repaired site survives ten crashes`() throws {
    let world = try site("set target random", until: "42s")
    #expect(results(world).count { $0 == "passed" } == 10)
    #expect(failed(world) == 0 && world.global("survived") == .int(5))
  }
  @Test func `after an abort no experiment follows, even if the monkey restarts`() throws {
    let stopped = try site(flaws, "set target random", "18s crash monkey", "19s restart monkey", until: "26s")
    #expect(results(stopped).drop { $0 == "passed" } == ["refuted"])
    let reckless = try site(flaws, "set target random", "set abort off", until: "20s")
    #expect(results(reckless).count { $0 == "refuted" } == 2)
  }
  @Test func `a repair is tested again`() throws {
    let world = try site(flaws, "set target east", "5s set address failover", until: "10s")
    #expect(results(world) == ["refuted", "passed"])
  }
  @Test func `no experiment begins without the steady state`() throws {
    #expect(results(try site(flaws, "set target recs", "100ms crash east")) == [])
  }
  @Test func `an experiment that the monkey cannot watch ends, and does not pass`() throws {
    let world = try site(
      flaws, "set target config", "set blast_radius 50", "set outage 20s", "2s cut api-monkey", until: "12s")
    #expect(results(world) == ["unclear"] && failed(world) == 0)
  }
  @Test(arguments: ["a", "a b", "a b c d"]) func `without video servers no film starts`(_ names: String)
    throws
  {
    #expect(failed(try site("nodes \(names)", flaws, "set target random", until: "2s")) > 30)
  }

  private func violations(_ settings: [Command], seeds: Range<UInt64>) throws -> [String] {
    let chaos = Chaos(try Catalog.netsplit.entry(named: "streaming-service"), settings: settings)
    return try seeds.compactMap { try chaos.failure(of: $0)?.violation.promise }
  }
  @Test(.long) func `no fault that it survives breaks a promise`() throws {
    #expect(try violations([], seeds: 0..<3) == [], "netsplit chaos streaming-service --seeds 0...2")
  }
}
