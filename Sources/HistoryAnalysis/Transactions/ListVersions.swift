import Checkers

/// Infers the order in which elements were appended to lists, and the dependencies that follow from it.
///
/// A read of a list shows all its earlier versions, so the longest read gives the order. An element that no
/// read shows came after all elements that some read shows. If reads contradict each other, only their common
/// prefix counts.
struct ListVersions {
  private let history: TransactionHistory
  /// For each key: the elements whose order is certain, in this order.
  private var orders: [[Int]]
  /// For each element: its index in that order, or -1.
  private var places: [Int]
  /// The reads of each key. `distinct` is the length of the longest prefix that has no element twice.
  private var reads: [[Read]]
  private(set) var anomalies = FoundAnomalies()

  private struct Read {
    var transaction: Int
    var step: Int
    var distinct: Int
  }

  init(_ history: TransactionHistory) {
    self.history = history
    orders = [[Int]](repeating: [], count: history.keys.count)
    places = [Int](repeating: -1, count: history.elements.count)
    reads = [[Read]](repeating: [], count: history.keys.count)
    collectReads()
    for key in history.keys.indices {
      order(key)
      findDirtyUpdate(key)
    }
  }

  private func elements(_ read: Read) -> [Int] {
    history.transactions[read.transaction].steps[read.step].elements
  }

  private mutating func collectReads() {
    var seen = [Int](repeating: -1, count: history.elements.count)
    var stamp = 0
    for transaction in history.answered {
      for (index, step) in history.transactions[transaction].steps.enumerated() where !step.isWrite {
        var distinct = step.elements.count
        for (place, element) in step.elements.enumerated() {
          if seen[element] == stamp, distinct == step.elements.count { distinct = place }
          seen[element] = stamp
        }
        if distinct < step.elements.count {
          let twice = history.named(step.elements[distinct])
          anomalies.add(
            FoundAnomaly(
              anomaly: .duplicateElements, key: step.key, transactions: [transaction],
              sentence: "T1 read \(history.seen(step)), with \(twice) twice, though it was appended once."))
        }
        reads[step.key].append(Read(transaction: transaction, step: index, distinct: distinct))
        stamp += 1
      }
    }
  }

  private mutating func order(_ key: Int) {
    var longest: Read?
    for read in reads[key] where read.distinct > longest?.distinct ?? 0 { longest = read }
    guard let longest else { return }
    let all = elements(longest).prefix(longest.distinct)
    var shared = all.count
    for read in reads[key] {
      let agreed = zip(elements(read).prefix(read.distinct), all).prefix { $0 == $1 }.count
      guard agreed < read.distinct else { continue }
      shared = min(shared, agreed)
      let one = history.transactions[read.transaction].steps[read.step]
      let other = elements(longest)
      anomalies.add(
        FoundAnomaly(
          anomaly: .incompatibleOrder, key: key,
          transactions: read.transaction == longest.transaction
            ? [read.transaction] : [read.transaction, longest.transaction],
          sentence:
            "T1 read \(history.seen(one)) and \(read.transaction == longest.transaction ? "T1" : "T2")"
            + " read it as \(history.list(other)): neither list is a prefix of the other, so no single order "
            + "of appends explains both."))
    }
    orders[key] = Array(all.prefix(shared))
    for (place, element) in orders[key].enumerated() { places[element] = place }
    findTurnedAppends(key, in: longest)
  }

  /// Finds a list that has the appends of one transaction in a different order than the
  /// transaction made them.
  private mutating func findTurnedAppends(_ key: Int, in read: Read) {
    var last: [Int: Int] = [:]
    for element in orders[key] {
      guard let writer = history.elements[element].writer else { continue }
      // The elements of a transaction are numbered in the order of its appends.
      guard let before = last.updateValue(element, forKey: writer), element < before else { continue }
      let isOwn = writer == read.transaction
      anomalies.add(
        FoundAnomaly(
          anomaly: .internal, key: key, transactions: isOwn ? [writer] : [read.transaction, writer],
          sentence: "T1 read \(history.seen(history.transactions[read.transaction].steps[read.step])), though"
            + " \(isOwn ? "T1" : "T2") appended \(history.named(element)) before \(history.named(before))."))
      return
    }
  }

