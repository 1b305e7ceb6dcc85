import Checkers
import Console
import Engine
import TextLayout

/// The result of checking one history, printed as text or as JSON.
struct HistoryReport: Encodable {
  /// An operation that a finding refers to.
  struct Operation: Encodable {
    let index: Int
    let process: String
    /// The operation as text, such as `write x 2`.
    let summary: String
    let line: Int?
    /// What the findings call a transaction, such as T3.
    let name: String?
    /// Where to find the operation: `line 12`, or its 0-based index (`operation 3`) if a line won't tell.
    let location: String
    /// The model's state after this operation. It's only set for the operations in a linearization.
    var state: String?

    private enum CodingKeys: String, CodingKey {
      case index, process, line, name, state
      case summary = "words"
    }

    init(_ index: Int, _ history: History, state: String? = nil) {
      let call = history.calls[index]
      self.index = index
      process = history.processes[call.process]
      summary = call.summary
      line = call.line
      name = call.function == "txn" ? Transactions.name(ofCall: index) : nil
      let sharesLine = [index - 1, index + 1].contains { history.calls[ifPresent: $0]?.line == call.line }
      let place = call.line.map { "line \($0)" }
      location = (name == nil && sharesLine ? nil : place) ?? "operation \(index)"
      self.state = state
    }

    var row: [String] { [name, location, text].compactMap(\.self) }
    var text: String { "\(summary) by \(process)" }
  }

  /// The longest valid order of operations, and the operation that can't follow it.
  struct StuckLinearization: Encodable {
    let order: [Operation]
    let stuck: Operation
  }

  /// A dependency between two operations in a cycle.
  struct Edge: Encodable {
    let from: Operation
    let to: Operation
    let kind: String
    let reason: String
  }

  /// An anomaly, with the operations that demonstrate it.
  struct Finding: Encodable {
    let name: String
    let key: JSONValue?
    let explanation: String
    /// Whether the consistency model permits this anomaly.
    let isAllowed: Bool
    let calls: [Operation]
    let linearization: StuckLinearization?
    let cycle: [Edge]

    private enum CodingKeys: String, CodingKey {
      case name, key, isAllowed, calls, linearization, cycle
      case explanation = "sentence"
    }
  }

  let file: String
  let model: String
  let consistency: String
  let verdict: String
  /// The number of steps that the search took.
  let steps: Int
  /// Why the verdict is unknown, if it is.
  let unknownReason: String?
  /// What limits an ok verdict, if anything does.
  let caveat: String?
  let notes: [String]
  let findings: [Finding]

  private enum CodingKeys: String, CodingKey {
    case file, model, consistency, verdict, steps, caveat, notes, findings
    case unknownReason = "obstacle"
  }

  init(file: String, _ check: HistoryCheck, _ specification: HistorySpecification) {
    let report = check.report
    self.file = file
    model = specification.model
    consistency = specification.consistency
    verdict = report.verdict.rawValue
    steps = report.steps
    unknownReason = report.unknownReason
    caveat = check.caveat
    notes = check.notes
    findings = report.findings.map { Finding($0, check.history) }
  }

  /// The maximum number of findings in the text output. The JSON output has all of them.
  private static let maxFindings = 10
  /// The maximum number of operations that the text output lists from a valid order.
  private static let maxOperations = 8

  /// The text output: the verdict, followed by the notes and the findings.
  var lines: [String] {
    var headline = "\(file): \(verdict)"
    if let unknownReason { headline += ": \(unknownReason)" }
    if let caveat { headline += ", but \(caveat)" }
    if steps > 0 { headline += " (\(counted(steps, "step")))" }

    var lines = [headline]
    lines += notes.map { "  note: \($0)" }
    lines += findings.prefix(Self.maxFindings).flatMap { $0.lines(maxOperations: Self.maxOperations) }
    let omittedCount = findings.count - Self.maxFindings
    if omittedCount > 0 { lines.append("  and \(omittedCount) more; --json prints all") }
    return lines
  }
}

extension HistoryReport.Finding {
  private static let maxCalls: Int = 50

  init(_ finding: Finding, _ history: History) {
    name = finding.name
    explanation = finding.explanation
    isAllowed = finding.isAllowed
    key = finding.key.map(JSONValue.init)
    calls = finding.calls.map { HistoryReport.Operation($0, history) }
    linearization = finding.linearization.map { linearization in
      HistoryReport.StuckLinearization(
        order: linearization.order.map { HistoryReport.Operation($0.call, history, state: $0.state) },
        stuck: HistoryReport.Operation(linearization.stuckCall, history))
    }
    cycle = finding.cycle.map { edge in
      HistoryReport.Edge(
        from: HistoryReport.Operation(edge.from, history), to: HistoryReport.Operation(edge.to, history),
        kind: edge.kind.rawValue, reason: edge.reason)
    }
  }

  func lines(maxOperations: Int) -> [String] {
    var lines = ["  \(name)\(isAllowed ? " (allowed)" : ""): \(explanation)"]
    if let linearization, !linearization.order.isEmpty {
      let lastOperations = linearization.order.suffix(maxOperations)
      lines.append(
        "    the longest valid order" + (lastOperations.count < linearization.order.count ? " ends" : ""))
      lines += table(
        lastOperations.map { [$0.location, $0.text, "then \(shortened($0.state ?? "", to: 40))"] })
      lines.append("    can't be followed by")
      lines += table([[linearization.stuck.location, linearization.stuck.text]])
    } else {
      // Any of them could be the answer that was wrong, so none is left out lightly.
      lines += table(calls.prefix(Self.maxCalls).map(\.row))
      if calls.count > Self.maxCalls {
        lines.append("      and \(calls.count - Self.maxCalls) more; --json prints all")
      }
    }
    for edge in cycle {
      let (from, to) = (edge.from.name ?? edge.from.location, edge.to.name ?? edge.to.location)
      lines.append("    \(from) before \(to) (\(edge.kind)): \(edge.reason)")
    }
    return lines
  }

  private func table(_ rows: [[String]]) -> [String] {
    TextTable(rows, columns: [.left(calls.first?.name == nil ? 9 : 0)]).lines.map { "      " + $0 }
  }
}

/// Truncates `text` to `width` characters, ending it with "..." if anything was removed.
private func shortened(_ text: String, to width: Int) -> String {
  text.count > width ? text.prefix(width - 3) + "..." : text
}
