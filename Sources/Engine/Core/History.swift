/// Finds lost writes and stale reads in the operations of the clients, with the knowledge of all nodes.
///
/// An acknowledged write is lost if the system would serve neither this write nor one that may have
/// overwritten it. A read is stale if it misses a write to its key that was acknowledged before the read
/// began.
extension Core {
  // MARK: As operations begin and end

  mutating func begin(_ operation: Operation) {
    operations.append(operation)
    index.append(operation)
    // A write that begins at the instant at which a read returned overlaps the read.
    if schema.keepsOnlyLastWrite, operation.effect == .write {
      judgeReads(overlapping: operation, since: now)
    }
  }

  /// Updates the index, and judges reads again, when an operation has ended or its client has crashed. The
  /// status of the operation is no longer `pending`.
  mutating func close(_ number: Int) {
    let operation = operations[number]
    index.close(operation)
    switch (operation.effect, operation.status) {
    case (.read, .ok): judge(operation)
    case (.write, .ok): judgeReads(overlapping: operation, since: now)
    case (.write, .refused) where schema.keepsOnlyLastWrite:
      // The write had no effect. As long as this was unknown, reads that returned its value did not count as
      // stale.
      judgeReads(overlapping: operation, since: operation.invoked)
    default: break
    }
  }

  private mutating func judge(_ read: Operation) {
    let key = Int(index.entries[read.number].key)
    if key >= 0 { index.mark(read.number, stale: isStale(read, of: index.keys[key])) }
  }

  /// Judges the reads of the same key again that returned at `time` or later.
  private mutating func judgeReads(overlapping write: Operation, since time: Instant) {
    let key = Int(index.entries[write.number].key)
    guard key >= 0, index.keys[key].read >= 0, index.keys[key].answered >= time else { return }
    var number = Int(index.keys[key].read)
    while number >= 0 {
      let read = operations[number]
      guard let returned = read.returned, returned >= time else { return }
      judge(read)
      number = Int(index.entries[number].previous)
    }
  }

  // MARK: Stale reads

  private func isStale(_ read: Operation, of key: OperationIndex.Key) -> Bool {
    var place = key.acknowledgement
    while place >= 0, index.acknowledgements[place].returned > read.invoked {
      place = index.acknowledgements[place].previous
    }
    guard place >= 0, let returned = read.returned else { return false }
    guard schema.keepsOnlyLastWrite else { return misses(read.output, acknowledgedUpTo: place) }
    let latest = index.acknowledgements[place].latest
    return !isCurrent(read.output, of: key, overwrittenBefore: latest, until: returned)
  }

  /// Whether a read could return this value: a write that began by `end` wrote it, and was not overwritten.
  ///
  /// - Parameter latest: when the latest write began that the reader must see. It has overwritten every write
  ///   that returned before this instant.
  private func isCurrent(
    _ value: Value?, of key: OperationIndex.Key, overwrittenBefore latest: Instant, until end: Instant
  ) -> Bool {
    var place = key.acknowledgement
    while place >= 0 {
      let write = index.acknowledgements[place]
      if write.returned < latest { break }
      if write.invoked <= end, write.input == value { return true }
      place = write.previous
    }
    return contains(of: key) { $0.invoked <= end && $0.input == value }
  }

  /// Whether the condition holds for a write to the key whose outcome is unknown, so that it may take effect.
  private func contains(of key: OperationIndex.Key, where condition: (Operation) -> Bool) -> Bool {
    var number = Int(key.write)
    while number >= 0 {
      let entry = index.entries[number]
      if entry.state == .pending || entry.state == .open, condition(operations[number]) { return true }
      number = Int(entry.previous)
    }
    return false
  }

  /// Whether a list lacks one of the acknowledged writes up to the one at `place`.
  ///
  /// The list usually has the writes in the order of their acknowledgements. So the search begins at its end,
  /// and looks at the whole list only if the next write is not found there.
  private func misses(_ output: Value?, acknowledgedUpTo place: Int) -> Bool {
    guard case .list(let seen)? = output else { return true }
    var rest = seen[...]
    var known: Set<Value>?
    var place = place
    while place >= 0 {
      let write = index.acknowledgements[place]
      place = write.previous
      guard let input = write.input else { continue }
      while let last = rest.last, last != input { rest.removeLast() }
      if !rest.isEmpty {
        rest.removeLast()
        continue
      }
      let all = known ?? Set(seen)
      known = all
      if !all.contains(input) { return true }
    }
    return false
  }

  // MARK: Lost writes

  /// The numbers of the acknowledged writes that are lost now, in ascending order.
  ///
  /// - Parameter held: returns the writes that the system would serve. It is not called if no write was
  ///   acknowledged.
  func lostWrites(_ held: () -> SurvivingWrites) -> [Int] {
    guard !index.acknowledgements.isEmpty else { return [] }
    let held = SurvivingWriteIndex(held(), count: operations.count)
    guard schema.keepsOnlyLastWrite else {
      var lost: [Int] = []
      for number in 0..<index.entries.count {
        let entry = index.entries[number]
        guard entry.state == .acknowledged, entry.isWrite, entry.key >= 0 else { continue }
        if !held.contains(number, of: operations) { lost.append(number) }
      }
      return lost
    }
    var lost: [Int] = []
    for key in index.keys { lost += lostWrites(of: key, held) }
    return lost.sorted()
  }

  /// The lost writes of one key.
  ///
  /// A write that is held may have taken effect as late as its return. So it may have overwritten every write
  /// that began before its return, and the search stops at the last acknowledged write that is held.
  private func lostWrites(of key: OperationIndex.Key, _ held: SurvivingWriteIndex) -> [Int] {
    var missing: [OperationIndex.Acknowledgement] = []
    var place = key.acknowledgement
    while place >= 0 {
      let write = index.acknowledgements[place]
      if held.contains(write.number, of: operations) {
        missing.removeAll { $0.invoked <= write.returned }
        break
      }
      missing.append(write)
      place = write.previous
    }
    if missing.isEmpty || contains(of: key, where: { held.contains($0) }) { return [] }
    return missing.map(\.number)
  }
}

/// The writes that a state holds, in a form that is fast to query for many writes.
private struct SurvivingWriteIndex {
  /// For each operation, by its number, whether the state holds it. Only used if `matches` is nil.
  private var numbers: [Bool] = []
  private var matches: ((Operation) -> Bool)?

  init(_ held: SurvivingWrites, count: Int) {
    switch held {
    case .writes(let matches): self.matches = matches
    case .numbers(let held):
      numbers = Array(repeating: false, count: count)
      for number in held where numbers.indices.contains(number) { numbers[number] = true }
    }
  }
  func contains(_ write: Operation) -> Bool { matches.map { $0(write) } ?? numbers[write.number] }
  func contains(_ number: Int, of operations: ChunkedArray<Operation>) -> Bool {
    matches.map { $0(operations[number]) } ?? numbers[number]
  }
}
