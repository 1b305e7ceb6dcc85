/// Infers the order of appends to each list, and the dependencies that this order implies.
///
/// Reading a list reveals all of its earlier versions, so the longest read determines the order. An element
/// that was never read must have been appended after every element that was. If reads disagree, only their
/// common prefix is used. An element is one appended value; see `TransactionHistory.Element`.
///
/// For the meaning of ww, wr and rw edges, see `DependencyGraph.Kind`.
struct ListVersions {
  private let history: TransactionHistory
  /// For each key, the elements whose order is known, oldest first.
  private(set) var orders: [[Int]]
  /// Each element's position in its key's order, or -1 if the position is unknown.
  private var positions: [Int]
  /// The reads of each key.
  private var reads: [[Read]]
  /// For each key, the transaction whose read revealed the most about its order.
  private(set) var longestReaders: [Int?]
  private(set) var anomalies = FoundAnomalies()

  /// A read, identified by its transaction and its index among that transaction's steps.
  private struct Read {
    var transaction: Int
    var step: Int
    /// The result. If dirty reads are allowed, it leaves out the appends that may have been rolled back.
    var elements: [Int]
    /// The length of the longest prefix of the result that contains no duplicates.
    var uniquePrefixLength: Int
  }

  init(_ history: TransactionHistory) {
    self.history = history
    orders = [[Int]](repeating: [], count: history.keys.count)
    positions = [Int](repeating: -1, count: history.elements.count)
    reads = [[Read]](repeating: [], count: history.keys.count)
    longestReaders = [Int?](repeating: nil, count: history.keys.count)
    collectReads()
    for key in history.keys.indices { inferOrder(of: key) }
  }

  func hasKnownPosition(_ element: Int) -> Bool { positions[element] >= 0 }

  private func describe(_ read: Read) -> String {
    let step = history.transactions[read.transaction].steps[read.step]
    return "\(history.name(of: read.transaction)) read \(history.describeRead(step))"
  }

  /// Groups the reads by key, and reports any that contain duplicate elements.
  private mutating func collectReads() {
    var lastReadOfElement = [Int](repeating: -1, count: history.elements.count)
    var readIndex = 0
    for transaction in history.acknowledgedTransactions {
      for (index, step) in history.transactions[transaction].steps.enumerated() where !step.isWrite {
        var uniquePrefixLength = step.elements.count
        for (position, element) in step.elements.enumerated() {
          if lastReadOfElement[element] == readIndex, uniquePrefixLength == step.elements.count {
            uniquePrefixLength = position
          }
          lastReadOfElement[element] = readIndex
        }
        if uniquePrefixLength < step.elements.count {
          let duplicate = history.describeElement(step.elements[uniquePrefixLength])
          anomalies.add(
            FoundAnomaly(
              anomaly: .duplicateElements, key: step.key, transactions: [transaction],
              explanation: "\(history.name(of: transaction)) read \(history.describeRead(step)), with "
                + "\(duplicate) twice, though it was appended once."
            ))
        }
        var read = Read(
          transaction: transaction, step: index, elements: step.elements,
          uniquePrefixLength: uniquePrefixLength)
        findDirtyUpdate(in: read, of: step.key)
        if history.allowsDirtyReads {
          read.elements = step.elements.prefix(uniquePrefixLength).filter {
            history.committedWriter(of: $0) != nil
          }
          read.uniquePrefixLength = read.elements.count
        }
        reads[step.key].append(read)
        readIndex += 1
      }
    }
  }

  /// Infers a key's order from its longest read, and reports any read that isn't a prefix of that one.
  private mutating func inferOrder(of key: Int) {
    var longest: Read?
    for read in reads[key] where read.uniquePrefixLength > (longest?.uniquePrefixLength ?? 0) {
      longest = read
    }
    guard let longest else { return }
    longestReaders[key] = longest.transaction
    let longestPrefix = longest.elements.prefix(longest.uniquePrefixLength)
    var commonLength = longestPrefix.count
    for read in reads[key] {
      let matchLength = zip(read.elements.prefix(read.uniquePrefixLength), longestPrefix).prefix {
        $0 == $1
      }.count
      guard matchLength < read.uniquePrefixLength else { continue }
      commonLength = min(commonLength, matchLength)
      let longestResult = history.transactions[longest.transaction].steps[longest.step].elements
      let isSameReader = read.transaction == longest.transaction
      anomalies.add(
        FoundAnomaly(
          anomaly: .incompatibleOrder, key: key,
          transactions: isSameReader ? [read.transaction] : [read.transaction, longest.transaction],
          explanation: "\(describe(read)) and \(history.name(of: longest.transaction)) read it as "
            + "\(history.describeList(longestResult)): neither list is a prefix of the other, "
            + "so no single order of appends explains both."))
    }
    orders[key] = Array(longestPrefix.prefix(commonLength))
    for (position, element) in orders[key].enumerated() { positions[element] = position }
    findReorderedAppends(key, in: longest)
  }

  /// Reports a list that has one of a transaction's appends without the one before it.
  private mutating func findReorderedAppends(_ key: Int, in read: Read) {
    for element in orders[key] {
      guard let writer = history.elements[element].writer,
        let previous = history.elements[element].previousWrite,
        !(0..<positions[element]).contains(positions[previous])
      else { continue }
      return anomalies.add(
        FoundAnomaly(
          anomaly: .internal, key: key,
          transactions: writer == read.transaction ? [writer] : [read.transaction, writer],
          explanation: "\(describe(read)), though \(history.name(of: writer)) appended "
            + "\(history.describeElement(previous)) before \(history.describeElement(element)).",
          isAlwaysForbidden: true))
    }
  }

