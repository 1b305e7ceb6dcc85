import Engine
import Testing

/// Checks which commands a run reports as having had no effect.
@Suite struct IgnoredCommandTests {
  private func ignored(_ script: String) throws -> [IgnoredCommand] {
    try play("replicated-kv", script, until: "3s", allowsIgnoredFaults: true).ignoredCommands
  }

  @Test(arguments: [
    "isolate n1", "partition n1 | rest", "cut n1>n2", "cut all kind replicate", "link n1-n2 loss 5%",
    "link all 30ms", "slow n2 5", "clock n1 drift 50ppm", "set ack at_once", "set scheduling manual",
  ])
  func `repeating a command has no effect`(_ line: String) throws {
    let commands = try ignored("1s \(line)\n2s \(line)")
    #expect(commands.map(\.reason) == [.redundant])
    #expect(commands.first?.time == Instant.zero + .seconds(2))
  }

  @Test(arguments: ["1s heal", "1s restore n1-n2", "1s isolate n1\n2s restore n1-n2", "1s slow n1 1"])
  func `undoing a fault that isn't there has no effect`(_ script: String) throws {
    #expect(try ignored(script).map(\.reason) == [.redundant])
  }

  @Test func `refused commands and faults for unsent messages are listed in order`() throws {
    let commands = try ignored("1s drop n1>n2 replicate#9\n2s restart n2")
    #expect(commands.map(\.reason) == [.messageNotSent, .refused(.isUp(NodeID(1)))])
  }

  @Test func `a fault that waits for a message counts only if it changes that message`() throws {
    let commands = try ignored(
      "1s drop n1>n2 replicate#1\n1s hold n1>n2 replicate#1\n2s op n1 write greeting bye")
    #expect(commands.map(\.command.name) == ["hold"])
  }

  @Test func `a test fails if its script targets a message that is never sent`() {
    #expect(throws: IgnoredFaultError.self) {
      try play("replicated-kv", "1s drop n1>n2 replicate#9", until: "3s")
    }
  }

  @Test func `commands that work are not listed`() throws {
    let script = """
      set checksum on
      1s isolate n1
      1s isolate n2
      1s cut n1>n2
      1s crash n3
      1s clock n1 +5ms
      1s clock n1 +5ms
      2s restore n1>n2
      2s heal
      2s restart n3
      2s op user read greeting
      """
    #expect(try ignored(script) == [])
  }
}
