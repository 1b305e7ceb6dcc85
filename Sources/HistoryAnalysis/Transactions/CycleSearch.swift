import Checkers

/// Describes a class of cycles by the edges that they may and must contain.
struct CyclePattern {
  /// The combination of data dependencies in the cycle.
  enum Shape {
    /// Only ww edges.
    case writes
    /// Only ww and wr edges, including at least one wr.
    case information
    /// Exactly one rw edge.
    case single
    /// Two or more rw edges, none of them adjacent.
    case nonadjacent
    /// At least two adjacent rw edges.
    case adjacent
  }

  var shape: Shape
  /// For a process or real-time variant, the kinds of edge of which the cycle needs at least one. Empty for
  /// the base anomaly.
  var variant: DependencyGraph.Kind

  var allowed: DependencyGraph.Kind {
    let dataKinds: DependencyGraph.Kind =
      switch shape {
      case .writes: .ww
      case .information: [.ww, .wr]
      case .single, .nonadjacent, .adjacent: .data
      }
    return dataKinds.union(variant)
  }

  /// The length of the shortest cycle that could match. A transaction never depends on itself.
  var shortest: Int {
    switch shape {
    case .nonadjacent: 4
    case .adjacent: variant.isEmpty || variant.contains(.timed) ? 2 : 3
    case .writes, .information, .single: 2
    }
  }

  /// The state of a partial match, which determines the edges that may come next.
  struct Progress: OptionSet {
    let rawValue: UInt8
    static let hasVariant = Progress(rawValue: 1)
    static let endsInRead = Progress(rawValue: 2)
    /// For `nonadjacentRW`, the path has a second rw edge. For `adjacentRW`, it has its first two edges.
    static let hasSecond = Progress(rawValue: 4)
    /// The path consists of a single edge.
    static let isFirst = Progress(rawValue: 8)
    /// The number of possible flag combinations.
    static let count = 16
  }

  /// Returns the match state after following an edge, or nil if the pattern doesn't allow that edge.
  ///
  /// Pass a nil state for the first edge, which must be the one that characterizes the pattern: a wr edge, an
  /// rw edge, or the first of two adjacent rw edges.
  func step(_ state: Progress?, by kind: DependencyGraph.Kind) -> Progress? {
    let isFirstEdge = state == nil
    let current = state ?? []
    let isRW = kind.contains(.rw)
    var next: Progress = []
    if current.contains(.hasVariant) || !kind.isDisjoint(with: variant) { next.insert(.hasVariant) }
    if isRW { next.insert(.endsInRead) }
    switch shape {
    case .writes: break
    case .information:
      if isFirstEdge, !kind.contains(.wr) { return nil }
    case .single:
      if isRW != isFirstEdge { return nil }
    case .nonadjacent:
      if isRW, current.contains(.endsInRead) { return nil }
      if isFirstEdge, !isRW { return nil }
      if current.contains(.hasSecond) || (isRW && !isFirstEdge) { next.insert(.hasSecond) }
    case .adjacent:
      if !isRW, isFirstEdge || current.contains(.isFirst) { return nil }
      next.insert(isFirstEdge ? .isFirst : .hasSecond)
      next.remove(.endsInRead)
    }
    return next
  }

