import Engine

/// A model whose states and actions are numbered in order of first appearance.
protocol NumberedModel: Automaton {
  /// The number of distinct actions.
  var actionCount: Int { get }

  /// Returns the numbers of a call's actions, or an empty array if the call doesn't constrain the order.
  mutating func actions(of call: Call) throws(ModelError) -> [Int32]

  func isReadOnly(_ action: Int32) -> Bool
  func describe(_ state: Int32) -> String
}

extension Model {
  /// The model with its states and actions numbered.
  ///
  /// Call this only on `any Model`, which keeps the compiler from specializing the generic code for each
  /// model. Unspecialized code is slower, but that hardly matters, because the search computes each
  /// transition only once.
  var numbered: any NumberedModel { InterningModel(self) }
}

/// Adapts a `Model` to `NumberedModel` by interning its states and actions.
private struct InterningModel<M: Model>: NumberedModel {
  private let model: M
  private var actions = Interner<M.Action>()
  private var states: Interner<Value>
  private(set) var byteCount = 0

  init(_ model: M) {
    self.model = model
    states = Interner([model.initial])
  }

  var actionCount: Int { actions.elements.count }

  mutating func actions(of call: Call) throws(ModelError) -> [Int32] {
    try model.actions(of: call).map { Int32(actions.intern($0)) }
  }

  mutating func next(_ state: Int32, _ action: Int32) -> Int32 {
    let oldState = states.elements[Int(state)]
    guard let newState = model.step(oldState, actions.elements[Int(action)]) else { return -1 }
    if newState == oldState { return state }
    let count = states.elements.count
    let number = states.intern(newState)
    if number == count { byteCount += MemoryLayout<Value>.stride * 2 + 64 + newState.heapBytes }
    return Int32(number)
  }

  func isReadOnly(_ action: Int32) -> Bool { model.isReadOnly(actions.elements[Int(action)]) }
  func describe(_ state: Int32) -> String { model.describe(states.elements[Int(state)]) }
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
