import Engine
import OrderedCollections

/// A model whose states and actions are numbered in order of first appearance.
///
/// This lets the search copy and compare plain integers. The initial state is number 0.
struct NumberedModel: Sendable {
  let register: Register
  private var actions = OrderedSet<Register.Action>()
  private var states: OrderedSet<Value>

  /// The approximate memory that the states take up.
  private(set) var byteCount = 0

  init(_ register: Register) {
    self.register = register
    states = OrderedSet([register.initial])
  }

  var actionCount: Int { actions.count }

  /// Returns the number of a call's action, or nil if the call doesn't constrain the order.
  mutating func action(of call: Call) throws(ModelError) -> Int32? {
    try register.action(of: call).map { Int32(actions.append($0).index) }
  }

  /// Returns the state after an action, or -1 if the action is impossible in `state`.
  mutating func next(_ state: Int32, _ action: Int32) -> Int32 {
    let oldState = states[Int(state)]
    guard let newState = register.step(oldState, actions[Int(action)]) else { return -1 }
    if newState == oldState { return state }
    let count = states.count
    let number = states.append(newState).index
    if number == count { byteCount += MemoryLayout<Value>.stride * 2 + 64 + newState.heapBytes }
    return Int32(number)
  }

  func isReadOnly(_ action: Int32) -> Bool { register.isReadOnly(actions[Int(action)]) }
  func describe(_ state: Int32) -> String { register.describe(states[Int(state)]) }
}

extension Value {
  /// The approximate size of the value's buffer, excluding nested storage that it shares with other states.
  fileprivate var heapBytes: Int {
    switch self {
    case .text(let text): text.utf8.count
    case .list(let values): values.count * MemoryLayout<Value>.stride
    case .table(let rows): rows.reduce(0) { $0 + $1.count * MemoryLayout<Value>.stride }
    default: 0
    }
  }
}
