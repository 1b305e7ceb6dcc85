import Engine
import Lessons
import Sampling
import Sessions
import Systems
import Testing

@testable import Stories

@Suite struct IdleTimeTests {
  @Test func `an empty hour takes few samples`() throws {
    let run = try ScenarioFile.read("system paxos\nat 1h crash a1", systems: .netsplit).run
    var tracker = StoryTracker(run.scenario)
    tracker.advance(to: run.end.instant, maxEvents: 5_000)
    #expect(tracker.entries.contains { $0.command?.kind == .crash })
  }

  @Test(.long, arguments: Catalog.netsplit.names)
  func `leaping over idle time gives the same story as taking every sample`(_ system: String) throws {
    guard Sample.includes(.example(system, of: ["lww-register", "two-phase-commit", "clock-sync", "rpc"]))
    else { return }
    var session = Session(Scenario(playground: try Catalog.netsplit.entry(named: system), seed: 1))
    session.advance(by: .milliseconds(300))
    try session.submit(.workload(isOn: false))
    if let request = LegalMoves(in: session).requests.first { try session.submit(request.command) }
    // With every node frozen, only time can change anything.
    for node in session.scenario.roster.nodes.indices {
      try? session.submit(.fault(.freeze(NodeID(node), for: node == 0 ? .milliseconds(9_730) : nil)))
    }
    let end = Instant.zero + .seconds(11)
    var sparse = StoryTracker(session.scenario, commands: session.run.commands)
    var dense = sparse
    sparse.advance(to: end)
    while dense.latestWorld.now < end, !dense.hasStopped {
      dense.advance(to: dense.latestWorld.now + .microseconds(1))
    }
    #expect(sparse.entries == dense.entries, "NETSPLIT_CASE=\(system)")
    let costs = [sparse, dense].map { $0.measurements.costs(over: Instant.zero...end) }
    #expect(costs[0] == costs[1], "NETSPLIT_CASE=\(system)")
  }
}
