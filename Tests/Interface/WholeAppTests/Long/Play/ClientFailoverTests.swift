import App
import Engine
import Sampling
import Sessions
import Systems
import Testing

@Suite struct ClientFailoverTests {
  @Test(
    .long,
    arguments: [
      "heartbeat-failover", "primary-backup", "kafka", "raft", "raft-membership", "dynamo", "quorum-kv",
      "bigtable",
    ])
  func `free play's traffic settles on a working server after its own crashes`(_ name: String) throws {
    var session = Session(Scenario(playground: try Catalog.netsplit.entry(named: name), seed: 3))
    session.advance(by: .seconds(1))
    try session.submit(.fault(.crash(NodeID(0), .plain)))
    if name == "primary-backup" { try session.submit(.call(NodeID(1), [Word("promote")])) }
    session.advance(by: .seconds(15))
    let latest = session.world.history.filter { $0.status != .pending }.suffix(6)
    #expect(
      latest.count { $0.isAcknowledged && $0.attempts == 1 } == 6,
      "netsplit play \(name) --seed 3, and crash the first node at 1 s")
  }
}
