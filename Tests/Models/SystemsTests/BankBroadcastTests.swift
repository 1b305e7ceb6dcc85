import Engine
import Sampling
import Testing

@Suite struct BankBroadcastTests {
  /// The protocols, from the weakest to the strongest.
  static let protocols = ["best_effort", "reliable", "fifo", "causal", "total"]

  /// The property that each of the `protocols` adds.
  enum Property: CaseIterable { case validity, agreement, fifoOrder, causalOrder, totalOrder }

  /// Judges a run by the definitions, from the order of its requests and deliveries alone.
  struct Oracle {
    /// Each update's sender, and the updates that the sender had broadcast or delivered by then.
    private var updates: [Int: (sender: String, past: Set<Int>)] = [:]
    private var logs: [String: [Int]] = [:]
    private let survivors: [String]

    /// Plays random updates on a network that loses, duplicates and reorders messages. In every other run,
    /// n3 crashes for good.
    init(_ name: String, seed: UInt64) throws {
      var random = Random(seed: seed, stream: "script")
      let crashes = seed.isMultiple(of: 2)
      survivors = crashes ? ["n1", "n2"] : ["n1", "n2", "n3"]
      let script = "set broadcast \(name)\nlink all 100ms jitter 80ms loss 30% dup 10% reorder 30%"
      var world = try play("bank-broadcast", seed: seed, script, until: "1ms")
      let text = CommandText(roster: world.roster, schema: world.schema)
      func log(of node: String) -> [Int] {
        guard case .list(let values)? = world.field(node, "log") else { return [] }
        return values.compactMap { if case .int(let number) = $0 { number } else { nil } }
      }
      for number in 1...10 {
        world.run(until: world.now + random.duration(.zero...(.milliseconds(300))))
        let sender = "n\(1 + random.below(3))"
        let sent = updates.filter { $0.value.sender == sender }.keys
        updates[number] = (sender, Set(log(of: sender)).union(sent))
        try world.apply(text.parse("op \(sender) deposit"), by: .script)
      }
      if crashes { try world.apply(text.parse("crash n3"), by: .script) }
      world.run(until: world.now + .seconds(40))
      for node in world.roster.nodes { logs[node] = log(of: node) }
    }

    func holds(_ property: Property) -> Bool {
      let delivered = survivors.map { Set(logs[$0] ?? []) }
      switch property {
      case .validity:
        let due = updates.filter { survivors.contains($0.value.sender) }.keys
        return delivered.allSatisfy { $0.isSuperset(of: due) }
          && logs.values.allSatisfy { Set($0).count == $0.count }
      case .agreement: return Set(delivered).count == 1
      case .fifoOrder: return deliversPastFirst { updates[$0]?.sender == updates[$1]?.sender }
      case .causalOrder: return deliversPastFirst { _, _ in true }
      case .totalOrder:
        return logs.values.allSatisfy { first in
          logs.values.allSatisfy { first.filter($0.contains) == $0.filter(first.contains) }
        }
      }
    }

    private func deliversPastFirst(where matters: (Int, Int) -> Bool) -> Bool {
      logs.values.allSatisfy { log in
        log.enumerated().allSatisfy { index, update in
          (updates[update]?.past ?? []).allSatisfy { !matters($0, update) || log[..<index].contains($0) }
        }
      }
    }
  }

  @Test(.long, arguments: protocols.indices)
  func `each protocol has its own and all weaker properties, and none of the stronger`(_ level: Int) throws {
    let runs = try (0..<80).map { try Oracle(Self.protocols[level], seed: $0) }
    for (index, property) in Property.allCases.enumerated() {
      let seed = runs.firstIndex { !$0.holds(property) }
      #expect((seed == nil) == (index <= level), "\(Self.protocols[level]), \(property), seed \(seed ?? -1)")
    }
  }

  @Test(.long) func `total order survives random faults`() throws {
    #expect(try guaranteesViolatedUnderChaos(in: "bank-broadcast") == [])
  }
}
