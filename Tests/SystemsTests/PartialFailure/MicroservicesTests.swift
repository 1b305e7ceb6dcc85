import Engine
import Sampling
import Sessions
import Systems
import Testing
import Wording

/// The rules of `Microservices`' header.
@Suite struct MicroservicesTests {
  private static let system = "microservices"
  /// What the visitors of a web server got: `F` a full page, `d` a degraded one, `-` nothing.
  private func pages(_ web: String, in world: any World) -> String {
    let marks: [Value: String] = [.text("full"): "F", .text("degraded"): "d", .text("failed"): "-"]
    let rows = world.rows(of: "requests") ?? []
    return rows.filter { $0[0] == .text(web) }.map { marks[$0[3]] ?? "?" }.joined()
  }

  @Test func `while all runs, every page is full and the second copies have nothing to do`() throws {
    let world = try play(Self.system, until: "2s")
    #expect(pages("web1", in: world) == "FFFFFFF", "\(world.story)")
    #expect(["db1", "db2"].map { world.field($0, "handled") } == [.int(14), .int(0)])
  }

  @Test func `where a copy does not answer, the next one is asked`() throws {
    let world = try play(Self.system, "100ms crash db1\n100ms crash recs1", until: "1490ms")
    #expect(pages("web1", in: world) == "FFFFF", "\(world.story)")
  }

  @Test func `without retry, a second copy is of no use`() throws {
    let world = try play(Self.system, "set retry off\n100ms crash db1", until: "1490ms")
    #expect(pages("web1", in: world) == "-----", "\(world.story)")
    #expect(world.field("db2", "handled") == .int(0))
  }

  @Test func `a page without recommendations has the popular list`() throws {
    let world = try play(Self.system, "600ms crash recs1\n600ms crash recs2", until: "1490ms")
    #expect(pages("web1", in: world) == "FFddd", "\(world.story)")
    #expect(world.global("served") == .percent(ppm: 1_000_000))
    #expect(world.global("complete") == .percent(ppm: 400_000))
  }

  @Test func `without the fallback, a part that is nice to have takes the page with it`() throws {
    let world = try play(Self.system, "set fallback off\ncrash recs1\ncrash recs2", until: "1490ms")
    #expect(world.global("served") == .percent(ppm: 0), "\(world.story)")
    #expect(world.violations == ["a page fails only if no database responds"])
  }

  @Test func `a database can be up for one web server and down for the other`() throws {
    let world = try play(Self.system, "set retry off\ncut web2-db1", until: "1490ms")
    #expect(["web1", "web2"].map { world.field($0, "got") } == [.text("full"), .text("failed")])
    #expect(world.node("db1")?.condition == .up)
  }

  @Test func `a rack whose switch breaks takes both copies with it, and both run`() throws {
    let world = try play(Self.system, "rack left db1 db2\n600ms isolate left", until: "1490ms")
    #expect(world.global("served") == .percent(ppm: 400_000), "\(world.story)")
    #expect(["db1", "db2"].allSatisfy { world.node($0)?.condition == .up })
  }

  @Test func `a monolith needs nobody, and all of it fails at once`() throws {
    let world = try play(Self.system, "set design monolith\nisolate web1\n1100ms crash web2", until: "2100ms")
    #expect(pages("web1", in: world) == "FFFFFFFF")
    #expect(world.field("db1", "handled") == .int(0))
    #expect(world.global("served") == .percent(ppm: 750_000), "\(world.story)")
  }

  @Test func `who comes to a web server that is down gets nothing`() throws {
    let crashed = try play(Self.system, "600ms crash web1", until: "1240ms")
    #expect(pages("web1", in: crashed) == "FF--", "\(crashed.story)")
    let restarted = try play(Self.system, "600ms crash web1\n1100ms restart web1", until: "1490ms")
    #expect(pages("web1", in: restarted) == "FF--F", "\(restarted.story)")
    // The visitor who came last still waits when the server goes on.
    let frozen = try play(Self.system, "600ms freeze web1\n1100ms thaw web1", until: "1490ms")
    #expect(pages("web1", in: frozen) == "FF-FF", "\(frozen.story)")
  }

  // MARK: The arithmetic of availability

  /// Takes each node down for one visit in ten, and plays all hundred cases, so that what is independent is
  /// exactly so: `ones` for the third visit of each ten, `tens` for the third ten. Returns the shares of
  /// visitors who got a page, and a full one.
  private func shares(
    _ settings: String, ones: [String], tens: [String] = []
  ) throws -> (served: Value?, complete: Value?) {
    /// Down from 50 ms before the first of these visits until 50 ms before the next one.
    func outage(_ node: String, _ first: Int, _ count: Int) -> [(time: Int, command: String)] {
      [(250 * first + 200, "crash \(node)"), (250 * (first + count) + 199, "restart \(node)")]
    }
    var faults = tens.flatMap { outage($0, 20, 10) }
    for round in 0..<10 { faults += ones.flatMap { outage($0, 10 * round + 2, 1) } }
    faults.sort { $0.time < $1.time }
    let script = [settings] + faults.map { "\($0.time)ms \($0.command)" }
    let world = try play(Self.system, script.joined(separator: "\n"), until: "25200ms")
    #expect(world.rows(of: "requests")?.count == 200)
    return (world.global("served"), world.global("complete"))
  }

  @Test func `parts that a page needs multiply: two with 90 % each give 81 %`() throws {
    let settings = "set retry off\nset fallback off"
    let found = try shares(settings, ones: ["db1"], tens: ["recs1"])
    #expect(found.served == .percent(ppm: 810_000))
    // With the fallback, the page needs only the database.
    let softened = try shares("set retry off", ones: ["db1"], tens: ["recs1"])
    #expect(softened.served == .percent(ppm: 900_000) && softened.complete == .percent(ppm: 810_000))
  }

  @Test func `copies that fail independently multiply their failures: two with 90 % give 99 %`() throws {
    #expect(try shares("", ones: ["db1"], tens: ["db2"]).served == .percent(ppm: 990_000))
  }

  @Test func `copies that fail together are no better than one: two with 90 % give 90 %`() throws {
    #expect(try shares("", ones: ["db1", "db2"]).served == .percent(ppm: 900_000))
  }

  // MARK: Random faults

  private func violations(_ options: String = "", _ settings: [Command] = []) throws
    -> [(promise: String, command: String)]
  {
    let entry = try Catalog.netsplit.entry(named: Self.system)
    let chaos = Chaos(entry, until: Instant(microseconds: 60_000_000), settings: settings, kinds: nil)
    return try (UInt64(0)..<20).flatMap { seed in
      let run = chaos.play(try chaos.plan(seed), seed: seed)
      return RunVerdict(of: run.world, demandsProgress: true).violations.map {
        ($0.promise, "netsplit run \(Self.system) --seed \(seed) --faults \(seed) --until 60s\(options)")
      }
    }
  }
  @Test(.long) func `no fault that it survives breaks a promise`() throws {
    let found = try violations()
    #expect(found.isEmpty, "\(found)")
  }
  @Test(
    .long,
    arguments: [
      ("fallback", "a page fails only if no database responds"),
      ("retry", "a page degrades or fails only after trying every instance"),
    ]) func `random faults find what is missing`(_ rule: String, _ promise: String) throws
  {
    let found = try violations(" --set \(rule)=off", [.set(parameter: rule, to: .bool(false))])
    #expect(found.contains { $0.promise == promise }, "\(found)")
  }
}
