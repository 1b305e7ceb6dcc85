import Engine
import Interviews
import Sampling
import Testing

/// Looks for ways to pass a brief without solving its problem.
@Suite(.long)
struct DifficultyTests {
  /// Cheap designs that were found by hand, as changes to the textbook ones.
  private static let leanDesigns = [
    "url-shortener": [
      "web us-east: 10", "web europe: 0", "web asia: 3", "cache europe: 0", "replicas europe: 0",
      "replicas asia: 0",
    ],
    "news-feed": ["shards: 6", "workers: 6", "ttl: 10s"],
    "ticket-sales": ["shards: 1", "limit: 2000/s", "web us-east: 3"],
    "payments-ledger": ["shards: 2", "merchant pay: batched", "web us-east: 1", "web us-west: 1"],
  ]

  @Test(
    arguments: [
      ("cache", "url-shortener"), ("web asia", "url-shortener"), ("workers", "news-feed"),
      ("limit", "ticket-sales"), ("shards", "payments-ledger"), ("replicas", "payments-ledger"),
      ("failover", "payments-ledger"), ("replication", "payments-ledger"), ("idempotency", "payments-ledger"),
    ])
  func everyPartIsNeeded(part: String, id: String) throws {
    let brief = try brief(id)
    let removed = brief.round.choices.filter { $0.id.hasPrefix(part) }
    for reference in brief.references.prefix(Sample.count(1, full: .max)) {
      let best = search(
        brief.round, from: reference.design, without: removed, steps: Sample.count(1, full: 15))
      #expect(!best.passes, "\(best.design.lines(for: brief.round))")
    }
  }

  @Test(arguments: Sample.of(briefIDs)) func nothingPassesOnHalfTheBudget(id: String) throws {
    let brief = try brief(id)
    let lean = try Design(lines: #require(Self.leanDesigns[id]), for: brief.round, from: brief.design())
    for start in [lean] + Sample.depth([], full: brief.references.map(\.design)) {
      let best = search(brief.round, from: start, steps: Sample.count(1, full: 25))
      #expect(best.passes)
      #expect(best.blueprint.totalCost * 2 > brief.round.budget, "\(best.design.lines(for: brief.round))")
    }
  }

  /// Carries each reference design to the other briefs. Their own reference designs fill in the choices that
  /// it never had to make, such as their operations' paths.
  @Test(arguments: briefIDs) func noDesignPassesEveryBrief(id: String) throws {
    let source = try brief(id)
    let others = try briefIDs.filter { $0 != id }.map(brief)
    let shared = Set(source.round.choices.map(\.id))
    for reference in source.references.prefix(Sample.count(1, full: .max)) {
      let passesAll = others.allSatisfy { other in
        other.references.contains { local in
          var design = local.design
          for choice in other.round.choices where shared.contains(choice.id) {
            design[choice] = reference.design[choice]
          }
          return Blueprint(design, for: other.round).totalCost <= other.round.budget
            && design.test(other.round, seed: 0).passes
        }
      }
      #expect(!passesAll, "\(reference.title)")
    }
  }

  /// Searches for the cheapest design that passes, and returns the report on the best one that it finds.
  ///
  /// It changes a few choices at a time at random, and keeps a change unless it breaks more requirements. It
  /// tests only designs that are within the budget, or cheaper than one that has passed.
  ///
  /// - Parameters:
  ///   - removed: The choices that have to keep their initial options.
  ///   - steps: The number of changes to test.
  private func search(_ round: Round, from start: Design, without removed: [DesignChoice] = [], steps: Int)
    -> DesignReport
  {
    let choices = round.choices.filter { !removed.contains($0) }
    var random = Random(seed: 0, stream: "search")
    var best = removed.reduce(into: start) { $0[$1] = $1.initial }.test(round, seed: 0)
    var tried: Set = [best.design]
    for _ in 0..<steps * 50 where tried.count <= steps {
      var design = best.design
      for _ in 0...random.below(3) {
        design.step(random.element(of: choices), by: random.element(of: [-2, -1, -1, 1, 1, 2]))
      }
      let limit = best.passes ? best.blueprint.totalCost - 1 : round.budget
      guard Blueprint(design, for: round).totalCost <= limit, tried.insert(design).inserted else { continue }
      let report = design.test(round, seed: 0)
      if report.failures.count <= best.failures.count { best = report }
    }
    return best
  }
}
