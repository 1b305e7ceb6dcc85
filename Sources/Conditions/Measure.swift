import Engine

/// A part of a condition whose value explains the result, such as one side of a comparison.
package struct Measure: Sendable {
  let text: String
  package let condition: CheckedCondition

  /// The maximum number of measures for one condition, and of characters in the text of a measure.
  private static let countLimit = 6
  private static let textLimit = 120

  package static func all(of condition: CheckedCondition, in scope: ConditionScope) -> [Measure] {
    guard let expression = try? ConditionText.parse(condition.text, at: condition.place) else { return [] }
    var out: [Measure] = []
    for term in terms(of: expression) {
      guard let checked = try? ConditionCheck.check(term, as: nil, in: scope),
        !out.contains(where: { $0.text == checked.text })
      else { continue }
      out.append(Measure(text: checked.text, condition: checked))
    }
    return Array(out.prefix(countLimit))
  }

  private static func terms(of expression: Expression) -> [Expression] {
    switch expression.form {
    case .all(let items), .either(let items): items.flatMap(terms)
    case .not(let inner): terms(of: inner)
    case .binary(let symbol, let left, let right) where symbol.isComparison:
      terms(of: left) + terms(of: right)
    case .inRun(let run, let inner):
      terms(of: inner).map { Expression(.inRun(run, $0), at: expression.place) }
    case .literal, .list: []
    default: [expression]
    }
  }

  /// The measure with its value, such as `n2.received is [1, 3, 2]`.
  package func described(_ value: Value) -> String {
    let text = text.count > Self.textLimit ? text.prefix(Self.textLimit) + "..." : text
    return "\(text) is \(Self.described(value))"
  }

  /// The value in the syntax of conditions. A long list is cut.
  package static func described(_ value: Value) -> String {
    switch value {
    case .none: "nil"
    case .bool(let isTrue): isTrue ? "true" : "false"
    case .text(let text): quotedForMessage(text)
    case .list(let items):
      "[" + items.prefix(20).map(described).joined(separator: ", ") + (items.count > 20 ? ", ...]" : "]")
    default: value.description
    }
  }
}
