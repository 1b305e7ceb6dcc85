import Engine
import Testing

/// The shop's health checks, and its balancer's list of web servers.
@Suite struct ServerListTests {
  private func run(_ script: String, until end: String) throws -> any World {
    try play("shop", "nodes users lb1 web1 web2 web3 web4 cache1 db1a\nset rate 20\n" + script, until: end)
  }

  /// Returns the web servers that were sent a request after some second.
  private func serversUsed(in world: any World, after second: Int64) -> Set<String> {
    let start = Instant(microseconds: second * 1_000_000)
    var names: Set<String> = []
    for index in 0..<world.traceCount where world.traceKind(index) == .receive {
      let event = world.traceEvent(index)
      guard event.time > start, event.message?.kind == "request", let node = event.node else { continue }
      names.insert(world.roster.name(node))
    }
    return names.filter { $0.hasPrefix("web") }
  }

  @Test func `with a fresh list, servers come and go without a failure`() throws {
    let script = "set in_service 2\n1s set in_service 4\n2s set retired 1\n3s set drain_web 3"
    let world = try run(script, until: "5s")
    #expect(serversUsed(in: world, after: 4) == ["web2", "web4"])
    #expect(world.global("failed") == .int(0))
  }

  @Test func `a stale list is harmless until a scale-in, and a restart fixes it`() throws {
    let script = """
      set in_service 2
      set list_refresh 1h
      1s set in_service 4
      3s set retired 2
      8s crash lb1
      8s restart lb1
      """
    let before = try run(script, until: "2900ms")
    #expect(serversUsed(in: before, after: 0) == ["web1", "web2"])
    #expect(before.global("failed") == .int(0))
    #expect(try run(script, until: "7500ms").global("success") == .percent(ppm: 0))
    let after = try run(script, until: "14s")
    #expect(serversUsed(in: after, after: 9) == ["web3", "web4"])
    #expect(after.global("success") == .percent(ppm: 1_000_000))
  }
}
