import Sessions
import Testing

@testable import Engine

@Suite struct MetricsTests {
  @Test func `a system's metrics are read by name like the built-in globals`() throws {
    let world = try runScript("op n1 put 3\nop n2 put 4\nop n3 put 5\nclock n2 +2s", until: "1s")
    #expect(world.global("least") == .int(3))
    #expect(world.global("worst") == .time(.seconds(2)))
    #expect(world.global("pause") == .time(.zero) && world.global("most") == nil)
    let schema = world.schema
    #expect(
      schema.globals.map(\.name) == [
        "now", "seed", "refused", "availability", "least", "worst", "pause", "careful",
      ])
    #expect(schema.globals.filter(\.needsGlobalView).map(\.name) == ["worst"])
  }

  @Test func `a system's tables resolve node names and can read the disks of crashed nodes`() throws {
    let world = try runScript("op n1 put 3\n10ms crash n1", until: "1s")
    #expect(
      world.rows(of: "disks") == [
        [.text("n1"), .int(3)], [.text("n2"), .int(0)], [.text("n3"), .int(0)],
      ])
    #expect(world.schema.tables.last?.name == "disks")
  }
}
