import Engine

/// The state of a set is a list.
extension Value {
  /// The elements of a list; none for any other value.
  var elements: [Value] { if case .list(let elements) = self { elements } else { [] } }

  /// A text that tells apart values with the same description, such as `[1]` and `["1"]`.
  fileprivate var typedText: String {
    switch self {
    case .text(let text): text.debugDescription
    case .list(let values): "[" + values.map(\.typedText).joined(separator: " ") + "]"
    case .table(let rows): "{" + rows.map { Value.list($0).typedText }.joined() + "}"
    case .number(let number): String(number)
    default: description
    }
  }
}

/// The model of a first-in, first-out queue.
///
/// A drain takes one element after another until it finds the queue empty. Others may act between its steps.
struct Queue: Model {
  enum Action: Hashable, Sendable {
    case enqueue(Value)
    /// `.some(.none)` found the queue empty. nil means that the result is unknown.
    case dequeue(Value?)
    /// The step with this number of the drain that was invoked at this position.
    case drain(Value, step: Int, of: Int)
    /// The last step of a drain, which found the queue empty.
    case endDrain(steps: Int, of: Int)
  }
  /// The elements, and for each drain that is not over its position and the number of its steps so far.
  private struct State {
    var elements: [Value] = []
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
    func steps(of drain: Int) -> Int {
      if case .int(let steps)? = drains.first(where: { $0[0] == .int(drain) })?[1] { steps } else { 0 }
    }
    /// Notes the steps of a drain; nil when it is over.
    mutating func note(_ steps: Int?, of drain: Int) {
      drains.removeAll { $0[0] == .int(drain) }
      guard let steps else { return }
      // Sorted, so that equal states are equal values.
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
    let taken = call.output.elements
    guard call.output == .none || call.output == .list(taken) else {
      throw .malformed(call, expected: "drain -> [values]")
    }
    return taken.enumerated().map { .drain($1, step: $0, of: call.invoked) }
      + [.endDrain(steps: taken.count, of: call.invoked)]
  }

  func step(_ state: Value, _ action: Action) -> Value? {
    var after = State(state)
    switch action {
    case .enqueue(let value): after.elements.append(value)
    case .dequeue(nil): after.elements = Array(after.elements.dropFirst())
    case .dequeue(Value.none?): return after.elements.isEmpty ? state : nil
    case .dequeue(let value?):
      guard after.elements.first == value else { return nil }
      after.elements.removeFirst()
    case .drain(let value, let step, let drain):
      guard after.elements.first == value, after.steps(of: drain) == step else { return nil }
      after.elements.removeFirst()
      after.note(step + 1, of: drain)
    case .endDrain(let steps, let drain):
      guard after.elements.isEmpty, after.steps(of: drain) == steps else { return nil }
      after.note(nil, of: drain)
    }
    return after.value
  }
  func isReadOnly(_ action: Action) -> Bool { action == .dequeue(.some(.none)) }
  func words(_ state: Value) -> String { Value.list(State(state).elements).description }
}

/// The model of a set of values.
struct SetModel: Model {
  enum Action: Hashable, Sendable {
    case add(Value), remove(Value)
    /// A read of the whole set, sorted.
    case read([Value])
    case contains(Value, Bool)
  }
  /// The list is sorted, so that equal sets are equal states.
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
      guard case .bool(let isThere) = call.output else {
        throw .malformed(call, expected: "contains value -> true or false")
      }
      return .contains(call.input, isThere)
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
    case .contains(let value, let isThere): return elements.contains(value) == isThere ? state : nil
    }
  }
  /// Sorts the values and drops duplicates.
  private static func sorted(_ values: [Value]) -> [Value] { Interner(values).elements.sorted(by: precedes) }
  /// A total order: integers by value, then everything else by its text.
  private static func precedes(_ a: Value, _ b: Value) -> Bool {
    switch (a, b) {
    case (.int(let a), .int(let b)): return a < b
    case (.int, _): return true
    case (_, .int): return false
    default:
      let left = a.description
      let right = b.description
      return left == right ? a.typedText < b.typedText : left < right
    }
  }
  func isReadOnly(_ action: Action) -> Bool {
    switch action {
    case .add, .remove: false
    case .read, .contains: true
    }
  }
}

/// The model of a counter with `add` and `read`.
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
