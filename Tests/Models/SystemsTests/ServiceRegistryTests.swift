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

  @Test func `only self-preservation keeps a healthy but partitioned service listed`() throws {
    let cuts = (1...3).map { "1s cut recs\($0)-registry" }.joined(separator: "\n")
    let withPreservation = try run(cuts, until: "14s")
    let withoutPreservation = try run("set preserve off", cuts, until: "14s")
    #expect(metric("failed", withPreservation) == 0 && withPreservation.global("preserving") == .bool(true))
    #expect(
      withoutPreservation.field("gateway", "cached") == list() && !withoutPreservation.violations.isEmpty)
  }

  @Test(arguments: 0..<3) func `a deploy loses no requests if draining outlasts a refresh`(_ startSecond: Int)
    throws
  {
    let drained = try run("\(startSecond)s set version 2", until: "22s")
    #expect(metric("upgraded", drained) == 3 && metric("missed", drained) == 0)
    #expect(metric("missed", try run("set drain 0s", "\(startSecond)s set version 2", until: "10s")) > 0)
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
