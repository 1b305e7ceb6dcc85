import Checkers
import Engine

/// Recognises the values `[key value]` of Jepsen's independent tests.
extension History {
  /// The history with its pairs taken apart, and an operation that shows that they are pairs. nil when
  /// nothing shows it.
  ///
  /// A client that reads a single object asks with no value. If it asks with `[7 nil]`, then 7 is a key.
  /// Every other operation must have a pair too.
  package var withIndependentKeys: (history: History, witness: Int)? {
    var history = self
    var witness: Int?
    for (index, call) in calls.enumerated() {
      guard call.key == nil, call.function != "txn" else { return nil }
      let asked = call.input.pair
      let told = call.output.pair
      guard let key = (asked ?? told)?.key, asked != nil || call.input == .none,
        told != nil || call.output == .none, told == nil || told?.key == key
      else { return nil }
      history.calls[index].key = key
      history.calls[index].input = asked?.value ?? .none
      history.calls[index].output = told?.value ?? .none
      let isPairOfPair = call.function == "cas" && key.isPair == false && asked?.value.isPair == true
      let isQuestion =
        !Call.needArgument.contains(call.function) && (asked ?? told)?.value == Value.none
      if witness == nil, isPairOfPair || isQuestion { witness = index }
    }
    return witness.map { (history, $0) }
  }
}

extension Value {
  fileprivate var isPair: Bool { if case .list(let pair) = self { pair.count == 2 } else { false } }
  fileprivate var pair: (key: Value, value: Value)? {
    guard case .list(let pair) = self, pair.count == 2, pair[0] != .none else { return nil }
    return (pair[0], pair[1])
  }
}
