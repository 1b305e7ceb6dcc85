/// An acyclic graph that keeps its nodes in topological order as edges come and go.
///
/// A path only ever leads forward in that order, so a search can ignore everything past its target.
///
/// Source: Pearce & Kelly, A Dynamic Topological Sort Algorithm for Directed Acyclic Graphs, JEA 2006.
struct OrderedGraph {
  /// One end of an edge.
  private struct Link {
    let node: Int
    /// The number that the edge was added with, or -1 if it has been there from the start.
    let tag: Int
  }

  private(set) var positions: [Int]
  /// The number of edges that searches have looked at.
  private(set) var steps: Int = 0
  private var successors: [[Link]]
  private var predecessors: [[Link]]
  /// The value of `round` when each node was last visited, which saves clearing the array.
  private var visitRounds: [Int]
  private var round: Int = 0
  /// How the last search reached each node.
  private var parents: [Link]

  /// Creates a graph in which the nodes are roughly in order of their times. Fails if there's a cycle.
  init?(times: [Int], edges: [Polygraph.Edge]) {
    let nodes = times.indices.sorted { (times[$0], $0) < (times[$1], $1) }
    var ranks = times
    for (rank, node) in nodes.enumerated() { ranks[node] = rank }
    // Tarjan's algorithm numbers a node after all that it leads to, so we give it the edges backward.
    var reversed = DependencyGraph(transactionCount: nodes.count)
    successors = [[Link]](repeating: [], count: nodes.count)
    predecessors = successors
    for edge in edges {
      guard edge.from != edge.to else { return nil }
      reversed.link(ranks[edge.to], ranks[edge.from], [])
      successors[edge.from].append(Link(node: edge.to, tag: -1))
      predecessors[edge.to].append(Link(node: edge.from, tag: -1))
    }
    reversed.seal()
    let components = StronglyConnectedComponents(reversed, allowedKinds: [], forbidsAdjacentRW: false)
    guard components.sizes.count == nodes.count else { return nil }
    positions = ranks.map { components.componentIDs[$0] }
    visitRounds = [Int](repeating: 0, count: nodes.count)
    parents = [Link](repeating: Link(node: -1, tag: -1), count: nodes.count)
    steps = edges.count
  }

  /// Returns the tags along a path, which has few tagged edges, or nil if there's no path.
  mutating func tags(onPathFrom source: Int, to target: Int) -> [Int]? {
    guard positions[source] <= positions[target] else { return nil }
    round += 1
    var stack = [(node: source, parent: Link(node: -1, tag: -1))]
    // A tagged edge has to wait until everything that can be reached without it has been.
    var waiting = stack[..<0]
    while let (node, parent) = stack.popLast() ?? waiting.popFirst() {
      guard visitRounds[node] != round else { continue }
      visitRounds[node] = round
      parents[node] = parent
      if node == target {
        return sequence(first: parent) { [parents] in $0.node < 0 ? nil : parents[$0.node] }
          .map(\.tag).filter { $0 >= 0 }
      }
      steps += 1 + successors[node].count
      for link in successors[node]
      where positions[link.node] <= positions[target] && visitRounds[link.node] != round {
        let next = (node: link.node, parent: Link(node: node, tag: link.tag))
        if link.tag < 0 { stack.append(next) } else { waiting.append(next) }
      }
    }
    return nil
  }

  /// - Precondition: The edge doesn't close a cycle.
  mutating func insert(_ edge: Polygraph.Edge, tag: Int) {
    if positions[edge.from] > positions[edge.to] {
      let window = positions[edge.to]...positions[edge.from]
      let moved =
        nodes(reachedFrom: edge.from, along: predecessors, in: window)
        + nodes(reachedFrom: edge.to, along: successors, in: window)
      for (node, position) in zip(moved, moved.map { positions[$0] }.sorted()) { positions[node] = position }
    }
    successors[edge.from].append(Link(node: edge.to, tag: tag))
    predecessors[edge.to].append(Link(node: edge.from, tag: tag))
  }

  mutating func remove(_ edge: Polygraph.Edge, tag: Int) {
    successors[edge.from].removeAll { $0.tag == tag }
    predecessors[edge.to].removeAll { $0.tag == tag }
  }

  /// Returns the nodes that can be reached without leaving a range of positions, in their current order.
  private mutating func nodes(reachedFrom source: Int, along links: [[Link]], in window: ClosedRange<Int>)
    -> [Int]
  {
    round += 1
    visitRounds[source] = round
    var found = [source]
    var head = 0
    while head < found.count {
      steps += 1 + links[found[head]].count
      for link in links[found[head]]
      where visitRounds[link.node] != round && window.contains(positions[link.node]) {
        visitRounds[link.node] = round
        found.append(link.node)
      }
      head += 1
    }
    return found.sorted { positions[$0] < positions[$1] }
  }
}
