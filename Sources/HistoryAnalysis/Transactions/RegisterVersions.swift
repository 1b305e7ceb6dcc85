import Checkers
import Engine

/// Infers as much as possible about the order of each register's values, and the dependencies that this order
/// implies.
///
/// The initial value is the oldest. If a transaction reads one value and then writes another, the second is
/// newer, unless information flowed in a cycle (G1c). Under real-time order, a value is also older than
/// another if some transaction that used the first completed before one that used the second was invoked.
struct RegisterVersions {
  private let history: TransactionHistory
  /// The reads of each element, excluding those by its own writer.
  private var readers: [[Read]]
  /// The reads of each key's initial value.
  private var firstReaders: [[Read]]
  /// For each element, the transactions that read it and then wrote to its key.
  private var successors: [[Int]]
  /// For each key, the committed transactions that wrote to it.
  private var writers: [[Int]]
  private(set) var anomalies = FoundAnomalies()

  /// A read, identified by its transaction and its index among that transaction's steps.
  private struct Read {
    var transaction: Int
    var step: Int
  }

  init(_ history: TransactionHistory, within bounds: Bounds) {
    self.history = history
    readers = [[Read]](repeating: [], count: history.elements.count)
    successors = [[Int]](repeating: [], count: history.elements.count)
    firstReaders = [[Read]](repeating: [], count: history.keys.count)
    writers = [[Int]](repeating: [], count: history.keys.count)
    for (index, transaction) in history.transactions.enumerated() where transaction.fate == .committed {
      collect(index, transaction)
    }
    findCyclicVersions(within: bounds)
  }

  /// Indexes the reads and writes of a committed transaction.
  private mutating func collect(_ index: Int, _ transaction: TransactionHistory.Transaction) {
    // For each key, the elements that the transaction read before it first wrote to that key.
    var readsBeforeWrite: [Int: [Int]] = [:]
    var writtenKeys: Set<Int> = []
    let hasReadResults = history.call(index).outcome == .ok
    for (stepIndex, step) in transaction.steps.enumerated() {
      if step.isWrite {
        guard writtenKeys.insert(step.key).inserted else { continue }
        writers[step.key].append(index)
        for element in readsBeforeWrite[step.key] ?? [] where history.elements[element].writer != index {
          if successors[element].last != index { successors[element].append(index) }
          findDirtyUpdate(of: element, by: index)
        }
      } else if hasReadResults {
        guard let element = step.elements.first else {
          firstReaders[step.key].append(Read(transaction: index, step: stepIndex))
          continue
        }
        if history.elements[element].writer != index {
          readers[element].append(Read(transaction: index, step: stepIndex))
        }
        if !writtenKeys.contains(step.key) { readsBeforeWrite[step.key, default: []].append(element) }
      }
    }
  }

  /// Reports a dirty update if the element that `writer` overwrote came from an aborted transaction.
  private mutating func findDirtyUpdate(of element: Int, by writer: Int) {
    let key = history.elements[element].key
    let abortedWriter = history.elements[element].writer
    guard history.isAborted(element), let abortedWriter,
      let newElement = history.lastWrite(of: writer, to: key)
    else {
      return
    }
    anomalies.add(
      FoundAnomaly(
        anomaly: .dirtyUpdate, key: key, transactions: [abortedWriter, writer],
        sentence:
          "T2 replaced T1's \(history.named(element)) in \(history.keys[key]) with "
          + "\(history.named(newElement)), though T1 failed."))
  }

  /// Finds values that overwrote each other in a cycle.
  private mutating func findCyclicVersions(within bounds: Bounds) {
    // Reuse the cycle search on a graph whose nodes are elements rather than transactions.
    var graph = DependencyGraph(transactions: history.elements.count)
    for (element, writers) in successors.enumerated() {
      for writer in writers {
        for step in history.transactions[writer].steps
        where step.isWrite && step.key == history.elements[element].key {
          graph.link(element, step.elements[0], .ww)
        }
      }
    }
    graph.seal()
    var search = CycleSearch(graph)
    let pattern = CyclePattern(shape: .writes, variant: [])
    guard case .found(let hops) = search.shortest(pattern, within: bounds) else { return }
    let values = hops.map(\.from)
    let writers = values.compactMap { history.elements[$0].writer }
    guard let key = values.first.map({ history.elements[$0].key }), writers.count == values.count else {
      return
    }
    let clauses = hops.indices.map { index in
      let writerNumber = (index + 1) % hops.count + 1
      let oldValue = history.named(hops[index].from)
      let newValue = history.named(hops[index].to)
      return "T\(writerNumber) read \(oldValue) and wrote \(newValue)"
    }
    anomalies.add(
      FoundAnomaly(
        anomaly: .cyclicVersions, key: key, transactions: writers,
        sentence: "The values of \(history.keys[key]) overwrote each other in a cycle: "
          + clauses.joined(separator: ", ") + ".",
        cycle: hops.indices.map { index in
          let from = writers[index]
          let to = writers[(index + 1) % writers.count]
          let step = readers[values[index]].first { $0.transaction == to }?.step ?? -1
          return .init(
            from: from, to: to, kind: .wr, label: .init(key: key, element: values[index], step: step))
        }))
  }
}

