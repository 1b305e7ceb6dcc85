import Checkers
import Engine

/// Checks histories of transactions by searching for cycles of dependencies.
///
/// Every call must be a `txn`. Its input is a list of operations: `[append KEY VALUE]` or `[w KEY VALUE]`,
/// and `[r KEY nil]`. The output of an `ok` call is the same list with the values that were read. Every key
/// begins as nil or as the empty list, and a value may be written to a key only once.
///
/// Source: Adya, Weak Consistency, PhD thesis, MIT 1999, chapters 3 and 4; Kingsbury & Alvaro, Elle:
/// Inferring Isolation Anomalies from Experimental Observations, VLDB 2020.
package enum Transactions {
  package enum Kind: String, CaseIterable, Sendable {
    case listAppend = "list-append"
    case register = "rw-register"
  }

  /// Finds the anomalies that an isolation level forbids, and those that it allows. The report has one
  /// example of each: the shortest cycle, or the first case found if the anomaly is no cycle. It has a
  /// variant for processes or real time only if the plain anomaly does not occur.
  ///
  /// - Parameter initial: the value of a register before the first write. A list is empty at first.
  /// - Throws: `TransactionError` when a call is no transaction of this kind.
  package static func check(
    _ history: History, as kind: Kind, proscribing level: IsolationLevel = .strictSerializable,
    initial: Value = .none, within bounds: Bounds = Bounds()
  ) throws(TransactionError) -> Report {
    let numbered = try TransactionHistory(history, as: kind, initial: initial)
    var graph = DependencyGraph(transactions: numbered.transactions.count)
    var lists: ListVersions?
    var anomalies = FoundAnomalies()
    for found in Reads(numbered).anomalies.all { anomalies.add(found) }
    switch kind {
    case .listAppend:
      let versions = ListVersions(numbered)
      versions.link(in: &graph)
      for found in versions.anomalies.all { anomalies.add(found) }
      lists = versions
    case .register:
      let versions = RegisterVersions(numbered, within: bounds)
      versions.link(in: &graph)
      for found in versions.anomalies.all { anomalies.add(found) }
      versions.linkInTime(in: &graph)
    }
    let isEmpty = !graph.hasData && !history.calls.isEmpty
    graph.linkCalls(of: numbered)
    graph.seal()
    let isOver = addCycles(&anomalies, graph, kind, level, bounds)
    return report(
      anomalies.all, level, TransactionWords(history: numbered, lists: lists),
      obstacle: isOver ? .timeIsOver : isEmpty ? .nothingDepends : nil)
  }

  private enum Obstacle: String {
    case timeIsOver = "The search for cycles timed out."
    case nothingDepends = "No transaction depends on another, so there's nothing to check."
  }

  private static func report(
    _ all: [FoundAnomaly], _ level: IsolationLevel, _ words: TransactionWords, obstacle: Obstacle?
  ) -> Report {
    let severity = Anomaly.allCases
    var wrong: [Finding] = []
    var allowed: [Finding] = []
    for anomaly in severity {
      for found in all where found.anomaly == anomaly {
        let isWrong = level.proscribes(anomaly) || found.implied.map(level.proscribes) ?? false
        let finding = words.finding(found, allowed: !isWrong)
        if isWrong { wrong.append(finding) } else { allowed.append(finding) }
      }
    }
    let verdict: Verdict = !wrong.isEmpty ? .notOk : obstacle != nil ? .unknown : .ok
    return Report(verdict, wrong + allowed, obstacle: verdict == .unknown ? obstacle?.rawValue : nil)
  }

  /// Searches for the anomalies that are cycles. Returns whether the time limit passed before the search for
  /// the forbidden ones was complete.
  private static func addCycles(
    _ anomalies: inout FoundAnomalies, _ graph: DependencyGraph, _ kind: Kind, _ level: IsolationLevel,
    _ bounds: Bounds
  ) -> Bool {
    var search = CycleSearch(graph)
    // The forbidden anomalies come first, because the time may not be enough for the others.
    for isProscribed in [true, false] {
      for anomaly in Anomaly.allCases where level.proscribes(anomaly) == isProscribed {
        guard let (pattern, plainer) = anomaly.cycle(in: kind), !plainer.contains(where: anomalies.has) else {
          continue
        }
        let hops: [CycleSearch.Hop]
        switch search.shortest(pattern, within: bounds) {
        case .found(let cycle): hops = cycle
        case .none: continue
        case .outOfTime(let cycle?): hops = cycle
        case .outOfTime(nil): return isProscribed
        }
        anomalies.add(FoundAnomaly(anomaly: anomaly, transactions: hops.map(\.from), cycle: hops))
      }
    }
    return false
  }
}

extension Anomaly {
  /// The pattern of the anomaly, and the anomalies that make it redundant; nil when the anomaly is no cycle.
  fileprivate func cycle(in kind: Transactions.Kind) -> (CyclePattern, plainer: [Anomaly])? {
    let time: DependencyGraph.Kind = kind == .register ? [.realtime, .timed] : .realtime
    return switch self {
    case .g0: (CyclePattern(shape: .writes, variant: []), [])
    case .g1c: (CyclePattern(shape: .information, variant: []), [])
    case .gSingle: (CyclePattern(shape: .single, variant: []), [])
    case .gNonadjacent: (CyclePattern(shape: .nonadjacent, variant: []), [])
    case .g2Item: (CyclePattern(shape: .adjacent, variant: []), [])
    case .g0Process: (CyclePattern(shape: .writes, variant: .process), [.g0])
    case .g1cProcess: (CyclePattern(shape: .information, variant: .process), [.g1c])
    case .gSingleProcess: (CyclePattern(shape: .single, variant: .process), [.gSingle])
    case .gNonadjacentProcess: (CyclePattern(shape: .nonadjacent, variant: .process), [.gNonadjacent])
    case .g2ItemProcess: (CyclePattern(shape: .adjacent, variant: .process), [.g2Item])
    case .g0Realtime: (CyclePattern(shape: .writes, variant: time), [.g0, .g0Process])
    case .g1cRealtime: (CyclePattern(shape: .information, variant: time), [.g1c, .g1cProcess])
    case .gSingleRealtime: (CyclePattern(shape: .single, variant: time), [.gSingle, .gSingleProcess])
    case .gNonadjacentRealtime:
      (CyclePattern(shape: .nonadjacent, variant: time), [.gNonadjacent, .gNonadjacentProcess])
    case .g2ItemRealtime: (CyclePattern(shape: .adjacent, variant: time), [.g2Item, .g2ItemProcess])
    default: nil
    }
  }
}

extension DependencyGraph {
  /// Links each transaction to those that began after it had ended, in real time and within its process. A
  /// transaction without an answer may have taken effect later, so it precedes nothing.
  fileprivate mutating func linkCalls(of history: TransactionHistory) {
    let committed = history.transactions.indices.filter { history.transactions[$0].fate == .committed }
    func link(_ members: [Int], _ kind: Kind) {
      let sorted = members.sorted { (history.call($0).invoked, $0) < (history.call($1).invoked, $1) }
      let row = Row(sorted, in: &self)
      for member in sorted where history.call(member).outcome == .ok {
        guard let end = history.call(member).returned else { continue }
        let first = sorted.partitioningIndex { history.call($0).invoked > end }
        row.link(member, first..<sorted.count, kind, Label(), in: &self)
      }
    }
    link(committed, .realtime)
    var byProcess = [[Int]](repeating: [], count: history.base.processes.count)
    for member in committed { byProcess[history.call(member).process].append(member) }
    for members in byProcess { link(members, .process) }
  }
}
