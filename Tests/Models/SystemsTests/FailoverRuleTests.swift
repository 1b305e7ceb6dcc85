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

  @Test func `the second backup waits twice as long as the first to promote itself`() throws {
    // The last heartbeat arrives at 1.02 s.
    #expect(try world("alone", "1010ms crash n1", until: "1619ms").field("n2", "role") == .text("backup"))
    #expect(try world("alone", "1010ms crash n1", until: "1620ms").field("n2", "role") == .text("primary"))
    let twoCrashes = "1010ms crash n1\n1030ms crash n2"
    #expect(try world("alone", twoCrashes, until: "2219ms").field("n3", "role") == .text("backup"))
    #expect(try world("alone", twoCrashes, until: "2220ms").field("n3", "role") == .text("primary"))
  }

  @Test func `promote_after sets the failover timeout`() throws {
    let script = "set promote_after 1s\n1010ms crash n1"
    #expect(try world("alone", script, until: "2019ms").field("n2", "role") == .text("backup"))
    #expect(try world("alone", script, until: "2020ms").field("n2", "role") == .text("primary"))
  }

  @Test func `a new primary announces itself immediately`() throws {
    let world = try world("alone", "1010ms crash n1", until: "1640ms")
    #expect(world.field("n3", "primary") == .text("n2") && world.field("n3", "epoch") == .int(2))
  }

  @Test func `under the majority rule, a backup needs a majority of votes to take over`() throws {
    let script = "1010ms crash n1"
    #expect(try world("majority", script, until: "1659ms").field("n2", "role") == .text("candidate"))
    #expect(try world("majority", script, until: "1660ms").field("n2", "role") == .text("primary"))
    let withoutMajority = try world("majority", "1010ms crash n1\n1010ms crash n3", until: "20s")
    #expect(withoutMajority.field("n2", "role") == .text("candidate"), "\(withoutMajority.traceDump)")
  }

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

  @Test func `only the majority rule makes a response wait for a majority`() throws {
    let script = "1s isolate n1\n1010ms op n1 write cart book\n1010ms op n1 read cart"
    #expect(try world("majority", script, until: "1500ms").history.map(\.status) == [.pending, .pending])
    #expect(try world("alone", script, until: "1010ms").history.map(\.status) == [.ok, .ok])
    let beforeAck = try world("majority", "1s crash n3\n1010ms op n1 write cart book", until: "1049ms")
    #expect(beforeAck.history.map(\.status) == [.pending])
    let afterAck = try world("majority", "1s crash n3\n1010ms op n1 write cart book", until: "1050ms")
    #expect(afterAck.history.map(\.status) == [.ok], "n2's ack arrives after 40 ms")
  }

  @Test func `a backup refuses requests and points to the primary`() throws {
    let world = try world("majority", "1s op east write cart book", until: "2s")
    #expect(world.history[0].status == .refused)
    #expect(world.history[0].output == .list([.text("ask"), .text("n1")]))
  }

  @Test func `a deposed primary discards entries that the new primary doesn't have`() throws {
    let script = "1s partition n1 west | n2 n3 east\n2s op west write cart book\n3s heal"
    let world = try world("alone", script, until: "5s")
    #expect(roles(world) == [.text("backup"), .text("primary"), .text("backup")])
    #expect(world.field("n1", "log") == .list([]))
    let notes = (0..<world.traceCount).map(world.traceView).filter { $0.kind == .note }.map(\.text)
    #expect(notes.contains { $0.hasPrefix("discards cart=book") }, "\(notes)")
  }

  @Test func `without elections, a write isn't lost while the old primary could still take over`() throws {
    let script = """
      1s partition n1 west | n2 n3 east
      1100ms op west write cart book
      2s crash n1
      3s crash n2
      3s crash n3
      4s restart n1
      5s op west read cart
      """
    #expect(try world("alone", script, until: "2500ms").rows(of: "lost_acked")?.count == 1)
    #expect(try world("alone", script, until: "4100ms").rows(of: "lost_acked")?.count == 0)
    #expect(try world("alone", script, until: "6s").history.last?.output == .list([.text("book")]))
  }

  @Test func `a restarted node keeps its log unless persist is off`() throws {
    let script = "1s op west write cart book\n2s crash n1\n2s crash n2\n2s crash n3\n3s restart n1"
    #expect(try world("majority", script, until: "3s").field("n1", "log") == .list([.text("cart=book")]))
    let withoutDisk = try world("majority", "set persist off\n" + script, until: "3s")
    #expect(withoutDisk.field("n1", "log") == .list([]) && withoutDisk.field("n1", "epoch") == .int(0))
  }

  @Test func `without persistence, even the majority rule loses an acknowledged write`() throws {
    let script = """
      1s isolate n3
      1100ms op west write cart book
      1500ms crash n1
      1500ms crash n2
      1600ms restart n1
      1600ms restart n2
      1600ms heal
      """
    let withDisk = try world("majority", script, until: "10s")
    #expect(withDisk.history[0].status == .ok && withDisk.rows(of: "lost_acked")?.count == 0)
    let withoutDisk = try world("majority", "set persist off\n" + script, until: "10s")
    #expect(
      withoutDisk.history[0].status == .ok && withoutDisk.rows(of: "lost_acked")?.count == 1,
      "\(withoutDisk.traceDump)")
  }

  @Test func `a forgotten vote allows two primaries in one epoch`() throws {
    // n3 votes for n2 in epoch 2 and forgets that in a crash. Then n1, which missed that election, elects n3
    // in the same epoch.
    let script = """
      1s partition n1 | n2 n3
      2500ms partition n2 | n1 n3
      2500ms crash n3
      2600ms restart n3
      3s fire n3 promote
      """
    let guarantee = "each epoch has at most one primary"
    #expect(try world("majority", script, until: "12s").violations == [])
    let world = try world("majority", "set persist off\n" + script, until: "12s")
    #expect(world.violations == [guarantee], "\(world.traceDump)")
  }
}
