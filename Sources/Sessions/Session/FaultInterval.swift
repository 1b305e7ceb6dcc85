import Engine

/// A period during which a fault affected a node or the network.
package struct FaultInterval: Equatable, Sendable {
  /// The kinds of fault, in order of increasing severity.
  package enum Kind: Int, Comparable, Sendable {
    case slow, cut, frozen, down

    package static func < (a: Kind, b: Kind) -> Bool { a.rawValue < b.rawValue }
  }

  package let kind: Kind
  /// The affected node, or nil for a network fault.
  package let node: NodeID?
  package let start: Instant
  /// When the fault ends, or nil if it's open-ended. This can be in the future, as with a timed freeze.
  package fileprivate(set) var end: Instant?
}

/// Derives a run's fault intervals from its fault commands, which must be recorded in execution order.
struct FaultIntervals: Equatable, Sendable {
  private(set) var all: [FaultInterval] = []
  private var isParted = false
  private var cuts: Set<Direction> = []

  private struct Direction: Hashable, Sendable {
    var from: NodeID
    var to: NodeID
  }

  mutating func read(_ fault: Fault, at time: Instant, _ roster: Roster) {
    switch fault {
    case .crash(let node, _):
      end(.frozen, node, at: time)
      begin(.down, node, at: time)
    case .restart(let node): end(.down, node, at: time)
    case .freeze(let node, let duration): begin(.frozen, node, at: time, until: duration.map { time + $0 })
    case .thaw(let node): end(.frozen, node, at: time)
    case .slow(let node, let factor):
      if factor == 1 {
        end(.slow, node, at: time)
      } else {
        begin(.slow, node, at: time)
      }
    case .partition, .isolate: isParted = true
    case .cut(let links, nil): cuts.formUnion(directions(links, roster))
    case .mend(let links, nil): cuts.subtract(directions(links, roster))
    case .heal:
      isParted = false
      cuts = []
    default: return
    }
    if isParted || !cuts.isEmpty {
      begin(.cut, nil, at: time)
    } else {
      end(.cut, nil, at: time)
    }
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
    all.lastIndex { interval in
      guard interval.kind == kind, interval.node == node else { return false }
      guard let endTime = interval.end else { return true }
      return endTime > time
    }
  }

  private mutating func begin(
    _ kind: FaultInterval.Kind, _ node: NodeID?, at time: Instant, until end: Instant? = nil
  ) {
    guard open(kind, node, at: time) == nil else { return }
    all.append(FaultInterval(kind: kind, node: node, start: time, end: end))
  }

  private mutating func end(_ kind: FaultInterval.Kind, _ node: NodeID?, at time: Instant) {
    guard let index = open(kind, node, at: time) else { return }
    all[index].end = time
  }
}
