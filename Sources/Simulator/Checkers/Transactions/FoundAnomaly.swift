/// An instance of an anomaly, with evidence that refers to transactions and keys by index. `AnomalyExplainer`
/// turns it into a readable finding.
struct FoundAnomaly {
  var anomaly: Anomaly
  var key: Int?
  /// The transactions involved, which the explanation calls T1, T2 and so on.
  var transactions: [Int]
  /// Empty if the explanation should be generated from `cycle`.
  var explanation = ""
  var cycle: [CycleSearch.Hop] = []
  /// Another anomaly that must also be present, even though we can't identify its edges.
  var impliedAnomaly: Anomaly?
}

/// Collects the first instance of each anomaly, in order of discovery.
struct FoundAnomalies {
  private(set) var all: [FoundAnomaly] = []

  func contains(_ anomaly: Anomaly) -> Bool { all.contains { $0.anomaly == anomaly } }

  mutating func add(_ instance: FoundAnomaly) {
    if !contains(instance.anomaly) { all.append(instance) }
  }
}
