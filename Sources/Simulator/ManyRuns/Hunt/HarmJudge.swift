import Engine
import Figures
import Sessions
import Stories

/// Says which harms a system can be judged for, which it promises against, and which a run has had.
///
/// It's the judge of all but `down`, which takes runs of its own. See `OutageSearch`.
struct HarmJudge: Sendable {
  /// A stuck system gets this many times its usual time to recover, in case it's only slow.
  private static let patience: Int = 8
  private static let maxEventsToRecover: Int = 200_000

  private let checks: [HarmSchema]
  private let guarantees: Guarantees
  private let readsKeys: Bool

  init(_ world: any World, forms: [RequestForm]) {
    checks = world.narrated?.harms ?? []
    guarantees = world.schema.guarantees
    readsKeys = forms.contains { $0.effect == .read && $0.hasKey }
  }

  private func check(for harm: ClientHarm) -> HarmSchema? { checks.first { $0.harm == harm } }

  func canJudge(_ harm: ClientHarm) -> Bool {
    harm == .rules || check(for: harm) != nil || promise(against: harm) != nil || harm == .stale && readsKeys
  }

  /// Returns the guarantee that rules out one of the named harms, if there is one.
  func promise(against harm: ClientHarm) -> String? {
    [check(for: harm)?.concern, harm.historyGuarantee?.summary].compactMap(\.self)
      .first(where: guarantees.summaries.contains)
  }

  /// The guarantees that no named harm covers.
  var otherRules: [String] { (guarantees.summaries + [Violation.refusalGuarantee]).filter(isOtherRule) }

  func isOtherRule(_ guarantee: String) -> Bool {
    !ClientHarm.allCases.contains { promise(against: $0) == guarantee }
  }

  /// Returns how a run has had one of the named harms, or nil if it hasn't.
  ///
  /// A write that's missing now may yet come back, so `lost` only counts once the run has settled.
  func violation(_ harm: ClientHarm, in world: any World) -> Violation? {
    guard canJudge(harm) else { return nil }
    if check(for: harm)?.hasReport == true {
      // The shrinker knows by this name that it has to wait for the run to settle.
      let name: String = harm.historyGuarantee?.summary ?? harm.rawValue
      return world.symptom(of: harm)?.claims.first.map {
        Violation(guarantee: name, time: world.now, cause: .observed($0.sentence), roster: world.roster)
      }
    }
    if let guarantee = harm.historyGuarantee { return world.violation(of: guarantee) }
    guard let invariant = promise(against: harm), world.violations.contains(invariant) else { return nil }
    return RunVerdict(of: world, requiresProgress: false).violations.first { $0.guarantee == invariant }
  }

  /// Plays on, and returns whether a system that hasn't recovered in its usual time never does.
  ///
  /// A long backlog is no failure, so it also waits for as long as requests are completing. If that takes
  /// too many events, it returns nil.
  static func staysStuck(_ start: any World, breaking guarantee: String, recoveryTime: Duration) -> Bool? {
    var world: any World = start
    var deadline: Instant = world.now + recoveryTime * (patience - 1)
    let maxEvents: Int = world.eventCount + maxEventsToRecover
    while world.now < deadline {
      let next: Instant = world.now + recoveryTime / 10
      guard world.run(until: next, maxEvents: maxEvents) else { return nil }
      world.run(until: next)
      let violations: [Violation] = RunVerdict(of: world, requiresProgress: true).violations
      guard violations.contains(where: { $0.guarantee == guarantee }) else { return false }
      let lastAnswer: Instant? = world.history.filter(\.isAcknowledged).compactMap(\.returned).max()
      deadline = max(deadline, (lastAnswer ?? .zero) + recoveryTime)
    }
    return true
  }
}
