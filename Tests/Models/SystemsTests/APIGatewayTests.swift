import Engine
import Sampling
import Testing

/// Tests the behavior described in `APIGateway`'s documentation.
@Suite struct APIGatewayTests {
  /// Runs a scenario in which recs takes 10 s per call between 5 s and 25 s.
  private func outage(_ settings: String..., until end: String = "25s") throws -> any World {
    let lines = settings.map { "set \($0)" } + ["5s set recs_latency 10s", "25s set recs_latency 50ms"]
    return try play("api-gateway", lines.joined(separator: "\n"), until: end)
  }

  private func number(_ value: Value?) -> Int { if case .int(let number)? = value { number } else { -1 } }

  /// Returns the number of failed playback requests. About 300 arrive during the outage.
  private func failedPlays(_ world: any World) -> Int { number(world.global("plays_failed")) }

  @Test func `with a breaker, playback fails until it opens, and then recs is relieved of load`() throws {
    let early = try outage("bulkhead off", until: "12s")
    let late = try outage("bulkhead off")
    #expect(failedPlays(early) > 15)
    #expect(failedPlays(late) == failedPlays(early))
    #expect(number(late.field("recs", "busy")) <= 2)
  }

  @Test(.long)
  func `tolerated faults never violate a guarantee`() throws {
    #expect(try guaranteesViolatedUnderChaos(in: "api-gateway") == [])
  }

  @Test(.long)
  func `chaos finds the shared pool and the missing timeout`() throws {
    let withSharedPool = try guaranteesViolatedUnderChaos(
      in: "api-gateway", with: ["bulkhead": .bool(false)], kinds: [.crash])
    #expect(withSharedPool == ["no service starves another of threads"])
    let withoutTimeout = try guaranteesViolatedUnderChaos(
      in: "api-gateway", with: ["timeout": .time(.zero)], kinds: [.cut])
    #expect(withoutTimeout.contains("no thread waits forever for a response"))
    #expect(withoutTimeout.contains("a healthy service's breaker is closed"))
  }
}
