import Engine
import Sampling
import Sessions
import Systems
import Testing

@Suite struct RateLimitingTests {
  private static let nodes = ["users", "lb1", "lb2", "lb3", "lb4", "redis", "web1", "db1a"]

  /// Runs four balancers that allow 12 requests every 3 s, with a bucket of 8.
  private func run(_ script: String, seed: UInt64 = 1, until end: String = "12s") throws -> any World {
    let setup = """
      nodes \(Self.nodes.joined(separator: " "))
      client you near users timeout 5s
      set rate 0
      set query_time 1ms
      set limit 12
      set limit_window 3s
      set bucket_size 8
      """
    return try play("shop", seed: seed, setup + "\n" + script, until: end)
  }

  /// Returns when each request reached the web server, in seconds.
  private func arrivals(in world: any World) -> [Double] {
    let web = world.roster.id(named: "web1")
    var times: [Double] = []
    for index in 0..<world.traceCount where world.traceKind(index) == .receive {
      let event = world.traceEvent(index)
      guard event.node == web, event.message?.kind == "request" else { continue }
      times.append(Double(event.time.microseconds) / 1e6)
    }
    return times
  }

  /// Returns the most by which the requests of any interval exceed `rate` times its length.
  private func largestBurst(in times: [Double], rate: Double) -> Double {
    var largest = 0.0
    for last in times.indices {
      for first in 0...last {
        largest = max(largest, Double(last - first + 1) - rate * (times[last] - times[first]))
      }
    }
    return largest
  }

  /// Returns the most requests in any interval that's shorter than `length`.
  private func peak(in times: [Double], length: Double) -> Int {
    let span: Double = length - 1e-7
    return times.map { (start: Double) -> Int in times.count(where: (start..<start + span).contains) }.max()
      ?? 0
  }

  @Test(arguments: ["shared", "split"], [UInt64(1), 2])
  func `a token bucket allows at most rate × t + burst in every interval`(_ counting: String, _ seed: UInt64)
    throws
  {
    // The pause lets the bucket fill, and would let it overflow if it could.
    let script = "set heavy_rate 40\n4s set heavy_rate 0\n8500ms set heavy_rate 40"
    let times = arrivals(in: try run("set limiter bucket\nset counting \(counting)\n" + script, seed: seed))
    let burst = largestBurst(in: times, rate: 4)
    #expect(burst <= 8.000_001)
    #expect(burst > 6, "the customer should get nearly all that they're entitled to")
    #expect(times.count >= 36)
  }

  @Test func `local counts multiply the limit by the number of balancers`() throws {
    let times = arrivals(
      in: try run("set limiter bucket\nset counting local\nset heavy_rate 100", until: "5s"))
    #expect(largestBurst(in: times, rate: 16) <= 32.000_001)
    #expect((100...112).contains(times.count))
  }

  @Test(arguments: [("fixed", 24), ("sliding", 12)])
  func `only a fixed window allows double across a boundary`(_ limiter: String, _ expected: Int) throws {
    let script = "set limiter \(limiter)\n2900ms op you burst 30\n3s op you burst 30\n6s set heavy_rate 30"
    #expect(peak(in: arrivals(in: try run(script)), length: 3) == expected)
  }

  @Test(arguments: [("open", 20, false), ("closed", 0, true), ("shares", 8, false)])
  func `without the store, the fallback decides`(_ fallback: String, _ passed: Int, _ hurtsShoppers: Bool)
    throws
  {
    let script = """
      set limiter bucket
      set redis_down \(fallback)
      set rate 10
      500ms crash redis
      1s op you burst 20
      """
    let world = try run(script, until: "2s")
    #expect(world.column("passed", of: "decisions").count { $0 == .bool(true) } == passed)
    #expect((world.global("shoppers_failed") != .int(0)) == hurtsShoppers)
  }

  @Test func `losing the store isn't worth a new burst`() throws {
    let script = "set limiter bucket\n1s op you burst 8\n1100ms crash redis\n1100ms op you burst 8"
    #expect(arrivals(in: try run(script, until: "2s")).count == 8)
  }

  @Test(
    .long,
    arguments: [("shared", "shares", false), ("shared", "open", true), ("local", "shares", true)])
  func `chaos finds a flood only with a safeguard off`(
    _ counting: String, _ fallback: String, _ isFound: Bool
  )
    throws
  {
    let script = """
      nodes \(Self.nodes.joined(separator: " "))
      client you near users timeout 5s
      set limiter bucket
      set counting \(counting)
      set redis_down \(fallback)
      set rate 0
      set heavy_rate 15
      set limit 4
      set limit_window 4s
      set bucket_size 4
      """
    let failingSeed = try (UInt64(0)..<6).first { seed in
      let verdict = RunVerdict(of: try playUnderChaos(script, seed: seed), requiresProgress: false)
      return verdict.violations.contains { $0.guarantee.contains("rate limit") }
    }
    #expect((failingSeed != nil) == isFound, "first failing seed: \(String(describing: failingSeed))")
  }
}
