import Checkers
import Engine

/// A chaos test, which runs a system under a random fault plan for each seed and checks its guarantees.
package struct Chaos: Sendable {
  package let entry: SystemEntry
  package let end: Instant
  /// The `set` commands applied at the start of each run.
  package let settings: [Command]
  /// The kinds of fault to inject, or nil for every kind that the system claims to survive.
  package let kinds: [FaultKind]?
  /// Whether to check linearizability even if the system doesn't guarantee it.
  package let requiresLinearizability: Bool
  /// Explains how these settings break the system's assumptions, or nil if they don't.
  package let unmetAssumption: String?
  /// By default, the system's own nodes and clients, resized if `settings` calls for that.
  package let roster: Roster
  /// How long the system gets to recover after the last fault.
  private let recoveryTime: Duration

  /// - Parameter end: When each run ends. Defaults to 60 s, or later if the settings require more time.
  package init(
    _ entry: SystemEntry, until end: Instant? = nil, settings: [Command] = [], kinds: [FaultKind]? = nil,
    requiresLinearizability: Bool = false, roster: Roster? = nil
  ) {
    self.entry = entry
    self.settings = settings
    self.kinds = kinds
    self.requiresLinearizability = requiresLinearizability
    let roster = roster ?? entry.schema.roster(with: settings)
    self.roster = roster
    var world = entry.makeWorld(Setup(seed: 0, roster: roster))
    for setting in settings { world.replay(setting, by: .script) }
    unmetAssumption = world.unmetAssumption
    let minDuration = PlanPhases.minDuration(
      recoveryTime: world.recoveryTime, operationTime: roster.maxOperationTime)
    if let end, end - .zero < minDuration {
      // With these settings, the run is too short for the system to recover, so plan with the default
      // recovery time. Liveness won't be checked.
      recoveryTime = entry.schema.guarantees.recoveryTime
    } else {
      recoveryTime = world.recoveryTime
    }
    // Add slack, since a run of the minimum length would leave almost no time for faults.
    let defaultDuration: Duration = minDuration <= .seconds(50) ? .seconds(60) : minDuration + .seconds(30)
    self.end = end ?? .zero + defaultDuration
  }

  /// How long each run lasts, such as `60s`.
  package var durationText: String { (end - .zero).exactSecondsText }

  /// Generates the fault plan for `seed`.
  package func plan(_ seed: UInt64) throws(PlanTooShort) -> FaultPlan { try plan(seed, kinds) }

  private func plan(_ seed: UInt64, _ kinds: [FaultKind]?) throws(PlanTooShort) -> FaultPlan {
    try FaultPlan(
      seed: seed, schema: entry.schema, roster: roster, until: end, kinds: kinds, recoveryTime: recoveryTime)
  }

  /// Executes `plan` in a new world seeded with `seed`. If `continuesAfterViolation` is false, the run stops
  /// soon after an invariant is violated.
  package func play(
    _ plan: FaultPlan, seed: UInt64, continuesAfterViolation: Bool = true, findsLoss: Bool = false,
    within bounds: Bounds = .standard
  ) -> FaultPlanRun {
    FaultPlanRun(
      plan, of: entry, setup: Setup(seed: seed, roster: roster), settings: settings,
      continuesAfterViolation: continuesAfterViolation, findsLoss: findsLoss,
      within: bounds)
  }

  /// A seed whose run violated a guarantee.
  package struct FailingSeed: Sendable {
    package let seed: UInt64
    package let violation: Violation
    /// The commands leading up to the violation. Running them as a script reproduces it.
    package let commands: [Timed<Command>]
  }

  /// Runs the fault plan for `seed` and checks the result.
  ///
  /// - Returns: The seed with its first violation, or nil if there was none or the time limit in `bounds`
  ///   expired.
  /// - Throws: A `ChaosError` if the run can't produce a meaningful verdict.
  package func failure(
    of seed: UInt64, within bounds: Bounds = .standard
  ) throws(ChaosError) -> FailingSeed? {
    let plan: FaultPlan
    do {
      plan = try self.plan(seed)
    } catch {
      throw .tooShort(error)
    }
    let run = play(plan, seed: seed, continuesAfterViolation: false, findsLoss: true, within: bounds)
    guard !run.didTimeOut else { return nil }
    let requiresProgress = run.world.violations.isEmpty
    let verdict = RunVerdict(
      of: run.world, requiresProgress: requiresProgress, requiresLinearizability: requiresLinearizability,
      within: bounds)
    guard let violation = verdict.violations.first else {
      if let loss = run.loss {
        return FailingSeed(seed: seed, violation: loss.violation, commands: loss.commands)
      }
      if let stopReason = run.world.stopReason { throw .tooLarge(stopReason.message(in: roster)) }
      guard let reason = verdict.inconclusiveReasons.first, !bounds.hasTimedOut() else { return nil }
      if verdict.linearizabilityUnknownReason == nil { throw .unchecked("progress", reason: reason) }
      throw verdict.lacksCheckableReads ? .unchecked("linearizability", reason: reason) : .undecided(reason)
    }
    if let guarantee = guaranteeViolatedWithoutFaults(with: seed, violation) {
      throw .unworkableSettings(changedNumericSettings, guarantee: guarantee)
    }
    return FailingSeed(seed: seed, violation: violation, commands: run.commands)
  }

  /// The numeric settings that differ from their defaults, such as `heartbeat 1s`. Other settings are
  /// excluded because they select behavior, including the deliberate bugs that chaos testing should find.
  private var changedNumericSettings: [String] {
    settings.compactMap { setting in
      guard case .set(let name, let value) = setting,
        let parameter = entry.schema.parameters.first(where: { $0.name == name }), !parameter.isNodeCount,
        value != parameter.value
      else { return nil }
      switch value {
      case .int, .time: return "\(name) \(value)"
      default: return nil
      }
    }
  }

  /// Checks whether the settings, rather than the faults, are to blame for a liveness violation. Reruns the
  /// seed with no faults, and returns the liveness guarantee that still fails, if any.
  private func guaranteeViolatedWithoutFaults(with seed: UInt64, _ violation: Violation) -> String? {
    guard violation.isLivenessViolation, !changedNumericSettings.isEmpty,
      let faultFreePlan = try? plan(seed, [])
    else {
      return nil
    }
    let verdict = RunVerdict(of: play(faultFreePlan, seed: seed).world, requiresProgress: true)
    return verdict.violations.first(where: \.isLivenessViolation)?.guarantee
  }

  /// Builds a run of `script` with this test's settings and the given seed.
  package func run(_ script: Script, seed: UInt64) -> Run {
    scenario(seed: seed).run(of: Script(commands: script.commands, until: script.until ?? Position(end)))
  }

  /// Returns the scenario with this test's settings, and no faults or requests.
  func scenario(seed: UInt64) -> Scenario {
    Scenario(system: entry, seed: seed, roster: roster, script: settings.map { Timed(.start, $0) })
  }
}

