import Engine

/// Comparisons and arithmetic. Integers, times and percentages are exact, and overflow yields `.none`.
extension Value {
  /// A numeric value. Times are in microseconds, and ratios are in parts per million.
  private enum Quantity {
    case integer(Int), time(Int), ratio(Int), number(Double)
  }

  private var quantity: Quantity? {
    switch self {
    case .int(let value): .integer(value)
    case .time(let value): .time(Int(value.inMicroseconds))
    case .percent(let ppm): .ratio(ppm)
    case .number(let value): .number(value)
    default: nil
    }
  }

  /// The value as a `Double`, or nil for times and non-numeric values.
  private var asDouble: Double? {
    switch self {
    case .int(let value): Double(value)
    case .percent(let ppm): Double(ppm) / 1_000_000
    case .number(let value): value
    default: nil
    }
  }

  /// Returns `self op other`. Every comparison with a missing value is false, even `!=`. For `in` as well as
  /// `contains`, `self` is the collection.
  func applying(_ op: Operator, with other: Value) -> Value {
    switch op {
    case .equal: return .bool(isPresent && other.isPresent && isEquivalent(to: other))
    case .notEqual: return .bool(isPresent && other.isPresent && !isEquivalent(to: other))
    case .less: return .bool(compare(to: other) == -1)
    case .greater: return .bool(compare(to: other) == 1)
    case .lessOrEqual: return .bool(compare(to: other).map { $0 <= 0 } ?? false)
    case .greaterOrEqual: return .bool(compare(to: other).map { $0 >= 0 } ?? false)
    case .contains, .isIn: return .bool(contains(other))
    case .plus, .minus, .times, .divided, .remainder: return arithmetic(op, other)
    }
  }

  var isTrue: Bool { if case .bool(true) = self { true } else { false } }
  private var isPresent: Bool { if case .none = self { false } else { true } }

  /// Whether the values are equal, allowing an integer to equal a decimal and a vector clock to equal a list.
  func isEquivalent(to other: Value) -> Bool {
    switch (self, other) {
    case (.text(let a), .text(let b)): return a == b
    case (.int(let a), .int(let b)): return a == b
    case (.list(let a), .list(let b)):
      return a.count == b.count && zip(a, b).allSatisfy { $0.isEquivalent(to: $1) }
    case (.clock(let a), .list(let b)), (.list(let b), .clock(let a)):
      return a.count == b.count && zip(a, b).allSatisfy { Value.int($0).isEquivalent(to: $1) }
    default: return self == other || compare(to: other) == 0
    }
  }

  /// Returns -1, 0 or 1 if this value is less than, equal to or greater than `other`, or nil if they're not
  /// comparable.
  private func compare(to other: Value) -> Int? {
    // A store keeps whatever was typed as text, so `write x 1` has to satisfy `value == 1`.
    switch (self, other) {
    case (.text(let text), .int(let number)): return Int(text).map { Self.threeWayCompare($0, number) }
    case (.int(let number), .text(let text)): return Int(text).map { Self.threeWayCompare(number, $0) }
    default: break
    }
    switch (quantity, other.quantity) {
    case (.integer(let a), .integer(let b)), (.time(let a), .time(let b)), (.ratio(let a), .ratio(let b)):
      return Self.threeWayCompare(a, b)
    case (.time, _), (_, .time), (.integer, .ratio), (.ratio, .integer), (nil, _), (_, nil): return nil
    default:
      guard let a = asDouble, let b = other.asDouble, !a.isNaN, !b.isNaN else { return nil }
      return Self.threeWayCompare(a, b)
    }
  }

  private static func threeWayCompare<Number: Comparable>(_ a: Number, _ b: Number) -> Int {
    if a == b { return 0 }
    return a < b ? -1 : 1
  }

  /// Whether this list or vector clock contains the item, or this string contains it as a substring.
  private func contains(_ item: Value) -> Bool {
    guard item.isPresent else { return false }
    switch self {
    case .list(let items): return items.contains { $0.isEquivalent(to: item) }
    case .clock(let entries): return entries.contains { Value.int($0).isEquivalent(to: item) }
    case .text(let text):
      guard case .text(let part) = item else { return false }
      return text.hasSubstring(part)
    default: return false
    }
  }

  /// Converts the result of an integer operation to a `Value`, or returns `.none` if it overflowed.
  private static func exact(_ result: (partialValue: Int, overflow: Bool), _ makeValue: (Int) -> Value)
    -> Value
  {
    result.overflow ? .none : makeValue(result.partialValue)
  }

  private static func time(_ microseconds: Int) -> Value { .time(.microseconds(Int64(microseconds))) }
  private static func ratio(_ ppm: Int) -> Value { .percent(ppm: ppm) }

  private func arithmetic(_ op: Operator, _ other: Value) -> Value {
    guard let a = quantity, let b = other.quantity else { return .none }
    switch (a, b) {
    case (.integer(let a), .integer(let b)): return Self.integerArithmetic(op, a, b)
    case (.time(let a), .time(let b)): return Self.sameUnitArithmetic(op, a, b, Self.time)
    case (.ratio(let a), .ratio(let b)): return Self.sameUnitArithmetic(op, a, b, Self.ratio)
    case (.time(let a), _):
      return Self.scaled(op, a, other, Self.time)
    case (_, .time(let b)) where op == .times:
      return Self.scaled(.times, b, self, Self.time)
    case (.ratio(let a), .integer), (.ratio(let a), .number):
      return Self.scaled(op, a, other, Self.ratio)
    case (.integer, .ratio(let b)), (.number, .ratio(let b)):
      guard op == .times else { return .none }
      return Self.scaled(.times, b, self, Self.ratio)
    default:
      guard let a = asDouble, let b = other.asDouble else { return .none }
      return Self.decimalArithmetic(op, a, b)
    }
  }

