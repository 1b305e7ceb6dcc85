import Engine
import Sampling
import Sessions
import Testing

@testable import Systems

@Suite struct TrueTimeTests {
  /// west is 40 ms fast and east is 40 ms slow, both within an ε of 50 ms.
  private let skewedClocks = """
    set epsilon 50ms
    set drift 0
    clock west +40ms
    clock east -40ms

    """

  private static func violationCount(_ world: any World) -> Int {
    world.rows(of: "external_order_violations")?.count ?? 0
  }

  private func latency(of operation: Operation) throws -> Duration {
    try #require(operation.returned) - operation.invoked
  }

  // MARK: Commit wait

  @Test(arguments: [("off", [1_100, 1_060], 1), ("on", [1_100, 1_140], 0)])
  func `the later transaction gets the higher timestamp only with commit wait`(
    _ wait: String, _ stamps: [Int64], _ violationCount: Int
  ) throws {
    let world = try play("truetime", skewedClocks + "set wait \(wait)\n1s op app chain x y", until: "2s")
    #expect(try microseconds(world, "stamp", of: "txns").map { $0 / 1_000 } == stamps)
    #expect(Self.violationCount(world) == violationCount)
  }

  /// A round of Paxos takes 20 ms.
  @Test(arguments: [(1, 20), (9, 20), (25, 50)])
  func `a row stays locked for commit wait or replication, whichever is longer`(_ epsilon: Int, _ hold: Int)
    throws
  {
    let script = "set epsilon \(epsilon)ms\nset drift 0\n1s op app burst x 40\n1s op app commit z"
    let world = try play("truetime", script, until: "4s")
    let burst = try latency(of: world.history[0])
    #expect(burst >= .milliseconds(40 * hold + 20) && burst < .milliseconds(40 * hold + 21))
    // Another row of the same shard doesn't wait for the whole burst.
    #expect(try latency(of: world.history[1]) < .milliseconds(2 * hold + 21))
  }

  @Test func `epsilon is a sawtooth from 1 to 7 ms, and commit wait lasts twice that`() throws {
    let script = (0..<60).map { "\($0)500ms op app commit x" }.joined(separator: "\n")
    let world = try play("truetime", script, until: "61s")
    let epsilons = try microseconds(world, "epsilon", of: "commit_waits")
    #expect(epsilons.min() == 1_102 && epsilons.max() == 6_902, "\(epsilons)")
    #expect(zip(epsilons, epsilons.dropFirst()).count { $1 < $0 } == 1)
    for (wait, epsilon) in zip(try microseconds(world, "length", of: "commit_waits"), epsilons) {
      #expect((1...20).contains(wait - 2 * epsilon))
    }
  }

  private func microseconds(_ world: any World, _ field: String, of table: String) throws -> [Int64] {
    try world.column(field, of: table).map { value in
      guard case .time(let time) = value else { throw NotATime() }
      return time.inMicroseconds
    }
  }

  private struct NotATime: Error {}

  // MARK: Regions

  @Test(arguments: ["west", "north", "east"])
  func `a transfer commits exactly once, whenever a region is lost`(_ region: String) throws {
    for time in stride(from: 5, through: 105, by: 10) {
      let world = try play("truetime", "0s op app transfer x y\n\(time)ms crash \(region)", until: "3s")
      #expect(world.history[0].status == .ok, "at \(time) ms")
      for survivor in ["west", "north", "east"] where survivor != region {
        let state = ["x", "y", "locked"].map { world.field(survivor, $0) }
        #expect(state == [.int(90), .int(110), .list([])], "at \(time) ms")
      }
    }
  }

