import Engine
import Sessions
import Testing

/// Tests each rule that `HeartbeatFailover` documents. n1 sends a heartbeat every 200 ms, and messages take
/// 20 ms.
@Suite struct FailoverRuleTests {
  private func world(_ rule: String, _ script: String, until end: String) throws -> any World {
    try play("heartbeat-failover", seed: 21, "set rule \(rule)\n\(script)", until: end)
  }

  private func roles(_ world: any World) -> [Value?] { ["n1", "n2", "n3"].map { world.field($0, "role") } }

  @Test func `a node votes only once per epoch`() throws {
    // Both backups become candidates in epoch 2 at the same time, and n2's request reaches n1 first.
    let script = "link n1-n3 30ms\n1010ms fire n2 promote\n1010ms fire n3 promote"
    let world = try world("majority", script, until: "1100ms")
    #expect(world.field("n2", "role") == .text("primary"), "\(world.traceDump)")
    let votes = (0..<world.traceCount).map(world.traceView).filter {
      $0.kind == .send && $0.text.hasPrefix("vote")
    }
    #expect(votes.map { world.roster.name($0.peer ?? NodeID(0)) } == ["n2"], "\(world.traceDump)")
    // Without n1, each candidate has only its own vote.
    let splitVote = try self.world("majority", "1s crash n1\n" + script, until: "1200ms")
    #expect(roles(splitVote).suffix(2) == [.text("candidate"), .text("candidate")])
  }

  @Test func `a node votes only for a log that's at least as up to date as its own`() throws {
    // n3 misses the write, and keeps calling elections in ever higher epochs.
    let script = """
      1s isolate n3
      1100ms op west write cart book
      5s crash n1
      5s heal
      """
    let beforeCrash = try world("majority", script, until: "4900ms")
    #expect(beforeCrash.operation(by: "west")?.status == .ok && beforeCrash.field("n3", "log") == .list([]))
    let afterFailover = try world("majority", script, until: "15s")
    #expect(afterFailover.field("n2", "role") == .text("primary"), "\(afterFailover.traceDump)")
    #expect(afterFailover.field("n3", "log") == .list([.text("cart=book")]))
    let votes = (0..<afterFailover.traceCount).map(afterFailover.traceView).filter {
      $0.kind == .send && $0.text.hasPrefix("vote")
    }
    #expect(votes.allSatisfy { $0.node == NodeID(2) }, "n2 must never vote for n3")
  }

  @Test func `a deposed primary discards entries that the new primary doesn't have`() throws {
    let script = "1s partition n1 west | n2 n3 east\n2s op west write cart book\n3s heal"
    let world = try world("alone", script, until: "5s")
    #expect(roles(world) == [.text("backup"), .text("primary"), .text("backup")])
    #expect(world.field("n1", "log") == .list([]))
    let notes = (0..<world.traceCount).map(world.traceView).filter { $0.kind == .note }.map(\.text)
    #expect(notes.contains { $0.hasPrefix("discards cart=book") }, "\(notes)")
  }
}
