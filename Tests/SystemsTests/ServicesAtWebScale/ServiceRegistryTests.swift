import Engine
import Sessions
import Systems
import Testing

/// Tests the behavior described in `ServiceRegistry`'s documentation.
@Suite struct ServiceRegistryTests {
  private func site(_ lines: String..., until end: String) throws -> any World {
    try play("service-registry", lines.joined(separator: "\n"), until: end)
  }

  private func list(_ numbers: Int...) -> Value { .list(numbers.map(Value.int)) }

  private func count(_ name: String, _ world: any World) -> Int {
    if case .int(let count)? = world.global(name) { count } else { -1 }
  }

  @Test func `a crashed instance stays listed until its lease expires and the gateway refreshes`() throws {
    #expect(try site("1s crash recs2", until: "9s").field("registry", "list") == list(1, 2, 3))
    let evicted = try site("1s crash recs2", until: "12s")
    #expect(evicted.field("registry", "list") == list(1, 3) && count("stale_entries", evicted) == 1)
    #expect(try site("1s crash recs2", until: "12100ms").field("gateway", "cached") == list(1, 3))
  }

  @Test func `a retry masks a crash, but even the fastest heartbeats don't`() throws {
    let withRetry = try site("set retries 1", "1s crash recs2", until: "13s")
    #expect(count("failed", withRetry) == 0 && count("missed", withRetry) == 37)
    let withFastHeartbeats = try site(
      "set retries 0", "set heartbeat 200ms", "set refresh 200ms", "1s crash recs2", until: "3s")
    #expect(count("failed", withFastHeartbeats) > 0)
  }

  @Test func `a gateway that avoids unresponsive instances times out only once`() throws {
    #expect(count("missed", try site("set avoid 15s", "1s crash recs2", until: "13s")) == 1)
  }

  @Test func `visitors don't notice when the registry crashes and restarts`() throws {
    let world = try site("1s crash registry", "3030ms restart registry", until: "16s")
    #expect(count("failed", world) == 0 && world.field("registry", "list") == list(1, 2, 3))
  }

  @Test func `only self-preservation keeps a healthy but partitioned service listed`() throws {
    let cuts = (1...3).map { "1s cut recs\($0)-registry" }.joined(separator: "\n")
    let withPreservation = try site(cuts, until: "14s")
    let withoutPreservation = try site("set preserve off", cuts, until: "14s")
    #expect(count("failed", withPreservation) == 0 && withPreservation.global("preserving") == .bool(true))
    #expect(
      withoutPreservation.field("gateway", "cached") == list() && !withoutPreservation.violations.isEmpty)
  }

  @Test func `self-preservation also keeps dead instances listed`() throws {
    #expect(count("stale_entries", try site("1s crash recs1", "1s crash recs2", until: "30s")) == 2)
    #expect(count("stale_entries", try site("set threshold 85", "1s crash recs2", until: "30s")) == 1)
  }

  @Test(arguments: 0..<3) func `a deploy loses no requests if draining outlasts a refresh`(_ startSecond: Int)
    throws
  {
    let drained = try site("\(startSecond)s set version 2", until: "22s")
    #expect(count("upgraded", drained) == 3 && count("missed", drained) == 0)
    #expect(count("missed", try site("set drain 0s", "\(startSecond)s set version 2", until: "10s")) > 0)
  }

  @Test(arguments: ["a", "a b", "a b c d e f g"]) func `any number of nodes works`(_ names: String) throws {
    #expect(try site("nodes \(names)", "set version 2", until: "8s").violations.isEmpty)
  }

  private func violations(_ settings: [Command], seeds: Range<UInt64>) throws -> [String] {
    let chaos = Chaos(try Catalog.netsplit.entry(named: "service-registry"), settings: settings)
    return try seeds.compactMap { try chaos.failure(of: $0)?.violation.promise }
  }

  @Test func `tolerated faults never violate a guarantee`() throws {
    #expect(try violations([], seeds: 0..<3) == [], "netsplit chaos service-registry --seeds 0...2")
  }

  @Test func `chaos finds the errors of a gateway that never retries`() throws {
    let guarantees = try violations([.set(parameter: "retries", to: .int(0))], seeds: 0..<3)
    #expect(guarantees.contains("one unresponsive instance causes no errors if another is listed"))
  }
}
