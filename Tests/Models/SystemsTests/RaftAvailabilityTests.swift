import Engine
import Sampling
import Sessions
import Systems
import Testing

/// Tests PreVote and CheckQuorum with a deaf server: one that can send but can't receive.
@Suite struct RaftAvailabilityTests {
  /// Elects n1, and makes `node` deaf after one second.
  private func cluster(deaf node: String, _ settings: [String], until end: String) throws -> any World {
    let cuts = ["n1", "n2", "n3", "n4", "n5"].filter { $0 != node }.map { "1s cut \($0)>\(node)" }
    let script =
      settings.map { "set \($0) on" } + ["50ms fire n1 election"] + cuts + ["3s op east write cart book"]
    return try play("raft", script.joined(separator: "\n"), until: end)
  }

  private func term(of node: String, in world: any World) throws -> Int {
    try #require(world.field(node, "term").flatMap { Int($0.description) })
  }

  @Test func `a deaf follower keeps deposing the leader`() throws {
    #expect(try term(of: "n1", in: cluster(deaf: "n5", [], until: "4s")) > 5)
  }

  @Test func `with PreVote, a deaf follower never starts a term`() throws {
    let world = try cluster(deaf: "n5", ["prevote"], until: "4s")
    #expect(world.field("n1", "role") == .text("leader"))
    #expect(world.field("n5", "role") == .text("precandidate"))
    #expect(world.column("term", of: "nodes").allSatisfy { $0 == .int(1) })
    #expect(world.operation(by: "east")?.status == .ok)
  }

  @Test(arguments: [[], ["prevote"]])
  func `a deaf leader blocks every write`(_ settings: [String]) throws {
    let world = try cluster(deaf: "n1", settings, until: "6s")
    #expect(world.field("n1", "role") == .text("leader"))
    #expect(world.operation(by: "east")?.status == .timeout)
  }

  @Test(arguments: [["check_quorum"], ["check_quorum", "prevote"]])
  func `with CheckQuorum, a deaf leader steps down and the others carry on`(_ settings: [String]) throws {
    #expect(try cluster(deaf: "n1", settings, until: "1250ms").field("n1", "role") == .text("follower"))
    let world = try cluster(deaf: "n1", settings, until: "4s")
    #expect(world.operation(by: "east")?.status == .ok)
    #expect(try term(of: "n2", in: world) <= 3)
  }

  @Test(
    .long,
    arguments: [["prevote"], ["check_quorum"], ["prevote", "check_quorum"]],
    UInt64(0)..<Sample.count(1, full: 3))
  func `random faults violate no guarantee`(_ settings: [String], _ seed: UInt64) throws {
    let chaos = Chaos(
      try Catalog.netsplit.entry(named: "raft"), until: Instant.zero + .seconds(60),
      settings: settings.map { .set(parameter: $0, to: .bool(true)) }, requiresLinearizability: true)
    let options = settings.map { "--set \($0)=on" }.joined(separator: " ")
    #expect(
      try chaos.failure(of: seed)?.violation.summary == nil,
      "reproduce: netsplit chaos raft \(options) --seeds \(seed) --until 60s --linearizable")
  }
}
