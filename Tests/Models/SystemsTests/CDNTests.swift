import Engine
import Sampling
import ServiceParts
import Sessions
import Testing

@testable import Systems

/// Tests the behavior described in `CDN`'s documentation. The premiere is at 6 s.
@Suite struct CDNTests {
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
