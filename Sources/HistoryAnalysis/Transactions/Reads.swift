import Checkers

/// Finds the anomalies that reads show without any knowledge of the version order.
struct Reads {
  private let history: TransactionHistory
  private(set) var anomalies = FoundAnomalies()

  init(_ history: TransactionHistory) {
    self.history = history
    for transaction in history.answered {
      findInternal(transaction)
      for step in history.transactions[transaction].steps where !step.isWrite {
        findForeign(step, by: transaction)
      }
    }
    findLostUpdates()
  }

  /// Finds garbage reads, aborted reads (G1a) and intermediate reads (G1b).
  private mutating func findForeign(_ step: TransactionHistory.Step, by reader: Int) {
    let isList = history.kind == .listAppend
    for element in step.elements {
      guard let writer = history.elements[element].writer else {
        if history.isIncomplete { continue }
        let name = history.named(element)
        let sentence = "T1 read \(history.seen(step)), but no transaction wrote \(name)."
        anomalies.add(
          FoundAnomaly(anomaly: .garbageRead, key: step.key, transactions: [reader], sentence: sentence))
        continue
      }
      guard history.isAborted(element) else { continue }
      let name = history.named(element)
      anomalies.add(
        FoundAnomaly(
          anomaly: .g1a, key: step.key, transactions: [reader, writer],
          sentence: "T1 read \(history.seen(step)), "
            + (isList
              ? "with T2's append of \(name), though T2 failed." : "which T2 wrote, though T2 failed.")))
    }
    guard let last = step.elements.last, let writer = history.elements[last].writer, writer != reader,
      let later = history.elements[last].successor, !step.elements.contains(later)
    else { return }
    let name = history.named(last)
    let next = history.named(later)
    anomalies.add(
      FoundAnomaly(
        anomaly: .g1b, key: step.key, transactions: [reader, writer],
        sentence: "T1 read \(history.seen(step)), an intermediate state of T2, which "
          + (isList ? "appended \(name) and then \(next)." : "wrote \(name) and then \(next).")))
  }

  /// Finds reads that contradict what the transaction itself did before, and reads of what it
  /// wrote only later.
  private mutating func findInternal(_ transaction: Int) {
    /// For each key: the elements with which a read must end, and whether these are all elements.
    var expected: [Int: (end: [Int], isAll: Bool)] = [:]
    var written: Set<Int> = []
    for step in history.transactions[transaction].steps {
      if step.isWrite {
        written.insert(step.elements[0])
        let before = expected[step.key] ?? ([], false)
        expected[step.key] =
          history.kind == .register
          ? (step.elements, true) : (before.end + step.elements, before.isAll)
        continue
      }
      if let early = step.elements.first(where: {
        history.elements[$0].writer == transaction && !written.contains($0)
      }) {
        anomalies.add(
          FoundAnomaly(
            anomaly: .futureRead, key: step.key, transactions: [transaction],
            sentence: "T1 read \(history.seen(step)) before it wrote \(history.named(early)) itself."))
      }
      if let (end, isAll) = expected[step.key],
        isAll ? step.elements != end : !Array(step.elements.suffix(end.count)).elementsEqual(end)
      {
        let wanted = history.kind == .register ? history.value(end) : history.list(end)
        anomalies.add(
          FoundAnomaly(
            anomaly: .internal, key: step.key, transactions: [transaction],
            sentence: "T1 read \(history.seen(step)), but given its own earlier operations, it should "
              + (isAll ? "be \(wanted)." : "end in \(wanted)."),
            implied: isFuzzy(end, step.elements, transaction) ? .gSingle : nil))
      }
      expected[step.key] = (step.elements, true)
    }
  }

  /// Whether a transaction read two values of a register that two other transactions wrote. Whichever of
  /// these wrote later, the reader saw its value and also missed it, which is G-single.
  private func isFuzzy(_ one: [Int], _ other: [Int], _ reader: Int) -> Bool {
    guard history.kind == .register, let first = one.first.flatMap(history.committedWriter),
      let second = other.first.flatMap(history.committedWriter)
    else { return false }
    return first != second && first != reader && second != reader
  }

  /// Finds two transactions that read the same version of a key and then both wrote to the key.
  private mutating func findLostUpdates() {
    var versions = Interner<Version>()
    var updaters: [(transaction: Int, step: Int)] = []
    for transaction in history.answered {
      var first: [Int: Int] = [:]
      var written: Set<Int> = []
      let steps = history.transactions[transaction].steps
      for (place, step) in steps.enumerated() {
        guard step.isWrite else {
          if !written.contains(step.key), first[step.key] == nil { first[step.key] = place }
          continue
        }
        guard written.insert(step.key).inserted, let read = first[step.key] else { continue }
        let version = Version(key: step.key, elements: steps[read].elements)
        guard isInstalled(version, for: transaction) else { continue }
        let number = versions.number(of: version)
        if number == updaters.count {
          updaters.append((transaction, read))
        } else {
          add(version, updaters[number], (transaction, read))
        }
      }
    }
  }

  /// Whether the version is the initial one, or the final write of another transaction that committed.
  private func isInstalled(_ version: Version, for reader: Int) -> Bool {
    guard let last = version.elements.last else { return true }
    guard let writer = history.committedWriter(last), writer != reader else { return false }
    return history.elements[last].successor == nil
  }

  private mutating func add(
    _ version: Version, _ one: (transaction: Int, step: Int), _ other: (transaction: Int, step: Int)
  ) {
    let key = version.key
    func hop(_ from: (transaction: Int, step: Int), _ to: Int) -> CycleSearch.Hop {
      let label = DependencyGraph.Label(key: key, element: version.elements.last ?? -1, step: from.step)
      return .init(from: from.transaction, to: to, kind: .rw, label: label)
    }
    let seen = history.seen(history.transactions[one.transaction].steps[one.step])
    anomalies.add(
      FoundAnomaly(
        anomaly: .lostUpdate, key: key, transactions: [one.transaction, other.transaction],
        sentence:
          "T1 and T2 both read \(seen) and then wrote to \(history.keys[key]), so neither saw the "
          + "other's write.",
        cycle: [hop(one, other.transaction), hop(other, one.transaction)]))
  }

  private struct Version: Hashable {
    var key: Int
    var elements: [Int]
  }
}
