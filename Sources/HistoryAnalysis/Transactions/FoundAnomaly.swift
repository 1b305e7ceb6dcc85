import Checkers

/// An anomaly with its proof, which refers to transactions by number. `TransactionWords` makes the
/// text for people.
struct FoundAnomaly {
  var anomaly: Anomaly
  var key: Int?
  /// The transactions that the sentence calls T1, T2, ..., in this order.
  var transactions: [Int]
  var sentence = ""
  var cycle: [CycleSearch.Hop] = []
  /// Another anomaly that this one proves, although its edges are unknown.
  var implied: Anomaly?
}

/// The first example of each anomaly, in the order in which they were found.
struct FoundAnomalies {
  private(set) var all: [FoundAnomaly] = []

  func has(_ anomaly: Anomaly) -> Bool { all.contains { $0.anomaly == anomaly } }

  mutating func add(_ found: FoundAnomaly) {
    if !has(found.anomaly) { all.append(found) }
  }
}
