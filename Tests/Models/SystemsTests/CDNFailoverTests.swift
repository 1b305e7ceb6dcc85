import Engine
import Foundation
import Sampling
import Testing

@testable import Systems

/// Tests what happens to an edge's viewers, and to the origin, when the edge is lost.
@Suite struct CDNFailoverTests {
  private func cities(after script: String, until end: String) throws -> [Value?] {
    let world = try play("cdn", "set premiere 1m\n" + script, until: end)
    return ["tokyo", "berlin", "rio"].map {
      world.node($0)?.condition == .up ? world.field($0, "cities") : nil
    }
  }

  @Test func `the next running edge takes over a failed edge's viewers until it's back`() throws {
    let crash = "set reroute on\n1s crash tokyo\n"
    #expect(try cities(after: crash, until: "1500ms") == [nil, .int(1), .int(1)])
    #expect(try cities(after: crash, until: "3s") == [nil, .int(2), .int(1)])
    #expect(try cities(after: crash + "1s crash berlin", until: "3s") == [nil, nil, .int(3)])
    #expect(try cities(after: crash + "3s restart tokyo", until: "4s") == [.int(1), .int(1), .int(1)])
    #expect(try cities(after: "set reroute on\n1s crash rio", until: "3s") == [.int(2), .int(1), nil])
    #expect(try cities(after: "1s crash tokyo", until: "3s") == [nil, .int(1), .int(1)])
  }

  /// Crashes one of two edges at 2 s. Returns when the other took over, and the fetches that it has sent.
  private func failover(_ settings: String, seed: UInt64, until end: String) throws
    -> (start: Instant, fetches: [(time: Instant, video: CDN.Video)])
  {
    let script = """
      nodes origin tokyo berlin
      link all 100us
      set premiere 1m
      set prefetch 0s
      set ttl 1h
      set bandwidth 1000
      set reroute on
      2s crash tokyo
      \(settings)
      """
    let run = try #require(try play("cdn", seed: seed, script, until: end) as? Simulation<CDN>)
    var start: Instant?
    var fetches: [(time: Instant, video: CDN.Video)] = []
    for index in 0..<run.traceCount where run.traceKind(index) == .receive {
      switch run.content(ofRecord: index) {
      case .message(.route(let cities))? where cities.count == 2: start = start ?? run.traceEvent(index).time
      case .message(.fetch(let copy))? where start != nil: fetches.append((copy.requestTime, copy.video))
      default: break
      }
    }
    return (try #require(start), fetches)
  }

  /// With room for all N shows, each is fetched once: N(1 - e^(-rate t / N)) of them within t seconds.
  @Test(.long) func `a cold cache fills at the rate of the coupon collector`() throws {
    let shows = CDN.Video.localShows(of: NodeID(1))
    let runs = try (UInt64(0)..<30).map {
      try failover("set local 20\nset cache 1000", seed: $0, until: "7s")
    }
    for seconds in [1, 3] {
      let counts = runs.map { run in
        run.fetches.count { shows.contains($0.video.index) && $0.time - run.start < .seconds(seconds) }
      }
      let mean = Double(counts.reduce(0, +)) / Double(counts.count)
      let expected = 20 * (1 - exp(-Double(seconds)))
      #expect(abs(mean - expected) < 1.2, "\(mean) fetches in \(seconds) s, expected \(expected)")
    }
  }

  /// Che's approximation: an LRU cache holds what was requested in the last T seconds, where T is just long
  /// enough to fill it. A video that's requested at some rate then misses e^(-rate T) of the time.
  @Test(.long, arguments: [20, 30, 45])
  func `the origin's load settles where Che's approximation puts it`(_ capacity: Int) throws {
    let weights = (1...980).map { pow(Double($0), -1.5) }
    let totalWeight = weights.reduce(0, +)
    // Two cities, each with 8 movie viewers per second, and 60 who choose among its 20 shows.
    let rates = weights.map { 16 * $0 / totalWeight } + Array(repeating: 3.0, count: 40)
    var low = 0.0
    var high = 100.0
    for _ in 0..<30 {
      let middle = (low + high) / 2
      let size = rates.reduce(0) { $0 + 1 - exp(-$1 * middle) }
      if size < Double(capacity) { low = middle } else { high = middle }
    }
    let expected = rates.reduce(0) { $0 + $1 * exp(-$1 * low) }
    let runs = try (UInt64(0)..<5).map {
      try failover("set local 60\nset cache \(capacity)", seed: $0, until: "58s")
    }
    let load = Double(runs.flatMap(\.fetches).count { $0.time >= .zero + .seconds(8) }) / (5 * 50)
    #expect(abs(load - expected) < expected * 0.1, "\(load) fetches per second, expected \(expected)")
  }

  @Test(.long) func `rerouting violates no guarantee under random faults`() throws {
    let violations = try guaranteesViolatedUnderChaos(
      in: "cdn", with: ["reroute": .bool(true), "local": .int(5)])
    #expect(violations == [], "netsplit chaos cdn --set reroute=on --set local=5 --seeds 0...2")
  }
}
