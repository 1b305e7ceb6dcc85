/// The strongly connected components of a dependency graph. Every cycle lies within a single component.
///
/// The search runs over vertices, which are normally just the graph's nodes. To rule out cycles with adjacent
/// read-write (rw) edges, node n is split into two vertices: 2n + 1 when it's reached by an rw edge, and 2n
/// otherwise.
///
/// Source: Tarjan, Depth-First Search and Linear Graph Algorithms, SIAM Journal on Computing 1972, adapted to
/// use an explicit stack instead of recursion.
struct StronglyConnectedComponents {
  /// The component of each vertex, or -1 until it has been assigned one.
  private(set) var componentIDs: [Int]
  /// The number of vertices in each component.
  private(set) var sizes: [Int] = []
  let forbidsAdjacentRW: Bool

  private let graph: DependencyGraph
  private let allowedKinds: DependencyGraph.Kind
  /// Tarjan's low-link value for each vertex, or -1 if it hasn't been visited.
  private var lowLinks: [Int]
  private var stack: [Int] = []
  /// The depth-first search's call stack.
  private var path: [(vertex: Int, nextEdge: Int, visitIndex: Int)] = []
  private var visitCount = 0

  /// Finds the components of the subgraph formed by the allowed kinds of edge.
  ///
  /// - Parameter nodes: The only nodes that could be in a cycle, if that's known. Component 0 then stands for
  ///   each of the others.
  init(
    _ graph: DependencyGraph, among nodes: [Int]? = nil, allowedKinds: DependencyGraph.Kind,
    forbidsAdjacentRW: Bool
  ) {
    self.graph = graph
    self.allowedKinds = allowedKinds
    self.forbidsAdjacentRW = forbidsAdjacentRW
    let vertexCount = graph.nodeCount * (forbidsAdjacentRW ? 2 : 1)
    componentIDs = [Int](repeating: 0, count: vertexCount)
    lowLinks = [Int](repeating: 0, count: vertexCount)
    if nodes != nil { sizes = [1] }
    let nodes = nodes ?? Array(0..<graph.nodeCount)
    let vertices = forbidsAdjacentRW ? nodes.flatMap { [2 * $0, 2 * $0 + 1] } : nodes
    for vertex in vertices {
      componentIDs[vertex] = -1
      lowLinks[vertex] = -1
    }
    for vertex in vertices where lowLinks[vertex] < 0 { search(from: vertex) }
    stack = []
    path = []
    lowLinks = []
  }

  func component(of node: Int, isAfterRW: Bool) -> Int {
    guard forbidsAdjacentRW else { return componentIDs[node] }
    return componentIDs[2 * node + (isAfterRW ? 1 : 0)]
  }

  /// Whether the node could be part of a cycle.
  func mayBeInCycle(_ node: Int) -> Bool { sizes[component(of: node, isAfterRW: false)] > 1 }

  private mutating func search(from root: Int) {
    visit(root)
    while let (vertex, nextEdge, visitIndex) = path.last {
      let node = forbidsAdjacentRW ? vertex / 2 : vertex
      if nextEdge < graph.edgeOffsets[node + 1] {
        path[path.count - 1].nextEdge += 1
        guard let next = successor(of: vertex, by: graph.edges[nextEdge]) else { continue }
        if lowLinks[next] < 0 {
          visit(next)
        } else if componentIDs[next] < 0 {
          lowLinks[vertex] = min(lowLinks[vertex], lowLinks[next])
        }
        continue
      }
      path.removeLast()
      if let parent = path.last?.vertex { lowLinks[parent] = min(lowLinks[parent], lowLinks[vertex]) }
      if lowLinks[vertex] == visitIndex { popComponent(rootedAt: vertex) }
    }
  }

  private mutating func visit(_ vertex: Int) {
    lowLinks[vertex] = visitCount
    stack.append(vertex)
    path.append((vertex, graph.edgeOffsets[forbidsAdjacentRW ? vertex / 2 : vertex], visitCount))
    visitCount += 1
  }

  /// Returns the vertex that the edge leads to, or nil if the edge can't be followed from this vertex.
  private func successor(of vertex: Int, by edge: DependencyGraph.Edge) -> Int? {
    guard edge.kind.isSubset(of: allowedKinds) else { return nil }
    guard forbidsAdjacentRW else { return edge.to }
    // An edge that leaves a range node (see `DependencyGraph`) continues the previous dependency, so it
    // preserves whether that dependency was rw.
    if edge.kind.isEmpty { return 2 * edge.to + vertex % 2 }
    guard edge.kind.contains(.rw) else { return 2 * edge.to }
    return vertex % 2 == 1 ? nil : 2 * edge.to + 1
  }

  private mutating func popComponent(rootedAt vertex: Int) {
    var size = 0
    while let top = stack.popLast() {
      componentIDs[top] = sizes.count
      size += 1
      if top == vertex { break }
    }
    sizes.append(size)
  }
}
