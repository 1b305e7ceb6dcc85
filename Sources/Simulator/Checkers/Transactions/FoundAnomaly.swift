/// An instance of an anomaly, with evidence that refers to transactions and keys by index. `AnomalyExplainer`
/// turns it into a readable finding.
struct FoundAnomaly {
  var anomaly: Anomaly
  var key: Int?
  var transactions: [Int]
  /// Empty if the explanation should be generated from `cycle`.
  var explanation = ""
  var cycle: [CycleSearch.Hop] = []
  /// Whether no database could do this, even at a level that allows other instances of the anomaly.
  var isAlwaysForbidden: Bool = false
}

/// Collects one instance of each anomaly, in order of discovery: the first, unless a later one is worse.
struct FoundAnomalies {
  private(set) var all: [FoundAnomaly] = []

  func contains(_ anomaly: Anomaly) -> Bool { all.contains { $0.anomaly == anomaly } }

  mutating func add(_ instance: FoundAnomaly) {
    guard let index = all.firstIndex(where: { $0.anomaly == instance.anomaly }) else {
      return all.append(instance)
    }
    if instance.isAlwaysForbidden, !all[index].isAlwaysForbidden { all[index] = instance }
  }
}
