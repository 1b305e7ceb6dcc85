import Engine
import Sessions
import Testing

@testable import Systems

/// Tests the behavior documented on `FactoryFloor`.
@Suite struct FactoryFloorTests {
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
