import Engine
import Sessions
import Testing
import Wording

@testable import Systems

/// The rules of `FactoryFloor`'s header.
@Suite struct FactoryFloorTests {
  private func factory(_ lines: String..., until end: String = "8s") throws -> any World {
    try play("factory", lines.joined(separator: "\n"), until: end)
  }

  @Test func `a gateway reads its own formats, and unknown fields only if it is tolerant`() {
    var floor = FactoryFloor()
    let frames = [1, 2].map { floor.encode(celsius: 200, version: $0) }
    #expect(frames == ["00C8", "temp=200,bat=9"])
    #expect(frames.map(floor.decode) == [200, 200])
    floor.reads = .v1
    #expect(frames.map(floor.decode) == [200, nil])
    floor.reads = .v2
    #expect(frames.map(floor.decode) == [nil, 200])
    #expect(floor.decode("bat=9") == nil)
    floor.isTolerant = false
    #expect([frames[1], "temp=200"].map(floor.decode) == [nil, 200])
  }
  @Test func `expand, migrate and contract loses no frame, but an early contract hides a fire`() throws {
    let start = "set fire_at 6s\n1s op s3 upgrade\n2s op s2 upgrade"
    let whole = try factory(start, "3s op s1 upgrade", "5s set reads v2")
    #expect(whole.field("gateway", "rejected") == .int(0) && whole.global("siren") == .bool(true))
    let early = try factory(start, "5s set reads v2")
    #expect(early.field("cloud", "ovens") == .text("200 200 200") && early.global("siren") == .bool(false))
  }
  @Test(arguments: [("edge", 260), ("cloud", 4_180)])
  func `only a rule at the edge sounds the siren while the line is cut`(_ rule: String, _ delay: Int) throws {
    let world = try factory("set rule \(rule)", "set fire_at 2s", "1s cut gateway-cloud", "6s heal")
    #expect(world.global("alarm_delay") == .time(.milliseconds(delay)))
  }
  @Test func `readings outlast a cut and a crash if the buffer has room for them`() throws {
    let faults = "1s cut gateway-cloud\n4s crash gateway\n5s restart gateway\n6s heal"
    #expect(try factory(faults).field("cloud", "missing") == .int(0))
    #expect(try factory("set buffer 20", faults).field("cloud", "missing") == .int(22))
  }
  @Test(arguments: ["a", "a b", "a b c d e f g h"]) func `any nodes can take part`(_ nodes: String) throws {
    #expect(try factory("nodes \(nodes)", "set fire_at 1s", "1s op a upgrade").violations == [])
  }
  @Test func `chaos finds the mistakes of readers, writers and the buffer`() throws {
    #expect(try broken(["reads": .text("v1")]) == "the gateway can read every frame")
    #expect(try broken(["tolerant": .bool(false)]) == "the gateway can read every frame")
    #expect(try broken(["fahrenheit": .bool(true)]) == "the siren never sounds a false alarm")
    #expect(try broken(["resend": .bool(false)], seeds: 10)?.hasPrefix("readings are lost only") == true)
  }

  /// The first promise that random faults break.
  private func broken(_ settings: KeyValuePairs<String, Value> = [:], seeds: UInt64 = 3) throws -> String? {
    let chaos = Chaos(
      try Catalog.netsplit.entry(named: "factory"),
      settings: settings.map { .set(parameter: $0.key, to: $0.value) })
    for seed in 0..<seeds {
      if let failure = try chaos.failure(of: seed) { return failure.violation.promise }
    }
    return nil
  }
  @Test func `no fault that it survives breaks a promise`() throws {
    #expect(try broken() == nil, "netsplit chaos factory --seeds 0...2")
  }
}
