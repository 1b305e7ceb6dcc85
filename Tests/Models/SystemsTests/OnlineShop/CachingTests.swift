import Engine
import Foundation
import Sampling
import ServiceParts
import Testing

@testable import OnlineShop
@testable import Systems

@Suite struct CachingTests {
  private typealias Series = KeyPath<Shop.Ledger, PerSecondSeries>

  /// Runs a shop that only serves product pages.
  private func shop(
    nodes: String = "web1 web2 cache1 db1a", seed: UInt64 = 1, _ script: [String], until end: String
  ) throws -> any World {
    let setup = [
      "nodes users \(nodes)", "client you near users timeout 10s", "set rate 0", "set buying 0",
      "set listing 0", "set repricing 0",
    ]
    return try play("shop", seed: seed, (setup + script).joined(separator: "\n"), until: end)
  }

  private func count(_ metric: String, in world: any World) -> Int {
    integer(world.global(metric))
  }

  /// Returns the total of one of the ledger's series over some seconds.
  private func total(_ series: Series, in world: any World, during seconds: Range<Int>) -> Int {
    guard let run = world as? Simulation<Shop> else { return 0 }
    return run.ledger[keyPath: series].series(until: run.now)[seconds].reduce(0, +)
  }

  /// Returns the total of one series as a percentage of the total of both, over some seconds.
  private func percent(_ part: Series, _ rest: Series, in world: any World, during seconds: Range<Int>)
    -> Double
  {
    let totals: [Int] = [part, rest].map { total($0, in: world, during: seconds) }
    return 100 * Double(totals[0]) / Double(max(1, totals[0] + totals[1]))
  }

  private func queryCount(in world: any World) -> Int {
    (0..<world.traceCount).count {
      world.traceKind($0) == .send && world.traceEvent($0).message?.kind == "select"
    }
  }

  @Test func `the LRU cache agrees with a list that's kept in order of use`() {
    var random = Random(seed: 1, stream: "keys")
    var cache = LRUCache<Int64, Int>()
    var keys: [Int64] = []
    var mismatchCount = 0
    for step in 0..<2_000 {
      let key = random.below(9)
      keys.removeAll { $0 == key }
      if random.below(3) == 0 {
        cache.remove(key)
      } else {
        cache.use(step, for: key)
        cache.trim(to: 5)
        keys = Array(([key] + keys).prefix(5))
      }
      if cache.byRecency.map(\.key) != keys || cache.count != keys.count { mismatchCount += 1 }
    }
    #expect(mismatchCount == 0)
  }

  @Test(.long, arguments: [(300, 30), (500, 150)])
  func `the hit ratio matches Che's approximation`(_ productCount: Int, _ capacity: Int) throws {
    let weights: [Double] = (1...productCount).map { pow(Double($0), -0.8) }
    func chances(at time: Double) -> [Double] { weights.map { 1 - exp(-$0 * time) } }
    var time = 1.0
    while chances(at: time).reduce(0, +) < Double(capacity) { time *= 1.01 }
    let hitWeight: Double = zip(weights, chances(at: time)).map { $0 * $1 }.reduce(0, +)
    let expected: Double = 100 * hitWeight / weights.reduce(0, +)

    let settings = ["set rate 400", "set query_time 1ms", "set products \(productCount)"]
    let world = try shop(settings + ["set cache_size \(capacity)"], until: "22s")
    #expect(abs(percent(\.lookups.hits, \.lookups.misses, in: world, during: 2..<22) - expected) < 2)
    #expect(world.field("cache1", "cache_keys") == .int(capacity))
    #expect(count("evictions", in: world) > count("cache_misses", in: world) * 9 / 10)
  }

  @Test func `keys that were filled together expire between half and all of the TTL`() throws {
    let settings = ["set ttl 10s", "set warm_keys 8", "set query_time 1ms"]
    let counts: [Int] = try ["4500ms", "8s", "11500ms"].map { end in
      guard case .list(let keys)? = try shop(settings, until: end).field("cache1", "cached") else {
        return -1
      }
      return keys.count
    }
    #expect(counts[0] == 8 && (1..<8).contains(counts[1]) && counts[2] == 0)
  }

  @Test(arguments: [("aside", 0, 1), ("through", 1, 1), ("bypass", 0, 0)])
  func `only write-through caches a new price before it's read`(_ policy: String, _ hits: Int, _ misses: Int)
    throws
  {
    let script = ["set caching \(policy)", "1100ms op you price mug 7", "2100ms op you view mug"]
    let world = try shop(script, until: "3s")
    #expect(world.operation(by: "you")?.output == .int(7))
    #expect(count("cache_hits", in: world) == hits && count("cache_misses", in: world) == misses)
  }

  @Test(arguments: ["on", "off"])
  func `a lease keeps out a fill that's later than both invalidations`(_ leases: String) throws {
    let script = [
      "set leases \(leases)", "set timeout 5s", "1100ms op you view mug", "1110ms freeze web1",
      "1500ms op you price mug 7", "3500ms thaw web1",
    ]
    let world = try shop(script, until: "9s")
    #expect(count("stale_prices", in: world) == (leases == "on" ? 0 : 1))
    #expect(world.violations.isEmpty == (leases == "on"))
  }

