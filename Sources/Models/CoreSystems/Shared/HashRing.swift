import Engine
import Figures

/// Consistent hashing: keys and nodes hash to positions on a ring, and a key belongs to the nodes that follow
/// it.
///
/// Each node has several positions, called virtual nodes, which evens out the load. When a node leaves, its
/// keys are spread over many other nodes, and no other key moves. A node with twice as many virtual nodes
/// gets about twice as many keys.
/// Source: Karger et al., Consistent Hashing and Random Trees, STOC 1997; virtual nodes as in DeCandia et
/// al., Dynamo, SOSP 2007, §4.2.
package struct HashRing: Sendable {
  /// A virtual node: one of a node's positions on the ring.
  package struct Token: Sendable {
    package let position: UInt64
    package let node: NodeID
  }

  /// Sorted by position.
  package let tokens: [Token]

  package init(tokens: [Token]) {
    self.tokens = tokens.sorted { ($0.position, $0.node) < ($1.position, $1.node) }
  }

  package init(nodes: [NodeID], virtualNodes: Int) {
    self.init(tokens: nodes.flatMap { HashRing.tokens(of: $0, count: virtualNodes) })
  }

  /// Returns a node's virtual nodes. Increasing `count` doesn't move the existing ones.
  package static func tokens(of node: NodeID, count: Int) -> [Token] {
    (0..<count).map { Token(position: position(of: "node \(node.index), \($0)"), node: node) }
  }

  /// Returns the owner of the first token at or after `position`, or nil if the ring is empty.
  package func node(at position: UInt64) -> NodeID? {
    tokens.isEmpty ? nil : tokens[index(at: position)].node
  }

  /// Returns up to `limit` nodes, in ring order starting from the key. With N replicas, the first N of these
  /// nodes store the key.
  package func nodes(after key: String, limit: Int = .max) -> [NodeID] {
    let start = index(at: HashRing.position(of: key))
    var nodes: [NodeID] = []
    for offset in 0..<tokens.count {
      guard nodes.count < limit else { break }
      let node: NodeID = tokens[(start + offset) % tokens.count].node
      if !nodes.contains(node) { nodes.append(node) }
    }
    return nodes
  }

  /// Returns the index of the first token at or after `position`, wrapping around at the end of the ring.
  private func index(at position: UInt64) -> Int {
    let index = tokens.partitioningIndex { $0.position >= position }
    return index == tokens.count ? 0 : index
  }

  /// Hashes a string to a position on the ring. FNV-1a alone would cluster strings that differ only at the
  /// end, so its result goes through an extra mixing step.
  package static func position(of text: String) -> UInt64 {
    var hash: UInt64 = 0xcbf2_9ce4_8422_2325
    for byte in text.utf8 { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01b3 }
    var mixer = SplitMix64(state: hash)
    return mixer.next()
  }
}

extension HashRing {
  /// Returns a position as a fraction of a turn, from 0 to 1.
  package static func fraction(of position: UInt64) -> Double { Double(position) / 0x1p64 }

  /// Returns the ring as a figure shows it. Each node's name goes on whichever of its virtual nodes comes
  /// closest to spacing the names evenly.
  ///
  /// - Parameters:
  ///   - order: The nodes in the order that their names should appear. Some may not be on the ring.
  ///   - start: Where the first name should be, as a fraction of a turn.
  package func placement(labeling order: [NodeID], from start: Double = 0) -> RingFigure.Placement {
    let all = tokens.map { RingFigure.Token($0.node, at: Self.fraction(of: $0.position)) }
    let byNode = Dictionary(grouping: all, by: \.node)
    let labeled = order.enumerated().compactMap { rank, node in
      let target = start + Double(rank) / Double(order.count)
      func distance(_ token: RingFigure.Token) -> Double {
        abs((token.position - target).remainder(dividingBy: 1))
      }
      return byNode[node]?.min { distance($0) < distance($1) }
    }
    return .hashed(tokens: all, labeled: labeled)
  }
}
