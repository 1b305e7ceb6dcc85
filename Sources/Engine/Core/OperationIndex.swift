/// An index of the operations by key. It is updated when operations begin and end, so that no query has to go
/// through the whole history.
///
/// Its lists are linked lists in `ChunkedArray`, so a snapshot shares them and the next event copies little.
struct OperationIndex: Sendable {
  enum State: UInt8 {
    case pending, acknowledged, refused
    /// The operation has ended, but nobody knows whether it took effect.
    case open
  }
  /// What the index keeps for an operation. The entries are in the order of the operations' numbers.
  struct Entry: Sendable {
    var state = State.pending
    var isWrite = false
    /// The operation's key, as an index of `keys`; -1 if it has none, or neither reads nor writes.
    var key: Int32 = -1
    /// For a write: the number of the write to the same key that was invoked before it. For an answered read:
    /// the number of the read of the same key that was answered before it. -1 if there is none.
    var previous: Int32 = -1
  }
  struct Acknowledgement: Sendable {
    let number: Int
    let input: Value?
    let invoked: Instant
    let returned: Instant
    /// The latest invocation among this write and all writes to its key that were acknowledged before it.
    let latest: Instant
    /// The index of the previous acknowledgement of the same key; -1 if there is none.
    let previous: Int
  }
  /// The last invoked write and the last answered read of a key; -1 if there is none.
  struct Key: Sendable {
    var write: Int32 = -1
    var read: Int32 = -1
    /// The index of the key's last acknowledgement; -1 if there is none.
    var acknowledgement = -1
    /// When a read of the key was last answered.
    var answered = Instant.zero
  }
  private(set) var entries = ChunkedArray<Entry>()
  /// In the order in which the writes returned.
  private(set) var acknowledgements = ChunkedArray<Acknowledgement>()
  private(set) var keys = ChunkedArray<Key>()
  /// The index in `keys` of each key's name.
  private var places: [String: Int32] = [:]
  /// The numbers of the stale reads, in ascending order.
  private(set) var stale: [Int32] = []
  private(set) var refused = 0
  private(set) var acknowledged = 0
  private(set) var finished = 0

  mutating func append(_ operation: Operation) {
    var entry = Entry(isWrite: operation.effect == .write)
    if operation.effect != .none, let name = operation.key {
      let key = place(of: name)
      entry.key = Int32(truncatingIfNeeded: key)
      if entry.isWrite {
        entry.previous = keys[key].write
        keys[key].write = Int32(truncatingIfNeeded: operation.number)
      }
    }
    entries.append(entry)
  }
  private mutating func place(of name: String) -> Int {
    if let known = places[name] { return Int(known) }
    places[name] = Int32(truncatingIfNeeded: keys.count)
    keys.append(Key())
    return keys.count - 1
  }

  /// Updates the entry of an operation that has ended.
  mutating func close(_ operation: Operation) {
    finished += 1
    let state: State =
      switch operation.status {
      case .pending: .pending
      case .ok: .acknowledged
      case .refused: .refused
      case .timeout, .unknown, .other: .open
      }
    if state == .refused { refused += 1 }
    if state == .acknowledged { acknowledged += 1 }
    let number = operation.number
    let key = Int(entries[number].key)
    entries[number].state = state
    guard key >= 0, state == .acknowledged, let returned = operation.returned else { return }
    if entries[number].isWrite {
      let previous = keys[key].acknowledgement
      let before = previous < 0 ? operation.invoked : acknowledgements[previous].latest
      acknowledgements.append(
        Acknowledgement(
          number: number, input: operation.input, invoked: operation.invoked, returned: returned,
          latest: max(before, operation.invoked), previous: previous))
      keys[key].acknowledgement = acknowledgements.count - 1
    } else {
      entries[number].previous = keys[key].read
      keys[key].read = Int32(truncatingIfNeeded: number)
      keys[key].answered = returned
    }
  }

  func isStale(_ number: Int) -> Bool {
    let place = stale.partitioningIndex { $0 >= number }
    return place < stale.count && stale[place] == number
  }
  mutating func mark(_ number: Int, stale isStale: Bool) {
    let place = stale.partitioningIndex { $0 >= number }
    let isMarked = place < stale.count && stale[place] == number
    if isStale, !isMarked { stale.insert(Int32(truncatingIfNeeded: number), at: place) }
    if !isStale, isMarked { stale.remove(at: place) }
  }
}
