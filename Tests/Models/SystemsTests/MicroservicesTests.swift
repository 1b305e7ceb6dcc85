import Engine
import Sampling
import Sessions
import Systems
import Testing

/// Tests each rule that `Microservices` documents.
@Suite struct MicroservicesTests {
  private static let system = "microservices"

  /// Returns one character for each visit to a web server: `F` for a full page, `d` for degraded, `-` for
  /// failed.
  private func pages(_ web: String, in world: any World) -> String {
    let symbols: [Value: String] = [.text("full"): "F", .text("degraded"): "d", .text("failed"): "-"]
    let rows = world.rows(of: "requests") ?? []
    return rows.filter { $0[0] == .text(web) }.map { symbols[$0[3]] ?? "?" }.joined()
  }

  @Test func `with no faults, every page is full and the second instances are idle`() throws {
    let world = try play(Self.system, until: "2s")
    #expect(pages("web1", in: world) == "FFFFFFF", "\(world.traceDump)")
    #expect(["db1", "db2"].map { world.field($0, "handled") } == [.int(14), .int(0)])
  }

  @Test func `a web server tries the next instance when one doesn't respond`() throws {
    let world = try play(Self.system, "100ms crash db1\n100ms crash recs1", until: "1490ms")
    #expect(pages("web1", in: world) == "FFFFF", "\(world.traceDump)")
  }

  @Test func `without retries, the second instance is never used`() throws {
    let world = try play(Self.system, "set retry off\n100ms crash db1", until: "1490ms")
    #expect(pages("web1", in: world) == "-----", "\(world.traceDump)")
    #expect(world.field("db2", "handled") == .int(0))
  }

  @Test(arguments: [("recs1", false), ("db1", true)])
  func `skipping the retry is a violation only if it costs the page`(_ node: String, _ isViolation: Bool)
    throws
  {
    let world = try play(Self.system, "set retry off\n100ms crash \(node)", until: "1s")
    #expect(world.violations.isEmpty != isViolation)
  }

  @Test func `a page falls back to the popular list when recommendations fail`() throws {
    let world = try play(Self.system, "600ms crash recs1\n600ms crash recs2", until: "1490ms")
    #expect(pages("web1", in: world) == "FFddd", "\(world.traceDump)")
    #expect(world.global("served") == .percent(ppm: 1_000_000))
    #expect(world.global("complete") == .percent(ppm: 400_000))
  }

  @Test func `a database can be up for one web server and down for the other`() throws {
    let world = try play(Self.system, "set retry off\ncut web2-db1", until: "1490ms")
    #expect(["web1", "web2"].map { world.field($0, "got") } == [.text("full"), .text("failed")])
    #expect(world.node("db1")?.condition == .up)
  }

  @Test func `an isolated rack takes out both instances, although both are up`() throws {
    let world = try play(Self.system, "rack left db1 db2\n600ms isolate left", until: "1490ms")
    #expect(world.global("served") == .percent(ppm: 400_000), "\(world.traceDump)")
    #expect(["db1", "db2"].allSatisfy { world.node($0)?.condition == .up })
  }

  @Test func `a monolith has no dependencies, but fails as a whole`() throws {
    let world = try play(Self.system, "set design monolith\nisolate web1\n1100ms crash web2", until: "2100ms")
    #expect(pages("web1", in: world) == "FFFFFFFF")
    #expect(world.field("db1", "handled") == .int(0))
    #expect(world.global("served") == .percent(ppm: 750_000), "\(world.traceDump)")
  }

  @Test func `visits fail while their web server is down`() throws {
    let afterCrash = try play(Self.system, "600ms crash web1", until: "1240ms")
    #expect(pages("web1", in: afterCrash) == "FF--", "\(afterCrash.traceDump)")
    let afterRestart = try play(Self.system, "600ms crash web1\n1100ms restart web1", until: "1490ms")
    #expect(pages("web1", in: afterRestart) == "FF--F", "\(afterRestart.traceDump)")
    // The most recent visitor is still waiting when the server thaws.
    let afterThaw = try play(Self.system, "600ms freeze web1\n1100ms thaw web1", until: "1490ms")
    #expect(pages("web1", in: afterThaw) == "FF-FF", "\(afterThaw.traceDump)")
  }

