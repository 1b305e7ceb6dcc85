import Engine

/// A part of a condition whose value helps explain the result, such as one side of a comparison.
package struct Subexpression: Sendable {
  let text: String
  package let condition: CheckedCondition

  /// The maximum number of subexpressions reported for one condition.
  private static let maxCount = 6
  /// The length, in characters, at which a subexpression's text is truncated.
  private static let maxTextLength = 120
  private static let maxListItems = 20

  /// Returns the operands of the condition's comparisons and logical operators, without literals or
  /// duplicates, up to `maxCount` of them.
  package static func all(of condition: CheckedCondition, in scope: ConditionScope) -> [Subexpression] {
    guard let expression = try? ConditionText.parse(condition.text, at: condition.location) else { return [] }
    var subexpressions: [Subexpression] = []
    for term in operands(of: expression) {
      guard let operand = try? ConditionCheck.check(term, as: nil, in: scope),
        !subexpressions.contains(where: { $0.text == operand.text })
      else { continue }
      subexpressions.append(Subexpression(text: operand.text, condition: operand))
    }
    return Array(subexpressions.prefix(maxCount))
  }

  private static func operands(of expression: Expression) -> [Expression] {
    switch expression.form {
    case .and(let items), .or(let items): items.flatMap(operands)
    case .not(let inner): operands(of: inner)
    case .binary(let op, let left, let right) where op.isComparison:
      operands(of: left) + operands(of: right)
    case .inRun(let run, let inner):
      operands(of: inner).map { Expression(.inRun(run, $0), at: expression.location) }
    case .literal, .list: []
    default: [expression]
    }
  }

  /// Describes the subexpression with its value, such as `n2.received is [1, 3, 2]`.
  package func describe(_ value: Value) -> String {
    let text = text.count > Self.maxTextLength ? text.prefix(Self.maxTextLength) + "..." : text
    return "\(text) is \(Self.describe(value))"
  }

  /// Formats a value in the syntax of conditions, truncating long lists.
  package static func describe(_ value: Value) -> String {
    switch value {
    case .none: "nil"
    case .bool(let isTrue): isTrue ? "true" : "false"
    case .text(let text): quotedForMessage(text)
    case .list(let items):
      "[" + items.prefix(maxListItems).map(describe).joined(separator: ", ")
        + (items.count > maxListItems ? ", ...]" : "]")
    default: value.description
    }
  }
}
