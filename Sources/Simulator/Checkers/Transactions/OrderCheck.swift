import Engine
import OrderedCollections

/// Settles whether the writes whose order the reads don't reveal can be put in one that a level allows.
///
/// It assumes that the history has none of the anomalies that `ReadChecker` finds.
struct OrderCheck {
  /// What the check concluded.
  enum Outcome {
    case valid
    case invalid(FoundAnomaly)
    case gaveUp
  }

  private let history: TransactionHistory
  private let lists: ListVersions?
  private let rules: OrderRules
  private let bounds: Bounds
  private(set) var steps: Int = 0

  init(_ history: TransactionHistory, lists: ListVersions?, rules: OrderRules, within bounds: Bounds) {
    self.history = history
    self.lists = lists
    self.rules = rules
    self.bounds = bounds
  }

  mutating func run() -> Outcome {
    // A transaction whose outcome nobody saw is best explained by saying that it never happened.
    let members = history.transactions.indices.filter { history.transactions[$0].status == .committed }
    // Most databases keep to more than they promise, and stricter rules leave far fewer orders to try.
    let shortSearch = min(bounds.steps / 8, 100_000 + 5_000 * members.count)
    for stricter in rules.stricter where search(members, stricter, maxSteps: shortSearch) == .found {
      return .valid
    }
    switch search(members, rules, maxSteps: .max) {
    case .found: return .valid
    case .gaveUp: return .gaveUp
    case .impossible: return .invalid(anomaly(among: minimized(members)))
    }
  }

  private mutating func search(_ members: [Int], _ rules: OrderRules, maxSteps: Int)
    -> VersionOrderSearch.Outcome
  {
    var limits = bounds
    limits.steps = min(maxSteps, bounds.steps - steps)
    let polygraph = Polygraph(history, members: members, lists: lists, rules: rules)
    let result = VersionOrderSearch.run(on: polygraph, within: limits)
    steps += result.steps + history.keys.count
    return result.outcome
  }

  /// Drops ever smaller groups of transactions, as long as the rest still have no order.
  private mutating func minimized(_ members: [Int]) -> [Int] {
    let maxSteps = steps + 100_000
    let lastStep = min(bounds.steps, 40 * maxSteps)
    var kept = members
    var size = kept.count
    repeat {
      size = (size + 1) / 2
      var start = 0
      while start < kept.count, steps < lastStep, !bounds.hasTimedOut() {
        let rest = Array(kept[..<start] + kept.dropFirst(start + size))
        if search(rest, rules, maxSteps: maxSteps) == .impossible { kept = rest } else { start += size }
      }
    } while size > 1
    return kept
  }

  private func anomaly(among members: [Int]) -> FoundAnomaly {
    let maxClauses = 6
    let memberSet = Set(members)
    let clauses = members.filter { history.call(of: $0).outcome == .ok }.compactMap { reader -> String? in
      let reads = history.transactions[reader].steps.compactMap { step -> String? in
        guard !step.isWrite else { return nil }
        guard let element = step.elements.last else { return history.describeRead(step) }
        guard let writer = history.committedWriter(of: element), writer != reader, memberSet.contains(writer)
        else { return nil }
        return "\(history.describeRead(step)) (from \(history.name(of: writer)))"
      }
      return reads.isEmpty ? nil : "\(history.name(of: reader)) read \(listed(OrderedSet(reads).elements))"
    }
    let names = members.count > maxClauses ? "these transactions" : listed(members.map(history.name))
    let timing =
      switch rules.timing {
      case .realTime: " that agrees with real time"
      case .session: " that agrees with each client's own order"
      case .none: ""
      }
    let reads = (clauses.count > maxClauses ? clauses.prefix(maxClauses) + ["and so on"] : clauses)
    return FoundAnomaly(
      anomaly: .noValidOrder, transactions: members,
      explanation: (reads.isEmpty ? "" : reads.joined(separator: "; ") + ". ")
        + "No order of \(names)\(timing) explains what was read, whichever of their writes came first.")
  }
}
