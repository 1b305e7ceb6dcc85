import Sessions
import Testing

@testable import Engine

@Suite struct CorruptionTests {
  @Test func `a corrupted message has a different payload but the same timing`() throws {
    let script = "10ms op n1 send a n2 1\n12ms corrupt n1>n2 a#1"
    let world = try runScript(script)
    let log = try #require(world.log("n2").first)
    #expect(log.hasPrefix("a10") && log.hasSuffix("@20ms") && world.log("n2").count == 1)
    let message = try #require(try runScript(script, until: "15ms").inFlightMessages.first)
    #expect(message.isCorrupt && message.payload.description.hasPrefix("a 10") && message.name.number == 1)
    #expect(message.progress == 0.5, "corruption doesn't delay the message")
  }

  @Test func `the trace records the payload before and after corruption`() throws {
    let world = try runScript("10ms op n1 send a n2 1\n12ms corrupt n1>n2 a#1")
    let notes = world.records(.note).map(\.text)
    #expect(notes.count == 1 && notes[0].hasPrefix("n1>n2 a#1 is corrupted: a 1 became a 10"))
    #expect(world.records(.receive).last?.text.hasPrefix("a 10") == true)
    #expect(world.records(.send).last?.text == "a 1")
  }

  @Test func `a receiver that detects corruption drops the message`() throws {
    let world = try runScript("set careful on\n10ms op n1 send a n2 1\n12ms corrupt n1>n2 a#1")
    #expect(world.losses == ["n1>n2 a#1: n2 detected corruption"])
    #expect(world.log("n2") == ["adjusted"] || world.log("n2") == [])
  }

  @Test func `corruption is detected using the settings at the time of arrival`() throws {
    let world = try runScript("10ms op n1 send a n2 1\n12ms corrupt n1>n2 a#1\n15ms set careful on")
    #expect(world.losses == ["n1>n2 a#1: n2 detected corruption"])
  }

  @Test func `corrupting an unsent message takes effect when it's sent`() throws {
    let world = try runScript("corrupt n1>n2 a#2\n10ms op n1 send a n2 1\n10ms op n1 send a n2 2")
    #expect(world.log("n2").map { $0.hasPrefix("a10") } == [false, true])
  }

  @Test func `a duplicate is corrupt only if it was made after the corruption`() throws {
    let lateCopyRun = try runScript(
      "10ms op n1 send a n2 1\n12ms corrupt n1>n2 a#1\n13ms duplicate n1>n2 a#1")
    #expect(Set(lateCopyRun.log("n2").map { $0.prefix(3) }) == ["a10"] && lateCopyRun.log("n2").count == 2)
    let earlyCopyRun = try runScript(
      "10ms op n1 send a n2 1\n12ms duplicate n1>n2 a#1\n13ms corrupt n1>n2 a#1")
    #expect(earlyCopyRun.log("n2").map { $0.hasPrefix("a10") } == [true, false])
  }

  @Test func `a node executes a corrupted request as it received it`() throws {
    let world = try runScript("10ms op c put 7\n10500us corrupt c>n1 put#1")
    #expect(world.field("n1", "value") == .int(100) && world.history[0].status == .ok)
    #expect(world.history[0].input == .text("7"), "the history records the original request")
  }

  @Test func `a client accepts a corrupted response unless it detects the corruption`() throws {
    let script = "10ms op c get\n11500us corrupt n1>c reply#1"
    #expect(try runScript(script).history[0].output == .text("0!"))
    let detectingRun = try runScript("set careful on\n" + script)
    #expect(detectingRun.losses == ["n1>c reply#1: c detected corruption"])
    #expect(detectingRun.history[0].attempts == 2 && detectingRun.history[0].output == .text("0"))
  }

  @Test func `corruption doesn't disturb the run's other random streams`() throws {
    let script = (1...40).map { "\($0 * 10)ms op n1 send a n2 \($0)\n\($0 * 10)ms op n2 draw" }
      .joined(separator: "\n")
    let jitter = "link all 20ms jitter 15ms loss 10% dup 10%\n"
    let baseline = try runScript(jitter + script)
    let corruptedRun = try runScript(jitter + "corrupt n1>n2 a#3\n" + script)
    #expect(baseline.records(.receive).map(\.time) == corruptedRun.records(.receive).map(\.time))
    func draws(_ world: Simulation<Puppet>) -> [String] {
      world.log("n2").filter { $0.hasPrefix("drew") }
    }
    #expect(draws(baseline) == draws(corruptedRun) && draws(baseline).count == 40)
  }
}
