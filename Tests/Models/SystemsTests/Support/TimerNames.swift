@testable import Engine

/// Gives tests access to the typed timers behind an `any World`.
protocol TimerInspectable {
  /// Describes each of the nodes' timers whose kind differs from the case name that `Mirror` reports.
  var misnamedTimers: [String] { get }
}

extension Simulation: TimerInspectable {
  var misnamedTimers: [String] {
    (0..<core.nodeCount).flatMap { timers[$0] }.compactMap { timer in
      let rawValue = (timer as? any RawRepresentable)?.rawValue as? String
      let expected = rawValue ?? Mirror(reflecting: timer).children.first?.label ?? "\(timer)"
      let actual = schema.timers[timer.kind]
      return actual == expected ? nil : "\(expected) has the kind \(actual)"
    }
  }
}
