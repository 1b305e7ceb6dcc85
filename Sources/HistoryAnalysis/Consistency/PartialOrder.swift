import Checkers
import Engine

/// The partial order of reads and writes that the checks build.
extension Consistency {
  /// The reason why one access comes before another.
  enum Why {
    /// `process`: the same process invoked it first. `realtime`: it had ended before the other one began.
    case process, realtime
    /// The second access is a read that returned the value of the first.
    case seen
    /// The first access is a read that returned an older version than the second one wrote.
    case notYetSeen
    /// Both writes come before this read, which returned the value of the second, so the first is older.
    case stillSeen(by: Int)
    /// The writer of the second version had read the first one before.
    case readFirst(Int)
    /// A session guarantee forbids this read to return an older version than the first. It
    /// returned the second.
    case promised(read: Int, String)
  }
  struct Edge {
    let from: Int
    let to: Int
    let why: Why
    init(_ from: Int, _ to: Int, _ why: Why) {
      self.from = from
      self.to = to
      self.why = why
    }
  }

  /// A partial order of accesses, with a reason for each edge: an acyclic graph with its transitive closure.
  /// The closure has one row of bits for each access.
  struct PartialOrder {
    let accesses: Accesses
    /// Whether the partial order includes the order of each process.
    let keepsSessions: Bool
    private let width: Int
    private var follows: [UInt64]
    private var edges: [[Edge]]

    init(_ accesses: Accesses, keepsSessions: Bool, _ budget: Budget) throws(Overrun) {
      let count = accesses.all.count
      self.accesses = accesses
      self.keepsSessions = keepsSessions
      width = (count + 63) / 64
      // Twice, because the check of causal memory extends a copy for each process.
      try budget.fits(bytes: 2 * count * (width * 8 + 64))
      follows = Array(repeating: 0, count: count * width)
      edges = Array(repeating: [], count: count)
    }

    func has(_ first: Int, before second: Int) -> Bool {
      follows[first * width + second / 64] >> UInt64(second % 64) & 1 == 1
    }

    /// Adds an edge. If the edge closes a cycle, it returns the cycle instead, starting with this edge.
    ///
    /// - Complexity: O(n²/64) for n accesses.
    mutating func insert(_ edge: Edge, _ budget: inout Budget) throws(Overrun) -> [Edge]? {
      if edge.from == edge.to { return [edge] }
      if has(edge.to, before: edge.from) { return [edge] + path(from: edge.to, to: edge.from) }
      edges[edge.from].append(edge)
      guard !has(edge.from, before: edge.to) else { return nil }
      for access in accesses.all.indices where access == edge.from || has(access, before: edge.from) {
        try budget.spend()
        for word in 0..<width { follows[access * width + word] |= follows[edge.to * width + word] }
        follows[access * width + edge.to / 64] |= 1 << UInt64(edge.to % 64)
      }
      return nil
    }

    /// Adds the order of each process to an empty graph, in which it cannot close a cycle.
    mutating func insertSessions(_ budget: inout Budget) throws(Overrun) {
      for session in accesses.sessions {
        var last: Int?
        for access in session {
          if let last { _ = try insert(Edge(last, access, .process), &budget) }
          if accesses.all[access].isSure { last = access }
        }
      }
    }

    /// The shortest path from one access to another that follows it.
    func path(from start: Int, to end: Int) -> [Edge] {
      var arrivals: [Edge?] = Array(repeating: nil, count: edges.count)
      var queue = [start]
      var next = 0
      while next < queue.count, arrivals[end] == nil {
        let access = queue[next]
        next += 1
        for edge in steps(from: access) where arrivals[edge.to] == nil && edge.to != start {
          arrivals[edge.to] = edge
          queue.append(edge.to)
        }
      }
      var path: [Edge] = []
      var place = end
      while place != start, let edge = arrivals[place] {
        path.append(edge)
        place = edge.from
      }
      return path.reversed()
    }

    private func steps(from access: Int) -> [Edge] {
      guard keepsSessions else { return edges[access] }
      return edges[access]
        + accesses.sessions[accesses.all[access].process].filter { accesses.comesFirst(access, $0) }
        .map { Edge(access, $0, .process) }
    }
  }
}

extension Consistency.Accesses {
  func dependencies(_ edges: [Consistency.Edge]) -> [Dependency] { edges.map(dependency) }

  private func dependency(_ edge: Consistency.Edge) -> Dependency {
    let from = words(edge.from)
    let to = words(edge.to)
    let (kind, reason): (Dependency.Kind, String) =
      switch edge.why {
      case .process: (.process, "\(name(edge.from)) issued \(from) before \(to)")
      case .realtime: (.realtime, "\(from) had ended before \(to) began")
      case .seen: (.wr, "\(to) saw \(from)")
      case .notYetSeen: (.rw, "\(from) saw the value from before \(to)")
      case .stillSeen(let read): (.ww, "\(from) comes before \(words(read)), which still saw \(to)")
      case .readFirst(let read): (.ww, "\(name(edge.to)) had read \(word(all[read].value)) before \(to)")
      case .promised(let read, let reason): (.session, "\(reason), and then \(words(read)) saw \(to)")
      }
    return Dependency(from: all[edge.from].call, to: all[edge.to].call, kind, reason)
  }

  /// The reasons of the edges as text: `a, and b, and c`.
  func reasons(_ edges: [Consistency.Edge]) -> String {
    dependencies(edges).map(\.reason).joined(separator: ", and ")
  }
}
