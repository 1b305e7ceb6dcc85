import Engine
import Foundation
import Sampling
import Sessions
import Systems
import Testing
import Wording

/// The rules of `QuorumKV`, one by one. Nodes are 20 ms apart, and clients have 1 ms to theirs: west asks n1,
/// mid n3, east far.
@Suite struct QuorumKVTests {
  private func world(_ script: String, until end: String = "10s") throws -> any World {
    try play("quorum-kv", seed: 18, script, until: end)
  }
  private func answer(_ number: Int, of world: any World) throws -> String {
    let operation = try #require(world.history.first { $0.number == number }, "\(world.story)")
    return operation.status == .ok ? operation.output?.description ?? "-" : "\(operation.status)"
  }
  private func latency(_ number: Int, of world: any World) throws -> Duration {
    let operation = world.history[number]
    return try #require(operation.returned, "\(world.story)") - operation.invoked
  }
  private func broken(_ world: any World) -> [String] {
    RunVerdict(of: world, demandsProgress: false).violations.map(\.promise)
  }

  // MARK: N, R and W (Gifford 1979; Dynamo 4.5)

  @Test func `a write is ok when W of the N replicas have it, and a far copy counts for none`() throws {
    let ways: [(w: Int, ms: Int64, east: Int64)] = [(1, 2, 42), (2, 42, 42), (3, 42, 42)]
    for (w, ms, east) in ways {
      let world = try world("set w \(w)\n1s op west write price 10\n2s op east write price 12")
      #expect(try latency(0, of: world) == .milliseconds(ms), "W = \(w)")
      #expect(try latency(1, of: world) == .milliseconds(east), "W = \(w), asked at the far copy")
    }
    let alone = try world("partition n1 far west east | n2 n3 mid\n1s op west write price 10", until: "3s")
    #expect(try answer(0, of: alone) == "timeout", "n1 and far are not two replicas")
    #expect(alone.field("far", "values") == .list([.text("price=10")]))
  }

  /// The write reaches n1 only.
  private let late = """
    1s op west write price 10
    2s cut n1>n2
    2s cut n1>n3
    3s op west write price 12
    4s op mid read price

    """

  @Test func `if R + W is more than N, no read misses a write with an ok; else one can`() throws {
    let weak = try world("set w 1\nset r 1\n" + late, until: "5s")
    #expect(try answer(1, of: weak) == "-" && answer(2, of: weak) == "10", "\(weak.story)")
    #expect(broken(weak) == ["no read misses a write that was acknowledged before it"])
    let patient = try world("set w 1\nset r 3\n" + late, until: "6s")
    #expect(try answer(2, of: patient) == "timeout", "n1 cannot be asked, and R = 3 needs it")
    let strict = try world(late, until: "5s")
    #expect(try answer(1, of: strict) == "timeout" && broken(strict) == [])
  }

  @Test func `a read stores nothing, so a later read can return an older value than one before`() throws {
    let world = try world(
      late.replacing("2s cut n1>n2", with: "2s cut n1>n2 kind store").replacing("3s cut", with: "2s cut")
        + "3500ms op west read price", until: "6s")
    // West reads at n1, which holds 12 already; mid reads 10 from n2 and n3 half a second later.
    #expect(try answer(2, of: world) == "12" && answer(3, of: world) == "10", "\(world.story)")
    #expect(broken(world) == [], "the write had no ok yet")
    #expect(!isLinearizable(world))
  }
  private func isLinearizable(_ world: any World) -> Bool {
    let verdict = RunVerdict(of: world, demandsProgress: false, demandsOrder: true)
    return !verdict.violations.contains { $0.promise == HistoryGuarantee.linearizable.promise }
  }

  // MARK: With a leader (DynamoDB)

  @Test func `a strong read asks the leader, and an eventual one is answered at once with what is there`()
    throws
  {
    let script = """
      link n1-far 80ms
      1s op west write price 10
      2s op west write price 12
      2050ms op east read price
      3s op east read price
      """
    let any = try world("set reads any\n" + script)
    #expect(try answer(2, of: any) == "10" && answer(3, of: any) == "12", "\(any.story)")
    #expect(try latency(2, of: any) == .milliseconds(2))
    let leader = try world("set reads leader\n" + script)
    #expect(try answer(2, of: leader) == "12" && answer(3, of: leader) == "12")
    #expect(try latency(2, of: leader) == .milliseconds(162))
    #expect(broken(leader) == [] && leader.node("n1")?.inspection?.badge == "LEAD")
  }

  @Test func `with a leader, an ok needs the leader too, whoever took the write`() throws {
    let script = "cut n3>n1\n1s op mid write price 10"
    #expect(try answer(0, of: world("set reads leader\n" + script, until: "3s")) == "timeout")
    #expect(try answer(0, of: world(script, until: "3s")) == "-")
  }

  // MARK: How often a read misses (Bailis et al., VLDB 2012)

  /// All ways to choose `count` of the numbers from 1 to `all`.
  private func choices(_ count: Int, of all: Int) -> [[Int]] {
    if count == 0 { return [[]] }
    return (0..<all).flatMap { last in choices(count - 1, of: last).map { $0 + [last + 1] } }
  }
  /// All sequences of `length` of these quorums.
  private func sequences(_ length: Int, of quorums: [[Int]]) -> [[[Int]]] {
    length == 0 ? [[]] : sequences(length - 1, of: quorums).flatMap { some in quorums.map { some + [$0] } }
  }

