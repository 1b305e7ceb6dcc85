/// Detects lost writes and stale reads in the history of client operations.
///
/// An acknowledged write is *lost* if the system would serve neither it nor any write that could have
/// overwritten it. A read is *stale* if it misses a write to its key that was acknowledged before the read
/// started.
extension Core {
  // MARK: Tracking operations

  mutating func addOperation(_ operation: Operation) {
    operations.append(operation)
    operationIndex.append(operation)
    // A write that starts at the very instant a read returned is concurrent with that read, so it could be
    // the source of the read's value.
    if schema.keepsOnlyLastWrite, operation.effect == .write {
      recheckReads(overlapping: operation, since: now)
    }
  }

  /// Updates the index and rechecks any affected reads, after an operation ends or its client crashes.
  ///
  /// - Precondition: The operation's status is no longer `pending`.
  mutating func operationDidEnd(_ number: Int) {
    let operation = operations[number]
    operationIndex.markEnded(operation)
    switch (operation.effect, operation.status) {
    case (.read, .ok): checkRead(operation)
    case (.write, .ok): recheckReads(overlapping: operation, since: now)
    case (.write, .refused) where schema.keepsOnlyLastWrite:
      // A read may return the value of a pending write. This write turned out to have no effect, so any
      // read that returned its value may now be stale.
      recheckReads(overlapping: operation, since: operation.invoked)
    default: break
    }
  }

  private mutating func checkRead(_ read: Operation) {
    let keyIndex = Int(operationIndex.entries[read.number].keyIndex)
    if keyIndex >= 0 {
      operationIndex.mark(read.number, stale: isStale(read, of: operationIndex.keys[keyIndex]))
    }
  }

  /// Rechecks the reads of the write's key that returned at or after `time`.
  private mutating func recheckReads(overlapping write: Operation, since time: Instant) {
    let keyIndex = Int(operationIndex.entries[write.number].keyIndex)
    guard keyIndex >= 0, operationIndex.keys[keyIndex].lastRead >= 0,
      operationIndex.keys[keyIndex].lastReadTime >= time
    else { return }
    var number = Int(operationIndex.keys[keyIndex].lastRead)
    while number >= 0 {
      let read = operations[number]
      guard let returnTime = read.returned, returnTime >= time else { return }
      checkRead(read)
      number = Int(operationIndex.entries[number].previous)
    }
  }

  // MARK: Stale reads

  private func isStale(_ read: Operation, of key: OperationIndex.Key) -> Bool {
    var ackIndex = key.lastAcknowledgment
    while ackIndex >= 0, operationIndex.acknowledgments[ackIndex].returned > read.invoked {
      ackIndex = operationIndex.acknowledgments[ackIndex].previous
    }
    guard ackIndex >= 0, let returnTime = read.returned else { return false }
    guard schema.keepsOnlyLastWrite else { return isMissingWrite(read.output, acknowledgedUpTo: ackIndex) }
    let cutoff = operationIndex.acknowledgments[ackIndex].latestInvocation
    return !isCurrent(read.output, of: key, overwrittenBefore: cutoff, until: returnTime)
  }

  /// Returns whether a read that ended at `end` could legitimately return `value`. That requires a write of
  /// `value` that had started by `end` and hadn't been overwritten.
  ///
  /// `cutoff` is the latest start time among the writes that the read must observe. Any write that returned
  /// before `cutoff` counts as overwritten.
  private func isCurrent(
    _ value: Value?, of key: OperationIndex.Key, overwrittenBefore cutoff: Instant, until end: Instant
  ) -> Bool {
    var ackIndex = key.lastAcknowledgment
    while ackIndex >= 0 {
      let write = operationIndex.acknowledgments[ackIndex]
      if write.returned < cutoff { break }
      if write.invoked <= end, write.input == value { return true }
      ackIndex = write.previous
    }
    return hasIndeterminateWrite(to: key) { $0.invoked <= end && $0.input == value }
  }

