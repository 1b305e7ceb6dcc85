import Engine

/// A timestamp that orders the writes to a key. The higher number wins, and the node ID breaks ties.
struct Stamp: Comparable, Hashable, Sendable {
  var number = 0
  var node = NodeID(0)
  static func < (a: Stamp, b: Stamp) -> Bool { (a.number, a.node) < (b.number, b.node) }
  var value: Value { .list([.int(number), .node(node)]) }
}

/// A value and its timestamp. A key that was never written has a nil value and stamp number 0.
struct StampedValue: Hashable, Sendable, Inspectable, CustomStringConvertible {
  let key: String
  var value: String?
  var stamp = Stamp()
  /// The call number of the request that wrote this value. Only the checkers use it, never the protocols.
  var callNumber: Int?
  var description: String { "\(key)=\(value ?? "-")" }
  var fields: [Field] { [Field(name: key, value: value.map(Value.text) ?? .none)] }
}

/// The disk of a last-writer-wins replica, which stores the newest value of each key.
struct StampedDisk: Hashable, Sendable, Inspectable {
  /// One value per key, sorted by key.
  private(set) var values: [StampedValue] = []
  /// The call numbers of the writes that clients sent to this replica, used to drop duplicates.
  private var seenRequests = CallSet()

  func value(of key: String) -> StampedValue {
    values.first { $0.key == key } ?? StampedValue(key: key)
  }

  /// Records a request's call number. Returns false if the request is a duplicate.
  mutating func registerRequest(_ callNumber: Int) -> Bool { seenRequests.insert(callNumber) }

  func hasSeenRequest(_ callNumber: Int) -> Bool { seenRequests.contains(callNumber) }

  /// Stores the value if it's newer than its key's current one, and returns whether it was stored.
  mutating func merge(_ value: StampedValue) -> Bool { values.merge(value) }

  /// Returns false if any two disks hold different values for the same key and timestamp.
  static func haveUniqueStamps(_ valuesByDisk: [[StampedValue]]) -> Bool {
    let entries: [StampedValue] = valuesByDisk.flatMap { $0 }.uniqued()
    return entries.allSatisfy { entry in
      entries.allSatisfy { $0.key != entry.key || $0.stamp != entry.stamp || $0.value == entry.value }
    }
  }

  var fields: [Field] {
    values.map { entry in
      let value = entry.value.map(Value.text) ?? .none
      return Field(name: entry.key, value: .list([value, .text("stamp"), entry.stamp.value]))
    }
  }
}

extension [StampedValue] {
  /// Inserts the value, or replaces an older value of the same key, in an array sorted by key. Returns false
  /// if the existing value is at least as new.
  @discardableResult
  mutating func merge(_ value: StampedValue) -> Bool {
    let index = firstIndex { $0.key >= value.key } ?? count
    guard index < count, self[index].key == value.key else {
      insert(value, at: index)
      return true
    }
    guard self[index].stamp < value.stamp else { return false }
    self[index] = value
    return true
  }

  /// Removes the key's entry if it's no newer than `value`, which another node has confirmed storing.
  mutating func remove(confirmed value: StampedValue) {
    removeAll { $0.key == value.key && $0.stamp <= value.stamp }
  }
}

/// The messages of the protocols that replicate timestamped values.
enum ReplicaMessage: Hashable, NamedKinds {
  /// Asks for the receiver's value of a key on behalf of a client. `op` is the call number of the client's
  /// request.
  case query(key: String, op: Int)
  case response(StampedValue, op: Int)
  case store(StampedValue)
  /// Confirms that the sender holds this value or a newer one.
  case stored(StampedValue)
}

extension ReplicaMessage: RequestCarrying {
  func isWork(for operation: Int) -> Bool {
    switch self {
    case .query(_, let number): number == operation
    case .store(let value): value.callNumber == operation
    case .response, .stored: false
    }
  }
}
