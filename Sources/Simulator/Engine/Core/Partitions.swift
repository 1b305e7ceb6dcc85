/// Works out the sides of the partition that a command asks for.
extension Core {
  /// Returns the command in the form that the trace records. A recorded partition lists every endpoint, so
  /// its meaning doesn't depend on earlier commands.
  func resolved(_ command: Command) -> Command {
    switch command {
    case .fault(.partition(let sides)): .fault(.partition(withClients(withoutServices(sides))))
    case .fault(.isolate(let ids)): .fault(.partition(sides(isolating: ids)))
    default: command
    }
  }

  /// Returns the sides that result from isolating `ids`, by splitting each current side in two. A client
  /// stays with its nearest node unless the two are already separated.
  func sides(isolating ids: [NodeID]) -> [[NodeID]] {
    let currentSides = network.sides.isEmpty ? withoutServices([setup.roster.ids]) : network.sides
    let parts = currentSides.flatMap { side in
      let isolatedIDs = ids.filter(side.contains)
      let isolatedSide = side.filter { id in
        if isolatedIDs.contains(id) { return true }
        guard let nearest = nearestNode(of: id) else { return false }
        return isolatedIDs.contains(nearest)
      }
      return [isolatedSide, side.filter { !isolatedSide.contains($0) }]
    }
    // Splitting overlapping sides can leave one side as a subset of another. Drop the subset, since its
    // members are already connected.
    var sides: [[NodeID]] = []
    for part in parts where !part.isEmpty && !sides.contains(where: { part.allSatisfy($0.contains) }) {
      sides.removeAll { $0.allSatisfy(part.contains) }
      sides.append(part)
    }
    return sides
  }

  /// Removes the services, which no partition affects, along with any side that has nothing else on it.
  func withoutServices(_ sides: [[NodeID]]) -> [[NodeID]] {
    let services = network.model.services
    guard !services.isEmpty else { return sides }
    return sides.map { side in side.filter { !services.contains($0) } }.filter { !$0.isEmpty }
  }

  /// Puts each unlisted client on the same side (or sides) as its nearest node.
  private func withClients(_ sides: [[NodeID]]) -> [[NodeID]] {
    var sides = sides
    for id in setup.roster.ids where !sides.contains(where: { $0.contains(id) }) {
      guard let nearest = nearestNode(of: id) else { continue }
      for side in sides.indices where sides[side].contains(nearest) { sides[side].append(id) }
    }
    return sides
  }

  /// Returns the node that a client contacts first, or nil if `id` isn't a client.
  private func nearestNode(of id: NodeID) -> NodeID? {
    setup.roster.client(id).flatMap { setup.roster.id(named: $0.nearestNode) }
  }
}
