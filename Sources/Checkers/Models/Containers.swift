import Engine

extension Value {
  /// The elements if this is a list, and an empty array otherwise.
  var elements: [Value] { if case .list(let elements) = self { elements } else { [] } }

  /// A string that distinguishes values with the same description, such as `[1]` and `["1"]`.
  fileprivate var unambiguousText: String {
    switch self {
    case .text(let text): text.debugDescription
    case .list(let values): "[" + values.map(\.unambiguousText).joined(separator: " ") + "]"
    case .table(let rows): "{" + rows.map { Value.list($0).unambiguousText }.joined() + "}"
    case .number(let number): String(number)
    default: description
    }
  }
}

/// A model of a FIFO queue.
///
/// A drain isn't atomic: it dequeues elements one by one until the queue is empty, and other operations can
/// interleave with it.
struct Queue: Model {
  enum Action: Hashable, Sendable {
    case enqueue(Value)

    /// The payload is the dequeued value. It's `Value.none` if the queue was empty, and `Optional.none` if
    /// the result is unknown.
    case dequeue(Value?)

    /// One step of a drain, which removes this value. `step` counts from 0, and `of` identifies the drain by
    /// the position of its invocation.
    case drain(Value, step: Int, of: Int)

    /// The final step of a drain, which finds the queue empty after removing `steps` elements.
    case endDrain(steps: Int, of: Int)
  }

  /// The queue's state, decoded from a `Value`.
  private struct State {
    var elements: [Value] = []

    /// One `[invocation position, completed steps]` row for each drain in progress.
    var drains: [[Value]] = []

    var value: Value { drains.isEmpty ? .list(elements) : .table([elements] + drains) }

    init(_ value: Value) {
      switch value {
      case .list(let elements): self.elements = elements
      case .table(let rows):
        elements = rows.first ?? []
        drains = Array(rows.dropFirst())
      default: break
      }
    }

    func completedSteps(of drain: Int) -> Int {
      if case .int(let steps)? = drains.first(where: { $0[0] == .int(drain) })?[1] { steps } else { 0 }
    }

    /// Records how many steps a drain has completed. Pass nil when it finishes.
    mutating func setSteps(_ steps: Int?, of drain: Int) {
      drains.removeAll { $0[0] == .int(drain) }
      guard let steps else { return }
      // Sort the rows so that equal states encode to equal values.
      drains = (drains + [[.int(drain), .int(steps)]]).sorted { "\($0[0])" < "\($1[0])" }
    }
  }

  let initial = Value.list([])

  func action(of call: Call) throws(ModelError) -> Action? {
    if call.outcome == .fail { return nil }
    switch call.function {
    case "enqueue": return .enqueue(call.input)
    case "dequeue": return .dequeue(call.outcome == .ok ? call.output : nil)
    default: throw .unknownFunction(call, model: .queue)
    }
  }

  func actions(of call: Call) throws(ModelError) -> [Action] {
    guard call.function == "drain" else { return try action(of: call).map { [$0] } ?? [] }
    guard call.outcome == .ok else { return [] }
    let drainedElements = call.output.elements
    guard call.output == .none || call.output == .list(drainedElements) else {
      throw .malformed(call, expected: "drain -> [values]")
    }
    return drainedElements.enumerated().map { .drain($1, step: $0, of: call.invoked) }
      + [.endDrain(steps: drainedElements.count, of: call.invoked)]
  }

  func step(_ state: Value, _ action: Action) -> Value? {
    var newState = State(state)
    switch action {
    case .enqueue(let value): newState.elements.append(value)
    case .dequeue(nil): newState.elements = Array(newState.elements.dropFirst())
    case .dequeue(Value.none?): return newState.elements.isEmpty ? state : nil
    case .dequeue(let value?):
      guard newState.elements.first == value else { return nil }
      newState.elements.removeFirst()
    case .drain(let value, let step, let drain):
      guard newState.elements.first == value, newState.completedSteps(of: drain) == step else { return nil }
      newState.elements.removeFirst()
      newState.setSteps(step + 1, of: drain)
    case .endDrain(let steps, let drain):
      guard newState.elements.isEmpty, newState.completedSteps(of: drain) == steps else { return nil }
      newState.setSteps(nil, of: drain)
    }
    return newState.value
  }

