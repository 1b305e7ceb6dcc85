import Engine

extension Shop {
  /// Divides each region's web servers, and the customers, into fixed groups that share no requests.
  ///
  /// Real cells also have their own databases. These share the shop's.
  struct Cells: Sendable {
    var requestedCount = 1

    /// Returns the servers of each cell. A cell has at least one, so there may be fewer than requested.
    func groups(of servers: [NodeID]) -> [[NodeID]] {
      let count = min(requestedCount, servers.count)
      return (0..<count).map { cell in Array(members(of: cell, among: servers, cellCount: count)) }
    }

    /// Returns the candidates that are in a customer's cell. Spilling over would defeat the purpose.
    func narrow(_ candidates: [NodeID], to customer: Int, from host: Host) -> [NodeID] {
      guard requestedCount > 1, !candidates.isEmpty else { return candidates }
      let servers = host.nearby(.web)
      let count = min(requestedCount, servers.count)
      return candidates.filter(members(of: customer % count, among: servers, cellCount: count).contains)
    }

    private func members(of cell: Int, among servers: [NodeID], cellCount: Int) -> ArraySlice<NodeID> {
      servers[cell * servers.count / cellCount..<(cell + 1) * servers.count / cellCount]
    }
  }
}

extension Shop.Topology {
  /// The web servers of each region, in the order of the nodes.
  var fleets: [[NodeID]] {
    var fleets: [[NodeID]] = []
    for server in nodes(.web) where !fleets.contains(where: { $0.contains(server) }) {
      fleets.append(nodes(.web, near: server))
    }
    return fleets
  }
}
