import Engine
import Sampling
import Sessions
import Systems
import Testing

/// Tests the behavior documented on `CRDT`.
@Suite struct CRDTTests {
  private static let system = "crdt"
  private func values(_ world: any World) -> [Value?] { ["n1", "n2", "n3"].map { world.field($0, "value") } }

  @Test func `a plain counter counts a duplicate twice and never recovers a lost update`() throws {
    for (fault, count) in [("duplicate", 2), ("drop", 0)] {
      let script = "100ms op ann like\n500ms \(fault) n1>n2 update#1"
      let plain = try play(Self.system, "set type counter\n" + script, until: "9s")
      #expect(values(plain) == [.int(1), .int(count), .int(1)], "\(plain.traceDump)")
      let merging = try play(Self.system, script, until: "9s")
      #expect(values(merging) == [.int(1), .int(1), .int(1)], "\(merging.traceDump)")
    }
  }

  @Test func `an unobserved add survives a remove, unless a skewed clock loses it in an lww-set`() throws {
    let script = "100ms op ann add milk\n2100ms op ann remove milk\n2200ms op ben add milk"
    let milk = Value.list([.text("milk")])
    let empty = Value.list([])
    for (type, clock, value) in [
      ("or-set", "", milk), ("lww-set", "", milk), ("or-set", "clock n2 -1s\n", milk),
      ("lww-set", "clock n2 -1s\n", empty),
    ] {
      let world = try play(Self.system, "set type \(type)\n\(clock)\(script)", until: "4s")
      #expect(values(world) == [value, value, value], "\(type) \(clock)\n\(world.traceDump)")
    }
  }

  private func violations(of type: String) throws -> [(guarantee: String, command: String)] {
    let entry = try Catalog.netsplit.entry(named: Self.system)
    let settings = [Command.set(parameter: "type", to: .text(type))]
    let chaos = Chaos(entry, until: Instant(microseconds: 60_000_000), settings: settings, kinds: nil)
    return try (UInt64(0)..<20).flatMap { seed in
      let run = chaos.play(try chaos.plan(seed), seed: seed)
      return RunVerdict(of: run.world, requiresProgress: true).violations.map {
        let options = "--until 60s --set type=\(type)"
        return ($0.guarantee, "netsplit run \(Self.system) --seed \(seed) --faults \(seed) \(options)")
      }
    }
  }

  @Test(.long, arguments: ["g-counter", "pn-counter", "lww-set", "or-set"])
  func `every CRDT converges under the faults the system claims to survive`(_ type: String) throws {
    // A grow-only counter always refuses `unlike`.
    let failures = try violations(of: type).filter {
      type != "g-counter" || $0.guarantee != "each kind of request is served once all faults heal"
    }
    #expect(failures.isEmpty, "\(failures)")
  }

  @Test(.long) func `chaos finds that the plain counter diverges and miscounts`() throws {
    let failures = try violations(of: "counter")
    for guarantee in ["all replicas hold the same values", "every like counts once"] {
      #expect(failures.contains { $0.guarantee == guarantee }, "\(failures)")
    }
  }
}
