import Sessions
import Systems
import Testing

@testable import Engine

@Suite struct ManualSchedulingTests {
  @Test func `in manual mode, messages wait at their receiver while timers keep firing`() throws {
    let script = "set scheduling manual\n10ms op n1 send a n2 1\n10ms op n2 set tick 30"
    let world = try runScript(script, until: "200ms")
    #expect(world.log("n2") == ["tick@40ms"] && world.losses == [])
    let message = try #require(world.inFlightMessages.first)
    #expect(message.isAwaitingDelivery && !message.isHeld && message.due == nil && message.progress == 1)
    #expect(world.nextEventTime == nil && world.isManualScheduling)
    #expect(try runScript(script, until: "15ms").inFlightMessages.map(\.progress) == [0.5])
    #expect(world.parameters.last?.name == "scheduling")
  }

  @Test func `messages arrive in the order of the deliver commands, even if they're still in transit`() throws
  {
    let sends = "set scheduling manual\n10ms op n1 send a n2 1\n11ms op n1 send a n2 2\n"
    let reversedDelivery = sends + "50ms deliver n1>n2 a#2\n60ms deliver n1>n2 a#1"
    #expect(try runScript(reversedDelivery).log("n2") == ["a2@50ms", "a1@60ms"])
    #expect(try runScript(sends + "15ms deliver n1>n2 a#2").log("n2") == ["a2@15ms"])
  }

  @Test func `switching back to automatic delivers waiting messages immediately, in arrival order`() throws {
    let world = try runScript(
      """
      set scheduling manual
      link n3>n2 1ms
      10ms op n1 send a n2 1
      11ms op n1 send a n2 2
      12ms op n3 send b n2 3
      50ms set scheduling automatic
      60ms op n1 send a n2 4
      """)
    #expect(world.log("n2") == ["b3@50ms", "a1@50ms", "a2@50ms", "a4@70ms"])
    #expect(!world.isManualScheduling && world.parameters.allSatisfy { $0.name != "scheduling" })
  }

  @Test func `a waiting message can be dropped, duplicated or held, and delivered only once`() throws {
    let setup = "set scheduling manual\n10ms op n1 send a n2 1\n"
    #expect(try runScript(setup + "50ms drop n1>n2 a#1").losses == ["n1>n2 a#1: it was dropped"])
    let duplicateRun = try runScript(setup + "50ms duplicate n1>n2 a#1\n90ms deliver n1>n2 a#1 copy 1")
    #expect(duplicateRun.log("n2") == ["a1@90ms"] && duplicateRun.inFlightMessages.map(\.name.copy) == [nil])
    let holdRun = try runScript(setup + "50ms hold n1>n2 a#1\n70ms release n1>n2 a#1", until: "80ms")
    #expect(holdRun.log("n2") == [] && holdRun.inFlightMessages.map(\.isAwaitingDelivery) == [true])
    let releaseScript = setup + "50ms hold n1>n2 a#1\n60ms set scheduling automatic\n70ms release n1>n2 a#1"
    #expect(try runScript(releaseScript).log("n2") == ["a1@70ms"])
    #expect(throws: RefusedCommand.self) {
      try runScript(setup + "20ms deliver n1>n2 a#1\n30ms deliver n1>n2 a#1")
    }
  }

  @Test func `a manually delivered message is lost if its link is cut or its receiver is down`() throws {
    let setup = "set scheduling manual\n10ms op n1 send a n2 1\n"
    let cutRun = try runScript(setup + "15ms cut n1>n2\n50ms deliver n1>n2 a#1")
    #expect(cutRun.log("n2") == [] && cutRun.losses.count == 1)
    let restoreRun = try runScript(setup + "15ms cut n1>n2\n50ms restore n1>n2\n60ms deliver n1>n2 a#1")
    #expect(restoreRun.log("n2") == ["a1@60ms"])
    let crashRun = try runScript(setup + "15ms crash n2\n50ms deliver n1>n2 a#1")
    #expect(crashRun.losses.count == 1)
  }

  @Test func `a message counts the manual deliveries made since it was sent`() throws {
    let sends = (1...3).map { "1\($0)ms op n1 send a n2 \($0)" }.joined(separator: "\n")
    let world = try runScript(
      "set scheduling manual\n\(sends)\n50ms deliver n1>n2 a#2\n60ms op n1 send a n2 4\n"
        + "90ms deliver n1>n2 a#3")
    #expect(
      world.inFlightMessages.map(\.name.number) == [1, 4]
        && world.inFlightMessages.map(\.deliveriesSinceSent) == [2, 1])
    #expect(
      try runScript("10ms op n1 send a n2 1", until: "15ms").inFlightMessages.map(\.deliveriesSinceSent) == [
        0
      ])
  }

  @Test func `scheduling accepts only manual and automatic`() throws {
    var world = try runScript("")
    #expect(throws: CommandError.self) {
      try world.apply(.set(parameter: "scheduling", to: .text("sometimes")), by: .learner)
    }
    let entry = try Catalog.netsplit.entry(named: "udp-and-tcp")
    let text = CommandText(roster: Roster(nodes: ["n1", "n2"]), schema: entry.schema)
    let command = try text.parse("set scheduling manual")
    #expect(text.print(command) == "set scheduling manual")
    #expect(throws: Diagnostic.self) { try text.parse("set scheduling sometimes") }
  }
}
