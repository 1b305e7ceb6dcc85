import Engine
import Sampling
import Sessions
import Testing

@testable import Systems

/// Tests the behavior documented on `SharedPool`. A run starts at 8 a.m., so noon is at 4 s.
@Suite struct SharedPoolTests {
  private func pool(_ settings: String..., until end: String = "12s") throws -> any World {
    try play("shared-pool", settings.map { "set \($0)" }.joined(separator: "\n"), until: end)
  }

  /// Returns the shop's highest p99 latency so far, in milliseconds.
  private func worstP99(_ world: any World) throws -> Int {
    let time =
      if case .time(let time)? = world.global("shop_worst") { Optional(time) } else { Duration?.none }
    return Int(try #require(time, "the metric is missing").inMicroseconds / 1_000)
  }

  @Test func `with FIFO, one tenant's burst delays all the others`() throws {
    let calm = try worstP99(pool("policy fifo", "burst 0"))
    let noisy = try worstP99(pool("policy fifo"))
    #expect(calm <= 70, "\(calm)")
    #expect(noisy >= 10 * calm, "\(noisy)")
  }

  @Test(.long)
  func `quotas also protect the shop, but need more servers because idle ones go unused`() throws {
    let nineServers = try worstP99(pool("policy quota"))
    let fifteenServers = try worstP99(pool("policy quota", "servers 15"))
    #expect(
      nineServers > 120 && fifteenServers <= 120,
      "\(nineServers) \(fifteenServers)")
  }

  @Test(.long) func `oversubscribed quotas leave room for bursts, but reserve nothing`() throws {
    #expect(try worstP99(pool("policy quota", "cap 5")) < worstP99(pool("policy quota")))
    #expect(try worstP99(pool("policy quota", "cap 5", "servers 5")) > 1_000)
  }

  @Test func `a tenant with three times the weight gets three times as many turns`() {
    var settings = SharedPool()
    var pool = SharedPool.Pool(tenants: 3)
    settings.shopWeight = 3
    settings.serverCount = 1
    for number in 0..<100 {
      for tenant in 0..<3 { pool.enqueue(number, from: NodeID(tenant)) }
    }
    var turns = [0, 0, 0]
    for _ in 0..<50 {
      if let server = pool.startNextJob(settings), let job = pool.finish(server) {
        turns[job.sender.index] += 1
      }
    }
    #expect(turns == [30, 10, 10])
  }

  @Test func `an idle tenant doesn't accumulate credit`() {
    var settings = SharedPool()
    var pool = SharedPool.Pool(tenants: 2)
    settings.serverCount = 1
    func serveNextTenant() -> Int? { pool.startNextJob(settings).flatMap { pool.finish($0) }?.sender.index }
    for number in 0..<100 { pool.enqueue(number, from: NodeID(0)) }
    for _ in 0..<50 { #expect(serveNextTenant() == 0) }
    for number in 0..<100 { pool.enqueue(number, from: NodeID(1)) }
    let turns = (0..<20).compactMap { _ in serveNextTenant() }
    #expect(turns.count { $0 == 0 } == 10, "\(turns)")
  }

  private func violations(_ settings: [Command], seeds: Range<UInt64>) throws -> [String] {
    let entry = try Catalog.netsplit.entry(named: "shared-pool")
    let chaos = Chaos(entry, until: Instant(microseconds: 55_000_000), settings: settings, kinds: nil)
    return try seeds.flatMap { seed in
      RunVerdict(of: chaos.play(try chaos.plan(seed), seed: seed).world, requiresProgress: true).violations
        .map { "seed \(seed): \($0.guarantee)" }
    }
  }

  @Test(.long) func `the guarantees hold under every fault the system claims to survive`() throws {
    let failures = try violations([], seeds: 0..<5)
    #expect(failures.isEmpty, "netsplit run shared-pool --seed N --faults N --until 55s: \(failures)")
  }

  @Test(.long) func `FIFO violates the shop's latency guarantee at noon`() throws {
    let failures = try violations([.set(parameter: "policy", to: .text("fifo"))], seeds: 0..<1)
    #expect(failures == ["seed 0: the shop's p99 latency is under a second"])
  }
}
