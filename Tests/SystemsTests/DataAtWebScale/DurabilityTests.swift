import Engine
import Sampling
import Sessions
import Testing
import Wording

@testable import Systems

/// The rules of `Durability`'s header. A second is a month, and 12 s are a year.
@Suite struct DurabilityTests {
  private func service(_ script: String, seed: UInt64 = 1, until end: String = "10s") throws -> any World {
    try play("durability", seed: seed, script, until: end)
  }
  private func number(_ name: String, in world: any World) -> Int {
    if case .int(let value)? = world.global(name) { value } else { -1 }
  }
  private func field(_ name: String, of node: String, in world: any World) -> Int {
    if case .int(let value)? = world.field(node, name) { value } else { -1 }
  }
  /// The nines of a service, and after how many years ten million photos have lost one.
  private func odds(_ change: (inout Durability) -> Void) -> (nines: Double, years: Int) {
    var settings = Durability()
    change(&settings)
    let odds = Durability.Odds(of: settings, buildings: 3)
    return (odds.nines, odds.yearsPerLoss)
  }

  // MARK: Nines

  /// The figures of the course, for disks that break independently: 2 of 100 in a year.
  @Test(arguments: [(1, 6, 1.7), (2, 6, 6.3), (3, 6, 10.9), (3, 7 * 24, 8.1)])
  func `copies and quick repairs multiply the nines`(_ copies: Int, _ hours: Int, _ nines: Double) {
    let found = odds {
      $0.copies = copies
      $0.repair = .seconds(hours * 3_600)
      $0.fire = 0
    }
    #expect(found.nines == nines)
  }
  @Test func `with eleven nines, ten million photos lose one in nine thousand years`() {
    #expect(odds { _ in }.nines == 10.9)
    #expect(abs(odds { _ in }.years - 8_900) <= 200, "\(odds { _ in }.years)")
  }
  @Test(arguments: 2...9) func `in one building, no number of copies gives more nines than its fire`(
    _ copies: Int
  ) {
    #expect(odds { ($0.copies, $0.buildings) = (copies, 1) }.nines == 4)
  }
  @Test func `an erasure code needs less room than copies, and parts to spare after a fire`() throws {
    // Without fires, five of eight parts are enough. But a fire takes three, and leaves none to spare.
    #expect(odds { ($0.copies, $0.needed, $0.fire) = (8, 5, 0) }.nines > 13)
    #expect(odds { ($0.copies, $0.needed) = (8, 5) }.nines < 8)
    // Of nine parts, only two fires within six hours take too many: 6e-8 / 1461 a year.
    #expect(odds { ($0.copies, $0.needed) = (9, 5) }.nines == 10.4)
    let world = try service("set copies 9\nset min_fragments 5", until: "1s")
    #expect(world.global("overhead") == .number(1.8) && number("lost", in: world) == 0)
  }
  @Test func `fewer copies than are needed are no photo`() throws {
    #expect(odds { ($0.copies, $0.needed) = (3, 5) }.nines == 0)
    #expect(number("lost", in: try service("set min_fragments 5", until: "1s")) == 160)
  }

  struct Case: Sendable { let copies: Int, needed: Int, afr: Int, days: Int, years: Int }
  /// With so many broken disks and so long repairs, a simulation of 160 photos measures what the Markov chain
  /// says.
  @Test(
    .long,
    arguments: [
      Case(copies: 1, needed: 1, afr: 10, days: 7, years: 5),
      Case(copies: 2, needed: 1, afr: 100, days: 14, years: 8),
      Case(copies: 3, needed: 1, afr: 100, days: 60, years: 8),
      Case(copies: 4, needed: 2, afr: 100, days: 30, years: 8),
    ]) func `the chain and the simulation agree where both can measure`(_ what: Case) throws
  {
    let script = """
      set copies \(what.copies)
      set min_fragments \(what.needed)
      set afr \(what.afr)
      set repair \(what.days)d
      set fire 0
      """
    let lost = try (UInt64(1)...4).reduce(0) {
      $0 + number("lost", in: try service(script, seed: $1, until: "\(12 * what.years)s"))
    }
    var settings = Durability()
    settings.copies = what.copies
    settings.needed = what.needed
    settings.afr = what.afr
    settings.fire = 0
    settings.repair = .seconds(what.days * 86_400)
    let kept = 1 - Durability.Odds(of: settings, buildings: 3).yearlyLoss
    let expected = 1 - (0..<what.years).reduce(1.0) { all, _ in all * kept }
    let found = Double(lost) / (4 * 160)
    #expect(abs(found - expected) < 0.06, "lost \(found), expected \(expected)")
  }
  @Test(.long) func `fires take all photos of one building as often as the chain says`() throws {
    let script = "set datacenters 1\nset fire 5"
    let burnt = try (UInt64(1)...40).count { seed in
      number("lost", in: try service(script, seed: seed, until: "60s")) == 160
    }
    // After five years, 63 of 100 have burnt.
    #expect(abs(burnt - 25) <= 8, "\(burnt) of 40")
  }