  struct Staleness: Sendable, CustomTestStringConvertible {
    let n: Int
    let r: Int
    let w: Int
    /// The chance that a read returns one of the last 1, 2, ... writes.
    let fresh: [Double]
    var testDescription: String { "N=\(n) R=\(r) W=\(w)" }
  }
  @Test(
    .long,
    arguments: [
      Staleness(n: 3, r: 1, w: 1, fresh: [0.3333, 0.5556, 0.7037]),
      Staleness(n: 3, r: 2, w: 1, fresh: [0.6667, 0.8889]),
      Staleness(n: 3, r: 1, w: 2, fresh: [0.6667, 0.8889]), Staleness(n: 3, r: 2, w: 2, fresh: [1, 1]),
      Staleness(n: 5, r: 1, w: 1, fresh: [0.2, 0.36]),
    ])
  func `a read of R replicas misses the last k writes to W as often as (C(N-W,R) : C(N,R))^k`(
    _ what: Staleness
  ) throws {
    let nodes = (1...what.n).map { "n\($0)" }
    func only(_ quorum: [Int], kind: String, at time: Int) -> String {
      let others = (1...what.n).filter { !quorum.contains($0) }
      return "\(time)s heal\n" + others.map { "\(time)s cut far>n\($0) kind \(kind)\n" }.joined()
    }
    let start = """
      nodes \(nodes.joined(separator: " ")) far
      client c near far
      set n \(what.n)
      set r \(what.r)
      set w \(what.w)
      set retry 10s

      """
    for (index, expected) in what.fresh.enumerated() {
      let count = index + 1
      var seen = 0
      var all = 0
      for writes in sequences(count, of: choices(what.w, of: what.n)) {
        let written = writes.enumerated().map { place, quorum in
          only(quorum, kind: "store", at: place + 1) + "\(place + 1)s op c write price \(place)\n"
        }
        for read in choices(what.r, of: what.n) {
          let script = start + written.joined() + only(read, kind: "query", at: count + 1)
          let world = try world(script + "\(count + 1)s op c read price", until: "\(count + 2)s")
          #expect(world.history.count(where: \.isAcknowledged) == count + 1, "\(world.story)")
          if try answer(count, of: world) != "-" { seen += 1 }
          all += 1
        }
      }
      #expect(abs(Double(seen) / Double(all) - expected) < 0.00005, "k = \(count): \(seen) of \(all)")
    }
  }

  /// Draws a delay of LinkedIn's SSDs, in microseconds (Bailis et al., table 3: 91.22 % Pareto, else
  /// exponential).
  private func delay(_ random: inout Random) -> Int64 {
    func share() -> Double { (Double(random.next() >> 11) + 0.5) / Double(1 << 53) }
    return Int64(1_000 * (share() < 0.9122 ? 0.235 / pow(share(), 1 / 10) : -log(share()) / 1.66))
  }

  @Test(.long)
  func `with the delays of LinkedIn's SSDs, 97.4 % of the reads right after an ok see the write`()
    throws
  {
    var world = try world("nodes n1 n2 n3 far\nclient c near far\nset w 1\nset r 1", until: "1s")
    let far = NodeID(3)
    var random = Random(seed: 1, stream: "delays")
    func drawDelays(_ world: inout any World) throws {
      for node in (0..<3).map(NodeID.init) {
        for (from, to) in [(far, node), (node, far)] {
          let change = LinkChange(delay: .constant(delay(&random)))
          try world.apply(.fault(.link(LinkSet.one(from: from, to: to), change)), by: .script)
        }
      }
    }
    func ask(_ words: [String], _ world: inout any World) throws -> Value? {
      let number = world.operationCount
      try drawDelays(&world)
      try world.apply(.call(far, words.map { Word($0) }), by: .script)
      while world.operation(number).status == .pending, world.step() {}
      return world.operation(number).output
    }
    let trials = 4_000
    var fresh = 0
    for trial in 0..<trials {
      _ = try ask(["write", "price", "\(trial)"], &world)
      if try ask(["read", "price"], &world) == .text("\(trial)") { fresh += 1 }
      world.run(until: world.now + .seconds(1))
    }
    #expect(abs(Double(fresh) / Double(trials) - 0.974) < 0.006, "\(fresh) of \(trials)")
  }

  // MARK: Under random faults

  private func broken(by settings: [(String, Value)], seeds: UInt64) throws -> Set<String> {
    let chaos = Chaos(
      try Catalog.netsplit.entry(named: "quorum-kv"), until: Instant(microseconds: 60_000_000),
      settings: settings.map { .set(parameter: $0.0, to: $0.1) })
    return try Set(
      (0..<seeds).flatMap { seed in
        let world = chaos.play(try chaos.plan(seed), seed: seed).world
        return RunVerdict(of: world, demandsProgress: true).violations.map(\.promise)
      })
  }

  @Test(.long) func `faults break nothing if R + W is more than N, or a leader is asked`() throws {
    #expect(try broken(by: [], seeds: 20) == [], "netsplit chaos quorum-kv --seeds 0...19")
    #expect(try broken(by: [("reads", .text("leader"))], seeds: 12) == [], "--set reads=leader")
    #expect(try broken(by: [("w", .int(3)), ("r", .int(1))], seeds: 8) == [], "--set w=3 --set r=1")
  }

  @Test(.long)
  func `faults make reads stale if R + W is not more than N, and still all copies agree in the end`()
    throws
  {
    let stale: Set = ["no read misses a write that was acknowledged before it"]
    #expect(try broken(by: [("r", .int(1))], seeds: 10) == stale, "--set r=1")
    #expect(try broken(by: [("reads", .text("any"))], seeds: 10) == stale, "--set reads=any")
  }
}
