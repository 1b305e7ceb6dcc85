import Checkers
import Engine
import Wording

/// The order that the learner gives to the clients' operations, as the panel shows it.
package struct ShownOrder: Sendable {
  /// What is known of an operation, by its number.
  package struct Step: Sendable {
    package var letter: String
    /// Its place in the order, from 1, and what is true then, in words; nil while it has none.
    var place: Int?
    var effect: String?
    /// Whether the order is wrong here, and the learner has heard so.
    var isFlawed = false
  }
  package private(set) var steps: [Int: Step] = [:]

  /// - Parameter flawed: the operation to which the order was found to be wrong.
  package init(_ order: [Int], by judge: OrderJudge, flawed: Int?) {
    let values = judge.steps(of: order).values
    for (index, operation) in judge.operations.enumerated() {
      var step = Step(letter: GivenOrder.letter(index), isFlawed: index == flawed)
      if let place = order.firstIndex(of: index), values.indices.contains(place) {
        let value = values[place] == .none ? "nothing" : brief(values[place])
        let isUnlike = operation.effect == .read && operation.output.map { $0 != values[place] } ?? false
        step.place = place + 1
        step.effect = "\(isUnlike ? "would read" : "then") \(value)"
      }
      steps[operation.number] = step
    }
  }
}
