extension MVCCDatabase {
  /// A reason why `from` has to come before `to` in any equivalent serial order.
  ///
  /// See Adya, Liskov and O'Neil, Generalized Isolation Level Definitions, ICDE 2000.
  struct Dependency: Equatable, Sendable {
    enum Kind: Sendable {
      /// `to` replaced a version that `from` created.
      case writeWrite
      /// `to` saw a write of `from`.
      case writeRead
      /// `from` didn't see a write of `to` that affects what it read. It's also called an anti-dependency.
      case readWrite
      /// `to` asked for a lock that `from` held.
      case wait
      /// `to` tried to replace a version that `from` had already replaced.
      case denied
    }

    let kind: Kind
    let from: ID
    let to: ID
    let key: String

    init(_ kind: Kind, from: ID, to: ID, key: String) {
      self.kind = kind
      self.from = from
      self.to = to
      self.key = key
    }
  }

  /// The dependencies among the transactions that haven't aborted, starting with those between two writes.
  var dependencies: [Dependency] {
    var overwrites: [Dependency] = []
    var reads: [Dependency] = []
    let live = transactions.indices.filter { transactions[$0].abortReason == nil }
    for version in versions {
      let key = version.row.key
      let writers = [version.creator, version.deleter].compactMap(\.self).filter(live.contains)
      if writers.count == 2, writers[0] != writers[1] {
        overwrites.append(Dependency(.writeWrite, from: writers[0], to: writers[1], key: key))
      }
      for reader in live {
        for scan in transactions[reader].scans where scan.matches(version.row) {
          reads += writers.filter { $0 != reader }.map { writer in
            isCommitted(writer, in: scan.snapshot(of: key))
              ? Dependency(.writeRead, from: writer, to: reader, key: key)
              : Dependency(.readWrite, from: reader, to: writer, key: key)
          }
        }
      }
    }
    return overwrites + reads
  }

  /// Whether the committed transactions depend on each other in a cycle.
  var hasAnomaly: Bool {
    serialOrder(of: transactions.indices.filter { transactions[$0].isCommitted }) == nil
  }

  /// Whether there's a cycle among the transactions that have committed or still could.
  var hasCycle: Bool { serialOrder(of: Array(transactions.indices)) == nil }

  /// Returns an order of some transactions that respects their dependencies, or nil if those form a cycle.
  func serialOrder(of ids: [ID]) -> [ID]? {
    let dependencies = dependencies
    var remaining = ids
    var order: [ID] = []
    func isReady(_ id: ID) -> Bool { !dependencies.contains { $0.to == id && remaining.contains($0.from) } }
    while let index = remaining.firstIndex(where: isReady) { order.append(remaining.remove(at: index)) }
    return remaining.isEmpty ? order : nil
  }

  /// Returns whether serializable snapshot isolation has to abort an open transaction.
  ///
  /// Under snapshot isolation, every cycle has two read-write dependencies in a row, into a pivot and out of
  /// it, and the transaction that they lead to commits first. The victim is the pivot, unless that has
  /// committed too. See Ports and Grittner, Serializable Snapshot Isolation in PostgreSQL, VLDB 2012.
  func isInDangerousStructure(_ id: ID) -> Bool {
    guard transactions[id].level == .serializable else { return false }
    let edges = dependencies.filter { edge in
      edge.kind == .readWrite && [edge.from, edge.to].allSatisfy { transactions[$0].level == .serializable }
    }
    return edges.contains { into in
      let pivot = into.to
      guard id == (transactions[pivot].isCommitted ? into.from : pivot) else { return false }
      return edges.contains { out in
        guard out.from == pivot, let commit = transactions[out.to].commitNumber else { return false }
        return !isCommitted(pivot, in: commit - 1) && !isCommitted(into.from, in: commit - 1)
      }
    }
  }
}
