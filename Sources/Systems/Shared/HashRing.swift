import Engine

/// Consistent hashing: keys and nodes have places on a ring, and a key belongs to the nodes that follow on
/// it.
///
/// Each node has several places, its virtual nodes, so that the parts of the ring are not too unequal. A node
/// that leaves gives its keys to many others, and no other key moves. A node with twice as many virtual nodes
/// has about twice as many keys.
/// Source: Karger et al., Consistent Hashing and Random Trees, STOC 1997; virtual nodes as in DeCandia et
/// al., Dynamo, SOSP 2007, 4.2.
struct HashRing: Sendable {
  /// One virtual node: a node at a place on the ring.
  struct Token: Sendable {
    let place: UInt64
    let node: NodeID
    init(place: UInt64, node: NodeID) {
      self.place = place
      self.node = node
    }
  }
  /// In the order of their places.
  private let tokens: [Token]

  init(tokens: [Token]) {
    self.tokens = tokens.sorted { ($0.place, $0.node) < ($1.place, $1.node) }
  }
  init(nodes: [NodeID], virtualNodes: Int) {
    self.init(tokens: nodes.flatMap { HashRing.tokens(of: $0, count: virtualNodes) })
  }
  /// The virtual nodes of a node. With a larger count, the first ones stay where they are.
  static func tokens(of node: NodeID, count: Int) -> [Token] {
    (0..<count).map { Token(place: place(of: "node \(node.index), \($0)"), node: node) }
  }

  /// The node to which a place belongs: the one of the first token at that place or behind it. Nil if the
  /// ring is empty.
  func node(at place: UInt64) -> NodeID? { tokens.isEmpty ? nil : tokens[index(at: place)].node }
  /// All nodes in the order in which they follow on the key. The first ones are its preference list.
  func nodes(after key: String) -> [NodeID] {
    let start = index(at: HashRing.place(of: key))
    var nodes: [NodeID] = []
    for token in tokens[start...] + tokens[..<start] where !nodes.contains(token.node) {
      nodes.append(token.node)
    }
    return nodes
  }
  /// The index of the first token at the place or behind it. Behind the last token, the ring begins again.
  private func index(at place: UInt64) -> Int {
    let index = tokens.partitioningIndex { $0.place >= place }
    return index == tokens.count ? 0 : index
  }

  /// The place of a text on the ring: FNV-1a, whose bits are mixed once more because texts of similar ends
  /// would lie side by side.
  static func place(of text: String) -> UInt64 {
    var hash: UInt64 = 0xcbf2_9ce4_8422_2325
    for byte in text.utf8 { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01b3 }
    var mixer = SplitMix64(state: hash)
    return mixer.next()
  }
}
