import Engine
import Sessions
import Testing

/// Tests the replication rules of `replicated-kv`.
@Suite struct ReplicatedKVRuleTests {
  private func world(_ script: String, until end: String = "5s") throws -> any World {
    try play("replicated-kv", seed: 1, script, until: end)
  }

  @Test func `a replica forwards writes to the leader and serves reads itself`() throws {
    let write = try world("1s op user write greeting bye")
    #expect(
      write.sentKinds.isSuperset(of: ["forward", "replicate", "ack"]) && write.history[0].status == .ok)
    let read = try world("1s isolate n2\n2s op n2 read greeting")
    #expect(read.history[0].status == .ok && read.history[0].output == .text("hello"))
  }
}