  @Test(arguments: [("on", "now", nil), ("on", "5ms", 200), ("off", "now", 190)] as [(String, String, Int?)])
  func `a region that is cut off during a transfer can only read the past`(
    _ safeTime: String, _ time: String, _ total: Int?
  ) throws {
    let script = """
      set safe_time \(safeTime)
      0s op app transfer x y
      75ms partition north app | west east
      1s op app audit north \(time)
      """
    #expect(
      try play("truetime", script, until: "3s").column("total", of: "audits").first == total.map(Value.int))
  }

  // MARK: Randomized runs

  /// Returns 10 s of overlapping requests, crashes and partitions. Each clock is off by up to `error` ms.
  private static func busyScript(_ seed: UInt64, error: Int64) -> String {
    var random = Random(seed: seed, stream: "busy script")
    let regions = ["west", "north", "east"]
    func pick(_ words: [String]) -> String { words[Int(random.below(Int64(words.count)))] }
    var lines = ["set epsilon 50ms", "set drift 0", "link all 10ms jitter 8ms loss 2% dup 2% reorder 5%"]
    lines += regions.map { "clock \($0) \(pick(["+", "-"]))\(pick(["1", "\(error)", "\(error)"]))ms" }
    for time in stride(from: 100, to: 10_000, by: 70) {
      let region = pick(regions)
      let requests = [
        "transfer x y", "transfer y x", "commit \(pick(["x", "y", "w", "z"]))", "audit \(region) now",
        "audit \(region) now", "audit \(region) \(time - 90)ms",
      ]
      lines.append("\(time)ms op app \(pick(requests))")
      guard time % 1_400 == 100 else { continue }
      let faults = [("crash \(region)", "restart \(region)"), ("partition \(region) app | rest", "heal")]
      let (fault, repair) = faults[Int(random.below(2))]
      lines += ["\(time + 400)ms \(fault)", "\(time + 500 + Int(random.below(1_200)))ms \(repair)"]
    }
    return lines.joined(separator: "\n")
  }

  private func anomalies(seed: UInt64, error: Int64 = 50, _ setting: String = "") throws -> Set<Anomaly> {
    let script = setting + "\n" + Self.busyScript(seed, error: error)
    return Anomaly.all(in: try play("truetime", seed: seed, script, until: "30s").history)
  }

  @Test(.long)
  func `a busy history is externally consistent, and its snapshots are exact`() throws {
    for seed in UInt64(0)..<Sample.count(12, full: 500) {
      #expect(try anomalies(seed: seed) == [], "seed \(seed):\n\(Self.busyScript(seed, error: 50))")
    }
  }

  @Test(
    .long,
    arguments: [
      ("set wait off", 50, Anomaly.misordered), ("", 150, .misordered),
      ("set safe_time off", 50, .unbalanced),
      ("set safe_time off", 50, .inexact),
    ])
  func `the check catches each broken assumption`(_ setting: String, _ error: Int64, _ anomaly: Anomaly)
    throws
  {
    #expect(
      try (UInt64(0)..<30).contains { try anomalies(seed: $0, error: error, setting).contains(anomaly) })
  }

  @Test(.long)
  func `snapshots are exact even if the clocks are far outside their bound`() throws {
    for seed in UInt64(0)..<Sample.count(3, full: 100) {
      #expect(try anomalies(seed: seed, error: 150).subtracting([.misordered]) == [], "seed \(seed)")
    }
  }

  @Test(.long)
  func `the guarantees hold under every kind of fault that the system claims to survive`() throws {
    let chaos = Chaos(try Catalog.netsplit.entry(named: "truetime"))
    for seed in UInt64(0)..<Sample.count(12, full: 1_000) {
      let world = chaos.play(try chaos.plan(seed), seed: seed).world
      let reproduction: Comment = "netsplit run truetime --seed \(seed) --faults \(seed) --until 60s"
      #expect(RunVerdict(of: world, requiresProgress: true).violations.map(\.summary) == [], reproduction)
      #expect(Anomaly.all(in: world.history) == [], reproduction)
    }
  }

  /// Something wrong with a history, judged only by its requests, their replies and the true time.
  enum Anomaly {
    case unanswered
    /// An audit's balances don't add up to $200.
    case unbalanced
    /// An audit's balance isn't the result of exactly the transfers up to its timestamp.
    case inexact
    /// A request began after a write had returned, or an audit had seen one, yet it's ordered before it.
    case misordered

    fileprivate static func all(in history: [Operation]) -> Set<Anomaly> {
      var found: Set<Anomaly> = history.contains { $0.status == .pending } ? [.unanswered] : []
      let replies = history.filter { $0.isAcknowledged && $0.kind != "burst" }.map(Reply.init)
      let writes = replies.filter { $0.balances.isEmpty }
      for reply in replies {
        let stamp = reply.stamps[0]
        // Audits that have returned prove that the transfers they saw had already committed.
        let earlier = replies.filter { $0.operation.returned ?? .zero < reply.operation.invoked }
        let horizon = earlier.filter { !$0.balances.isEmpty }.flatMap(\.stamps).max() ?? 0
        let committed =
          earlier.filter(\.balances.isEmpty).flatMap(\.stamps)
          + writes.filter { $0.payment != 0 }.flatMap(\.stamps).filter { $0 <= horizon }
        let isHistorical = !reply.balances.isEmpty && reply.operation.words[2].text != "now"
        if !isHistorical, committed.contains(where: { $0 >= stamp }) || reply.stamps != reply.stamps.sorted()
        {
          found.insert(.misordered)
        }
        guard !reply.balances.isEmpty else { continue }
        let paid = writes.filter { $0.stamps[0] <= stamp }.map(\.payment).reduce(0, +)
        if reply.balances.reduce(0, +) != 200 { found.insert(.unbalanced) }
        if reply.balances != [100 - paid, 100 + paid] { found.insert(.inexact) }
      }
      return found
    }
  }

  private struct Reply {
    let operation: Operation
    /// In milliseconds.
    let stamps: [Double]
    let balances: [Int]
    /// The dollars moved from x to y.
    let payment: Int

    init(_ operation: Operation) {
      let words = "\(operation.output ?? .none)".split(separator: " ")
      self.operation = operation
      stamps = words.compactMap { Double($0) }
      balances = words.filter { $0.contains("$") }.compactMap { Int($0.filter { $0 != "$" }) }
      payment = operation.kind != "transfer" ? 0 : operation.words[1].text == "x" ? 10 : -10
    }
  }
}
