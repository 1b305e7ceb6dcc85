import Engine
import Sampling
import Sessions
import Testing

@testable import Systems

/// Tests the odds and the guarantees of `ProofOfWork`. Its scripted runs are in the scenario file.
@Suite(.long)
struct ProofOfWorkTests {
  private static let system = "proof-of-work"

  /// Stricter than the guarantee, which only breaks if a discarded block happens to hold a double spend.
  private static let blockFinality = "no confirmed block is discarded"

  /// Plays an attack to its end, with no delays. Giving up 10 behind changes the odds by under 0.001.
  private func race(share: Int, deficit: Int, seed: UInt64) throws -> (didTie: Bool, didWin: Bool) {
    let blocks = (1...deficit).map { "\($0 + 1)us fire m1 mine" }
    // Mining is steady until the attack, so that no stray block changes the head start.
    let script =
      ["link all 0ms", "set mining steady", "set interval 100ms", "set attacker \(share)", "set give_up 10"]
      + ["set confirmations \(deficit)", "1us op m1 pay gold ann"] + blocks + ["1ms op m3 attack gold"]
    let world = try play(Self.system, seed: seed, script.joined(separator: "\n"), until: "1ms")
    var run = try #require(world as? Simulation<ProofOfWork>)
    let headStart = run.attacker?.deficit
    try #require(headStart == deficit, "seed \(seed)")
    // A request makes each miner take up the new pace at once.
    run.replay(.set(parameter: "mining", to: .text("random")), by: .script)
    for id in run.roster.ids { run.replay(.call(id, ["pay", "tin", "bob"].map { Word($0) }), by: .script) }
    var didTie = false
    while let gap = run.attacker?.deficit, let next = run.nextEventTime {
      didTie = didTie || gap == 0
      run.run(until: next)
    }
    run.run(until: run.now + .milliseconds(1))
    return (didTie, !run.reversals.isEmpty)
  }

  @Test(arguments: [(30, 2, 0.184)] + Sample.depth([], full: [(30, 3, 0.079), (20, 1, 0.25)]))
  func `an attacker catches up as often as Nakamoto says`(share: Int, deficit: Int, odds: Double) throws {
    let count = Sample.count(1_000, full: 20_000)
    let races = try (0..<count).map { try race(share: share, deficit: deficit, seed: UInt64($0)) }
    let ratio = Double(share) / Double(100 - share)
    // Reversing the payment takes a lead, which is one block more than a tie.
    let results = [(races.count(where: \.didTie), odds), (races.count(where: \.didWin), odds * ratio)]
    for (successes, expected) in results {
      let measured = Double(successes) / Double(count)
      let tolerance = 3 * (expected * (1 - expected) / Double(count)).squareRoot()
      #expect(abs(measured - expected) < tolerance)
      for neighbor in [expected * ratio, expected / ratio] {
        #expect(abs(measured - neighbor) > tolerance, "a head start that's off by one would pass too")
      }
    }
  }

  /// Returns the guarantees that chaos breaks, and checks that no chain ever ends up spending a coin twice.
  private func brokenGuarantees(under kinds: [FaultKind]?) throws -> Set<String> {
    let chaos = Chaos(try Catalog.netsplit.entry(named: Self.system), kinds: kinds)
    var broken: Set<String> = []
    for seed: UInt64 in 0..<Sample.count(20, full: 500) {
      let world = chaos.play(try chaos.plan(seed), seed: seed).world
      broken.formUnion(RunVerdict(of: world, requiresProgress: true).violations.map(\.guarantee))
      let notes = (0..<world.traceCount).filter { world.traceKind($0) == .note }.map(world.traceView)
      let depths = notes.compactMap { $0.text.firstMatch(of: #/discards (\d+)/#).flatMap { Int($0.1) } }
      if depths.contains(where: { $0 >= ProofOfWork().confirmations }) { broken.insert(Self.blockFinality) }
      for chain in try #require(world as? Simulation<ProofOfWork>).chains {
        let coins = chain.blocks.flatMap(\.payments).map(\.coin)
        #expect(!coins.isEmpty && Set(coins).count == coins.count, "seed \(seed)")
      }
    }
    return broken
  }

  @Test func `the guarantees hold under every fault the system claims to survive`() throws {
    #expect(try brokenGuarantees(under: nil) == [], "netsplit chaos proof-of-work")
  }

  @Test func `chaos finds a double spend across a partition`() throws {
    // Few random partitions last long enough to confirm a payment at the usual pace.
    let fastBlocks = Command.set(parameter: "interval", to: .time(.milliseconds(500)))
    let entry = try Catalog.netsplit.entry(named: Self.system)
    let chaos = Chaos(entry, settings: [fastBlocks], kinds: [.partition])
    #expect(
      try (UInt64(0)..<200).contains {
        try chaos.failure(of: $0)?.violation.guarantee == ProofOfWork.finality
      })
  }

  @Test func `other faults can undo confirmed blocks, but the miners still converge`() throws {
    let broken = try brokenGuarantees(under: FaultKind.defaultKinds)
    #expect(broken.subtracting([ProofOfWork.finality]) == [Self.blockFinality])
  }
}
