import Engine
import Sampling
import Sessions
import Testing
import Wording

@testable import Systems

/// The rules of `SharedPool`'s header. A run begins at 8 o'clock, and noon is at 4 s.
@Suite struct SharedPoolTests {
  private func pool(_ settings: String..., until end: String = "12s") throws -> any World {
    try play("shared-pool", settings.map { "set \($0)" }.joined(separator: "\n"), until: end)
  }
  /// The largest p99 of the shop until then, in milliseconds.
  private func worst(_ world: any World) -> Int {
    if case .time(let time)? = world.global("shop_worst") { Int(time.inMicroseconds / 1_000) } else { -1 }
  }
  private func waiting(_ node: String, _ world: any World) -> Int {
    if case .int(let count)? = world.field(node, "waiting") { count } else { -1 }
  }

  @Test func `first come, first served: a burst of one tenant makes all others wait`() throws {
    let calm = try pool("policy fifo", "burst 0")
    let noisy = try pool("policy fifo")
    #expect(worst(calm) <= 70, "\(worst(calm))")
    #expect(worst(noisy) >= 10 * worst(calm), "\(worst(noisy))")
  }
  @Test func `with fair queueing, the shop hardly notices the burst, and nobody's work is put off for ever`()
    throws
  {
    let world = try pool("policy fair")
    #expect(worst(world) <= 120 && waiting("videos", world) == 0, "\(worst(world))")
  }
  @Test(.long)
  func `a quota protects as well, but needs more servers, because idle ones help nobody`() throws {
    let nine = try pool("policy quota")
    let fifteen = try pool("policy quota", "servers 15")
    #expect(worst(nine) > 120 && worst(fifteen) <= 120, "\(worst(nine)) \(worst(fifteen))")
  }
  @Test func `a tenant with three times the weight has three turns for one of another`() {
    var settings = SharedPool()
    var pool = SharedPool.Pool(tenants: 3)
    settings.weight = 3
    settings.servers = 1
    for number in 0..<100 { for tenant in 0..<3 { pool.take(number, of: NodeID(tenant)) } }
    var turns = [0, 0, 0]
    for _ in 0..<50 {
      if let server = pool.begin(settings), let job = pool.finish(server) { turns[job.sender.index] += 1 }
    }
    #expect(turns == [30, 10, 10])
  }
  @Test func `who was idle has no claim to the turns of that time`() {
    var settings = SharedPool()
    var pool = SharedPool.Pool(tenants: 2)
    settings.servers = 1
    func next() -> Int? { pool.begin(settings).flatMap { pool.finish($0) }?.sender.index }
    for number in 0..<100 { pool.take(number, of: NodeID(0)) }
    for _ in 0..<50 { #expect(next() == 0) }
    for number in 0..<100 { pool.take(number, of: NodeID(1)) }
    let turns = (0..<20).compactMap { _ in next() }
    #expect(turns.count { $0 == 0 } == 10, "\(turns)")
  }
  @Test func `with enough weight for the shop, six servers do the work of fifteen`() throws {
    let world = try pool("servers 6", "weight 5", until: "16s")
    #expect(worst(world) <= 120 && waiting("videos", world) == 0, "\(worst(world))")
  }

  private func violations(_ settings: [Command], seeds: Range<UInt64>) throws -> [String] {
    let entry = try Catalog.netsplit.entry(named: "shared-pool")
    let chaos = Chaos(entry, until: Instant(microseconds: 55_000_000), settings: settings, kinds: nil)
    return try seeds.flatMap { seed in
      RunVerdict(of: chaos.play(try chaos.plan(seed), seed: seed).world, demandsProgress: true).violations
        .map { "seed \(seed): \($0.promise)" }
    }
  }
  @Test(.long) func `no fault that it survives breaks a promise`() throws {
    let found = try violations([], seeds: 0..<5)
    #expect(found.isEmpty, "netsplit run shared-pool --seed N --faults N --until 55s: \(found)")
  }
  @Test(.long) func `first come, first served breaks the promise to the shop at noon`() throws {
    let found = try violations([.set(parameter: "policy", to: .text("fifo"))], seeds: 0..<1)
    #expect(found == ["seed 0: the shop's p99 latency is under a second"])
  }
}
