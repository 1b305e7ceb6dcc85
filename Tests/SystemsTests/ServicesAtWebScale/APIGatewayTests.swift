import Engine
import Sampling
import Testing

/// The rules of `APIGateway`'s header. recs takes 10 s from 5 s to 25 s.
@Suite struct APIGatewayTests {
  private func outage(_ settings: String..., until end: String = "25s") throws -> any World {
    let lines = settings.map { "set \($0)" } + ["5s set recs_latency 10s", "25s set recs_latency 50ms"]
    return try play("api-gateway", lines.joined(separator: "\n"), until: end)
  }
  private func number(_ value: Value?) -> Int { if case .int(let number)? = value { number } else { -1 } }
  /// Of the 300 films that are requested during the outage.
  private func failed(_ world: any World) -> Int { number(world.global("plays_failed")) }

  @Test func `without a remedy, fewer than a fifth of the films start`() throws {
    #expect(failed(try outage("timeout 0s", "bulkhead off", "breaker off")) > 240)
  }
  @Test func `with a timeout alone, about two films in three start`() throws {
    let count = failed(try outage("bulkhead off", "breaker off"))
    #expect((90...150).contains(count))
  }
  @Test func `a breaker loses films until it opens, and then spares the service`() throws {
    let early = try outage("bulkhead off", until: "12s")
    let late = try outage("bulkhead off")
    #expect(failed(early) > 15)
    #expect(failed(late) == failed(early))
    #expect(number(late.field("recs", "busy")) <= 2)
  }
  @Test func `a bulkhead loses no film, but does not spare the service`() throws {
    let world = try outage("breaker off", "fallback off")
    #expect(failed(world) == 0)
    #expect(number(world.field("recs", "busy")) > 40)
    #expect(number(world.global("error_pages")) > 275)
  }
  @Test func `with all remedies nobody sees an error, and the breaker closes by itself`() throws {
    let world = try outage(until: "32s")
    #expect(failed(world) == 0 && world.global("error_pages") == .int(0))
    #expect(number(world.global("popular_pages")) > 275)
    #expect(world.field("gateway", "circuit") == .text("closed"))
  }
  @Test func `a low threshold takes a few errors for an outage`() throws {
    let calm = try outage("recs_errors 10", until: "4s")
    let nervous = try outage("recs_errors 10", "threshold 3", until: "4s")
    #expect(calm.field("gateway", "circuit") == .text("closed"))
    #expect(nervous.field("gateway", "circuit") == .text("open"))
  }
  @Test(arguments: ["a", "a b", "a b c d"]) func `it runs with other nodes`(_ nodes: String) throws {
    let world = try play("api-gateway", "nodes \(nodes)", until: "1s")
    #expect(world.violations.isEmpty && world.misnamed().isEmpty)
  }
  @Test(.long) func `no fault that it survives breaks a promise`() throws {
    #expect(try promisesBroken(in: "api-gateway") == [])
  }
  @Test(.long) func `chaos finds the shared pool and the missing timeout`() throws {
    let shared = try promisesBroken(in: "api-gateway", with: ["bulkhead": .bool(false)], kinds: [.crash])
    #expect(shared == ["no service starves another of threads"])
    let patient = try promisesBroken(in: "api-gateway", with: ["timeout": .time(.zero)], kinds: [.cut])
    #expect(patient.contains("no thread waits forever for a response"))
    #expect(patient.contains("a healthy service's breaker is closed"))
  }
}
