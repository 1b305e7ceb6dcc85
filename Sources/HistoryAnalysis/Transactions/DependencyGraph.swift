import Checkers

/// The dependencies between transactions. The first nodes are the transactions. Each other node stands for a
/// range of transactions, so that a link to a whole range takes few edges. A path from one transaction
/// through such nodes to the next transaction is one dependency.
struct DependencyGraph {
  /// The kind of an edge. Edges from a range node have no kind.
  struct Kind: OptionSet {
    let rawValue: UInt8
    static let ww = Kind(rawValue: 1)
    static let wr = Kind(rawValue: 2)
    static let rw = Kind(rawValue: 4)
    static let process = Kind(rawValue: 8)
    static let realtime = Kind(rawValue: 16)
    /// Added to `ww` or `rw` when only real time shows which version is newer.
    static let timed = Kind(rawValue: 32)
    static let data: Kind = [.ww, .wr, .rw]
  }

  /// The evidence for an edge, for its explanation.
  struct Label {
    var key = -1
    /// The element that the first transaction wrote, or that it read last (rw); -1 for none.
    var element = -1
    /// The index of the read in the transaction that read; -1 for none.
    var step = -1
  }

  struct Edge {
    var to: Int
    var kind: Kind
    var label: Label
  }

  let transactions: Int
  private(set) var nodes: Int
  private(set) var hasData = false
  private var loose: [(from: Int, edge: Edge)] = []
  /// The edges of node n are `edges[starts[n]..<starts[n + 1]]` once the graph is sealed.
  private(set) var edges: [Edge] = []
  private(set) var starts: [Int] = []

  init(transactions: Int) {
    self.transactions = transactions
    nodes = transactions
  }

  mutating func link(_ from: Int, _ to: Int, _ kind: Kind, _ label: Label = Label()) {
    if !kind.isDisjoint(with: .data) { hasData = true }
    loose.append((from, Edge(to: to, kind: kind, label: label)))
  }

  /// Sorts the edges by their source node. The edges of a node keep the order in which they were added.
  mutating func seal() {
    starts = [Int](repeating: 0, count: nodes + 1)
    for (from, _) in loose { starts[from + 1] += 1 }
    for node in 0..<nodes { starts[node + 1] += starts[node] }
    var next = starts
    guard let filler = loose.first?.edge else { return }
    edges = [Edge](repeating: filler, count: loose.count)
    for (from, edge) in loose {
      edges[next[from]] = edge
      next[from] += 1
    }
    loose = []
  }
}

/// A sequence of transactions with a segment tree, so that a link to any range of n members takes
/// O(log n) edges.
struct Row {
  let members: [Int]
  /// The node of the graph that is the root of the tree. The tree numbers its nodes from 1: node i has the
  /// children 2i and 2i + 1, and the nodes from `members.count` on are the members.
  private let base: Int

  init(_ members: [Int], in graph: inout DependencyGraph) {
    self.members = members
    base = graph.addNodes(max(0, members.count - 1))
    for inner in stride(from: 1, to: members.count, by: 1) {
      graph.link(node(inner), node(2 * inner), [])
      graph.link(node(inner), node(2 * inner + 1), [])
    }
  }

  private func node(_ place: Int) -> Int {
    place < members.count ? base + place - 1 : members[place - members.count]
  }

  /// Links one transaction to all members in the range.
  func link(
    _ from: Int, _ range: Range<Int>, _ kind: DependencyGraph.Kind, _ label: DependencyGraph.Label,
    in graph: inout DependencyGraph
  ) {
    var low = range.lowerBound + members.count
    var high = range.upperBound + members.count
    while low < high {
      if low & 1 == 1 {
        graph.link(from, node(low), kind, label)
        low += 1
      }
      if high & 1 == 1 {
        high -= 1
        graph.link(from, node(high), kind, label)
      }
      low = low / 2
      high = high / 2
    }
  }

  /// Links one transaction to all members in the range except those at `places`, which must be in
  /// ascending order.
  func link(
    _ from: Int, _ range: Range<Int>, except places: [Int], _ kind: DependencyGraph.Kind,
    _ label: DependencyGraph.Label, in graph: inout DependencyGraph
  ) {
    var low = range.lowerBound
    for place in places where range.contains(place) {
      link(from, low..<place, kind, label, in: &graph)
      low = place + 1
    }
    link(from, low..<range.upperBound, kind, label, in: &graph)
  }
}

extension DependencyGraph {
  fileprivate mutating func addNodes(_ count: Int) -> Int {
    nodes += count
    return nodes - count
  }
}
