import Engine

/// What a lesson's pause is pointing at. The stage dims every other node.
package struct Spotlight: Equatable, Sendable {
  /// A few words attached to a node.
  package struct Callout: Equatable, Sendable {
    package var node: NodeID
    package var text: String
  }

  /// The nodes to light up. If it's empty, nothing is dimmed.
  package var nodes: Set<NodeID> = []

  package var callout: Callout?

  package init() {}

  func dims(_ node: NodeID) -> Bool { !nodes.isEmpty && !nodes.contains(node) }
}
