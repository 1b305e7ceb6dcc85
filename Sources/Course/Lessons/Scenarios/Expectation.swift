import Conditions
import Engine
import Sessions

/// A condition that a scenario file says is true at some moment of its run.
package struct Expectation: Equatable, Sendable {
  /// How an expectation fared in one run.
  package struct Result: Equatable, Sendable {
    package let expectation: Expectation
    /// When it was due.
    package let position: Position
    package let isMet: Bool
    /// The values of the condition's parts, such as `n1.term is 3`, or why it couldn't be checked.
    package let findings: [String]

    /// The verdict, the time and the condition, followed by what was found instead if it's false.
    package var text: String { text(verdict: isMet ? "met" : "not met") }
    /// The same for a run that someone has changed, where a different result is no failure.
    package var comparisonText: String { text(verdict: isMet ? "the same" : "different") }

    private func text(verdict: String) -> String {
      let reason = isMet || findings.isEmpty ? "" : ", but \(findings.joined(separator: ", "))"
      return "\(verdict) at \(position.text): \(expectation.conditionText)\(reason)"
    }
  }

  /// When it's checked, or nil for the end of the run.
  package let position: Position?
  /// The names stay unresolved, because the run may have been resized by the time it's checked.
  fileprivate let expression: Expression

  /// - Throws: A diagnostic unless `expression` is a condition on a run of `scenario`.
  init(_ expression: Expression, at position: Position?, in scenario: Scenario) throws(Diagnostic) {
    try scenario.check(expression, of: "an expectation")
    self.expression = expression
    self.position = position
  }

  package var line: Int { expression.location.line }
  package var conditionText: String { expression.text }
  /// What follows `expect` in a file.
  package var text: String { (position.map { "at \($0.text) " } ?? "") + conditionText }
}

extension [Expectation.Result] {
  /// The score, such as `2 of 3 met`.
  package var tally: String { "\(count(where: \.isMet)) of \(count) met" }
}

extension ScenarioFile {
  /// Plays the run and checks each expectation when it's due. The results are in order of time.
  ///
  /// - Parameters:
  ///   - variant: A run to play in place of the file's own, such as one that the user has changed.
  ///   - maxEvents: When to give up. An expectation that the run doesn't get to isn't met.
  package func results(
    in variant: Run? = nil, maxEvents: Int = LessonLimits.maxEvents
  ) -> [Expectation.Result] {
    guard !expectations.isEmpty else { return [] }
    let end = run.end
    let played = variant ?? run
    let scope = played.scenario.conditionScope
    let checks = expectations.map { ExpectationCheck($0, at: $0.position ?? end, in: scope) }
      .sorted { $0.position < $1.position }
    let needsTrace = checks.contains { $0.evaluators.contains(where: \.condition.needsTrace) }
    var driver = WorldDriver(
      played.scenario, observer: needsTrace ? ExpectationObserver(checks: checks) : nil)
    return checks.enumerated().map { index, check in
      guard check.position <= end else { return check.failure("the run ends at \(end.text)") }
      guard driver.run(played.commands, to: check.position, maxEvents: maxEvents),
        driver.world.stopReason == nil
      else { return check.failure("the run hit a limit before then") }
      return ((driver.observer as? ExpectationObserver)?.checks[index] ?? check).result(in: driver.world)
    }
  }
}

/// An expectation, resolved against the roster of one run.
private struct ExpectationCheck {
  let expectation: Expectation
  let position: Position
  /// The condition followed by its `parts`, or nothing if it doesn't apply to this roster.
  var evaluators: [Evaluator] = []
  private var parts: [Subexpression] = []

  init(_ expectation: Expectation, at position: Position, in scope: ConditionScope) {
    self.expectation = expectation
    self.position = position
    guard let condition = try? ConditionCheck.check(expectation.expression, in: scope) else { return }
    parts = Subexpression.all(of: condition, in: scope)
    evaluators = ([condition] + parts.map(\.condition)).map { Evaluator($0) }
  }

  func result(in world: any World) -> Expectation.Result {
    guard let whole = evaluators.first else { return failure("it names a node that this run doesn't have") }
    if let reason = whole.condition.reasonItIsUnchecked(in: world) {
      return failure("that can't be checked, because \(reason)")
    }
    let findings = zip(parts, evaluators.dropFirst()).compactMap { part, evaluator -> String? in
      let value = evaluator.value(in: world)
      // A bare name, such as `leader`, only stands for itself.
      if value.description == part.condition.text { return nil }
      let finding =
        part.condition.text == whole.condition.text
        ? "it's \(Subexpression.describe(value))" : part.describe(value)
      guard let table = Self.table(queriedBy: part), let rows = world.rows(of: table) else { return finding }
      let options = "--table \(table) --until \(position.text)"
      let detail = rows.isEmpty ? "is empty" : "has \(counted(rows.count, "row")); run with \(options)"
      return "\(finding) (\(table) \(detail))"
    }
    return Expectation.Result(
      expectation: expectation, position: position, isMet: whole.holds(in: world), findings: findings)
  }

  private static func table(queriedBy part: Subexpression) -> String? {
    let expression = try? ConditionText.parse(part.condition.text, at: part.condition.location)
    guard case .query(_, let source) = expression?.form else { return nil }
    return source.table
  }

  func failure(_ reason: String) -> Expectation.Result {
    Expectation.Result(expectation: expectation, position: position, isMet: false, findings: [reason])
  }
}

private struct ExpectationObserver: Observer {
  var checks: [ExpectationCheck]

  mutating func observe(_ world: any World) {
    for index in checks.indices where world.now <= checks[index].position.instant {
      checks[index].evaluators.observe(world)
    }
  }
}
