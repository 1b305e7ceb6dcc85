import Documents
import Engine
import Interviews
import Lessons
import Sampling
import TestSupport
import Testing

let briefIDs = ["url-shortener", "news-feed", "ticket-sales", "payments-ledger"]

func brief(_ id: String) throws -> Brief {
  let root = projectRoot.path
  return try Brief(
    parsing: LessonLibrary.text(at: "\(root)/lessons/interviews/\(id)\(DocumentKind.brief.suffix)"))
}

extension Brief {
  /// Returns the first reference design, with some of its choices replaced.
  func design(changing lines: String...) throws -> Design {
    try Design(lines: references[0].design.lines(for: round) + lines, for: round)
  }
}

@Suite struct BriefTests {
  private func shortener(requiring line: String) throws -> Brief {
    let text = try LessonLibrary.text(at: "\(projectRoot.path)/lessons/interviews/url-shortener.brief.md")
    return try Brief(
      parsing: text.replacing("```require\n", with: "```require\n\(line)\n", maxReplacements: 1))
  }

  @Test(arguments: [
    ("latency save 1s", 1_000.0), ("staleness redirect 2m", 120), ("staleness redirect 500ms", 0.5),
    ("latency\tsave 80ms  # a comment", 80),
  ])
  func `requirements are read like any other fence`(line: String, limit: Double) throws {
    #expect(try shortener(requiring: line).round.requirements.first?.limit == limit)
  }

  @Test(arguments: [("latency svae 1s", 9), ("latency save 100", 14), ("durability save 1s", 17)])
  func `a mistake is reported at its column`(line: String, column: Int) {
    let error = #expect(throws: Diagnostic.self) { try shortener(requiring: line) }
    #expect(error?.column == column)
  }

  @Test(.long, arguments: briefIDs) func claimsHold(id: String) throws {
    for claim in BriefProof.findings(for: try brief(id), seeds: 0..<(isSweep ? 10 : 1)) {
      #expect(claim.holds, "\(claim.text): netsplit prove lessons/interviews/\(id).brief.md")
    }
  }

  @Test(
    .long,
    arguments: [
      (Part.caches, "url-shortener"), (.otherRegions, "url-shortener"), (.queue, "news-feed"),
      (.rateLimiter, "ticket-sales"), (.sharding, "payments-ledger"), (.replicas, "payments-ledger"),
      (.failover, "payments-ledger"), (.synchronousReplication, "payments-ledger"),
      (.idempotencyKeys, "payments-ledger"),
    ])
  func everyPartIsNeeded(part: Part, id: String) throws {
    let brief = try brief(id)
    let found = cheapestDesign(for: brief, without: part, steps: isSweep ? 15 : 0)
    #expect(found?.design.lines(for: brief.round) == nil, "\(id) can be passed without the \(part.rawValue)")
  }

  @Test(.enabled(if: isSweep), arguments: briefIDs) func nothingPassesOnHalfTheBudget(id: String) throws {
    let brief = try brief(id)
    let cheapest = try #require(cheapestDesign(for: brief, without: nil, steps: 25))
    let cost = cheapest.blueprint.totalCost
    print("\(id): \(dollarText(cost)) for \(cheapest.design.lines(for: brief.round))")
    #expect(cost * 2 > brief.round.budget)
  }

  /// Carries each reference design to the other briefs. Their own reference designs fill in the choices that
  /// it never had to make, such as their operations' paths.
  @Test(.long, arguments: briefIDs) func noDesignPassesEveryBrief(id: String) throws {
    let source = try brief(id)
    let others = try briefIDs.filter { $0 != id }.map(brief)
    for reference in source.references {
      let passesAll = others.allSatisfy { other in
        other.references.contains { local in
          var design = local.design
          for choice in other.round.choices where source.round.choices.contains(where: { $0.id == choice.id })
          {
            design[choice] = reference.design[choice]
          }
          return Blueprint(design, for: other.round).totalCost <= other.round.budget
            && design.test(other.round, seed: 0).passes
        }
      }
      #expect(!passesAll, "\(reference.title)")
    }
  }
}

/// Searches for the cheapest design that passes, by changing a few choices at a time at random.
///
/// The search starts from each reference design, and keeps a change unless it breaks more requirements. It
/// tests only designs that are within the budget, or cheaper than one that has passed.
///
/// - Parameters:
///   - part: A part that the designs may not have.
///   - steps: The number of changes to test for each reference design.
private func cheapestDesign(for brief: Brief, without part: Part?, steps: Int) -> DesignReport? {
  let round = brief.round
  let choices = round.choices
  var random = Random(seed: 0, stream: "search")
  var tried: Set<Design> = []
  func allowed(_ design: Design) -> Design { part.map { design.removing($0, for: round) } ?? design }
  let results = brief.references.map { reference in
    var best = allowed(reference.design).test(round, seed: 0)
    var remaining = steps
    for _ in 0..<steps * 50 where remaining > 0 {
      var design = best.design
      for _ in 0...random.below(3) {
        let choice = random.element(of: choices)
        design.step(choice, by: [-2, -1, -1, 1, 1, 2][Int(random.below(6))])
      }
      design = allowed(design)
      let blueprint = Blueprint(design, for: round)
      guard blueprint.totalCost <= (best.passes ? best.blueprint.totalCost - 1 : round.budget),
        tried.insert(design).inserted
      else { continue }
      remaining -= 1
      let report = design.test(round, seed: 0)
      if report.failures.count <= best.failures.count { best = report }
    }
    return best
  }
  return results.filter(\.passes).min { $0.blueprint.totalCost < $1.blueprint.totalCost }
}
