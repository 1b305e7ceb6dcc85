import Engine
import Sampling
import Sessions
import Systems
import Testing
import Wording

/// The rules of `SeatBooking`. The nodes are 20 ms apart, and clients have 1 ms to theirs: ana asks paris,
/// ben asks boston, and dublin keeps the list.
@Suite struct SeatBookingTests {
  private static let system = "seat-booking"
  private static let promise = "no seat is sold to two passengers"

  private func world(_ script: String, until end: String = "5s") throws -> any World {
    try play(Self.system, seed: 16, script, until: end)
  }
  private func sold(_ seats: String...) -> Value { .list(seats.map(Value.text)) }
  private func broken(_ world: any World) -> [String] {
    RunVerdict(of: world, demandsProgress: false).violations.map(\.promise)
  }
  /// Ben asks before Ana's claim has arrived. Each look and each claim takes 40 ms, and each click 20 ms.
  private let race = "1s op ana book 12A\n1030ms op ben book 12A"

  @Test func `a free seat is sold to whoever claims it, and is taken for everybody later`() throws {
    let world = try world("1s op ana book 12A\n2s op ben book 12A\n3s op ben book 12B")
    #expect(world.history.map(\.status) == [.ok, .refused, .ok], "\(world.story)")
    #expect(world.field("dublin", "sold") == sold("12A", "12B") && broken(world) == [])
    let booking = world.history[0]
    #expect(booking.returned == booking.invoked + .milliseconds(102))
  }

  @Test func `compare-and-set grants a claim only if the seat is free when the claim arrives`() throws {
    let world = try world(race)
    #expect(world.history.map(\.status) == [.ok, .refused], "\(world.story)")
    #expect(world.field("dublin", "sold") == sold("12A") && broken(world) == [])
  }

  @Test func `without it, both passengers who saw a free seat get it`() throws {
    let world = try world("set mode check_then_write\n" + race)
    #expect(world.history.map(\.status) == [.ok, .ok], "\(world.story)")
    #expect(world.global("oversold") == .int(1) && broken(world) == [Self.promise])
  }

  @Test func `compare-and-set on two lists sells a seat twice, and the servers find out later`() throws {
    let before = try world("set mode per_region\n" + race, until: "1100ms")
    #expect(before.history.map(\.status) == [.ok, .ok], "\(before.story)")
    #expect(before.field("paris", "sold") == sold("12A") && before.field("boston", "sold") == sold("12A"))
    let after = try world("set mode per_region\n" + race)
    for node in ["dublin", "paris", "boston"] { #expect(after.field(node, "sold") == sold("12A", "12A")) }
  }

  @Test func `a server that gets no answer asks again, and that is no second claim`() throws {
    for kind in ["check", "claim", "free", "granted"] {
      let cut = "999ms cut paris-dublin kind \(kind)\n1400ms heal\n"
      let world = try world(cut + "1s op ana book 12A")
      #expect(world.history[0].status == .ok, "\(kind): \(world.story)")
      #expect(world.field("dublin", "sold") == sold("12A") && broken(world) == [])
    }
  }

  @Test func `a seat that is given back is free, and a late copy of that request changes nothing`() throws {
    let script = """
      1s op ana book 12A
      2s op ana cancel 12A
      2005ms duplicate paris>dublin cancel#1
      2010ms hold paris>dublin cancel#1 copy 1
      3s op ben book 12A
      4s release paris>dublin cancel#1 copy 1
      """
    let world = try world(script)
    #expect(world.history.map(\.status) == [.ok, .ok, .ok], "\(world.story)")
    #expect(world.field("dublin", "sold") == sold("12A") && broken(world) == [])
  }

  // MARK: Under random faults

  /// The promises that the fault plans of these seeds break.
  private func brokenByChaos(_ mode: String) throws -> Set<String> {
    let entry = try Catalog.netsplit.entry(named: Self.system)
    let chaos = Chaos(
      entry, until: Instant(microseconds: 60_000_000),
      settings: [.set(parameter: "mode", to: .text(mode))])
    return try (UInt64(0)..<40).reduce(into: []) { broken, seed in
      let world = chaos.play(try chaos.plan(seed), seed: seed).world
      broken.formUnion(RunVerdict(of: world, demandsProgress: true).violations.map(\.promise))
    }
  }

  @Test(.long) func `no fault that it survives sells a seat twice with compare-and-set`() throws {
    #expect(try brokenByChaos("compare_and_set") == [], "netsplit chaos seat-booking --seeds 0...39")
  }

  @Test(.long, arguments: ["check_then_write", "per_region"])
  func `random faults find both ways to sell a seat twice`(_ mode: String) throws {
    #expect(try brokenByChaos(mode) == [Self.promise], "--set mode=\(mode)")
  }
}
