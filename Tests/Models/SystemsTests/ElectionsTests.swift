import Engine
import Sampling
import Sessions
import Systems
import Testing

/// The textbooks' exercises are in `Tests/Fixtures/Scenarios/elections.txt`.
@Suite struct ElectionsTests {
  @Test func `with everyone starting, a ring has the paper's best, worst and average cost`() throws {
    let counts = try ["123", "132", "213", "231", "312", "321"].map { order in
      let names = ("4" + order).map { "N\($0)" }
      let setup = ["nodes \(names.joined(separator: " "))", "set algorithm ring", "set heartbeats off"]
      let script = setup + names.map { "1s op \($0) elect" }
      return try play("elections", script.joined(separator: "\n")).global("election_sent")
    }
    // They range from 2N - 1 to N(N + 1)/2, and average N(1 + 1/2 + ... + 1/N), which is 50/6.
    #expect(counts == [7, 8, 8, 8, 9, 10].map(Value.int))
  }

  @Test(arguments: ["A1 B1 C2", "P1 P10000", "P1 P99999999999999999999", "P1 Q"], ["bully", "ring"])
  func `unusable IDs are reported`(_ nodes: String, _ algorithm: String) throws {
    let world = try play("elections", "nodes \(nodes)\nset algorithm \(algorithm)\nset incumbent off")
    #expect(world.settingConflicts(assuming: [:]).count == 1)
  }

  @Test(.long, arguments: ["bully", "ring"], [false, true])
  func `the processes agree again after every fault`(_ algorithm: String, _ isVariant: Bool) throws {
    let violations = try guaranteesViolatedUnderChaos(
      in: "elections",
      with: ["algorithm": .text(algorithm), "ask_leader": .bool(!isVariant), "purge": .bool(isVariant)],
      seeds: 0..<UInt64(Sample.count(5, full: 100)))
    #expect(violations == [])
  }
}
