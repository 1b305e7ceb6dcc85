import Maelstrom
import NodeRunner
import Sampling
import Testing

/// Checks whole runs of broadcast nodes that weren't written with netsplit in mind.
@Suite(.long, .serialized)
struct GossipTests {
  @Test(
    .needsVirtualTime,
    arguments: Sample.of(
      ["with_threads.py", "with_asyncio.py", "gossip.js", "gossip.go"],
      examples: ["with_threads.py", "gossip.go"]))
  func `real timers and randomness give the same trace in 10 of 10 runs`(file: String) throws {
    var plan = TestPlan(cluster: ClusterOptions(workload: .broadcast, nodeCount: 3))
    plan.cluster.latency = .milliseconds(10)
    plan.timeLimit = .seconds(Sample.count(3, full: 30))
    plan.nemesisInterval = .seconds(1)
    // Only a failure keeps its recording, which has every output and the trace's digest. Budgets are checked
    // last, so failing on this one also shows that the broadcast was correct.
    plan.maxMessagesPerOperation = 0
    let shell = try LearnerShell()
    defer { withExtendedLifetime(shell) {} }
    let test = ProgramTest(plan, try shell.program("Gossip/\(file)"))

    let first = try #require(test.run(Trial(seed: 0, of: plan)))
    try #require(first.failure?.kind == .tooManyMessages, "\(first.failure?.explanation ?? "It passed.")")
    #expect(!first.trial.disruptions.isEmpty)
    #expect(first.warnings == [:])
    let expected = try #require(first.recording)
    for run in 2...10 {
      let lines = try #require(test.run(Trial(seed: 0, of: plan))?.recording)
      let difference = zip(expected, lines).first { $0 != $1 }
      #expect(difference == nil && lines.count == expected.count, "run \(run)")
    }
  }

  /// A flood on 25 nodes, with the figure from the performance chapter of Maelstrom's guide.
  struct Flood: CustomTestStringConvertible {
    let topology: Topology
    let linkCount: Int
    let publishedMessagesPerOperation: Double

    var testDescription: String { topology.rawValue }
    /// Each link carries a message both ways, except that none of the other 24 nodes sends it back.
    var messagesPerBroadcast: Int { 2 * linkCount - 24 }
  }

  static let floods = [
    Flood(topology: .grid, linkCount: 40, publishedMessagesPerOperation: 27.806),
    Flood(topology: .line, linkCount: 24, publishedMessagesPerOperation: 12.006),
    Flood(topology: .tree4, linkCount: 24, publishedMessagesPerOperation: 11.994),
    Flood(topology: .total, linkCount: 300, publishedMessagesPerOperation: 290.56),
  ]

  /// A coin flip decides whether a request is a broadcast or a read. Over 2,000 requests, that moves the
  /// result by 2.2% (one standard deviation), so about one seed in six is more than 3% off. The cost of each
  /// broadcast is exact for any seed.
  @Test(.needsVirtualTime, arguments: Sample.of(floods, examples: ["tree4"]))
  func `flooding takes as many messages as it does in Maelstrom`(flood: Flood) throws {
    var plan = TestPlan(cluster: ClusterOptions(workload: .broadcast, nodeCount: 25))
    plan.cluster.topology = flood.topology
    plan.rate = 100
    plan.timeLimit = .seconds(20)
    plan.nemeses = []
    let shell = try LearnerShell()
    defer { withExtendedLifetime(shell) {} }
    let result = try #require(ProgramTest(plan, try shell.program("flood.py")).run(Trial(seed: 0, of: plan)))

    let command: Comment = """
      netsplit test broadcast --node-count 25 --topology \(flood.topology.rawValue) --rate 100 \
      --time-limit 20 --latency 0 --nemesis none --seeds 0 -- \(LearnerShell.python("flood.py"))
      """
    #expect(result.failure == nil, command)
    #expect(result.statistics.serverMessageCount.isMultiple(of: flood.messagesPerBroadcast), command)
    let measured = try #require(result.statistics.messagesPerOperation, command)
    #expect(abs(measured / flood.publishedMessagesPerOperation - 1) <= 0.03, command)
  }
}
