import Engine
import Sampling
import Sessions
import Testing

@testable import CoreSystems
@testable import Systems

private let safetyNames = RaftReconfig.Store.safetyInvariants.map(\.name)

/// Tests membership changes (§6 of the paper, and chapter 4 of the dissertation) and snapshots (§7).
@Suite struct RaftReconfigTests {
  /// Runs a cluster that n1 leads, in which only the script starts elections.
  private func world(_ script: String, until end: String = "3s") throws -> any World {
    let start = "set timeout 30s\nset prevote off\nset check_quorum off\n100ms fire n1 election\n"
    return try play("raft-membership", start + script, until: end)
  }

  private func leaders(_ world: any World) -> [String] {
    world.nodes.filter { $0.condition == .up && $0.inspection?["role"] == .text("leader") }.map(\.name)
  }

  private func names(_ names: String...) -> Value { .list(names.map(Value.text)) }

  // MARK: Safety

  /// Figure 10: n2 and n3 are a majority of the old three, and n1, n4 and n5 are a majority of the new five.
  @Test(arguments: [("direct", ["n2", "n5"]), ("joint", ["n2"]), ("single", ["n2"])])
  func `only a direct switch from three servers to five elects two leaders in one term`(
    _ method: String, _ expected: [String]
  ) throws {
    let script = """
      set change \(method)
      set learners off
      500ms partition n1 n4 n5 west | n2 n3
      600ms op west add n4 n5
      1s fire n2 election
      1s fire n5 election
      """
    let world = try world(script, until: "1400ms")
    #expect(leaders(world).filter { world.field($0, "term") == .int(2) } == expected)
    #expect(world.violations.contains(safetyNames[0]) == (method == "direct"), "\(world.traceDump)")
  }

  /// The "one add, one remove" case from Ongaro's 2015 report. The two changes each differ from the original
  /// four servers by one, but from each other by two.
  @Test(arguments: [true, false])
  func `changing one server at a time is safe only after a commit in the leader's own term`(_ isRuleOn: Bool)
    throws
  {
    let script = """
      set founders 4
      set change single
      set learners off
      set own_term \(isRuleOn ? "on" : "off")
      500ms partition n1 n5 | rest
      500ms op n1 add n5
      1s fire n2 election
      1015ms cut n2>n4
      1100ms op n2 remove n1
      1200ms op n2 write cart book
      1500ms partition n1 n4 n5 | rest
      1600ms fire n1 election
      1700ms fire n1 election
      """
    let world = try world(script)
    #expect(world.field("n1", "role") == .text("leader") && world.field("n1", "term") == .int(3))
    #expect(world.column("value", of: "lost_acked") == (isRuleOn ? [] : [.text("book")]))
    #expect(world.violations.contains(safetyNames[3]) != isRuleOn, "\(world.traceDump)")
  }

  // MARK: Availability

  @Test(arguments: ["joint", "single"])
  func `every server can be replaced, including the leader`(_ method: String) throws {
    let script = """
      set change \(method)
      1s op west write cart book
      2s op west add n4 n5
      3s op west remove n1 n2 n3
      5s op west read cart
      """
    let world = try play("raft-membership", script)
    #expect(world.history.map(\.status) == [.ok, .ok, .ok, .ok] && world.history[3].output == .text("book"))
    #expect(world.field("n4", "voters") == names("n4", "n5") && leaders(world).count == 1)
    #expect(world.violations == [])
  }

  /// Requests that are made at a server are never retried, so each one that's dropped stays unanswered.
  @Test(arguments: ["n1", "n2", "n3", "n5"], ["write cart book", "read cart", "add n4"])
  func `a leader that removes itself leaves no request unanswered`(_ server: String, _ request: String) throws
  {
    // The first requests arrive after the last step of the removal has begun, so they can't supersede it.
    let requests = stride(from: 1_025, to: 1_500, by: 10).map { "\($0)ms op \(server) \(request)" }
    let script = ["10ms fire n1 election", "1s op n1 remove n1"] + requests
    let world = try play("raft-membership", script.joined(separator: "\n"), until: "4s")
    #expect(world.history.filter { $0.status != .ok }.map(\.invoked) == [])
    #expect(leaders(world).count == 1 && leaders(world) != ["n1"])
    #expect(RunVerdict(of: world, requiresProgress: false, requiresLinearizability: true).violations == [])
  }

  // MARK: Random faults

  private func nemesis(_ settings: String) -> RaftNemesis {
    RaftNemesis(
      system: "raft-membership", nodes: ["n1", "n2", "n3", "n4", "n5"],
      settings: "set snapshot_after 8\n" + settings, changesMembership: true)
  }

  @Test(.long, arguments: ["joint", "single"], Sample.of(["on", "off"], examples: ["on"]))
  func `random changes and faults violate no guarantee`(_ method: String, _ learners: String) throws {
    let nemesis = nemesis("set change \(method)\nset learners \(learners)")
    var memberships: Set<String> = []
    var installCount = 0
    for seed in 0..<UInt64(Sample.count(10, full: 500)) {
      let (violations, world) = try nemesis.run(seed: seed)
      #expect(violations == [], nemesis.reproduction(seed: seed))
      memberships.formUnion(world.column("voters", of: "nodes").map(\.description))
      installCount += world.column("installs", of: "nodes").count { $0 != .int(0) }
    }
    #expect(memberships.count >= 5 && installCount >= 10, "the runs are too mild to prove anything")
  }

  @Test(.long)
  func `random changes and faults expose the direct switch`() throws {
    let nemesis = nemesis("set change direct\nset learners off")
    // Few seeds expose it, so start with one that has before.
    #expect(try nemesis.exposes(safetyNames, seeds: 85..<285))
  }

  @Test(.long, arguments: ["joint", "single"], UInt64(0)..<Sample.count(1, full: 3))
  func `the cluster recovers from every fault that it claims to survive`(_ method: String, _ seed: UInt64)
    throws
  {
    let chaos = Chaos(
      try Catalog.netsplit.entry(named: "raft-membership"),
      settings: [.set(parameter: "change", to: .text(method))], requiresLinearizability: true)
    #expect(
      try chaos.failure(of: seed)?.violation.summary == nil,
      "reproduce: netsplit chaos raft-membership --set change=\(method) --seeds \(seed) --linearizable")
  }
}
