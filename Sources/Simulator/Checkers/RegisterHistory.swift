import Engine

/// A system whose replies mean nothing to the engine, so it has to say what they reveal about its registers.
package protocol RegisterInterpreter: System {
  /// Returns an operation with its effect, key, input and output filled in, or unchanged if it has no place
  /// in a history of registers. See `Operation.isSwap` for compare-and-set.
  func registerOperation(from operation: Operation) -> Operation
}

/// A world whose system is a `RegisterInterpreter`.
protocol InterpretedWorld {
  func interpret(_ operation: Operation) -> Operation
}

extension Simulation: InterpretedWorld where S: RegisterInterpreter {
  func interpret(_ operation: Operation) -> Operation { system.registerOperation(from: operation) }
}

extension HistorySource {
  /// Returns one of the run's operations as the checkers see it.
  package func interpreted(_ operation: Operation) -> Operation {
    guard operation.effect == .none, let world = self as? any InterpretedWorld else { return operation }
    return world.interpret(operation)
  }
}

extension Operation {
  /// Whether it's a compare-and-set, whose input lists the old value and the new one. One that found another
  /// value is an acknowledged read, whose output is only for display.
  package var isSwap: Bool { if case .list? = input { kind == "cas" } else { false } }
}
