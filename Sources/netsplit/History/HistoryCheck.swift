import Checkers
import Engine

/// Checks one history, inferring the options that the user left out, and holds the result.
struct HistoryCheck {
  private(set) var history: History
  private(set) var report = Report(.ok)
  /// What the check inferred from the history, as a phrase that follows the verdict: "with an initial value
  /// of 0".
  private(set) var assumption: String?
  /// Remarks for the user, such as which option to try next.
  private(set) var notes: [String] = []

  /// Runs the check.
  ///
  /// - Parameters:
  ///   - initial: Each key's value before the first write, or nil if the user didn't specify one.
  ///   - independent: Whether the parser has already split each `[key value]` pair (`--independent`).
  /// - Throws: A `Diagnostic` for the first operation that the model doesn't support.
  init(
    _ history: History, _ specification: HistorySpecification, initial: Value?, independent: Bool,
    within bounds: Bounds
  ) throws(Diagnostic) {
    self.history = history
    guard !history.calls.isEmpty else {
      notes = ["the history has no operations, so there's nothing to check"]
      return
    }
    if !independent, let (keyedHistory, evidenceIndex) = history.withIndependentKeys {
      self.history = keyedHistory
      let call = history.calls[evidenceIndex]
      let location = call.line.map { " in line \($0)" } ?? ""
      notes.append(
        "each value is read as [key value], as with --independent, because of \(call.summary)\(location)")
    }
    report = try specification.report(on: self.history, initial: initial, within: bounds)
    if initial == nil, report.verdict == .notOk { try tryInitialValues(specification, within: bounds) }
    if report.verdict == .ok, let reason = inconclusiveReason {
      report.verdict = .unknown
      report.unknownReason = reason
    }
  }

  /// Creates the result of a check that timed out.
  init(timedOutAfter seconds: Int) {
    history = History()
    report = Report(.unknown, unknownReason: "the check timed out")
    notes = ["the check was stopped after \(seconds) s; raise --seconds to give it longer"]
  }

  /// Why the history can't be called ok even though no violation was found, or nil if it can.
  private var inconclusiveReason: String? {
    if let call = history.calls.first(where: \.lacksValue) {
      return
        "the \(call.function) that begins in line \(call.line ?? 0) succeeded but has no \"value\" field, "
        + "so it couldn't be checked"
    }
    let hasSuccess = history.calls.contains { $0.outcome == .ok }
    return hasSuccess ? nil : "no operation succeeded, so there is nothing to check"
  }

  /// Retries a failed check with common initial values, in case the keys didn't start out empty.
  private mutating func tryInitialValues(_ specification: HistorySpecification, within bounds: Bounds)
    throws(Diagnostic)
  {
    guard specification.allowsInitialValue else { return }
    for value in candidateInitialValues {
      // Base the retry's step limit on the first attempt, so that a wrong guess can't dominate the running
      // time.
      var retryBounds = bounds
      retryBounds.steps = min(bounds.steps, 10 * report.steps + 1_000_000)
      let retryReport = try specification.report(
        on: history, initial: value, explaining: false, within: retryBounds)
      guard retryReport.verdict == .ok else { continue }
      report = retryReport
      assumption = "with an initial value of \(EDN(value: value))"
      notes.append(
        "it's not ok if keys started out empty; pass --initial nil to check that, or "
          + "--initial \(shellQuoted(EDN(value: value).description)) to confirm this value")
      return
    }
    suggestInitialValue()
  }

  /// The typical default values (0, "", false and an empty list) that some operation in this history
  /// observed.
  private var candidateInitialValues: [Value] {
    let defaults: [Value] = [.int(0), .text(""), .bool(false), .list([])]
    return defaults.filter { value in history.calls.contains { $0.observedValue == value } }
  }

  /// Suggests `--initial` if a client read a value that nobody wrote, since it may have been there all along.
  private mutating func suggestInitialValue() {
    guard let finding = report.findings.first(where: \.isThinAirRead),
      let index = finding.calls.first(where: { history.calls[$0].outcome == .ok })
    else { return }
    let value = history.calls[index].observedValue
    let text = EDN(value: value).description
    notes.append("if \(text) was there before the first write, pass --initial \(shellQuoted(text))")
  }
}
