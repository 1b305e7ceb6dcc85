import Documents
import Engine

/// Checks, for one seed, that an incident is an outage, and that its responses do what their author says.
package struct IncidentProof: Sendable {
  /// Something that an operator could do without looking at the evidence.
  package enum Routine: String, CaseIterable, Sendable {
    case restart = "restart everything"
    case rollBack = "roll everything back"
    case scaleUp = "scale everything up"
    case safeguards = "turn on every safeguard"

    fileprivate func moves(among actions: [Action]) -> [TimedAction] {
      let ids: [String] =
        switch self {
        case .restart: actions.map(\.id).filter { $0.hasPrefix("restart ") }
        case .rollBack: ["rollback", "flag off", "rollback", "rollback"]
        case .scaleUp:
          ["servers ", "db workers ", "worker threads "].compactMap { name in
            actions.last { $0.id.hasPrefix(name) }?.id
          }
        case .safeguards:
          [
            "rate limit on", "fail open on", "retry budget on", "coalesce on", "skip expired on",
            "dead letters on", "idempotency keys on", "replication sync", "health check deep",
          ]
        }
      let pause = self == .rollBack ? 6 : 2
      return ids.enumerated().map { TimedAction(second: 10 + pause * $0, action: $1) }
    }
  }

  /// How many seconds a slower operator is behind the best response.
  private static let lateness = 80
  /// How many seconds after the trigger the page has to come.
  private static let maxPageDelay = 90
  private static let sampledMetrics = [
    "success", "failed", "hit_ratio", "order_wait", "lost_writes", "orders_on_time", "complaints",
  ]

  /// The shift at the moment of the page.
  private let paged: Shift
  private let prelude: [ProofFinding]

  package init(_ incident: Incident) {
    var shift = Shift(incident)
    var samples: [String] = []
    var falseAlarm: Instant?
    while shift.phase == .quiet, shift.now < incident.triggerTime + .seconds(Self.maxPageDelay) {
      shift.advance()
      if shift.now < incident.triggerTime, shift.isFiring { falseAlarm = shift.now }
      samples += Self.sample(shift)
    }
    let trigger = abbreviated(incident.triggerTime - Instant.zero)
    let page =
      shift.pageTime.map { "pages \(abbreviated($0 - incident.triggerTime)) after" } ?? "no page after"
    func finding(holds: Bool, _ message: String, samples: [String] = []) -> ProofFinding {
      ProofFinding(
        line: incident.faultLine, subject: incident.proofSubject, holds: holds, message: message,
        samples: samples)
    }
    var findings = [
      finding(holds: shift.phase == .open, "\(page) the trigger at \(trigger)", samples: samples)
    ]
    if let falseAlarm {
      let time = abbreviated(falseAlarm - Instant.zero)
      findings.append(finding(holds: false, "the alert is firing at \(time), before the trigger"))
    }
    prelude = findings + shift.setbacks.map { finding(holds: false, $0) }
    paged = shift
  }

  /// Plays every response, and returns what happened.
  package func findings() -> [ProofFinding] {
    guard paged.phase == .open else { return prelude }
    let best = paged.incident.best
    let late = best.moves.map { TimedAction(second: $0.second + Self.lateness, action: $0.action) }
    return prelude + [
      check("doing nothing", [], line: paged.incident.faultLine, restores: false),
      check("the best response", best.moves, line: best.line, restores: true),
      check("the best response, \(Self.lateness) s late", late, line: best.line, restores: true),
    ]
      + paged.incident.tempting.map {
        check(quotedForMessage($0.title), $0.moves, line: $0.line, restores: false)
      }
  }

  package func isSolved(by routine: Routine) -> Bool {
    isSolved(by: routine.moves(among: Runbook(paged.world).all))
  }

  /// Returns whether some moves restore service. Those that don't apply are skipped.
  package func isSolved(by moves: [TimedAction]) -> Bool {
    paged.phase == .open && play(moves).shift.phase != .escalated
  }

  private func check(_ name: String, _ moves: [TimedAction], line: Int, restores: Bool) -> ProofFinding {
    let (shift, refusals, samples) = play(moves)
    var parts = ["\(name): never restored"]
    if case .restored(let second) = shift.phase { parts = ["\(name): restored after \(second) s"] }
    if case .int(let count)? = shift.world.global("failed") { parts.append(counted(count, "failed request")) }
    return ProofFinding(
      line: line, subject: paged.incident.proofSubject,
      holds: refusals.isEmpty && (shift.phase != .escalated) == restores,
      message: (parts + refusals + shift.setbacks).joined(separator: "; "), samples: samples)
  }

  private func play(_ moves: [TimedAction]) -> (shift: Shift, refusals: [String], samples: [String]) {
    var shift = paged
    var refusals: [String] = []
    var samples: [String] = []
    while !shift.isOver {
      for move in moves where move.second == shift.second {
        do { try shift.perform(move.action) } catch { refusals.append(error.description) }
      }
      shift.advance()
      samples += Self.sample(shift)
    }
    return (shift, refusals, samples)
  }

  /// Returns a line of metrics if it's time for one.
  private static func sample(_ shift: Shift) -> [String] {
    let second = shift.now.microseconds / 1_000_000
    guard second % 10 == 0 else { return [] }
    let values = sampledMetrics.map { "\($0) \(abbreviated(shift.world.global($0) ?? Value.none))" }
    let states = (shift.isFiring ? ["firing"] : []) + (shift.healthySeconds > 0 ? ["healthy"] : [])
    return [(["at \(second) s"] + values + states).joined(separator: "  ")]
  }
}

extension Incident {
  fileprivate var proofSubject: String { "\(id), seed \(seed)" }
}
