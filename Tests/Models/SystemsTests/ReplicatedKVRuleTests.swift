import Engine
import Sessions
import Testing

/// Tests the replication rules of `replicated-kv`.
@Suite struct ReplicatedKVRuleTests {
  private func world(_ script: String, until end: String = "5s") throws -> any World {
    try play("replicated-kv", seed: 1, script, until: end)
  }

  @Test func `a write is acknowledged once a majority has stored it`() throws {
    let oneReplicaDown = "1s crash n3\n2s op n1 write greeting bye"
    #expect(try world(oneReplicaDown, until: "2039ms").history[0].status == .pending)
    #expect(try world(oneReplicaDown, until: "2040ms").history[0].status == .ok)
    let isolatedLeader = try world("1s isolate n1\n2s op n1 write greeting bye")
    #expect(
      isolatedLeader.history[0].status == .pending && isolatedLeader.field("n1", "values") == greeting("bye"))
  }

  @Test func `with ack at_once, a write is acknowledged before it's replicated`() throws {
    let script = "set ack at_once\n1s isolate n1\n2s op n1 write greeting bye\n2100ms op n2 read greeting"
    let world = try world(script)
    #expect(world.history.map(\.status) == [.ok, .ok])
    #expect(world.rows(of: "stale_reads")?.count == 1, "the read missed an acknowledged write")
    let afterWipe = try self.world(script + "\n3s crash n1 wipe\n3100ms restart n1\n4s heal")
    #expect(afterWipe.rows(of: "lost_acked")?.count == 1)
    #expect(["n1", "n2", "n3"].allSatisfy { afterWipe.field($0, "values") != greeting("bye") })
  }

  @Test func `a replica forwards writes to the leader and serves reads itself`() throws {
    let write = try world("1s op user write greeting bye")
    #expect(
      write.sentKinds.isSuperset(of: ["forward", "replicate", "ack"]) && write.history[0].status == .ok)
    let read = try world("1s isolate n2\n2s op n2 read greeting")
    #expect(read.history[0].status == .ok && read.history[0].output == .text("hello"))
  }

  @Test func `the leader retries replication until every replica has the log`() throws {
    let script = "link all loss 60%\n1s op n1 write greeting bye\n1s op n1 write k v"
    let world = try world(script, until: "60s")
    for node in ["n2", "n3"] {
      #expect(world.field(node, "log") == world.field("n1", "log"), "\(world.traceDump)")
    }
  }

  @Test func `writes time out while the leader is down`() throws {
    let world = try world("1s crash n1\n2s op user write greeting bye\n3500ms op user read greeting")
    #expect(world.history.map(\.status) == [.timeout, .ok])
  }

  @Test func `a replica that loses its disk gets the log back`() throws {
    let world = try world("set persist off\n1s op user write greeting bye\n2s crash n3\n3s restart n3")
    #expect(world.field("n3", "log") == world.field("n1", "log"))
  }
}
