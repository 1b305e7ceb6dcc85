import Engine
import Testing

/// A request that's issued directly at a node has no timeout, so a crash mustn't leave it pending.
@Suite struct LostRequestTests {
  @Test func `a crash ends a queued request, but not one that has been saved`() throws {
    let script = "1s op app commit y\n1s freeze app\n2s op app transfer x y\n3s crash app\n4s restart app"
    #expect(try play("truetime", script).history.map(\.status) == [.ok, .unknown])
  }

  @Test func `a saved request ends if its disk is wiped`() throws {
    #expect(try play("truetime", "1s op app commit y\n1s crash app wipe").history.map(\.status) == [.unknown])
  }

  @Test(arguments: [
    ("primary-backup", "n1", "add oak"), ("quorum-kv", "n1", "write desk oak"),
    ("replicated-register", "n1", "write desk oak"), ("seat-booking", "paris", "book 3F"),
    ("two-phase-commit", "paris", "transfer 30"), ("lease-lock", "worker1", "add oak"),
  ]) func `a crash ends a request that was only in memory`(system: String, node: String, request: String)
    throws
  {
    let world = try play(system, "1s op \(node) \(request)\n1s crash \(node)\n2s restart \(node)")
    #expect(world.history.map(\.status) == [.unknown])
  }
}
