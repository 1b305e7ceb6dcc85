import Engine

/// Infers as much as possible about the order of each register's values, and the dependencies that this order
/// implies.
///
/// The initial value is the oldest. If a transaction reads one value and then writes another, the second is
/// newer, unless information flowed in a cycle (G1c). Real time adds one more rule: value A is older than
/// value B if some transaction that accessed A had completed by the time one that accessed B was invoked.
///
/// An element is a value of a particular key; see `TransactionHistory.Element`. For ww, wr and rw, see
/// `DependencyGraph.Kind`.
struct RegisterVersions {
  private let history: TransactionHistory
  /// The reads of each element, excluding those by its own writer.
  private var readsByElement: [[Read]]
  /// The reads of each key's initial value.
  private var initialValueReads: [[Read]]
  /// For each element, the transactions that read it and then wrote to its key.
  private var overwriters: [[Int]]
  /// For each key, the committed transactions that wrote to it.
  private var writersByKey: [[Int]]
  /// The reads that found someone else's value in a key that their own transaction had written.
  private var overwrittenReads: [(read: Read, element: Int)] = []
  private(set) var anomalies = FoundAnomalies()

  /// A read, identified by its transaction and its index among that transaction's steps.
  private struct Read {
    var transaction: Int
    var step: Int
  }

  init(_ history: TransactionHistory, within bounds: Bounds) {
    self.history = history
    readsByElement = [[Read]](repeating: [], count: history.elements.count)
    overwriters = [[Int]](repeating: [], count: history.elements.count)
    initialValueReads = [[Read]](repeating: [], count: history.keys.count)
    writersByKey = [[Int]](repeating: [], count: history.keys.count)
    for (index, transaction) in history.transactions.enumerated() where transaction.status == .committed {
      collect(index, transaction)
    }
    findCyclicVersions(within: bounds)
  }

  /// Indexes the reads and writes of a committed transaction.
  private mutating func collect(_ index: Int, _ transaction: TransactionHistory.Transaction) {
    // For each key, the elements that the transaction read before it first wrote to that key.
    var readsBeforeWrite: [Int: [Int]] = [:]
    var writtenKeys: Set<Int> = []
    let hasReadResults = history.call(of: index).outcome == .ok
    for (stepIndex, step) in transaction.steps.enumerated() {
      if step.isWrite {
        guard writtenKeys.insert(step.key).inserted else { continue }
        writersByKey[step.key].append(index)
        for element in readsBeforeWrite[step.key] ?? [] where history.elements[element].writer != index {
          if overwriters[element].last != index { overwriters[element].append(index) }
          findDirtyUpdate(of: element, by: index)
        }
      } else if hasReadResults {
        guard let element = step.elements.first else {
          initialValueReads[step.key].append(Read(transaction: index, step: stepIndex))
          continue
        }
        if history.elements[element].writer != index {
          let read = Read(transaction: index, step: stepIndex)
          readsByElement[element].append(read)
          if writtenKeys.contains(step.key) { overwrittenReads.append((read, element)) }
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
        explanation:
          "\(history.name(of: writer)) replaced \(history.name(of: abortedWriter))'s "
          + "\(history.describeElement(element)) in \(history.describeKey(key)) with "
          + "\(history.describeElement(newElement)), though \(history.name(of: abortedWriter)) failed."))
  }

  /// Finds values that overwrote each other in a cycle.
  private mutating func findCyclicVersions(within bounds: Bounds) {
    // Reuse the cycle search on a graph whose nodes are elements rather than transactions.
    var graph = DependencyGraph(transactionCount: history.elements.count)
    for (element, writers) in overwriters.enumerated() {
      for writer in writers {
        for step in history.transactions[writer].steps
        where step.isWrite && step.key == history.elements[element].key {
          graph.link(element, step.elements[0], .ww)
        }
      }
    }
    graph.seal()
    var search = CycleSearch(graph)
    let pattern = CyclePattern(shape: .writesOnly, variantKinds: [])
    guard case .found(let hops) = search.shortestCycle(matching: pattern, within: bounds) else { return }
    let values = hops.map(\.from)
    let writers = values.compactMap { history.elements[$0].writer }
    guard let key = values.first.map({ history.elements[$0].key }), writers.count == values.count else {
      return
    }
    let clauses = hops.indices.map { index in
      let writer = history.name(of: writers[(index + 1) % hops.count])
      let oldValue = history.describeElement(hops[index].from)
      let newValue = history.describeElement(hops[index].to)
      return "\(writer) read \(oldValue) and wrote \(newValue)"
    }
    anomalies.add(
      FoundAnomaly(
        anomaly: .cyclicVersions, key: key, transactions: writers,
        explanation: "The values of \(history.describeKey(key)) overwrote each other in a cycle: "
          + clauses.joined(separator: ", ") + ".",
        cycle: hops.indices.map { index in
          let from = writers[index]
          let to = writers[(index + 1) % writers.count]
          let step = readsByElement[values[index]].first { $0.transaction == to }?.step ?? -1
          return .init(
            from: from, to: to, kind: .wr, label: .init(key: key, element: values[index], step: step))
        }))
  }
}

// MARK: - Dependencies

extension RegisterVersions {
  /// Adds the edges that don't depend on time.
  func addDependencies(to graph: inout DependencyGraph) {
    for (read, element) in overwrittenReads {
      guard let writer = history.committedWriter(of: element) else { continue }
      graph.link(
        read.transaction, writer, .ww,
        .init(key: history.elements[element].key, element: element, step: read.step))
    }
    for (element, reads) in readsByElement.enumerated() {
      let key = history.elements[element].key
      if let writer = history.committedWriter(of: element) {
        for read in reads {
          graph.link(
            writer, read.transaction, .wr, .init(key: key, element: element, step: read.step))
        }
      }
      addAntiDependencies(
        from: reads, to: SegmentTree(overwriters[element], in: &graph), element: element, key: key, in: &graph
      )
    }
    for (key, reads) in initialValueReads.enumerated() where !reads.isEmpty {
      addAntiDependencies(
        from: reads, to: SegmentTree(writersByKey[key], in: &graph), element: -1, key: key, in: &graph)
    }
  }

