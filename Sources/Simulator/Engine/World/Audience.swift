/// Who is looking at a run, which limits what may be shown.
public enum Audience: Hashable, Sendable {
  /// An observer outside the system, who sees everything.
  case everyone

  /// A node or client, which knows only its own state and what has reached it.
  case node(NodeID)

  /// The node that's looking, if the audience is one.
  package var node: NodeID? { if case .node(let id) = self { id } else { nil } }

  /// Returns whether the audience can see a node's state and requests.
  package func canSee(_ id: NodeID) -> Bool {
    switch self {
    case .everyone: true
    case .node(let own): id == own
    }
  }

  /// Returns whether the audience can know about an event. A node sees only its own events, and never sees
  /// commands, lost messages or violations.
  package func canSee(_ event: TraceEvent) -> Bool {
    switch (self, event.kind) {
    case (.everyone, _): true
    case (.node, .command), (.node, .lost), (.node, .violation): false
    case (.node(let own), _): event.node == own
    }
  }
}
