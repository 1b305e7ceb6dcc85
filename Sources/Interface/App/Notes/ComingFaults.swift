import Engine
import Sessions

/// The faults that a run's script has in store after the playhead, with the repairs that only they need.
struct ComingFaults {
  private(set) var moves: [Timed<Command>] = []
  /// What to call each of the faults, such as `the partition`.
  private var names: [String] = []

  init(in session: Session) {
    let world = session.world
    // The script as it is, and as it would be without the coming faults.
    var (whole, remaining) = (FaultLedger(), FaultLedger())
    for (index, move) in session.scenario.script.enumerated() {
      guard case .fault(let fault) = move.content else { continue }
      let time = move.position.instant
      let isLater = time > session.now
      let isRepair = whole.record(fault, as: index, at: time, in: world)
      if isLater, !isRepair, let name = fault.name(in: world.roster) {
        moves.append(move)
        names.append(name)
        continue
      }
      remaining.record(fault, as: index, at: time, in: world)
      if isLater, whole.isRepaired(by: index), !remaining.isRepaired(by: index) { moves.append(move) }
    }
  }

  /// Such as `the partition` or `the partition and 2 other faults`. It's nil if there are none.
  var subject: String? {
    names.first.map { names.count == 1 ? $0 : "\($0) and \(counted(names.count - 1, "other fault"))" }
  }

  /// What to add to the news of a move, since the viewer may think that it has taken their place.
  func warning(offering advice: Advice?) -> StatusText? {
    guard let subject else { return nil }
    let (verb, object) = names.count == 1 ? ("is", "it") : ("are", "them")
    let offer: StatusText = advice.map { "\(press: $0)" } ?? "Type :\(InsteadCommand.name)"
    return "\(subject.capitalizedFirst) \(verb) still coming. \(offer) to skip \(object)."
  }
}

extension Fault {
  /// Returns nil for a repair, and for whatever only decides the order of events.
  fileprivate func name(in roster: Roster) -> String? {
    switch self {
    case .crash(let node, _): "the crash of \(roster.name(node))"
    case .freeze(let node, _): "the freeze of \(roster.name(node))"
    case .slow(let node, let times): times == 1 ? nil : "the slowdown of \(roster.name(node))"
    case .clock(let node, _, _): "the change to \(roster.possessive(node)) clock"
    case .partition, .isolate: "the partition"
    case .cut: "the cut link"
    case .clog: "the clogged link"
    case .link: "the change to a link"
    case .drop: "the dropped message"
    case .duplicate: "the duplicated message"
    case .corrupt: "the corrupted message"
    case .restart, .thaw, .heal, .restore, .hold, .release, .deliver, .fire: nil
    }
  }
}

extension FaultLedger {
  fileprivate func isRepaired(by move: Int) -> Bool { entries.contains { $0.repairs.contains(move) } }
}
