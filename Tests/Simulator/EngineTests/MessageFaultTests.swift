import Sessions
import Testing

@testable import Engine

@Suite struct MessageFaultTests {
  @Test func `a dropped message never arrives, and the trace records why`() throws {
    let world = try runScript("10ms op n1 send a n2 1\n15ms drop n1>n2 a#1")
    #expect(world.losses == ["n1>n2 a#1: it was dropped"] && world.log("n2") == [])
    #expect(world.records(.lost)[0].time == Instant.zero + .milliseconds(15))
  }

  @Test func `a duplicate gets its own delay`() throws {
    let world = try runScript("10ms op n1 send a n2 1\n15ms duplicate n1>n2 a#1\n17ms duplicate n1>n2 a#1")
    #expect(world.log("n2") == ["a1@20ms", "a1@25ms", "a1@27ms"])
    #expect(world.records(.receive).map { $0.message?.copy } == [nil, 1, 2])
    #expect(world.losses == [])
  }

  @Test func `a released message resumes with its remaining delay`() throws {
    let script = "10ms op n1 send a n2 1\n14ms hold n1>n2 a#1\n100ms release n1>n2 a#1"
    #expect(try runScript(script).log("n2") == ["a1@106ms"])
    let whileHeld = try runScript("10ms op n1 send a n2 1\n14ms hold n1>n2 a#1", until: "90ms")
    #expect(
      whileHeld.inFlightMessages.map(\.due) == [nil] && whileHeld.inFlightMessages.map(\.progress) == [0.4])
    #expect(whileHeld.nextEventTime == nil)
    let afterRelease = try runScript(script, until: "103ms")
    #expect(afterRelease.inFlightMessages.map(\.progress) == [0.7])
  }

  @Test func `a duplicate doesn't inherit the time that its original was held`() throws {
    let world = try runScript(
      "10ms op n1 send a n2 1\n14ms hold n1>n2 a#1\n60ms release n1>n2 a#1\n61ms duplicate n1>n2 a#1",
      until: "65ms")
    #expect(world.inFlightMessages.map(\.progress) == [0.9, 0.4])
    #expect(world.inFlightMessages.map(\.due) == [66, 71].map { Instant.zero + .milliseconds($0) })
  }

  @Test func `deliver makes a message arrive immediately`() throws {
    #expect(try runScript("10ms op n1 send a n2 1\n12ms deliver n1>n2 a#1").log("n2") == ["a1@12ms"])
    let holdScript = "10ms op n1 send a n2 1\n12ms hold n1>n2 a#1\n90ms deliver n1>n2 a#1"
    #expect(try runScript(holdScript).log("n2") == ["a1@90ms"])
  }

  @Test func `a command that targets an unsent message waits for it`() throws {
    let world = try runScript(
      """
      drop n1>n2 a#2
      hold n1>n2 a#3
      duplicate n1>n2 a#4
      deliver n1>n2 a#5
      10ms op n1 send a n2 1
      10ms op n1 send a n2 2
      10ms op n1 send a n2 3
      10ms op n1 send a n2 4
      10ms op n1 send a n2 5
      10ms op n1 send b n2 6
      """)
    #expect(world.log("n2") == ["a5@10ms", "a1@20ms", "a4@20ms", "a4@20ms", "b6@20ms"])
    #expect(world.losses == ["n1>n2 a#2: it was dropped"])
    #expect(world.inFlightMessages.map(\.name.number) == [3])
  }

  @Test func `holding and releasing a message before it's sent has no effect`() throws {
    let world = try runScript("hold n1>n2 a#1\nrelease n1>n2 a#1\n10ms op n1 send a n2 1")
    #expect(world.log("n2") == ["a1@20ms"])
  }

  @Test func `a pending command is reported as refused if its message is lost`() throws {
    let world = try runScript("hold n1>n2 a#1\n5ms cut n1>n2\n10ms op n1 send a n2 1\n20ms heal")
    let notes = world.records(.note).map(\.text)
    #expect(notes == ["nothing to hold: n1>n2 a#1 is no longer in flight: it arrived or was lost"])
    #expect(world.inFlightMessages.count == 0)
  }

  @Test func `a refused command leaves a trace record when it's replayed`() throws {
    var world = try runScript("10ms op n1 send a n2 1", until: "50ms")
    world.replay(try world.parseLine("drop n1>n2 a#1").command, by: .script)
    let records = (0..<world.traceCount).suffix(2).map(world.traceView)
    #expect(records.map(\.kind) == [.command, .note])
    #expect(records[1].text == "nothing to drop: n1>n2 a#1 is no longer in flight: it arrived or was lost")
  }
}