  private mutating func findDirtyUpdate(_ key: Int) {
    var aborted: Int?
    for element in orders[key] {
      guard let writer = history.elements[element].writer else { continue }
      if history.isAborted(element) { aborted = element }
      guard let below = aborted, let lost = history.elements[below].writer,
        history.call(writer).outcome == .ok
      else { continue }
      anomalies.add(
        FoundAnomaly(
          anomaly: .dirtyUpdate, key: key, transactions: [lost, writer],
          sentence:
            "T2's append of \(history.named(element)) to \(history.keys[key]) builds on T1's append of"
            + " \(history.named(below)), though T1 failed."))
      return
    }
  }
}

// MARK: - Dependencies

extension ListVersions {
  func link(in graph: inout DependencyGraph) {
    var unread = [[Int]](repeating: [], count: history.keys.count)
    for (number, element) in history.elements.enumerated() where places[number] < 0 {
      guard let writer = history.committedWriter(number), unread[element.key].last != writer else { continue }
      unread[element.key].append(writer)
    }
    for key in history.keys.indices {
      link(key, rest: Row(unread[key], in: &graph), in: &graph)
    }
  }

  private func link(_ key: Int, rest: Row, in graph: inout DependencyGraph) {
    let order = orders[key]
    let late = placesOf(rest.members)
    /// For each place of the order: the transaction of the next committed append, there or later.
    var next = [Int?](repeating: nil, count: order.count + 1)
    var after: Int?
    for place in order.indices.reversed() {
      if let writer = history.committedWriter(order[place]) { after = writer }
      next[place] = after
    }
    var last: (element: Int, writer: Int)?
    for element in order {
      guard let writer = history.committedWriter(element) else { continue }
      if let last, last.writer != writer {
        graph.link(last.writer, writer, .ww, .init(key: key, element: last.element))
      }
      last = (element, writer)
    }
    if let last {
      rest.link(
        last.writer, except: late[last.writer], .ww, .init(key: key, element: last.element), in: &graph)
    }
    for read in reads[key] {
      let seen = elements(read)
      let reader = read.transaction
      let label = DependencyGraph.Label(key: key, step: read.step)
      if let from = seen.last(where: { history.committedWriter($0) != nil }),
        let writer = history.committedWriter(from), writer != reader
      {
        graph.link(writer, reader, .wr, .init(key: key, element: from, step: read.step))
      }
      // If the read ends with an append of the reader, the edges of that append already say what follows.
      if let top = seen.last, history.elements[top].writer == reader { continue }
      guard read.distinct == seen.count, seen.count <= order.count,
        seen.last.map({ places[$0] == seen.count - 1 }) ?? true
      else { continue }
      if let writer = next[seen.count] {
        if writer != reader { graph.link(reader, writer, .rw, label) }
      } else {
        rest.link(reader, except: late[reader], .rw, label, in: &graph)
      }
    }
  }

  private func placesOf(_ members: [Int]) -> [Int: Int] {
    var places: [Int: Int] = [:]
    for (place, member) in members.enumerated() { places[member] = place }
    return places
  }

  /// The first append of a transaction to the key that came after `element`, or after what `read` shows if
  /// `element` is nil.
  func append(by transaction: Int, to key: Int, after element: Int?, read: [Int]) -> Int? {
    let steps = history.transactions[transaction].steps
    return steps.first { step in
      guard step.isWrite, step.key == key else { return false }
      let place = places[step.elements[0]]
      guard place >= 0 else { return true }
      return element.map { places[$0] < place } ?? (place >= read.count)
    }?.elements[0]
  }
}

extension Row {
  fileprivate func link(
    _ from: Int, except place: Int?, _ kind: DependencyGraph.Kind, _ label: DependencyGraph.Label,
    in graph: inout DependencyGraph
  ) {
    link(
      from, 0..<members.count, except: place.map { [$0] } ?? [], kind, label, in: &graph)
  }
}
