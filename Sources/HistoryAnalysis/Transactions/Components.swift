import Checkers

/// The strongly connected components of a dependency graph. Every cycle lies within a single component.
///
/// The search runs over vertices, which are normally just the graph's nodes. To rule out adjacent rw edges,
/// node n is split into two vertices: 2n + 1 when it's reached by an rw edge, and 2n otherwise.
///
/// Source: Tarjan, Depth-First Search and Linear Graph Algorithms, SIAM Journal on Computing 1972, adapted to
/// use an explicit stack instead of recursion.
struct Components {
  /// The component of each vertex, or -1 until it has been assigned one.
  private(set) var numbers: [Int]
  /// The number of vertices in each component.
  private(set) var sizes: [Int] = []
  let keepsApart: Bool

  private let graph: DependencyGraph
  private let allowed: DependencyGraph.Kind
  /// Tarjan's low-link value for each vertex, or -1 if it hasn't been visited.
  private var low: [Int]
  private var stack: [Int] = []
  /// The depth-first search's call stack.
  private var path: [(vertex: Int, nextEdge: Int, visitIndex: Int)] = []
  private var counter = 0

  /// Finds the components of the subgraph formed by the allowed kinds of edge.
  init(_ graph: DependencyGraph, allowed: DependencyGraph.Kind, keepsApart: Bool) {
    self.graph = graph
    self.allowed = allowed
    self.keepsApart = keepsApart
    let vertexCount = graph.nodes * (keepsApart ? 2 : 1)
    numbers = [Int](repeating: -1, count: vertexCount)
    low = [Int](repeating: -1, count: vertexCount)
    for vertex in 0..<vertexCount where low[vertex] < 0 { explore(vertex) }
    stack = []
    path = []
    low = []
  }

  func number(_ node: Int, afterRead isAfterRW: Bool) -> Int {
    numbers[keepsApart ? 2 * node + (isAfterRW ? 1 : 0) : node]
  }

  /// Whether the node could be part of a cycle.
  func isCyclic(_ node: Int) -> Bool { sizes[number(node, afterRead: false)] > 1 }

  private mutating func explore(_ root: Int) {
    enter(root)
    while let (vertex, nextEdge, visitIndex) = path.last {
      let node = keepsApart ? vertex / 2 : vertex
      if nextEdge < graph.starts[node + 1] {
        path[path.count - 1].nextEdge += 1
        guard let next = successor(of: vertex, by: graph.edges[nextEdge]) else { continue }
        if low[next] < 0 {
          enter(next)
        } else if numbers[next] < 0 {
          low[vertex] = min(low[vertex], low[next])
        }
        continue
      }
      path.removeLast()
      if let parent = path.last?.vertex { low[parent] = min(low[parent], low[vertex]) }
      if low[vertex] == visitIndex { close(vertex) }
    }
  }

  private mutating func enter(_ vertex: Int) {
    low[vertex] = counter
    stack.append(vertex)
    path.append((vertex, graph.starts[keepsApart ? vertex / 2 : vertex], counter))
    counter += 1
  }

  /// Returns the vertex that the edge leads to, or nil if the edge can't be followed from this vertex.
  private func successor(of vertex: Int, by edge: DependencyGraph.Edge) -> Int? {
    guard edge.kind.isSubset(of: allowed) else { return nil }
    guard keepsApart else { return edge.to }
    // Edges out of range nodes continue the previous dependency, so they preserve the parity.
    if edge.kind.isEmpty { return 2 * edge.to + vertex % 2 }
    guard edge.kind.contains(.rw) else { return 2 * edge.to }
    return vertex % 2 == 1 ? nil : 2 * edge.to + 1
  }

  private mutating func close(_ vertex: Int) {
    var size = 0
    while let top = stack.popLast() {
      numbers[top] = sizes.count
      size += 1
      if top == vertex { break }
    }
    sizes.append(size)
  }
}
