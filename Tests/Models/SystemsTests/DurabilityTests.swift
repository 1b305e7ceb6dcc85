import Engine
import Sampling
import Sessions
import Testing

@testable import Systems

/// Tests the behavior described in `Durability`'s documentation. One second is a month, so 12 s is a year.
@Suite struct DurabilityTests {
  private func run(_ script: String, seed: UInt64 = 1, until end: String = "10s") throws -> any World {
    try play("durability", seed: seed, script, until: end)
  }

  private func metric(_ name: String, in world: any World) -> Int {
    if case .int(let value)? = world.global(name) { value } else { -1 }
  }

  private func field(_ name: String, of node: String, in world: any World) -> Int {
    if case .int(let value)? = world.field(node, name) { value } else { -1 }
  }

  /// Returns the nines and the years per loss for the default settings, as modified by `change`.
  private func estimate(_ change: (inout Durability) -> Void) -> (nines: Double, years: Double) {
    var settings = Durability()
    change(&settings)
    let odds = Durability.Estimate(of: settings, dataCenters: 3)
    return (odds.nines, 1e-7 / odds.annualLossProbability)
  }

  /// Returns the nines for an erasure code in which any five fragments can reconstruct a photo.
  private func erasureCodeNines(fragments: Int, hasFires: Bool = true) -> Double {
    let result = estimate {
      $0.copies = fragments
      $0.minFragments = 5
      if !hasFires { $0.yearsBetweenFires = 0 }
    }
    return result.nines
  }

  // MARK: Nines

  /// The numbers that the course quotes, for independent disk failures at 2% per year.
  @Test(arguments: [(1, 6, 1.7), (2, 6, 6.3), (3, 6, 10.9), (3, 7 * 24, 8.1)])
  func `more copies and faster repairs add nines`(_ copies: Int, _ hours: Int, _ nines: Double) {
    let result = estimate {
      $0.copies = copies
      $0.repairDuration = .seconds(hours * 3_600)
      $0.yearsBetweenFires = 0
    }
    #expect(result.nines == nines)
  }

  @Test func `with eleven nines, one of ten million photos is lost every nine thousand years`() {
    #expect(estimate { _ in }.nines == 10.9)
    #expect(abs(estimate { _ in }.years - 8_900) <= 200, "\(estimate { _ in }.years)")
  }

  @Test(arguments: 2...9)
  func `in a single data center, fires cap durability regardless of the number of copies`(
    _ copies: Int
  ) {
    let result = estimate {
      $0.copies = copies
      $0.dataCenterCount = 1
    }
    #expect(result.nines == 4)
  }

  @Test func `an erasure code saves storage, but needs spare fragments to survive a fire`() throws {
    // A 5-of-8 code is plenty without fires, but a fire destroys three fragments and leaves no margin.
    #expect(erasureCodeNines(fragments: 8, hasFires: false) > 13)
    #expect(erasureCodeNines(fragments: 8) < 8)
    // With nine fragments, it takes two fires within six hours: 6e-8 / 1461 per year.
    #expect(erasureCodeNines(fragments: 9) == 10.4)
    let world = try run("set copies 9\nset min_fragments 5", until: "1s")
    #expect(world.global("overhead") == .number(1.8) && metric("lost", in: world) == 0)
  }

  @Test func `every photo is lost if there are fewer copies than min_fragments`() throws {
    #expect(erasureCodeNines(fragments: 3) == 0)
    #expect(metric("lost", in: try run("set min_fragments 5", until: "1s")) == 160)
  }

  /// The settings for one comparison of the Markov chain with the simulation.
  struct Case: Sendable {
    let copies: Int
    let minFragments: Int
    let afr: Int
    let repairDays: Int
    let years: Int
  }

