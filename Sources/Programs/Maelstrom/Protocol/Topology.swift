/// The neighbors that the broadcast workload suggests to each node. Any node can still reach any other.
public enum Topology: String, CaseIterable, Sendable {
  /// The smallest square that fits the nodes, filled row by row.
  case grid
  case line
  /// Another name for `tree2`.
  case tree
  /// Trees in which a node has up to two, three or four children. The first node is the root.
  case tree2, tree3, tree4
  /// Every node is a neighbor of every other.
  case total

  /// Returns each node's neighbors, in the order of `names`. Links always go both ways.
  public func neighbors(of names: [String]) -> [String: [String]] {
    var side = 1
    while side * side < names.count { side += 1 }
    var neighbors: [String: [String]] = [:]
    for (node, name) in names.enumerated() {
      let linked = names.indices.filter { $0 != node && links(min($0, node), max($0, node), gridSide: side) }
      neighbors[name] = linked.map { names[$0] }
    }
    return neighbors
  }

  /// Returns the body of the `topology` request, without `msg_id`.
  public func request(for names: [String]) -> JSON {
    let lists = neighbors(of: names).mapValues { JSON.array($0.map(JSON.string)) }
    return ["type": "topology", "topology": .object(lists)]
  }

  private func links(_ low: Int, _ high: Int, gridSide: Int) -> Bool {
    switch self {
    case .grid: high == low + gridSide || (high == low + 1 && !high.isMultiple(of: gridSide))
    case .line: high == low + 1
    case .tree, .tree2: (high - 1) / 2 == low
    case .tree3: (high - 1) / 3 == low
    case .tree4: (high - 1) / 4 == low
    case .total: true
    }
  }
}
