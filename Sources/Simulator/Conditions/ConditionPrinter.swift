import Engine

extension Expression {
  /// The expression in canonical form: one line, with only the parentheses that precedence requires.
  package var text: String { printed(within: .lowest) }

  /// Precedence levels, from loosest to tightest.
  private enum Precedence: Int {
    case lowest, conjunction, negation, comparison, sum, product, unary, postfix, primary
  }

  private var precedence: Precedence {
    switch form {
    case .or: .lowest
    case .and: .conjunction
    case .not: .negation
    case .binary(let op, _, _) where op.isAdditive: .sum
    case .binary(let op, _, _) where op.isMultiplicative: .product
    case .binary: .comparison
    case .negative: .unary
    case .member: .postfix
    default: .primary
    }
  }

  private func printed(within outer: Precedence) -> String {
    precedence.rawValue < outer.rawValue ? "(\(unparenthesized))" : unparenthesized
  }

  private var unparenthesized: String {
    switch form {
    case .literal(let value): Self.literal(value)
    case .list(let items): "[\(Self.commaSeparated(items))]"
    case .name(let name, let arguments): name + Self.arguments(arguments)
    case .member(let base, let name, let arguments):
      "\(base.printed(within: .postfix)).\(name)\(Self.arguments(arguments))"
    case .or(let items): items.map { $0.printed(within: .conjunction) }.joined(separator: " or ")
    case .and(let items): items.map { $0.printed(within: .negation) }.joined(separator: " and ")
    case .not(let inner): "not \(inner.printed(within: .negation))"
    case .negative(let inner): "-\(inner.printed(within: .unary))"
    case .binary(let op, let left, let right): Self.binary(op, left, right)
    case .query(let quantifier, let source): "\(quantifier.rawValue)(\(source.text))"
    case .aggregate(let aggregate, let value, let source):
      "\(aggregate.rawValue)(\(value.printed(within: .sum)) of \(source.text))"
    case .temporal(let op, let inner): "\(op.rawValue)(\(inner.text))"
    case .held(let inner, let duration): "held(\(inner.text), \(Self.literal(duration)))"
    case .before(let first, let second): "before(\(first.text), \(second.text))"
    case .at(let time, let inner): "at(\(Self.literal(time)), \(inner.text))"
    case .inRun(let run, let inner): "in_run(\(run), \(inner.text))"
    }
  }

  private static func binary(_ op: Operator, _ left: Expression, _ right: Expression) -> String {
    let context: (left: Precedence, right: Precedence) =
      if op.isAdditive {
        (.sum, .product)
      } else if op.isMultiplicative {
        (.product, .unary)
      } else {
        (.sum, .sum)
      }
    return "\(left.printed(within: context.left)) \(op.rawValue) \(right.printed(within: context.right))"
  }

  private static func commaSeparated(_ items: [Expression]) -> String {
    items.map(\.text).joined(separator: ", ")
  }

  private static func arguments(_ items: [Expression]?) -> String {
    items.map { "(\(commaSeparated($0)))" } ?? ""
  }

  private static func literal(_ value: Value) -> String {
    switch value {
    case .none: "nil"
    case .bool(let value): value ? "true" : "false"
    case .text(let text): quotedText(text)
    case .number(let number): decimal(number)
    default: value.description
    }
  }

  /// Formats a number with the fewest decimal places (at most nine) that represent it exactly.
  private static func decimal(_ number: Double) -> String {
    for places in 1...9 {
      let scale = powerOfTen(places)
      let mantissa = (number * Double(scale)).rounded()
      guard mantissa < 1e15, mantissa / Double(scale) == number else { continue }
      return fixedPointText(Int(mantissa), places: places)
    }
    return String(number)
  }
}

extension QuerySource {
  /// The text between the parentheses of a query.
  package var text: String {
    let head = variables.isEmpty ? table : "\(variables.joined(separator: ", ")) in \(table)"
    return filter.map { "\(head) where \($0.text)" } ?? head
  }
}
