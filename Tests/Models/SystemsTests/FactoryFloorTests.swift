import Engine
import Sessions
import Testing

@testable import Systems

/// Tests the behavior documented on `FactoryFloor`.
@Suite struct FactoryFloorTests {
  private func factory(_ lines: String..., until end: String = "8s") throws -> any World {
    try play("factory-floor", lines.joined(separator: "\n"), until: end)
  }

  @Test func `a gateway parses only its configured formats, and skips unknown fields if tolerant`() {
    var floor = FactoryFloor()
    let frames = [1, 2].map { floor.encode(celsius: 200, version: $0) }
    #expect(frames == ["00C8", "temp=200,bat=9"])
    #expect(frames.map(floor.decode) == [200, 200])
    floor.readableFormats = .v1
    #expect(frames.map(floor.decode) == [200, nil])
    floor.readableFormats = .v2
    #expect(frames.map(floor.decode) == [nil, 200])
    #expect(floor.decode("bat=9") == nil)
    floor.isTolerant = false
    #expect([frames[1], "temp=200"].map(floor.decode) == [nil, 200])
  }

  @Test func `expand-migrate-contract loses no frames, but contracting too early hides a fire`() throws {
    let start = "set fire_at 6s\n1s op s3 upgrade\n2s op s2 upgrade"
    let migrated = try factory(start, "3s op s1 upgrade", "5s set reads v2")
    #expect(migrated.field("gateway", "rejected") == .int(0) && migrated.global("siren") == .bool(true))
    let contractedEarly = try factory(start, "5s set reads v2")
    #expect(
      contractedEarly.field("cloud", "ovens") == .text("200 200 200")
        && contractedEarly.global("siren") == .bool(false))
  }

  @Test(arguments: [("edge", 260), ("cloud", 4_180)])
  func `only an edge rule sounds the siren while the cloud is unreachable`(_ rule: String, _ delay: Int)
    throws
  {
    let world = try factory("set rule \(rule)", "set fire_at 2s", "1s cut gateway-cloud", "6s heal")
    #expect(world.global("alarm_delay") == .time(.milliseconds(delay)))
  }

  @Test func `readings survive a partition and a crash if they fit in the buffer`() throws {
    let faults = "1s cut gateway-cloud\n4s crash gateway\n5s restart gateway\n6s heal"
    #expect(try factory(faults).field("cloud", "missing") == .int(0))
    #expect(try factory("set buffer 20", faults).field("cloud", "missing") == .int(22))
  }

  @Test(arguments: ["a", "a b", "a b c d e f g h"]) func `the system runs with any number of nodes`(
    _ nodes: String
  ) throws {
    #expect(try factory("nodes \(nodes)", "set fire_at 1s", "1s op a upgrade").violations == [])
  }

  @Test func `chaos finds the parsing, unit and buffering mistakes`() throws {
    #expect(try firstViolation(["reads": .text("v1")]) == "the gateway can read every frame")
    #expect(try firstViolation(["tolerant": .bool(false)]) == "the gateway can read every frame")
    #expect(try firstViolation(["fahrenheit": .bool(true)]) == "the siren never sounds a false alarm")
    #expect(
      try firstViolation(["resend": .bool(false)], seeds: 10)?.hasPrefix("readings are lost only") == true)
  }

  /// Returns the first guarantee that random faults violate, or nil if they all hold.
  private func firstViolation(_ settings: KeyValuePairs<String, Value> = [:], seeds: UInt64 = 3) throws
    -> String?
  {
    let chaos = Chaos(
      try Catalog.netsplit.entry(named: "factory-floor"),
      settings: settings.map { .set(parameter: $0.key, to: $0.value) })
    for seed in 0..<seeds {
      if let failure = try chaos.failure(of: seed) { return failure.violation.guarantee }
    }
    return nil
  }

  @Test func `the guarantees hold under every fault the system claims to survive`() throws {
    #expect(try firstViolation() == nil, "netsplit chaos factory-floor --seeds 0...2")
  }
}
