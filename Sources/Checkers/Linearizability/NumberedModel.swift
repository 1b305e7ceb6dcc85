import Engine

/// A model whose states and actions are numbered in the order in which they first appear.
protocol NumberedModel: Automaton {
  /// The number of distinct actions.
  var actionCount: Int { get }
  /// The numbers of a call's actions; none when the call cannot affect the order.
  mutating func actions(of call: Call) throws(ModelError) -> [Int32]
  func isReadOnly(_ action: Int32) -> Bool
  func words(_ state: Int32) -> String
}

extension Model {
  /// The model with numbered states and actions. Call this on `any Model` only, so that the generic code is
  /// compiled once. That costs little time, because a search asks for each step only once.
  var numbered: any NumberedModel { Numbered(self) }
}

private struct Numbered<M: Model>: NumberedModel {
  private let model: M
  private var actions = Interner<M.Action>()
  private var states: Interner<Value>
  private(set) var bytes = 0

  init(_ model: M) {
    self.model = model
    states = Interner([model.initial])
  }

  var actionCount: Int { actions.elements.count }
  mutating func actions(of call: Call) throws(ModelError) -> [Int32] {
    try model.actions(of: call).map { Int32(actions.number(of: $0)) }
  }
  mutating func next(_ state: Int32, _ action: Int32) -> Int32 {
    let before = states.elements[Int(state)]
    guard let after = model.step(before, actions.elements[Int(action)]) else { return -1 }
    if after == before { return state }
    let count = states.elements.count
    let number = states.number(of: after)
    if number == count { bytes += MemoryLayout<Value>.stride * 2 + 64 + after.heapBytes }
    return Int32(number)
  }
  func isReadOnly(_ action: Int32) -> Bool { model.isReadOnly(actions.elements[Int(action)]) }
  func words(_ state: Int32) -> String { model.words(states.elements[Int(state)]) }
}

extension Value {
  /// Roughly the memory of a state's own buffer. Its elements are shared with other states.
  fileprivate var heapBytes: Int {
    switch self {
    case .text(let text): text.utf8.count
    case .list(let values): values.count * MemoryLayout<Value>.stride
    case .table(let rows): rows.reduce(0) { $0 + $1.count * MemoryLayout<Value>.stride }
    default: 0
    }
  }
}
