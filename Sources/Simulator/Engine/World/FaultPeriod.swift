/// A period during which a node is down, frozen or slow, links are cut, or the network is partitioned in one
/// particular way. The timeline, the diagrams and the exports all show these.
package struct FaultPeriod: Sendable {
  /// The kinds of fault, in order of increasing severity.
  package enum Kind: Comparable, Sendable { case slow, cut, partitioned, frozen, down }

  package let kind: Kind
  /// The affected node, or nil for a fault of the network.
  package let node: NodeID?
  /// The record of the command that started the period.
  package let cause: TraceEntry
  /// When the period ends, or nil if nothing ends it. A timed freeze can end after the run does.
  package fileprivate(set) var end: Instant?
  /// The trace index of the command that ended the period, or nil if none has. A timed freeze ends without
  /// a record in the trace.
  package fileprivate(set) var endIndex: Int?

  package var start: Instant { cause.time }
}

extension WorldView {
  /// All of the run's fault periods, ordered by their start.
  ///
  /// - Complexity: O(n), where n is the number of commands, not counting a background workload's requests.
  package var faultPeriods: [FaultPeriod] {
    var tracker = FaultPeriodTracker()
    for number in 0..<landmarkCount { tracker.record(traceView(traceIndex(ofLandmark: number)), of: self) }
    return tracker.periods
  }

  /// Every crash, oldest first. Each lasts until its node restarts.
  package var crashes: [FaultPeriod] { faultPeriods.filter { $0.kind == .down } }

  /// Returns the periods in which a node was down or frozen, leaving out those that ended before `time`.
  ///
  /// They're described as of now: one that's still going on has no `end`, and a timed freeze that's over has
  /// the index of the next record as its `endIndex`.
  package func outages(since time: Instant = .zero) -> [FaultPeriod] {
    faultPeriods.filter { ($0.kind == .down || $0.kind == .frozen) && $0.end ?? time >= time }.map { period in
      guard let end = period.end, period.endIndex == nil else { return period }
      var period = period
      if end > now { period.end = nil } else { period.endIndex = firstTraceIndex(atOrAfter: end) }
      return period
    }
  }

  /// The faults among the last hundred commands, oldest first.
  package var recentFaults: [TraceEntry] {
    (0..<landmarkCount).suffix(100).map { traceView(traceIndex(ofLandmark: $0)) }.filter { $0.fault != nil }
  }
}

extension TraceSource {
  /// Returns whether a record is a command that was refused. The refusal is always the next record.
  package func isRefused(_ record: TraceEntry) -> Bool {
    record.kind == .command && record.index + 1 < traceCount && traceView(record.index + 1).refusal != nil
  }
}

/// Derives a run's fault periods from its trace records, which it has to be given in order.
package struct FaultPeriodTracker: Sendable {
  /// One direction of a link that a `cut` command still blocks.
  private struct Cut: Sendable {
    let from: NodeID
    let to: NodeID
    /// The only kind of message that's blocked, or nil if all are.
    let messageKind: String?
    let periodIndex: Int
  }

  package private(set) var periods: [FaultPeriod] = []
  private var cuts: [Cut] = []

  package init() {}

  package mutating func record(_ record: TraceEntry, of world: some TraceSource) {
    guard let fault = record.fault, !world.isRefused(record) else { return }
    switch fault {
    case .crash(let node, _):
      finish(.frozen, node, by: record)
      begin(.down, node, record)
    case .restart(let node): finish(.down, node, by: record)
    case .freeze(let node, let length): begin(.frozen, node, record, for: length)
    case .thaw(let node): finish(.frozen, node, by: record)
    case .slow(let node, let factor):
      finish(.slow, node, by: record)
      if factor > 1 { begin(.slow, node, record) }
    case .partition, .isolate:
      finish(.partitioned, nil, by: record)
      begin(.partitioned, nil, record)
    case .cut(let links, let kind):
      cuts += links.directions(in: record.roster).map {
        Cut(from: $0.from, to: $0.to, messageKind: kind, periodIndex: periods.count)
      }
      begin(.cut, nil, record)
    case .restore(let links, let kind):
      let restored = links.directions(in: record.roster)
      removeCuts(by: record) { cut in
        (kind == nil || kind == cut.messageKind) && restored.contains { $0 == (cut.from, cut.to) }
      }
    case .heal:
      finish(.partitioned, nil, by: record)
      removeCuts(by: record) { _ in true }
    default: break
    }
  }

  private mutating func begin(
    _ kind: FaultPeriod.Kind, _ node: NodeID?, _ cause: TraceEntry, for length: Duration? = nil
  ) {
    periods.append(FaultPeriod(kind: kind, node: node, cause: cause, end: length.map { cause.time + $0 }))
  }

  private mutating func finish(_ kind: FaultPeriod.Kind, _ node: NodeID?, by record: TraceEntry) {
    guard let index = periods.lastIndex(where: { $0.kind == kind && $0.node == node }) else { return }
    let hasEnded = periods[index].endIndex != nil || periods[index].end ?? record.time < record.time
    if !hasEnded { finishPeriod(at: index, by: record) }
  }

  private mutating func finishPeriod(at index: Int, by record: TraceEntry) {
    periods[index].end = record.time
    periods[index].endIndex = record.index
  }

  /// Removes some cuts, and ends each period that has none left.
  private mutating func removeCuts(by record: TraceEntry, where isRestored: (Cut) -> Bool) {
    let affected = cuts.filter(isRestored).map(\.periodIndex)
    cuts.removeAll(where: isRestored)
    for index in affected where !cuts.contains(where: { $0.periodIndex == index }) {
      finishPeriod(at: index, by: record)
    }
  }
}

extension LinkSet {
  /// Returns each direction of each link in the set.
  package func directions(in roster: Roster) -> [(from: NodeID, to: NodeID)] {
    let nodes = roster.ids.filter { !roster.isClient($0) }
    return switch self {
    case .one(let from, let to): [(from, to)]
    case .both(let first, let second): [(first, second), (second, first)]
    case .all: nodes.flatMap { from in nodes.filter { $0 != from }.map { (from, $0) } }
    }
  }
}
