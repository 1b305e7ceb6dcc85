/// Indexes client operations by key as they start and end, so that queries about one key don't have to scan
/// the whole history.
///
/// The per-key lists are linked lists inside `ChunkedArray`s, so snapshots can share them cheaply.
struct OperationIndex: Sendable {
  enum State: UInt8 {
    case pending, acknowledged, refused
    /// The operation ended, but the client doesn't know whether it took effect.
    case indeterminate
  }

  /// What the index stores for each operation.
  struct Entry: Sendable {
    var state = State.pending
    var isWrite = false
    /// An index into `keys`, or -1 if the operation doesn't read or write a key.
    var keyIndex: Int32 = -1
    /// The number of the previous operation in this key's list, or -1 if there is none. Writes are linked in
    /// order of invocation, and successful reads in order of completion.
    var previous: Int32 = -1
  }

  /// An acknowledged write.
  struct Acknowledgment: Sendable {
    let number: Int
    let input: Value?
    let invoked: Instant
    let returned: Instant
    /// The latest `invoked` time among this write and the previously acknowledged writes to its key.
    let latestInvocation: Instant
    /// The index of the key's previous acknowledgment, or -1 if there is none.
    let previous: Int
  }

  /// The heads of one key's linked lists. Each is -1 while its list is empty.
  struct Key: Sendable {
    /// The number of the most recently invoked write.
    var lastWrite: Int32 = -1
    /// The number of the most recently completed successful read.
    var lastRead: Int32 = -1
    /// The index of the most recent acknowledgment.
    var lastAcknowledgment = -1
    /// When `lastRead` returned.
    var lastReadTime = Instant.zero
    var writeCount = 0
  }

  /// Indexed by operation number.
  private(set) var entries = ChunkedArray<Entry>()
  /// The acknowledged writes, in the order they returned.
  private(set) var acknowledgments = ChunkedArray<Acknowledgment>()
  private(set) var keys = ChunkedArray<Key>()
  /// Maps each key's name to its index in `keys`.
  private var keyIndices: [String: Int32] = [:]
  /// The numbers of the stale reads, in ascending order.
  private(set) var staleReads: [Int32] = []
  private(set) var refusedCount = 0
  private(set) var acknowledgedCount = 0
  private(set) var finishedCount = 0

  mutating func append(_ operation: Operation) {
    var entry = Entry(isWrite: operation.effect == .write)
    if operation.effect != .none, let name = operation.key {
      let key = keyIndex(of: name)
      entry.keyIndex = Int32(truncatingIfNeeded: key)
      if entry.isWrite {
        entry.previous = keys[key].lastWrite
        keys[key].lastWrite = Int32(truncatingIfNeeded: operation.number)
        keys[key].writeCount += 1
      }
    }
    entries.append(entry)
  }

  /// See `Simulation.latestWrites(to:count:)`.
  func latestWrites(to name: String, count: Int) -> (numbers: [Int], total: Int) {
    guard let key = keyIndices[name].map({ keys[Int($0)] }) else { return ([], 0) }
    var numbers: [Int] = []
    var number = Int(key.lastWrite)
    while number >= 0, numbers.count < count {
      numbers.append(number)
      number = Int(entries[number].previous)
    }
    return (numbers.reversed(), key.writeCount)
  }

  /// Returns a key's index in `keys`, adding the key if it's new.
  private mutating func keyIndex(of name: String) -> Int {
    if let index = keyIndices[name] { return Int(index) }
    keyIndices[name] = Int32(truncatingIfNeeded: keys.count)
    keys.append(Key())
    return keys.count - 1
  }

  /// Updates the entry of an operation that has ended.
  mutating func markEnded(_ operation: Operation) {
    finishedCount += 1
    let state: State =
      switch operation.status {
      case .pending: .pending
      case .ok: .acknowledged
      case .refused: .refused
      case .timeout, .unknown, .other: .indeterminate
      }
    if state == .refused { refusedCount += 1 }
    if state == .acknowledged { acknowledgedCount += 1 }
    let number = operation.number
    let key = Int(entries[number].keyIndex)
    entries[number].state = state
    guard key >= 0, state == .acknowledged, let returnTime = operation.returned else { return }
    if entries[number].isWrite {
      let previous = keys[key].lastAcknowledgment
      let previousInvocation = previous < 0 ? operation.invoked : acknowledgments[previous].latestInvocation
      acknowledgments.append(
        Acknowledgment(
          number: number, input: operation.input, invoked: operation.invoked, returned: returnTime,
          latestInvocation: max(previousInvocation, operation.invoked), previous: previous))
      keys[key].lastAcknowledgment = acknowledgments.count - 1
    } else {
      entries[number].previous = keys[key].lastRead
      keys[key].lastRead = Int32(truncatingIfNeeded: number)
      keys[key].lastReadTime = returnTime
    }
  }

  func isStale(_ number: Int) -> Bool {
    let index = staleReads.partitioningIndex { $0 >= number }
    return index < staleReads.count && staleReads[index] == number
  }

  mutating func mark(_ number: Int, stale isStale: Bool) {
    let index = staleReads.partitioningIndex { $0 >= number }
    let isMarked = index < staleReads.count && staleReads[index] == number
    if isStale, !isMarked { staleReads.insert(Int32(truncatingIfNeeded: number), at: index) }
    if !isStale, isMarked { staleReads.remove(at: index) }
  }
}
