import Engine

/// Decides which of two values of a key is newer: the one with the larger number, and of equal numbers the
/// one of the later node.
struct Stamp: Comparable, Sendable {
  var number = 0
  var node = NodeID(0)
  static func < (a: Stamp, b: Stamp) -> Bool { (a.number, a.node) < (b.number, b.node) }
  var value: Value { .list([.int(number), .node(node)]) }
}

/// A value with its stamp. Before the first write of a key, the value is nil and the number is 0.
struct StampedValue: Equatable, Sendable, Readable, CustomStringConvertible {
  let key: String
  var value: String?
  var stamp = Stamp()
  /// The number of the operation that wrote it. The protocols do not use it; checks do.
  var call: Int?
  var description: String { "\(key)=\(value ?? "-")" }
  var fields: [Field] { [Field(name: key, value: value.map(Value.text) ?? .none)] }
}

/// The disk of a replica that keeps the newest value of each key.
struct StampedDisk: Sendable, Readable {
  /// One value for each key, ordered by key.
  private(set) var values: [StampedValue] = []
  /// The numbers of the writes that clients asked this replica for. A copy of a request must not write a
  /// second time.
  private var taken: Set<Int> = []

  func value(of key: String) -> StampedValue {
    values.first { $0.key == key } ?? StampedValue(key: key)
  }
  /// Returns false if the replica has got this request before.
  mutating func takeRequest(_ number: Int) -> Bool { taken.insert(number).inserted }
  /// Keeps the value if it is newer than the one of its key. Returns false if it is not.
  mutating func merge(_ value: StampedValue) -> Bool { values.merge(value) }

  /// Whether no stamp belongs to two values.
  static func agree(_ disks: [StampedDisk]) -> Bool {
    let all = disks.flatMap(\.values)
    return all.allSatisfy { mine in
      all.allSatisfy { $0.key != mine.key || $0.stamp != mine.stamp || $0.value == mine.value }
    }
  }

  var fields: [Field] {
    values.map { held in
      let value = held.value.map(Value.text) ?? .none
      return Field(name: held.key, value: .list([value, .text("stamp"), held.stamp.value]))
    }
  }
}

extension [StampedValue] {
  /// Adds a value, or replaces one of its key with a smaller stamp. Returns false if that is not smaller.
  @discardableResult
  mutating func merge(_ value: StampedValue) -> Bool {
    let place = firstIndex { $0.key >= value.key } ?? count
    guard place < count, self[place].key == value.key else {
      insert(value, at: place)
      return true
    }
    guard self[place].stamp < value.stamp else { return false }
    self[place] = value
    return true
  }
  /// Removes the value that another node holds now, or has replaced by a newer one.
  mutating func remove(confirmed value: StampedValue) {
    removeAll { $0.key == value.key && $0.stamp <= value.stamp }
  }
}

/// What replicas with stamped values say to each other.
enum ReplicaMessage: NamedKinds {
  /// Asks what the receiver holds, for the operation of that number.
  case query(key: String, op: Int)
  case response(StampedValue, op: Int)
  case store(StampedValue)
  /// The sender holds this value, or a newer one.
  case stored(StampedValue)
}
