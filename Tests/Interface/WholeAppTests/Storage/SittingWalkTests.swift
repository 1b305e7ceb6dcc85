import Engine
import Sampling
import Systems
import Testing

/// Quitting and coming back changes nothing, whatever came before and whatever follows.
@Suite struct SittingWalkTests {
  @Test(arguments: ["raft", nil])
  func `a learner who keeps leaving has the run of one who stays`(system: String?) throws {
    var walk = try SittingWalk(system: system, seed: 1)
    try walk.walk(stepCount: 30)
    #expect(walk.resumedUndoCount > 0)
  }

  @Test(
    .long,
    arguments: Sample.of(Catalog.netsplit.names, examples: ["heartbeat-failover", "replicated-kv", "paxos"]),
    Array(2...UInt64(Sample.count(3, full: 6))))
  func `so does one in any system`(system: String, seed: UInt64) throws {
    var walk = try SittingWalk(system: system, seed: seed)
    try walk.walk(stepCount: 60)
  }

  @Test(.long, arguments: 2...UInt64(Sample.count(6, full: 100)))
  func `so does one in a lesson`(seed: UInt64) throws {
    var walk = try SittingWalk(system: nil, seed: seed)
    try walk.walk(stepCount: 60)
  }
}
