import Engine
import Figures
import Sessions

/// The cheapest breaks that a hunt has found for each harm.
struct HuntFindings: Sendable {
  /// How much a break asks of its faults. A cheaper one in a later tier doesn't make an earlier one moot.
  enum Tier: Comparable, CaseIterable {
    /// The first pass's faults, without a lost disk.
    case ordinary
    /// The first pass's faults, with a lost disk.
    case disk
    /// The same, except that the first pass has no such loss of a disk.
    case diskBeyond
    case beyond
  }

  let firstKinds: [FaultKind]
  private var all: [Break] = []
  /// Whether a run that hadn't recovered was too busy to follow any further.
  private(set) var hasEndlessRun: Bool = false

  init(firstKinds: [FaultKind]) { self.firstKinds = firstKinds }

  func tier(of cause: Cause) -> Tier {
    if cause.isAmong(firstKinds) { return cause.diskCount > 0 ? .disk : .ordinary }
    return cause.isAmong(firstKinds + [.wipe]) ? .diskBeyond : .beyond
  }

  /// Returns the best of each tier, unless an earlier tier does the same harm with no more faults.
  func breaks(of harm: ClientHarm) -> [Break] {
    Tier.allCases.reduce(into: []) { kept, tier in
      let candidates: [Break] = all.filter { $0.harm == harm && self.tier(of: $0.cause) == tier }
      guard let best = candidates.min(by: { $0.cause < $1.cause }),
        kept.allSatisfy({ best.cause.faultCount < $0.cause.faultCount })
      else { return }
      kept.append(best)
    }
  }

  /// Keeps each of a run's harms that it brought about more cheaply than any run before it.
  mutating func consider(_ outcome: HuntRun.Outcome, seed: UInt64, scope: HuntScope) {
    guard !outcome.harms.isEmpty else { return }
    let cause: Cause = Cause(outcome.end.commands, on: scope.world)
    for (harm, violation) in outcome.harms where scope.isWorthReporting(cause) && improves(on: harm, cause) {
      let isLasting: Bool? = scope.isLasting(violation, in: outcome.end.world)
      if isLasting == nil { hasEndlessRun = true }
      guard isLasting == true else { continue }
      add(Break(outcome.end.script, causing: violation, as: harm, seed: seed, scope: scope))
    }
  }

  private func improves(on harm: ClientHarm, _ cause: Cause) -> Bool {
    breaks(of: harm).allSatisfy { rival in
      if tier(of: rival.cause) == tier(of: cause) { return cause < rival.cause }
      return tier(of: cause) < tier(of: rival.cause) || cause.faultCount < rival.cause.faultCount
    }
  }

  mutating func add(_ found: Break) { all.append(found) }

  /// Removes and returns a break that would be shown, but that the shrinker has yet to work on.
  mutating func takeRough() -> Break? {
    guard let rough = ClientHarm.allCases.lazy.flatMap(breaks).first(where: { !$0.hasBeenShrunk }) else {
      return nil
    }
    all.removeAll { $0.harm == rough.harm && $0.run == rough.run }
    return rough
  }
}
