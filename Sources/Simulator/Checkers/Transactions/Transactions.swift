import Engine

/// Checks transaction isolation by searching a history for dependency cycles. If there are none, it searches
/// for an order of the writes that explains every read, since the history may not reveal the real one.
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

  /// Returns what every finding calls a transaction, given its index in `History.calls`. The first is T1.
  package static func name(ofCall index: Int) -> String { "T\(index + 1)" }

  /// Finds the anomalies in a history, and marks whether the isolation level allows each one.
  ///
  /// The report has one example per anomaly: the shortest cycle that it finds or, for anomalies that aren't
  /// cycles, the first instance. A process or real-time variant is reported only if the base anomaly doesn't
  /// occur.
  ///
  /// - Parameter initial: A register's value before its first write. Lists always start out empty.
  /// - Throws: `TransactionError` if a call isn't a valid transaction of this kind.
  package static func check(
    _ history: History, as kind: Kind, isolation: IsolationLevel = .strictSerializable,
    initial: Value = .none, within bounds: Bounds = Bounds()
  ) throws(TransactionError) -> Report {
    let indexedHistory = try TransactionHistory(
      history, as: kind, initial: initial, allowsDirtyReads: isolation == .readUncommitted)
    let lists = kind == .listAppend ? ListVersions(indexedHistory) : nil
    let registers = kind == .register ? RegisterVersions(indexedHistory, within: bounds) : nil
    var anomalies = ReadChecker(indexedHistory).anomalies
    for instance in (lists?.anomalies ?? registers?.anomalies)?.all ?? [] { anomalies.add(instance) }
    var graph = DependencyGraph(transactionCount: indexedHistory.transactions.count)
    lists?.addDependencies(to: &graph)
    registers?.addDependencies(to: &graph)
    if history.hasRealTimeOrder { registers?.addRealTimeDependencies(to: &graph) }
    graph.addOrderingEdges(from: indexedHistory)
    graph.seal()

    var search = CycleSearch(graph)
    let forbidden = Anomaly.allCases.filter(isolation.forbids)
    var unknownReason = missingInformation(in: indexedHistory, for: isolation)
    if !search.addCycles(of: forbidden, to: &anomalies, kind, bounds) {
      unknownReason = "The search for cycles timed out."
    }
    var steps = 0
    if var rules = isolation.orderRules, !anomalies.all.contains(where: isolation.forbids) {
      if rules.timing == .realTime, !history.hasRealTimeOrder {
        rules = OrderRules(cycles: rules.cycles, timing: .session)
      }
      var check = OrderCheck(indexedHistory, lists: lists, rules: rules, within: bounds)
      switch check.run() {
      case .valid: break
      case .invalid(let instance): anomalies.add(instance)
      case .gaveUp:
        unknownReason =
          unknownReason ?? "There's no cycle, but the search for an order of the writes reached its limit."
      }
      steps = check.steps
    }
    // These can't change the verdict, so they come last, and only get a short search.
    let allowed = Anomaly.allCases.filter { !isolation.forbids($0) }
    _ = search.addCycles(of: allowed, to: &anomalies, kind, maxSteps: 500_000, bounds)
    let explainer = AnomalyExplainer(history: indexedHistory, lists: lists, registers: registers)
    var report = report(anomalies.all, isolation, explainer, unknownReason: unknownReason)
    report.steps = steps
    return report
  }

  /// Returns why the history can't be called ok even if it has no anomaly, or nil if it can.
  private static func missingInformation(in history: TransactionHistory, for isolation: IsolationLevel)
    -> String?
  {
    if history.hasUnknownWrites, let element = history.elements.firstIndex(where: { $0.writer == nil }) {
      return "\(history.describeElement(element)) was read, which only a transaction whose operations "
        + "weren't recorded could have written."
    }
    if let rules = isolation.orderRules, rules.timing == .realTime, !history.base.hasRealTimeOrder {
      let weaker: IsolationLevel =
        rules.cycles == .all ? .strongSessionSerializable : .strongSessionSnapshotIsolation
      return "The history has results but no invocations, which \(isolation.rawValue) depends on. "
        + "To check the rest, pass --consistency \(weaker.rawValue)."
    }
    guard let rules = isolation.orderRules, rules.timing != .none,
      let untimed = history.acknowledgedTransactions.first(where: { history.call(of: $0).returned == nil })
    else { return nil }
    let weaker: IsolationLevel = rules.cycles == .all ? .serializable : .snapshotIsolation
    return
      "\(history.name(of: untimed)) has no process or invocation, which \(isolation.rawValue) depends on. "
      + "To check the rest, pass --consistency \(weaker.rawValue)."
  }

  /// Builds a report that lists violations before allowed anomalies, each in order of severity.
  private static func report(
    _ instances: [FoundAnomaly], _ isolation: IsolationLevel, _ explainer: AnomalyExplainer,
    unknownReason: String?
  ) -> Report {
    var violations: [Finding] = []
    var allowedFindings: [Finding] = []
    for anomaly in Anomaly.allCases {
      for instance in instances where instance.anomaly == anomaly {
        if isolation.forbids(instance) {
          violations.append(explainer.finding(for: instance, isAllowed: false))
        } else {
          allowedFindings.append(explainer.finding(for: instance, isAllowed: true))
        }
      }
    }
    if !violations.isEmpty { return Report(.notOk, violations + allowedFindings) }
    return Report(
      unknownReason == nil ? .ok : .unknown, allowedFindings, unknownReason: unknownReason)
  }
}

extension IsolationLevel {
  fileprivate func forbids(_ instance: FoundAnomaly) -> Bool {
    instance.isAlwaysForbidden || forbids(instance.anomaly)
  }
}

extension CycleSearch {
  /// Searches for those of the `wanted` anomalies that take the form of a cycle.
  ///
  /// - Returns: False if time or steps ran out first.
  fileprivate mutating func addCycles(
    of wanted: [Anomaly], to anomalies: inout FoundAnomalies, _ kind: Transactions.Kind, maxSteps: Int = .max,
    _ bounds: Bounds
  ) -> Bool {
    var isComplete = true
    for anomaly in wanted {
      guard let (pattern, subsumingAnomalies) = anomaly.cyclePattern(for: kind),
        !subsumingAnomalies.contains(where: anomalies.contains)
      else { continue }
      switch shortestCycle(matching: pattern, maxSteps: maxSteps, within: bounds) {
      case .found(let hops), .timedOut(let hops?):
        anomalies.add(FoundAnomaly(anomaly: anomaly, transactions: hops.map(\.from), cycle: hops))
      case .notFound: continue
      case .timedOut(nil):
        isComplete = false
        if bounds.hasTimedOut() { return false }
      }
    }
    return isComplete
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
    if history.base.hasRealTimeOrder { link(committedTransactions, .realtime) }
    var transactionsByProcess = [[Int]](repeating: [], count: history.base.processes.count)
    for member in committedTransactions {
      transactionsByProcess[history.call(of: member).process].append(member)
    }
    for members in transactionsByProcess { link(members, .process) }
  }
}
