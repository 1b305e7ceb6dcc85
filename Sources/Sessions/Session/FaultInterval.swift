import Engine

/// A period during which a fault affected a node or the network.
package struct FaultInterval: Equatable, Sendable {
  /// The kinds of fault, in order of increasing severity.
  package enum Kind: Int, Comparable, Sendable {
    case slow, partition, frozen, down

    package static func < (a: Kind, b: Kind) -> Bool { a.rawValue < b.rawValue }
  }

  package let kind: Kind
  /// The affected node, or nil for a partition or cut link.
  package let node: NodeID?
  package let start: Instant
  /// When the fault ends, or nil if it's open-ended. This can be in the future, as with a timed freeze.
  package fileprivate(set) var end: Instant?
}

/// Derives a run's fault intervals from its fault commands, which must be recorded in execution order.
struct FaultIntervalTracker: Equatable, Sendable {
  private(set) var intervals: [FaultInterval] = []
  private var isPartitioned = false
  private var cutLinks: Set<DirectedLink> = []

  private struct DirectedLink: Hashable, Sendable {
    var from: NodeID
    var to: NodeID
  }

  mutating func record(_ fault: Fault, at time: Instant, in roster: Roster) {
    switch fault {
    case .crash(let node, _):
      endInterval(.frozen, node, at: time)
      startInterval(.down, node, at: time)
    case .restart(let node): endInterval(.down, node, at: time)
    case .freeze(let node, let duration):
      startInterval(.frozen, node, at: time, until: duration.map { time + $0 })
    case .thaw(let node): endInterval(.frozen, node, at: time)
    case .slow(let node, let factor):
      if factor == 1 {
        endInterval(.slow, node, at: time)
      } else {
        startInterval(.slow, node, at: time)
      }
    case .partition, .isolate: isPartitioned = true
    // Only cuts that block every kind of message count as a partition.
    case .cut(let links, nil): cutLinks.formUnion(directedLinks(links, roster))
    case .restore(let links, nil): cutLinks.subtract(directedLinks(links, roster))
    case .heal:
      isPartitioned = false
      cutLinks = []
    default: return
    }
    if isPartitioned || !cutLinks.isEmpty {
      startInterval(.partition, nil, at: time)
    } else {
      endInterval(.partition, nil, at: time)
    }
  }

  private func directedLinks(_ links: LinkSet, _ roster: Roster) -> Set<DirectedLink> {
    switch links {
    case .one(let from, let to): [DirectedLink(from: from, to: to)]
    case .both(let a, let b): [DirectedLink(from: a, to: b), DirectedLink(from: b, to: a)]
    case .all:
      Set(roster.ids.flatMap { a in roster.ids.filter { $0 != a }.map { DirectedLink(from: a, to: $0) } })
    }
  }

  private func indexOfOpenInterval(_ kind: FaultInterval.Kind, _ node: NodeID?, at time: Instant) -> Int? {
    intervals.lastIndex { interval in
      guard interval.kind == kind, interval.node == node else { return false }
      guard let endTime = interval.end else { return true }
      return endTime > time
    }
  }

  private mutating func startInterval(
    _ kind: FaultInterval.Kind, _ node: NodeID?, at time: Instant, until end: Instant? = nil
  ) {
    guard indexOfOpenInterval(kind, node, at: time) == nil else { return }
    intervals.append(FaultInterval(kind: kind, node: node, start: time, end: end))
  }

  private mutating func endInterval(_ kind: FaultInterval.Kind, _ node: NodeID?, at time: Instant) {
    guard let index = indexOfOpenInterval(kind, node, at: time) else { return }
    intervals[index].end = time
  }
}