// MARK: - Dependencies

extension RegisterVersions {
  /// Adds the wr and rw edges for every key.
  func link(in graph: inout DependencyGraph) {
    for (element, reads) in readers.enumerated() {
      let key = history.elements[element].key
      if let writer = history.committedWriter(element) {
        for read in reads {
          graph.link(
            writer, read.transaction, .wr, .init(key: key, element: element, step: read.step))
        }
      }
      link(reads, to: Row(successors[element], in: &graph), element, key, in: &graph)
    }
    for (key, reads) in firstReaders.enumerated() where !reads.isEmpty {
      link(reads, to: Row(writers[key], in: &graph), -1, key, in: &graph)
    }
  }

  /// Adds an rw edge from each read to every other transaction in `tree`. `element` is -1 for reads of the
  /// initial value.
  private func link(
    _ reads: [Read], to tree: Row, _ element: Int, _ key: Int, in graph: inout DependencyGraph
  ) {
    for read in reads {
      // The members are sorted, so binary search finds the reader if it's one of them.
      let index = tree.members.partitioningIndex { $0 >= read.transaction }
      let isMember = index < tree.members.count && tree.members[index] == read.transaction
      tree.link(
        read.transaction, 0..<tree.members.count, except: isMember ? [index] : [], .rw,
        .init(key: key, element: element, step: read.step), in: &graph)
    }
  }

  /// Adds the ww and rw edges that follow from real-time order.
  func linkInTime(in graph: inout DependencyGraph) {
    var versionsByKey = [[Seen]](repeating: [], count: history.keys.count)
    for element in history.elements.indices {
      if let version = seen(element) { versionsByKey[history.elements[element].key].append(version) }
    }
    for key in history.keys.indices where versionsByKey[key].count > 1 {
      let versions = versionsByKey[key].sorted { ($0.lastBegin, $0.element) < ($1.lastBegin, $1.element) }
      link(versions, key, in: &graph)
    }
  }

  /// Adds the real-time edges for one key. `versions` must be sorted by `latestInvocation`.
  private func link(_ versions: [Seen], _ key: Int, in graph: inout DependencyGraph) {
    let tree = Row(versions.map(\.writer), in: &graph)
    var indexByWriter: [Int: Int] = [:]
    for (index, version) in versions.enumerated() { indexByWriter[version.writer] = index }
    for (index, version) in versions.enumerated() {
      guard let completion = version.firstEnd else { continue }
      let newerRange = versions.partitioningIndex { $0.lastBegin > completion }..<versions.count
      var label = DependencyGraph.Label(key: key, element: version.element)
      tree.link(version.writer, newerRange, except: [index], [.ww, .timed], label, in: &graph)
      for read in readers[version.element] {
        label.step = read.step
        let excludedIndices =
          indexByWriter[read.transaction].map { [min($0, index), max($0, index)] } ?? [index]
        tree.link(read.transaction, newerRange, except: excludedIndices, [.rw, .timed], label, in: &graph)
      }
    }
  }

  /// A committed transaction's final write to a key, with timing taken from its writer and all its readers.
  private struct Seen {
    var element: Int
    var writer: Int
    /// The position of the earliest successful completion among those transactions, if any.
    var firstEnd: Int?
    /// The position of the latest invocation among them.
    var lastBegin: Int
  }

  /// Returns nil unless the element is a committed transaction's final write to its key.
  private func seen(_ element: Int) -> Seen? {
    guard let writer = history.committedWriter(element), history.elements[element].successor == nil else {
      return nil
    }
    var version = Seen(
      element: element, writer: writer, firstEnd: nil, lastBegin: history.call(writer).invoked)
    for transaction in [writer] + readers[element].map(\.transaction) {
      let call = history.call(transaction)
      version.lastBegin = max(version.lastBegin, call.invoked)
      guard call.outcome == .ok, let completion = call.returned else { continue }
      version.firstEnd = min(version.firstEnd ?? completion, completion)
    }
    return version
  }
}