  @Test(arguments: ["on", "off"], ["1510ms crash web2", "1510ms cut web2-cache1"])
  func `the log makes up for a lost invalidation within a second`(_ tails: String, _ fault: String) throws {
    let script = ["set tail_log \(tails)", "1100ms op you view mug", "1500ms op you price mug 7", fault]
    #expect(count("stale_prices", in: try shop(script, until: "1900ms")) == 1)
    #expect(count("stale_prices", in: try shop(script, until: "2600ms")) == (tails == "on" ? 0 : 1))
  }

  @Test func `coalescing turns a stampede into one query`() throws {
    let script = ["set rate 200", "set hot_key 100", "set query_time 200ms", "set tail_log off"]
    let coalesced = try shop(script, until: "900ms")
    #expect(queryCount(in: coalesced) == 1 && count("failed", in: coalesced) == 0)
    #expect(queryCount(in: try shop(script + ["set coalesce off"], until: "900ms")) > 15)
  }

  @Test(.long, arguments: [false, true])
  func `chaos finds a price that stays stale, unless the cache tails the log`(_ isSafe: Bool) throws {
    let violated = try guaranteesViolatedUnderChaos(
      in: "shop", with: ["tail_log": .bool(isSafe), "repricing": .int(20)], seeds: 0..<3,
      kinds: [.cut, .partition])
    #expect(violated.contains("no price is stale forever") != isSafe)
  }

  @Test(.long, arguments: [false, true])
  func `chaos finds a stale set, unless there are leases`(_ isSafe: Bool) throws {
    let settings: KeyValuePairs<String, Value> = [
      "leases": .bool(isSafe), "repricing": .int(40), "products": .int(12), "timeout": .time(.seconds(5)),
      "coalesce": .bool(false),
    ]
    let violated = try guaranteesViolatedUnderChaos(
      in: "shop", with: settings, seeds: 0..<4, kinds: [.delay, .freeze, .reorder])
    #expect(violated.contains("no fill undoes an invalidation") != isSafe)
  }

  /// The settings under which an overloaded database stays that way.
  private static let unprotected = ["set skip_expired off", "set retry_budget off", "set coalesce off"]

  private static let responses: [(script: [String], recovers: Bool)] = [
    ([], false),
    (["25s crash db1a", "25100ms restart db1a"], false),
    (["25s set db_workers 8"], false),
    (["25s set admit 25", "45s set admit 100"], false),
    (["25s set admit 25", "25s crash db1a", "25100ms restart db1a", "45s set admit 100"], true),
    (["25s set skip_expired on"], true),
  ]

  @Test(.long, arguments: responses.indices)
  func `a cold cache is metastable`(_ index: Int) throws {
    let response = Self.responses[index]
    let opening = [
      "set warm_keys 1000", "set query_time 1ms", "3s set warm_keys 0", "3s set query_time 50ms",
      "3s set rate 200", "5s op you flush all",
    ]
    let seeds: Range<UInt64> = 1..<Sample.count(2, full: 10)
    let rates: [Double] = try seeds.map { seed in
      let script = Self.unprotected + opening + response.script
      let world = try shop(nodes: "lb1 web1 web2 web3 cache1 db1a", seed: seed, script, until: "125s")
      #expect(percent(\.outcomes.successes, \.outcomes.failures, in: world, during: 3..<5) == 100)
      return percent(\.outcomes.successes, \.outcomes.failures, in: world, during: 105..<125)
    }
    let median = rates.sorted()[rates.count / 2]
    #expect(response.recovers ? median > 99 : median < 20, "\(response.script): \(rates)")
  }

  @Test(
    .long,
    arguments: ["", "set retry_budget on", "set skip_expired on"])
  func `a brief stall starts a retry storm unless something stops it`(_ safeguard: String) throws {
    let script = ["set rate 40", "set web_tries 3", safeguard, "3s freeze db1a", "5s thaw db1a"]
    let world = try shop(nodes: "web1 db1a", Self.unprotected + script, until: "25s")
    let success = percent(\.outcomes.successes, \.outcomes.failures, in: world, during: 20..<25)
    #expect(safeguard.isEmpty ? success < 5 : success > 99)
  }

  @Test func `skipping expired queries keeps an overloaded database useful, and an idle one working`() throws
  {
    let overloaded = try shop(nodes: "web1 db1a", ["set rate 160", "set web_tries 1"], until: "6s")
    #expect(total(\.outcomes.successes, in: overloaded, during: 2..<6) > 4 * 75)
    let slow = try shop(nodes: "web1 db1a", ["set query_time 500ms", "set rate 3"], until: "10s")
    #expect(total(\.outcomes.successes, in: slow, during: 0..<10) > 10)
  }
}
