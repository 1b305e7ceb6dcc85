import Testing

@testable import Engine

@Suite struct ClockDisciplineTests {
  @Test func `a node that steps its clock sees the change immediately`() throws {
    let world = try runScript("clock n1 +400ms\n100ms op n1 adjust -150\n200ms op n1 draw")
    #expect(world.log("n1")[0] == "adjusted@350ms")
    #expect(world.log("n1")[1].hasSuffix("@450ms"))
    #expect(world.nodes[0].clockError == .milliseconds(250) && world.nodes[1].clockError == .zero)
  }

  @Test func `a slew adjusts the clock gradually and stops when it's complete`() throws {
    let script = "clock n1 +3ms\n100ms op n1 slew -2 10000"
    // At a rate of 1%, correcting 2 ms takes 200 ms.
    for (end, error) in [("100ms", 3_000), ("150ms", 2_500), ("300ms", 1_000), ("900ms", 1_000)] {
      #expect(try runScript(script, until: end).nodes[0].clockError == .microseconds(error), "at \(end)")
    }
    #expect(try runScript(script, until: "250ms").nodes[0].slewRatePPM == -10_000)
    #expect(try runScript(script, until: "300ms").nodes[0].slewRatePPM == 0)
  }

  @Test func `a slew adds to the hardware drift`() throws {
    let world = try runScript(
      "clock n1 drift 1000ppm\n100ms op n1 slew 2 10000\n400ms clock n1 drift -1000ppm")
    #expect(world.nodes[0].clockError == .microseconds(400 + 2_000 - 600))
    #expect(world.nodes[0].driftPPM == -1_000, "slewing doesn't change the drift rate")
  }

  @Test func `a new correction replaces an unfinished slew`() throws {
    let slewRun = try runScript("100ms op n1 slew 5 10000\n300ms op n1 slew -1 10000")
    #expect(slewRun.nodes[0].clockError == .milliseconds(2 - 1))
    let stepRun = try runScript("100ms op n1 slew 5 10000\n300ms op n1 adjust 7")
    #expect(stepRun.nodes[0].clockError == .milliseconds(2 + 7))
    let canceledRun = try runScript("100ms op n1 slew 5 10000\n300ms op n1 slew 0 1")
    #expect(canceledRun.nodes[0].clockError == .milliseconds(2))
  }

  @Test func `clock corrections don't affect timers`() throws {
    let stepRun = try runScript("100ms op n1 set tick 100\n150ms op n1 adjust 500")
    #expect(stepRun.records(.timer).map(\.time) == [Instant.zero + .milliseconds(200)])
    let slewRun = try runScript("100ms op n1 slew 100 100000\n150ms op n1 set tick 100")
    #expect(slewRun.records(.timer).map(\.time) == [Instant.zero + .milliseconds(250)])
  }

  @Test func `the monotonic clock drifts but ignores jumps and corrections`() throws {
    let script = "clock n1 +400ms drift 500000ppm\n100ms op n1 adjust -700\n100ms op n1 slew 50 100000"
    let world = try runScript(script + "\n200ms clock n1 -1s\n200ms op n1 tell")
    // 200 ms plus 50% drift.
    #expect(world.log("n1").last?.hasPrefix("monotonic 300ms@") == true, "\(world.log("n1"))")
  }

  @Test func `clock corrections survive a crash`() throws {
    let world = try runScript(
      "100ms op n1 adjust 7\n100ms op n1 slew 1 10000\n120ms crash n1\n300ms restart n1")
    #expect(world.nodes[0].clockError == .milliseconds(8))
  }

  @Test func `the digest covers corrections that have no visible effect yet`() throws {
    // Both worlds have the same trace, because the slow node hasn't handled the request yet.
    let original = try runScript("10ms slow n1 20\n100ms op n1 slew 1 500", until: "119ms")
    var correctedWorld = original
    correctedWorld.core.perform(.correct(.slew(.milliseconds(1), ppm: 500)), by: 0)
    #expect(correctedWorld.digest != original.digest)
    var copy = correctedWorld
    copy.run(until: Instant(microseconds: 900_000))
    #expect(correctedWorld.nodes[0].clockError == .zero && copy.nodes[0].clockError > .zero)
  }

  @Test func `the history of clock changes can reconstruct past readings`() throws {
    let world = try runScript("50ms clock n1 +10ms\n100ms op n1 adjust -10\n150ms clock n2 drift 20ppm")
    let changes = world.clockChanges(of: NodeID(0))
    #expect(changes.map(\.instant) == [50, 100].map { Instant.zero + .milliseconds($0) })
    #expect(changes.map(\.isCorrection) == [false, true])
    #expect(
      changes[0].clock.reading(at: Instant.zero + .milliseconds(60)) == Instant.zero + .milliseconds(70))
    #expect(world.clockChanges(of: NodeID(1)).count == 1)
  }
}
