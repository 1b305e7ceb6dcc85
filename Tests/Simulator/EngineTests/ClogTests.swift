import Testing

@testable import Engine

@Suite struct ClogTests {
  @Test func `a message sent on a clogged link waits for the clog to end, then takes its normal delay`()
    throws
  {
    let world = try runScript(
      """
      5ms clog n1>n2 for 95ms
      10ms op n1 send a n2 1
      10ms op n2 send a n1 2
      10ms op n1 send a n3 3
      99ms op n1 send a n2 4
      100ms op n1 send a n2 5
      """)
    #expect(world.log("n2") == ["a1@110ms", "a4@110ms", "a5@110ms"])
    #expect(world.log("n1") == ["a2@20ms"] && world.log("n3") == ["a3@20ms"])
  }

  @Test func `a clog doesn't affect messages that are already in flight`() throws {
    let world = try runScript("10ms op n1 send a n2 1\n15ms clog n1>n2 for 1s")
    #expect(world.log("n2") == ["a1@20ms"])
  }

  @Test(arguments: 0..<20)
  func `clogged messages arrive in order regardless of their delays`(_ seed: UInt64) throws {
    let sends = (1...30).map { "\(10 + $0)ms op n1 send a n2 \($0)" }
    let world = try runScript(
      "link n1>n2 exponential 50ms\n5ms clog n1>n2 for 100ms\n" + sends.joined(separator: "\n"),
      until: "5s", seed: seed)
    let order = world.records(.receive).compactMap { $0.message?.number }.filter { $0 > 0 }
    #expect(order == Array(1...30))
    #expect(world.delays("n1>n2").count == 30 && Set(world.delays("n1>n2")).count > 3)
  }

  @Test func `a clog can cover both directions, and clogging all links spares clients`() throws {
    let twoWayRun = try runScript(
      "5ms clog n1-n2 for 95ms\n10ms op n1 send a n2 1\n10ms op n2 send a n1 2")
    #expect(twoWayRun.log("n2") == ["a1@110ms"] && twoWayRun.log("n1") == ["a2@110ms"])
    let allLinksRun = try runScript("5ms clog all for 500ms\n10ms op n1 send a n3 1\n10ms op c get")
    #expect(allLinksRun.log("n3") == ["a1@515ms"] && allLinksRun.history[1].status == .ok)
  }

  @Test func `the most recent clog on a link determines when it ends`() throws {
    let shortenedRun = try runScript(
      "5ms clog n1>n2 for 500ms\n10ms op n1 send a n2 1\n20ms clog n1>n2 for 30ms")
    #expect(shortenedRun.log("n2") == ["a1@60ms"])
    let extendedRun = try runScript(
      "5ms clog n1>n2 for 50ms\n10ms op n1 send a n2 1\n20ms clog n1>n2 for 300ms")
    #expect(extendedRun.log("n2") == ["a1@330ms"])
    let zeroLengthRun = try runScript("5ms clog n1>n2 for 0s\n10ms op n1 send a n2 1")
    #expect(zeroLengthRun.log("n2") == ["a1@20ms"])
  }

  @Test func `heal ends a clog, but restore doesn't`() throws {
    let healRun = try runScript("5ms clog n1>n2 for 500ms\n10ms op n1 send a n2 1\n50ms heal")
    #expect(healRun.log("n2") == ["a1@60ms"] && healRun.nextEventTime == nil)
    let restoreRun = try runScript("5ms clog n1>n2 for 500ms\n10ms op n1 send a n2 1\n50ms restore n1-n2")
    #expect(restoreRun.log("n2") == ["a1@515ms"])
  }

  @Test func `a cut drops a clogged message both when it's sent and when it arrives`() throws {
    let cutBeforeSend = try runScript(
      "5ms clog n1>n2 for 50ms\n6ms cut n1>n2\n10ms op n1 send a n2 1\n20ms restore n1>n2")
    #expect(cutBeforeSend.losses == ["n1>n2 a#1: the link n1>n2 is cut"] && cutBeforeSend.log("n2") == [])
    let cutAfterSend = try runScript("5ms clog n1>n2 for 50ms\n10ms op n1 send a n2 1\n20ms cut n1>n2")
    #expect(cutAfterSend.losses == ["n1>n2 a#1: the link n1>n2 is cut"])
    #expect(cutAfterSend.records(.lost).map(\.time) == [Instant.zero + .milliseconds(65)])
  }

  @Test func `a clogged message can be dropped, delivered or duplicated`() throws {
    let script = "5ms clog n1>n2 for 95ms\n10ms op n1 send a n2 1\n11ms op n1 send a n2 2\n"
    let dropRun = try runScript(script + "20ms drop n1>n2 a#1")
    #expect(dropRun.log("n2") == ["a2@110ms"] && dropRun.losses == ["n1>n2 a#1: it was dropped"])
    #expect(try runScript(script + "20ms deliver n1>n2 a#2").log("n2") == ["a2@20ms", "a1@110ms"])
    let duplicateRun = try runScript(script + "20ms duplicate n1>n2 a#1")
    #expect(duplicateRun.log("n2") == ["a1@110ms", "a2@110ms", "a1@110ms"])
  }

  @Test func `a held message outlasts a clog, and a released one rejoins it`() throws {
    let script = "5ms clog n1>n2 for 95ms\n10ms op n1 send a n2 1\n20ms hold n1>n2 a#1\n"
    #expect(try runScript(script + "300ms release n1>n2 a#1").log("n2") == ["a1@310ms"])
    #expect(try runScript(script + "50ms release n1>n2 a#1").log("n2") == ["a1@110ms"])
  }

  @Test func `a message held in flight resumes even if its link was clogged in the meantime`() throws {
    let world = try runScript(
      "10ms op n1 send a n2 1\n14ms hold n1>n2 a#1\n15ms clog n1>n2 for 500ms\n20ms release n1>n2 a#1")
    #expect(world.log("n2") == ["a1@26ms"])
  }

  @Test func `a clogged message is shown at the start of its link`() throws {
    let script = "5ms clog n1>n2 for 95ms\n10ms op n1 send a n2 1"
    let duringClog = try runScript(script, until: "60ms")
    #expect(
      duringClog.inFlightMessages.map(\.isClogged) == [true]
        && duringClog.inFlightMessages.map(\.isHeld) == [false])
    #expect(duringClog.inFlightMessages.map(\.progress) == [0] && duringClog.inFlightMessages[0].due == nil)
    let link = duringClog.link(from: NodeID(0), to: NodeID(1))
    #expect(link.cloggedUntil == Instant.zero + .milliseconds(100))
    #expect(duringClog.link(from: NodeID(1), to: NodeID(0)).cloggedUntil == nil)
    let afterClog = try runScript(script, until: "104ms")
    #expect(
      afterClog.inFlightMessages.map(\.isClogged) == [false]
        && afterClog.inFlightMessages.map(\.progress) == [0.4])
    #expect(afterClog.link(from: NodeID(0), to: NodeID(1)).cloggedUntil == nil)
    #expect(afterClog.inFlightMessages[0].due == Instant.zero + .milliseconds(110))
  }

  @Test func `a clog schedules exactly one event, for its end`() throws {
    let world = try runScript("5ms clog n1>n2 for 95ms", until: "50ms")
    #expect(world.nextEventTime == Instant.zero + .milliseconds(100))
    var copy = world
    #expect(copy.step() && !copy.step())
  }
}
