import Engine

/// A part of a condition whose value helps explain the result, such as one side of a comparison.
package struct Measure: Sendable {
  let text: String
  package let condition: CheckedCondition

  /// The maximum number of subexpressions reported for one condition.
  private static let countLimit = 6
  /// The length, in characters, at which a subexpression's text is truncated.
  private static let textLimit = 120
  private static let maxListItems = 20

  /// Returns the operands of the condition's comparisons and logical operators, without literals or
  /// duplicates.
  package static func all(of condition: CheckedCondition, in scope: ConditionScope) -> [Measure] {
    guard let expression = try? ConditionText.parse(condition.text, at: condition.place) else { return [] }
    var subexpressions: [Measure] = []
    for term in terms(of: expression) {
      guard let operand = try? ConditionCheck.check(term, as: nil, in: scope),
        !subexpressions.contains(where: { $0.text == operand.text })
      else { continue }
      subexpressions.append(Measure(text: operand.text, condition: operand))
    }
    return Array(subexpressions.prefix(countLimit))
  }

  private static func terms(of expression: Expression) -> [Expression] {
    switch expression.form {
    case .all(let items), .either(let items): items.flatMap(terms)
    case .not(let inner): terms(of: inner)
    case .binary(let op, let left, let right) where op.isComparison:
      terms(of: left) + terms(of: right)
    case .inRun(let run, let inner):
      terms(of: inner).map { Expression(.inRun(run, $0), at: expression.place) }
    case .literal, .list: []
    default: [expression]
    }
  }

  /// Describes the subexpression with its value, such as `n2.received is [1, 3, 2]`.
  package func described(_ value: Value) -> String {
    let text = text.count > Self.textLimit ? text.prefix(Self.textLimit) + "..." : text
    return "\(text) is \(Self.described(value))"
  }

  /// Formats a value in the syntax of conditions, truncating long lists.
  package static func described(_ value: Value) -> String {
    switch value {
    case .none: "nil"
    case .bool(let isTrue): isTrue ? "true" : "false"
    case .text(let text): quotedForMessage(text)
    case .list(let items):
      "[" + items.prefix(maxListItems).map(described).joined(separator: ", ")
        + (items.count > maxListItems ? ", ...]" : "]")
    default: value.description
    }
  }
}
