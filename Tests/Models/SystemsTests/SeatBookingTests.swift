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

  /// Ben checks the seat before Ana's claim arrives. A check or a claim takes 40 ms, and thinking takes 20
  /// ms.
  private let race = "1s op ana book 12A\n1030ms op ben book 12A"

  @Test func `a free seat goes to the first passenger, and later ones are refused`() throws {
    let world = try world("1s op ana book 12A\n2s op ben book 12A\n3s op ben book 12B")
    #expect(world.history.map(\.status) == [.ok, .refused, .ok], "\(world.traceDump)")
    #expect(world.field("dublin", "sold") == sold("12A", "12B") && violations(world) == [])
    let booking = world.history[0]
    #expect(booking.returned == booking.invoked + .milliseconds(102))
  }

  @Test func `compare-and-set grants a claim only if the seat is free when the claim arrives`() throws {
    let world = try world(race)
    #expect(world.history.map(\.status) == [.ok, .refused], "\(world.traceDump)")
    #expect(world.field("dublin", "sold") == sold("12A") && violations(world) == [])
  }

  @Test func `with check-then-write, both passengers who saw a free seat get it`() throws {
    let world = try world("set mode check_then_write\n" + race)
    #expect(world.history.map(\.status) == [.ok, .ok], "\(world.traceDump)")
    #expect(world.global("oversold") == .int(1) && violations(world) == [Self.noDoubleBooking])
  }

  @Test func `with per-region records, a seat is sold twice and the servers find out later`() throws {
    let before = try world("set mode per_region\n" + race, until: "1100ms")
    #expect(before.history.map(\.status) == [.ok, .ok], "\(before.traceDump)")
    #expect(before.field("paris", "sold") == sold("12A") && before.field("boston", "sold") == sold("12A"))
    let after = try world("set mode per_region\n" + race)
    for node in ["dublin", "paris", "boston"] { #expect(after.field(node, "sold") == sold("12A", "12A")) }
  }

  @Test func `a server retries after a lost message without claiming the seat twice`() throws {
    for kind in ["check", "claim", "free", "granted"] {
      let cut = "999ms cut paris-dublin kind \(kind)\n1400ms heal\n"
      let world = try world(cut + "1s op ana book 12A")
      #expect(world.history[0].status == .ok, "\(kind): \(world.traceDump)")
      #expect(world.field("dublin", "sold") == sold("12A") && violations(world) == [])
    }
  }

  @Test func `a canceled seat is free again, and a late duplicate cancellation has no effect`() throws {
    let script = """
      1s op ana book 12A
      2s op ana cancel 12A
      2005ms duplicate paris>dublin refund#1
      2010ms hold paris>dublin refund#1 copy 1
      3s op ben book 12A
      4s release paris>dublin refund#1 copy 1
      """
    let world = try world(script)
    #expect(world.history.map(\.status) == [.ok, .ok, .ok], "\(world.traceDump)")
    #expect(world.field("dublin", "sold") == sold("12A") && violations(world) == [])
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

  @Test(.long) func `with compare-and-set, random faults never sell a seat twice`() throws {
    #expect(try violationsUnderChaos("compare_and_set") == [], "netsplit chaos seat-booking --seeds 0...39")
  }

  @Test(.long, arguments: ["check_then_write", "per_region"])
  func `chaos finds both ways to sell a seat twice`(_ mode: String) throws {
    #expect(try violationsUnderChaos(mode) == [Self.noDoubleBooking], "--set mode=\(mode)")
  }
}
