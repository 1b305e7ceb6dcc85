import Engine

/// Tells a replica's disks apart. A wiped replica can't know which numbers it has used, so it counts its
/// writes under a new ID, made of its name and the time when it came back.
package struct DiskEpoch: Hashable, Comparable, Sendable {
  /// Negative for the original disk.
  private var microseconds: Int64 = -1

  package static let original = DiskEpoch()

  private init() {}
  package init(startingAt time: Instant) { microseconds = time.microseconds }

  /// Parses a time such as `2.5s`.
  fileprivate init?(_ text: Substring) {
    guard text.hasSuffix("s"), let seconds = Double(text.dropLast()), seconds >= 0,
      let microseconds = Int64(exactly: (seconds * 1e6).rounded())
    else { return nil }
    self.microseconds = microseconds
  }

  /// The text that marks a name or a count as this epoch's, such as `@2.5s`. Empty for the original disk.
  package var suffix: String { self == .original ? "" : "@\(Double(microseconds) / 1e6)s" }

  package static func < (a: DiskEpoch, b: DiskEpoch) -> Bool { a.microseconds < b.microseconds }
}

private struct NewEpochDecision: Reportable {
  let epoch: DiskEpoch

  var note: Note? { "lost its counters, so it numbers its writes under a new ID, marked \(epoch.suffix)" }

  var telling: Telling? {
    Telling(
      "took a new ID in version vectors, so that its new writes couldn't be mistaken for its old ones",
      repeated: "took a new ID in version vectors {} times")
  }
}

extension Effects {
  /// Returns a new epoch for a replica that has just booted with an empty disk, and announces it.
  package mutating func beginDiskEpoch() -> DiskEpoch {
    let epoch = DiskEpoch(startingAt: monotonic)
    report(NewEpochDecision(epoch: epoch))
    return epoch
  }
}

/// Identifies one write to a key: the replica that accepted it, and that replica's sequence number for it.
package struct Dot: Hashable, Comparable, Sendable {
  package let node: NodeID
  package var epoch: DiskEpoch
  /// Starts at 1 in each epoch.
  package let number: Int

  package init(node: NodeID, epoch: DiskEpoch = .original, number: Int) {
    self.node = node
    self.epoch = epoch
    self.number = number
  }

  package static func < (a: Dot, b: Dot) -> Bool { (a.node, a.epoch, a.number) < (b.node, b.epoch, b.number) }
}

