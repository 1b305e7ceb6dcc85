import Engine
import Figures
import Sessions
import Stories

/// Checks what a story and its headlines assert, without trusting the narrator or the index of witnesses.
///
/// A run without findings can still have a false sentence, since no trace bears out a system's rule, and
/// a fault that a narrator words by hand has no citation to check.
package struct ClaimAudit {
  package enum Rule: String, Sendable {
    /// A fact mustn't be worded as a consequence.
    case wording
    /// A witness has to be an instance of its evidence.
    case witness
    /// A fault that's given as a cause has to have done something.
    case citation
    /// What's said to be safe has to turn up.
    case reassurance
    /// A defense that gets credit was on, and a cure lowers the harm.
    case advice
  }

  package struct Finding: Hashable, CustomStringConvertible {
    package let rule: Rule
    package let description: String

    init(_ rule: Rule, _ objection: String, to claim: String, at time: Instant) {
      self.rule = rule
      description = "\(rule) at \(storyTimeText(time)): \(objection): \(claim)"
    }
  }

  package let findings: [Finding]

  /// Checks the witness and the citations of one entry, which may have been tampered with.
  package init(_ entry: StoryEntry, in told: ToldRun) {
    let past = PastMoments(of: told)
    findings =
      WitnessAudit(told: told, past: past).check(entry) + CitationAudit(told: told, past: past).check(entry)
  }

  package init(_ told: ToldRun) {
    let past = PastMoments(of: told)
    let groups = [
      WitnessAudit(told: told, past: past).findings,
      CitationAudit(told: told, past: past).findings,
      ReassuranceAudit(told: told, past: past).findings, AdviceAudit(told: told, past: past).findings,
    ]
    findings = groups.flatMap(\.self).uniqued()
  }
}

/// Replays a run to any moment. It keeps each one, so that the audits share about one replay between them.
final class PastMoments {
  private let told: ToldRun
  private var drivers: [Instant: WorldDriver] = [:]

  init(of told: ToldRun) { self.told = told }

  /// Returns the world after everything that happened at a time.
  func world(at time: Instant) -> any World { time == told.world.now ? told.world : driver(at: time).world }

  /// Returns the world just after the event that an entry is about.
  func world(after entry: StoryEntry) -> any World {
    var driver = driver(at: entry.time - .microseconds(1))
    while driver.world.traceCount <= entry.record,
      driver.step(told.run.commands, limit: Position(entry.time))
    {}
    return driver.world
  }

  private func driver(at time: Instant) -> WorldDriver {
    let nearest = drivers.keys.filter { $0 <= time }.max()
    var driver = nearest.flatMap { drivers[$0] } ?? WorldDriver(told.run.scenario)
    if time >= .zero { driver.run(told.run.commands, to: Position(time)) }
    drivers[time] = driver
    return driver
  }
}

extension ToldRun {
  /// The entries up to the end of the run. The tracker can be a little ahead.
  var entries: [StoryEntry] { tracker.entries.filter { $0.hasHappened(in: world) } }

  /// The records of the faults, repairs and settings, oldest first.
  var changes: [TraceEntry] {
    (0..<world.landmarkCount).map { world.traceView(world.traceIndex(ofLandmark: $0)) }.filter {
      $0.command != nil && $0.command?.kind != .request
    }
  }

  /// Returns whether an entry tells of a condition. A broken guarantee isn't one, as it's its own witness.
  func isCondition(_ entry: StoryEntry) -> Bool {
    guard case .problem(let index) = entry.kind else { return false }
    return tracker.concerns[index].severity != .broken
  }
}
