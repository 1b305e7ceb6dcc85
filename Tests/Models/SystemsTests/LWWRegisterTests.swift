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
}
