import OrderedCollections

/// Finds the anomalies that can be detected from reads alone, without knowing the order of each key's writes.
/// See `Anomaly` for the definitions.
struct ReadChecker {
  private let history: TransactionHistory
  private(set) var anomalies = FoundAnomalies()

  init(_ history: TransactionHistory) {
    self.history = history
    for transaction in history.acknowledgedTransactions {
      findInternalAnomalies(in: transaction)
      for step in history.transactions[transaction].steps where !step.isWrite {
        findInvalidReads(step, by: transaction)
      }
    }
    findLostUpdates()
    if history.allowsDirtyReads, !anomalies.contains(.futureRead) { findCircularReads() }
  }

  /// Finds reads that each saw a write that had to wait for another of them. Even a dirty read can only see
  /// a write that has been made. At the other levels, this is a case of G1c.
  private mutating func findCircularReads() {
    var owners: [Int] = []
    var writeNodes = [Int?](repeating: nil, count: history.elements.count)
    for (index, transaction) in history.transactions.enumerated() {
      for step in transaction.steps {
        if step.isWrite { writeNodes[step.elements[0]] = owners.count }
        owners.append(index)
      }
    }
    // The nodes of this graph are steps, rather than transactions.
    var graph = DependencyGraph(transactionCount: owners.count)
    let steps = history.transactions.flatMap(\.steps)
    for (node, step) in steps.enumerated() {
      if node > 0, owners[node - 1] == owners[node] { graph.link(node - 1, node, .ww) }
      guard !step.isWrite else { continue }
      for write in step.elements.compactMap({ writeNodes[$0] }) { graph.link(write, node, .wr) }
    }
    graph.seal()
    let components = StronglyConnectedComponents(graph, allowedKinds: .data, forbidsAdjacentRW: false)
    guard let first = steps.indices.first(where: components.mayBeInCycle) else { return }
    let reads = steps.indices.filter {
      components.componentIDs[$0] == components.componentIDs[first] && !steps[$0].elements.isEmpty
        && !steps[$0].isWrite
    }
    let clauses = reads.prefix(6).map {
      "\(history.name(of: owners[$0])) read \(history.describeRead(steps[$0]))"
    }
    anomalies.add(
      FoundAnomaly(
        anomaly: .futureRead, transactions: OrderedSet(reads.map { owners[$0] }).elements,
        explanation: clauses.joined(separator: "; ")
          + ". Whichever of these reads came first saw a write that hadn't been made yet."))
  }

  /// Finds garbage reads, aborted reads (G1a) and intermediate reads (G1b).
  private mutating func findInvalidReads(_ step: TransactionHistory.Step, by reader: Int) {
    let isList = history.kind == .listAppend
    var read: String { "\(history.name(of: reader)) read \(history.describeRead(step))" }
    for element in step.elements {
      guard let writer = history.elements[element].writer else {
        if history.hasUnknownWrites { continue }
        let elementText = history.describeElement(element)
        let explanation = "\(read), but no transaction wrote \(elementText)."
        anomalies.add(
          FoundAnomaly(anomaly: .garbageRead, key: step.key, transactions: [reader], explanation: explanation)
        )
        continue
      }
      guard history.isAborted(element) else { continue }
      let elementText = history.describeElement(element)
      let name = history.name(of: writer)
      anomalies.add(
        FoundAnomaly(
          anomaly: .g1a, key: step.key, transactions: [reader, writer],
          explanation: "\(read), "
            + (isList
              ? "with \(name)'s append of \(elementText)" : "which \(name) wrote")
            + ", though \(name) failed."
        ))
    }
    guard let lastElement = step.elements.last, let writer = history.elements[lastElement].writer,
      writer != reader,
      let successor = history.elements[lastElement].nextWrite, !step.elements.contains(successor)
    else { return }
    let elementText = history.describeElement(lastElement)
    let successorText = history.describeElement(successor)
    anomalies.add(
      FoundAnomaly(
        anomaly: .g1b, key: step.key, transactions: [reader, writer],
        explanation: "\(read), an intermediate state of \(history.name(of: writer)), which "
          + (isList
            ? "appended \(elementText) and then \(successorText)."
            : "wrote \(elementText) and then \(successorText).")))
  }