/// A set of writes to one key, such as those a client has read or a replica has seen.
///
/// A set usually contains a gapless prefix of each replica's writes. A version vector represents those
/// prefixes, so only the writes after a gap are stored individually.
package struct CausalContext: Hashable, Sendable, CustomStringConvertible {
  /// The length of each node's gapless prefix of writes, indexed by node, in its original epoch.
  private var versionVector: [Int]
  /// The last write of each later epoch's gapless prefix, in ascending order.
  private var laterPrefixes: [Dot] = []
  /// The writes that follow a gap, in ascending order.
  private var extraDots: [Dot] = []

  /// Creates an empty set for a system with the given number of nodes.
  package init(nodeCount: Int) { versionVector = Array(repeating: 0, count: nodeCount) }

  package func contains(_ dot: Dot) -> Bool {
    dot.number <= prefixLength(of: dot.node, in: dot.epoch) || extraDots.contains(dot)
  }

  /// Returns the highest sequence number among the node's writes in an epoch, or 0 if the set has none.
  package func maxNumber(of node: NodeID, in epoch: DiskEpoch) -> Int {
    extraDots.last { $0.node == node && $0.epoch == epoch }?.number ?? prefixLength(of: node, in: epoch)
  }

  /// The number of writes in the set, indexed by node.
  package var counts: [Int] {
    var counts = versionVector
    for end in laterPrefixes { counts[end.node.index] += end.number }
    for dot in extraDots { counts[dot.node.index] += 1 }
    return counts
  }

  private func prefixLength(of node: NodeID, in epoch: DiskEpoch) -> Int {
    if epoch == .original { return versionVector[node.index] }
    return laterPrefixes.first { $0.node == node && $0.epoch == epoch }?.number ?? 0
  }

  private mutating func extendPrefix(through dot: Dot) {
    guard dot.number > prefixLength(of: dot.node, in: dot.epoch) else { return }
    if dot.epoch == .original {
      versionVector[dot.node.index] = dot.number
    } else {
      laterPrefixes = (laterPrefixes.filter { $0.node != dot.node || $0.epoch != dot.epoch } + [dot]).sorted()
    }
  }

  package mutating func insert(_ dot: Dot) {
    guard !contains(dot) else { return }
    extraDots.insert(dot, at: extraDots.firstIndex { $0 > dot } ?? extraDots.count)
    compact()
  }

  package mutating func formUnion(_ other: CausalContext) {
    versionVector = zip(versionVector, other.versionVector).map { max($0, $1) }
    for end in other.laterPrefixes { extendPrefix(through: end) }
    extraDots = Set(extraDots + other.extraDots).filter {
      $0.number > prefixLength(of: $0.node, in: $0.epoch)
    }.sorted()
    compact()
  }

  package func union(_ other: CausalContext) -> CausalContext {
    var union = self
    union.formUnion(other)
    return union
  }

  /// Folds every extra dot that no longer follows a gap into the version vector.
  private mutating func compact() {
    while let next = extraDots.firstIndex(where: { $0.number == prefixLength(of: $0.node, in: $0.epoch) + 1 })
    {
      extendPrefix(through: extraDots.remove(at: next))
    }
  }

  /// The set as text, with one entry per node. For example, `[2 0 1]` contains the first node's first two
  /// writes and the third node's first write. `[2 0+3 1]` also contains the second node's third write, but
  /// not the two before it. `[2,1@3.0s 0 1]` has a write that the first node made in a later epoch.
  package var description: String {
    if laterPrefixes.isEmpty, extraDots.isEmpty {
      return Value.list(versionVector.map(Value.int)).description
    }
    let entries = versionVector.indices.map { index in
      counters(of: NodeID(index)).map { $0.text + $0.epoch.suffix }.joined(separator: ",")
    }
    return "[\(entries.joined(separator: " "))]"
  }

  /// Returns a node's writes in each epoch, such as `2` or `0+3`, starting with the original epoch.
  package func counters(of node: NodeID) -> [(epoch: DiskEpoch, text: String)] {
    let epochs = (laterPrefixes + extraDots).filter { $0.node == node }.map(\.epoch)
    return Set(epochs + [.original]).sorted().map { epoch in
      let extras = extraDots.filter { $0.node == node && $0.epoch == epoch }.map(\.number)
      return (epoch, ([prefixLength(of: node, in: epoch)] + extras).map(String.init).joined(separator: "+"))
    }
  }

  /// Parses the format of `description`. Returns nil if the text is malformed.
  package init?(_ text: String) {
    guard text.hasPrefix("["), text.hasSuffix("]") else { return nil }
    let entries = text.dropFirst().dropLast().split(separator: " ")
    self.init(nodeCount: entries.count)
    for (index, entry) in entries.enumerated() {
      for counter in entry.split(separator: ",", omittingEmptySubsequences: false) {
        let parts = counter.split(separator: "@", maxSplits: 1, omittingEmptySubsequences: false)
        guard let epoch = parts.count == 1 ? DiskEpoch.original : DiskEpoch(parts[1]) else { return nil }
        let numbers = parts[0].split(separator: "+").compactMap { Int($0) }
        let dots = numbers.map { Dot(node: NodeID(index), epoch: epoch, number: $0) }
        guard let end = dots.first, numbers.allSatisfy({ $0 >= 0 }) else { return nil }
        extendPrefix(through: end)
        for dot in dots.dropFirst() { insert(dot) }
      }
    }
  }
}

/// Identifies the write that produced a value, along with the writes that its author had seen.
///
/// A plain version vector can't distinguish two writes to the same replica by clients that had read the same
/// version.
/// Source: Preguiça et al., Dotted Version Vectors: Logical Clocks for Optimistic Replication, 2010.
package struct DottedVersionVector: Hashable, Sendable, CustomStringConvertible {
  package let dot: Dot
  /// The writes that the author had seen, excluding this one.
  package let context: CausalContext

  package init(dot: Dot, context: CausalContext) {
    self.dot = dot
    self.context = context
  }

  /// The context plus the dot: every write that a reader of this value knows about.
  package var causalHistory: CausalContext {
    var history = context
    history.insert(dot)
    return history
  }

  /// Returns whether this write's author had seen `other`.
  ///
  /// The dot alone would do, except that a replica that loses an unsynced write can't tell, and issues its
  /// dot again. Checking the context too ensures that two writes never supersede each other.
  package func supersedes(_ other: DottedVersionVector) -> Bool {
    context.contains(other.dot) && context.union(other.context) == context
  }

  package var description: String { causalHistory.description }
}

/// A value with a dotted version vector.
package protocol Versioned: Hashable, Sendable {
  var clock: DottedVersionVector { get }
  /// The call number of the request that wrote this value.
  var callNumber: Int { get }
}

extension Versioned {
  /// Returns whether `other` is this same write, or was made by a client that had seen it.
  package func isKnown(to other: Self) -> Bool { self == other || other.clock.supersedes(clock) }
}

extension Array where Element: Versioned {
  /// The distinct values that no other element supersedes, sorted by dot. A value is superseded once the
  /// author of a later write has seen it, so different values with the same dot both survive.
  package var withoutSuperseded: [Element] {
    var survivors: [Element] = []
    for value in self where !survivors.contains(value) {
      let isSuperseded = contains { $0.clock.supersedes(value.clock) }
      if !isSuperseded { survivors.append(value) }
    }
    return survivors.sorted { ($0.clock.dot, $0.callNumber) < ($1.clock.dot, $1.callNumber) }
  }
}
