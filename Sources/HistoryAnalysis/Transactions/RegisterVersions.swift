import Checkers
import Engine

/// Infers the order in which the values of registers were written, as far as it is certain, and the
/// dependencies that follow from it.
///
/// The initial value is the oldest. If a transaction read a value and then wrote another, its value is newer,
/// unless information flowed in a cycle (G1c). With real time, a value is also older than another if a
/// transaction that used the first had ended before a transaction that used the second began.
struct RegisterVersions {
  private let history: TransactionHistory
  /// The reads of each value, and the reads of the initial value of each key.
  private var readers: [[Read]]
  private var firstReaders: [[Read]]
  /// For each value: the transactions that read it and then wrote to its key. For each key: the transactions
  /// that committed a write to it.
  private var successors: [[Int]]
  private var writers: [[Int]]
  private(set) var anomalies = FoundAnomalies()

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

  private mutating func collect(_ index: Int, _ transaction: TransactionHistory.Transaction) {
    /// The values that the transaction has read, for each key to which it has not written yet.
    var read: [Int: [Int]] = [:]
    var written: Set<Int> = []
    let knowsReads = history.call(index).outcome == .ok
    for (place, step) in transaction.steps.enumerated() {
      if step.isWrite {
        guard written.insert(step.key).inserted else { continue }
        writers[step.key].append(index)
        for element in read[step.key] ?? [] where history.elements[element].writer != index {
          if successors[element].last != index { successors[element].append(index) }
          findDirtyUpdate(of: element, by: index)
        }
      } else if knowsReads {
        guard let element = step.elements.first else {
          firstReaders[step.key].append(Read(transaction: index, step: place))
          continue
        }
        if history.elements[element].writer != index {
          readers[element].append(Read(transaction: index, step: place))
        }
        if !written.contains(step.key) { read[step.key, default: []].append(element) }
      }
    }
  }

  private mutating func findDirtyUpdate(of element: Int, by writer: Int) {
    let key = history.elements[element].key
    let lost = history.elements[element].writer
    guard history.isAborted(element), let lost, let new = history.lastWrite(of: writer, to: key) else {
      return
    }
    anomalies.add(
      FoundAnomaly(
        anomaly: .dirtyUpdate, key: key, transactions: [lost, writer],
        sentence:
          "T2 replaced T1's \(history.named(element)) in \(history.keys[key]) with \(history.named(new)),"
          + " though T1 failed."))
  }

  /// Finds values that replaced one another in a cycle.
  private mutating func findCyclicVersions(within bounds: Bounds) {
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
    let circles = CyclePattern(shape: .writes, variant: [])
    guard case .found(let hops) = search.shortest(circles, within: bounds) else { return }
    let values = hops.map(\.from)
    let writers = values.compactMap { history.elements[$0].writer }
    guard let key = values.first.map({ history.elements[$0].key }), writers.count == values.count else {
      return
    }
    let replaced = hops.indices.map { index in
      let by = (index + 1) % hops.count + 1
      return "T\(by) read \(history.named(hops[index].from)) and wrote \(history.named(hops[index].to))"
    }
    anomalies.add(
      FoundAnomaly(
        anomaly: .cyclicVersions, key: key, transactions: writers,
        sentence: "The values of \(history.keys[key]) overwrote each other in a cycle: "
          + replaced.joined(separator: ", ") + ".",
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

  private func link(
    _ reads: [Read], to row: Row, _ element: Int, _ key: Int, in graph: inout DependencyGraph
  ) {
    for read in reads {
      // The members of a row are in ascending order.
      let own = row.members.partitioningIndex { $0 >= read.transaction }
      row.link(
        read.transaction, 0..<row.members.count,
        except: own < row.members.count && row.members[own] == read.transaction ? [own] : [], .rw,
        .init(key: key, element: element, step: read.step), in: &graph)
    }
  }

  /// Adds the dependencies that only real time shows.
  func linkInTime(in graph: inout DependencyGraph) {
    var values = [[Seen]](repeating: [], count: history.keys.count)
    for element in history.elements.indices {
      if let seen = seen(element) { values[history.elements[element].key].append(seen) }
    }
    for key in history.keys.indices where values[key].count > 1 {
      link(values[key].sorted { ($0.lastBegin, $0.element) < ($1.lastBegin, $1.element) }, key, in: &graph)
    }
  }

  private func link(_ values: [Seen], _ key: Int, in graph: inout DependencyGraph) {
    let row = Row(values.map(\.writer), in: &graph)
    var placeOfWriter: [Int: Int] = [:]
    for (place, seen) in values.enumerated() { placeOfWriter[seen.writer] = place }
    for (place, seen) in values.enumerated() {
      guard let end = seen.firstEnd else { continue }
      let newer = values.partitioningIndex { $0.lastBegin > end }..<values.count
      var label = DependencyGraph.Label(key: key, element: seen.element)
      row.link(seen.writer, newer, except: [place], [.ww, .timed], label, in: &graph)
      for read in readers[seen.element] {
        label.step = read.step
        let own = placeOfWriter[read.transaction].map { [min($0, place), max($0, place)] } ?? [place]
        row.link(read.transaction, newer, except: own, [.rw, .timed], label, in: &graph)
      }
    }
  }

  /// The last value that a transaction wrote to a key. Among the transactions that wrote or read it,
  /// `firstEnd` is the first end and `lastBegin` is the last beginning.
  private struct Seen {
    var element: Int
    var writer: Int
    var firstEnd: Int?
    var lastBegin: Int
  }

  private func seen(_ element: Int) -> Seen? {
    guard let writer = history.committedWriter(element), history.elements[element].successor == nil else {
      return nil
    }
    var seen = Seen(element: element, writer: writer, firstEnd: nil, lastBegin: history.call(writer).invoked)
    for transaction in [writer] + readers[element].map(\.transaction) {
      let call = history.call(transaction)
      seen.lastBegin = max(seen.lastBegin, call.invoked)
      guard call.outcome == .ok, let end = call.returned else { continue }
      seen.firstEnd = min(seen.firstEnd ?? end, end)
    }
    return seen
  }
}
