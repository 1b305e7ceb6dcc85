import Engine

/// A transaction anomaly, named as in Adya or Elle. The cases are ordered from most to least severe.
///
/// The `-process` and `-realtime` variants are cycles that also rely on process order or real-time order.
///
/// Sources: Adya, Weak Consistency: A Generalized Theory and Optimistic Implementations for Distributed
/// Transactions, PhD thesis, MIT 1999, chapters 3 and 4; Kingsbury & Alvaro, Elle: Inferring Isolation
/// Anomalies from Experimental Observations, VLDB 2020, sections 4 and 6.
package enum Anomaly: String, CaseIterable, Sendable {
  /// A read returned a value that was never written.
  case garbageRead = "garbage-read"
  /// A list contains the same element twice.
  case duplicateElements = "duplicate-elements"
  /// A cycle of write-write (ww) dependencies.
  case g0 = "G0"
  /// Two reads of a list disagree, because neither is a prefix of the other.
  case incompatibleOrder = "incompatible-order"
  /// A committed write builds on an aborted one.
  case dirtyUpdate = "dirty-update"
  /// Aborted read: a transaction read a value written by one that aborted.
  case g1a = "G1a"
  /// Intermediate read: a transaction read a value that wasn't its writer's final write to that key.
  case g1b = "G1b"
  /// A transaction read a write that couldn't have been made yet, such as a later one of its own.
  case futureRead = "future-read"
  /// A register's values overwrote each other in a cycle, so they have no valid version order.
  case cyclicVersions = "cyclic-versions"
  /// Circular information flow: a cycle of ww and write-read (wr) dependencies.
  case g1c = "G1c"
  /// A read contradicts the order of operations within a single transaction.
  case `internal` = "internal"
  /// Two transactions read the same version of a key, and both then wrote to it.
  case lostUpdate = "lost-update"
  /// A cycle with exactly one read-write (rw) anti-dependency.
  case gSingle = "G-single"
  /// A cycle with several anti-dependencies, none of them adjacent.
  case gNonadjacent = "G-nonadjacent"
  /// A cycle with two adjacent anti-dependencies, as in write skew.
  case g2Item = "G2-item"
  case g0Process = "G0-process"
  case g1cProcess = "G1c-process"
  case gSingleProcess = "G-single-process"
  case gNonadjacentProcess = "G-nonadjacent-process"
  case g2ItemProcess = "G2-item-process"
  case g0Realtime = "G0-realtime"
  case g1cRealtime = "G1c-realtime"
  case gSingleRealtime = "G-single-realtime"
  case gNonadjacentRealtime = "G-nonadjacent-realtime"
  case g2ItemRealtime = "G2-item-realtime"
  /// The reads leave the order of some writes open, but every way to settle it makes a forbidden cycle.
  case noValidOrder = "no-valid-order"
}

/// A transaction isolation level. The cases run roughly from weakest to strongest, but the order is only
/// partial: snapshot isolation allows write skew, for example, while repeatable read forbids it.
package enum IsolationLevel: String, CaseIterable, Sendable {
  case readUncommitted = "read-uncommitted"
  case readCommitted = "read-committed"
  case consistentView = "consistent-view"
  case repeatableRead = "repeatable-read"
  case snapshotIsolation = "snapshot-isolation"
  case strongSessionSnapshotIsolation = "strong-session-snapshot-isolation"
  case strongSnapshotIsolation = "strong-snapshot-isolation"
  case serializable
  case strongSessionSerializable = "strong-session-serializable"
  case strictSerializable = "strict-serializable"
}

extension IsolationLevel {
  /// The other names that Elle has for these levels. Most are Adya's.
  private static let synonyms: [String: IsolationLevel] = [
    "strong-serializable": .strictSerializable, "conflict-serializable": .serializable,
    "PL-1": .readUncommitted, "PL-2": .readCommitted, "PL-2+": .consistentView, "PL-2.99": .repeatableRead,
    "PL-SI": .snapshotIsolation, "PL-3": .serializable, "PL-SS": .strictSerializable,
  ]

  /// Returns the level that has this name, here or in Elle.
  package init?(named name: String) {
    guard let level = IsolationLevel(rawValue: name) ?? Self.synonyms[name] else { return nil }
    self = level
  }

  /// Returns a clause to follow the refusal of a name that isn't a level's.
  package static func advice(forUnknown name: String) -> String {
    // Accepting it would say ok to a level that nothing had checked.
    name == "monotonic-atomic-view"
      ? "; netsplit can't check that level, but read-committed is weaker, and consistent-view is stronger"
      : didYouMean(name, among: allCases.map(\.rawValue))
  }

  /// What the order of transactions has to satisfy. It's nil if the level allows any anti-dependency, since
  /// then it's enough to put the writes in the order that information flowed.
  var orderRules: OrderRules? {
    switch self {
    case .readUncommitted, .readCommitted: nil
    case .consistentView: OrderRules(cycles: .withOneRW, timing: .none)
    case .snapshotIsolation: OrderRules(cycles: .withoutAdjacentRW, timing: .none)
    case .strongSessionSnapshotIsolation: OrderRules(cycles: .withoutAdjacentRW, timing: .session)
    case .strongSnapshotIsolation: OrderRules(cycles: .withoutAdjacentRW, timing: .realTime)
    case .repeatableRead, .serializable: OrderRules(cycles: .all, timing: .none)
    case .strongSessionSerializable: OrderRules(cycles: .all, timing: .session)
    case .strictSerializable: OrderRules(cycles: .all, timing: .realTime)
    }
  }

  /// Whether this level forbids the anomaly.
  package func forbids(_ anomaly: Anomaly) -> Bool {
    guard let rules = orderRules else {
      return switch anomaly {
      case .garbageRead, .duplicateElements, .g0, .incompatibleOrder, .futureRead, .cyclicVersions: true
      case .dirtyUpdate, .g1a, .g1b, .g1c: self == .readCommitted
      default: false
      }
    }
    return switch anomaly {
    case .gNonadjacent: rules.cycles != .withOneRW
    case .g2Item: rules.cycles == .all
    case .g0Process, .g1cProcess, .gSingleProcess, .gNonadjacentProcess: rules.timing != .none
    case .g2ItemProcess: rules.timing != .none && rules.cycles == .all
    case .g0Realtime, .g1cRealtime, .gSingleRealtime, .gNonadjacentRealtime: rules.timing == .realTime
    case .g2ItemRealtime: rules.timing == .realTime && rules.cycles == .all
    default: true
    }
  }
}
