import Engine
import Foundation
import Sampling
import Sessions
import Systems
import Testing

/// Tests the behavior documented on `QuorumKV`. Nodes are 20 ms apart, and each client is 1 ms from its node:
/// west uses n1, mid uses n3, and east uses far.
@Suite struct QuorumKVTests {
  private func world(_ script: String, until end: String = "10s") throws -> any World {
    try play("quorum-kv", seed: 18, script, until: end)
  }

  /// Returns an operation's output, `-` if it succeeded without one, or else its status.
  private func result(_ number: Int, of world: any World) throws -> String {
    let operation = try #require(world.history.first { $0.number == number }, "\(world.traceDump)")
    return operation.status == .ok ? operation.output?.description ?? "-" : "\(operation.status)"
  }

  private func latency(_ number: Int, of world: any World) throws -> Duration {
    let operation = world.history[number]
    return try #require(operation.returned, "\(world.traceDump)") - operation.invoked
  }

  private func violations(_ world: any World) -> [String] {
    RunVerdict(of: world, requiresProgress: false).violations.map(\.guarantee)
  }

  // MARK: N, R and W (Gifford 1979; Dynamo 4.5)

  @Test func `a write is acknowledged once W replicas have it, not counting the remote copy`() throws {
    let cases: [(w: Int, westLatency: Int64, eastLatency: Int64)] = [(1, 2, 42), (2, 42, 42), (3, 42, 42)]
    for (w, westLatency, eastLatency) in cases {
      let world = try world("set w \(w)\n1s op west write price 10\n2s op east write price 12")
      #expect(try latency(0, of: world) == .milliseconds(westLatency), "W = \(w)")
      #expect(try latency(1, of: world) == .milliseconds(eastLatency), "W = \(w), sent to the remote copy")
    }
    let partitioned = try world(
      "partition n1 far west east | n2 n3 mid\n1s op west write price 10", until: "3s")
    #expect(try result(0, of: partitioned) == "timeout", "far doesn't count toward W")
    #expect(partitioned.field("far", "values") == .list([.text("price=10")]))
  }

  /// The second write reaches no replica but n1.
  private let partialWrite = """
    1s op west write price 10
    2s cut n1>n2
    2s cut n1>n3
    3s op west write price 12
    4s op mid read price

    """

  @Test func `reads don't write back, so a later read can return an older value`() throws {
    let world = try world(
      partialWrite.replacing("2s cut n1>n2", with: "2s cut n1>n2 kind store")
        + "3500ms op west read price", until: "6s")
    // West reads 12 from n1. Half a second later, mid reads 10 from n2 and n3.
    #expect(try result(2, of: world) == "12" && result(3, of: world) == "10", "\(world.traceDump)")
    #expect(violations(world) == [], "the write wasn't acknowledged yet")
    #expect(!isLinearizable(world))
  }

  private func isLinearizable(_ world: any World) -> Bool {
    let verdict = RunVerdict(of: world, requiresProgress: false, requiresLinearizability: true)
    return !verdict.violations.contains { $0.guarantee == HistoryGuarantee.linearizable.summary }
  }

  // MARK: With a leader (DynamoDB)

  @Test func `a strong read goes to the leader, and an eventual read is served locally`()
    throws
  {
    let script = """
      link n1-far 80ms
      1s op west write price 10
      2s op west write price 12
      2050ms op east read price
      3s op east read price
      """
    let eventual = try world("set reads any\n" + script)
    #expect(try result(2, of: eventual) == "10" && result(3, of: eventual) == "12", "\(eventual.traceDump)")
    #expect(try latency(2, of: eventual) == .milliseconds(2))
    let strong = try world("set reads leader\n" + script)
    #expect(try result(2, of: strong) == "12" && result(3, of: strong) == "12")
    #expect(try latency(2, of: strong) == .milliseconds(162))
    #expect(violations(strong) == [] && strong.node("n1")?.inspection?.badge == "LEAD")
  }

  // MARK: How often a read misses (Bailis et al., VLDB 2012)

  /// Returns every combination of `count` numbers from 1 through `total`.
  private func combinations(_ count: Int, of total: Int) -> [[Int]] {
    if count == 0 { return [[]] }
    return (0..<total).flatMap { last in combinations(count - 1, of: last).map { $0 + [last + 1] } }
  }

  /// Returns every sequence of `length` quorums, with repetition.
  private func sequences(_ length: Int, of quorums: [[Int]]) -> [[[Int]]] {
    length == 0
      ? [[]] : sequences(length - 1, of: quorums).flatMap { prefix in quorums.map { prefix + [$0] } }
  }

  /// A quorum configuration and how fresh its reads are expected to be.
  /// A read misses the last k writes with probability (C(N-W, R) / C(N, R))^k.
  struct Staleness: Sendable, CustomTestStringConvertible {
    let n: Int
    let r: Int
    let w: Int
    /// Element k - 1 is the probability that a read returns one of the last k writes.
    let freshProbabilities: [Double]
    var testDescription: String { "N=\(n) R=\(r) W=\(w)" }
  }

