import Engine

/// A plan of random faults and client operations, all drawn from one seed. The seed decides which kinds of
/// fault there are, how often they come and how long they last. At the end everything is healed, the system
/// settles, and client operations must make progress.
///
/// Each kind of fault has its own random stream, so that a new kind does not change the others.
/// Source: swarm testing, Groce et al., ISSTA 2012; the phases as in TigerBeetle's VOPR.
package struct FaultPlan: Equatable, Sendable {
  /// One step of the plan. Its effect can depend on the state of the run.
  package enum Step: Hashable, Sendable {
    case command(Command)
    /// Affects one of the messages in flight, or else the next message. `draw` selects the message.
    case message(MessageFate, draw: UInt64)
    /// Restores the delay that the links have in the scenario.
    case usualDelay(LinkSet)
    case healAll
  }
  package enum MessageFate: Hashable, Sendable {
    case drop, duplicate, deliver, corrupt
    case hold(Duration)
  }
  package let seed: UInt64
  package let phases: PlanPhases
  /// The kinds of fault in this plan.
  package let kinds: [FaultKind]
  /// The steps, ordered by time.
  package let steps: [Timed<Step>]

  /// - Parameters:
  ///   - kinds: The kinds of fault that may occur; nil allows all that the system claims to survive.
  ///   - settling: How long the system needs after the faults; nil stands for its usual time.
  /// - Throws: `PlanTooShort` if there is no time for all phases.
  package init(
    seed: UInt64, schema: Schema, roster: Roster, until end: Instant, kinds: [FaultKind]? = nil,
    settling: Duration? = nil
  ) throws(PlanTooShort) {
    let settling = settling ?? schema.guarantees.settling
    let phases = try PlanPhases(
      system: schema.description.name, settling: settling, grace: roster.grace, end: end)
    let possible = kinds ?? schema.guarantees.survives
    var swarm = Random(seed: seed, stream: "fault plan swarm")
    let share = [200_000, 500_000, 800_000][Int(swarm.below(3))]
    var existing: [FaultKind] = []
    var drawn: [FaultKind: [Timed<Step>]] = [:]
    for kind in possible {
      var draws = FaultGenerator(
        random: Random(seed: seed, stream: "fault plan \(kind.rawValue)"), roster: roster,
        schema: schema, end: phases.healed.microseconds / 1_000)
      if draws.random.chance(ppm: share) { existing.append(kind) }
      draws.draw(kind)
      drawn[kind] = draws.steps
    }
    // A plan without any fault would test little.
    if existing.isEmpty { existing = possible }
    var steps = existing.flatMap { drawn[$0] ?? [] }
    steps.append(Timed(Position(phases.healed), .healAll))
    var workload = WorkloadGenerator(seed: seed, schema: schema, roster: roster)
    steps += workload.steps(in: phases)
    self.seed = seed
    self.phases = phases
    self.kinds = existing
    self.steps = sortedByPosition(steps)
  }
}

/// The phases of a plan. All faults end at `healed`, and from `settled` on the system must make progress.
package struct PlanPhases: Equatable, Sendable {
  package let healed: Instant
  package let settled: Instant
  /// The start of the last operation, which leaves it enough time to end.
  package let last: Instant
  package let end: Instant

  init(system: String, settling: Duration, grace: Duration, end: Instant) throws(PlanTooShort) {
    let least = Self.least(settling: settling, grace: grace)
    guard end - .zero >= least else { throw PlanTooShort(system: system, least: least) }
    let progress = max(grace * 2, (end - .zero - settling) / 4)
    settled = end - progress
    // The time is in whole milliseconds, so that the text of a plan is short.
    healed = Instant(microseconds: (settled - settling).microseconds / 1_000 * 1_000)
    last = end - grace
    self.end = end
  }

  /// The shortest run that has time for all phases.
  static func least(settling: Duration, grace: Duration) -> Duration { settling + grace * 2 + .seconds(1) }
}

extension Roster {
  /// The longest time until a client gives up an operation, at least 1 s.
  package var grace: Duration {
    clients.map { $0.timeout * $0.tries }.reduce(.seconds(1), max)
  }
}

/// The run is too short for all phases of a fault plan.
package struct PlanTooShort: Error, Equatable, Sendable, CustomStringConvertible {
  package let system: String
  package let least: Duration
  package var description: String {
    "too short for a fault plan: faults, then \(system) settles, then progress: at least \(least.text)"
  }
}
