import Engine
import Sampling
import Sessions
import Testing
import Wording

@testable import Systems

/// The rules of `ScatterGather`'s header.
@Suite struct ScatterGatherTests {
  private static let system = "scatter-gather"
  /// Fifty searches a second.
  private func searches(
    _ settings: String..., then more: String = "", seed: UInt64 = 1, until end: String = "4s"
  ) throws -> any World {
    let load = "every 20ms from 1ms until \(end) op user search slow server"
    let lines = settings.map { "set \($0)" } + [load, more]
    return try play(Self.system, seed: seed, lines.joined(separator: "\n"), until: end)
  }
  /// In percent.
  private func share(_ name: String, _ world: any World) -> Double {
    if case .percent(let ppm) = world.global(name) { Double(ppm) / 10_000 } else { -1 }
  }
  private func hits(_ world: any World) -> [String] { world.column("page", of: "hits").map(\.description) }

  // MARK: Search

  @Test func `a word on few pages counts more than one on many, and so does a page that has it twice`() {
    func score(_ word: String, _ count: Int) -> Double {
      InvertedIndex.score(of: word, count: count, on: 0)
    }
    #expect(score("balancer", 1) > score("server", 1) && score("server", 1) > score("a", 1))
    #expect(score("server", 2) > score("server", 1) && score("server", 100) < 3 * score("server", 1))
  }

  /// Worked out by another program from the texts and the formula.
  @Test func `the hits are the best five pages of the course, whatever server has them`() throws {
    let best = [
      "search-scatter-gather", "four-silences", "load-balancer", "circuit-breaker", "bigtable-tablets",
    ]
    for servers in ["1", "7", "20"] {
      #expect(hits(try searches("servers \(servers)", until: "1s")) == best)
    }
    let world = try play(Self.system, "at 1ms op user search \"Raft,\" LOG", until: "1s")
    #expect(hits(world).first == "raft-log" && world.operation(by: "user")?.status == .ok)
    let none = try play(Self.system, "at 1ms op user search zebra", until: "1s")
    #expect(none.operation(by: "user")?.output == .list([]))
  }

  // MARK: The slowest of twenty

  /// 1 - 0.95^20 = 64 %.
  @Test(.long) func `with 20 servers, each slow once in 20 times, two of three searches are slow`() throws {
    let worlds = try (UInt64(1)...3).map { try searches("replicas 1", seed: $0) }
    let slow = worlds.map { share("slow", $0) }
    #expect(abs(mean(slow) - 64.2) < 5, "\(slow)")
    #expect(worlds.allSatisfy { share("coverage", $0) == 100 && share("extra_load", $0) == 0 })
    #expect(share("slow", try searches("replicas 1", "servers 1")) < 12)
  }

  /// 1 - 0.99^100 = 63 %.
  @Test(.long) func `with 100 servers, each slow once in 100 times, it is the same`() throws {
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
    #expect(abs(share("slow", world) - 63.4) < 20, "\(share("slow", world))")
  }

  /// Both copies are slow once in 400 times: 1 - (399/400)^20 = 4.9 %.
  @Test(.long) func `a hedge after 15 ms leaves 1 in 20 searches slow, for 5 % more requests`() throws {
    let worlds = try (UInt64(1)...3).map { try searches("hedge 15ms", seed: $0) }
    let slow = worlds.map { share("slow", $0) }
    let extra = worlds.map { share("extra_load", $0) }
    #expect(abs(mean(slow) - 4.9) < 3, "\(slow)")
    #expect(abs(mean(extra) - 5) < 1, "\(extra)")
    #expect(worlds.allSatisfy { share("coverage", $0) == 100 })
  }
  @Test(.long) func `a hedge that is too early asks everybody twice, and a late one helps nobody`() throws {
    #expect(share("extra_load", try searches("hedge 5ms", until: "1s")) > 95)
    #expect(share("slow", try searches("hedge 150ms", until: "2s")) > 50)
  }

  // MARK: Missing parts

  @Test(.long) func `a short deadline makes each search fast, and leaves out the slow parts`() throws {
    let world = try searches("replicas 1", "deadline 50ms")
    #expect(share("slow", world) == 0 && abs(share("coverage", world) - 95) < 2)
  }

  @Test(.long) func `without its server the best page is missing, and the user is told`() throws {
    let lost = try searches("replicas 1", "slow_once_in 0", then: "at 500ms crash n17", until: "2s")
    #expect(hits(lost).first == "four-silences" && hits(lost).count == 5)
    let answers = lost.history.compactMap(\.output?.description)
    #expect(answers.last?.contains("only 19 of 20 shards were searched") == true)
    #expect(answers.first?.contains("only") == false)
    // The next server has the same pages.
    let kept = try searches("slow_once_in 0", then: "at 500ms crash n17", until: "2s")
    #expect(hits(kept).first == "search-scatter-gather")
    #expect(kept.column("on", of: "hits").first == .text("n18") && share("slow", kept) == 0)
  }

  @Test(.long) func `who gets no answer counts as a slow search`() throws {
    let world = try searches("slow_once_in 0", then: "at 1s crash rank", until: "3s")
    #expect(share("slow", world) > 30)
    #expect(world.column("searches", of: "latencies").last.map { $0 != .int(0) } == true)
  }

  // MARK: The classic mistake

  @Test(.long) func `an aggregator that counts answers takes two of the same part for two parts`() throws {
    #expect(try searches("hedge 5ms", until: "2s").violations == [])
    let counted = try searches("hedge 5ms", "dedupe off", until: "2s")
    #expect(counted.violations == ScatterGather.invariants.map(\.name))
  }
  @Test(.long) func `random faults find that mistake, and nothing without it`() throws {
    let entry = try Catalog.netsplit.entry(named: Self.system)
    func violations(_ settings: [Command], _ seeds: ClosedRange<UInt64>) throws -> [String] {
      let chaos = Chaos(entry, settings: settings)
      return try seeds.flatMap { seed in
        let run = chaos.play(try chaos.plan(seed), seed: seed)
        return RunVerdict(of: run.world, demandsProgress: true).violations.map {
          "\($0.promise): netsplit run \(Self.system) --seed \(seed) --faults \(seed)"
        }
      }
    }
    let found = try violations([], 0...5)
    #expect(found.isEmpty, "\(found)")
    #expect(try !violations([.set(parameter: "dedupe", to: .bool(false))], 0...5).isEmpty)
  }
}

private func mean(_ values: [Double]) -> Double { values.reduce(0, +) / Double(values.count) }
