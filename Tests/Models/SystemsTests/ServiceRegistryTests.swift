import Engine
import Sessions
import Systems
import Testing

/// Tests the behavior described in `ServiceRegistry`'s documentation.
@Suite struct ServiceRegistryTests {
  private func run(_ lines: String..., until end: String) throws -> any World {
    try play("service-registry", lines.joined(separator: "\n"), until: end)
  }

  private func list(_ numbers: Int...) -> Value { .list(numbers.map(Value.int)) }

  private func metric(_ name: String, _ world: any World) -> Int {
    if case .int(let count)? = world.global(name) { count } else { -1 }
  }

  @Test func `a crashed instance stays listed until its lease expires and the gateway refreshes`() throws {
    #expect(try run("1s crash recs2", until: "9s").field("registry", "list") == list(1, 2, 3))
    let evicted = try run("1s crash recs2", until: "12s")
    #expect(evicted.field("registry", "list") == list(1, 3) && metric("stale_entries", evicted) == 1)
    #expect(try run("1s crash recs2", until: "12100ms").field("gateway", "cached") == list(1, 3))
  }

  @Test func `a retry masks a crash, but even the fastest heartbeats don't`() throws {
    let withRetry = try run("set retries 1", "1s crash recs2", until: "13s")
    #expect(metric("failed", withRetry) == 0 && metric("missed", withRetry) == 37)
    let withFastHeartbeats = try run(
      "set retries 0", "set heartbeat 200ms", "set refresh 200ms", "1s crash recs2", until: "3s")
    #expect(metric("failed", withFastHeartbeats) > 0)
  }

  @Test(arguments: ["0s", "1s", "3010ms"])
  func `shortening the heartbeat interval evicts no healthy instance`(_ time: String) throws {
    let world = try run("set preserve off", "set refresh 200ms", "\(time) set heartbeat 200ms", until: "7s")
    #expect(metric("failed", world) == 0 && world.field("registry", "list") == list(1, 2, 3))
  }

  @Test func `a gateway that avoids unresponsive instances times out only once`() throws {
    #expect(metric("missed", try run("set avoid 15s", "1s crash recs2", until: "13s")) == 1)
  }

  @Test func `visitors don't notice when the registry crashes and restarts`() throws {
    let world = try run("1s crash registry", "3030ms restart registry", until: "16s")
    #expect(metric("failed", world) == 0 && world.field("registry", "list") == list(1, 2, 3))
  }

  @Test(arguments: ["crash gateway", "freeze gateway", "cut visitors-gateway"])
  func `every visitor gets an error while the gateway is out of reach`(_ fault: String) throws {
    let world = try run("1s \(fault)", until: "4600ms")
    #expect((29...31).contains(metric("failed", world)))
  }

  @Test func `only self-preservation keeps a healthy but partitioned service listed`() throws {
    let cuts = (1...3).map { "1s cut recs\($0)-registry" }.joined(separator: "\n")
    let withPreservation = try run(cuts, until: "14s")
    let withoutPreservation = try run("set preserve off", cuts, until: "14s")
    #expect(metric("failed", withPreservation) == 0 && withPreservation.global("preserving") == .bool(true))
    #expect(
      withoutPreservation.field("gateway", "cached") == list() && !withoutPreservation.violations.isEmpty)
  }

  @Test func `self-preservation also keeps dead instances listed`() throws {
    #expect(metric("stale_entries", try run("1s crash recs1", "1s crash recs2", until: "30s")) == 2)
    #expect(metric("stale_entries", try run("set threshold 85", "1s crash recs2", until: "30s")) == 1)
  }

  @Test(arguments: 0..<3) func `a deploy loses no requests if draining outlasts a refresh`(_ startSecond: Int)
    throws
  {
    let drained = try run("\(startSecond)s set version 2", until: "22s")
    #expect(metric("upgraded", drained) == 3 && metric("missed", drained) == 0)
    #expect(metric("missed", try run("set drain 0s", "\(startSecond)s set version 2", until: "10s")) > 0)
  }

  @Test(arguments: ["a", "a b", "a b c d e f g"]) func `any number of nodes works`(_ names: String) throws {
    #expect(try run("nodes \(names)", "set version 2", until: "8s").violations.isEmpty)
  }

  private func violations(_ settings: [Command], seeds: Range<UInt64>) throws -> [String] {
    let chaos = Chaos(try Catalog.netsplit.entry(named: "service-registry"), settings: settings)
    return try seeds.compactMap { try chaos.failure(of: $0)?.violation.guarantee }
  }

  @Test func `tolerated faults never violate a guarantee`() throws {
    #expect(try violations([], seeds: 0..<3) == [], "netsplit chaos service-registry --seeds 0...2")
  }

  @Test func `chaos finds the errors of a gateway that never retries`() throws {
    let guarantees = try violations([.set(parameter: "retries", to: .int(0))], seeds: 0..<3)
    #expect(guarantees.contains("one unresponsive instance causes no errors if another is listed"))
  }
}
