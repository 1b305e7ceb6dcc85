import Engine
import Sampling
import Sessions
import Systems
import Testing

/// Checks the behavior described in `LWWRegister`'s documentation. Links take 75 ms between replicas and 2 ms
/// to clients.
@Suite struct LWWRegisterTests {
  private func world(_ script: String, until end: String = "5s") throws -> any World {
    try play("lww-register", seed: 8, "link ann-A 2ms\nlink ben-B 2ms\n" + script, until: end)
  }

  private func titles(_ world: any World) -> [Value?] { ["A", "B"].map { world.field($0, "title") } }

  private let draftThenFinal = """
    1s op ann write title draft
    1400ms op ben read title
    1500ms op ben write title final
    """

  @Test func `a replica acknowledges immediately and replicates afterward`() throws {
    let world = try world("1s isolate A\n1s op A write title draft", until: "1s")
    #expect(world.history[0].status == .ok && titles(world) == [.text("draft"), Value.none])
    #expect(titles(try self.world("1s op A write title draft", until: "1075ms"))[1] == .text("draft"))
  }

  @Test func `the higher timestamp wins even if its write came first`() throws {
    let skewed = try world("clock A +1200ms\n" + draftThenFinal)
    #expect(titles(skewed) == [.text("draft"), .text("draft")], "\(skewed.traceDump)")
    #expect(skewed.history.map(\.status) == [.ok, .ok, .ok])
    #expect(skewed.history[1].output == .text("draft"), "ben read the draft before writing")
    #expect(skewed.column("survives", of: "ops") == [.bool(true), .none, .bool(false)])
    #expect(skewed.field("B", "overruled") == .int(1))
    #expect(skewed.field("B", "stamp") == .list([.text("2.202s"), .text("A")]))
  }

  /// The two writes are 500 ms apart: they're timestamped at 1.002 s and 1.502 s.
  @Test(arguments: [("499ms", "final"), ("500ms", "final"), ("501ms", "draft")])
  func `the earlier write wins once clock skew exceeds the gap between writes`(
    _ skew: String, _ winner: String
  ) throws {
    let world = try world("clock A +\(skew)\n" + draftThenFinal)
    #expect(titles(world) == [.text(winner), .text(winner)])
  }

  @Test func `the higher node breaks a timestamp tie`() throws {
    let world = try world("1s op ann write title draft\n1s op ben write title final")
    #expect(titles(world) == [.text("final"), .text("final")])
  }

  @Test func `a new version is one more than the stored version`() throws {
    let world = try world("set stamp version\nclock A +1200ms\n" + draftThenFinal)
    #expect(titles(world) == [.text("final"), .text("final")])
    #expect(world.field("A", "stamp") == .list([.text("v2"), .text("B")]))
    #expect(world.rows(of: "lost_acked")?.count == 0 && world.violations == [])
  }

  @Test func `version numbers still lose one of two concurrent writes`() throws {
    let script = "set stamp version\n1s op ann write title x\n1010ms op ann write title y\n"
    let world = try world(script + "1050ms op ben write title z")
    #expect(titles(world) == [.text("y"), .text("y")])
    #expect(world.rows(of: "lost_acked")?.count == 1 && world.violations == [])
  }

  @Test func `dropped replication messages are resent until they arrive`() throws {
    let script = "1s cut A-B\n1s op ann write title draft\n5s crash A\n6s restart A\n7s heal"
    let world = try world(script, until: "9s")
    #expect(titles(world) == [.text("draft"), .text("draft")])
    #expect(world.nextEventTime == nil, "resending should stop: \(world.traceDump.suffix(300))")
  }

  private func violations(_ seeds: Range<UInt64>, _ settings: [Command]) throws -> [(UInt64, Violation)] {
    let entry = try Catalog.netsplit.entry(named: "lww-register")
    let chaos = Chaos(entry, until: Instant(microseconds: 60_000_000), settings: settings, kinds: nil)
    return try seeds.flatMap { seed in
      let run = chaos.play(try chaos.plan(seed), seed: seed)
      return RunVerdict(of: run.world, requiresProgress: true).violations.map { (seed, $0) }
    }
  }

  @Test(.long) func `with versions, a write never loses to a value its replica already had`() throws {
    let failures = try violations(0..<40, [.set(parameter: "stamp", to: .text("version"))])
    #expect(failures.isEmpty, "\(failures): netsplit chaos lww-register --set stamp=version --seeds 0...39")
  }

  @Test(.long) func `with clocks, chaos testing finds lost writes and no other violation`() throws {
    let failures = try violations(0..<40, [])
    #expect(Set(failures.map(\.1.guarantee)) == ["no write loses to a value its replica already had"])
  }

  @Test func `version numbers lose a later write whose replica has seen fewer writes`() throws {
    let script = """
      set stamp version
      0s cut A-B
      1s op ben write title one
      2s op ben write title two
      3s op ann write title three
      4s heal
      """
    #expect(titles(try world(script, until: "6s")) == [.text("two"), .text("two")])
  }
}
