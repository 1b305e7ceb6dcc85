import Engine

extension Expression {
  /// The expression in canonical form: one line, with only the parentheses that precedence requires.
  package var text: String { printed(within: .lowest) }

  /// Precedence levels, from loosest to tightest.
  private enum Level: Int {
    case lowest, conjunct, negation, comparison, sum, product, unary, postfix, primary
  }

  private var level: Level {
    switch form {
    case .either: .lowest
    case .all: .conjunct
    case .not: .negation
    case .binary(let op, _, _) where op.isSum: .sum
    case .binary(let op, _, _) where op.isProduct: .product
    case .binary: .comparison
    case .negative: .unary
    case .member: .postfix
    default: .primary
    }
  }

  private func printed(within outer: Level) -> String {
    level.rawValue < outer.rawValue ? "(\(plain))" : plain
  }

  private var plain: String {
    switch form {
    case .literal(let value): Self.literal(value)
    case .list(let items): "[\(Self.joined(items))]"
    case .name(let name, let arguments): name + Self.arguments(arguments)
    case .member(let base, let name, let arguments):
      "\(base.printed(within: .postfix)).\(name)\(Self.arguments(arguments))"
    case .either(let items): items.map { $0.printed(within: .conjunct) }.joined(separator: " or ")
    case .all(let items): items.map { $0.printed(within: .negation) }.joined(separator: " and ")
    case .not(let inner): "not \(inner.printed(within: .negation))"
    case .negative(let inner): "-\(inner.printed(within: .unary))"
    case .binary(let op, let left, let right): Self.binary(op, left, right)
    case .query(let quantifier, let source): "\(quantifier.rawValue)(\(source.text))"
    case .aggregate(let aggregate, let value, let source):
      "\(aggregate.rawValue)(\(value.printed(within: .sum)) of \(source.text))"
    case .trace(let op, let inner): "\(op.rawValue)(\(inner.text))"
    case .held(let inner, let duration): "held(\(inner.text), \(Self.literal(duration)))"
    case .before(let first, let second): "before(\(first.text), \(second.text))"
    case .at(let time, let inner): "at(\(Self.literal(time)), \(inner.text))"
    case .inRun(let run, let inner): "in_run(\(run), \(inner.text))"
    }
  }

  private static func binary(_ op: Operator, _ left: Expression, _ right: Expression) -> String {
    let context: (left: Level, right: Level) =
      if op.isSum {
        (.sum, .product)
      } else if op.isProduct {
        (.product, .unary)
      } else {
        (.sum, .sum)
      }
    return "\(left.printed(within: context.left)) \(op.rawValue) \(right.printed(within: context.right))"
  }

  private static func joined(_ items: [Expression]) -> String {
    items.map(\.text).joined(separator: ", ")
  }

  private static func arguments(_ items: [Expression]?) -> String { items.map { "(\(joined($0)))" } ?? "" }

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
      let (whole, fraction) = Int(mantissa).quotientAndRemainder(dividingBy: scale)
      return "\(whole).\(String(fraction + scale).dropFirst())"
    }
    return String(number)
  }
}

extension Over {
  /// The text between the parentheses of a query.
  package var text: String {
    let head = names.isEmpty ? table : "\(names.joined(separator: ", ")) in \(table)"
    return filter.map { "\(head) where \($0.text)" } ?? head
  }
}
