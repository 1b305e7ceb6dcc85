import Testing

@testable import Engine
@testable import Sessions

/// Checks that an operation's status claims no more than its client can know.
@Suite struct OutcomeTests {
  @Test func `a refusal of one attempt says nothing about another`() throws {
    let retryRefused = try runScript("5ms cut c-n1\n10ms op c refuse")
    #expect(retryRefused.history.map(\.status) == [.unknown])
    let firstRefusedLate = try runScript("5ms link c-n1 70ms\n5ms cut c-n2\n10ms op c refuse")
    #expect(firstRefusedLate.history.map(\.status) == [.unknown])
  }

  @Test(arguments: ["freeze n1", "slow n1 100"])
  func `a request that is queued at a node ends when the node crashes`(stall: String) throws {
    let world = try runScript("5ms \(stall)\n10ms op n1 put 7\n10ms op c put 8\n20ms crash n1")
    #expect(world.history.map(\.status) == [.unknown, .ok], "a client is still there to retry")
  }

  @Test func `reading a refused write is a violation by default`() throws {
    let world = try runScript("10ms op c deny 7\n200ms op c get")
    let refusal = FalseRefusal(operation: world.history[0], evidence: .read(world.history[1]))
    let causes = RunVerdict(of: world, requiresProgress: false).violations.map(\.cause)
    #expect(causes == [.falseRefusal(refusal, otherCount: 0)])
  }

  @Test(arguments: [
    "10ms op c deny 7\n20ms op c get",
    "10ms op c deny 7\n200ms op c get\n300ms op c put 7",
  ]) func `neither an early read nor a later write excuses a false refusal`(script: String) throws {
    #expect(try runScript(script).falseRefusals.map(\.operation.number) == [0])
  }

  @Test(arguments: [
    "10ms op c refuse\n200ms op c get",
    "10ms op c deny 7\n200ms op c guess 8",
    "10ms op c guess 7\n200ms op c deny 7",
    "10ms op c deny 7\n100ms op c put 7\n200ms op c get",
    "10ms op c put 7\n10500us crash c\n100ms op n1 deny 7\n200ms op n1 get",
  ]) func `a refusal isn't blamed for what has another explanation`(script: String) throws {
    let world = try runScript(script)
    #expect(world.history.contains { $0.status == .refused } && world.falseRefusals.isEmpty)
  }
}
