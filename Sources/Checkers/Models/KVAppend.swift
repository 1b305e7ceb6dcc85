import Engine

/// A model of a string that supports `get`, `put` and `append`.
struct KVAppend: Model {
  enum Action: Hashable, Sendable {
    /// A read that returned this string.
    case get(String)

    case put(String), append(String)
  }

  let initial: Value

  init(initial: Value = .text("")) { self.initial = initial }

  func action(of call: Call) throws(ModelError) -> Action? {
    if call.outcome == .fail { return nil }
    switch call.function {
    case "get":
      if call.outcome == .unknown { return nil }
      // Some stores return nil for a key that was never written.
      if call.output == .none { return .get("") }
      return .get(try text(call.output, of: call))
    case "put": return .put(try text(call.input, of: call))
    case "append": return .append(try text(call.input, of: call))
    default: throw .unknownFunction(call, model: .kvAppend)
    }
  }

  private func text(_ value: Value, of call: Call) throws(ModelError) -> String {
    guard case .text(let text) = value else { throw .malformed(call, expected: "a string") }
    return text
  }

  func step(_ state: Value, _ action: Action) -> Value? {
    guard case .text(let contents) = state else { return nil }
    switch action {
    case .get(let result): return result == contents ? state : nil
    case .put(let text): return .text(text)
    case .append(let text): return .text(contents + text)
    }
  }

  func isReadOnly(_ action: Action) -> Bool { if case .get = action { true } else { false } }

  func describe(_ state: Value) -> String {
    if case .text(let contents) = state { quotedForMessage(contents) } else { "" }
  }
}
