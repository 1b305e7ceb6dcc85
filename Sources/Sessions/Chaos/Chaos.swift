import Checkers
import Engine

/// Runs a system under random faults, with one fault plan for each seed, and checks its promises.
package struct Chaos: Sendable {
  package let entry: SystemEntry
  package let end: Instant
  /// The commands that set parameters at the start of each run.
  package let settings: [Command]
  /// The kinds of fault that plans may contain; nil for all that the system claims to survive.
  package let kinds: [FaultKind]?
  /// Whether the operations of each run must also be linearizable.
  package let demandsOrder: Bool
  /// Why the system itself expects a violation with these settings; nil if it expects none.
  package let unmetAssumption: String?
  /// How long the system needs with these settings to recover after the last fault.
  private let settling: Duration

  /// - Parameter end: How long each run lasts; nil for a minute, or longer where the settings need more time.
  package init(
    _ entry: SystemEntry, until end: Instant? = nil, settings: [Command] = [], kinds: [FaultKind]? = nil,
    demandsOrder: Bool = false
  ) {
    self.entry = entry
    self.settings = settings
    self.kinds = kinds
    self.demandsOrder = demandsOrder
    let roster = entry.schema.roster(with: settings)
    var world = entry.make(Setup(seed: 0, roster: roster))
    for setting in settings { world.replay(setting, by: .script) }
    unmetAssumption = world.unmetAssumption
    let least = PlanPhases.least(settling: world.recovery, grace: roster.grace)
    // In a run that was asked to be shorter, progress is not judged.
    settling = end.map { $0 - .zero < least } == true ? entry.schema.guarantees.settling : world.recovery
    // A run of exactly the shortest length would have no time for faults.
    self.end = end ?? .zero + (least <= .seconds(50) ? .seconds(60) : least + .seconds(30))
  }

  /// How long each run lasts, such as `60s`.
  package var length: String { (end - .zero).inSeconds }

  /// All nodes and clients of the system's description, or as many nodes as `settings` say.
  package var roster: Roster { entry.schema.roster(with: settings) }

  package func plan(_ seed: UInt64) throws(PlanTooShort) -> FaultPlan { try plan(seed, kinds) }
  private func plan(_ seed: UInt64, _ kinds: [FaultKind]?) throws(PlanTooShort) -> FaultPlan {
    try FaultPlan(
      seed: seed, schema: entry.schema, roster: roster, until: end, kinds: kinds, settling: settling)
  }

  /// Plays a plan in a run whose random numbers come from `seed`. If `isWhole` is false, the run stops as
  /// soon as an invariant is broken.
  package func play(
    _ plan: FaultPlan, seed: UInt64, isWhole: Bool = true, within bounds: Bounds = .verdict
  ) -> PlannedRun {
    PlannedRun(
      plan, of: entry, setup: Setup(seed: seed, roster: roster), settings: settings, isWhole: isWhole,
      within: bounds)
  }

  /// A seed whose run broke a promise.
  package struct FailingSeed: Sendable {
    package let seed: UInt64
    package let violation: Violation
    /// The commands up to the violation, with which a script can repeat the run.
    package let commands: [Timed<Command>]
  }

  /// Returns the first promise that the plan of a seed breaks; nil if it breaks none, or if nobody waits for
  /// the answer any more, as `bounds` tells.
  package func failure(
    of seed: UInt64, within bounds: Bounds = .verdict
  ) throws(ChaosObstacle) -> FailingSeed? {
    let plan: FaultPlan
    do { plan = try self.plan(seed) } catch { throw .tooShort(error) }
    let run = play(plan, seed: seed, isWhole: false, within: bounds)
    guard !run.isCut else { return nil }
    let demandsProgress = run.world.violations.isEmpty
    let verdict = RunVerdict(
      of: run.world, demandsProgress: demandsProgress, demandsOrder: demandsOrder, within: bounds)
    guard let violation = verdict.violations.first else {
      if let stop = run.world.stopReason { throw .tooLarge(stop.sentence(in: roster)) }
      if let reason = verdict.orderObstacle, !bounds.isTimeOver() { throw .undecided(reason) }
      return nil
    }
    if let promise = promiseBrokenAnyway(with: seed, violation) {
      throw .dials(changedDials, promise: promise)
    }
    return FailingSeed(seed: seed, violation: violation, commands: run.commands)
  }

  /// The settings that change how much or how long, such as `heartbeat 1s`. The others choose a rule, and
  /// some rules are mistakes that chaos is to find.
  private var changedDials: [String] {
    settings.compactMap { setting in
      guard case .set(let name, let value) = setting,
        let usual = entry.schema.parameters.first(where: { $0.name == name }), !usual.isNodeCount,
        value != usual.value
      else { return nil }
      switch value {
      case .int, .time: return "\(name) \(value)"
      default: return nil
      }
    }
  }

  /// Returns the promise that the run of this seed breaks without any fault too; nil if it keeps them, or if
  /// the violation is not about progress. Then the faults are not the reason, but the settings.
  private func promiseBrokenAnyway(with seed: UInt64, _ violation: Violation) -> String? {
    guard violation.isMissingProgress, !changedDials.isEmpty, let calm = try? plan(seed, []) else {
      return nil
    }
    let verdict = RunVerdict(of: play(calm, seed: seed).world, demandsProgress: true)
    return verdict.violations.first(where: \.isMissingProgress)?.promise
  }

  /// Returns the run of a script with the same settings and this seed.
  package func run(_ script: Script, seed: UInt64) -> Run {
    let start = settings.map { Timed(Position.start, $0) }
    let scenario = Scenario(
      system: entry, seed: seed, roster: roster, script: start + script.commands)
    return Run(name: "script", scenario: scenario, branches: Branches(end: script.until ?? Position(end)))
  }
}

/// Why chaos cannot say whether a system keeps its promises. `description` is the error message.
package enum ChaosObstacle: Error, Equatable, Sendable, CustomStringConvertible {
  case tooShort(PlanTooShort)
  /// The run became too large; the sentence says what to do.
  case tooLarge(String)
  /// The search for an order of the operations has no result, for this reason.
  case undecided(String)
  /// These parameters cannot work together: the system breaks the promise without any fault.
  case dials([String], promise: String)

  package var description: String {
    switch self {
    case .tooShort(let error): error.description
    case .tooLarge(let sentence): sentence
    case .undecided(let reason):
      "couldn't determine whether the run is linearizable: \(reason); a shorter run is easier to check"
    case .dials(let dials, let promise):
      dials.joined(separator: " and ") + " cannot work " + (dials.count == 1 ? "here" : "together")
        + ": this is violated even without faults: \(promise)"
    }
  }
}

extension Violation {
  /// Whether something did not happen that has to happen once everything is healed.
  fileprivate var isMissingProgress: Bool {
    switch cause {
    case .unmet, .stopped, .unanswered, .refused: true
    case .event, .storm, .lostWrite, .staleRead, .disorder: false
    }
  }
}
