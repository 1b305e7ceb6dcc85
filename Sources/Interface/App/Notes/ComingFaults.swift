import Engine
import Sessions

/// The faults that a run's script has in store after the playhead, with the repairs that only they need.
struct ComingFaults {
  private(set) var moves: [Timed<Command>] = []
  /// What to call each of the faults, such as `the partition`.
  private var names: [String] = []

  init(in session: Session) {
    /// Whether the last fault on a node, or with nil, on the links, is one of these.
    var isComing: [NodeID?: Bool] = [:]
    var hasLinkFault = false
    for move in session.scenario.script {
      guard case .fault(let fault) = move.content else { continue }
      let isLater = move.position.instant > session.now
      if let name = fault.name(in: session.world.roster) {
        if fault.isOnNode || fault.isOnLinks { isComing[fault.node] = isLater }
        if fault.isOnLinks, !isLater, move.position.instant > .zero { hasLinkFault = true }
        guard isLater else { continue }
        moves.append(move)
        names.append(name)
      } else if fault.isRepair {
        // Healing mends every link, so it stays if one is broken already.
        let isNeeded = isComing[fault.node] != true || fault.node == nil && hasLinkFault
        if isLater, !isNeeded { moves.append(move) }
        if fault.node == nil { hasLinkFault = false }
      }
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

  fileprivate var node: NodeID? {
    switch self {
    case .crash(let node, _), .freeze(let node, _), .slow(let node, _), .restart(let node), .thaw(let node):
      node
    default: nil
    }
  }

  fileprivate var isOnNode: Bool { node != nil }

  fileprivate var isOnLinks: Bool {
    switch self {
    case .partition, .isolate, .cut, .clog, .link: true
    default: false
    }
  }

  fileprivate var isRepair: Bool {
    switch self {
    case .restart, .thaw, .heal, .restore, .slow(_, times: 1): true
    default: false
    }
  }
}
