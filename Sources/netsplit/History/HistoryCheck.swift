import HistoryAnalysis
import Checkers
import Engine

/// The check of one history, with what had to be assumed about it.
struct HistoryCheck {
  private(set) var history: History
  private(set) var report = Report(.ok)
  /// What the user did not say and the check has taken from the history, as a clause behind the verdict.
  private(set) var assumption: String?
  /// Sentences about the input, such as one that names an option.
  private(set) var notes: [String] = []

  /// - Parameters:
  ///   - initial: the value of each key before the first write; nil when the user has not said it.
  ///   - independent: whether the reader has already taken the values as `[key value]`.
  init(
    _ history: History, _ question: HistoryQuestion, initial: Value?, independent: Bool, within bounds: Bounds
  ) throws(Diagnostic) {
    self.history = history
    guard !history.calls.isEmpty else {
      notes = ["the history has no operations, so there's nothing to check"]
      return
    }
    if !independent, let (split, witness) = history.withIndependentKeys {
      self.history = split
      let call = history.calls[witness]
      let place = call.line.map { " in line \($0)" } ?? ""
      notes.append(
        "each value is read as [key value], as with --independent, because of \(call.words)\(place)")
    }
    report = try question.report(on: self.history, initial: initial, within: bounds)
    if initial == nil, report.verdict == .notOk { try tryInitialValues(question, within: bounds) }
    if report.verdict == .ok, let gap {
      report.verdict = .unknown
      report.obstacle = gap
    }
  }

  /// A check that was given up before it had a report.
  init(abandonedAfter seconds: Int) {
    history = History()
    report = Report(.unknown, obstacle: "the check timed out")
    notes = ["the check was stopped after \(seconds) s; raise --seconds to give it longer"]
  }

  /// Why finding no violation doesn't make this history ok; nil when it does.
  private var gap: String? {
    if let call = history.calls.first(where: \.lacksValue) {
      return
        "the \(call.function) that begins in line \(call.line ?? 0) succeeded but has no \"value\" field, "
        + "so it couldn't be checked"
    }
    return history.calls.contains { $0.outcome == .ok }
      ? nil : "no operation succeeded, so there is nothing to check"
  }

  /// Accepts a history that is only wrong because its keys didn't begin empty.
  private mutating func tryInitialValues(_ question: HistoryQuestion, within bounds: Bounds)
    throws(Diagnostic)
  {
    for value in usualBeginnings where question.canBegin(with: value) {
      // This is a second try, which may not take much longer than the first.
      var few = bounds
      few.steps = min(bounds.steps, 10 * report.steps + 1_000_000)
      let second = try question.report(on: history, initial: value, explaining: false, within: few)
      guard second.verdict == .ok else { continue }
      report = second
      assumption = "with an initial value of \(EDN(value: value))"
      notes.append(
        "it's not ok if keys started out empty; pass --initial nil to check that, or "
          + "--initial \(shellWord(EDN(value: value).description)) to confirm this value")
      return
    }
    noteInitialValue(question)
  }

  /// The values that databases often begin with, as far as an operation has found them.
  private var usualBeginnings: [Value] {
    let usual: [Value] = [.int(0), .text(""), .bool(false), .list([])]
    return usual.filter { value in history.calls.contains { $0.found == value } }
  }

  /// Names the option for a value that nobody wrote, because it may have been there at the start.
  private mutating func noteInitialValue(_ question: HistoryQuestion) {
    guard let finding = report.findings.first(where: { $0.name == "thin-air read" }),
      let value = finding.calls.compactMap({
        history.calls[$0].outcome == .ok ? history.calls[$0].found : nil
      })
      .first, question.canBegin(with: value)
    else { return }
    let text = EDN(value: value).description
    notes.append("if \(text) was there before the first write, pass --initial \(shellWord(text))")
  }
}
