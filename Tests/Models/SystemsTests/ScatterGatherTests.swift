import Engine
import Sampling
import Sessions
import Testing

@testable import Systems

/// Tests the behavior described in `ScatterGather`'s documentation.
@Suite struct ScatterGatherTests {
  private static let system = "scatter-gather"

  /// Runs 50 searches per second with the given settings, plus any additional script lines.
  private func searches(
    _ settings: String..., then script: String = "", seed: UInt64 = 1, until end: String = "4s"
  ) throws -> any World {
    let load = "every 20ms from 1ms until \(end) op user search slow server"
    let lines = settings.map { "set \($0)" } + [load, script]
    return try play(Self.system, seed: seed, lines.joined(separator: "\n"), until: end)
  }

  /// Returns a percentage metric as a number from 0 to 100, or -1 if it has no value.
  private func percentage(_ name: String, _ world: any World) -> Double {
    if case .percent(let ppm) = world.global(name) { Double(ppm) / 10_000 } else { -1 }
  }

  private func hits(_ world: any World) -> [String] { world.column("page", of: "hits").map(\.description) }

  // MARK: Search

  @Test func `rare words and repeated words score higher`() {
    func score(_ word: String, _ count: Int) -> Double {
      InvertedIndex.score(of: word, count: count, on: 0)
    }
    #expect(score("balancer", 1) > score("server", 1) && score("server", 1) > score("a", 1))
    #expect(score("server", 2) > score("server", 1) && score("server", 100) < 3 * score("server", 1))
  }

  /// The expected ranking was computed independently, from the page texts and the BM25 formula.
  @Test func `the top five pages don't depend on the number of shards`() throws {
    let expected = ["Web search", "Missing answers", "Load balancing", "Circuit breakers", "Bigtable"]
    for servers in ["1", "7", "20"] {
      #expect(hits(try searches("servers \(servers)", until: "1s")) == expected)
    }
    let world = try play(Self.system, "at 1ms op user search \"Raft,\" LOG", until: "1s")
    #expect(hits(world).first == "The Raft log" && world.operation(by: "user")?.status == .ok)
    let noMatches = try play(Self.system, "at 1ms op user search zebra", until: "1s")
    #expect(noMatches.operation(by: "user")?.output == .list([]))
  }

  // MARK: Tail latency

  /// 1 - 0.95^20 = 64%.
  @Test(.long)
  func `with 20 servers that are slow 5% of the time, two thirds of searches are slow`() throws {
    let worlds = try (UInt64(1)...3).map { try searches("replicas 1", seed: $0) }
    let slow = worlds.map { percentage("slow", $0) }
    #expect(abs(mean(slow) - 64.2) < 5, "\(slow)")
    #expect(worlds.allSatisfy { percentage("coverage", $0) == 100 && percentage("extra_load", $0) == 0 })
    #expect(percentage("slow", try searches("replicas 1", "servers 1")) < 12)
  }

  /// 1 - 0.99^100 = 63%.
  @Test(.long)
  func `with 100 servers that are slow 1% of the time, two thirds of searches are slow`() throws {
    let nodes = (1...100).map { "n\($0)" } + ["lb", "web", "query", "root", "rank"]
    let script = """
      nodes \(nodes.joined(separator: " "))
      client user near lb
      set servers 100
      set slow_once_in 100
      set replicas 1
      every 10ms from 1ms until 500ms op user search slow server
      """
    let world = try play(Self.system, script, until: "1s")
    #expect(world.global("searches") == .int(50))
    #expect(abs(percentage("slow", world) - 63.4) < 20, "\(percentage("slow", world))")
  }

  /// Both replicas are slow 1 time in 400, and 1 - (399/400)^20 = 4.9%.
  @Test(.long)
  func `hedging after 15 ms cuts slow searches to 5% at the cost of 5% more requests`() throws {
    let worlds = try (UInt64(1)...3).map { try searches("hedge 15ms", seed: $0) }
    let slow = worlds.map { percentage("slow", $0) }
    let extraLoad = worlds.map { percentage("extra_load", $0) }
    #expect(abs(mean(slow) - 4.9) < 3, "\(slow)")
    #expect(abs(mean(extraLoad) - 5) < 1, "\(extraLoad)")
    #expect(worlds.allSatisfy { percentage("coverage", $0) == 100 })
  }

  @Test(.long)
  func `hedging too early doubles the load, and hedging too late doesn't help`() throws {
    #expect(percentage("extra_load", try searches("hedge 5ms", until: "1s")) > 95)
    #expect(percentage("slow", try searches("hedge 150ms", until: "2s")) > 50)
  }

  // MARK: Missing shards

  @Test(.long)
  func `a short deadline keeps searches fast by skipping slow shards`() throws {
    let world = try searches("replicas 1", "deadline 50ms")
    #expect(percentage("slow", world) == 0 && abs(percentage("coverage", world) - 95) < 2)
  }

  @Test(.long)
  func `when a shard is down, the results omit its pages and say so`() throws {
    let unreplicated = try searches("replicas 1", "slow_once_in 0", then: "at 500ms crash n17", until: "2s")
    #expect(hits(unreplicated).first == "Missing answers" && hits(unreplicated).count == 5)
    let responses = unreplicated.history.compactMap(\.output?.description)
    #expect(responses.last?.contains("only 19 of 20 shards were searched") == true)
    #expect(responses.first?.contains("only") == false)
    // With replication, the next server has the same shard.
    let replicated = try searches("slow_once_in 0", then: "at 500ms crash n17", until: "2s")
    #expect(hits(replicated).first == "Web search")
    #expect(replicated.column("on", of: "hits").first == .text("n18") && percentage("slow", replicated) == 0)
  }

  @Test(.long)
  func `a search that times out counts as slow`() throws {
    let world = try searches("slow_once_in 0", then: "at 1s crash rank", until: "3s")
    #expect(percentage("slow", world) > 30)
    let timeouts = try #require(world.column("searches", of: "latencies").last)
    #expect(timeouts != .int(0))
  }

  // MARK: The classic bug

  @Test(.long)
  func `without deduplication, two responses for one shard count as two shards`() throws {
    #expect(try searches("hedge 5ms", until: "2s").violations == [])
    let world = try searches("hedge 5ms", "dedupe off", until: "2s")
    #expect(world.violations == ScatterGather.invariants.map(\.name))
  }

  @Test(.long)
  func `chaos finds violations only without deduplication`() throws {
    let entry = try Catalog.netsplit.entry(named: Self.system)
    func violations(_ settings: [Command], _ seeds: ClosedRange<UInt64>) throws -> [String] {
      let chaos = Chaos(entry, settings: settings)
      return try seeds.flatMap { seed in
        let run = chaos.play(try chaos.plan(seed), seed: seed)
        return RunVerdict(of: run.world, requiresProgress: true).violations.map {
          "\($0.guarantee): netsplit run \(Self.system) --seed \(seed) --faults \(seed)"
        }
      }
    }
    let failures = try violations([], 0...5)
    #expect(failures.isEmpty, "\(failures)")
    #expect(try !violations([.set(parameter: "dedupe", to: .bool(false))], 0...5).isEmpty)
  }
}

private func mean(_ values: [Double]) -> Double { values.reduce(0, +) / Double(values.count) }
