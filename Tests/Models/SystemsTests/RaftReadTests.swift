import Engine
import Sampling
import Sessions
import Testing

/// Tests ReadIndex and leases (§6.4 of the dissertation), and what happens without each of their safeguards.
@Suite struct RaftReadTests {
  private func world(_ script: String, until end: String) throws -> any World {
    let start = """
      nodes n1 n2 n3
      client west near n1
      client east near n2
      set timeout 1s
      set spread 30s
      set heartbeat 300ms
      set lease 800ms
      100ms fire n1 election
      200ms set reads lease
      300ms op west write price 10
      """
    return try play("raft", start + "\n" + script, until: end)
  }

  private func staleCount(_ script: String) throws -> Int? {
    try world(script, until: "5s").rows(of: "stale_reads")?.count
  }

  @Test func `a lease read takes no round trip, and waits for a majority once the lease expires`() throws {
    let script = "1100ms partition n1 west | rest\n1500ms op west read price\n1900ms op west read price"
    let reads = try world(script, until: "5s").history.suffix(2)
    #expect(reads.map(\.status) == [.ok, .timeout])
    #expect(reads.first.flatMap { read in read.returned.map { $0 - read.invoked } } == .milliseconds(2))
  }

  @Test func `a lease starts when the heartbeat is sent, however late the replies are`() throws {
    // The heartbeat of 1020 ms is acknowledged at 1630 ms, so the lease ends at 1820 ms.
    let script = "1025ms link n2>n1 600ms\n1025ms crash n3\n1100ms cut n1>n2"
    let reads = "\n1800ms op west read price\n1840ms op west read price"
    #expect(try world(script + reads, until: "5s").history.suffix(2).map(\.status) == [.ok, .timeout])
  }

  @Test(arguments: ["", "1150ms crash n3\n1160ms restart n3\n"])
  func `a follower doesn't vote while its leader may hold a lease, even after a restart`(_ restart: String)
    throws
  {
    let script = """
      1100ms partition n1 west | rest
      \(restart)1200ms fire n2 election
      1300ms op east write price 12
      1400ms op west read price
      """
    #expect(try staleCount(script) == 0)
    #expect(try staleCount(script + "\nset sticky off") == 1)
  }

  // MARK: Random faults

  private func nemesis(_ settings: String, maxDriftPPM: Int = 200_000) -> RaftNemesis {
    RaftNemesis(system: "raft", nodes: ["n1", "n2", "n3"], settings: settings, maxDriftPPM: maxDriftPPM)
  }

  @Test(.long, arguments: [("confirmed", 800_000), ("lease", 200_000)])
  func `reads are linearizable under random faults`(_ mode: String, _ maxDriftPPM: Int) throws {
    let nemesis = nemesis("set reads \(mode)", maxDriftPPM: maxDriftPPM)
    for seed in 0..<UInt64(Sample.count(20, full: 500)) {
      #expect(try nemesis.run(seed: seed).violations == [], nemesis.reproduction(seed: seed))
    }
  }

  @Test(
    .long,
    arguments: [
      ("set reads local", 0), ("set noop off", 0), ("set reads lease\nset lease 400ms", 0),
      ("set reads lease", 800_000),
      ("set reads lease\nset sticky off\nset lease 149ms\nset heartbeat 100ms", 0),
    ])
  func `random faults expose each missing safeguard`(_ settings: String, _ maxDriftPPM: Int) throws {
    let guarantees = [HistoryGuarantee.staleReads, .linearizable].map(\.summary)
    #expect(try nemesis(settings, maxDriftPPM: maxDriftPPM).exposes(guarantees, seeds: 0..<200))
  }
}
