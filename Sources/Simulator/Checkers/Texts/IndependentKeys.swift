import Engine

/// Detects histories from `jepsen.independent`, which tests many keys at once by recording each operation's
/// value as a `[key value]` pair.
extension History {
  /// The history with each pair split into a key and a value, or nil if there's no evidence of such pairs.
  ///
  /// Every call's value must be a pair, and at least one call must be valid only when read as `[key value]`.
  /// For example, a read of a single object takes no argument, so a read of `[7 nil]` means that 7 is a key.
  /// `witness` is the index of the first such call.
  package var withIndependentKeys: (history: History, witness: Int)? {
    var history = self
    var witness: Int?
    for (index, call) in calls.enumerated() {
      guard call.key == nil, call.function != "txn" else { return nil }
      let inputPair = call.input.pair
      let outputPair = call.output.pair
      guard let key = (inputPair ?? outputPair)?.key, inputPair != nil || call.input == .none,
        outputPair != nil || call.output == .none, outputPair == nil || outputPair?.key == key
      else { return nil }
      history.calls[index].key = key
      history.calls[index].input = inputPair?.value ?? .none
      history.calls[index].output = outputPair?.value ?? .none
      let isKeyedCompareAndSet = call.function == "cas" && !key.isPair && inputPair?.value.isPair == true
      let isKeyedRead =
        !Call.functionsRequiringArgument.contains(call.function)
        && (inputPair ?? outputPair)?.value == Value.none
      if witness == nil, isKeyedCompareAndSet || isKeyedRead { witness = index }
    }
    return witness.map { (history, $0) }
  }
}

extension Value {
  fileprivate var isPair: Bool {
    guard case .list(let elements) = self else { return false }
    return elements.count == 2
  }

  /// The two halves of a `[key value]` list, or nil if this isn't one or its key is nil.
  fileprivate var pair: (key: Value, value: Value)? {
    guard case .list(let pair) = self, pair.count == 2, pair[0] != .none else { return nil }
    return (pair[0], pair[1])
  }
}
