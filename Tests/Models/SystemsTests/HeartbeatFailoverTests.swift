import Engine
import Sessions
import Testing

/// Tests what each failover rule does when a partition separates the primary from its backups.
@Suite struct HeartbeatFailoverTests {
  /// The scenario, with `RULE` as a placeholder for the failover rule.
  static let partitionScript = """
    set rule RULE
    link all 20ms
    4s partition n1 west | n2 n3 east
    5s op west write cart "book"
    6s op east write cart "lamp"
    9s heal
    """

  func world(_ rule: String, until end: String = "12s") throws -> any World {
    try play("heartbeat-failover", seed: 21, Self.partitionScript.replacing("RULE", with: rule), until: end)
  }

  @Test func `under rule alone, a partition causes split brain`() throws {
    // The last heartbeat to reach n2 left n1 at 3.8 s and arrived at 3.82 s. The partition drops the next.
    let before = try world("alone", until: "4410ms")
    let after = try world("alone", until: "4430ms")
    #expect(before.field("n2", "role") == .text("backup"))
    #expect(after.field("n2", "role") == .text("primary"), "\(after.traceDump)")
    #expect(after.field("n1", "role") == .text("primary"))
    // n3's own timeout is 1.2 s, but the new primary announces itself immediately.
    #expect(try world("alone", until: "4500ms").field("n3", "primary") == .text("n2"))
  }

  @Test func `under rule alone, a write acknowledged on the minority side is lost`() throws {
    let world = try world("alone")
    #expect(world.operation(by: "west")?.status == .ok)
    #expect(world.operation(by: "east")?.status == .ok)
    #expect(world.column("client", of: "lost_acked") == [.text("west")], "\(world.traceDump)")
    #expect(world.field("n1", "log") == .list([.text("cart=lamp")]))
  }

  @Test func `under rule majority, the minority side times out and nothing is lost`() throws {
    let world = try world("majority")
    #expect(world.operation(by: "west")?.status == .timeout, "\(world.traceDump)")
    #expect(world.operation(by: "east")?.status == .ok)
    #expect(world.column("client", of: "lost_acked") == [])
    #expect(world.violations == [])
  }

  @Test func `a write counts as lost even if another client wrote the same value`() throws {
    let script = Self.partitionScript.replacing("RULE", with: "alone").replacing("lamp", with: "book")
    let world = try play("heartbeat-failover", seed: 21, script, until: "12s")
    #expect(world.column("client", of: "lost_acked") == [.text("west")], "\(world.traceDump)")
  }
}
