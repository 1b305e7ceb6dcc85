import Engine

/// A model of a register that supports `read`, `write` and `cas` (compare-and-set). It also models a log,
/// which is a register whose writes append, and a set.
///
/// This is a sequential specification: how each operation changes the state, and what it may return.
struct Register: Equatable, Sendable {
  /// An operation together with its argument and, if known, its result.
  enum Action: Hashable, Sendable {
    case read(Value)
    case write(Value)

    /// `succeeded` is nil when the result is unknown.
    case cas(old: Value, new: Value, succeeded: Bool?)

    /// Adds a value to the end of the list. Only a log supports this.
    case append(Value)

    /// Adds an element or, if the flag is false, removes it. Only a set supports this.
    case include(Value, Bool)
  }

  let name: ModelName
  let initial: Value

  init(_ name: ModelName, initial: Value = .none) {
    self.name = name
    self.initial = name.isRegister ? initial : .list([])
  }

  /// Returns the action for a call, or nil if the call doesn't constrain the order (say, because it failed).
  func action(of call: Call) throws(ModelError) -> Action? {
    if name == .log { return try logAction(of: call) }
    if name == .set { return try setAction(of: call) }
    switch call.function {
    case "read", "get": return call.outcome == .ok ? .read(call.output) : nil
    case "write", "put": return call.outcome == .fail ? nil : .write(call.input)
    case "cas" where name != .register:
      guard case .list(let pair) = call.input, pair.count == 2 else {
        throw .malformed(call, expected: "cas [old new]")
      }
      guard call.output != .bool(false) else {
        throw .malformed(call, expected: "the type fail for a cas that didn't swap")
      }
      if call.outcome == .fail, name == .casRegister { return nil }
      let succeeded: Bool? = call.outcome == .unknown ? nil : call.outcome == .ok
      return .cas(old: pair[0], new: pair[1], succeeded: succeeded)
    default: throw .unknownFunction(call, model: name)
    }
  }

  /// Returns the state after an action, or nil if the action or its result is impossible in `state`.
  func step(_ state: Value, _ action: Action) -> Value? {
    switch action {
    case .read(let result): return result == state ? state : nil
    case .write(let value): return value
    case .cas(let old, let new, let succeeded):
      let isMatch = state == old
      if let succeeded, succeeded != isMatch { return nil }
      return isMatch ? new : state
    case .append(let value): return appending(value, to: state)
    case .include(let element, let isIncluded): return including(element, isIncluded, in: state)
    }
  }

  /// Returns whether the action never changes the state, whatever that state is.
  func isReadOnly(_ action: Action) -> Bool {
    switch action {
    case .read, .cas(_, _, false): true
    default: false
    }
  }

  func describe(_ state: Value) -> String { state == .none ? "nil" : state.description }
}
