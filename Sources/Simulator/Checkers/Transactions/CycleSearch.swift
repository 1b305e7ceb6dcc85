/// Describes a class of dependency cycles by the edges that they may and must contain. See
/// `DependencyGraph.Kind` for the meaning of ww, wr and rw.
struct CyclePattern {
  /// The combination of data dependencies in the cycle.
  enum Shape {
    /// Only ww edges.
    case writesOnly
    /// Only ww and wr edges, including at least one wr.
    case informationFlow
    /// Exactly one rw edge.
    case singleRW
    /// Two or more rw edges, none of them adjacent.
    case nonadjacentRW
    /// At least two adjacent rw edges.
    case adjacentRW
  }

  var shape: Shape
  /// The extra kinds of edge that define an anomaly's process or real-time variant. A matching cycle must
  /// contain at least one such edge. Empty for the base anomaly.
  var variantKinds: DependencyGraph.Kind

  var allowedKinds: DependencyGraph.Kind {
    let dataKinds: DependencyGraph.Kind =
      switch shape {
      case .writesOnly: .ww
      case .informationFlow: [.ww, .wr]
      case .singleRW, .nonadjacentRW, .adjacentRW: .data
      }
    return dataKinds.union(variantKinds)
  }

  /// The length of the shortest cycle that could match. A transaction never depends on itself.
  var minLength: Int {
    switch shape {
    case .nonadjacentRW: 4
    case .adjacentRW: variantKinds.isEmpty || variantKinds.contains(.inferredFromTime) ? 2 : 3
    case .writesOnly, .informationFlow, .singleRW: 2
    }
  }

  /// The state of a partial match, which determines the edges that may come next.
  struct MatchState: OptionSet {
    let rawValue: UInt8
    static let hasVariantEdge = MatchState(rawValue: 1)
    static let endsInRW = MatchState(rawValue: 2)
    /// The path has a second rw edge. For `adjacentRW`, it directly follows the first.
    static let hasSecondRW = MatchState(rawValue: 4)
    /// The path consists of a single edge. Tracked only for `adjacentRW`.
    static let hasOneEdge = MatchState(rawValue: 8)
    /// The number of possible flag combinations.
    static let count = 16
  }

  /// Returns the match state after following an edge, or nil if the pattern doesn't allow that edge.
  ///
  /// Pass a nil state for the first edge, which must be the one that characterizes the shape: a wr edge for
  /// `informationFlow`, and an rw edge for the shapes that need one.
  func advance(_ state: MatchState?, by kind: DependencyGraph.Kind) -> MatchState? {
    let isFirstEdge = state == nil
    let current = state ?? []
    let isRW = kind.contains(.rw)
    var next: MatchState = []
    if current.contains(.hasVariantEdge) || !kind.isDisjoint(with: variantKinds) {
      next.insert(.hasVariantEdge)
    }
    if isRW { next.insert(.endsInRW) }
    switch shape {
    case .writesOnly: break
    case .informationFlow:
      if isFirstEdge, !kind.contains(.wr) { return nil }
    case .singleRW:
      if isRW != isFirstEdge { return nil }
    case .nonadjacentRW:
      if isRW, current.contains(.endsInRW) { return nil }
      if isFirstEdge, !isRW { return nil }
      if current.contains(.hasSecondRW) || (isRW && !isFirstEdge) { next.insert(.hasSecondRW) }
    case .adjacentRW:
      if !isRW, isFirstEdge || current.contains(.hasOneEdge) { return nil }
      next.insert(isFirstEdge ? .hasOneEdge : .hasSecondRW)
      next.remove(.endsInRW)
    }
    return next
  }

  /// Whether a path that returns to its start in this state matches the pattern.
  func accepts(_ state: MatchState) -> Bool {
    if !variantKinds.isEmpty, !state.contains(.hasVariantEdge) { return false }
    return switch shape {
    case .writesOnly, .informationFlow, .singleRW: true
    case .nonadjacentRW: state.contains(.hasSecondRW) && !state.contains(.endsInRW)
    case .adjacentRW: state.contains(.hasSecondRW)
    }
  }
}

/// Finds the shortest cycle that matches a pattern.
///
/// Runs a breadth-first search from each transaction that could be in a cycle, never going deeper than the
/// best cycle so far. Ties go to the cycle that starts at the earliest transaction. Each search vertex
/// combines a graph node with a match state.
struct CycleSearch {
  /// A dependency between two transactions in a cycle.
  struct Hop {
    var from: Int
    var to: Int
    var kind: DependencyGraph.Kind
    var label: DependencyGraph.Label
  }

  /// The result of a search.
  enum Outcome {
    case found([Hop])
    case notFound
    /// The search timed out. Carries the best cycle found so far, if any.
    case timedOut([Hop]?)
  }

  private let graph: DependencyGraph
  /// The nodes that are in a cycle of any kind. Usually there are none, which saves searching the whole graph
  /// again for each pattern.
  private let nodesInCycles: [Int]
  /// The value of `round` when each vertex was last visited. This avoids clearing the arrays between
  /// searches.
  private var lastVisitRounds: [Int]
  /// The vertex from which each vertex was reached, or -1 if it was reached directly from the source.
  private var parents: [Int]
  /// The index of the edge by which each vertex was reached.
  private var parentEdges: [Int]
  /// The number of breadth-first searches started so far.
  private var round = 0
  /// The number of edges that the current call to `shortestCycle` has followed.
  private var steps: Int = 0

