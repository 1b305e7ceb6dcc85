import Engine
import Sampling
import Sessions
import Testing

@testable import Systems

/// Checks the behavior described in `ClockSync`'s documentation, including RFC 5905's formulas and
/// Cristian's error bound.
@Suite struct ClockSyncTests {
  private func world(_ script: String, until end: String, seed: UInt64 = 9) throws -> any World {
    try play("clock-sync", seed: seed, script, until: end)
  }

  private func clockError(_ world: any World) -> Duration { world.node("site")?.clockError ?? .zero }

  private func time(_ world: any World, _ field: String) -> Duration? {
    guard case .time(let time)? = world.field("site", field) else { return nil }
    return time
  }

  private func instant(_ text: String) throws -> Instant { try Position(parsing: text).instant }

  @Test func `four timestamps give the offset and delay defined in RFC 5905`() throws {
    let stamps = try ["100s", "105050ms", "105060ms", "100150ms"].map(instant)
    let sample = ClockSync.Sample(stamps[0], stamps[1], stamps[2], stamps[3])
    #expect(sample.offset == .milliseconds(4_980) && sample.delay == .milliseconds(140))
  }

  @Test(arguments: [(80, 20, 30), (20, 80, -30), (90, 10, 40), (50, 50, 0), (100, 0, 50), (0, 100, -50)])
  func `asymmetric delays cause an undetectable error of half their difference`(
    up: Int, down: Int, expectedError: Int
  ) throws {
    let script = "clock site +400ms\nlink site>server \(up)ms\nlink server>site \(down)ms"
    let world = try world(script, until: "20s")
    #expect(time(world, "offset") == .zero, "the site believes its clock is correct")
    // When all the delay is in one direction, the error reaches the bound.
    #expect(clockError(world) == .milliseconds(expectedError) && time(world, "bound") == .milliseconds(50))
  }

  @Test(.long) func `the error never exceeds half the round-trip delay`() throws {
    var maxRatio = 0.0
    for seed in UInt64(0)..<40 {
      let link = ["uniform 0ms 300ms", "exponential 40ms", "lognormal 30ms sigma 1"][Int(seed % 3)]
      let drift = Int(seed % 5) * 25 - 50
      let script = "clock site \(seed % 2 == 0 ? "+" : "-")\(seed * 90)ms drift \(drift)ppm\nset poll 1s\n"
      var world = try world(script + "link all \(link) loss 10%", until: "0s", seed: seed)
      var previousStamp: Value?
      while let next = world.nextEventTime, next < Instant.zero + .seconds(90) {
        _ = world.step()
        guard let stamp = world.field("site", "t4"), stamp != previousStamp, let bound = time(world, "bound"),
          let offset = time(world, "offset")
        else { continue }
        previousStamp = stamp
        // Measure the error left after applying the offset, which a step has already done. Allow for drift:
        // the sample may be eight polls old, and 50 ppm is 0.5 ms in ten seconds.
        let isStepped = abs(offset.inMicroseconds) > 128_000
        let residual = abs((isStepped ? clockError(world) : clockError(world) + offset).inMicroseconds)
        #expect(residual <= bound.inMicroseconds + 500, "seed \(seed) at \(world.now)")
        maxRatio = max(maxRatio, Double(residual) / Double(max(1, bound.inMicroseconds)))
      }
    }
    #expect(maxRatio > 0.9, "the bound should be nearly tight: \(maxRatio)")
  }

  @Test func `offsets above 128 ms are stepped, and smaller ones are slewed`() throws {
    #expect(clockError(try world("clock site +129ms", until: "1100ms")) == .zero)
    let slewed = try world("clock site +128ms", until: "1100ms")
    #expect(clockError(slewed) == .milliseconds(128))
    // 500 ppm is half a millisecond per second.
    #expect(clockError(try world("clock site +128ms", until: "11100ms")) == .milliseconds(123))
    // Slewing moves the clock by 0.05 ms during a 100 ms exchange.
    #expect(abs(clockError(try world("clock site +128ms", until: "300s")).inMicroseconds) <= 50)
    #expect(clockError(try world("clock site -100ms", until: "11100ms")) == .milliseconds(-95))
  }

  @Test func `slewing 400 ms takes 800 seconds`() throws {
    let script = "set step_above 1h\nclock site +400ms"
    #expect(clockError(try world(script, until: "790s")) > .milliseconds(5))
    #expect(abs(clockError(try world(script, until: "801100ms")).inMicroseconds) <= 50)
  }

  @Test func `only a response to the latest request is accepted`() throws {
    let world = try world("clock site +400ms\n500ms link server>site 20s", until: "37s")
    #expect(time(world, "t1") == nil, "every response arrives after the next request: \(world.traceDump)")
  }

  @Test func `an unsynchronized clock drifts by seconds per day`() throws {
    let world = try world("clock site drift 50ppm\n18s cut site-server\nset poll 1000s", until: "24h")
    let milliseconds = clockError(world).inMicroseconds / 1_000
    #expect((4_318...4_321).contains(milliseconds), "50 ppm of 86,400 s is 4.32 s")
    let tenMinutes = try self.world("18s clock site drift 50ppm\n20s cut site-server", until: "620s")
    #expect((30_000...30_100).contains(clockError(tenMinutes).inMicroseconds))
  }

  @Test func `a wall-clock lease expires early when the clock steps forward`() throws {
    // The site is 3 s behind, so the first response steps its clock forward during the lease.
    let script = "clock site -3s\n500ms op site lease 10s"
    let wall = try world("set lease_by wall\n" + script, until: "20s")
    #expect(wall.history[0].returned.map { $0 - wall.history[0].invoked } == .seconds(7))
    #expect(wall.violations == ["no lease expires early"])
    let monotonic = try world(script, until: "20s")
    #expect(monotonic.history[0].returned.map { $0 - monotonic.history[0].invoked } == .seconds(10))
    #expect(monotonic.violations == [])
  }

  private func violations(_ seeds: Range<UInt64>, _ settings: [(String, Value)]) throws -> [(
    UInt64, Violation
  )] {
    let entry = try Catalog.netsplit.entry(named: "clock-sync")
    let chaos = Chaos(
      entry, until: Instant(microseconds: 80_000_000),
      settings: settings.map { .set(parameter: $0.0, to: $0.1) }, kinds: nil)
    return try seeds.flatMap { seed in
      let run = chaos.play(try chaos.plan(seed), seed: seed)
      return RunVerdict(of: run.world, requiresProgress: true).violations.map { (seed, $0) }
    }
  }

  @Test(.long) func `after random faults, the client resynchronizes and no lease has expired early`() throws {
    let failures = try violations(0..<40, [("poll", .time(.seconds(2)))])
    #expect(
      failures.isEmpty, "\(failures): netsplit chaos clock-sync --set poll=2s --seeds 0...39 --until 80s")
  }

  @Test(.long) func `chaos testing finds the wall-clock lease bug`() throws {
    let failures = try violations(0..<40, [("poll", .time(.seconds(2))), ("lease_by", .text("wall"))])
    #expect(Set(failures.map(\.1.guarantee)) == ["no lease expires early"])
  }
}
