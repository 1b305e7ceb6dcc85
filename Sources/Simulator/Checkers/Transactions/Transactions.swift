import Engine

/// Checks transaction isolation by searching a history for dependency cycles.
///
/// Every call must be a `txn` whose input is a list of micro-operations: `[r KEY nil]`, and either
/// `[append KEY VALUE]` or `[w KEY VALUE]`. A successful call's output is the same list with the read values
/// filled in. Keys start out as nil or as an empty list, and a value may be written to a given key only once.
///
/// Sources: Adya, Weak Consistency, PhD thesis, MIT 1999, chapters 3 and 4; Kingsbury & Alvaro, Elle:
/// Inferring Isolation Anomalies from Experimental Observations, VLDB 2020.
package enum Transactions {
  /// The data type that the transactions operate on, named after the corresponding Elle workload.
  package enum Kind: String, CaseIterable, Sendable {
    case listAppend = "list-append"
    case register = "rw-register"
  }

  /// Finds the anomalies in a history, and marks whether the isolation level allows each one.
  ///
  /// The report has one example per anomaly: the shortest cycle or, for anomalies that aren't cycles, the
  /// first instance found. A process or real-time variant is reported only if the base anomaly doesn't occur.
  ///
  /// - Parameter initial: A register's value before its first write. Lists always start out empty.
  /// - Throws: `TransactionError` if a call isn't a valid transaction of this kind.
  package static func check(
    _ history: History, as kind: Kind, isolation: IsolationLevel = .strictSerializable,
    initial: Value = .none, within bounds: Bounds = Bounds()
  ) throws(TransactionError) -> Report {
    let indexedHistory = try TransactionHistory(history, as: kind, initial: initial)
    var graph = DependencyGraph(transactionCount: indexedHistory.transactions.count)
    var listVersions: ListVersions?
    var anomalies = FoundAnomalies()
    for instance in ReadChecker(indexedHistory).anomalies.all { anomalies.add(instance) }
    switch kind {
    case .listAppend:
      let versions = ListVersions(indexedHistory)
      versions.addDependencies(to: &graph)
      for instance in versions.anomalies.all { anomalies.add(instance) }
      listVersions = versions
    case .register:
      let versions = RegisterVersions(indexedHistory, within: bounds)
      versions.addDependencies(to: &graph)
      for instance in versions.anomalies.all { anomalies.add(instance) }
      versions.addRealTimeDependencies(to: &graph)
    }
    let lacksDependencies = !graph.hasDataEdges && !history.calls.isEmpty
    graph.addOrderingEdges(from: indexedHistory)
    graph.seal()
    let didTimeOut = addCycles(&anomalies, graph, kind, isolation, bounds)
    let unknownReason: UnknownReason? =
      if didTimeOut {
        .timedOut
      } else if lacksDependencies {
        .noDependencies
      } else {
        nil
      }
    return report(
      anomalies.all, isolation, AnomalyExplainer(history: indexedHistory, lists: listVersions),
      unknownReason: unknownReason)
  }

  /// Why a check that found no violations is inconclusive.
  private enum UnknownReason: String {
    case timedOut = "The search for cycles timed out."
    case noDependencies = "No transaction depends on another, so there's nothing to check."
  }

  /// Builds a report that lists violations before allowed anomalies, each in order of severity.
  private static func report(
    _ instances: [FoundAnomaly], _ isolation: IsolationLevel, _ explainer: AnomalyExplainer,
    unknownReason: UnknownReason?
  ) -> Report {
    var violations: [Finding] = []
    var allowedFindings: [Finding] = []
    for anomaly in Anomaly.allCases {
      for instance in instances where instance.anomaly == anomaly {
        let impliesViolation = instance.impliedAnomaly.map(isolation.forbids) ?? false
        if isolation.forbids(anomaly) || impliesViolation {
          violations.append(explainer.finding(for: instance, isAllowed: false))
        } else {
          allowedFindings.append(explainer.finding(for: instance, isAllowed: true))
        }
      }
    }
    if !violations.isEmpty { return Report(.notOk, violations + allowedFindings) }
    return Report(
      unknownReason == nil ? .ok : .unknown, allowedFindings, unknownReason: unknownReason?.rawValue)
  }

  /// Searches for every anomaly that takes the form of a cycle.
  ///
  /// - Returns: Whether time ran out before all the forbidden anomalies had been checked.
  private static func addCycles(
    _ anomalies: inout FoundAnomalies, _ graph: DependencyGraph, _ kind: Kind, _ isolation: IsolationLevel,
    _ bounds: Bounds
  ) -> Bool {
    var search = CycleSearch(graph)
    // Look for forbidden anomalies first, in case time runs out.
    for isForbidden in [true, false] {
      for anomaly in Anomaly.allCases where isolation.forbids(anomaly) == isForbidden {
        guard let (pattern, subsumingAnomalies) = anomaly.cyclePattern(for: kind),
          !subsumingAnomalies.contains(where: anomalies.contains)
        else {
          continue
        }
        let hops: [CycleSearch.Hop]
        switch search.shortestCycle(matching: pattern, within: bounds) {
        case .found(let cycle): hops = cycle
        case .notFound: continue
        case .timedOut(let cycle?): hops = cycle
        case .timedOut(nil): return isForbidden
        }
        anomalies.add(FoundAnomaly(anomaly: anomaly, transactions: hops.map(\.from), cycle: hops))
      }
    }
    return false
  }
}

