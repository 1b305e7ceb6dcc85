/// Detects lost writes and stale reads in the history of client operations.
///
/// An acknowledged write is *lost* if the system would serve neither it nor any write that could have
/// overwritten it. A read is *stale* if it misses a write to its key that was acknowledged before the read
/// started.
extension Core {
  // MARK: Tracking operations

  mutating func begin(_ operation: Operation) {
    operations.append(operation)
    index.append(operation)
    // A write that starts at the very instant a read returned still counts as concurrent with it.
    if schema.keepsOnlyLastWrite, operation.effect == .write {
      judgeReads(overlapping: operation, since: now)
    }
  }

  /// Updates the index and rechecks any affected reads, after an operation ends or its client crashes.
  ///
  /// - Precondition: The operation's status is no longer `pending`.
  mutating func close(_ number: Int) {
    let operation = operations[number]
    index.close(operation)
    switch (operation.effect, operation.status) {
    case (.read, .ok): judge(operation)
    case (.write, .ok): judgeReads(overlapping: operation, since: now)
    case (.write, .refused) where schema.keepsOnlyLastWrite:
      // We now know that the write had no effect, so it no longer excuses reads that returned its value.
      judgeReads(overlapping: operation, since: operation.invoked)
    default: break
    }
  }

  private mutating func judge(_ read: Operation) {
    let key = Int(index.entries[read.number].key)
    if key >= 0 { index.mark(read.number, stale: isStale(read, of: index.keys[key])) }
  }

  /// Rechecks the reads of the write's key that returned at or after `time`.
  private mutating func judgeReads(overlapping write: Operation, since time: Instant) {
    let key = Int(index.entries[write.number].key)
    guard key >= 0, index.keys[key].read >= 0, index.keys[key].answered >= time else { return }
    var number = Int(index.keys[key].read)
    while number >= 0 {
      let read = operations[number]
      guard let returnTime = read.returned, returnTime >= time else { return }
      judge(read)
      number = Int(index.entries[number].previous)
    }
  }

  // MARK: Stale reads

  private func isStale(_ read: Operation, of key: OperationIndex.Key) -> Bool {
    var ackIndex = key.acknowledgement
    while ackIndex >= 0, index.acknowledgements[ackIndex].returned > read.invoked {
      ackIndex = index.acknowledgements[ackIndex].previous
    }
    guard ackIndex >= 0, let returnTime = read.returned else { return false }
    guard schema.keepsOnlyLastWrite else { return misses(read.output, acknowledgedUpTo: ackIndex) }
    let cutoff = index.acknowledgements[ackIndex].latest
    return !isCurrent(read.output, of: key, overwrittenBefore: cutoff, until: returnTime)
  }

  /// Returns whether a read that ended at `end` could legitimately return `value`, because a write that had
  /// started by then wrote it and hadn't been overwritten.
  ///
  /// `cutoff` is the start of the latest write that the read must observe. That write overwrites every write
  /// that returned before it started.
  private func isCurrent(
    _ value: Value?, of key: OperationIndex.Key, overwrittenBefore cutoff: Instant, until end: Instant
  ) -> Bool {
    var ackIndex = key.acknowledgement
    while ackIndex >= 0 {
      let write = index.acknowledgements[ackIndex]
      if write.returned < cutoff { break }
      if write.invoked <= end, write.input == value { return true }
      ackIndex = write.previous
    }
    return contains(of: key) { $0.invoked <= end && $0.input == value }
  }

  /// Returns whether any write to the key with a pending or unknown outcome satisfies the predicate.
  private func contains(of key: OperationIndex.Key, where predicate: (Operation) -> Bool) -> Bool {
    var number = Int(key.write)
    while number >= 0 {
      let entry = index.entries[number]
      if entry.state == .pending || entry.state == .open, predicate(operations[number]) { return true }
      number = Int(entry.previous)
    }
    return false
  }

  /// Returns whether a list-valued read lacks any write to its key, up to the given acknowledgment.
  ///
  /// The list is usually in acknowledgment order, so this walks both backward in step, and only builds a set
  /// if that fails.
  private func misses(_ output: Value?, acknowledgedUpTo lastAckIndex: Int) -> Bool {
    guard case .list(let values)? = output else { return true }
    var unmatched = values[...]
    var cachedSet: Set<Value>?
    var ackIndex = lastAckIndex
    while ackIndex >= 0 {
      let write = index.acknowledgements[ackIndex]
      ackIndex = write.previous
      guard let input = write.input else { continue }
      while let last = unmatched.last, last != input { unmatched.removeLast() }
      if !unmatched.isEmpty {
        unmatched.removeLast()
        continue
      }
      let valueSet = cachedSet ?? Set(values)
      cachedSet = valueSet
      if !valueSet.contains(input) { return true }
    }
    return false
  }

  // MARK: Lost writes

  /// Returns the operation numbers of the acknowledged writes that are currently lost, in ascending order.
  ///
  /// - Parameter survivingWrites: Returns the writes that the system would still serve. It's only called if
  ///   some write has been acknowledged.
  func lostWrites(_ survivingWrites: () -> SurvivingWrites) -> [Int] {
    guard !index.acknowledgements.isEmpty else { return [] }
    let survivors = SurvivingWriteIndex(survivingWrites(), count: operations.count)
    guard schema.keepsOnlyLastWrite else {
      var lost: [Int] = []
      for number in 0..<index.entries.count {
        let entry = index.entries[number]
        guard entry.state == .acknowledged, entry.isWrite, entry.key >= 0 else { continue }
        if !survivors.contains(number, of: operations) { lost.append(number) }
      }
      return lost
    }
    var lost: [Int] = []
    for key in index.keys { lost += lostWrites(of: key, survivors) }
    return lost.sorted()
  }

  /// Returns the lost writes to one key.
  ///
  /// A surviving write may have taken effect at any time until it returned, so it may have overwritten every
  /// write that started before then. The search therefore stops at the latest acknowledged write that
  /// survives.
  private func lostWrites(of key: OperationIndex.Key, _ survivors: SurvivingWriteIndex) -> [Int] {
    var missingWrites: [OperationIndex.Acknowledgement] = []
    var ackIndex = key.acknowledgement
    while ackIndex >= 0 {
      let write = index.acknowledgements[ackIndex]
      if survivors.contains(write.number, of: operations) {
        missingWrites.removeAll { $0.invoked <= write.returned }
        break
      }
      missingWrites.append(write)
      ackIndex = write.previous
    }
    if missingWrites.isEmpty || contains(of: key, where: { survivors.contains($0) }) { return [] }
    return missingWrites.map(\.number)
  }
}

/// `SurvivingWrites` in a form that's fast to query repeatedly.
private struct SurvivingWriteIndex {
  /// Whether each write survives, indexed by operation number. Only used if `predicate` is nil.
  private var numbers: [Bool] = []
  private var matches: ((Operation) -> Bool)?

  init(_ writes: SurvivingWrites, count: Int) {
    switch writes {
    case .writes(let isSurvivor): matches = isSurvivor
    case .numbers(let survivors):
      numbers = Array(repeating: false, count: count)
      for number in survivors where numbers.indices.contains(number) { numbers[number] = true }
    }
  }

  func contains(_ write: Operation) -> Bool {
    if let isSurvivor = matches { return isSurvivor(write) }
    return numbers[write.number]
  }

  func contains(_ number: Int, of operations: ChunkedArray<Operation>) -> Bool {
    if let isSurvivor = matches { return isSurvivor(operations[number]) }
    return numbers[number]
  }
}