  @Test(
    .long,
    arguments: [
      Staleness(n: 3, r: 1, w: 1, freshProbabilities: [0.3333, 0.5556, 0.7037]),
      Staleness(n: 3, r: 2, w: 1, freshProbabilities: [0.6667, 0.8889]),
      Staleness(n: 3, r: 1, w: 2, freshProbabilities: [0.6667, 0.8889]),
      Staleness(n: 3, r: 2, w: 2, freshProbabilities: [1, 1]),
      Staleness(n: 5, r: 1, w: 1, freshProbabilities: [0.2, 0.36]),
    ])
  func `a read misses the last k writes as often as the quorum formula predicts`(
    _ testCase: Staleness
  ) throws {
    let nodes = (1...testCase.n).map { "n\($0)" }
    func restrict(_ quorum: [Int], kind: String, at time: Int) -> String {
      let others = (1...testCase.n).filter { !quorum.contains($0) }
      return "\(time)s heal\n" + others.map { "\(time)s cut far>n\($0) kind \(kind)\n" }.joined()
    }
    let setup = """
      nodes \(nodes.joined(separator: " ")) far
      client c near far
      set n \(testCase.n)
      set r \(testCase.r)
      set w \(testCase.w)
      set retry 10s

      """
    for (index, expected) in testCase.freshProbabilities.enumerated() {
      let count = index + 1
      var freshReads = 0
      var totalReads = 0
      for writes in sequences(count, of: combinations(testCase.w, of: testCase.n)) {
        let writeSteps = writes.enumerated().map { offset, quorum in
          restrict(quorum, kind: "store", at: offset + 1) + "\(offset + 1)s op c write price \(offset)\n"
        }
        for read in combinations(testCase.r, of: testCase.n) {
          let script = setup + writeSteps.joined() + restrict(read, kind: "query", at: count + 1)
          let world = try world(script + "\(count + 1)s op c read price", until: "\(count + 2)s")
          #expect(world.history.count(where: \.isAcknowledged) == count + 1, "\(world.traceDump)")
          if try result(count, of: world) != "-" { freshReads += 1 }
          totalReads += 1
        }
      }
      #expect(
        abs(Double(freshReads) / Double(totalReads) - expected) < 0.00005,
        "k = \(count): \(freshReads) of \(totalReads)")
    }
  }

  /// Samples the latency of LinkedIn's SSDs in microseconds: 91.22% Pareto, and otherwise exponential (Bailis
  /// et al., table 3).
  private func ssdLatency(_ random: inout Random) -> Int64 {
    func uniform() -> Double { (Double(random.next() >> 11) + 0.5) / Double(1 << 53) }
    return Int64(1_000 * (uniform() < 0.9122 ? 0.235 / pow(uniform(), 1 / 10) : -log(uniform()) / 1.66))
  }

  @Test(.long)
  func `with LinkedIn's SSD latencies, 97.4% of reads right after a write see it`() throws {
    var world = try world("nodes n1 n2 n3 far\nclient c near far\nset w 1\nset r 1", until: "1s")
    let far = NodeID(3)
    var random = Random(seed: 1, stream: "delays")
    func drawDelays(_ world: inout any World) throws {
      for node in (0..<3).map(NodeID.init) {
        for (from, to) in [(far, node), (node, far)] {
          let change = LinkChange(delay: .constant(ssdLatency(&random)))
          try world.apply(.fault(.link(LinkSet.one(from: from, to: to), change)), by: .script)
        }
      }
    }
    func perform(_ words: [String], _ world: inout any World) throws -> Value? {
      let number = world.operationCount
      try drawDelays(&world)
      try world.apply(.call(far, words.map { Word($0) }), by: .script)
      while world.operation(number).status == .pending, world.step() {}
      return world.operation(number).output
    }
    let trials = 4_000
    var freshReads = 0
    for trial in 0..<trials {
      _ = try perform(["write", "price", "\(trial)"], &world)
      if try perform(["read", "price"], &world) == .text("\(trial)") { freshReads += 1 }
      world.run(until: world.now + .seconds(1))
    }
    #expect(abs(Double(freshReads) / Double(trials) - 0.974) < 0.006, "\(freshReads) of \(trials)")
  }

  // MARK: Under random faults

  private func violations(by settings: [(String, Value)], seeds: UInt64) throws -> Set<String> {
    let chaos = Chaos(
      try Catalog.netsplit.entry(named: "quorum-kv"), until: Instant(microseconds: 60_000_000),
      settings: settings.map { .set(parameter: $0.0, to: $0.1) })
    return try Set(
      (0..<seeds).flatMap { seed in
        let world = chaos.play(try chaos.plan(seed), seed: seed).world
        return RunVerdict(of: world, requiresProgress: true).violations.map(\.guarantee)
      })
  }

  @Test(.long)
  func `the guarantees hold under faults if R + W exceeds N or reads go to the leader`() throws {
    #expect(try violations(by: [], seeds: 20) == [], "netsplit chaos quorum-kv --seeds 0...19")
    #expect(try violations(by: [("reads", .text("leader"))], seeds: 12) == [], "--set reads=leader")
    #expect(try violations(by: [("w", .int(3)), ("r", .int(1))], seeds: 8) == [], "--set w=3 --set r=1")
  }

  @Test(.long)
  func `faults cause stale reads without overlapping quorums, but the replicas converge`() throws {
    let stale: Set = [HistoryGuarantee.staleReads.summary]
    #expect(try violations(by: [("r", .int(1))], seeds: 10) == stale, "--set r=1")
    #expect(try violations(by: [("reads", .text("any"))], seeds: 10) == stale, "--set reads=any")
  }
}
