/// A directed graph of the dependencies between transactions.
///
/// The first `transactionCount` nodes are transactions. The rest are range nodes, each of which stands for a
/// range of transactions, so that linking to a whole range takes only a few edges. A path from one
/// transaction to another through range nodes counts as a single dependency.
struct DependencyGraph {
  /// The kind of dependency that an edge represents. Empty for an edge that leaves a range node.
  struct Kind: OptionSet {
    let rawValue: UInt8
    /// Write-write: the target overwrote a version that the source wrote.
    static let ww = Kind(rawValue: 1)
    /// Write-read: the target read a version that the source wrote.
    static let wr = Kind(rawValue: 2)
    /// Read-write, or anti-dependency: the target overwrote a version that the source read.
    static let rw = Kind(rawValue: 4)
    /// The same process ran the source before the target.
    static let process = Kind(rawValue: 8)
    /// The source completed before the target was invoked.
    static let realtime = Kind(rawValue: 16)
    /// Combined with `ww` or `rw` when the version order was inferred from real time alone.
    static let inferredFromTime = Kind(rawValue: 32)
    static let data: Kind = [.ww, .wr, .rw]
    static let all: Kind = Kind(rawValue: .max)
  }

  /// The details needed to explain an edge. Fields that don't apply are -1.
  struct Label {
    var key = -1
    /// The element (an index into `TransactionHistory.elements`) that the source transaction wrote or, for an
    /// rw edge, last read.
    var element = -1
    /// The index of the read among the reading transaction's steps.
    var step = -1
  }

  /// An outgoing edge.
  struct Edge {
    var to: Int
    var kind: Kind
    var label: Label
  }

  let transactionCount: Int
  private(set) var nodeCount: Int
  private var unsortedEdges: [(from: Int, edge: Edge)] = []
  /// All edges, grouped by source node. Empty until `seal()` is called.
  private(set) var edges: [Edge] = []
  /// Offsets into `edges`: node n's edges are `edges[edgeOffsets[n]..<edgeOffsets[n + 1]]`.
  private(set) var edgeOffsets: [Int] = []

  init(transactionCount: Int) {
    self.transactionCount = transactionCount
    nodeCount = transactionCount
  }

  mutating func link(_ from: Int, _ to: Int, _ kind: Kind, _ label: Label = Label()) {
    unsortedEdges.append((from, Edge(to: to, kind: kind, label: label)))
  }

  /// Groups the edges by source node with a stable counting sort. Call this once, after adding every edge.
  mutating func seal() {
    edgeOffsets = [Int](repeating: 0, count: nodeCount + 1)
    for (from, _) in unsortedEdges { edgeOffsets[from + 1] += 1 }
    for node in 0..<nodeCount { edgeOffsets[node + 1] += edgeOffsets[node] }
    var nextSlots = edgeOffsets
    guard let placeholder = unsortedEdges.first?.edge else { return }
    edges = [Edge](repeating: placeholder, count: unsortedEdges.count)
    for (from, edge) in unsortedEdges {
      edges[nextSlots[from]] = edge
      nextSlots[from] += 1
    }
    unsortedEdges = []
  }
}

/// A segment tree over a sequence of transactions, embedded in a dependency graph, so that linking to any
/// range of its n members takes only O(log n) edges.
struct SegmentTree {
  let members: [Int]
  /// The graph node at the root of the tree.
  private let root: Int

  init(_ members: [Int], in graph: inout DependencyGraph) {
    self.members = members
    root = graph.addNodes(max(0, members.count - 1))
    for parent in stride(from: 1, to: members.count, by: 1) {
      graph.link(node(at: parent), node(at: 2 * parent), [])
      graph.link(node(at: parent), node(at: 2 * parent + 1), [])
    }
  }

  /// Maps a tree index to a graph node. Tree indices start at 1, index i has children 2i and 2i + 1, and the
  /// indices from `members.count` onward are the leaves.
  private func node(at treeIndex: Int) -> Int {
    treeIndex < members.count ? root + treeIndex - 1 : members[treeIndex - members.count]
  }

  /// Links a transaction to every member in the range.
  func link(
    _ from: Int, _ range: Range<Int>, _ kind: DependencyGraph.Kind, _ label: DependencyGraph.Label,
    in graph: inout DependencyGraph
  ) {
    var low = range.lowerBound + members.count
    var high = range.upperBound + members.count
    while low < high {
      if low & 1 == 1 {
        graph.link(from, node(at: low), kind, label)
        low += 1
      }
      if high & 1 == 1 {
        high -= 1
        graph.link(from, node(at: high), kind, label)
      }
      low /= 2
      high /= 2
    }
  }

  /// Links a transaction to every member in the range except those at `excludedIndices`, which must be
  /// sorted.
  func link(
    _ from: Int, _ range: Range<Int>, except excludedIndices: [Int], _ kind: DependencyGraph.Kind,
    _ label: DependencyGraph.Label, in graph: inout DependencyGraph
  ) {
    var low = range.lowerBound
    for index in excludedIndices where range.contains(index) {
      link(from, low..<index, kind, label, in: &graph)
      low = index + 1
    }
    link(from, low..<range.upperBound, kind, label, in: &graph)
  }
}

extension DependencyGraph {
  /// Adds range nodes and returns the index of the first one.
  fileprivate mutating func addNodes(_ count: Int) -> Int {
    nodeCount += count
    return nodeCount - count
  }
}
