import Engine

/// One write of a key: the replica that took it, and its number among the writes that this replica took.
struct Dot: Hashable, Comparable, Sendable {
  let node: NodeID
  let number: Int
  static func < (a: Dot, b: Dot) -> Bool { (a.node, a.number) < (b.node, b.number) }
}

/// A set of writes of one key: those that somebody has read, or that a replica has seen.
///
/// Most sets have the first writes of each replica without a gap. So a version vector holds these, and only
/// the writes after a gap are kept one by one.
struct KnownWrites: Hashable, Sendable, CustomStringConvertible {
  /// For each node, how many of its first writes are in the set.
  private var firsts: [Int]
  /// The other writes, in ascending order.
  private var others: [Dot] = []

  /// Creates an empty set for a system of so many nodes.
  init(nodes: Int) { firsts = Array(repeating: 0, count: nodes) }

  func contains(_ dot: Dot) -> Bool {
    dot.number <= firsts[dot.node.index] || others.contains(dot)
  }
  /// The largest number of a node's writes in the set.
  func last(of node: NodeID) -> Int {
    others.last { $0.node == node }?.number ?? firsts[node.index]
  }
  /// How many writes of each node are in the set.
  var counts: [Int] {
    firsts.enumerated().map { index, first in first + others.count { $0.node.index == index } }
  }

  mutating func insert(_ dot: Dot) {
    guard !contains(dot) else { return }
    others.insert(dot, at: others.firstIndex { $0 > dot } ?? others.count)
    closeGaps()
  }
  mutating func formUnion(_ other: KnownWrites) {
    firsts = zip(firsts, other.firsts).map { max($0, $1) }
    others = Set(others + other.others).filter { $0.number > firsts[$0.node.index] }.sorted()
    closeGaps()
  }
  func union(_ other: KnownWrites) -> KnownWrites {
    var union = self
    union.formUnion(other)
    return union
  }
  /// Counts a write among the first ones when none is missing before it.
  private mutating func closeGaps() {
    while let next = others.firstIndex(where: { $0.number == firsts[$0.node.index] + 1 }) {
      firsts[others[next].node.index] += 1
      others.remove(at: next)
    }
  }

  /// A number for each node: `[2 0 1]` has the first two writes of the first node and one of the third.
  /// `[2 0+3 1]` has the third write of the second node too, but not the two before it.
  var description: String {
    let entries = firsts.enumerated().map { index, first in
      ([first] + others.filter { $0.node.index == index }.map(\.number)).map(String.init)
        .joined(separator: "+")
    }
    return "[\(entries.joined(separator: " "))]"
  }
  /// Reads what `description` returns; nil for any other text.
  init?(_ text: String) {
    guard text.hasPrefix("["), text.hasSuffix("]") else { return nil }
    let entries = text.dropFirst().dropLast().split(separator: " ").map { entry in
      entry.split(separator: "+", omittingEmptySubsequences: false).compactMap { Int($0) }
    }
    firsts = entries.compactMap(\.first)
    guard firsts.count == entries.count, entries.allSatisfy({ $0.allSatisfy { $0 >= 0 } }) else { return nil }
    for (index, entry) in entries.enumerated() {
      for number in entry.dropFirst() { insert(Dot(node: NodeID(index), number: number)) }
    }
  }
}

/// Says which write made a value, and which writes its writer knew of.
///
/// A version vector alone cannot tell apart two writes at one replica whose writers had read the same.
/// Source: Preguiça et al., Dotted Version Vectors: Logical Clocks for Optimistic Replication, 2010.
struct DottedVersionVector: Hashable, Sendable, CustomStringConvertible {
  let dot: Dot
  /// The writes that the writer knew of, without this one.
  let context: KnownWrites
  init(dot: Dot, context: KnownWrites) {
    self.dot = dot
    self.context = context
  }

  /// The writes that somebody knows of who has read the value.
  var known: KnownWrites {
    var known = context
    known.insert(dot)
    return known
  }
  /// Whether the other value is this one, or was written with knowledge of it.
  func isKnown(to other: DottedVersionVector) -> Bool {
    dot == other.dot || other.context.contains(dot)
  }
  var description: String { known.description }
}

/// A value with a dotted version vector.
protocol Versioned: Hashable, Sendable { var clock: DottedVersionVector { get } }

extension Array where Element: Versioned {
  /// The values that no other one here replaces, each once, ordered by the writes that made them.
  var latest: [Element] {
    var kept: [Element] = []
    for value in self where !kept.contains(value) {
      if !contains(where: { $0 != value && value.clock.isKnown(to: $0.clock) }) { kept.append(value) }
    }
    return kept.sorted { $0.clock.dot < $1.clock.dot }
  }
}
