import Engine

/// A period in which a node or the network was not as usual, between the commands that began and ended it.
package struct FaultInterval: Equatable, Sendable {
  /// The kinds, with the more important ones last.
  package enum Kind: Int, Comparable, Sendable {
    case slow, cut, frozen, down
    package static func < (a: Kind, b: Kind) -> Bool { a.rawValue < b.rawValue }
  }
  package let kind: Kind
  /// nil for links.
  package let node: NodeID?
  package let start: Instant
  /// nil while the period lasts. It can be in the future, such as the end of a freeze.
  package fileprivate(set) var end: Instant?
}

/// Finds the fault intervals of a run in its commands, which must come in their order.
struct FaultIntervals: Equatable, Sendable {
  private(set) var all: [FaultInterval] = []
  private var isParted = false
  /// The directions in which links are cut.
  private var cuts: Set<Direction> = []
  private struct Direction: Hashable, Sendable { var from: NodeID, to: NodeID }

  mutating func read(_ fault: Fault, at time: Instant, _ roster: Roster) {
    switch fault {
    case .crash(let node, _):
      end(.frozen, node, at: time)
      begin(.down, node, at: time)
    case .restart(let node): end(.down, node, at: time)
    case .freeze(let node, let length): begin(.frozen, node, at: time, until: length.map { time + $0 })
    case .thaw(let node): end(.frozen, node, at: time)
    case .slow(let node, let times):
      if times == 1 { end(.slow, node, at: time) } else { begin(.slow, node, at: time) }
    case .partition, .isolate: isParted = true
    case .cut(let links, nil): cuts.formUnion(directions(links, roster))
    case .mend(let links, nil): cuts.subtract(directions(links, roster))
    case .heal:
      isParted = false
      cuts = []
    default: return
    }
    if isParted || !cuts.isEmpty { begin(.cut, nil, at: time) } else { end(.cut, nil, at: time) }
  }

  private func directions(_ links: LinkSet, _ roster: Roster) -> Set<Direction> {
    switch links {
    case .one(let from, let to): [Direction(from: from, to: to)]
    case .both(let a, let b): [Direction(from: a, to: b), Direction(from: b, to: a)]
    case .all:
      Set(roster.ids.flatMap { a in roster.ids.filter { $0 != a }.map { Direction(from: a, to: $0) } })
    }
  }
  private func open(_ kind: FaultInterval.Kind, _ node: NodeID?, at time: Instant) -> Int? {
    all.lastIndex { $0.kind == kind && $0.node == node && $0.end.map { $0 > time } ?? true }
  }
  private mutating func begin(
    _ kind: FaultInterval.Kind, _ node: NodeID?, at time: Instant, until end: Instant? = nil
  ) {
    guard open(kind, node, at: time) == nil else { return }
    all.append(FaultInterval(kind: kind, node: node, start: time, end: end))
  }
  private mutating func end(_ kind: FaultInterval.Kind, _ node: NodeID?, at time: Instant) {
    if let place = open(kind, node, at: time) { all[place].end = time }
  }
}
