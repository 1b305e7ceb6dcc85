import Engine
import Sampling
import Testing

@testable import Interviews

extension Mishap {
  /// Makes a test longer without disturbing it.
  static let nothing = surge(endpoint: "", factor: 1, isHotKey: false)
}

extension Round {
  func with(only disruptions: Mishap...) -> Round {
    var round = self
    round.disruptions = disruptions
    return round
  }
}

extension DesignReport {
  func finding(_ id: String) throws -> Finding { try #require(findings.first { $0.id == id }) }
}

@Suite struct JudgingTests {
  @Test(arguments: [(1, "day", 0), (2, "code", 0), (2, "day", 2), (7, "owner", 2)])
  func `a shard key's flaws are named`(shards: Int, key: String, count: Int) throws {
    let shortener = try brief("url-shortener")
    let design = try shortener.design(changing: "shards: \(shards)", "key links: \(key)", "web us-east: 7")
    #expect(Blueprint(design, for: shortener.round).shardingFlaws.count == count)
  }

  @Test(arguments: ["url-shortener", "news-feed", "ticket-sales", "payments-ledger"])
  func `no model design is said to have a bad shard key`(id: String) throws {
    let brief = try brief(id)
    #expect(Blueprint(brief.references[0].design, for: brief.round).shardingFlaws == [])
    #expect(Blueprint(brief.curveball.solution.design, for: brief.curveball.round).shardingFlaws == [])
  }

  /// Starts a test of the ticket site with one shard, whose primary dies.
  private func ticketRun(replicas: Int, ttl: String) throws -> TestRun {
    let tickets = try brief("ticket-sales")
    let design = try tickets.design(
      changing: "shards: 1", "limit: 2000/s", "ttl: \(ttl)", "replicas us-east: \(replicas)")
    return TestRun(design, round: tickets.round.with(only: .primaryCrash), seed: 0)
  }

  private func tickets(replicas: Int) throws -> DesignReport {
    var run = try ticketRun(replicas: replicas, ttl: "10s")
    return run.finish()
  }

  @Test(arguments: ["1s", "300s"])
  func `one database fails when it dies, however warm the caches are`(ttl: String) throws {
    var run = try ticketRun(replicas: 0, ttl: ttl)
    let failures = run.finish().timedFailures
    #expect(
      Set(failures.map(\.id)) == [
        "availability buy", "availability browse", "durability buy", "throughput buy",
      ])
    for failure in failures {
      let (episode, moment) = (try #require(failure.episode), try #require(failure.moment))
      #expect(episode.disruption == .primaryCrash)
      if failure.id == "availability browse", ttl == "300s" {
        // Cached pages expire one by one, and it isn't an outage until over 2% of a second's views fail.
        let views = Dictionary(grouping: run.visits.filter { $0.query.endpoint == 0 }, by: \.start.second)
        let outage = views.filter { _, visits in visits.count { $0.answer == nil } * 50 > visits.count }
        #expect(moment.second == outage.keys.min() && episode.period.contains(moment))
      } else {
        #expect(abs((moment - episode.period.lowerBound) / .seconds(1)) < 1)
      }
    }
  }

  @Test(arguments: [1, 2]) func `two or three synchronous copies outlive a primary`(replicas: Int) throws {
    #expect(try tickets(replicas: replicas).failures.map(\.id) == [])
  }

  @Test(arguments: ["cache", "replica"], ["eventual", "read-your-writes"])
  func `lucky timing doesn't count as reading your writes`(path: String, consistency: String) throws {
    let tickets = try brief("ticket-sales")
    let design = try tickets.design(changing: "path ticket: \(path)", "consistency ticket: \(consistency)")
    #expect(design.test(tickets.round.with(), seed: 0).passes == (consistency != "eventual"))
  }

  @Test func `a design can't lose a part that it doesn't have`() throws {
    let round = try brief("news-feed").round.with(only: .cacheCrash, .replicaCrash, .webCrash)
    #expect(TestRun(Design(), round: round, seed: 0).deployment.episodes.map(\.disruption) == [.webCrash])
  }

  @Test(.long)
  func `a design can't skip a failure by being too large to simulate`() throws {
    let feed = try brief("news-feed")
    let design = try feed.design(
      changing: "shards: 16", "web asia: 16", "replicas asia: 2", "replicas europe: 2", "replicas us-east: 1",
      "failover: off")
    var round = feed.curveball.round
    round.disruptions = Array(repeating: .nothing, count: 20) + round.disruptions
    #expect(design.test(round, seed: 0).failures.contains { $0.id == "test" })
  }

  @Test(.long)
  func `an affordable design with five copies of the data is tested to the end`() throws {
    let ledger = try brief("payments-ledger")
    let design = try ledger.design(
      changing: "shards: 8", "web us-east: 3", "web us-west: 3", "replicas us-east: 1", "replicas us-west: 2")
    var run = TestRun(design, round: ledger.curveball.round, seed: 0)
    _ = run.finish()
    #expect(run.blueprint.totalCost <= ledger.curveball.round.budget && !run.isCutShort)
  }