  /// Reports a successful append that builds on an aborted one.
  private mutating func findDirtyUpdate(in read: Read, of key: Int) {
    guard let position = read.elements.firstIndex(where: history.isAborted),
      let abortedWriter = history.elements[read.elements[position]].writer
    else { return }
    for element in read.elements[position...] {
      guard let writer = history.elements[element].writer, history.call(of: writer).outcome == .ok else {
        continue
      }
      let failed = history.name(of: abortedWriter)
      return anomalies.add(
        FoundAnomaly(
          anomaly: .dirtyUpdate, key: key,
          transactions: [abortedWriter, writer] + (writer == read.transaction ? [] : [read.transaction]),
          explanation:
            "\(describe(read)), so \(history.name(of: writer))'s append of "
            + "\(history.describeElement(element)) builds on \(failed)'s append of "
            + "\(history.describeElement(read.elements[position])), though \(failed) failed."))
    }
  }
}

// MARK: - Dependencies

extension ListVersions {
  /// Adds the ww, wr and rw edges for every key.
  func addDependencies(to graph: inout DependencyGraph) {
    var unpositionedWriters = [[Int]](repeating: [], count: history.keys.count)
    for (index, element) in history.elements.enumerated() where positions[index] < 0 {
      guard let writer = history.committedWriter(of: index), unpositionedWriters[element.key].last != writer
      else {
        continue
      }
      unpositionedWriters[element.key].append(writer)
    }
    for key in history.keys.indices {
      addDependencies(
        for: key, unpositionedWriters: SegmentTree(unpositionedWriters[key], in: &graph), to: &graph)
    }
  }

  /// Adds the edges for one key. `unpositionedWriters` holds the transactions whose appends have no known
  /// position, and therefore follow all the others.
  private func addDependencies(
    for key: Int, unpositionedWriters: SegmentTree, to graph: inout DependencyGraph
  ) {
    let order = orders[key]
    let treeIndexByWriter = indicesByMember(unpositionedWriters.members)
    // For each position, the writer of the first committed append at or after it.
    var nextWriters = [Int?](repeating: nil, count: order.count + 1)
    var nextWriter: Int?
    for position in order.indices.reversed() {
      if let writer = history.committedWriter(of: order[position]) { nextWriter = writer }
      nextWriters[position] = nextWriter
    }
    var previous: (element: Int, writer: Int)?
    for element in order {
      guard let writer = history.committedWriter(of: element) else { continue }
      if let previous, previous.writer != writer {
        graph.link(previous.writer, writer, .ww, .init(key: key, element: previous.element))
      }
      previous = (element, writer)
    }
    if let previous {
      unpositionedWriters.link(
        previous.writer, except: treeIndexByWriter[previous.writer], .ww,
        .init(key: key, element: previous.element), in: &graph)
    }
    for read in reads[key] {
      let readElements = read.elements
      let reader = read.transaction
      let label = DependencyGraph.Label(key: key, step: read.step)
      if let element = readElements.last(where: { history.committedWriter(of: $0) != nil }),
        let writer = history.committedWriter(of: element), writer != reader
      {
        graph.link(writer, reader, .wr, .init(key: key, element: element, step: read.step))
      }
      // If the list ends with the reader's own append, that append's ww edges already order what follows.
      if let lastElement = readElements.last, history.elements[lastElement].writer == reader { continue }
      // Only a read that's a prefix of the known order tells us which append it missed.
      guard read.uniquePrefixLength == readElements.count, readElements.count <= order.count else { continue }
      if let lastElement = readElements.last, positions[lastElement] != readElements.count - 1 { continue }
      if let writer = nextWriters[readElements.count] {
        if writer != reader { graph.link(reader, writer, .rw, label) }
      } else {
        unpositionedWriters.link(reader, except: treeIndexByWriter[reader], .rw, label, in: &graph)
      }
    }
  }

  private func indicesByMember(_ members: [Int]) -> [Int: Int] {
    var indices: [Int: Int] = [:]
    for (index, member) in members.enumerated() { indices[member] = index }
    return indices
  }

  /// Returns the transaction's first append to the key that follows `element` or, if `element` is nil, that
  /// follows the elements in `readElements`. An append with no known position counts as following all others.
  func firstAppend(by transaction: Int, to key: Int, after element: Int?, read readElements: [Int]) -> Int? {
    let steps = history.transactions[transaction].steps
    return steps.first { step in
      guard step.isWrite, step.key == key else { return false }
      let position = positions[step.elements[0]]
      guard position >= 0 else { return true }
      if let element { return positions[element] < position }
      return position >= readElements.count
    }?.elements[0]
  }
}

extension SegmentTree {
  /// Links a transaction to every member except the one at `excludedIndex`, if given.
  fileprivate func link(
    _ from: Int, except excludedIndex: Int?, _ kind: DependencyGraph.Kind, _ label: DependencyGraph.Label,
    in graph: inout DependencyGraph
  ) {
    link(
      from, 0..<members.count, except: excludedIndex.map { [$0] } ?? [], kind, label, in: &graph)
  }
}
