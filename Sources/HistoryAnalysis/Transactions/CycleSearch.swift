import Checkers

/// A kind of cycle: the edges that it may have, and the edges that it must have.
struct CyclePattern {
  enum Shape {
    /// `writes`: only ww edges. `information`: ww and wr edges, with at least one wr. `single`: exactly one
    /// rw edge. `nonadjacent`: two or more rw edges, none of them next to each other. `adjacent`: two rw
    /// edges in a row.
    case writes, information, single, nonadjacent, adjacent
  }
  var shape: Shape
  /// For a variant: the cycle must have at least one of these edges. Empty for the plain anomaly.
  var variant: DependencyGraph.Kind

  var allowed: DependencyGraph.Kind {
    let data: DependencyGraph.Kind =
      switch shape {
      case .writes: .ww
      case .information: [.ww, .wr]
      case .single, .nonadjacent, .adjacent: .data
      }
    return data.union(variant)
  }

  /// The length of the shortest possible cycle of this kind. A transaction never depends on itself.
  var shortest: Int {
    switch shape {
    case .nonadjacent: 4
    case .adjacent: variant.isEmpty || variant.contains(.timed) ? 2 : 3
    case .writes, .information, .single: 2
    }
  }

  /// The facts about a path that decide which edges may follow.
  struct Progress: OptionSet {
    let rawValue: UInt8
    static let hasVariant = Progress(rawValue: 1)
    static let endsInRead = Progress(rawValue: 2)
    /// For `nonadjacent`: the path has a second rw edge. For `adjacent`: it has its first two edges.
    static let hasSecond = Progress(rawValue: 4)
    /// The path has only its first edge.
    static let isFirst = Progress(rawValue: 8)
    static let count = 16
  }

  /// The progress after one more edge; nil when the pattern does not allow the edge. The first edge of a path
  /// must be one that the pattern requires: a wr edge, an rw edge, or the first of two rw edges in a row.
  func step(_ progress: Progress?, by kind: DependencyGraph.Kind) -> Progress? {
    var next: Progress = []
    if progress?.contains(.hasVariant) ?? false || !kind.isDisjoint(with: variant) {
      next.insert(.hasVariant)
    }
    let isRead = kind.contains(.rw)
    if isRead { next.insert(.endsInRead) }
    switch shape {
    case .writes: break
    case .information:
      if progress == nil, !kind.contains(.wr) { return nil }
    case .single:
      if isRead != (progress == nil) { return nil }
    case .nonadjacent:
      if isRead, progress?.contains(.endsInRead) ?? false { return nil }
      if progress == nil, !isRead { return nil }
      if progress?.contains(.hasSecond) ?? false || isRead && progress != nil { next.insert(.hasSecond) }
    case .adjacent:
      if !isRead, progress?.contains(.isFirst) ?? true { return nil }
      next.insert(progress == nil ? .isFirst : .hasSecond)
      next.remove(.endsInRead)
    }
    return next
  }

  func isComplete(_ progress: Progress) -> Bool {
    if !variant.isEmpty, !progress.contains(.hasVariant) { return false }
    return switch shape {
    case .writes, .information, .single: true
    case .nonadjacent: progress.contains(.hasSecond) && !progress.contains(.endsInRead)
    case .adjacent: progress.contains(.hasSecond)
    }
  }
}

/// Finds the shortest cycle of a kind. It does a breadth-first search from each transaction that may be in a
/// cycle, and never goes deeper than the best cycle so far. Among equally short cycles, the one from the
/// earliest transaction wins.
struct CycleSearch {
  struct Hop {
    var from: Int
    var to: Int
    var kind: DependencyGraph.Kind
    var label: DependencyGraph.Label
  }
  enum Outcome {
    case found([Hop])
    case none
    /// The time limit passed during the search. The value is the best cycle so far.
    case outOfTime([Hop]?)
  }

  private let graph: DependencyGraph
  /// For each pair of a node and a progress: the last search that reached it, the pair before it, and the
  /// edge between them.
  private var seen: [Int]
  private var parents: [Int]
  private var entries: [Int]
  private var round = 0

  init(_ graph: DependencyGraph) {
    self.graph = graph
    let places = graph.nodes * CyclePattern.Progress.count
    seen = [Int](repeating: 0, count: places)
    parents = [Int](repeating: 0, count: places)
    entries = [Int](repeating: 0, count: places)
  }

  mutating func shortest(_ pattern: CyclePattern, within bounds: Bounds) -> Outcome {
    let keepsApart = pattern.shape == .single || pattern.shape == .nonadjacent
    let components = Components(graph, allowed: pattern.allowed, keepsApart: keepsApart)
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
    let home = components.number(source, afterRead: false)
    var length = 1
    var level: [Int] = []
    var next: [Int] = []
    for index in graph.starts[source]..<graph.starts[source + 1] {
      let edge = graph.edges[index]
      guard edge.kind.isSubset(of: pattern.allowed), let progress = pattern.step(nil, by: edge.kind) else {
        continue
      }
      visit(edge.to, progress, from: -1, by: index, home, components, &level)
    }
    while !level.isEmpty, length < limit {
      var head = 0
      while head < level.count {
        let place = level[head]
        head += 1
        let node = place / CyclePattern.Progress.count
        let progress = CyclePattern.Progress(rawValue: UInt8(place % CyclePattern.Progress.count))
        if node == source {
          if pattern.isComplete(progress), let hops = hops(endingAt: place, from: source) { return hops }
          continue
        }
        for index in graph.starts[node]..<graph.starts[node + 1] {
          let edge = graph.edges[index]
          guard edge.kind.isSubset(of: pattern.allowed) else { continue }
          if edge.kind.isEmpty {
            visit(edge.to, progress, from: place, by: index, home, components, &level)
          } else if length + 1 < limit, let progress = pattern.step(progress, by: edge.kind) {
            visit(edge.to, progress, from: place, by: index, home, components, &next)
          }
        }
      }
      level = next
      next = []
      length += 1
    }
    return nil
  }

  private mutating func visit(
    _ node: Int, _ progress: CyclePattern.Progress, from parent: Int, by edge: Int, _ home: Int,
    _ components: Components, _ list: inout [Int]
  ) {
    let place = node * CyclePattern.Progress.count + Int(progress.rawValue)
    guard seen[place] != round,
      components.number(node, afterRead: progress.contains(.endsInRead)) == home
    else { return }
    seen[place] = round
    parents[place] = parent
    entries[place] = edge
    list.append(place)
  }

  /// The path from the source to this place; nil when it meets a transaction twice. Then it is no simple
  /// cycle, and contains a shorter one.
  private func hops(endingAt end: Int, from source: Int) -> [Hop]? {
    var hops: [Hop] = []
    var met: Set<Int> = []
    var place = end
    var to = source
    while place >= 0 {
      let edge = graph.edges[entries[place]]
      let parent = parents[place]
      if !edge.kind.isEmpty {
        let from = parent < 0 ? source : parent / CyclePattern.Progress.count
        hops.append(Hop(from: from, to: to, kind: edge.kind, label: edge.label))
        guard met.insert(from).inserted else { return nil }
        to = from
      }
      place = parent
    }
    return hops.reversed()
  }
}
