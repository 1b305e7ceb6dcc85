import Engine
import Sampling
import Sessions
import Testing
import Wording

@testable import Systems

@Suite struct TrueTimeTests {
  /// X is 4 ms fast and Y is 4 ms slow, both within an ε of 5 ms.
  private let skewedClocks = """
    set epsilon 5ms
    set drift 0
    clock X +4ms
    clock Y -4ms
    1s op app chain x y

    """

  private static func reproduce(_ seed: UInt64, _ options: String = "") -> Comment {
    "reproduce: netsplit run truetime --seed \(seed) --faults \(seed) --until 60s\(options)"
  }

  private static func chaos(wait: Bool = true, kinds: [FaultKind]? = nil) throws -> Chaos {
    let entry = try Catalog.netsplit.entry(named: "truetime")
    return Chaos(
      entry, until: Instant(microseconds: 60_000_000),
      settings: [.set(parameter: "wait", to: .bool(wait))], kinds: kinds)
  }

  private static func violationCount(_ world: any World) -> Int {
    world.rows(of: "external_order_violations")?.count ?? 0
  }

  // MARK: The lesson's scenarios

  @Test func `without commit wait, the later transaction gets the lower timestamp`() throws {
    let world = try play("truetime", "set wait off\n" + skewedClocks, until: "2s")
    #expect(
      world.column("stamp", of: "txns") == [1_010, 1_004].map { .time(.milliseconds($0)) },
      "\(world.traceDump)")
    #expect(Self.violationCount(world) == 1)
  }

  @Test func `with commit wait, the later transaction gets the higher timestamp`() throws {
    let world = try play("truetime", skewedClocks, until: "2s")
    #expect(Self.violationCount(world) == 0 && world.violations == [], "\(world.traceDump)")
    let waits = try microseconds(world, "commit_wait")
    #expect(waits.count == 2 && waits.allSatisfy { (10_000...10_020).contains($0) }, "\(waits)")
  }

  @Test func `a clock that is off by more than epsilon silently breaks the order`() throws {
    let world = try play("truetime", "clock X +5ms\n" + skewedClocks, until: "2s")
    #expect(Self.violationCount(world) == 1, "\(world.traceDump)")
    #expect(world.history[0].status == .ok)
  }

  @Test(arguments: [(1, 480...500), (5, 98...100), (20, 24...25)])
  func `a single key commits one transaction per two epsilon`(_ epsilon: Int, _ rates: ClosedRange<Int>)
    throws
  {
    let script = "set epsilon \(epsilon)ms\nset drift 0\n1s op app burst x 40"
    let world = try play("truetime", script, until: "4s")
    let response = world.history[0].output?.description ?? "nothing"
    let rate = try #require(response.split(separator: " ").first.flatMap { Int($0) }, "\(response)")
    #expect(rates.contains(rate), "\(rate) per second")
  }

  @Test func `a busy key does not delay other keys on its shard`() throws {
    let world = try play("truetime", skewedClocks + "2s op app burst x 10\n2s op app commit z", until: "4s")
    func latency(_ number: Int) throws -> Duration {
      try #require(world.history[number].returned) - world.history[number].invoked
    }
    #expect(try latency(2) < Duration.milliseconds(13) && latency(1) > Duration.milliseconds(100))
  }

  // MARK: The sawtooth

  @Test func `epsilon is a sawtooth from 1 to 7 ms with a 30 second period`() throws {
    let world = try play("truetime", Self.steadyLoad, until: "91s")
    let epsilons = try microseconds(world, "epsilon")
    #expect(epsilons.min() == 1_100 && epsilons.max() == 6_900, "\(epsilons)")
    let mean = Double(epsilons.reduce(0, +)) / Double(epsilons.count)
    #expect((3_990...4_010).contains(mean), "\(mean) us")
    // It grows by 200 µs per second, except across a sync.
    for (a, b) in zip(epsilons, epsilons.dropFirst()) where b > a { #expect((190...210).contains(b - a)) }
    #expect(zip(epsilons, epsilons.dropFirst()).count { $1 < $0 } == 2)
  }

  @Test func `commit wait lasts at least two epsilon, and little more on average`() throws {
    let world = try play("truetime", Self.steadyLoad, until: "91s")
    let waits = try microseconds(world, "commit_wait")
    let epsilons = try microseconds(world, "epsilon")
    for (wait, epsilon) in zip(waits, epsilons) { #expect(wait > 2 * epsilon) }
    let ratio = Double(waits.reduce(0, +)) / Double(epsilons.reduce(0, +))
    #expect((2.0...2.02).contains(ratio), "\(ratio)")
  }

  /// One transaction per second, on the half second, alternating between X and Y.
  private static let steadyLoad = (0..<90).map { "\($0)500ms op app commit \($0 % 2 == 0 ? "x" : "y")" }
    .joined(separator: "\n")

  private func microseconds(_ world: any World, _ field: String) throws -> [Int64] {
    try world.column(field, of: "txns").map { value in
      guard case .time(let time) = value else { throw NotATime() }
      return time.inMicroseconds
    }
  }

  private struct NotATime: Error {}

  // MARK: Randomized runs

  /// Both clocks have random errors of up to ε, and chains run in both directions.
  @Test func `timestamps respect real-time order only with commit wait`() throws {
    for wait in ["on", "off"] {
      var totalViolations = 0
      var commitCount = 0
      for seed in UInt64(1)...(isSweep ? 300 : 20) {
        var random = Random(seed: seed, stream: "clock errors")
        let errors = (0..<2).map { _ in random.microseconds(-5_000, through: 5_000) }
        let chains = (1...20).map { "\($0 * 100)ms op app chain \($0 % 2 == 0 ? "x y" : "y x")" }
        let script = [
          "set wait \(wait)", "set epsilon 5ms", "set drift 0", "clock X \(signed(errors[0]))",
          "clock Y \(signed(errors[1]))",
        ]
        let world = try play("truetime", seed: seed, (script + chains).joined(separator: "\n"), until: "4s")
        #expect(world.history.allSatisfy { $0.status == .ok })
        totalViolations += Self.violationCount(world)
        commitCount += world.rows(of: "txns")?.count ?? 0
        if wait == "on" { #expect(Self.violationCount(world) == 0, "seed \(seed), errors \(errors)") }
      }
      #expect(
        (totalViolations > 0) == (wait == "off"), "\(totalViolations) of \(commitCount) with wait \(wait)")
      #expect(commitCount >= 800)
    }
  }

  private func signed(_ microseconds: Int64) -> String {
    "\(microseconds < 0 ? "-" : "+")\(abs(microseconds))us"
  }

  @Test(.long) func `under random faults, the order holds and each transaction commits once`() throws {
    let chaos = try Self.chaos()
    var commitCount = 0
    var faults = 0
    for seed in UInt64(0)..<(isSweep ? 1_000 : 12) {
      let world = chaos.play(try chaos.plan(seed), seed: seed).world
      let violations = RunVerdict(of: world, requiresProgress: true).violations
      #expect(violations.map(\.summary) == [] && Self.violationCount(world) == 0, Self.reproduce(seed))
      let run = try #require(world as? Simulation<TrueTime>)
      var numbers: Set<Int> = []
      for replica in run.replicas {
        let log = replica.disk?.log ?? []
        #expect(zip(log, log.dropFirst()).allSatisfy { $0.stamp < $1.stamp }, Self.reproduce(seed))
        for entry in log { #expect(numbers.insert(entry.number).inserted, Self.reproduce(seed)) }
      }
      commitCount += numbers.count
      faults += world.rows(of: "faults")?.count ?? 0
    }
    #expect(commitCount > 500 && faults > 200, "\(commitCount) committed, \(faults) faults")
  }

  @Test func `random runs find violations without commit wait or with faulty clocks`() throws {
    for (wait, kinds) in [(false, nil), (true, [FaultKind.clock])] as [(Bool, [FaultKind]?)] {
      let chaos = try Self.chaos(wait: wait, kinds: kinds)
      let hasViolation = try (UInt64(0)..<40).contains { seed in
        Self.violationCount(chaos.play(try chaos.plan(seed), seed: seed).world) > 0
      }
      #expect(hasViolation, "no violation was found with wait \(wait)")
    }
  }
}
