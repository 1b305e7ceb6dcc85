import Engine
import Sessions
import Testing

@testable import Systems

/// Checks the theorems of Lamport, Shostak and Pease for one traitor by trying every possible lie.
@Suite struct ByzantineGeneralsTests {
  private func battle(_ settings: [String]) throws -> any World {
    try play("byzantine-generals", settings.map { "set \($0)" }.joined(separator: "\n"), until: "1s")
  }

  /// Returns whether the traitor can split the loyal generals, given 27 combinations of lies and 2 orders.
  private func canWin(_ traitor: String, _ settings: String...) throws -> Bool {
    let options = ["attack", "retreat", "nothing"]
    return try (0..<54).contains { (combination: Int) in
      let lies = [
        "to_ann \(options[combination % 3])", "to_bob \(options[combination / 3 % 3])",
        "to_cal \(options[combination / 9 % 3])",
      ]
      let roles = ["traitor \(traitor)", "order \(options[combination / 27])"]
      return try battle(settings + lies + roles).global("betrayed") == .bool(true)
    }
  }

  @Test(arguments: ["commander", "bob"]) func `no lie divides four generals`(_ traitor: String) throws {
    #expect(try !canWin(traitor))
  }

  @Test(arguments: [("retreat", "bob"), ("attack", "bob"), ("obey", "commander")])
  func `no tie-breaking rule saves three generals`(_ tie: String, _ traitor: String) throws {
    #expect(try canWin(traitor, "generals 3", "tie \(tie)"))
  }

  @Test(arguments: ["commander", "bob"], [3, 4])
  func `no lie divides generals who use signatures`(_ traitor: String, _ count: Int) throws {
    #expect(try !canWin(traitor, "generals \(count)", "signed on"))
  }

  @Test func `only signatures distinguish a lying commander from a lying lieutenant`() throws {
    let bob = ["generals 3", "to_ann retreat"]
    let commander = ["generals 3", "traitor commander", "to_ann attack", "to_bob retreat"]
    #expect(try battle(bob).node("ann")?.inspection == battle(commander).node("ann")?.inspection)
    #expect(try battle(bob + ["signed on"]).field("ann", "caught") == .text("bob"))
    #expect(try battle(commander + ["signed on"]).field("ann", "caught") == .text("commander"))
  }

  @Test func `chaos finds that three generals are too few, and two traitors too many`() throws {
    #expect(try firstViolation(["generals": .int(3)]) == "loyal lieutenants obey a loyal commander")
    #expect(try firstViolation(["traitor": .text("both")]) == "all loyal lieutenants agree")
  }

  /// Returns the first guarantee that random faults violate, or nil if they all hold.
  private func firstViolation(_ settings: KeyValuePairs<String, Value> = [:], seeds: UInt64 = 3) throws
    -> String?
  {
    let chaos = Chaos(
      try Catalog.netsplit.entry(named: "byzantine-generals"),
      settings: settings.map { .set(parameter: $0.key, to: $0.value) })
    for seed in 0..<seeds {
      if let failure = try chaos.failure(of: seed) { return failure.violation.guarantee }
    }
    return nil
  }

  @Test func `the guarantees hold under every fault the system claims to survive`() throws {
    #expect(try firstViolation() == nil, "netsplit chaos byzantine-generals --seeds 0...2")
  }
}
