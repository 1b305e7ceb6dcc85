import Engine

/// The log model: writes append to a list, and a read returns the whole list.
extension Register {
  func logAction(of call: Call) throws(ModelError) -> Action? {
    if call.outcome == .fail { return nil }
    switch (call.function, call.outcome) {
    case ("append", _), ("write", _): return .append(call.input)
    case ("read", .unknown): return nil
    case ("read", _):
      if call.output == .none { return .read(.list([])) }
      guard case .list = call.output else { throw .malformed(call, expected: "read -> [values]") }
      return .read(call.output)
    default: throw .unknownFunction(call, model: .log)
    }
  }

  /// Returns one flag per call. A flag is true if the call is an append, its outcome is unknown, and no read
  /// observed its value. Returns nil unless this register is a log.
  ///
  /// Reads return the entire list, so such an append took effect after every read or not at all, and the
  /// search can ignore it. Keeping n such appends would make the search try n! orderings.
  func unobservedAppends(in history: History) -> [Bool]? {
    guard name == .log else { return nil }
    let actions = history.calls.map { try? logAction(of: $0) }
    var observedValues = Set<Value>()
    for case .read(.list(let values))? in actions {
      for value in values { observedValues.insert(value) }
    }
    return zip(history.calls, actions).map { call, action in
      guard call.outcome == .unknown, case .append(let value)? = action else { return false }
      return !observedValues.contains(value)
    }
  }

  func appending(_ value: Value, to state: Value) -> Value? {
    guard case .list(let values) = state else { return nil }
    return .list(values + [value])
  }
}
