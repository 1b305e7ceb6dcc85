import Checkers
import Engine

/// The learner's ordering of the client operations, prepared for display.
package struct OrderAnnotations: Sendable {
  /// The annotations for one operation.
  package struct Annotation: Sendable {
    package var letter: String
    /// The operation's 1-based position in the order, or nil if it hasn't been placed.
    var position: Int?
    /// The key's value after this operation, such as `then 2`, or nil if the operation hasn't been placed.
    var effect: String?
    /// Whether the learner has been told that the order goes wrong at this operation.
    var isMistake = false
  }

  /// The annotations, keyed by operation number.
  package private(set) var byOperation: [Int: Annotation] = [:]

  /// - Parameters:
  ///   - order: Indices into `checker.operations`, in the order that the learner gave.
  ///   - mistake: The index of the operation at which the order was found to be wrong.
  package init(_ order: [Int], by checker: OrderChecker, mistake: Int?) {
    let values = checker.replay(order).values
    for (index, operation) in checker.operations.enumerated() {
      var annotation = Annotation(letter: OrderClaim.letter(index), isMistake: index == mistake)
      if let position = order.firstIndex(of: index), values.indices.contains(position) {
        let value = values[position] == .none ? "nothing" : abbreviated(values[position])
        let isMismatch =
          operation.effect == .read && !operation.isSwap && operation.output != nil
          && operation.output != values[position]
        annotation.position = position + 1
        annotation.effect = "\(isMismatch ? "would read" : "then") \(value)"
      }
      byOperation[operation.number] = annotation
    }
  }
}