extension Scenario {
  /// Returns the run in which a script follows the scenario's own commands.
  package func run(of script: Script) -> Run {
    var scenario = self
    scenario.script += script.commands
    return Run(name: "script", scenario: scenario, branches: Branches(end: script.until ?? .start))
  }
}

/// An error that prevents a chaos test from reaching a verdict. `description` is the message for the user.
package enum ChaosError: Error, Equatable, Sendable, CustomStringConvertible {
  case tooShort(PlanTooShort)
  /// The run exceeded its size limit. The message suggests a fix.
  case tooLarge(String)
  /// The linearizability check gave up for the given reason.
  case undecided(String)
  /// The run couldn't show whether the named property holds.
  case unchecked(String, reason: String)
  /// With these settings, the system violates the guarantee even without faults.
  case unworkableSettings([String], guarantee: String)

  package var description: String {
    switch self {
    case .tooShort(let error): error.description
    case .tooLarge(let message): message
    case .undecided(let reason):
      "couldn't determine whether the run is linearizable: \(reason); a shorter run is easier to check"
    case .unchecked(let property, let reason): "inconclusive: \(property) wasn't checked, because \(reason)"
    case .unworkableSettings(let settings, let guarantee):
      listed(settings) + " cannot work " + (settings.count == 1 ? "here" : "together")
        + ": this is violated even without faults: \(guarantee)"
    }
  }
}

extension Violation {
  /// Whether the system failed to make progress after all faults had healed.
  package var isLivenessViolation: Bool {
    switch cause {
    case .unmetEventualInvariant, .stalled, .unanswered, .refused: true
    case .event, .messageStorm, .lostWrite, .lostUserWrites, .pastLoss, .staleRead, .falseRefusal,
      .notLinearizable, .observed:
      false
    }
  }
}
