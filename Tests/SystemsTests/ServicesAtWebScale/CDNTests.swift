import Engine
import Sampling
import Sessions
import Testing
import Wording

@testable import Systems

/// The rules of `CDN`'s header. The premiere is at 6 s.
@Suite struct CDNTests {
  private func cdn(_ lines: String..., until end: String = "11s") throws -> any World {
    try play("cdn", lines.joined(separator: "\n"), until: end)
  }
  private func milliseconds(_ value: Value?) -> Int64 {
    if case .time(let time)? = value { time.inMicroseconds / 1_000 } else { -1 }
  }

  @Test func `without a cache, the fastest origin is still a round trip away`() throws {
    let world = try cdn(
      "link origin-tokyo 54350us", "set cache 0", "set collapse off", "set bandwidth 1000", until: "3s")
    // Light in 10,870 km of fibre and back, the last mile, and the origin's line.
    #expect(milliseconds(world.field("tokyo", "wait")) == 119)
  }
  @Test func `a twentieth of the videos serves more than four of five viewers`() {
    var cache = CDN.LRUCache()
    var random = Random(seed: 1, stream: "viewers")
    var hits = 0
    for _ in 0..<5_000 {
      let video = CDN.Video.film(&random)
      if cache[video] != nil { hits += 1 }
      cache.use(CDN.Copy(video: video, version: 1, asked: .zero), capacity: 50)
    }
    #expect((4_250...4_500).contains(hits))
  }
  @Test func `a full cache drops what was used least recently`() {
    var cache = CDN.LRUCache()
    for index in [0, 1, 0, 2] {
      cache.use(CDN.Copy(video: CDN.Video(index: index), version: 1, asked: .zero), capacity: 2)
    }
    #expect(cache[.pilot] != nil && cache[CDN.Video(index: 1)] == nil && cache.episodes == 2)
  }
  @Test func `shared fetches thin the herd, and only prefilled edges let nobody wait`() throws {
    #expect(milliseconds(try cdn("set prefetch 0s", "set collapse off").global("worst_wait")) >= 2_000)
    #expect((300...1_200).contains(milliseconds(try cdn("set prefetch 0s").global("worst_wait"))))
    #expect(milliseconds(try cdn(until: "9s").global("worst_wait")) == 10)
  }
  @Test func `the series outlasts the origin only with a long ttl`() throws {
    #expect(try cdn("set ttl 1h", "6s crash origin").global("gave_up") == .int(0))
    #expect(try cdn("set ttl 1s", "6s crash origin").global("gave_up") != .int(0))
  }
  @Test func `an edge that misses a purge is stale until its copy expires`() throws {
    let script = "7s cut origin-tokyo\n7s op origin publish\n8s heal"
    let early = try cdn(script, until: "10s")
    #expect(early.field("tokyo", "version") == .int(1) && early.field("rio", "version") == .int(2))
    #expect(try cdn(script, until: "12s").field("tokyo", "version") == .int(2))
  }
  @Test func `a purge also holds for a video that it has overtaken`() throws {
    let world = try cdn("1080ms op origin publish", until: "7s")
    #expect(world.field("rio", "version") == .int(2))
  }
  @Test(arguments: ["a", "a b c d e f"]) func `any nodes can take part`(_ nodes: String) throws {
    #expect(try cdn("nodes \(nodes)", "1s op a publish", until: "7s").violations == [])
  }
  @Test func `chaos finds that purges alone do not keep copies fresh`() throws {
    let promise = try broken(["expire": .bool(false), "ttl": .time(.seconds(1))], seeds: 10)
    #expect(promise == "no edge serves a stale version for longer than the TTL")
  }

  /// The first promise that random faults break.
  private func broken(_ settings: KeyValuePairs<String, Value> = [:], seeds: UInt64 = 3) throws -> String? {
    let chaos = Chaos(
      try Catalog.netsplit.entry(named: "cdn"),
      settings: settings.map { .set(parameter: $0.key, to: $0.value) })
    for seed in 0..<seeds {
      if let failure = try chaos.failure(of: seed) { return failure.violation.promise }
    }
    return nil
  }
  @Test(.long) func `no fault that it survives breaks a promise`() throws {
    #expect(try broken() == nil, "netsplit chaos cdn --seeds 0...2")
  }
}