  /// Returns whether any write to the key with a pending or unknown outcome satisfies the predicate.
  private func hasIndeterminateWrite(to key: OperationIndex.Key, where predicate: (Operation) -> Bool) -> Bool
  {
    var number = Int(key.lastWrite)
    while number >= 0 {
      let entry = operationIndex.entries[number]
      if entry.state == .pending || entry.state == .indeterminate, predicate(operations[number]) {
        return true
      }
      number = Int(entry.previous)
    }
    return false
  }

  /// Returns whether the list that a read returned lacks any of its key's acknowledged writes, up to and
  /// including the one at `lastAckIndex`.
  ///
  /// The list is usually in acknowledgment order, so this walks backward through the list and the
  /// acknowledgments together. It only builds a set of the values if the two orders differ.
  private func isMissingWrite(_ output: Value?, acknowledgedUpTo lastAckIndex: Int) -> Bool {
    guard case .list(let values)? = output else { return true }
    var unmatched = values[...]
    var cachedSet: Set<Value>?
    var ackIndex = lastAckIndex
    while ackIndex >= 0 {
      let write = operationIndex.acknowledgments[ackIndex]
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
    guard !operationIndex.acknowledgments.isEmpty else { return [] }
    let survivors = SurvivingWriteIndex(survivingWrites(), count: operations.count)
    guard schema.keepsOnlyLastWrite else {
      var lost: [Int] = []
      for number in 0..<operationIndex.entries.count {
        let entry = operationIndex.entries[number]
        guard entry.state == .acknowledged, entry.isWrite, entry.keyIndex >= 0 else { continue }
        if !survivors.contains(number, of: operations) { lost.append(number) }
      }
      return lost
    }
    var lost: [Int] = []
    for key in operationIndex.keys { lost += lostWrites(of: key, survivors) }
    return lost.sorted()
  }

  /// Returns the lost writes to one key.
  ///
  /// A surviving write may have taken effect at any time until it returned, so it may have overwritten any
  /// write that had started by then. The search therefore stops at the latest acknowledged write that
  /// survives.
  private func lostWrites(of key: OperationIndex.Key, _ survivors: SurvivingWriteIndex) -> [Int] {
    var missingWrites: [OperationIndex.Acknowledgment] = []
    var ackIndex = key.lastAcknowledgment
    while ackIndex >= 0 {
      let write = operationIndex.acknowledgments[ackIndex]
      if survivors.contains(write.number, of: operations) {
        missingWrites.removeAll { $0.invoked <= write.returned }
        break
      }
      missingWrites.append(write)
      ackIndex = write.previous
    }
    if missingWrites.isEmpty || hasIndeterminateWrite(to: key, where: { survivors.contains($0) }) {
      return []
    }
    return missingWrites.map(\.number)
  }
}

/// `SurvivingWrites` in a form that's fast to query repeatedly.
private struct SurvivingWriteIndex {
  /// Whether each write survives, indexed by operation number. Only used if `predicate` is nil.
  private var survivorFlags: [Bool] = []
  private var predicate: ((Operation) -> Bool)?

  init(_ writes: SurvivingWrites, count: Int) {
    switch writes {
    case .writes(let isSurvivor): predicate = isSurvivor
    case .numbered(let isSurvivor): predicate = { isSurvivor($0.number) }
    case .numbers(let survivors):
      survivorFlags = Array(repeating: false, count: count)
      for number in survivors where survivorFlags.indices.contains(number) { survivorFlags[number] = true }
    }
  }

  func contains(_ write: Operation) -> Bool {
    if let isSurvivor = predicate { return isSurvivor(write) }
    return survivorFlags[write.number]
  }

  func contains(_ number: Int, of operations: ChunkedArray<Operation>) -> Bool {
    if let isSurvivor = predicate { return isSurvivor(operations[number]) }
    return survivorFlags[number]
  }
}
