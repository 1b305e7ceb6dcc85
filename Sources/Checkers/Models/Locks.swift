import Engine

/// A model of a lock that at most one process can hold. The state is true while the lock is held.
struct Mutex: Model {
  enum Action: Hashable, Sendable { case acquire, release }
  let initial = Value.bool(false)

  func action(of call: Call) throws(ModelError) -> Action? {
    if call.outcome == .fail { return nil }
    switch call.function {
    case "acquire": return .acquire
    case "release": return .release
    default: throw .unknownFunction(call, model: .mutex)
    }
  }

  func step(_ state: Value, _ action: Action) -> Value? {
    let newState = Value.bool(action == .acquire)
    return newState == state ? nil : newState
  }

  func isReadOnly(_ action: Action) -> Bool { false }
  func describe(_ state: Value) -> String { state == .bool(true) ? "held" : "free" }
}

/// A model of a lock that only its holder can release. Each acquire returns a fencing token that's greater
/// than all earlier tokens.
///
/// Source: Kleppmann, How to do distributed locking, 2016.
struct FencedLock: Model {
  enum Action: Hashable, Sendable {
    /// `token` is nil if the client never received a response.
    case acquire(by: Int, token: Int?)

    case release(by: Int)
  }

  /// The state is a pair: the holder, and the highest token that any client has received.
  let initial = Value.list([.none, .int(.min)])

  func action(of call: Call) throws(ModelError) -> Action? {
    if call.outcome == .fail { return nil }
    switch call.function {
    case "acquire":
      if call.outcome == .unknown { return .acquire(by: call.process, token: nil) }
      guard case .int(let token) = call.output else {
        throw .malformed(call, expected: "acquire -> its fencing token")
      }
      return .acquire(by: call.process, token: token)
    case "release": return .release(by: call.process)
    default: throw .unknownFunction(call, model: .fencedLock)
    }
  }

  func step(_ state: Value, _ action: Action) -> Value? {
    let (holder, lastToken) = components(of: state)
    switch action {
    case .acquire(let process, let token):
      guard holder == .none else { return nil }
      if let token, token <= lastToken { return nil }
      return .list([.int(process), .int(token ?? lastToken)])
    case .release(let process): return holder == .int(process) ? .list([.none, .int(lastToken)]) : nil
    }
  }

  private func components(of state: Value) -> (holder: Value, lastToken: Int) {
    guard case .list(let parts) = state, case .int(let token)? = parts.last else { return (.none, .min) }
    return (parts[0], token)
  }

  func isReadOnly(_ action: Action) -> Bool { false }

  func describe(_ state: Value) -> String {
    let (holder, lastToken) = components(of: state)
    return (holder == .none ? "free, " : "held, ")
      + (lastToken == .min ? "no token yet" : "last token \(lastToken)")
  }
}
