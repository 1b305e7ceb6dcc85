import Engine
import Sampling
import Sessions
import Systems
import Testing

/// The network can deliver a request twice, the second time long after the first.
@Suite struct DoubledRequestTests {
  /// Every system whose clients write, with the rules under which it does so.
  static let cases: [(String, [String])] = Catalog.netsplit.all.flatMap { entry in
    let rules: [String: [String]] = ["heartbeat-failover": ["set rule alone", "set rule majority"]]
    return (rules[entry.name] ?? [""]).map { (entry.name, $0.isEmpty ? [] : [$0]) }
  }

  @Test(.long, arguments: cases)
  func `a write that arrives again much later changes nothing`(_ system: String, _ rules: [String]) throws {
    let entry = try Catalog.netsplit.entry(named: system)
    for example in entry.schema.description.examples {
      let once = try Self.play(entry, rules, example, deliversCopy: false)
      guard let once else { continue }
      let twice = try #require(try Self.play(entry, rules, example, deliversCopy: true))
      #expect(once == twice, "\(system): \(example), once and twice")
    }
  }

  /// Plays a write whose request is doubled, then all other examples, then the copy. Returns what the nodes
  /// show in the end; nil if the example does not write.
  private static func play(
    _ entry: SystemEntry, _ rules: [String], _ example: String, deliversCopy: Bool
  ) throws -> [[Field]]? {
    let roster = entry.schema.roster()
    let text = CommandText(roster: roster, schema: entry.schema)
    guard let client = roster.clients.first?.name else { return nil }
    var world = entry.make(Setup(seed: 5, roster: roster))
    for rule in rules { try world.apply(text.parse(rule), by: .script) }
    world.run(until: Instant.zero + .seconds(1))
    try world.apply(text.parse("op \(client) \(example)"), by: .learner)
    guard world.history.last?.effect == .write, let request = world.flights.first(where: \.isRequest) else {
      return nil
    }
    try world.apply(.fault(.duplicate(request.name)), by: .learner)
    let copy = try #require(world.flights.first { $0.name.copy != nil }).name
    try world.apply(.fault(deliversCopy ? .hold(copy) : .drop(copy)), by: .learner)
    for other in entry.schema.description.examples where other != example {
      world.run(until: world.now + .seconds(1))
      try world.apply(text.parse("op \(client) \(other)"), by: .learner)
    }
    world.run(until: world.now + .seconds(2))
    if deliversCopy { try world.apply(.fault(.release(copy)), by: .learner) }
    world.run(until: Instant.zero + .seconds(30))
    // What a server saw last is no effect of the write.
    return world.nodes.compactMap { $0.inspection?.fields.filter { $0.name != "saw" } }
  }

  @Test func `chaos finds that heartbeat-failover without its table writes a doubled request twice`() throws {
    let entry = try Catalog.netsplit.entry(named: "heartbeat-failover")
    let majority = Command.set(parameter: "rule", to: .text("majority"))
    func failure(_ settings: [Command]) throws -> String? {
      let chaos = Chaos(entry, settings: [majority] + settings, demandsOrder: true)
      return try chaos.failure(of: 159)?.violation.promise
    }
    #expect(
      try failure([.set(parameter: "dedupe", to: .bool(false))]) == HistoryGuarantee.linearizable.promise)
    #expect(try failure([]) == nil)
  }
}
