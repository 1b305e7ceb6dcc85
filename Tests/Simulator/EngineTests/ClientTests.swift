import Sessions
import Testing

@testable import Engine

@Suite struct ClientTests {
  @Test func `a request goes to the client's nearest node, and the response completes the operation`() throws
  {
    let world = try runScript("10ms op c get")
    let operation = world.history[0]
    #expect(operation.status == .ok && operation.output == .text("0") && operation.attempts == 1)
    #expect(operation.returned == Instant.zero + .milliseconds(12), "1 ms each way")
    #expect(world.records(.outcome).map(\.text) == ["get: ok 0 after 2ms"])
  }

  @Test func `a client retries at the next node after a timeout, until it runs out of attempts`() throws {
    let world = try runScript("5ms cut all\n10ms op c silent")
    let sends = world.records(.send)
    #expect(sends.map { $0.time - .zero } == [.milliseconds(10), .milliseconds(110)])
    #expect(sends.map(\.peer) == [NodeID(0), NodeID(1)])
    let operation = world.history[0]
    #expect(operation.status == .timeout && operation.attempts == 2 && operation.node == NodeID(1))
    #expect(operation.returned == Instant.zero + .milliseconds(210))
    #expect(world.records(.note).map(\.text) == ["no answer from n1 in 100ms: tries n2"])
  }

  @Test func `retries wrap around from the last node to the first`() throws {
    var roster = puppetRoster
    roster.clients = [Client(name: "c", near: "n3", timeout: .milliseconds(100), maxAttempts: 3)]
    let world = try runScript("10ms op c silent", roster: roster)
    #expect(world.records(.send).map(\.peer) == [2, 0, 1].map { NodeID($0) })
  }

  @Test func `a late response to the first attempt still completes a pending operation`() throws {
    let world = try runScript("10ms op c slowly")
    // n1 responds after 150 ms, by which time the client has already retried at n2.
    let operation = world.history[0]
    #expect(operation.status == .ok && operation.attempts == 2)
    #expect(operation.returned == Instant.zero + .milliseconds(162))
    #expect(world.records(.outcome).count == 1, "the second response is ignored")
    #expect(world.records(.receive).filter { $0.message?.kind == "reply" }.count == 2)
  }

  @Test func `a response that arrives after the client gave up is ignored`() throws {
    var roster = puppetRoster
    roster.clients[0].maxAttempts = 1
    let world = try runScript("10ms op c slowly", roster: roster)
    #expect(world.history[0].status == .timeout && world.history[0].output == nil)
    #expect(world.history[0].returned == Instant.zero + .milliseconds(110))
    #expect(world.records(.outcome).count == 1)
  }

  @Test func `a refused request ends the operation with the refused status`() throws {
    let world = try runScript("10ms op c refuse")
    #expect(world.history[0].status == .refused && world.history[0].output == .text("no"))
    #expect(world.global("refused") == .int(1) && world.global("availability") == .percent(ppm: 0))
  }

  @Test func `an operation can be issued directly at a node`() throws {
    let world = try runScript("10ms op n2 get")
    #expect(world.history[0].client == NodeID(1) && world.history[0].status == .ok)
    #expect(world.history[0].returned == Instant.zero + .milliseconds(10) && world.records(.send).count == 0)
  }

  @Test func `a crashed client's operation has an unknown outcome`() throws {
    let world = try runScript("10ms op c put 7\n10500us crash c\n30ms restart c\n40ms op c get")
    #expect(world.history.map(\.status) == [.unknown, .ok] && world.history[0].returned == nil)
    #expect(world.history[1].output == .text("7"))
    #expect(world.losses == ["n1>c reply#1: c is down"])
  }

  @Test func `clock errors survive a crash on both clients and nodes`() throws {
    let world = try runScript(
      "5ms clock c +2s\n5ms clock n1 +2s\n10ms crash c\n10ms crash n1\n20ms restart c\n20ms restart n1")
    #expect(world.nodes[0].clockError == .seconds(2) && world.nodes[3].clockError == .seconds(2))
  }

  @Test func `a client measures its timeout on its local clock`() throws {
    let world = try runScript("clock c drift -500000ppm\n10ms op c silent")
    #expect(world.records(.send).map { $0.time - .zero } == [.milliseconds(10), .milliseconds(210)])
  }
}

@Suite struct HistoryTests {
  private func rows(_ table: String, _ script: String) throws -> [[Value]] {
    try #require(try runScript(script).rows(of: table))
  }

  /// Runs a script and returns the invocation times of the operations in `table`.
  private func invocationTimes(_ table: String, _ script: String) throws -> [Value] {
    let world = try runScript(script)
    let schema = try #require(world.schema.tables.first { $0.name == table })
    let column = try #require(schema.index(of: "invoked"))
    return try #require(world.rows(of: table)).map { $0[column] }
  }

  @Test func `an acknowledged write survives as long as any disk holds it`() throws {
    #expect(try invocationTimes("lost_acked", "10ms op c put 7") == [])
    #expect(
      try invocationTimes("lost_acked", "10ms op c put 7\n50ms crash n1") == [],
      "the write is still on n1's disk")
    #expect(
      try invocationTimes("lost_acked", "10ms op c put 7\n50ms crash n1 wipe") == [.time(.milliseconds(10))])
  }

  @Test func `a write that was acknowledged but never stored is lost`() throws {
    #expect(try invocationTimes("lost_acked", "10ms op c lie 7") == [.time(.milliseconds(10))])
  }

  @Test func `an overwritten value doesn't count as lost`() throws {
    #expect(try invocationTimes("lost_acked", "10ms op c put 7\n50ms op c put 8") == [])
    // The disk still has the older value, so only the newer write is lost.
    #expect(
      try invocationTimes("lost_acked", "10ms op c put 7\n50ms op c lie 8") == [.time(.milliseconds(50))])
  }

  @Test func `an unacknowledged write never counts as lost`() throws {
    let script = "10ms op c put 7\n10500us crash c\n50ms crash n1 wipe"
    #expect(try invocationTimes("lost_acked", script) == [])
    let survives = try rows("ops", script).map { $0[11] }
    #expect(survives == [Value.none])
  }

  @Test func `a read is stale if it misses a write that was acknowledged before it started`() throws {
    #expect(try invocationTimes("stale_reads", "10ms op c put 7\n50ms op c get") == [])
    #expect(
      try invocationTimes("stale_reads", "10ms op c put 7\n50ms op c guess 0") == [.time(.milliseconds(50))])
    let script = "10ms op c put 7\n50ms op c put 8\n90ms op c guess 7"
    #expect(try invocationTimes("stale_reads", script) == [.time(.milliseconds(90))])
  }

  @Test func `a read that overlaps a write may return the old or the new value`() throws {
    let script = "5ms link c-n1 20ms\n10ms op c put 7\n100ms op c put 8\n105ms op n1 guess"
    #expect(
      try invocationTimes("stale_reads", "\(script) 7") == []
        && invocationTimes("stale_reads", "\(script) 8") == [])
    #expect(try invocationTimes("stale_reads", "\(script) 6") == [.time(.milliseconds(105))])
  }

  @Test func `a write with an unknown outcome may or may not take effect`() throws {
    let script = "10ms op c put 7\n50ms op c put 8\n50500us crash c\n60ms restart c\n90ms op n1 guess"
    #expect(
      try invocationTimes("stale_reads", "\(script) 7") == []
        && invocationTimes("stale_reads", "\(script) 8") == [])
  }
}