  /// Whether a path that returns to its start in this state matches the pattern.
  func isComplete(_ state: Progress) -> Bool {
    if !variant.isEmpty, !state.contains(.hasVariant) { return false }
    return switch shape {
    case .writes, .information, .single: true
    case .nonadjacent: state.contains(.hasSecond) && !state.contains(.endsInRead)
    case .adjacent: state.contains(.hasSecond)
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
    case none
    /// The search timed out. Carries the best cycle found so far, if any.
    case outOfTime([Hop]?)
  }

  private let graph: DependencyGraph
  /// The last round that visited each vertex. This avoids clearing the arrays between searches.
  private var seen: [Int]
  /// The vertex from which each vertex was reached, or -1 if it was reached directly from the source.
  private var parents: [Int]
  /// The index of the edge by which each vertex was reached.
  private var entries: [Int]
  /// The number of breadth-first searches started so far.
  private var round = 0

  init(_ graph: DependencyGraph) {
    self.graph = graph
    let vertexCount = graph.nodes * CyclePattern.Progress.count
    seen = [Int](repeating: 0, count: vertexCount)
    parents = [Int](repeating: 0, count: vertexCount)
    entries = [Int](repeating: 0, count: vertexCount)
  }

  mutating func shortest(_ pattern: CyclePattern, within bounds: Bounds) -> Outcome {
    let forbidsAdjacentRW = pattern.shape == .single || pattern.shape == .nonadjacent
    let components = Components(graph, allowed: pattern.allowed, keepsApart: forbidsAdjacentRW)
    var best: [Hop]?
    for source in 0..<graph.transactions where components.isCyclic(source) {
      if bounds.isTimeOver() { return .outOfTime(best) }
      if let cycle = cycle(from: source, pattern, components, shorterThan: best?.count ?? .max) {
        best = cycle
      }
      if best?.count == pattern.shortest { break }
    }
    return best.map { .found($0) } ?? .none
  }

  private mutating func cycle(
    from source: Int, _ pattern: CyclePattern, _ components: Components, shorterThan limit: Int
  ) -> [Hop]? {
    round += 1
    let sourceComponent = components.number(source, afterRead: false)
    var length = 1
    var frontier: [Int] = []
    var nextFrontier: [Int] = []
    for index in graph.starts[source]..<graph.starts[source + 1] {
      let edge = graph.edges[index]
      guard edge.kind.isSubset(of: pattern.allowed), let state = pattern.step(nil, by: edge.kind) else {
        continue
      }
      visit(edge.to, state, from: -1, by: index, sourceComponent, components, &frontier)
    }
    while !frontier.isEmpty, length < limit {
      var head = 0
      while head < frontier.count {
        let vertex = frontier[head]
        head += 1
        let node = vertex / CyclePattern.Progress.count
        let state = CyclePattern.Progress(rawValue: UInt8(vertex % CyclePattern.Progress.count))
        if node == source {
          if pattern.isComplete(state), let hops = hops(endingAt: vertex, from: source) { return hops }
          continue
        }
        for index in graph.starts[node]..<graph.starts[node + 1] {
          let edge = graph.edges[index]
          guard edge.kind.isSubset(of: pattern.allowed) else { continue }
          if edge.kind.isEmpty {
            // Edges out of range nodes don't add to the cycle's length.
            visit(edge.to, state, from: vertex, by: index, sourceComponent, components, &frontier)
          } else if length + 1 < limit, let state = pattern.step(state, by: edge.kind) {
            visit(edge.to, state, from: vertex, by: index, sourceComponent, components, &nextFrontier)
          }
        }
      }
      frontier = nextFrontier
      nextFrontier = []
      length += 1
    }
    return nil
  }

  /// Adds a vertex to the queue, unless it has been visited or lies outside the source's component.
  private mutating func visit(
    _ node: Int, _ state: CyclePattern.Progress, from parent: Int, by edge: Int, _ sourceComponent: Int,
    _ components: Components, _ queue: inout [Int]
  ) {
    let vertex = node * CyclePattern.Progress.count + Int(state.rawValue)
    guard seen[vertex] != round,
      components.number(node, afterRead: state.contains(.endsInRead)) == sourceComponent
    else { return }
    seen[vertex] = round
    parents[vertex] = parent
    entries[vertex] = edge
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
      let edge = graph.edges[entries[vertex]]
      let parent = parents[vertex]
      if !edge.kind.isEmpty {
        let from = parent < 0 ? source : parent / CyclePattern.Progress.count
        hops.append(Hop(from: from, to: to, kind: edge.kind, label: edge.label))
        guard visitedTransactions.insert(from).inserted else { return nil }
        to = from
      }
      vertex = parent
    }
    return hops.reversed()
  }
}
