import Checkers
import Engine

/// Jepsen's `set-full` checker, which tracks each element of a grow-only set across all reads.
///
/// An element becomes *known* when its `add` is acknowledged or a read returns it. At the end of the history,
/// each element is classified as:
/// - *stable*: some read includes it, and so does every read invoked later. A stable element is also *stale*
///   if a read invoked after it became known omits it.
/// - *lost*: a read invoked after the element became known omits it, and no later read includes it.
/// - *never read*: neither of the above.
///
/// Source: `jepsen.checker/set-full`, with two differences: an element that's added twice keeps its first
/// acknowledgment, and a stale read counts even if it's less than a millisecond late.
package struct SetFull: Sendable {
  /// Whether a stale element is a violation. Lost and duplicated elements are always violations.
  package let isLinearizable: Bool

  package init(isLinearizable: Bool) { self.isLinearizable = isLinearizable }

  /// Checks each key as a separate set. The verdict is `unknown` if time runs out, or if there are no
  /// violations but some set has no stable elements.
  ///
  /// - Complexity: O(elements × reads) per key.
  /// - Throws: `ModelError` if an operation is neither `add` nor `read`, or a read doesn't return a list.
  package func check(_ history: History, within bounds: Bounds = Bounds()) throws(ModelError) -> Report {
    var keys = Interner<Value?>()
    var sets: [ElementTimelines] = []
    for (index, call) in history.calls.enumerated() {
      let keyIndex = keys.intern(call.key)
      if keyIndex == sets.count { sets.append(ElementTimelines(history)) }
      try sets[keyIndex].record(callAt: index)
    }
    var report = Report(.ok)
    for index in sets.indices {
      guard sets[index].processReads(until: bounds.hasTimedOut) else {
        return Report(.unknown, unknownReason: "the check timed out")
      }
      let key = keys.elements[index]
      report.findings += findings(sets[index], key: key, history)
      if report.unknownReason == nil, !sets[index].elements.contains(where: { $0.status.isStable }) {
        report.unknownReason =
          (key.map { "key \($0.reportText): " } ?? "") + "no added element shows up in a final read"
      }
    }
    let violations = report.findings.filter { !$0.isAllowed }
    report.findings = violations + report.findings.filter(\.isAllowed)
    if !violations.isEmpty {
      report.verdict = .notOk
      report.unknownReason = nil
    } else if report.unknownReason != nil {
      report.verdict = .unknown
    }
    report.counts = Self.counts(of: sets)
    return report
  }

  private static func counts(of sets: [ElementTimelines]) -> [Report.Count] {
    let statuses = sets.flatMap { $0.elements.map(\.status) }
    return [
      Report.Count("attempted", statuses.count),
      Report.Count("stable", statuses.count(where: \.isStable)),
      Report.Count("lost", statuses.count { $0 == .lost }),
      Report.Count("stale", statuses.count { $0 == .stale }),
      Report.Count("never-read", statuses.count { $0 == .neverRead }),
      Report.Count("duplicated", sets.reduce(0) { $0 + $1.duplicates.count }),
    ]
  }

  private func findings(_ set: ElementTimelines, key: Value?, _ history: History) -> [Finding] {
    // Combines all the elements with the same problem into one finding, using the first as the example.
    func finding(
      _ name: String, _ occurrences: [ElementTimelines.Evidence], isAllowed: Bool, _ suffix: String
    ) -> Finding? {
      guard let first = occurrences.first else { return nil }
      let maxExamples = 10
      let examples = occurrences.prefix(maxExamples).map(\.element.reportText).joined(separator: ", ")
      let list =
        occurrences.count > maxExamples ? "\(examples) and \(occurrences.count - maxExamples) more" : examples
      let element = first.element.reportText
      let observation =
        first.confirmingCall.map { "lacks \(element) although \(history.summary(of: $0)) had completed" }
        ?? "has \(element)"
      var finding = Finding(
        name, key: key, calls: [first.confirmingCall, first.read].compactMap { $0 },
        "\(list); \(history.summary(of: first.read)) \(observation)\(suffix)")
      finding.isAllowed = isAllowed
      return finding
    }
    return [
      finding("lost", set.evidence(of: .lost), isAllowed: false, ", and no later read has it"),
      finding("duplicated", set.duplicates, isAllowed: false, " more than once"),
      finding("stale", set.evidence(of: .stale), isAllowed: !isLinearizable, ", but later reads have it"),
      // Allowed, because the set may not have been empty when the test started. Jepsen ignores these too.
      finding("unexpected", set.unexpectedElements, isAllowed: true, ", which was never added"),
    ].compactMap { $0 }
  }
}
