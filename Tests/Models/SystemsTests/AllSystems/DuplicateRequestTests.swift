import Engine
import Sampling
import Sessions
import Systems
import Testing

/// The network can deliver a duplicate of a request long after the original, and systems must ignore it.
@Suite struct DuplicateRequestTests {
  /// Every system, paired with the `set` commands for each variant to test.
  static let cases: [(String, [String])] = Catalog.netsplit.all.flatMap { entry in
    let variants: [String: [String]] = ["heartbeat-failover": ["set rule alone", "set rule majority"]]
    return (variants[entry.name] ?? [""]).map { (entry.name, $0.isEmpty ? [] : [$0]) }
  }

  @Test(.long, arguments: cases)
  func `a late duplicate of a write has no effect`(_ system: String, _ setup: [String]) throws {
    let entry = try Catalog.netsplit.entry(named: system)
    for example in entry.schema.description.examples {
      let once = try Self.play(entry, setup, example, deliversCopy: false)
      guard let once else { continue }
      let twice = try #require(try Self.play(entry, setup, example, deliversCopy: true))
      #expect(once == twice, "\(system): \(example), with and without the duplicate")
    }
  }

  /// Issues `example` and duplicates its request, issues all the other examples, and finally delivers or
  /// drops the duplicate. Returns the nodes' final fields, or nil if the example isn't a client's write.
  private static func play(
    _ entry: SystemEntry, _ setup: [String], _ example: String, deliversCopy: Bool
  ) throws -> [[Field]]? {
    let roster = entry.schema.roster()
    let text = CommandText(roster: roster, schema: entry.schema)
    guard let client = roster.clients.first?.name else { return nil }
    var world = entry.makeWorld(Setup(seed: 5, roster: roster))
    for line in setup { try world.apply(text.parse(line), by: .script) }
    world.run(until: Instant.zero + .seconds(1))
    try world.apply(text.parse("op \(client) \(example)"), by: .learner)
    guard world.history.last?.effect == .write, let request = world.inFlightMessages.first(where: \.isRequest)
    else {
      return nil
    }
    try world.apply(.fault(.duplicate(request.name)), by: .learner)
    let copy = try #require(world.inFlightMessages.first { $0.name.copy != nil }).name
    try world.apply(.fault(deliversCopy ? .hold(copy) : .drop(copy)), by: .learner)
    for other in entry.schema.description.examples where other != example {
      world.run(until: world.now + .seconds(1))
      try world.apply(text.parse("op \(client) \(other)"), by: .learner)
    }
    world.run(until: world.now + .seconds(2))
    if deliversCopy { try world.apply(.fault(.release(copy)), by: .learner) }
    world.run(until: Instant.zero + .seconds(30))
    // The `saw` field records what a server last observed, which isn't an effect of the write.
    return world.nodes.compactMap { $0.inspection?.fields.filter { $0.name != "saw" } }
  }

  @Test func `chaos finds that heartbeat-failover applies a duplicate twice without dedupe`() throws {
    let entry = try Catalog.netsplit.entry(named: "heartbeat-failover")
    let majority = Command.set(parameter: "rule", to: .text("majority"))
    func failure(_ settings: [Command]) throws -> String? {
      let chaos = Chaos(entry, settings: [majority] + settings, requiresLinearizability: true)
      return try chaos.failure(of: 159)?.violation.guarantee
    }
    #expect(
      try failure([.set(parameter: "dedupe", to: .bool(false))]) == HistoryGuarantee.linearizable.summary)
    #expect(try failure([]) == nil)
  }
}
