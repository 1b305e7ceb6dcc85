import Engine

extension CDN {
  /// Decides which edge serves which cities, as a CDN's DNS servers do. A city is identified by its own edge.
  struct EdgeMap: Sendable {
    /// How long an edge can stay silent before its viewers are rerouted.
    static let timeout = Duration.seconds(1)

    private let edges: [NodeID]
    private var lastHeartbeats: [Instant]

    /// Creates a map in which every edge has just been heard from.
    init(edges: [NodeID], at now: Instant) {
      self.edges = edges
      lastHeartbeats = edges.map { _ in now }
    }

    /// Records an edge's heartbeat, and returns the cities that it should serve: its own, and those of the
    /// silent edges just before it. The last edge comes before the first.
    mutating func recordHeartbeat(from edge: NodeID, at now: Instant) -> [NodeID] {
      guard let position = edges.firstIndex(of: edge) else { return [] }
      lastHeartbeats[position] = now
      let predecessors = (1..<edges.count).map { (position + edges.count - $0) % edges.count }
      return [edge] + predecessors.prefix { now - lastHeartbeats[$0] >= Self.timeout }.map { edges[$0] }
    }
  }
}