extension Anomaly {
  /// Returns the anomaly's cycle pattern, and the anomalies that make it redundant to report. Returns nil if
  /// the anomaly isn't a cycle.
  fileprivate func cyclePattern(for kind: Transactions.Kind) -> (CyclePattern, subsumingAnomalies: [Anomaly])?
  {
    let realTime: DependencyGraph.Kind = kind == .register ? [.realtime, .inferredFromTime] : .realtime
    return switch self {
    case .g0: (CyclePattern(shape: .writesOnly, variantKinds: []), [])
    case .g1c: (CyclePattern(shape: .informationFlow, variantKinds: []), [])
    case .gSingle: (CyclePattern(shape: .singleRW, variantKinds: []), [])
    case .gNonadjacent: (CyclePattern(shape: .nonadjacentRW, variantKinds: []), [])
    case .g2Item: (CyclePattern(shape: .adjacentRW, variantKinds: []), [])
    case .g0Process: (CyclePattern(shape: .writesOnly, variantKinds: .process), [.g0])
    case .g1cProcess: (CyclePattern(shape: .informationFlow, variantKinds: .process), [.g1c])
    case .gSingleProcess: (CyclePattern(shape: .singleRW, variantKinds: .process), [.gSingle])
    case .gNonadjacentProcess: (CyclePattern(shape: .nonadjacentRW, variantKinds: .process), [.gNonadjacent])
    case .g2ItemProcess: (CyclePattern(shape: .adjacentRW, variantKinds: .process), [.g2Item])
    case .g0Realtime: (CyclePattern(shape: .writesOnly, variantKinds: realTime), [.g0, .g0Process])
    case .g1cRealtime: (CyclePattern(shape: .informationFlow, variantKinds: realTime), [.g1c, .g1cProcess])
    case .gSingleRealtime:
      (CyclePattern(shape: .singleRW, variantKinds: realTime), [.gSingle, .gSingleProcess])
    case .gNonadjacentRealtime:
      (CyclePattern(shape: .nonadjacentRW, variantKinds: realTime), [.gNonadjacent, .gNonadjacentProcess])
    case .g2ItemRealtime:
      (CyclePattern(shape: .adjacentRW, variantKinds: realTime), [.g2Item, .g2ItemProcess])
    default: nil
    }
  }
}

extension DependencyGraph {
  /// Adds the real-time and process edges, from each transaction to those invoked after it completed. A
  /// transaction without a response could take effect at any later time, so it has no outgoing edges of these
  /// kinds.
  fileprivate mutating func addOrderingEdges(from history: TransactionHistory) {
    let committedTransactions = history.transactions.indices.filter {
      history.transactions[$0].status == .committed
    }
    func link(_ members: [Int], _ kind: Kind) {
      let sortedMembers = members.sorted {
        (history.call(of: $0).invoked, $0) < (history.call(of: $1).invoked, $1)
      }
      let tree = SegmentTree(sortedMembers, in: &self)
      for member in sortedMembers where history.call(of: member).outcome == .ok {
        guard let completion = history.call(of: member).returned else { continue }
        let firstLater = sortedMembers.partitioningIndex { history.call(of: $0).invoked > completion }
        tree.link(member, firstLater..<sortedMembers.count, kind, Label(), in: &self)
      }
    }
    link(committedTransactions, .realtime)
    var transactionsByProcess = [[Int]](repeating: [], count: history.base.processes.count)
    for member in committedTransactions {
      transactionsByProcess[history.call(of: member).process].append(member)
    }
    for members in transactionsByProcess { link(members, .process) }
  }
}