  // MARK: The arithmetic of availability

  /// Runs 100 visits per web server with each listed node down for exactly 10% of them, and returns the
  /// shares of visitors who got any page and who got a full one.
  ///
  /// Nodes in `shortOutages` miss the third visit out of every ten, and nodes in `longOutages` miss the third
  /// block of ten visits. That makes the two kinds of outage exactly independent.
  private func availability(
    _ settings: String, shortOutages: [String], longOutages: [String] = []
  ) throws -> (served: Value?, complete: Value?) {
    /// Takes a node down for `count` visits, from 50 ms before the first until 50 ms before the one after.
    func outage(_ node: String, _ first: Int, _ count: Int) -> [(time: Int, command: String)] {
      [(250 * first + 200, "crash \(node)"), (250 * (first + count) + 199, "restart \(node)")]
    }
    var faults = longOutages.flatMap { outage($0, 20, 10) }
    for round in 0..<10 { faults += shortOutages.flatMap { outage($0, 10 * round + 2, 1) } }
    faults.sort { $0.time < $1.time }
    let script = [settings] + faults.map { "\($0.time)ms \($0.command)" }
    let world = try play(Self.system, script.joined(separator: "\n"), until: "25200ms")
    #expect(world.rows(of: "requests")?.count == 200)
    return (world.global("served"), world.global("complete"))
  }

  @Test func `availability multiplies: two required services at 90% give 81%`() throws {
    let settings = "set retry off\nset fallback off"
    let withoutFallback = try availability(settings, shortOutages: ["db1"], longOutages: ["recs1"])
    #expect(withoutFallback.served == .percent(ppm: 810_000))
    // With the fallback, the page needs only the database.
    let withFallback = try availability("set retry off", shortOutages: ["db1"], longOutages: ["recs1"])
    #expect(withFallback.served == .percent(ppm: 900_000) && withFallback.complete == .percent(ppm: 810_000))
  }

  @Test func `two instances at 90% that fail independently give 99%`() throws {
    #expect(
      try availability("", shortOutages: ["db1"], longOutages: ["db2"]).served == .percent(ppm: 990_000))
  }

  @Test func `two instances at 90% that fail together give only 90%`() throws {
    #expect(try availability("", shortOutages: ["db1", "db2"]).served == .percent(ppm: 900_000))
  }

  // MARK: Random faults

  /// Returns each violation in the first 20 seeds, with the command that reproduces it.
  private func violations(_ options: String = "", _ settings: [Command] = []) throws
    -> [(guarantee: String, command: String)]
  {
    let entry = try Catalog.netsplit.entry(named: Self.system)
    let chaos = Chaos(entry, until: Instant(microseconds: 60_000_000), settings: settings, kinds: nil)
    return try (UInt64(0)..<20).flatMap { seed in
      let run = chaos.play(try chaos.plan(seed), seed: seed)
      return RunVerdict(of: run.world, requiresProgress: true).violations.map {
        ($0.guarantee, "netsplit run \(Self.system) --seed \(seed) --faults \(seed) --until 60s\(options)")
      }
    }
  }

  @Test(.long) func `tolerated faults violate no guarantee`() throws {
    let failures = try violations()
    #expect(failures.isEmpty, "\(failures)")
  }

  @Test(
    .long,
    arguments: [
      ("fallback", "a page fails only if no database responds"),
      ("retry", "a page fails only after trying every instance"),
    ]) func `random faults expose a missing fallback or retry`(_ rule: String, _ guarantee: String) throws
  {
    let failures = try violations(" --set \(rule)=off", [.set(parameter: rule, to: .bool(false))])
    #expect(failures.contains { $0.guarantee == guarantee }, "\(failures)")
  }
}
