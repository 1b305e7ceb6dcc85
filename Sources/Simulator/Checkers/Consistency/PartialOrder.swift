import Engine

/// The ordering constraints between accesses that the consistency checks derive.
extension Consistency {
  /// Why one access must precede another.
  enum EdgeReason {
    /// The same process invoked both, in this order.
    case sessionOrder
    /// The second access read the value that the first wrote.
    case readsFrom
    /// The first access read a version older than the one that the second wrote.
    case antiDependency
    /// Both writes precede the given read, which returned the second one's value, so the first must be older.
    case superseded(asSeenByRead: Int)
    /// Before issuing the second write, its process performed the given read, which returned the first
    /// write's value.
    case writeFollowsRead(Int)
    /// The given read returned the second write's value, and a session guarantee forbids it from returning
    /// anything older than the first. The string explains why the guarantee applies.
    case sessionGuarantee(read: Int, String)
  }

  /// A constraint that access `from` precedes access `to`.
  struct Edge {
    let from: Int
    let to: Int
    let reason: EdgeReason

    init(_ from: Int, _ to: Int, _ reason: EdgeReason) {
      self.from = from
      self.to = to
      self.reason = reason
    }
  }

  /// A partial order on accesses, stored as an acyclic graph along with its transitive closure.
  struct PartialOrder {
    let accesses: Accesses
    /// Whether the order includes session order, the order in which each process issued its accesses.
    let includesSessionOrder: Bool
    /// The number of 64-bit words in each row of `closure`.
    private let wordsPerRow: Int
    /// A bit matrix in which bit j of row i is set if access i precedes access j.
    private var closure: [UInt64]
    /// The outgoing edges of each access.
    private var edges: [[Edge]]

    init(_ accesses: Accesses, includesSessionOrder: Bool, _ budget: Budget) throws(LimitExceeded) {
      let count = accesses.all.count
      self.accesses = accesses
      self.includesSessionOrder = includesSessionOrder
      wordsPerRow = (count + 63) / 64
      // Budget for two copies, because the causal check extends a copy for each process.
      try budget.checkMemory(bytes: 2 * count * (wordsPerRow * 8 + 64))
      closure = Array(repeating: 0, count: count * wordsPerRow)
      edges = Array(repeating: [], count: count)
    }

    func orders(_ first: Int, before second: Int) -> Bool {
      closure[first * wordsPerRow + second / 64] >> UInt64(second % 64) & 1 == 1
    }

    /// Adds an edge, unless that would create a cycle.
    ///
    /// - Returns: The cycle, starting with this edge, or nil if the edge was added.
    /// - Complexity: O(n²/64) for n accesses.
    mutating func insert(_ edge: Edge, _ budget: inout Budget) throws(LimitExceeded) -> [Edge]? {
      if edge.from == edge.to { return [edge] }
      if orders(edge.to, before: edge.from) { return [edge] + path(from: edge.to, to: edge.from) }
      edges[edge.from].append(edge)
      guard !orders(edge.from, before: edge.to) else { return nil }
      // The loop reads the bits itself, because in a debug build, each call to `orders` would copy `self`.
      let fromBit: UInt64 = 1 << UInt64(edge.from % 64)
      let toBit: UInt64 = 1 << UInt64(edge.to % 64)
      let toRow: Int = edge.to * wordsPerRow
      let usedWords: [Int] = (0..<wordsPerRow).filter { closure[toRow + $0] != 0 }
      for access in accesses.all.indices {
        let row: Int = access * wordsPerRow
        guard access == edge.from || closure[row + edge.from / 64] & fromBit != 0 else { continue }
        try budget.countStep()
        // An access that precedes the edge's end already precedes everything after it.
        guard closure[row + edge.to / 64] & toBit == 0 else { continue }
        for word in usedWords { closure[row + word] |= closure[toRow + word] }
        closure[row + edge.to / 64] |= toBit
      }
      return nil
    }

    /// Adds each process's session order. Call this while the graph is still empty, because it ignores
    /// cycles.
    mutating func insertSessionOrder(_ budget: inout Budget) throws(LimitExceeded) {
      for session in accesses.sessions {
        var previous: Int?
        for access in session {
          if let previous { _ = try insert(Edge(previous, access, .sessionOrder), &budget) }
          if accesses.all[access].isDefinite { previous = access }
        }
      }
    }

    /// Returns the shortest path from `start` to `end`, using breadth-first search.
    func path(from start: Int, to end: Int) -> [Edge] {
      var incomingEdges: [Edge?] = Array(repeating: nil, count: edges.count)
      var queue = [start]
      var head = 0
      while head < queue.count, incomingEdges[end] == nil {
        let access = queue[head]
        head += 1
        for edge in outgoingEdges(from: access) where incomingEdges[edge.to] == nil && edge.to != start {
          incomingEdges[edge.to] = edge
          queue.append(edge.to)
        }
      }
      var path: [Edge] = []
      var current = end
      while current != start, let edge = incomingEdges[current] {
        path.append(edge)
        current = edge.from
      }
      return path.reversed()
    }

    /// Returns the outgoing edges, plus a shortcut to each later access in the same session.
    private func outgoingEdges(from access: Int) -> [Edge] {
      guard includesSessionOrder else { return edges[access] }
      return edges[access]
        + accesses.sessions[accesses.all[access].process].filter { accesses.precedesInSession(access, $0) }
        .map { Edge(access, $0, .sessionOrder) }
    }
  }
}

extension Consistency.Accesses {
  func dependencies(_ edges: [Consistency.Edge]) -> [Dependency] { edges.map(dependency) }

  private func dependency(_ edge: Consistency.Edge) -> Dependency {
    let from = describe(edge.from)
    let to = describe(edge.to)
    let (kind, reason): (Dependency.Kind, String) =
      switch edge.reason {
      case .sessionOrder: (.process, "\(processName(of: edge.from)) issued \(from) before \(to)")
      case .readsFrom: (.wr, "\(to) saw \(from)")
      case .antiDependency: (.rw, "\(from) saw the value from before \(to)")
      case .superseded(let read): (.ww, "\(from) comes before \(describe(read)), which still saw \(to)")
      case .writeFollowsRead(let read):
        (.ww, "\(processName(of: edge.to)) had read \(describeValue(all[read].value)) before \(to)")
      case .sessionGuarantee(let read, let explanation):
        (.session, "\(explanation), and then \(describe(read)) saw \(to)")
      }
    return Dependency(from: all[edge.from].call, to: all[edge.to].call, kind, reason)
  }

  /// Explains a chain of edges in the form `a, and b, and c`.
  func explain(_ edges: [Consistency.Edge]) -> String {
    dependencies(edges).map(\.reason).joined(separator: ", and ")
  }
}
