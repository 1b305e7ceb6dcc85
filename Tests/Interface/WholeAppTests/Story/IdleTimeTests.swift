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

  @Test func `a state that comes once a day is noticed every day`() throws {
    let crashes = ["shop", "reports", "videos", "pool"].map { "at 8s crash \($0)" }
    let text = (["system shared-pool", "set workload on"] + crashes).joined(separator: "\n")
    let start = StoryTracker(try ScenarioFile.read(text, systems: .netsplit).scenario)
    let (sparse, dense) = sample(start, until: .zero + .seconds(45))
    #expect(sparse.measurements.readingCount == dense.measurements.readingCount, "\(text)")
  }

  /// Tells a story in one go, and also one sample at a time, which leaves no room for a leap.
  private func sample(_ start: StoryTracker, until end: Instant) -> (
    sparse: StoryTracker, dense: StoryTracker
  ) {
    var sparse = start
    var dense = start
    sparse.advance(to: end)
    while dense.latestWorld.now < end, !dense.hasStopped {
      dense.advance(to: dense.latestWorld.now + .microseconds(1))
    }
    return (sparse, dense)
  }

  @Test(
    .long,
    arguments: Sample.of(
      Catalog.netsplit.names, examples: ["lww-register", "two-phase-commit", "clock-sync", "rpc"]))
  func `leaping over idle time gives the same story as taking every sample`(_ system: String) throws {
    var session = Session(Scenario(playground: try Catalog.netsplit.entry(named: system), seed: 1))
    session.advance(by: .milliseconds(300))
    try session.submit(.workload(isOn: false))
    if let request = LegalMoves(in: session).requests.first { try session.submit(request.command) }
    // With every node frozen, only time can change anything.
    for node in session.scenario.roster.nodes.indices {
      try? session.submit(.fault(.freeze(NodeID(node), for: node == 0 ? .milliseconds(9_730) : nil)))
    }
    let end = Instant.zero + .seconds(11)
    let (sparse, dense) = sample(StoryTracker(session.scenario, commands: session.run.commands), until: end)
    #expect(sparse.entries == dense.entries, "NETSPLIT_CASE=\(system)")
    let costs = [sparse, dense].map { $0.measurements.costs(over: Instant.zero...end) }
    #expect(costs[0] == costs[1], "NETSPLIT_CASE=\(system)")
  }
}
