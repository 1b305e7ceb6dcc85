import Engine

/// The set model: writes add or remove one element, and a read returns all of them, in any order.
extension Register {
  func setAction(of call: Call) throws(ModelError) -> Action? {
    if call.outcome == .fail { return nil }
    switch (call.function, call.outcome) {
    case ("add", _): return .include(call.input, true)
    case ("remove", _): return .include(call.input, false)
    case ("read", .unknown): return nil
    case ("read", _):
      if call.output == .none { return .read(.list([])) }
      guard case .list(let elements) = call.output else {
        throw .malformed(call, expected: "read -> [values]")
      }
      return .read(Self.set(of: elements))
    default: throw .unknownFunction(call, model: .set)
    }
  }

  func including(_ element: Value, _ isIncluded: Bool, in state: Value) -> Value? {
    guard case .list(let elements) = state else { return nil }
    guard elements.contains(element) != isIncluded else { return state }
    return isIncluded ? Self.set(of: elements + [element]) : .list(elements.filter { $0 != element })
  }

  /// Sorts the elements, so that equal sets are equal states. EDN tells 1 from "1".
  private static func set(of elements: [Value]) -> Value {
    .list(elements.map { (EDN(value: $0).description, $0) }.sorted { $0.0 < $1.0 }.map(\.1))
  }
}
