import Checkers
import Console

/// The result for one history, for people and for programs.
struct HistoryReport: Encodable {
  struct Operation: Encodable {
    let index: Int
    let process: String
    let words: String
    let line: Int?
    /// The state of the model after the operation, if the operation is in an order.
    var state: String?

    init(_ call: Int, _ history: History, state: String? = nil) {
      index = call
      process = history.processes[history.calls[call].process]
      words = history.calls[call].words
      line = history.calls[call].line
      self.state = state
    }
    /// The place of the operation: `line 12`, or its number if it comes from no file.
    var place: String { line.map { "line \($0)" } ?? "operation \(index)" }
    var text: String { shortened(words, to: 60) + " by \(process)" }
  }
  struct StuckLinearization: Encodable { let order: [Operation], stuck: Operation }
  struct Edge: Encodable { let from: Operation, to: Operation, kind: String, reason: String }
  struct Finding: Encodable {
    let name: String
    let key: JSONValue?
    let sentence: String
    let isAllowed: Bool
    let calls: [Operation]
    let linearization: StuckLinearization?
    let cycle: [Edge]
  }
  let file: String
  let model: String
  let consistency: String
  let verdict: String
  let steps: Int
  let obstacle: String?
  let assumption: String?
  let notes: [String]
  let findings: [Finding]
  /// The counts of `set-full` and `bank` by name; nil for other models.
  let counts: [String: Int]?
  /// The same counts as one line, in the checker's order.
  private let summary: String?

  init(file: String, _ check: HistoryCheck, _ question: HistoryQuestion) {
    let report = check.report
    self.file = file
    model = question.model
    consistency = question.consistency
    verdict = report.verdict.rawValue
    steps = report.steps
    obstacle = report.obstacle
    assumption = check.assumption
    notes = check.notes
    findings = report.findings.map { Finding($0, check.history) }
    let pairs = report.counts.map { ($0.name, $0.value) }
    counts = pairs.isEmpty ? nil : Dictionary(uniqueKeysWithValues: pairs)
    summary = pairs.isEmpty ? nil : pairs.map { "\($0): \($1)" }.joined(separator: ", ")
  }

  /// The maximum number of findings, and of steps of an order, that people see.
  private static let mostFindings = 10
  private static let mostSteps = 8

  /// A line with the verdict, then the notes and the findings.
  var lines: [String] {
    let steps = steps > 0 ? " (\(steps) steps)" : ""
    let shown = findings.prefix(Self.mostFindings).flatMap { $0.lines(mostSteps: Self.mostSteps) }
    let rest = findings.count - Self.mostFindings
    let reason = (assumption.map { " \($0)" } ?? "") + (obstacle.map { ": \($0)" } ?? "")
    let head = ["\(file): \(verdict)\(reason)\(steps)"] + (summary.map { ["  \($0)"] } ?? [])
    return head + notes.map { "  note: \($0)" } + shown
      + (rest > 0 ? ["  and \(rest) more; --json prints all"] : [])
  }
}

extension HistoryReport.Finding {
  init(_ finding: Finding, _ history: History) {
    name = finding.name
    sentence = finding.sentence
    isAllowed = finding.isAllowed
    key = finding.key.map(JSONValue.init)
    calls = finding.calls.map { HistoryReport.Operation($0, history) }
    linearization = finding.linearization.map { linearization in
      HistoryReport.StuckLinearization(
        order: linearization.order.map { HistoryReport.Operation($0.call, history, state: $0.state) },
        stuck: HistoryReport.Operation(linearization.stuck, history))
    }
    cycle = finding.cycle.map { edge in
      HistoryReport.Edge(
        from: HistoryReport.Operation(edge.from, history), to: HistoryReport.Operation(edge.to, history),
        kind: edge.kind.rawValue, reason: edge.reason)
    }
  }

  func lines(mostSteps: Int) -> [String] {
    var lines = ["  \(name)\(isAllowed ? " (allowed)" : ""): \(sentence)"]
    if let linearization, !linearization.order.isEmpty {
      let last = linearization.order.suffix(mostSteps)
      lines.append(
        "    the longest valid order" + (last.count < linearization.order.count ? " ends" : ""))
      let width = (last.map(\.text.count).max() ?? 0) + 2
      for step in last {
        let state = shortened(step.state ?? "", to: 40)
        lines.append("      \(step.place.padded(to: 11))\(step.text.padded(to: width))then \(state)")
      }
      lines.append("    can't be followed by")
      lines.append("      \(linearization.stuck.place.padded(to: 11))\(linearization.stuck.text)")
    } else {
      for call in calls.prefix(mostSteps) { lines.append("      \(call.place.padded(to: 11))\(call.text)") }
    }
    for edge in cycle {
      lines.append("    \(edge.from.place) before \(edge.to.place) (\(edge.kind)): \(edge.reason)")
    }
    return lines
  }
}

/// The text, cut off if it is longer than `width`.
private func shortened(_ text: String, to width: Int) -> String {
  text.count > width ? text.prefix(width - 3) + "..." : text
}
