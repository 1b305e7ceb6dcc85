import Engine
import Sampling
import Sessions
import Systems
import Testing

/// Tests the behavior documented on `SeatBooking`. Nodes are 20 ms apart, and each client is 1 ms from its
/// server: ana uses paris, and ben uses boston. dublin keeps the sales record.
@Suite struct SeatBookingTests {
  private static let system = "seat-booking"
  private static let noDoubleBooking = "no seat is sold to two passengers"

  private func world(_ script: String, until end: String = "5s") throws -> any World {
    try play(Self.system, seed: 16, script, until: end)
  }

  private func sold(_ seats: String...) -> Value { .list(seats.map(Value.text)) }

  private func violations(_ world: any World) -> [String] {
    RunVerdict(of: world, requiresProgress: false).violations.map(\.guarantee)
  }

  @Test func `a server retries after a lost message without claiming the seat twice`() throws {
    for kind in ["check", "claim", "free", "granted"] {
      let cut = "999ms cut paris-dublin kind \(kind)\n1400ms heal\n"
      let world = try world(cut + "1s op ana book 12A")
      #expect(world.history[0].status == .ok, "\(kind): \(world.traceDump)")
      #expect(world.field("dublin", "sold") == sold("12A") && violations(world) == [])
    }
  }

  // MARK: Under random faults

  /// Returns the guarantees violated in 40 chaos runs.
  private func violationsUnderChaos(_ mode: String) throws -> Set<String> {
    let entry = try Catalog.netsplit.entry(named: Self.system)
    let chaos = Chaos(
      entry, until: Instant(microseconds: 60_000_000),
      settings: [.set(parameter: "mode", to: .text(mode))])
    return try (UInt64(0)..<40).reduce(into: []) { guarantees, seed in
      let world = chaos.play(try chaos.plan(seed), seed: seed).world
      guarantees.formUnion(RunVerdict(of: world, requiresProgress: true).violations.map(\.guarantee))
    }
  }

  @Test(.long)
  func `with compare-and-set, random faults never sell a seat twice`() throws {
    #expect(try violationsUnderChaos("compare_and_set") == [], "netsplit chaos seat-booking --seeds 0...39")
  }

  @Test(.long, arguments: ["check_then_write", "per_region"])
  func `chaos finds both ways to sell a seat twice`(_ mode: String) throws {
    #expect(try violationsUnderChaos(mode) == [Self.noDoubleBooking], "--set mode=\(mode)")
  }
}
