import Engine

/// State whose copies become equal by merging, in whatever order and however often they are merged.
///
/// `merge` gives the least state that contains both: it is commutative, associative and idempotent.
/// Source: Shapiro, Preguiça, Baquero & Zawirski, Conflict-free Replicated Data Types, SSS 2011. The types
/// below are in their report INRIA RR-7506, sections 3.1 and 3.3.
protocol Convergent: Hashable, Sendable {
  mutating func merge(_ other: Self)
}

/// A counter that only grows: each replica has a number of its own, and only that replica changes it.
struct GCounter: Convergent {
  private(set) var counts: [Int]
  init(replicas: Int) { counts = Array(repeating: 0, count: replicas) }
  var value: Int { counts.reduce(0, +) }
  mutating func increment(at replica: NodeID) { counts[replica.index] += 1 }
  mutating func merge(_ other: GCounter) { counts = zip(counts, other.counts).map(max) }
}

/// A counter that can also fall: one `GCounter` for what was added, and one for what was taken away.
struct PNCounter: Convergent {
  private(set) var added: GCounter
  private(set) var removed: GCounter
  init(replicas: Int) {
    added = GCounter(replicas: replicas)
    removed = GCounter(replicas: replicas)
  }
  var value: Int { added.value - removed.value }
  mutating func increment(at replica: NodeID) { added.increment(at: replica) }
  mutating func decrement(at replica: NodeID) { removed.increment(at: replica) }
  mutating func merge(_ other: PNCounter) {
    added.merge(other.added)
    removed.merge(other.removed)
  }
}

/// A set in which the last change of an item wins, by the clock of the replica that made it.
struct LWWSet: Convergent {
  struct Change: Hashable, Comparable, Sendable {
    let item: String
    let time: Instant
    let node: NodeID
    let isThere: Bool
    init(item: String, time: Instant, node: NodeID, isThere: Bool) {
      self.item = item
      self.time = time
      self.node = node
      self.isThere = isThere
    }
    static func < (a: Change, b: Change) -> Bool {
      // Two changes with one stamp come from one replica. Then the item is there, whichever came last.
      (a.time.microseconds, a.node, a.isThere ? 1 : 0) < (b.time.microseconds, b.node, b.isThere ? 1 : 0)
    }
  }
  /// The last change of each item, ordered by item.
  private(set) var changes: [Change] = []
  init() {}
  var items: [String] { changes.filter(\.isThere).map(\.item) }
  mutating func apply(_ change: Change) {
    let place = changes.firstIndex { $0.item >= change.item } ?? changes.count
    if place < changes.count, changes[place].item == change.item {
      changes[place] = max(changes[place], change)
    } else {
      changes.insert(change, at: place)
    }
  }
  mutating func merge(_ other: LWWSet) { for change in other.changes { apply(change) } }
}

/// A set in which a removal takes away only the additions that its replica had seen. So an item that is added
/// and removed at the same time stays.
struct ORSet: Convergent {
  /// The name of one addition: the replica, and its how manyth addition it was.
  struct Tag: Hashable, Comparable, Sendable, CustomStringConvertible {
    var node: NodeID
    var number: Int
    /// `2.1` is the first addition at the second replica.
    var description: String { "\(node.index + 1).\(number)" }
    init(node: NodeID, number: Int) {
      self.node = node
      self.number = number
    }
    static func < (a: Tag, b: Tag) -> Bool { (a.node, a.number) < (b.node, b.number) }
  }
  struct Addition: Hashable, Sendable, CustomStringConvertible {
    let item: String
    let tag: Tag
    var isRemoved = false
    var description: String { "\(isRemoved ? "-" : "")\(item)#\(tag)" }
  }
  /// Ordered by tag.
  private(set) var additions: [Addition] = []
  init() {}
  /// In alphabetical order.
  var items: [String] { Set(additions.filter { !$0.isRemoved }.map(\.item)).sorted() }

  mutating func add(_ item: String, at replica: NodeID) {
    let number = additions.count { $0.tag.node == replica } + 1
    apply(Addition(item: item, tag: Tag(node: replica, number: number)))
  }
  mutating func remove(_ item: String) {
    for place in additions.indices where additions[place].item == item { additions[place].isRemoved = true }
  }
  mutating func merge(_ other: ORSet) { for addition in other.additions { apply(addition) } }

  private mutating func apply(_ addition: Addition) {
    let place = additions.firstIndex { $0.tag >= addition.tag } ?? additions.count
    if place < additions.count, additions[place].tag == addition.tag {
      if addition.isRemoved { additions[place].isRemoved = true }
    } else {
      additions.insert(addition, at: place)
    }
  }
}