  @Test(.long)
  func `workers that swamp the primaries get the blame, even once they've caught up`() throws {
    let feed = try brief("news-feed")
    let design = try feed.design(changing: "shards: 8", "workers: 16", "path feed: primary")
    var run = TestRun(design, round: feed.round, seed: 0)
    let reasons = run.finish().timedFailures.map(\.reason).filter { $0.contains("of its capacity") }
    try #require(run.backlog == 0 && !reasons.isEmpty)
    #expect(reasons.allSatisfy { $0.contains("16 workers") }, "\(reasons)")
  }

  @Test(.long)
  func `workers aren't blamed for an overload of reads`() throws {
    let feed = try brief("news-feed")
    let design = try feed.design(changing: "workers: 16", "path feed: replica")
    let round = feed.round.with(only: .surge(endpoint: "feed", factor: 3, isHotKey: true))
    let reasons = design.test(round, seed: 0).failures.map(\.reason).filter { $0.contains("Database server") }
    #expect(!reasons.isEmpty && !reasons.contains { $0.contains("workers") }, "\(reasons)")
  }

  @Test func `redirects don't outlive their database`() throws {
    let shortener = try brief("url-shortener")
    let design = try shortener.design(
      changing: "replicas europe: 0", "replicas asia: 0", "ttl: 300s", "web europe: 12")
    let report = design.test(shortener.round.with(only: .regionLoss), seed: 0)
    #expect(try !report.finding("availability redirect").passes)
  }

  @Test(arguments: briefIDs) func `idempotency and failover are free`(id: String) throws {
    let brief = try brief(id)
    let safe = Blueprint(try brief.design(), for: brief.round)
    let unsafe = Blueprint(try brief.design(changing: "idempotency: off", "failover: off"), for: brief.round)
    #expect(safe.totalCost == unsafe.totalCost && safe.demands.map(\.load) == unsafe.demands.map(\.load))
  }

  @Test func `a costly design isn't told to drop a safeguard`() throws {
    let tickets = try brief("ticket-sales")
    let report = try tickets.design(changing: "shards: 6").test(tickets.round.with(), seed: 0)
    #expect(report.failures.map(\.id) == [DesignReport.budgetID])
    #expect(
      try !report.finding(DesignReport.budgetID).reason.contains(/replica|failover|idempotency|without/))
  }

  @Test(.long, arguments: briefIDs)
  func `a lighter load still passes`(id: String) throws {
    let brief = try brief(id)
    var round = brief.round
    round.requirements.removeAll { $0.kind == .throughput }
    for index in round.endpoints.indices where round.endpoints[index].kind != .read {
      round.endpoints[index].rate = 10
    }
    #expect(try brief.design().test(round, seed: 0).failures.map(\.id) == [])
  }

  @Test(arguments: briefIDs) func `the arithmetic predicts the load`(id: String) throws {
    let brief = try brief(id)
    var run = TestRun(try brief.design(), round: brief.round.with(only: .nothing), seed: 0)
    run.advance(by: .seconds(25))
    let loads = run.deployment.shards.map { run.load(of: $0[0], during: 15..<25) }
    let expected = try #require(run.blueprint.demands.first { $0.name == "primaries" }).load
    #expect(abs(loads.reduce(0, +) / Double(loads.count) - expected) < 0.05)
  }

  @Test(
    .long,
    arguments: [
      ("news-feed", "shards", 6, 8), ("news-feed", "workers", 4, 6), ("payments-ledger", "shards", 1, 3),
    ])
  func `what passes is what the arithmetic calls for`(id: String, part: String, few: Int, enough: Int) throws
  {
    let brief = try brief(id)
    for count in [few, enough] {
      let report = try brief.design(changing: "\(part): \(count)").test(brief.round, seed: 0)
      #expect(report.passes == (count == enough))
      #expect(report.blueprint.demands.allSatisfy { $0.load < 1 } == report.passes)
    }
  }