  /// Finds reads that contradict the transaction's own earlier operations, or that see its later writes.
  private mutating func findInternalAnomalies(in transaction: Int) {
    // For each key, the suffix that the next read must have, and whether that's the entire expected value.
    var expectations: [Int: (suffix: [Int], isExact: Bool)] = [:]
    var writtenElements: Set<Int> = []
    var lastWrites: [Int: Int] = [:]
    for step in history.transactions[transaction].steps {
      if step.isWrite {
        writtenElements.insert(step.elements[0])
        lastWrites[step.key] = step.elements[0]
        let previous = expectations[step.key] ?? ([], false)
        expectations[step.key] =
          history.kind == .register
          ? (step.elements, true) : (previous.suffix + step.elements, previous.isExact)
        continue
      }
      var read: String { "\(history.name(of: transaction)) read \(history.describeRead(step))" }
      if let futureElement = step.elements.first(where: {
        history.elements[$0].writer == transaction && !writtenElements.contains($0)
      }) {
        anomalies.add(
          FoundAnomaly(
            anomaly: .futureRead, key: step.key, transactions: [transaction],
            explanation: "\(read) before it wrote "
              + "\(history.describeElement(futureElement)) itself.")
        )
      }
      let missesOwnWrite = lastWrites[step.key].map { misses($0, step, by: transaction) } ?? false
      if let (suffix, isExact) = expectations[step.key],
        isExact ? step.elements != suffix : !step.elements.suffix(suffix.count).elementsEqual(suffix)
      {
        let expectedText =
          history.kind == .register ? history.describeRegister(suffix) : history.describeList(suffix)
        anomalies.add(
          FoundAnomaly(
            anomaly: .internal, key: step.key, transactions: [transaction],
            explanation:
              "\(read), but given its own earlier operations, it should "
              + (isExact ? "be \(expectedText)." : "end in \(expectedText)."),
            isAlwaysForbidden: missesOwnWrite))
      }
      expectations[step.key] = (step.elements, true)
    }
  }

  /// Whether a read is certainly older than a write that its own transaction had made.
  private func misses(_ ownWrite: Int, _ read: TransactionHistory.Step, by reader: Int) -> Bool {
    guard !read.elements.contains(ownWrite) else { return false }
    // Someone else's value in a register could be newer.
    return history.kind == .listAppend || read.elements.allSatisfy { history.elements[$0].writer == reader }
  }

  /// Finds two transactions that read the same version of a key and then both wrote to the key.
  private mutating func findLostUpdates() {
    var versions = OrderedSet<Version>()
    // For each version, the first transaction that read it and then wrote to its key, and that read's step.
    var firstUpdaters: [(transaction: Int, step: Int)] = []
    for transaction in history.acknowledgedTransactions {
      var firstReadByKey: [Int: Int] = [:]
      var writtenKeys: Set<Int> = []
      let steps = history.transactions[transaction].steps
      for (index, step) in steps.enumerated() {
        guard step.isWrite else {
          if !writtenKeys.contains(step.key), firstReadByKey[step.key] == nil {
            firstReadByKey[step.key] = index
          }
          continue
        }
        guard writtenKeys.insert(step.key).inserted, let read = firstReadByKey[step.key] else { continue }
        let version = Version(key: step.key, elements: steps[read].elements)
        guard isInstalled(version, for: transaction) else { continue }
        let versionIndex = versions.append(version).index
        if versionIndex == firstUpdaters.count {
          firstUpdaters.append((transaction, read))
        } else {
          addLostUpdate(of: version, firstUpdaters[versionIndex], (transaction, read))
        }
      }
    }
  }

  /// Whether the version is installed, in Adya's terms: it's either the initial version or the final write of
  /// a committed transaction other than `reader`.
  private func isInstalled(_ version: Version, for reader: Int) -> Bool {
    guard let last = version.elements.last else { return true }
    guard let writer = history.committedWriter(of: last), writer != reader else { return false }
    return history.elements[last].nextWrite == nil
  }

  private mutating func addLostUpdate(
    of version: Version, _ first: (transaction: Int, step: Int), _ second: (transaction: Int, step: Int)
  ) {
    let key = version.key
    func hop(_ from: (transaction: Int, step: Int), _ to: Int) -> CycleSearch.Hop {
      let label = DependencyGraph.Label(key: key, element: version.elements.last ?? -1, step: from.step)
      return .init(from: from.transaction, to: to, kind: .rw, label: label)
    }
    let readText = history.describeRead(history.transactions[first.transaction].steps[first.step])
    anomalies.add(
      FoundAnomaly(
        anomaly: .lostUpdate, key: key, transactions: [first.transaction, second.transaction],
        explanation:
          "\(history.name(of: first.transaction)) and \(history.name(of: second.transaction)) both read "
          + "\(readText) and then wrote to \(history.describeKey(key)), so neither saw the other's write.",
        cycle: [hop(first, second.transaction), hop(second, first.transaction)]))
  }

  /// A key's value as seen by a read.
  private struct Version: Hashable {
    var key: Int
    var elements: [Int]
  }
}