  /// Adds an rw edge from each read to every other transaction in `tree`. `element` is -1 for reads of the
  /// initial value.
  private func addAntiDependencies(
    from reads: [Read], to tree: SegmentTree, element: Int, key: Int, in graph: inout DependencyGraph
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
  func addRealTimeDependencies(to graph: inout DependencyGraph) {
    var versionsByKey = [[TimedVersion]](repeating: [], count: history.keys.count)
    for element in history.elements.indices {
      if let version = timedVersion(of: element) {
        versionsByKey[history.elements[element].key].append(version)
      }
    }
    for key in history.keys.indices where versionsByKey[key].count > 1 {
      let versions = versionsByKey[key].sorted {
        ($0.latestInvocation, $0.element) < ($1.latestInvocation, $1.element)
      }
      addRealTimeDependencies(among: versions, key: key, to: &graph)
    }
  }

  /// Adds the real-time edges for one key. `versions` must be sorted by `latestInvocation`.
  private func addRealTimeDependencies(
    among versions: [TimedVersion], key: Int, to graph: inout DependencyGraph
  ) {
    let tree = SegmentTree(versions.map(\.writer), in: &graph)
    var indexByWriter: [Int: Int] = [:]
    for (index, version) in versions.enumerated() { indexByWriter[version.writer] = index }
    for (index, version) in versions.enumerated() {
      guard let completion = version.earliestCompletion else { continue }
      let newerRange = versions.partitioningIndex { $0.latestInvocation > completion }..<versions.count
      var label = DependencyGraph.Label(key: key, element: version.element)
      tree.link(version.writer, newerRange, except: [index], [.ww, .inferredFromTime], label, in: &graph)
      for read in readsByElement[version.element] {
        label.step = read.step
        let excludedIndices =
          indexByWriter[read.transaction].map { [min($0, index), max($0, index)] } ?? [index]
        tree.link(
          read.transaction, newerRange, except: excludedIndices, [.rw, .inferredFromTime], label, in: &graph)
      }
    }
  }

  /// Returns the transactions whose timing shows that one element is older than another: one that had
  /// accessed the first and completed, and one that was invoked later and accessed the second.
  func witnesses(that older: Int, precedes newer: Int) -> (earlier: Int, later: Int)? {
    func accessors(of element: Int) -> [Int] {
      [history.elements[element].writer].compactMap(\.self) + readsByElement[element].map(\.transaction)
    }
    func completion(of transaction: Int) -> Int {
      history.call(of: transaction).outcome == .ok ? history.call(of: transaction).returned ?? .max : .max
    }
    guard let earlier = accessors(of: older).min(by: { completion(of: $0) < completion(of: $1) }),
      let later = accessors(of: newer).first(where: { history.call(of: $0).invoked > completion(of: earlier) }
      )
    else { return nil }
    return (earlier, later)
  }

  /// A committed transaction's final write to a key, with timing taken from its writer and all its readers.
  private struct TimedVersion {
    var element: Int
    var writer: Int
    /// The position of the earliest successful completion among those transactions, if any.
    var earliestCompletion: Int?
    /// The position of the latest invocation among them.
    var latestInvocation: Int
  }

  /// Returns nil unless the element is a committed transaction's final write to its key.
  private func timedVersion(of element: Int) -> TimedVersion? {
    guard let writer = history.committedWriter(of: element), history.elements[element].nextWrite == nil else {
      return nil
    }
    var version = TimedVersion(
      element: element, writer: writer, earliestCompletion: nil,
      latestInvocation: history.call(of: writer).invoked)
    for transaction in [writer] + readsByElement[element].map(\.transaction) {
      let call = history.call(of: transaction)
      version.latestInvocation = max(version.latestInvocation, call.invoked)
      guard call.outcome == .ok, let completion = call.returned else { continue }
      version.earliestCompletion = min(version.earliestCompletion ?? completion, completion)
    }
    return version
  }
}
