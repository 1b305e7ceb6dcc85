import Engine
import TUI

/// The structure of a cluster, which is all that its arrangement depends on. It excludes anything that
/// changes as time passes.
///
/// Members are numbered from 0, first the nodes and then the clients, skipping spare nodes (those that the
/// current settings leave unused).
package struct Topology: Hashable {
  var shape: Shape
  var nodeCount: Int

  /// For each client, the index of its nearest node.
  var nearestNodes: [Int] = []

  /// The racks or regions, with the indices of their nodes.
  var groups: [(name: String, members: [Int])] = []

  /// The nodes in each tier, inferred from their names: `web1` and `web2` are in the same tier.
  var tiers: [[Int]] = []

  /// The width of the longest node name, in columns.
  var maxNameWidth = 2

  /// Maps each member's number to the index of its `NodeID`. It's empty if there are no spare nodes, because
  /// then the two are equal.
  var endpoints: [Int] = []

  init(
    shape: Shape, nodeCount: Int, nearestNodes: [Int] = [], groups: [(name: String, members: [Int])] = [],
    maxNameWidth: Int = 2
  ) {
    self.shape = shape
    self.nodeCount = nodeCount
    self.nearestNodes = nearestNodes
    self.groups = groups
    self.maxNameWidth = maxNameWidth
  }

  init(shape: Shape, _ roster: Roster) {
    let nearestNodes = roster.clients.map { client in roster.nodes.firstIndex(of: client.nearestNode) ?? 0 }
    let groups = roster.groups.map { group in
      (name: group.name, members: group.members.compactMap { roster.nodes.firstIndex(of: $0) })
    }
    self.init(
      shape: shape, nodeCount: roster.nodes.count, nearestNodes: nearestNodes, groups: groups,
      maxNameWidth: roster.nodes.map(\.columns).max() ?? 0)
    if shape == .tiers || shape == .regions { tiers = Self.tiers(of: roster.nodes) }
  }

  /// Creates the topology without the spare nodes.
  init(shape: Shape, _ roster: Roster, _ nodes: [NodeView]) {
    let spareNodes = nodes.filter(\.isSpare)
    var activeRoster = roster
    for node in spareNodes { activeRoster.nodes.removeAll { $0 == node.name } }
    self.init(shape: shape, activeRoster)
    if !spareNodes.isEmpty { endpoints = activeRoster.names.compactMap { roster.id(named: $0)?.index } }
  }

  package init(_ world: any World) {
    self.init(shape: world.schema.description.shape, world.roster, world.nodes)
  }

  func endpoint(of member: Int) -> Int { endpoints.isEmpty ? member : endpoints[member] }

  /// Groups nodes by their names without the trailing digits. Returns an empty array if that yields a single
  /// group, or one group per node.
  private static func tiers(of names: [String]) -> [[Int]] {
    var tiers: [(name: Substring, members: [Int])] = []
    for (index, name) in names.enumerated() {
      let digitCount = name.reversed().prefix(while: \.isNumber).count
      let stem = name.dropLast(digitCount)
      if let tier = tiers.firstIndex(where: { $0.name == stem }) {
        tiers[tier].members.append(index)
      } else {
        tiers.append((stem, [index]))
      }
    }
    let isUseful = tiers.count > 1 && tiers.count < names.count
    return isUseful ? tiers.map(\.members) : []
  }

  package static func == (a: Topology, b: Topology) -> Bool {
    a.shape == b.shape && a.nodeCount == b.nodeCount && a.nearestNodes == b.nearestNodes
      && a.maxNameWidth == b.maxNameWidth
      && a.tiers == b.tiers && a.endpoints == b.endpoints
      && a.groups.map(\.name) == b.groups.map(\.name)
      && a.groups.map(\.members) == b.groups.map(\.members)
  }

  package func hash(into hasher: inout Hasher) { hasher.combine(nodeCount) }
}
