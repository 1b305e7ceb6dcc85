/// A category of fault that a random fault plan can inject.
///
/// Systems list the kinds they tolerate in `System.survives`, and users select them by raw value. See
/// `summary` for what each one does.
///
/// `kind` drops one kind of message. `wipe` can erase any node's disk, whereas `reimage` always erases the
/// same replica's and restarts it quickly. `swizzle` is FoundationDB's term for staggered link failures.
public enum FaultKind: String, Hashable, Sendable, CaseIterable {
  case crash, wipe, reimage, unsynced, torn, freeze, slow, partition, cut, kind, swizzle, clog, delay, hold
  case loss, duplicate, reorder, corrupt, clock

  /// A one-line description for help text.
  public var summary: String {
    switch self {
    case .crash: "nodes crash and restart from their disks, alone or several at once"
    case .wipe: "nodes crash and lose their disks as well"
    case .reimage: "one replica, always the same, loses its disk and is back within half a second"
    case .unsynced: "nodes crash and lose their most recent disk writes"
    case .torn: "nodes crash in the middle of their last write"
    case .freeze: "nodes pause for a while, then handle what arrived in the meantime"
    case .slow: "nodes take many times longer to handle each event"
    case .partition: "the network splits: one node isolated, halves, random sizes, one-way, or bridged"
    case .cut: "individual links fail, in one direction or both"
    case .kind: "individual links drop one kind of message"
    case .clog: "individual links stall, then deliver their messages in order"
    case .swizzle: "links are cut one by one and restored in a different order"
    case .delay: "links get slower, or their delays vary, some without an upper bound"
    case .hold: "individual messages are held in flight and delivered much later"
    case .loss: "links lose messages at random, or specific ones are dropped"
    case .duplicate: "random or specific messages arrive twice"
    case .reorder: "random or specific messages arrive out of order"
    case .corrupt: "messages arrive corrupted, if the system models that"
    case .clock: "clocks jump and run too fast or too slow"
    }
  }

  /// The kinds that a system is expected to survive unless it says otherwise: everything except corrupted
  /// messages and crashes that lose or damage data on disk.
  public static let defaultKinds = allCases.filter {
    ![.wipe, .reimage, .unsynced, .torn, .corrupt].contains($0)
  }
}

/// A guarantee about the history of client operations that must hold throughout a run.
public enum HistoryGuarantee: String, Hashable, Sendable, CaseIterable {
  /// No acknowledged write is lost. The raw value is also the name of the query table that lists violations.
  case lostAcked = "lost_acked"
  /// No read is stale. The raw value is also the name of the query table that lists violations.
  case staleReads = "stale_reads"
  /// The history is linearizable. Checking this requires a search, so it happens after the run.
  case linearizable

  public var summary: String {
    switch self {
    case .lostAcked: "no acknowledged write is lost"
    case .staleReads: "no read misses a write that was acknowledged before it"
    case .linearizable: "the operations on each key are linearizable"
    }
  }
}

/// The name and time limit of a `ProgressProperty`, available without running the system.
public struct ProgressPropertySchema: Equatable, Sendable {
  public let name: String
  /// The longest the system may go without the event that shows progress.
  public let maxGap: Duration
  public var summary: String { "\(name) at least every \(maxGap.text)" }

  public init(name: String, maxGap: Duration) {
    self.name = name
    self.maxGap = maxGap
  }
}

/// What a system guarantees, and under which faults.
public struct Guarantees: Equatable, Sendable {
  /// The names of the invariants that hold after every event.
  public let invariants: [String]
  /// The guarantees about client operations.
  public let historyGuarantees: [HistoryGuarantee]
  /// The names of the invariants that hold once all faults have healed and `recoveryTime` has passed.
  public let eventualInvariants: [String]
  /// The events that must keep occurring once the system has recovered.
  public let progressProperties: [ProgressPropertySchema]
  /// The kinds of fault that the system tolerates: its guarantees still hold under them.
  public let survives: [FaultKind]
  /// How long the system may take to recover from the last fault, with its default settings.
  public let recoveryTime: Duration

  public init(
    invariants: [String] = [], historyGuarantees: [HistoryGuarantee] = [], eventualInvariants: [String] = [],
    progressProperties: [ProgressPropertySchema] = [], survives: [FaultKind] = FaultKind.defaultKinds,
    recoveryTime: Duration = .seconds(10)
  ) {
    self.invariants = invariants
    self.historyGuarantees = historyGuarantees
    self.eventualInvariants = eventualInvariants
    self.progressProperties = progressProperties
    self.survives = survives
    self.recoveryTime = recoveryTime
  }

  /// A one-line description of each guarantee.
  public var summaries: [String] {
    invariants + historyGuarantees.map(\.summary) + eventualInvariants + progressProperties.map(\.summary)
  }
}