  func isReadOnly(_ action: Action) -> Bool { action == .dequeue(.some(.none)) }
  func describe(_ state: Value) -> String { Value.list(State(state).elements).description }
}

/// A model of a set. The state is a sorted list, so equal sets have equal states.
struct SetModel: Model {
  enum Action: Hashable, Sendable {
    case add(Value), remove(Value)

    /// A read of the entire set, with the elements sorted.
    case read([Value])

    case contains(Value, Bool)
  }

  let initial = Value.list([])

  func action(of call: Call) throws(ModelError) -> Action? {
    if call.outcome == .fail { return nil }
    switch (call.function, call.outcome) {
    case ("add", _): return .add(call.input)
    case ("remove", _): return .remove(call.input)
    case ("read", .unknown), ("contains", .unknown): return nil
    case ("read", _):
      if call.output == .none { return .read([]) }
      guard case .list(let values) = call.output else { throw .malformed(call, expected: "read -> [values]") }
      return .read(Self.sorted(values))
    case ("contains", _):
      guard case .bool(let isMember) = call.output else {
        throw .malformed(call, expected: "contains value -> true or false")
      }
      return .contains(call.input, isMember)
    default: throw .unknownFunction(call, model: .set)
    }
  }

  func step(_ state: Value, _ action: Action) -> Value? {
    let elements = state.elements
    switch action {
    case .add(let value):
      if elements.contains(value) { return state }
      let position = elements.partitioningIndex { Self.precedes(value, $0) }
      return .list(elements[..<position] + [value] + elements[position...])
    case .remove(let value): return .list(elements.filter { $0 != value })
    case .read(let values): return values == elements ? state : nil
    case .contains(let value, let isMember): return elements.contains(value) == isMember ? state : nil
    }
  }

  /// Returns the values sorted and without duplicates.
  private static func sorted(_ values: [Value]) -> [Value] { Interner(values).elements.sorted(by: precedes) }

  /// A total order on values: integers first, numerically, and then everything else by description.
  private static func precedes(_ a: Value, _ b: Value) -> Bool {
    switch (a, b) {
    case (.int(let a), .int(let b)): return a < b
    case (.int, _): return true
    case (_, .int): return false
    default:
      let left = a.description
      let right = b.description
      return left == right ? a.unambiguousText < b.unambiguousText : left < right
    }
  }

  func isReadOnly(_ action: Action) -> Bool {
    switch action {
    case .add, .remove: false
    case .read, .contains: true
    }
  }
}

/// A model of a counter that supports `add` and `read`.
struct Counter: Model {
  enum Action: Hashable, Sendable {
    case add(Int)
    case read(Int)
  }

  let initial: Value

  init(initial: Value = .int(0)) { self.initial = initial }

  func action(of call: Call) throws(ModelError) -> Action? {
    if call.outcome == .fail { return nil }
    switch (call.function, call.outcome) {
    case ("add", _):
      guard case .int(let number) = call.input else { throw .malformed(call, expected: "add and a number") }
      return .add(number)
    case ("read", .unknown): return nil
    case ("read", _):
      guard case .int(let number) = call.output else { throw .malformed(call, expected: "read -> a number") }
      return .read(number)
    default: throw .unknownFunction(call, model: .counter)
    }
  }

  func step(_ state: Value, _ action: Action) -> Value? {
    guard case .int(let sum) = state else { return nil }
    switch action {
    case .add(let number): return .int(sum &+ number)
    case .read(let number): return number == sum ? state : nil
    }
  }

  func isReadOnly(_ action: Action) -> Bool { if case .read = action { true } else { false } }
}