  /// Failures this frequent and repairs this slow make losses measurable with only 160 photos.
  @Test(
    .long,
    arguments: [
      Case(copies: 1, minFragments: 1, afr: 10, repairDays: 7, years: 5),
      Case(copies: 2, minFragments: 1, afr: 100, repairDays: 14, years: 8),
      Case(copies: 3, minFragments: 1, afr: 100, repairDays: 60, years: 8),
      Case(copies: 4, minFragments: 2, afr: 100, repairDays: 30, years: 8),
    ])
  func `the Markov chain predicts the losses in the simulation`(_ testCase: Case) throws {
    let script = """
      set copies \(testCase.copies)
      set min_fragments \(testCase.minFragments)
      set afr \(testCase.afr)
      set repair \(testCase.repairDays)d
      set fire 0
      """
    let lostCount = try (UInt64(1)...4).reduce(0) {
      $0 + metric("lost", in: try run(script, seed: $1, until: "\(12 * testCase.years)s"))
    }
    var settings = Durability()
    settings.copies = testCase.copies
    settings.minFragments = testCase.minFragments
    settings.annualFailureRate = testCase.afr
    settings.yearsBetweenFires = 0
    settings.repairDuration = .seconds(testCase.repairDays * 86_400)
    let annualSurvival = 1 - Durability.Estimate(of: settings, dataCenters: 3).annualLossProbability
    let expected = 1 - (0..<testCase.years).reduce(1.0) { survival, _ in survival * annualSurvival }
    let measured = Double(lostCount) / (4 * 160)
    #expect(abs(measured - expected) < 0.06, "lost \(measured), expected \(expected)")
  }

  @Test(.long)
  func `fires destroy a single data center's photos at the expected rate`() throws {
    let script = "set datacenters 1\nset fire 5"
    let totalLosses = try (UInt64(1)...40).count { seed in
      metric("lost", in: try run(script, seed: seed, until: "60s")) == 160
    }
    // After five years, 63% of the runs should have had a fire.
    #expect(abs(totalLosses - 25) <= 8, "\(totalLosses) of 40")
  }

  // MARK: Disks and data centers

  @Test func `a lost copy stays missing until its repair completes`() throws {
    let script = "set copies 3\nset afr 20\nset repair 30d"
    let world = try run(script, until: "10s")
    let losses = world.traceDump.split(separator: "\n").filter { $0.contains("loses a disk") }
    #expect(losses.count > 50, "\(losses.count)")
    let missing = ["north", "east", "south"].reduce(0) { $0 + field("missing", of: $1, in: world) }
    // A fifth of the 480 disks fail each year, and each repair takes a month.
    #expect((1...20).contains(missing), "\(missing)")
    #expect(["north", "east", "south"].reduce(0) { $0 + field("disks", of: $1, in: world) } == 480 - missing)
    let rows = world.column("copies", of: "photos").map(\.description).joined()
    #expect(rows.count == 160 && rows.contains("2") && rows.contains("."), "\(rows)")
  }

  @Test func `simulating ten years takes fewer than 10,000 events`() throws {
    #expect(try run("", until: "120s").eventCount < 10_000)
  }

  // MARK: Random faults

  private func violations(_ settings: [Command], kinds: [FaultKind]?, seeds: Range<UInt64>) throws
    -> [(guarantee: String, seed: UInt64)]
  {
    let entry = try Catalog.netsplit.entry(named: "durability")
    let chaos = Chaos(entry, until: Instant(microseconds: 60_000_000), settings: settings, kinds: kinds)
    return try seeds.flatMap { seed in
      RunVerdict(of: chaos.play(try chaos.plan(seed), seed: seed).world, requiresProgress: true).violations
        .map { ($0.guarantee, seed) }
    }
  }

  @Test(.long)
  func `tolerated faults never lose a photo or stall repairs permanently`() throws {
    let failures = try violations([], kinds: nil, seeds: 0..<8)
    #expect(failures.isEmpty, "netsplit run durability --seed N --faults N --until 60s: \(failures)")
  }

  @Test func `chaos finds the risk of keeping every copy in one data center`() throws {
    let singleDataCenter = Command.set(parameter: "datacenters", to: .int(1))
    let failures = try violations([singleDataCenter], kinds: [.wipe], seeds: 0..<5)
    #expect(failures.contains { $0.guarantee == "no photo is lost" }, "\(failures)")
  }
}