  @Test(arguments: 0..<UInt64(Sample.count(2, full: 20)))
  func `lost writes are the rate times the lag`(seed: UInt64) throws {
    let ledger = try brief("payments-ledger")
    let finding = try ledger.design(changing: "replication: async")
      .test(ledger.round.with(only: .regionLoss), seed: seed).finding("durability pay")
    let lost = try #require(Double(finding.measured.filter(\.isNumber)))
    // Writes are shipped every 50 ms once they're 200 ms old, so the lag depends on when the region is lost.
    let lag = 0.2 + Double(try #require(finding.moment).microseconds % 50_000) / 1e6
    // Each simulated payment stands for 20, and one can fall on either side of each end of the lag.
    #expect(abs(lost - 2_000 * lag) <= 2 * 20, "\(finding.measured) in \(lag) s")
  }

  @Test(.long)
  func `a shortener's limits still hold after a failover to its only replica, in Asia`() throws {
    let shortener = try brief("url-shortener")
    let design = try shortener.design(changing: "replicas us-east: 0", "replicas europe: 0")
    var run = TestRun(design, round: shortener.round.with(only: .primaryCrash, .nothing, .nothing), seed: 0)
    #expect(run.finish().passes)
    let later = run.visits.filter { $0.start.second >= 20 }
    for requirement in shortener.round.requirements where requirement.kind == .latency {
      let endpoint = shortener.round.endpointIndex(requirement.endpoint)
      for region in shortener.round.regions {
        let p95 = later.filter { $0.region == region && $0.query.endpoint == endpoint }.p95(of: \.latency)
        #expect(try #require(p95) < .milliseconds(requirement.limit))
      }
    }
  }

  /// Each active link misses about once per TTL, and Asia has 12,000 redirects a second.
  @Test(
    .long,
    arguments: [(10_000.0, "30s", true), (10_000, "10s", false), (30_000, "30s", false)])
  func `a region needs a replica if over 5% of its reads miss`(links: Double, ttl: String, passes: Bool)
    throws
  {
    let shortener = try brief("url-shortener")
    var round = shortener.round
    let table = round.datasets[0]
    round.datasets[0] = Dataset(
      name: table.name, rows: table.rows, rowBytes: table.rowBytes, activeRows: links, keys: table.keys)
    let design = try shortener.design(changing: "replicas asia: 0", "ttl: \(ttl)")
    for seed in 0..<UInt64(Sample.count(1, full: 20)) {
      #expect(try design.test(round, seed: seed).finding("latency redirect").passes == passes, "seed \(seed)")
    }
  }

  @Test func `a small region's only cache is the one that's lost`() throws {
    let shortener = try brief("url-shortener")
    let design = try shortener.design(changing: "cache asia: 1")
    let report = design.test(shortener.round.with(only: .cacheCrash), seed: 0)
    #expect(try !report.finding("availability redirect").passes)
  }

  @Test func `primaries in a region with no users don't hide a shortage of web servers`() throws {
    let tickets = try brief("ticket-sales")
    let design = try tickets.design(
      changing: "primary: europe", "replicas us-east: 1", "replicas us-west: 1", "web us-west: 1",
      "cache us-west: 2")
    let report = design.test(tickets.curveball.round.with(only: .regionLoss), seed: 0)
    #expect(try !report.finding("availability browse").passes)
  }

  @Test(arguments: [Mishap.nothing, .replicaCrash, .primaryCrash])
  func `a counter stalls once its commits have to cross an ocean`(mishap: Mishap) throws {
    let shortener = try brief("url-shortener")
    let finding = try shortener.design(
      changing: "codes save: counter", "replication: sync", "replicas asia: 0"
    )
    .test(shortener.round.with(only: mishap), seed: 0).finding("availability save")
    #expect(mishap == .nothing ? finding.passes : finding.reason.contains("counter"))
  }

  @Test func `a minority is never promoted`() throws {
    let ledger = try brief("payments-ledger")
    let design = try ledger.design(changing: "replicas us-east: 1", "replicas europe: 0")
    #expect(try design.test(ledger.round.with(only: .partition), seed: 0).finding("durability pay").passes)
  }

  @Test(arguments: ["replicas us-west: 2", "replicas europe: 0", "web us-east: 0"])
  func `the weakest region is the one that's lost`(change: String) throws {
    let ledger = try brief("payments-ledger")
    let report = try ledger.design(changing: change).test(ledger.round.with(only: .regionLoss), seed: 0)
    #expect(try report.finding("availability pay").reason.contains("us-west"))
  }

  @Test func `an earlier failover doesn't hide that a pair needs both of its regions`() throws {
    let tickets = try brief("ticket-sales")
    let pair = try tickets.design(
      changing: "shards: 1", "web us-west: 4", "cache us-west: 2", "replicas us-east: 0",
      "replicas us-west: 1")
    let failures = pair.test(tickets.round.with(only: .primaryCrash, .regionLoss), seed: 0).failures
    #expect(failures.first { $0.id == "availability buy" }?.episode?.disruption == .regionLoss)
  }

  @Test(arguments: [("web asia: 0", false), ("web us-east: 3", true)])
  func `a surge is blamed for overload, but not for distance`(change: String, isBlamed: Bool) throws {
    let shortener = try brief("url-shortener")
    let round = shortener.round.with(only: .surge(endpoint: "redirect", factor: 2, isHotKey: true))
    let finding = try shortener.design(changing: "web us-east: 12", change).test(round, seed: 0).finding(
      "latency redirect")
    #expect(!finding.passes && (finding.episode != nil) == isBlamed)
  }
}
