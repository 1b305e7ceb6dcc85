import Engine
import Sampling
import ServiceParts
import Sessions
import Testing

@testable import Systems

/// Tests the behavior described in `CDN`'s documentation. The premiere is at 6 s.
@Suite struct CDNTests {
  private func cdn(_ lines: String..., until end: String = "11s") throws -> any World {
    try play("cdn", lines.joined(separator: "\n"), until: end)
  }

  private func milliseconds(_ value: Value?) -> Int64 {
    if case .time(let time)? = value { time.inMicroseconds / 1_000 } else { -1 }
  }

  @Test func `without a cache, even a fast origin costs a full round trip`() throws {
    let world = try cdn(
      "link origin-tokyo 54350us", "set cache 0", "set collapse off", "set bandwidth 1000", until: "3s")
    // A round trip through 10,870 km of fiber, plus the last mile and the origin's transmission time.
    #expect(milliseconds(world.field("tokyo", "wait")) == 119)
  }

  @Test func `caching 5% of the videos serves over 80% of the viewers`() {
    var cache = LRUCache<CDN.Video, CDN.Copy>()
    var random = Random(seed: 1, stream: "viewers")
    var hits = 0
    for _ in 0..<5_000 {
      let video = CDN.Video.randomMovie(&random)
      if cache[video] != nil { hits += 1 }
      cache.use(CDN.Copy(video: video, version: 1, requestTime: .zero), capacity: 50)
    }
    #expect((4_250...4_500).contains(hits))
  }

  @Test func `a full cache evicts the least recently used video`() {
    var cache = LRUCache<CDN.Video, CDN.Copy>()
    for index in [0, 1, 0, 2] {
      cache.use(CDN.Copy(video: CDN.Video(index: index), version: 1, requestTime: .zero), capacity: 2)
    }
    #expect(cache[.pilot] != nil && cache[CDN.Video(index: 1)] == nil && cache.episodeCount == 2)
  }

  @Test func `request collapsing tames the thundering herd, but only prefetching eliminates the wait`() throws
  {
    #expect(milliseconds(try cdn("set prefetch 0s", "set collapse off").global("worst_wait")) >= 2_000)
    #expect((300...1_200).contains(milliseconds(try cdn("set prefetch 0s").global("worst_wait"))))
    #expect(milliseconds(try cdn(until: "9s").global("worst_wait")) == 10)
  }

  @Test func `the series survives an origin outage only with a long TTL`() throws {
    #expect(try cdn("set ttl 1h", "6s crash origin").global("gave_up") == .int(0))
    #expect(try cdn("set ttl 1s", "6s crash origin").global("gave_up") != .int(0))
  }

  @Test func `an edge that misses a purge is stale until its copy expires`() throws {
    let script = "7s cut origin-tokyo\n7s op origin publish\n8s heal"
    let early = try cdn(script, until: "10s")
    #expect(early.field("tokyo", "version") == .int(1) && early.field("rio", "version") == .int(2))
    #expect(try cdn(script, until: "12s").field("tokyo", "version") == .int(2))
  }

  @Test func `a purge also invalidates a copy that's still in flight`() throws {
    let world = try cdn("1080ms op origin publish", until: "7s")
    #expect(world.field("rio", "version") == .int(2))
  }

  @Test(arguments: ["a", "a b c d e f"]) func `any number of nodes works`(_ nodes: String) throws {
    #expect(try cdn("nodes \(nodes)", "1s op a publish", until: "7s").violations == [])
  }

  @Test func `chaos finds that purges alone don't keep copies fresh`() throws {
    let guarantee = try firstViolation(["expire": .bool(false), "ttl": .time(.seconds(1))], seeds: 10)
    #expect(guarantee == "no edge serves a stale version for longer than the TTL")
  }

  /// Returns the first guarantee that random faults violate, or nil if there is none.
  private func firstViolation(_ settings: KeyValuePairs<String, Value> = [:], seeds: UInt64 = 3) throws
    -> String?
  {
    let chaos = Chaos(
      try Catalog.netsplit.entry(named: "cdn"),
      settings: settings.map { .set(parameter: $0.key, to: $0.value) })
    for seed in 0..<seeds {
      if let failure = try chaos.failure(of: seed) { return failure.violation.guarantee }
    }
    return nil
  }

  @Test(.long) func `tolerated faults never violate a guarantee`() throws {
    #expect(try firstViolation() == nil, "netsplit chaos cdn --seeds 0...2")
  }
}
