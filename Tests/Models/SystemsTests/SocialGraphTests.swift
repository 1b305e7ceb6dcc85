import Engine
import Sampling
import Sessions
import Testing

@testable import Systems

/// Tests each rule that `SocialGraph` documents.
@Suite struct SocialGraphTests {
  private static let system = "social-graph"
  private static let towns = SocialGraph.description.nodes.indices.map(NodeID.init)

  /// Runs with high read and post rates, so that random variation averages out.
  private func world(_ script: String, until end: String = "4s") throws -> any World {
    try play(Self.system, "set rate 80\nset posts 8\n" + script, until: end)
  }

  private func loads(_ world: any World) -> [Int] {
    SocialGraph.description.nodes.map { name in
      if case .int(let load)? = world.field(name, "load") { load } else { -1 }
    }
  }

  private func shardsRead(_ world: any World) -> Double {
    if case .number(let number)? = world.global("shards_read") { number } else { -1 }
  }

  /// Returns the number of servers that a timeline needs, averaged over all users.
  private func meanServerCount(_ placement: SocialGraph.Placement, _ fanout: SocialGraph.Fanout = .read)
    -> Double
  {
    var system = SocialGraph()
    system.placement = placement
    system.fanout = fanout
    let counts = (0..<FollowerGraph.userCount).map { system.timelineServers(of: $0, among: Self.towns).count }
    return Double(counts.reduce(0, +)) / Double(counts.count)
  }

  @Test func `every user follows twenty people, nearly all in the same town`() {
    for (user, people) in FollowerGraph.withoutCelebrity.followees.enumerated() {
      #expect(Set(people).count == 20 && !people.contains(user))
    }
    let localFollows = FollowerGraph.withoutCelebrity.followees.enumerated().flatMap { user, people in
      people.filter { FollowerGraph.town(of: $0) == FollowerGraph.town(of: user) }
    }
    #expect((7_500...7_900).contains(localFollows.count), "\(localFollows.count) of 8000")
  }

  @Test func `with hash placement, a timeline needs seven or eight of the eight servers`() throws {
    // 8 (1 - (7/8)^20) = 7.45
    #expect(abs(meanServerCount(.hash) - 7.45) < 0.1, "\(meanServerCount(.hash))")
    let average = try shardsRead(world(""))
    #expect(abs(average - 7.45) < 0.25, "\(average)")
  }

  @Test func `a timeline needs about two servers with town placement, and one with fan-out on write`() {
    #expect(abs(meanServerCount(.town) - 1.7) < 0.2, "\(meanServerCount(.town))")
    #expect(meanServerCount(.hash, .write) == 1 && meanServerCount(.town, .write) == 1)
  }

  @Test func `a celebrity's server is a hot spot with town placement and fan-out on read`() throws {
    /// Returns the busiest server's load as a multiple of the mean.
    func loadImbalance(_ script: String) throws -> Double {
      let loads = try loads(world("set celebrity on\n" + script))
      return Double(8 * (loads.max() ?? 0)) / Double(max(1, loads.reduce(0, +)))
    }
    #expect(try loadImbalance("set placement town") > 2)
    #expect(try loadImbalance("set placement hash") < 1.5)
    #expect(try loadImbalance("set placement town\nset fanout write") < 1.5)
  }

  @Test func `with a celebrity, fan-out on write does more total work`() throws {
    func totalLoad(_ script: String) throws -> Int {
      try loads(world("set placement town\nset celebrity on\n" + script)).reduce(0, +)
    }
    #expect(try totalLoad("set fanout write") > 2 * totalLoad("set fanout read"))
  }

  @Test func `hybrid fan-out takes more load off the busiest server than either pure strategy`() throws {
    func maxLoad(_ fanout: String) throws -> Int {
      let world = try world("set placement town\nset celebrity on\nset fanout \(fanout)")
      let busiest = try #require(loads(world).max())
      #expect(world.global("max_load") == .int(busiest))
      return busiest
    }
    #expect(try maxLoad("read") > 70)
    #expect(try maxLoad("write") > 70)
    #expect(try maxLoad("hybrid") < 50)
  }

  @Test func `without a celebrity, hybrid fan-out is fan-out on write`() throws {
    #expect(try loads(world("set fanout hybrid")) == loads(world("set fanout write")))
  }

  @Test func `a lost message leaves a gap in a timeline only with retry off`() throws {
    func gaps(_ extraLines: String) throws -> [String] {
      let script = "set fanout write\n1s link all loss 20%\n3s heal" + extraLines
      let verdict = RunVerdict(of: try world(script, until: "9s"), requiresProgress: true)
      return verdict.inconclusiveReasons + verdict.violations.map(\.guarantee)
    }
    #expect(try gaps("") == [])
    #expect(
      try gaps("\nset retry off") == ["every user's latest post reaches all followers"])
  }

  @Test(.long) func `tolerated faults never leave a gap in a timeline`() throws {
    let chaos = Chaos(
      try Catalog.netsplit.entry(named: Self.system), until: Instant(microseconds: 30_000_000),
      settings: [.set(parameter: "fanout", to: .text("write"))])
    for seed in UInt64(0)..<4 {
      let verdict = RunVerdict(of: chaos.play(try chaos.plan(seed), seed: seed).world, requiresProgress: true)
      let command =
        "netsplit run \(Self.system) --set fanout=write --seed \(seed) --faults \(seed) --until 30s"
      #expect(verdict.violations.map(\.summary) == [], "\(command)")
    }
  }
}