  private static func integerArithmetic(_ op: Operator, _ a: Int, _ b: Int) -> Value {
    switch op {
    case .plus: exact(a.addingReportingOverflow(b), Value.int)
    case .minus: exact(a.subtractingReportingOverflow(b), Value.int)
    case .times: exact(a.multipliedReportingOverflow(by: b), Value.int)
    case .divided: decimalArithmetic(.divided, Double(a), Double(b))
    case .remainder: b == 0 ? .none : exact(a.remainderReportingOverflow(dividingBy: b), Value.int)
    default: .none
    }
  }

  /// Adds, subtracts or divides two quantities of the same unit.
  private static func sameUnitArithmetic(_ op: Operator, _ a: Int, _ b: Int, _ makeValue: (Int) -> Value)
    -> Value
  {
    switch op {
    case .plus: exact(a.addingReportingOverflow(b), makeValue)
    case .minus: exact(a.subtractingReportingOverflow(b), makeValue)
    case .divided: decimalArithmetic(.divided, Double(a), Double(b))
    default: .none
    }
  }

  /// Multiplies or divides a quantity by a unitless factor, rounding to the nearest microsecond or ppm.
  private static func scaled(_ op: Operator, _ a: Int, _ factor: Value, _ makeValue: (Int) -> Value) -> Value
  {
    guard let number = factor.asDouble else { return .none }
    return switch (op, factor) {
    case (.times, .int(let count)): exact(a.multipliedReportingOverflow(by: count), makeValue)
    case (.times, _): rounded(Double(a) * number, makeValue)
    case (.divided, _): number == 0 ? .none : rounded(Double(a) / number, makeValue)
    default: .none
    }
  }

  private static func rounded(_ value: Double, _ makeValue: (Int) -> Value) -> Value {
    Int(exactly: value.rounded()).map(makeValue) ?? .none
  }

  private static func decimalArithmetic(_ op: Operator, _ a: Double, _ b: Double) -> Value {
    let result: Double
    switch op {
    case .plus: result = a + b
    case .minus: result = a - b
    case .times: result = a * b
    case .divided: result = a / b
    default: return .none
    }
    return result.isFinite ? .number(result) : .none
  }

  var negated: Value {
    switch quantity {
    case .integer(let value): Self.exact(0.subtractingReportingOverflow(value), Value.int)
    case .time(let value): Self.exact(0.subtractingReportingOverflow(value), Self.time)
    case .ratio(let value): Self.exact(0.subtractingReportingOverflow(value), Self.ratio)
    case .number(let value): .number(-value)
    case nil: .none
    }
  }

  var magnitude: Value {
    switch quantity {
    case .integer(let value), .time(let value), .ratio(let value): value < 0 ? negated : self
    case .number(let value): .number(abs(value))
    case nil: .none
    }
  }

  /// Returns `self < other`, for sorting values of the same type.
  func isLess(than other: Value) -> Bool { compare(to: other) == -1 }
}

extension Aggregate {
  /// Aggregates the values, ignoring missing ones. If none remain, `sum` returns `zero`, `distinct` returns
  /// 0, and the other aggregates return `.none`.
  func result(of values: [Value], zero: Value) -> Value {
    let operands = values.filter { $0 != .none }
    switch self {
    case .sum:
      guard let first = operands.first else { return zero }
      return operands.dropFirst().reduce(first) { $0.applying(.plus, with: $1) }
    case .min: return operands.dropFirst().reduce(operands.first ?? .none) { $1.isLess(than: $0) ? $1 : $0 }
    case .max: return operands.dropFirst().reduce(operands.first ?? .none) { $0.isLess(than: $1) ? $1 : $0 }
    case .avg:
      guard !operands.isEmpty else { return .none }
      return Aggregate.sum.result(of: operands, zero: zero).applying(.divided, with: .int(operands.count))
    case .p50: return Self.percentile(50, of: operands)
    case .p99: return Self.percentile(99, of: operands)
    case .distinct:
      var distinctValues: [Value] = []
      for value in operands where !distinctValues.contains(where: { $0.isEquivalent(to: value) }) {
        distinctValues.append(value)
      }
      return .int(distinctValues.count)
    }
  }

  private static func percentile(_ percent: Int, of values: [Value]) -> Value {
    values.percentile(percent) { $0.isLess(than: $1) } ?? Value.none
  }
}

extension String {
  /// Whether `part` occurs in this string, comparing Unicode scalars. The empty string always does.
  fileprivate func hasSubstring(_ part: String) -> Bool {
    let haystack = Array(unicodeScalars)
    let needle = Array(part.unicodeScalars)
    guard needle.count <= haystack.count else { return false }
    return (0...(haystack.count - needle.count)).contains { start in
      zip(haystack[start...], needle).allSatisfy { $0 == $1 }
    }
  }
}
