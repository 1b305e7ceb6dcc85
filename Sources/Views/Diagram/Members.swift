import Engine
import TUI

/// The structure of a cluster, which is all that its arrangement depends on. It excludes anything that
/// changes as time passes.
///
/// Members are numbered from 0, first the nodes and then the clients, skipping spare nodes.
package struct Members: Hashable {
  var shape: Shape
  var nodes: Int

  /// For each client, the index of its nearest node.
  var near: [Int] = []

  /// The racks or regions, with the indices of their nodes.
  var groups: [(name: String, members: [Int])] = []

  /// The nodes in each tier, inferred from their names: `web1` and `web2` are in the same tier.
  var tiers: [[Int]] = []

  /// The width of the longest node name, in columns.
  var longest = 2

  /// The endpoint index of each member if spare nodes were skipped, or empty if the numberings are the same.
  var endpoints: [Int] = []

  init(
    shape: Shape, nodes: Int, near: [Int] = [], groups: [(name: String, members: [Int])] = [],
    longest: Int = 2
  ) {
    self.shape = shape
    self.nodes = nodes
    self.near = near
    self.groups = groups
    self.longest = longest
  }

  init(shape: Shape, _ roster: Roster) {
    let nearestNodes = roster.clients.map { client in roster.nodes.firstIndex(of: client.near) ?? 0 }
    let groups = roster.groups.map { group in
      (name: group.name, members: group.members.compactMap { roster.nodes.firstIndex(of: $0) })
    }
    self.init(
      shape: shape, nodes: roster.nodes.count, near: nearestNodes, groups: groups,
      longest: roster.nodes.map(\.columns).max() ?? 0)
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

  package static func == (a: Members, b: Members) -> Bool {
    a.shape == b.shape && a.nodes == b.nodes && a.near == b.near && a.longest == b.longest
      && a.tiers == b.tiers && a.endpoints == b.endpoints
      && a.groups.map(\.name) == b.groups.map(\.name)
      && a.groups.map(\.members) == b.groups.map(\.members)
  }

  package func hash(into hasher: inout Hasher) { hasher.combine(nodes) }
}
