import Engine
import Sampling
import Sessions
import Testing
import Wording

@testable import Systems

/// The rules of `SocialGraph`'s header.
@Suite struct SocialGraphTests {
  private static let system = "social-graph"
  private static let towns = SocialGraph.description.nodes.indices.map(NodeID.init)

  /// With many timelines and posts, so that chance matters little.
  private func world(_ script: String, until end: String = "4s") throws -> any World {
    try play(Self.system, "set rate 80\nset posts 8\n" + script, until: end)
  }
  private func loads(_ world: any World) -> [Int] {
    SocialGraph.description.nodes.map { name in
      if case .int(let load)? = world.field(name, "load") { load } else { -1 }
    }
  }
  private func asked(_ world: any World) -> Double {
    if case .number(let number)? = world.global("shards_read") { number } else { -1 }
  }
  /// How many servers the users need for their timelines, on average over all of them.
  private func servers(_ placement: SocialGraph.Placement, _ fanout: SocialGraph.Fanout = .read) -> Double {
    var system = SocialGraph()
    system.placement = placement
    system.fanout = fanout
    let counts = (0..<Following.users).map { system.sources(of: $0, among: Self.towns).count }
    return Double(counts.reduce(0, +)) / Double(counts.count)
  }

  @Test func `everybody follows twenty people, and nearly all of them live in the same town`() {
    for (user, people) in Following.usual.followed.enumerated() {
      #expect(Set(people).count == 20 && !people.contains(user))
    }
    let near = Following.usual.followed.enumerated().flatMap { user, people in
      people.filter { Following.town(of: $0) == Following.town(of: user) }
    }
    #expect((7_500...7_900).contains(near.count), "\(near.count) of 8000")
  }

  @Test func `where chance places the posts, a timeline needs 7 or 8 of eight servers`() throws {
    // 8 (1 - (7/8)^20) = 7.45
    #expect(abs(servers(.hash) - 7.45) < 0.1, "\(servers(.hash))")
    let average = try asked(world(""))
    #expect(abs(average - 7.45) < 0.25, "\(average)")
  }

  @Test func `where the town places them, a timeline needs about two, or one that is kept whole`() {
    #expect(abs(servers(.town) - 1.7) < 0.2, "\(servers(.town))")
    #expect(servers(.hash, .write) == 1 && servers(.town, .write) == 1)
  }

  @Test func `a celebrity makes the server of her town busy, unless her posts are copied`() throws {
    func share(_ script: String) throws -> Double {
      let loads = try loads(world("set celebrity on\n" + script))
      return Double(8 * (loads.max() ?? 0)) / Double(max(1, loads.reduce(0, +)))
    }
    #expect(try share("set placement town") > 2)
    #expect(try share("set placement hash") < 1.5)
    #expect(try share("set placement town\nset fanout write") < 1.5)
  }

  @Test func `to write timelines in advance is more work where somebody has many followers`() throws {
    func work(_ script: String) throws -> Int {
      try loads(world("set placement town\nset celebrity on\n" + script)).reduce(0, +)
    }
    #expect(try work("set fanout write") > 2 * work("set fanout read"))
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

  @Test func `a lost message leaves a gap in a timeline only if nobody sends it again`() throws {
    func gaps(_ more: String) throws -> [String] {
      let script = "set fanout write\n1s link all loss 20%\n3s heal" + more
      let verdict = RunVerdict(of: try world(script, until: "9s"), demandsProgress: true)
      return verdict.obstacles + verdict.violations.map(\.promise)
    }
    #expect(try gaps("") == [])
    #expect(
      try gaps("\nset retry off") == ["every user's latest post reaches all followers"])
  }

  @Test(.long) func `no fault that it survives leaves a gap in a timeline`() throws {
    let chaos = Chaos(
      try Catalog.netsplit.entry(named: Self.system), until: Instant(microseconds: 30_000_000),
      settings: [.set(parameter: "fanout", to: .text("write"))])
    for seed in UInt64(0)..<4 {
      let found = RunVerdict(of: chaos.play(try chaos.plan(seed), seed: seed).world, demandsProgress: true)
      let command =
        "netsplit run \(Self.system) --set fanout=write --seed \(seed) --faults \(seed) --until 30s"
      #expect(found.violations.map(\.sentence) == [], "\(command)")
    }
  }
}
