import Checkers
import Engine

/// Jepsen's `set-full` checker: follows each element of a grow-only set through all reads.
///
/// An element is *known* once its `add` is acknowledged or a read returns it. It is *stable* if some read
/// has it and no read that began later lacks it. It is *lost* if it's known, and a read that began after
/// that, and after the last read that has it, lacks it. Otherwise it was *never read*. A stable element is
/// *stale* if a read that began after it was known lacks it.
///
/// Source: `jepsen.checker/set-full`. Two differences: an element that is added twice keeps its first
/// acknowledgment, and a stale read counts even if it's less than a millisecond late.
package struct SetFull: Sendable {
  /// Whether a stale element is a violation. Lost and duplicated elements always are.
  package let isLinearizable: Bool
  package init(isLinearizable: Bool) { self.isLinearizable = isLinearizable }

  /// Checks each key as a set of its own. The verdict is `unknown` if a set has no stable element.
  ///
  /// - Complexity: O(elements × reads) for each key.
  /// - Throws: `ModelError` for an operation other than `add` and `read`, or a read that returned no list.
  package func check(_ history: History, within bounds: Bounds = Bounds()) throws(ModelError) -> Report {
    var keys = Interner<Value?>()
    var sets: [ElementTimelines] = []
    for (index, call) in history.calls.enumerated() {
      let number = keys.number(of: call.key)
      if number == sets.count { sets.append(ElementTimelines(history)) }
      try sets[number].include(index)
    }
    var report = Report(.ok)
    for index in sets.indices {
      guard sets[index].followReads(until: bounds.isTimeOver) else {
        return Report(.unknown, obstacle: "the check timed out")
      }
      let key = keys.elements[index]
      report.findings += findings(sets[index], key: key, history)
      if report.obstacle == nil, !sets[index].elements.contains(where: { $0.fate.isStable }) {
        report.obstacle =
          (key.map { "key \($0.inHistory): " } ?? "") + "no added element shows up in a final read"
      }
    }
    let violations = report.findings.filter { !$0.isAllowed }
    report.findings = violations + report.findings.filter(\.isAllowed)
    report.verdict = !violations.isEmpty ? .notOk : report.obstacle == nil ? .ok : .unknown
    if !violations.isEmpty { report.obstacle = nil }
    report.counts = Self.counts(of: sets)
    return report
  }

  private static func counts(of sets: [ElementTimelines]) -> [Report.Count] {
    let fates = sets.flatMap { $0.elements.map(\.fate) }
    return [
      Report.Count("attempted", fates.count),
      Report.Count("stable", fates.count(where: \.isStable)),
      Report.Count("lost", fates.count { $0 == .lost }),
      Report.Count("stale", fates.count { $0 == .stale }),
      Report.Count("never-read", fates.count { $0 == .neverRead }),
      Report.Count("duplicated", sets.reduce(0) { $0 + $1.duplicated.count }),
    ]
  }

  private func findings(_ set: ElementTimelines, key: Value?, _ history: History) -> [Finding] {
    /// One finding for all elements with the same problem. The first one is the example.
    func finding(
      _ name: String, _ cases: [ElementTimelines.Evidence], isAllowed: Bool, _ remark: String
    ) -> Finding? {
      guard let first = cases.first else { return nil }
      let shown = cases.prefix(10).map(\.element.inHistory).joined(separator: ", ")
      let list = cases.count > 10 ? "\(shown) and \(cases.count - 10) more" : shown
      let element = first.element.inHistory
      let fact =
        first.known.map { "lacks \(element) although \(history.words(of: $0)) had completed" }
        ?? "has \(element)"
      var finding = Finding(
        name, key: key, calls: [first.known, first.read].compactMap { $0 },
        "\(list); \(history.words(of: first.read)) \(fact)\(remark)")
      finding.isAllowed = isAllowed
      return finding
    }
    return [
      finding("lost", set.evidence(of: .lost), isAllowed: false, ", and no later read has it"),
      finding("duplicated", set.duplicated, isAllowed: false, " more than once"),
      finding("stale", set.evidence(of: .stale), isAllowed: !isLinearizable, ", but later reads have it"),
      // Jepsen ignores these, and a set may have had elements before the test began.
      finding("unexpected", set.unexpected, isAllowed: true, ", which was never added"),
    ].compactMap { $0 }
  }
}
