import Engine
import Sampling
import Sessions
import Testing
import Wording

@testable import Systems

/// Designs of `Workshop` in the test of the lesson `your-own-system`.
@Suite struct WorkshopTests {
  private static let bank = "servers 2, balancer on, replicas 3, shards 2, identity on"
  private static let twoSides = "servers 2, balancer on, replicas 2, copying async"
  private static let designs = [
    "bank": bank, "chat": twoSides, "video": twoSides + ", cache on, identity on",
    "sensors": "servers 2, balancer on, queue on, identity on",
  ]

  private func test(_ brief: String, _ design: String) throws -> any World {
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
  private func broken(_ brief: String, _ design: String) throws -> [String] {
    let rows = try #require(try test(brief, design).rows(of: "promises"))
    return rows.filter { $0[2] == .bool(false) }.map(\.[0].description)
  }

  @Test(.long, arguments: Workshop.Brief.allCases.map(\.rawValue))
  func `each brief has a design, and the designs of the other briefs fail it`(_ brief: String) throws {
    for (owner, design) in Self.designs {
      let broken = try broken(brief, design)
      #expect(broken.isEmpty == (owner == brief), "the design for \(owner) breaks \(broken)")
    }
  }
  @Test(
    .long,
    arguments: [
      ("servers 1", "answers"), ("balancer off", "answers"), ("replicas 2", "answers"),
      ("shards 1", "answers"),
      ("copying async", "data"), ("cache on", "data"), ("queue on", "data"), ("identity off", "trust"),
    ]) func `one wrong part breaks a promise of the bank`(_ change: String, _ promise: String) throws
  {
    #expect(try broken("bank", "\(Self.bank), \(change)").first == promise)
  }
  @Test func `a cache shows replies before their posts`() throws {
    #expect(try broken("chat", Self.twoSides + ", cache on") == ["data"])
  }
  @Test func `without a queue, the alarm waits until the cut is over`() throws {
    let world = try test("sensors", "servers 2, balancer on")
    guard case .time(let delay) = world.column("got", of: "promises")[1] else { throw CancellationError() }
    #expect(delay > .seconds(5))
  }
  @Test(.long) func `a breaker spares most users the wait for stores that are cut off`() throws {
    func waits(_ breaker: String) throws -> Int {
      let run = try #require(try test("bank", "\(Self.bank), breaker \(breaker)") as? Simulation<Workshop>)
      return Workshop.Audit(run.machines).visits.count { $0.end - $0.begin >= 1_000_000 }
    }
    #expect(try waits("on") * 2 < waits("off"))
  }
  @Test(.long) func `the report names the rush beside the cut`() throws {
    let causes = try test("bank", Self.bank + ", shards 1").column("wanted", of: "report")
    #expect(causes.contains { $0.description.hasSuffix("stores too busy") })
  }
  @Test(.long) func `the monkey strikes ten times, hits every machine, and each comes back`() throws {
    let world = try test("bank", Self.bank)
    let crashes = (world.rows(of: "faults") ?? []).filter {
      $0[0] == .text("crash") && $0[3] == .text("monkey")
    }
    #expect(crashes.count == 10 && Set(crashes.map { $0[1] }).count == 8)
    #expect(world.nodes.allSatisfy { $0.condition == .up })
  }
  @Test func `a machine that a command has crashed stays down, whatever the monkey had planned`() throws {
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
      ("identity", Value.bool(true), true), ("copying", .text("async"), false), ("cache", .bool(true), false),
      ("queue", .bool(true), false),
    ]) func `under random faults, only quorums without a shortcut keep the balances right`(
      _ dial: String, _ value: Value, _ isSafe: Bool
    ) throws
  {
    let settings = [("servers", .int(2)), ("replicas", .int(3)), (dial, value)].map(Command.set)
    let chaos = Chaos(
      try Catalog.netsplit.entry(named: "workshop"), until: Instant(microseconds: 60_000_000),
      settings: settings, kinds: nil)
    let failing = try (UInt64(0)..<5).filter { try chaos.failure(of: $0) != nil }
    #expect(
      failing.isEmpty == isSafe,
      "netsplit chaos workshop --set servers=2 --set replicas=3 --set \(dial)=\(value)")
  }
}
