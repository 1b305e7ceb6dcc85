import Engine

/// A schedule of random faults and client operations, generated from one seed.
///
/// The seed determines which kinds of fault occur, how often, and for how long. After the fault phase,
/// everything heals, the system gets time to recover, and then client operations must make progress. Each
/// kind of fault has its own random stream, so adding a kind doesn't change the others.
///
/// Source: swarm testing (Groce et al., ISSTA 2012). The phases follow TigerBeetle's VOPR.
package struct FaultPlan: Equatable, Sendable {
  /// One step of a plan. Unlike a command, its effect can depend on the state of the run.
  package enum Step: Hashable, Sendable {
    case command(Command)
    /// Applies a fault to one in-flight message, whose index is `randomPick` modulo the number of candidates.
    /// If nothing is in flight, the fault waits for the next message.
    case message(MessageFault, randomPick: UInt64)
    /// Restores the links' default delay.
    case restoreDelay(LinkSet)
    case healAll
  }

  /// A fault that affects a single message.
  package enum MessageFault: Hashable, Sendable {
    case drop, duplicate, deliver, corrupt
    case hold(Duration)
  }

  package let seed: UInt64
  package let phases: PlanPhases
  /// The kinds of fault in this plan.
  package let kinds: [FaultKind]
  /// The steps, in chronological order.
  package internal(set) var steps: [Timed<Step>]

  /// Generates the plan for `seed`.
  ///
  /// - Parameters:
  ///   - kinds: The kinds of fault to choose from. Defaults to those that the system claims to survive.
  ///   - recoveryTime: How long the system needs to recover from faults. Defaults to the time in its schema.
  /// - Throws: `PlanTooShort` if `end` doesn't leave enough time for every phase.
  package init(
    seed: UInt64, schema: Schema, roster: Roster, until end: Instant, kinds: [FaultKind]? = nil,
    recoveryTime: Duration? = nil
  ) throws(PlanTooShort) {
    let phases = try PlanPhases(
      system: schema.description.name, recoveryTime: recoveryTime ?? schema.guarantees.recoveryTime,
      operationTime: roster.maxOperationTime, end: end)
    let candidateKinds = kinds ?? schema.guarantees.survives
    var swarmRandom = Random(seed: seed, stream: "fault plan swarm")
    // The probability that each kind of fault is enabled, in parts per million.
    let inclusionPPM = [200_000, 500_000, 800_000][Int(swarmRandom.below(3))]
    var enabledKinds: [FaultKind] = []
    var stepsByKind: [FaultKind: [Timed<Step>]] = [:]
    for kind in candidateKinds {
      var generator = FaultGenerator(
        random: Random(seed: seed, stream: "fault plan \(kind.rawValue)"), roster: roster,
        schema: schema, phaseEnd: phases.healedAt.microseconds / 1_000)
      if generator.random.chance(ppm: inclusionPPM) { enabledKinds.append(kind) }
      generator.generate(kind)
      stepsByKind[kind] = generator.steps
    }
    // A plan with no faults wouldn't test much.
    if enabledKinds.isEmpty { enabledKinds = candidateKinds }
    var steps = enabledKinds.flatMap { stepsByKind[$0] ?? [] }
    steps.append(Timed(Position(phases.healedAt), .healAll))
    var workload = WorkloadGenerator(seed: seed, schema: schema, roster: roster)
    steps += workload.steps(in: phases)
    self.seed = seed
    self.phases = phases
    self.kinds = enabledKinds
    self.steps = sortedByPosition(steps)
  }
}

/// The boundaries between the fault, recovery and progress phases of a plan.
package struct PlanPhases: Equatable, Sendable {
  /// When all faults end.
  package let healedAt: Instant
  /// When the system must be making progress again.
  package let recoveredAt: Instant
  /// The latest time that an operation can start and still finish before the end.
  package let lastOperationAt: Instant
  package let end: Instant

  init(system: String, recoveryTime: Duration, operationTime: Duration, end: Instant) throws(PlanTooShort) {
    let minDuration = Self.minDuration(recoveryTime: recoveryTime, operationTime: operationTime)
    guard end - .zero >= minDuration else { throw PlanTooShort(system: system, minDuration: minDuration) }
    let progressPhase = max(operationTime * 2, (end - .zero - recoveryTime) / 4)
    recoveredAt = end - progressPhase
    // Round down to whole milliseconds to keep printed plans short.
    healedAt = Instant(microseconds: (recoveredAt - recoveryTime).microseconds / 1_000 * 1_000)
    lastOperationAt = end - operationTime
    self.end = end
  }

  /// Returns the length of the shortest run that has time for every phase.
  static func minDuration(recoveryTime: Duration, operationTime: Duration) -> Duration {
    recoveryTime + operationTime * 2 + .seconds(1)
  }
}

extension Roster {
  /// The longest that any client waits for an operation, including retries. It's at least 1 s.
  package var maxOperationTime: Duration {
    clients.map { $0.timeout * $0.maxAttempts }.reduce(.seconds(1), max)
  }
}

/// An error indicating that a run is too short to fit every phase of a fault plan.
package struct PlanTooShort: Error, Equatable, Sendable, CustomStringConvertible {
  package let system: String
  package let minDuration: Duration

  package var description: String {
    "too short for a fault plan: injecting faults, letting \(system) recover and checking its progress takes "
      + "at least \(minDuration.text)"
  }
}