  // MARK: Disks and buildings

  @Test func `a lost copy is missing for as long as a repair takes`() throws {
    let script = "set copies 3\nset afr 20\nset repair 30d"
    let world = try service(script, until: "10s")
    let losses = world.story.split(separator: "\n").filter { $0.contains("loses a disk") }
    #expect(losses.count > 50, "\(losses.count)")
    let missing = ["north", "east", "south"].reduce(0) { $0 + field("missing", of: $1, in: world) }
    // 480 disks, of which a fifth breaks in a year, each for a month.
    #expect((1...20).contains(missing), "\(missing)")
    #expect(["north", "east", "south"].reduce(0) { $0 + field("disks", of: $1, in: world) } == 480 - missing)
    let rows = world.column("copies", of: "photos").map(\.description).joined()
    #expect(rows.count == 160 && rows.contains("2") && rows.contains("."), "\(rows)")
  }
  @Test func `a building that burns gets its copies back from the others`() throws {
    let burnt = try service("5s crash north wipe", until: "8s")
    #expect(number("lost", in: burnt) == 0 && field("reads", of: "users", in: burnt) == 160)
    let back = try service("5s crash north wipe\n8s restart north", until: "9s")
    #expect(field("disks", of: "north", in: back) == 160, "\(back.story.suffix(500))")
  }
  @Test func `in one building, a single fire destroys all copies`() throws {
    let world = try service("set datacenters 1\n5s crash north wipe\n8s restart north")
    #expect(number("lost", in: world) == 160 && world.violations == ["no photo is lost"])
  }
  @Test func `a cut network stops all reads and loses nothing`() throws {
    let script = "5s partition users | north east south"
    let cut = try service(script, until: "10s")
    #expect(field("reads", of: "users", in: cut) == 0 && number("lost", in: cut) == 0)
    let healed = try service(script + "\n10s heal", until: "11s")
    #expect(field("reads", of: "users", in: healed) == 160)
  }
  @Test func `a building without power keeps its copies`() throws {
    let script = "set copies 1\nset afr 1\nset fire 0\n1s crash north"
    let dark = try service(script, until: "9s")
    #expect(field("reads", of: "users", in: dark) < 108 && number("lost", in: dark) < 5)
    let back = try service(script + "\n9s restart north", until: "10s")
    #expect(field("reads", of: "users", in: back) > 150)
  }
  @Test func `a run of ten years has few events`() throws {
    #expect(try service("", until: "120s").eventCount < 10_000)
  }

  // MARK: Random faults

  private func violations(_ settings: [Command], kinds: [FaultKind]?, seeds: Range<UInt64>) throws
    -> [(promise: String, seed: UInt64)]
  {
    let entry = try Catalog.netsplit.entry(named: "durability")
    let chaos = Chaos(entry, until: Instant(microseconds: 60_000_000), settings: settings, kinds: kinds)
    return try seeds.flatMap { seed in
      RunVerdict(of: chaos.play(try chaos.plan(seed), seed: seed).world, demandsProgress: true).violations
        .map { ($0.promise, seed) }
    }
  }
  @Test(.long) func `no fault that it survives loses a photo or stops the repairs for ever`() throws {
    let found = try violations([], kinds: nil, seeds: 0..<8)
    #expect(found.isEmpty, "netsplit run durability --seed N --faults N --until 60s: \(found)")
  }
  @Test func `fires find out that all copies lie in one building`() throws {
    let one = Command.set(parameter: "datacenters", to: .int(1))
    let found = try violations([one], kinds: [.wipe], seeds: 0..<5)
    #expect(found.contains { $0.promise == "no photo is lost" }, "\(found)")
  }
}
