import Engine
import Sampling
import Systems
import Testing

@testable import Sessions

@Suite struct ComparisonTests {
  /// Builds a run with the given settings and the seed's random faults.
  private func run(
    _ system: String, _ settings: [String], seed: UInt64, name: String, seconds: Int64 = 12
  ) throws -> Run {
    let entry = try Catalog.netsplit.entry(named: system)
    let chaos = Chaos(entry, until: Instant(microseconds: 30_000_000))
    let text = CommandText(roster: chaos.roster, schema: entry.schema)
    let until = Position(Instant(microseconds: seconds * 1_000_000))
    let faults = chaos.play(try chaos.plan(seed), seed: seed).commands.filter { $0.position < until }
    let initialCommands = try settings.map { Timed(Position.start, try text.parse($0)) }
    let scenario = Scenario(
      system: try Catalog.netsplit.entry(named: system), seed: seed, roster: chaos.roster,
      script: initialCommands + faults)
    return Run(name: name, scenario: scenario, branches: Branches(end: until))
  }

  /// Describes everything a comparison looks at: the nodes' current state, and the trace from `record` on.
  private func comparedState(_ world: any World, since record: Int) -> [String] {
    let nodes = world.nodes.map { node in
      "\(node.name) \(node.condition) "
        + (node.inspection?.fields ?? []).map { "\($0.name)=\($0.value)" }.joined()
    }
    let lines = (record..<world.traceCount).map { world.traceView($0) }
      .filter { !($0.kind == .command && $0.text.hasPrefix("set ")) }
      .map { "\($0.time) \($0.kind) \($0.node as Any) \($0.peer as Any) \($0.text) \($0.lamport)" }
    return nodes + lines
  }

  /// Finds the first difference by comparing both runs at every instant where either has an event.
  private func bruteForceDivergence(_ left: Run, _ right: Run) throws -> Instant? {
    var times: Set<Instant> = []
    for run in [left, right] {
      let world = WorldDriver(playing: run).world
      times.formUnion((0..<world.traceCount).map { world.traceEvent($0).time })
    }
    var leftPlayback = WorldDriver(left.scenario)
    var rightPlayback = WorldDriver(right.scenario)
    var traceCounts = (left: 0, right: 0)
    for time in times.sorted() {
      leftPlayback.run(left.commands, to: Position(time))
      rightPlayback.run(right.commands, to: Position(time))
      if comparedState(leftPlayback.world, since: traceCounts.left)
        != comparedState(rightPlayback.world, since: traceCounts.right)
      {
        return time
      }
      traceCounts = (leftPlayback.world.traceCount, rightPlayback.world.traceCount)
    }
    return nil
  }

  @Test(
    .long,
    arguments: [
      ("heartbeat-failover", "set rule alone", "set rule majority"),
      ("replicated-kv", "set ack majority", "set ack at_once"),
      ("heartbeat-failover", "set rule majority", "set rule majority"),
    ])
  func `the first difference agrees with a brute-force search`(
    _ system: String, _ leftSetting: String, _ rightSetting: String
  ) throws {
    var divergenceCount = 0
    for seed in UInt64(1)...6 {
      let left = try run(system, [leftSetting], seed: seed, name: "a")
      let right = try run(system, [rightSetting], seed: seed, name: "b")
      let first = Comparison(left, right).firstDifference?.instant
      #expect(
        first == (try bruteForceDivergence(left, right)),
        "\(system), seed \(seed): \(leftSetting) vs. \(rightSetting)")
      if first != nil { divergenceCount += 1 }
    }
    #expect(leftSetting == rightSetting ? divergenceCount == 0 : divergenceCount > 0)
  }

  @Test func `runs diverge at a command that only one of them has`() throws {
    var left = try run("heartbeat-failover", [], seed: 3, name: "a")
    let right = left
    left.scenario.script.append(
      Timed(Position(Instant(microseconds: 11_999_999)), .fault(.crash(NodeID(0), .plain))))
    let comparison = Comparison(left, right)
    #expect(comparison.firstDifference?.instant == Instant(microseconds: 11_999_999))
    #expect(comparison.uniqueCommands.left.map(\.content) == [.fault(.crash(NodeID(0), .plain))])
    #expect(comparison.uniqueCommands.right.isEmpty)
  }

  @Test(.long) func `the shared playhead steps forward and backward through both runs`() throws {
    let left = try run("heartbeat-failover", ["set rule alone"], seed: 2, name: "a", seconds: 3)
    let right = try run("heartbeat-failover", ["set rule majority"], seed: 2, name: "b", seconds: 2)
    var comparison = Comparison(left, right)
    #expect(comparison.end == Instant(microseconds: 2_000_000), "the comparison ends with the shorter run")
    var times: [Instant] = []
    while comparison.step() {
      times.append(comparison.now)
      #expect(comparison.left.now == comparison.now && comparison.right.now == comparison.now)
    }
    #expect(times.count > 20 && times == Array(Set(times)).sorted())
    for time in times.dropLast().reversed() {
      #expect(comparison.stepBack() == true)
      #expect(comparison.now == time)
    }
  }

  @Test func `the runs are identical until their first difference`() throws {
    for seed in UInt64(1)...4 {
      let left = try run("heartbeat-failover", ["set rule alone"], seed: seed, name: "a")
      let right = try run("heartbeat-failover", ["set rule majority"], seed: seed, name: "b")
      var comparison = Comparison(left, right)
      guard let first = comparison.firstDifference else { continue }
      #expect(!first.nodeDifferences.isEmpty || !first.left.isEmpty || !first.right.isEmpty)
      comparison.seek(to: Instant(microseconds: first.instant.microseconds - 1))
      #expect(comparison.differences.isEmpty, "seed \(seed)")
      #expect(comparison.markerTimes.contains(first.instant))
    }
  }
}

@Suite struct BranchSwitchTests {
  private func session() throws -> Session {
    Session(
      Scenario(
        system: try Catalog.netsplit.entry(named: "udp-and-tcp"), seed: 1,
        roster: Roster(nodes: ["n1", "n2"])))
  }

  @Test func `undo and redo restore each branch in full`() throws {
    var session = try session()
    session.advance(by: .seconds(2))
    try session.submit(.fault(.crash(NodeID(0), .plain)))
    session.advance(by: .seconds(1))
    let firstCommands = session.branches.commands
    let firstEnd = session.end
    session.seek(to: Instant(microseconds: 1_000_000))
    try session.submit(.fault(.crash(NodeID(1), .plain)))
    session.advance(by: .milliseconds(500))
    try session.submit(.fault(.restart(NodeID(1))))
    session.advance(by: .seconds(4))
    let secondCommands = session.branches.commands
    let secondEnd = session.end
    #expect(session.branches.number == 2 && session.branches.count == 2 && session.branchName == "main/2")
    #expect(session.branches.forkPosition?.instant == Instant(microseconds: 1_000_000))
    for _ in 0..<2 { #expect(session.undo() == true) }
    #expect(
      session.branches.commands == firstCommands && session.end == firstEnd && session.branchName == "main")
    for _ in 0..<2 { #expect(session.redo() == true) }
    #expect(session.branches.commands == secondCommands && session.end == secondEnd)
  }

  @Test func `a command at the latest moment doesn't start a new branch`() throws {
    var session = try session()
    session.advance(by: .seconds(1))
    try session.submit(.fault(.crash(NodeID(0), .plain)))
    #expect(session.branches.count == 1 && session.branches.forkPosition == nil)
    #expect(session.undo() == true)
    #expect(session.branches.count == 1)
  }
}
