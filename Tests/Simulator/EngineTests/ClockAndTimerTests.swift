import Testing

@testable import Engine

@Suite struct ClockAndTimerTests {
  @Test func `a clock jump changes the local time but doesn't move running timers`() throws {
    let world = try runScript(
      "10ms op n1 set tick 100\n20ms clock n1 +400ms\n200ms clock n1 -1s\n300ms op n1 draw")
    #expect(world.log("n1")[0] == "tick@510ms")
    #expect(world.log("n1")[1].hasSuffix("@-300ms"), "n1's clock reads -0.3 s at 0.3 s")
    #expect(world.nodes[0].clockError == .milliseconds(-600))
    #expect(world.log("n2") == [] && world.nodes[1].clockError == .zero)
  }

  @Test func `drift accumulates from the moment it's set`() throws {
    let world = try runScript(
      "100ms clock n1 drift 500000ppm\n300ms clock n1 +1ms drift -100000ppm", until: "800ms")
    // 200 ms at +50%, a jump of 1 ms, then 500 ms at -10%.
    #expect(world.nodes[0].clockError == .milliseconds(100 + 1 - 50))
    #expect(world.nodes[0].driftPPM == -100_000)
  }

  @Test func `a timer runs on the node's local clock`() throws {
    let fast = try runScript("clock n1 drift 250000ppm\n100ms op n1 set tick 100\n90ms op n1 set tock 5")
    // A clock that runs 25% fast advances by 100 ms in 80 ms.
    #expect(fast.records(.timer).map(\.time).contains(Instant.zero + .milliseconds(180)))
    let slow = try runScript("clock n1 drift -500000ppm\n100ms op n1 set tick 100")
    #expect(slow.records(.timer).map(\.time) == [Instant.zero + .milliseconds(300)])
    #expect(slow.log("n1") == ["tick@150ms"])
  }

  @Test(arguments: ["1us", "2us"])
  func `a nonzero timer takes at least one microsecond to fire`(duration: String) throws {
    let world = try runScript(
      "clock n1 drift 900000ppm\n100ms op n1 set tick \(duration)\n200ms op n2 set tick 0")
    let firings = world.records(.timer)
    #expect(firings.first?.time == Instant(microseconds: 100_001))
    #expect(firings.last?.time == Instant.zero + .milliseconds(200), "a zero timer fires immediately")
  }

  @Test func `changing the drift rate doesn't move a running timer`() throws {
    let world = try runScript("100ms op n1 set tick 100\n150ms clock n1 drift 900000ppm")
    #expect(world.records(.timer).map(\.time) == [Instant.zero + .milliseconds(200)])
  }

  @Test func `resetting a timer replaces its deadline with an earlier or later one`() throws {
    let laterRun = try runScript("10ms op n1 set tick 50\n40ms op n1 set tick 50\n80ms op n1 set tick 50")
    #expect(laterRun.log("n1") == ["tick@130ms"])
    let earlierRun = try runScript("10ms op n1 set tick 500\n20ms op n1 set tick 10\n40ms op n1 set tick 100")
    #expect(earlierRun.log("n1") == ["tick@30ms", "tick@140ms"])
  }

  @Test func `a canceled timer never fires and can be set again`() throws {
    let world = try runScript("10ms op n1 set tick 50\n20ms op n1 cancel tick\n30ms op n1 set tick 100")
    #expect(world.log("n1") == ["tick@130ms"])
    let canceledRun = try runScript("10ms op n1 set tick 50\n20ms op n1 cancel tick\n10ms op n1 cancel tock")
    #expect(canceledRun.log("n1") == [] && canceledRun.nextEventTime == nil)
  }

  @Test func `timers are independent across nodes and names`() throws {
    let world = try runScript("10ms op n1 set tick 50\n20ms op n1 set tock 20\n20ms op n2 set tick 20")
    #expect(world.log("n1") == ["tock@40ms", "tick@60ms"] && world.log("n2") == ["tick@40ms"])
    let timers = try runScript("10ms op n1 set tick 50", until: "20ms").nodes[0].timers
    #expect(timers.map(\.name) == ["tick"] && timers[0].due == Instant.zero + .milliseconds(60))
    #expect(timers[0].setAt == Instant.zero + .milliseconds(10))
  }

  @Test func `the fire command triggers a timer immediately and only once`() throws {
    let world = try runScript("10ms op n1 set tick 100\n30ms fire n1 tick")
    #expect(world.log("n1") == ["tick@30ms"])
  }

  @Test func `resetting a timer discards a firing that's still queued`() throws {
    let world = try runScript(
      "10ms op n1 set tick 20\n11ms slow n1 20\n29ms op n1 set tick 100\n200ms slow n1 1")
    // The timer expires at 30 ms and queues up behind the request, which resets it at 49 ms.
    #expect(world.log("n1") == ["tick@169ms"])
  }

  @Test(arguments: 0..<30)
  func `after random sets and cancels, each timer fires at its most recent deadline`(seed: Int) throws {
    var random = Random(seed: UInt64(seed), stream: "timers")
    var script: [String] = []
    var expected: [(time: Int, name: String)] = []
    var deadlines: [String: Int] = [:]
    for time in 1...60 {
      for name in ["tick", "tock"] where deadlines[name] == time {
        expected.append((time, name))
        deadlines[name] = nil
      }
      let name = random.below(2) == 0 ? "tick" : "tock"
      // Skip instants at which a timer fires. The order of a command and a simultaneous event isn't under
      // test.
      guard deadlines.values.allSatisfy({ $0 != time }), expected.last?.time != time else { continue }
      if random.below(3) == 0 {
        script.append("\(time)ms op n1 cancel \(name)")
        deadlines[name] = nil
      } else {
        let delay = 1 + Int(random.below(15))
        guard !deadlines.values.contains(time + delay) else { continue }
        script.append("\(time)ms op n1 set \(name) \(delay)")
        deadlines[name] = time + delay
      }
    }
    expected += deadlines.map { (time: $0.value, name: $0.key) }.sorted { $0.time < $1.time }
    let world = try runScript(script.joined(separator: "\n"))
    #expect(world.log("n1") == expected.map { "\($0.name)@\($0.time)ms" }, "\(script)")
  }
}
