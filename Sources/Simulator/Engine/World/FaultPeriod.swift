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
    outages(among: faultPeriods, since: time)
  }

  /// The same, for a caller that keeps track of the `faultPeriods` itself.
  package func outages(among periods: [FaultPeriod], since time: Instant = .zero) -> [FaultPeriod] {
    periods.filter { ($0.kind == .down || $0.kind == .frozen) && $0.end ?? time >= time }.map { period in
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
  private var ledger = FaultLedger()

  /// The record that began each of the ledger's entries.
  private var causes: [TraceEntry] = []

  package init() {}

  package var periods: [FaultPeriod] { periods(since: 0) }

  /// The trace index before which no fault's period can change anymore.
  package var settledIndex: Int { (causes[ledger.settledCount...].first ?? causes.last)?.index ?? 0 }

  /// Returns the periods of the faults from a trace index on.
  package func periods(since record: Int) -> [FaultPeriod] {
    causes.indices[causes.partitioningIndex { $0.index >= record }...].compactMap {
      FaultPeriod(ledger.entries[$0], cause: causes[$0])
    }
  }

  package mutating func record(_ record: TraceEntry, of world: some WorldView) {
    // A change of delay or loss has no period, and is slow to record in a large network.
    guard let fault = record.fault, fault.kind != .link, !world.isRefused(record) else { return }
    ledger.record(fault, as: record.index, at: record.time, in: world)
    if ledger.entries.count > causes.count { causes.append(record) }
  }
}

extension FaultPeriod {
  fileprivate init?(_ entry: FaultLedger.Entry, cause: TraceEntry) {
    switch cause.fault {
    case .crash(let id, _): (kind, node) = (.down, id)
    case .freeze(let id, _): (kind, node) = (.frozen, id)
    case .slow(let id, _): (kind, node) = (.slow, id)
    case .partition, .isolate: (kind, node) = (.partitioned, nil)
    case .cut: (kind, node) = (.cut, nil)
    default: return nil
    }
    self.cause = cause
    end = entry.end
    endIndex = entry.endingMove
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