  init(_ graph: DependencyGraph) {
    self.graph = graph
    let components = StronglyConnectedComponents(graph, allowedKinds: .all, forbidsAdjacentRW: false)
    nodesInCycles = (0..<graph.nodeCount).filter(components.mayBeInCycle)
    let vertexCount = graph.nodeCount * CyclePattern.MatchState.count
    lastVisitRounds = [Int](repeating: 0, count: vertexCount)
    parents = [Int](repeating: 0, count: vertexCount)
    parentEdges = [Int](repeating: 0, count: vertexCount)
  }

  /// - Parameter maxSteps: How many edges to follow before stopping, as if time had run out.
  mutating func shortestCycle(matching pattern: CyclePattern, maxSteps: Int = .max, within bounds: Bounds)
    -> Outcome
  {
    steps = 0
    let forbidsAdjacentRW = pattern.shape == .singleRW || pattern.shape == .nonadjacentRW
    let components = StronglyConnectedComponents(
      graph, among: nodesInCycles, allowedKinds: pattern.allowedKinds, forbidsAdjacentRW: forbidsAdjacentRW)
    var best: [Hop]?
    for source in nodesInCycles where source < graph.transactionCount && components.mayBeInCycle(source) {
      if steps > maxSteps || bounds.hasTimedOut() { return .timedOut(best) }
      if let cycle = findCycle(from: source, pattern, components, shorterThan: best?.count ?? .max) {
        best = cycle
      }
      if best?.count == pattern.minLength { break }
    }
    return best.map { .found($0) } ?? .notFound
  }

  private mutating func findCycle(
    from source: Int, _ pattern: CyclePattern, _ components: StronglyConnectedComponents,
    shorterThan limit: Int
  ) -> [Hop]? {
    round += 1
    let sourceComponent = components.component(of: source, isAfterRW: false)
    var pathLength = 1
    var frontier: [Int] = []
    var nextFrontier: [Int] = []
    for index in graph.edgeOffsets[source]..<graph.edgeOffsets[source + 1] {
      let edge = graph.edges[index]
      guard edge.kind.isSubset(of: pattern.allowedKinds), let state = pattern.advance(nil, by: edge.kind)
      else {
        continue
      }
      visit(edge.to, state, from: -1, by: index, sourceComponent, components, &frontier)
    }
    while !frontier.isEmpty, pathLength < limit {
      var head = 0
      while head < frontier.count {
        let vertex = frontier[head]
        head += 1
        let node = vertex / CyclePattern.MatchState.count
        let state = CyclePattern.MatchState(rawValue: UInt8(vertex % CyclePattern.MatchState.count))
        if node == source {
          if pattern.accepts(state), let hops = hops(endingAt: vertex, from: source) { return hops }
          continue
        }
        for index in graph.edgeOffsets[node]..<graph.edgeOffsets[node + 1] {
          let edge = graph.edges[index]
          guard edge.kind.isSubset(of: pattern.allowedKinds) else { continue }
          if edge.kind.isEmpty {
            // An edge that leaves a range node (see `DependencyGraph`) continues the previous dependency, so
            // it doesn't add to the cycle's length.
            visit(edge.to, state, from: vertex, by: index, sourceComponent, components, &frontier)
          } else if pathLength + 1 < limit, let state = pattern.advance(state, by: edge.kind) {
            visit(edge.to, state, from: vertex, by: index, sourceComponent, components, &nextFrontier)
          }
        }
      }
      frontier = nextFrontier
      nextFrontier = []
      pathLength += 1
    }
    return nil
  }

  /// Adds a vertex to the queue, unless it has been visited or lies outside the source's component.
  private mutating func visit(
    _ node: Int, _ state: CyclePattern.MatchState, from parent: Int, by edge: Int, _ sourceComponent: Int,
    _ components: StronglyConnectedComponents, _ queue: inout [Int]
  ) {
    steps += 1
    let vertex = node * CyclePattern.MatchState.count + Int(state.rawValue)
    guard lastVisitRounds[vertex] != round,
      components.component(of: node, isAfterRW: state.contains(.endsInRW)) == sourceComponent
    else { return }
    lastVisitRounds[vertex] = round
    parents[vertex] = parent
    parentEdges[vertex] = edge
    queue.append(vertex)
  }

  /// Reconstructs the path from the source to a vertex. Returns nil if it visits a transaction twice, in
  /// which case it contains a shorter cycle.
  private func hops(endingAt end: Int, from source: Int) -> [Hop]? {
    var hops: [Hop] = []
    var visitedTransactions: Set<Int> = []
    var vertex = end
    var to = source
    while vertex >= 0 {
      let edge = graph.edges[parentEdges[vertex]]
      let parent = parents[vertex]
      if !edge.kind.isEmpty {
        let from = parent < 0 ? source : parent / CyclePattern.MatchState.count
        hops.append(Hop(from: from, to: to, kind: edge.kind, label: edge.label))
        guard visitedTransactions.insert(from).inserted else { return nil }
        to = from
      }
      vertex = parent
    }
    return hops.reversed()
  }
}
