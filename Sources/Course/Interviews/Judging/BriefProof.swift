import Documents
import Engine

/// Checks what a brief claims, by testing its designs.
package enum BriefProof {
  package static func findings(for brief: Brief, seeds: Range<UInt64>) -> [ProofFinding] {
    let round = brief.round
    func finding(_ example: Brief.Example, _ round: Round) -> ProofFinding {
      let reports = seeds.map { example.design.test(round, seed: $0) }
      let exceptions = reports.filter { report in
        guard let id = example.breaks else { return !report.passes }
        // An overbuilt design has to work, so that its cost is the only thing wrong with it.
        return !report.failures.contains { $0.id == id }
          || id == DesignReport.budgetID && !report.meetsRequirements
      }
      let expectation = example.breaks.map { "breaks \($0)" } ?? "passes"
      return ProofFinding(
        line: example.line, subject: "design", label: example.title, holds: exceptions.isEmpty,
        message: "\(expectation) on \(reports.count - exceptions.count) of "
          + counted(reports.count, "seed") + ((exceptions.first ?? reports.first).map(summary) ?? ""))
    }
    func fails(_ design: Design, _ round: Round) -> Bool {
      seeds.allSatisfy { !design.test(round, seed: $0).passes }
    }
    func isTight(_ round: Round, for examples: [Brief.Example]) -> Bool {
      examples.allSatisfy { round.budget * 2 <= Blueprint($0.design, for: round).totalCost * 3 }
    }
    var distinct: [Blueprint] = []
    for reference in brief.references {
      let blueprint = Blueprint(reference.design, for: round)
      if distinct.allSatisfy(blueprint.differsSubstantially) { distinct.append(blueprint) }
    }
    let general = [
      ("at least three reference designs are substantially different", distinct.count >= 3),
      (
        "a tempting design breaks a requirement",
        brief.temptations.contains { $0.breaks != DesignReport.budgetID }
      ),
      (
        "an overbuilt design breaks the budget",
        brief.temptations.contains { $0.breaks == DesignReport.budgetID }
      ),
      ("the starting design fails", fails(Design(), round)),
      (
        "each budget is at most 50% more than its reference designs cost",
        isTight(round, for: brief.references)
          && isTight(brief.curveball.round, for: [brief.curveball.solution])
      ),
      (
        "the curveball breaks a reference design",
        brief.references.contains { fails($0.design, brief.curveball.round) }
      ),
    ]
    return (brief.references + brief.temptations).map { finding($0, round) }
      + [finding(brief.curveball.solution, brief.curveball.round)]
      + general.map { ProofFinding(line: 1, subject: "brief", holds: $1, message: $0) }
  }

  private static func summary(_ report: DesignReport) -> String {
    let failures = report.failures.map { "; \($0.id): \($0.measured). \($0.reason)" }
    return " (seed \(report.seed): \(dollarText(report.blueprint.totalCost))\(failures.joined()))"
  }
}

extension Blueprint {
  /// Whether two designs differ in at least two of these: their parts and paths, where their copies are, and
  /// how many shards they have. Moving the primaries or adding web servers doesn't count.
  fileprivate func differsSubstantially(from other: Blueprint) -> Bool {
    [
      costs.map(\.name) != other.costs.map(\.name) || routes.map(\.path) != other.routes.map(\.path),
      copies.map(\.rawValue).sorted() != other.copies.map(\.rawValue).sorted(),
      shardCount != other.shardCount,
    ].count { $0 } >= 2
  }
}
