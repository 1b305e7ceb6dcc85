import Sampling
import TestSupport
import Testing

/// What `netsplit run shop` reports after a failover.
@Suite struct LostWritesTests {
  @Test(.long, arguments: [true, false])
  func `the summary, the metric and the violations agree`(_ isSynchronous: Bool) throws {
    let home = try Home()
    let script = """
      0s set replication \(isSynchronous ? "sync" : "async")
      0s set buying 50
      1s isolate db1b
      3s crash db1a
      3s heal
      4s op you promote db1b

      """
    let run = try home.run(["run", "shop", "--script", home.write("failover", script), "--until", "6s"])
    let counts = run.output.matches(of: #/(?:writes lost|lost_writes): (\d+)/#).compactMap { Int($0.1) }
    try #require(counts.count == 2, "\(run.output)\(run.errors)")
    #expect(counts[0] == counts[1] && (counts[0] == 0) == isSynchronous)
    #expect(run.output.contains("violations: none") == isSynchronous)
  }
}
