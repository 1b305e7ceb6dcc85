import Engine
import Figures

/// What the strip under the picture can show, in the order that its key goes through them.
package enum ClockKind: String, CaseIterable, Sendable {
  case wall, lamport, vector, off

  /// The field in which a node keeps its own Lamport clock, which may count differently from the engine's.
  private static let ownClockField = "counter"

  /// Creates the kind that matters most in a system.
  package init(mainIn schema: Schema) {
    self = schema.nodeFields.contains { $0.name == Self.ownClockField } ? .lamport : .wall
  }

  package var title: String { self == .off ? "Clocks" : "\(rawValue.capitalizedFirst) clocks" }

  /// Returns a line that says what the numbers count, and who keeps them, or nil if there are none.
  package func caption(in schema: Schema) -> String? {
    let keeper = self == Self(mainIn: schema) ? "The nodes keep them." : "The simulator keeps them."
    return switch self {
    case .wall: "Wall clocks count seconds, and each node can read only its own."
    case .lamport: "Lamport clocks count events in causal order. \(keeper)"
    case .vector: "Vector clocks count each node's known events. \(keeper)"
    case .off: nil
    }
  }

  /// Returns whether a run has clocks of this kind. A large one has no vectors, and if the nodes keep vectors
  /// of their own, the engine's would contradict the picture.
  package func isTracked(in world: any WorldView) -> Bool {
    guard self == .vector else { return true }
    return world.roster.ids.first.map(world.node)?.vector.isEmpty == false
      && !world.schema.nodeFields.contains { $0.type == .clock }
  }

  /// Returns a node's Lamport clock.
  static func lamportTime(of node: NodeSnapshot) -> Value {
    node.inspection?[ownClockField] ?? .int(node.lamport)
  }
}

/// Which clocks have been asked for. It outlasts a page that has to hide them.
package struct ClockChoice: Sendable {
  /// What whoever is at the keyboard has chosen, if anything.
  package var own: ClockKind?
  /// In the player, what the learner had chosen at the playhead.
  package var recorded: ClockKind?

  /// Nil if it's up to the screen.
  package var kind: ClockKind? { own ?? recorded }
}
