import Engine
import Sessions
import Testing

@Suite struct ReplicatedKVTests {
  @Test func `a read from a crashed replica succeeds on retry`() throws {
    let world = try play(
      "replicated-kv", "100ms op user read greeting\n1s crash n2\n2s op user read greeting", until: "5s")
    #expect(world.history.map(\.status) == [.ok, .ok], "\(world.traceDump)")
    #expect(world.history.map(\.attempts) == [1, 2])
    #expect(world.history[1].output == .text("hello"))
  }

  @Test func `a write reaches every replica`() throws {
    let world = try play("replicated-kv", "100ms op user write greeting bye", until: "5s")
    for node in ["n1", "n2", "n3"] {
      #expect(world.field(node, "values") == greeting("bye"), "\(world.traceDump)")
    }
    #expect(world.history[0].status == .ok)
  }
}
