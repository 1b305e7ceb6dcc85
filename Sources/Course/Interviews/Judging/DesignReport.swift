import Engine

/// The verdict on a finished test.
package struct DesignReport: Sendable {
  package struct Finding: Sendable {
    /// The requirement's ID, or `DesignReport.budgetID`.
    package let id: String
    /// What was required.
    package let text: String
    /// What happened, such as `212 ms in asia`.
    package let measured: String
    package let passes: Bool
    /// Why it failed, in sentences. It's empty if it passed.
    package let reason: String
  }

  /// Something that a design could have done without.
  package struct Saving: Sendable {
    /// Such as `the caches`.
    package let part: String
    /// In dollars a month.
    package let dollars: Int
  }

  package static let budgetID = "budget"

  /// One for each requirement, and then one for the budget.
  package let findings: [Finding]
  package let design: Design
  package let blueprint: Blueprint
  package let seed: UInt64

  package var passes: Bool { findings.allSatisfy(\.passes) }
  package var failures: [Finding] { findings.filter { !$0.passes } }
  /// Whether the design works, whatever it costs.
  package var meetsRequirements: Bool { failures.allSatisfy { $0.id == Self.budgetID } }

  init(_ run: TestRun) {
    design = run.design
    blueprint = run.blueprint
    seed = run.seed
    let evidence = Evidence(run)
    let (cost, budget) = (blueprint.totalCost, blueprint.round.budget)
    let largest = blueprint.costs.max { $0.dollars < $1.dollars }
    let reason = largest.map { "The largest item is \(dollarText($0.dollars)) for the \($0.name)." } ?? ""
    findings =
      blueprint.round.requirements.map(evidence.finding) + [
        Finding(
          id: Self.budgetID, text: "at most \(dollarText(budget)) a month", measured: dollarText(cost),
          passes: cost <= budget, reason: cost <= budget ? "" : reason)
      ]
  }

  /// The cheaper designs that each leave out a part, or none if this design misses the requirements.
  package var economies: [(saving: Saving, design: Design)] {
    guard meetsRequirements else { return [] }
    let round = blueprint.round
    func savings(_ part: String, _ smaller: Design) -> (saving: Saving, design: Design)? {
      let dollars = blueprint.totalCost - Blueprint(smaller, for: round).totalCost
      return dollars > 0 ? (Saving(part: part, dollars: dollars), smaller) : nil
    }
    var fewerServers = design
    for choice in round.choices where choice.id.hasPrefix("web ") && (Int(design[choice]) ?? 0) > 1 {
      fewerServers.step(choice, by: -1)
    }
    var fewerShards = design
    for choice in round.choices where choice.id == "shards" { fewerShards.step(choice, by: -1) }
    let all =
      Part.allCases.map { savings("the \($0.rawValue)", design.removing($0, for: round)) }
      + [savings("some of the web servers", fewerServers), savings("some of the shards", fewerShards)]
    return all.compactMap { $0 }.sorted { $0.saving.dollars > $1.saving.dollars }
  }
}

/// A kind of component that a design can do without.
package enum Part: String, CaseIterable, Sendable {
  case caches, sharding, replicas, failover, queue
  case rateLimiter = "rate limiter"
  case idempotencyKeys = "idempotency keys"
  case synchronousReplication = "synchronous replication"
  /// Everything outside the primaries' region.
  case otherRegions = "other regions"
}

extension Design {
  /// Runs a whole test.
  package func test(_ round: Round, seed: UInt64) -> DesignReport {
    var run = TestRun(self, round: round, seed: seed)
    return run.finish()
  }

  package func removing(_ part: Part, for round: Round) -> Design {
    let home = Blueprint(self, for: round).home
    var design = self
    for choice in round.choices {
      let words = choice.id.split(separator: " ").map(String.init)
      let belongs =
        switch part {
        case .caches: words[0] == "cache"
        case .sharding: words[0] == "shards"
        case .replicas: words[0] == "replicas"
        case .failover: words[0] == "failover"
        case .queue:
          words[0] == "workers" || words[0] == "path" && ["queue", "fan-out"].contains(self[choice])
        case .rateLimiter: words[0] == "limit"
        case .idempotencyKeys: words[0] == "idempotency"
        case .synchronousReplication: words[0] == "replication"
        case .otherRegions: words.last.flatMap(Region.init).map { $0 != home } ?? false
        }
      if belongs { design[choice] = choice.options[0] }
    }
    return design
  }
}
